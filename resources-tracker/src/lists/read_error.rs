//! Defines why a collector cannot read something, and words the cause and the remedy.

use std::io;
use std::path::{Path, PathBuf};

use resources_model::contract::{Item, unreadable_item};

/// Why a collector has no items.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ReadError {
    /// The host has no such thing. Nothing is sent or logged.
    Absent,
    /// The tracker has no permission to read this path. The remedy is added to the list's error.
    Denied(PathBuf),
    /// The device with this directory does not respond.
    Hangs(PathBuf),
    /// Any other error, worded as `cause; remedy`.
    Failed(String),
}

impl ReadError {
    /// The cause and the remedy, for the collector `kind`.
    pub(crate) fn reason(&self, kind: &str) -> String {
        match self {
            Self::Absent => "it no longer exists".to_owned(),
            Self::Denied(path) => format!(
                "the tracker may not read {}; give its user that permission, or set \
                 RESOURCES_COLLECTORS_EXCLUDE={kind}",
                path.display()
            ),
            Self::Hangs(dir) => {
                format!("{} does not respond; see the kernel's log", dir.display())
            }
            Self::Failed(reason) => reason.clone(),
        }
    }

    /// The unknown item `name`, for an error that must not affect the other items of `kind`.
    pub(crate) fn item(&self, kind: &str, name: &str) -> Item {
        unreadable_item(name, &self.reason(kind))
    }

    pub(crate) fn from_io(path: &Path, error: &io::Error) -> Self {
        use io::ErrorKind::{NotADirectory, NotFound, PermissionDenied, Unsupported};
        match error.kind() {
            NotFound | NotADirectory | Unsupported => Self::Absent,
            #[cfg(windows)]
            io::ErrorKind::InvalidFilename => Self::Absent,
            PermissionDenied => Self::Denied(path.to_owned()),
            _ => Self::Failed(format!("cannot read {}: {error}", path.display())),
        }
    }
}
