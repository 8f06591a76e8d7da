//! The series of one host in memory, and the room for them.

use std::collections::HashSet;
use std::sync::Arc;

use crate::defaults::{
    LIST_SERIES_UNUSED_MS, MAX_LIST_SERIES, MAX_SERIES, MAX_SERIES_NAME_BYTES, MAX_SERIES_OF_KIND,
    MAX_STORED_VALUE, SERIES_UNUSED_MS,
};
use crate::history::rollup::Buckets;
use crate::history::series::Value;
use crate::protocol::SkipReason;

/// The series of one host. Its own and those of its lists each have their room, so that neither
/// starves the other.
#[derive(Debug, Default)]
pub(super) struct SeriesOfHost {
    /// Both in the order of their names. A hash table would take twice the memory.
    own: Vec<Series>,
    listed: Vec<Series>,
    /// Counts samples, to notice a series that one sample names twice.
    sample: u64,
    /// When the present sample was taken, by the host's clock.
    timestamp_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct Series {
    pub(super) name: Arc<str>,
    /// Its row in the table `resource`; `None` until there is one.
    pub(super) id: Option<i64>,
    pub(super) buckets: Buckets,
    /// `None` when its family describes it.
    pub(super) description: Option<Box<Description>>,
    /// The last sample with a value of it, and when that arrived.
    sample: u64,
    seen_ms: u64,
}

/// A row of the table `series`.
#[derive(Debug)]
pub(super) struct Description {
    pub(super) unit: Box<str>,
    pub(super) every_ms: Option<u64>,
    /// Of the newest sample with a value.
    pub(super) timestamp_ms: u64,
    pub(super) is_stored: bool,
}

/// The names of series, each once: most hosts have the same.
#[derive(Debug, Default)]
pub(super) struct SeriesNames(HashSet<Arc<str>>);

impl SeriesNames {
    fn get(&mut self, name: &str) -> Arc<str> {
        self.0.get(name).cloned().unwrap_or_else(|| {
            let name = Arc::<str>::from(name);
            self.0.insert(Arc::clone(&name));
            name
        })
    }

    /// Drops the names that no host has.
    pub(super) fn drop_unused(&mut self) {
        self.0.retain(|name| Arc::strong_count(name) > 1);
    }
}

impl SeriesOfHost {
    /// A host whose own series, by name and id, keep their room.
    pub(super) fn stored(own: Vec<(String, i64)>, names: &mut SeriesNames, now_ms: u64) -> Self {
        let series = |(name, id): (String, i64)| Series {
            name: names.get(&name),
            id: Some(id),
            seen_ms: now_ms,
            ..Series::default()
        };
        let mut own: Vec<Series> = own.into_iter().map(series).collect();
        own.sort_unstable_by(|one, other| one.name.cmp(&other.name));
        Self { own, ..Self::default() }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Series> {
        self.own.iter().chain(&self.listed)
    }

    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Series> {
        self.own.iter_mut().chain(&mut self.listed)
    }

    pub(super) fn retain(&mut self, stays: impl Fn(&Series) -> bool) {
        self.own.retain(&stays);
        self.listed.retain(&stays);
    }

    /// Begins the next sample: values added from now on belong to it.
    pub(super) const fn begin_sample(&mut self, timestamp_ms: u64) {
        self.sample += 1;
        self.timestamp_ms = timestamp_ms;
    }

    /// Adds a value, unless the sample had one of its series already. Returns whether it began a
    /// bucket.
    pub(super) fn add(
        &mut self,
        value: Value<'_>,
        names: &mut SeriesNames,
        now_ms: u64,
    ) -> Result<bool, SkipReason> {
        if value.value.abs() > MAX_STORED_VALUE {
            return Err(SkipReason::TooLarge);
        }
        let all = if value.is_listed { &mut self.listed } else { &mut self.own };
        let index = if let Ok(index) = find(all, value.name) {
            index
        } else {
            let has_room = value.name.len() <= MAX_SERIES_NAME_BYTES
                && if value.is_listed { has_room(all, value.name) } else { make_room(all, now_ms) };
            if !has_room {
                return Err(SkipReason::NoRoom);
            }
            let (Ok(index) | Err(index)) = find(all, value.name);
            all.insert(index, Series { name: names.get(value.name), ..Series::default() });
            index
        };
        let series = &mut all[index];
        // A backlog has days of coming and going items within minutes, so those go by its times.
        series.seen_ms = if value.is_listed { self.timestamp_ms } else { now_ms };
        if std::mem::replace(&mut series.sample, self.sample) == self.sample {
            return Ok(false);
        }
        if let Some(unit) = value.unit {
            series.describe(unit, value.every_ms, self.timestamp_ms, now_ms);
        }
        Ok(series.buckets.add(self.timestamp_ms / 1_000, value.value))
    }

    /// Notes that the batch is in the database, and frees the room of items that are gone.
    pub(super) fn committed(&mut self) {
        for series in self.iter_mut() {
            series.buckets.clear();
            series.description.iter_mut().for_each(|description| description.is_stored = true);
        }
        self.listed.retain(|series| {
            let every_ms = series.description.as_ref().and_then(|known| known.every_ms);
            let unused_ms = LIST_SERIES_UNUSED_MS.max(every_ms.unwrap_or(0).saturating_mul(3));
            series.seen_ms.abs_diff(self.timestamp_ms) <= unused_ms
        });
        self.own.shrink_to_fit();
        self.listed.shrink_to_fit();
    }
}

impl Series {
    /// Takes the unit and period of a value, unless it is late. A time in the future does not count:
    /// since then a wrong clock was corrected.
    fn describe(&mut self, unit: &str, every_ms: Option<u64>, timestamp_ms: u64, now_ms: u64) {
        match self.description.as_deref_mut() {
            Some(known) if timestamp_ms < known.timestamp_ms && known.timestamp_ms <= now_ms => {}
            Some(known) if *known.unit == *unit && known.every_ms == every_ms => {
                known.timestamp_ms = timestamp_ms;
            }
            _ => {
                let new =
                    Description { unit: unit.into(), every_ms, timestamp_ms, is_stored: false };
                self.description = Some(Box::new(new));
            }
        }
    }
}

/// The index of a series, or the one it would have.
fn find(all: &[Series], name: &str) -> Result<usize, usize> {
    all.binary_search_by(|series| (*series.name).cmp(name))
}

/// Whether the series of lists have room for `name`.
fn has_room(listed: &[Series], name: &str) -> bool {
    let kind = name.split_inclusive(':').next().unwrap_or(name);
    let (Ok(first) | Err(first)) = find(listed, kind);
    let of_kind = listed[first..].partition_point(|series| series.name.starts_with(kind));
    listed.len() < MAX_LIST_SERIES && of_kind < MAX_SERIES_OF_KIND
}

/// Whether a host has room for one more series of its own. The one that was unused for longest gives
/// way, if that is long enough.
fn make_room(own: &mut Vec<Series>, now_ms: u64) -> bool {
    if own.len() < MAX_SERIES {
        return true;
    }
    let is_unused = |series: &Series| {
        series.buckets.is_empty() && now_ms.saturating_sub(series.seen_ms) > SERIES_UNUSED_MS
    };
    let unused = own.iter().enumerate().filter(|(_, series)| is_unused(series));
    let oldest = unused.min_by_key(|(_, series)| series.seen_ms).map(|(index, _)| index);
    oldest.map(|index| own.remove(index)).is_some()
}
