//! Router, outboxes and store together: decides which notifications follow from alerts, and stores
//! them, one step at a time.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock};
use std::time::Instant;

use resources_core::bus::{Delivery, Position, Start};
use resources_core::contract::{
    Acknowledgement, Alert, AlertMessage, AlertState, Kind, Report, RoutingKey, Silence,
};
use resources_core::telemetry::{Span, metrics};
use resources_store::{Location, OpenError};

use super::Config;
use super::delivery::Undelivered;
use super::metrics::{ReactionMetrics, SKIPPED_SILENCES};
use super::notification::Listed;
use super::outbox::{Entry, Formed, Outbox};
use super::route::{Target, listeners, targets};
use super::router::{Beginning, MAX_SILENCES, NotifiedAlert, Router};
use super::store::{Restored, Store};

/// Longest pause before alerts that could not be delivered are sent again, in milliseconds.
const LONGEST_PAUSE_MS: u64 = 60_000;

/// An end that cannot be delivered for this long is given up, in milliseconds.
const OLDEST_END_MS: u64 = 7 * 24 * 60 * 60 * 1_000;

/// Decides which reactions are notified of an alert, and stores that before anything is sent.
#[derive(Debug)]
pub(super) struct Notifier {
    config: Arc<Config>,
    router: Router,
    store: Store,
    /// One for each receiver, in the order of the configuration.
    outboxes: Vec<ReceiverOutbox>,
    /// One for each reaction.
    metrics: Vec<ReactionMetrics>,
    /// The last message that was received.
    position: Option<Position>,
    /// Notifications that are not given to their receiver yet, with its index.
    notifications: Vec<(usize, Formed)>,
    /// Messages since the last summary that are not alerts.
    invalid: u64,
    /// Whether it was logged that there is no room for silences.
    has_logged_full: bool,
    /// How long routing a message takes, and how late it is.
    route: metrics::Histogram,
    lag: metrics::Histogram,
    has_changes: bool,
}

#[derive(Debug, Default)]
struct ReceiverOutbox {
    outbox: Outbox,
    has_changes: bool,
    /// Whether the router is known to have no alerts that are due for it.
    has_all_due: bool,
    /// Those wait until then.
    paused_until_ms: u64,
}

impl Notifier {
    pub(super) fn open(
        config: Arc<Config>,
        location: &Location,
        now_ms: u64,
    ) -> Result<Self, OpenError> {
        // Registered before there is anything to count.
        LazyLock::force(&SKIPPED_SILENCES);
        let (store, Restored { router, outboxes, position }) = Store::open(location, now_ms)?;
        let mut notifier = Self {
            outboxes: config.receivers.iter().map(|_| ReceiverOutbox::default()).collect(),
            metrics: config.reactions.iter().map(|one| ReactionMetrics::of(&one.name)).collect(),
            config,
            router,
            store,
            position,
            notifications: Vec::new(),
            invalid: 0,
            has_logged_full: false,
            route: metrics::handler("route"),
            lag: metrics::alert_lag(),
            has_changes: true,
        };
        for (name, outbox) in outboxes {
            notifier.restore(&name, &outbox);
        }
        // These are sent again: whether they were delivered is not known.
        for (index, state) in notifier.outboxes.iter().enumerate() {
            let unsettled = state.outbox.under_way().iter().cloned();
            notifier.notifications.extend(unsettled.map(|notification| (index, notification)));
        }
        // Stores since when alerts are sent, whatever ends the process from now on.
        notifier
            .store()
            .map_err(|source| OpenError::Sqlite { location: location.clone(), source })?;
        Ok(notifier)
    }

