//! Holds the state of all receivers, and sums it up for each channel in heartbeats and metrics. An
//! email channel has one *receiver* for each address, and any other channel has one. Each receiver
//! has an *outbox* with the alerts and notifications that wait to be sent.

use std::ops::{Index, IndexMut};
use std::sync::Arc;

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{AlertDelivery, AlertMessage, ChannelStatus, Heartbeat, HostName};
use serde::{Deserialize, Serialize};

use super::receiver::ReceiverState;
use super::status::Status;
use crate::notifications::config::{Config, ReceiverConfig};
use crate::notifications::delivery::Undelivered;
use crate::notifications::metrics::ChannelMetrics;
use crate::notifications::notification::Notification;
use crate::notifications::outbox::{InFlight, Outbox};
use crate::notifications::triage::{Beginning, Episodes, Triage};

/// Heartbeats tell the dashboard about each delivery. At most this many deliveries wait to be
/// reported, and the dashboard does not show further ones.
const MAX_UNREPORTED: usize = 10_000;

/// The most deliveries in one heartbeat, which also needs space for the rules of checks.
const MAX_REPORTED: usize = 100;

/// A receiver's row in the database. It is generic so that it can be serialized from references,
/// without cloning the outbox.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct StoredReceiver<O = Outbox, S = Status> {
    #[serde(flatten)]
    pub(super) outbox: O,
    /// `None` in a row that was stored before version 3 of the database format.
    pub(super) status: Option<S>,
}

/// All receivers, indexed like [`Config::receivers`]. A `channel` argument is an index into
/// [`Config::channels`].
#[derive(Debug)]
pub(super) struct Receivers {
    config: Arc<Config>,
    states: Vec<ReceiverState>,
    /// One for each channel.
    metrics: Vec<ChannelMetrics>,
    /// Notifications that have not been handed to a delivery worker yet, each with the index of its
    /// receiver.
    unsent: Vec<(usize, InFlight)>,
    /// Deliveries that no heartbeat has reported yet.
    unreported: Vec<AlertDelivery>,
    /// Whether there are new deliveries or channels to report.
    has_status_change: bool,
    /// The keys of removed receivers, whose rows the next write deletes.
    pub(super) removed_keys: Vec<Box<str>>,
}

impl Receivers {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self {
            config: Arc::clone(config),
            states: ReceiverConfig::all(config).map(ReceiverState::new).collect(),
            metrics: config.channels.iter().map(|it| ChannelMetrics::of(&it.name)).collect(),
            unsent: Vec::new(),
            unreported: Vec::new(),
            has_status_change: false,
            removed_keys: Vec::new(),
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &ReceiverState> {
        self.states.iter()
    }

    fn of_channel(&self, channel: usize) -> impl Iterator<Item = &ReceiverState> {
        self.iter().filter(move |state| state.config.channel_index() == channel)
    }

    /// The indexes of the receivers of the channel `name`.
    pub(super) fn indexes_of(&self, name: &str) -> Vec<usize> {
        let states = self.iter().filter(|state| *state.config.channel().name == *name);
        states.map(|state| state.config.index).collect()
    }

    /// Switches to `config`. A receiver that stays keeps its outbox and its status.
    pub(super) fn reconfigure(&mut self, config: &Arc<Config>, episodes: &mut Episodes) {
        self.metrics.iter().for_each(|metrics| metrics.waiting.set(0));
        let Self { config, states, metrics, .. } = Self::new(config);
        (self.config, self.metrics) = (config, metrics);
        let former = std::mem::replace(&mut self.states, states).into_iter();
        let stored = former.map(|ReceiverState { config, outbox, status, .. }| {
            (config.key().into(), StoredReceiver { outbox, status: Some(status) })
        });
        self.restore(stored.collect(), episodes);
        self.has_status_change = true;
    }

