//! Takes each alert that the router has released along its routes, into the outboxes of the receivers.

use std::sync::Arc;

use resources_core::contract::{Alert, AlertKind, AlertMessage, AlertState, TraceParent};

use super::Notifier;
use super::own_alerts::failing_channel;
use crate::notifications::Config;
use crate::notifications::notification::ListedAlert;
use crate::notifications::outbox::Entry;
use crate::notifications::route::{Target, end_targets, targets, targets_after};
use crate::notifications::sender::Sender;
use crate::notifications::triage::{Beginning, EndChannels, NotifiedAlert, Occasion};

/// People need not read that a host has stayed up after one restart.
pub(super) fn should_notify(sender: &Sender, alert: &AlertMessage) -> bool {
    let is_end_of_one_restart = (alert.kind, alert.state)
        == (AlertKind::Restarted, AlertState::Cleared)
        && alert.progress().recurrence.is_none();
    !(is_end_of_one_restart && sender.is_only_read())
}

impl Notifier {
    /// Adds what the router decided to the outboxes of the reactions it is for.
    pub(super) fn add_routed(&mut self, routed: Vec<NotifiedAlert>, now_ms: u64) {
        self.count_finished();
        let changes = &self.triage.changes;
        self.has_changes |= !changes.episodes.is_empty() || !changes.cleared.is_empty();
        let config = Arc::clone(&self.config);
        for one in routed {
            let targets = self.targets_for(&one);
            if one.alert.state == AlertState::Raised {
                self.triage
                    .add_end_channels(&one.alert.id, self.end_channels_of(&one.alert, &targets));
            }
            for (index, receiver) in config.receivers.iter().enumerate() {
                let target = targets.iter().find(|target| target.channel == receiver.channel);
                if let Some(entry) =
                    target.and_then(|it| self.entry_of(&one, it, &receiver.key, now_ms))
                {
                    self.add(index, entry, now_ms);
                }
            }
            self.has_changes = true;
        }
    }

    /// The reactions that send `one`.
    fn targets_for(&self, one: &NotifiedAlert) -> Vec<Target> {
        let (Config { channels, routes, .. }, alert) = (&*self.config, &one.alert);
        let mut found = match one.occasion {
            Occasion::Escalation(waited_ms) => {
                targets_after(routes, &(waited_ms..=waited_ms), alert, None)
            }
            _ => self.targets_of(alert, one.raised.as_ref()),
        };
        found.retain(|target| failing_channel(alert) != Some(&channels[target.channel].name));
        for (name, &group_ms) in &one.end_channels {
            let index = channels.iter().position(|channel| channel.name == *name);
            if let Some(channel) = index
                && !found.iter().any(|target| target.channel == channel)
            {
                found.push(Target::new(channel, group_ms));
            }
        }
        found.retain(|target| {
            let sender = &channels[target.channel].sender;
            match one.occasion {
                Occasion::EndOfIncident => sender.keeps_incidents_open(),
                Occasion::EndOfOutage => !sender.tracks_alerts(),
                _ => should_notify(sender, alert),
            }
        });
        found
    }

    /// `one` for the outbox of the receiver `key`; `None` for an end whose beginning that lacks.
    fn entry_of(
        &self,
        one: &NotifiedAlert,
        target: &Target,
        key: &str,
        now_ms: u64,
    ) -> Option<Entry> {
        let stays_open = one.occasion == Occasion::EndOfOutage;
        let began_in = match one.beginnings.of(key) {
            Some(Beginning::In(number)) => Some(number),
            None if !stays_open => None,
            _ => return None,
        };
        // A failed check does not wait, but many that fail in a row must not be a notification each.
        let window_ms = match target.busy_group_ms {
            _ if self.config.channels[target.channel].limits.per_alert => 0,
            busy_ms if busy_ms > target.group_ms && self.triage.has_recent_failure(key, now_ms) => {
                busy_ms
            }
            _ => target.group_ms,
        };
        let mut listed = self.listed(one.alert.clone(), one.trace);
        listed.first_host = listed.first_host.or_else(|| one.first_host.clone());
        (listed.stays_open, listed.is_flexible) = (stays_open, target.is_flexible);
        if let Occasion::Escalation(waited_ms) = one.occasion {
            listed.unacknowledged_ms = Some(waited_ms);
        }
        Some(Entry { listed, window_ms, began_in })
    }

    pub(super) fn listed(&self, alert: AlertMessage, trace: Option<TraceParent>) -> ListedAlert {
        let first_host = self.triage.episode(&alert.id).and_then(|it| it.first_host.clone());
        let mut listed = ListedAlert::new(alert, trace);
        listed.first_host = first_host;
        listed
    }

    /// Of the reactions that were `notified` of a raised alert, those that notify of its end.
    pub(super) fn end_channels_of(&self, alert: &AlertMessage, notified: &[Target]) -> EndChannels {
        let Config { channels, routes, .. } = &*self.config;
        let mut found = end_targets(routes, alert, notified);
        if failing_channel(alert).is_some() {
            let routed = targets(routes, alert, None);
            found.extend(notified.iter().filter(|target| !routed.contains(target)));
        }
        found.iter().map(|one| (channels[one.channel].name.clone(), one.group_ms)).collect()
    }

    /// Adds an alert to the outbox of a receiver. A raised one that finds no room is added later.
    pub(super) fn add(&mut self, receiver: usize, entry: Entry, now_ms: u64) {
        let limits = &self.config.channel_of(receiver).limits;
        let state = &mut self.receivers[receiver];
        let Alert { id, state: alert_state, .. } = &*entry.listed.alert;
        let raised_id = (*alert_state == AlertState::Raised).then(|| id.clone());
        let beginning = if raised_id.is_some() && state.outbox.capacity(limits) == 0 {
            state.resend.has_all_due = false;
            Beginning::Due
        } else {
            Beginning::In(state.outbox.add(entry, now_ms, limits))
        };
        if let Some(id) = raised_id {
            let key = &self.config.receivers[receiver].key;
            self.triage.record_beginning(&id, key, beginning);
            self.triage.record_announcement(&id, key);
        }
        (state.has_changes, self.has_changes) = (true, true);
    }
}
