//! Raises the alerts that a host is offline, stopped or restarted, and evaluates everything else
//! about a host that changes with time alone.
//!
//! A host is *absent* if it is offline or stopped. Before it is offline it is *late*, after three
//! intervals without a sample. A *parent* is a host or check that it depends on, according to
//! `depends_on`. A *tick* is the evaluation that happens once a second, without a sample.

use resources_model::contract::{AlertKind, EndReason};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::ConditionRule;

use super::clock::Timing;
use super::{Arrival, Host};
use crate::alerts::engine::fleet::{BACKLOG_READ_MS, Fleet};
use crate::alerts::engine::sample::ReceivedSample;
use crate::defaults::{ASSUMED_INTERVAL_MS, FORGET_AFTER_MS, PARENT_MARGIN_MS, SECOND_MS};

/// A host is late after three intervals, but never before this time.
const LATE_AT_LEAST_MS: u64 = 5_000;

/// How often a host with an active alert is evaluated without a sample: to repeat the alert, and to
/// notice that flapping has ended or that the rules have changed.
const RECHECK_EVERY_MS: u64 = 10_000;

/// Which alerts of a host are suppressed, because a parent may be the cause.
#[derive(Debug, Clone, Copy, Default)]
pub(in super::super) struct Suppressed {
    /// The alerts that the host is offline or stopped.
    pub(in super::super) absence: bool,
    /// The alerts that an event is missing.
    pub(in super::super) events: bool,
}

/// What the samples of a host say about its presence.
#[derive(Debug, Clone, Copy)]
enum Presence {
    /// The host is sending again. The value is since when, if that is known.
    Back(Option<u64>),
    Offline {
        /// Whether a parent may be the cause.
        is_suppressed: bool,
        /// Whether the observer is connected to the broker, so that it could receive samples.
        has_link: bool,
    },
}

impl Host {
    /// Raises the alert `restarted` if `sample` shows that the host or its tracker has restarted.
    /// Returns whether the host has booted.
    pub(super) fn detect_restart(
        &mut self,
        sample: &ReceivedSample<'_>,
        arrival: Arrival,
        fleet: &Fleet,
        context: &mut AlertContext<'_>,
    ) -> bool {
        let analysis = sample.analysis;
        let uptimes = self.uptime_seconds.zip(analysis.uptime_seconds);
        let has_booted = uptimes.is_some_and(|(before, now)| now < before);
        let restarted_ms = match arrival {
            // The uptime can drop although the tracker was not restarted, as a tracker in a
            // container may outlive the system that it watches.
            Arrival::Next => has_booted.then_some(analysis.timestamp_ms),
            // A tracker that was stopped on purpose is expected to start again.
            Arrival::NewRun { since_ms } if has_booted || self.stopped_ms.is_none() => {
                Some(since_ms)
            }
            _ => None,
        };
        // A host that is often switched off is expected to be switched on again.
        let was_off = self.rules.expected_offline && (has_booted || self.is_gone(context.now_ms));
        // The lost samples may have shown a clean stop, or a boot that was reported back then.
        let booted_ms = analysis
            .uptime_seconds
            .map(|it| context.now_ms.saturating_sub(it.saturating_mul(1_000)));
        let may_be_known =
            self.received_ms < fleet.samples_lost_ms && booted_ms < Some(fleet.samples_lost_ms);
        let is_news = !was_off && !may_be_known && !sample.was_evaluated;
        let clear_after_ms = self.rules.restarted.clear_after_ms;
        // In a backlog, the whole time of the alert may have been within quiet hours.
        let was_quiet = || {
            let taken_ms = self.date(analysis.timestamp_ms, true, fleet, context.now_ms);
            !fleet.has_all_samples(context.now_ms)
                && [taken_ms, taken_ms + clear_after_ms].iter().all(|ms| self.rules.is_quiet(*ms))
        };
        if restarted_ms.is_some() && is_news && self.rules.restarted.enabled && !was_quiet() {
            self.restarted_until_ms = context.now_ms.saturating_add(clear_after_ms);
            self.evaluate_restarted(restarted_ms, EndReason::Recovered, context);
        }
        if arrival != Arrival::Next && !has_booted {
            self.problems.mark_services_unconfirmed();
        }
        self.uptime_seconds = analysis.uptime_seconds.or(self.uptime_seconds);
        has_booted
    }

