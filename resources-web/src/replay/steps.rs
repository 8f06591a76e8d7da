//! Reads a metric's history as *steps*, to replay a threshold over it. A step is a span of time
//! with the metric's lowest, average and highest value. Steps are a minute long, but have the
//! finest stored resolution where the metric is near the threshold.

use resources_history::Tier;
use resources_history::read::{Charts, Grid, Series};
use resources_rules::replay::{Replay, ReplayStep};

use super::sources::Source;

const HOUR_MS: u64 = Tier::Hour.width_ms();

/// The length of the shortest step, which is used for raw samples.
pub(super) const FINEST_MS: u64 = 1_000;

/// Computes the metric `source` from its stored series, `parts`. Returns one step for each column
/// (time slot) of `grid` that has samples.
pub(super) fn of(source: &Source, parts: &[Series], grid: Grid) -> Vec<ReplayStep> {
    let step = |(column, start_ms): (usize, u64)| {
        let cells = parts.iter().map(|part| &part.cells[column]).filter(|cell| cell.samples > 0);
        let samples = cells.clone().map(|cell| cell.samples).max()?;
        let values = cells.map(|it| [it.minimum.to_f64(), it.average(), it.maximum.to_f64()]);
        let largest = values.reduce(|one, other| [0, 1, 2].map(|at| one[at].max(other[at])))?;
        // A negative factor swaps the minimum and the maximum.
        let [one, average, other] = largest.map(|value| source.offset + source.factor * value);
        // Estimate the time from the column's first sample to its last.
        let width_ms = grid.step_ms - grid.step_ms / samples;
        Some(ReplayStep {
            start_ms,
            width_ms,
            lowest: one.min(other),
            average,
            highest: one.max(other),
        })
    };
    grid.starts_ms().enumerate().filter_map(step).collect()
}

/// Replaces `minutes` with finer steps in each hour in which a sample could raise an alert or keep
/// one raised, beginning with the newest hour. Reading one hour of one series reduces `budget` by
/// one.
pub(super) fn refined(
    charts: &Charts<'_>,
    source: &Source,
    replay: &Replay<'_>,
    minutes: &[ReplayStep],
    budget: &mut usize,
) -> rusqlite::Result<Vec<ReplayStep>> {
    let mut hours = Vec::new();
    for hour in minutes.chunk_by(|a, b| a.start_ms / HOUR_MS == b.start_ms / HOUR_MS).rev() {
        let (mut coarse, mut refined) = (hour.to_vec(), Vec::<ReplayStep>::new());
        for tier in [Tier::Raw, Tier::TenSeconds] {
            if *budget == 0 || !coarse.iter().any(|step| replay.matters(step)) {
                break;
            }
            *budget = budget.saturating_sub(source.parts.len());
            let step_ms = tier.width_ms().max(FINEST_MS);
            let grid = Grid {
                start_ms: Tier::Hour.bucket_ms(hour[0].start_ms),
                step_ms,
                columns: (HOUR_MS / step_ms) as usize,
            };
            let parts = charts.series(tier, &source.parts, grid)?;
            let minute = |step: &ReplayStep| Tier::Minute.bucket_ms(step.start_ms);
            for fine in
                of(source, &parts.unwrap_or_default(), grid).chunk_by(|a, b| minute(a) == minute(b))
            {
                if let Ok(at) = coarse.binary_search_by_key(&minute(&fine[0]), minute) {
                    coarse.remove(at);
                    refined.extend(fine);
                }
            }
        }
        coarse.append(&mut refined);
        coarse.sort_by_key(|step| step.start_ms);
        hours.push(coarse);
    }
    hours.reverse();
    Ok(hours.concat())
}
