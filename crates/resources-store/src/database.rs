//! Opens a database for exclusive use by one process: checks the file, locks it, and migrates its
//! schema.

use std::fs::TryLockError;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use resources_core::service::FileLock;
use resources_service::private;
use rusqlite::{Connection, OpenFlags, Transaction, TransactionBehavior};

use crate::check::{BUSY_TIMEOUT, check_content, check_header, damaged, with_suffix};
use crate::{Format, Location, OpenError, is_damage};

/// The suffixes of the files that SQLite keeps beside a database.
pub(crate) const COMPANIONS: [&str; 3] = ["-wal", "-shm", "-journal"];

/// How long a connection waits for a locked in-memory database, in which readers and the writer
/// block each other. A long wait is safe, because only this process can lock the database and each
/// of its transactions ends.
const MEMORY_BUSY_TIMEOUT: Duration = Duration::from_secs(60);

/// The maximum size of an in-memory database.
const MEMORY_BYTES: u32 = 512 << 20;

/// Statements that each connection keeps prepared.
const PREPARED_STATEMENTS: usize = 64;

/// A database that was checked, and that no other process writes to.
#[derive(Debug)]
pub struct Database {
    format: &'static Format,
    location: Location,
    /// The path that SQLite opens: the file, or the URI of an in-memory database.
    path: PathBuf,
    /// The message about the first damage found since the database was opened, with the remedy.
    damage: OnceLock<String>,
    /// Locked for as long as the database is in use.
    _lock: Option<FileLock>,
}

impl Database {
    /// Opens a database and a connection that writes to it. Creates the file and its directory if
    /// they are missing, and migrates an older schema.
    ///
    /// Close the connection before dropping the database, as the drop releases the lock.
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
            Location::File(path) => (path.clone(), Some(check_and_lock(path, format)?)),
        };
        let database =
            Self { format, location: location.clone(), path, damage: OnceLock::new(), _lock: lock };
        let connection = database.open_writer().map_err(|error| database.read_error(error))?;
        Ok((database, connection))
    }

    /// Opens another connection that writes.
    ///
    /// # Errors
    /// When SQLite cannot open or configure it.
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
            // With `NORMAL`, a power cut may undo the last transactions. That loses no data: each
            // transaction also stores the position in the broker's stream, so the service reads the
            // same messages again.
            connection.pragma_update(None, "synchronous", "NORMAL")?;
        }
        Ok(connection)
    }

    /// Opens a read-only connection.
    ///
    /// # Errors
    /// When SQLite cannot open it.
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

    /// Whether the data is lost when this process ends.
    pub const fn is_in_memory(&self) -> bool {
        matches!(self.location, Location::Memory)
    }

    /// Turns an error from reading the stored data into an [`OpenError`] that names this database.
    /// A value that cannot be decoded counts as damage.
    pub fn read_error(&self, source: rusqlite::Error) -> OpenError {
        OpenError::of(self.location.clone(), source)
    }

    /// The database's file; `None` for an in-memory database.
    pub fn file(&self) -> Option<&Path> {
        (!self.is_in_memory()).then_some(&self.path)
    }

    /// Call this with every error of a connection. The first error that shows damage is logged and
    /// remembered.
    pub fn record_damage(&self, error: &rusqlite::Error) {
        if is_damage(error) {
            self.damage.get_or_init(|| {
                let damage = damaged(&self.path, error.to_string()).to_string();
                tracing::error!("{damage}");
                damage
            });
        }
    }

    /// The message about [recorded](Self::record_damage) damage, which names the file and the
    /// remedy.
    pub fn damage(&self) -> Option<&str> {
        self.damage.get().map(String::as_str)
    }
}

/// Checks the file at `path` if it exists, locks it, and makes it private. Creates it and its
/// directory if they are missing.
fn check_and_lock(path: &Path, format: &Format) -> Result<FileLock, OpenError> {
    if let Some(dir) = path.parent().filter(|dir| !dir.as_os_str().is_empty()) {
        private::create_dir(dir)
            .map_err(|source| OpenError::Io { path: dir.to_owned(), source })?;
    }
    // Check the header before locking, so that no lock file is created beside another program's
    // file. Ignore an error here if a lock file exists. The database is then ours, and its header
    // may only be incomplete because another process is creating it. The header is checked again
    // once the lock is held.
    if let Err(error) = check_header(path, format)
        && !lock_path(path).exists()
    {
        return Err(error);
    }
    let lock = lock(path, format)?;
    // SQLite would create the file as the umask says. It reports a failure when it opens the file.
    if !path.exists() {
        private::options().append(true).create(true).open(path).ok();
    }
    restrict_files(path);
    let has_content = check_header(path, format).map_err(|error| match error {
        OpenError::Foreign { reason: OpenError::NO_DATABASE, .. } => {
            damaged(path, "its header is overwritten".to_owned())
        }
        error => error,
    })?;
    if has_content {
        check_content(path, format)?;
    }
    Ok(lock)
}

/// Makes the database at `path` private, with the files whose names extend its name: SQLite's logs,
/// the copies that a repair or a restore has kept, and its service's other files. SQLite gives a new
/// log the mode of its database.
pub(crate) fn restrict_files(path: &Path) {
    // SQLite keeps its logs beside the target of a symbolic link.
    for path in [path, &path.canonicalize().unwrap_or_default()] {
        let Some(name) = path.file_name() else { continue };
        private::restrict(path);
        for file in path.with_file_name(".").read_dir().into_iter().flatten().flatten() {
            let other = file.file_name();
            let rest = other.as_encoded_bytes().strip_prefix(name.as_encoded_bytes());
            let is_companion = |rest: &[u8]| {
                rest.starts_with(b".")
                    || COMPANIONS.iter().any(|it| rest.starts_with(it.as_bytes()))
            };
            if rest.is_some_and(is_companion) && file.file_type().is_ok_and(|it| it.is_file()) {
                private::restrict(&file.path());
            }
        }
    }
}

/// Creates the tables, or migrates an older schema to the newest version.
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

/// Locks the database, by locking a separate file beside it. The database file itself cannot be
/// used for that, because closing any handle to it would release SQLite's own POSIX locks.
pub(crate) fn lock(path: &Path, format: &Format) -> Result<FileLock, OpenError> {
    let lock_path = lock_path(path);
    FileLock::take(&lock_path).map_err(|error| match error {
        TryLockError::WouldBlock => {
            OpenError::InUse { path: path.to_owned(), program: format.program }
        }
        TryLockError::Error(source) => OpenError::Io { path: lock_path, source },
    })
}

/// Begins a write transaction, waiting until no other connection writes. It takes the write lock at
/// once, because a transaction that began by reading would fail to write if another connection had
/// written meanwhile.
///
/// # Errors
/// When another connection writes for longer than a second, or than a minute in an in-memory
/// database.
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
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("new.sqlite");
        let location = Location::File(path.clone());
        // A database that is still being created has no application id yet.
        Connection::open(&path).unwrap().execute_batch("CREATE TABLE a (b INTEGER)").unwrap();
        let open = || Database::open(&location, &FORMAT).unwrap_err();
        assert!(matches!(open(), OpenError::Foreign { .. }));
        let lock = lock(&path, &FORMAT).unwrap();
        assert!(matches!(open(), OpenError::InUse { .. }));
        drop(lock);
        assert!(matches!(open(), OpenError::Foreign { .. }));
    }
}
