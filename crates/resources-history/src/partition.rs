//! Reads, merges and deletes the rows of the table `block`, which is divided into one partition for
//! each tier and one for the raw samples from around the starts of alerts.
//!
//! A block holds the compressed values of one series in a fixed span of time. Each value in it is a
//! *bucket*: the minimum, maximum, total and count of the samples in one step of the tier, such as
//! a minute.

use std::ops::ControlFlow;

use rusqlite::{Connection, OptionalExtension as _};

use super::block::{self, Block};
use super::encoding::{OnDamage, unless_damaged};
use super::rollup::{Bucket, Steps, roll_up};
use super::tier::Tier;

/// The ids of a host and of a resource.
pub(super) type SeriesId = (i64, i64);

/// The ids of the resources to read, in ascending order, each with its index in the caller's list.
pub(super) type Wanted = [(i64, usize)];

/// The start time and host id of the first block in the partition `?1` whose start time and host id
/// are at least (`?2`, `?3`).
pub(super) const NEXT_START: &str = "SELECT start_s, host_id FROM block \
     WHERE width_s = ?1 AND (start_s, host_id) >= (?2, ?3) ORDER BY start_s, host_id LIMIT 1";

/// The lowest resource id above `?4` that has a block in the partition `?1` with the start time
/// `?2` and the host `?3`.
pub(super) const NEXT_RESOURCE: &str = "SELECT resource_id FROM block \
     WHERE width_s = ?1 AND start_s = ?2 AND host_id = ?3 AND resource_id > ?4 \
     ORDER BY resource_id LIMIT 1";

/// The block in the partition `?1` with the start time `?2`, the host `?3` and the resource `?4`.
pub(super) const BLOCK: &str = "SELECT data FROM block \
     WHERE width_s = ?1 AND start_s = ?2 AND host_id = ?3 AND resource_id = ?4";

/// A set of blocks that are read and expire together.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Partition {
    Tier(Tier),
    /// Raw samples from around the starts of alerts, which the raw tier no longer has.
    AlertMinutes,
}

impl Partition {
    /// All partitions, in the order in which they are evicted.
    pub(super) const ALL: [Self; 5] = [
        Self::Tier(Tier::Raw),
        Self::Tier(Tier::TenSeconds),
        Self::Tier(Tier::Minute),
        Self::AlertMinutes,
        Self::Tier(Tier::Hour),
    ];

    pub(super) const fn tier(self) -> Tier {
        match self {
            Self::Tier(tier) => tier,
            Self::AlertMinutes => Tier::Raw,
        }
    }

    /// The partition's value in the column `width_s`.
    pub(super) const fn key(self) -> i64 {
        match self {
            Self::Tier(tier) => (tier.width_ms() / 1_000).cast_signed(),
            Self::AlertMinutes => -1,
        }
    }

