//! Queries. Each reads by primary key alone and a bounded number of rows at a time, so that no
//! query keeps the write-ahead log from being written back.

mod columns;
mod export;
mod latest;
mod overview;
mod plan;
mod processes;
mod runs;
mod series;
mod tables;
mod usual;

use rusqlite::{Connection, OptionalExtension as _, params};

use super::tier::Tier;
use crate::protocol::StoredSeries;

pub(crate) use columns::{Cell, Series, from_hundredths};
pub(crate) use export::{Exporter, Hosts, Row, Wanted};
pub(crate) use latest::{Latest, LatestList, figures, latest, latest_of, lists, removed};
pub(crate) use overview::Overview;
pub(crate) use plan::{Grid, Plan, Range, Recent, Source, tier_name};
pub(crate) use processes::{Busiest, busiest};
pub(crate) use runs::Runs;
pub(crate) use series::series_of_host;
pub(crate) use usual::{Band, usual};

/// The id of a host; `None` when it is not in history.
pub(crate) fn host_id(connection: &Connection, host: &str) -> rusqlite::Result<Option<i64>> {
    connection.prepare_cached(tables::HOST_ID)?.query_row([host], |row| row.get(0)).optional()
}

/// The id of a resource; `None` when no host has it.
pub(crate) fn resource_id(
    connection: &Connection,
    resource: &str,
) -> rusqlite::Result<Option<i64>> {
    let mut statement = connection.prepare_cached(tables::RESOURCE_ID)?;
    statement.query_row([resource], |row| row.get(0)).optional()
}

/// One series of a host for each of `resources`, from one tier, merged into the columns of `grid`;
/// `None` when the host is not in history.
pub(crate) fn series(
    connection: &Connection,
    tier: Tier,
    host: &str,
    resources: &[Box<str>],
    grid: Grid,
) -> rusqlite::Result<Option<Vec<Series>>> {
    let Some(host_id) = host_id(connection, host)? else { return Ok(None) };
    let mut statement = connection.prepare_cached(&tables::range(tier))?;
    let mut all = Vec::with_capacity(resources.len());
    for resource in resources {
        let mut series = Series::empty(resource, grid.columns);
        if let Some(resource_id) = resource_id(connection, resource)? {
            let (from_s, to_s) = (grid.start_ms / 1000, grid.end_ms() / 1000);
            let StoredSeries { unit, every_ms, .. } =
                series::describe(connection, (host_id, resource_id), resource)?;
            (series.unit, series.every_ms) = (unit, every_ms);
            if let Some(every_ms) = every_ms {
                let since_s = tier.bucket_s(grid.start_ms.saturating_sub(3 * every_ms) / 1000);
                series.previous = connection
                    .prepare_cached(&tables::last(tier))?
                    .query_row(params![host_id, resource_id, since_s, from_s], |row| {
                        Ok((row.get::<_, u64>(0)? * 1000, cell(row)?.average()))
                    })
                    .optional()?;
            }
            let mut rows = statement.query(params![host_id, resource_id, from_s, to_s])?;
            while let Some(row) = rows.next()? {
                let bucket_s: u64 = row.get(0)?;
                if let Some(column) = grid.column(bucket_s.saturating_mul(1000)) {
                    series.cells[column].merge(cell(row)?);
                }
            }
        }
        all.push(series);
    }
    Ok(Some(all))
}

/// The cell of a row with the columns bucket, minimum, maximum, total and samples.
fn cell(row: &rusqlite::Row<'_>) -> rusqlite::Result<Cell> {
    Ok(Cell {
        minimum: row.get(1)?,
        maximum: row.get(2)?,
        total: row.get(3)?,
        samples: row.get(4)?,
    })
}

#[cfg(test)]
mod tests;
