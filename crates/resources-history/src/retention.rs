//! Deletes expired data a little at a time, in repeated sweeps through all tables. `defaults.rs`
//! has the default retention of each tier, and `eviction.rs` deletes newer data when space runs
//! out.
//!
//! Values are stored in compressed blocks, each of which covers a fixed span of time. A block is
//! deleted only when all of it has expired, so a tier may hold up to one block's span more than its
//! retention.

use std::time::Duration;

use resources_store::{begin_write, is_damage};
use rusqlite::{Connection, OptionalExtension as _, Transaction};

use super::database::HOST_TABLES;
use super::encoding::OnDamage;
use super::partition::{Partition, SeriesId};
use super::size::return_spare_pages;
use super::tier::{Retention, Tier};
use super::{alert_minutes, legacy, spans};
use crate::defaults::UPTIME_KEPT_MS;

/// The maximum number of rows that one step deletes.
pub(super) const MAX_ROWS: usize = 2_000;

/// The maximum number of runs, hosts or resources that one step examines.
const MAX_VISITS: usize = 500;

/// The maximum number of old series that one step examines. It is low because finding out whether a
/// series still has a block may take a lookup for every span of time.
const MAX_SERIES_VISITS: usize = 50;

/// The pause between two sweeps.
const PAUSE_MS: u64 = 600_000;

/// A *run* lasts from a start of a tracker until it exits, and its stored sequence numbers reveal
/// duplicate samples. A run is deleted after this long without a sample. Until then duplicates can
/// come from the stream, which keeps messages for a day by default, and from a tracker's buffer.
const RUN_RETENTION: Duration = Duration::from_secs(8 * 24 * 3_600);

/// The progress of a sweep through the tables.
#[derive(Debug, Clone, Default)]
pub(super) struct Sweep {
    stage: Stage,
}

#[derive(Debug, Clone, Copy)]
enum Stage {
    /// Deletes the blocks of the tier with this index.
    Blocks(usize),
    /// Deletes expired lists of processes, for the hosts whose id is above this one.
    Processes(i64),
    /// Deletes expired uptime spans, for the hosts whose id is above this one.
    Spans(i64),
    /// Deletes the raw samples that were kept for alerts that no longer exist, from this hour and
    /// host id on.
    AlertMinutes((u64, i64)),
    /// Deletes old tracker runs whose id is above this one.
    Runs(i64),
    /// Deletes series without values, continuing after this one.
    Series(SeriesId),
    /// Deletes hosts without data, if their id is above this one.
    Hosts(i64),
    /// Deletes unused resources whose id is above this one.
    Resources(i64),
    /// Waits until this time.
    Paused(u64),
}

impl Default for Stage {
    fn default() -> Self {
        Self::Blocks(0)
    }
}

/// The ids of deleted rows that the recorder may have cached.
#[derive(Debug, Default)]
pub(super) struct Deleted {
    pub(super) runs: Vec<i64>,
    pub(super) series: Vec<SeriesId>,
    pub(super) hosts: Vec<i64>,
}

impl Deleted {
    pub(super) const fn is_empty(&self) -> bool {
        self.runs.is_empty() && self.series.is_empty() && self.hosts.is_empty()
    }
}

impl Sweep {
    /// Deletes a few rows. When many pages are free, it returns some to the file system.
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        retention: &Retention,
        now_ms: u64,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<Deleted> {
        let mut deleted = Deleted::default();
        if self.is_paused(now_ms) {
            return Ok(deleted);
        }
        let paused = Stage::Paused(now_ms.saturating_add(PAUSE_MS));
        let transaction = begin_write(connection)?;
        let next = match self.stage {
            Stage::Blocks(index) => match Tier::ALL.get(index) {
                Some(tier) => {
                    let before_s = retention.oldest_s(*tier, now_ms);
                    let has_more =
                        blocks(&transaction, Partition::Tier(*tier), before_s, on_damage)?;
                    Stage::Blocks(if has_more { index } else { index + 1 })
                }
                None => Stage::Processes(i64::MIN),
            },
            Stage::Processes(after) => {
                let last =
                    processes(&transaction, after, retention.oldest_s(Tier::Minute, now_ms))?;
                last.map_or(Stage::Spans(i64::MIN), Stage::Processes)
            }
            Stage::Spans(after) => {
                let oldest_ms = now_ms.saturating_sub(UPTIME_KEPT_MS);
                let delete = |id| spans::delete_old(&transaction, id, oldest_ms);
                let last = walk(&transaction, "host", after, delete, &mut Vec::new())?;
                last.map_or(Stage::AlertMinutes((0, i64::MIN)), Stage::Spans)
            }
            Stage::AlertMinutes(from) => minutes_without_alert(&transaction, from)?,
            Stage::Runs(after) => runs(&transaction, after, now_ms, &mut deleted.runs)?,
            // Rows of an older file format may be the only references to a host or a resource, so
            // wait until they are migrated.
            Stage::Series(_) if legacy::exist(&transaction)? => paused,
            Stage::Series(after) => {
                series(&transaction, after, retention.oldest_of_all_s(now_ms), &mut deleted.series)?
            }
            Stage::Hosts(after) => hosts(&transaction, after, &mut deleted.hosts)?,
            Stage::Resources(after) => {
                resources(&transaction, after)?.map_or(paused, Stage::Resources)
            }
            Stage::Paused(_) => Stage::default(),
        };
        transaction.commit()?;
        self.stage = next;
        // Do not fail here, because the recorder must learn what was deleted. The next step tries
        // again.
        if let Err(error) = return_spare_pages(connection) {
            on_damage(&error);
        }
        Ok(deleted)
    }

