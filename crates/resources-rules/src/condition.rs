//! A [`Condition`] turns a series of yes-or-no observations into an alert.
//!
//! The alert is raised when the condition has been met for the hold time, and cleared when it has
//! been over for a second waiting time, the *clear hold*. A condition that changes too often is
//! flapping, and keeps one alert for as long as it flaps. `alert_slot` decides which changes of a
//! raised alert notify people.
//!
//! A value must be beyond its threshold for most of the hold time. When a threshold is edited, a
//! problem stays only if the new threshold confirms it.
//!
//! A time called `at_ms` is by the clock that times the condition: the host's for anything that the
//! host measures, and otherwise the observer's.

mod basis;

use std::time::Duration;

use resources_model::contract::{AlertEdit, AlertKind, AlertMessage, EndReason};
use serde::{Deserialize, Serialize};
use thin_vec::{ThinVec, thin_vec};

use self::basis::{Basis, Side};
use super::alert_slot::{AlertContext, AlertSlot, RaisedAlert, Subject};
pub use super::alert_slot::{ConditionRule, is_default};
use crate::threshold::Threshold;
use crate::{Flapping, ThresholdRule};

/// A condition that was met for less than this time is *brief*. Its alert is cleared only once it
/// has been over for at least this time, even if the clear hold is shorter. Otherwise a condition
/// that changes each second would raise several alerts before it is recognised as flapping. This
/// only applies if flapping detection is enabled.
const BRIEF_MS: u64 = 5_000;

/// After an edit, a value has at most this long to be beyond the new threshold. Otherwise an edit
/// during a brief dip would end an alert that is raised again at once.
const CONFIRM_MS: u64 = 10_000;

/// A pause between two values that is shorter than this never counts as a *gap*, a time without
/// data.
pub const MIN_GAP_MS: u64 = 10_000;

/// The longest time between two values that is not a gap, if they usually arrive every `pace_ms`.
pub fn longest_pause_ms(pace_ms: u64) -> u64 {
    pace_ms.saturating_mul(3).max(MIN_GAP_MS)
}

/// Whether a problem is present, its recent changes, and its alert.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Condition {
    /// When `is_met` last changed.
    pub since_ms: u64,
    #[serde(rename = "holds")]
    pub is_met: bool,
    flapping: bool,
    /// If set, the alert ends with the reason `Gone` instead of `Recovered`. The field is reset
    /// when the condition is met again.
    #[serde(rename = "doubt", skip_serializing_if = "is_default")]
    unconfirmed: Option<Unconfirmed>,
    /// Since when the value has been unknown, or 0 while it is known.
    #[serde(skip_serializing_if = "is_default")]
    unknown_since_ms: u64,
    /// For how many seconds the condition was met recently, as of `since_ms`. The sum decays
    /// exponentially, so older periods count less.
    #[serde(rename = "held_s", skip_serializing_if = "is_default")]
    met_s: f32,
    /// The times of its recent changes. A `ThinVec` saves memory, as a host has a dozen conditions,
    /// and most have no changes.
    #[serde(skip_serializing_if = "ThinVec::is_empty")]
    changes: ThinVec<u64>,
    /// Set while a condition with a threshold is met or has an alert.
    #[serde(skip_serializing_if = "Option::is_none")]
    basis: Option<Box<Basis>>,
    #[serde(rename = "raised")]
    pub alert: AlertSlot,
}

/// A reason why values that look healthy may not prove a recovery. If both reasons apply, the later
/// variant takes precedence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Unconfirmed {
    /// The host has a newly started tracker. If that reports no problem, it may just be unable to
    /// read the values.
    #[serde(rename = "tracker")]
    NewTracker,
    /// The values may come from another host with the same name.
    #[serde(rename = "machine")]
    OtherHost,
}

fn seconds(ms: u64) -> f32 {
    Duration::from_millis(ms).as_secs_f32()
}

impl Condition {
    /// Records whether the condition is met at `at_ms`, and raises, repeats or clears its alert.
    pub fn evaluate(
        &mut self,
        is_met: bool,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let side = if is_met { Side::Beyond } else { Side::Within };
        self.observe(side, !self.is_met, at_ms, rule, context);
    }

