//! Moves fresh samples into the blocks of all tiers, one host and hour at a time.
//!
//! Compressing has a high price for each block and a low one for each value. So an hour is packed once,
//! when it is over; late samples of it are merged in later.

use std::collections::BTreeMap;

use resources_store::begin_write;
use rusqlite::{Connection, OptionalExtension as _};

use super::decimal::Decimal;
use super::encoding::{OnDamage, unless_damaged};
use super::fresh;
use super::packed::Shelf;
use super::rollup::{Rollup, roll_up};
use super::tier::{HOUR_S, Tier};

/// How long after its end an hour waits for samples that are on their way.
const GRACE_S: u64 = 60;

/// How long late samples are collected before their blocks are written again, and how long an hour
/// waits after it failed.
pub(super) const COLLECT_MS: u64 = 600_000;

/// An hour of one host does not wait with more bytes than these: every chart of it reads them all.
const MAX_WAITING_BYTES: usize = 2 << 20;

/// A transaction takes no further row once it has this many values or series.
const MAX_VALUES: usize = 1_000_000;
const MAX_SERIES: usize = 5_000;

/// Knows which hours have fresh samples.
#[derive(Debug, Default)]
pub(super) struct Packer {
    /// By hour and host.
    waiting: BTreeMap<(u64, i64), Waiting>,
    /// Whether that includes the rows that others wrote.
    has_looked: bool,
}

#[derive(Debug, Default)]
struct Waiting {
    /// When its first row was written; 0 if that is unknown.
    since_ms: u64,
    bytes: usize,
}

impl Packer {
    /// Notes a row that was written.
    pub(super) fn note(&mut self, hour_s: u64, host_id: i64, bytes: usize, now_ms: u64) {
        let new = Waiting { since_ms: now_ms, bytes: 0 };
        self.waiting.entry((hour_s, host_id)).or_insert(new).bytes += bytes;
    }

    /// Notes that rows have changed their host.
    pub(super) const fn look_again(&mut self) {
        self.has_looked = false;
    }

    /// Packs one hour of one host that is over at `now_ms`, and has waited for `collect_ms`. Says
    /// whether there was one.
    pub(super) fn step(
        &mut self,
        connection: &mut Connection,
        (now_ms, collect_ms): (u64, u64),
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<bool> {
        if !self.has_looked {
            unless_damaged(self.look(connection), on_damage)?;
            self.has_looked = true;
        }
        let due = self.waiting.iter_mut().find(|((hour_s, _), waiting)| {
            let is_over = hour_s + HOUR_S + GRACE_S <= now_ms / 1_000;
            (is_over && waiting.since_ms.abs_diff(now_ms) >= collect_ms)
                || waiting.bytes > MAX_WAITING_BYTES
        });
        let Some((&(hour_s, host_id), waiting)) = due else { return Ok(false) };
        let packed = pack(connection, hour_s, host_id, on_damage);
        // One that keeps failing does not hold up the others.
        if packed.inspect_err(|_| *waiting = Waiting { since_ms: now_ms, bytes: 0 })? {
            self.waiting.remove(&(hour_s, host_id));
        }
        Ok(true)
    }

    fn look(&mut self, connection: &Connection) -> rusqlite::Result<()> {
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

/// Says whether the whole hour is packed.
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
            let decoded = fresh::decode_row(row, |one| {
                values += 1;
                series.entry(one.resource_id).or_default().push((one.time_ms, one.value));
            });
            unless_damaged(decoded, on_damage)?;
        }
    }
    // First, so that the blocks get their pages.
    for row in taken {
        transaction.prepare_cached("DELETE FROM fresh WHERE rowid = ?1")?.execute([row])?;
    }
    let mut buckets = Vec::new();
    for (resource_id, values) in series {
        buckets.clear();
        buckets.extend(values.into_iter().map(|(time_ms, value)| (time_ms, Rollup::of(value))));
        for tier in Tier::ALL {
            roll_up(&mut buckets, tier);
            Shelf::Of(tier).merge(&transaction, (host_id, resource_id), &buckets, on_damage)?;
        }
    }
    transaction.commit()?;
    Ok(is_whole)
}
