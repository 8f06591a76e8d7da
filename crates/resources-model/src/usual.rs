//! Computes the usual ranges of a metric, for anomaly detection. This module does no I/O and reads
//! no clock.
//!
//! The ranges here reach from the lowest to the highest value of the last four weeks, plus a margin,
//! whatever the time of day. They are wide, so leaving one is worth an alert at once. `daily` has
//! the narrower range for each time of day, which charts draw.
//!
//! In this module an `hour` is a number of hours since the Unix epoch, and a *band* is a usual
//! range.

#[cfg(feature = "zones")]
pub mod daily;

use std::ops::{Range, RangeInclusive};

use crate::metric::{MetricName, unit_of_column};
pub use crate::millis::HOUR_MS;

/// The number of recent hours that are excluded from learning. Otherwise a slow drift would keep
/// widening the range that it is compared with.
const LAG_HOURS: u64 = 6;
/// How many hours the learned data must span. Together with [`LAG_HOURS`], a metric needs two days
/// before it has a range.
const MIN_SPAN_HOURS: u64 = 42;
/// The minimum number of hours with a value. It is low because a script may send one value a day.
const MIN_HOURS: usize = 14;
/// How many hours back [`band`] looks at most.
pub const HOURS_BACK: u64 = 28 * 24 + 1;

/// The past hours from which the usual range for `hour` is learned.
#[must_use]
pub const fn learned_hours(hour: u64) -> Range<u64> {
    hour.saturating_sub(HOURS_BACK)..hour.saturating_sub(LAG_HOURS)
}

/// Whether there is enough data for a range. `hours` is how many of the [`learned_hours`] have a
/// value, and `span` is the number of hours from the first value to the end of the learned hours.
#[must_use]
pub const fn is_learned(hours: usize, span: u64) -> bool {
    hours >= MIN_HOURS && span >= MIN_SPAN_HOURS
}

/// The usual range of the hourly average of the metric `name` in `hour`; `None` until the metric
/// has been known for two days. `mean_of` returns the metric's mean in an earlier hour.
pub fn band(
    name: &str,
    hour: u64,
    mut mean_of: impl FnMut(u64) -> Option<f64>,
) -> Option<RangeInclusive<f64>> {
    let learned = learned_hours(hour);
    let (hours, means): (Vec<u64>, Vec<f64>) =
        learned.clone().filter_map(|hour| Some((hour, mean_of(hour)?))).unzip();
    let [low, high] = [f64::min, f64::max].map(|pick| means.iter().copied().reduce(pick));
    is_learned(hours.len(), learned.end - hours.first()?)
        .then_some(Timescale::Hour.band(name, low?..=high?))
}

/// The time over which a metric is averaged before it is compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Timescale {
    /// About two minutes, for peaks and drops.
    Minutes,
    /// About an hour, for shifts that stay within the usual peaks.
    Hour,
}

impl Timescale {
    /// The time constant of the moving average, in seconds.
    #[must_use]
    pub const fn seconds(self) -> f32 {
        match self {
            Self::Minutes => 120.0,
            Self::Hour => 3_600.0,
        }
    }

    /// The usual range of the metric `name`, whose moving average has stayed within `seen`.
    #[must_use]
    pub fn band(self, name: &str, seen: RangeInclusive<f64>) -> RangeInclusive<f64> {
        let (low, high) = seen.into_inner();
        let (width_share, scale_share) = match self {
            Self::Minutes => (0.05, 0.2),
            Self::Hour => (0.3, 0.01),
        };
        // The margin is a share of the width of `seen`, but at least a share of the metric's full
        // scale.
        let name = MetricName::of_resource(name);
        let margin = ((high - low) * width_share).max(full_scale(name) * scale_share);
        widened(name, low..=high, margin)
    }
}

/// The size of a large value, or 0 if that is unknown. Only a host's loads and percentages have one.
fn full_scale(name: MetricName<'_>) -> f64 {
    match name.family().map(|it| (it.kind, it.unit)) {
        Some(("load" | "load_1m" | "load_5m" | "load_15m", _)) => 10.0,
        Some((_, "%")) => 100.0,
        _ => 0.0,
    }
}

/// Adds `margin` to each side of `seen`, within the values that the metric can have.
fn widened(name: MetricName<'_>, seen: RangeInclusive<f64>, margin: f64) -> RangeInclusive<f64> {
    let ((low, high), (min, max)) = (seen.into_inner(), bounds(name));
    // A bound that the metric has crossed is no bound: the load of a UPS can exceed 100 %.
    let min = if low < min { f64::MIN } else { min };
    let max = if high > max { f64::MAX } else { max };
    (low - margin).max(min)..=(high + margin).min(max)
}

/// The unit of a built-in metric.
fn unit_of(name: MetricName<'_>) -> Option<&'static str> {
    let family = name.family().filter(|family| family.kind != "figure");
    family.map(|family| family.unit).or_else(|| unit_of_column(name.kind, name.column?))
}

/// The lowest and the highest value that a metric can have. Custom metrics may have any value.
fn bounds(name: MetricName<'_>) -> (f64, f64) {
    match unit_of(name) {
        None | Some("°C") => (f64::MIN, f64::MAX),
        // The CPU usage of a process or a container is 100 % for each core.
        Some("%") if name.column != Some("cpu") => (0.0, 100.0),
        Some(_) => (0.0, f64::MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_needs_two_days_and_ignores_the_latest_hours() {
        let mean = |hour| (hour >= 1_000).then_some(if hour < 1_042 { 10.0 } else { 90.0 });
        assert_eq!(band("cpu", 1_047, mean), None);
        assert_eq!(band("cpu", 1_048, mean), Some(9.0..=11.0));
        assert_eq!(band("cpu", 1_049, mean), Some(0.0..=100.0));
    }

    #[test]
    fn a_range_stays_within_the_possible_values() {
        for (names, expected) in [
            (&["cpu", "disk:/", "container:db:memory_used"][..], 0.0..=100.0),
            (&["disk_read_bytes", "container:db:cpu", "process:sh:cpu"], 0.0..=130.0),
            (&["temperature:cpu", "gpu:0:temperature", "figure:x", "own:a:b"], -30.0..=130.0),
        ] {
            for name in names {
                assert_eq!(Timescale::Hour.band(name, 0.0..=100.0), expected, "{name}");
            }
        }
        assert_eq!(Timescale::Hour.band("ups:a:load", 100.0..=110.0), 97.0..=113.0);
    }

    #[test]
    fn the_margin_does_not_depend_on_the_distance_from_zero() {
        for base in [-1_000.0, 0.0, 1_000.0] {
            let mean = |hour| Some(if hour % 2 == 0 { base } else { base + 10.0 });
            assert_eq!(band("figure:x", 1_000, mean), Some(base - 3.0..=base + 13.0));
        }
    }
}
