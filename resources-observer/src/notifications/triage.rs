//! Decides which alert messages need a notification: the stages "deduplicate" and "silence".
//!
//! [`Triage`] remembers each active alert as an [`Episode`]. It drops messages that arrive twice,
//! skips the reminders of acknowledged alerts, and holds messages back until their silence ends.
//! It does no I/O and reads no clock. Each entry point returns the alerts to notify of, and leaves
//! the choice of channels to the routes.
//!
//! An alert's *end* is the message that clears it. The alert of a recurring problem stays open
//! between two outages, and is then *dormant*.

mod episode;
mod episodes;
mod escalation;
mod incidents;
mod reboots;
mod silences;

use std::collections::BTreeSet;

use resources_model::alerts::{Cleared, Raised};
use resources_model::contract::{
    Acknowledgement, AlertKind, AlertMessage, AlertState, EndReason, HostName, Report, TraceParent,
};

use self::episode::Notified;
pub(super) use self::episode::{Beginning, EndChannels, Episode, NotifiedAlert, Occasion};
pub(super) use self::episodes::Episodes;
use self::escalation::Escalation;
use self::incidents::Incidents;
use self::reboots::Reboots;
pub(super) use self::reboots::has_recently_failed_check;
pub(super) use self::silences::Silences;

/// The longest that an alert takes to arrive. If our clock is set back, `Triage::since_ms` is moved
/// to this long before the new time, so that alerts that are still on their way are notified.
const CLOCK_SLACK_MS: u64 = 60_000;

/// The state that decides which alert messages need a notification.
#[derive(Debug, Default)]
pub(super) struct Triage {
    /// When the notifier first started with this database. Alerts from before that time are not
    /// notified.
    pub(super) since_ms: u64,
    /// How far back the engine knows alerts, according to its last report.
    known_since_ms: u64,
    pub(super) episodes: Episodes,
    pub(super) silences: Silences,
    pub(super) incidents: Incidents,
    pub(super) reboots: Reboots,
    escalation: Escalation,
    /// The last message of each problem that has ended, until the summaries have counted it.
    pub(super) finished: Vec<AlertMessage>,
    /// The active alerts whose host has new labels, until they have been routed again.
    pub(super) relabelled: Vec<AlertMessage>,
}

/// The handling of one message: its trace, the current time, and the notifications that follow.
struct Step {
    trace: Option<TraceParent>,
    now_ms: u64,
    notified: Vec<NotifiedAlert>,
}

impl Triage {
    /// Creates a triage that notifies of the alerts made from `since_ms` on.
    pub(super) fn new(since_ms: u64) -> Self {
        Self { since_ms, ..Self::default() }
    }

    /// Receives a message that raises, repeats, updates or clears an alert.
    pub(super) fn receive_alert(
        &mut self,
        alert: AlertMessage,
        trace: Option<TraceParent>,
        now_ms: u64,
    ) -> Vec<NotifiedAlert> {
        self.rewind_to_clock(now_ms);
        let mut step = Step { trace, now_ms, notified: Vec::new() };
        if alert.is_update {
            self.update(&alert, &mut step);
        } else if alert.state == AlertState::Cleared {
            self.deduplicate_cleared(alert, &mut step);
        } else if !self.is_obsolete(&alert) {
            self.deduplicate_raised(alert, &mut step);
        }
        step.notified
    }

    fn deduplicate_raised(&mut self, alert: AlertMessage, step: &mut Step) {
        match self.episodes.active.raise(&alert) {
            Raised::New { superseded } => {
                if let Some(older) = superseded {
                    let end = older.end_at(alert.timestamp_ms, EndReason::Replaced);
                    self.end(Some(older), end, step);
                }
                self.begin(alert, step);
            }
            Raised::Active => self.repeat(alert, step),
            Raised::Ended => {}
        }
    }

    fn deduplicate_cleared(&mut self, alert: AlertMessage, step: &mut Step) {
        match self.episodes.active.clear(&alert.id) {
            Cleared::Active(episode) => self.end(Some(episode), alert, step),
            Cleared::Unknown => self.end(None, alert, step),
            Cleared::Ended => {}
        }
    }