    /// Gives each receiver the row that is stored under its key. Returns the indexes of the
    /// receivers whose row has an older format.
    pub(super) fn restore(
        &mut self,
        rows: Vec<(Box<str>, StoredReceiver)>,
        episodes: &mut Episodes,
    ) -> Vec<usize> {
        let mut upgraded = Vec::new();
        for (key, StoredReceiver { outbox, status }) in rows {
            // Format 1 had one outbox for all receivers of a channel, under the channel's name.
            let is_heir = |state: &&mut ReceiverState| {
                *state.config.key() == *key
                    || status.is_none() && state.config.channel().name == key
            };
            let mut has_heir = false;
            for state in self.states.iter_mut().filter(is_heir) {
                (state.outbox, state.status) = (outbox.clone(), status.clone().unwrap_or_default());
                let in_flight = outbox.in_flight().iter();
                state.in_flight_at_edit.extend(in_flight.map(|it| it.notification.id.clone()));
                let destination = state.config.channel().destination;
                if state.status.destination.replace(destination).is_some_and(|it| it != destination)
                {
                    episodes.resend_delivered(&key, &Vec::from_iter(outbox.unsettled()));
                    state.outbox.refused_ends.clear();
                }
                upgraded.extend(status.is_none().then_some(state.config.index));
                (state.has_changes, has_heir) = (true, true);
            }
            let count = outbox.alert_count();
            if !has_heir && count > 0 {
                tracing::warn!(
                    reaction = &*key,
                    count,
                    "notification channel {key} is no longer in the rules file: its {count} unsent \
                     alerts are dropped"
                );
            }
            if !self.config.receivers.iter().any(|receiver| receiver.key == key) {
                // The receiver was removed, with its outbox. Mark the alerts in it as unsent, so
                // that the receiver gets them if it is added again.
                for group in outbox.unsettled() {
                    episodes.record_undelivered(&key, group, |_| true, Beginning::Due);
                    episodes.record_undelivered_follow_ups(
                        &key,
                        (group, &[]),
                        |_| true,
                        Beginning::Due,
                    );
                }
                self.removed_keys.push(key);
            }
        }
        // A receiver that is added again has a new outbox, but alerts still name its former groups.
        for state in &mut self.states {
            state.outbox.skip_groups(episodes.last_group(state.config.key()));
        }
        upgraded
    }

    /// Queues the notifications that were in flight when the last process ended. Whether they were
    /// delivered is not known.
    pub(super) fn resend_in_flight(&mut self) {
        for (index, state) in self.states.iter().enumerate() {
            self.unsent.extend(state.outbox.in_flight().iter().map(|it| (index, it.clone())));
        }
    }

    /// Queues the notification `id` again if it was `sent_to` a destination that an edit has replaced
    /// since, and returns whether that is so. It was still in flight at that edit, so the new
    /// destination gets its alerts in no other way.
    pub(super) fn resend_if_moved(&mut self, receiver: usize, id: &str, sent_to: u64) -> bool {
        let ReceiverState { config, outbox, .. } = &self.states[receiver];
        let has_moved = config.channel().destination != sent_to;
        let again = outbox.in_flight().iter().find(|it| has_moved && *it.notification.id == *id);
        self.unsent.extend(again.map(|it| (receiver, it.clone())));
        has_moved
    }

    /// See [`ReceiverState::expect_due_alerts`].
    pub(super) fn expect_due_alerts(&mut self) {
        self.states.iter_mut().for_each(ReceiverState::expect_due_alerts);
    }

    /// See [`ReceiverState::rename_host`].
    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        self.states.iter_mut().for_each(|state| state.rename_host(host, successor));
    }

    /// Adds the alerts that each receiver lacks, and turns its due groups into notifications.
    pub(super) fn flush(&mut self, triage: &mut Triage, now_ms: u64) {
        for (index, state) in self.states.iter_mut().enumerate() {
            state.add_due(triage, now_ms);
            state.add_refreshes(&triage.episodes, now_ms);
            for new in state.flush(triage, now_ms) {
                let truncated = new.notification.truncated.unwrap_or_default();
                self.metrics[state.config.channel_index()].truncated.inc_by(truncated);
                self.unsent.push((index, new));
            }
        }
    }

