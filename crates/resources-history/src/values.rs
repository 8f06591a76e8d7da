//! Reads the values of a host wherever they are stored. They are returned as *buckets*, each of
//! which summarises one metric (*resource*) for one step of a tier, such as a minute. Each value is
//! in exactly one of these places:
//!
//! - the open batch (`pending`), which is in memory and not committed yet;
//! - the fresh samples, which are committed but not yet packed;
//! - the compressed blocks of each tier;
//! - the legacy rows of an older file format.

use std::collections::HashMap;
use std::ops::{ControlFlow, Range, RangeInclusive};

use rusqlite::{Connection, Transaction};

use super::database::host_id;
use super::decimal::Decimal;
use super::encoding::{OnDamage, unless_damaged};
use super::fresh::FreshValue;
use super::partition::{Partition, SeriesId, Wanted};
use super::pending::{Hours, PendingSamples, last_written};
use super::rollup::{Bucket, Rollup, Steps, roll_up};
use super::tier::{Tier, hour_s};
use super::{catalog, fresh, legacy};

/// The maximum number of values that [`Values::prefetch`] keeps, at 24 bytes each. With more, it
/// keeps none.
const MAX_PREFETCHED: usize = 1_000_000;

/// The size of the table that tells quickly that a fresh value is not wanted.
const FILTER_SLOTS: usize = 4_096;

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
            prefetched: None,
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
    prefetched: Option<Prefetched>,
    on_damage: OnDamage<'a>,
}

/// The fresh and pending values of some resources in some hours, with their times.
struct Prefetched {
    hours_s: RangeInclusive<u64>,
    by_resource: HashMap<i64, Vec<(u64, Decimal)>>,
}

