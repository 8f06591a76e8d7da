//! Defines what the *triage*, which drops duplicate and silenced messages, stores about one alert,
//! and the form in which it passes an alert on to the routes.
//!
//! Throughout, the *beginning* of an alert is the first message by which a receiver learns of it,
//! and its *end* is the message that clears it. A *receiver* is a notification channel, or one
//! address of an email channel.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::alert_subject::is_outage;
use resources_model::alerts::{ActiveAlert, AlertKey};
use resources_model::contract::{
    Alert, AlertMessage, AlertState, EndReason, HostName, TraceParent,
};
use resources_rules::condition::is_default;
use serde::{Deserialize, Serialize};

use crate::notifications::listed::ListedAlert;

/// The channels that were notified of an alert and will be sent its end. Each name maps to the
/// grouping delay of that end, in milliseconds.
pub(crate) type EndChannels = BTreeMap<Box<str>, u64>;

/// The stored state of an alert that is active, or whose end a silence holds back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Episode {
    /// The message that raised the alert.
    pub(crate) raised: AlertMessage,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    trace: Option<Box<str>>,
    #[serde(rename = "told")]
    pub(super) notified: Notified,
    #[serde(rename = "listeners", default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) end_channels: EndChannels,
    #[serde(default, skip_serializing_if = "Beginnings::is_empty")]
    pub(crate) beginnings: Beginnings,
    #[serde(default)]
    pub(super) acknowledged: bool,
    /// The time of the last acknowledgement. An acknowledgement lapses when the problem gets worse,
    /// and this time keeps a duplicate of it from acknowledging the alert again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) acknowledged_ms: Option<u64>,
    /// The highest `repeat` among the alert's messages.
    #[serde(default)]
    pub(super) repeat: u64,
    /// The time of the message with that `repeat`, unless it is `raised`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) repeated_ms: Option<u64>,
    /// The message that cleared the alert, while a silence holds it back or its incident stays open
    /// at a service such as PagerDuty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) cleared: Option<AlertMessage>,
    /// The alert's current text and values, if they have changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) revised: Option<Box<AlertMessage>>,
    /// The revision of the last message that said that the problem got worse, whether it was
    /// notified or held back by a silence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) worse_revision: Option<u64>,
    /// Whether the problem got worse during a silence, so that a notification is due when the
    /// silence ends.
    #[serde(rename = "has_held_news", default, skip_serializing_if = "is_default")]
    pub(super) worsened_in_silence: bool,
    /// Since when the alert waits for an acknowledgement; `None` means since it was raised.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) waiting_since_ms: Option<u64>,
    /// The longest `after` of a route that has elapsed for this alert.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) escalated_ms: u64,
    /// For each receiver that the alert was escalated to: how many of its routes' waits had elapsed.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) levels: BTreeMap<Box<str>, usize>,
    /// The keys of the receivers that were sent the current outage, and not yet its end.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) announced: BTreeSet<Box<str>>,
    /// The latest follow-up for each receiver, while the problem is present.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) follow_ups: BTreeMap<Box<str>, FollowUp>,
    /// The keys of the receivers whose last message was the end of an earlier outage, and came during
    /// the present one.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) misled: BTreeSet<Box<str>>,
    /// The host's name when the alert was raised, if it was renamed since. Alertmanager identifies
    /// the alert by that name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) first_host: Option<HostName>,
}

impl Episode {
    /// Whether both this alert and its `message` are from before the first start at `since_ms`.
    pub(super) fn is_inherited(&self, message: &AlertMessage, since_ms: u64) -> bool {
        self.raised.timestamp_ms.max(message.timestamp_ms) < since_ms
    }

    pub(super) fn new(
        raised: AlertMessage,
        trace: Option<TraceParent>,
        notified: Notified,
        waiting_since_ms: u64,
    ) -> Self {
        Self {
            trace: trace.map(|trace| trace.to_string().into()),
            notified,
            end_channels: EndChannels::new(),
            beginnings: Beginnings::default(),
            acknowledged: false,
            acknowledged_ms: None,
            repeat: raised.repeat.unwrap_or(0),
            repeated_ms: None,
            cleared: None,
            revised: None,
            worse_revision: raised.progress().worse_revision,
            worsened_in_silence: false,
            waiting_since_ms: Some(waiting_since_ms),
            escalated_ms: 0,
            levels: BTreeMap::new(),
            announced: BTreeSet::new(),
            follow_ups: BTreeMap::new(),
            misled: BTreeSet::new(),
            first_host: None,
            raised,
        }
    }

