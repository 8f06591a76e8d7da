//! Stores the hourly values of metrics, from which the rule `unusual` learns their usual range.
//!
//! Four weeks of hours would not fit into the state of a host. So the engine accumulates only the
//! current hour. This module stores each hour that ends, and gives the engine the usual ranges for
//! the next, and how the last hours deviate from earlier days.

use std::ops::RangeInclusive;

use resources_model::contract::HostName;
use resources_model::usual::daily::{HOURS_BACK, HourlyMeans};
use resources_model::usual::{self, Timescale};
use resources_model::zone::Zone;
use rusqlite::Connection;

use super::engine::{Engine, Learned, NewHour};

/// An hour, its mean, and the extremes of the average over minutes. Those are missing in the hours
/// that an earlier version stored.
type StoredHour = (u64, f64, Option<f64>, Option<f64>);

/// For the [new hours that are due](Engine::select_due_hours), stores the hour that has ended and
/// gives `engine` the usual ranges. A renamed host keeps its hours.
pub(super) fn store_and_load_ranges(
    connection: &Connection,
    engine: &mut Engine,
) -> rusqlite::Result<()> {
    for (former, new) in engine.hours.renames() {
        connection.execute(
            "UPDATE OR REPLACE hours SET host = ?2 WHERE host = ?1",
            [former.as_str(), new.as_str()],
        )?;
    }
    let mut put =
        connection.prepare_cached("REPLACE INTO hours VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?;
    let mut delete_old = connection
        .prepare_cached("DELETE FROM hours WHERE host = ?1 AND figure = ?2 AND hour < ?3")?;
    let mut read = connection.prepare_cached(
        "SELECT hour, mean, low, high FROM hours
         WHERE host = ?1 AND figure = ?2 AND hour >= ?3 AND hour < ?4 ORDER BY hour",
    )?;
    let (mut learned, steady_hour) = (Vec::new(), engine.steady_ms() / 3_600_000);
    let zone = engine.zone();
    for new_hour @ NewHour { host, metric, hour, ended, .. } in engine.hours.due() {
        let host = host.as_str();
        if let Some((ended, [mean, low, high])) = ended {
            put.execute((host, metric, ended, mean, low, high))?;
            // Use the earlier of the host's and the observer's clock, so that a clock that is far
            // ahead cannot delete all stored hours.
            let newest = steady_hour.min(*ended.min(hour));
            delete_old.execute((host, metric, newest.saturating_sub(HOURS_BACK)))?;
        }
        let first = hour.saturating_sub(HOURS_BACK);
        let rows = read.query_map((host, metric, first, hour), |row| row.try_into())?;
        learned.push(learn(new_hour, &rows.collect::<Result<Vec<_>, _>>()?, &zone));
    }
    engine.set_learned(learned);
    Ok(())
}

/// `stored` are the hours before `new_hour`, oldest first.
fn learn(new_hour: &NewHour, stored: &[StoredHour], zone: &Zone) -> Learned {
    let NewHour { metric: name, hour, hold_hours, .. } = new_hour;
    let mut by_age = vec![None; HOURS_BACK as usize + 1];
    let age = |earlier: u64| usize::try_from(hour.checked_sub(earlier)?).ok();
    for (earlier, mean, ..) in stored {
        if let Some(slot) = age(*earlier).and_then(|age| by_age.get_mut(age)) {
            *slot = Some(*mean);
        }
    }
    let mean_of = |earlier| *by_age.get(age(earlier)?)?;
    let before_hold = hour.saturating_sub(*hold_hours);
    Learned {
        bands: [
            band_of_minutes(name, before_hold, stored),
            usual::band(name, before_hold, mean_of),
        ],
        finding: HourlyMeans { name, zone, mean_of }.finding(*hour),
    }
}

fn band_of_minutes(name: &str, hour: u64, stored: &[StoredHour]) -> Option<RangeInclusive<f64>> {
    let learned = usual::learned_hours(hour);
    let hours = stored.iter().filter(|(hour, ..)| learned.contains(hour));
    let extremes = hours.filter_map(|(hour, _, low, high)| Some((*hour, (*low)?, (*high)?)));
    let (first, low, high) =
        extremes.clone().reduce(|all, one| (all.0, all.1.min(one.1), all.2.max(one.2)))?;
    usual::is_learned(extremes.count(), learned.end - first)
        .then(|| Timescale::Minutes.band(name, low..=high))
}

/// Deletes the hours of a host that is removed or forgotten.
pub(super) fn delete(connection: &Connection, host: &HostName) -> rusqlite::Result<()> {
    let mut delete = connection.prepare_cached("DELETE FROM hours WHERE host = ?1")?;
    delete.execute([host.as_str()]).map(drop)
}
