//! Estimates how fast a disk is filling up, and raises an alert if it will run out of space soon.

use resources_model::contract::{AlertDetails, AlertKind, Disk, EndReason};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::{Condition, ConditionRule};
use resources_rules::defaults::FULL_PERCENTAGE;
use resources_rules::{HostRules, fingerprint_of};
use serde::{Deserialize, Serialize};

use super::forecast::Warning;

const HOUR_S: f64 = 3_600.0;

/// The time between two recorded measurements of a disk's usage, which are called *points*.
const STEP_S: u32 = 20 * 60;

/// How many points are kept. They span three hours.
const POINTS: usize = 10;

/// After a longer gap than this, earlier points say nothing about the current growth.
const MAX_GAP_S: u32 = 3 * 3_600;

/// The growth that an alert shows is measured over at least this time, if the disk has been known
/// for so long.
const GROWTH_OVER_S: u32 = 10 * 60;

/// An alert shows no growth for a disk that has been known for less than this.
const MIN_GROWTH_OVER_S: u32 = 10;

/// A time in seconds since the Unix epoch, and the fraction of the disk that was used then.
type Point = (u32, f32);

/// The recent usage of one disk, and its alert.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Filling {
    /// The points, oldest first. Those with the time 0 are unused.
    points: [Point; POINTS],
    #[serde(skip_serializing_if = "Condition::is_idle")]
    pub(super) condition: Condition,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) warning: Option<Box<Warning>>,
}

/// One disk in one sample.
#[derive(Debug, Clone, Copy)]
pub(super) struct DiskSample<'a> {
    pub(super) resource: &'a str,
    /// `None` if it is not mounted.
    pub(super) disk: Option<&'a Disk>,
    /// Whether its usage has already raised a threshold alert.
    pub(super) has_level_alert: bool,
    pub(super) sampled_ms: u64,
}

impl Filling {
    /// Records the disk's usage, and raises an alert if it will be full within the rule's time.
    pub(super) fn evaluate(
        &mut self,
        sample: DiskSample<'_>,
        host_rules: &HostRules,
        context: &mut AlertContext<'_>,
    ) {
        let DiskSample { resource, disk, has_level_alert, sampled_ms } = sample;
        let now = disk.map(|disk| point(disk, sampled_ms));
        now.into_iter().for_each(|now| self.add(now));
        let percentage = now.map(|(_, used)| (f64::from(used) * 10_000.0).round() / 100.0);
        self.warning.iter_mut().for_each(|warning| warning.record_usage(resource, disk, context));
        let (subject, rule) =
            (Subject { percentage, ..Subject::of(resource) }, &host_rules.filling);
        if !rule.enabled {
            self.condition.end(subject, EndReason::RuleRemoved, context);
            return;
        }
        let growth_rate = growth_rate(self.known());
        let full_in_ms =
            now.zip(growth_rate).and_then(|((_, used), growth_rate)| full_in_ms(used, growth_rate));
        // The alert only clears once the disk would take twice as long to fill, so that a rate near
        // the threshold gives only one alert.
        let is_soon =
            |was_soon, ms| ms <= as_float(rule.within_ms) * if was_soon { 2.0 } else { 1.0 };
        let left_ms = full_in_ms.map_or(f64::MAX, as_float);
        let above = u8::try_from(rule.above_percentage).map(f64::from).ok();
        let is_used = percentage >= above;
        let is_growing = is_used && is_soon(self.condition.uses_clear_threshold(), left_ms);
        // A full disk no longer grows. Its alert stays, unless a threshold alert replaces it.
        let is_full = percentage >= Some(FULL_PERCENTAGE) && self.condition.alert.is_raised();
        let exceeds =
            |was_soon, ms| (is_used && is_soon(was_soon, ms)) || (is_full && !has_level_alert);
        let rule = ConditionRule {
            subject: Subject { severity: f64::from(is_full && !has_level_alert), ..subject },
            hold_ms: rule.hold_ms,
            clear_hold_ms: rule.clear_hold_ms,
            repeat_ms: rule.repeat_ms,
            delay_ms: rule.hold_ms,
            settings: fingerprint_of(&[rule.within_ms, rule.above_percentage as u64]),
            end: if has_level_alert { EndReason::Replaced } else { EndReason::Recovered },
            ..ConditionRule::at_once(AlertKind::Filling, host_rules)
        };
        if disk.is_none() {
            self.condition.evaluate_missing(EndReason::Gone, sampled_ms, &rule, context);
            return;
        }
        if is_used && growth_rate.is_none() {
            self.condition.mark_unknown(sampled_ms);
            return;
        }
        let first_alert = context.alerts.len();
        context.with_details(
            || AlertDetails {
                growth_bytes_per_hour: disk
                    .zip(growth_rate)
                    .map(|(disk, growth_rate)| bytes(disk, growth_rate)),
                full_in_ms: full_in_ms.filter(|_| is_growing),
                ..AlertDetails::default()
            },
            |context| self.condition.evaluate_value(left_ms, exceeds, sampled_ms, &rule, context),
        );
        // Both alerts have the same kind, so the warning must end before the other begins.
        if self.condition.alert.is_open() {
            let raised = context.alerts.split_off(first_alert);
            self.end_warning(subject, EndReason::Replaced, context);
            context.alerts.extend(raised);
        }
    }

    pub(super) fn end_warning(
        &mut self,
        subject: Subject<'_>,
        reason: EndReason,
        context: &mut AlertContext<'_>,
    ) {
        self.warning.iter_mut().for_each(|warning| warning.end(subject, reason, context));
    }

