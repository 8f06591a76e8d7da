//! Reads one metric of all items of a kind, such as the memory of all containers, for a stacked
//! chart: the largest items, and the sum of the others.
//!
//! A host reports all items of a kind together, in a *list*. In this file a *column* is one time
//! step of the chart, except for the `<column>` in a series name, which names the metric.
//!
//! An item that exists for only half of a column's time counts with half of its value there.
//! Otherwise many short-lived containers would add up to more than the host has.

use rusqlite::Connection;

use super::columns::Series;
use super::plan::Grid;
use super::series::describe;
use super::statements;
use crate::StoredSeries;
use crate::database::resource_id;
use crate::defaults::{ITEMS_IN_STACK, MAX_METRIC_NAMES_IN_RESPONSE};
use crate::rollup::{Rollup, Steps};
use crate::series::periods_of;
use crate::spans::host_spans;
use crate::tier::{Tier, hour_s};
use crate::values::{Values, View};

/// How many cells are in memory at a time, where a cell is one column of one series. This is enough
/// for 128 series of a typical chart.
const CELLS_AT_A_TIME: usize = 128 * 1024;

/// Returns the series `<kind>:<item>:<column>` that have the highest peaks in `grid`, the highest
/// first. If there are further items, their sum follows as `<kind>:*:<column>`.
pub fn stack(
    view: View<'_>,
    tier: Tier,
    host: &str,
    (kind, column): (&str, &str),
    grid: Grid,
) -> rusqlite::Result<Vec<Series>> {
    let Some(values) = view.of(host)? else { return Ok(Vec::new()) };
    let Some(host_id) = values.host_id else { return Ok(Vec::new()) };
    let others_name = format!("{kind}:*:{column}");
    let mut statement = view.connection.prepare_cached(statements::SERIES_LIKE)?;
    let wanted = (host_id, hour_s(grid.start_ms), &others_name, MAX_METRIC_NAMES_IN_RESPONSE);
    let found = statement.query_map(wanted, |row| row.try_into())?;
    let mut found: Vec<(i64, Box<str>)> = found.collect::<Result<_, _>>()?;
    // Put the oldest names first, so that they win among equal peaks. A new item then never
    // displaces an older one with the same peak from the chart.
    found.reverse();

    // How many lists the host sent in each column. Each item's total is later divided by this
    // number. An item has one value in each list that it is in, so the number starts as the highest
    // count of values of any item, which is a lower bound.
    let mut lists = vec![0; grid.columns];
    let mut largest: Vec<(&str, Vec<Rollup>)> = Vec::new();
    let mut others = vec![Rollup::default(); grid.columns];
    for some in found.chunks((CELLS_AT_A_TIME / grid.columns.max(1)).clamp(1, 128)) {
        let ids: Vec<_> = some.iter().map(|(id, _)| Some(*id)).collect();
        for ((_, name), cells) in some.iter().zip(read_cells(&values, tier, &ids, grid)?) {
            lists
                .iter_mut()
                .zip(&cells)
                .for_each(|(lists, cell)| *lists = cell.samples.max(*lists));
            largest.push((name, cells));
        }
        largest.retain(|(_, cells)| cells.iter().any(has_values));
        // An item that is itself named `*` gets no rank, and so becomes part of the sum. Otherwise
        // its series would have the same name as the sum.
        let rank = |(name, cells): &(&str, Vec<Rollup>)| {
            let peaks = cells.iter().filter(|cell| has_values(cell)).map(|cell| cell.maximum);
            peaks.max().filter(|_| *name != others_name)
        };
        largest.sort_by_cached_key(|one| std::cmp::Reverse(rank(one)));
        let named = largest.iter().take(ITEMS_IN_STACK).filter(|one| rank(one).is_some()).count();
        for (_, cells) in largest.drain(named..) {
            others.iter_mut().zip(&cells).for_each(|(sum, cell)| sum.merge(cell));
        }
    }
    if others.iter().any(has_values) {
        largest.push((&others_name, others));
    }
    let Some((id, name)) = found.first() else { return Ok(Vec::new()) };
    let StoredSeries { unit, every_ms, .. } = describe(view.connection, (host_id, *id), name)?;
    let ids =
        [resource_id(view.connection, &periods_of(kind))?, resource_id(view.connection, "cpu")?];
    let counters = read_cells(&values, tier, &ids, grid)?;
    for (at, sampled_ms) in sampled_ms(view.connection, host_id, grid)?.into_iter().enumerate() {
        let (periods, host_samples) = (counters[0][at], counters[1][at].samples);
        lists[at] = count_lists(lists[at], periods, every_ms, (host_samples, sampled_ms));
    }
    let series = largest.into_iter().map(|(name, cells)| Series {
        resource: name.into(),
        cells: cells.into_iter().zip(&lists).map(|(cell, lists)| spread(cell, *lists)).collect(),
        unit: unit.clone(),
        every_ms,
        previous: None,
    });
    Ok(series.collect())
}