    /// The alert with its latest text and values.
    pub(crate) fn current(&self) -> &AlertMessage {
        self.revised.as_deref().unwrap_or(&self.raised)
    }

    /// Like [`current`](Self::current), with the `repeat` of the last reminder, which routes may ask
    /// for.
    pub(crate) fn last_reminder(&self) -> AlertMessage {
        let mut reminder = self.current().clone();
        reminder.repeat = (self.repeat > 0).then_some(self.repeat);
        reminder
    }

    /// The time of the alert's last message; `None` if an earlier version has not stored it.
    pub(super) fn last_message_ms(&self) -> Option<u64> {
        let is_known = self.repeated_ms.is_some() || self.repeat == self.raised.repeat.unwrap_or(0);
        is_known.then(|| self.current().timestamp_ms.max(self.repeated_ms.unwrap_or(0)))
    }

    /// Whether the alert is open between two outages of a recurring problem.
    pub(super) fn is_dormant(&self) -> bool {
        self.current().progress().is_dormant()
    }

    /// How far the beginning and the latest follow-up have come on their way to `receiver`.
    pub(super) fn states(&self, receiver: &str) -> [Option<Beginning>; 2] {
        [self.beginnings.of(receiver), self.follow_ups.get(receiver).map(|it| it.state)]
    }

    /// Whether `receiver` must be sent the beginning or a follow-up. An acknowledgement holds back
    /// a follow-up, unless that corrects a late end.
    pub(super) fn is_due(&self, receiver: &str) -> bool {
        let is_wanted = !self.acknowledged || self.misled.contains(receiver);
        let follow_up = self.follow_ups.get(receiver).filter(|_| is_wanted);
        [self.beginnings.of(receiver), follow_up.map(|it| it.state)].contains(&Some(Beginning::Due))
    }

    /// The message that `receiver` lacks, with the alert's latest text and values.
    pub(super) fn due_message(&self, receiver: &str) -> ListedAlert {
        let mut listed = ListedAlert::new(self.current().clone(), self.trace());
        listed.first_host.clone_from(&self.first_host);
        if self.beginnings.has_begun(receiver)
            && let Some(it) = self.follow_ups.get(receiver)
        {
            (listed.alert.timestamp_ms, listed.alert.repeat) = (it.timestamp_ms, it.repeat);
            listed.unacknowledged_ms = it.unacknowledged_ms;
            if let Some(progress) = listed.alert.progress.as_mut().filter(|_| it.is_worse) {
                progress.worse_revision = Some(progress.revision);
            }
        }
        listed
    }

    /// Whether people should have been notified of the alert, and no receiver was sent it.
    pub(crate) fn is_missed(&self) -> bool {
        let is_sent = |(_, beginning): &_| matches!(beginning, Beginning::InGroup(_));
        self.notified != Notified::Never && !self.beginnings.0.iter().any(is_sent)
    }

    pub(super) fn trace(&self) -> Option<TraceParent> {
        self.trace.as_deref().and_then(|trace| trace.parse().ok())
    }

    /// Makes up the message that clears the alert, for cases in which the engine sends none. It has
    /// no values, as they are not known.
    pub(super) fn end_at(&self, timestamp_ms: u64, reason: EndReason) -> AlertMessage {
        let alert = Alert {
            percentage: None,
            details: None,
            repeat: None,
            timestamp_ms,
            ..self.raised.alert.clone()
        };
        let mut end = AlertMessage::cleared(alert, reason);
        (end.item, end.progress) = (self.current().item.clone(), self.current().progress.clone());
        end
    }

    /// The notification of `end`, for the receivers that know of the alert.
    pub(super) fn ended(self, end: AlertMessage, trace: Option<TraceParent>) -> NotifiedAlert {
        let Self { raised, end_channels, beginnings, first_host, .. } = self;
        NotifiedAlert {
            raised: Some(raised),
            first_host,
            end_channels,
            beginnings,
            ..NotifiedAlert::new(end, trace)
        }
    }

    /// The "up again" notification of a dormant alert, for the receivers that were sent its last
    /// outage.
    pub(super) fn end_outage(&mut self, trace: Option<TraceParent>) -> Option<NotifiedAlert> {
        let announced = std::mem::take(&mut self.announced);
        if announced.is_empty() || !is_outage(self.raised.kind) {
            return None;
        }
        let mut end = self.current().clone();
        (end.state, end.repeat) = (AlertState::Cleared, None);
        // Move the end time out of `recurrence`. If it stayed there, the text would say that all
        // outages are over, not just this one.
        end.ended_ms = end.progress.as_mut()?.recurrence.as_mut()?.ended_ms.take();
        let mut ended = self.clone().ended(end, trace);
        ended.beginnings.0.retain(|(receiver, _)| announced.contains(receiver));
        Some(NotifiedAlert { occasion: Occasion::EndOfOutage, ..ended })
    }

