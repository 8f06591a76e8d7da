//! Holds the state of one alert, from its first message to its last, and builds those messages.
//!
//! An *episode* is one occurrence of the alert's problem. An *update* is a message that refreshes
//! the dashboard and notifies nobody. To *adopt* an alert is to take it over from an earlier
//! observer process.

use resources_model::contract::{
    Alert, AlertKind, AlertMessage, AlertProgress, AlertState, EndReason, Recurrence, is_in_seconds,
};
use resources_model::fingerprint;
use serde::{Deserialize, Serialize};

use super::episodes::Episodes;
use super::published::{Change, Published};
use super::rule::ConditionRule;
use super::{AlertContext, Subject, is_default};
use crate::defaults::{BROKEN_OUTAGE_MS, USUAL_EPISODE_MEMORY_MS};

/// An alert that was raised. After it is cleared, it is kept for as long as its episodes are
/// remembered, to notice that the problem recurs.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RaisedAlert {
    pub(super) id: u64,
    pub kind: AlertKind,
    /// When the problem began.
    pub(super) since_ms: u64,
    /// When the alert last caused a notification, by the observer's clock.
    #[serde(rename = "told_ms")]
    pub message_ms: u64,
    /// How many notifications have followed the first one.
    #[serde(default)]
    repeats: u64,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) phase: Phase,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(super) progress: AlertProgress,
    #[serde(default)]
    pub(super) episodes: Episodes,
    /// What was last published about the alert. `None` if the alert was taken over from an earlier
    /// process, or stored by an earlier version.
    #[serde(default)]
    pub(super) published: Option<Published>,
    /// The longest [`ConditionRule::delay_ms`] during the current episode.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) delay_ms: Option<u64>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Phase {
    #[default]
    Failing,
    /// The problem is absent, and the alert stays open for its next episode.
    Dormant,
    /// The alert has ended, and is only kept for its episodes.
    Cleared,
}

impl RaisedAlert {
    /// Converts an alert from the broker's stream, so that this observer can adopt it. Returns
    /// `None` if the alert's id shows that another program raised it, not an observer.
    pub fn read(alert: &Alert, now_ms: u64) -> Option<Self> {
        let id = u64::from_str_radix(&alert.id, 16).ok()?;
        Alert::is_id_of_observer(&alert.id).then_some(Self {
            id,
            kind: alert.kind,
            since_ms: alert.since_ms,
            // Cap the time at `now_ms`, as the clock of the observer that raised the alert may have
            // been ahead.
            message_ms: alert.timestamp_ms.min(now_ms),
            repeats: alert.repeat.unwrap_or(0),
            phase: Phase::Failing,
            progress: AlertProgress::default(),
            episodes: Episodes::default(),
            published: None,
            delay_ms: None,
        })
    }

    pub(super) fn new(
        kind: AlertKind,
        subject: Subject<'_>,
        since_ms: u64,
        context: &AlertContext<'_>,
    ) -> Self {
        Self {
            id: new_id(kind, subject, since_ms, context),
            kind,
            since_ms,
            message_ms: context.now_ms,
            repeats: 0,
            phase: Phase::Failing,
            progress: AlertProgress::default(),
            episodes: Episodes::default(),
            published: Some(Published::new(subject)),
            delay_ms: None,
        }
    }

    /// When the latest episode began.
    pub(super) fn episode_ms(&self) -> u64 {
        self.progress.recurrence.map_or(self.since_ms, |it| it.latest_ms)
    }

    /// Assigns the next *revision*, the number by which readers order the messages of one alert. It
    /// is a time rather than a counter, so that it keeps growing even after the observer has lost
    /// its state.
    fn revise(&mut self, now_ms: u64) {
        self.progress.revision = now_ms.max(self.progress.revision + 1);
    }

