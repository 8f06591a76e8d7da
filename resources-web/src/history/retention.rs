//! Deletes old rows, a few at a time, in repeated walks through all tables.

use std::time::Duration;

use resources_store::{begin_write, is_damage};
use rusqlite::{Connection, OptionalExtension as _, Transaction};

use super::database::TABLES_OF_HOST;
use super::tier::{Retention, Tier};

/// Most rows a step deletes.
const MAX_ROWS: usize = 2_000;

/// Most series, runs or hosts a step looks at.
const MAX_LOOKS: usize = 500;

/// Most resources a step looks at: for each it may look at every host.
const MAX_RESOURCE_LOOKS: usize = 4;

/// Most pages that a step returns to the system.
const MAX_FREED_PAGES: u32 = 256;

/// Free pages that stay for new rows, at least.
const MIN_FREE_PAGES: u64 = 1_024;

/// Pause between two walks. Rows stay longer than configured by this and the time of a walk, at
/// most.
const PAUSE: Duration = Duration::from_secs(600);

/// A run without a sample for this long is deleted: the stream keeps messages for a day by default,
/// and a tracker its backlog for as long as its buffer lasts.
const RUN_RETENTION: Duration = Duration::from_secs(8 * 24 * 3_600);

/// Where the walk is.
#[derive(Debug, Clone, Default)]
pub(super) struct Sweep {
    stage: Stage,
}

#[derive(Debug, Clone, Copy)]
enum Stage {
    /// After this series of this tier.
    Series(usize, (i64, i64)),
    /// After the lists of processes of this host.
    Processes(i64),
    /// After this run.
    Runs(i64),
    /// After this host.
    Hosts(i64),
    /// After this resource.
    Resources(i64),
    /// Until this time.
    Paused(u64),
}

impl Default for Stage {
    fn default() -> Self {
        Self::Series(0, BEFORE_ALL)
    }
}

/// Comes before every series.
const BEFORE_ALL: (i64, i64) = (i64::MIN, i64::MIN);

/// Ids of deleted rows that the recorder has in memory.
#[derive(Debug, Default)]
pub(super) struct Deleted {
    pub(super) runs: Vec<i64>,
    pub(super) hosts: Vec<i64>,
    pub(super) resources: Vec<i64>,
}

impl Deleted {
    pub(super) const fn is_empty(&self) -> bool {
        self.runs.is_empty() && self.hosts.is_empty() && self.resources.is_empty()
    }
}

impl Sweep {
    /// Deletes a few rows, and returns the pages they leave when there are many.
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        retention: &Retention,
        now_ms: u64,
    ) -> rusqlite::Result<Deleted> {
        let mut deleted = Deleted::default();
        if self.is_paused(now_ms) {
            return Ok(deleted);
        }
        let transaction = begin_write(connection)?;
        let next = match self.stage {
            Stage::Series(tier, after) => series(&transaction, tier, after, retention, now_ms)?,
            Stage::Processes(after) => processes(&transaction, after, retention, now_ms)?,
            Stage::Runs(after) => runs(&transaction, after, now_ms, &mut deleted.runs)?,
            Stage::Hosts(after) => hosts(&transaction, after, &mut deleted.hosts)?,
            Stage::Resources(after) => {
                resources(&transaction, after, now_ms, &mut deleted.resources)?
            }
            Stage::Paused(_) => Stage::default(),
        };
        transaction.commit()?;
        self.stage = next;
        free_pages(connection)?;
        Ok(deleted)
    }

    /// Skips the table in which a step failed with `error`, if that is damaged: others still grow.
    pub(super) fn skip_damage(&mut self, error: &rusqlite::Error, now_ms: u64) {
        if is_damage(error) {
            self.stage = match self.stage {
                Stage::Series(tier, _) => Stage::Series(tier + 1, BEFORE_ALL),
                _ => Stage::Paused(now_ms.saturating_add(PAUSE.as_secs() * 1_000)),
            };
        }
    }

    /// Whether it pauses between two walks.
    pub(super) const fn is_paused(&self, now_ms: u64) -> bool {
        matches!(self.stage, Stage::Paused(until_ms) if now_ms < until_ms)
    }
}

/// Deletes the old rows of all series, and the old lists of processes. Hosts, runs and resources
/// stay, so a batch may be open.
pub(super) fn delete_old_rows(
    connection: &mut Connection,
    retention: &Retention,
    now_ms: u64,
) -> rusqlite::Result<()> {
    let mut stage = Stage::default();
    while let Stage::Series(..) | Stage::Processes(_) = stage {
        let transaction = begin_write(connection)?;
        stage = match stage {
            Stage::Series(tier, after) => series(&transaction, tier, after, retention, now_ms)?,
            Stage::Processes(after) => processes(&transaction, after, retention, now_ms)?,
            other => other,
        };
        transaction.commit()?;
    }
    Ok(())
}

