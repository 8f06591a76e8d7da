//! Computes the usual range of a series from its hourly buckets of the preceding weeks.

use std::collections::HashMap;

use resources_model::usual::HOUR_MS;
use resources_model::usual::daily::{HOURS_BACK, HourlyMeans};
use resources_model::zone::Zone;
use serde::Serialize;

use super::plan::Range;
use crate::database::resource_id;
use crate::decimal::Decimal;
use crate::tier::Tier;
use crate::values::View;

/// The usual range in one hour.
#[derive(Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "UsualHour"))]
pub struct Band {
    /// The start of the hour.
    timestamp_ms: u64,
    /// The lowest usual value.
    low: f64,
    /// The highest usual value.
    high: f64,
}

/// The usual range in each hour of `range` for which enough earlier weeks are known.
pub fn usual(
    view: View<'_>,
    host: &str,
    resource: &str,
    range: Range,
    zone: &Zone,
) -> rusqlite::Result<Vec<Band>> {
    let Some(values) = view.of(host)? else { return Ok(Vec::new()) };
    let Some(id) = resource_id(view.connection, resource)? else { return Ok(Vec::new()) };
    let hours = range.from_ms / HOUR_MS..range.to_ms.div_ceil(HOUR_MS);
    let weeks_ms = hours.start.saturating_sub(HOURS_BACK) * HOUR_MS..hours.end * HOUR_MS;
    let buckets = values.first(Tier::Hour, id, weeks_ms, usize::MAX)?.into_iter();
    let means: HashMap<u64, f64> =
        buckets.map(|(time_ms, rollup)| (time_ms / HOUR_MS, rollup.average())).collect();
    let means = HourlyMeans { name: resource, zone, mean_of: |hour| means.get(&hour).copied() };
    let band = |hour: u64| {
        let (low, high) = means.band(hour)?.into_inner();
        let [low, high] = [low, high].map(|value| Decimal::of(value).to_f64());
        Some(Band { timestamp_ms: hour * HOUR_MS, low, high })
    };
    Ok(hours.filter_map(band).collect())
}
