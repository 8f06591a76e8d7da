//! Keeps the state of one *receiver* (a notification channel, or one address of an email channel),
//! and decides which alerts it must be sent again.
//!
//! This is the stage "record" in `notifier`. A receiver is sent the active alerts that it lacks:
//! after an outage, after it refused them, and when it is new. Alertmanager is also sent all its
//! alerts regularly.
//!
//! An alert's *beginning* is the first message by which the receiver learns of it, and its *end* is
//! the message that clears it. An active alert is *due* if its beginning must still be added to the
//! receiver's *outbox*, the queue of what waits to be sent to it. An *outage* here means that a
//! notification kept failing with temporary errors, as when the receiver is unreachable. A
//! *refusal* is a permanent error.

use std::collections::{HashMap, HashSet};
use std::ops::RangeInclusive;

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{
    Alert, AlertMessage, AlertState, EndReason, HostName, TraceParent,
};

use super::status::Status;
use crate::notifications::config::ReceiverConfig;
use crate::notifications::delivery::{FailedAttempt, ResendPolicy, Undelivered};
use crate::notifications::notification::{ListedAlert, Notification};
use crate::notifications::outbox::{Entry, InFlight, Outbox};
use crate::notifications::triage::{Beginning, Episodes, Triage};

/// The longest pause after an outage before alerts are sent again.
const MAX_PAUSE_MS: u64 = 60_000;

/// The first and the longest pause after a refusal. It doubles with each further refusal.
const REFUSED_PAUSE_MS: RangeInclusive<u64> = 30_000..=15 * 60_000;

/// The pause after a failure that the service or the rules file does not want retried.
const NO_RETRY_PAUSE_MS: u64 = 60 * 60_000;

/// An end that could not be delivered for this long is given up.
const MAX_END_AGE_MS: u64 = 7 * 24 * 60 * 60 * 1_000;

#[derive(Debug)]
pub(super) struct ReceiverState {
    pub(super) config: ReceiverConfig,
    pub(super) outbox: Outbox,
    pub(super) status: Status,
    /// Whether the outbox or the status must be stored.
    pub(super) has_changes: bool,
    /// Whether refreshes have changed the outbox or the status. Storing those can wait, as a new
    /// process begins a new round.
    pub(super) has_routine_changes: bool,
    /// The ids of the notifications that were in flight at the last edit or start, and so could not
    /// be withdrawn if their route was removed.
    pub(super) in_flight_at_edit: HashSet<Box<str>>,
    resend: Resend,
    refresh: Refresh,
}

/// When a receiver is sent the alerts that it lacks. This is not stored, as all such alerts are
/// sent after a start anyway.
#[derive(Debug, Default)]
struct Resend {
    /// Whether no alert is known to be due for the receiver, which saves a search of all active
    /// alerts.
    is_up_to_date: bool,
    /// After an outage, due alerts wait until this time.
    paused_until_ms: u64,
    /// The pause before the alerts that the receiver has refused are tried again. `None` if there
    /// are no such alerts.
    refused: Option<Pause>,
    /// Whether the ends that the receiver has refused wait for that pause, too.
    holds_ends: bool,
    /// How often that pause has elapsed since the receiver last had no refused alerts.
    rounds: usize,
    /// The pause before the next [`probe`](ReceiverState::probe).
    until_probe: Pause,
    /// The ids of alerts that were probably refused for their content, as the receiver has accepted
    /// other alerts. Unlike other refused alerts, they are not sent again after the receiver's next
    /// success. If they are refused again, the receiver does not count as failing.
    suspects: HashSet<Box<str>>,
}

/// The schedule by which a service that forgets alerts, such as Alertmanager, is sent all active
/// alerts again in *rounds*.
#[derive(Debug, Default)]
struct Refresh {
    until_next_round: Pause,
    /// The ids of the alerts that the current round has yet to send.
    remaining: Vec<Box<str>>,
}

/// A wait of `length_ms` that began at `from_ms`.
#[derive(Debug, Clone, Copy, Default)]
struct Pause {
    from_ms: u64,
    length_ms: u64,
}

impl Pause {
    /// A pause also ends when the clock is set back to before its start.
    fn is_over(self, now_ms: u64) -> bool {
        now_ms.checked_sub(self.from_ms).is_none_or(|passed_ms| passed_ms >= self.length_ms)
    }
}

