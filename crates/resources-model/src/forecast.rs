//! Estimates when a disk will be full, for the dashboard and for summaries. The rule `filling` is a
//! different matter: it looks at the last three hours, to catch a disk that fills up today.
//!
//! A disk is full when its peaks reach 100 %, so the rate is the median rise of its weekly peaks. A
//! regular clean-up does not change those, and one large copy changes only one or two rises. Daily
//! peaks are used instead while few weeks are known, or when the growth has become faster.

use serde::{Deserialize, Serialize};

use crate::contract::HostName;
use crate::median::median;
use crate::millis::DAY_MS;
use crate::quantity::counted;

/// How much history a forecast uses.
pub const SPAN_MS: u64 = 5 * WEEK_MS;
/// Summaries list the disks that will be full within this time.
pub const SOON_MS: u64 = 30 * DAY_MS;
/// A disk gets a warning when its forecast reads "about 7 days".
pub const WARNING_MS: u64 = WEEK_MS + DAY_MS / 2;
/// The warning stays while the forecast is within this time.
pub const WARNING_STAYS_MS: u64 = 2 * WEEK_MS;

const WEEK_MS: u64 = 7 * DAY_MS;
/// Slower growth, in percentage points per week, counts as none.
const MIN_WEEKLY_RISE: f64 = 0.1;
/// Growth within fewer days is one large copy.
const MIN_GROWTH_DAYS: usize = 6;
/// Usage is erratic unless a week's rise is this many times the irregular change of a day.
const MIN_RISE_TO_NOISE: f64 = 3.0;
/// From this usage on, which is shown as 100.0 %, a disk is full.
const FULL_PERCENTAGE: f64 = 99.95;
/// Five weeks say nothing about a later time.
const MAX_DAYS: f64 = 3.0 * 365.0;

/// When a disk or a pool will be full, if it keeps growing at its recent rate.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct DiskForecast {
    /// The name of the host.
    pub host: HostName,
    /// The disk's mount point.
    pub mount_point: Box<str>,
    /// The current usage, 0–100.
    pub percentage: f64,
    /// The estimated time until the disk is full. It is far less precise than its digits, and
    /// 0 for a disk that is full.
    pub full_in_ms: u64,
    /// That time in round words, such as `about 5 months`; `no time` for a disk that is full.
    pub full_in: Box<str>,
}

impl DiskForecast {
    /// The forecast for a disk that is full already; `None` for any other.
    #[must_use]
    pub fn of_full(host: &HostName, mount_point: &str, percentage: f64) -> Option<Self> {
        (percentage >= FULL_PERCENTAGE).then(|| Self {
            host: host.clone(),
            mount_point: mount_point.into(),
            percentage,
            full_in_ms: 0,
            full_in: "no time".into(),
        })
    }

    /// Whether the disk is full already.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.full_in_ms == 0
    }

    /// The forecast for a disk that is now `percentage` full. `hours` has the start of each hour of
    /// the last [`SPAN_MS`] with the highest usage in it. Returns `None` without a week of history,
    /// and if the usage is flat, falling or erratic.
    #[must_use]
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is bounded")]
    pub fn of(
        host: HostName,
        mount_point: Box<str>,
        percentage: f64,
        hours: &[(u64, f64)],
    ) -> Option<Self> {
        let days = days_until_full(percentage, hours).filter(|days| *days <= MAX_DAYS)?;
        let full_in_ms = (days * DAY_MS as f64) as u64;
        Some(Self {
            host,
            mount_point,
            percentage,
            full_in_ms,
            full_in: round_words(full_in_ms).into(),
        })
    }
}

fn days_until_full(percentage: f64, hours: &[(u64, f64)]) -> Option<f64> {
    let (weeks, days): ([_; 5], [_; 35]) = (peaks(hours, WEEK_MS), peaks(hours, DAY_MS));
    let rise = match (long_term_rise(&weeks, &days), recent_rise(&days)) {
        (Some(long_term), Some(recent)) if recent > 1.5 * long_term => recent,
        (long_term, recent) => long_term.or(recent)?,
    };
    // A peak counts once it has come twice, as a single one may be a copy that is deleted again.
    let twice = |[last, before]: [Option<f64>; 2], rise: f64| Some(last?.min(before? + rise));
    let repeated = [twice([weeks[0], weeks[1]], rise), twice([days[0], days[1]], rise / 7.0)];
    let peak = repeated.into_iter().flatten().fold(percentage, f64::max);
    // After a clean-up by hand, the earlier peaks are out of reach.
    let level = peak.min(percentage + weekly_swing(hours, &weeks)?);
    (rise >= MIN_WEEKLY_RISE && level < 100.0).then(|| (100.0 - level) / rise * 7.0)
}

