//! Reads the series of one host for a chart, merged into its columns.

use super::columns::Series;
use super::plan::Grid;
use super::series::describe;
use crate::StoredSeries;
use crate::database::resource_id;
use crate::rollup::{Bucket, Steps};
use crate::tier::Tier;
use crate::values::View;

/// Reads the series of `host` that `resources` names, from one tier, and merges each into the
/// columns of `grid`. Returns `None` when the host is not in history.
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

    // The values of containers, drives and other collector data are far apart in time (`every_ms`).
    // So that their lines reach the chart's left edge, also find the last value before the first
    // column.
    let since_ms = |series: &Series| {
        series.every_ms.map(|every_ms| tier.bucket_ms(grid.start_ms.saturating_sub(3 * every_ms)))
    };
    let Some(earliest_ms) = all.iter().filter_map(since_ms).min() else { return Ok(Some(all)) };
    let list_ids: Vec<_> = ids.iter().zip(&all).map(|(id, one)| one.every_ms.and(*id)).collect();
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
