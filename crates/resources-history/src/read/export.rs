//! Exports the values of one tier, ordered by host, resource and time, one page of rows at a time.
//!
//! A row is one bucket: the minimum, maximum, total and count of a series in one step of the tier,
//! such as one minute.

use std::collections::VecDeque;

use rusqlite::{Connection, OptionalExtension as _};

use super::plan::Range;
use super::series::{describe, resource_name};
use super::statements;
use crate::database::resource_id;
use crate::rollup::{Bucket, Rollup};
use crate::tier::Tier;
use crate::values::View;

/// How many pages of rows are read from the database at once, which takes a few MB. Every read has
/// to scan all of the host's samples that are not yet packed into blocks, as those are not
/// separated by series. A separate read for each series would therefore take quadratic time.
const PAGES_PER_READ: usize = 32;

/// Which rows to export.
#[derive(Debug)]
pub struct Wanted {
    pub tier: Tier,
    /// Only buckets that start in this range are exported.
    pub range: Range,
    pub hosts: Hosts,
    /// The resources to export. If this is empty, all are exported.
    pub resources: Vec<Box<str>>,
}

/// The hosts that are not exported yet.
#[derive(Debug)]
pub enum Hosts {
    /// All hosts after the one with this id; ids are above 0.
    After(i64),
    /// Only these hosts, each with its id and name.
    These(std::vec::IntoIter<(i64, Box<str>)>),
}

impl Hosts {
    fn next(&mut self, connection: &Connection) -> rusqlite::Result<Option<(i64, Box<str>)>> {
        match self {
            Self::These(hosts) => Ok(hosts.next()),
            Self::After(last) => {
                let mut statement = connection.prepare_cached(statements::NEXT_HOST)?;
                let next: Option<(i64, Box<str>)> =
                    statement.query_row([*last], |row| row.try_into()).optional()?;
                if let Some((id, _)) = next {
                    *last = id;
                }
                Ok(next)
            }
        }
    }
}

/// One bucket of one resource of one host.
#[derive(Debug)]
pub struct Row<'a> {
    pub host: &'a str,
    pub resource: &'a str,
    /// `None` when it is unknown.
    pub unit: Option<&'a str>,
    pub time_ms: u64,
    pub cell: Rollup,
}

/// Reads the rows of an export. No SQL statement stays open between two pages.
#[derive(Debug)]
pub struct Exporter {
    wanted: Wanted,
    cursor: Option<Cursor>,
    is_done: bool,
}

/// The host that is being exported, and its remaining rows.
#[derive(Debug, Default)]
struct Cursor {
    host_id: i64,
    host: Box<str>,
    /// The queue of the host's series that are exported next. It holds up to as many series as a
    /// page has rows. That bounds the work for one page even if most series have no rows in the
    /// range.
    series: VecDeque<PendingSeries>,
    /// The last resource id that was queued, when all resources are exported.
    last_resource_id: i64,
    /// The next index in `wanted.resources`, when only those are exported.
    next_resource: usize,
}

#[derive(Debug)]
struct PendingSeries {
    id: i64,
    name: Box<str>,
    unit: Option<Box<str>>,
    /// The buckets that are read but not exported yet.
    buckets: std::vec::IntoIter<Bucket>,
    /// The start of the part of the series that is not read yet; `None` when the whole series is
    /// read.
    unread_ms: Option<u64>,
}

impl Exporter {
    /// An export that begins with the first row.
    pub const fn new(wanted: Wanted) -> Self {
        Self { wanted, cursor: None, is_done: false }
    }

    /// Whether the last page was read.
    pub const fn is_done(&self) -> bool {
        self.is_done
    }