    pub(super) fn rename_host(&mut self, successor: &HostName) {
        let messages = [Some(&mut self.raised), self.revised.as_deref_mut(), self.cleared.as_mut()];
        messages.into_iter().flatten().for_each(|message| message.host = successor.clone());
    }
}

impl ActiveAlert for Episode {
    fn key(&self) -> AlertKey<'_> {
        self.raised.key()
    }
}

/// Whether people were notified of an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Notified {
    /// No, because it was raised before the first start, or is unannounced.
    #[serde(rename = "before")]
    Never,
    /// Not yet, because a silence holds it back.
    #[serde(rename = "held")]
    HeldBack,
    #[serde(rename = "told")]
    Yes,
}

/// How far the beginning of an alert has come on its way to one receiver. A receiver that lacks the
/// beginning is sent it again, and is not sent the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Beginning {
    /// It was added to the receiver's outbox, in the group of alerts with this number. That group
    /// is waiting, being sent, or delivered.
    #[serde(rename = "in")]
    InGroup(u64),
    /// It must still be added to the outbox, which was full or could not deliver it.
    Due,
    /// The receiver refused it. It becomes due when the receiver may work again.
    #[serde(rename = "lost")]
    Refused,
}

/// A raised message to a receiver that knows its alert: a reminder, an escalation, or the news of a
/// worse problem or a new outage. If it is lost, it is sent again like a beginning, but the receiver
/// still gets the alert's ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct FollowUp {
    pub(super) state: Beginning,
    timestamp_ms: u64,
    repeat: Option<u64>,
    unacknowledged_ms: Option<u64>,
    is_worse: bool,
}

impl FollowUp {
    pub(super) fn new(listed: &ListedAlert, state: Beginning) -> Self {
        let Alert { timestamp_ms, repeat, .. } = *listed.alert;
        let is_worse = listed.alert.progress().is_worse();
        Self { state, timestamp_ms, repeat, unacknowledged_ms: listed.unacknowledged_ms, is_worse }
    }
}

/// The [`Beginning`] of one alert for each receiver, by the receiver's key.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Beginnings(Vec<(Box<str>, Beginning)>);

impl Beginnings {
    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn of(&self, receiver: &str) -> Option<Beginning> {
        self.0.iter().find(|(key, _)| **key == *receiver).map(|(_, beginning)| *beginning)
    }

    /// Whether `receiver` has the beginning, or is being sent it.
    pub(super) fn has_begun(&self, receiver: &str) -> bool {
        matches!(self.of(receiver), Some(Beginning::InGroup(_)))
    }

    pub(super) fn remove(&mut self, receiver: &str) {
        self.0.retain(|(key, _)| **key != *receiver);
    }

    pub(super) fn set(&mut self, receiver: &str, beginning: Beginning) {
        self.remove(receiver);
        self.0.reserve_exact(1);
        self.0.push((receiver.into(), beginning));
    }
}

/// An alert message that has passed the triage, with the facts that its routing needs.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct NotifiedAlert {
    pub(crate) alert: AlertMessage,
    /// For a reminder or an end: the message that raised the alert, if it is known.
    pub(crate) raised: Option<AlertMessage>,
    /// For an end: the channels that were notified of the alert.
    pub(crate) end_channels: EndChannels,
    /// For an end: which receivers got the beginning.
    pub(crate) beginnings: Beginnings,
    pub(crate) trace: Option<TraceParent>,
    pub(crate) occasion: Occasion,
    /// See [`Episode::first_host`].
    pub(crate) first_host: Option<HostName>,
}

impl NotifiedAlert {
    pub(super) fn new(alert: AlertMessage, trace: Option<TraceParent>) -> Self {
        Self {
            alert,
            raised: None,
            end_channels: EndChannels::new(),
            beginnings: Beginnings::default(),
            trace,
            occasion: Occasion::Usual,
            first_host: None,
        }
    }
}

/// Why an alert is notified. Some occasions concern only some of the channels.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Occasion {
    /// The alert began, changed or ended.
    Usual,
    /// The alert has been unacknowledged for so many milliseconds. It takes only the routes with
    /// this `after`.
    Escalation(u64),
    /// A second end of an alert. Its first end was not a recovery, and so left an incident open at
    /// a service such as PagerDuty. This one resolves that incident.
    EndOfIncident,
    /// One outage of a recurring alert is over. Only the receivers in `beginnings` know of it.
    EndOfOutage,
}
