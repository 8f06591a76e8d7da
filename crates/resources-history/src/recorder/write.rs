//! Writes the open batch, the data that was collected since the last commit, into the tables, with
//! one function for each group of tables.
//!
//! A *run* lasts from a start of a host's tracker until it exits. A *list* is a collector's report
//! of all things of one kind, such as containers.

use bytes::Bytes;
use resources_model::contract::CustomMetric;
use resources_store::Json;
use rusqlite::{Connection, Transaction};

use super::host::{Host, MAX_KINDS};
use super::hosts::Hosts;
use crate::database::id_of;
use crate::pending::{Hours, SampleBatch, write_batch_number};
use crate::sequences::changes;
use crate::tier::{Retention, Tier};
use crate::{LatestCustomMetric, SkippedValues, catalog, fresh};

/// Creates the rows of the batch's new hosts and runs. This happens outside the batch's
/// transaction: a row without data is harmless, and its id stays valid when the batch cannot be
/// written.
///
/// `query_one` runs each statement to its end, which commits it. So a full disk causes an error
/// before the id is cached, and no cached id refers to a missing row.
pub(super) fn assign_ids(
    connection: &Connection,
    hosts: &mut Hosts,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut make_run = connection.prepare_cached(
        "INSERT INTO run (host_id, name, seen_ms) VALUES (?1, ?2, ?3)
         ON CONFLICT (host_id, name) DO UPDATE SET seen_ms = excluded.seen_ms
         RETURNING id",
    )?;
    for (name, host) in hosts.by_name.iter_mut().filter(|(_, host)| host.in_batch) {
        let id = match host.id {
            Some(id) => id,
            None => *host.id.insert(id_of(connection, "host", name)?),
        };
        for (name, run) in host.runs.iter_mut().filter(|(_, run)| run.in_batch && run.id.is_none())
        {
            run.id = Some(make_run.query_one((id, name, now_ms), |row| row.get(0))?);
        }
    }
    Ok(())
}

/// Writes the samples of the batch, and which series they have.
pub(super) fn samples(
    transaction: &Transaction<'_>,
    hosts: &Hosts,
    batch: &SampleBatch,
) -> rusqlite::Result<()> {
    for (host_id, host, hours) in in_order(hosts, batch) {
        for (hour_s, samples) in hours {
            fresh::write(transaction, host_id, *hour_s, samples)?;
        }
        for series in host.series.iter().filter(|series| series.has_new_hour) {
            catalog::record_hour(transaction, (host_id, series.id), series.hour_s)?;
        }
    }
    write_batch_number(transaction, batch.number)
}

/// The hosts with samples in the batch, sorted by the ids that `assign_ids` has set.
pub(super) fn in_order<'a>(
    hosts: &'a Hosts,
    batch: &'a SampleBatch,
) -> Vec<(i64, &'a Host, &'a Hours)> {
    let with_id = |(name, hours)| {
        let host: &Host = hosts.by_name.get(name)?;
        Some((host.id?, host, hours))
    };
    let mut all: Vec<_> = batch.hosts.iter().filter_map(with_id).collect();
    all.sort_unstable_by_key(|(id, ..)| *id);
    all
}

/// Writes the busiest processes, unless the table already has the processes of a busier sample for
/// the same five minutes. They have the retention of the minute tier.
pub(super) fn processes(
    transaction: &Transaction<'_>,
    hosts: &Hosts,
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
    for host in hosts.in_batch() {
        // `assign_ids` has set the id.
        let Some(id) = host.id else { continue };
        for (bucket_s, one) in host.busiest.iter().filter(|(start_s, _)| **start_s >= oldest_s) {
            #[expect(clippy::cast_possible_truncation, reason = "a percentage")]
            let cpu = (one.cpu_percentage * 100.0).round() as i64;
            put.execute((id, bucket_s, one.timestamp_ms, cpu, &one.list))?;
        }
    }
    Ok(())
}