    /// Takes the outbox that is stored under `key`. Format 1 had one for all receivers of a reaction.
    fn restore(&mut self, key: &str, outbox: &Outbox) {
        let (mut is_used, mut is_kept) = (false, false);
        for (index, receiver) in self.config.receivers.iter().enumerate() {
            let state = &mut self.outboxes[index];
            let is_own = *receiver.key == *key;
            let is_former = *self.config.reactions[receiver.reaction].name == *key;
            if is_own || is_former {
                (state.outbox, state.has_changes) = (outbox.clone(), true);
                is_used = true;
                is_kept |= is_own;
            }
        }
        let count = outbox.alert_count();
        if !is_used && count > 0 {
            tracing::warn!(
                reaction = key,
                count,
                "reaction {key} is no longer in the rules file: {count} alerts that it had yet to \
                 send are dropped"
            );
        }
        if !is_kept {
            self.store.delete_outbox(key);
        }
    }

    /// From where to read the stream.
    pub(super) fn start(&self) -> Start {
        self.position.map_or(Start::First, Start::After)
    }

    /// Receives one message of the stream of alerts.
    pub(super) fn receive(&mut self, delivery: &Delivery, now_ms: u64) {
        self.position = delivery.position().or(self.position);
        self.has_changes = true;
        let (topic, body) = (&*delivery.topic, &*delivery.body);
        let kind = topic.parse::<RoutingKey>().map(|key| key.kind);
        let (begun, span) = (Instant::now(), Span::after(delivery.trace));
        let mut routed = Vec::new();
        let received =
            match kind {
                Ok(Kind::Alert) => AlertMessage::decode(topic, body).map(|alert| {
                    self.lag.observe(metrics::seconds_between(alert.timestamp_ms, now_ms));
                    self.router.alert(alert, Some(span.trace()), now_ms, &mut routed);
                }),
                Ok(Kind::Acknowledgement) => Acknowledgement::decode(topic, body)
                    .map(|known| self.router.acknowledge(&known)),
                Ok(Kind::Silence) => {
                    Silence::decode(topic, body).map(|silence| self.router.silence(silence, now_ms))
                }
                _ if topic == Report::KEY => Report::decode(body)
                    .map(|report| self.router.report(&report, now_ms, &mut routed)),
                _ => {
                    self.invalid += 1;
                    return;
                }
            };
        let error = received.as_ref().err().map(|rejection| rejection.kind().into());
        span.end_process(delivery, error);
        // `resources-web` rejects it.
        self.invalid += u64::from(received.is_err());
        self.add_routed(routed, now_ms);
        self.route.observe(begun.elapsed().as_secs_f64());
    }

    /// Does what is due at `now_ms`: ends silences, makes notifications of groups.
    pub(super) fn tick(&mut self, now_ms: u64) {
        self.has_changes |= self.router.follow_clock(now_ms);
        if self.router.silences.due_ms().is_some_and(|due_ms| due_ms <= now_ms) {
            self.outboxes.iter_mut().for_each(|state| state.has_all_due = false);
        }
        let mut routed = Vec::new();
        self.router.tick(now_ms, &mut routed);
        self.add_routed(routed, now_ms);
        let config = Arc::clone(&self.config);
        for (index, receiver) in config.receivers.iter().enumerate() {
            self.add_due(index, now_ms);
            let (reaction, state) = (config.reaction_of(index), &mut self.outboxes[index]);
            while let Some(formed) =
                state.outbox.form(&reaction.name, now_ms, &reaction.limits, config.page.as_ref())
            {
                let truncated = formed.notification.truncated.unwrap_or_default();
                self.metrics[receiver.reaction].truncated.inc_by(truncated);
                self.notifications.push((index, formed.clone()));
                (state.has_changes, self.has_changes) = (true, true);
            }
        }
    }