/// A walk that deletes the rows of one tier before a time, to make room.
#[derive(Debug, Clone, Copy)]
pub(super) struct Cut {
    pub(super) tier: Tier,
    pub(super) before_s: u64,
    stage: Stage,
}

impl Cut {
    pub(super) const fn new(tier: Tier, before_s: u64) -> Self {
        Self { tier, before_s, stage: Stage::Series(tier as usize, BEFORE_ALL) }
    }

    /// Deletes a few rows, and returns the rest of the walk. Lists of processes go with the minutes.
    pub(super) fn step(self, transaction: &Transaction<'_>) -> rusqlite::Result<Option<Self>> {
        let none =
            Retention { ten_seconds: Duration::ZERO, minute: Duration::ZERO, hour: Duration::ZERO };
        let before_ms = self.before_s * 1_000;
        let next = match self.stage {
            Stage::Series(tier, after) => series(transaction, tier, after, &none, before_ms)?,
            Stage::Processes(after) => processes(transaction, after, &none, before_ms)?,
            other => other,
        };
        let stage = match next {
            Stage::Series(tier, _) if tier == self.tier as usize => next,
            Stage::Series(..) if self.tier == Tier::Minute => Stage::Processes(i64::MIN),
            Stage::Processes(_) => next,
            _ => return Ok(None),
        };
        Ok(Some(Self { stage, ..self }))
    }
}

/// Start of the oldest bucket of `tier`, of any series.
pub(super) fn oldest_s(connection: &Connection, tier: Tier) -> rusqlite::Result<Option<u64>> {
    let mut next = connection.prepare_cached(&next_series(tier))?;
    let (mut after, mut oldest_s) = (BEFORE_ALL, None);
    while let Some((host_id, resource_id, bucket_s)) =
        next.query_row(after, |row| row.try_into()).optional()?
    {
        after = (host_id, resource_id);
        oldest_s = Some(oldest_s.map_or(bucket_s, |oldest_s: u64| oldest_s.min(bucket_s)));
    }
    Ok(oldest_s)
}

/// Finds the next series and its oldest bucket, by primary key.
fn next_series(tier: Tier) -> String {
    format!(
        "SELECT host_id, resource_id, bucket_s FROM {}
         WHERE (host_id, resource_id) > (?1, ?2)
         ORDER BY host_id, resource_id, bucket_s LIMIT 1",
        tier.table()
    )
}

/// Deletes the old rows of the next few series of a tier.
fn series(
    transaction: &Transaction<'_>,
    tier_index: usize,
    mut after: (i64, i64),
    retention: &Retention,
    now_ms: u64,
) -> rusqlite::Result<Stage> {
    let Some(tier) = Tier::ALL.get(tier_index).copied() else {
        return Ok(Stage::Processes(i64::MIN));
    };
    let table = tier.table();
    let mut next = transaction.prepare_cached(&next_series(tier))?;
    let mut delete = transaction.prepare_cached(&format!(
        "DELETE FROM {table} WHERE host_id = ?1 AND resource_id = ?2 AND bucket_s < ?3"
    ))?;
    let keep_from_s = retention.oldest_s(tier, now_ms);
    let mut rows_left = MAX_ROWS;
    for _ in 0..MAX_LOOKS {
        let found: Option<(i64, i64, u64)> =
            next.query_row(after, |row| row.try_into()).optional()?;
        let Some((host_id, resource_id, oldest_s)) = found else {
            return Ok(Stage::Series(tier_index + 1, BEFORE_ALL));
        };
        if oldest_s >= keep_from_s {
            after = (host_id, resource_id);
            continue;
        }
        // Up to here there are at most `rows_left` buckets.
        let reach_s = oldest_s + rows_left as u64 * tier.width_s();
        let deleted = delete.execute((host_id, resource_id, keep_from_s.min(reach_s)))?;
        if reach_s < keep_from_s {
            // The next step deletes the rest of this series.
            return Ok(Stage::Series(tier_index, after));
        }
        after = (host_id, resource_id);
        rows_left = rows_left.saturating_sub(deleted);
        if rows_left == 0 {
            break;
        }
    }
    Ok(Stage::Series(tier_index, after))
}

/// Deletes the old lists of processes of the next few hosts.
fn processes(
    transaction: &Transaction<'_>,
    after: i64,
    retention: &Retention,
    now_ms: u64,
) -> rusqlite::Result<Stage> {
    let keep_from_s = retention.oldest_s(Tier::Minute, now_ms);
    let mut delete =
        transaction.prepare_cached("DELETE FROM processes WHERE host_id = ?1 AND bucket_s < ?2")?;
    let delete = |id| delete.execute((id, keep_from_s));
    // The hosts themselves stay.
    let last = walk(transaction, "host", MAX_LOOKS, after, delete, &mut Vec::new())?;
    Ok(last.map_or(Stage::Runs(i64::MIN), Stage::Processes))
}

