//! Ranks the metrics of a host by how much they changed, or *moved*, in a range of time. Time is
//! divided into *columns* of equal width, and each metric is averaged in each column.
//!
//! A metric's score is its largest distance, within the range, from its median just before the
//! range. That distance is measured in standard deviations of the preceding day, so the score has
//! no unit. Any change counts, except that a percentage must change by a minimum amount. The score
//! only ranks: it does not say that anything is wrong.

use resources_model::contract::HostName;
use resources_model::millis::DAY_MS;
use serde::{Deserialize, Serialize};

use super::plan::{Grid, Range};
use super::series::{SeriesFilter, series_of_host};
use crate::database::resource_id;
use crate::decimal::Decimal;
use crate::rollup::Rollup;
use crate::tier::{Retention, Tier};
use crate::values::View;

/// The median is taken over a baseline just before the range. The baseline is this many times as
/// long as the range, and has at least [`MIN_BASELINE_COLUMNS`] columns.
const BASELINE_LENGTHS: usize = 4;
const MIN_BASELINE_COLUMNS: usize = 60;
/// The range is divided into at most this many columns, so a longer range gets wider ones.
const MAX_COLUMNS: u64 = 360;
/// The result has each metric's values for a small chart. That chart begins at least this many
/// columns before the range.
const MIN_SHOWN_BEFORE: usize = 30;
/// How many series are read at a time, which bounds the memory to about 20 MB.
const CHUNK: usize = 1_200;
/// The highest score. A metric gets it if it was constant before the range, so that its standard
/// deviation is 0.
const MAX_SCORE: f64 = 1e6;
/// A percentage that moved by fewer points is noise, however constant it had been.
const MIN_PERCENTAGE_POINTS: f64 = 0.5;

/// The metrics that changed most in a range of time.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct MovedMetrics {
    /// The time of the first entry in each metric's `values`. It lies before the requested range.
    pub start_ms: u64,
    /// The time between two values.
    pub step_ms: u64,
    /// The metrics, the highest score first. A metric is left out if it did not change, or has no
    /// values before the range.
    pub metrics: Vec<MovedMetric>,
}

/// One metric, and how much it changed.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct MovedMetric {
    /// The name of the metric.
    pub resource: Box<str>,
    /// The metric's unit; empty for a plain number.
    pub unit: Box<str>,
    /// The distance from `before` to `peak`, in standard deviations of the day before; at most a
    /// million.
    pub score: f64,
    /// The metric's median just before the range.
    pub before: f64,
    /// The value within the range that is farthest from `before`.
    pub peak: f64,
    /// The metric's averages, one for each step from `start_ms` to the end of the range; `null` in
    /// a gap.
    pub values: Vec<Option<f64>>,
}

/// Finds the metrics that moved most, at most `limit`, for "What else changed"; `None` when the
/// host is not in history.
pub fn moved(
    view: View<'_>,
    host: &HostName,
    range: Range,
    limit: usize,
    retention: &Retention,
    now_ms: u64,
) -> rusqlite::Result<Option<MovedMetrics>> {
    let Some(stored) = series_of_host(view, host.clone(), SeriesFilter::ALL)? else {
        return Ok(None);
    };
    let (tier, grid, first) = plan(range, retention, now_ms);
    let shown = first.saturating_sub((grid.columns - first).max(MIN_SHOWN_BEFORE));
    let mut metrics = Vec::new();
    for chunk in stored.series.chunks(CHUNK) {
        let Some(values) = view.of(host.as_str())? else { return Ok(None) };
        let ids: Vec<_> = chunk
            .iter()
            .map(|it| resource_id(view.connection, &it.resource))
            .collect::<Result<_, _>>()?;
        let mut cells = vec![Mean::default(); chunk.len() * grid.columns];
        values.each(tier, &ids, &grid.steps(), |index, (time_ms, rollup)| {
            if let Some(column) = grid.column(time_ms) {
                cells[index * grid.columns + column].add(&rollup);
            }
        })?;
        for (series, cells) in chunk.iter().zip(cells.chunks(grid.columns)) {
            let Some([score, before, peak]) = score(cells, first).map(|it| it.map(rounded)) else {
                continue;
            };
            if series.unit.as_deref() == Some("%") && (peak - before).abs() < MIN_PERCENTAGE_POINTS
            {
                continue;
            }
            let values = cells[shown..].iter().map(|cell| cell.value()).collect();
            let (resource, unit) =
                (series.resource.clone(), series.unit.clone().unwrap_or_default());
            metrics.push(MovedMetric { resource, unit, score, before, peak, values });
        }
        // Equal scores, which all formerly constant metrics have, are ordered by relative change,
        // the largest first.
        let change =
            |it: &MovedMetric| (it.peak - it.before).abs() / it.peak.abs().max(it.before.abs());
        metrics.sort_by(|one, other| {
            other.score.total_cmp(&one.score).then(change(other).total_cmp(&change(one)))
        });
        metrics.truncate(limit);
    }
    let values = metrics.iter_mut().flat_map(|metric| metric.values.iter_mut().flatten());
    values.for_each(|value| *value = rounded(*value));
    Ok(Some(MovedMetrics {
        start_ms: grid.start_ms + shown as u64 * grid.step_ms,
        step_ms: grid.step_ms,
        metrics,
    }))
}

