//! Stores the timeline of each alert: its episodes, and the deliveries of its notifications.

use resources_model::contract::AlertDelivery;
use resources_store::Json;
use rusqlite::Connection;

use super::{AlertEntry, AlertEpisode};

/// The maximum number of episodes, and of deliveries, that are kept for one alert. The oldest are
/// deleted.
const MAX_KEPT: usize = 5_000;

pub(super) fn write_episode(
    connection: &Connection,
    episode: &AlertEpisode,
) -> rusqlite::Result<()> {
    let AlertEpisode { id, from_ms, until_ms } = episode;
    connection
        .prepare_cached("INSERT OR IGNORE INTO alert_episode VALUES (?1, ?2, ?3)")?
        .execute((id, from_ms, until_ms))?;
    trim(connection, "alert_episode", "until_ms", id)
}

pub(super) fn write_delivery(
    connection: &Connection,
    delivery: &AlertDelivery,
) -> rusqlite::Result<()> {
    connection
        .prepare_cached("INSERT OR IGNORE INTO alert_delivery VALUES (?1, ?2, ?3)")?
        .execute((&delivery.id, delivery.at_ms, Json(delivery)))?;
    trim(connection, "alert_delivery", "at_ms", &delivery.id)
}

fn trim(connection: &Connection, table: &str, time: &str, id: &str) -> rusqlite::Result<()> {
    let delete = format!(
        "DELETE FROM {table} WHERE id = ?1 AND {time} <=
             (SELECT {time} FROM {table} WHERE id = ?1 ORDER BY {time} DESC LIMIT 1 OFFSET ?2)"
    );
    connection.prepare_cached(&delete)?.execute((id, MAX_KEPT)).map(drop)
}

/// Deletes the rows of alerts that were deleted.
pub(super) fn delete_orphans(connection: &Connection) -> rusqlite::Result<()> {
    connection.execute_batch(
        "DELETE FROM alert_episode WHERE id NOT IN (SELECT id FROM alert);
         DELETE FROM alert_delivery WHERE id NOT IN (SELECT id FROM alert)",
    )
}

/// The ended episodes of the problem that `entry` is about, including those of earlier alerts, the
/// latest first.
pub fn read_episodes(
    connection: &Connection,
    entry: &AlertEntry,
    limit: usize,
) -> rusqlite::Result<Vec<AlertEpisode>> {
    connection
        .prepare_cached(
            "SELECT id, coalesce(from_ms, since_ms), coalesce(until_ms, cleared_ms) AS end_ms
             FROM alert LEFT JOIN alert_episode USING (id)
             WHERE host = ?1 AND resource IS ?2 AND since_ms <= ?4 AND end_ms IS NOT NULL
                 AND ?3 = CASE kind WHEN 'flapping' THEN 'level' WHEN 'stopped' THEN 'silent' ELSE kind END
             ORDER BY end_ms DESC LIMIT ?5",
        )?
        .query_map((entry.host.as_str(), &entry.resource, super::to_text(entry.kind.slot()), entry.since_ms, limit), |row| {
            let (id, from_ms, until_ms) = row.try_into()?;
            Ok(AlertEpisode { id, from_ms, until_ms })
        })?
        .collect()
}

/// The deliveries of the alert `id`, the latest first.
pub fn read_deliveries(
    connection: &Connection,
    id: &str,
    limit: usize,
) -> rusqlite::Result<Vec<AlertDelivery>> {
    connection
        .prepare_cached(
            "SELECT delivery FROM alert_delivery WHERE id = ?1 ORDER BY at_ms DESC LIMIT ?2",
        )?
        .query_map((id, limit), |row| row.get(0).map(|Json(delivery)| delivery))?
        .collect()
}

/// The alerts of any host that began an episode between two times.
pub fn read_begun(
    connection: &Connection,
    from_ms: u64,
    to_ms: u64,
    limit: usize,
) -> rusqlite::Result<Vec<AlertEntry>> {
    connection
        .prepare_cached(&format!(
            "SELECT {} FROM alert WHERE (cleared_ms IS NULL OR cleared_ms >= ?1) AND since_ms <= ?2
                 AND (since_ms >= ?1
                     OR CAST(progress AS TEXT) ->> '$.recurrence.latest_ms' BETWEEN ?1 AND ?2
                     OR EXISTS (SELECT 1 FROM alert_episode AS episode
                         WHERE episode.id = alert.id AND until_ms >= ?1 AND from_ms BETWEEN ?1 AND ?2))
             ORDER BY since_ms, id LIMIT ?3",
            super::COLUMNS
        ))?
        .query_map((from_ms, to_ms, limit), super::entry)?
        .collect()
}