/// Whether `notification` only repeats alerts that its receiver has. See [`Refresh`].
fn is_refresh(notification: &Notification) -> bool {
    !notification.alerts.is_empty() && notification.alerts.iter().all(|listed| listed.is_refresh)
}

impl ReceiverState {
    pub(super) fn new(config: ReceiverConfig) -> Self {
        let (outbox, resend, refresh) = Default::default();
        let mut status = Status::default();
        status.destination = Some(config.channel().destination);
        Self {
            config,
            outbox,
            status,
            has_changes: false,
            has_routine_changes: false,
            in_flight_at_edit: HashSet::new(),
            resend,
            refresh,
        }
    }

    /// Adds an alert to the outbox. If that is full, a raised alert stays due and is added later.
    pub(super) fn add(&mut self, entry: Entry, episodes: &mut Episodes, now_ms: u64) {
        let limits = &self.config.channel().limits;
        let raised = (entry.listed.alert.state == AlertState::Raised).then(|| entry.listed.clone());
        if raised.is_none() && entry.began_in.is_some() {
            // The refusal of a follow-up says nothing about this new end.
            self.resend.suspects.remove(&entry.listed.alert.id);
        }
        let beginning = if raised.is_some() && self.outbox.capacity(limits) == 0 {
            self.resend.is_up_to_date = false;
            Beginning::Due
        } else {
            Beginning::InGroup(self.outbox.add(entry, now_ms, limits))
        };
        if let Some(raised) = raised {
            episodes.record_raised(&raised, self.config.key(), beginning);
        }
        self.has_changes = true;
    }

    /// Makes the next [`add_due`](Self::add_due) search for alerts that this receiver lacks.
    pub(super) const fn expect_due_alerts(&mut self) {
        self.resend.is_up_to_date = false;
    }

    /// Adds the active alerts that this receiver still lacks to its outbox.
    pub(super) fn add_due(&mut self, triage: &mut Triage, now_ms: u64) {
        let Triage { episodes, silences, .. } = triage;
        let (key, resend) = (self.config.key(), &mut self.resend);
        if resend.refused.take_if(|pause| pause.is_over(now_ms)).is_some() {
            episodes.retry_refused(key, |_| true);
            (resend.is_up_to_date, resend.rounds) = (false, resend.rounds + 1);
            resend.holds_ends = false;
        }
        self.add_refused_ends(episodes, now_ms);
        let (key, resend) = (self.config.key(), &mut self.resend);
        let capacity = self.outbox.capacity(&self.config.channel().limits);
        if resend.is_up_to_date || capacity == 0 {
            return;
        }
        let mut due = episodes.due(key, capacity, silences, now_ms);
        resend.is_up_to_date = due.len() < capacity;
        // Start two alerts further on each time the refused alerts are tried again. The delivery
        // worker gives up on a notification after two refused alerts in a row, so the same two
        // alerts must not always come first.
        let first = (resend.rounds * 2).checked_rem(due.len()).unwrap_or(0);
        due.rotate_left(first);
        let window_ms = resend.paused_until_ms.saturating_sub(now_ms).min(MAX_PAUSE_MS);
        for listed in due {
            self.add(Entry { listed, window_ms, began_in: None }, episodes, now_ms);
        }
    }

    /// Adds the ends that this receiver has refused, once it may accept them.
    fn add_refused_ends(&mut self, episodes: &mut Episodes, now_ms: u64) {
        if self.resend.holds_ends {
            return;
        }
        for listed in std::mem::take(&mut self.outbox.refused_ends) {
            if must_wait(&listed, episodes) {
                self.outbox.refused_ends.push(listed);
            } else {
                self.add(Entry { listed, window_ms: 0, began_in: None }, episodes, now_ms);
            }
        }
    }

