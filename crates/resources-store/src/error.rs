//! Why a database cannot be opened, and what to do about it.

use std::io;
use std::path::PathBuf;

use resources_core::service::Failure;
use rusqlite::ErrorCode;

use crate::{Location, lacks_room};

/// Whether SQLite found that a file is damaged.
#[must_use]
pub fn is_damage(error: &rusqlite::Error) -> bool {
    matches!(error.sqlite_error_code(), Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase))
}

/// Whether a write failed because of its disk. After an I/O error, the kernel remounts that read-only.
pub(crate) fn is_disk_failure(error: &rusqlite::Error) -> bool {
    use ErrorCode::{CannotOpen, ReadOnly, SystemIoFailure};
    matches!(error.sqlite_error_code(), Some(SystemIoFailure | ReadOnly | CannotOpen))
}

/// Why a database cannot be used. It was not changed.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The folder or the file cannot be created, read or written.
    #[error("{}: {source}", path.display())]
    Io {
        /// The file or folder.
        path: PathBuf,
        /// The error of the system.
        source: io::Error,
    },
    /// Another process uses it.
    #[error("{}: another {program} uses it; give each one a file of its own", path.display())]
    InUse {
        /// The file.
        path: PathBuf,
        /// The kind of program that uses such files.
        program: &'static str,
    },
    /// The file is not one of this program.
    #[error("{}: {reason}; give another file, or move this one away", path.display())]
    Foreign {
        /// The file.
        path: PathBuf,
        /// What it is instead.
        reason: &'static str,
    },
    /// A later version of this program wrote it.
    #[error(
        "{}: a newer version of this program wrote it (tables {found}, known {known}); start \
         that version, or give another file",
        path.display()
    )]
    Newer {
        /// The file.
        path: PathBuf,
        /// Version of its tables.
        found: u32,
        /// Newest version this program knows.
        known: u32,
    },
    /// Its content cannot be read.
    #[error(
        "{location}: the database is damaged ({reason}); run `resources repair {location}` \
         (on a hub with sudo), or restore a backup"
    )]
    Damaged {
        /// The database.
        location: Location,
        /// What was found.
        reason: String,
    },
    /// SQLite failed for another reason.
    #[error("{location}: {source}")]
    Sqlite {
        /// The database.
        location: Location,
        /// The error of SQLite.
        source: rusqlite::Error,
    },
}

impl OpenError {
    /// The reason of [`Foreign`](Self::Foreign) for a file without the header of SQLite.
    pub const NO_DATABASE: &str = "it is not a database";

    /// The end of a service that cannot open this database, with `words`. systemd starts it again
    /// where waiting may help.
    #[must_use]
    pub fn failure(&self, words: impl std::fmt::Display) -> Failure {
        match self {
            Self::InUse { .. } | Self::Sqlite { .. } => Failure::failed(words),
            Self::Io { source, .. } => Failure::caused_by(source, words),
            _ => Failure::settings(words),
        }
    }

    /// Whether the disk is full, so that the database can be opened once there is room.
    #[must_use]
    pub fn lacks_room(&self) -> bool {
        match self {
            Self::Io { source, .. } => {
                matches!(source.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
            }
            Self::Sqlite { location: Location::File(path), source } => lacks_room(source, path),
            _ => false,
        }
    }

    /// Whether the disk is read-only or fails. Missing permissions are no such failure.
    pub(crate) fn is_disk_failure(&self) -> bool {
        /// Its number is the same on every Unix, and it has no `ErrorKind`.
        const EIO: i32 = 5;
        match self {
            Self::Io { source, .. } => {
                source.kind() == io::ErrorKind::ReadOnlyFilesystem
                    || (cfg!(unix) && source.raw_os_error() == Some(EIO))
            }
            Self::Sqlite { source, .. } => {
                source.sqlite_error_code() == Some(ErrorCode::SystemIoFailure)
            }
            _ => false,
        }
    }

    /// Names `location` in an error that came when it was opened or read. A value that cannot be
    /// decoded is damage, too.
    pub(crate) fn of(location: Location, source: rusqlite::Error) -> Self {
        match source {
            rusqlite::Error::FromSqlConversionFailure(_, _, reason) => {
                Self::Damaged { location, reason: reason.to_string() }
            }
            source if is_damage(&source) => Self::Damaged { location, reason: source.to_string() },
            source => Self::Sqlite { location, source },
        }
    }
}
