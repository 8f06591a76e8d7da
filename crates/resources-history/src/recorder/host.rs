//! One host in memory: its series and runs.

use std::collections::HashMap;

use bytes::Bytes;
use resources_core::contract::{Analysis, List};
use rusqlite::{Connection, OptionalExtension as _};

use super::series::SeriesOfHost;
use crate::busiest::BusiestOfBatch;
use crate::counted::{Counted, Range};
use crate::defaults::MAX_SERIES_NAME_BYTES;
use crate::retention::Deleted;
use crate::spans::SpansOfBatch;
use crate::{LatestFigures, SkippedValues};

/// Most kinds of lists that are stored of a host: those that it may have, and as many that ended.
pub(super) const MAX_KINDS: usize = 2 * List::MOST;

/// A host: its series, and the runs it sent samples of.
#[derive(Debug, Default)]
pub(super) struct Host {
    /// Its row; `None` until there is one.
    pub(super) id: Option<i64>,
    /// Whether the batch has a sample of it.
    pub(super) in_batch: bool,
    pub(super) series: SeriesOfHost,
    pub(super) runs: HashMap<Box<str>, Run>,
    /// Its busiest processes in the batch.
    pub(super) busiest: BusiestOfBatch,
    /// The newest analysis of the batch, with the time of its sample.
    pub(super) latest: Option<(u64, Bytes)>,
    /// The newest one that has labels and the like, likewise.
    pub(super) facts: Option<(u64, Bytes)>,
    /// The newest figures of scripts in the batch.
    pub(super) figures: LatestFigures,
    /// Samples until then are not of this host, but of one that had its name and was removed.
    pub(super) removed_ms: Option<u64>,
    /// The newest list of each kind in the batch, with the time of its sample.
    pub(super) lists: Vec<(u64, List)>,
    /// The last values of the batch that were not stored.
    pub(super) skipped: Option<SkippedValues>,
    pub(super) spans: SpansOfBatch,
    /// From then on it counts as gone, unless it sends again.
    pub(super) gone_ms: u64,
}

#[derive(Debug, Default)]
pub(super) struct Run {
    pub(super) id: Option<i64>,
    pub(super) in_batch: bool,
    /// As in the database.
    pub(super) stored: Counted,
    /// With the batch.
    pub(super) counted: Counted,
}

impl Host {
    /// Whether a sequence of a run is counted, and how many ranges were read into memory to know.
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

    /// Counts a sequence of a run that is in memory. Returns how many sequences were lost because a gap
    /// had to be closed, and how many ranges were added.
    pub(super) fn count(&mut self, (name, sequence): (&str, u64)) -> (u64, isize) {
        let Some(run) = self.runs.get_mut(name) else { return (0, 0) };
        run.in_batch = true;
        let before = run.size();
        let closed = run.counted.insert(sequence).unwrap_or_default();
        (closed, run.size().cast_signed() - before.cast_signed())
    }

    /// Notes an analysis, which may be the newest one, and the body it was read from.
    pub(super) fn note_latest(&mut self, analysis: &Analysis, body: &Bytes) {
        if analysis.has_only_figures() || body.is_empty() {
            return;
        }
        let note = |newest: &mut Option<(u64, Bytes)>| {
            if newest.as_ref().is_none_or(|(newest_ms, _)| *newest_ms <= analysis.timestamp_ms) {
                *newest = Some((analysis.timestamp_ms, body.clone()));
            }
        };
        note(&mut self.latest);
        if analysis.system.is_some() {
            note(&mut self.facts);
        }
    }

    /// Notes the lists of a sample, which may be the newest of their kinds.
    pub(super) fn note_lists(&mut self, lists: Vec<List>, timestamp_ms: u64) {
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

    /// Notes that the sample of `timestamp_ms` has `count` values without room, `resource` first.
    pub(super) fn note_skipped(&mut self, resource: &str, count: u32, timestamp_ms: u64) {
        let resource = resource[..resource.floor_char_boundary(MAX_SERIES_NAME_BYTES)].into();
        self.skipped = Some(SkippedValues { resource, count, timestamp_ms });
    }

    /// Notes that the batch is in the database.
    pub(super) fn committed(&mut self) {
        if !std::mem::take(&mut self.in_batch) {
            return;
        }
        (self.latest, self.facts) = (None, None);
        self.busiest.clear();
        self.figures = LatestFigures::default();
        (self.lists, self.skipped) = (Vec::new(), None);
        self.series.committed();
        self.spans.committed();
        for run in self.runs.values_mut().filter(|run| run.in_batch) {
            run.in_batch = false;
            run.stored.clone_from(&run.counted);
        }
    }

    /// Drops all runs from memory. Not to be called while a batch waits.
    pub(super) fn forget_runs(&mut self) {
        self.runs = HashMap::new();
    }

    /// Drops what was deleted from the database. Not to be called while a batch waits.
    pub(super) fn forget(&mut self, deleted: &Deleted) {
        self.runs.retain(|_, run| !run.id.is_some_and(|id| deleted.runs.contains(&id)));
        for (_, resource_id) in deleted.series.iter().filter(|(id, _)| Some(*id) == self.id) {
            self.series.forget(*resource_id);
        }
    }

    /// What its runs add to the bound of all ranges.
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

    /// What it adds to the bound of all ranges: its own, and one for itself.
    fn size(&self) -> usize {
        self.counted.ranges().len() + 1
    }
}

/// Reads which sequences of a run are counted.
pub(super) fn read_counted(connection: &Connection, run_id: i64) -> rusqlite::Result<Counted> {
    let mut rows = connection
        .prepare_cached("SELECT first, last FROM taken WHERE run_id = ?1 ORDER BY first")?;
    let ranges = rows.query_map([run_id], |row| {
        let (first, last) = row.try_into()?;
        Ok(Range { first, last })
    })?;
    Ok(Counted::from_ranges(ranges.collect::<Result<_, _>>()?))
}
