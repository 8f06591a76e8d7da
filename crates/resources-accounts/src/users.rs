//! The users file: a SQLite database of accounts, their sessions, and the log of changes to them.
//!
//! [`Users`] opens the file, runs transactions, and reads and writes accounts. The rest of the file
//! is accessed through types that borrow it: [`Sessions`], [`SecondFactors`], [`SsoAccounts`] and
//! [`ChangeLog`]. [`Users::edit`] changes an account under the rules in the module `edit`.
//!
//! People must be able to sign in while the disk is full. So sessions and used 2FA codes can wait
//! in memory as *pending writes*. If the file cannot be created or migrated, a read-only database
//! in memory is used instead, which is called a *copy*.

mod change_log;
mod edit;
mod second_factors;
mod sessions;
mod sso;

use std::path::{Path, PathBuf};

use resources_store::{Location, OpenError, SharedFormat, is_out_of_space, open_shared};
use rusqlite::{Connection, ErrorCode, OpenFlags, OptionalExtension as _, Row};

pub use self::change_log::{AccountChange, ChangeLog};
use self::edit::EditTransaction;
pub use self::edit::{Edit, Editor};
use self::second_factors::PendingFactors;
pub use self::second_factors::SecondFactors;
use self::sessions::PendingSessions;
pub use self::sessions::{Sessions, SignInProof};
pub use self::sso::{SsoAccounts, SsoIdentity};
use crate::account::is_same_name;
use crate::{
    Account, AccountKind, Digest, HashedPassword, LoginMarker, Role, Secret, UserEditError,
};

pub(crate) const FORMAT: SharedFormat = SharedFormat {
    // "RUse"
    application_id: 0x5255_7365,
    versions: &[include_str!("version_1.sql"), include_str!("version_2.sql")],
};

/// SQL that defines the table `family`: the account `?1`, the links and tokens that it created,
/// those that they created, and so on. `made_by` has no index, so the last condition spares a scan
/// of all accounts for each one that created none.
const FAMILY: &str = "WITH RECURSIVE family (name) AS (
    SELECT ?1 UNION SELECT account.name FROM account JOIN family ON made_by = family.name
    WHERE family.name IN (SELECT made_by FROM account WHERE made_by IS NOT NULL))";

/// An open users file.
#[derive(Debug)]
pub struct Users {
    pub(crate) connection: Connection,
    path: PathBuf,
    /// Whether this is a read-only copy in memory.
    is_copy: bool,
    pending_sessions: PendingSessions,
    pending_factors: PendingFactors,
}

/// The result of [`Users::remove`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RemovalOutcome {
    /// The account was removed, and its browsers are signed out.
    Removed,
    /// No account has this name.
    Missing,
    /// The account was kept, because it is the last user; without it nobody would have to sign in.
    LastUser,
}

/// The account that a session or a token authenticates.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Principal {
    pub name: Box<str>,
    pub role: Role,
    /// When the session or the token expires.
    pub ends_ms: Option<u64>,
    /// Whether the account is an access link, which several people may share.
    pub is_link: bool,
}

impl Users {
    // Opening the file

    /// Opens the file, and creates it if it does not exist.
    pub fn open(path: &Path) -> Result<Self, OpenError> {
        let connection = open_shared(path, &FORMAT).map_err(|error| match error {
            // The file is not a SQLite database. But the login marker beside it shows that it once
            // had users, so report it as damaged rather than as some other program's file.
            OpenError::Foreign { reason, .. }
                if LoginMarker::of(path) == Some(LoginMarker::Required)
                    && reason == OpenError::NO_DATABASE =>
            {
                let reason = "its header is overwritten".to_owned();
                OpenError::Damaged { location: Location::File(path.to_owned()), reason }
            }
            error => error,
        })?;
        Ok(Self::new(connection, path))
    }

