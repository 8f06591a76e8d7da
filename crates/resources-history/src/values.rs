//! Reads the values of a host wherever they are stored. They are returned as *buckets*, each of
//! which summarises one metric (*resource*) for one step of a tier, such as a minute. Each value is
//! in exactly one of these places:
//!
//! - the open batch (`pending`), which is in memory and not committed yet;
//! - the fresh samples, which are committed but not yet packed;
//! - the compressed blocks of each tier;
//! - the legacy rows of an older file format.

use std::ops::{ControlFlow, Range};

use rusqlite::{Connection, Transaction};

use super::database::host_id;
use super::encoding::{OnDamage, unless_damaged};
use super::partition::{Partition, SeriesId};
use super::pending::{Hours, PendingSamples, last_written};
use super::rollup::{Bucket, Rollup, Steps, roll_up};
use super::tier::{Tier, hour_s};
use super::{catalog, fresh, legacy};

/// Everything that a read of values needs: a connection, the open batch, and a callback for damage.
#[derive(Clone, Copy)]
#[expect(missing_debug_implementations, reason = "it has a callback")]
pub struct View<'a> {
    pub connection: &'a Connection,
    pub(super) pending: Option<&'a PendingSamples>,
    pub(super) on_damage: OnDamage<'a>,
}

impl<'a> View<'a> {
    /// This view without the open batch.
    pub(super) const fn written(self) -> Self {
        Self { pending: None, ..self }
    }

    /// The values of a host at this moment; `None` when it is not in history.
    pub(super) fn of(self, host: &str) -> rusqlite::Result<Option<Values<'a>>> {
        // Copy the open batch before reading the database. The database then has all earlier
        // batches, and perhaps this one too. If the batch's number shows that it was committed
        // meanwhile, the copy is discarded.
        let copy = self.pending.and_then(|pending| {
            let batch = pending.read();
            Some((batch.number, batch.hosts.get(host)?.clone()))
        });
        let transaction = self.connection.unchecked_transaction()?;
        let written = last_written(&transaction)?;
        let pending = copy.filter(|(number, _)| *number > written).map(|(_, hours)| hours);
        let host_id = host_id(&transaction, host)?;
        Ok((host_id.is_some() || pending.is_some()).then(|| Values {
            transaction,
            host_id,
            pending: pending.unwrap_or_default(),
            on_damage: self.on_damage,
        }))
    }

    /// Iterates over the series of a host. `after` holds the host's id and a resource id, and the
    /// result is the host's next higher resource id.
    pub(super) fn next_resource(self, after: SeriesId) -> rusqlite::Result<Option<i64>> {
        // Read the legacy rows before the catalog. A series that is migrated between the two reads
        // is then seen twice, whereas in the other order it would be missed.
        let in_legacy =
            unless_damaged(legacy::next_resource(self.connection, after), self.on_damage)?;
        Ok(in_legacy.flatten().into_iter().chain(catalog::next(self.connection, after)?).min())
    }
}

/// A consistent snapshot of one host's values. The values of a damaged block are missing.
pub(super) struct Values<'a> {
    transaction: Transaction<'a>,
    /// `None` until the host's first batch is written.
    pub(super) host_id: Option<i64>,
    pending: Hours,
    on_damage: OnDamage<'a>,
}

