//! Records which series each host has, in the table `host_series`. A series is one metric of one
//! host. The tables call a metric's name a *resource*, and refer to it by id.

use rusqlite::{Connection, OptionalExtension as _};

use super::partition::SeriesId;

/// The lowest resource id of the host `?1` that is above `?2`.
pub(super) const NEXT: &str = "SELECT resource_id FROM host_series \
     WHERE host_id = ?1 AND resource_id > ?2 ORDER BY resource_id LIMIT 1";

/// The ids of up to `?3` resources of the host `?1` whose names begin with `?2`.
const NEWEST_WITH_PREFIX: &str = "SELECT id FROM resource \
     CROSS JOIN host_series ON host_id = ?1 AND resource_id = id \
     WHERE name >= ?2 AND name < ?2 || char(0x10ffff) ORDER BY hour_s DESC, id LIMIT ?3";

/// The same for all names, without looking at those of other hosts. The subquery yields the latest
/// names first, so that most others need not be sorted. Without a limit SQLite ignores its order.
const NEWEST: &str = "SELECT resource_id FROM ( \
         SELECT * FROM host_series WHERE host_id = ?1 ORDER BY resource_id DESC LIMIT -1) \
     ORDER BY hour_s DESC, resource_id LIMIT ?3";

/// Records that a series has a value in the hour that begins at `hour_s`.
pub(super) fn record_hour(
    connection: &Connection,
    (host_id, resource_id): SeriesId,
    hour_s: u64,
) -> rusqlite::Result<()> {
    let mut put = connection.prepare_cached(
        "INSERT INTO host_series VALUES (?1, ?2, ?3)
         ON CONFLICT DO UPDATE SET hour_s = excluded.hour_s WHERE excluded.hour_s > hour_s",
    )?;
    put.execute((host_id, resource_id, hour_s)).map(drop)
}

/// The start of the hour in which a series has its newest value.
pub(super) fn last_hour_ms(connection: &Connection, id: SeriesId) -> rusqlite::Result<Option<u64>> {
    let query = "SELECT hour_s * 1000 FROM host_series WHERE host_id = ?1 AND resource_id = ?2";
    connection.prepare_cached(query)?.query_row(id, |row| row.get(0)).optional()
}

/// Iterates over the series of a host. `after` holds the host's id and a resource id, and the
/// result is the host's next higher resource id.
pub(super) fn next(connection: &Connection, after: SeriesId) -> rusqlite::Result<Option<i64>> {
    connection.prepare_cached(NEXT)?.query_row(after, |row| row.get(0)).optional()
}

/// The ids of up to `limit` resources of a host whose names begin with `prefix`. Those with the
/// newest values come first.
pub(super) fn newest(
    connection: &Connection,
    host_id: i64,
    prefix: &str,
    limit: usize,
) -> rusqlite::Result<Vec<i64>> {
    let query = if prefix.is_empty() { NEWEST } else { NEWEST_WITH_PREFIX };
    connection
        .prepare_cached(query)?
        .query_map((host_id, prefix, limit), |row| row.get(0))?
        .collect()
}
