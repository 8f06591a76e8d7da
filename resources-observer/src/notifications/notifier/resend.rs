//! Sends a receiver the raised alerts that it lacks: after an outage, after a refusal, when it is
//! new, and regularly where its service needs that.

use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

use resources_core::contract::{Alert, AlertMessage, AlertState};

use super::Notifier;
use crate::notifications::delivery::{FailedAttempt, ResendPolicy, Undelivered};
use crate::notifications::notification::ListedAlert;
use crate::notifications::outbox::{Entry, InFlight};
use crate::notifications::triage::Beginning;

/// Longest pause after an outage before alerts are sent again, in milliseconds.
const MAX_PAUSE_MS: u64 = 60_000;

/// The pause after a refusal, which doubles with each further one, in milliseconds.
const REFUSED_PAUSE_MS: RangeInclusive<u64> = 30_000..=15 * 60_000;

/// The pause when the service or the rules file wants no retry, in milliseconds.
const NO_RETRY_PAUSE_MS: u64 = 60 * 60_000;

/// An end that cannot be delivered for this long is given up, in milliseconds.
const MAX_END_AGE_MS: u64 = 7 * 24 * 60 * 60 * 1_000;

/// What one receiver is to be sent again. It is not stored, as a start sends all of it.
#[derive(Debug, Default)]
pub(super) struct Resend {
    /// Whether the router is known to have no alerts that are due for it.
    pub(super) has_all_due: bool,
    /// Those wait until then.
    paused_until_ms: u64,
    /// Runs while it lacks alerts that it refused.
    refused: Option<Pause>,
    /// How often that pause has passed since it last had no such alerts.
    rounds: usize,
    /// Refused alerts whose content must be the cause if they are refused again, as the receiver has
    /// taken another notification. Neither a success nor their refusal leads to more then.
    suspects: HashSet<Box<str>>,
    /// For a service that needs alerts regularly: the pause until the next round, and the ids that are
    /// left of this one.
    regular: Pause,
    left: Vec<Box<str>>,
}

#[derive(Debug, Clone, Copy, Default)]
struct Pause {
    from_ms: u64,
    length_ms: u64,
}

impl Pause {
    /// A clock that was set back ends it as well.
    fn is_over(self, now_ms: u64) -> bool {
        now_ms.checked_sub(self.from_ms).is_none_or(|passed_ms| passed_ms >= self.length_ms)
    }
}

impl Notifier {
    /// Makes raised alerts due for the receivers that their routes lead to, and that lack them. The
    /// `upgraded` receivers may have got them from a program that did not note that.
    pub(super) fn offer(&mut self, alerts: Vec<AlertMessage>, upgraded: &[usize]) {
        let config = Arc::clone(&self.config);
        for alert in alerts {
            let found = self.targets_of(&alert, None);
            let end_channels = self.end_channels_of(&alert, &found);
            let Some(episode) = self.triage.notified(&alert.id).cloned() else { continue };
            for (index, receiver) in config.receivers.iter().enumerate() {
                if episode.beginnings.of(&receiver.key).is_some()
                    || !found.iter().any(|target| target.channel == receiver.channel)
                {
                    continue;
                }
                let name = &config.channels[receiver.channel].name;
                // Format 1 noted only the reactions that are sent the end.
                let was_noted = episode.end_channels.contains_key(name)
                    || episode.beginnings.is_empty() && !end_channels.contains_key(name);
                let has_it = upgraded.contains(&index) && was_noted;
                let beginning = if has_it { Beginning::In(0) } else { Beginning::Due };
                self.triage.record_beginning(&alert.id, &receiver.key, beginning);
                self.receivers[index].resend.has_all_due = false;
            }
            self.triage.add_end_channels(&alert.id, end_channels);
        }
    }