impl Values<'_> {
    /// Calls `each` for every bucket of these resources that starts in the range of `steps`, with
    /// the resource's index in `resource_ids`. Buckets come in any order. One bucket may come in
    /// several parts, and buckets that fall into the same one of `steps` may come merged.
    pub(super) fn each(
        &self,
        tier: Tier,
        resource_ids: &[Option<i64>],
        steps: &Steps,
        mut each: impl FnMut(usize, Bucket),
    ) -> rusqlite::Result<()> {
        for (index, resource_id) in resource_ids.iter().enumerate() {
            if let Some(resource_id) = *resource_id {
                self.packed(tier, resource_id, steps, usize::MAX, |one| each(index, one))?;
            }
        }
        self.fresh(tier, resource_ids, &steps.range_ms, each)
    }

    /// The first `limit` buckets of a resource that start in `range_ms`, oldest first.
    pub(super) fn first(
        &self,
        tier: Tier,
        resource_id: i64,
        mut range_ms: Range<u64>,
        limit: usize,
    ) -> rusqlite::Result<Vec<Bucket>> {
        let mut buckets = Vec::new();
        let steps = Steps::of_each_bucket(range_ms.clone());
        self.packed(tier, resource_id, &steps, limit, |one| buckets.push(one))?;
        roll_up(&mut buckets, tier);
        if let Some((last_ms, _)) = limit.checked_sub(1).and_then(|last| buckets.get(last)) {
            range_ms.end = last_ms + 1;
        }
        self.fresh(tier, &[Some(resource_id)], &range_ms, |_, one| buckets.push(one))?;
        roll_up(&mut buckets, tier);
        buckets.truncate(limit);
        Ok(buckets)
    }

    /// Reads whole series: all buckets in `range_ms`, oldest first, for the first few of
    /// `resource_ids`. It returns as many series as fit, with fewer than `limit` buckets in total.
    /// They share one pass over the fresh samples, whose rows mix all series of the host.
    pub(super) fn whole_series(
        &self,
        tier: Tier,
        resource_ids: &[Option<i64>],
        range_ms: Range<u64>,
        limit: usize,
    ) -> rusqlite::Result<Vec<Vec<Bucket>>> {
        let steps = Steps::of_each_bucket(range_ms);
        let (mut all, mut count) = (Vec::new(), 0);
        for resource_id in resource_ids {
            let mut buckets = Vec::new();
            if let Some(id) = *resource_id {
                self.packed(tier, id, &steps, limit - count, |one| buckets.push(one))?;
            }
            if count + buckets.len() >= limit {
                break;
            }
            count += buckets.len();
            all.push(buckets);
        }
        self.fresh(tier, &resource_ids[..all.len()], &steps.range_ms, |index, bucket| {
            let Some(buckets) = all.get_mut(index) else { return };
            match buckets.last_mut() {
                Some((last_ms, last)) if *last_ms == bucket.0 => return last.merge(&bucket.1),
                _ => buckets.push(bucket),
            }
            count += 1;
            while count >= limit
                && let Some(dropped) = all.pop()
            {
                count -= dropped.len();
            }
        })?;
        all.iter_mut().for_each(|buckets| roll_up(buckets, tier));
        Ok(all)
    }

    /// Calls `each` with the first `limit` buckets of each partition of `tier`, and of the legacy
    /// rows.
    fn packed(
        &self,
        tier: Tier,
        resource_id: i64,
        steps: &Steps,
        limit: usize,
        mut each: impl FnMut(Bucket),
    ) -> rusqlite::Result<()> {
        let Some(host_id) = self.host_id else { return Ok(()) };
        let series = (host_id, resource_id);
        for partition in Partition::ALL.into_iter().filter(|partition| partition.tier() == tier) {
            let mut count = 0;
            partition.read(&self.transaction, series, steps, self.on_damage, |bucket| {
                each(bucket);
                count += 1;
                if count < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
        }
        let read = legacy::read(&self.transaction, tier, series, (&steps.range_ms, limit), each);
        unless_damaged(read, self.on_damage).map(drop)
    }

    /// Calls `each` with a single-value bucket for each fresh or pending value.
    fn fresh(
        &self,
        tier: Tier,
        resource_ids: &[Option<i64>],
        range_ms: &Range<u64>,
        mut each: impl FnMut(usize, Bucket),
    ) -> rusqlite::Result<()> {
        if range_ms.is_empty() || resource_ids.iter().all(Option::is_none) {
            return Ok(());
        }
        // Sorted for binary search, because a stacked chart looks for many series among thousands
        // of values in each sample.
        let mut wanted: Vec<_> = resource_ids.iter().copied().zip(0..).collect();
        wanted.sort_unstable();
        let mut take = |fresh::FreshValue { time_ms, resource_id, value }| {
            let first = wanted.partition_point(|(id, _)| *id < Some(resource_id));
            for &(_, index) in wanted[first..].iter().take_while(|(id, _)| *id == Some(resource_id))
            {
                let bucket_ms = tier.bucket_ms(time_ms);
                if range_ms.contains(&bucket_ms) {
                    each(index, (bucket_ms, Rollup::of(value)));
                }
            }
        };
        let hours_s = hour_s(range_ms.start)..=hour_s(range_ms.end - 1);
        if let Some(host_id) = self.host_id {
            fresh::read(&self.transaction, host_id, &hours_s, self.on_damage, &mut take)?;
        }
        for (hour_s, samples) in self.pending.range(hours_s) {
            fresh::decode(*hour_s, samples, &mut take)?;
        }
        Ok(())
    }
}

#[cfg(test)]
impl<'a> View<'a> {
    /// A view of a database that must have no damage.
    pub fn new(connection: &'a Connection) -> Self {
        Self { connection, pending: None, on_damage: &|error| panic!("{error}") }
    }
}
