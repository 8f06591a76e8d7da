//! Compares the hourly means of a metric with those at the same time of day on earlier days. Charts
//! draw the resulting range, and the rule `unusual` raises an alert for a [`Deviation`].
//!
//! An hour's range is learned from that hour and its two neighbours on each earlier day. It reaches
//! from the 5th to the 95th percentile of their means, plus half of that width on each side.
//!
//! A daily peak is a mean well above the median, within the same three hours of each earlier day.
//! It is missing if no mean in those hours or their neighbours reaches half of its lowest height.
//!
//! Days follow the hub's time zone. A host may schedule its jobs in another zone, so each comparison
//! also allows for a shift of one hour, as a change of the clocks causes.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

use super::{HOUR_MS, full_scale, unit_of, widened};
use crate::calendar::{TimeZone as _, time_of_day_ms};
use crate::contract::AlertItem;
use crate::median::median;
use crate::metric::MetricName;
use crate::millis::MINUTE_MS;
use crate::zone::Zone;

/// How many earlier days a range is learned from.
const DAYS: u64 = 28;
/// The fewest values for a range, which has three from each day.
const MIN_VALUES: usize = 12;
/// How many hours in a row must be outside their ranges.
pub const OUTSIDE_HOURS: u64 = 3;
/// On how many earlier days a peak must have occurred, as far as they are known.
const PEAK_DAYS: u64 = 14;
const MIN_PEAK_DAYS: usize = 7;
/// This many hours after a peak was missed, the time of its next occurrence begins.
const NEXT_PEAK_HOURS: u64 = 20;
/// A daily peak rises above the median by at least this many median absolute deviations.
const MIN_PEAK_DEVIATIONS: f64 = 3.0;

// These are shares of a metric's full scale, if it has one. For a percentage, 0.01 is one point.
const MIN_MARGIN: f64 = 0.01;
const MIN_DISTANCE_OUTSIDE: f64 = 0.05;
const MIN_PEAK_HEIGHT: f64 = 0.1;

/// How many hours back [`HourlyMeans`] looks at most. One hour is for a change of the clocks.
pub const HOURS_BACK: u64 = DAYS * 24 + 1 + OUTSIDE_HOURS + 1;

/// The past of one metric.
#[derive(Debug)]
pub struct HourlyMeans<'a, F> {
    /// The metric's name.
    pub name: &'a str,
    /// The hub's time zone.
    pub zone: &'a Zone,
    /// Returns the mean in an hour, if it is known.
    pub mean_of: F,
}

/// How the latest hours differ from the same time on earlier days. The observer stores it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Deviation {
    /// Its `problem` has the words for the alert.
    pub item: AlertItem,
    /// The value that the metric had.
    pub value: f64,
    /// The lowest and the highest value that were expected.
    pub usual: [f64; 2],
    /// Which comparison found it.
    pub kind: DeviationKind,
    /// The hour at whose start it was found.
    hour: u64,
}

/// The kinds of [`Deviation`].
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DeviationKind {
    /// Several hours in a row are outside their ranges.
    Outside,
    /// A daily peak is missing.
    MissingPeak {
        /// The hourly mean at which the peak is back.
        level: f64,
    },
    /// A missing peak is no longer awaited. This only words the end of its alert.
    Ended,
}

/// What the hours before `hour` show.
#[derive(Debug, Clone, Default)]
pub struct Finding {
    hour: u64,
    /// The mean of the last hour.
    last: Option<f64>,
    /// Whether there are enough hours to tell that a metric is within its ranges.
    is_known: bool,
    deviation: Option<Deviation>,
}

impl Finding {
    /// The deviation that holds from now on, if it was `before` so far.
    #[must_use]
    pub fn after(self, before: Option<Deviation>) -> Option<Deviation> {
        let Some(before) = before else { return self.deviation };
        let age = self.hour.abs_diff(before.hour);
        let end = match before.kind {
            // Only the next day's peak counts, as other load does not mean that a job has run.
            DeviationKind::MissingPeak { level }
                if age >= NEXT_PEAK_HOURS && self.last >= Some(level) =>
            {
                "has its daily peak again"
            }
            DeviationKind::MissingPeak { .. } if age < 24 => return Some(before),
            DeviationKind::MissingPeak { .. } if self.is_known => {
                "lacks its daily peak again, which is now no longer expected"
            }
            DeviationKind::MissingPeak { .. } => "is no longer expected to have a daily peak",
            DeviationKind::Outside if !self.is_known && age < 24 => return Some(before),
            DeviationKind::Outside | DeviationKind::Ended => return self.deviation,
        };
        let ended = Deviation { item: item_of(end), kind: DeviationKind::Ended, ..before };
        self.deviation.or(Some(ended))
    }
}

fn item_of(problem: &str) -> AlertItem {
    AlertItem { problem: Some(problem.into()), ..AlertItem::default() }
}