    /// Adds the raised alerts that a receiver still lacks to its outbox.
    pub(super) fn add_due(&mut self, receiver: usize, now_ms: u64) {
        let key = &self.config.receivers[receiver].key;
        let state = &mut self.receivers[receiver];
        let resend = &mut state.resend;
        if resend.refused.take_if(|pause| pause.is_over(now_ms)).is_some() {
            self.triage.retry_refused(key, |_| true);
            (resend.has_all_due, resend.rounds) = (false, resend.rounds + 1);
        }
        let capacity = state.outbox.capacity(&self.config.channel_of(receiver).limits);
        if resend.has_all_due || capacity == 0 {
            return;
        }
        let mut due = self.triage.due(key, capacity, now_ms);
        resend.has_all_due = due.len() < capacity;
        // Two refusals in a row end a notification, so the same two alerts must not always be first.
        let first = (resend.rounds * 2).checked_rem(due.len()).unwrap_or(0);
        due.rotate_left(first);
        let window_ms = resend.paused_until_ms.saturating_sub(now_ms).min(MAX_PAUSE_MS);
        for (alert, trace) in due {
            let listed = self.listed(alert, trace);
            self.add(receiver, Entry { listed, window_ms, began_in: None }, now_ms);
        }
    }

    /// Adds raised alerts that a receiver has, if its service needs them regularly. Only while
    /// nothing else waits, so that new alerts do not queue behind them.
    pub(super) fn add_regular(&mut self, receiver: usize, now_ms: u64) {
        let channel = self.config.channel_of(receiver);
        let Some(every) = channel.sender.resend_every() else { return };
        let (key, state) = (&self.config.receivers[receiver].key, &mut self.receivers[receiver]);
        let resend = &mut state.resend;
        if resend.left.is_empty() && resend.regular.is_over(now_ms) {
            let length_ms = u64::try_from(every.as_millis()).unwrap_or(u64::MAX);
            resend.regular = Pause { from_ms: now_ms, length_ms };
            resend.left = self.triage.begun_at(key);
        }
        while state.outbox.alert_count() < channel.limits.parallel as u64
            && let Some(id) = resend.left.pop()
        {
            if let Some(alert) = self.triage.raised(&id) {
                let mut listed = ListedAlert::new(alert.clone(), None);
                listed.first_host = self.triage.episode(&id).and_then(|it| it.first_host.clone());
                listed.is_refresh = true;
                let entry = Entry { listed, window_ms: 0, began_in: None };
                state.outbox.add(entry, now_ms, &channel.limits);
                (state.has_changes, self.has_changes) = (true, true);
            }
        }
    }

    /// Notes that a notification was delivered, or rejected with what is `undelivered`.
    pub(in crate::notifications) fn settle(
        &mut self,
        receiver: usize,
        id: &str,
        undelivered: Option<&Undelivered>,
        now_ms: u64,
    ) {
        let Some(outgoing) = self.receivers[receiver].outbox.settle(id) else { return };
        let alerts = &outgoing.notification.alerts;
        for (at, listed) in alerts.iter().enumerate().filter(|(_, listed)| !listed.is_refresh) {
            self.record_delivery(
                receiver,
                listed,
                undelivered.is_some_and(|it| it.listed.contains(&at)),
                now_ms,
            );
        }
        let Some(undelivered) = undelivered else {
            let suspects = &mut self.receivers[receiver].resend.suspects;
            alerts.iter().for_each(|listed| _ = suspects.remove(&listed.alert.id));
            // Such an end counts as sent without a call, and proves nothing.
            let is_skipped = |listed: &ListedAlert| {
                self.config.channel_of(receiver).sender.keeps_incidents_open()
                    && listed.alert.end_reason().is_some_and(|reason| !reason.resolves_incident())
            };
            if !alerts.first().is_some_and(is_skipped) {
                self.works(receiver, now_ms);
            }
            (self.receivers[receiver].has_changes, self.has_changes) = (true, true);
            return;
        };
        let is_refusal =
            matches!(undelivered.resend_policy, ResendPolicy::AfterPause | ResendPolicy::Seldom);
        let took_others = undelivered.resend_policy == ResendPolicy::AfterPause
            && undelivered.listed.len() < alerts.len();
        let suspects = &mut self.receivers[receiver].resend.suspects;
        let mut ids = undelivered.listed.iter().filter_map(|at| Some(&alerts.get(*at)?.alert.id));
        if took_others {
            suspects.extend(ids.clone().cloned());
        }
        let is_lasting = !(is_refusal && ids.all(|id| suspects.contains(id)));
        self.failed(
            &FailedAttempt { receiver, cause: undelivered.cause.clone(), is_lasting },
            now_ms,
        );
        if undelivered.resend_policy != ResendPolicy::Never {
            self.not_delivered(receiver, &outgoing, undelivered, now_ms);
        }
        if took_others {
            self.works(receiver, now_ms);
        }
    }

