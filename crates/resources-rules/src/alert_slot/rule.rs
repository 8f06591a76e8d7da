//! The rule by which an alert is raised and cleared.

use resources_model::alert_subject::is_outage;
use resources_model::contract::{AlertKind, EndReason};

use super::Subject;
use crate::defaults::{self, MINUTE_MS, OUTAGE_MS, OUTAGE_NOTICE_MS, URGENT_OUTAGE_MS};
use crate::{HostRules, ThresholdRule};

/// When a condition is raised, repeated and cleared, and what its alert is about.
#[derive(Debug, Clone, Copy)]
pub struct ConditionRule<'a> {
    pub kind: AlertKind,
    pub subject: Subject<'a>,
    /// Those of the host, for quiet hours and flapping.
    pub host_rules: &'a HostRules,
    pub hold_ms: u64,
    pub clear_hold_ms: u64,
    pub repeat_ms: Option<u64>,
    /// When it began, where that is not when it was noticed.
    pub since_ms: Option<u64>,
    /// When it ended, likewise.
    pub ended_ms: Option<u64>,
    /// The time between two tests of it, which it may have lasted before it was noticed; 0 if that is short.
    pub period_ms: u64,
    /// What it means when it is over.
    pub end: EndReason,
}

impl<'a> ConditionRule<'a> {
    /// Raised and cleared at once, and never repeated.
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
        }
    }

    /// The same, but one that `is_suppressed` raises no alert for now.
    pub const fn suppressed(self, is_suppressed: bool) -> Self {
        Self { hold_ms: if is_suppressed { u64::MAX } else { self.hold_ms }, ..self }
    }

    /// With the times of the `rule` of a metric, an item or a list.
    pub fn of(
        kind: AlertKind,
        subject: Subject<'a>,
        rule: &ThresholdRule,
        host_rules: &'a HostRules,
    ) -> Self {
        let ThresholdRule { hold_ms, clear_hold_ms, repeat_ms, .. } = *rule;
        Self { subject, hold_ms, clear_hold_ms, repeat_ms, ..Self::at_once(kind, host_rules) }
    }

    /// Whether something is down, rather than a value being off.
    pub(super) const fn is_outage(&self) -> bool {
        is_outage(self.kind)
    }

    /// From this length on, an outage notifies however often it has happened.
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

    pub(super) fn is_urgent(&self) -> bool {
        self.kind == AlertKind::Failed && self.kind_of_resource().is_some_and(defaults::is_urgent)
    }

    /// An unusual value that returns becomes usual by itself.
    pub(super) fn memory_ms(&self) -> u64 {
        let flapping = &self.host_rules.flapping;
        if flapping.enabled && self.kind != AlertKind::Unusual { flapping.memory_ms } else { 0 }
    }
}
