//! Writes a batch into the tables.

use std::collections::HashMap;

use bytes::Bytes;
use resources_core::contract::Figure;
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _, Transaction};

use super::host::{Host, MAX_KINDS};
use crate::history::counted::changes;
use crate::history::rollup::{Buckets, MAX_TOTAL, hundredths};
use crate::history::tier::{Retention, Tier};
use crate::protocol::{LatestFigure, SkipReason, SkippedValues};

/// Creates the rows of new hosts, series and runs of the batch. Not in its transaction: a row
/// without data is harmless, so its id may stay in memory when the batch cannot be written.
///
/// `query_one` runs each statement to its end, which commits it: an id whose row found no room is
/// not stored.
pub(super) fn give_ids(
    connection: &Connection,
    hosts: &mut HashMap<Box<str>, Host>,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut make_run = connection.prepare_cached(
        "INSERT INTO run (host_id, name, seen_ms) VALUES (?1, ?2, ?3)
         ON CONFLICT (host_id, name) DO UPDATE SET seen_ms = excluded.seen_ms
         RETURNING id",
    )?;
    for (name, host) in hosts.iter_mut().filter(|(_, host)| host.in_batch) {
        let id = match host.id {
            Some(id) => id,
            None => *host.id.insert(id_of(connection, "host", name)?),
        };
        for (name, run) in host.runs.iter_mut().filter(|(_, run)| run.id.is_none()) {
            run.id = Some(make_run.query_one((id, name, now_ms), |row| row.get(0))?);
        }
        for series in host.series.iter_mut().filter(|series| series.id.is_none()) {
            series.id = Some(id_of(connection, "resource", &series.name)?);
        }
    }
    Ok(())
}

/// The id of `name` in `table`, which gets a row for a new name.
fn id_of(connection: &Connection, table: &str, name: &str) -> rusqlite::Result<i64> {
    let find = format!("SELECT id FROM {table} WHERE name = ?1");
    let known = connection.prepare_cached(&find)?.query_row([name], |row| row.get(0)).optional()?;
    if let Some(id) = known {
        return Ok(id);
    }
    let make = format!("INSERT INTO {table} (name) VALUES (?1) RETURNING id");
    connection.prepare_cached(&make)?.query_one([name], |row| row.get(0))
}

/// Merges the buckets of the batch into those of the tables, in the order of the tables.
pub(super) fn rollups(
    transaction: &Transaction<'_>,
    hosts: &HashMap<Box<str>, Host>,
    retention: &Retention,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut hosts: Vec<&Host> = hosts.values().filter(|host| host.in_batch).collect();
    hosts.sort_unstable_by_key(|host| host.id);
    for tier in Tier::ALL {
        let oldest_s = retention.oldest_s(tier, now_ms);
        let values = "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)";
        let mut merge = transaction.prepare_cached(&merge_statement(tier, values))?;
        for (host_id, resource_id, buckets) in hosts.iter().flat_map(|host| series_by_id(host)) {
            for (bucket_s, rollup) in
                buckets.of_tier(tier).filter(|(start_s, _)| *start_s >= oldest_s)
            {
                merge.execute((
                    host_id,
                    resource_id,
                    bucket_s,
                    rollup.minimum,
                    rollup.maximum,
                    rollup.total,
                    rollup.samples,
                ))?;
            }
        }
    }
    Ok(())
}

/// The buckets of each series of a host, with the ids of host and series, which `give_ids` has set.
fn series_by_id(host: &Host) -> Vec<(i64, i64, &Buckets)> {
    let series = host.series.iter().filter(|series| !series.buckets.is_empty());
    let mut all: Vec<_> =
        series.filter_map(|series| Some((host.id?, series.id?, &series.buckets))).collect();
    all.sort_unstable_by_key(|(_, resource_id, _)| *resource_id);
    all
}

/// Inserts buckets, or merges them into the existing ones as [`Rollup::merge`] does. `buckets` gives
/// the columns of each.
///
/// [`Rollup::merge`]: crate::history::rollup::Rollup::merge
pub(super) fn merge_statement(tier: Tier, buckets: &str) -> String {
    format!(
        "INSERT INTO {table}
             (host_id, resource_id, bucket_s, minimum, maximum, total, samples)
         {buckets}
         ON CONFLICT (host_id, resource_id, bucket_s) DO UPDATE SET
             minimum = min(minimum, excluded.minimum),
             maximum = max(maximum, excluded.maximum),
             total = max(min(total + excluded.total, {MAX_TOTAL}), -{MAX_TOTAL}),
             samples = samples + excluded.samples",
        table = tier.table()
    )
}

