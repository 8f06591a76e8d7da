//! Keeps the users file open while the server runs, and copes with a file that is replaced, damaged
//! or on a full disk.
//!
//! People can still sign in on a full disk: changes to sessions and used 2FA codes then wait in
//! memory as *pending writes*. A file in an older format that cannot be migrated, because it is not
//! writable, is used through a read-only *copy* in memory.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use resources_accounts::Users;
use resources_core::service::FileWatch;
use resources_model::remedy;
use resources_store::{Location, OpenError, is_damage};
use tokio::sync::{Mutex, watch};
use tokio::task::spawn_blocking;

use crate::error::{ApiError, ApiErrorCode, ApiResult};

/// How soon a file that could not be migrated is tried again.
const MIGRATE_AGAIN_AFTER: Duration = Duration::from_secs(1);

/// The server's handle to the users file. It sees the changes of other processes at once.
#[derive(Debug)]
pub(crate) struct UsersFile {
    path: PathBuf,
    /// Requests take turns with this lock, so that at most one thread waits for SQLite. It holds
    /// `None` while the file cannot be opened.
    opened: Arc<Mutex<Option<Opened>>>,
    changed: watch::Sender<()>,
    /// Whether the last use failed. Only the first of consecutive failures is logged.
    is_failing: AtomicBool,
    /// Whether pending writes or a migration wait for disk space.
    has_pending_writes: AtomicBool,
}

/// The open database, and the identity of the file that it came from.
#[derive(Debug)]
struct Opened {
    users: Users,
    id: FileId,
    /// When the database was opened.
    since: Instant,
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
    /// The file has disappeared. Nobody is admitted, because an empty replacement would open the
    /// server.
    #[error(
        "the file cannot be found: {0}; bring it back, or add a user with `resources user add`"
    )]
    Gone(#[from] std::io::Error),
    #[error("its disk is full, or it is read-only; free some space, or make the file writable")]
    Unwritable,
    #[error("{0}")]
    Panic(tokio::task::JoinError),
}

impl FileError {
    /// The 503 response. It omits the details, because visitors who are not signed in get this
    /// response too.
    fn to_api_error(&self) -> ApiError {
        let unusable = |cause: &str, remedy: &str| {
            ApiError::unavailable(remedy::join(cause, remedy))
                .with_code(ApiErrorCode::UsersFileUnusable)
        };
        match self {
            Self::Open(OpenError::Damaged { .. }) => unusable(
                "the users file is damaged, so nobody can sign in",
                "run `sudo resources repair` on the hub",
            ),
            Self::Unwritable => ApiError::unavailable(
                "nothing was saved, as the hub's disk is full or its users file is read-only",
            ),
            _ => unusable("the users file cannot be used", "the server's log says why"),
        }
    }
}

impl UsersFile {
    /// Opens the file, and creates it when it does not exist.
    pub(crate) fn open(path: &Path) -> Result<Self, OpenError> {
        let changed = watch::Sender::new(());
        let opened = match Opened::open(path, &changed) {
            Ok(opened) => {
                if opened.users.is_copy() {
                    tracing::warn!(
                        "cannot migrate {}, so people can sign in but not be changed: {}",
                        path.display(),
                        FileError::Unwritable
                    );
                }
                Some(opened)
            }
            // Start anyway: each request tries to open the file again.
            Err(error) if matches!(error, OpenError::Damaged { .. }) || error.is_out_of_space() => {
                tracing::error!("cannot use the users file, {error}");
                None
            }
            Err(error) => return Err(error),
        };
        Ok(Self {
            path: path.to_owned(),
            opened: Arc::new(Mutex::new(opened)),
            changed,
            is_failing: AtomicBool::new(false),
            has_pending_writes: AtomicBool::new(false),
        })
    }

    /// Stores the writes that wait in memory, if the disk has space for them.
    pub(crate) async fn flush_pending_writes(self: &Arc<Self>) {
        if self.has_pending_writes.load(Ordering::Relaxed) {
            drop(self.with(|users| Ok(users.flush_pending_writes())).await);
        }
    }

    /// Returns a receiver that is notified when the file may have changed.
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
    ) -> ApiResult<T> {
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
            tracing::error!("cannot use the users file, {}: {failure}", self.path.display());
        }
        Err(failure.to_api_error())
    }

    fn with_blocking<T>(
        &self,
        opened: &mut Option<Opened>,
        work: impl FnOnce(&mut Users) -> rusqlite::Result<T>,
    ) -> Result<T, FileError> {
        if let Some(copy) = opened.as_mut().filter(|opened| opened.users.is_copy())
            && copy.since.elapsed() >= MIGRATE_AGAIN_AFTER
        {
            self.retry_migration(copy)?;
        }
        let Opened { users, .. } = match opened {
            // Reopen the file if somebody has replaced it, for example with a backup.
            Some(opened) if FileId::of(&self.path)? == opened.id => opened,
            _ => match Opened::open(&self.path, &self.changed) {
                Ok(new) => {
                    self.changed.send_replace(());
                    opened.insert(new)
                }
                // This is a first start on a full disk, so act as if there were no users. This is
                // safe, because `access/gate` keeps the server closed if it had users before.
                Err(error)
                    if error.is_out_of_space()
                        && !self.path.metadata().is_ok_and(|file| file.len() > 0) =>
                {
                    let mut empty = Users::empty(&self.path)?;
                    return work(&mut empty).map_err(|error| self.failure(&empty, error));
                }
                Err(error) => return Err(error.into()),
            },
        };
        let before = users.pending_write_count();
        let done = work(users);
        let is_waiting = users.pending_write_count() > 0 || users.is_copy();
        self.has_pending_writes.store(is_waiting, Ordering::Relaxed);
        // A pending write, such as a sign-out, does not touch the file, so the file watch does not
        // fire. Notify the open WebSockets here instead, so that they check their sessions again.
        if users.pending_write_count() != before {
            self.changed.send_replace(());
        }
        done.map_err(|error| self.failure(users, error))
    }

    /// Opens the file again in place of its in-memory `copy`, and keeps the pending writes.
    fn retry_migration(&self, copy: &mut Opened) -> Result<(), FileError> {
        // Fail if the file is gone, as opening it would create an empty one.
        FileId::of(&self.path)?;
        let mut new = Opened::open(&self.path, &self.changed)?;
        new.users.take_pending_writes(&mut copy.users);
        *copy = new;
        if !copy.users.is_copy() {
            self.changed.send_replace(());
        }
        Ok(())
    }

    fn failure(&self, users: &Users, error: rusqlite::Error) -> FileError {
        match is_damage(&error) {
            true => {
                let location = Location::File(self.path.clone());
                OpenError::Damaged { location, reason: error.to_string() }.into()
            }
            false if users.is_copy() && users.cannot_write(&error) => FileError::Unwritable,
            false => error.into(),
        }
    }
}