    /// Publishes the alert's current state without notifying anybody.
    pub(super) fn update<'a>(
        &mut self,
        subject: Subject<'_>,
        context: &'a mut AlertContext<'_>,
    ) -> &'a mut AlertMessage {
        self.revise(context.now_ms);
        let update = self.publish(None, subject, context);
        update.is_update = true;
        update
    }

    /// Notifies again. If the problem `is_worse`, the message says so, which also ends any
    /// acknowledgement of the alert.
    pub(super) fn notify(
        &mut self,
        is_worse: bool,
        subject: Subject<'_>,
        context: &mut AlertContext<'_>,
    ) {
        (self.message_ms, self.repeats) = (context.now_ms, self.repeats + 1);
        (self.progress.unannounced, self.episodes.is_usual) = (false, false);
        if is_worse || !is_default(&self.progress) {
            self.revise(context.now_ms);
        }
        if is_worse {
            self.progress.worse_revision = Some(self.progress.revision);
        }
        self.publish(None, subject, context);
    }

    /// Publishes a message that raises or repeats the alert, or that clears it for the reason
    /// `end`.
    pub(super) fn publish<'a>(
        &self,
        end: Option<EndReason>,
        subject: Subject<'_>,
        context: &'a mut AlertContext<'_>,
    ) -> &'a mut AlertMessage {
        let is_repeat = end.is_none() && self.repeats > 0;
        let mut message = AlertMessage::from(Alert {
            id: id_text(self.id).into(),
            host: context.host.clone(),
            resource: subject.resource.map(Into::into),
            state: if end.is_some() { AlertState::Cleared } else { AlertState::Raised },
            kind: self.kind,
            level: subject.level,
            percentage: subject.percentage,
            details: None,
            repeat: is_repeat.then_some(self.repeats),
            // If the host's clock started at 1970, its time in milliseconds can be so small that
            // readers reject it as a time in seconds. Use the observer's time instead.
            since_ms: if is_in_seconds(self.since_ms) { self.message_ms } else { self.since_ms },
            timestamp_ms: context.now_ms,
        });
        (message.reason, message.note) = (end, subject.note.map(Into::into));
        message.is_marginal = subject.is_marginal;
        message.item = subject.item.cloned().map(Box::new);
        message.log_lines = subject.log_lines.cloned().unwrap_or_default();
        message.progress = (!is_default(&self.progress)).then(|| self.progress.into());
        context.alerts.push_mut(message)
    }

    /// Restores the `progress` of an adopted alert from its last message.
    pub fn with_progress(mut self, progress: AlertProgress, now_ms: u64) -> Self {
        if let Some(Recurrence { episodes: count, first_ms, .. }) = progress.recurrence {
            let stands_out = progress.lasted_ms.is_some();
            self.episodes = Episodes {
                count,
                first_ms,
                began_ms: now_ms,
                seen_ms: now_ms,
                stands_out,
                is_usual: progress.unannounced,
                ..Episodes::default()
            };
        }
        Self {
            progress,
            phase: if progress.is_dormant() { Phase::Dormant } else { Phase::Failing },
            ..self
        }
    }

    pub fn is_dormant(&self) -> bool {
        self.phase == Phase::Dormant
    }

    /// Puts the current episode, which began at `since_ms`, into the alert's messages.
    pub(super) fn show_episode(&mut self, since_ms: u64) -> &mut Recurrence {
        let Episodes { count, first_ms, .. } = self.episodes;
        let shown = self.progress.recurrence.insert(Recurrence::default());
        (shown.episodes, shown.first_ms, shown.latest_ms) = (count, first_ms, since_ms);
        shown
    }

    /// Records that the problem has been present for `lasted_ms`. Returns true, once for each
    /// episode, when the episode has lasted so long that people must be notified of its length.
    pub(super) fn has_become_long(&mut self, lasted_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let episodes = &mut self.episodes;
        let whole_ms = episodes.seen_ms.saturating_sub(episodes.began_ms);
        // Short breaks keep resetting `lasted_ms`. So once an episode of a recurring outage has
        // gone on for long enough, count its whole length, breaks included.
        let is_broken_outage =
            self.progress.recurrence.is_some() && rule.is_outage() && whole_ms >= BROKEN_OUTAGE_MS;
        let lasted_ms = if is_broken_outage { whole_ms.max(lasted_ms) } else { lasted_ms };
        let may_be_overlooked =
            self.progress.recurrence.is_some() || (episodes.has_paused && rule.is_outage());
        let is_newly_long =
            may_be_overlooked && !episodes.stands_out && lasted_ms >= episodes.long_ms(rule);
        if is_newly_long {
            (episodes.stands_out, self.progress.lasted_ms) = (true, Some(lasted_ms));
        }
        is_newly_long
    }

    /// Makes a new alert unannounced, if people have been notified of its workload before. It then
    /// notifies only of a higher severity than they know. After four weeks, that is no higher than
    /// the present one.
    pub(super) fn open_unannounced(&mut self, at_ms: u64, rule: &ConditionRule<'_>) {
        let (Some(published), Some((worst, since_ms))) =
            (&mut self.published, &mut self.episodes.worst)
        else {
            return;
        };
        if at_ms.abs_diff(*since_ms) >= USUAL_EPISODE_MEMORY_MS {
            (*worst, *since_ms) = (published.notified.min(*worst), at_ms);
        }
        published.notified = *worst;
        published.begin_episode(rule.subject);
        (self.progress.unannounced, self.episodes.is_usual) = (true, true);
    }

    /// Remembers the highest severity of a workload of which people have been notified.
    pub(super) fn remember_severity(&mut self, at_ms: u64, rule: &ConditionRule<'_>) {
        let (Some(published), episodes) = (&self.published, &mut self.episodes) else { return };
        if rule.is_workload() && episodes.worst.is_none_or(|(worst, _)| published.notified > worst)
        {
            episodes.worst = Some((published.notified, at_ms));
        }
    }

    /// Publishes that a further episode has begun, without notifying.
    pub(super) fn resume(&mut self, rule: &ConditionRule<'_>, context: &mut AlertContext<'_>) {
        if let Some(published) = &mut self.published {
            published.begin_episode(rule.subject);
        }
        self.update(rule.subject, context);
    }

    /// Notifies that an episode has lasted long. Its current severity then counts as notified.
    pub(super) fn notify_of_length(
        &mut self,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        self.published.get_or_insert_default().reset(rule.subject);
        self.notify(true, rule.subject, context);
    }

    /// Publishes an update if the texts or the value have changed, and notifies if the problem has
    /// become worse.
    pub(super) fn publish_changes(
        &mut self,
        at_ms: u64,
        may_notify: bool,
        rule: &ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) {
        let published = self.published.get_or_insert_with(|| Published::adopted(rule.subject));
        match published.take_change(at_ms, may_notify, rule, context.now_ms) {
            Some(Change::Worse) => {
                self.progress.lasted_ms = None;
                // For an urgent item such as a UPS, set `stands_out`, which makes the alert end
                // with this episode instead of staying open. The next low battery then raises a new
                // alert, and so notifies again.
                self.episodes.stands_out |= rule.is_urgent();
                self.notify(true, rule.subject, context);
            }
            Some(Change::Update) => {
                self.update(rule.subject, context);
            }
            None => {}
        }
    }
}

pub(super) fn id_text(id: u64) -> String {
    format!("{id:016x}")
}

/// The id includes the time, so that an engine that has lost its state never reuses an id.
fn new_id(kind: AlertKind, subject: Subject<'_>, since_ms: u64, context: &AlertContext<'_>) -> u64 {
    let parts = [
        context.host.as_str().as_bytes(),
        b"\0",
        subject.resource.unwrap_or_default().as_bytes(),
        b"\0",
        &serde_json::to_vec(&kind).unwrap_or_default(),
        &since_ms.to_be_bytes(),
        &context.now_ms.to_be_bytes(),
    ];
    fingerprint(parts.into_iter().flatten())
}
