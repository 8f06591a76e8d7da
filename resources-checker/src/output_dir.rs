//! Writes the checker's *list*, the JSON file with the results of all checks, into the directory
//! from which the tracker reads it.

use std::fs::{self, TryLockError};
use std::io;
use std::path::{Path, PathBuf};

use resources_model::checks::FILE;
use resources_model::contract::{Item, List};
use resources_service::{Failure, FileLock, atomic_file};

use crate::list;

#[derive(Debug)]
pub(crate) struct OutputDir {
    path: PathBuf,
    _lock: FileLock,
    is_failing: bool,
}

impl OutputDir {
    /// Creates the directory if necessary, and locks it against other checkers.
    pub(crate) fn open(path: &Path) -> Result<Self, Failure> {
        let name = path.display();
        let unusable = |error: io::Error| {
            let remedy = "name a directory that the checker may write with --output-dir, and give \
                          the tracker the same with --checker-dir";
            Failure::caused_by(&error, format_args!("cannot use {name}: {error}; {remedy}"))
        };
        if !path.is_dir() {
            fs::create_dir_all(path).and_then(|()| set_mode(path, 0o755)).map_err(unusable)?;
        }
        let lock = FileLock::take(&path.join(".lock")).map_err(|error| match error {
            TryLockError::Error(error) => unusable(error),
            TryLockError::WouldBlock => Failure::failed(format_args!(
                "another checker writes to {name}; stop it, or put these checks into its file"
            )),
        })?;
        Ok(Self { path: path.to_owned(), _lock: lock, is_failing: false })
    }

    /// Replaces the list by one that has only the error `reason`.
    pub(crate) fn write_error(&mut self, reason: &str) {
        self.write(&list::outline().with_error(reason), &std::iter::empty());
    }

    /// Replaces the list atomically. If that fails, the old list becomes stale, which the dashboard
    /// shows.
    pub(crate) fn write(&mut self, outline: &List, items: &(impl Iterator<Item = Item> + Clone)) {
        let path = self.path.join(FILE);
        let written = list::encode(outline, items)
            .map_err(io::Error::other)
            .and_then(|json| atomic_file::write_volatile(&path, &json, 0o644));
        let was_failing = std::mem::replace(&mut self.is_failing, written.is_err());
        match written {
            Err(error) if !was_failing => tracing::error!(
                "cannot write {}: {error}; the checks are unknown until that works again",
                path.display()
            ),
            Ok(()) if was_failing => tracing::info!("{} is written again", path.display()),
            _ => {}
        }
    }
}

/// Sets the permissions. The directory is made readable for everyone, because the tracker runs as
/// another user and the list contains no secret.
#[cfg(unix)]
fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(mode))
}

#[cfg(not(unix))]
fn set_mode(_: &Path, _: u32) -> io::Result<()> {
    Ok(())
}
