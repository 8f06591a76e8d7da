//! A database that one process uses, with the tables of its format.

use std::fs::TryLockError;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use resources_core::service::FileLock;
use rusqlite::{Connection, OpenFlags, Transaction, TransactionBehavior};

use crate::check::{BUSY_TIMEOUT, check_content, check_header, damaged, with_suffix};
use crate::{Format, Location, OpenError, is_damage};

/// How long a connection to a database in memory waits: there readers wait for a writer, too, and it for them. Only
/// this process can hold it, and each of its transactions ends.
const MEMORY_BUSY_TIMEOUT: Duration = Duration::from_secs(60);

/// Most a database in memory may take.
const MEMORY_BYTES: u32 = 512 << 20;

/// Statements that each connection keeps prepared.
const PREPARED_STATEMENTS: usize = 64;

/// A database that was checked, and that no other process writes to.
#[derive(Debug)]
pub struct Database {
    format: &'static Format,
    location: Location,
    /// What SQLite opens: the file, or a name that only this process knows.
    path: PathBuf,
    /// The first damage that was met since it was opened, with the remedy.
    damage: OnceLock<String>,
    /// Locked for as long as the database is in use.
    _lock: Option<FileLock>,
}

impl Database {
    /// Opens a database and the connection that writes to it. Creates what does not exist, and
    /// brings older tables to the newest version.
    ///
    /// The connection has to be closed before the database is dropped, which unlocks it.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub fn open(
        location: &Location,
        format: &'static Format,
    ) -> Result<(Self, Connection), OpenError> {
        let (path, lock) = match location {
            Location::Memory => {
                static NEXT: AtomicU32 = AtomicU32::new(0);
                let number = NEXT.fetch_add(1, Ordering::Relaxed);
                let name = format!("file:/resources-{}-{number}?vfs=memdb", std::process::id());
                (name.into(), None)
            }
            Location::File(path) => {
                if let Some(folder) = path.parent().filter(|folder| !folder.as_os_str().is_empty())
                {
                    std::fs::create_dir_all(folder)
                        .map_err(|source| OpenError::Io { path: folder.to_owned(), source })?;
                }
                // Nothing appears beside a foreign file. One with a lock beside it is ours, but its
                // header is not complete while another process creates it.
                if let Err(error) = check_header(path, format)
                    && !lock_path(path).exists()
                {
                    return Err(error);
                }
                let lock = lock(path, format)?;
                let has_content = check_header(path, format).map_err(|error| match error {
                    OpenError::Foreign { reason: OpenError::NO_DATABASE, .. } => {
                        damaged(path, "its header is overwritten".to_owned())
                    }
                    error => error,
                })?;
                if has_content {
                    check_content(path, format)?;
                }
                (path.clone(), Some(lock))
            }
        };
        let database =
            Self { format, location: location.clone(), path, damage: OnceLock::new(), _lock: lock };
        let connection = database.open_writer().map_err(|error| database.read_error(error))?;
        Ok((database, connection))
    }

    /// Opens another connection that writes.
    ///
    /// # Errors
    /// When SQLite refuses.
    pub fn open_writer(&self) -> rusqlite::Result<Connection> {
        let Format { page_bytes, cache_bytes, log_bytes, .. } = self.format;
        let connection = self.connect(OpenFlags::SQLITE_OPEN_CREATE)?;
        connection.pragma_update(None, "cache_size", -i64::from(cache_bytes / 1024))?;
        update_tables(&connection, self.format)?;
        if self.is_in_memory() {
            connection.pragma_update(None, "max_page_count", MEMORY_BYTES / page_bytes)?;
            connection.pragma_update(None, "journal_mode", "MEMORY")?;
        } else {
            connection.pragma_update(None, "journal_mode", "WAL")?;
            connection.pragma_update(None, "journal_size_limit", log_bytes)?;
            connection.pragma_update(None, "wal_autocheckpoint", log_bytes / page_bytes)?;
            // A power cut may undo the last transactions, each as a whole with its position. The
            // stream is then read again from there.
            connection.pragma_update(None, "synchronous", "NORMAL")?;
        }
        Ok(connection)
    }

    /// Opens a connection that only reads, beside those that write.
    ///
    /// # Errors
    /// When SQLite refuses.
    pub fn open_reader(&self) -> rusqlite::Result<Connection> {
        let connection = self.connect(OpenFlags::empty())?;
        connection.pragma_update(None, "query_only", true)?;
        Ok(connection)
    }

    fn connect(&self, more: OpenFlags) -> rusqlite::Result<Connection> {
        let mut flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX | more;
        flags.set(OpenFlags::SQLITE_OPEN_URI, self.is_in_memory());
        let connection = Connection::open_with_flags(&self.path, flags)?;
        let timeout = if self.is_in_memory() { MEMORY_BUSY_TIMEOUT } else { BUSY_TIMEOUT };
        connection.busy_timeout(timeout)?;
        connection.set_prepared_statement_cache_capacity(PREPARED_STATEMENTS);
        Ok(connection)
    }

    /// Whether its data ends with this process.
    #[must_use]
    pub const fn is_in_memory(&self) -> bool {
        matches!(self.location, Location::Memory)
    }

    /// Names this database in an error that came when its content was read. A value that cannot be
    /// decoded means that it is damaged.
    #[must_use]
    pub fn read_error(&self, source: rusqlite::Error) -> OpenError {
        OpenError::of(self.location.clone(), source)
    }

    /// Its file; `None` in memory.
    #[must_use]
    pub fn file(&self) -> Option<&Path> {
        (!self.is_in_memory()).then_some(&self.path)
    }

    /// Notes an error of one of its connections. The first one that shows damage is logged.
    pub fn note(&self, error: &rusqlite::Error) {
        if is_damage(error) {
            self.damage.get_or_init(|| {
                let damage = damaged(&self.path, error.to_string()).to_string();
                tracing::error!("{damage}");
                damage
            });
        }
    }

    /// The damage that was [noted](Self::note), with the file and the remedy.
    #[must_use]
    pub fn damage(&self) -> Option<&str> {
        self.damage.get().map(String::as_str)
    }
}

