//! Compares a host's clock with the observer's, and handles gaps between samples.
//!
//! A gap is time without data, caused by a clock jump, a suspend or an outage. It counts towards no
//! hold time, flapping window or trend.
//!
//! The *delay* of a sample is the observer's time at its arrival minus the host's time in the
//! sample. It consists of the transit time and the error of the host's clock.

use std::num::NonZeroU64;

use resources_model::contract::{AlertKind, EndReason};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::{ConditionRule, longest_pause_ms};
use resources_rules::fingerprint_of;

use super::{Host, non_zero};
use crate::alerts::engine::fleet::Fleet;
use crate::alerts::engine::sample::ReceivedSample;
use crate::defaults::{ASSUMED_INTERVAL_MS, CLOCK_TOLERANCE_MS};

/// Limits how fast the estimate of a host's delay may grow: by at most the elapsed time divided by
/// this number.
const DELAY_GROWS_BY: u64 = 16;

/// How long the delay must be known before it is used to date a sample. Until then, a temporary
/// delay of all hosts could be mistaken for the usual one.
const DELAY_TRUSTED_AFTER_MS: u64 = 30_000;

/// What the times of a sample say about the host's presence.
#[derive(Debug, Clone, Copy)]
pub(super) struct Timing {
    /// False if the host is offline, and the sample was taken before it went offline.
    pub(super) is_back: bool,
    /// When the sample was taken, by the observer's clock.
    pub(super) taken_ms: u64,
    /// Until when the samples of other hosts show that this one sent nothing, if any do.
    pub(super) absent_until_ms: Option<u64>,
}

impl Host {
    /// Records when the newest sample was taken and received, and the interval that it states. If
    /// the host or its tracker `has_restarted`, the host's clock may have been changed, so the
    /// delay is measured anew.
    pub(super) fn record_times(
        &mut self,
        sample: &ReceivedSample<'_>,
        has_restarted: bool,
        fleet: &mut Fleet,
        now_ms: u64,
    ) -> Timing {
        let (analysis, sampled_ms) = (sample.analysis, sample.analysis.timestamp_ms);
        let may_clock_differ = has_restarted || sampled_ms < self.timestamp_ms;
        self.skip_gap(sampled_ms);
        // The delay itself does not serve here, as it may have been measured on a backlog. Without
        // one, our clock may have jumped since the newest sample, so the host's clock is used.
        let offset_ms =
            self.seen_ms().cast_signed().saturating_sub(self.timestamp_ms.cast_signed());
        let offset_ms = if self.delay_ms.is_some() { offset_ms } else { 0 };
        let taken_ms = sampled_ms.saturating_add_signed(offset_ms).min(now_ms);
        let margin_ms = CLOCK_TOLERANCE_MS + self.wait_ms();
        let absent_until_ms =
            fleet.known_until_ms.checked_sub(margin_ms).filter(|ms| *ms > self.seen_ms());
        let is_back = self.record_delay(sampled_ms, may_clock_differ, now_ms);
        self.backlog_ms =
            now_ms.saturating_sub(self.date(sampled_ms, has_restarted, fleet, now_ms));
        (self.timestamp_ms, self.received_ms) = (sampled_ms, now_ms);
        self.interval_ms = analysis.interval_ms.and_then(NonZeroU64::new);
        self.wait_s = sample.wait_ms.div_ceil(1_000).try_into().unwrap_or(u8::MAX);
        self.stopped_ms = analysis.stopping.then_some(non_zero(now_ms));
        if let Some(delay_ms) = self.trusted_delay_ms(now_ms) {
            let taken_ms = sampled_ms.saturating_add_signed(delay_ms);
            fleet.known_until_ms = fleet.known_until_ms.max(taken_ms);
        }
        Timing { is_back, taken_ms, absent_until_ms }
    }

    /// When the sample of `sampled_ms`, which follows the newest one, was taken by the observer's
    /// clock. After a downtime of the observer the delay is not known yet, so the time is counted
    /// on from the previous sample. In a backlog, a host's first sample is dated by the host's
    /// clock, but no earlier than the samples that came before it.
    pub(super) fn date(
        &self,
        sampled_ms: u64,
        has_restarted: bool,
        fleet: &Fleet,
        now_ms: u64,
    ) -> u64 {
        let is_backlog = fleet.known_until_ms > 0 && !fleet.has_all_samples(now_ms);
        if self.timestamp_ms == 0 && (is_backlog || fleet.is_before_takeover(sampled_ms)) {
            return sampled_ms.max(fleet.known_until_ms);
        }
        let has_new_clock =
            self.timestamp_ms == 0 || (has_restarted && fleet.has_all_samples(now_ms));
        match (self.trusted_delay_ms(now_ms), sampled_ms.checked_sub(self.timestamp_ms)) {
            (Some(delay_ms), _) => sampled_ms.saturating_add_signed(delay_ms),
            (None, Some(passed_ms)) if !has_new_clock => self.seen_ms().saturating_add(passed_ms),
            _ => now_ms,
        }
    }

