//! Updates a stored state that is older than the broker's stream of alerts. Such a state comes from
//! a backup, or was left behind on a full or failing disk.
//!
//! Another process has run since the state was stored, and its own state is lost. Reading the
//! stream again fills the *outboxes*, the queues of the receivers, with alerts that this other
//! process has already delivered. Its heartbeats are in the same stream, and list those deliveries.
//! This module *adopts* those deliveries: it takes the delivered messages out of the outboxes
//! again, so that nobody gets them twice.

use resources_model::contract::{AlertDelivery, AlertMessage, ChannelStatus, Heartbeat};

use super::publish_queue::PublishQueue;
use super::receiver::listed_alert;
use super::routing::{Router, has_channel, should_notify};
use super::status::Status;
use crate::notifications::notification::ListedAlert;
use crate::notifications::outbox::Entry;
use crate::notifications::route::{Target, targets};
use crate::notifications::triage::{Beginning, Episodes};

/// The maximum number of `early_deliveries`. Any further ones are forgotten, so their alerts are
/// sent again.
const MAX_EARLY_DELIVERIES: usize = 256;

#[derive(Debug)]
pub(super) struct CatchUp {
    last_attempt_ms: u64,
    /// Deliveries that a heartbeat reports before their alert appears in the stream. That happens
    /// when publishing an alert takes long: the notifier then gets it straight from the engine, and
    /// may report its delivery first.
    early_deliveries: Vec<AlertDelivery>,
}

impl CatchUp {
    pub(super) const fn new(last_attempt_ms: u64) -> Self {
        Self { last_attempt_ms, early_deliveries: Vec::new() }
    }

    /// The time of the last delivery attempt that the stored state knows of.
    pub(super) const fn last_attempt_ms(&self) -> u64 {
        self.last_attempt_ms
    }

    /// Adopts the deliveries and statuses in `heartbeat` that an earlier process has made, and that
    /// the stored state lacks.
    pub(super) fn adopt_heartbeat(
        &mut self,
        heartbeat: &Heartbeat,
        started_ms: u64,
        router: &mut Router<'_>,
        queue: &PublishQueue,
    ) {
        let last_attempt_ms = self.last_attempt_ms;
        let is_missing = |at_ms: u64| last_attempt_ms < at_ms && at_ms < started_ms;
        for delivery in &heartbeat.deliveries {
            // A delivery names its channel, but not the email address. If the channel has several
            // addresses and is failing, one of them may not have got the message, so the delivery
            // is ignored.
            let is_failing = |reported: &ChannelStatus| {
                reported.name == delivery.channel && !Status::from_heartbeat(reported).works()
            };
            let is_ambiguous = router.receivers.indexes_of(&delivery.channel).len() > 1
                && heartbeat.targets.iter().any(is_failing);
            // A state that began empty lacks all deliveries of its predecessor. Those about open
            // alerts decide who is sent their ends.
            let is_inherited = delivery.at_ms <= router.triage.since_ms
                && router.triage.episodes.current(&delivery.id).is_some();
            if !delivery.failed && !is_ambiguous && (is_inherited || is_missing(delivery.at_ms)) {
                adopt_delivery(delivery, router, queue);
                if !is_known(&delivery.id, &router.triage.episodes)
                    && self.early_deliveries.len() < MAX_EARLY_DELIVERIES
                {
                    self.early_deliveries.push(delivery.clone());
                }
            }
        }
        for reported in &heartbeat.targets {
            let status = Status::from_heartbeat(reported);
            if status.last_attempt_ms().is_some_and(is_missing) {
                for index in router.receivers.indexes_of(&reported.name) {
                    router.receivers[index].status.adopt(status.clone());
                    router.receivers[index].has_changes = true;
                }
            }
        }
    }

    /// Adopts the early deliveries whose alert messages have arrived by now.
    pub(super) fn adopt_early_deliveries(&mut self, router: &mut Router<'_>, queue: &PublishQueue) {
        for early in std::mem::take(&mut self.early_deliveries) {
            let episodes = &router.triage.episodes;
            if episodes.is_over(&early.id) || (!early.cleared && is_known(&early.id, episodes)) {
                adopt_delivery(&early, router, queue);
            } else {
                self.early_deliveries.push(early);
            }
        }
    }
}

fn is_known(id: &str, episodes: &Episodes) -> bool {
    episodes.get(id).is_some() || episodes.is_over(id)
}

