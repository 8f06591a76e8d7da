//! Decides whether a notification is an alarm, and which of its alerts the title names.

use std::cmp::Reverse;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use resources_core::contract::{AlertKind, AlertMessage, AlertState};
use resources_model::alert_subject::{AlertSubject, is_outage};

use super::{ListedAlert, Notification};

/// A flag that all its clones share. The notifier sets it, and a delivery worker reads it at each attempt.
#[derive(Debug, Clone, Default)]
pub(in crate::notifications) struct SharedFlag(Arc<AtomicBool>);

impl SharedFlag {
    pub(in crate::notifications) fn set(&self, value: bool) {
        self.0.store(value, Ordering::Relaxed);
    }

    fn get(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}

impl PartialEq for SharedFlag {
    fn eq(&self, other: &Self) -> bool {
        self.get() == other.get()
    }
}

/// How bad a problem is, from least to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Severity {
    Notice,
    Warning,
    Threshold,
    Failure,
    /// A host or more cannot be seen at all.
    Blackout,
}

impl Severity {
    fn of(alert: &AlertMessage) -> Self {
        match (AlertSubject::of(alert), alert.kind) {
            (AlertSubject::Pipeline | AlertSubject::CutOff, _)
            | (_, AlertKind::Silent | AlertKind::Stopped) => Self::Blackout,
            (AlertSubject::Certificate(_) | AlertSubject::HubCertificate, _)
            | (_, AlertKind::Filling) => Self::Warning,
            // A failure with a level is a warning.
            (_, kind) if is_outage(kind) => alert.level.map_or(Self::Failure, |_| Self::Warning),
            (_, AlertKind::Level) => Self::Threshold,
            _ => Self::Notice,
        }
    }
}

impl ListedAlert {
    /// Whether it says that something is wrong now. A host that has restarted is back.
    fn is_trouble(&self) -> bool {
        let alert = &self.alert;
        alert.state == AlertState::Raised
            && alert.kind != AlertKind::Restarted
            && !alert.progress().is_dormant()
            && !self.is_over.get()
    }

    fn rank(&self) -> (bool, Severity) {
        (self.is_trouble(), Severity::of(&self.alert))
    }

    pub(in crate::notifications) fn is_worse_than_all(&self, others: &[Self]) -> bool {
        self.is_trouble() && others.iter().all(|other| other.rank() < self.rank())
    }
}

/// The last message of each alert, in the order of the first ones.
fn last_messages(alerts: &[ListedAlert]) -> Vec<&ListedAlert> {
    let mut last: Vec<&ListedAlert> = Vec::new();
    for listed in alerts {
        match last.iter_mut().find(|known| known.alert.id == listed.alert.id) {
            Some(known) => *known = listed,
            None => last.push(listed),
        }
    }
    last
}

/// The alert that a title names: the worst that is wrong now, or else the worst of all.
pub(super) fn leading(alerts: &[ListedAlert]) -> Option<&AlertMessage> {
    last_messages(alerts)
        .into_iter()
        .min_by_key(|listed| Reverse(listed.rank()))
        .map(|listed| &listed.alert)
}

impl Notification {
    /// Whether anything in it is wrong now. An alert that is only counted may be.
    pub(in crate::notifications) fn is_alarm(&self) -> bool {
        let raised = self.alerts.iter().filter(|listed| listed.alert.state == AlertState::Raised);
        self.group.raised > raised.count() as u64
            || last_messages(&self.alerts).into_iter().any(ListedAlert::is_trouble)
    }
}
