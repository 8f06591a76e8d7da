//! The range in which a figure usually is at one hour of the week. The observer raises alerts by it,
//! and the page draws it. No I/O, no clock.
//!
//! A value is unusual when its modified z-score (Iglewicz and Hoaglin) is above 3.5: its distance
//! from the median, in units of the median absolute deviation. Unlike mean and standard deviation
//! these are not moved by one bad week.

use std::ops::RangeInclusive;

use crate::metric::MetricName;

/// An hour in milliseconds. Hours are counted from the Unix epoch.
pub const HOUR_MS: u64 = 3_600_000;

const WEEK_HOURS: u64 = 7 * 24;

/// Weeks that are compared.
const WEEKS: u64 = 4;

/// With fewer weeks a median says nothing.
const LEAST_WEEKS: usize = 3;

/// How many hours back [`band`] looks at most.
pub const HOURS_BACK: u64 = WEEKS * WEEK_HOURS + 1;

/// A modified z-score of 3.5, in median absolute deviations.
const DEVIATIONS: f64 = 3.5 / 0.6745;

/// The usual range of the figure `name` in `hour`; `None` until it is known for three weeks.
/// `mean_of` gives its mean in an earlier hour.
///
/// The range covers the hours before and after, too: jobs begin late, and summer time moves them.
pub fn band(
    name: &str,
    hour: u64,
    mut mean_of: impl FnMut(u64) -> Option<f64>,
) -> Option<RangeInclusive<f64>> {
    let scale = Scale::of(name);
    let mut around = |hour: u64| {
        let earlier = (1..=WEEKS).filter_map(|weeks| hour.checked_sub(weeks * WEEK_HOURS));
        scale.range(earlier.filter_map(&mut mean_of).collect())
    };
    let own = around(hour)?;
    let neighbours = [hour.saturating_sub(1), hour + 1].into_iter().filter_map(around);
    let (low, high) = neighbours.fold(own, |all, one| (all.0.min(one.0), all.1.max(one.1)));
    Some(low..=high)
}

/// What kind of figure it is. A figure that hardly varies has a deviation near zero, so each kind has
/// a least distance from the median.
#[derive(Debug, Clone, Copy)]
enum Scale {
    Percentage,
    Load,
    Other,
}

impl Scale {
    /// By its name in a rule or in history.
    fn of(name: &str) -> Self {
        match MetricName::of_resource(name).family().map(|family| (family.kind, family.unit)) {
            Some(("load" | "load_1m" | "load_5m" | "load_15m", _)) => Self::Load,
            // A process on two cores is at 200 %, and so may be an item of a list.
            Some((kind, "%")) if kind != "process" => Self::Percentage,
            _ => Self::Other,
        }
    }

    /// The usual range by the means of one hour in several weeks.
    fn range(self, means: Vec<f64>) -> Option<(f64, f64)> {
        if means.len() < LEAST_WEEKS {
            return None;
        }
        let is_never_negative = means.iter().all(|mean| *mean >= 0.0);
        let middle = median(means.clone());
        let deviation = median(means.into_iter().map(|mean| (mean - middle).abs()).collect());
        let (least, most) = match self {
            Self::Percentage => (15.0, 100.0),
            Self::Load => ((middle / 2.0).max(1.0), f64::MAX),
            Self::Other => (middle.abs() / 2.0, f64::MAX),
        };
        let distance = (deviation * DEVIATIONS).max(least);
        let low = middle - distance;
        Some((if is_never_negative { low.max(0.0) } else { low }, (middle + distance).min(most)))
    }
}

fn median(mut values: Vec<f64>) -> f64 {
    values.sort_unstable_by(f64::total_cmp);
    f64::midpoint(values[(values.len() - 1) / 2], values[values.len() / 2])
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 500_000;

    /// The band when every hour of each week before had this mean, the last week first.
    fn of_weeks(name: &str, means: &[f64]) -> Option<RangeInclusive<f64>> {
        let week_of = |hour: u64| usize::try_from((NOW + 1 - hour) / WEEK_HOURS - 1).unwrap();
        band(name, NOW, |hour| means.get(week_of(hour)).copied())
    }

    #[test]
    fn three_weeks_are_needed() {
        assert_eq!(of_weeks("cpu", &[40.0, 40.0]), None);
        assert_eq!(of_weeks("cpu", &[40.0, 40.0, 40.0]), Some(25.0..=55.0));
    }

    #[test]
    fn one_bad_week_does_not_move_the_band() {
        assert_eq!(of_weeks("cpu", &[99.0, 20.0, 20.0, 20.0]), Some(5.0..=35.0));
    }

    #[test]
    fn a_figure_that_varies_has_a_wider_band() {
        let band = of_weeks("figure:jobs", &[80.0, 100.0, 120.0]).unwrap();
        assert_eq!((*band.start(), band.end().round()), (0.0, 204.0));
        assert_eq!(of_weeks("figure:jobs", &[100.0; 3]), Some(50.0..=150.0));
        assert_eq!(of_weeks("load_1m", &[0.25; 3]), Some(0.0..=1.25));
        assert_eq!(of_weeks("memory", &[95.0; 3]), Some(80.0..=100.0));
        assert_eq!(of_weeks("iowait", &[2.0; 3]), Some(0.0..=17.0));
        assert_eq!(of_weeks("memory_used_bytes", &[4e9; 3]), Some(2e9..=6e9));
    }

    #[test]
    fn a_job_may_come_an_hour_late() {
        let mean_of =
            |hour: u64| Some(if (NOW - hour).is_multiple_of(WEEK_HOURS) { 80.0 } else { 5.0 });
        let highest = |hour| *band("cpu", hour, mean_of).unwrap().end();
        assert_eq!([NOW, NOW + 1, NOW + 2].map(highest), [95.0, 95.0, 20.0]);
    }
}