impl<F: Fn(u64) -> Option<f64>> HourlyMeans<'_, F> {
    /// The usual range of the mean in `hour`. Until enough days are known, this is the range of
    /// [`band`](super::band), which ignores the time of day.
    pub fn band(&self, hour: u64) -> Option<RangeInclusive<f64>> {
        let days = (1..=DAYS).filter_map(|days| self.days_before(hour, days));
        let hours = days.flat_map(|hour| hour.saturating_sub(1)..=hour + 1);
        let mut values: Vec<f64> = hours.filter_map(&self.mean_of).collect();
        if values.len() < MIN_VALUES {
            return super::band(self.name, hour, &self.mean_of);
        }
        values.sort_unstable_by(f64::total_cmp);
        // The 5th and the 95th percentile, each at the nearest rank.
        let last = values.len() - 1;
        let outliers = (last + 10) / 20;
        let (low, high) = (values[outliers], values[last - outliers]);
        let margin = ((high - low) / 2.0).max(MIN_MARGIN * self.scale());
        Some(widened(MetricName::of_resource(self.name), low..=high, margin))
    }

    /// Compares the hours before `hour` with earlier days.
    pub fn finding(&self, hour: u64) -> Finding {
        let mean_before = |hours| (self.mean_of)(hour.checked_sub(hours)?);
        Finding {
            hour,
            last: mean_before(1),
            is_known: (1..=OUTSIDE_HOURS).all(|hours| mean_before(hours).is_some()),
            deviation: self.missing_peak(hour).or_else(|| self.hours_outside(hour)),
        }
    }

    /// Finds [`OUTSIDE_HOURS`] that are all above, or all below, their ranges.
    fn hours_outside(&self, hour: u64) -> Option<Deviation> {
        let distance = MIN_DISTANCE_OUTSIDE * self.scale();
        let (mut sides, mut sums, mut repeated) = (Vec::new(), [0.0; 3], 0);
        for hour in hour.checked_sub(OUTSIDE_HOURS)?..hour {
            let (mean, (low, high)) = ((self.mean_of)(hour)?, self.band(hour)?.into_inner());
            let side_of = |mean: f64| match mean {
                _ if mean > high + distance => Some("higher"),
                _ if mean < low - distance => Some("lower"),
                _ => None,
            };
            let yesterday = self.days_before(hour, 1).and_then(&self.mean_of);
            repeated += u64::from(yesterday.and_then(side_of) == side_of(mean));
            sides.push(side_of(mean)?);
            sums = [sums[0] + mean, sums[1] + low, sums[2] + high];
        }
        // A range needs two days to include a new level or job, which must not raise a second alert.
        if repeated * 2 > OUTSIDE_HOURS || sides.iter().any(|side| *side != sides[0]) {
            return None;
        }
        let [value, low, high] = sums.map(|sum| sum / OUTSIDE_HOURS as f64);
        let problem = format!(
            "was {} than usual for this time of day, {OUTSIDE_HOURS} hours in a row",
            sides[0]
        );
        let kind = DeviationKind::Outside;
        Some(Deviation { item: item_of(&problem), value, usual: [low, high], kind, hour })
    }

    /// Finds a peak that every earlier day had within three hours, and that today lacks in those
    /// hours and in their two neighbours.
    fn missing_peak(&self, hour: u64) -> Option<Deviation> {
        let middle = hour.checked_sub(3)?;
        let (_, seen) = self.highest(middle, 2)?;
        let peak_of = |days| Some((days, self.highest(self.days_before(middle, days)?, 1)?));
        let peaks: Vec<(u64, (u64, f64))> = (1..=PEAK_DAYS).filter_map(peak_of).collect();
        let heights = peaks.iter().map(|(_, (_, mean))| *mean);
        let (lowest, highest) = (heights.clone().reduce(f64::min)?, heights.reduce(f64::max)?);
        if peaks.len() < MIN_PEAK_DAYS || seen >= lowest {
            return None;
        }
        let hours = hour.saturating_sub(PEAK_DAYS * 24)..hour;
        let means: Vec<f64> = hours.filter_map(&self.mean_of).collect();
        let base = median(means.clone())?;
        let noise = median(means.iter().map(|mean| (mean - base).abs()).collect())?;
        let min_height = (MIN_PEAK_DEVIATIONS * noise).max(MIN_PEAK_HEIGHT * self.scale());
        let level = f64::midpoint(base, lowest);
        if lowest - base <= min_height || seen >= level {
            return None;
        }
        let ((_, (latest_peak, _)), (span, _)) = (*peaks.first()?, *peaks.last()?);
        let minutes = time_of_day_ms(self.zone, latest_peak * HOUR_MS) / MINUTE_MS;
        // Without a configured zone, the other times of a notification may be in that of `TZ`.
        let zone = if *self.zone == Zone::default() { " UTC" } else { "" };
        let known = peaks.len() as u64;
        let count = if known == span { "each".to_owned() } else { known.to_string() };
        let problem = format!(
            "had no peak at about {:02}:{:02}{zone}, as it had on {count} of the last {span} days",
            minutes / 60,
            minutes % 60,
        );
        let (item, kind) = (item_of(&problem), DeviationKind::MissingPeak { level });
        Some(Deviation { item, value: seen, usual: [lowest, highest], kind, hour })
    }

    /// The hour within `radius` of `middle` that has the highest mean, and that mean; `None` unless
    /// all of these hours are known.
    fn highest(&self, middle: u64, radius: u64) -> Option<(u64, f64)> {
        (middle.checked_sub(radius)?..=middle + radius).try_fold((0, f64::MIN), |highest, hour| {
            let mean = (self.mean_of)(hour)?;
            Some(if mean > highest.1 { (hour, mean) } else { highest })
        })
    }

    /// The hour in which the clocks showed the same time as in `hour`, `days` earlier.
    fn days_before(&self, hour: u64, days: u64) -> Option<u64> {
        let earlier = hour.checked_sub(days * 24)?;
        let [now_s, then_s] = [hour, earlier].map(|hour| self.zone.offset_s(hour * HOUR_MS));
        earlier.checked_add_signed(i64::from(now_s - then_s) / 3_600)
    }

    /// Unlike [`full_scale`], this also knows the percentages of containers and other items.
    fn scale(&self) -> f64 {
        let name = MetricName::of_resource(self.name);
        if unit_of(name) == Some("%") { 100.0 } else { full_scale(name) }
    }
}

#[cfg(test)]
mod tests;