    /// The partition's content, as messages name it.
    pub(super) const fn describe(self) -> &'static str {
        match self {
            Self::Tier(tier) => tier.describe(),
            Self::AlertMinutes => "samples around alerts",
        }
    }

    /// Start of the block that holds `time_ms`.
    pub(super) const fn start_s(self, time_ms: u64) -> u64 {
        time_ms / 1_000 - time_ms / 1_000 % self.tier().span_s()
    }

    /// The start time and host id of the first block at or after the given start time and host id.
    pub(super) fn next(
        self,
        connection: &Connection,
        (start_s, host_id): (u64, i64),
    ) -> rusqlite::Result<Option<(u64, i64)>> {
        let mut next = connection.prepare_cached(NEXT_START)?;
        next.query_row((self.key(), start_s, host_id), |row| row.try_into()).optional()
    }

    /// The start time of the first block that starts at or after `from_s`.
    pub(super) fn next_start_s(
        self,
        connection: &Connection,
        from_s: u64,
    ) -> rusqlite::Result<Option<u64>> {
        Ok(self.next(connection, (from_s, i64::MIN))?.map(|(start_s, _)| start_s))
    }

    /// The buckets of one block; none when it is missing or damaged.
    pub(super) fn get(
        self,
        connection: &Connection,
        start_s: u64,
        series: SeriesId,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<Vec<Bucket>> {
        let block = self.block(connection, start_s, series, on_damage)?;
        Ok(block.map(|block| block.buckets()).unwrap_or_default())
    }

    fn block(
        self,
        connection: &Connection,
        start_s: u64,
        (host_id, resource_id): SeriesId,
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<Option<Block>> {
        let found = connection.prepare_cached(BLOCK)?.query_row(
            (self.key(), start_s, host_id, resource_id),
            |row| {
                let bytes = row.get_ref(0)?.as_blob().unwrap_or_default();
                Ok(Block::decode(self.tier(), start_s, bytes)?)
            },
        );
        Ok(unless_damaged(found.optional(), on_damage)?.flatten())
    }

    /// Calls `each` with the buckets of some series of a host in `steps`, as [`Block::merged`] gives
    /// them, and with the index of their series.
    pub(super) fn read(
        self,
        connection: &Connection,
        (host_id, wanted): (i64, &Wanted),
        steps: &Steps,
        on_damage: OnDamage<'_>,
        mut each: impl FnMut(usize, Bucket) -> ControlFlow<()>,
    ) -> rusqlite::Result<()> {
        let mut from_s = self.start_s(steps.range_ms.start);
        while let Some(start_s) = self.next_start_s(connection, from_s)?
            && start_s.saturating_mul(1_000) < steps.range_ms.end
        {
            let mut rest = wanted;
            while let Some(&(id, index)) = rest.split_off_first() {
                if let Some(block) = self.block(connection, start_s, (host_id, id), on_damage)? {
                    if block.merged(steps).try_for_each(|bucket| each(index, bucket)).is_break() {
                        return Ok(());
                    }
                } else if !rest.is_empty() {
                    // Short-lived containers have a block in few spans, so skip all that lack one.
                    let key = (self.key(), start_s, host_id, id);
                    let mut next = connection.prepare_cached(NEXT_RESOURCE)?;
                    let next = next.query_row(key, |row| row.get(0)).optional();
                    if let Some(next) = unless_damaged(next, on_damage)? {
                        rest = &rest[rest.partition_point(|it| it.0 < next.unwrap_or(i64::MAX))..];
                    }
                }
            }
            from_s = start_s + 1;
        }
        Ok(())
    }

    /// Whether the partition has a block of a series that starts no later than `until_s`.
    pub(super) fn has(
        self,
        connection: &Connection,
        (host_id, resource_id): SeriesId,
        until_s: u64,
    ) -> rusqlite::Result<bool> {
        let mut find = connection.prepare_cached(BLOCK)?;
        let mut from_s = 0;
        while let Some(start_s) = self.next_start_s(connection, from_s)?
            && start_s <= until_s
        {
            if find.exists((self.key(), start_s, host_id, resource_id))? {
                return Ok(true);
            }
            from_s = start_s + 1;
        }
        Ok(false)
    }

    /// Merges sorted buckets of the partition's tier into the blocks of a series. A damaged block
    /// is replaced.
    pub(super) fn merge(
        self,
        connection: &Connection,
        series @ (host_id, resource_id): SeriesId,
        mut buckets: &[Bucket],
        on_damage: OnDamage<'_>,
    ) -> rusqlite::Result<()> {
        let mut put =
            connection.prepare_cached("REPLACE INTO block VALUES (?1, ?2, ?3, ?4, ?5)")?;
        while let Some((first_ms, _)) = buckets.first() {
            let start_s = self.start_s(*first_ms);
            let count = buckets.partition_point(|(time_ms, _)| self.start_s(*time_ms) == start_s);
            let new = &buckets[..count];
            buckets = &buckets[count..];
            let mut all = self.get(connection, start_s, series, on_damage)?;
            if !all.is_empty() {
                all.extend_from_slice(new);
                roll_up(&mut all, self.tier());
            }
            let data = block::encode(self.tier(), start_s, if all.is_empty() { new } else { &all });
            put.execute((self.key(), start_s, host_id, resource_id, data))?;
        }
        Ok(())
    }

    /// Deletes up to `limit` blocks with the given start and host, and first calls `before` with
    /// the resource id of each. Returns how many it deleted.
    pub(super) fn delete(
        self,
        connection: &Connection,
        (start_s, host_id): (u64, i64),
        limit: usize,
        mut before: impl FnMut(i64) -> rusqlite::Result<()>,
    ) -> rusqlite::Result<usize> {
        let blocks: Vec<(i64, i64)> = connection
            .prepare_cached(
                "SELECT rowid, resource_id FROM block
                 WHERE width_s = ?1 AND start_s = ?2 AND host_id = ?3 LIMIT ?4",
            )?
            .query_map((self.key(), start_s, host_id, limit), |row| row.try_into())?
            .collect::<Result<_, _>>()?;
        let mut delete = connection.prepare_cached("DELETE FROM block WHERE rowid = ?1")?;
        for (row, resource_id) in &blocks {
            before(*resource_id)?;
            delete.execute([row])?;
        }
        Ok(blocks.len())
    }
}
