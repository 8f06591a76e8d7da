//! A condition that is raised after it held for a while and cleared after it was over for a while,
//! with one alert for all of it while it flaps.

use std::time::Duration;

use resources_model::contract::{AlertKind, EndReason};
use serde::{Deserialize, Serialize};
use thin_vec::{ThinVec, thin_vec};

use super::alert_slot::{AlertContext, AlertSlot, RaisedAlert, Subject};
pub use super::alert_slot::{ConditionRule, is_default};
use crate::Flapping;

/// What held for less than this must be over for this long, in milliseconds, whatever the rule
/// says: a condition that changes each second is one alert from its first change on. Only where
/// flapping is detected.
const BRIEF_MS: u64 = 5_000;

/// A shorter time between two values is never taken for a gap, in milliseconds.
pub const MIN_GAP_MS: u64 = 10_000;

/// The longest time between two values at this pace that is no gap.
pub fn longest_pause_ms(pace_ms: u64) -> u64 {
    pace_ms.saturating_mul(3).max(MIN_GAP_MS)
}

/// Whether something holds, and its alert.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Condition {
    /// Since when it holds or does not, by the clock that times it.
    pub since_ms: u64,
    #[serde(rename = "holds")]
    pub is_met: bool,
    flapping: bool,
    /// Why its next end is no recovery, unless it is seen to hold before.
    #[serde(rename = "doubt", skip_serializing_if = "is_default")]
    unconfirmed: Option<Unconfirmed>,
    /// Since when its value is unknown; 0 while it is known.
    #[serde(skip_serializing_if = "is_default")]
    unknown_since_ms: u64,
    /// For how many seconds it held lately, at `since_ms`. Older times count less.
    #[serde(rename = "held_s", skip_serializing_if = "is_default")]
    met_s: f32,
    /// Its recent changes, by the same clock. Thin, as a host has a dozen of these, mostly empty.
    #[serde(skip_serializing_if = "ThinVec::is_empty")]
    changes: ThinVec<u64>,
    #[serde(rename = "raised")]
    pub alert: AlertSlot,
}

/// Why the next values may say nothing about a raised alert. The later one outweighs the earlier.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Unconfirmed {
    /// A new tracker may be unable to read them.
    #[serde(rename = "tracker")]
    NewTracker,
    /// They may be of another machine with the same name.
    #[serde(rename = "machine")]
    OtherHost,
}

fn seconds(ms: u64) -> f32 {
    Duration::from_millis(ms).as_secs_f32()
}

impl Condition {
    /// Notes whether it holds at `at_ms`, by the clock that times it: that of the host for what the
    /// host measures, else ours.
    pub fn evaluate(
        &mut self,
        is_met: bool,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let unknown_since_ms = std::mem::take(&mut self.unknown_since_ms);
        if unknown_since_ms > 0 {
            self.shift(at_ms.saturating_sub(unknown_since_ms).cast_signed());
            self.clamp_times(at_ms);
        }
        self.unconfirmed.take_if(|_| is_met);
        self.decide(is_met, at_ms, rule, context);
    }

    /// Notes that its value is unknown at `at_ms`. Its hold and its clear time stand still.
    pub const fn mark_unknown(&mut self, at_ms: u64) {
        if self.unknown_since_ms == 0 && self.is_active() {
            self.unknown_since_ms = at_ms;
        }
    }

    /// Like [`mark_unknown`](Self::mark_unknown). When the value stays away for the clear time,
    /// the alert ends for the reason `end`.
    pub fn evaluate_missing(
        &mut self,
        end: EndReason,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        self.mark_unknown(at_ms);
        let absent_ms = at_ms.saturating_sub(self.unknown_since_ms);
        if absent_ms >= rule.clear_hold_ms.max(BRIEF_MS) {
            let rule = ConditionRule { end, clear_hold_ms: 0, ..*rule };
            self.decide(false, at_ms, &rule, context);
        }
    }

    /// The next values may be of another source, which says nothing about the raised alert.
    pub fn mark_recovery_unconfirmed(&mut self, unconfirmed: Unconfirmed) {
        if self.is_met && self.alert.is_raised() {
            self.unconfirmed = self.unconfirmed.max(Some(unconfirmed));
        }
    }

