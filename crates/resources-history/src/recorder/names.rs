//! Names.

use rusqlite::{Connection, OptionalExtension as _};

/// The id of `name` in `table`. A new name is inserted.
pub(super) fn id_of(connection: &Connection, table: &str, name: &str) -> rusqlite::Result<i64> {
    let find = format!("SELECT id FROM {table} WHERE name = ?1");
    let known = connection.prepare_cached(&find)?.query_row([name], |row| row.get(0)).optional()?;
    if let Some(id) = known {
        return Ok(id);
    }
    let make = format!("INSERT INTO {table} (name) VALUES (?1) RETURNING id");
    connection.prepare_cached(&make)?.query_one([name], |row| row.get(0))
}