    /// Like [`evaluate`](Self::evaluate), for a `value` with two thresholds. `exceeds` compares a
    /// value with `clear` if its first argument is true, and otherwise with `raise`.
    pub fn evaluate_value(
        &mut self,
        value: f64,
        exceeds: impl Fn(bool, f64) -> bool,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let side = match exceeds(false, value) {
            true => Side::Beyond,
            false if self.uses_clear_threshold() && exceeds(true, value) => Side::Marginal,
            false => Side::Within,
        };
        let is_beyond = |basis: &Basis| basis.is_beyond(self.is_met, |it| exceeds(false, it));
        let was_beyond =
            side != Side::Beyond && self.basis.as_deref().and_then(is_beyond) == Some(true);
        // The threshold of an adopted alert was edited only if its value is not beyond the present
        // one. If no value would be, something else decides, such as a level.
        if let Some(basis) = self.basis.as_mut().filter(|basis| basis.settings == 0)
            && (was_beyond || !(exceeds(false, f64::MAX) || exceeds(false, f64::MIN)))
        {
            basis.settings = rule.settings;
        }
        let stands = (side == Side::Marginal || !self.is_met) && was_beyond;
        self.observe(side, stands, at_ms, rule, context);
        if let Some(basis) = self.basis.as_mut().filter(|_| side == Side::Beyond) {
            basis.set_value(value, exceeds(false, f64::MAX));
        }
    }

    /// Whether a value of at most `value` was beyond an upper threshold. See `Basis::value` for
    /// which value that is; the last one counts until the alert's clear hold is over.
    #[expect(clippy::cast_possible_truncation, reason = "it is stored with that precision")]
    pub fn was_met_at(&self, value: f64) -> bool {
        let is_present = self.is_met || self.alert.is_raised();
        let beyond = self.basis.as_ref().and_then(|basis| basis.value(is_present));
        beyond.is_some_and(|beyond| beyond <= f64::from(value as f32))
    }

    /// Applies an edited threshold while no values arrive: the alert ends if the last value that was
    /// beyond the former threshold is not beyond that of `rule`.
    pub fn apply_threshold(
        &mut self,
        rule: &ThresholdRule,
        subject: Subject<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let edited = self.basis.as_ref().filter(|basis| basis.settings != rule.fingerprint());
        if matches!(rule.threshold, Some(Threshold::Values { .. }))
            && edited.and_then(|it| it.is_beyond(self.is_met, |it| rule.is_exceeded(false, it)))
                == Some(false)
        {
            self.end_by_edit(subject, AlertEdit::Threshold, context);
        }
    }

    /// Applies an observation. `stands` says whether the problem outlasts an edit of the threshold
    /// without being confirmed again.
    fn observe(
        &mut self,
        mut side: Side,
        stands: bool,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let unknown_since_ms = std::mem::take(&mut self.unknown_since_ms);
        if unknown_since_ms > 0 {
            self.shift(at_ms.saturating_sub(unknown_since_ms).cast_signed());
            self.clamp_times(at_ms);
        }
        if let Some(basis) = &mut self.basis {
            basis.record(side, at_ms.saturating_sub(self.since_ms), rule.hold_ms);
            if basis.settings != rule.settings {
                if side != Side::Beyond && !stands {
                    if !self.is_met || basis.dip_ms() >= rule.clear_hold_ms.min(CONFIRM_MS) {
                        self.end_by_edit(rule.subject, rule.edit, context);
                    }
                    return;
                }
                basis.settings = rule.settings;
                self.alert.rebase(rule);
            }
            let is_open = self.alert.kind().is_some_and(|kind| kind != AlertKind::Flapping);
            if side == Side::Marginal && !is_open && basis.dips_ms() >= rule.hold_ms / 2 {
                side = Side::Within;
            }
        }
        self.unconfirmed.take_if(|_| side != Side::Within);
        let subject = Subject { is_marginal: side == Side::Marginal, ..rule.subject };
        self.decide(side != Side::Within, at_ms, &ConditionRule { subject, ..*rule }, context);
        self.basis.take_if(|_| !self.is_met && self.alert.is_empty());
        if self.is_met && self.basis.is_none() && rule.settings != 0 {
            self.basis.get_or_insert_default().settings = rule.settings;
        }
    }

    /// Records that the value is unknown at `at_ms`. The hold time and the clear hold stop running.
    pub const fn mark_unknown(&mut self, at_ms: u64) {
        if self.unknown_since_ms == 0 && self.is_active() {
            self.unknown_since_ms = at_ms;
        }
    }

    /// Like [`mark_unknown`](Self::mark_unknown), but if the value stays missing for the clear
    /// hold, the alert ends for the reason `end`.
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

    /// Records that the next values may come from another source, so they cannot confirm a
    /// recovery.
    pub fn mark_recovery_unconfirmed(&mut self, unconfirmed: Unconfirmed) {
        if self.is_met && self.alert.is_raised() {
            self.unconfirmed = self.unconfirmed.max(Some(unconfirmed));
        }
    }

    /// Records that the new tracker can read the values, so they can confirm a recovery again.
    pub fn trust_tracker(&mut self) {
        self.unconfirmed.take_if(|unconfirmed| *unconfirmed == Unconfirmed::NewTracker);
    }