impl Opened {
    fn open(path: &Path, changed: &watch::Sender<()>) -> Result<Self, OpenError> {
        let users = Users::open_or_copy(path)?;
        let id =
            FileId::of(path).map_err(|source| OpenError::Io { path: path.to_owned(), source })?;
        let changed = changed.clone();
        let watch = FileWatch::new(&[path], move || {
            changed.send_replace(());
        });
        let watch = watch.inspect_err(|error| {
            tracing::warn!(
                "cannot watch {}: {error}; an open dashboard stays open when its user is removed",
                path.display()
            );
        });
        Ok(Self { users, id, since: Instant::now(), _watch: watch.ok() })
    }
}

/// The device and inode of a file, which show when another file has taken its name.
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
    use axum::response::IntoResponse as _;
    use resources_accounts::{FILE_NAME, HashedPassword, Role, SignInProof};
    use resources_core::test_support::in_time;

    use super::*;

    fn add(users: &Users, name: &str) {
        let password = HashedPassword::new("correct horse").unwrap();
        assert!(users.add_user(name, Role::Viewer, &password, 1).unwrap());
    }

    #[tokio::test]
    async fn changes_of_another_process_are_reported_and_read() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join(FILE_NAME);
        let file = Arc::new(UsersFile::open(&path).unwrap());
        assert!(!file.with(|users| users.has_user()).await.unwrap());
        let mut changes = file.changes();
        changes.mark_unchanged();
        add(&Users::open(&path).unwrap(), "ada");
        in_time("a change", changes.changed()).await.unwrap();
        assert!(file.with(|users| users.has_user()).await.unwrap());
    }

    #[tokio::test]
    async fn a_read_only_file_of_format_1_signs_people_in_and_is_migrated_later() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join(FILE_NAME);
        let old = "INSERT INTO account VALUES ('ada', 'user', 'admin', 'a', NULL, 1, NULL);
                   PRAGMA application_id = 0x52557365; PRAGMA user_version = 1";
        let old =
            [include_str!("../../../crates/resources-accounts/src/version_1.sql"), old].concat();
        rusqlite::Connection::open(&path).unwrap().execute_batch(&old).unwrap();
        // With a write version above 2, SQLite only reads a file, even as root.
        let set_write_version = |version: u8| {
            let mut bytes = std::fs::read(&path).unwrap();
            bytes[18] = version;
            std::fs::write(&path, bytes).unwrap();
        };
        set_write_version(3);
        let file = Arc::new(UsersFile::open(&path).unwrap());
        let proof = SignInProof::Password(
            "ada".into(),
            file.with(|users| users.password("ada")).await.unwrap().unwrap(),
        );
        let principal =
            file.with(move |users| users.sessions().start(&proof, &[1; 32], 2, 9)).await;
        assert!(principal.unwrap().is_some());
        let failed = file.with(|users| users.set_role("ada", Role::Viewer)).await.unwrap_err();
        assert!(failed.message().contains("nothing was saved"), "{}", failed.message());

        set_write_version(1);
        file.opened.lock().await.as_mut().unwrap().since -= MIGRATE_AGAIN_AFTER;
        file.flush_pending_writes().await;
        let stored = Users::open(&path).unwrap().sessions().find(&[1; 32], 3).unwrap();
        assert_eq!(stored.unwrap().role, Role::Admin);
    }

    #[tokio::test]
    async fn a_replaced_file_is_read_and_a_deleted_file_is_an_error() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join(FILE_NAME);
        let file = Arc::new(UsersFile::open(&path).unwrap());
        let copy = dir.path().join("copy");
        add(&Users::open(&copy).unwrap(), "ada");
        std::fs::rename(&copy, &path).unwrap();
        assert!(file.with(|users| users.has_user()).await.unwrap());
        std::fs::remove_file(&path).unwrap();
        let response = file.with(|users| users.has_user()).await.unwrap_err().into_response();
        let body = axum::body::to_bytes(response.into_body(), 1_000).await.unwrap();
        let body: serde_json::Value = serde_json::from_slice(&body).unwrap();
        assert_eq!(body["code"], "users_file_unusable");
    }
}
