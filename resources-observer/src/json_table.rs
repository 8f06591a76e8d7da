//! Reads and writes the kind of table that both databases of the observer mostly consist of: a
//! text key, and a column `state` with JSON.

use resources_store::Json;
use rusqlite::Connection;
use serde::Serialize;
use serde::de::DeserializeOwned;

#[derive(Debug, Clone, Copy)]
pub(crate) struct JsonTable {
    pub(crate) name: &'static str,
    pub(crate) key_column: &'static str,
}

impl JsonTable {
    /// Calls `receive` with the key and the value of each row.
    pub(crate) fn read_each<V: DeserializeOwned>(
        self,
        connection: &Connection,
        mut receive: impl FnMut(Box<str>, V),
    ) -> rusqlite::Result<()> {
        let Self { name, key_column } = self;
        let mut select = connection.prepare(&format!("SELECT {key_column}, state FROM {name}"))?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            let Json(value) = row.get(1)?;
            receive(row.get(0)?, value);
        }
        Ok(())
    }

    /// Writes the row `key`, or deletes it if there is no `value`.
    pub(crate) fn write(
        self,
        connection: &Connection,
        key: &str,
        value: Option<impl Serialize>,
    ) -> rusqlite::Result<()> {
        let Some(value) = value else { return self.delete(connection, key) };
        let replace = format!("REPLACE INTO {} VALUES (?1, ?2)", self.name);
        connection.prepare_cached(&replace)?.execute((key, Json(value))).map(drop)
    }

    pub(crate) fn delete(self, connection: &Connection, key: &str) -> rusqlite::Result<()> {
        let delete = format!("DELETE FROM {} WHERE {} = ?1", self.name, self.key_column);
        connection.prepare_cached(&delete)?.execute([key]).map(drop)
    }
}