    /// Whether `alert` is from before the first start, while a newer alert about the same problem
    /// is active, which it must not replace. That happens when the broker was down at the first
    /// start, so that old messages arrive late.
    fn is_obsolete(&self, alert: &AlertMessage) -> bool {
        let is_newer = |other: &AlertMessage| {
            other.timestamp_ms >= self.since_ms
                && (&other.resource, other.kind.slot()) == (&alert.resource, alert.kind.slot())
        };
        alert.timestamp_ms < self.since_ms && self.episodes.raised_of(&alert.host).any(is_newer)
    }

    /// Begins the episode of a new alert, and notifies unless the alert is old, unannounced or
    /// silenced.
    fn begin(&mut self, alert: AlertMessage, step: &mut Step) {
        let Step { trace, now_ms, .. } = *step;
        if alert.kind == AlertKind::Restarted {
            self.reboots.record_restart(alert.timestamp_ms.min(now_ms));
        }
        let notified = if alert.timestamp_ms < self.since_ms || !alert.notifies() {
            Notified::Never
        } else if self.silences.cover(&alert, now_ms) {
            Notified::HeldBack
        } else {
            step.notified.push(NotifiedAlert::new(alert.clone(), trace));
            Notified::Yes
        };
        if !self.episodes.is_full() {
            let waiting_since_ms = self.escalation.start_waiting(&alert, &self.silences, now_ms);
            self.episodes.insert(Episode::new(alert, trace, notified, waiting_since_ms));
        }
    }

    /// Handles a further raised message of an active alert. It notifies if it is a new reminder, or
    /// says that the problem got worse.
    fn repeat(&mut self, alert: AlertMessage, step: &mut Step) {
        self.revise(&alert, step.now_ms);
        let is_old = alert.timestamp_ms < self.since_ms;
        let is_silenced = self.silences.cover(&alert, step.now_ms);
        let Some(episode) = self.episodes.active.get_mut(&alert.id) else { return };
        let repeat = alert.repeat.unwrap_or(0);
        if repeat <= episode.repeat {
            return;
        }
        (episode.repeat, episode.repeated_ms) = (repeat, Some(alert.timestamp_ms));
        self.episodes.changed.insert(alert.id.clone());
        if alert.progress().worse_revision > episode.worse_revision {
            episode.worse_revision = alert.progress().worse_revision;
            episode.worsened_in_silence = is_silenced && !is_old;
            // A problem that got worse needs a new acknowledgement, and escalates without one.
            if std::mem::take(&mut episode.acknowledged) {
                episode.waiting_since_ms = Some(step.now_ms);
            }
        }
        if !is_old && !is_silenced && !episode.acknowledged {
            if episode.notified == Notified::Never && !episode.raised.notifies() {
                episode.waiting_since_ms = Some(step.now_ms);
            }
            (episode.notified, episode.worsened_in_silence) = (Notified::Yes, false);
            let raised = Some(episode.raised.clone());
            step.notified.push(NotifiedAlert { raised, ..NotifiedAlert::new(alert, step.trace) });
        }
    }

    /// Handles an *update*, a message that changes an open alert and normally notifies nobody.
    /// There are two exceptions. First, one outage of a recurring problem is over. Second, the
    /// problem of an alert that was never notified has returned. That happens if the alert was
    /// silenced, and was dormant when the silence ended.
    fn update(&mut self, alert: &AlertMessage, step: &mut Step) {
        self.revise(alert, step.now_ms);
        let Some(episode) = self.episodes.active.get_mut(&alert.id) else { return };
        if episode.is_inherited(alert, self.since_ms) {
            episode.announced.retain(|_| !alert.progress().is_dormant());
            return;
        }
        if self.silences.cover(episode.current(), step.now_ms) {
            return;
        }
        if episode.is_dormant() {
            step.notified.extend(episode.end_outage(step.trace));
        } else if episode.notified == Notified::HeldBack {
            (episode.notified, episode.waiting_since_ms) = (Notified::Yes, Some(step.now_ms));
            step.notified.push(NotifiedAlert::new(episode.current().clone(), step.trace));
            self.episodes.changed.insert(alert.id.clone());
        }
    }

