//! Reads all rows of a tier in order, a page at a time.

use rusqlite::{Connection, OptionalExtension as _, params};

use super::plan::Range;
use super::series::describe;
use super::{Cell, cell, resource_id, tables};
use crate::history::tier::Tier;

/// Most series that one page looks at: many may be empty.
const MAX_SERIES: usize = 1_000;

/// Which rows to export.
#[derive(Debug)]
pub(crate) struct Wanted {
    pub(crate) tier: Tier,
    /// Buckets that start in this range.
    pub(crate) range: Range,
    pub(crate) hosts: Hosts,
    /// All resources when empty.
    pub(crate) resources: Vec<Box<str>>,
}

/// The hosts that are not exported yet.
#[derive(Debug)]
pub(crate) enum Hosts {
    /// All hosts after the one with this id; ids are above 0.
    After(i64),
    /// These, by id and name.
    These(std::vec::IntoIter<(i64, Box<str>)>),
}

impl Hosts {
    fn next(&mut self, connection: &Connection) -> rusqlite::Result<Option<(i64, Box<str>)>> {
        match self {
            Self::These(hosts) => Ok(hosts.next()),
            Self::After(last) => {
                let mut statement = connection.prepare_cached(tables::NEXT_HOST)?;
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
pub(crate) struct Row<'a> {
    pub(crate) host: &'a str,
    pub(crate) resource: &'a str,
    /// `None` when it is unknown.
    pub(crate) unit: Option<&'a str>,
    pub(crate) bucket_s: u64,
    pub(crate) cell: Cell,
}

/// Reads the rows by host, resource and time. No statement stays open between two pages: each
/// starts after the key of the last row.
#[derive(Debug)]
pub(crate) struct Exporter {
    wanted: Wanted,
    cursor: Option<Cursor>,
    is_done: bool,
}

/// The current host, and its next row.
#[derive(Debug)]
struct Cursor {
    host_id: i64,
    host: Box<str>,
    /// The id and name of the current resource, and the second from which on its rows are missing.
    series: Option<(i64, Box<str>, u64)>,
    /// Its unit.
    unit: Option<Box<str>>,
    /// The last resource, when all are exported.
    last_resource_id: i64,
    /// Index in `wanted.resources`, when there are any.
    next_resource: usize,
}

impl Exporter {
    /// An export that begins with the first row.
    pub(crate) const fn new(wanted: Wanted) -> Self {
        Self { wanted, cursor: None, is_done: false }
    }

    /// Whether the last page was read.
    pub(crate) const fn is_done(&self) -> bool {
        self.is_done
    }

    /// Calls `receive` with up to `most` rows. There may be none although more follow.
    pub(crate) fn page(
        &mut self,
        connection: &Connection,
        most: usize,
        mut receive: impl FnMut(Row<'_>),
    ) -> rusqlite::Result<()> {
        let mut room = most;
        for _ in 0..MAX_SERIES {
            if room == 0 {
                break;
            }
            let Some(cursor) = self.cursor.as_mut() else {
                let Some((host_id, host)) = self.wanted.hosts.next(connection)? else {
                    self.is_done = true;
                    break;
                };
                self.cursor = Some(Cursor::new(host_id, host));
                continue;
            };
            if cursor.series.is_none() {
                cursor.series = cursor.following_resource(connection, &self.wanted)?;
                match &cursor.series {
                    Some((id, name, _)) => {
                        cursor.unit = describe(connection, (cursor.host_id, *id), name)?.unit;
                    }
                    None => self.cursor = None,
                }
                continue;
            }
            room -= cursor.rows(connection, &self.wanted, room, &mut receive)?;
        }
        Ok(())
    }
}

impl Cursor {
    const fn new(host_id: i64, host: Box<str>) -> Self {
        Self { host_id, host, series: None, unit: None, last_resource_id: 0, next_resource: 0 }
    }

    fn following_resource(
        &mut self,
        connection: &Connection,
        wanted: &Wanted,
    ) -> rusqlite::Result<Option<(i64, Box<str>, u64)>> {
        let first_s = wanted.range.from_ms.div_ceil(1000);
        if wanted.resources.is_empty() {
            let mut statement = connection.prepare_cached(&tables::next_resource(wanted.tier))?;
            let following: Option<i64> = statement
                .query_row(params![self.host_id, self.last_resource_id], |row| row.get(0))
                .optional()?;
            let Some(id) = following else { return Ok(None) };
            self.last_resource_id = id;
            let name = connection
                .prepare_cached(tables::RESOURCE_NAME)?
                .query_row([id], |row| row.get(0))?;
            return Ok(Some((id, name, first_s)));
        }
        while let Some(name) = wanted.resources.get(self.next_resource) {
            self.next_resource += 1;
            if let Some(id) = resource_id(connection, name)? {
                return Ok(Some((id, name.clone(), first_s)));
            }
        }
        Ok(None)
    }

    /// Reads up to `room` rows of the current series. Returns how many there were.
    fn rows(
        &mut self,
        connection: &Connection,
        wanted: &Wanted,
        room: usize,
        receive: &mut impl FnMut(Row<'_>),
    ) -> rusqlite::Result<usize> {
        let Some((resource_id, resource, next_s)) = &mut self.series else { return Ok(0) };
        let to_s = wanted.range.to_ms.div_ceil(1000);
        let mut statement = connection.prepare_cached(&tables::page(wanted.tier))?;
        let mut rows = statement.query(params![self.host_id, *resource_id, *next_s, to_s, room])?;
        let mut count = 0;
        while let Some(row) = rows.next()? {
            let bucket_s: u64 = row.get(0)?;
            receive(Row {
                host: &self.host,
                resource,
                unit: self.unit.as_deref(),
                bucket_s,
                cell: cell(row)?,
            });
            *next_s = bucket_s + 1;
            count += 1;
        }
        drop(rows);
        if count < room {
            self.series = None;
        }
        Ok(count)
    }
}
