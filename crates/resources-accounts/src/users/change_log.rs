//! The log of changes to accounts, and the data that is kept to undo them.

use std::collections::HashMap;

use rusqlite::types::{Assign, FromSql, FromSqlResult, ValueRef};
use rusqlite::{Connection, OptionalExtension as _, Row, ToSql};
use serde::Serialize;

use super::FAMILY;
use crate::Role;
use crate::defaults::{MAX_ACCOUNT_CHANGES, UNDO_ACCOUNT_CHANGE_MS};

/// The columns of an account that the table `removed` keeps for an undo.
pub(super) const KEPT_COLUMNS: &str = "name, kind, role, password, secret, created_ms, ends_ms, \
                                       totp_key, totp_step, recovery_codes, made_by";

/// A change to a user, an access link or an API token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct AccountChange {
    /// The id of the change. Later changes have higher ids.
    pub id: u64,
    /// When the change was made.
    pub at_ms: u64,
    /// Who made the change.
    pub by: String,
    /// A description of what changed.
    pub summary: String,
    /// Whether the change can be undone.
    pub can_undo: bool,
}

/// How a change is undone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Undo {
    Remove,
    Restore,
    SetRole(Role),
}

/// The change log of a users file.
#[derive(Debug)]
pub struct ChangeLog<'a> {
    pub(super) connection: &'a Connection,
}

impl ChangeLog<'_> {
    /// Returns all changes, newest first.
    pub fn list(&self, now_ms: u64) -> rusqlite::Result<Vec<AccountChange>> {
        let mut all = self.connection.prepare(
            "SELECT id, at_ms, editor, summary, undo IS NOT NULL AND at_ms >= ?1
             FROM change ORDER BY id DESC",
        )?;
        let change = |row: &Row<'_>| {
            let (id, at_ms, by, summary, can_undo) = row.try_into()?;
            Ok(AccountChange { id, at_ms, by, summary, can_undo })
        };
        all.query_map([oldest_undo_ms(now_ms)], change)?.collect()
    }

    /// Returns an account's revision: the id of the last change to it, or to a link or token that
    /// depends on it. It is 0 if the log has no such change.
    pub fn revision(&self, name: &str) -> rusqlite::Result<u64> {
        let last = format!(
            "{FAMILY} SELECT coalesce(max(id), 0) FROM change
             WHERE account IN (SELECT name FROM family)"
        );
        self.connection.prepare_cached(&last)?.query_row([name], |row| row.get(0))
    }

    /// Returns the [revision](Self::revision) of every account that has one, by its name.
    pub fn revisions(&self) -> rusqlite::Result<HashMap<Box<str>, u64>> {
        let mut changes =
            self.connection.prepare("SELECT account, id FROM change ORDER BY id DESC")?;
        let mut creator = self.connection.prepare("SELECT made_by FROM account WHERE name = ?1")?;
        let mut revisions = HashMap::new();
        for change in changes.query_map([], |row| row.try_into())? {
            let (mut account, id): (Option<Box<str>>, u64) = change?;
            // If an account has a later change, then so have all its creators.
            while let Some(name) = account.filter(|name| !revisions.contains_key(name)) {
                account = creator.query_row([&name], |row| row.get(0)).optional()?.flatten();
                revisions.insert(name, id);
            }
        }
        Ok(revisions)
    }

    /// Returns the editor and the summary of the change that made the account's current revision.
    pub(super) fn last_change(&self, name: &str) -> rusqlite::Result<Option<(String, String)>> {
        let last = "SELECT editor, summary FROM change WHERE id = ?1";
        self.connection.query_row(last, [self.revision(name)?], |row| row.try_into()).optional()
    }

    /// Returns the account that the change `id` affected, and how to undo it; `None` if it cannot
    /// be undone.
    pub(super) fn undo_of(&self, id: u64, now_ms: u64) -> rusqlite::Result<Option<(String, Undo)>> {
        let Ok(id) = i64::try_from(id) else { return Ok(None) };
        let undo =
            "SELECT account, undo FROM change WHERE id = ?1 AND undo IS NOT NULL AND at_ms >= ?2";
        self.connection
            .query_row(undo, (id, oldest_undo_ms(now_ms)), |row| row.try_into())
            .optional()
    }

    /// Logs a change to the account `name`, and prunes old entries. Earlier changes to that account
    /// can no longer be undone, as undoing them would overwrite this change.
    pub(super) fn append(
        &self,
        (by, now_ms): (&str, u64),
        name: &str,
        summary: String,
        undo: Option<Undo>,
    ) -> rusqlite::Result<AccountChange> {
        let file = self.connection;
        file.execute(
            "UPDATE change SET undo = NULL WHERE undo IS NOT NULL AND (account = ?1 OR at_ms < ?2)",
            (name, oldest_undo_ms(now_ms)),
        )?;
        let id: u64 = file.query_row(
            "INSERT INTO change (at_ms, editor, account, summary, undo) VALUES (?1, ?2, ?3, ?4, ?5)
             RETURNING id",
            (now_ms, by, name, &summary, undo),
            |row| row.get(0),
        )?;
        file.execute(
            "DELETE FROM change WHERE id <= ?1",
            [id.saturating_sub(MAX_ACCOUNT_CHANGES)],
        )?;
        file.execute(
            "DELETE FROM removed WHERE change NOT IN (SELECT id FROM change WHERE undo IS NOT NULL)",
            [],
        )?;
        Ok(AccountChange {
            id,
            at_ms: now_ms,
            by: by.to_owned(),
            summary,
            can_undo: undo.is_some(),
        })
    }

    /// Saves a copy of a user, so that the removal `id` can be undone. The user's links and tokens
    /// are never restored.
    pub(super) fn keep_for_undo(&self, id: u64, name: &str) -> rusqlite::Result<()> {
        let copy = format!(
            "INSERT INTO removed (change, {KEPT_COLUMNS})
             SELECT ?2, {KEPT_COLUMNS} FROM account WHERE name = ?1"
        );
        self.connection.execute(&copy, (name, id)).map(drop)
    }

    /// Restores the user whom the change `id` removed.
    pub(super) fn restore(&self, id: u64) -> rusqlite::Result<()> {
        let copy = format!(
            "INSERT INTO account ({KEPT_COLUMNS}) SELECT {KEPT_COLUMNS} FROM removed WHERE change = ?1"
        );
        self.connection.execute(&copy, [id]).map(drop)
    }
}

const fn oldest_undo_ms(now_ms: u64) -> u64 {
    now_ms.saturating_sub(UNDO_ACCOUNT_CHANGE_MS)
}

impl ToSql for Undo {
    fn to_sql(&self, target: Assign) -> rusqlite::Result<()> {
        let text = match self {
            Self::Remove => "remove",
            Self::Restore => "restore",
            Self::SetRole(role) => role.name(),
        };
        text.to_sql(target)
    }
}

impl FromSql for Undo {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        match value.as_str()? {
            "remove" => Ok(Self::Remove),
            "restore" => Ok(Self::Restore),
            _ => Role::column_result(value).map(Self::SetRole),
        }
    }
}
