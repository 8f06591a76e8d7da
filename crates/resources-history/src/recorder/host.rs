//! Holds the recorder's state for one host: its cached series and tracker runs, and its part of the
//! open batch, which is the data that is not committed yet.
//!
//! A *run* lasts from a start of the tracker until it exits, and its samples have consecutive
//! sequence numbers. A number is *counted* once its sample is in the batch or the database, so that
//! a duplicate can be skipped. A *list* is a collector's report of all things of one kind, such as
//! containers.

use std::collections::HashMap;

use bytes::Bytes;
use resources_model::contract::{Analysis, List};
use rusqlite::{Connection, OptionalExtension as _};

use super::series::SeriesCache;
use crate::busiest::PendingProcesses;
use crate::defaults::MAX_SERIES_NAME_BYTES;
use crate::retention::Deleted;
use crate::sequences::{SequenceRange, SequenceSet};
use crate::spans::PendingSpans;
use crate::{LatestCustomMetrics, SkippedValues};

/// The maximum number of list kinds that are stored for a host: twice as many as it may report,
/// which leaves room for kinds that it no longer reports.
pub(super) const MAX_KINDS: usize = 2 * List::MAX_LISTS;

/// A host with its series, and the tracker runs from which it sent samples.
#[derive(Debug, Default)]
pub(super) struct Host {
    /// The id in the table `host`; `None` until that row exists.
    pub(super) id: Option<i64>,
    /// Whether the batch has a sample of this host.
    pub(super) in_batch: bool,
    pub(super) series: SeriesCache,
    pub(super) runs: HashMap<Box<str>, Run>,
    pub(super) busiest: PendingProcesses,
    /// The newest analysis of the batch, with the time of its sample.
    pub(super) latest: Option<(u64, Bytes)>,
    /// The newest analysis of the batch that has labels and system facts, with the time of its
    /// sample.
    pub(super) facts: Option<(u64, Bytes)>,
    /// The newest custom metrics in the batch.
    pub(super) custom_metrics: LatestCustomMetrics,
    /// Samples until this time belong to an earlier host of this name, which was removed.
    pub(super) removed_ms: Option<u64>,
    /// The newest list of each kind in the batch, with the time of its sample.
    pub(super) lists: Vec<(u64, List)>,
    /// The values that were most recently left out of the batch.
    pub(super) skipped: Option<SkippedValues>,
    pub(super) spans: PendingSpans,
    /// From this time on the host counts as gone, unless it sends again.
    pub(super) gone_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct Run {
    pub(super) id: Option<i64>,
    pub(super) in_batch: bool,
    /// The sequence numbers in the database.
    pub(super) stored: SequenceSet,
    /// The sequence numbers in the database and in the batch.
    pub(super) counted: SequenceSet,
}

impl Host {
    /// Returns whether a run's sequence number is already counted, and how many ranges were loaded
    /// into memory to find out.
    pub(super) fn has_counted(
        &mut self,
        connection: &Connection,
        (name, sequence): (&str, u64),
    ) -> rusqlite::Result<(bool, usize)> {
        if let Some(run) = self.runs.get(name) {
            return Ok((run.counted.contains(sequence), 0));
        }
        let run = match self.id {
            Some(host_id) => Run::load(connection, host_id, name)?,
            None => Run::default(),
        };
        let found = (run.counted.contains(sequence), run.size());
        self.runs.insert(name.into(), run);
        Ok(found)
    }

    /// Counts a sequence number of a run that is in memory. Returns two numbers. The first is how
    /// many missing samples were given up on, which happens when the run has too many gaps. The
    /// second is the change in the number of ranges.
    pub(super) fn count(&mut self, (name, sequence): (&str, u64)) -> (u64, isize) {
        let Some(run) = self.runs.get_mut(name) else { return (0, 0) };
        run.in_batch = true;
        let before = run.size();
        let closed = run.counted.insert(sequence).unwrap_or_default();
        (closed, run.size().cast_signed() - before.cast_signed())
    }

