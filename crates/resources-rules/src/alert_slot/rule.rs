//! Defines the settings with which one possible problem is evaluated: its hold times, its reminder
//! interval, and what its alert is about.

use resources_model::alert_subject::{is_outage, is_workload};
use resources_model::contract::{AlertEdit, AlertKind, EndReason};

use super::Subject;
use crate::defaults::{self, MINUTE_MS, OUTAGE_MS, OUTAGE_NOTICE_MS, URGENT_OUTAGE_MS};
use crate::{HostRules, ThresholdRule};

/// When a condition is raised, repeated and cleared, and what its alert is about.
#[derive(Debug, Clone, Copy)]
pub struct ConditionRule<'a> {
    pub kind: AlertKind,
    pub subject: Subject<'a>,
    /// The host's rules, for quiet hours and flapping.
    pub host_rules: &'a HostRules,
    /// How long the problem must last before its alert is raised.
    pub hold_ms: u64,
    /// How long the problem must be over before its alert is cleared.
    pub clear_hold_ms: u64,
    pub repeat_ms: Option<u64>,
    /// When the problem began, if that was before it was noticed.
    pub since_ms: Option<u64>,
    /// When the problem ended, if that was before its end was noticed.
    pub ended_ms: Option<u64>,
    /// The time between two tests for the problem, or 0 if that is short. The problem may have
    /// lasted this long before it was noticed.
    pub period_ms: u64,
    /// The reason with which the alert is cleared once the problem is over.
    pub end: EndReason,
    /// The time from the start of the problem to its alert, according to the settings. If an edit
    /// makes it longer than the problem has lasted, the alert ends.
    pub delay_ms: u64,
    /// Identifies the settings that decide whether the problem is present, or 0 if there are none.
    /// If they change and no longer confirm the problem, the alert ends because of `edit`.
    pub settings: u32,
    pub edit: AlertEdit,
}

impl<'a> ConditionRule<'a> {
    /// A rule without hold times or reminders.
    pub fn at_once(kind: AlertKind, host_rules: &'a HostRules) -> Self {
        Self {
            kind,
            subject: Subject::default(),
            host_rules,
            hold_ms: 0,
            clear_hold_ms: 0,
            repeat_ms: None,
            since_ms: None,
            ended_ms: None,
            period_ms: 0,
            end: EndReason::Recovered,
            delay_ms: 0,
            settings: 0,
            edit: AlertEdit::Threshold,
        }
    }

    /// If `is_suppressed`, makes the hold time endless, so that no new alert is raised.
    pub const fn suppressed(self, is_suppressed: bool) -> Self {
        Self { hold_ms: if is_suppressed { u64::MAX } else { self.hold_ms }, ..self }
    }

    /// A rule that takes its hold times and its reminder interval from `rule`.
    pub fn of(
        kind: AlertKind,
        subject: Subject<'a>,
        rule: &ThresholdRule,
        host_rules: &'a HostRules,
    ) -> Self {
        let ThresholdRule { hold_ms, clear_hold_ms, repeat_ms, .. } = *rule;
        let (delay_ms, settings) = (hold_ms, rule.fingerprint());
        Self {
            subject,
            hold_ms,
            clear_hold_ms,
            repeat_ms,
            delay_ms,
            settings,
            ..Self::at_once(kind, host_rules)
        }
    }

    /// Whether the alert says that something is down, rather than that a value is too high or low.
    pub(super) const fn is_outage(&self) -> bool {
        is_outage(self.kind)
    }

    /// See [`is_workload`].
    pub(super) fn is_workload(&self) -> bool {
        self.subject.resource.is_some_and(|it| is_workload(self.kind, it))
    }

    /// How long an outage must last to cause a notification even if the problem keeps recurring.
    /// The time is shorter for a check that runs rarely, as its outage may have begun long before
    /// it was noticed.
    pub(super) fn outage_ms(&self) -> u64 {
        if self.is_urgent() {
            return URGENT_OUTAGE_MS;
        }
        let unseen_ms = self.period_ms.saturating_sub(OUTAGE_NOTICE_MS);
        OUTAGE_MS.saturating_sub(unseen_ms).max(MINUTE_MS)
    }

    pub(super) fn kind_of_resource(&self) -> Option<&str> {
        self.subject.resource?.split(':').next()
    }

    /// Whether the alert is about a failure that must notify without delay, such as a UPS on
    /// battery.
    pub(super) fn is_urgent(&self) -> bool {
        self.kind == AlertKind::Failed && self.kind_of_resource().is_some_and(defaults::is_urgent)
    }

    /// For how long past episodes are remembered, to notice that a problem recurs. It is 0 for the
    /// rule `unusual`, as a value that keeps returning becomes usual by itself.
    pub(super) fn memory_ms(&self) -> u64 {
        let flapping = &self.host_rules.flapping;
        if flapping.enabled && self.kind != AlertKind::Unusual { flapping.memory_ms } else { 0 }
    }
}
