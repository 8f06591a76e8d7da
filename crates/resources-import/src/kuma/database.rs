//! Reads an Uptime Kuma database without changing its directory.
//!
//! The file may be an untrusted upload. So only stored columns of plain tables are read, because a
//! view, a virtual table or a generated column would run the file's own SQL.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use tempfile::TempDir;
use url::Url;

use super::schema;
use crate::report::MAX_ENTRIES;

/// The size limit of one table's text.
const MAX_BYTES: usize = 32 << 20;

/// The size limit of one value. Its converted form may be several times as large.
const MAX_VALUE_BYTES: usize = 1 << 20;

/// The size limit of a value that is parsed as JSON, whose tree may be 100 times as large.
const MAX_JSON_BYTES: usize = 64 << 10;

/// A row with all values as strings. The columns differ between versions of Kuma.
pub(super) type Row = Map<String, Value>;

pub(super) struct Database {
    connection: Connection,
    _copy: Option<TempDir>,
}

impl Database {
    pub(super) fn open(file: &Path) -> Result<Self, String> {
        let mut file = file.canonicalize().map_err(|error| error.to_string())?;
        if schema::is_too_large(&file) {
            return Err("its schema is too large for a database of Uptime Kuma".into());
        }
        let (has_log, has_index) = (beside(&file, "-wal").exists(), beside(&file, "-shm").exists());
        // Work on a copy if the write-ahead log has no index file (`-shm`). SQLite would otherwise
        // create that file in Kuma's directory under our user, and Kuma could not open it if it
        // runs as another user.
        let mut copy = None;
        if has_log && !has_index {
            let dir =
                copy.insert(copied(&file).map_err(|error| format!("cannot copy it: {error}"))?);
            file = dir.path().join("kuma.db");
        }
        let mut url = Url::from_file_path(&file).map_err(|()| "its path is not absolute")?;
        url.set_query(Some(if has_log { "mode=ro" } else { "immutable=1" }));
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_URI;
        let connection = Connection::open_with_flags(url.as_str(), flags).map_err(unreadable)?;
        connection.busy_timeout(Duration::from_secs(5)).map_err(unreadable)?;
        for (setting, is_on) in [
            (DbConfig::SQLITE_DBCONFIG_DEFENSIVE, true),
            (DbConfig::SQLITE_DBCONFIG_TRUSTED_SCHEMA, false),
            (DbConfig::SQLITE_DBCONFIG_ENABLE_VIEW, false),
        ] {
            connection.set_db_config(setting, is_on).map_err(unreadable)?;
        }
        connection.pragma_update(None, "cell_size_check", true).map_err(unreadable)?;
        Ok(Self { connection, _copy: copy })
    }

    /// Each column of `table` with its default value; empty if this version lacks the table.
    pub(super) fn defaults(&self, table: &'static str) -> Result<Row, String> {
        let query = "SELECT name, trim(dflt_value, '''\"') FROM pragma_table_info(?1) \
                     WHERE (SELECT type FROM pragma_table_list(?1)) = 'table'";
        let mut query = self.connection.prepare(query).map_err(unreadable)?;
        let rows = query.query_map([table], |row| Ok((row.get(0)?, text(row.get_ref(1)?))));
        rows.and_then(Iterator::collect).map_err(unreadable)
    }

    /// The rows of `table`, up to one more than an import accepts, so that too many are noticed.
    pub(super) fn rows(&self, table: &'static str) -> Result<Vec<Row>, String> {
        self.first_rows(table, MAX_ENTRIES + 1)
    }

    pub(super) fn has_rows(&self, table: &'static str) -> bool {
        self.first_rows(table, 1).is_ok_and(|rows| !rows.is_empty())
    }

    fn first_rows(&self, table: &'static str, max_rows: usize) -> Result<Vec<Row>, String> {
        let names: Vec<String> = self.defaults(table)?.into_iter().map(|(name, _)| name).collect();
        if names.is_empty() {
            return Ok(Vec::new());
        }
        let columns: Vec<_> =
            names.iter().map(|it| format!("\"{}\"", it.replace('"', "\"\""))).collect();
        let query =
            format!("SELECT {} FROM \"{table}\" NOT INDEXED LIMIT {max_rows}", columns.join(", "));
        let mut query = self.connection.prepare(&query).map_err(unreadable)?;
        let (mut found, mut rows, mut bytes) =
            (query.query([]).map_err(unreadable)?, Vec::new(), 0);
        while let Some(found) = found.next().map_err(unreadable)? {
            let mut row = Row::new();
            for (index, name) in names.iter().enumerate() {
                let value = found.get_ref(index).map_err(unreadable)?;
                let length = value.as_bytes().map_or(0, <[u8]>::len);
                bytes += name.len() + size_of::<Value>() + length;
                if bytes > MAX_BYTES || length > MAX_VALUE_BYTES {
                    return Err(format!("its table {table} is too large to import"));
                }
                row.insert(name.clone(), text(value));
            }
            rows.push(row);
        }
        Ok(rows)
    }
}

/// Parses a value that holds JSON. Returns `None` if it is invalid or too large.
pub(super) fn parse_json<T: DeserializeOwned>(text: &str) -> Option<T> {
    (text.len() <= MAX_JSON_BYTES).then(|| serde_json::from_str(text).ok())?
}

fn beside(file: &Path, end: &str) -> PathBuf {
    let mut path = file.as_os_str().to_owned();
    path.push(end);
    path.into()
}

fn copied(file: &Path) -> std::io::Result<TempDir> {
    let dir = crate::private_directory()?;
    for end in ["", "-wal"] {
        fs::copy(beside(file, end), dir.path().join(format!("kuma.db{end}")))?;
    }
    Ok(dir)
}

fn text(value: ValueRef<'_>) -> Value {
    match value {
        ValueRef::Null => Value::Null,
        ValueRef::Integer(number) => number.to_string().into(),
        ValueRef::Real(number) => number.to_string().into(),
        ValueRef::Text(bytes) | ValueRef::Blob(bytes) => String::from_utf8_lossy(bytes).into(),
    }
}

fn unreadable(error: rusqlite::Error) -> String {
    format!(
        "cannot read the database: {error}; stop Uptime Kuma, and copy kuma.db with kuma.db-wal"
    )
}
