//! Reads the database of Uptime Kuma, and leaves its folder as it is.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags};
use serde_json::{Map, Value};
use tempfile::TempDir;
use url::Url;

/// A row of the table `monitor`, with its values as texts. The columns differ between versions.
pub(super) type Row = Map<String, Value>;

pub(super) struct Database {
    connection: Connection,
    _copy: Option<TempDir>,
}

impl Database {
    pub(super) fn open(file: &Path) -> Result<Self, String> {
        let mut file = file.canonicalize().map_err(|error| error.to_string())?;
        let (has_log, has_index) = (beside(&file, "-wal").exists(), beside(&file, "-shm").exists());
        // SQLite would create the missing files of a log, which a Kuma of another user could not open.
        let mut copy = None;
        if has_log && !has_index {
            let folder =
                copy.insert(copied(&file).map_err(|error| format!("cannot copy it: {error}"))?);
            file = folder.path().join("kuma.db");
        }
        let mut url = Url::from_file_path(&file).map_err(|()| "its path is not absolute")?;
        url.set_query(Some(if has_log { "mode=ro" } else { "immutable=1" }));
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_URI;
        let connection = Connection::open_with_flags(url.as_str(), flags).map_err(unreadable)?;
        connection.busy_timeout(Duration::from_secs(5)).map_err(unreadable)?;
        Ok(Self { connection, _copy: copy })
    }

    pub(super) fn monitors(&self) -> Result<Vec<Row>, String> {
        let columns =
            "SELECT count(*) FROM pragma_table_info('monitor') WHERE name IN ('type', 'interval')";
        if self.connection.query_row(columns, [], |row| row.get::<_, u32>(0)).map_err(unreadable)?
            < 2
        {
            return Err("this database has no monitors of Uptime Kuma; name its kuma.db".into());
        }
        let mut query =
            self.connection.prepare("SELECT * FROM monitor ORDER BY id").map_err(unreadable)?;
        let names: Vec<String> = query.column_names().map(Into::into).collect();
        let rows = query.query_map([], |row| {
            let column =
                |(index, name): (usize, &String)| Ok((name.clone(), text(row.get_ref(index)?)));
            names.iter().enumerate().map(column).collect()
        });
        rows.and_then(Iterator::collect).map_err(unreadable)
    }

    /// The value that each column has in a new monitor.
    pub(super) fn defaults(&self) -> Result<Row, String> {
        let query = "SELECT name, trim(dflt_value, '''\"') FROM pragma_table_info('monitor')";
        let mut query = self.connection.prepare(query).map_err(unreadable)?;
        let rows = query.query_map([], |row| Ok((row.get(0)?, text(row.get_ref(1)?))));
        rows.and_then(Iterator::collect).map_err(unreadable)
    }

    /// The rows of `table`; none if this version lacks it.
    pub(super) fn count(&self, table: &'static str) -> u64 {
        let query = format!("SELECT count(*) FROM {table}");
        self.connection.query_row(&query, [], |row| row.get(0)).unwrap_or(0)
    }
}

fn beside(file: &Path, end: &str) -> PathBuf {
    let mut path = file.as_os_str().to_owned();
    path.push(end);
    path.into()
}

fn copied(file: &Path) -> std::io::Result<TempDir> {
    let mut builder = tempfile::Builder::new();
    // The database has secrets.
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    let folder = builder.prefix("resources-import-").tempdir()?;
    for end in ["", "-wal"] {
        fs::copy(beside(file, end), folder.path().join(format!("kuma.db{end}")))?;
    }
    Ok(folder)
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
