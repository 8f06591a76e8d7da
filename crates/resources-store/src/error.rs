//! Classifies SQLite's errors, and describes why a database cannot be opened and what to do about
//! it.

use std::io;
use std::path::PathBuf;

use resources_core::service::Failure;
use resources_model::remedy;
use rusqlite::ErrorCode;

use crate::{Location, is_out_of_space};

/// Whether SQLite found that a file is damaged.
pub fn is_damage(error: &rusqlite::Error) -> bool {
    matches!(error.sqlite_error_code(), Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase))
}

/// Whether a write failed because of its disk. That includes a read-only disk, because the kernel
/// remounts a disk read-only after an I/O error.
pub(crate) fn is_disk_failure(error: &rusqlite::Error) -> bool {
    use ErrorCode::{CannotOpen, ReadOnly, SystemIoFailure};
    matches!(error.sqlite_error_code(), Some(SystemIoFailure | ReadOnly | CannotOpen))
}

/// Why a database cannot be used. The file was not changed.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The directory or the file cannot be created, read or written.
    #[error("{}: {source}", path.display())]
    Io {
        /// The file or directory.
        path: PathBuf,
        /// The operating system's error.
        source: io::Error,
    },
    /// Another process has the database open.
    #[error("{}: another {program} uses it; give each one a file of its own", path.display())]
    InUse {
        /// The file.
        path: PathBuf,
        /// The kind of program that uses such files.
        program: &'static str,
    },
    /// The file is not a database of this program.
    #[error("{}: {reason}; give another file, or move this one away", path.display())]
    Foreign {
        /// The file.
        path: PathBuf,
        /// What the file is instead.
        reason: &'static str,
    },
    /// A newer version of this program wrote the file.
    #[error(
        "{}: a newer version of this program wrote it (tables {found}, known {known}); start \
         that version, or give another file",
        path.display()
    )]
    Newer {
        /// The file.
        path: PathBuf,
        /// The file's schema version.
        found: u32,
        /// The newest schema version that this program knows.
        known: u32,
    },
    /// The file's content cannot be read.
    #[error("{}", describe_damage(.location, .reason))]
    Damaged {
        /// The database.
        location: Location,
        /// The damage that was found.
        reason: String,
    },
    /// SQLite failed for another reason.
    #[error("{location}: {source}")]
    Sqlite {
        /// The database.
        location: Location,
        /// SQLite's error.
        source: rusqlite::Error,
    },
}

fn describe_damage(location: &Location, reason: &str) -> String {
    remedy::join(
        &format!("{location}: the database is damaged ({reason})"),
        &format!("run `resources repair {location}` (on a hub with sudo), or restore a backup"),
    )
}

impl OpenError {
    /// The `reason` in [`Foreign`](Self::Foreign) for a file that lacks SQLite's header.
    pub const NO_DATABASE: &str = "it is not a database";

    /// The failure with which a service exits when it cannot open this database. Where waiting may
    /// help, its exit code lets systemd restart the service.
    #[must_use]
    pub fn failure(&self, message: impl std::fmt::Display) -> Failure {
        match self {
            Self::InUse { .. } | Self::Sqlite { .. } => Failure::failed(message),
            Self::Io { source, .. } => Failure::caused_by(source, message),
            _ => Failure::settings(message),
        }
    }

    /// Whether the disk is full, so that the database can be opened once space is freed.
    #[must_use]
    pub fn is_out_of_space(&self) -> bool {
        match self {
            Self::Io { source, .. } => {
                matches!(source.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
            }
            Self::Sqlite { location: Location::File(path), source } => {
                is_out_of_space(source, path)
            }
            _ => false,
        }
    }

    /// The former name of [`is_out_of_space`](Self::is_out_of_space).
    pub fn lacks_room(&self) -> bool {
        self.is_out_of_space()
    }

    /// Whether the disk is read-only or failing. Missing permissions do not count.
    pub(crate) fn is_disk_failure(&self) -> bool {
        /// `EIO` has the same number on every Unix, and no `ErrorKind`.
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

    /// Classifies an error from opening or reading the database at `location`. A value that cannot
    /// be decoded counts as damage.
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
