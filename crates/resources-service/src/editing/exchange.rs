//! Carries requests from a client (the web server) to a service, and the responses, through a
//! shared directory. Neither side needs the other's address, and neither polls.
//!
//! A request is the file `.ask-ID`. A service claims the request by removing that file, and the
//! client withdraws it in the same way, so only one of them can succeed. The response is the file
//! `.answer-ID`. A service holds a shared lock on `.desk` while it accepts requests, and publishes
//! its state in `.state`.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::Notify;

use super::files::{self, read_shared, write_volatile};
use crate::atomic_file::NEXT;
use crate::{FileWatch, lock};

const REQUEST_PREFIX: &str = ".ask-";
const RESPONSE_PREFIX: &str = ".answer-";
const LOCK_FILE: &str = ".desk";
const STATE_FILE: &str = ".state";

/// No client still waits for a request or a response of this age, so its file is removed.
const ABANDONED_AFTER: Duration = Duration::from_secs(120);

/// The delay before a service creates its lock file and its state file again after they were
/// removed. It lets a tool that empties the directory finish first.
const RESTORE_AFTER: Duration = Duration::from_secs(1);

/// Why a request got no response.
#[derive(Debug, thiserror::Error)]
pub enum ExchangeError {
    /// No service accepted the request, so nothing was done.
    #[error("no service is accepting requests there")]
    NotAccepted,
    /// A service accepted the request, and may have carried it out.
    #[error("the service accepted the request but did not respond in time")]
    TimedOut,
    /// The directory cannot be used.
    #[error("{0}")]
    Directory(#[from] io::Error),
}

/// Waits for changes of the files in a directory.
#[derive(Debug)]
pub struct Changes {
    changed: Arc<Notify>,
    _watch: FileWatch,
}

impl Changes {
    /// Starts watching `dir`.
    ///
    /// # Errors
    /// If the system cannot watch the directory.
    pub fn new(dir: &Path) -> io::Result<Self> {
        let changed = Arc::new(Notify::new());
        let notified = Arc::clone(&changed);
        Ok(Self { changed, _watch: FileWatch::new(&[dir], move || notified.notify_one())? })
    }

    /// Returns when a file has changed since the last call.
    pub async fn next(&self) {
        self.changed.notified().await;
    }
}

/// Whether a service is accepting requests in `dir`.
pub fn is_accepting_requests(dir: &Path) -> bool {
    // The test takes the lock for a moment. So run one test at a time, or a caller could mistake
    // another caller's lock for a service's.
    static PROBING: Mutex<()> = Mutex::new(());
    let _alone = PROBING.lock().unwrap_or_else(PoisonError::into_inner);
    let Ok(lock_file) = files::open(&dir.join(LOCK_FILE)) else { return false };
    let is_locked = matches!(lock_file.try_lock(), Err(TryLockError::WouldBlock));
    // Unlock explicitly: a child process that is starting may have inherited the file and its lock.
    lock_file.unlock().ok();
    is_locked
}

/// The state that a service last published in `dir`. It remains after the service stops.
///
/// # Errors
/// If the file cannot be read.
pub fn state<T: DeserializeOwned>(dir: &Path) -> io::Result<Option<T>> {
    read_json(&dir.join(STATE_FILE))
}

/// Leaves `request` in `dir`, and waits for the response. Dropping the future withdraws the
/// request, unless a service has already accepted it.
///
/// # Errors
/// If there is no response within `timeout`, or immediately if no service is listening.
pub async fn send_request<A: DeserializeOwned>(
    dir: &Path,
    request: &(impl Serialize + Sync),
    timeout: Duration,
) -> Result<A, ExchangeError> {
    if !is_accepting_requests(dir) {
        return Err(ExchangeError::NotAccepted);
    }
    let changes = Changes::new(dir)?;
    let id = format!("{:016x}", fastrand::u64(..));
    let [request_file, response_file] =
        [REQUEST_PREFIX, RESPONSE_PREFIX].map(|kind| RemoveOnDrop(dir.join(format!("{kind}{id}"))));
    write_json(&request_file.0, request)?;
    let response = async {
        loop {
            match read_json(&response_file.0)? {
                Some(response) => return Ok(response),
                None => changes.next().await,
            }
        }
    };
    tokio::time::timeout(timeout, response).await.unwrap_or_else(|_| {
        Err(fs::remove_file(&request_file.0)
            .map_or(ExchangeError::TimedOut, |()| ExchangeError::NotAccepted))
    })
}

/// A file that is removed when this is dropped.
struct RemoveOnDrop(PathBuf);

impl Drop for RemoveOnDrop {
    fn drop(&mut self) {
        fs::remove_file(&self.0).ok();
    }
}

/// A service's end of a request directory. Several services may share a directory, and each request
/// goes to one of them.
#[derive(Debug)]
pub struct RequestDirectory {
    dir: PathBuf,
    opened: Mutex<Arc<OpenDirectory>>,
    /// The last published state, kept to restore its file.
    state: Mutex<Option<Vec<u8>>>,
}

/// The watch and the lock file of a request directory. Both are opened again if the directory's
/// files are removed.
#[derive(Debug)]
struct OpenDirectory {
    changes: Changes,
    lock: File,
}

impl OpenDirectory {
    fn open(dir: &Path) -> io::Result<Arc<Self>> {
        let (path, changes) = (dir.join(LOCK_FILE), Changes::new(dir)?);
        let lock = files::create(&path).or_else(|error| match error.kind() {
            io::ErrorKind::AlreadyExists => files::open(&path),
            _ => Err(error),
        })?;
        Ok(Arc::new(Self { changes, lock }))
    }
}

impl RequestDirectory {
    /// Opens `dir` for requests, and creates it if it is missing. Clients notice the service
    /// only after [`start_accepting`](Self::start_accepting), so it can publish its state first.
    ///
    /// # Errors
    /// If the directory cannot be written or watched.
    pub fn open(dir: &Path) -> io::Result<Self> {
        crate::private::create_dir(dir)?;
        crate::private::restrict(dir);
        Ok(Self {
            dir: dir.to_owned(),
            opened: OpenDirectory::open(dir)?.into(),
            state: None.into(),
        })
    }