    /// If a step failed because of damage, moves on to the next tier, or else ends this sweep.
    /// Repeating the step forever would keep the undamaged data from expiring.
    pub(super) fn skip_damage(&mut self, error: &rusqlite::Error, now_ms: u64) {
        if is_damage(error) {
            self.stage = match self.stage {
                Stage::Blocks(index) => Stage::Blocks(index + 1),
                _ => Stage::Paused(now_ms.saturating_add(PAUSE_MS)),
            };
        }
    }

    /// Whether it is pausing between two sweeps.
    pub(super) const fn is_paused(&self, now_ms: u64) -> bool {
        matches!(self.stage, Stage::Paused(until_ms) if now_ms < until_ms)
    }
}

/// Deletes all expired blocks, lists of processes and spans. Hosts, runs and resources are not
/// deleted, so this is safe even while uncommitted samples refer to their ids.
pub(super) fn delete_old_values(
    connection: &mut Connection,
    retention: &Retention,
    now_ms: u64,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<()> {
    let mut sweep = Sweep::default();
    while let Stage::Blocks(_) | Stage::Processes(_) | Stage::Spans(_) = sweep.stage {
        sweep.step(connection, retention, now_ms, on_damage)?;
    }
    Ok(())
}

/// Deletes a few of the blocks that end before `before_s`. Returns whether there may be more.
pub(super) fn blocks(
    transaction: &Transaction<'_>,
    partition: Partition,
    before_s: u64,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<bool> {
    let mut left = MAX_ROWS;
    while left > 0 {
        let oldest = partition.next(transaction, (0, i64::MIN))?;
        let is_old = |(start_s, _): &(u64, i64)| start_s + partition.tier().span_s() <= before_s;
        let Some(oldest) = oldest.filter(is_old) else { return Ok(false) };
        let count = match partition {
            Partition::Tier(Tier::Raw) => {
                alert_minutes::expire(transaction, oldest, left, on_damage)?
            }
            _ => partition.delete(transaction, oldest, left, |_| Ok(()))?,
        };
        left -= count.max(1);
    }
    Ok(true)
}

/// Deletes the lists of processes before `before_s` for the next few hosts. Returns the id of the
/// last host that it visited, or `None` at the end of the table.
pub(super) fn processes(
    transaction: &Transaction<'_>,
    after: i64,
    before_s: u64,
) -> rusqlite::Result<Option<i64>> {
    let mut delete =
        transaction.prepare_cached("DELETE FROM processes WHERE host_id = ?1 AND bucket_s < ?2")?;
    // The ids that `walk` collects are discarded, because the hosts themselves are not deleted.
    walk(transaction, "host", after, |id| delete.execute((id, before_s)), &mut Vec::new())
}

/// Visits the next few hours that have raw samples from around the start of an alert, and deletes
/// the samples whose alerts are no longer stored.
fn minutes_without_alert(
    transaction: &Transaction<'_>,
    mut from: (u64, i64),
) -> rusqlite::Result<Stage> {
    let mut left = MAX_ROWS;
    for _ in 0..MAX_VISITS {
        let Some(found) = Partition::AlertMinutes.next(transaction, from)? else {
            return Ok(Stage::Runs(i64::MIN));
        };
        if !alert_minutes::has_alert(transaction, found)? {
            left -= Partition::AlertMinutes.delete(transaction, found, left, |_| Ok(()))?;
        }
        if left == 0 {
            break;
        }
        from = (found.0, found.1 + 1);
    }
    Ok(Stage::AlertMinutes(from))
}

/// Visits the next few runs, and deletes those that have had no sample for a long time.
fn runs(
    transaction: &Transaction<'_>,
    after: i64,
    now_ms: u64,
    deleted: &mut Vec<i64>,
) -> rusqlite::Result<Stage> {
    let keep_from_ms = now_ms.saturating_sub(RUN_RETENTION.as_secs() * 1_000);
    let mut delete =
        transaction.prepare_cached("DELETE FROM run WHERE id = ?1 AND seen_ms < ?2")?;
    let mut delete_ranges = transaction.prepare_cached("DELETE FROM taken WHERE run_id = ?1")?;
    let delete = |id| match delete.execute((id, keep_from_ms))? {
        0 => Ok(0),
        run => Ok(run + delete_ranges.execute([id])?),
    };
    let last = walk(transaction, "run", after, delete, deleted)?;
    Ok(last.map_or(Stage::Series((i64::MIN, i64::MIN)), Stage::Runs))
}

/// Visits the next few series without a value since `before_s`, and deletes those that have no
/// values left.
fn series(
    transaction: &Transaction<'_>,
    after: SeriesId,
    before_s: u64,
    deleted: &mut Vec<SeriesId>,
) -> rusqlite::Result<Stage> {
    let old: Vec<(i64, i64, u64)> = transaction
        .prepare_cached(
            "SELECT host_id, resource_id, hour_s FROM host_series AS series
             WHERE (host_id, resource_id) > (?1, ?2) AND hour_s < ?3 AND NOT EXISTS (
                 SELECT 1 FROM fresh WHERE host_id = series.host_id AND hour_s <= series.hour_s)
             ORDER BY host_id, resource_id LIMIT ?4",
        )?
        .query_map((after.0, after.1, before_s, MAX_SERIES_VISITS), |row| row.try_into())?
        .collect::<Result<_, _>>()?;
    let mut next = Stage::Hosts(i64::MIN);
    'series: for (host_id, resource_id, hour_s) in old {
        let series = (host_id, resource_id);
        next = Stage::Series(series);
        for partition in Partition::ALL {
            if partition.has(transaction, series, hour_s)? {
                continue 'series;
            }
        }
        for table in ["host_series", "series"] {
            let delete = format!("DELETE FROM {table} WHERE host_id = ?1 AND resource_id = ?2");
            transaction.prepare_cached(&delete)?.execute(series)?;
        }
        deleted.push(series);
    }
    Ok(next)
}

/// Visits the next few hosts, and deletes those that have no data.
fn hosts(
    transaction: &Transaction<'_>,
    after: i64,
    deleted: &mut Vec<i64>,
) -> rusqlite::Result<Stage> {
    let mut delete = transaction.prepare_cached(
        "DELETE FROM host WHERE id = ?1
            AND NOT EXISTS (SELECT 1 FROM host_series WHERE host_id = ?1)
            AND NOT EXISTS (SELECT 1 FROM run WHERE host_id = ?1)
            AND NOT EXISTS (SELECT 1 FROM host_span WHERE host_id = ?1)
            AND NOT EXISTS (SELECT 1 FROM check_span WHERE host_id = ?1 AND name > '')",
    )?;
    let delete_from =
        |table, id| transaction.execute(&format!("DELETE FROM {table} WHERE host_id = ?1"), [id]);
    let delete = |id| match delete.execute([id])? {
        0 => Ok(0),
        host => HOST_TABLES.iter().try_fold(host, |rows, table| Ok(rows + delete_from(table, id)?)),
    };
    let last = walk(transaction, "host", after, delete, deleted)?;
    Ok(last.map_or(Stage::Resources(i64::MIN), Stage::Hosts))
}

/// Visits the next few resources, and deletes those that no host has.
fn resources(transaction: &Transaction<'_>, after: i64) -> rusqlite::Result<Option<i64>> {
    let mut delete = transaction.prepare_cached(
        "DELETE FROM resource WHERE id = ?1
            AND NOT EXISTS (SELECT 1 FROM host_series WHERE resource_id = ?1)",
    )?;
    walk(transaction, "resource", after, |id| delete.execute([id]), &mut Vec::new())
}

/// Calls `delete` with the id of each of the next few rows of `table`. `delete` must spare rows in
/// use, and return how many rows it deleted. The ids for which it deleted rows are added to
/// `deleted`. Returns the last id, or `None` at the end of the table.
fn walk(
    transaction: &Transaction<'_>,
    table: &str,
    mut after: i64,
    mut delete: impl FnMut(i64) -> rusqlite::Result<usize>,
    deleted: &mut Vec<i64>,
) -> rusqlite::Result<Option<i64>> {
    let mut next = transaction
        .prepare_cached(&format!("SELECT id FROM {table} WHERE id > ?1 ORDER BY id LIMIT 1"))?;
    let mut rows = 0;
    for _ in 0..MAX_VISITS {
        let Some(id) = next.query_row([after], |row| row.get(0)).optional()? else {
            return Ok(None);
        };
        after = id;
        let count = delete(id)?;
        if count > 0 {
            deleted.push(id);
        }
        rows += count;
        if rows >= MAX_ROWS {
            break;
        }
    }
    Ok(Some(after))
}