    /// Keeps the text and values of `alert` in its episode, unless newer ones are known.
    fn revise(&mut self, alert: &AlertMessage, now_ms: u64) {
        let Some(episode) = self.episodes.active.get_mut(&alert.id) else { return };
        let (before, progress) = (episode.current().progress(), alert.progress());
        if progress.revision <= before.revision || alert.host != episode.raised.host {
            return;
        }
        if progress.is_dormant() {
            self.finished.push(alert.clone());
            episode.follow_ups.clear();
            episode.misled.clear();
        } else if episode.current().episode_ms() != alert.episode_ms() || before.is_dormant() {
            episode.waiting_since_ms = Some(now_ms);
        }
        if episode.current().labels != alert.labels {
            self.relabelled.push(alert.clone());
        }
        let revised = episode.revised.insert(alert.clone().into());
        (revised.is_update, revised.repeat) = (false, episode.raised.repeat);
        if alert.is_routine_update(before.recurrence) {
            self.episodes.revised.insert(alert.id.clone());
        } else {
            self.episodes.changed.insert(alert.id.clone());
        }
    }

    /// Handles `end`, the message that clears an alert. Its `episode` is no longer active.
    fn end(&mut self, mut episode: Option<Episode>, end: AlertMessage, step: &mut Step) {
        let (id, trace) = (end.id.clone(), step.trace);
        // A predecessor has notified of an end from before the first start.
        if let Some(episode) = episode.as_mut().filter(|it| it.is_inherited(&end, self.since_ms)) {
            *episode = Episode::new(episode.current().clone(), trace, Notified::Never, step.now_ms);
        }
        self.episodes.newly_cleared.push(id.clone());
        // Count the problem for the summaries, with two exceptions. A dormant alert was already
        // counted when its last outage ended. And the name of a removed host must not reappear in a
        // summary.
        if !episode.as_ref().is_some_and(Episode::is_dormant)
            && end.reason != Some(EndReason::HostRemoved)
        {
            self.finished.push(end.clone());
        }
        step.notified.extend(self.incidents.update(episode.as_ref(), &end, &self.episodes, trace));
        self.escalation.record_end(episode.as_ref(), &end);

        let is_silenced = self.silences.cover(&end, step.now_ms);
        let Some(mut episode) = episode else {
            // An alert has no episode if too many were active when it was raised. People were
            // notified of it anyway, so they are notified of its end too.
            if end.since_ms >= self.since_ms && !is_silenced && end.notifies() {
                step.notified.push(NotifiedAlert::new(end, trace));
            }
            return;
        };
        self.episodes.changed.insert(id.clone());
        if episode.notified != Notified::Yes {
            return;
        }
        if is_silenced {
            episode.cleared = Some(end);
            self.episodes.held_back.insert(id, episode);
        } else {
            step.notified.push(episode.ended(end, trace));
        }
    }

    /// Ends the alerts that the engine has forgotten according to `report`, as nobody else will.
    pub(super) fn receive_report(&mut self, report: &Report, now_ms: u64) -> Vec<NotifiedAlert> {
        let before_ms = std::mem::replace(&mut self.known_since_ms, report.known_since_ms);
        if report.known_since_ms <= before_ms {
            return Vec::new();
        }
        let is_forgotten = |episode: &&Episode| {
            episode.last_message_ms().is_some_and(|ms| report.has_forgotten(&episode.raised.id, ms))
        };
        let forgotten = self.episodes.active.values().filter(is_forgotten);
        let mut ends: Vec<_> = forgotten
            .map(|episode| episode.end_at(report.timestamp_ms, EndReason::Forgotten))
            .collect();
        ends.sort_unstable_by(|one, other| one.id.cmp(&other.id));
        ends.into_iter().flat_map(|end| self.receive_alert(end, None, now_ms)).collect()
    }

    /// Stops the reminders and the escalation of an alert. An acknowledgement that names the wrong
    /// host is ignored.
    pub(super) fn acknowledge(&mut self, acknowledgement: &Acknowledgement) {
        if let Some(episode) = self.episodes.active.get_mut(&acknowledgement.id)
            && episode.raised.host == acknowledgement.host
            && episode.acknowledged_ms != Some(acknowledgement.timestamp_ms)
        {
            episode.acknowledged = true;
            episode.acknowledged_ms = Some(acknowledgement.timestamp_ms);
            self.episodes.changed.insert(acknowledgement.id.clone());
        }
    }

