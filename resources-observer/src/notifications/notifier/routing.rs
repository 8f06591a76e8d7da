//! Chooses the receivers of each alert that is neither a duplicate nor silenced: the stage "route"
//! in `notifier`. A *receiver* is a notification channel, or one address of an email channel.
//!
//! The module `route` matches an alert against the routes of the rules file. The [`Router`] adds
//! the rules that depend on state: an alert's *end*, which clears it, goes to the receivers that
//! got its *beginning*, and the alert about a failing channel goes to channels that work.

use std::collections::BTreeSet;

use resources_model::contract::{AlertKind, AlertMessage, AlertState};

use super::hub_alerts::failing_channel;
use super::receivers::Receivers;
use crate::notifications::config::{Config, Receiver};
use crate::notifications::notification::ListedAlert;
use crate::notifications::outbox::Entry;
use crate::notifications::route::{Route, Target, end_targets, targets, targets_after};
use crate::notifications::sender::Sender;
use crate::notifications::triage::{
    Beginning, EndChannels, NotifiedAlert, Occasion, Triage, has_recently_failed_check,
};

/// Whether a channel with `sender` is notified of `alert`. People need not read that a host has
/// stayed up after a single restart.
pub(super) fn should_notify(sender: &Sender, alert: &AlertMessage) -> bool {
    let is_end_of_one_restart = (alert.kind, alert.state)
        == (AlertKind::Restarted, AlertState::Cleared)
        && alert.progress().recurrence.is_none();
    !(is_end_of_one_restart && sender.is_only_for_people())
}

/// The parts of the notifier that routing needs.
pub(super) struct Router<'a> {
    pub(super) config: &'a Config,
    pub(super) triage: &'a mut Triage,
    pub(super) receivers: &'a mut Receivers,
}

impl<'a> Router<'a> {
    pub(super) const fn new(
        config: &'a Config,
        triage: &'a mut Triage,
        receivers: &'a mut Receivers,
    ) -> Self {
        Self { config, triage, receivers }
    }

    /// Returns the index of each receiver of `notified`, with the entry for its outbox. Records
    /// which channels must later be sent the end.
    pub(super) fn route(&mut self, notified: &NotifiedAlert, now_ms: u64) -> Vec<(usize, Entry)> {
        let (alert, targets) = (&notified.alert, self.all_targets(notified));
        if alert.state == AlertState::Raised {
            let end_channels = self.end_channels_of(alert, &targets);
            self.triage.episodes.add_end_channels(&alert.id, end_channels);
        }
        let receivers = self.config.receivers.iter().enumerate();
        let entries = receivers.filter_map(|(index, receiver)| {
            let target = targets.iter().find(|target| target.channel == receiver.channel)?;
            if let Occasion::Escalation(waited_ms) = notified.occasion
                && !self.reaches_new_level(alert, waited_ms, receiver)
            {
                return None;
            }
            Some((index, self.entry(notified, target, &receiver.key, now_ms)?))
        });
        entries.collect()
    }

    /// Finds the receivers that the routes of the active `alerts` lead to and that have not been
    /// sent them, and marks the alerts as due for those receivers.
    ///
    /// The `upgraded` receivers were stored in an older format, which did not record beginnings.
    /// They may have been sent an alert although there is no record of that.
    pub(super) fn route_to_missing_receivers(
        &mut self,
        alerts: Vec<AlertMessage>,
        upgraded: &[usize],
    ) {
        for alert in alerts {
            let targets = self.routed_targets(&alert, None);
            let end_channels = self.end_channels_of(&alert, &targets);
            let Some(episode) = self.triage.episodes.notified(&alert.id).cloned() else { continue };
            for (index, receiver) in self.config.receivers.iter().enumerate() {
                if episode.beginnings.of(&receiver.key).is_some()
                    || !has_channel(&targets, receiver.channel)
                {
                    continue;
                }
                let name = &self.config.channels[receiver.channel].name;
                // Version 1 of the database format recorded only the channels that are sent the
                // end. A channel among those has the beginning. A channel that is never sent ends
                // left no record, and is assumed to have the beginning too.
                let was_notified = episode.end_channels.contains_key(name)
                    || episode.beginnings.is_empty() && !end_channels.contains_key(name);
                let has_alert = upgraded.contains(&index) && was_notified;
                let beginning = if has_alert { Beginning::InGroup(0) } else { Beginning::Due };
                self.triage.episodes.record_beginning(&alert.id, &receiver.key, beginning);
                self.receivers[index].expect_due_alerts();
            }
            self.triage.episodes.add_end_channels(&alert.id, end_channels);
        }
    }