    pub(super) fn conditions_mut(&mut self) -> impl Iterator<Item = &mut Condition> {
        let warning = self.warning.as_mut().map(|warning| &mut warning.condition);
        std::iter::once(&mut self.condition).chain(warning)
    }

    /// Shifts all times by `by_ms`, so that a gap without samples does not count; see
    /// [`Condition::shift`]. After a gap longer than [`MAX_GAP_S`] the points keep their times, so
    /// that the next sample drops them as too old.
    pub(super) fn shift(&mut self, by_ms: i64) {
        self.condition.shift(by_ms);
        let Ok(by_s) = i32::try_from(by_ms / 1_000) else { return };
        if i64::from(by_s) <= MAX_GAP_S.into() {
            for (time_s, _) in self.points.iter_mut().filter(|(time_s, _)| *time_s > 0) {
                *time_s = time_s.saturating_add_signed(by_s);
            }
        }
    }

    /// How fast `disk` grew in the last minutes.
    pub(super) fn growth_bytes_per_hour(&self, disk: &Disk, sampled_ms: u64) -> Option<f64> {
        let now = point(disk, sampled_ms);
        let is_older = |by_s: u32| move |point: &&Point| point.0.saturating_add(by_s) <= now.0;
        let known = self.known();
        let before = known.iter().rfind(is_older(GROWTH_OVER_S));
        let before = before.or_else(|| known.iter().find(is_older(MIN_GROWTH_OVER_S)))?;
        Some(bytes(disk, rate_between(*before, now)))
    }

    fn add(&mut self, now: Point) {
        let (last_s, _) = self.points[POINTS - 1];
        match now.0.checked_sub(last_s) {
            Some(..STEP_S) => return,
            Some(STEP_S..=MAX_GAP_S) => self.points.rotate_left(1),
            _ => self.points = Default::default(),
        }
        self.points[POINTS - 1] = now;
    }

    fn known(&self) -> &[Point] {
        &self.points[self.points.partition_point(|(time_s, _)| *time_s == 0)..]
    }
}

/// The fraction of the disk that is filled per hour, or `None` with fewer than four points.
///
/// It is the median of the rates in three equal spans. A single clean-up or large file affects only
/// one span, and so does not change the result. A job that writes in each span does.
fn growth_rate(points: &[Point]) -> Option<f64> {
    let last = points.len().checked_sub(1)?;
    let span = Some(last / 3).filter(|span| *span > 0)?;
    let mut rates = [0, 1, 2]
        .map(|back| last - back * span)
        .map(|end| rate_between(points[end - span], points[end]));
    rates.sort_unstable_by(f64::total_cmp);
    Some(rates[1])
}

#[expect(clippy::cast_precision_loss, reason = "it is an estimate")]
const fn as_float(ms: u64) -> f64 {
    ms as f64
}

fn rate_between((from_s, from): Point, (to_s, to): Point) -> f64 {
    f64::from(to - from) * HOUR_S / f64::from(to_s.saturating_sub(from_s).max(1))
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the cast saturates")]
fn full_in_ms(used: f32, growth_rate: f64) -> Option<u64> {
    (growth_rate > 0.0).then(|| (f64::from(1.0 - used) / growth_rate * HOUR_S * 1_000.0) as u64)
}

#[expect(clippy::cast_precision_loss, reason = "seven digits suffice")]
fn point(disk: &Disk, sampled_ms: u64) -> Point {
    let time_s = u32::try_from(sampled_ms / 1_000).unwrap_or(u32::MAX);
    (time_s, disk.used_bytes as f32 / disk.total_bytes.max(1) as f32)
}

#[expect(clippy::cast_precision_loss, reason = "sizes are below 2^53")]
fn bytes(disk: &Disk, share: f64) -> f64 {
    (share * disk.total_bytes as f64).round()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The growth in percent per hour, for usage percentages that are 20 minutes apart.
    fn rate_of(percentages: &[f32]) -> Option<f64> {
        let points = (1..).zip(percentages).map(|(step, used)| (step * STEP_S, used / 100.0));
        growth_rate(&points.collect::<Vec<_>>())
            .map(|growth_rate| (growth_rate * 1_000.0).round() / 10.0)
    }

    #[test]
    fn a_growth_rate_needs_an_hour_of_points() {
        assert_eq!(rate_of(&[]), None);
        assert_eq!(rate_of(&[70.0, 71.0, 72.0]), None);
        assert_eq!(rate_of(&[70.0, 71.0, 72.0, 73.0]), Some(3.0));
    }

    #[test]
    fn one_clean_up_or_one_large_file_changes_no_growth_rate() {
        for at in 1..POINTS {
            for (jump, step) in [(-40.0, 1.0), (20.0, 1.0), (20.0, 0.0)] {
                let mut used = [60.0; POINTS];
                for i in 1..POINTS {
                    used[i] = used[i - 1] + step + if i == at { jump } else { 0.0 };
                }
                assert_eq!(rate_of(&used), Some(f64::from(step * 3.0)), "{used:?}");
            }
        }
    }

    #[test]
    fn an_hourly_job_counts_unless_it_deletes_what_it_wrote() {
        let adds = [70.0, 70.0, 72.0, 72.0, 72.0, 74.0, 74.0, 74.0, 76.0, 76.0];
        assert_eq!(rate_of(&adds), Some(2.0));
        let deletes = [70.0, 75.0, 80.0, 70.0, 75.0, 80.0, 70.0, 75.0, 80.0, 70.0];
        assert_eq!(rate_of(&deletes), Some(0.0));
    }
}
