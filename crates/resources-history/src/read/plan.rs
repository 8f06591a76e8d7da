//! Decides from which tier a chart is read, and how its time range is divided into *columns* of
//! equal width, each of which gets one value. It does no I/O.

use crate::rollup::Steps;
use crate::tier::{Retention, Tier};

/// A range may begin this long before a tier's oldest data, and still be read from that tier. A
/// query for exactly the retention period arrives a moment after its range was computed, and that
/// delay must not select a coarser tier.
const SLACK_MS: u64 = 60_000;

/// The minimum column width for a host whose samples state no interval.
const DEFAULT_INTERVAL_MS: u64 = 1_000;

/// Columns are at least as wide as a host's sampling interval, but an interval counts as at most
/// this long.
const MAX_INTERVAL_MS: u64 = 3_600_000;

/// A range of time, in milliseconds since the epoch: from `from_ms` up to, not including,
/// `to_ms`, which is later.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Range {
    pub from_ms: u64,
    pub to_ms: u64,
}

impl Range {
    /// All times.
    pub const ALL: Self = Self { from_ms: 0, to_ms: u64::MAX / 2 };

    pub const fn ms(self) -> std::ops::Range<u64> {
        self.from_ms..self.to_ms
    }

    const fn length_ms(self) -> u64 {
        self.to_ms - self.from_ms
    }
}

/// Columns of equal width that cover a range.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Grid {
    /// Start of the first column, in milliseconds since the epoch.
    pub start_ms: u64,
    /// Width of a column.
    pub step_ms: u64,
    pub columns: usize,
}

impl Grid {
    /// The grid with the narrowest columns that covers `range` in at most `points` columns, each a
    /// multiple of `unit_ms` wide. `points` and `unit_ms` are at least 1.
    ///
    /// Columns start at multiples of their width, so that a moving range gets the same columns
    /// again. A single column starts where the range does.
    fn over(range: Range, points: usize, unit_ms: u64) -> Self {
        let max_columns = u64::try_from(points).unwrap_or(u64::MAX);
        let step_for = |columns: u64| range.length_ms().div_ceil(columns).next_multiple_of(unit_ms);
        let narrowest = Self::aligned(range, step_for(max_columns));
        if narrowest.columns <= points {
            return narrowest;
        }
        // Alignment can add a column, so plan for one fewer.
        match max_columns.checked_sub(1) {
            Some(fewer) if fewer > 0 => Self::aligned(range, step_for(fewer)),
            _ => {
                let start_ms = range.from_ms - range.from_ms % unit_ms;
                let step_ms = (range.to_ms - start_ms).next_multiple_of(unit_ms);
                Self { start_ms, step_ms, columns: 1 }
            }
        }
    }

    fn aligned(range: Range, step_ms: u64) -> Self {
        let start_ms = range.from_ms - range.from_ms % step_ms;
        let columns = (range.to_ms - start_ms).div_ceil(step_ms);
        Self { start_ms, step_ms, columns: usize::try_from(columns).unwrap_or(usize::MAX) }
    }

    /// End of the last column.
    pub fn end_ms(&self) -> u64 {
        self.start_ms + self.step_ms * self.columns as u64
    }

    /// The columns as the steps of a read.
    pub(crate) fn steps(&self) -> Steps {
        Steps { range_ms: self.start_ms..self.end_ms(), step_ms: self.step_ms }
    }

    /// The column of an instant.
    pub fn column(&self, timestamp_ms: u64) -> Option<usize> {
        let since_start = timestamp_ms.checked_sub(self.start_ms)?;
        usize::try_from(since_start / self.step_ms).ok().filter(|column| *column < self.columns)
    }

    /// Start of each column.
    pub fn starts_ms(&self) -> impl Iterator<Item = u64> + use<> {
        let Self { start_ms, step_ms, columns } = *self;
        (0..columns as u64).map(move |column| start_ms + column * step_ms)
    }
}

/// What the planner knows about the raw samples of a host.
#[derive(Debug, Clone, Copy, Default)]
pub struct Samples {
    /// The time between samples, if the host's tracker states one.
    pub interval_ms: Option<u64>,
    /// Whether the raw samples of the range are kept beyond their retention, because an alert began
    /// then.
    pub is_kept_for_alert: bool,
}

/// The tier and the columns with which a query is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Plan {
    pub tier: Tier,
    pub grid: Grid,
}

impl Plan {
    /// Chooses the tier and the columns. Only tiers that reach back to the start of `range` are
    /// considered. The coarsest of them that is fine enough for `points` columns is chosen, as a
    /// finer tier gives the same values for more work. If none is fine enough, the finest of them
    /// is chosen.
    pub fn new(
        range: Range,
        points: usize,
        retention: &Retention,
        samples: Samples,
        now_ms: u64,
    ) -> Self {
        let wanted_ms = (range.length_ms() / u64::try_from(points).unwrap_or(u64::MAX)).max(1);
        let covers = |tier: &Tier| {
            let kept_ms = retention.oldest_s(*tier, now_ms).saturating_mul(1000);
            range.from_ms.saturating_add(SLACK_MS) >= kept_ms
                || (*tier == Tier::Raw && samples.is_kept_for_alert)
        };
        let tiers = || Tier::ALL.into_iter().filter(covers);
        let fine_enough = tiers().rev().find(|tier| tier.width_ms() <= wanted_ms);
        // If no tier reaches back to the start of the range, use the tier with the longest
        // retention, which covers the largest part of it.
        let longest = Tier::ALL.into_iter().max_by_key(|tier| retention.of(*tier));
        let tier = fine_enough.or_else(|| tiers().next()).or(longest).unwrap_or(Tier::Hour);
        // Columns that are narrower than the interval would look like gaps.
        let interval_ms = samples.interval_ms.filter(|ms| *ms > 0).unwrap_or(DEFAULT_INTERVAL_MS);
        let min_step_ms = if tier == Tier::Raw { interval_ms.min(MAX_INTERVAL_MS) } else { 1 };
        Self {
            tier,
            grid: Grid::over(range, points, min_step_ms.next_multiple_of(tier.width_ms())),
        }
    }
}

#[cfg(test)]
mod tests;