    /// The tracker is known to read its values.
    pub fn trust_tracker(&mut self) {
        self.unconfirmed.take_if(|unconfirmed| *unconfirmed == Unconfirmed::NewTracker);
    }

    fn decide(
        &mut self,
        is_met: bool,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        if self.is_met != is_met {
            self.met_s = self.seconds_met_at(at_ms, rule);
        }
        self.record_state(is_met, &rule.host_rules.flapping, at_ms);
        let lasted_ms = at_ms.saturating_sub(self.since_ms);
        let has_lasted = is_met && lasted_ms >= rule.hold_ms;
        let is_quiet = |context: &AlertContext<'_>| rule.host_rules.is_quiet(context.now_ms);
        if self.alert.kind() == Some(AlertKind::Flapping)
            && !self.flapping
            && has_lasted
            && !self.alert.is_recurring()
            && !is_quiet(context)
        {
            self.alert.close(rule.subject, EndReason::Replaced, context);
        }
        // Short peaks are no problem, however many there are, unless they add up to the hold.
        let adds_up = || {
            self.flapping
                && (has_lasted || self.seconds_met_at(at_ms, rule) >= seconds(rule.hold_ms))
        };
        // A metric that swings around its threshold has one episode for all of that time.
        let swings = self.flapping && rule.kind == AlertKind::Level;
        let is_raised = self.alert.is_raised();
        if swings && !is_raised && adds_up() {
            let rule = ConditionRule {
                kind: AlertKind::Flapping,
                since_ms: self.changes.first().copied(),
                ..*rule
            };
            self.alert.fail(at_ms, 0, &rule, context);
        } else if is_met && (is_raised || has_lasted || adds_up()) {
            // A slow host has been offline for long when that is noticed.
            let offline_ms = rule
                .since_ms
                .filter(|_| rule.kind == AlertKind::Silent)
                .map(|ms| at_ms.saturating_sub(ms));
            self.alert.fail(at_ms, offline_ms.unwrap_or(0).max(lasted_ms), rule, context);
        } else if is_raised && (swings || lasted_ms < self.clear_after_ms(rule.clear_hold_ms)) {
            self.alert.pause();
            self.alert.repeat(rule.subject, rule.repeat_ms.filter(|_| !is_quiet(context)), context);
        } else if !is_met && !self.alert.is_empty() {
            let end = if self.unconfirmed.is_some() { EndReason::Gone } else { rule.end };
            let ended_ms = rule.ended_ms.or(Some(self.since_ms));
            let rule = ConditionRule { end, ended_ms, ..*rule };
            self.alert.recover(at_ms, self.flapping, &rule, context);
            self.unconfirmed.take_if(|_| !self.alert.is_open());
        }
    }

    /// For how many seconds it held in about the last window. That is at least twice the hold, so
    /// that what holds most of the time reaches any hold.
    fn seconds_met_at(&self, at_ms: u64, rule: &ConditionRule<'_>) -> f32 {
        let window_ms = rule.host_rules.flapping.window_ms.max(rule.hold_ms.saturating_mul(2));
        let window_s = seconds(window_ms.max(1));
        let weight = (-seconds(at_ms.saturating_sub(self.since_ms)) / window_s).exp();
        self.met_s * weight + if self.is_met { window_s * (1.0 - weight) } else { 0.0 }
    }

    /// How long it must be over before it is cleared.
    fn clear_after_ms(&self, clear_hold_ms: u64) -> u64 {
        match *self.changes {
            [.., began_ms, _] if self.since_ms.saturating_sub(began_ms) < BRIEF_MS => {
                clear_hold_ms.max(BRIEF_MS)
            }
            _ => clear_hold_ms,
        }
    }

    /// Counts changes: from too many of them on it flaps, until there was none for a while.
    fn record_state(&mut self, is_met: bool, rule: &Flapping, at_ms: u64) {
        let changed = self.is_met != is_met;
        if changed {
            (self.is_met, self.since_ms) = (is_met, at_ms);
        }
        if !rule.enabled {
            self.flapping = false;
            self.changes = ThinVec::new();
            return;
        }
        if changed {
            let is_recent = |change: &u64| at_ms.saturating_sub(*change) < rule.window_ms;
            let changes = self.changes.iter().copied().filter(is_recent).chain([at_ms]);
            let mut changes: Vec<u64> = changes.collect();
            changes.drain(..changes.len().saturating_sub(rule.changes));
            self.flapping |= changes.len() >= rule.changes;
            self.changes = changes.into();
        }
        let Some(last_ms) = self.changes.last() else { return };
        let calm_ms = at_ms.saturating_sub(*last_ms);
        if calm_ms >= if self.flapping { rule.calm_ms } else { rule.window_ms } {
            self.flapping = false;
            self.changes = ThinVec::new();
        }
    }