    /// With `since_ms`, raises the alert about a restart at that time. Without it, clears the alert
    /// about an earlier restart once that is old enough. The alert ends for the reason `end`,
    /// unless an alert about the host's absence replaces it.
    pub(super) fn evaluate_restarted(
        &mut self,
        since_ms: Option<u64>,
        end: EndReason,
        context: &mut AlertContext<'_>,
    ) {
        if !self.rules.restarted.enabled {
            self.restarted.end(Subject::default(), EndReason::RuleRemoved, context);
            return;
        }
        let now_ms = context.now_ms;
        let end = if self.has_absence_alert() { EndReason::Replaced } else { end };
        let rule = ConditionRule {
            since_ms,
            end,
            ..ConditionRule::at_once(AlertKind::Restarted, &self.rules)
        };
        // If the observer's clock is set back, `restarted_until_ms` may lie in the future again.
        // That must not raise an alert that has ended, so either the restart must be new or the
        // alert must still be active.
        let is_recent =
            now_ms < self.restarted_until_ms && (since_ms.is_some() || self.restarted.is_met);
        self.restarted.evaluate(is_recent, now_ms, &rule, context);
    }

    /// Whether the alert about a restart must stay: until a sample shows that the host stayed up,
    /// or until an alert about its absence replaces it.
    fn is_restart_undecided(&self, fleet: &Fleet, now_ms: u64) -> bool {
        let gets_alert = (self.has_offline_rule() && (self.is_live() || self.offline.is_met))
            || self.stopped_due_ms(fleet).is_some();
        let is_lost = !gets_alert && self.is_gone(now_ms) && fleet.has_all_samples(now_ms);
        self.rules.restarted.enabled
            && self.restarted.alert.is_raised()
            && !self.has_absence_alert()
            && !is_lost
    }

    /// Ends the offline and stopped alerts, now that a sample has arrived. The offline alert stays
    /// if the sample is from before the host went offline.
    pub(super) fn end_absence(&mut self, timing: Timing, context: &mut AlertContext<'_>) {
        if self.offline.is_idle() && self.stopped.is_empty() {
            return;
        }
        // The alert normally ends at the time of the sample. But the host's clock may be wrong
        // after a boot, so that time is not used if it lies before the alert's last message. That
        // may be a reminder from while the sample was waiting, so `absent_until_ms` is the bound
        // if it is earlier. Without that, as after a restore, the host is only known to have been
        // absent when it was found offline.
        let alerted_ms = self.offline.alert.message_ms().or(self.stopped.message_ms());
        let found_ms = self.offline.is_met.then_some(self.offline.since_ms);
        let earliest_ms = alerted_ms.min(timing.absent_until_ms.or(found_ms).or(alerted_ms));
        let ended_ms = Some(timing.taken_ms).filter(|ms| Some(*ms) >= earliest_ms);
        if timing.is_back && !self.offline.is_idle() {
            let ended_ms = ended_ms.filter(|_| self.offline.is_met);
            self.evaluate_offline(Presence::Back(ended_ms), context);
        }
        let rule =
            ConditionRule { ended_ms, ..ConditionRule::at_once(AlertKind::Stopped, &self.rules) };
        self.stopped.recover(context.now_ms, false, &rule, context);
    }

