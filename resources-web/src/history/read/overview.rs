//! The size of history.

use rusqlite::Connection;
use serde::Serialize;

/// Figures of the database as a whole.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct Overview {
    /// Offset in the stream of the last analysis in the database; `null` before the first.
    pub(crate) position: Option<u64>,
    /// Hosts in the database.
    pub(crate) hosts: u64,
    /// Size of the database, in bytes, without its log.
    pub(crate) database_bytes: u64,
}

impl Overview {
    pub(crate) fn read(connection: &Connection) -> rusqlite::Result<Self> {
        connection.query_row(
            "SELECT (SELECT max(stream_offset) FROM position), (SELECT count(*) FROM host),
                    page_count * page_size
             FROM pragma_page_count, pragma_page_size",
            [],
            |row| {
                let (position, hosts, database_bytes) = row.try_into()?;
                Ok(Self { position, hosts, database_bytes })
            },
        )
    }
}
