//! Empty files beside the file of users that say whether it is meant to have any. They outlast a
//! file that is emptied, deleted or replaced.

use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// What a mark says about its file of users.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoginMarker {
    /// The file had a user, or was expected to have one.
    Required,
    /// A person removed the last user.
    Off,
}

impl LoginMarker {
    /// The mark of the file `users`. A mark that cannot be looked for counts as `Required`.
    pub fn of(users: &Path) -> Option<Self> {
        if Self::Required.path(users).try_exists().unwrap_or(true) {
            return Some(Self::Required);
        }
        Self::Off.path(users).exists().then_some(Self::Off)
    }

    /// Whether any file in `folder` has the mark `Required`.
    pub fn is_required_in(dir: &Path) -> bool {
        let mut files = fs::read_dir(dir).into_iter().flatten().flatten();
        files.any(|file| file.path().extension() == Some(Self::Required.extension().as_ref()))
    }

    /// Gives the file `users` this mark in place of the other one. A failure is logged.
    pub fn set(self, users: &Path) {
        let other = if self == Self::Off { Self::Required } else { Self::Off };
        let path = self.path(users);
        // `create_new` follows no link, which the user of the service could lay for root.
        let created = OpenOptions::new().write(true).create_new(true).open(&path).map(drop);
        let created = unless(ErrorKind::AlreadyExists, created);
        let removed = unless(ErrorKind::NotFound, fs::remove_file(other.path(users)));
        if let Err(error) = created.and(removed) {
            tracing::warn!("cannot write {}: {error}; make its directory writable", path.display());
        }
    }

    fn path(self, users: &Path) -> PathBuf {
        // The server and `resources user` may reach the file by different links.
        let users = fs::canonicalize(users).unwrap_or_else(|_| users.to_owned());
        users.with_added_extension(self.extension())
    }

    const fn extension(self) -> &'static str {
        match self {
            Self::Required => "login-required",
            Self::Off => "login-off",
        }
    }
}

fn unless(harmless: ErrorKind, outcome: io::Result<()>) -> io::Result<()> {
    outcome.or_else(|error| if error.kind() == harmless { Ok(()) } else { Err(error) })
}