    /// Calls `receive` with up to `limit` rows. A page may be empty although more pages follow.
    pub fn page(
        &mut self,
        view: View<'_>,
        limit: usize,
        mut receive: impl FnMut(Row<'_>),
    ) -> rusqlite::Result<()> {
        let cursor = match &mut self.cursor {
            Some(cursor) => cursor,
            None => {
                let Some((host_id, host)) = self.wanted.hosts.next(view.connection)? else {
                    self.is_done = true;
                    return Ok(());
                };
                self.cursor.insert(Cursor { host_id, host, ..Cursor::default() })
            }
        };
        if cursor
            .series
            .front()
            .is_none_or(|series| series.buckets.len() == 0 && series.unread_ms.is_some())
        {
            cursor.read(view, &self.wanted, limit)?;
        }
        let mut remaining = limit;
        while let Some(series) = cursor.series.front_mut() {
            let (host, resource, unit) = (&*cursor.host, &*series.name, series.unit.as_deref());
            for (time_ms, cell) in series.buckets.by_ref().take(remaining) {
                receive(Row { host, resource, unit, time_ms, cell });
                remaining -= 1;
            }
            if series.buckets.len() > 0 || series.unread_ms.is_some() {
                return Ok(());
            }
            cursor.series.pop_front();
        }
        cursor.find_series(view, &self.wanted, limit)?;
        self.cursor.take_if(|cursor| cursor.series.is_empty());
        Ok(())
    }
}

impl Cursor {
    /// Queues the host's next series, until the queue holds `limit` of them.
    fn find_series(
        &mut self,
        view: View<'_>,
        wanted: &Wanted,
        limit: usize,
    ) -> rusqlite::Result<()> {
        while self.series.len() < limit
            && let Some((id, name)) = self.following_resource(view, wanted)?
        {
            let unit = describe(view.connection, (self.host_id, id), &name)?.unit;
            let (buckets, unread_ms) = (Vec::new().into_iter(), Some(wanted.range.from_ms));
            self.series.push_back(PendingSeries { id, name, unit, buckets, unread_ms });
        }
        Ok(())
    }

    fn following_resource(
        &mut self,
        view: View<'_>,
        wanted: &Wanted,
    ) -> rusqlite::Result<Option<(i64, Box<str>)>> {
        while wanted.resources.is_empty()
            && let Some(id) = view.next_resource((self.host_id, self.last_resource_id))?
        {
            self.last_resource_id = id;
            if let Some(name) = resource_name(view.connection, id)? {
                return Ok(Some((id, name)));
            }
        }
        while let Some(name) = wanted.resources.get(self.next_resource) {
            self.next_resource += 1;
            if let Some(id) = resource_id(view.connection, name)? {
                return Ok(Some((id, name.clone())));
            }
        }
        Ok(None)
    }

    /// Reads the rows of the next pages: several whole series, or a part of a long one.
    fn read(&mut self, view: View<'_>, wanted: &Wanted, page_rows: usize) -> rusqlite::Result<()> {
        self.find_series(view, wanted, page_rows)?;
        let limit = page_rows.saturating_mul(PAGES_PER_READ);
        let from_ms = self.series.front().and_then(|first| first.unread_ms);
        let Some((values, from_ms)) = view.of(&self.host)?.zip(from_ms) else {
            self.series.clear();
            return Ok(());
        };
        if from_ms == wanted.range.from_ms {
            let ids: Vec<_> = self.series.iter().map(|series| Some(series.id)).collect();
            let whole = values.whole_series(wanted.tier, &ids, wanted.range.ms(), limit)?;
            for (series, buckets) in self.series.iter_mut().zip(whole) {
                (series.buckets, series.unread_ms) = (buckets.into_iter(), None);
            }
        }
        if let Some(long) = self.series.front_mut().filter(|first| first.unread_ms.is_some()) {
            let buckets = values.first(wanted.tier, long.id, from_ms..wanted.range.to_ms, limit)?;
            long.unread_ms = buckets.get(limit - 1).map(|(last_ms, _)| last_ms + 1);
            long.buckets = buckets.into_iter();
        }
        Ok(())
    }
}