impl Values<'_> {
    /// Speeds up further reads of these resources within `range_ms`. Each would otherwise scan
    /// all fresh samples, whose rows mix all series of the host.
    pub(super) fn prefetch(
        &mut self,
        resource_ids: &[Option<i64>],
        range_ms: &Range<u64>,
    ) -> rusqlite::Result<()> {
        let (wanted, hours_s) = (wanted(resource_ids), hours_s(range_ms));
        let (mut all, mut count) = (vec![Vec::new(); resource_ids.len()], 0);
        self.scan(&wanted, &hours_s, |index, value| {
            count += 1;
            if count <= MAX_PREFETCHED {
                all[index].push(value);
            }
        })?;
        let take = |&(id, index): &(i64, usize)| (id, std::mem::take(&mut all[index]));
        let by_resource = wanted.iter().map(take).collect();
        self.prefetched = (count <= MAX_PREFETCHED).then_some(Prefetched { hours_s, by_resource });
        Ok(())
    }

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
        let wanted = wanted(resource_ids);
        self.packed(tier, &wanted, steps, usize::MAX, &mut each)?;
        self.fresh(tier, &wanted, &steps.range_ms, each)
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
        self.packed(tier, &[(resource_id, 0)], &steps, limit, |_, one| buckets.push(one))?;
        roll_up(&mut buckets, tier);
        if let Some((last_ms, _)) = limit.checked_sub(1).and_then(|last| buckets.get(last)) {
            range_ms.end = last_ms + 1;
        }
        self.fresh(tier, &[(resource_id, 0)], &range_ms, |_, one| buckets.push(one))?;
        roll_up(&mut buckets, tier);
        buckets.truncate(limit);
        Ok(buckets)
    }

    /// Reads whole series: all buckets in `range_ms`, oldest first, for the first few of
    /// `resource_ids`. It returns as many series as fit, with fewer than `limit` buckets in total.
    /// They share one scan of the fresh samples, whose rows mix all series of the host.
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
                self.packed(tier, &[(id, 0)], &steps, limit - count, |_, one| buckets.push(one))?;
            }
            if count + buckets.len() >= limit {
                break;
            }
            count += buckets.len();
            all.push(buckets);
        }
        self.fresh(tier, &wanted(&resource_ids[..all.len()]), &steps.range_ms, |index, bucket| {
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
        wanted: &Wanted,
        steps: &Steps,
        limit: usize,
        mut each: impl FnMut(usize, Bucket),
    ) -> rusqlite::Result<()> {
        let Some(host_id) = self.host_id.filter(|_| !wanted.is_empty()) else { return Ok(()) };
        let (connection, on_damage) = (&self.transaction, self.on_damage);
        for partition in Partition::ALL.into_iter().filter(|partition| partition.tier() == tier) {
            let mut count = 0;
            partition.read(connection, (host_id, wanted), steps, on_damage, |index, bucket| {
                each(index, bucket);
                count += 1;
                if count < limit { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
        }
        if unless_damaged(legacy::exist(connection), on_damage)? == Some(false) {
            return Ok(());
        }
        for &(id, index) in wanted {
            let first = (&steps.range_ms, limit);
            let read = legacy::read(connection, tier, (host_id, id), first, |one| each(index, one));
            unless_damaged(read, on_damage)?;
        }
        Ok(())
    }

    /// Calls `each` with a single-value bucket for each fresh or pending value.
    fn fresh(
        &self,
        tier: Tier,
        wanted: &Wanted,
        range_ms: &Range<u64>,
        mut each: impl FnMut(usize, Bucket),
    ) -> rusqlite::Result<()> {
        if range_ms.is_empty() {
            return Ok(());
        }
        let mut take = |index, (time_ms, value)| {
            let bucket_ms = tier.bucket_ms(time_ms);
            if range_ms.contains(&bucket_ms) {
                each(index, (bucket_ms, Rollup::of(value)));
            }
        };
        let hours_s = hours_s(range_ms);
        let has_all = |prefetched: &&Prefetched| {
            [hours_s.start(), hours_s.end()].iter().all(|hour| prefetched.hours_s.contains(hour))
                && wanted.iter().all(|(id, _)| prefetched.by_resource.contains_key(id))
        };
        let Some(prefetched) = self.prefetched.as_ref().filter(has_all) else {
            return self.scan(wanted, &hours_s, take);
        };
        for (id, index) in wanted {
            prefetched.by_resource[id].iter().for_each(|value| take(*index, *value));
        }
        Ok(())
    }

    /// Scans the fresh and pending samples of these hours, and calls `each` with the index,
    /// the time and the value of each wanted value.
    fn scan(
        &self,
        wanted: &Wanted,
        hours_s: &RangeInclusive<u64>,
        mut each: impl FnMut(usize, (u64, Decimal)),
    ) -> rusqlite::Result<()> {
        if wanted.is_empty() || hours_s.is_empty() {
            return Ok(());
        }
        // A sample can have thousands of values, and this filter spares most of them the search.
        let slot = |id: i64| id as usize % FILTER_SLOTS;
        let mut filter = [false; FILTER_SLOTS];
        for (id, _) in wanted {
            filter[slot(*id)] = true;
        }
        let may_be_wanted = |id| filter[slot(id)];
        let mut take = |FreshValue { time_ms, resource_id, value }| {
            let first = wanted.partition_point(|(id, _)| *id < resource_id);
            for (_, index) in wanted[first..].iter().take_while(|(id, _)| *id == resource_id) {
                each(*index, (time_ms, value));
            }
        };
        if let Some(id) = self.host_id {
            fresh::read(&self.transaction, id, hours_s, self.on_damage, may_be_wanted, &mut take)?;
        }
        for (hour_s, samples) in self.pending.range(hours_s.clone()) {
            fresh::decode(*hour_s, samples, may_be_wanted, &mut take)?;
        }
        Ok(())
    }
}

/// The known ones of `resource_ids`, as [`Wanted`].
fn wanted(resource_ids: &[Option<i64>]) -> Vec<(i64, usize)> {
    let known = resource_ids.iter().zip(0..).filter_map(|(id, index)| Some(((*id)?, index)));
    let mut wanted: Vec<_> = known.collect();
    wanted.sort_unstable();
    wanted
}

/// The starts of the hours that `range_ms` touches.
const fn hours_s(range_ms: &Range<u64>) -> RangeInclusive<u64> {
    hour_s(range_ms.start)..=hour_s(range_ms.end.saturating_sub(1))
}

#[cfg(test)]
impl<'a> View<'a> {
    /// A view of a database that must have no damage.
    pub fn new(connection: &'a Connection) -> Self {
        Self { connection, pending: None, on_damage: &|error| panic!("{error}") }
    }
}