    fn evaluate_offline(&mut self, presence: Presence, context: &mut AlertContext<'_>) {
        let offline = &self.rules.offline;
        if !self.has_offline_rule() {
            // Measure the offset of the host's clock anew. While the host is offline, the old
            // offset is kept even across a clock jump, to tell whether a sample is from after the
            // outage. That is no longer needed.
            self.delay_ms.take_if(|_| self.offline.is_met);
            self.offline.end(Subject::default(), EndReason::RuleRemoved, context);
            return;
        }
        let rule = ConditionRule {
            clear_hold_ms: offline.clear_hold_ms,
            repeat_ms: offline.repeat_ms,
            since_ms: Some(self.seen_ms()),
            // A tracker's longer interval is no edit of the rule.
            delay_ms: offline.after_ms(self.interval_or(0).min(SECOND_MS)),
            ..ConditionRule::at_once(AlertKind::Silent, &self.rules)
        };
        let (is_met, rule) = match presence {
            Presence::Back(ended_ms) => (false, ConditionRule { ended_ms, ..rule }),
            Presence::Offline { is_suppressed, has_link } => {
                // The delay may have been lengthened since the host went offline.
                let is_early = context.now_ms.saturating_sub(self.seen_ms()) < rule.delay_ms;
                let is_suppressed = is_suppressed || is_early;
                if !is_suppressed && self.stopped.is_open() && !self.rules.is_quiet(context.now_ms)
                {
                    self.stopped.close(Subject::default(), EndReason::Replaced, context);
                }
                let repeat_ms = rule.repeat_ms.filter(|_| has_link);
                (true, ConditionRule { repeat_ms, ..rule.suppressed(is_suppressed) })
            }
        };
        self.offline.evaluate(is_met, context.now_ms, &rule, context);
    }

    /// Whether the rules allow an alert that the host is offline. `expected_offline` forbids it.
    pub(in super::super) fn has_offline_rule(&self) -> bool {
        self.rules.offline.enabled && !self.rules.expected_offline
    }

    /// Whether an alert says that the host is offline or stopped.
    pub(in super::super) const fn has_absence_alert(&self) -> bool {
        self.offline.alert.is_raised() || self.stopped.is_raised()
    }

    /// Whether it has such an alert, and no sample has shown yet that it is back.
    pub(in super::super) const fn is_reported_absent(&self) -> bool {
        self.offline.is_met || self.stopped.is_raised()
    }

    /// When the alert about a stopped tracker is due. After a downtime of the observer it is
    /// postponed until the backlog has been read, as the tracker may have started again in the
    /// meantime.
    fn stopped_due_ms(&self, fleet: &Fleet) -> Option<u64> {
        let (since_ms, rule) = (self.stopped_ms?.get(), &self.rules.stopped);
        // A host that was already offline needs no further hold time.
        let hold_ms = if self.offline.is_met { 0 } else { rule.hold_ms };
        let due_ms = if since_ms < fleet.listening_since_ms {
            fleet.listening_since_ms.saturating_add(hold_ms.max(BACKLOG_READ_MS))
        } else {
            since_ms.saturating_add(hold_ms)
        };
        (rule.enabled && !self.rules.expected_offline && !self.stopped.is_raised())
            .then_some(due_ms.max(self.awaited_until_ms))
    }

    fn evaluate_stopped(
        &mut self,
        suppressed: Suppressed,
        fleet: &Fleet,
        context: &mut AlertContext<'_>,
    ) {
        let (subject, rule, now_ms) = (Subject::default(), &self.rules.stopped, context.now_ms);
        if !rule.enabled || self.rules.expected_offline {
            self.stopped.clear(subject, EndReason::RuleRemoved, context);
            if self.stopped_ms.is_some() {
                self.offline.end(subject, EndReason::RuleRemoved, context);
            }
            return;
        }
        let is_stopped = self.stopped_ms.is_some() || self.stopped.is_raised();
        if !is_stopped || self.rules.is_quiet(now_ms) {
            return;
        }
        if self.stopped_due_ms(fleet).is_some_and(|due_ms| now_ms >= due_ms)
            && fleet.is_listening()
            && !suppressed.absence
        {
            self.offline.end(subject, EndReason::Replaced, context);
        } else if !self.stopped.is_raised() {
            return;
        }
        let rule = ConditionRule {
            repeat_ms: rule.repeat_ms.filter(|_| fleet.link_down_ms.is_none()),
            since_ms: Some(self.seen_ms()),
            delay_ms: rule.hold_ms,
            ..ConditionRule::at_once(AlertKind::Stopped, &self.rules)
        };
        let lasted_ms = self.stopped_ms.map_or(0, |since_ms| now_ms.saturating_sub(since_ms.get()));
        self.stopped.fail(now_ms, lasted_ms, &rule, context);
    }

    /// Whether a rule expects the event `name`, under the host's current or former name.
    pub(in super::super) fn expects_event(&self, name: &str) -> bool {
        self.rules.events.contains_key(name) || self.events.is_inherited(name)
    }

