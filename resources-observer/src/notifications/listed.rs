//! Defines an alert as a notification lists it, and ranks alerts to choose the one that the title
//! names.

use std::cmp::Reverse;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use resources_model::alert_subject::{AlertSubject, is_forecast};
use resources_model::contract::{
    AlertDelivery, AlertKind, AlertMessage, AlertState, HostName, Level, TraceParent,
};
use serde::{Deserialize, Serialize};

use super::severity::Severity;

/// An alert message in the list of a notification.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct ListedAlert {
    #[serde(flatten)]
    pub(crate) alert: AlertMessage,
    /// The alert's own trace context.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) traceparent: Option<Box<str>>,
    /// If the alert is escalated: how long it has gone unacknowledged, which is the `after` of the
    /// route.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) unacknowledged_ms: Option<u64>,
    /// For a message that clears the alert: whether only one outage of a recurring problem is over,
    /// so that the alert itself stays open.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) stays_open: bool,
    /// The host's name when the alert was raised, if it was renamed since. Alertmanager identifies
    /// the alert by that name, so it is only kept if there is such a channel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) first_host: Option<HostName>,
    /// Whether the problem has ended while the notification was being sent.
    #[serde(skip)]
    pub(crate) is_over: SharedFlag,
    /// Whether the alert's grouping delay may be extended after a reboot. See
    /// [`Target::is_flexible`](crate::notifications::route::Target::is_flexible).
    #[serde(skip)]
    pub(crate) is_flexible: bool,
    /// Whether it is only sent because the service, such as Alertmanager, must be sent all active
    /// alerts regularly.
    #[serde(skip)]
    pub(crate) is_refresh: bool,
}

impl ListedAlert {
    pub(crate) fn new(alert: impl Into<AlertMessage>, trace: Option<TraceParent>) -> Self {
        Self {
            alert: alert.into(),
            traceparent: trace.map(|trace| trace.to_string().into()),
            unacknowledged_ms: None,
            stays_open: false,
            first_host: None,
            is_over: SharedFlag::default(),
            is_flexible: false,
            is_refresh: false,
        }
    }

    pub(crate) fn trace(&self) -> Option<TraceParent> {
        self.traceparent.as_deref().and_then(|trace| trace.parse().ok())
    }

    /// The record of this message's delivery through `channel`, for the heartbeat.
    pub(crate) fn delivery(&self, channel: &str, at_ms: u64, has_failed: bool) -> AlertDelivery {
        let mut delivery = AlertDelivery::new(&self.alert, channel, at_ms, has_failed);
        delivery.unacknowledged_ms = self.unacknowledged_ms;
        delivery.episode_ms = self.alert.progress().recurrence.map(|it| it.latest_ms);
        delivery
    }

    /// Whether this message makes `end`, which is about one outage of the same alert, outdated. It
    /// does if it ends the whole alert, or is about a later outage, which gets an end of its own.
    pub(crate) fn replaces(&self, end: &Self) -> bool {
        let is_final = self.alert.state == AlertState::Cleared && !self.stays_open;
        end.stays_open
            && self.alert.id == end.alert.id
            && (is_final || self.alert.episode_ms() > end.alert.episode_ms())
    }

    /// Whether the message says that something is wrong now. An alert about a restart does not, as
    /// the host is back. Nor does a warning about a collector, which may have been uninstalled,
    /// or about a disk that will be full in a week.
    pub(super) fn is_current_problem(&self) -> bool {
        let alert = &self.alert;
        let may_be_uninstalled = alert.level == Some(Level::Medium)
            && matches!(AlertSubject::of(alert), AlertSubject::List(_));
        alert.state == AlertState::Raised
            && !may_be_uninstalled
            && !is_forecast(alert)
            && alert.kind != AlertKind::Restarted
            && !alert.progress().is_dormant()
            && !self.is_over.get()
    }

    fn rank(&self) -> (bool, Severity) {
        (self.is_current_problem(), Severity::of(&self.alert))
    }

    pub(crate) fn is_worse_than_all(&self, others: &[Self]) -> bool {
        self.is_current_problem() && others.iter().all(|other| other.rank() < self.rank())
    }
}

/// A flag that all its clones share. The notifier sets it, and a delivery worker reads it at each
/// attempt.
#[derive(Debug, Clone, Default)]
pub(crate) struct SharedFlag(Arc<AtomicBool>);

impl SharedFlag {
    pub(crate) fn set(&self, value: bool) {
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

/// The last message of each alert, in the order in which the alerts first appear.
pub(super) fn last_messages(alerts: &[ListedAlert]) -> Vec<&ListedAlert> {
    let mut last: Vec<&ListedAlert> = Vec::new();
    for listed in alerts {
        match last.iter_mut().find(|known| known.alert.id == listed.alert.id) {
            Some(known) => *known = listed,
            None => last.push(listed),
        }
    }
    last
}

/// The alert that the title names: the worst current problem, or else the worst of all.
pub(super) fn leading(alerts: &[ListedAlert]) -> Option<&AlertMessage> {
    last_messages(alerts)
        .into_iter()
        .min_by_key(|listed| Reverse(listed.rank()))
        .map(|listed| &listed.alert)
}