/// Estimates how many lists the host sent in one column, including the empty lists that it may have
/// left out. `at_least` is the lower bound that the items' values give. `periods` is the column of
/// an internal series, which gets one value for each list that arrives: the list's reporting
/// interval. `every_ms` is the current interval. The host sent `host_samples` samples in the
/// column, over a time of `sampled_ms`.
fn count_lists(
    at_least: u64,
    periods: Rollup,
    every_ms: Option<u64>,
    (host_samples, sampled_ms): (u64, u64),
) -> u64 {
    let counted = at_least.max(periods.samples);
    // A host without items may send no list, and older history did not count lists. So also
    // estimate their number from the time in which the host sent samples.
    let period_ms = if periods.samples > 0 { Some(periods.average() as u64) } else { every_ms };
    let expected = period_ms.map_or(0, |ms| sampled_ms / ms.max(1)).min(host_samples);
    // Use the estimate only if it exceeds the count by more than one, because a single list may
    // have slipped into the next column.
    if expected > counted + 1 { expected } else { counted }
}

/// The columns of each series in `ids`.
fn read_cells(
    values: &Values<'_>,
    tier: Tier,
    ids: &[Option<i64>],
    grid: Grid,
) -> rusqlite::Result<Vec<Vec<Rollup>>> {
    let steps = Steps { range_ms: grid.start_ms..grid.end_ms(), step_ms: grid.step_ms };
    let mut cells = vec![vec![Rollup::default(); grid.columns]; ids.len()];
    values.each(tier, ids, &steps, |index, (time_ms, rollup)| {
        if let Some(column) = grid.column(time_ms) {
            cells[index][column].merge(&rollup);
        }
    })?;
    Ok(cells)
}

/// For how long the host sent samples in each column.
fn sampled_ms(connection: &Connection, host_id: i64, grid: Grid) -> rusqlite::Result<Vec<u64>> {
    let mut sampled_ms = vec![0; grid.columns];
    for span in host_spans(connection, host_id, grid.start_ms)? {
        let mut from_ms = span.from_ms.max(grid.start_ms);
        while let Some(column) = grid.column(from_ms).filter(|_| from_ms < span.until_ms) {
            let end_ms = grid.start_ms + (column as u64 + 1) * grid.step_ms;
            sampled_ms[column] += end_ms.min(span.until_ms) - from_ms;
            from_ms = end_ms;
        }
    }
    Ok(sampled_ms)
}

const fn has_values(cell: &Rollup) -> bool {
    cell.samples > 0
}

/// Averages `cell` over all `lists` of its column, so that an item counts as 0 in a list that lacks
/// it. If `cell` is the sum of several items, its true maximum is unknown, because the items may
/// peak at different times. The highest peak of a single item is used instead, or the average if
/// that is higher.
fn spread(cell: Rollup, lists: u64) -> Rollup {
    if !has_values(&cell) {
        return cell;
    }
    let average = cell.total.divided_by(lists);
    Rollup { minimum: average, maximum: cell.maximum.max(average), samples: lists, ..cell }
}