    /// Takes the lock that tells clients that requests are accepted. It is held until `self` is
    /// dropped.
    ///
    /// # Errors
    /// If the file system does not support locks.
    pub fn start_accepting(&self) -> io::Result<()> {
        lock(&self.opened).lock.lock_shared()
    }

    /// Publishes the state that clients read with [`state`].
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn publish(&self, state: &impl Serialize) -> io::Result<()> {
        write_volatile(
            &self.dir.join(STATE_FILE),
            lock(&self.state).insert(serde_json::to_vec(state)?),
        )
    }

    /// Waits for the next request. This is cancel safe: no request is lost.
    pub async fn next<R: DeserializeOwned>(&self) -> (R, ResponseWriter) {
        loop {
            let opened = Arc::clone(&lock(&self.opened));
            match self.take() {
                Some(taken) => return taken,
                None if self.is_intact(&opened) => opened.changes.next().await,
                None => {
                    tokio::time::sleep(RESTORE_AFTER).await;
                    self.restore().ok();
                }
            }
        }
    }

    /// Whether the lock file that this service has open is still in the directory. Restoring the
    /// directory from git or with rsync removes or replaces it.
    #[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix removes open files"))]
    fn is_intact(&self, opened: &OpenDirectory) -> bool {
        #[cfg(unix)]
        if opened.lock.metadata().is_ok_and(|it| std::os::unix::fs::MetadataExt::nlink(&it) == 0) {
            return false;
        }
        self.dir.join(LOCK_FILE).exists()
    }

    fn restore(&self) -> io::Result<()> {
        let opened = OpenDirectory::open(&self.dir)?;
        if let Some(state) = &*lock(&self.state) {
            write_volatile(&self.dir.join(STATE_FILE), state)?;
        }
        *lock(&self.opened) = opened;
        self.start_accepting()
    }

    fn take<R: DeserializeOwned>(&self) -> Option<(R, ResponseWriter)> {
        fs::read_dir(&self.dir).ok()?.flatten().find_map(|entry| {
            let name = entry.file_name().into_string().ok()?;
            let age = entry.metadata().and_then(|found| found.modified()).ok()?.elapsed();
            if age.is_ok_and(|age| age > ABANDONED_AFTER) {
                if [REQUEST_PREFIX, RESPONSE_PREFIX, NEXT].iter().any(|kind| name.starts_with(kind))
                {
                    fs::remove_file(entry.path()).ok();
                }
                return None;
            }
            let id = name.strip_prefix(REQUEST_PREFIX)?;
            let request = read_json(&entry.path());
            fs::remove_file(entry.path()).ok()?;
            let request = request.inspect_err(|error| tracing::warn!("skipped a request: {error}"));
            Some((request.ok()??, ResponseWriter(self.dir.join(format!("{RESPONSE_PREFIX}{id}")))))
        })
    }
}

/// A handle for responding to one request.
#[derive(Debug)]
pub struct ResponseWriter(PathBuf);

impl ResponseWriter {
    /// Writes the response. A failure is only logged.
    pub fn send(self, response: &impl Serialize) {
        if let Err(error) = write_json(&self.0, response) {
            tracing::warn!(
                "cannot write the response for the dashboard in {}: {error}",
                self.0.display()
            );
        }
    }
}

fn write_json(path: &Path, value: &impl Serialize) -> io::Result<()> {
    write_volatile(path, &serde_json::to_vec(value)?)
}

fn read_json<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    // Replace the parser's error, which could quote a secret.
    let unreadable = |_| {
        io::Error::other(format!(
            "{} has an unknown format; run the same version of all services",
            path.display()
        ))
    };
    read_shared(path)?.map(|bytes| serde_json::from_slice(&bytes).map_err(unreadable)).transpose()
}
