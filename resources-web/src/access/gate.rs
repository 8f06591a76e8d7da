//! Decides whom a server without users serves. Such a visitor is a *guest*, and
//! [`LoginGate::guest_role`] alone says what a guest may do.
//!
//! An empty users file looks the same after a first start and after an accident. So the server
//! records that it had users, and admits guests again only when a person removes the last user
//! on purpose. It uses two kinds of files for this.
//!
//! A *marker* is a file next to the users file: `users.sqlite.login-required` says that the file
//! must have a user, and `users.sqlite.login-off` that its last user was removed on purpose.
//!
//! A *record* contains the path of the users file, and is stored independently of that path, so it
//! is still found when `--users` is wrong. The record is `login-required` in the service's state
//! directory. Without such a directory it is `history.sqlite.login-required` and, for a server that
//! other hosts can reach, also `~/.local/state/resources/port-8888.login-required`.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use resources_accounts::{Account, AccountKind, LoginMarker, Role, Users};
use resources_service::private;

use super::first_admin::FirstAdminCode;
use super::{ConnectionInfo, Credential};
use crate::config::{LoginMode, LoginRecords, RunsAs, Settings, UsersPath};

const ADD_USER: &str = "add a user with `resources user add NAME --role admin`";

const REQUIRE_LOGIN: &str =
    "set --login required, so that sign-in stays required if the users file is lost";

/// Who the server admits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Admission {
    /// Users, links and tokens.
    Users,
    /// Guests, as there is no user.
    Guests,
    /// Nobody, as there is no user and there should be one.
    Nobody,
}

/// Decides who the server admits, and logs each change of that.
#[derive(Debug, Default)]
pub(crate) struct LoginGate {
    mode: LoginMode,
    /// The path of the users file.
    users: Option<PathBuf>,
    records: LoginRecords,
    runs_as: RunsAs,
    /// Whether other hosts can reach the server directly.
    is_exposed: bool,
    /// Whether the server serves only the person who started it, as with `resources up`.
    is_personal: bool,
    /// Whether single sign-on is configured.
    has_provider: bool,
    /// Whether editing in the dashboard is locked.
    is_locked: bool,
    seen: Mutex<Seen>,
}

/// What the gate has observed since the server started.
#[derive(Debug, Default)]
struct Seen {
    /// Who was admitted at the previous decision.
    last: Option<Admission>,
    /// Whether a user was seen. This keeps the server closed after a loss of its users, even if it
    /// could not write its records.
    had_users: bool,
    /// The code for the first admin, while one may be added.
    code: Option<FirstAdminCode>,
}