/// Takes the delivered message out of its channel's outboxes, and records that it was sent.
fn adopt_delivery(delivery: &AlertDelivery, router: &mut Router<'_>, queue: &PublishQueue) {
    let AlertDelivery { id, channel, at_ms, .. } = delivery;
    let is_delivered = |listed: &ListedAlert| {
        let mut own = listed.delivery(channel, *at_ms, false);
        own.episode_ms = delivery.episode_ms;
        // A delivery that names no episode is about the alert's first one. Version 0.5.0 never names
        // one, so what it delivered about later episodes is repeated rather than lost.
        let episode_ms = delivery.episode_ms.unwrap_or(listed.alert.since_ms);
        own == *delivery && episode_ms == listed.alert.episode_ms()
    };
    // Messages about earlier episodes were delivered, or dropped because the receiver had refused
    // their beginning. An end among them would now read as an all-clear.
    let is_outdated = |listed: &ListedAlert| {
        listed.alert.id == *id && Some(listed.alert.episode_ms()) < delivery.episode_ms
    };
    for receiver in router.receivers.indexes_of(channel) {
        let outbox = &router.receivers[receiver].outbox;
        let messages = || outbox.listed().filter(|it| it.alert.id == *id);
        let outdated = messages().take_while(|it| is_outdated(it)).count();
        // The alert's earlier messages were sent before this one, even if their record is lost.
        let count = messages().position(is_delivered).map_or(outdated, |at| at + 1);
        router.receivers.drop_messages(receiver, id, count);
        let state = &mut router.receivers[receiver];
        state.outbox.adopt_delivery(id, |end| is_delivered(end) || is_outdated(end));
        router.triage.episodes.record_delivered(id, state.config.key());
        if !state.outbox.listed().any(|it| it.alert.id == *id) {
            router.triage.episodes.forget_follow_up(id, state.config.key());
        }
        if delivery.cleared {
            continue;
        }
        match router.triage.episodes.get(id).map(|episode| episode.current().clone()) {
            Some(alert) => record_as_sent(&alert, delivery, receiver, router),
            None => add_end_of_escalation(delivery, receiver, router, queue),
        }
    }
}

/// Records that `receiver` has the raised `alert`. Reading the stream records that for most alerts,
/// but not for an escalation, which is caused by the passing of time and not by a message.
fn record_as_sent(
    alert: &AlertMessage,
    delivery: &AlertDelivery,
    receiver: usize,
    router: &mut Router<'_>,
) {
    let config = &router.receivers[receiver].config;
    let target = Target::new(config.channel_index(), 0);
    let mut end_channels = router.end_channels_of(alert, &[target]);
    // The channel must get the alert's *end*, the message that clears it, even if its route has
    // been removed since.
    if !has_channel(&targets(&router.config.routes, alert, None), target.channel) {
        end_channels.insert(config.channel().name.clone(), target.group_ms);
    }
    let (episodes, id) = (&mut router.triage.episodes, &delivery.id);
    episodes.record_inherited(id);
    episodes.add_end_channels(id, end_channels);
    episodes.record_beginning(id, config.key(), Beginning::InGroup(0));
    episodes.record_announcement(id, config.key());
    episodes.record_escalation(id, delivery.unacknowledged_ms.unwrap_or(0));
}

/// Queues the end of an alert that was escalated to `receiver`, and is already over.
///
/// If the broker was down, the heartbeat that reports an escalation comes after the alert's end in
/// the stream. When that end was read, the receiver was not known to have the alert, so the end was
/// not queued for it. It is queued now, and taken out again if a later heartbeat shows that it was
/// delivered.
fn add_end_of_escalation(
    delivery: &AlertDelivery,
    receiver: usize,
    router: &mut Router<'_>,
    queue: &PublishQueue,
) {
    let (state, episodes) = (&mut router.receivers[receiver], &mut router.triage.episodes);
    let is_waiting = state.outbox.listed().any(|listed| listed.alert.id == delivery.id);
    if delivery.unacknowledged_ms.is_some()
        && !is_waiting
        && let Some(end) = queue.recent_end(&delivery.id)
        && should_notify(&state.config.channel().sender, end)
        && has_channel(&targets(&router.config.routes, end, None), state.config.channel_index())
    {
        let listed = listed_alert(end.clone(), None, episodes);
        state.add(Entry { listed, window_ms: 0, began_in: None }, episodes, delivery.at_ms);
    }
}
