//! Manages login markers, which are empty files beside the users file that say whether it is meant
//! to have users. A marker survives when the users file is emptied, deleted or replaced. The web
//! server can therefore tell such an accident from a first start.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use resources_service::private;

/// What a marker says about its users file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoginMarker {
    /// Signing in is required, because the file had a user or was expected to have one.
    Required,
    /// Signing in is off, because somebody removed the last user on purpose.
    Off,
}

impl LoginMarker {
    /// Returns the marker of the users file at `users`. If the markers cannot be read, assumes
    /// `Required`.
    pub fn of(users: &Path) -> Option<Self> {
        if Self::Required.path(users).try_exists().unwrap_or(true) {
            return Some(Self::Required);
        }
        Self::Off.path(users).exists().then_some(Self::Off)
    }

    /// Whether any file in `dir` has the marker `Required`.
    pub fn is_required_in(dir: &Path) -> bool {
        let mut files = fs::read_dir(dir).into_iter().flatten().flatten();
        files.any(|file| file.path().extension() == Some(Self::Required.extension().as_ref()))
    }

    /// Sets this marker for the users file at `users`, and removes the other one. A failure is
    /// logged.
    pub fn set(self, users: &Path) {
        let other = if self == Self::Off { Self::Required } else { Self::Off };
        let path = self.path(users);
        // Use `create_new`, which follows no symbolic link. This may run as root, and the service's
        // user could have planted a link here.
        let created = private::options().write(true).create_new(true).open(&path).map(drop);
        let created = unless(ErrorKind::AlreadyExists, created);
        let removed = unless(ErrorKind::NotFound, fs::remove_file(other.path(users)));
        if let Err(error) = created.and(removed) {
            tracing::warn!("cannot write {}: {error}; make its directory writable", path.display());
        }
    }

    fn path(self, users: &Path) -> PathBuf {
        // The server and `resources user` may reach the file through different symbolic links.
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

/// Treats an error of the kind `harmless` as success.
fn unless(harmless: ErrorKind, outcome: io::Result<()>) -> io::Result<()> {
    outcome.or_else(|error| if error.kind() == harmless { Ok(()) } else { Err(error) })
}