/// Returns the tier to read, the grid that covers the range and the time before it, and the index
/// of the range's first column.
fn plan(range: Range, retention: &Retention, now_ms: u64) -> (Tier, Grid, usize) {
    let length_ms = range.to_ms - range.from_ms;
    let past_ms = (length_ms * BASELINE_LENGTHS as u64).max(DAY_MS);
    let has_minutes =
        range.from_ms >= retention.oldest_s(Tier::Minute, now_ms) * 1_000 + Tier::Hour.width_ms();
    let tier = if has_minutes && length_ms <= DAY_MS { Tier::Minute } else { Tier::Hour };
    let step_ms = length_ms.div_ceil(MAX_COLUMNS).next_multiple_of(tier.width_ms());
    let from_ms = tier.bucket_ms(range.from_ms);
    let before = past_ms.min(from_ms) / step_ms;
    let [first, in_range] = [before, (range.to_ms - from_ms).div_ceil(step_ms)]
        .map(|it| usize::try_from(it).unwrap_or(0));
    (tier, Grid { start_ms: from_ms - before * step_ms, step_ms, columns: first + in_range }, first)
}

/// The running average of one column.
#[derive(Debug, Clone, Copy, Default)]
struct Mean {
    mean: f32,
    samples: f32,
}

impl Mean {
    /// Adds a bucket with float arithmetic. A host with 100 containers has a million buckets, for
    /// which the exact average is too slow.
    #[expect(clippy::cast_possible_truncation, reason = "seven digits suffice")]
    fn add(&mut self, rollup: &Rollup) {
        let (mean, samples) =
            (rollup.total.approximate() / rollup.samples as f64, rollup.samples as f32);
        self.samples += samples;
        self.mean += (mean as f32 - self.mean) * (samples / self.samples);
    }

    fn value(self) -> Option<f64> {
        (self.samples > 0.0).then(|| self.mean.into())
    }
}

fn rounded(value: f64) -> f64 {
    Decimal::of(value).to_f64()
}

/// The score, the median and the peak of a metric whose range begins at the column `first`.
fn score(cells: &[Mean], first: usize) -> Option<[f64; 3]> {
    let (past, in_range) = cells.split_at(first);
    let mut past: Vec<f64> = past.iter().filter_map(|cell| cell.value()).collect();
    if past.is_empty() {
        return None;
    }
    let count = past.len() as f64;
    let mean = past.iter().sum::<f64>() / count;
    let deviation = (past.iter().map(|value| (value - mean).powi(2)).sum::<f64>() / count).sqrt();
    let older =
        past.len().saturating_sub((in_range.len() * BASELINE_LENGTHS).max(MIN_BASELINE_COLUMNS));
    let baseline = &mut past[older..];
    let median = *baseline.select_nth_unstable_by(baseline.len() / 2, f64::total_cmp).1;
    let distance = |value: &f64| (value - median).abs();
    let peak = in_range
        .iter()
        .filter_map(|cell| cell.value())
        .max_by(|one, other| distance(one).total_cmp(&distance(other)))?;
    (distance(&peak) > 0.0).then(|| [(distance(&peak) / deviation).min(MAX_SCORE), median, peak])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn score_of(values: &[f32]) -> Option<[f64; 3]> {
        let cell = |mean: &f32| Mean { mean: *mean, samples: f32::from(!mean.is_nan()) };
        score(&values.iter().map(cell).collect::<Vec<_>>(), 4)
    }

    #[test]
    fn the_score_is_the_same_in_any_unit_and_direction() {
        assert_eq!(score_of(&[1.0, 3.0, 1.0, 3.0, 4.0, 13.0]), Some([10.0, 3.0, 13.0]));
        assert_eq!(
            score_of(&[100.0, 300.0, 100.0, 300.0, -700.0, f32::NAN]),
            Some([10.0, 300.0, -700.0])
        );
    }

    #[test]
    fn a_constant_ranks_first_if_it_moves_and_a_metric_without_values_not_at_all() {
        assert_eq!(score_of(&[0.0, 0.0, 0.0, 0.0, 1.0]), Some([MAX_SCORE, 0.0, 1.0]));
        assert_eq!(score_of(&[7.0; 5]), None);
        assert_eq!(score_of(&[1.0, 2.0, 3.0, 4.0, f32::NAN]), None);
        assert_eq!(score_of(&[f32::NAN, f32::NAN, f32::NAN, f32::NAN, 1.0]), None);
    }
}