/// Writes the busiest processes, unless the table has those of a busier sample. They are kept as long
/// as buckets of a minute.
pub(super) fn processes(
    transaction: &Transaction<'_>,
    hosts: &HashMap<Box<str>, Host>,
    retention: &Retention,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let oldest_s = retention.oldest_s(Tier::Minute, now_ms);
    let mut put = transaction.prepare_cached(
        "INSERT INTO processes (host_id, bucket_s, timestamp_ms, cpu, list)
         VALUES (?1, ?2, ?3, ?4, ?5)
         ON CONFLICT (host_id, bucket_s) DO UPDATE SET
             timestamp_ms = excluded.timestamp_ms,
             cpu = excluded.cpu,
             list = excluded.list
         WHERE excluded.cpu > processes.cpu",
    )?;
    for host in hosts.values().filter(|host| host.in_batch) {
        // `give_ids` has set it.
        let Some(id) = host.id else { continue };
        for (bucket_s, one) in host.busiest.iter().filter(|(start_s, _)| **start_s >= oldest_s) {
            let cpu = hundredths(one.cpu_percentage);
            put.execute((id, bucket_s, one.timestamp_ms, cpu, &one.list))?;
        }
    }
    Ok(())
}

/// Writes which sequences are counted.
pub(super) fn runs(
    transaction: &Transaction<'_>,
    hosts: &HashMap<Box<str>, Host>,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut seen = transaction.prepare_cached("UPDATE run SET seen_ms = ?2 WHERE id = ?1")?;
    let mut delete =
        transaction.prepare_cached("DELETE FROM taken WHERE run_id = ?1 AND first = ?2")?;
    let mut put = transaction.prepare_cached(
        "INSERT INTO taken (run_id, first, last) VALUES (?1, ?2, ?3)
         ON CONFLICT (run_id, first) DO UPDATE SET last = excluded.last",
    )?;
    let in_batch = hosts.values().filter(|host| host.in_batch);
    for run in in_batch.flat_map(|host| host.runs.values()).filter(|run| run.in_batch) {
        // `give_ids` has set it.
        let Some(id) = run.id else { continue };
        seen.execute((id, now_ms))?;
        let (deleted, changed) = changes(&run.stored, &run.counted);
        for first in deleted {
            delete.execute((id, first))?;
        }
        for range in changed {
            put.execute((id, range.first, range.last))?;
        }
    }
    Ok(())
}

/// Writes the newest analysis of each host of the batch, the newest one with labels and the like,
/// and the newest figures of scripts.
pub(super) fn latest(
    transaction: &Transaction<'_>,
    hosts: &HashMap<Box<str>, Host>,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let in_batch = || hosts.values().filter(|host| host.in_batch);
    let mut put = transaction.prepare_cached(
        "INSERT INTO figure (host_id, name, timestamp_ms, value, unit) VALUES (?1, ?2, ?3, ?4, ?5)
         ON CONFLICT (host_id, name) DO UPDATE SET
             timestamp_ms = excluded.timestamp_ms, value = excluded.value, unit = excluded.unit
         WHERE excluded.timestamp_ms >= figure.timestamp_ms OR figure.timestamp_ms > ?6",
    )?;
    let mut delete_oldest = transaction.prepare_cached(
        "DELETE FROM figure WHERE host_id = ?1 AND name IN (
             SELECT name FROM figure WHERE host_id = ?1
             ORDER BY timestamp_ms DESC LIMIT -1 OFFSET ?2)",
    )?;
    for host in in_batch().filter(|host| !host.figures.all().is_empty()) {
        for LatestFigure { name, value, unit, timestamp_ms } in host.figures.all() {
            put.execute((host.id, name, timestamp_ms, value, unit, now_ms))?;
        }
        delete_oldest.execute((host.id, Figure::MOST))?;
    }
    put_newest(transaction, "latest", in_batch().map(|host| (host.id, &host.latest)), now_ms)?;
    put_newest(transaction, "facts", in_batch().map(|host| (host.id, &host.facts)), now_ms)
}