    /// When the newest sample was taken, by the host's clock.
    pub(in super::super) const fn sampled_ms(&self) -> u64 {
        self.timestamp_ms
    }

    /// When the newest sample was taken, by the observer's clock.
    pub(super) const fn seen_ms(&self) -> u64 {
        self.received_ms.saturating_sub(self.backlog_ms)
    }

    /// Gives the host time to send before it is reported as offline or forgotten, however old its
    /// newest sample is. That sample keeps its time.
    pub(in super::super) const fn restart_wait(&mut self, now_ms: u64) {
        if self.timestamp_ms > 0 {
            self.backlog_ms = now_ms.saturating_sub(self.seen_ms());
        }
        self.received_ms = now_ms;
    }

    /// Updates the known delay with a sample. Returns false if the host is offline and the sample
    /// was taken before that: a delayed sample does not show that the host is back.
    fn record_delay(&mut self, sampled_ms: u64, may_clock_differ: bool, now_ms: u64) -> bool {
        let delay_ms = now_ms.cast_signed().saturating_sub(sampled_ms.cast_signed());
        let waited_ms = now_ms.saturating_sub(self.received_ms);
        let period_ms = self.interval_or(ASSUMED_INTERVAL_MS).saturating_add(self.wait_ms());
        let longest_step_ms = period_ms.saturating_mul(2);
        let passed_ms = waited_ms.min(longest_step_ms);
        // A long wait between two samples does not count towards the hold time of the clock alert.
        // Otherwise two delayed samples with an outage between them would be enough to raise that
        // alert. Nor is one such wait enough to trust the delay.
        self.clock.shift((waited_ms - passed_ms).cast_signed());
        if waited_ms > longest_step_ms {
            let skipped_ms = waited_ms - passed_ms.min(DELAY_TRUSTED_AFTER_MS / 2);
            self.delay_since_ms = self.delay_since_ms.saturating_add(skipped_ms);
        }
        let known_ms = self.delay_ms.filter(|_| !may_clock_differ);
        let usual_ms = known_ms.unwrap_or(delay_ms);
        // The delay shrinks for as long as a backlog is being read, and is not the usual one yet.
        let caught_up_ms = usual_ms.saturating_sub(delay_ms).max(0);
        self.delay_since_ms = self.delay_since_ms.saturating_add_signed(caught_up_ms).min(now_ms);
        let is_back = sampled_ms.saturating_add_signed(usual_ms) > self.offline.since_ms;
        if known_ms.is_none() || (self.offline.is_met && is_back) {
            self.delay_since_ms = now_ms;
        }
        if self.offline.is_met {
            self.delay_ms = Some(if is_back { delay_ms } else { usual_ms });
            return is_back;
        }
        let growth_ms = (passed_ms / DELAY_GROWS_BY).cast_signed();
        self.delay_ms = Some(delay_ms.min(usual_ms.saturating_add(growth_ms)));
        true
    }

    /// Whether the newest sample was taken after `time_ms`. If the host's clock is ahead, the
    /// sample's time is corrected first.
    pub(in super::super) fn is_newer_than(&self, time_ms: u64) -> bool {
        let ahead_ms = self.delay_ms.unwrap_or_default().min(0).unsigned_abs();
        self.timestamp_ms.saturating_sub(ahead_ms) > time_ms
    }

    pub(in super::super) const fn has_clock_alert(&self) -> bool {
        self.clock.alert.is_raised()
    }

    /// How far the host's clock was behind the observer's at its newest sample, if that is more than
    /// a delay explains. Unlike the delay, this is still known after a downtime of the observer.
    pub(in super::super) fn clock_offset_ms(&self) -> Option<i64> {
        let offset_ms =
            self.seen_ms().cast_signed().saturating_sub(self.timestamp_ms.cast_signed());
        (self.timestamp_ms > 0 && offset_ms.unsigned_abs() > CLOCK_TOLERANCE_MS)
            .then_some(offset_ms)
    }

    /// The delay, once it has been known for long enough to rely on it.
    fn trusted_delay_ms(&self, now_ms: u64) -> Option<i64> {
        let known_for_ms = now_ms.saturating_sub(self.delay_since_ms);
        self.delay_ms.filter(|_| known_for_ms >= DELAY_TRUSTED_AFTER_MS)
    }

    /// The host's delay, unless it has stopped sending.
    pub(in super::super) fn current_delay_ms(&self, fleet: &Fleet, now_ms: u64) -> Option<i64> {
        self.delay_ms.filter(|_| self.is_live() && !self.is_late(fleet, now_ms))
    }