    /// Opens the file. A file of format 1 that cannot be migrated, because it is read-only or the
    /// disk is full, is copied into memory instead.
    pub fn open_or_copy(path: &Path) -> Result<Self, OpenError> {
        Self::open(path).or_else(|error| {
            let is_unwritable = error.is_out_of_space()
                || matches!(&error, OpenError::Sqlite { source, .. } if is_read_only(source));
            is_unwritable.then(|| Self::copy_format_1(path).ok()).flatten().ok_or(error)
        })
    }

    /// Returns an empty copy in memory, for when the disk has no space for a new file at `path`.
    pub fn empty(path: &Path) -> rusqlite::Result<Self> {
        Self::finish_copy(Connection::open_in_memory()?, path, FORMAT.versions)
    }

    fn copy_format_1(path: &Path) -> rusqlite::Result<Self> {
        // Open without the flag to create files. `ATTACH` inherits the flags, and must not create
        // the users file.
        let connection = Connection::open_in_memory_with_flags(OpenFlags::SQLITE_OPEN_READ_WRITE)?;
        let (first, later) = FORMAT.versions.split_at(1);
        connection.execute_batch(&first.concat())?;
        connection.execute("ATTACH ?1 AS stored", [path.to_string_lossy()])?;
        connection.execute_batch(
            "BEGIN;
             INSERT INTO main.account SELECT * FROM stored.account;
             INSERT INTO main.session SELECT * FROM stored.session;
             COMMIT;
             DETACH stored",
        )?;
        Self::finish_copy(connection, path, later)
    }

    /// Applies the remaining migrations, `versions`, to a copy and makes it read-only.
    fn finish_copy(
        connection: Connection,
        path: &Path,
        versions: &[&str],
    ) -> rusqlite::Result<Self> {
        connection.execute_batch(&versions.concat())?;
        // Reject writes to the copy. Otherwise a change would be reported as made, and then be
        // lost.
        connection.pragma_update(None, "query_only", true)?;
        Ok(Self { is_copy: true, ..Self::new(connection, path) })
    }

    fn new(connection: Connection, path: &Path) -> Self {
        Self {
            connection,
            path: path.to_owned(),
            is_copy: false,
            pending_sessions: PendingSessions::default(),
            pending_factors: PendingFactors::default(),
        }
    }

    /// Whether this is a read-only copy in memory.
    pub const fn is_copy(&self) -> bool {
        self.is_copy
    }

    // Access to the rest of the file

