//! Whether a server without a user is open to everybody or to nobody.
//!
//! A file without users looks the same after a first start and after an accident. So the server
//! records that it had users, and opens again only when a person says so.
//!
//! | file | records |
//! |---|---|
//! | `users.sqlite.login-required`, `.login-off` | that this file must have a user; that the last one was removed on purpose |
//! | `login-required` in the folder of the service | where the server had its users |
//! | without such a folder: `history.sqlite.login-required`, and for a server that others reach `~/.local/state/resources/port-8888.login-required` | the same |

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

use resources_accounts::{Account, AccountKind, LoginMarker, Role, Users};

use super::first_admin::FirstAdminCode;
use super::{ConnectionInfo, Transport};
use crate::config::{LoginMode, LoginRecords, Settings, UsersPath};

const ADD_USER: &str = "add a user with `resources user add NAME --role admin`";

const REQUIRE_LOGIN: &str =
    "set --login required, so that sign-in stays required if the users file is lost";

/// Who is served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audience {
    /// Users, links and tokens.
    Users,
    /// Everybody, as there is no user.
    Everybody,
    /// Nobody, as there is no user and there should be one.
    Nobody,
}

/// Decides who is served, and logs each change.
#[derive(Debug, Default)]
pub(crate) struct LoginGate {
    mode: LoginMode,
    /// The file of users.
    users: Option<PathBuf>,
    records: LoginRecords,
    /// Whether the settings let other machines reach the server, directly or through a proxy.
    serves_others: bool,
    /// Whether they can reach it directly.
    is_exposed: bool,
    /// Whether a proxy is to sign people in.
    has_user_header: bool,
    /// Whether it serves only the person who started it.
    is_personal: bool,
    /// Whether an OpenID Connect provider is to sign people in.
    has_provider: bool,
    /// Whether nothing may be changed on the page.
    is_locked: bool,
    has_warned: AtomicBool,
    seen: Mutex<Seen>,
}

#[derive(Debug, Default)]
struct Seen {
    last: Option<Audience>,
    /// For a server that cannot write its records.
    had_users: bool,
    /// The code for the first admin, while there may be one.
    code: Option<FirstAdminCode>,
}

