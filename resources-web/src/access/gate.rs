//! Whether a server without a user is open to everybody or to nobody.
//!
//! A file without users looks the same after a first start and after an accident. So the server
//! records that it had users, and opens again only when a person says so.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use crate::config::{LoginMode, Settings};
use crate::users::Mark;

const ADD_USER: &str = "add a user with `resources user add NAME --role admin`";

/// Who is served.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Served {
    /// Users, links and tokens.
    Users,
    /// Everybody, as there is no user.
    Everybody,
    /// Nobody, as there is no user and there should be one.
    Nobody,
}

/// Decides who is served, and logs each change.
#[derive(Debug, Default)]
pub(crate) struct Gate {
    mode: LoginMode,
    /// The file of users.
    users: Option<PathBuf>,
    /// Files in which the server records where its users were. They outlast a wrong `--users`.
    records: Vec<PathBuf>,
    /// Whether the settings let other machines reach the server.
    serves_others: bool,
    seen: Mutex<Seen>,
}

#[derive(Debug, Default)]
struct Seen {
    last: Option<Served>,
    /// For a server that cannot write its records.
    had_users: bool,
}

impl Gate {
    /// Call this before the file of users is opened, which creates it.
    pub(crate) fn new(settings: &Settings) -> Self {
        let users = settings.users.as_deref();
        let users = users.map(|path| std::path::absolute(path).unwrap_or_else(|_| path.to_owned()));
        let serves_others = settings.serves_others();
        if let Some(path) = &users {
            let size = fs::metadata(path).map(|file| file.len()).ok();
            // No program leaves an empty file. A missing one that has a path of its own is a typo
            // more often than a first start.
            let is_lost = size == Some(0) || (size.is_none() && settings.has_own_users_path);
            if is_lost && serves_others {
                // A failure shows when the mark is written, and when the file is opened.
                let _created = path.parent().map(fs::create_dir_all);
                Mark::Required.set(path);
            }
        }
        let (mode, records) = (settings.args.login.login, settings.login_records.clone());
        Self { mode, users, records, serves_others, seen: Mutex::default() }
    }

    /// Who is served now. Reads and writes files.
    pub(crate) fn served(&self, has_user: bool) -> Served {
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let closed = if has_user { None } else { self.why_closed(seen.had_users) };
        let served = match (has_user, &closed) {
            (true, _) => Served::Users,
            (false, None) => Served::Everybody,
            (false, Some(_)) => Served::Nobody,
        };
        if seen.last.replace(served) == Some(served) {
            return served;
        }
        if let Some(cause) = closed {
            self.log_closed(&cause);
        } else if has_user {
            seen.had_users = true;
            self.record();
        } else {
            seen.had_users = false;
            self.open();
        }
        served
    }

    /// Why a server without a user serves nobody; `None` when it serves everybody.
    fn why_closed(&self, had_users: bool) -> Option<String> {
        match self.mode {
            LoginMode::Optional => return None,
            LoginMode::Required => return Some("--login is `required`".to_owned()),
            LoginMode::Auto => {}
        }
        let records = self.records.iter().filter(|record| record.exists());
        let former: Vec<String> =
            records.map(|record| fs::read_to_string(record).unwrap_or_default()).collect();
        let own = self.users.as_deref().map(Path::to_string_lossy);
        if let Some(other) = former.iter().find(|path| Some(path.as_str()) != own.as_deref()) {
            return Some(format!("this server had its users in {other:?}"));
        }
        let mark = self.users.as_deref().and_then(Mark::of);
        if mark == Some(Mark::Off) {
            None
        } else if had_users || !former.is_empty() {
            Some("this server had users".to_owned())
        } else {
            mark.map(|_| "the file had users, or was missing or empty at a start".to_owned())
        }
    }

    fn record(&self) {
        let Some(users) = &self.users else { return };
        Mark::Required.set(users);
        for record in &self.records {
            let created = record.parent().map_or(Ok(()), fs::create_dir_all);
            if let Err(error) = created.and_then(|()| fs::write(record, &*users.to_string_lossy()))
            {
                tracing::warn!(
                    "cannot write {}: {error}; set --login required, so that the login stays on \
                     if the file of users is lost",
                    record.display()
                );
            }
        }
    }

    fn open(&self) {
        if self.mode == LoginMode::Optional {
            tracing::info!("there is no user and --login is `optional`: nobody has to sign in");
            return;
        }
        for record in &self.records {
            // One that stays names this file, whose mark counts first.
            let _removed = fs::remove_file(record);
        }
        if self.serves_others {
            tracing::warn!(
                "there is no user, so nobody has to sign in: everyone who reaches this server sees \
                 every host and can silence alerts; {ADD_USER}, or set --login optional \
                 (RESOURCES_LOGIN) if that is intended"
            );
        }
    }

    fn log_closed(&self, cause: &str) {
        let lack = match &self.users {
            Some(path) => format!("{} has no user", path.display()),
            None => "there is no file of users".to_owned(),
        };
        tracing::error!(
            "the page is closed to everybody: {lack}, but {cause}; correct --users \
             (RESOURCES_USERS), restore the file, or {ADD_USER}. To serve without a login, set \
             --login optional (RESOURCES_LOGIN)"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_keeps_a_server_closed_when_its_users_are_looked_for_elsewhere() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        let gate = |users: Option<&str>| Gate {
            users: users.map(path),
            records: vec![path("state/login-required")],
            ..Gate::default()
        };
        assert_eq!(gate(Some("users")).served(false), Served::Everybody);
        assert_eq!(gate(Some("users")).served(true), Served::Users);
        Mark::Off.set(&path("former"));
        for users in [Some("users"), Some("typo"), Some("former"), None] {
            assert_eq!(gate(users).served(false), Served::Nobody, "{users:?}");
        }
        Mark::Off.set(&path("users"));
        assert_eq!(gate(Some("users")).served(false), Served::Everybody);
        assert_eq!(gate(None).served(false), Served::Everybody);
    }
}