    /// Keeps the `body` of `analysis` if it is the newest in the batch.
    pub(super) fn update_latest(&mut self, analysis: &Analysis, body: &Bytes) {
        if analysis.has_only_custom_metrics() || body.is_empty() {
            return;
        }
        let keep_newest = |newest: &mut Option<(u64, Bytes)>| {
            if newest.as_ref().is_none_or(|(newest_ms, _)| *newest_ms <= analysis.timestamp_ms) {
                *newest = Some((analysis.timestamp_ms, body.clone()));
            }
        };
        keep_newest(&mut self.latest);
        if analysis.system.is_some() {
            keep_newest(&mut self.facts);
        }
    }

    /// Keeps each list of a sample that is the newest of its kind.
    pub(super) fn update_lists(&mut self, lists: Vec<List>, timestamp_ms: u64) {
        for list in lists {
            match self.lists.iter().position(|(_, known)| known.kind == list.kind) {
                Some(at) if self.lists[at].0 <= timestamp_ms => {
                    self.lists[at] = (timestamp_ms, list);
                }
                None if self.lists.len() < MAX_KINDS => self.lists.push((timestamp_ms, list)),
                _ => {}
            }
        }
    }

    /// Records that `count` values of the sample at `timestamp_ms` were left out, beginning with
    /// `resource`.
    pub(super) fn record_skipped(&mut self, resource: &str, count: u32, timestamp_ms: u64) {
        let resource = resource[..resource.floor_char_boundary(MAX_SERIES_NAME_BYTES)].into();
        self.skipped = Some(SkippedValues { resource, count, timestamp_ms });
    }

    /// Resets the state of the batch, which is now in the database.
    pub(super) fn committed(&mut self) {
        if !std::mem::take(&mut self.in_batch) {
            return;
        }
        (self.latest, self.facts) = (None, None);
        self.busiest.clear();
        self.custom_metrics = LatestCustomMetrics::default();
        (self.lists, self.skipped) = (Vec::new(), None);
        self.series.committed();
        self.spans.committed();
        for run in self.runs.values_mut().filter(|run| run.in_batch) {
            run.in_batch = false;
            run.stored.clone_from(&run.counted);
        }
    }

    /// Drops all runs from memory. Must not be called while a batch is open.
    pub(super) fn forget_runs(&mut self) {
        self.runs = HashMap::new();
    }

    /// Drops the cached runs and series whose rows were deleted from the database. Must not be
    /// called while a batch is open.
    pub(super) fn forget(&mut self, deleted: &Deleted) {
        self.runs.retain(|_, run| !run.id.is_some_and(|id| deleted.runs.contains(&id)));
        for (_, resource_id) in deleted.series.iter().filter(|(id, _)| Some(*id) == self.id) {
            self.series.forget(*resource_id);
        }
    }

    /// How much this host's runs count towards the limit on sequence ranges in memory.
    pub(super) fn range_count(&self) -> usize {
        self.runs.values().map(Run::size).sum()
    }
}

impl Run {
    fn load(connection: &Connection, host_id: i64, name: &str) -> rusqlite::Result<Self> {
        let id: Option<i64> = connection
            .prepare_cached("SELECT id FROM run WHERE host_id = ?1 AND name = ?2")?
            .query_row((host_id, name), |row| row.get(0))
            .optional()?;
        let Some(id) = id else { return Ok(Self::default()) };
        let stored = read_counted(connection, id)?;
        Ok(Self { id: Some(id), in_batch: false, counted: stored.clone(), stored })
    }

    /// How much the run counts towards the limit on sequence ranges in memory: its ranges, plus one
    /// for the run itself.
    fn size(&self) -> usize {
        self.counted.ranges().len() + 1
    }
}

/// Reads which sequences of a run are counted.
pub(super) fn read_counted(connection: &Connection, run_id: i64) -> rusqlite::Result<SequenceSet> {
    let mut rows = connection
        .prepare_cached("SELECT first, last FROM taken WHERE run_id = ?1 ORDER BY first")?;
    let ranges = rows.query_map([run_id], |row| {
        let (first, last) = row.try_into()?;
        Ok(SequenceRange { first, last })
    })?;
    Ok(SequenceSet::from_ranges(ranges.collect::<Result<_, _>>()?))
}