impl LoginGate {
    /// Call this before the file of users is opened, which creates it.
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
            serves_others,
            is_exposed: settings.args.is_exposed(),
            has_user_header: settings.args.user_header.is_some(),
            is_locked: !settings.args.edit.editing,
            is_personal: settings.is_personal && !settings.is_remote() && !serves_others,
            has_provider: settings.oidc.is_some(),
            ..Self::default()
        }
    }

    /// The role of a visitor while there is no user. An admin makes the hub call addresses and adds
    /// machines, so a stranger must never be one.
    pub(super) const fn role_without_login(&self, connection: ConnectionInfo) -> Role {
        if self.is_personal && connection.is_direct { Role::Admin } else { Role::Operator }
    }

    /// Whether a server that serves everybody has to warn of that, judging by its settings and a
    /// request. The log warns the first time. `is_named`: a proxy named the sender.
    pub(super) fn warn_if_open(&self, is_named: bool, transport: Transport) -> bool {
        let is_open = if self.has_user_header {
            !is_named && (self.is_exposed || transport != Transport::Local)
        } else {
            self.serves_others || transport != Transport::Local
        };
        let should_warn = is_open && self.mode == LoginMode::Auto;
        if should_warn && !self.has_warned.swap(true, Ordering::Relaxed) {
            tracing::warn!(
                "there is no user, so nobody has to sign in: everyone who reaches this server sees \
                 every host and can {}; {ADD_USER}, or set --login optional (RESOURCES_LOGIN) if \
                 that is intended",
                if self.is_locked {
                    "silence alerts"
                } else {
                    "silence alerts, change thresholds and post notes"
                }
            );
        }
        should_warn
    }

    /// Whether no admin could sign in while the provider is down, which is then logged.
    pub(super) fn warn_if_no_local_admin(&self, users: &Users) -> rusqlite::Result<bool> {
        let is_admin = |one: &Account| one.kind == AccountKind::User && one.role == Role::Admin;
        // Without any user the page is closed, and the log says so.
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

    /// Who is served now. Reads and writes files.
    pub(crate) fn audience(&self, has_user: bool) -> Audience {
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let closed = if has_user { None } else { self.why_closed(seen.had_users) };
        let audience = match (has_user, &closed) {
            (true, _) => Audience::Users,
            (false, None) => Audience::Everybody,
            (false, Some(_)) => Audience::Nobody,
        };
        if seen.last.replace(audience) == Some(audience) {
            return audience;
        }
        if let Some(cause) = closed {
            // A hub that requires sign-in begins in this state, and its code says what to do.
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
        audience
    }

    /// The code that adds the first admin now. Reads and writes files.
    pub(super) fn first_admin_code(&self, has_user: bool) -> Option<FirstAdminCode> {
        self.audience(has_user);
        let seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        seen.code.clone().filter(|_| self.may_add_first_admin(seen.had_users))
    }

    /// A server that lost its users prints no code: more people can read its log than change its
    /// files, and a new admin would hide the loss.
    fn may_add_first_admin(&self, had_users: bool) -> bool {
        let Some(users) = self.users.as_deref().filter(|_| !self.is_locked) else { return false };
        // A first start for other machines marks its new file, too. The records tell it from a loss.
        let records = &self.records.files;
        let never_had_users =
            !had_users && !records.is_empty() && !records.iter().any(|record| record.exists());
        self.why_lost(had_users).is_none()
            || (never_had_users && LoginMarker::of(users) == Some(LoginMarker::Required))
    }

    /// The one secret that is logged on purpose.
    fn print_code(&self) -> Option<FirstAdminCode> {
        let made = FirstAdminCode::random()
            .inspect_err(|error| tracing::warn!("no code for the first admin: {error}"));
        let code = made.ok()?;
        let line = format!("to add the first admin in the dashboard, use the code {code}");
        // `resources up` shows only warnings, and `optional` asks for none.
        if self.mode == LoginMode::Optional {
            tracing::info!("{line}");
        } else {
            tracing::warn!("{line}");
        }
        Some(code)
    }

    /// Why a server without a user serves nobody; `None` when it serves everybody.
    fn why_closed(&self, had_users: bool) -> Option<String> {
        if self.mode == LoginMode::Required {
            return Some("--login is `required`".to_owned());
        }
        if self.has_provider {
            return Some("--oidc-issuer needs a local admin, for when the provider is down".into());
        }
        self.why_lost(had_users)
    }

    /// The sign that a server without a user should have one.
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

    fn record(&self) {
        let Some(users) = &self.users else { return };
        LoginMarker::Required.set(users);
        if self.records.lacks_dir && self.mode != LoginMode::Required {
            tracing::warn!(
                "there is no directory to record that this server has users; set HOME or \
                 STATE_DIRECTORY, or {REQUIRE_LOGIN}"
            );
        }
        // Writing a record again would empty it on a full disk.
        let is_missing = |record: &&PathBuf| {
            !fs::read_to_string(record).is_ok_and(|text| text == users.to_string_lossy())
        };
        for record in self.records.files.iter().filter(is_missing) {
            let created = record.parent().map_or(Ok(()), fs::create_dir_all);
            if let Err(error) = created.and_then(|()| fs::write(record, &*users.to_string_lossy()))
            {
                tracing::warn!("cannot write {}: {error}; {REQUIRE_LOGIN}", record.display());
            }
        }
    }

    fn open(&self) {
        for record in &self.records.files {
            // One that stays names this file, whose mark counts first.
            let _removed = fs::remove_file(record);
        }
        self.has_warned.store(false, Ordering::Relaxed);
        // By the settings alone: as for a request that gives no cause.
        if !self.warn_if_open(true, Transport::Local) {
            tracing::info!("there is no user, so this server asks nobody to sign in");
        }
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
        // For others, a missing file is a typo more often than a first start.
        UsersPath::New => serves_others,
        // No program leaves an empty file.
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
        // A failure shows when the mark is written, and when the file is opened.
        let _created = path.parent().map(fs::create_dir_all);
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
