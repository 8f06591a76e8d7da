//! The file of users, links, tokens and sessions.

mod copy;
pub(super) mod second_factor;
mod sso;
mod unwritten;

use std::path::{Path, PathBuf};

use resources_store::{Location, OpenError, SharedFormat, begin_write, open_shared};
use rusqlite::{Connection, OptionalExtension as _, Row};

pub use self::sso::Identity;
use self::unwritten::Unwritten;
use super::{Account, AccountKind, Digest, HashedPassword, Mark, Role, Secret, is_same_name};
use crate::defaults::MAX_BROWSERS;

pub(super) const FORMAT: SharedFormat = SharedFormat {
    // "RUse"
    application_id: 0x5255_7365,
    versions: &[include_str!("version_1.sql"), include_str!("version_2.sql")],
};

/// The file of users, opened.
#[derive(Debug)]
pub struct Users {
    pub(super) connection: Connection,
    pub(super) path: PathBuf,
    unwritten: Unwritten,
    /// Whether this is a read-only copy in memory.
    is_copy: bool,
}

/// What became of an account that was to be removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Removal {
    /// It was removed, and its browsers are signed out.
    Removed,
    /// There is none of this name.
    Missing,
    /// It is the last user, without whom nobody would have to sign in.
    LastUser,
}

/// Who signed in, or whose token it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Holder {
    pub name: Box<str>,
    pub role: Role,
    /// When the session or the token ends.
    pub ends_ms: Option<u64>,
    /// Whether they came by a link, which others may have, too.
    pub is_link: bool,
}

/// What a browser signs in with.
#[derive(Debug, Clone)]
pub enum Proof {
    /// The name of a user, and the hash that their password matched.
    Password(Box<str>, HashedPassword),
    /// The secret of a link.
    Link(Digest),
    /// The account of a person whom the provider has just signed in.
    Sso(Box<str>),
}

