//! The file of users while the server runs.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use resources_core::service::FileWatch;
use resources_store::OpenError;
use tokio::sync::{Mutex, watch};
use tokio::task::spawn_blocking;

use crate::error::ApiError;
use crate::users::Users;

/// Reads and changes the file of users. What other processes change is seen at once.
#[derive(Debug)]
pub(crate) struct UsersFile {
    path: PathBuf,
    /// Used by one request after the other, so that at most one thread waits for SQLite.
    opened: Arc<Mutex<Opened>>,
    changed: watch::Sender<()>,
    /// Whether the last use failed, which is logged once.
    is_failing: AtomicBool,
}

#[derive(Debug)]
struct Opened {
    users: Users,
    id: FileId,
    /// `None` when the system cannot watch the file.
    _watch: Option<FileWatch>,
}

/// Why the file cannot be used.
#[derive(Debug, thiserror::Error)]
enum FileError {
    #[error("{0}")]
    Open(#[from] OpenError),
    #[error("{0}")]
    Sqlite(#[from] rusqlite::Error),
    /// Without the file nobody would have to sign in, so this lets nobody in.
    #[error(
        "the file cannot be found: {0}; bring it back, or add a user with `resources user add`"
    )]
    Gone(#[from] std::io::Error),
}

impl UsersFile {
    /// Opens the file, and creates it when it does not exist.
    pub(crate) fn open(path: &Path) -> Result<Self, OpenError> {
        let changed = watch::Sender::new(());
        let opened = Opened::open(path, &changed)?;
        Ok(Self {
            path: path.to_owned(),
            opened: Arc::new(Mutex::new(opened)),
            changed,
            is_failing: AtomicBool::new(false),
        })
    }

    /// Notified when the file may have changed.
    pub(crate) fn changes(&self) -> watch::Receiver<()> {
        self.changed.subscribe()
    }

    /// Calls `work` with the file, on a thread where SQLite may block.
    ///
    /// # Errors
    /// 503 when the file cannot be used; the log says why.
    pub(crate) async fn with<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&mut Users) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, ApiError> {
        let file = Arc::clone(self);
        let mut opened = Arc::clone(&self.opened).lock_owned().await;
        let done = spawn_blocking(move || file.with_blocking(&mut opened, work)).await;
        let failure = match done {
            Ok(Ok(value)) => {
                self.is_failing.store(false, Ordering::Relaxed);
                return Ok(value);
            }
            Ok(Err(error)) => error.to_string(),
            Err(panic) => panic.to_string(),
        };
        if !self.is_failing.swap(true, Ordering::Relaxed) {
            tracing::error!("cannot use the file of users, {}: {failure}", self.path.display());
        }
        Err(ApiError::unavailable("the file of users cannot be used; the server's log says why"))
    }

    fn with_blocking<T>(
        &self,
        opened: &mut Opened,
        work: impl FnOnce(&mut Users) -> rusqlite::Result<T>,
    ) -> Result<T, FileError> {
        // Somebody may have put another file in its place, such as a copy.
        if FileId::of(&self.path)? != opened.id {
            *opened = Opened::open(&self.path, &self.changed)?;
            self.changed.send_replace(());
        }
        Ok(work(&mut opened.users)?)
    }
}

impl Opened {
    fn open(path: &Path, changed: &watch::Sender<()>) -> Result<Self, OpenError> {
        let users = Users::open(path)?;
        let id =
            FileId::of(path).map_err(|source| OpenError::Io { path: path.to_owned(), source })?;
        let changed = changed.clone();
        let watch = FileWatch::new(&[path], move || {
            changed.send_replace(());
        });
        let watch = watch.inspect_err(|error| {
            tracing::warn!(
                "cannot watch {}: {error}; a page that is open stays so when its user is removed",
                path.display()
            );
        });
        Ok(Self { users, id, _watch: watch.ok() })
    }
}

/// Identifies a file, as another one may get its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct FileId(u64, u64);

impl FileId {
    #[cfg(unix)]
    fn of(path: &Path) -> std::io::Result<Self> {
        use std::os::unix::fs::MetadataExt as _;

        std::fs::metadata(path).map(|file| Self(file.dev(), file.ino()))
    }

    #[cfg(not(unix))]
    fn of(path: &Path) -> std::io::Result<Self> {
        std::fs::metadata(path).map(|_| Self(0, 0))
    }
}

#[cfg(test)]
mod tests {
    use resources_core::test_support::in_time;

    use super::*;
    use crate::users::{FILE_NAME, HashedPassword, Role};

    fn add(users: &Users, name: &str) {
        let password = HashedPassword::new("correct horse").unwrap();
        assert!(users.add_user(name, Role::Viewer, &password, 1).unwrap());
    }

    #[tokio::test]
    async fn changes_of_another_process_are_reported_and_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(FILE_NAME);
        let file = Arc::new(UsersFile::open(&path).unwrap());
        assert!(!file.with(|users| users.has_user()).await.unwrap());
        let mut changes = file.changes();
        changes.mark_unchanged();
        add(&Users::open(&path).unwrap(), "ada");
        in_time("a change", changes.changed()).await.unwrap();
        assert!(file.with(|users| users.has_user()).await.unwrap());
    }

    #[tokio::test]
    async fn a_copy_in_its_place_is_read_and_without_any_file_nothing_is() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join(FILE_NAME);
        let file = Arc::new(UsersFile::open(&path).unwrap());
        let copy = folder.path().join("copy");
        add(&Users::open(&copy).unwrap(), "ada");
        std::fs::rename(&copy, &path).unwrap();
        assert!(file.with(|users| users.has_user()).await.unwrap());
        std::fs::remove_file(&path).unwrap();
        assert!(file.with(|users| users.has_user()).await.is_err());
    }
}