    /// Raises the alert after the hold time or for flapping, and clears it after the clear hold.
    fn decide(
        &mut self,
        is_met: bool,
        at_ms: u64,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        if self.is_met != is_met {
            self.met_s = self.seconds_met_at(at_ms, rule);
            self.basis.iter_mut().for_each(|basis| basis.restart());
        }
        self.record_state(is_met, &rule.host_rules.flapping, at_ms);
        let lasted_ms = at_ms.saturating_sub(self.since_ms);
        // Only a value that is itself beyond the threshold raises an alert.
        let is_beyond = is_met && !rule.subject.is_marginal;
        let has_lasted = is_beyond && lasted_ms >= rule.hold_ms;
        // A metric that has stopped flapping and stays beyond its threshold gets an ordinary alert
        // instead of the flapping one.
        if self.alert.kind() == Some(AlertKind::Flapping)
            && !self.flapping
            && has_lasted
            && !self.alert.is_recurring()
            && !rule.host_rules.is_quiet(context.taken_ms)
        {
            self.alert.close(rule.subject, EndReason::Replaced, context);
        }
        // Short peaks raise no alert, however many there are, unless they add up to the hold time.
        let adds_up = || {
            self.flapping
                && is_beyond
                && (has_lasted || self.seconds_met_at(at_ms, rule) >= seconds(rule.hold_ms))
        };
        // A metric that swings around its threshold has one episode for all of that time.
        let swings = self.flapping && rule.kind == AlertKind::Level;
        let is_raised = self.alert.is_raised();
        if swings && !is_raised && adds_up() {
            // The changes alternate, and the problem began with the first one that met the
            // condition.
            let is_first_an_end = self.changes.len().is_multiple_of(2) == is_met;
            let rule = ConditionRule {
                kind: AlertKind::Flapping,
                since_ms: self.changes.get(usize::from(is_first_an_end)).copied(),
                ..*rule
            };
            self.alert.fail(at_ms, 0, &rule, context);
        } else if is_met && (is_raised || has_lasted || adds_up()) {
            // For an offline host, count from its last sample (`rule.since_ms`) rather than from
            // when the condition became met. With a long sample interval, the host has already been
            // offline for a long time when that is noticed. After a restore, an adopted alert may
            // know of a later sample.
            let offline_ms = rule
                .since_ms
                .filter(|_| rule.kind == AlertKind::Silent)
                .map(|ms| at_ms.saturating_sub(ms.max(self.alert.episode_ms().unwrap_or(0))));
            self.alert.fail(at_ms, offline_ms.unwrap_or(0).max(lasted_ms), rule, context);
        } else if is_raised && (swings || lasted_ms < self.clear_after_ms(rule.clear_hold_ms)) {
            self.alert.pause();
        } else if !is_met && !self.alert.is_empty() {
            let end = if self.unconfirmed.is_some() { EndReason::Gone } else { rule.end };
            let ended_ms = rule.ended_ms.or(Some(self.since_ms));
            let rule = ConditionRule { end, ended_ms, ..*rule };
            self.alert.recover(at_ms, self.flapping, &rule, context);
            self.unconfirmed.take_if(|_| !self.alert.is_open());
        }
    }

    /// For how many seconds the condition was met recently. Older periods fade exponentially, with
    /// the flapping window as the time constant, so the result never exceeds that window. The
    /// window is therefore widened to at least twice the hold time. Otherwise a condition that is
    /// met most of the time could never add up to a long hold time.
    fn seconds_met_at(&self, at_ms: u64, rule: &ConditionRule<'_>) -> f32 {
        let window_ms = rule.host_rules.flapping.window_ms.max(rule.hold_ms.saturating_mul(2));
        let window_s = seconds(window_ms.max(1));
        let lasted_ms = at_ms.saturating_sub(self.since_ms);
        let weight = (-seconds(lasted_ms) / window_s).exp();
        let dips_ms = self.basis.as_ref().map_or(0, |basis| basis.dips_ms().min(lasted_ms));
        let share =
            if self.is_met { 1.0 - seconds(dips_ms) / seconds(lasted_ms.max(1)) } else { 0.0 };
        self.met_s * weight + window_s * (1.0 - weight) * share
    }

    /// How long the condition must be over before its alert is cleared.
    fn clear_after_ms(&self, clear_hold_ms: u64) -> u64 {
        match *self.changes {
            [.., began_ms, _] if self.since_ms.saturating_sub(began_ms) < BRIEF_MS => {
                clear_hold_ms.max(BRIEF_MS)
            }
            _ => clear_hold_ms,
        }
    }

    /// Records whether the condition is met, and counts its changes. After too many changes it is
    /// flapping, until it has been stable for a while.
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

