//! Forecasts when the disks of a host will be full, from their hourly buckets.

use resources_model::contract::HostName;
use resources_model::forecast::{DiskForecast, SPAN_MS};
use resources_model::millis::DAY_MS;

use crate::database::resource_id;
use crate::tier::Tier;
use crate::values::View;

/// A disk has no forecast if its last value is older, as on a host that is switched off.
const MAX_AGE_MS: u64 = 2 * DAY_MS;

/// A mount point, and its current usage in percent.
pub type DiskUsage = (Box<str>, f64);

/// The forecasts for those of `disks` that have one.
pub fn forecasts(
    view: View<'_>,
    host: &HostName,
    disks: Vec<DiskUsage>,
    now_ms: u64,
) -> rusqlite::Result<Vec<DiskForecast>> {
    let Some(values) = view.of(host.as_str())? else { return Ok(Vec::new()) };
    // The current hour is left out, as its samples are not packed yet and are slow to read.
    let end_ms = Tier::Hour.bucket_ms(now_ms);
    let mut forecasts = Vec::new();
    for (mount_point, percentage) in disks {
        let Some(id) = resource_id(view.connection, &format!("disk:{mount_point}"))? else {
            continue;
        };
        let range_ms = end_ms.saturating_sub(SPAN_MS)..end_ms;
        let buckets = values.first(Tier::Hour, id, range_ms, usize::MAX)?.into_iter();
        let hours: Vec<_> = buckets.map(|(time_ms, it)| (time_ms, it.maximum.to_f64())).collect();
        if hours.last().is_some_and(|(time_ms, _)| time_ms + MAX_AGE_MS >= end_ms) {
            forecasts.extend(DiskForecast::of(host.clone(), mount_point, percentage, &hours));
        }
    }
    Ok(forecasts)
}
