//! Brings a stored state up to date that is older than the stream of alerts: that of a backup, or that
//! which was left on a full or failing disk.
//!
//! Reading the stream again fills the outboxes as it did for the process that lost its later state. The
//! heartbeats of that process say what it has delivered, which is taken out again.

use resources_core::bus::Delivery;
use resources_core::contract::{AlertDelivery, SignOfLife, TargetStatus};

use super::routing::should_notify;
use super::{Notifier, Status};
use crate::notifications::notification::ListedAlert;
use crate::notifications::outbox::Entry;
use crate::notifications::route::{Target, targets};
use crate::notifications::triage::{Beginning, Episode};

/// Most records of deliveries that wait for their alerts. Further alerts are sent again.
const MAX_EARLY_DELIVERIES: usize = 256;

impl Notifier {
    /// Receives a message from before the start as at its own time, with the silences of that time.
    pub(in crate::notifications) fn replay(&mut self, delivery: &Delivery, then_ms: u64) {
        // A message that is published again has its first time, but the state must not go back.
        let known_ms = self.last_attempt_ms.max(self.triage.silences.last_change_ms());
        let then_ms = then_ms.max(known_ms).min(self.started_ms);
        self.end_silences(then_ms);
        self.receive(delivery, then_ms);
        for early in std::mem::take(&mut self.early_deliveries) {
            if self.triage.is_over(&early.id) || (!early.cleared && self.knows(&early.id)) {
                self.adopt_delivery(&early);
            } else {
                self.early_deliveries.push(early);
            }
        }
    }

    fn knows(&self, id: &str) -> bool {
        self.triage.episode(id).is_some() || self.triage.is_over(id)
    }

    /// Whether an attempt at that time was made by an earlier process, and is missing from the state.
    fn lacks_attempt(&self, at_ms: u64) -> bool {
        self.last_attempt_ms < at_ms && at_ms < self.started_ms
    }

    pub(super) fn adopt_deliveries(&mut self, heartbeat: &SignOfLife) {
        for delivery in &heartbeat.deliveries {
            // The record does not name the address of an e-mail, and another one may still be waiting.
            let is_failing =
                |it: &TargetStatus| it.name == delivery.channel && !Status::of(it).works();
            let is_unclear = self.receivers_of(&delivery.channel).len() > 1
                && heartbeat.targets.iter().any(is_failing);
            if !delivery.failed && !is_unclear && self.lacks_attempt(delivery.at_ms) {
                self.adopt_delivery(delivery);
                // The notifier gets an alert directly when publishing it takes long.
                if !self.knows(&delivery.id) && self.early_deliveries.len() < MAX_EARLY_DELIVERIES {
                    self.early_deliveries.push(delivery.clone());
                }
            }
        }
        for target in &heartbeat.targets {
            let status = Status::of(target);
            if status.last_attempt_ms().is_some_and(|at_ms| self.lacks_attempt(at_ms)) {
                for index in self.receivers_of(&target.name) {
                    let state = &mut self.receivers[index];
                    (state.status, state.has_changes) = (status.clone(), true);
                    self.has_changes = true;
                }
            }
        }
    }

    fn receivers_of(&self, channel_name: &str) -> Vec<usize> {
        (0..self.receivers.len())
            .filter(|index| *self.config.channel_of(*index).name == *channel_name)
            .collect()
    }

    fn adopt_delivery(&mut self, delivery: &AlertDelivery) {
        let AlertDelivery { id, channel, at_ms, .. } = delivery;
        for index in self.receivers_of(channel) {
            let (receiver, state) = (&self.config.receivers[index], &mut self.receivers[index]);
            // Its earlier messages went before it, also if their record is lost.
            let is_delivered =
                |listed: &ListedAlert| listed.delivery(channel, *at_ms, false) == *delivery;
            let position =
                state.outbox.listed().filter(|it| it.alert.id == *id).position(is_delivered);
            (0..position.map_or(0, |at| at + 1)).for_each(|_| state.outbox.drop_oldest(id));
            self.notifications.retain_mut(|(of, outgoing)| {
                let left = state.outbox.in_flight().iter().find(|it| it.number == outgoing.number);
                *of != index || left.map(|left| outgoing.clone_from(left)).is_some()
            });
            (state.has_changes, self.has_changes) = (true, true);
            if delivery.cleared {
                continue;
            }
            // An escalation follows from no message, so reading the stream has not repeated it.
            let Some(alert) = self.triage.episode(id).map(Episode::current) else {
                self.add_end_of_escalation(index, delivery);
                continue;
            };
            let (target, channel) =
                (Target::new(receiver.channel, 0), self.config.channel_of(index));
            let mut end_channels = self.end_channels_of(alert, &[target]);
            // Its route may have been removed since.
            if targets(&self.config.routes, alert, None)
                .iter()
                .all(|it| it.channel != target.channel)
            {
                end_channels.insert(channel.name.clone(), target.group_ms);
            }
            self.triage.add_end_channels(id, end_channels);
            self.triage.record_beginning(id, &receiver.key, Beginning::In(0));
            self.triage.record_announcement(id, &receiver.key);
            self.triage.record_escalation(id, delivery.unacknowledged_ms.unwrap_or(0));
        }
    }

    /// The record of an escalation comes after the end of its alert if the broker was down. The receiver
    /// is then owed that end, unless a later record takes it out again.
    fn add_end_of_escalation(&mut self, receiver: usize, delivery: &AlertDelivery) {
        let is_waiting =
            self.receivers[receiver].outbox.listed().any(|it| it.alert.id == delivery.id);
        let (routes, channel_name) = (&self.config.routes, self.config.receivers[receiver].channel);
        if delivery.unacknowledged_ms.is_some()
            && !is_waiting
            && let Some(end) = self.own.recent_end(&delivery.id)
            && should_notify(&self.config.channel_of(receiver).sender, end)
            && targets(routes, end, None).iter().any(|target| target.channel == channel_name)
        {
            let listed = self.listed(end.clone(), None);
            self.add(receiver, Entry { listed, window_ms: 0, began_in: None }, delivery.at_ms);
        }
    }
}