    /// Adds what the router decided to the outboxes of the reactions it is for.
    fn add_routed(&mut self, routed: Vec<NotifiedAlert>, now_ms: u64) {
        let config = Arc::clone(&self.config);
        let Config { reactions, receivers, routes, .. } = &*config;
        for NotifiedAlert { alert, raised, listeners: notified, beginnings, trace } in routed {
            let mut found = targets(routes, &alert, raised.as_ref());
            for (name, &group_ms) in &notified {
                let index = reactions.iter().position(|reaction| reaction.name == *name);
                if let Some(reaction) = index
                    && !found.iter().any(|target| target.reaction == reaction)
                {
                    found.push(Target { reaction, group_ms });
                }
            }
            if alert.state == AlertState::Raised {
                let named = listeners(routes, &alert, &found).into_iter();
                let named = named.map(|one| (reactions[one.reaction].name.clone(), one.group_ms));
                self.router.add_listeners(&alert.id, named.collect());
            }
            for (index, receiver) in receivers.iter().enumerate() {
                let Some(target) = found.iter().find(|one| one.reaction == receiver.reaction)
                else {
                    continue;
                };
                let began_in = match beginnings.of(&receiver.key) {
                    Some(Beginning::Due | Beginning::Lost) => continue,
                    Some(Beginning::In(number)) => Some(number),
                    None => None,
                };
                let per_alert = reactions[receiver.reaction].limits.per_alert;
                let window_ms = if per_alert { 0 } else { target.group_ms };
                let listed = Listed::new(alert.clone(), trace);
                self.add(index, Entry { listed, window_ms, began_in }, now_ms);
            }
            self.has_changes = true;
        }
    }

    /// Adds an alert to the outbox of a receiver. A raised one that finds no room is added later.
    fn add(&mut self, receiver: usize, entry: Entry, now_ms: u64) {
        let limits = &self.config.reaction_of(receiver).limits;
        let state = &mut self.outboxes[receiver];
        let Alert { id, state: alert_state, .. } = &*entry.listed.alert;
        let raised_id = (*alert_state == AlertState::Raised).then(|| id.clone());
        let beginning = if raised_id.is_some() && state.outbox.room(limits) == 0 {
            state.has_all_due = false;
            Beginning::Due
        } else {
            Beginning::In(state.outbox.add(entry, now_ms, limits))
        };
        if let Some(id) = raised_id {
            self.router.note_beginning(&id, &self.config.receivers[receiver].key, beginning);
        }
        (state.has_changes, self.has_changes) = (true, true);
    }

    /// Adds the raised alerts that a receiver still lacks to its outbox.
    fn add_due(&mut self, receiver: usize, now_ms: u64) {
        let state = &mut self.outboxes[receiver];
        let room = state.outbox.room(&self.config.reaction_of(receiver).limits);
        if state.has_all_due || room == 0 {
            return;
        }
        let due = self.router.due(&self.config.receivers[receiver].key, room, now_ms);
        state.has_all_due = due.len() < room;
        let window_ms = state.paused_until_ms.saturating_sub(now_ms).min(LONGEST_PAUSE_MS);
        for (alert, trace) in due {
            let listed = Listed::new(alert, trace);
            self.add(receiver, Entry { listed, window_ms, began_in: None }, now_ms);
        }
    }

    /// Notes that a notification was delivered, or rejected with what is `undelivered`.
    pub(super) fn settle(
        &mut self,
        receiver: usize,
        id: &str,
        undelivered: Option<&Undelivered>,
        now_ms: u64,
    ) {
        let state = &mut self.outboxes[receiver];
        let Some(formed) = state.outbox.settle(id) else { return };
        (state.has_changes, self.has_changes) = (true, true);
        if let Some(undelivered) = undelivered {
            self.not_delivered(receiver, &formed, undelivered, now_ms);
        }
    }

