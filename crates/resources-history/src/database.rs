//! Defines the format of the database file, and contains the small queries that several modules
//! share: ids, stream positions and the retention clock.

use resources_core::bus::Position;
use resources_store::{Format, Json, SteadyClock, position_from_columns, position_to_columns};
use rusqlite::{Connection, OptionalExtension as _};

/// The format of the file, which history and alerts share.
pub(crate) const FORMAT: &Format = &Format {
    program: "server",
    // "Rsrc"
    application_id: 0x5273_7263,
    versions: &[
        include_str!("schema.sql"),
        include_str!("alerts/schema.sql"),
        concat!(
            include_str!("latest.sql"),
            include_str!("removed.sql"),
            include_str!("processes.sql"),
        ),
        include_str!("version_4.sql"),
        include_str!("version_5.sql"),
        include_str!("version_6.sql"),
        include_str!("version_7.sql"),
        concat!(include_str!("version_8.sql"), include_str!("raw_since.sql")),
        concat!(include_str!("version_9.sql"), include_str!("alerts/planned.sql")),
        include_str!("version_10.sql"),
        include_str!("version_11.sql"),
        include_str!("version_12.sql"),
        include_str!("version_13.sql"),
        include_str!("version_14.sql"),
        include_str!("version_15.sql"),
        include_str!("version_16.sql"),
        include_str!("version_17.sql"),
    ],
    // Pages are small because that wastes little space, both in a commit, which changes a few pages
    // for each host, and in a compressed block, which fills its last page only in part.
    page_bytes: 1_024,
    // A larger cache would not help: one commit for a large fleet changes more pages than any cache
    // holds, and each of them only once.
    cache_bytes: 4 << 20,
    // With a large write-ahead log, a page that several commits changed is checkpointed only once.
    log_bytes: 64 << 20,
};

/// The tables whose rows are deleted with their host, apart from `block` and the tables of tracker
/// runs, which are handled separately.
pub(super) const HOST_TABLES: [&str; 11] = [
    "latest",
    "facts",
    "processes",
    "figure",
    "list",
    "series",
    "skipped",
    "fresh",
    "host_series",
    "host_span",
    "check_span",
];

/// The id of a host; `None` when it is not in history.
pub fn host_id(connection: &Connection, host: &str) -> rusqlite::Result<Option<i64>> {
    let mut find = connection.prepare_cached("SELECT id FROM host WHERE name = ?1")?;
    find.query_row([host], |row| row.get(0)).optional()
}

/// The id of a resource; `None` when no host has it.
pub(super) fn resource_id(
    connection: &Connection,
    resource: &str,
) -> rusqlite::Result<Option<i64>> {
    let mut find = connection.prepare_cached("SELECT id FROM resource WHERE name = ?1")?;
    find.query_row([resource], |row| row.get(0)).optional()
}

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

/// Reads the stream position stored in `table`.
pub(crate) fn read_position(
    connection: &Connection,
    table: &str,
) -> rusqlite::Result<Option<Position>> {
    let sql = format!("SELECT stream_offset, fingerprint FROM {table}");
    let columns = connection.query_row(&sql, [], |row| row.try_into()).optional()?;
    Ok(columns.and_then(position_from_columns))
}

/// Stores a stream position in `table`.
pub(crate) fn write_position(
    connection: &Connection,
    table: &str,
    position: Position,
) -> rusqlite::Result<()> {
    connection
        .prepare_cached(&format!(
            "REPLACE INTO {table} (only, stream_offset, fingerprint) VALUES (1, ?1, ?2)"
        ))?
        .execute(position_to_columns(Some(position)))
        .map(drop)
}

/// Reads the clock that decides which data has expired. A file of an older format has no stored
/// clock, so the clock then starts at the time of the last write.
pub(crate) fn read_clock(connection: &Connection) -> rusqlite::Result<SteadyClock> {
    let stored =
        connection.query_row("SELECT state FROM clock", [], |row| row.get(0)).optional()?;
    if let Some(Json(clock)) = stored {
        return Ok(clock);
    }
    let written_ms: Option<u64> =
        connection.query_row("SELECT max(seen_ms) FROM run", [], |row| row.get(0))?;
    Ok(written_ms.map(SteadyClock::at).unwrap_or_default())
}

pub(super) fn write_clock(connection: &Connection, clock: SteadyClock) -> rusqlite::Result<()> {
    connection.prepare_cached("REPLACE INTO clock VALUES (1, ?1)")?.execute([Json(clock)]).map(drop)
}