    /// See [`Events::skip_until`](super::Events::skip_until).
    pub(in super::super) fn skip_events_until(&mut self, until_ms: u64) {
        self.events.skip_until(until_ms, &self.rules);
    }

    /// Records that the host sent the event `name` at `sent_ms`.
    pub(in super::super) fn receive_event(
        &mut self,
        name: &str,
        sent_ms: u64,
        fleet: &Fleet,
        context: &mut AlertContext<'_>,
    ) {
        self.events.apply_rules(&self.rules, context);
        self.events.receive(name, sent_ms, &self.rules, context);
        // For a host with parents, no new alert is raised here, as only a tick can tell whether a
        // parent explains another missing event.
        self.evaluate_events(!self.rules.depends_on.is_empty(), fleet, context);
        self.plan_without_delay(fleet, context.now_ms);
    }

    /// Evaluates the events that rules require from the host. Returns whether their set or their
    /// schedules have changed.
    fn evaluate_events(
        &mut self,
        is_suppressed: bool,
        fleet: &Fleet,
        context: &mut AlertContext<'_>,
    ) -> bool {
        if self.is_removed() {
            // Look again later, as the host may be added again.
            self.events_due_ms = context.now_ms + RECHECK_EVERY_MS;
            return false;
        }
        let has_changed = self.events.apply_rules(&self.rules, context);
        let would_have_arrived = fleet.has_all_events(context.now_ms) && !is_suppressed;
        let due_ms = self.events.evaluate(would_have_arrived, &self.rules, context);
        // While the alert is suppressed, `events_due_ms` is not advanced. It stays the time at
        // which the event became overdue, which the next tick compares with the outages of the
        // parents.
        self.events_due_ms = if is_suppressed { due_ms.min(self.events_due_ms) } else { due_ms };
        has_changed
    }

    /// Whether the host has sent nothing for so long that it is forgotten. A host stays while it
    /// has an alert, is about to get one, or is paused or often switched off. A host without a
    /// tracker stays while it must send events, or while it has a list, which may arrive only once
    /// a month.
    pub(in super::super) fn is_forgotten(&mut self, fleet: &Fleet, now_ms: u64) -> bool {
        let quiet_ms = fleet.steady.cap(now_ms).saturating_sub(self.received_ms);
        if quiet_ms < FORGET_AFTER_MS || self.needs_no_tracker() || self.has_script_lists() {
            return false;
        }
        let gets_alert = (self.is_live() && self.has_offline_rule())
            || (self.stopped_due_ms(fleet).is_some() && !self.rules.is_quiet(now_ms));
        let stays = gets_alert || self.rules.expected_offline || self.has_alert();
        self.is_removed() || (fleet.has_all_samples(now_ms) && !stays)
    }

    fn needs_no_tracker(&self) -> bool {
        self.run == 0 && !self.is_removed() && !self.rules.events.is_empty()
    }

    /// Evaluates everything that changes with time alone. Returns whether the state must be stored
    /// even if no alert has followed.
    pub(in super::super) fn tick(
        &mut self,
        suppressed: Suppressed,
        fleet: &Fleet,
        context: &mut AlertContext<'_>,
    ) -> bool {
        let now_ms = context.now_ms;
        let has_changed =
            now_ms >= self.events_due_ms && self.evaluate_events(suppressed.events, fleet, context);
        self.expire_restart(fleet, context);
        if !self.awaits_labels {
            self.end_disabled_alerts(context);
        }
        self.detect_offline(suppressed, fleet, context);
        self.evaluate_stopped(suppressed, fleet, context);
        if fleet.has_all_samples(now_ms) {
            self.problems.tick(&self.rules, context);
            self.evaluate_script_lists(context);
        }
        self.plan(fleet, now_ms);
        if suppressed.absence {
            self.due_ms = now_ms;
        }
        has_changed
    }