/// Creates the tables, or brings those of an older version to the newest.
pub(crate) fn update_tables(connection: &Connection, format: &Format) -> rusqlite::Result<()> {
    let version: usize = connection.pragma_query_value(None, "user_version", |row| row.get(0))?;
    let missing = format.versions.get(version..).unwrap_or_default();
    if missing.is_empty() {
        return Ok(());
    }
    if version == 0 {
        connection.pragma_update(None, "page_size", format.page_bytes)?;
        // Lets the service return freed pages to the system, a few at a time.
        connection.pragma_update(None, "auto_vacuum", "INCREMENTAL")?;
    }
    connection.execute_batch(&format!(
        "BEGIN IMMEDIATE;
         {}
         PRAGMA application_id = {};
         PRAGMA user_version = {};
         COMMIT;",
        missing.concat(),
        format.application_id,
        format.version(),
    ))
}

pub(crate) fn lock_path(database: &Path) -> PathBuf {
    with_suffix(database, ".lock")
}

/// Locks a file beside the database. SQLite would lose its own locks if the database itself was
/// opened and closed once more.
pub(crate) fn lock(path: &Path, format: &Format) -> Result<FileLock, OpenError> {
    let lock_path = lock_path(path);
    FileLock::take(&lock_path).map_err(|error| match error {
        TryLockError::WouldBlock => {
            OpenError::InUse { path: path.to_owned(), program: format.program }
        }
        TryLockError::Error(source) => OpenError::Io { path: lock_path, source },
    })
}

/// Begins a transaction that writes, once no other connection does. One that began by reading could
/// not write after another connection did.
///
/// # Errors
/// When another connection writes for longer than a second, or than a minute in memory.
pub fn begin_write(connection: &mut Connection) -> rusqlite::Result<Transaction<'_>> {
    #[cfg(feature = "test-support")]
    crate::test_support::check_disk(connection)?;
    connection.transaction_with_behavior(TransactionBehavior::Immediate)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FORMAT: Format = Format {
        program: "test",
        application_id: 7,
        versions: &["CREATE TABLE a (b INTEGER);"],
        page_bytes: 4_096,
        cache_bytes: 65_536,
        log_bytes: 65_536,
    };

    #[test]
    fn in_memory_a_read_waits_for_a_long_write() {
        let (database, mut writer) = Database::open(&Location::Memory, &FORMAT).unwrap();
        let transaction = begin_write(&mut writer).unwrap();
        transaction.execute("INSERT INTO a VALUES (1)", []).unwrap();
        let reader = database.open_reader().unwrap();
        let count =
            move || reader.query_row("SELECT count(*) FROM a", [], |row| row.get::<_, i64>(0));
        std::thread::scope(|scope| {
            let read = scope.spawn(count);
            std::thread::sleep(BUSY_TIMEOUT + Duration::from_millis(200));
            assert!(!read.is_finished());
            transaction.commit().unwrap();
            assert_eq!(read.join().unwrap().unwrap(), 1);
        });
    }

    #[test]
    fn a_database_that_another_process_creates_is_in_use() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("new.sqlite");
        let location = Location::File(path.clone());
        // A database without the mark of its program, as it is at first.
        Connection::open(&path).unwrap().execute_batch("CREATE TABLE a (b INTEGER)").unwrap();
        let open = || Database::open(&location, &FORMAT).unwrap_err();
        assert!(matches!(open(), OpenError::Foreign { .. }));
        let lock = lock(&path, &FORMAT).unwrap();
        assert!(matches!(open(), OpenError::InUse { .. }));
        drop(lock);
        assert!(matches!(open(), OpenError::Foreign { .. }));
    }
}