    pub const fn sessions(&mut self) -> Sessions<'_> {
        Sessions { users: self }
    }

    pub const fn second_factors(&mut self) -> SecondFactors<'_> {
        SecondFactors { users: self }
    }

    pub const fn sso_accounts(&mut self) -> SsoAccounts<'_> {
        SsoAccounts { users: self }
    }

    pub const fn change_log(&self) -> ChangeLog<'_> {
        ChangeLog { connection: &self.connection }
    }

    // Transactions and pending writes

    /// Runs `work` in a write transaction, or in the transaction that is already open. If it fails,
    /// nothing is written.
    fn atomically<T, E: From<rusqlite::Error>>(
        &mut self,
        work: impl FnOnce(&mut Self) -> Result<T, E>,
    ) -> Result<T, E> {
        if !self.connection.is_autocommit() {
            return work(self);
        }
        self.connection.execute_batch("BEGIN IMMEDIATE")?;
        let done = work(self).and_then(|value| {
            self.connection.execute_batch("COMMIT")?;
            Ok(value)
        });
        // After some errors SQLite has already rolled back.
        if !self.connection.is_autocommit() {
            self.connection.execute_batch("ROLLBACK")?;
        }
        done
    }

    /// Runs `read` in a transaction, so that all its queries see the same state of the file.
    pub fn consistently<T>(
        &self,
        read: impl FnOnce(&Self) -> rusqlite::Result<T>,
    ) -> rusqlite::Result<T> {
        let _transaction = self.connection.unchecked_transaction()?;
        read(self)
    }

    /// Whether a write failed because the disk is full, or because this is a read-only copy in
    /// memory.
    pub fn cannot_write(&self, error: &rusqlite::Error) -> bool {
        is_out_of_space(error, &self.path) || (self.is_copy && is_read_only(error))
    }

    /// The number of writes that are recorded only in memory: one for each session that began or
    /// ended, and one for each user who used a 2FA code.
    pub fn pending_write_count(&self) -> usize {
        self.pending_sessions.count() + self.pending_factors.count()
    }

    /// Stores the pending writes, as far as the disk has space for them.
    pub fn flush_pending_writes(&mut self) -> rusqlite::Result<()> {
        let codes = self.second_factors().flush();
        let sessions = self.sessions().flush();
        codes.and(sessions)
    }

    /// Takes over the pending writes of `copy`, a read-only copy in memory that was used until the
    /// real file could be opened.
    pub fn take_pending_writes(&mut self, copy: &mut Self) {
        self.pending_sessions = std::mem::take(&mut copy.pending_sessions);
        self.pending_factors = std::mem::take(&mut copy.pending_factors);
    }

    // Reading accounts

    /// Whether a user with a password exists. If so, everybody has to sign in.
    pub fn has_user(&self) -> rusqlite::Result<bool> {
        let exists = "SELECT EXISTS (SELECT 1 FROM account WHERE kind = 'user')";
        self.connection.prepare_cached(exists)?.query_row([], |row| row.get(0))
    }

    /// Returns all accounts, sorted by name.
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
                role: self.effective_role(&name)?.unwrap_or(Role::Viewer),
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

    /// Returns the account `name`, or [`UserEditError::Missing`].
    pub fn account(&self, name: &str, now_ms: u64) -> Result<Account, UserEditError> {
        let found = self.accounts(now_ms)?.into_iter().find(|account| &*account.name == name);
        found.ok_or_else(|| UserEditError::Missing(name.to_owned()))
    }

    /// Returns the account `name`, and fails unless it is a user with a password.
    pub fn user(&self, name: &str, now_ms: u64) -> Result<Account, UserEditError> {
        let account = self.account(name, now_ms)?;
        match account.kind {
            AccountKind::User => Ok(account),
            AccountKind::Sso => Err(UserEditError::OfProvider(name.to_owned())),
            kind => Err(UserEditError::NoUser(name.to_owned(), kind)),
        }
    }

    /// Fails with [`UserEditError::Taken`] if an account has `name` in any letter case, because a
    /// reverse proxy may not distinguish such names.
    pub fn check_free(&self, name: &str) -> Result<(), UserEditError> {
        match self.accounts(0)?.into_iter().find(|other| is_same_name(&other.name, name)) {
            Some(other) => Err(UserEditError::Taken {
                name: name.to_owned(),
                kind: other.kind,
                other: other.name.into(),
            }),
            None => Ok(()),
        }
    }

    /// Returns the stored spelling of a user name that was typed in any letter case. Unless exactly
    /// one user matches, returns `name` unchanged.
    pub fn spelling_of(&self, name: &str) -> rusqlite::Result<Box<str>> {
        let mut users =
            self.connection.prepare_cached("SELECT name FROM account WHERE kind = 'user'")?;
        let mut alike: Vec<Box<str>> =
            users.query_map([], |row| row.get(0))?.collect::<Result<_, _>>()?;
        alike.retain(|user| is_same_name(user, name));
        Ok(alike.pop().filter(|_| alike.is_empty()).unwrap_or_else(|| name.into()))
    }

    /// Returns a user's password hash; `None` for an unknown name.
    pub fn password(&self, name: &str) -> rusqlite::Result<Option<HashedPassword>> {
        let password = "SELECT password FROM account WHERE name = ?1 AND kind = 'user'";
        let password = self.connection.query_row(password, [name], |row| row.get(0)).optional()?;
        Ok(password.map(HashedPassword::stored))
    }

    /// Returns the role of a person whom a reverse proxy has authenticated as `name`. It is the
    /// role of the user with this name, or viewer if there is no such user.
    ///
    /// Many proxies accept a name in any letter case and forward it as it was typed, while others
    /// treat `Ada` and `ada` as two people. So the result is the lowest role among all users whose
    /// names differ from `name` only in case. Unless one of them matches exactly, it is
    /// viewer.
    pub fn role_by_proxy(&self, name: &str) -> rusqlite::Result<Role> {
        let mut users =
            self.connection.prepare_cached("SELECT name, role FROM account WHERE kind = 'user'")?;
        let users = users.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
        let users: Vec<(String, Role)> = users.collect::<Result<_, _>>()?;
        let is_known = users.iter().any(|(user, _)| user == name);
        let highest = if is_known { Role::Admin } else { Role::Viewer };
        let alike = users.iter().filter(|(user, _)| is_same_name(user, name));
        Ok(alike.map(|(_, role)| *role).fold(highest, Role::min))
    }

    /// Returns who authenticates with this API token; `None` if it is unknown or has expired.
    pub fn token(&self, secret: &Digest, now_ms: u64) -> rusqlite::Result<Option<Principal>> {
        let token = "SELECT name, role, ends_ms, kind = 'link' FROM account
                     WHERE secret = ?1 AND kind = 'token' AND (ends_ms IS NULL OR ends_ms > ?2)";
        let found = self.connection.prepare_cached(token)?.query_row((secret, now_ms), principal);
        let Some(found) = found.optional()? else { return Ok(None) };
        Ok(self.effective_role(&found.name)?.map(|role| Principal { role, ..found }))
    }

    /// Returns the account that created a link or a token; `None` if `resources user` did.
    pub fn creator(&self, name: &str) -> rusqlite::Result<Option<Box<str>>> {
        let creator = "SELECT made_by FROM account WHERE name = ?1";
        self.connection.prepare_cached(creator)?.query_row([name], |row| row.get(0))
    }

    /// Returns the sorted names of the links and tokens that are revoked with an account: those
    /// that it created, directly or through one of its tokens.
    pub fn dependents(&self, name: &str) -> rusqlite::Result<Vec<String>> {
        let names = format!("{FAMILY} SELECT name FROM family WHERE name != ?1 ORDER BY name");
        let mut names = self.connection.prepare(&names)?;
        names.query_map([name], |row| row.get(0))?.collect()
    }

    /// Returns the lowest role among an account and its chain of creators, as a link or a token
    /// never has a higher role than its creator. `None` for an unknown name.
    fn effective_role(&self, name: &str) -> rusqlite::Result<Option<Role>> {
        let mut roles = self.connection.prepare_cached(
            "WITH RECURSIVE makers (name) AS (
                 SELECT ?1 UNION SELECT made_by FROM account JOIN makers USING (name))
             SELECT role FROM account JOIN makers USING (name)",
        )?;
        let roles: Vec<Role> =
            roles.query_map([name], |row| row.get(0))?.collect::<Result<_, _>>()?;
        Ok(roles.into_iter().min())
    }

    // Changes that are checked and logged. When one fails, nothing is changed.

    /// Changes the account `name` on behalf of `by`. `seen` is the revision that the account had
    /// when `by` looked at it (see [`ChangeLog::revision`]). If `seen` is given, the edit fails
    /// when the account has changed since.
    pub fn edit(
        &mut self,
        by: &Editor,
        name: &str,
        edit: Edit<'_>,
        seen: Option<u64>,
    ) -> Result<AccountChange, UserEditError> {
        let change =
            self.atomically(|users| EditTransaction { users, by }.edit(name, edit, seen))?;
        if matches!(edit, Edit::AddUser(..)) {
            LoginMarker::Required.set(&self.path);
        }
        Ok(change)
    }

    /// Undoes the change `id` with a new change, under the same rules as any other.
    pub fn undo(&mut self, by: &Editor, id: u64) -> Result<AccountChange, UserEditError> {
        self.atomically(|users| EditTransaction { users, by }.undo(id))
    }

    /// Adds an admin, unless a user exists already.
    pub fn add_first_admin(
        &mut self,
        name: &str,
        password: &HashedPassword,
        now_ms: u64,
    ) -> Result<AccountChange, UserEditError> {
        let by = Editor::command_line(&format!("{name} (with the code from the log)"), now_ms);
        let change = self.atomically(|users| match users.has_user()? {
            true => Err(UserEditError::HasUser),
            false => {
                EditTransaction { users, by: &by }.apply(name, Edit::AddUser(Role::Admin, password))
            }
        })?;
        LoginMarker::Required.set(&self.path);
        Ok(change)
    }

    /// Sets the password of the user with this session, and ends the user's other sessions.
    pub fn set_own_password(
        &mut self,
        session: &Digest,
        password: &HashedPassword,
        now_ms: u64,
    ) -> Result<AccountChange, UserEditError> {
        self.atomically(|users| {
            // Look the session up again. If an admin has just set a new password, the session has
            // ended, and this change must not overwrite that password.
            let name =
                users.sessions().find(session, now_ms)?.ok_or(UserEditError::EditorChanged)?.name;
            users.user(&name, now_ms)?;
            let file = &users.connection;
            file.execute(
                "UPDATE account SET password = ?2 WHERE name = ?1",
                (&name, password.as_str()),
            )?;
            file.execute("DELETE FROM session WHERE account = ?1 AND id != ?2", (&name, session))?;
            let summary = format!("Changed the password of {name}");
            Ok(users.change_log().append((&name, now_ms), &name, summary, None)?)
        })
    }

    // Plain writes, which check no rule and log nothing. `edit` builds on them, as do tests.

    /// Adds a user. Returns whether the name was free.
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
        // Inside a transaction the user is not committed yet, so the caller must set the login
        // marker after the commit.
        if added > 0 && self.connection.is_autocommit() {
            LoginMarker::Required.set(&self.path);
        }
        Ok(added > 0)
    }

    /// Adds a link or a token. Returns whether the name was free.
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
    pub fn set_role(&self, name: &str, role: Role) -> rusqlite::Result<bool> {
        let changed = self.connection.execute(
            "UPDATE account SET role = ?2 WHERE name = ?1 AND kind = 'user'",
            (name, role),
        )?;
        Ok(changed > 0)
    }

    /// Removes a user, a link or a token. The last user is removed only if `even_last`.
    pub fn remove(&mut self, name: &str, even_last: bool) -> rusqlite::Result<RemovalOutcome> {
        self.atomically(|users| {
            let is_last = "SELECT kind = 'user'
                           AND (SELECT count(*) FROM account WHERE kind = 'user') = 1
                       FROM account WHERE name = ?1";
            let is_last: Option<bool> =
                users.connection.query_row(is_last, [name], |row| row.get(0)).optional()?;
            let removal = match is_last {
                None => RemovalOutcome::Missing,
                Some(true) if !even_last => RemovalOutcome::LastUser,
                Some(is_last) => {
                    users.connection.execute("DELETE FROM account WHERE name = ?1", [name])?;
                    // Set the login marker before the commit. Otherwise a running server could see
                    // a file without users, and conclude that they were lost by accident.
                    if is_last {
                        LoginMarker::Off.set(&users.path);
                    }
                    RemovalOutcome::Removed
                }
            };
            Ok(removal)
        })
    }
}

/// Reads a row of name, role, expiry, and whether the account is a link.
fn principal(row: &Row<'_>) -> rusqlite::Result<Principal> {
    Ok(Principal {
        name: row.get(0)?,
        role: row.get(1)?,
        ends_ms: row.get(2)?,
        is_link: row.get(3)?,
    })
}

fn is_read_only(error: &rusqlite::Error) -> bool {
    error.sqlite_error_code() == Some(ErrorCode::ReadOnly)
}