    /// Gives the undelivered messages of `host` its new name. An end can then still be matched with
    /// a later alert about the same problem.
    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        let needs_first_host = self.config.whole.needs_first_host();
        for listed in self.outbox.undelivered_mut().filter(|it| it.alert.host == *host) {
            if needs_first_host {
                listed.first_host.get_or_insert_with(|| host.clone());
            }
            listed.alert.host = successor.clone();
            self.has_changes = true;
        }
    }

    /// Adds the alerts that this receiver already has, if its service needs them regularly. They
    /// are added only while nothing else waits, so that new alerts do not queue behind them.
    pub(super) fn add_refreshes(&mut self, episodes: &Episodes, now_ms: u64) {
        let (channel, refresh) = (self.config.channel(), &mut self.refresh);
        let Some(every) = channel.sender.resend_every() else { return };
        if refresh.remaining.is_empty() && refresh.until_next_round.is_over(now_ms) {
            let length_ms = u64::try_from(every.as_millis()).unwrap_or(u64::MAX);
            refresh.until_next_round = Pause { from_ms: now_ms, length_ms };
            refresh.remaining = episodes.begun_at(self.config.key());
        }
        while self.outbox.alert_count() < channel.limits.parallel as u64
            && let Some(id) = refresh.remaining.pop()
        {
            if let Some(alert) = episodes.current(&id) {
                let mut listed = listed_alert(alert.clone(), None, episodes);
                listed.is_refresh = true;
                let entry = Entry { listed, window_ms: 0, began_in: None };
                self.outbox.add(entry, now_ms, &channel.limits);
                self.has_routine_changes = true;
            }
        }
    }

    /// If nothing else waits to be sent, adds the end of `own_alert`, the alert about this failing
    /// channel. That message is true whenever it arrives, and opens no incident.
    pub(super) fn probe(&mut self, own_alert: &Alert, now_ms: u64) {
        let pause = &mut self.resend.until_probe;
        if self.outbox.alert_count() == 0 && pause.is_over(now_ms) {
            let (min_ms, max_ms) = REFUSED_PAUSE_MS.into_inner();
            *pause =
                Pause { from_ms: now_ms, length_ms: (pause.length_ms * 2).clamp(min_ms, max_ms) };
            let end = Alert { timestamp_ms: now_ms, ..own_alert.clone() };
            let listed = ListedAlert::new(AlertMessage::cleared(end, EndReason::Recovered), None);
            let entry = Entry { listed, window_ms: 0, began_in: None };
            self.outbox.add(entry, now_ms, &self.config.channel().limits);
        }
    }

    /// Turns the groups that are due into notifications, and returns those.
    pub(super) fn flush(&mut self, triage: &Triage, now_ms: u64) -> Vec<InFlight> {
        let Triage { episodes, reboots, .. } = triage;
        let (channel, dashboard_url) = (self.config.channel(), &self.config.whole.dashboard_url);
        let until_ms = reboots.wait_until_ms(episodes, self.config.key(), now_ms);
        self.outbox.hold(until_ms, |alert| reboots.may_wait(episodes, alert));
        let mut flushed = Vec::new();
        while let Some(new) =
            self.outbox.flush(&channel.name, now_ms, &channel.limits, dashboard_url.as_ref())
        {
            flushed.push(new.clone());
            self.has_changes |= !is_refresh(&new.notification);
            self.has_routine_changes = true;
        }
        for listed in self.outbox.in_flight().iter().flat_map(|it| &it.notification.alerts) {
            listed.is_over.set(episodes.is_over(&listed.alert.id));
        }
        flushed
    }

    /// Records a failed attempt. For an email, the status also names the address that failed.
    pub(super) fn record_failure(&mut self, attempt: &FailedAttempt, now_ms: u64) {
        let FailedAttempt { cause, is_lasting } = attempt;
        let cause = match self.config.channel().sender.email_address(self.config.address()) {
            Some(address) if !cause.contains(address) => &format!("{address}: {cause}"),
            _ => cause,
        };
        self.status.record_failure(cause, *is_lasting, now_ms);
        self.has_changes = true;
    }

    /// Handles a `delivered` end of an outage that a failure of this receiver has delayed. It reads
    /// as a false all-clear if the next outage has begun, so that outage becomes due, however brief.
    /// Returns its alert. A `delivered` message that is raised is such a correction.
    pub(super) fn correct_late_end(
        &mut self,
        delivered: &ListedAlert,
        episodes: &mut Episodes,
        now_ms: u64,
    ) -> Option<AlertMessage> {
        if delivered.alert.state == AlertState::Raised {
            episodes.record_correction(&delivered.alert.id, self.config.key());
        }
        if !delivered.stays_open || !self.status.was_failing(delivered.alert.timestamp_ms..=now_ms)
        {
            return None;
        }
        self.expect_due_alerts();
        episodes.make_outage_due(&delivered.alert.id, self.config.key())
    }

    /// Records that all of `notification` was delivered.
    pub(super) fn record_delivered(
        &mut self,
        notification: &Notification,
        episodes: &mut Episodes,
        now_ms: u64,
    ) {
        self.has_changes |= !is_refresh(notification) || !self.status.works();
        self.has_routine_changes = true;
        for listed in &notification.alerts {
            self.resend.suspects.remove(&listed.alert.id);
        }
        // Some ends leave an incident open at a service such as PagerDuty. They may count as
        // delivered without any request, so they do not prove that the receiver works.
        let leaves_incident_open = |listed: &ListedAlert| {
            self.config.channel().sender.keeps_incidents_open()
                && listed.alert.end_reason().is_some_and(|reason| !reason.resolves_incident())
        };
        if !notification.alerts.first().is_some_and(leaves_incident_open) {
            self.record_success(episodes, now_ms);
        }
    }

    /// Records that the `undelivered` part of a notification was rejected.
    pub(super) fn record_undelivered(
        &mut self,
        settled: &InFlight,
        undelivered: &Undelivered,
        episodes: &mut Episodes,
        now_ms: u64,
    ) {
        let (alerts, policy) = (&settled.notification.alerts, undelivered.resend_policy);
        let was_refused = matches!(policy, ResendPolicy::AfterPause | ResendPolicy::Seldom);
        let accepted_others =
            policy == ResendPolicy::AfterPause && undelivered.listed.len() < alerts.len();
        let mut ids = undelivered.listed.iter().filter_map(|at| Some(&alerts.get(*at)?.alert.id));
        if accepted_others {
            self.resend.suspects.extend(ids.clone().cloned());
        }
        let is_lasting = !(was_refused && ids.all(|id| self.resend.suspects.contains(id)));
        let attempt = FailedAttempt { cause: undelivered.cause.clone(), is_lasting };
        self.record_failure(&attempt, now_ms);
        if policy != ResendPolicy::Never {
            self.schedule_resend(settled, undelivered, episodes, now_ms);
        }
        if accepted_others {
            self.record_success(episodes, now_ms);
        }
    }

    /// Records that the receiver has accepted something. It may now accept the alerts that it has
    /// refused, so each of them gets one more attempt.
    fn record_success(&mut self, episodes: &mut Episodes, now_ms: u64) {
        self.status.record_success(now_ms);
        let resend = &mut self.resend;
        let is_listed = |id: &str| self.outbox.listed().any(|listed| *listed.alert.id == *id);
        resend.suspects.retain(|id| episodes.current(id).is_some() || is_listed(id));
        let retried = self.outbox.refused_ends.iter().filter(|end| !must_wait(end, episodes));
        resend.suspects.extend(retried.map(|end| end.alert.id.clone()));
        resend.holds_ends = false;
        if resend.refused.is_some() {
            episodes.retry_refused(self.config.key(), |id| resend.suspects.insert(id.into()));
            resend.is_up_to_date = false;
        }
        if resend.suspects.is_empty() {
            (resend.refused, resend.rounds) = (None, 0);
        }
    }

    /// Arranges to send again what still matters of a rejected notification: alerts that are still
    /// active, and the ends of alerts that the receiver knows. An end is dropped if the receiver
    /// refuses it while it accepts other messages.
    fn schedule_resend(
        &mut self,
        InFlight { notification, number, counted_ends, begun_here }: &InFlight,
        undelivered: &Undelivered,
        episodes: &mut Episodes,
        now_ms: u64,
    ) {
        let lost = lost_beginnings(notification, undelivered);
        // An id of `None` stands for the alerts that the notification only counted.
        let is_lost = |id: Option<&str>| {
            id.and_then(|id| lost.get(id)).copied().unwrap_or(undelivered.not_listed)
        };
        let was_down = undelivered.resend_policy == ResendPolicy::Soon;
        let instead = if was_down { Beginning::Due } else { Beginning::Refused };
        let still_open = episodes.record_undelivered(
            self.config.key(),
            *number,
            |id| is_lost(Some(id)),
            instead,
        );
        let lacks_follow_up = episodes.record_undelivered_follow_ups(
            self.config.key(),
            (*number, &notification.alerts),
            |at| at.map_or(undelivered.not_listed, |at| undelivered.listed.contains(&at)),
            instead,
        );
        if !was_down && (lacks_follow_up || !still_open.is_empty()) {
            self.pause_after_permanent_error(undelivered.resend_policy, now_ms);
        }
        self.outbox.drop_later_messages(*number, still_open, is_lost);
        if undelivered.resend_policy == ResendPolicy::Seldom {
            return;
        }

        let window_ms = was_down.then(|| self.pause_after_outage(now_ms));
        let named = undelivered.listed.iter().filter_map(|at| notification.alerts.get(*at));
        let counted = counted_ends.iter().filter(|_| undelivered.not_listed);
        for (listed, was_counted) in named.map(|it| (it, false)).chain(counted.map(|it| (it, true)))
        {
            let Alert { id, state, timestamp_ms, .. } = &*listed.alert;
            let is_recent = now_ms.saturating_sub(*timestamp_ms) < MAX_END_AGE_MS;
            let is_unknown = begun_here.contains(id) && is_lost(Some(id));
            if *state != AlertState::Cleared
                || !is_recent
                || is_unknown
                || self.outbox.is_replaced(listed)
            {
                continue;
            }
            let is_probe = AlertSubject::of(&listed.alert)
                == AlertSubject::Channel(&self.config.channel().name);
            // Other ends are listed before the next alert about their problem.
            let may_be_overtaken = was_counted || listed.stays_open;
            if was_down && may_be_overtaken && must_wait(listed, episodes) {
                self.outbox.keep_refused_end(listed, was_counted);
            } else if let Some(window_ms) = window_ms {
                let entry = Entry { listed: listed.clone(), window_ms, began_in: None };
                self.add(entry, episodes, now_ms);
            } else if !is_probe && !self.resend.suspects.contains(id) {
                self.outbox.keep_refused_end(listed, was_counted);
                self.resend.holds_ends = true;
                self.pause_after_permanent_error(undelivered.resend_policy, now_ms);
            }
        }
    }

    fn pause_after_permanent_error(&mut self, policy: ResendPolicy, now_ms: u64) {
        let doubled_ms = REFUSED_PAUSE_MS.start() << self.resend.rounds.min(16);
        let length_ms = match policy {
            ResendPolicy::AfterPause => doubled_ms.min(*REFUSED_PAUSE_MS.end()),
            _ => NO_RETRY_PAUSE_MS,
        };
        self.resend.refused = Some(Pause { from_ms: now_ms, length_ms });
    }

    /// Begins the pause after an outage, and returns its length.
    fn pause_after_outage(&mut self, now_ms: u64) -> u64 {
        let retry_for_ms = self.config.channel().retry_for.as_millis();
        let length_ms = u64::try_from(retry_for_ms).unwrap_or(u64::MAX).min(MAX_PAUSE_MS);
        (self.resend.is_up_to_date, self.resend.paused_until_ms) = (false, now_ms + length_ms);
        length_ms
    }
}