    /// Withdraws each of the active `alerts` from the channels to which no route leads it any more,
    /// if it still waits to be sent there.
    pub(super) fn withdraw_unrouted(&mut self, alerts: &[AlertMessage]) {
        // Fallback channels have no route.
        for alert in alerts.iter().filter(|alert| failing_channel(alert).is_none()) {
            let Some(episode) = self.triage.episodes.notified(&alert.id).cloned() else { continue };
            let messages = [alert, &episode.raised, &episode.last_reminder()];
            let targets = messages.map(|it| self.routed_targets(it, None)).concat();
            for (index, channel) in self.config.channels.iter().enumerate() {
                let receivers = self.receivers.indexes_of(&channel.name);
                let waits = |at: &usize| {
                    let state = &self.receivers[*at];
                    match episode.beginnings.of(state.config.key()) {
                        Some(Beginning::InGroup(number)) => {
                            state.outbox.is_waiting(number, &alert.id)
                        }
                        beginning => beginning.is_some(),
                    }
                };
                if has_channel(&targets, index) {
                    continue;
                }
                let is_unknown = receivers.iter().all(waits);
                for receiver in receivers {
                    let (state, episodes) =
                        (&mut self.receivers[receiver], &mut self.triage.episodes);
                    episodes.forget_follow_up(&alert.id, state.config.key());
                    if is_unknown {
                        state.outbox.drop_waiting(&[alert.id.clone()].into());
                        state.has_changes = true;
                        episodes.withdraw(&alert.id, state.config.key(), &channel.name);
                    }
                }
            }
        }
    }

    /// Records that `receiver` has reached the escalation of `alert` after `waited_ms`. Returns false
    /// if it has already got as many messages as it has routes with different waits up to that. An
    /// `after` was then lengthened since it had elapsed.
    fn reaches_new_level(
        &mut self,
        alert: &AlertMessage,
        waited_ms: u64,
        receiver: &Receiver,
    ) -> bool {
        let routes = &self.config.routes;
        let Some(episode) = self.triage.episodes.notified(&alert.id) else { return true };
        let leads_there = |after_ms: &u64| {
            let targets = [alert, &episode.raised]
                .map(|it| targets_after(routes, &(*after_ms..=*after_ms), it, None));
            *after_ms <= waited_ms && has_channel(&targets.concat(), receiver.channel)
        };
        let levels: BTreeSet<_> =
            routes.iter().map(|route| route.after_ms).filter(leads_there).collect();
        self.triage.episodes.record_level(&alert.id, &receiver.key, levels.len())
            || failing_channel(alert).is_some()
    }

    /// The channels that send `notified`: those of its routes, and for an end also those that were
    /// sent the beginning.
    fn all_targets(&self, notified: &NotifiedAlert) -> Vec<Target> {
        let (Config { channels, routes, .. }, alert) = (self.config, &notified.alert);
        let mut targets = match notified.occasion {
            Occasion::Escalation(waited_ms) => {
                targets_after(routes, &(waited_ms..=waited_ms), alert, None)
            }
            _ => self.routed_targets(alert, notified.raised.as_ref()),
        };
        targets.retain(|target| failing_channel(alert) != Some(&channels[target.channel].name));
        for (name, &group_ms) in &notified.end_channels {
            if let Some(channel) = channels.iter().position(|channel| channel.name == *name)
                && !has_channel(&targets, channel)
            {
                targets.push(Target::new(channel, group_ms));
            }
        }
        targets.retain(|target| {
            let sender = &channels[target.channel].sender;
            match notified.occasion {
                Occasion::EndOfIncident => sender.keeps_incidents_open(),
                Occasion::EndOfOutage => !sender.tracks_alerts(),
                Occasion::Usual | Occasion::Escalation(_) => should_notify(sender, alert),
            }
        });
        targets
    }

