//! Locks a file, so that only one process at a time uses a file or directory.

use std::fs::{File, TryLockError};
use std::path::Path;

use crate::private;

/// An exclusive advisory lock, which is held until this value is dropped.
#[derive(Debug)]
pub struct FileLock(File);

impl FileLock {
    /// Locks the file at `path`, and creates it if necessary. The file must never be replaced,
    /// because the lock would stay on the old one.
    ///
    /// # Errors
    /// If another process holds the lock, or the file cannot be opened or locked.
    pub fn take(path: &Path) -> Result<Self, TryLockError> {
        // Any account that can read the file could also hold its lock.
        private::restrict(path);
        let file = private::options().create(true).truncate(false).write(true).open(path);
        let file = file.map_err(TryLockError::Error)?;
        file.try_lock()?;
        Ok(Self(file))
    }
}

impl Drop for FileLock {
    /// Unlocks explicitly. Closing the file is not enough, because a child process that is just
    /// starting may have inherited the file and its lock.
    fn drop(&mut self) {
        if let Err(error) = self.0.unlock() {
            tracing::debug!(%error, "cannot unlock a file: {error}");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_ends_although_another_process_has_the_file_open() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("lock");
        let lock = FileLock::take(&path).unwrap();
        assert!(matches!(FileLock::take(&path), Err(TryLockError::WouldBlock)));
        // A child process would inherit the file in the same way.
        let inherited = lock.0.try_clone().unwrap();
        drop(lock);
        FileLock::take(&path).unwrap();
        drop(inherited);
    }
}