    /// Ends the alert `restarted` without a sample, if no sample or other alert will end it.
    fn expire_restart(&mut self, fleet: &Fleet, context: &mut AlertContext<'_>) {
        // After repeated restarts, the alert is *dormant*: it stays open in case the host restarts
        // again. Only a sample shows that the host has stayed up, so a dormant alert is left alone
        // while the host is sending.
        let is_dormant = self.restarted.alert.is_open()
            && !self.restarted.alert.is_raised()
            && !self.is_gone(context.now_ms);
        if !self.restarted.is_idle()
            && !is_dormant
            && !self.is_restart_undecided(fleet, context.now_ms)
        {
            self.evaluate_restarted(None, EndReason::Forgotten, context);
        }
    }

    /// Raises or repeats the offline alert. Only a sample or a changed rule ends it.
    fn detect_offline(
        &mut self,
        suppressed: Suppressed,
        fleet: &Fleet,
        context: &mut AlertContext<'_>,
    ) {
        let is_offline = self.offline.is_met || self.is_offline(fleet, context.now_ms);
        let has_only_history = !self.offline.is_idle() && !self.offline.alert.is_open();
        if is_offline {
            let has_link = fleet.link_down_ms.is_none();
            self.evaluate_offline(
                Presence::Offline { is_suppressed: suppressed.absence, has_link },
                context,
            );
        } else if has_only_history || !self.has_offline_rule() {
            self.evaluate_offline(Presence::Back(None), context);
        }
    }

    /// Computes `due_ms`, the time at which the next tick has something to do.
    pub(in super::super) fn plan(&mut self, fleet: &Fleet, now_ms: u64) {
        let mut due_ms = self.events_due_ms;
        let mut at = |ms: u64| due_ms = due_ms.min(ms);
        if !self.needs_no_tracker() {
            at(self.received_ms.saturating_add(FORGET_AFTER_MS).max(now_ms + RECHECK_EVERY_MS));
        }
        if self.restarted.is_met {
            at(self.restarted_until_ms);
        }
        if let Some(stopped_ms) = self.stopped_due_ms(fleet) {
            at(stopped_ms);
        }
        if self.is_live() && self.has_offline_rule() {
            at(self.quiet_since_ms(fleet).saturating_add(self.offline_after_ms(0)));
        }
        if self.offline.is_active()
            || self.restarted.is_active()
            || self.stopped.is_raised()
            || self.problems.has_last_values()
            || self.has_script_lists()
        {
            at(now_ms.saturating_add(RECHECK_EVERY_MS));
        }
        self.due_ms = due_ms;
    }

    /// Like [`plan`](Self::plan), after an event or a script's sample. Those say nothing about the
    /// tracker, so frequent ones must not keep postponing the next tick.
    pub(in super::super) fn plan_without_delay(&mut self, fleet: &Fleet, now_ms: u64) {
        let planned_ms = self.due_ms;
        self.plan(fleet, now_ms);
        self.due_ms = self.due_ms.min(planned_ms);
    }

    /// How long the host may send nothing before it is offline. `assumed_interval_ms` is used if
    /// its samples state no interval.
    pub(in super::super) fn offline_after_ms(&self, assumed_interval_ms: u64) -> u64 {
        let after_ms = self.rules.offline.after_ms(self.interval_or(assumed_interval_ms));
        after_ms.saturating_add(self.wait_ms())
    }

    /// Whether the host has sent nothing for so long that the sender of its newest sample must be
    /// gone.
    pub(super) fn is_gone(&self, now_ms: u64) -> bool {
        let quiet_ms = now_ms.saturating_sub(self.received_ms);
        quiet_ms >= self.offline_after_ms(ASSUMED_INTERVAL_MS)
    }

    /// Whether the host should be sending: it has stated an interval, and is not absent.
    pub(in super::super) const fn is_live(&self) -> bool {
        self.interval_ms.is_some() && self.stopped_ms.is_none() && !self.offline.is_met
    }

    /// Since when the host has sent nothing, not counting the time in which nothing could be
    /// received.
    fn quiet_since_ms(&self, fleet: &Fleet) -> u64 {
        self.received_ms.max(fleet.listening_since_ms)
    }

    pub(super) fn late_after_ms(&self) -> u64 {
        let late_ms = self.interval_or(0).saturating_mul(3).max(LATE_AT_LEAST_MS);
        let offline_ms = self.rules.offline.after_ms(self.interval_or(0));
        late_ms.min(offline_ms / 2).saturating_add(self.wait_ms())
    }

