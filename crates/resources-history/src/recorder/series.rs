//! Caches the series of one host that had a value recently.
//!
//! This is only a cache, and sets no limit on a host's series. So a series that is no longer sent
//! never keeps a new one from being stored.

use resources_model::contract::{Analysis, List};
use rusqlite::Connection;

use crate::database::id_of;
use crate::decimal::Decimal;
use crate::defaults::MAX_CHECK_SERIES;
use crate::series::{SeriesValue, each_value};
use crate::tier::hour_s;

/// A series is dropped from the cache after this long without a value, by the times of its host's
/// samples.
const UNUSED_MS: u64 = 600_000;

/// With more series than this, only those of the last sample stay cached after a batch.
const MAX_CACHED: usize = 4_096 + MAX_CHECK_SERIES;

#[derive(Debug, Default)]
pub(super) struct SeriesCache {
    /// In the order of their first values. Samples repeat that order, so a series is usually found
    /// at `next` without a search, whose jumps would miss the processor's cache.
    all: Vec<CachedSeries>,
    next: usize,
    /// The indexes of `all`, sorted by name. A hash table would take more memory.
    by_name: Vec<usize>,
    /// The number of the current sample. Each series remembers the number of its last sample, which
    /// reveals when one sample names the series twice.
    sample: u64,
    /// When the current sample was taken, by the host's clock.
    timestamp_ms: u64,
}

#[derive(Debug)]
pub(super) struct CachedSeries {
    name: Box<str>,
    /// The id in the table `resource`.
    pub(super) id: i64,
    /// The start of the hour of the newest value.
    pub(super) hour_s: u64,
    /// Whether `hour_s` still has to be written to the table `host_series`.
    pub(super) has_new_hour: bool,
    /// The series' unit and reporting period. `None` for a built-in metric, whose unit is fixed.
    pub(super) description: Option<Box<Description>>,
    /// The number of the last sample with a value of this series.
    sample: u64,
    /// When that sample was taken, by the host's clock.
    seen_ms: u64,
}

/// A row of the table `series`.
#[derive(Debug)]
pub(super) struct Description {
    pub(super) unit: Box<str>,
    pub(super) every_ms: Option<u64>,
    /// The time of the newest sample with a value.
    pub(super) timestamp_ms: u64,
    pub(super) is_stored: bool,
}

/// Memory that is reused for each sample.
#[derive(Debug, Default)]
pub(super) struct SampleBuffer {
    /// The name of the series that is being added.
    name: String,
    /// The values of the last sample, with their resource ids.
    pub(super) values: Vec<(i64, Decimal)>,
}

impl SeriesCache {
    pub(super) fn iter(&self) -> impl Iterator<Item = &CachedSeries> {
        self.all.iter()
    }

    pub(super) fn forget(&mut self, id: i64) {
        self.retain(|series| series.id != id);
    }

    fn retain(&mut self, stays: impl Fn(&CachedSeries) -> bool) {
        self.all.retain(stays);
        if self.all.len() < self.by_name.len() {
            self.by_name = (0..self.all.len()).collect();
            self.by_name.sort_unstable_by_key(|index| &self.all[*index].name);
        }
    }

    /// Registers the values of a sample, and leaves them in `buffer`. If values are left out
    /// because they exceed the limits, returns the name of the first one and how many there are.
    pub(super) fn add_sample(
        &mut self,
        connection: &Connection,
        (analysis, lists): (&Analysis, &[List]),
        buffer: &mut SampleBuffer,
        now_ms: u64,
    ) -> rusqlite::Result<Option<(String, u32)>> {
        self.sample += 1;
        self.next = 0;
        self.timestamp_ms = analysis.timestamp_ms;
        buffer.values.clear();
        let (mut added, mut skipped) = (Ok(()), None);
        each_value(analysis, lists, &mut buffer.name, |value| {
            if !value.fits {
                skipped.get_or_insert_with(|| (value.name.to_owned(), 0)).1 += 1;
            } else if added.is_ok() && value.value.is_finite() {
                added = self.add(connection, value, now_ms).map(|id| {
                    buffer.values.extend(id.map(|id| (id, Decimal::of(value.value))));
                });
            }
        });
        added.map(|()| skipped)
    }

    /// Registers a value and returns its resource id; `None` if the sample already had a value of
    /// this series.
    fn add(
        &mut self,
        connection: &Connection,
        value: SeriesValue<'_>,
        now_ms: u64,
    ) -> rusqlite::Result<Option<i64>> {
        let hour_s = hour_s(self.timestamp_ms);
        let index = self.index_of(connection, value.name)?;
        self.next = index + 1;
        let series = &mut self.all[index];
        if std::mem::replace(&mut series.sample, self.sample) == self.sample {
            return Ok(None);
        }
        series.seen_ms = self.timestamp_ms;
        if hour_s > series.hour_s {
            (series.hour_s, series.has_new_hour) = (hour_s, true);
        }
        if let Some(unit) = value.unit {
            series.describe(unit, value.every_ms, self.timestamp_ms, now_ms);
        }
        Ok(Some(series.id))
    }

    /// The index of the series `name` in `all`. A series that is not cached is added.
    fn index_of(&mut self, connection: &Connection, name: &str) -> rusqlite::Result<usize> {
        if self.all.get(self.next).is_some_and(|series| *series.name == *name) {
            return Ok(self.next);
        }
        let at = match self.by_name.binary_search_by(|index| (*self.all[*index].name).cmp(name)) {
            Ok(at) => return Ok(self.by_name[at]),
            Err(at) => at,
        };
        self.all.push(CachedSeries {
            name: name.into(),
            id: id_of(connection, "resource", name)?,
            hour_s: hour_s(self.timestamp_ms),
            has_new_hour: true,
            description: None,
            sample: 0,
            seen_ms: 0,
        });
        self.by_name.insert(at, self.all.len() - 1);
        Ok(self.all.len() - 1)
    }

    /// Whether the tables `host_series` or `series` must be updated when the open batch is
    /// committed.
    pub(super) fn changes_catalog(&self) -> bool {
        self.all.iter().any(|series| {
            series.has_new_hour || series.description.as_ref().is_some_and(|it| !it.is_stored)
        })
    }

    /// How many series are in memory.
    pub(super) const fn len(&self) -> usize {
        self.all.len()
    }

    /// Resets the state of the batch, which is now in the database.
    pub(super) fn committed(&mut self) {
        let (sample, timestamp_ms) = (self.sample, self.timestamp_ms);
        self.retain(|series| series.seen_ms.abs_diff(timestamp_ms) <= UNUSED_MS);
        if self.all.len() > MAX_CACHED {
            self.retain(|series| series.sample == sample);
        }
        self.all.shrink_to_fit();
        for series in &mut self.all {
            series.has_new_hour = false;
            series.description.iter_mut().for_each(|description| description.is_stored = true);
        }
    }
}

impl CachedSeries {
    /// Records the unit and the reporting period of a value that was sampled at `timestamp_ms`,
    /// unless those of a newer value are known. `now_ms` is the server's time. A known time in the
    /// future does not count as newer, because it came from a wrong clock that has since been
    /// corrected.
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