/// Writes the units and periods that changed, and which values were not stored.
pub(super) fn descriptions(
    transaction: &Transaction<'_>,
    hosts: &HashMap<Box<str>, Host>,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut describe = transaction.prepare_cached(
        "INSERT INTO series (host_id, resource_id, timestamp_ms, unit, every_ms)
         VALUES (?1, ?2, ?3, ?4, ?5)
         ON CONFLICT (host_id, resource_id) DO UPDATE SET
             timestamp_ms = excluded.timestamp_ms, unit = excluded.unit, every_ms = excluded.every_ms
         WHERE excluded.timestamp_ms >= series.timestamp_ms OR series.timestamp_ms > ?6",
    )?;
    let mut skip =
        transaction.prepare_cached("REPLACE INTO skipped VALUES (?1, ?2, ?3, ?4, ?5)")?;
    for host in hosts.values().filter(|host| host.in_batch) {
        for series in host.series.iter() {
            if let Some(new) = series.description.as_ref().filter(|known| !known.is_stored) {
                let (unit, every_ms) = (&new.unit, new.every_ms);
                describe.execute((host.id, series.id, new.timestamp_ms, unit, every_ms, now_ms))?;
            }
        }
        for SkippedValues { reason, resource, count, timestamp_ms } in &host.skipped {
            skip.execute((
                host.id,
                *reason == SkipReason::TooLarge,
                timestamp_ms,
                resource,
                count,
            ))?;
        }
    }
    Ok(())
}

/// Writes the lists of the batch, unless the table has newer ones.
pub(super) fn lists(
    transaction: &Transaction<'_>,
    hosts: &HashMap<Box<str>, Host>,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut put = transaction.prepare_cached(
        "INSERT INTO list (host_id, kind, timestamp_ms, stale_ms, body) VALUES (?1, ?2, ?3, ?4, ?5)
         ON CONFLICT (host_id, kind) DO UPDATE SET
             timestamp_ms = excluded.timestamp_ms, stale_ms = excluded.stale_ms, body = excluded.body
         WHERE excluded.timestamp_ms >= list.timestamp_ms OR list.timestamp_ms > ?6",
    )?;
    let mut delete_oldest = transaction.prepare_cached(
        "DELETE FROM list WHERE rowid IN (
             SELECT rowid FROM list WHERE host_id = ?1 ORDER BY stale_ms DESC LIMIT -1 OFFSET ?2)",
    )?;
    for host in hosts.values().filter(|host| !host.lists.is_empty()) {
        for (timestamp_ms, list) in &host.lists {
            let stale_ms = timestamp_ms + if list.ended { 0 } else { list.stale_after_ms() };
            put.execute((host.id, &list.kind, timestamp_ms, stale_ms, Json(list), now_ms))?;
        }
        delete_oldest.execute((host.id, MAX_KINDS))?;
    }
    Ok(())
}

/// Writes analyses into `table`, unless it has a newer one of the host. One from the future does
/// not count as newer: since then a wrong clock was corrected.
fn put_newest<'a>(
    transaction: &Transaction<'_>,
    table: &str,
    newest: impl Iterator<Item = (Option<i64>, &'a Option<(u64, Bytes)>)>,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut put = transaction.prepare_cached(&format!(
        "INSERT INTO {table} (host_id, timestamp_ms, body) VALUES (?1, ?2, ?3)
         ON CONFLICT (host_id) DO UPDATE SET
             timestamp_ms = excluded.timestamp_ms,
             body = excluded.body
         WHERE excluded.timestamp_ms >= {table}.timestamp_ms OR {table}.timestamp_ms > ?4"
    ))?;
    // `give_ids` has set the ids.
    let mut all: Vec<(i64, u64, &[u8])> = newest
        .filter_map(|(host_id, newest)| {
            let (timestamp_ms, body) = newest.as_ref()?;
            Some((host_id?, *timestamp_ms, &**body))
        })
        .collect();
    // In the order of the table.
    all.sort_unstable_by_key(|(host_id, ..)| *host_id);
    for (host_id, timestamp_ms, body) in all {
        put.execute((host_id, timestamp_ms, body, now_ms))?;
    }
    Ok(())
}
