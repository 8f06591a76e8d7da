//! Reads the series of one host for a chart.
//!
//! A chart divides its time range into *columns* of equal width, which together are its *grid*. A
//! tier stores *buckets*, each with the minimum, maximum, total and count of the samples in, say,
//! one minute. All buckets that begin in a column are merged into one value for that column.

use rusqlite::Connection;

use super::columns::Series;
use super::plan::Grid;
use super::series::describe;
use crate::StoredSeries;
use crate::database::resource_id;
use crate::rollup::{Bucket, Steps};
use crate::tier::Tier;
use crate::values::{Values, View};

/// Reads one series of `host` from `tier` for each metric name in `resources`, with one value for
/// each column of `grid`. Returns `None` when the host is not in history.
pub fn series(
    view: View<'_>,
    tier: Tier,
    host: &str,
    resources: &[Box<str>],
    grid: Grid,
) -> rusqlite::Result<Option<Vec<Series>>> {
    Charts::of(view, host, resources, grid)?.series(tier, resources, grid)
}

/// A snapshot of one host, from which many charts can be read.
#[expect(missing_debug_implementations, reason = "it has a callback")]
pub struct Charts<'a> {
    connection: &'a Connection,
    /// `None` when the host is not in history.
    values: Option<Values<'a>>,
}

impl<'a> Charts<'a> {
    /// Takes the snapshot. Charts of `resources` within `grid` then share one scan of the samples
    /// that are not packed yet; any other chart needs its own.
    pub fn of(
        view: View<'a>,
        host: &str,
        resources: &[Box<str>],
        grid: Grid,
    ) -> rusqlite::Result<Self> {
        let (connection, mut values) = (view.connection, view.of(host)?);
        if let Some(values) = &mut values {
            let ids = resources.iter().map(|resource| resource_id(connection, resource));
            values.prefetch(&ids.collect::<Result<Vec<_>, _>>()?, &grid.steps().range_ms)?;
        }
        Ok(Self { connection, values })
    }

    /// Like the function [`series`].
    pub fn series(
        &self,
        tier: Tier,
        resources: &[Box<str>],
        grid: Grid,
    ) -> rusqlite::Result<Option<Vec<Series>>> {
        let Some(values) = &self.values else { return Ok(None) };
        let (mut all, mut ids) = (Vec::new(), Vec::new());
        for resource in resources {
            let mut series = Series::empty(resource, grid.columns);
            let id = resource_id(self.connection, resource)?;
            if let Some(ids) = values.host_id.zip(id) {
                let StoredSeries { unit, every_ms, .. } = describe(self.connection, ids, resource)?;
                (series.unit, series.every_ms) = (unit, every_ms);
            }
            all.push(series);
            ids.push(id);
        }
        values.each(tier, &ids, &grid.steps(), |index, (time_ms, rollup)| {
            if let Some(column) = grid.column(time_ms) {
                all[index].cells[column].merge(&rollup);
            }
        })?;

        // A collector may report its containers or drives only every few minutes (`every_ms`). The
        // first columns of such a series can then be empty, and its line would begin to the right
        // of the chart's edge. So also find the series' last value before the first column, looking
        // back at most three of its intervals.
        let since_ms = |series: &Series| {
            series
                .every_ms
                .map(|every_ms| tier.bucket_ms(grid.start_ms.saturating_sub(3 * every_ms)))
        };
        let Some(earliest_ms) = all.iter().filter_map(since_ms).min() else { return Ok(Some(all)) };
        let list_ids: Vec<_> =
            ids.iter().zip(&all).map(|(id, one)| one.every_ms.and(*id)).collect();
        // The newest bucket of each series so far. Buckets arrive in any order, and one bucket may
        // arrive in several parts.
        let mut last = vec![Bucket::default(); all.len()];
        let before = Steps::of_each_bucket(earliest_ms..grid.start_ms);
        values.each(tier, &list_ids, &before, |index, bucket| match &mut last[index] {
            (last_ms, rollup) if *last_ms == bucket.0 => rollup.merge(&bucket.1),
            last if last.0 < bucket.0 => *last = bucket,
            _ => {}
        })?;
        for (series, (time_ms, rollup)) in all.iter_mut().zip(last) {
            if rollup.samples > 0 && Some(time_ms) >= since_ms(series) {
                series.previous = Some((time_ms, rollup.average()));
            }
        }
        Ok(Some(all))
    }
}
