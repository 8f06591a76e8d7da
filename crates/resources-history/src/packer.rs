//! Packs fresh samples into the compressed blocks of all tiers, one host and hour at a time. Fresh
//! samples are the uncompressed rows that each commit adds to the table `fresh`.
//!
//! Compressing a block has a high fixed cost, while each further value costs little. So an hour is
//! packed only once, when it is over. Samples that arrive even later are collected for a while, and
//! then merged into the existing blocks.

use std::collections::BTreeMap;

use resources_store::begin_write;
use rusqlite::{Connection, OptionalExtension as _};

use super::decimal::Decimal;
use super::encoding::{OnDamage, unless_damaged};
use super::fresh;
use super::partition::Partition;
use super::rollup::{Rollup, roll_up};
use super::tier::{HOUR_S, Tier};

/// An hour is packed no sooner than this long after its end, to include samples that are still in
/// transit.
const GRACE_S: u64 = 60;

/// How long late samples are collected before their blocks are rewritten. After packing an hour has
/// failed, the next attempt is delayed by the same time.
pub(super) const COLLECT_MS: u64 = 600_000;

/// A host's hour is packed before it is over once its fresh samples exceed this size, because every
/// chart of that hour has to read all of them.
const MAX_WAITING_BYTES: usize = 2 << 20;

/// One transaction stops reading rows once it has this many values or series. The remaining rows
/// are packed by the next step.
const MAX_VALUES: usize = 1_000_000;
const MAX_SERIES: usize = 5_000;

/// Tracks which hours have fresh samples, and packs them when they are due.
#[derive(Debug, Default)]
pub(super) struct Packer {
    /// The hours with fresh samples, by hour and host id.
    waiting: BTreeMap<(u64, i64), Waiting>,
    /// Whether the table `fresh` has been scanned for rows that were not registered with `add_row`,
    /// such as the rows that were written before a restart.
    has_scanned: bool,
}

#[derive(Debug, Default)]
struct Waiting {
    /// When the hour's first row was written; 0 if that is unknown.
    since_ms: u64,
    bytes: usize,
}

impl Packer {
    /// Registers a row of fresh samples that was written.
    pub(super) fn add_row(&mut self, hour_s: u64, host_id: i64, bytes: usize, now_ms: u64) {
        let new = Waiting { since_ms: now_ms, bytes: 0 };
        self.waiting.entry((hour_s, host_id)).or_insert(new).bytes += bytes;
    }

    /// Makes the next step scan the table `fresh` again. Call this after a host was renamed, which
    /// can give its rows another host id.
    pub(super) const fn rescan(&mut self) {
        self.has_scanned = false;
    }

    /// Packs one due hour of one host, and returns whether any hour was due. An hour is due if it
    /// is over at `now_ms` and its first row is at least `collect_ms` old, or if it exceeds
    /// [`MAX_WAITING_BYTES`].
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        (now_ms, collect_ms): (u64, u64),
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<bool> {
        if !self.has_scanned {
            unless_damaged(self.scan(connection), on_damage)?;
            self.has_scanned = true;
        }
        let due = self.waiting.iter_mut().find(|((hour_s, _), waiting)| {
            let is_over = hour_s + HOUR_S + GRACE_S <= now_ms / 1_000;
            (is_over && waiting.since_ms.abs_diff(now_ms) >= collect_ms)
                || waiting.bytes > MAX_WAITING_BYTES
        });
        let Some((&(hour_s, host_id), waiting)) = due else { return Ok(false) };
        let packed = pack(connection, hour_s, host_id, on_damage);
        // If packing failed, restart this hour's wait, so that it does not hold up the other hours.
        // If all of its rows were packed, forget the hour.
        if packed.inspect_err(|_| *waiting = Waiting { since_ms: now_ms, bytes: 0 })? {
            self.waiting.remove(&(hour_s, host_id));
        }
        Ok(true)
    }

    fn scan(&mut self, connection: &Connection) -> rusqlite::Result<()> {
        let mut next = connection.prepare(
            "SELECT host_id, hour_s FROM fresh WHERE (host_id, hour_s) >= (?1, ?2)
             ORDER BY host_id, hour_s LIMIT 1",
        )?;
        let mut from = (i64::MIN, 0);
        while let Some((host_id, hour_s)) =
            next.query_row(from, |row| <(i64, u64)>::try_from(row)).optional()?
        {
            self.waiting.entry((hour_s, host_id)).or_default();
            from = (host_id, hour_s + 1);
        }
        Ok(())
    }
}

/// Packs the fresh samples of one host and hour. Returns whether it packed all of them.
fn pack(
    connection: &mut Connection,
    hour_s: u64,
    host_id: i64,
    on_damage: OnDamage<'_>,
) -> rusqlite::Result<bool> {
    let transaction = begin_write(connection)?;
    let mut series: BTreeMap<i64, Vec<(u64, Decimal)>> = BTreeMap::new();
    let (mut taken, mut values, mut is_whole) = (Vec::<i64>::new(), 0, true);
    {
        let mut statement = transaction.prepare_cached(fresh::ROWS)?;
        let mut rows = statement.query((host_id, hour_s, hour_s))?;
        while let Some(row) = rows.next()? {
            is_whole = values < MAX_VALUES && series.len() < MAX_SERIES;
            if !is_whole {
                break;
            }
            taken.push(row.get(2)?);
            let decoded = fresh::decode_row(
                row,
                |_| true,
                |one| {
                    values += 1;
                    series.entry(one.resource_id).or_default().push((one.time_ms, one.value));
                },
            );
            unless_damaged(decoded, on_damage)?;
        }
    }
    // Delete the rows first, so that the blocks reuse their pages.
    for row in taken {
        transaction.prepare_cached("DELETE FROM fresh WHERE rowid = ?1")?.execute([row])?;
    }
    let mut buckets = Vec::new();
    for (resource_id, values) in series {
        // With one exponent, all that follows adds and compares plain integers.
        let exponent = Decimal::common_exponent(values.iter().map(|(_, value)| *value));
        let bucket =
            |(time_ms, value): (u64, Decimal)| (time_ms, Rollup::of(value.aligned_to(exponent)));
        buckets.clear();
        buckets.extend(values.into_iter().map(bucket));
        for tier in Tier::ALL {
            roll_up(&mut buckets, tier);
            Partition::Tier(tier).merge(
                &transaction,
                (host_id, resource_id),
                &buckets,
                on_damage,
            )?;
        }
    }
    transaction.commit()?;
    Ok(is_whole)
}