/// Deletes those of the next few runs that had no sample for long.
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
    let last = walk(transaction, "run", MAX_LOOKS, after, delete, deleted)?;
    Ok(last.map_or(Stage::Hosts(i64::MIN), Stage::Runs))
}

/// Deletes those of the next few hosts that have no data.
fn hosts(
    transaction: &Transaction<'_>,
    after: i64,
    deleted: &mut Vec<i64>,
) -> rusqlite::Result<Stage> {
    let mut delete = transaction.prepare_cached(
        "DELETE FROM host WHERE id = ?1
            AND NOT EXISTS (SELECT 1 FROM rollup_1h WHERE host_id = ?1)
            AND NOT EXISTS (SELECT 1 FROM rollup_1m WHERE host_id = ?1)
            AND NOT EXISTS (SELECT 1 FROM rollup_10s WHERE host_id = ?1)
            AND NOT EXISTS (SELECT 1 FROM run WHERE host_id = ?1)",
    )?;
    let delete_from =
        |table, id| transaction.execute(&format!("DELETE FROM {table} WHERE host_id = ?1"), [id]);
    let delete = |id| match delete.execute([id])? {
        0 => Ok(0),
        host => {
            TABLES_OF_HOST.iter().try_fold(host, |rows, table| Ok(rows + delete_from(table, id)?))
        }
    };
    let last = walk(transaction, "host", MAX_LOOKS, after, delete, deleted)?;
    Ok(last.map_or(Stage::Resources(i64::MIN), Stage::Hosts))
}

/// Deletes those of the next few resources that no host has.
fn resources(
    transaction: &Transaction<'_>,
    after: i64,
    now_ms: u64,
    deleted: &mut Vec<i64>,
) -> rusqlite::Result<Stage> {
    // Host by host, so that the primary key leads to each row.
    let mut delete = transaction.prepare_cached(
        "DELETE FROM resource WHERE id = ?1 AND NOT EXISTS (
            SELECT 1 FROM host WHERE
                EXISTS (SELECT 1 FROM rollup_1h WHERE host_id = host.id AND resource_id = ?1)
                OR EXISTS (SELECT 1 FROM rollup_1m WHERE host_id = host.id AND resource_id = ?1)
                OR EXISTS (SELECT 1 FROM rollup_10s WHERE host_id = host.id AND resource_id = ?1)
        )",
    )?;
    // Its id will be given to another name.
    let mut delete_units = transaction.prepare_cached(
        "DELETE FROM series WHERE host_id IN (SELECT id FROM host) AND resource_id = ?1",
    )?;
    let delete = |id| match delete.execute([id])? {
        0 => Ok(0),
        resource => Ok(resource + delete_units.execute([id])?),
    };
    let last = walk(transaction, "resource", MAX_RESOURCE_LOOKS, after, delete, deleted)?;
    let pause_ms = u64::try_from(PAUSE.as_millis()).unwrap_or(u64::MAX);
    Ok(last.map_or(Stage::Paused(now_ms.saturating_add(pause_ms)), Stage::Resources))
}

/// Calls `delete`, which spares rows in use and returns how many it deleted, with the id of each of
/// the next `looks` rows of `table`. Returns the last id, or `None` at the end of the table.
fn walk(
    transaction: &Transaction<'_>,
    table: &str,
    looks: usize,
    mut after: i64,
    mut delete: impl FnMut(i64) -> rusqlite::Result<usize>,
    deleted: &mut Vec<i64>,
) -> rusqlite::Result<Option<i64>> {
    let mut next = transaction
        .prepare_cached(&format!("SELECT id FROM {table} WHERE id > ?1 ORDER BY id LIMIT 1"))?;
    let mut rows = 0;
    for _ in 0..looks {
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

/// Returns some free pages to the system, when there are far more than new rows will need.
fn free_pages(connection: &Connection) -> rusqlite::Result<()> {
    let count = |pragma| connection.pragma_query_value(None, pragma, |row| row.get::<_, u64>(0));
    let free = count("freelist_count")?;
    if free < MIN_FREE_PAGES {
        return Ok(());
    }
    if free < MIN_FREE_PAGES + count("page_count")? / 4 {
        return Ok(());
    }
    return_pages(connection).map(drop)
}

/// Returns a few free pages to the system, except those that stay for new rows. Says whether there
/// were any.
pub(super) fn return_pages(connection: &Connection) -> rusqlite::Result<bool> {
    let free: u64 = connection.pragma_query_value(None, "freelist_count", |row| row.get(0))?;
    let count = free.saturating_sub(MIN_FREE_PAGES).min(MAX_FREED_PAGES.into());
    if count > 0 {
        // It frees a page for each row that is read.
        let mut vacuum = connection.prepare(&format!("PRAGMA incremental_vacuum({count})"))?;
        let mut pages = vacuum.query([])?;
        while pages.next()?.is_some() {}
    }
    Ok(count > 0)
}