impl LoginGate {
    /// Call this before opening the users file, because opening creates it.
    pub(crate) fn new(settings: &Settings) -> Self {
        let users = settings.users.as_deref();
        let users = users.map(|path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned()));
        let (mode, serves_others) = (settings.args.login.login, settings.serves_others());
        if let Some(path) = users.as_deref().filter(|_| mode != LoginMode::Optional) {
            require_login_if_lost(path, settings.users_path, serves_others);
        }
        Self {
            mode,
            users,
            records: settings.login_records.clone(),
            runs_as: settings.runs_as,
            is_exposed: settings.args.is_exposed(),
            is_locked: !settings.args.edit.editing,
            is_personal: settings.is_personal && !settings.is_remote() && !serves_others,
            has_provider: settings.oidc.is_some(),
            ..Self::default()
        }
    }

    /// The role of a visitor while there is no user; `None` if the visitor is not served.
    pub(super) fn guest_role(
        &self,
        credential: &Credential,
        connection: ConnectionInfo,
    ) -> Option<Role> {
        // An admin can make the hub connect to any address and can add hosts, so the owner is one
        // only on a server that is meant for nobody else.
        if connection.is_owner && self.is_personal {
            return Some(Role::Admin);
        }
        if self.mode == LoginMode::Optional {
            return Some(Role::Operator);
        }
        if matches!(credential, Credential::Proxy(_)) && connection.is_trusted {
            return Some(Role::Viewer);
        }
        match self.runs_as {
            RunsAs::Person => connection.is_owner.then_some(Role::Operator),
            RunsAs::Service => connection.is_direct.then_some(Role::Viewer),
            // The engine may forward remote clients from the same address as local ones, so only a
            // port that is published on loopback has local visitors.
            RunsAs::Container => {
                (connection.is_direct_to_container && !self.is_exposed).then_some(Role::Viewer)
            }
        }
    }

    /// Logs a warning if no admin could sign in while the single sign-on provider is down. Returns
    /// whether it did.
    pub(super) fn warn_if_no_local_admin(&self, users: &Users) -> rusqlite::Result<bool> {
        let is_admin = |one: &Account| one.kind == AccountKind::User && one.role == Role::Admin;
        // Without any user the dashboard is closed, which has its own log message.
        let should_warn =
            self.has_provider && users.has_user()? && !users.accounts(0)?.iter().any(is_admin);
        if should_warn {
            tracing::warn!(
                "no local user is an admin, so no admin can sign in while the provider of \
                 --oidc-issuer is down; {ADD_USER}"
            );
        }
        Ok(should_warn)
    }

    /// Decides who is admitted now. When that changes, it updates the markers, the records and the
    /// first admin's code. It does blocking file I/O.
    pub(crate) fn admission(&self, has_user: bool) -> Admission {
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let closed = if has_user { None } else { self.why_closed(seen.had_users) };
        let admission = match (has_user, &closed) {
            (true, _) => Admission::Users,
            (false, None) => Admission::Guests,
            (false, Some(_)) => Admission::Nobody,
        };
        if seen.last.replace(admission) == Some(admission) {
            return admission;
        }
        if let Some(cause) = closed {
            // Log no error for the first start of a hub with `--login required`. It has no user
            // yet, which is normal, and the message with the first admin's code says what to do.
            if self.mode != LoginMode::Required || !self.may_add_first_admin(seen.had_users) {
                self.log_closed(&cause);
            }
        } else if has_user {
            seen.had_users = true;
            self.record();
        } else {
            seen.had_users = false;
            self.open();
        }
        let needs_code = !has_user && self.may_add_first_admin(seen.had_users);
        seen.code = if needs_code { self.print_code() } else { None };
        admission
    }

    /// The code that adds the first admin, if one may be added now. It does blocking file I/O.
    pub(super) fn first_admin_code(&self, has_user: bool) -> Option<FirstAdminCode> {
        self.admission(has_user);
        let seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        seen.code.clone().filter(|_| self.may_add_first_admin(seen.had_users))
    }

    /// Whether the first admin may be added with the code from the log. A server that lost its
    /// users prints no code, for two reasons. Everybody who can read the log could become admin,
    /// and those are more people than can change the server's files. And with a new admin the
    /// server would work again, so nobody might notice the loss.
    fn may_add_first_admin(&self, had_users: bool) -> bool {
        let Some(users) = self.users.as_deref().filter(|_| !self.is_locked) else { return false };
        // The marker `login-required` does not prove a loss, because the first start of a server
        // that other hosts can reach also sets it. In that case no record exists yet.
        let records = &self.records.files;
        let never_had_users =
            !had_users && !records.is_empty() && !records.iter().any(|record| record.exists());
        self.why_lost(had_users).is_none()
            || (never_had_users && LoginMarker::of(users) == Some(LoginMarker::Required))
    }

    /// Creates and logs the first admin's code, the only secret that is logged on purpose.
    fn print_code(&self) -> Option<FirstAdminCode> {
        let made = FirstAdminCode::random()
            .inspect_err(|error| tracing::warn!("no code for the first admin: {error}"));
        let code = made.ok()?;
        let line = code.log_message();
        // Use a warning, because `resources up` shows only warnings; but `--login optional` asks
        // for no warnings.
        if self.mode == LoginMode::Optional {
            tracing::info!("{line}");
        } else {
            tracing::warn!("{line}");
        }
        Some(code)
    }

    /// Why a server without a user serves nobody; `None` when it serves guests.
    fn why_closed(&self, had_users: bool) -> Option<String> {
        if self.mode == LoginMode::Required {
            return Some("--login is `required`".to_owned());
        }
        if self.has_provider {
            return Some("--oidc-issuer needs a local admin, for when the provider is down".into());
        }
        self.why_lost(had_users)
    }

    /// Describes the evidence that a server without users has lost them; `None` if there is none.
    fn why_lost(&self, had_users: bool) -> Option<String> {
        let records = self.records.files.iter().filter(|record| record.exists());
        let former: Vec<_> = records
            .map(|record| (record, fs::read_to_string(record).unwrap_or_default()))
            .collect();
        let current = self.users.as_deref().map(Path::to_string_lossy);
        let other = former.iter().find(|(_, path)| Some(path.as_str()) != current.as_deref());
        if let Some((record, other)) = other {
            return Some(format!(
                "this server had its users in {other:?} (delete {} if they are gone for good)",
                record.display()
            ));
        }
        let meant = self.records.meant_users.as_deref();
        match self.users.as_deref().and_then(LoginMarker::of) {
            Some(LoginMarker::Off) => None,
            _ if had_users || !former.is_empty() => Some("this server had users".to_owned()),
            Some(LoginMarker::Required) => {
                Some("the file had users, or was missing or empty at a start".to_owned())
            }
            None => meant
                .filter(|meant| LoginMarker::of(meant) == Some(LoginMarker::Required))
                .map(|meant| {
                    format!(
                        "{} had users, and only a shell replaces the `~` in --history \
                     (RESOURCES_HISTORY)",
                        meant.display()
                    )
                }),
        }
    }

    /// Writes the marker and the records that say that this server has users.
    fn record(&self) {
        let Some(users) = &self.users else { return };
        LoginMarker::Required.set(users);
        if self.records.lacks_dir && self.mode != LoginMode::Required {
            tracing::warn!(
                "there is no directory to record that this server has users; set HOME or \
                 STATE_DIRECTORY, or {REQUIRE_LOGIN}"
            );
        }
        // Skip the records that are up to date, because rewriting a record on a full disk would
        // leave it empty.
        let is_missing = |record: &&PathBuf| {
            !fs::read_to_string(record).is_ok_and(|text| text == users.to_string_lossy())
        };
        for record in self.records.files.iter().filter(is_missing) {
            if let Err(error) = private::write_with_dir(record, users.to_string_lossy().as_bytes())
            {
                tracing::warn!("cannot write {}: {error}; {REQUIRE_LOGIN}", record.display());
            }
        }
    }

    /// Deletes the records, and logs that the server has no user.
    fn open(&self) {
        for record in &self.records.files {
            // A record that cannot be deleted does not close the server again. It names the current
            // users file, and `why_lost` lets that file's marker `login-off` override such a
            // record.
            let _removed = fs::remove_file(record);
        }
        tracing::info!("there is no user, so --login (RESOURCES_LOGIN) decides who is served");
    }

    fn log_closed(&self, cause: &str) {
        let lack = match &self.users {
            Some(path) => format!("{} has no user", path.display()),
            None => "there is no users file".to_owned(),
        };
        let to_open = if self.mode == LoginMode::Required || self.has_provider {
            ""
        } else {
            ". To serve without sign-in, then run `resources user remove NAME --last`"
        };
        tracing::error!(
            "the dashboard is closed to everybody: {lack}, but {cause}; correct --users \
             (RESOURCES_USERS), restore the file, or {ADD_USER}{to_open}"
        );
    }
}

/// Marks the users file at `path` as one that must have a user, if it looks lost or mistyped.
fn require_login_if_lost(path: &Path, users_path: UsersPath, serves_others: bool) {
    let is_lost = match users_path {
        UsersPath::Mistyped => true,
        // On a server that other hosts can reach, a missing file is more often a typo than a first
        // start.
        UsersPath::New => serves_others,
        // None of our programs leaves a file of zero bytes, so it was truncated.
        UsersPath::Expected => {
            serves_others && fs::metadata(path).is_ok_and(|file| file.len() == 0)
        }
    };
    if users_path == UsersPath::Mistyped {
        tracing::warn!(
            "{} does not exist, and either its directory is missing too or a file nearby \
                     had users; for a first start without sign-in, set --login optional \
                     (RESOURCES_LOGIN) and name a new file",
            path.display()
        );
    }
    if is_lost {
        // A failure here is reported when the marker is written, and when the file is opened.
        let _created = path.parent().map(private::create_dir);
        LoginMarker::Required.set(path);
    } else if users_path == UsersPath::New {
        tracing::warn!(
            "{} does not exist, and is created without a user; if your users are in \
                     another file, correct --users (RESOURCES_USERS)",
            path.display()
        );
    }
}

#[cfg(test)]
mod tests;