impl Users {
    /// Opens the file, and creates it when it does not exist.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub fn open(path: &Path) -> Result<Self, OpenError> {
        let connection = open_shared(path, &FORMAT).map_err(|error| match error {
            OpenError::Foreign { reason, .. }
                if Mark::of(path) == Some(Mark::Required) && reason == OpenError::NO_DATABASE =>
            {
                let reason = "its header is overwritten".to_owned();
                OpenError::Damaged { location: Location::File(path.to_owned()), reason }
            }
            error => error,
        })?;
        Ok(Self {
            connection,
            path: path.to_owned(),
            unwritten: Unwritten::default(),
            is_copy: false,
        })
    }

    /// Whether anybody has to sign in.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub fn has_user(&self) -> rusqlite::Result<bool> {
        let exists = "SELECT EXISTS (SELECT 1 FROM account WHERE kind = 'user')";
        self.connection.prepare_cached(exists)?.query_row([], |row| row.get(0))
    }

    /// Every account, by name.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub fn accounts(&self, now_ms: u64) -> rusqlite::Result<Vec<Account>> {
        let mut all = self.connection.prepare(
            "SELECT name, kind, role, created_ms, ends_ms,
                 (SELECT count(*) FROM session WHERE account = name AND session.ends_ms > ?1),
                 totp_key IS NOT NULL
             FROM account ORDER BY name",
        )?;
        let account = |row: &Row<'_>| {
            let name: Box<str> = row.get(0)?;
            Ok(Account {
                role: self.role_in_effect(&name)?.unwrap_or(Role::Viewer),
                name,
                kind: row.get(1)?,
                created_ms: row.get(3)?,
                ends_ms: row.get(4)?,
                browsers: row.get(5)?,
                has_second_factor: row.get(6)?,
            })
        };
        all.query_map([now_ms], account)?.collect()
    }

    /// Adds a user. Returns whether the name was free.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn add_user(
        &self,
        name: &str,
        role: Role,
        password: &HashedPassword,
        now_ms: u64,
    ) -> rusqlite::Result<bool> {
        let added = self.connection.execute(
            "INSERT INTO account (name, kind, role, password, created_ms)
             VALUES (?1, 'user', ?2, ?3, ?4) ON CONFLICT (name) DO NOTHING",
            (name, role, password.as_str(), now_ms),
        )?;
        // Inside a transaction the user does not exist yet, and the caller sets the mark.
        if added > 0 && self.connection.is_autocommit() {
            Mark::Required.set(&self.path);
        }
        Ok(added > 0)
    }

    /// Adds a link, which only looks, or a token. Returns whether the name was free.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn add_secret(
        &self,
        name: &str,
        (kind, role): (AccountKind, Role),
        secret: &Secret,
        now_ms: u64,
        ends_ms: Option<u64>,
    ) -> rusqlite::Result<bool> {
        let added = self.connection.execute(
            "INSERT INTO account (name, kind, role, secret, created_ms, ends_ms)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT (name) DO NOTHING",
            (name, kind, role, secret.digest(), now_ms, ends_ms),
        )?;
        Ok(added > 0)
    }

    /// Sets the password of a user, who is then signed out everywhere. Returns whether the user
    /// exists.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn set_password(
        &mut self,
        name: &str,
        password: &HashedPassword,
    ) -> rusqlite::Result<bool> {
        self.atomically(|users| {
            let changed = users.connection.execute(
                "UPDATE account SET password = ?2 WHERE name = ?1 AND kind = 'user'",
                (name, password.as_str()),
            )?;
            if changed > 0 {
                users.connection.execute("DELETE FROM session WHERE account = ?1", [name])?;
            }
            Ok(changed > 0)
        })
    }

    /// Gives a user another role. Returns whether the user exists.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn set_role(&self, name: &str, role: Role) -> rusqlite::Result<bool> {
        let changed = self.connection.execute(
            "UPDATE account SET role = ?2 WHERE name = ?1 AND kind = 'user'",
            (name, role),
        )?;
        Ok(changed > 0)
    }

    /// Removes a user, a link or a token. The last user is removed only if `even_last`.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn remove(&mut self, name: &str, even_last: bool) -> rusqlite::Result<Removal> {
        self.atomically(|users| {
            let is_last = "SELECT kind = 'user'
                           AND (SELECT count(*) FROM account WHERE kind = 'user') = 1
                       FROM account WHERE name = ?1";
            let is_last: Option<bool> =
                users.connection.query_row(is_last, [name], |row| row.get(0)).optional()?;
            let removal = match is_last {
                None => Removal::Missing,
                Some(true) if !even_last => Removal::LastUser,
                Some(is_last) => {
                    users.connection.execute("DELETE FROM account WHERE name = ?1", [name])?;
                    // Before the commit, or a server would take the empty file for an accident.
                    if is_last {
                        Mark::Off.set(&users.path);
                    }
                    Removal::Removed
                }
            };
            Ok(removal)
        })
    }

    /// Signs out every browser of an account. Returns how many there were; `None` for an unknown
    /// name.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn sign_out(&mut self, name: &str) -> rusqlite::Result<Option<usize>> {
        self.atomically(|users| {
            let exists = "SELECT EXISTS (SELECT 1 FROM account WHERE name = ?1)";
            let exists: bool = users.connection.query_row(exists, [name], |row| row.get(0))?;
            if !exists {
                return Ok(None);
            }
            let count =
                users.connection.execute("DELETE FROM session WHERE account = ?1", [name])?;
            Ok(Some(count))
        })
    }

    /// The name of the user who typed `name` in any case; `name` itself unless exactly one user fits.
    pub fn spelling_of(&self, name: &str) -> rusqlite::Result<Box<str>> {
        let mut users =
            self.connection.prepare_cached("SELECT name FROM account WHERE kind = 'user'")?;
        let mut alike: Vec<Box<str>> =
            users.query_map([], |row| row.get(0))?.collect::<Result<_, _>>()?;
        alike.retain(|user| is_same_name(user, name));
        Ok(alike.pop().filter(|_| alike.is_empty()).unwrap_or_else(|| name.into()))
    }

    /// The password of a user; `None` for an unknown name.
    pub fn password(&self, name: &str) -> rusqlite::Result<Option<HashedPassword>> {
        let password = "SELECT password FROM account WHERE name = ?1 AND kind = 'user'";
        let password = self.connection.query_row(password, [name], |row| row.get(0)).optional()?;
        Ok(password.map(HashedPassword::stored))
    }

    /// The role of a person whom a proxy names: that of the user with this name, or else operator.
    ///
    /// Many proxies accept a name in any case and pass it on as it was typed; others tell `Ada` from
    /// `ada`. So the lowest role counts among those that the name could stand for.
    pub fn role_by_proxy(&self, name: &str) -> rusqlite::Result<Role> {
        let mut users =
            self.connection.prepare_cached("SELECT name, role FROM account WHERE kind = 'user'")?;
        let users = users.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
        let users: Vec<(String, Role)> = users.collect::<Result<_, _>>()?;
        let is_known = users.iter().any(|(user, _)| user == name);
        let highest = if is_known { Role::Admin } else { Role::Operator };
        let alike = users.iter().filter(|(user, _)| is_same_name(user, name));
        Ok(alike.map(|(_, role)| *role).fold(highest, Role::min))
    }

    /// Writes a session, unless `proof` no longer holds.
    pub(super) fn write_session(
        &mut self,
        proof: &Proof,
        session: &Digest,
        now_ms: u64,
        ends_ms: u64,
    ) -> rusqlite::Result<()> {
        let transaction = begin_write(&mut self.connection)?;
        // Nobody uses a session after its end, so they would pile up.
        transaction.execute("DELETE FROM session WHERE ends_ms <= ?1", [now_ms])?;
        let begun = match proof {
            Proof::Password(name, password) => transaction.execute(
                "INSERT INTO session (id, account, begun_ms, ends_ms)
                 SELECT ?1, name, ?2, ?3 FROM account
                 WHERE name = ?4 AND kind = 'user' AND password = ?5",
                (session, now_ms, ends_ms, name, password.as_str()),
            )?,
            Proof::Link(secret) => transaction.execute(
                "INSERT INTO session (id, account, begun_ms, ends_ms)
                 SELECT ?1, name, ?2, ends_ms FROM account
                 WHERE secret = ?3 AND kind = 'link' AND ends_ms > ?2",
                (session, now_ms, secret),
            )?,
            Proof::Sso(name) => transaction.execute(
                "INSERT INTO session (id, account, begun_ms, ends_ms)
                 SELECT ?1, name, ?2, ?3 FROM account WHERE name = ?4 AND kind = 'sso'",
                (session, now_ms, ends_ms, name),
            )?,
        };
        if begun == 0 {
            return Ok(());
        }
        transaction.execute(
            "DELETE FROM session WHERE id IN (
                 SELECT id FROM session
                 WHERE account = (SELECT account FROM session WHERE id = ?1)
                 ORDER BY begun_ms DESC LIMIT -1 OFFSET ?2)",
            (session, MAX_BROWSERS),
        )?;
        transaction.commit()
    }

    pub(super) fn read_session(
        &self,
        id: &Digest,
        now_ms: u64,
    ) -> rusqlite::Result<Option<Holder>> {
        let session = "SELECT name, role, session.ends_ms, kind = 'link'
                       FROM session JOIN account ON name = account
                       WHERE id = ?1 AND session.ends_ms > ?2";
        self.connection.prepare_cached(session)?.query_row((id, now_ms), holder).optional()
    }

    pub(super) fn delete_session(&self, id: &Digest) -> rusqlite::Result<()> {
        self.connection.execute("DELETE FROM session WHERE id = ?1", [id]).map(drop)
    }

    /// Whose token this is; `None` after its end.
    pub fn token(&self, secret: &Digest, now_ms: u64) -> rusqlite::Result<Option<Holder>> {
        let token = "SELECT name, role, ends_ms, kind = 'link' FROM account
                     WHERE secret = ?1 AND kind = 'token' AND (ends_ms IS NULL OR ends_ms > ?2)";
        let found = self.connection.prepare_cached(token)?.query_row((secret, now_ms), holder);
        let Some(found) = found.optional()? else { return Ok(None) };
        Ok(self.role_in_effect(&found.name)?.map(|role| Holder { role, ..found }))
    }
}

fn holder(row: &Row<'_>) -> rusqlite::Result<Holder> {
    Ok(Holder { name: row.get(0)?, role: row.get(1)?, ends_ms: row.get(2)?, is_link: row.get(3)? })
}