    /// Whether its next sample should have arrived by now.
    pub(in super::super) fn is_late(&self, fleet: &Fleet, now_ms: u64) -> bool {
        now_ms.saturating_sub(self.quiet_since_ms(fleet)) >= self.late_after_ms()
    }

    /// Records a sample that seems old, of a run that sends once in `period_ms`. If the host has
    /// booted with an earlier clock, that run is accepted with its first sample after the host
    /// [is gone](Self::is_gone). An alert about its absence must wait for that sample.
    pub(super) fn await_next_sample(&mut self, period_ms: u64, now_ms: u64) {
        let wait_ms = period_ms.saturating_mul(2).max(LATE_AT_LEAST_MS);
        self.awaited_until_ms = now_ms.saturating_add(wait_ms.min(self.offline_after_ms(0)));
    }

    /// Whether the host has sent nothing for as long as its rule allows.
    pub(in super::super) fn is_overdue(&self, fleet: &Fleet, now_ms: u64) -> bool {
        now_ms.saturating_sub(self.quiet_since_ms(fleet)) >= self.offline_after_ms(0)
            && now_ms >= self.awaited_until_ms
    }

    /// Whether the host is offline, and neither the broker nor the analyzer can be the cause. They
    /// are ruled out if other hosts have delivered samples that were taken long enough after this
    /// host's last sample, or if this is the only host and the broker works.
    fn is_offline(&self, fleet: &Fleet, now_ms: u64) -> bool {
        let is_only_cause = fleet.live <= 1 && !fleet.is_broker_failing;
        let known_until_ms = if is_only_cause { now_ms } else { fleet.known_until_ms };
        fleet.is_listening() && self.is_live() && self.is_overdue(fleet, known_until_ms)
    }

    /// Whether the host has a tracker, so that it can be offline or stopped at all.
    pub(in super::super) const fn has_tracker(&self) -> bool {
        self.run != 0 || self.has_absence_alert()
    }

    /// Since when the host has been offline or stopped, with or without an alert.
    pub(in super::super) fn absent_since_ms(&self) -> Option<u64> {
        let stopped_ms = self.stopped_ms.map(std::num::NonZeroU64::get);
        self.offline.is_met.then_some(self.offline.since_ms).or(stopped_ms)
    }

    /// If the host is late or absent and has no alert for that yet: the latest time at which it may
    /// have failed, which is when its next sample was due.
    pub(in super::super) fn failed_ms(&self, fleet: &Fleet, now_ms: u64) -> Option<u64> {
        let period_ms = self.interval_or(0).saturating_add(self.wait_ms());
        let is_away = self.absent_since_ms().is_some() || self.is_late(fleet, now_ms);
        (is_away && !self.has_absence_alert())
            .then(|| self.quiet_since_ms(fleet).saturating_add(period_ms))
    }

    /// Whether the host took a sample after `time_ms`, by the observer's clock, and has not
    /// stopped.
    pub(in super::super) fn is_seen_after(&self, time_ms: u64) -> bool {
        let taken_ms = self.timestamp_ms.saturating_add_signed(self.delay_ms.unwrap_or_default());
        taken_ms > time_ms && self.stopped_ms.is_none()
    }

    /// The time from a failure of the host to its offline or stopped alert, with a margin, or 0 if
    /// it raises no such alert.
    pub(in super::super) fn absence_alert_within_ms(&self) -> u64 {
        let is_stopped = self.stopped_ms.is_some();
        let after_ms = match &self.rules.stopped {
            stopped if is_stopped && stopped.enabled && !self.rules.expected_offline => {
                stopped.hold_ms
            }
            _ if !is_stopped && self.has_offline_rule() => {
                self.offline_after_ms(ASSUMED_INTERVAL_MS)
            }
            _ => return 0,
        };
        after_ms.saturating_add(PARENT_MARGIN_MS)
    }

    /// By how much the host's next list of containers, checks or the like may arrive later than the
    /// list's period says.
    pub(in super::super) fn list_slack_ms(&self) -> u64 {
        self.longest_pause_ms().saturating_add(self.wait_ms())
    }
}
