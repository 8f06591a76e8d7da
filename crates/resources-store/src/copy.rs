//! Reads and copies a database from another process, while its service keeps writing to it.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};

use crate::check::MAGIC;
use crate::commit::{COMMIT_INTERVAL, request_commit};

/// How long a reader waits for a locked database. That happens only while the service opens or
/// closes the file.
const BUSY_TIMEOUT: Duration = Duration::from_secs(60);

/// Whether the file begins with SQLite's header. Do not call this while a SQLite connection of this
/// process has the file open. This function opens and closes the file, and on POSIX systems that
/// releases all of the process's locks on it.
pub fn is_database(path: &Path) -> bool {
    let mut head = [0; MAGIC.len()];
    File::open(path).and_then(|mut file| file.read_exact(&mut head)).is_ok() && head == MAGIC
}

/// Opens the database of a running service for reading.
///
/// # Errors
/// When SQLite cannot open the file.
pub fn open_beside(path: &Path) -> rusqlite::Result<Connection> {
    // Open it for writing, although it is only read: a read-only connection could not use the
    // write-ahead log that a killed service left.
    let connection = Connection::open_with_flags(path, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
    connection.busy_timeout(BUSY_TIMEOUT)?;
    Ok(connection)
}

/// Writes a snapshot of the database at `path` to the new file `copy`. The database's service is
/// asked to commit first.
///
/// The snapshot is read in one transaction, so the copy finishes however much is written meanwhile.
/// SQLite's backup API would start again after each write.
///
/// # Errors
/// When the database is damaged, or the copy cannot be written.
pub fn copy_database(path: &Path, copy: &Path) -> rusqlite::Result<()> {
    let copy = copy.to_str().ok_or_else(|| rusqlite::Error::InvalidPath(copy.to_owned()))?;
    if let Err(error) = request_commit(path) {
        tracing::warn!(
            "the copy of {} may lack the last {COMMIT_INTERVAL:?}: {error}",
            path.display()
        );
    }
    open_beside(path)?.execute("VACUUM INTO ?1", [copy]).map(drop)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;
    use crate::{Database, Format, Location};

    const FORMAT: Format = Format {
        program: "test",
        application_id: 7,
        versions: &["CREATE TABLE a (b INTEGER); CREATE TABLE c (d INTEGER);"],
        page_bytes: 1_024,
        cache_bytes: 65_536,
        log_bytes: 65_536,
    };

    #[test]
    fn a_copy_has_whole_transactions_of_a_busy_database() {
        let dir = tempfile::tempdir().unwrap();
        let [path, copy] = ["busy", "copy"].map(|name| dir.path().join(name));
        let (_database, writer) = Database::open(&Location::File(path.clone()), &FORMAT).unwrap();
        let write = move || {
            writer
                .execute_batch("BEGIN; INSERT INTO a VALUES (1); INSERT INTO c VALUES (1); COMMIT")
        };
        (0..1_000).for_each(|_| write().unwrap());
        let is_copied = &AtomicBool::new(false);
        std::thread::scope(|scope| {
            scope.spawn(move || {
                while !is_copied.load(Ordering::Relaxed) {
                    write().unwrap();
                }
            });
            let copied = copy_database(&path, &copy);
            is_copied.store(true, Ordering::Relaxed);
            copied.unwrap();
        });

        assert!(is_database(&copy) && !is_database(dir.path()));
        let (_copy, reader) = Database::open(&Location::File(copy), &FORMAT).unwrap();
        let sql = "SELECT (SELECT count(*) FROM a), (SELECT count(*) FROM c), auto_vacuum
                   FROM pragma_auto_vacuum";
        let found: (u32, u32, u32) = reader.query_row(sql, [], |row| row.try_into()).unwrap();
        assert!(found.0 >= 1_000 && found.0 == found.1, "{found:?}");
        assert_eq!(found.2, 2, "the service can still return free pages");
    }
}
