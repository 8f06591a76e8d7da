//! Checks a file before it is opened for writing: its header, its schema and its pages. Nothing in
//! this module changes the file.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};

use crate::{Format, Location, OpenError, is_out_of_space};

/// In a file up to this size, every page is checked at startup, which takes less than a second.
const FULL_CHECK_BYTES: u64 = 64 << 20;

pub(crate) const MAGIC: &[u8] = b"SQLite format 3\0";

/// How long a connection waits while another connection writes.
pub(crate) const BUSY_TIMEOUT: Duration = Duration::from_secs(1);

const HEADER_BYTES: usize = 100;

/// Fails for a file that another program or a newer version wrote. Otherwise returns whether the
/// file has content.
pub(crate) fn check_header(path: &Path, format: &Format) -> Result<bool, OpenError> {
    let io_error = |source| OpenError::Io { path: path.to_owned(), source };
    let foreign = |reason| OpenError::Foreign { path: path.to_owned(), reason };
    let file = match File::open(path) {
        Ok(file) => file,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
        Err(error) => return Err(io_error(error)),
    };
    if !file.metadata().map_err(io_error)?.is_file() {
        return Err(foreign("it is not a file"));
    }
    let mut header = Vec::with_capacity(HEADER_BYTES);
    file.take(HEADER_BYTES as u64).read_to_end(&mut header).map_err(io_error)?;
    if header.is_empty() {
        return Ok(false);
    }
    if !header.starts_with(MAGIC) {
        return Err(foreign(OpenError::NO_DATABASE));
    }
    if header.len() < HEADER_BYTES {
        return Err(damaged(path, "its header is cut off".to_owned()));
    }
    // Offsets as in https://www.sqlite.org/fileformat.html#the_database_header
    let number = |at: usize| {
        u32::from_be_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]])
    };
    let (version, application_id) = (number(60), number(68));
    if application_id != format.application_id {
        return Err(foreign("it is a database of another program"));
    }
    if version > format.version() {
        let known = format.version();
        return Err(OpenError::Newer { path: path.to_owned(), found: version, known });
    }
    Ok(true)
}

/// Compares the schema with the one that `format` defines, and reads one row of each table. A small
/// file is read completely.
pub(crate) fn check_content(path: &Path, format: &Format) -> Result<(), OpenError> {
    let damage = open_unchanged(path).and_then(|connection| find_damage(&connection, format));
    match damage {
        Ok(None) => Ok(()),
        Ok(Some(damage)) => Err(damaged(path, damage)),
        Err(source) if is_out_of_space(&source, path) => {
            Err(OpenError::Sqlite { location: Location::File(path.to_owned()), source })
        }
        Err(error) => Err(damaged(path, error.to_string())),
    }
}

pub(crate) fn damaged(path: &Path, reason: String) -> OpenError {
    OpenError::Damaged { location: Location::File(path.to_owned()), reason }
}

/// Describes the first damage that is found; `None` if there is none. See [`check_content`] for
/// what is examined.
pub(crate) fn find_damage(
    connection: &Connection,
    format: &Format,
) -> rusqlite::Result<Option<String>> {
    let version: usize = connection.pragma_query_value(None, "user_version", |row| row.get(0))?;
    let scripts = &format.versions[..version.min(format.versions.len())];
    let found = columns(connection)?;
    // If the file's version has an empty migration script, that version is obsolete: the next
    // migration drops its tables, so they are not compared.
    if scripts.last().is_some_and(|script| !script.is_empty()) {
        let model = Connection::open_in_memory()?;
        model.execute_batch(&scripts.concat())?;
        if found != columns(&model)? {
            return Ok(Some("its tables are not those of this version".to_owned()));
        }
    }
    for (table, _) in found {
        let first_row = format!("SELECT count(*) FROM (SELECT * FROM {table} LIMIT 1)");
        connection.query_row(&first_row, [], |_| Ok(()))?;
    }
    let bytes: u64 = connection.query_row(
        "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size",
        [],
        |row| row.get(0),
    )?;
    if bytes > FULL_CHECK_BYTES {
        return Ok(None);
    }
    check_pages(connection, "quick_check")
}

/// Runs the pragma named `check`, such as `quick_check`, and returns the first damage that it
/// finds.
pub(crate) fn check_pages(
    connection: &Connection,
    check: &str,
) -> rusqlite::Result<Option<String>> {
    let verdict: String =
        connection.query_row(&format!("PRAGMA {check}(1)"), [], |row| row.get(0))?;
    Ok((verdict != "ok").then(|| verdict.replace('\n', " ")))
}

/// Every column of the database, as a pair of its table's name and its own name.
fn columns(connection: &Connection) -> rusqlite::Result<Vec<(String, String)>> {
    let mut all = connection.prepare(
        "SELECT t.name, c.name FROM sqlite_schema AS t, pragma_table_info(t.name) AS c
         WHERE t.type = 'table' ORDER BY t.name, c.cid",
    )?;
    all.query_map([], |row| row.try_into())?.collect()
}

/// Opens the database for reading, in a way that leaves its content unchanged.
pub(crate) fn open_unchanged(path: &Path) -> rusqlite::Result<Connection> {
    let has_log = |suffix| {
        let log = std::fs::metadata(with_suffix(path, suffix));
        log.is_ok_and(|log| log.len() > 0)
    };
    if has_log("-wal") || has_log("-journal") {
        // The write-ahead log of a killed process is part of the database, so it is read too, but
        // not checkpointed. With a rollback journal, SQLite undoes the unfinished transaction.
        let connection = Connection::open_with_flags(
            path,
            OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX,
        )?;
        connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        connection.pragma_update(None, "query_only", true)?;
        connection.busy_timeout(BUSY_TIMEOUT)?;
        return Ok(connection);
    }
    // `immutable` keeps SQLite from creating files beside the database.
    let uri = url::Url::from_file_path(std::path::absolute(path).unwrap_or(path.to_owned()))
        .map_err(|()| rusqlite::Error::InvalidPath(path.to_owned()))?;
    Connection::open_with_flags(
        format!("{uri}?immutable=1"),
        OpenFlags::SQLITE_OPEN_READ_ONLY
            | OpenFlags::SQLITE_OPEN_NO_MUTEX
            | OpenFlags::SQLITE_OPEN_URI,
    )
}

pub(crate) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}