/// Prepares `alert` for a notification. If its host was renamed since the alert was raised, this
/// adds the former name.
pub(super) fn listed_alert(
    alert: AlertMessage,
    trace: Option<TraceParent>,
    episodes: &Episodes,
) -> ListedAlert {
    let mut listed = ListedAlert::new(alert, trace);
    listed.first_host = episodes.first_host(&listed.alert.id);
    listed
}

/// Whether the refused `end` would now read as a false all-clear: its problem is present again, or a
/// silence holds back a later end, which may be no recovery.
fn must_wait(end: &ListedAlert, episodes: &Episodes) -> bool {
    episodes.has_returned(&end.alert) || episodes.is_held_back(&end.alert.id)
}

/// Maps the id of each raised alert in `notification` to whether its beginning is lost. It is not
/// lost if any of its raised messages was delivered.
fn lost_beginnings<'a>(
    notification: &'a Notification,
    undelivered: &Undelivered,
) -> HashMap<&'a str, bool> {
    let mut lost: HashMap<&str, bool> = HashMap::new();
    for (index, ListedAlert { alert, .. }) in notification.alerts.iter().enumerate() {
        if alert.state == AlertState::Raised {
            *lost.entry(&alert.id).or_insert(true) &= undelivered.listed.contains(&index);
        }
    }
    lost
}