/// Writes which sequence numbers each run has delivered, so that duplicates are recognised later.
pub(super) fn runs(
    transaction: &Transaction<'_>,
    hosts: &Hosts,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut seen = transaction.prepare_cached("UPDATE run SET seen_ms = ?2 WHERE id = ?1")?;
    let mut delete =
        transaction.prepare_cached("DELETE FROM taken WHERE run_id = ?1 AND first = ?2")?;
    let mut put = transaction.prepare_cached(
        "INSERT INTO taken (run_id, first, last) VALUES (?1, ?2, ?3)
         ON CONFLICT (run_id, first) DO UPDATE SET last = excluded.last",
    )?;
    let in_batch = hosts.in_batch();
    for run in in_batch.flat_map(|host| host.runs.values()).filter(|run| run.in_batch) {
        // `assign_ids` has set the id.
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

/// Writes the spans of time from which uptime is computed. `has_latest` says whether [`latest`] is
/// also called for this batch. If so, call this function first: the end of a host's newest span is
/// read from the row that [`latest`] overwrites.
pub(super) fn spans(
    transaction: &Transaction<'_>,
    hosts: &mut Hosts,
    has_latest: bool,
) -> rusqlite::Result<()> {
    for host in hosts.by_name.values_mut().filter(|host| host.in_batch) {
        // `assign_ids` has set the id.
        let Some(id) = host.id else { continue };
        let latest_ms = host.latest.as_ref().filter(|_| has_latest).map(|(at_ms, _)| *at_ms);
        host.spans.write(transaction, id, latest_ms)?;
    }
    Ok(())
}

/// Writes each host's newest analysis, its newest analysis with labels and system facts, and its
/// newest custom metrics.
pub(super) fn latest(
    transaction: &Transaction<'_>,
    hosts: &Hosts,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let in_batch = || hosts.in_batch();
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
    for host in in_batch().filter(|host| !host.custom_metrics.all().is_empty()) {
        for LatestCustomMetric { name, value, unit, timestamp_ms } in host.custom_metrics.all() {
            put.execute((host.id, name, timestamp_ms, value, unit, now_ms))?;
        }
        delete_oldest.execute((host.id, CustomMetric::MAX_COUNT))?;
    }
    put_newest(transaction, "latest", in_batch().map(|host| (host.id, &host.latest)), now_ms)?;
    put_newest(transaction, "facts", in_batch().map(|host| (host.id, &host.facts)), now_ms)
}

/// Writes the units and periods that changed, and which values were not stored.
pub(super) fn descriptions(
    transaction: &Transaction<'_>,
    hosts: &Hosts,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut describe = transaction.prepare_cached(
        "INSERT INTO series (host_id, resource_id, timestamp_ms, unit, every_ms)
         VALUES (?1, ?2, ?3, ?4, ?5)
         ON CONFLICT (host_id, resource_id) DO UPDATE SET
             timestamp_ms = excluded.timestamp_ms, unit = excluded.unit, every_ms = excluded.every_ms
         WHERE excluded.timestamp_ms >= series.timestamp_ms OR series.timestamp_ms > ?6",
    )?;
    let mut skip = transaction.prepare_cached("REPLACE INTO skipped VALUES (?1, ?2, ?3, ?4)")?;
    for host in hosts.in_batch() {
        for series in host.series.iter() {
            if let Some(new) = series.description.as_ref().filter(|known| !known.is_stored) {
                let (unit, every_ms) = (&new.unit, new.every_ms);
                describe.execute((host.id, series.id, new.timestamp_ms, unit, every_ms, now_ms))?;
            }
        }
        if let Some(SkippedValues { resource, count, timestamp_ms }) = &host.skipped {
            skip.execute((host.id, timestamp_ms, resource, count))?;
        }
    }
    Ok(())
}

/// Writes the lists of the batch, unless the table has newer ones.
pub(super) fn lists(
    transaction: &Transaction<'_>,
    hosts: &Hosts,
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
    for host in hosts.in_batch().filter(|host| !host.lists.is_empty()) {
        for (timestamp_ms, list) in &host.lists {
            let stale_ms = timestamp_ms + if list.ended { 0 } else { list.stale_after_ms() };
            put.execute((host.id, &list.kind, timestamp_ms, stale_ms, Json(list), now_ms))?;
        }
        delete_oldest.execute((host.id, MAX_KINDS))?;
    }
    Ok(())
}

/// Writes analyses into `table`, except for a host whose stored analysis is newer. A stored
/// analysis from the future does not count as newer, because it came from a wrong clock that has
/// since been corrected.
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
    // `assign_ids` has set the ids.
    let mut all: Vec<(i64, u64, &[u8])> = newest
        .filter_map(|(host_id, newest)| {
            let (timestamp_ms, body) = newest.as_ref()?;
            Some((host_id?, *timestamp_ms, &**body))
        })
        .collect();
    // Write in the order of the table's key.
    all.sort_unstable_by_key(|(host_id, ..)| *host_id);
    for (host_id, timestamp_ms, body) in all {
        put.execute((host_id, timestamp_ms, body, now_ms))?;
    }
    Ok(())
}
