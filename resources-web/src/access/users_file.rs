//! The file of users while the server runs.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use resources_core::service::FileWatch;
use resources_store::{Location, OpenError, is_damage};
use tokio::sync::{Mutex, watch};
use tokio::task::spawn_blocking;

use crate::error::ApiError;
use crate::users::Users;

/// Reads and changes the file of users. What other processes change is seen at once.
#[derive(Debug)]
pub(crate) struct UsersFile {
    path: PathBuf,
    /// Used by one request after the other, so that at most one thread waits for SQLite.
    /// `None` while the file cannot be opened.
    opened: Arc<Mutex<Option<Opened>>>,
    changed: watch::Sender<()>,
    /// Whether the last use failed, which is logged once.
    is_failing: AtomicBool,
    /// Whether sessions wait in memory for room on the disk.
    has_unwritten: AtomicBool,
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
    #[error("{0}")]
    Panic(tokio::task::JoinError),
}

impl UsersFile {
    /// Opens the file, and creates it when it does not exist.
    pub(crate) fn open(path: &Path) -> Result<Self, OpenError> {
        let changed = watch::Sender::new(());
        let opened = match Opened::open(path, &changed) {
            Ok(opened) => Some(opened),
            // Each request tries again.
            Err(error) if matches!(error, OpenError::Damaged { .. }) || error.lacks_room() => {
                tracing::error!("cannot use the file of users, {error}");
                None
            }
            Err(error) => return Err(error),
        };
        Ok(Self {
            path: path.to_owned(),
            opened: Arc::new(Mutex::new(opened)),
            changed,
            is_failing: AtomicBool::new(false),
            has_unwritten: AtomicBool::new(false),
        })
    }

    /// Writes the sessions that wait in memory, if the disk has room for them.
    pub(crate) async fn store_sessions(self: &Arc<Self>) {
        if self.has_unwritten.load(Ordering::Relaxed) {
            drop(
                self.with(|users| Ok(users.store_spent_codes().and(users.store_sessions()))).await,
            );
        }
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
            Ok(Err(error)) => error,
            Err(panic) => FileError::Panic(panic),
        };
        if !self.is_failing.swap(true, Ordering::Relaxed) {
            tracing::error!("cannot use the file of users, {}: {failure}", self.path.display());
        }
        Err(ApiError::unavailable(match failure {
            FileError::Open(OpenError::Damaged { .. }) => {
                "the file of users is damaged, so nobody can sign in; run `sudo resources repair` on \
                 the hub"
            }
            _ => "the file of users cannot be used; the server's log says why",
        }))
    }

    fn with_blocking<T>(
        &self,
        opened: &mut Option<Opened>,
        work: impl FnOnce(&mut Users) -> rusqlite::Result<T>,
    ) -> Result<T, FileError> {
        let Opened { users, .. } = match opened {
            // Somebody may have put another file in its place, such as a copy.
            Some(opened) if FileId::of(&self.path)? == opened.id => opened,
            _ => match Opened::open(&self.path, &self.changed) {
                Ok(new) => {
                    self.changed.send_replace(());
                    opened.insert(new)
                }
                // A first start on a full disk. The gate knows whether there were users before.
                Err(error)
                    if error.lacks_room()
                        && !self.path.metadata().is_ok_and(|file| file.len() > 0) =>
                {
                    return Ok(work(&mut Users::empty(&self.path)?)?);
                }
                Err(error) => return Err(error.into()),
            },
        };
        let before = users.unwritten_count();
        let done = work(users);
        self.has_unwritten.store(users.unwritten_count() > 0, Ordering::Relaxed);
        // No watch on the file sees a session end in memory.
        if users.unwritten_count() != before {
            self.changed.send_replace(());
        }
        done.map_err(|error| match is_damage(&error) {
            true => {
                let location = Location::File(self.path.clone());
                OpenError::Damaged { location, reason: error.to_string() }.into()
            }
            false => error.into(),
        })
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