    /// Resumes the reminders of an alert, and starts the wait for its escalation again.
    pub(super) fn unacknowledge(&mut self, withdrawal: &Acknowledgement, now_ms: u64) {
        if let Some(episode) = self.episodes.active.get_mut(&withdrawal.id)
            && episode.raised.host == withdrawal.host
            && episode.acknowledged
            && episode.acknowledged_ms <= Some(withdrawal.timestamp_ms)
        {
            (episode.acknowledged, episode.waiting_since_ms) = (false, Some(now_ms));
            self.episodes.changed.insert(withdrawal.id.clone());
        }
    }

    /// Ends the silences that are over, and returns the notifications that they have held back.
    pub(super) fn end_silences(&mut self, now_ms: u64) -> Vec<NotifiedAlert> {
        self.rewind_to_clock(now_ms);
        let ended = self.silences.end_due(now_ms);
        if ended.is_empty() {
            return Vec::new();
        }
        let is_released = |episode: &&Episode| {
            ended.iter().any(|silence| silences::may_have_held(silence, &episode.raised))
                && !self.silences.cover(episode.current(), now_ms)
        };
        let mut released: Vec<Episode> = self.episodes.all().filter(is_released).cloned().collect();
        // Sort the episodes, as they come from hash maps, and the same input must give the same
        // output.
        released.sort_by_cached_key(|episode| (episode.raised.since_ms, episode.raised.id.clone()));
        released.into_iter().filter_map(|episode| self.release(episode, now_ms)).collect()
    }

    /// Returns the notification that a silence has held back for `episode`, if there is one.
    fn release(&mut self, mut episode: Episode, now_ms: u64) -> Option<NotifiedAlert> {
        let trace = episode.trace();
        if let Some(end) = episode.cleared.take() {
            self.episodes.changed.insert(episode.raised.id.clone());
            self.episodes.held_back.remove(&end.id);
            return Some(episode.ended(end, trace));
        }
        let notified = if episode.is_dormant() {
            episode.end_outage(trace)
        } else if episode.notified == Notified::HeldBack || episode.worsened_in_silence {
            let mut alert = episode.current().clone();
            let has_worsened = std::mem::take(&mut episode.worsened_in_silence);
            if has_worsened && episode.notified == Notified::Yes {
                alert.repeat = Some(episode.repeat);
            }
            episode.notified = Notified::Yes;
            Some(NotifiedAlert::new(alert, trace))
        } else {
            None
        };
        episode.waiting_since_ms = Some(now_ms);
        self.episodes.insert(episode);
        notified
    }

    /// See [`Escalation::escalate`].
    pub(super) fn escalate(
        &mut self,
        waits_ms: &BTreeSet<u64>,
        started_ms: u64,
        now_ms: u64,
    ) -> Vec<NotifiedAlert> {
        self.escalation.escalate(&mut self.episodes, &self.silences, waits_ms, started_ms, now_ms)
    }

    /// When the next silence ends or the next alert is escalated.
    pub(super) fn due_ms(&self) -> Option<u64> {
        self.silences.due_ms().into_iter().chain(self.escalation.due_ms()).min()
    }

    /// Moves the alerts, incidents and silences of a renamed host to its new name.
    pub(super) fn rename_host(&mut self, host: &HostName, successor: &HostName) {
        self.episodes.rename_host(host, successor);
        self.incidents.rename_host(host, successor);
        self.silences.rename_host(host, successor);
    }

    /// Moves the time of the first start back if our clock was set to before it. Otherwise new
    /// alerts would look too old to notify. Returns whether the time was moved.
    pub(super) fn rewind_to_clock(&mut self, now_ms: u64) -> bool {
        let was_set_back = now_ms < self.since_ms;
        if was_set_back {
            self.since_ms = now_ms.saturating_sub(CLOCK_SLACK_MS);
        }
        was_set_back
    }

    /// Forgets the changes, which are now stored.
    pub(super) fn mark_stored(&mut self) {
        self.episodes.changed.clear();
        self.episodes.revised.clear();
        self.episodes.newly_cleared = Vec::new();
        self.silences.changed.clear();
        self.incidents.changed.clear();
    }
}

#[cfg(test)]
mod tests;