    /// Whether the limit that clears counts: a raised alert is only over once its figure stays
    /// beyond that.
    pub fn uses_clear_threshold(&self) -> bool {
        self.is_met || self.alert.kind().is_some_and(|kind| kind != AlertKind::Flapping)
    }

    /// Whether it holds, flaps or has an open alert.
    pub const fn is_active(&self) -> bool {
        self.is_met || self.flapping || self.alert.is_open()
    }

    /// Whether it is over for so long that there is nothing to store.
    pub fn is_idle(&self) -> bool {
        !self.is_active() && self.changes.is_empty() && self.alert.is_empty()
    }

    /// Clears its alert and forgets it.
    pub fn end(&mut self, subject: Subject<'_>, reason: EndReason, context: &mut AlertContext<'_>) {
        self.alert.clear(subject, reason, context);
        *self = Self::default();
    }

    /// Continues as `former`, which is the same condition under the host's former name. If both have an
    /// alert, the older one stays.
    pub fn inherit(&mut self, former: Self, subject: Subject<'_>, context: &mut AlertContext<'_>) {
        if former.alert.is_open() || !(former.is_idle() || self.alert.is_open()) {
            self.end(subject, EndReason::Replaced, context);
            *self = former;
        }
    }

    /// For a stored state that is older than the alerts in the stream: forgets a running hold time, and an
    /// alert whose id `has_changed` since. Returns whether it did.
    pub fn forget_outdated(&mut self, has_changed: &dyn Fn(&str) -> bool) -> bool {
        let is_outdated =
            self.alert.forget_outdated(has_changed) || (self.is_met && !self.alert.is_raised());
        if is_outdated {
            *self = Self { alert: std::mem::take(&mut self.alert), ..Self::default() };
        }
        is_outdated
    }

    /// The clock that times it jumped by `by_ms`, or nothing was known for as long. That time does
    /// not count.
    pub fn shift(&mut self, by_ms: i64) {
        self.alert.shift(by_ms);
        let unknown_since_ms = Some(&mut self.unknown_since_ms).filter(|since_ms| **since_ms > 0);
        for time_ms in self.changes.iter_mut().chain([&mut self.since_ms]).chain(unknown_since_ms) {
            *time_ms = time_ms.saturating_add_signed(by_ms);
        }
    }

    /// Skips a step of the clock of a script. Its values were taken at `sampled_ms`, the earlier one
    /// first, and received `waited_ms` apart.
    pub fn skip_step(&mut self, [before_ms, sampled_ms]: [u64; 2], waited_ms: u64) {
        let expected_ms = before_ms.saturating_add(waited_ms);
        if sampled_ms < before_ms || sampled_ms > expected_ms.saturating_add(MIN_GAP_MS) {
            self.shift(sampled_ms.cast_signed().saturating_sub(expected_ms.cast_signed()));
        }
    }

    /// The clock that times it was set back to `at_ms`: what lasts, lasts from then on.
    pub fn clamp_times(&mut self, at_ms: u64) {
        for time_ms in self.changes.iter_mut().chain([&mut self.since_ms]) {
            *time_ms = at_ms.min(*time_ms);
        }
    }

    /// Takes over an alert of an earlier engine, unless one is raised already.
    pub fn adopt(&mut self, raised: RaisedAlert) {
        if self.alert.is_raised() {
            return;
        }
        self.since_ms = raised.message_ms;
        self.is_met = !raised.is_dormant();
        self.flapping = self.is_met && raised.kind == AlertKind::Flapping;
        self.changes = if self.flapping { thin_vec![raised.message_ms] } else { ThinVec::new() };
        self.alert.adopt(raised);
    }

    /// Memory it takes beside itself, in bytes, while nothing is raised.
    pub fn heap_bytes(&self) -> usize {
        self.changes.len() * size_of::<u64>()
    }
}

#[cfg(test)]
mod tests;
