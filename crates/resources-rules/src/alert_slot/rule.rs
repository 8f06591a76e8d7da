//! The rule by which an alert is raised and cleared.

use resources_model::contract::{AlertKind, EndReason};

use super::Subject;
use crate::{HostRules, LimitRule};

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

    /// The same, but one that `is_held` raises no alert for now.
    pub const fn held(self, is_held: bool) -> Self {
        Self { hold_ms: if is_held { u64::MAX } else { self.hold_ms }, ..self }
    }

    /// With the times of the `rule` of a metric, an item or a list.
    pub fn of(
        kind: AlertKind,
        subject: Subject<'a>,
        rule: &LimitRule,
        host_rules: &'a HostRules,
    ) -> Self {
        let LimitRule { hold_ms, clear_hold_ms, repeat_ms, .. } = *rule;
        Self { subject, hold_ms, clear_hold_ms, repeat_ms, ..Self::at_once(kind, host_rules) }
    }
}
