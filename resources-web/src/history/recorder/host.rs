//! One host in memory: its series and runs.

use std::collections::HashMap;

use bytes::Bytes;
use resources_core::contract::{Analysis, List};
use rusqlite::{Connection, OptionalExtension as _};

use super::series::{SeriesNames, SeriesOfHost};
use crate::defaults::{MAX_SERIES, MAX_SERIES_NAME_BYTES};
use crate::fleet::LatestFigures;
use crate::history::busiest::BusiestOfBatch;
use crate::history::counted::{Counted, Range};
use crate::history::read::host_id;
use crate::history::retention::Deleted;
use crate::history::series::is_listed;
use crate::protocol::{SkipReason, SkippedValues};

/// Most kinds of lists that are stored of a host: those that it may have, and as many that ended.
pub(super) const MAX_KINDS: usize = 2 * List::MOST;

/// A host: its series with the buckets of the batch, and the runs it sent samples of.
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
    /// The last values of the batch that were not stored, for each reason.
    pub(super) skipped: Vec<SkippedValues>,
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
    /// Reads a host from the database; `None` when it has no row.
    pub(super) fn load(
        connection: &Connection,
        name: &str,
        names: &mut SeriesNames,
        now_ms: u64,
    ) -> rusqlite::Result<Option<Self>> {
        let Some(id) = host_id(connection, name)? else { return Ok(None) };
        // Looks up each series once, instead of reading all rows.
        let mut known = connection.prepare_cached(
            "WITH RECURSIVE known (id) AS (
                 SELECT min(resource_id) FROM rollup_1h WHERE host_id = ?1
                 UNION ALL
                 SELECT (SELECT min(resource_id) FROM rollup_1h
                         WHERE host_id = ?1 AND resource_id > known.id)
                 FROM known WHERE known.id IS NOT NULL
             )
             SELECT name, id FROM known JOIN resource USING (id)",
        )?;
        let stored = known.query_map([id], |row| <(String, i64)>::try_from(row))?;
        // The series of lists take their room again with their next values.
        let own = stored.filter(|row| !row.as_ref().is_ok_and(|(name, _)| is_listed(name)));
        let own = own.take(MAX_SERIES).collect::<Result<_, _>>()?;
        let series = SeriesOfHost::stored(own, names, now_ms);
        Ok(Some(Self { id: Some(id), series, ..Self::default() }))
    }

    /// Counts a sequence of a run. Returns what [`Counted::insert`] does, and how many ranges were
    /// added in memory.
    pub(super) fn count_sequence(
        &mut self,
        connection: &Connection,
        name: &str,
        sequence: u64,
    ) -> rusqlite::Result<(Option<u64>, isize)> {
        let mut more = 0;
        if !self.runs.contains_key(name) {
            let run = match self.id {
                Some(host_id) => Run::load(connection, host_id, name)?,
                None => Run::default(),
            };
            more += run.size().cast_signed();
            self.runs.insert(name.into(), run);
        }
        self.in_batch = true;
        let Some(run) = self.runs.get_mut(name) else { return Ok((Some(0), more)) };
        run.in_batch = true;
        let before = run.size();
        let closed = run.counted.insert(sequence);
        Ok((closed, more + run.size().cast_signed() - before.cast_signed()))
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

    /// Notes that the sample of `timestamp_ms` has a value of `resource` that is not stored.
    pub(super) fn note_skipped(&mut self, reason: SkipReason, resource: &str, timestamp_ms: u64) {
        self.skipped.retain(|known| known.reason != reason || known.timestamp_ms == timestamp_ms);
        if let Some(known) = self.skipped.iter_mut().find(|known| known.reason == reason) {
            known.count = known.count.saturating_add(1);
        } else {
            let resource = resource[..resource.floor_char_boundary(MAX_SERIES_NAME_BYTES)].into();
            self.skipped.push(SkippedValues { reason, resource, count: 1, timestamp_ms });
        }
    }

    /// Notes that the batch is in the database.
    pub(super) fn committed(&mut self) {
        if !std::mem::take(&mut self.in_batch) {
            return;
        }
        (self.latest, self.facts) = (None, None);
        self.busiest.clear();
        self.figures = LatestFigures::default();
        (self.lists, self.skipped) = (Vec::new(), Vec::new());
        self.series.committed();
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
        let stays = |id: Option<i64>, deleted: &[i64]| !id.is_some_and(|id| deleted.contains(&id));
        self.runs.retain(|_, run| stays(run.id, &deleted.runs));
        self.series.retain(|series| stays(series.id, &deleted.resources));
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
