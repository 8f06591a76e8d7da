//! The range in which a series usually is, from its hourly buckets of the weeks before.

use std::collections::HashMap;

use resources_core::usual::{self, HOUR_MS, HOURS_BACK};
use rusqlite::{Connection, params};
use serde::Serialize;

use super::{Range, cell, host_id, resource_id, tables};
use crate::history::tier::Tier;

/// The usual range in one hour.
#[derive(Debug, PartialEq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "UsualHour"))]
pub(crate) struct Band {
    /// The start of the hour.
    timestamp_ms: u64,
    /// The lowest usual value.
    low: f64,
    /// The highest usual value.
    high: f64,
}

/// The hours of `range` of which enough earlier weeks are known.
pub(crate) fn usual(
    connection: &Connection,
    host: &str,
    resource: &str,
    range: Range,
) -> rusqlite::Result<Vec<Band>> {
    let Some(host_id) = host_id(connection, host)? else { return Ok(Vec::new()) };
    let Some(resource_id) = resource_id(connection, resource)? else { return Ok(Vec::new()) };
    let hours = range.from_ms / HOUR_MS..range.to_ms.div_ceil(HOUR_MS);
    let hour_s = Tier::Hour.width_s();
    let (from_s, to_s) = (hours.start.saturating_sub(HOURS_BACK) * hour_s, hours.end * hour_s);
    let means: HashMap<u64, f64> = connection
        .prepare_cached(&tables::range(Tier::Hour))?
        .query_map(params![host_id, resource_id, from_s, to_s], |row| {
            Ok((row.get::<_, u64>(0)? / hour_s, cell(row)?.average()))
        })?
        .collect::<Result<_, _>>()?;
    let band = |hour: u64| {
        let (low, high) =
            usual::band(resource, hour, |hour| means.get(&hour).copied())?.into_inner();
        let [low, high] = [low, high].map(|value| (value * 100.0).round() / 100.0);
        Some(Band { timestamp_ms: hour * HOUR_MS, low, high })
    };
    Ok(hours.filter_map(band).collect())
}
