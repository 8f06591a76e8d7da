//! Stores the hourly values of metrics, from which the rule `unusual` learns their usual range.
//!
//! Four weeks of hours would not fit into the state of a host. So the engine accumulates only the
//! current hour. This module stores each hour that ends, and gives the engine the usual range for
//! the next.

use resources_model::contract::HostName;
use resources_model::usual::{self, HOURS_BACK, Timescale};
use rusqlite::Connection;

use super::engine::{Engine, NewHour};

/// Stores the hours that have ended, and gives `engine` the usual ranges for the hours that have
/// begun. A renamed host keeps its hours.
pub(super) fn store_and_load_ranges(
    connection: &Connection,
    engine: &mut Engine,
) -> rusqlite::Result<()> {
    let mut put =
        connection.prepare_cached("REPLACE INTO hours VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?;
    let mut delete_old = connection
        .prepare_cached("DELETE FROM hours WHERE host = ?1 AND figure = ?2 AND hour < ?3")?;
    let mut read = connection.prepare_cached(
        "SELECT min(low), max(high), count(low), min(hour) FILTER (WHERE low IS NOT NULL),
                min(mean), max(mean), count(mean), min(hour)
         FROM hours WHERE host = ?1 AND figure = ?2 AND hour >= ?3 AND hour < ?4",
    )?;
    let (mut bands, steady_hour) = (Vec::new(), engine.steady_ms() / 3_600_000);
    for NewHour { host, metric, hour, ended, hold_hours: held_hours } in engine.new_hours() {
        let host = host.as_str();
        if let Some((ended, [mean, low, high])) = ended {
            put.execute((host, metric, ended, mean, low, high))?;
            // Use the earlier of the host's and the observer's clock, so that a clock that is far
            // ahead cannot delete all stored hours.
            let newest = steady_hour.min(*ended.min(hour));
            delete_old.execute((host, metric, newest.saturating_sub(HOURS_BACK)))?;
        }
        let learned = usual::learned_hours(hour.saturating_sub(*held_hours));
        bands.push(read.query_row((host, metric, learned.start, learned.end), |row| {
            let band = |timescale: Timescale, at: usize| -> rusqlite::Result<_> {
                let (seen, hours) = (Option::zip(row.get(at)?, row.get(at + 1)?), row.get(at + 2)?);
                let span =
                    row.get::<_, Option<u64>>(at + 3)?.map_or(0, |first| learned.end - first);
                Ok(seen
                    .filter(|_| usual::is_learned(hours, span))
                    .map(|(low, high)| timescale.band(metric, low..=high)))
            };
            Ok([band(Timescale::Minutes, 0)?, band(Timescale::Hour, 4)?])
        })?);
    }
    engine.set_bands(bands);
    for (former, new) in &engine.renames {
        connection.execute(
            "UPDATE OR REPLACE hours SET host = ?2 WHERE host = ?1",
            [former.as_str(), new.as_str()],
        )?;
    }
    Ok(())
}

/// Deletes the hours of a host that is removed or forgotten.
pub(super) fn delete(connection: &Connection, host: &HostName) -> rusqlite::Result<()> {
    let mut delete = connection.prepare_cached("DELETE FROM hours WHERE host = ?1")?;
    delete.execute([host.as_str()]).map(drop)
}
