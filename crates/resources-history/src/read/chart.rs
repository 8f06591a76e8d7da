//! Reads the series of one host for a chart.
//!
//! A chart divides its time range into *columns* of equal width, which together are its *grid*. A
//! tier stores *buckets*, each with the minimum, maximum, total and count of the samples in, say,
//! one minute. All buckets that begin in a column are merged into one value for that column.

use super::columns::Series;
use super::plan::Grid;
use super::series::describe;
use crate::StoredSeries;
use crate::database::resource_id;
use crate::rollup::{Bucket, Steps};
use crate::tier::Tier;
use crate::values::View;

/// Reads one series of `host` from `tier` for each metric name in `resources`, with one value for
/// each column of `grid`. Returns `None` when the host is not in history.
pub fn series(
    view: View<'_>,
    tier: Tier,
    host: &str,
    resources: &[Box<str>],
    grid: Grid,
) -> rusqlite::Result<Option<Vec<Series>>> {
    let Some(values) = view.of(host)? else { return Ok(None) };
    let (mut all, mut ids) = (Vec::new(), Vec::new());
    for resource in resources {
        let mut series = Series::empty(resource, grid.columns);
        let id = resource_id(view.connection, resource)?;
        if let Some(ids) = values.host_id.zip(id) {
            let StoredSeries { unit, every_ms, .. } = describe(view.connection, ids, resource)?;
            (series.unit, series.every_ms) = (unit, every_ms);
        }
        all.push(series);
        ids.push(id);
    }
    let columns = Steps { range_ms: grid.start_ms..grid.end_ms(), step_ms: grid.step_ms };
    values.each(tier, &ids, &columns, |index, (time_ms, rollup)| {
        if let Some(column) = grid.column(time_ms) {
            all[index].cells[column].merge(&rollup);
        }
    })?;

    // A collector may report its containers or drives only every few minutes (`every_ms`). The
    // first columns of such a series can then be empty, and its line would begin to the right of
    // the chart's edge. So also find the series' last value before the first column, looking back
    // at most three of its intervals.
    let since_ms = |series: &Series| {
        series.every_ms.map(|every_ms| tier.bucket_ms(grid.start_ms.saturating_sub(3 * every_ms)))
    };
    let Some(earliest_ms) = all.iter().filter_map(since_ms).min() else { return Ok(Some(all)) };
    let list_ids: Vec<_> = ids.iter().zip(&all).map(|(id, one)| one.every_ms.and(*id)).collect();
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
