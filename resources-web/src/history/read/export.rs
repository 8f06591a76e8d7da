//! Reads all rows of a tier in order, a page at a time.

use rusqlite::{Connection, OptionalExtension as _};

use super::plan::Range;
use super::series::{describe, resource_name};
use super::tables;
use crate::history::database::resource_id;
use crate::history::rollup::Rollup;
use crate::history::tier::Tier;
use crate::history::values::View;

/// Most series that one page looks at: many may be empty.
const MAX_SERIES: usize = 100;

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
    pub(crate) time_ms: u64,
    pub(crate) cell: Rollup,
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
    /// The id and name of the current resource, and the time from which on its rows are missing.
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
        view: View<'_>,
        most: usize,
        mut receive: impl FnMut(Row<'_>),
    ) -> rusqlite::Result<()> {
        let (connection, mut room) = (view.connection, most);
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
                cursor.series = cursor.following_resource(view, &self.wanted)?;
                match &cursor.series {
                    Some((id, name, _)) => {
                        cursor.unit = describe(connection, (cursor.host_id, *id), name)?.unit;
                    }
                    None => self.cursor = None,
                }
                continue;
            }
            room -= cursor.rows(view, &self.wanted, room, &mut receive)?;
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
        view: View<'_>,
        wanted: &Wanted,
    ) -> rusqlite::Result<Option<(i64, Box<str>, u64)>> {
        let (connection, from_ms) = (view.connection, wanted.range.from_ms);
        while wanted.resources.is_empty()
            && let Some(id) = view.next_resource((self.host_id, self.last_resource_id))?
        {
            self.last_resource_id = id;
            if let Some(name) = resource_name(connection, id)? {
                return Ok(Some((id, name, from_ms)));
            }
        }
        while let Some(name) = wanted.resources.get(self.next_resource) {
            self.next_resource += 1;
            if let Some(id) = resource_id(connection, name)? {
                return Ok(Some((id, name.clone(), from_ms)));
            }
        }
        Ok(None)
    }

    /// Reads up to `room` rows of the current series. Returns how many there were.
    fn rows(
        &mut self,
        view: View<'_>,
        wanted: &Wanted,
        room: usize,
        receive: &mut impl FnMut(Row<'_>),
    ) -> rusqlite::Result<usize> {
        let Some((resource_id, resource, next_ms)) = &mut self.series else { return Ok(0) };
        let buckets = match view.of(&self.host)? {
            Some(values) => {
                values.first(wanted.tier, *resource_id, *next_ms..wanted.range.to_ms, room)?
            }
            None => Vec::new(),
        };
        let count = buckets.len();
        for (time_ms, cell) in buckets {
            receive(Row { host: &self.host, resource, unit: self.unit.as_deref(), time_ms, cell });
            *next_ms = time_ms + 1;
        }
        if count < room {
            self.series = None;
        }
        Ok(count)
    }
}
