//! Runs queries on a small pool of read-only connections, while the writer's thread keeps writing.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use resources_store::Database;
use rusqlite::Connection;
use rusqlite::config::DbConfig;
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::pending::PendingSamples;
use super::values::View;

/// The maximum number of concurrent reads. Each needs a thread, and competes with the writer for
/// cores.
const MAX_READS: usize = 4;

/// How long a read waits for others to end.
const WAIT_TIMEOUT: Duration = Duration::from_secs(5);

/// After how many of SQLite's instructions a statement checks whether its read was cancelled. The
/// count continues over the runs of a cached statement, so short statements check too.
const CHECK_EVERY: i32 = 1_000;

/// The maximum number of readers that wait for a commit. Further readers do not wait, and read only
/// what is already committed.
const MAX_WAITING: usize = 16;

/// How long a reader waits for a commit at most. Without a limit it would wait forever while the
/// disk is full.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(1);

/// A reader that waits for a commit. The writer wakes it through this sender.
pub(super) type WaitingReader = oneshot::Sender<()>;

/// Reads history. Cloning is cheap; all clones share a few connections.
#[derive(Debug, Clone)]
pub struct Reader(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    permits: Arc<Semaphore>,
    idle: Mutex<Vec<Connection>>,
    pending: Arc<PendingSamples>,
    to_writer: mpsc::Sender<WaitingReader>,
    /// Declared after the connections, which must be dropped first.
    database: Arc<Database>,
}

/// Why a read failed.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// Too many other reads are running.
    #[error("too many reads of history at a time; try again")]
    Busy,
    /// The database returned an error.
    #[error("history could not be read: {0}")]
    Database(#[from] rusqlite::Error),
    /// The read panicked, or the server is stopping.
    #[error("a read of history was aborted")]
    Aborted,
}

impl Reader {
    /// Creates a reader that sees only committed data.
    pub fn new(database: Arc<Database>) -> Self {
        Self::with_recorder(database, Arc::default()).0
    }

    /// Creates a reader that also sees `pending`, the open batch of samples that are not committed
    /// yet. The writer must take the returned receiver, which yields the readers that wait for a
    /// commit.
    pub(super) fn with_recorder(
        database: Arc<Database>,
        pending: Arc<PendingSamples>,
    ) -> (Self, mpsc::Receiver<WaitingReader>) {
        let (permits, idle) = (Arc::new(Semaphore::new(MAX_READS)), Mutex::default());
        let (to_writer, waiting) = mpsc::channel(MAX_WAITING);
        (Self(Arc::new(Shared { permits, idle, pending, to_writer, database })), waiting)
    }

    /// Asks the writer to commit the samples that it holds in memory, and waits for that. The
    /// writer declines if it has only just begun to collect them. Call this before reading tracker
    /// runs, processes or uptime. Unlike the values of metrics, those can only be read once they
    /// are committed.
    pub async fn refresh(&self) {
        let (reader, woken) = oneshot::channel();
        if self.0.to_writer.try_send(reader).is_ok() {
            timeout(COMMIT_TIMEOUT, woken).await.ok();
        }
    }

    pub fn database(&self) -> &Database {
        &self.0.database
    }

    /// Runs `work` with a read-only connection, on a thread where it may block. At most 4 reads run
    /// at a time, and others wait for up to 5 s.
    ///
    /// While a statement or transaction is open, the read sees one state of the database, and the
    /// write-ahead log cannot be checkpointed. Keep long reads rare.
    ///
    /// When the future is dropped, as it is when a browser abandons its request, a statement of
    /// `work` soon fails. So `work` ends, and the next read can begin.
    ///
    /// # Errors
    /// See [`ReadError`].
    pub async fn read<T, W>(&self, work: W) -> Result<T, ReadError>
    where
        T: Send + 'static,
        W: FnOnce(&Connection) -> rusqlite::Result<T> + Send + 'static,
    {
        let permit = timeout(WAIT_TIMEOUT, Arc::clone(&self.0.permits).acquire_owned())
            .await
            .map_err(|_| ReadError::Busy)?
            .map_err(|_| ReadError::Aborted)?;
        let shared = Arc::clone(&self.0);
        let cancelled = CancellationToken::new();
        let _cancel_on_drop = cancelled.clone().drop_guard();
        let read = tokio::task::spawn_blocking(move || {
            // Held until `work` has ended, even when it was cancelled.
            let _permit = permit;
            let idle = shared.idle().pop();
            let mut connection = match idle {
                Some(connection) => connection,
                None => shared
                    .database
                    .open_reader()
                    .and_then(with_stable_plans)
                    .inspect_err(|error| shared.database.record_damage(error))?,
            };
            connection.progress_handler(CHECK_EVERY, Some(move || cancelled.is_cancelled()))?;
            let outcome =
                work(&connection).inspect_err(|error| shared.database.record_damage(error));
            // A connection that failed, or is still inside a transaction, is not used again.
            if outcome.is_ok() && connection.is_autocommit() {
                shared.idle().push(connection);
            }
            outcome
        });
        Ok(read.await.map_err(|_| ReadError::Aborted)??)
    }

    /// Like [`read`](Self::read), but `work` also sees the samples that are not committed yet.
    pub async fn read_values<T, W>(&self, work: W) -> Result<T, ReadError>
    where
        T: Send + 'static,
        W: FnOnce(View<'_>) -> rusqlite::Result<T> + Send + 'static,
    {
        let shared = Arc::clone(&self.0);
        self.read(move |connection| {
            let on_damage = &|error: &_| shared.database.record_damage(error);
            work(View { connection, pending: Some(&shared.pending), on_damage })
        })
        .await
    }

    /// Closes the connections that are not in use.
    pub(super) fn close_idle(&self) {
        self.0.idle().clear();
    }
}

impl Shared {
    fn idle(&self) -> MutexGuard<'_, Vec<Connection>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Turns on SQLite's query planner stability guarantee. Without it, SQLite would compile a cached
/// statement again for each new range that is bound to it.
fn with_stable_plans(connection: Connection) -> rusqlite::Result<Connection> {
    connection.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
    Ok(connection)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Limits, Location, Recorder};

    #[tokio::test]
    async fn an_abandoned_read_frees_its_slot() {
        let recorder = Recorder::open(&Location::Memory, Limits::default()).unwrap();
        let reader = Reader::new(Arc::clone(recorder.database()));
        let count = |connection: &Connection| {
            let mut count = connection.prepare_cached("SELECT count(*) FROM host")?;
            count.query_row([], |row| row.get::<_, u64>(0))
        };
        let (begun, mut has_begun) = mpsc::channel(MAX_READS);
        for _ in 0..MAX_READS {
            let begun = begun.clone();
            // Unless it is cancelled, this read lasts until the test ends.
            let endless = reader.read(move |connection| {
                begun.blocking_send(()).unwrap();
                while !begun.is_closed() {
                    count(connection)?;
                }
                Ok(())
            });
            tokio::select! {
                ended = endless => panic!("{ended:?}"),
                _ = has_begun.recv() => {}
            }
        }
        assert_eq!(reader.read(count).await.unwrap(), 0);
        assert_eq!(reader.database().damage(), None);
    }
}