/// The median distance from a week's lowest usage to its peak.
fn weekly_swing(hours: &[(u64, f64)], weeks: &[Option<f64>; 5]) -> Option<f64> {
    let negated: Vec<_> = hours.iter().map(|(time_ms, usage)| (*time_ms, -usage)).collect();
    let both = weeks.iter().zip(peaks::<5>(&negated, WEEK_MS));
    median(both.filter_map(|(peak, negated_low)| Some((*peak)? + negated_low?)).collect())
}

/// The median rise from one week's peak to the next, if it is a trend that still holds.
fn long_term_rise(weeks: &[Option<f64>], days: &[Option<f64>]) -> Option<f64> {
    // One fall is a clean-up by hand, or a deleted copy. More are a pattern.
    let (weekly, falls): (Vec<_>, Vec<_>) = rises(weeks, 1).partition(|rise| *rise >= 0.0);
    let rise = median(weekly.clone()).filter(|_| falls.len() <= 1)?;
    let is_confirmed =
        weekly.iter().filter(|it| (rise / 2.0..=rise * 2.0).contains(it)).count() > 1;
    let grew: Vec<bool> = rises(days, 1).map(|it| it >= rise / 14.0).collect();
    let growth_days = grew.iter().rposition(|it| *it)? - grew.iter().position(|it| *it)?;
    let is_gradual = growth_days >= MIN_GROWTH_DAYS;
    // Comparing each day with the same day a week earlier cancels a weekly clean-up.
    let since_last_week: Vec<f64> = rises(days, 7).collect();
    let is_lasting = since_last_week.iter().take(3).any(|it| *it >= rise / 4.0);
    let noise = median(since_last_week.windows(2).map(|it| (it[0] - it[1]).abs()).collect())?;
    (is_confirmed && is_gradual && is_lasting && rise >= MIN_RISE_TO_NOISE * noise).then_some(rise)
}

/// The rise in the last week, if the disk grew on five days, shrank on none, and is fuller than
/// before.
fn recent_rise(days: &[Option<f64>]) -> Option<f64> {
    let (today, week_ago) = (days[0]?, days[7]?);
    let mut each_day: Vec<f64> = rises(&days[..8], 1).collect();
    each_day.sort_unstable_by(f64::total_cmp);
    // The third lowest rise leaves out a quiet weekend, and a large copy of up to three days.
    let daily = *each_day.get(2)?;
    let is_steady = each_day[0] >= -daily / 2.0;
    let is_record = days[7..].iter().flatten().all(|peak| today > *peak);
    (is_steady && is_record).then(|| (daily * 7.0).min(today - week_ago))
}

/// How much each of `peaks` exceeds the one that is `distance` older, where both are known.
fn rises(peaks: &[Option<f64>], distance: usize) -> impl Iterator<Item = f64> {
    peaks.iter().zip(&peaks[distance..]).filter_map(|(peak, older)| Some((*peak)? - (*older)?))
}

/// The highest usage in each of the last periods, newest first.
fn peaks<const COUNT: usize>(hours: &[(u64, f64)], period_ms: u64) -> [Option<f64>; COUNT] {
    let end_ms = hours.iter().map(|(time_ms, _)| *time_ms).max().unwrap_or_default();
    let mut peaks = [None::<f64>; COUNT];
    for (time_ms, usage) in hours {
        let age = usize::try_from((end_ms - time_ms) / period_ms).unwrap_or(usize::MAX);
        if let Some(peak) = peaks.get_mut(age) {
            *peak = Some(peak.map_or(*usage, |peak| peak.max(*usage)));
        }
    }
    peaks
}

/// A time until a disk is full, in round words such as `about 5 months`.
pub fn round_words(full_in_ms: u64) -> String {
    let days = full_in_ms as f64 / DAY_MS as f64;
    let (count, unit) = match days {
        ..1.0 => return "less than a day".to_owned(),
        ..11.0 => (days, "day"),
        ..56.0 => (days / 7.0, "week"),
        ..330.0 => (days / 30.4, "month"),
        _ => (days / 365.0, "year"),
    };
    format!("about {}", counted(count.round(), unit))
}

#[cfg(test)]
mod tests;
