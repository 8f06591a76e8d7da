//! The single samples around the start of an alert outlive their tier, for as long as the alert does.

use std::ops::Range;

use rusqlite::Connection;

use super::database::host_id;
use super::encoding::OnDamage;
use super::packed::Shelf;
use super::tier::{HOUR_S, Tier};
use crate::defaults::ALERT_MINUTES_MS;

/// The times that the alerts of a host keep, where they touch `range_ms`.
fn kept(
    connection: &Connection,
    host_id: i64,
    range_ms: &Range<u64>,
) -> rusqlite::Result<Vec<Range<u64>>> {
    let mut starts = connection.prepare_cached(
        "SELECT DISTINCT since_ms FROM alert
         WHERE host = (SELECT name FROM host WHERE id = ?1) AND since_ms > ?2 AND since_ms < ?3",
    )?;
    let from_ms = range_ms.start.saturating_sub(ALERT_MINUTES_MS);
    let around =
        |since_ms: u64| since_ms.saturating_sub(ALERT_MINUTES_MS)..since_ms + ALERT_MINUTES_MS;
    let to_ms = range_ms.end + ALERT_MINUTES_MS;
    starts.query_map((host_id, from_ms, to_ms), |row| row.get(0).map(around))?.collect()
}

const fn hour_ms(start_s: u64) -> Range<u64> {
    start_s * 1_000..(start_s + HOUR_S) * 1_000
}

/// Whether an alert of the host keeps all of `range_ms`.
pub(crate) fn are_kept(
    connection: &Connection,
    host: &str,
    range_ms: &Range<u64>,
) -> rusqlite::Result<bool> {
    let is_short = range_ms.end - range_ms.start <= 2 * ALERT_MINUTES_MS;
    let Some(host_id) = host_id(connection, host)?.filter(|_| is_short) else { return Ok(false) };
    let covers = |kept: &Range<u64>| kept.start <= range_ms.start && range_ms.end <= kept.end;
    if !kept(connection, host_id, range_ms)?.iter().any(covers) {
        return Ok(false);
    }
    // Not if the alert is older than this format, or the room was needed.
    let first = (Shelf::AlertMinutes.start_s(range_ms.start), host_id);
    let has = |shelf: Shelf| shelf.next(connection, first).map(|next| next == Some(first));
    Ok(has(Shelf::AlertMinutes)? || has(Shelf::Of(Tier::Raw))?)
}

/// Deletes up to `most` blocks of single samples of one hour and host, except what alerts keep.
/// Returns how many there were.
pub(super) fn expire(
    connection: &Connection,
    at @ (start_s, host_id): (u64, i64),
    most: usize,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<usize> {
    let kept = kept(connection, host_id, &hour_ms(start_s))?;
    let raw = Shelf::Of(Tier::Raw);
    raw.delete(connection, at, most, |resource_id| {
        if kept.is_empty() {
            return Ok(());
        }
        let mut buckets = raw.get(connection, start_s, (host_id, resource_id), on_damage)?;
        buckets.retain(|(time_ms, _)| kept.iter().any(|kept| kept.contains(time_ms)));
        Shelf::AlertMinutes.merge(connection, (host_id, resource_id), &buckets, on_damage)
    })
}

/// Whether an alert still keeps samples of this hour and host.
pub(super) fn has_alert(
    connection: &Connection,
    (start_s, host_id): (u64, i64),
) -> rusqlite::Result<bool> {
    Ok(!kept(connection, host_id, &hour_ms(start_s))?.is_empty())
}
