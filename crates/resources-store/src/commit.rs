//! Defines how long a service may delay a commit, and lets another process ask for one.
//!
//! A process makes the request by changing the length of the database's lock file. This also
//! reaches a service in another container, and needs no free space on a full disk. A service that
//! never delays commits leaves its lock file empty.

use std::fs::{File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use resources_core::service::FileWatch;
use tokio::sync::Notify;

use crate::database::lock_path;

/// How long routine changes stay in memory before they are committed. After a crash they are read
/// again from the broker's stream, so more frequent commits would only wear out the disk.
pub const COMMIT_INTERVAL: Duration = Duration::from_secs(30);

/// The two lengths that the lock file has if its service accepts requests: one while no commit is
/// requested, and the other while a request is waiting.
const IDLE: u64 = 1;
const REQUESTED: u64 = 2;

/// How long a requester waits. A service that cannot write never responds.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// How often the requester checks the lock file. It polls instead of watching the file, because it
/// must also notice that the service has exited, and releasing a lock causes no file event.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Asks the service that has this database open to commit, and waits until it has. Returns at once
/// when no service has it open, or when the service never delays commits.
///
/// # Errors
/// When the lock file cannot be written, or the service does not commit within 10 s.
pub(crate) fn request_commit(database: &Path) -> io::Result<()> {
    let lock = match open(&lock_path(database)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        opened => opened?,
    };
    if lock.metadata()?.len() == 0 || !is_locked(&lock)? {
        return Ok(());
    }
    lock.set_len(REQUESTED)?;
    let deadline = Instant::now() + REQUEST_TIMEOUT;
    while lock.metadata()?.len() == REQUESTED && is_locked(&lock)? {
        if Instant::now() >= deadline {
            let reason = format!("its service did not commit within {REQUEST_TIMEOUT:?}");
            return Err(io::Error::new(io::ErrorKind::TimedOut, reason));
        }
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

fn open(lock: &Path) -> io::Result<File> {
    let mut options = File::options();
    // Root opens this file in a directory that the service can write, so it must not follow a
    // symbolic link or block on a pipe.
    #[cfg(unix)]
    {
        use rustix::fs::OFlags;
        let flags = (OFlags::NOFOLLOW | OFlags::NONBLOCK).bits().cast_signed();
        std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, flags);
    }
    options.write(true).open(lock)
}

fn is_locked(lock: &File) -> io::Result<bool> {
    match lock.try_lock_shared() {
        Ok(()) => lock.unlock().map(|()| false),
        Err(TryLockError::WouldBlock) => Ok(true),
        Err(TryLockError::Error(error)) => Err(error),
    }
}

/// Receives the requests of other processes, such as a backup, for an immediate commit.
#[derive(Debug)]
pub struct CommitRequests {
    watched: Option<(PathBuf, FileWatch)>,
    changed: Arc<Notify>,
}

impl CommitRequests {
    /// Watches the lock file of an open database. An in-memory database gets no requests.
    pub fn watch(database: Option<&Path>) -> Self {
        let changed = Arc::new(Notify::new());
        let watched = database.map(lock_path).and_then(|lock| {
            let changed = Arc::clone(&changed);
            let watch = FileWatch::new(&[&lock], move || changed.notify_one());
            let watch = watch.inspect_err(|error| {
                tracing::warn!(
                    "cannot watch {}: {error}; backups may lack the last {COMMIT_INTERVAL:?}",
                    lock.display()
                );
            });
            Some((lock, watch.ok()?))
        });
        let requests = Self { watched, changed };
        // `confirm` sets the lock file's length to `IDLE`, which shows that this service accepts
        // requests. It also confirms any request that is already waiting. That is correct, because
        // the service has written nothing yet.
        requests.confirm();
        requests
    }

    /// Resolves when a commit is requested. Cancel-safe.
    pub async fn next(&self) {
        loop {
            self.changed.notified().await;
            if let Some((lock, _)) = &self.watched
                && lock.metadata().is_ok_and(|file| file.len() == REQUESTED)
            {
                return;
            }
        }
    }

    /// Tells the requester that the commit is done.
    pub fn confirm(&self) {
        if let Some((lock, _)) = &self.watched
            && let Err(error) = open(lock).and_then(|file| file.set_len(IDLE))
        {
            tracing::debug!(%error, "cannot confirm a requested commit");
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_core::service::FileLock;
    use resources_core::test_support::in_time;

    use super::*;

    #[tokio::test]
    async fn a_request_waits_only_for_a_running_service_that_delays_commits() {
        let directory = tempfile::tempdir().unwrap();
        let database = directory.path().join("state.sqlite");
        request_commit(&database).unwrap();
        let lock = FileLock::take(&lock_path(&database)).unwrap();
        request_commit(&database).unwrap();
        drop((CommitRequests::watch(Some(&database)), lock));
        request_commit(&database).unwrap();

        let _lock = FileLock::take(&lock_path(&database)).unwrap();
        let requests = CommitRequests::watch(Some(&database));
        let requester = std::thread::spawn(move || request_commit(&database));
        in_time("the request arrives", requests.next()).await;
        assert!(!requester.is_finished());
        requests.confirm();
        requester.join().unwrap().unwrap();
    }

    #[cfg(unix)]
    #[test]
    fn a_request_follows_no_link() {
        let directory = tempfile::tempdir().unwrap();
        let [database, other] = ["state.sqlite", "other"].map(|name| directory.path().join(name));
        std::fs::write(&other, "content").unwrap();
        let _lock = FileLock::take(&other).unwrap();
        std::os::unix::fs::symlink(&other, lock_path(&database)).unwrap();
        request_commit(&database).unwrap_err();
        assert_eq!(std::fs::read(other).unwrap(), b"content");
    }
}