    /// When the next group is due.
    pub(super) fn due_ms(&self) -> Option<u64> {
        self.iter().filter_map(|state| state.outbox.due_ms(&state.config.channel().limits)).min()
    }

    pub(super) fn add_summary(&mut self, channel: usize, summary: &Notification) {
        for state in self.states.iter_mut().filter(|it| it.config.channel_index() == channel) {
            let added = state.outbox.add_summary(summary.clone());
            self.unsent.extend(added.map(|added| (state.config.index, added.clone())));
            state.has_changes = true;
        }
    }

    pub(super) fn take_unsent(&mut self) -> Vec<(usize, InFlight)> {
        std::mem::take(&mut self.unsent)
    }

    /// Drops the oldest `count` messages of the alert `id` from a receiver's outbox, and from its
    /// unsent notifications.
    pub(super) fn drop_messages(&mut self, receiver: usize, id: &str, count: usize) {
        let state = &mut self.states[receiver];
        (0..count).for_each(|_| state.outbox.drop_oldest(id));
        state.has_changes = true;
        self.unsent.retain_mut(|(index, unsent)| {
            if *index != receiver {
                return true;
            }
            let rest = state.outbox.in_flight().iter().find(|it| it.number == unsent.number);
            rest.map(|rest| unsent.clone_from(rest)).is_some()
        });
    }

    /// Takes the notification `id` out of its outbox, and records what was delivered of it.
    /// Returns the alerts that the receiver now lacks although no route may lead there: those that
    /// [correct](ReceiverState::correct_late_end) an end, and those that were routed before an edit.
    pub(super) fn record_settled(
        &mut self,
        receiver: usize,
        id: &str,
        undelivered: Option<&Undelivered>,
        episodes: &mut Episodes,
        now_ms: u64,
    ) -> Vec<AlertMessage> {
        let (state, mut returned) = (&mut self.states[receiver], Vec::new());
        let Some(settled) = state.outbox.settle(id) else { return returned };
        for (index, listed) in settled.notification.alerts.iter().enumerate() {
            let has_failed = undelivered.is_some_and(|it| it.listed.contains(&index));
            if !has_failed {
                returned.extend(state.correct_late_end(listed, episodes, now_ms));
            }
            if !listed.is_refresh && self.unreported.len() < MAX_UNREPORTED {
                let channel = &state.config.channel().name;
                self.unreported.push(listed.delivery(channel, now_ms, has_failed));
                self.has_status_change = true;
            }
        }
        match undelivered {
            None => state.record_delivered(&settled.notification, episodes, now_ms),
            Some(undelivered) => state.record_undelivered(&settled, undelivered, episodes, now_ms),
        }
        if state.in_flight_at_edit.remove(id) && undelivered.is_some() {
            returned.extend(episodes.lacking_at(state.config.key()));
        }
        returned
    }

    /// Since when a channel keeps failing. One failing receiver is enough, as somebody is not
    /// notified then. A channel that no route uses never counts as failing: it is sent nothing, so
    /// no success could ever end that status.
    pub(super) fn failing_since_ms(&self, channel: usize) -> Option<u64> {
        let failing = self.of_channel(channel).filter_map(|state| state.status.failing_since_ms());
        failing.min().filter(|_| self.config.is_used(channel))
    }

    /// Whether any receiver that reaches people does not keep failing, or there is no such
    /// receiver.
    pub(super) fn can_notify(&self) -> bool {
        let mut states = self.iter().filter(|state| state.config.reaches_people()).peekable();
        states.peek().is_none() || states.any(|state| !state.status.keeps_failing)
    }