    /// A receiver has taken a notification, so it may now take the alerts that it refused.
    fn works(&mut self, receiver: usize, now_ms: u64) {
        self.succeeded(receiver, now_ms);
        let resend = &mut self.receivers[receiver].resend;
        resend.suspects.retain(|id| self.triage.raised(id).is_some());
        if resend.refused.is_some() {
            let key = &self.config.receivers[receiver].key;
            self.triage.retry_refused(key, |id| resend.suspects.insert(id.into()));
            resend.has_all_due = false;
        }
        if resend.suspects.is_empty() {
            (resend.refused, resend.rounds) = (None, 0);
        }
    }

    /// Has what still matters of a rejected notification sent again: raised alerts, and after an outage
    /// the ends of those that the receiver knows. Other ends are dropped.
    fn not_delivered(
        &mut self,
        receiver: usize,
        InFlight { notification, number }: &InFlight,
        undelivered: &Undelivered,
        now_ms: u64,
    ) {
        // Whether a beginning is lost, by the id of its alert. One of its messages suffices.
        let mut lost: HashMap<&str, bool> = HashMap::new();
        for (index, ListedAlert { alert, .. }) in notification.alerts.iter().enumerate() {
            if alert.state == AlertState::Raised {
                *lost.entry(&alert.id).or_insert(true) &= undelivered.listed.contains(&index);
            }
        }
        let is_lost = |id: Option<&str>| {
            id.and_then(|id| lost.get(id)).copied().unwrap_or(undelivered.not_listed)
        };
        let was_away = undelivered.resend_policy == ResendPolicy::Soon;
        let instead = if was_away { Beginning::Due } else { Beginning::Refused };
        let key = &self.config.receivers[receiver].key;
        let raised = self.triage.not_delivered(key, *number, |id| is_lost(Some(id)), instead);
        let state = &mut self.receivers[receiver];
        let resend = &mut state.resend;
        if !was_away && !raised.is_empty() {
            let doubled_ms = REFUSED_PAUSE_MS.start() << resend.rounds.min(16);
            let length_ms = match undelivered.resend_policy {
                ResendPolicy::AfterPause => doubled_ms.min(*REFUSED_PAUSE_MS.end()),
                _ => NO_RETRY_PAUSE_MS,
            };
            resend.refused = Some(Pause { from_ms: now_ms, length_ms });
        }
        state.outbox.drop_later_messages(*number, raised, is_lost);
        if !was_away {
            return;
        }
        let retry_for_ms = self.config.channel_of(receiver).retry_for.as_millis();
        let window_ms = u64::try_from(retry_for_ms).unwrap_or(u64::MAX).min(MAX_PAUSE_MS);
        (resend.has_all_due, resend.paused_until_ms) = (false, now_ms + window_ms);
        for listed in undelivered.listed.iter().filter_map(|at| notification.alerts.get(*at)) {
            let Alert { id, state, timestamp_ms, .. } = &*listed.alert;
            let began_here = notification.alerts.iter().any(|ListedAlert { alert, .. }| {
                alert.id == *id && alert.state == AlertState::Raised && alert.repeat.is_none()
            });
            let is_recent = now_ms.saturating_sub(*timestamp_ms) < MAX_END_AGE_MS;
            if *state == AlertState::Cleared && is_recent && !(began_here && is_lost(Some(id))) {
                let entry = Entry { listed: listed.clone(), window_ms, began_in: None };
                self.add(receiver, entry, now_ms);
            }
        }
    }
}
