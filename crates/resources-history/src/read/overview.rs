//! Reads the size and growth of the database, and which values it left out.

use rusqlite::Connection;
use serde::Serialize;

use crate::defaults::{LEFT_OUT_NAMED_MS, MAX_LEFT_OUT};
use crate::size::growth_bytes_per_day;
use crate::{LeftOut, LeftOutReason};

/// Statistics of the database as a whole.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Overview {
    /// The stream offset of the last stored sample; `null` until a sample is stored.
    pub position: Option<u64>,
    /// The number of hosts in the database.
    pub hosts: u64,
    /// The size of the database in bytes, without its write-ahead log.
    pub(crate) database_bytes: u64,
    /// How much the database grew in the last 24 hours. If fewer hours are known, their growth is
    /// extrapolated. Absent in the database's first two hours, and during a migration.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) growth_bytes_per_day: Option<i64>,
}

impl Overview {
    pub fn read(connection: &Connection) -> rusqlite::Result<Self> {
        let growth_bytes_per_day = growth_bytes_per_day(connection)?;
        connection.query_row(
            "SELECT (SELECT max(stream_offset) FROM position), (SELECT count(*) FROM host WHERE name < '~'),
                    page_count * page_size
             FROM pragma_page_count, pragma_page_size",
            [],
            |row| {
                let (position, hosts, database_bytes) = row.try_into()?;
                Ok(Self { position, hosts, database_bytes, growth_bytes_per_day })
            },
        )
    }
}

/// The first few hosts, by name, that recently sent more values than history stores.
pub(crate) fn left_out_values(
    connection: &Connection,
    now_ms: u64,
) -> rusqlite::Result<Vec<LeftOut>> {
    let mut lately = connection.prepare_cached(
        "SELECT name, resource, count, timestamp_ms FROM skipped JOIN host ON id = host_id
         WHERE timestamp_ms >= ?1 ORDER BY name LIMIT ?2",
    )?;
    let found =
        lately.query_map((now_ms.saturating_sub(LEFT_OUT_NAMED_MS), MAX_LEFT_OUT), |row| {
            let (host, resource, count, timestamp_ms) = row.try_into()?;
            Ok(LeftOut {
                host,
                reason: LeftOutReason::TooManyValues,
                resource,
                count,
                timestamp_ms,
            })
        })?;
    found.collect()
}