    /// The channels of the routes that `alert` matches and has waited long enough for. The alert
    /// about a failing channel is never sent through that channel, and may go to fallback channels
    /// instead.
    fn routed_targets(&self, alert: &AlertMessage, raised: Option<&AlertMessage>) -> Vec<Target> {
        let waited_ms = 0..=self.triage.episodes.escalated_ms(&alert.id);
        let mut targets = targets_after(&self.config.routes, &waited_ms, alert, raised);
        if let Some(failing) = failing_channel(alert) {
            targets.retain(|target| *self.config.channels[target.channel].name != *failing);
            if alert.state == AlertState::Raised {
                self.add_fallbacks(&mut targets, failing);
            }
        }
        targets
    }

    /// Makes sure that somebody learns that the channel `failing` fails. Unless `targets` has a
    /// working channel from the hand-written rules file (not from the dashboard), this adds the
    /// channels that people read, as *fallbacks*.
    fn add_fallbacks(&self, targets: &mut Vec<Target>, failing: &str) {
        let Config { channels, routes, .. } = self.config;
        let mut working = targets.iter().map(|target| target.channel).filter(|&channel| {
            !matches!(channels[channel].sender, Sender::Log)
                && self.receivers.failing_since_ms(channel).is_none()
        });
        let reaches_anybody = working.clone().next().is_some();
        // A working channel from the dashboard is not enough. Otherwise a route that is added in
        // the dashboard could keep this alert from the channels of the rules file.
        if working.any(|channel| !channels[channel].is_from_dashboard) {
            return;
        }
        for (index, channel) in channels.iter().enumerate() {
            // Programs and subscribers are not used as fallbacks, as they may act on any alert, for
            // example by restarting a service.
            let is_for_people = !matches!(channel.sender, Sender::Exec(_) | Sender::Publish(_));
            let its_routes = routes.iter().filter(|route| route.to.contains(&index));
            if let Some(group_ms) = its_routes.map(Route::usual_group_ms).min()
                && is_for_people
                && !(reaches_anybody && channel.is_from_dashboard)
                && *channel.name != *failing
                && !has_channel(targets, index)
            {
                targets.push(Target::new(index, group_ms));
            }
        }
    }

    /// Selects the channels in `notified` that must also be sent the end of the raised `alert`.
    pub(super) fn end_channels_of(&self, alert: &AlertMessage, notified: &[Target]) -> EndChannels {
        let Config { channels, routes, .. } = self.config;
        let mut found = end_targets(routes, alert, notified);
        if failing_channel(alert).is_some() {
            // The fallback channels got this alert without a route, so `end_targets` does not find
            // them. They need the end too.
            let routed = targets(routes, alert, None);
            found.extend(notified.iter().filter(|target| !routed.contains(target)));
        }
        found
            .iter()
            .map(|target| (channels[target.channel].name.clone(), target.group_ms))
            .collect()
    }

    /// The entry for the outbox of `receiver`; `None` for an end whose beginning did not reach it.
    fn entry(
        &self,
        notified: &NotifiedAlert,
        target: &Target,
        receiver: &str,
        now_ms: u64,
    ) -> Option<Entry> {
        let stays_open = notified.occasion == Occasion::EndOfOutage;
        let began_in = match notified.beginnings.of(receiver) {
            Some(Beginning::InGroup(number)) => Some(number),
            None if !stays_open => None,
            _ => return None,
        };
        let first_host = self.triage.episodes.first_host(&notified.alert.id);
        let mut listed = ListedAlert::new(notified.alert.clone(), notified.trace);
        listed.first_host = first_host.or_else(|| notified.first_host.clone());
        (listed.stays_open, listed.is_flexible) = (stays_open, target.is_flexible);
        if let Occasion::Escalation(waited_ms) = notified.occasion {
            listed.unacknowledged_ms = Some(waited_ms);
        }
        Some(Entry { listed, window_ms: self.window_ms(target, receiver, now_ms), began_in })
    }

    /// How long an alert waits for others. A failed check normally does not wait. It does if
    /// another check has just failed, so that many checks that fail in a row do not cause one
    /// notification each.
    fn window_ms(&self, target: &Target, receiver: &str, now_ms: u64) -> u64 {
        if self.config.channels[target.channel].limits.per_alert {
            0
        } else if target.busy_group_ms > target.group_ms
            && has_recently_failed_check(&self.triage.episodes, receiver, now_ms)
        {
            target.busy_group_ms
        } else {
            target.group_ms
        }
    }
}

pub(super) fn has_channel(targets: &[Target], channel: usize) -> bool {
    targets.iter().any(|target| target.channel == channel)
}