    /// Raises an alert if the host's clock is wrong. The error is the shortest delay of its samples
    /// minus the delay that all hosts share. The shared delay is caused by the hub, and says
    /// nothing about this host's clock. If most hosts agree on another time than the observer's,
    /// the host is compared with them instead.
    pub(super) fn evaluate_clock(&mut self, fleet: &mut Fleet, context: &mut AlertContext<'_>) {
        let (clock, now_ms) = (&self.rules.clock, context.now_ms);
        let late_ms = now_ms.saturating_sub(self.timestamp_ms);
        let delay_ms = self.delay_ms.unwrap_or_default();
        let ahead_ms = delay_ms.min(0).unsigned_abs();
        let behind_ms = delay_ms.max(0).unsigned_abs();
        let behind_ms = behind_ms.saturating_sub(fleet.usual_delay_ms(late_ms, now_ms));
        if !clock.enabled {
            self.clock.end(Subject::default(), EndReason::RuleRemoved, context);
            return;
        }
        let error_ms =
            fleet.agreed_delay_ms.map_or(ahead_ms.max(behind_ms), |it| it.abs_diff(delay_ms));
        let is_off = error_ms > clock.tolerance_ms;
        if !is_off && self.clock.is_idle() {
            return;
        }
        let rule = ConditionRule {
            hold_ms: clock.hold_ms,
            clear_hold_ms: clock.clear_hold_ms,
            repeat_ms: clock.repeat_ms,
            delay_ms: clock.hold_ms,
            settings: fingerprint_of(&[clock.tolerance_ms]),
            ..ConditionRule::at_once(AlertKind::Clock, &self.rules)
        };
        self.clock.evaluate(is_off, now_ms, &rule, context);
    }

    /// Handles the observer's clock being set back by `by_ms`, to `now_ms`.
    pub(in super::super) fn handle_clock_set_back(&mut self, by_ms: u64, now_ms: u64) {
        self.shift_script_lists(-by_ms.cast_signed());
        self.received_ms = self.received_ms.min(now_ms);
        self.awaited_until_ms = self.awaited_until_ms.saturating_sub(by_ms);
        self.delay_since_ms = self.delay_since_ms.min(now_ms);
        self.due_ms = 0;
        if self.is_removed() {
            self.timestamp_ms = self.timestamp_ms.min(now_ms);
        }
        self.stopped_ms = self.stopped_ms.map(|since_ms| since_ms.min(non_zero(now_ms)));
        self.restarted_until_ms = self.restarted_until_ms.saturating_sub(by_ms);
        for condition in [&mut self.offline, &mut self.restarted, &mut self.clock] {
            condition.clamp_times(now_ms);
            condition.alert.handle_clock_set_back(now_ms);
        }
        self.stopped.handle_clock_set_back(now_ms);
        self.twins.iter_mut().for_each(|twins| twins.alert.handle_clock_set_back(now_ms));
        self.events_due_ms = 0;
        self.metric_conditions_mut()
            .for_each(|condition| condition.alert.handle_clock_set_back(now_ms));
    }

    /// The usual time between samples: the stated interval, or else the recent one.
    const fn pace_ms(&self) -> u64 {
        match (self.interval_ms, self.recent_pace_ms) {
            (Some(interval_ms), _) => interval_ms.get(),
            (None, 0) => ASSUMED_INTERVAL_MS,
            (None, recent_ms) => recent_ms as u64,
        }
    }

    /// The longest time between two samples that is not a gap.
    pub(super) fn longest_pause_ms(&self) -> u64 {
        longest_pause_ms(self.pace_ms())
    }

    /// If there is a gap before the sample of `sampled_ms`, shifts all stored times that are by the
    /// host's clock, so that the gap counts as one interval.
    pub(super) fn skip_gap(&mut self, sampled_ms: u64) {
        if self.timestamp_ms == 0 {
            return;
        }
        let (passed_ms, pace_ms) = (sampled_ms.saturating_sub(self.timestamp_ms), self.pace_ms());
        let is_gap = sampled_ms < self.timestamp_ms || passed_ms > self.longest_pause_ms();
        if self.interval_ms.is_none() {
            self.recent_pace_ms = u32::try_from(passed_ms.max(pace_ms / 2)).unwrap_or(u32::MAX);
        }
        if !is_gap {
            return;
        }
        let by_ms = sampled_ms.cast_signed()
            - self.timestamp_ms.cast_signed()
            - pace_ms.min(passed_ms).cast_signed();
        self.resources.iter_mut().for_each(|resource| resource.shift(by_ms));
        self.problems.shift(by_ms);
        self.lists.shift(by_ms);
        self.unusual.shift(by_ms);
    }

    /// Handles a downtime of the observer, or its clock being set forward by `downtime_ms`.
    pub(in super::super) fn resume(&mut self, downtime_ms: u64, now_ms: u64) {
        self.problems.resume(downtime_ms, now_ms);
        self.shift_script_lists(downtime_ms.cast_signed());
        // That time does not show that a recurring problem has stayed away.
        let alerts = self.events.alerts_mut().chain([&mut self.stopped, &mut self.restarted.alert]);
        alerts.for_each(|alert| alert.shift(downtime_ms.cast_signed()));
        // The delay is measured anew, as the observer's clock may have jumped. But an offline host
        // keeps its delay, which `record_delay` needs to compare a sample's time with the start of
        // the outage. Both were measured before the jump, so that comparison still works.
        if !self.offline.is_met {
            self.delay_ms = None;
            self.offline.shift(downtime_ms.cast_signed());
            self.offline.clamp_times(now_ms);
        }
    }
}