    /// Whether the next value is compared with the `clear` threshold instead of `raise`. That is so
    /// while the condition is met, and while it has an alert other than a flapping one.
    pub fn uses_clear_threshold(&self) -> bool {
        self.is_met || self.alert.kind().is_some_and(|kind| kind != AlertKind::Flapping)
    }

    /// Whether the condition is met, is flapping or has an open alert.
    pub const fn is_active(&self) -> bool {
        self.is_met || self.flapping || self.alert.is_open()
    }

    /// Whether the condition has been over for so long that there is nothing to store.
    pub fn is_idle(&self) -> bool {
        !self.is_active() && self.changes.is_empty() && self.alert.is_empty()
    }

    /// Clears the alert and resets the condition.
    pub fn end(&mut self, subject: Subject<'_>, reason: EndReason, context: &mut AlertContext<'_>) {
        self.alert.clear(subject, reason, context);
        *self = Self::default();
    }

    /// Like [`end`](Self::end), because of an `edit` of the settings.
    pub fn end_by_edit(
        &mut self,
        subject: Subject<'_>,
        edit: AlertEdit,
        context: &mut AlertContext<'_>,
    ) {
        self.alert.clear_by_edit(subject, edit, context);
        *self = Self::default();
    }

    /// Takes over the state of `former`, which is the same condition under a renamed host's former
    /// name. If both have an alert, the alert of `former` stays.
    pub fn inherit(&mut self, former: Self, subject: Subject<'_>, context: &mut AlertContext<'_>) {
        if former.alert.is_open() || !(former.is_idle() || self.alert.is_open()) {
            self.end(subject, EndReason::Replaced, context);
            *self = former;
        }
    }

    /// Corrects a condition that was restored from an outdated state, such as a backup. It forgets
    /// a running hold time. It also forgets the alert if `has_changed` is true for its id, which
    /// means that a later process has changed or cleared that alert. Returns whether it forgot
    /// anything.
    pub fn forget_outdated(&mut self, has_changed: &dyn Fn(&str, u64) -> bool) -> bool {
        let is_outdated =
            self.alert.forget_outdated(has_changed) || (self.is_met && !self.alert.is_raised());
        if is_outdated {
            *self = Self { alert: std::mem::take(&mut self.alert), ..Self::default() };
        }
        is_outdated
    }

    /// Moves all times by `by_ms`, so that a clock jump or a gap without data does not count.
    pub fn shift(&mut self, by_ms: i64) {
        self.alert.shift(by_ms);
        let unknown_since_ms = Some(&mut self.unknown_since_ms).filter(|since_ms| **since_ms > 0);
        for time_ms in self.changes.iter_mut().chain([&mut self.since_ms]).chain(unknown_since_ms) {
            *time_ms = time_ms.saturating_add_signed(by_ms);
        }
    }

    /// Compensates for a jump in the clock of a script that sends custom metrics. By the script's
    /// clock, its previous value has the time `before_ms` and its new value `sampled_ms`. By the
    /// observer's clock, the two arrived `waited_ms` apart.
    pub fn skip_step(&mut self, [before_ms, sampled_ms]: [u64; 2], waited_ms: u64) {
        let expected_ms = before_ms.saturating_add(waited_ms);
        if sampled_ms < before_ms || sampled_ms > expected_ms.saturating_add(MIN_GAP_MS) {
            self.shift(sampled_ms.cast_signed().saturating_sub(expected_ms.cast_signed()));
        }
    }

    /// Lowers all times to at most `at_ms`, after the clock was set back.
    pub fn clamp_times(&mut self, at_ms: u64) {
        for time_ms in self.changes.iter_mut().chain([&mut self.since_ms]) {
            *time_ms = at_ms.min(*time_ms);
        }
    }

    /// Takes over an alert that an earlier observer process raised, unless this condition already
    /// has a raised alert.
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

    /// Like [`adopt`](Self::adopt), for a condition with a threshold. The value in `message` shows
    /// whether that threshold has been edited since.
    pub fn adopt_value(&mut self, raised: RaisedAlert, message: &AlertMessage) {
        let is_beyond =
            raised.kind == AlertKind::Level && !raised.is_dormant() && !message.is_marginal;
        let value = message.percentage.or_else(|| message.details.as_ref()?.value);
        if let Some(value) = value.filter(|_| is_beyond && !self.alert.is_raised()) {
            self.basis.insert(Box::default()).set_value(value, true);
        }
        self.adopt(raised);
    }

    /// The heap memory of a condition without an alert, in bytes.
    pub fn heap_bytes(&self) -> usize {
        self.changes.len() * size_of::<u64>()
            + self.basis.as_ref().map_or(0, |_| size_of::<Basis>())
    }
}

#[cfg(test)]
mod tests;