    /// Has what still matters of a rejected notification sent again: raised alerts, and the ends of
    /// those that the receiver knows. Other ends are dropped.
    fn not_delivered(
        &mut self,
        receiver: usize,
        Formed { notification, number }: &Formed,
        undelivered: &Undelivered,
        now_ms: u64,
    ) {
        // Whether a beginning is lost, by the id of its alert. One of its messages suffices.
        let mut lost: HashMap<&str, bool> = HashMap::new();
        for (index, Listed { alert, .. }) in notification.alerts.iter().enumerate() {
            if alert.state == AlertState::Raised {
                *lost.entry(&alert.id).or_insert(true) &= undelivered.listed.contains(&index);
            }
        }
        let is_lost = |id: Option<&str>| {
            id.and_then(|id| lost.get(id)).copied().unwrap_or(undelivered.not_listed)
        };
        let instead = if undelivered.is_sent_again { Beginning::Due } else { Beginning::Lost };
        let key = &self.config.receivers[receiver].key;
        let raised = self.router.not_delivered(key, *number, |id| is_lost(Some(id)), instead);
        let state = &mut self.outboxes[receiver];
        state.outbox.drop_followers(*number, raised, is_lost);
        if !undelivered.is_sent_again {
            return;
        }
        let retry_for_ms = self.config.reaction_of(receiver).retry_for.as_millis();
        let window_ms = u64::try_from(retry_for_ms).unwrap_or(u64::MAX).min(LONGEST_PAUSE_MS);
        (state.has_all_due, state.paused_until_ms) = (false, now_ms + window_ms);
        for listed in undelivered.listed.iter().filter_map(|at| notification.alerts.get(*at)) {
            let Alert { id, state, timestamp_ms, .. } = &*listed.alert;
            let began_here = notification.alerts.iter().any(|Listed { alert, .. }| {
                alert.id == *id && alert.state == AlertState::Raised && alert.repeat.is_none()
            });
            let is_recent = now_ms.saturating_sub(*timestamp_ms) < OLDEST_END_MS;
            if *state == AlertState::Cleared && is_recent && !(began_here && is_lost(Some(id))) {
                self.add(
                    receiver,
                    Entry { listed: listed.clone(), window_ms, began_in: None },
                    now_ms,
                );
            }
        }
    }

    /// When [`tick`](Self::tick) will have something to do, without another message.
    pub(super) fn due_ms(&self) -> Option<u64> {
        let outboxes = self.outboxes.iter().enumerate();
        let due = outboxes.filter_map(|(index, state)| {
            state.outbox.due_ms(&self.config.reaction_of(index).limits)
        });
        due.chain(self.router.silences.due_ms()).min()
    }

    /// Stores all changes; to be called again when it fails.
    pub(super) fn store(&mut self) -> rusqlite::Result<()> {
        if !self.has_changes {
            return Ok(());
        }
        let outboxes = || self.config.receivers.iter().zip(&self.outboxes);
        let changed = outboxes()
            .filter(|(_, state)| state.has_changes)
            .map(|(receiver, state)| (&*receiver.key, &state.outbox));
        self.store.write(&mut self.router, changed, self.position)?;
        for (reaction, metrics) in self.metrics.iter().enumerate() {
            let own = outboxes().filter(|(receiver, _)| receiver.reaction == reaction);
            let waiting = own.map(|(_, state)| state.outbox.alert_count()).max().unwrap_or(0);
            metrics.waiting.set(i64::try_from(waiting).unwrap_or(i64::MAX));
        }
        self.outboxes.iter_mut().for_each(|state| state.has_changes = false);
        self.has_changes = false;
        Ok(())
    }

    /// Takes the notifications that are stored and not given to their receiver yet.
    pub(super) fn take_notifications(&mut self) -> Vec<(usize, Formed)> {
        std::mem::take(&mut self.notifications)
    }

    /// Logs how many messages were skipped since the last call.
    pub(super) fn log_summary(&mut self) {
        let invalid = std::mem::take(&mut self.invalid);
        if invalid > 0 {
            tracing::warn!(invalid, "skipped {invalid} messages that are not alerts");
        }
        let skipped = self.router.silences.take_dropped();
        SKIPPED_SILENCES.inc_by(skipped);
        if skipped > 0 && !std::mem::replace(&mut self.has_logged_full, true) {
            tracing::warn!(
                "there are {MAX_SILENCES} silences and no room for another: its alerts are sent; \
                 end some of the others"
            );
        }
    }
}

#[cfg(test)]
mod tests;
