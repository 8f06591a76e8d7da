//! Keeps the raw samples of the minutes around the start of an alert for as long as the alert is
//! stored. Other raw samples are deleted when the retention of the raw tier ends.
//!
//! An alert is said to *keep* these samples. It keeps only the series that concern it. Of the
//! alerts about one resource, only the first few of each day keep samples. `defaults.rs` sets that
//! number, and how many minutes are kept.

use std::ops::Range;

use resources_model::contract::Alert;
use resources_model::metric::{Family, MetricName};
use resources_model::millis::DAY_MS;
use rusqlite::{Connection, OptionalExtension as _};

use super::database::host_id;
use super::encoding::OnDamage;
use super::partition::Partition;
use super::tier::{HOUR_S, Tier};
use crate::defaults::{ALERT_MINUTES_MS, ALERTS_WITH_MINUTES_PER_DAY};

/// The time around the start of one alert.
struct Window {
    range_ms: Range<u64>,
    resource: Option<String>,
    /// Whether the alert is about a check that this host runs, and not about the host.
    is_of_check: bool,
    /// The alert's position among the alerts about this resource on the same day (UTC), counted
    /// from 1.
    number: u32,
}

impl Window {
    /// Whether this alert keeps the samples of `series`. An alert about an item, such as a
    /// container, keeps that item's series, and also `cpu` and `memory` unless the item is a check.
    /// Any other alert about the host keeps the series of the host itself.
    fn keeps(&self, series: &str) -> bool {
        if self.number > ALERTS_WITH_MINUTES_PER_DAY {
            return false;
        }
        let resource = self.resource.as_deref().filter(|name| Family::of(name).is_none());
        let Some((kind, item)) = resource.and_then(|name| name.split_once(':')) else {
            return !self.is_of_check && Family::of(series).is_some();
        };
        // The resource is `<kind>:<item>`, such as a container, or one of its metrics,
        // `<kind>:<item>:<column>`. The name of an item may itself contain colons, so try both
        // forms.
        let items = [item, item.rsplit_once(':').map_or(item, |(item, _)| item)];
        let name = MetricName::of_resource(series);
        (name.kind == kind && name.item.is_some_and(|item| items.contains(&item)))
            || (!self.is_of_check && matches!(series, "cpu" | "memory"))
    }
}

/// The windows that overlap `range_ms`, for the alerts about a host and about the checks that it
/// runs.
fn windows(
    connection: &Connection,
    host_id: i64,
    range_ms: &Range<u64>,
) -> rusqlite::Result<Vec<Window>> {
    let mut starts = connection.prepare_cached(
        "SELECT DISTINCT * FROM (
             SELECT since_ms, resource, host = ?4,
                 dense_rank() OVER (PARTITION BY host, resource, since_ms / ?5 ORDER BY since_ms)
             FROM alert
             WHERE host IN (
                     (SELECT name FROM host WHERE id = ?1),
                     (SELECT ?4 FROM check_span WHERE host_id = ?1))
                 AND since_ms >= ?2 / ?5 * ?5 AND since_ms < ?3)
         WHERE since_ms > ?2",
    )?;
    let from_ms = range_ms.start.saturating_sub(ALERT_MINUTES_MS);
    let to_ms = range_ms.end + ALERT_MINUTES_MS;
    let found = starts.query_map((host_id, from_ms, to_ms, Alert::CHECKS, DAY_MS), |row| {
        let (since_ms, resource, is_of_check, number): (u64, _, _, _) = row.try_into()?;
        let range_ms = since_ms.saturating_sub(ALERT_MINUTES_MS)..since_ms + ALERT_MINUTES_MS;
        Ok(Window { range_ms, resource, is_of_check, number })
    })?;
    found.collect()
}

const fn hour_ms(start_s: u64) -> Range<u64> {
    start_s * 1_000..(start_s + HOUR_S) * 1_000
}

/// Whether alerts keep all of `range_ms` for each of these series of a host.
pub fn are_kept(
    connection: &Connection,
    host: &str,
    series: &[Box<str>],
    range_ms: &Range<u64>,
) -> rusqlite::Result<bool> {
    let is_short = range_ms.end - range_ms.start <= 2 * ALERT_MINUTES_MS;
    let Some(host_id) = host_id(connection, host)?.filter(|_| is_short) else { return Ok(false) };
    let mut windows = windows(connection, host_id, range_ms)?;
    windows.retain(|it| it.range_ms.start <= range_ms.start && range_ms.end <= it.range_ms.end);
    if !series.iter().all(|name| windows.iter().any(|window| window.keeps(name))) {
        return Ok(false);
    }
    // Check that the samples exist. They are missing if the alert dates from a version that stored
    // no raw samples, or if they were deleted to free space.
    let first = (Partition::AlertMinutes.start_s(range_ms.start), host_id);
    let has =
        |partition: Partition| partition.next(connection, first).map(|next| next == Some(first));
    Ok(has(Partition::AlertMinutes)? || has(Partition::Tier(Tier::Raw))?)
}

/// Deletes up to `limit` raw blocks of one hour and host, after moving the samples that alerts keep
/// to their own partition. Returns how many blocks it deleted.
pub(super) fn expire(
    connection: &Connection,
    at @ (start_s, host_id): (u64, i64),
    limit: usize,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<usize> {
    let windows = windows(connection, host_id, &hour_ms(start_s))?;
    let mut name_of = connection.prepare_cached("SELECT name FROM resource WHERE id = ?1")?;
    let raw = Partition::Tier(Tier::Raw);
    raw.delete(connection, at, limit, |resource_id| {
        let name: Option<String> = name_of.query_row([resource_id], |row| row.get(0)).optional()?;
        let keeps = |window: &&Window| name.as_ref().is_some_and(|name| window.keeps(name));
        let kept: Vec<_> = windows.iter().filter(keeps).map(|window| &window.range_ms).collect();
        if kept.is_empty() {
            return Ok(());
        }
        let mut buckets = raw.get(connection, start_s, (host_id, resource_id), on_damage)?;
        buckets.retain(|(time_ms, _)| kept.iter().any(|kept| kept.contains(time_ms)));
        Partition::AlertMinutes.merge(connection, (host_id, resource_id), &buckets, on_damage)
    })
}

/// Whether an alert still keeps samples of this hour and host.
pub(super) fn has_alert(
    connection: &Connection,
    (start_s, host_id): (u64, i64),
) -> rusqlite::Result<bool> {
    Ok(!windows(connection, host_id, &hour_ms(start_s))?.is_empty())
}
