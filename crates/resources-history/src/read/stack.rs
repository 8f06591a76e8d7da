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
use crate::decimal::Decimal;
use crate::defaults::ITEMS_IN_STACK;
use crate::rollup::Rollup;
use crate::series::periods_of;
use crate::spans::host_spans;
use crate::tier::{Tier, hour_s};
use crate::values::{Values, View};

/// How many cells are in memory at a time, where a cell is one column of one series. This is enough
/// for 128 series of a typical chart.
const CELLS_AT_A_TIME: usize = 128 * 1024;

/// How many names of series are in memory at a time.
const NAMES_AT_A_TIME: usize = 10_000;

/// The cells of one series that have values, each with its column, in the order of the columns. A
/// short-lived container has only one, however long the chart is.
type Cells = Vec<(usize, Rollup)>;

/// The items that were read so far.
struct Stack {
    /// The name of the sum of the items that are not among the largest.
    others_name: Box<str>,
    /// The peak, the name and the cells of the largest items, the largest first.
    largest: Vec<(Decimal, Box<str>, Cells)>,
    others: Vec<Rollup>,
    /// The highest count of values of any item in each column. An item has one value in each list
    /// that it is in, so this is a lower bound for the number of lists.
    lists: Vec<u64>,
}

impl Stack {
    /// Adds an item. Among equal peaks the item that was added first wins.
    fn add(&mut self, name: &str, cells: Cells) {
        for (column, cell) in &cells {
            self.lists[*column] = cell.samples.max(self.lists[*column]);
        }
        let Some(peak) = cells.iter().map(|(_, cell)| cell.maximum).max() else { return };
        // An item that is itself named `*` becomes part of the sum. Otherwise its series would have
        // the same name as the sum.
        if *name == *self.others_name {
            return self.add_to_others(&cells);
        }
        let rank = self.largest.partition_point(|(other, ..)| *other >= peak);
        self.largest.insert(rank, (peak, name.into(), cells));
        if self.largest.len() > ITEMS_IN_STACK
            && let Some((.., smallest)) = self.largest.pop()
        {
            self.add_to_others(&smallest);
        }
    }

    fn add_to_others(&mut self, cells: &Cells) {
        cells.iter().for_each(|(column, cell)| self.others[*column].merge(cell));
    }
}

/// Returns the series `<kind>:<item>:<column>` that have the highest peaks in `grid`, the highest
/// first. If there are further items, their sum follows as `<kind>:*:<column>`.
pub fn stack(
    view: View<'_>,
    tier: Tier,
    host: &str,
    (kind, column): (&str, &str),
    grid: Grid,
) -> rusqlite::Result<Vec<Series>> {
    let Some(mut values) = view.of(host)? else { return Ok(Vec::new()) };
    let (connection, pattern) = (view.connection, format!("{kind}:*:{column}"));
    let Some(host_id) = values.host_id else { return Ok(Vec::new()) };
    let counter_ids =
        [resource_id(connection, &periods_of(kind))?, resource_id(connection, "cpu")?];
    let mut stack = Stack {
        others_name: pattern.as_str().into(),
        largest: Vec::new(),
        others: vec![Rollup::default(); grid.columns],
        lists: vec![0; grid.columns],
    };
    // The oldest names come first, so that they win among equal peaks. A new item then never
    // displaces an older one with the same peak from the chart.
    let mut statement = connection.prepare_cached(statements::SERIES_LIKE)?;
    let wanted = (host_id, hour_s(grid.start_ms), &pattern);
    let mut found =
        statement.query_map(wanted, |row| <(Option<i64>, Box<str>)>::try_from(row))?.fuse();
    let mut oldest = None;
    loop {
        let (ids, names): (Vec<_>, Vec<_>) =
            found.by_ref().take(NAMES_AT_A_TIME).collect::<Result<_, _>>()?;
        let Some((&Some(id), name)) = ids.first().zip(names.first()) else { break };
        if oldest.is_none() {
            oldest = Some(describe(connection, (host_id, id), name)?);
        }
        values.prefetch(&[&ids[..], &counter_ids].concat(), &grid.steps().range_ms)?;
        let count = (CELLS_AT_A_TIME / grid.columns.max(1)).clamp(1, 128);
        for (ids, names) in ids.chunks(count).zip(names.chunks(count)) {
            for (name, cells) in names.iter().zip(read_cells(&values, tier, ids, grid)?) {
                stack.add(name, cells);
            }
        }
    }
    let Some(StoredSeries { unit, every_ms, .. }) = oldest else { return Ok(Vec::new()) };
    let Stack { others_name, largest, others, mut lists } = stack;

    // Each item's total is divided by the number of lists that the host sent in its column.
    let counters = read_cells(&values, tier, &counter_ids, grid)?;
    let [periods, cpu] = [0, 1].map(|at| with_gaps(&counters[at], grid));
    for (at, sampled_ms) in sampled_ms(connection, host_id, grid)?.into_iter().enumerate() {
        lists[at] = count_lists(lists[at], periods[at], every_ms, (cpu[at].samples, sampled_ms));
    }
    let largest = largest.into_iter().map(|(_, name, cells)| (name, with_gaps(&cells, grid)));
    let others = others.iter().any(has_values).then_some((others_name, others));
    let series = largest.chain(others).map(|(resource, cells)| Series {
        resource,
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

/// The cells of each series in `ids`.
fn read_cells(
    values: &Values<'_>,
    tier: Tier,
    ids: &[Option<i64>],
    grid: Grid,
) -> rusqlite::Result<Vec<Cells>> {
    let mut all = vec![Cells::new(); ids.len()];
    values.each(tier, ids, &grid.steps(), |index, (time_ms, rollup)| {
        let (cells, Some(column)) = (&mut all[index], grid.column(time_ms)) else { return };
        // Buckets nearly always arrive in order, so search from the end.
        match cells.iter().rposition(|(other, _)| *other <= column) {
            Some(at) if cells[at].0 == column => cells[at].1.merge(&rollup),
            before => cells.insert(before.map_or(0, |at| at + 1), (column, rollup)),
        }
    })?;
    Ok(all)
}

/// One cell for each column of `grid`.
fn with_gaps(cells: &Cells, grid: Grid) -> Vec<Rollup> {
    let mut all = vec![Rollup::default(); grid.columns];
    for (column, cell) in cells {
        all[*column] = *cell;
    }
    all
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