    /// While failing receivers stop the calls of the heartbeat URL, keeps trying them. Otherwise
    /// only the next alert would show that one works again. `raised` are the alerts about the hub.
    pub(super) fn probe(&mut self, raised: &[AlertMessage], now_ms: u64) {
        if self.config.heartbeat.is_none() || self.can_notify() {
            return;
        }
        for state in self.states.iter_mut().filter(|state| state.config.reaches_people()) {
            let subject = AlertSubject::Channel(&state.config.channel().name);
            if let Some(alert) = raised.iter().find(|alert| AlertSubject::of(alert) == subject) {
                state.probe(alert, now_ms);
            }
        }
    }

    /// Whether the last attempt succeeded for any receiver of a channel.
    pub(super) fn any_works(&self, channel: usize) -> bool {
        self.of_channel(channel).any(|state| state.status.works())
    }

    /// The status of a channel, as heartbeats report it.
    pub(super) fn status_of(&self, channel: usize) -> ChannelStatus {
        let settings = &self.config.channels[channel];
        let statuses = || self.of_channel(channel).map(|state| &state.status);
        let mut reported = ChannelStatus::new(settings.name.clone(), settings.sender.kind());
        reported.last_success_ms = statuses().filter_map(|status| status.last_success_ms).max();
        // The failure of a receiver that keeps failing matters more than a later, temporary failure
        // of another receiver.
        let failures =
            statuses().filter_map(|it| Some((it.keeps_failing, it.last_failure.as_ref()?)));
        (reported.last_failure_ms, reported.last_failure) =
            failures.max().map(|(_, failure)| failure.clone()).unzip();
        reported.failing_since_ms = self.failing_since_ms(channel);
        reported
    }

    /// The status of each channel.
    pub(super) fn statuses(&self) -> Vec<ChannelStatus> {
        (0..self.config.channels.len()).map(|channel| self.status_of(channel)).collect()
    }

    /// The time of the last attempt of any receiver, or 0.
    pub(super) fn last_attempt_ms(&self) -> u64 {
        self.iter().filter_map(|state| state.status.last_attempt_ms()).max().unwrap_or(0)
    }

    /// Whether a heartbeat has anything new to report since the last call: a delivery, or a channel
    /// that began or stopped failing.
    pub(super) fn take_status_change(&mut self) -> bool {
        let mut has_change = std::mem::take(&mut self.has_status_change);
        for state in &mut self.states {
            has_change |= state.status.take_change();
        }
        has_change
    }

    /// The notifier's part of a heartbeat: the status of each channel, and the latest deliveries.
    pub(super) fn take_heartbeat(&mut self) -> Heartbeat {
        let mut heartbeat = Heartbeat::new(Heartbeat::EVERY_MS, self.statuses());
        let count = self.unreported.len().min(MAX_REPORTED);
        heartbeat.deliveries = self.unreported.drain(..count).collect();
        self.has_status_change |= !self.unreported.is_empty();
        heartbeat
    }

    pub(super) fn has_changes(&self) -> bool {
        self.iter().any(|state| state.has_changes)
    }

    /// Forgets the changes, which are now stored, and updates the gauges of waiting alerts.
    pub(super) fn mark_stored(&mut self) {
        for (channel, metrics) in self.metrics.iter().enumerate() {
            let waiting = self.of_channel(channel).map(|state| state.outbox.alert_count()).max();
            metrics.waiting.set(i64::try_from(waiting.unwrap_or(0)).unwrap_or(i64::MAX));
        }
        for state in &mut self.states {
            (state.has_changes, state.has_routine_changes) = (false, false);
        }
        self.removed_keys.clear();
    }
}

impl Index<usize> for Receivers {
    type Output = ReceiverState;

    fn index(&self, receiver: usize) -> &ReceiverState {
        &self.states[receiver]
    }
}

impl IndexMut<usize> for Receivers {
    fn index_mut(&mut self, receiver: usize) -> &mut ReceiverState {
        &mut self.states[receiver]
    }
}
