//! The alert engine decides which alerts follow from samples, events and the time. It reads no
//! clock and does no I/O, so the same input always gives the same alerts.
//!
//! [`Engine`] passes each input to its parts, together with a [`Step`], which has the rules, the
//! current time and the alerts that have followed so far:
//!
//! - `hosts` is the table of hosts, and `host` evaluates everything about one of them.
//! - `checks` collects the results of all locations, and `check_alerts` raises their alerts.
//! - `jobs` tracks the runs of jobs.
//! - `maintenance` knows until when checks and jobs are under maintenance.
//! - `dependencies` suppresses alerts while a parent is down.
//! - `new_hours` queues the hourly work of the rule `unusual`.
//! - `pipeline` raises a single alert when no samples arrive from any host. Its state is in
//!   `fleet`, with everything else that concerns all hosts together.
//!
//! Two kinds of clock occur. Hold times of metrics run on the host's clock, which is the time in
//! its samples. Everything else runs on the observer's clock, `now_ms`. Either may jump.
//!
//! A *list* is the part of a sample in which one collector reports its things, such as all
//! containers or the results of all checks.
//!
//! To *adopt* an alert is to take it over from the broker's stream of alerts, after the engine's
//! stored state was lost. `outdated` does the same for a state that is merely older than the
//! stream, such as a backup.

mod agreed_time;
mod check_alerts;
mod checks;
mod dependencies;
mod fleet;
mod host;
mod hosts;
mod jobs;
mod maintenance;
mod name_list;
mod new_hours;
mod old_samples;
mod outdated;
mod pipeline;
mod sample;
mod step;
mod unreadable;

use std::ops::Range;

use resources_model::alert_subject::{AlertOwner, AlertSubject};
use resources_model::contract::{
    Alert, AlertKind, AlertMessage, Analysis, AnalysisMessage, EndReason, HostName, Labels, List,
    PendingAlert, Removal, is_in_seconds,
};
use resources_model::jobs::{PingMessage, TokenDigest};
use resources_model::uptime::UptimeDigest;
use resources_model::zone::Zone;
use resources_rules::Rules;
use resources_rules::alert_slot::RaisedAlert;

use self::check_alerts::CheckAlerts;
use self::checks::Checks;
use self::dependencies::Dependencies;
use self::fleet::Fleet;
use self::host::{Host, Suppressed};
pub(super) use self::host::{Learned, NewHour};
pub(super) use self::hosts::Reported;
use self::hosts::{Hosts, Removed, Source};
use self::jobs::Jobs;
use self::new_hours::NewHours;
pub(super) use self::outdated::LaterMessages;
use self::sample::ReceivedSample;
use self::step::{HUB_HOST, Step};
use crate::defaults::MAX_PENDING;
use crate::engine_event::SummaryInput;

/// Evaluates the alert rules for every host.
///
/// Samples may arrive twice or late: a sample is only evaluated if it is newer than all earlier
/// ones of its host. For one host, resource and kind, raised and cleared alerts strictly alternate.
/// The open alerts of a renamed host are cleared under its new name.
#[derive(Debug)]
pub struct Engine {
    rules: Rules,
    fleet: Fleet,
    hosts: Hosts,
    checks: Checks,
    pub(super) jobs: Jobs,
    dependencies: Dependencies,
    pub(super) hours: NewHours,
}

impl Engine {
    /// An engine that has received nothing yet.
    #[must_use]
    pub fn new(rules: Rules) -> Self {
        let (mut checks, mut jobs) = (Checks::default(), Jobs::default());
        checks.set_rules(&rules);
        jobs.set_rules(&rules);
        Self {
            fleet: Fleet::default(),
            hosts: Hosts::new(&rules),
            checks,
            jobs,
            dependencies: Dependencies::new(&rules),
            hours: NewHours::default(),
            rules,
        }
    }

    /// Evaluates an analysis received at `now_ms` (milliseconds since the Unix epoch), and appends
    /// the resulting alerts to `alerts`.
    pub fn observe(&mut self, analysis: &Analysis, now_ms: u64, alerts: &mut Vec<Alert>) {
        self.observe_with_lists(analysis, &[], now_ms, alerts);
    }

    /// Like [`observe`](Self::observe), with the lists of the analysis from [`List::all_of_body`].
    pub fn observe_with_lists(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        now_ms: u64,
        alerts: &mut Vec<Alert>,
    ) {
        without_reasons(alerts, |messages| {
            self.evaluate_sample(&ReceivedSample::alone(analysis, lists), now_ms, messages);
        });
    }

    /// Like [`observe`](Self::observe), for all samples of a message, with their lists.
    pub fn observe_message(
        &mut self,
        message: AnalysisMessage,
        now_ms: u64,
        alerts: &mut Vec<Alert>,
    ) {
        without_reasons(alerts, |messages| self.evaluate_message(message, now_ms, messages));
    }

    /// Evaluates everything that changes with time alone. Call it about once a second.
    pub fn tick(&mut self, now_ms: u64, alerts: &mut Vec<Alert>) {
        without_reasons(alerts, |messages| self.evaluate_time(now_ms, messages));
    }

    /// Forgets a removed host and clears its alerts. The alerts of a renamed host continue under
    /// its new name. If the host has sent a sample since the time of the removal, it was added
    /// again, and nothing changes.
    pub fn remove(&mut self, removal: &Removal, now_ms: u64, alerts: &mut Vec<Alert>) {
        without_reasons(alerts, |messages| {
            self.evaluate_removal(removal, now_ms, messages);
        });
    }

    /// Records whether the connection to the broker is up.
    pub fn link(&mut self, is_up: bool, now_ms: u64) {
        if !is_up {
            self.fleet.link_down_ms.get_or_insert(now_ms);
        } else if self.fleet.link_down_ms.take().is_some() {
            self.fleet.listening_since_ms = now_ms;
        }
    }

    /// The number of hosts that are evaluated.
    #[must_use]
    pub fn host_count(&self) -> usize {
        self.hosts.values().filter(|host| !host.is_removed()).count()
    }

    /// How many analyses were dropped since the last call, because there were too many hosts.
    pub fn take_dropped(&mut self) -> u64 {
        self.hosts.take_dropped()
    }

    /// The former name of [`take_dropped`](Self::take_dropped).
    #[doc(hidden)]
    #[deprecated(note = "use `take_dropped`")]
    pub fn take_left_out(&mut self) -> u64 {
        self.take_dropped()
    }

    // Inputs. The public methods above return plain `Alert`s. These return whole `AlertMessage`s,
    // including the updates that notify nobody.

    /// Evaluates all samples of a message, oldest first.
    pub(super) fn evaluate_message(
        &mut self,
        message: AnalysisMessage,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let (earlier, newest_ms) = (message.earlier.len(), message.newest.analysis.timestamp_ms);
        for (index, mut sample) in message.into_samples().enumerate() {
            let mut sample = ReceivedSample::from_message(&mut sample, index < earlier, newest_ms);
            sample.was_evaluated = self.fleet.was_evaluated(sample.analysis)
                || self.may_precede_takeover(sample.analysis, now_ms)
                || self.may_precede_adopted_absence(sample.analysis, now_ms);
            self.evaluate_sample(&sample, now_ms, alerts);
        }
    }

    fn evaluate_sample(
        &mut self,
        sample: &ReceivedSample<'_>,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let Self { rules, fleet, hosts, checks, dependencies, hours, .. } = self;
        let step = &mut Step { rules, fleet, now_ms, alerts };
        let name = &sample.analysis.host;
        for dropped in hours.take_excess() {
            if let Some(host) = hosts.by_name.get_mut(&dropped.host) {
                host.stop_waiting(&dropped.metric);
            }
        }

        let Some(source) = hosts.evaluate_sample(sample, &mut hours.waiting, step) else { return };
        if matches!(source, Source::Tracker { has_new_labels: true }) {
            dependencies.relabel(name, &sample.analysis.labels);
        }
        pipeline::record_sample(source, sample.was_evaluated, step);
        if source == Source::OtherRun || sample.was_evaluated {
            return;
        }
        checks.record_sample(sample, hosts, step);
        // A message may batch several samples, and a check that fails in an earlier one may pass in
        // the last. So checks are only evaluated after the last sample.
        if !sample.is_earlier && std::mem::take(&mut checks.has_unevaluated_list) {
            let first_alert = step.alerts.len();
            CheckAlerts { checks, hosts, dependencies }.evaluate(Some(name), step);
            dependencies.add_dependents_to_notes(hosts, checks, first_alert, step);
        }
    }

    /// See [`tick`](Self::tick).
    pub(super) fn evaluate_time(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        self.advance_clock(now_ms);
        let Self { rules, fleet, hosts, checks, jobs, dependencies, .. } = self;
        let step = &mut Step { rules, fleet, now_ms, alerts };

        pipeline::evaluate(hosts, step);
        step.fleet.agreed_delay_ms = agreed_time::agreed_delay_ms(hosts, step.fleet, now_ms);
        hosts.forget_former_names(step);
        dependencies.update_outages(hosts, checks, step);
        let first_alert = step.alerts.len();
        tick_hosts(hosts, checks, dependencies, step);
        CheckAlerts { checks, hosts, dependencies }.evaluate(None, step);
        dependencies.add_dependents_to_notes(hosts, checks, first_alert, step);
        jobs.evaluate(step);
    }

    /// Moves the engine's time to `now_ms`. A clock that was set back and a downtime of the
    /// observer must not count towards any hold time.
    fn advance_clock(&mut self, now_ms: u64) {
        if now_ms < self.fleet.ticked_ms {
            let by_ms = self.fleet.ticked_ms - now_ms;
            self.fleet.handle_clock_set_back(now_ms);
            self.checks.handle_clock_set_back(by_ms, now_ms);
            self.hosts.update_all(|host| host.handle_clock_set_back(by_ms, now_ms));
        }
        if let Some(downtime_ms) = self.fleet.absence_ms(now_ms) {
            self.hosts.update_all(|host| host.resume(downtime_ms, now_ms));
            self.checks.resume(downtime_ms, now_ms);
            self.jobs.skip_downtime(downtime_ms);
        }
        self.fleet.tick(now_ms);
    }

    /// See [`remove`](Self::remove). Returns whether the host was removed or renamed.
    pub(super) fn evaluate_removal(
        &mut self,
        removal: &Removal,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) -> bool {
        let step = &mut Step { rules: &self.rules, fleet: &mut self.fleet, now_ms, alerts };
        let name = &removal.host;
        let Some(removed) = self.hosts.remove(removal, step) else { return false };
        self.dependencies.relabel(name, &Labels::default());
        match removed {
            Removed::Forgotten => {
                self.hours.remove_host(name);
                self.checks.remove_location(EndReason::HostRemoved, &mut step.context(name));
            }
            Removed::Renamed { successor } => {
                self.checks.rename_location(name, &mut step.context(successor));
                let labels = self.hosts.get(successor).map(Host::labels).unwrap_or_default();
                self.dependencies.relabel(successor, &labels);
                self.hours.rename_host(name, successor);
            }
        }
        true
    }

    /// Records that `host` sent the event `name` at `sent_ms`. `now_ms` is when it was received.
    /// Returns whether a rule waits for this event from this host.
    pub(super) fn receive_event(
        &mut self,
        host: &HostName,
        name: &str,
        sent_ms: u64,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) -> bool {
        let step = &mut Step { rules: &self.rules, fleet: &mut self.fleet, now_ms, alerts };
        self.hosts.receive_event(host, name, sent_ms, step)
    }

    /// See [`Jobs::receive_ping`].
    pub(super) fn receive_ping(
        &mut self,
        message: PingMessage,
        is_redelivered: bool,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let step = &mut Step { rules: &self.rules, fleet: &mut self.fleet, now_ms, alerts };
        if let Some(forecasts) = &message.forecasts {
            self.hosts.evaluate_forecasts(forecasts, step);
        }
        self.jobs.receive_ping(message, is_redelivered, step);
    }

    /// Applies new rules. Running hold times and open alerts continue. The alert of a rule that is
    /// gone is cleared when its host is evaluated next.
    pub(super) fn set_rules(&mut self, rules: Rules) {
        self.hosts.set_rules(&rules, &self.fleet);
        self.checks.set_rules(&rules);
        self.jobs.set_rules(&rules);
        self.dependencies = Dependencies::new(&rules);
        self.rules = rules;
    }

    /// See [`Jobs::reload`].
    pub(super) fn reload_jobs(
        &mut self,
        token_of: impl Fn(&str) -> Option<TokenDigest>,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let step = &mut Step { rules: &self.rules, fleet: &mut self.fleet, now_ms, alerts };
        self.jobs.reload(token_of, step);
    }

    /// Records whether the broker connection that receives events is up.
    pub(super) fn set_events_link(&mut self, is_up: bool, now_ms: u64) {
        self.fleet.events_up_ms = self.fleet.events_up_ms.or(Some(now_ms)).filter(|_| is_up);
    }

    /// Records whether the broker refuses messages, as under a disk or memory alarm.
    pub(super) fn set_broker_failing(&mut self, is_failing: bool, now_ms: u64) {
        pipeline::set_broker_failing(is_failing, &self.hosts, &mut self.fleet, now_ms);
    }

    /// Records a reading of the system clock. Once this is called, a jump of that clock no longer
    /// makes the engine forget hosts as old.
    pub(super) fn record_system_time(&mut self, now_ms: u64) {
        self.fleet.steady.advance(now_ms);
    }

    /// Records that this new state follows an observer that last ran at `predecessor_ms`. Samples up
    /// to `adopted_ms` then only show which hosts exist.
    pub(super) const fn take_over(&mut self, predecessor_ms: u64, adopted_ms: u64) {
        (self.fleet.predecessor_ms, self.fleet.adopted_ms) = (Some(predecessor_ms), adopted_ms);
    }

    /// Takes over `alert` from an earlier engine whose state is lost, to clear it when its problem
    /// is over. An alert that another program has published is ignored.
    pub(super) fn adopt(&mut self, alert: &AlertMessage, now_ms: u64) {
        let Some(raised) = RaisedAlert::read(alert, now_ms) else { return };
        let raised = raised.with_progress(alert.progress(), now_ms);
        if AlertSubject::of(alert) == AlertSubject::HubPings {
            self.fleet.has_web_server = true;
            return self.fleet.pings.adopt(raised);
        }
        let Some(raised) = self.jobs.adopt(alert, raised) else { return };
        let is_about_hub = alert.host == *HUB_HOST;
        if is_about_hub && alert.kind != AlertKind::Pipeline {
            return;
        }
        if is_about_hub {
            self.fleet.pipeline.adopt(raised);
            self.fleet.is_pipeline_published = true;
        } else if AlertOwner::of(alert.host.as_str()) == AlertOwner::Checks {
            self.checks.adopt(alert, raised, &self.rules, now_ms);
        } else if let Some(host) = self.hosts.update(&alert.host, &self.rules) {
            if alert.resource.as_deref() == Some(AlertMessage::CUT_OFF) {
                host.restart_wait(now_ms);
                self.checks.adopt(alert, raised, &self.rules, now_ms);
            } else {
                host.adopt(alert, raised, now_ms);
            }
            host.awaits_labels = self.rules.depend_on_labels();
        }
    }

    // Queries

    /// Adds the host's labels and display name to `alert`. If the alert has ended because its host
    /// was paused or marked as often switched off, also says that. The alert of a check already has
    /// the check's display name and group.
    pub(super) fn annotate(&self, alert: &mut AlertMessage) {
        let host = self.hosts.get(&alert.host);
        if AlertOwner::of(alert.host.as_str()) == AlertOwner::Host {
            alert.labels = host.map(Host::labels).filter(|it| !it.is_empty()).map(Box::new);
            alert.display_name = self.rules.display_name(&alert.host).cloned();
        }
        let Some(host) = host.filter(|_| alert.reason == Some(EndReason::RuleRemoved)) else {
            return;
        };
        if host.rules.paused {
            alert.progress.get_or_insert_default().paused = true;
        } else if host.rules.expected_offline && alert.kind.slot() == AlertKind::Silent {
            alert.progress.get_or_insert_default().expected_offline = true;
        }
    }

    /// See [`pipeline::suspects_broker`].
    pub(super) fn suspects_broker(&self, now_ms: u64) -> bool {
        pipeline::suspects_broker(&self.hosts, &self.fleet, now_ms)
    }

    pub(super) const fn has_pipeline_alert(&self) -> bool {
        self.fleet.pipeline.is_raised()
    }

    /// How long the observer was down, if a downtime ends at `now_ms`.
    pub(super) fn absence_ms(&self, now_ms: u64) -> Option<u64> {
        self.fleet.absence_ms(now_ms)
    }

    /// The current time by a clock that ignores jumps of the system clock. It decides what is old
    /// enough to delete.
    pub(super) fn steady_ms(&self) -> u64 {
        self.fleet.steady.cap(u64::MAX)
    }

    /// See [`Fleet::predecessor_ms`].
    pub(super) const fn predecessor_ms(&self) -> Option<u64> {
        self.fleet.predecessor_ms
    }

    /// How far back the engine knows alerts. It does not know an alert whose last message is older
    /// than this time, and so never clears it.
    pub(super) const fn known_since_ms(&self) -> u64 {
        // The stored value is the timestamp of an old alert, whose sender may wrongly have used
        // seconds. The value is published in heartbeats, and their readers would reject such a
        // time, so 0 is returned instead.
        if is_in_seconds(self.fleet.known_since_ms) { 0 } else { self.fleet.known_since_ms }
    }

    /// When the newest sample of any host was taken.
    pub(super) const fn known_until_ms(&self) -> u64 {
        self.fleet.known_until_ms
    }

    pub(super) const fn set_known_since_ms(&mut self, since_ms: u64) {
        self.fleet.known_since_ms = since_ms;
    }

    /// The next [`MAX_PENDING`] alerts about usage whose hold time is running.
    pub(super) fn pending(&self) -> Vec<PendingAlert> {
        let mut pending = Vec::new();
        for (name, host) in self.hosts.iter() {
            for (resource, due_ms) in host.pending() {
                pending.push(PendingAlert {
                    due_ms,
                    host: name.clone(),
                    resource: resource.into(),
                });
            }
        }
        pending.sort_unstable();
        pending.truncate(MAX_PENDING);
        pending
    }

    /// The data for a summary notification.
    pub(super) fn summary_input(&self, uptime: Vec<UptimeDigest>) -> SummaryInput {
        let watched = self.hosts.values().filter(|it| it.has_tracker() && it.has_offline_rule());
        let certificates = (self.checks.all())
            .filter_map(|(name, check)| Some((check.title(name).into(), check.days_to_renew()?)));
        let unwatched =
            self.hosts.iter().filter(|(_, it)| !(it.has_tracker() && it.has_offline_rule()));
        SummaryInput {
            uptime,
            unwatched: unwatched.map(|(name, _)| name.clone()).collect(),
            hosts: watched.count(),
            checks: self.checks.all().filter(|(_, check)| check.rule.enabled).count(),
            rules: self.rules.clone(),
            certificates: certificates.collect(),
        }
    }

    /// See [`Hosts::take_unreported`].
    pub(super) fn take_unreported(&mut self, max: usize) -> Vec<Reported> {
        self.hosts.take_unreported(max)
    }

    /// See [`Dependencies::take_warnings`].
    pub(super) fn take_warnings(&mut self, now_ms: u64) -> Vec<String> {
        let alerts = &mut Vec::new();
        let step = &Step { rules: &self.rules, fleet: &mut self.fleet, now_ms, alerts };
        self.dependencies.take_warnings(&self.hosts, &self.checks, step)
    }

    /// Whether a location or a check was ignored since the last call, because there were too many.
    pub(super) fn take_capacity_warning(&mut self) -> bool {
        std::mem::take(&mut self.checks.is_over_capacity)
    }

    // Stored state, which `checkpoint` and `hours` write and read

    pub(super) const fn stored_fleet(&self) -> &Fleet {
        &self.fleet
    }

    /// See [`Hosts::to_store`].
    pub(super) fn stored_hosts(&self) -> impl Iterator<Item = (&HostName, Option<&Host>)> {
        self.hosts.to_store()
    }

    /// The state of checks, if it changed since [`stored`](Self::stored) was called.
    pub(super) fn stored_checks(&self) -> Option<&Checks> {
        Some(&self.checks).filter(|checks| checks.changed)
    }

    /// Marks all changes as stored.
    pub(super) fn stored(&mut self) {
        self.hosts.stored();
        self.jobs.stored();
        self.checks.changed = false;
        self.hours.stored();
    }

    pub(super) fn restore_fleet(&mut self, fleet: Fleet) {
        self.fleet = fleet;
        // The stored state of the broker connection belonged to an earlier process.
        self.fleet.link_down_ms = None;
    }

    pub(super) fn restore_host(&mut self, name: HostName, host: Box<Host>) {
        self.hosts.restore(name.clone(), host, &self.rules, &self.fleet);
        let waiting = self.hosts.get(&name).into_iter().flat_map(|host| host.new_hours(&name));
        self.hours.waiting.extend(waiting);
    }

    pub(super) fn restore_checks(&mut self, checks: Checks) {
        self.checks = checks;
        self.checks.set_rules(&self.rules);
    }

    /// See [`Fleet::last_stored_ms`].
    pub(super) fn stored_ms(&self) -> u64 {
        self.fleet.last_stored_ms()
    }

    /// See [`Fleet::set_stored_ms`].
    pub(super) fn set_stored_ms(&mut self, stored_ms: u64) {
        self.fleet.set_stored_ms(stored_ms);
    }

    /// See [`Fleet::is_standalone`].
    pub(super) const fn is_standalone(&self) -> bool {
        self.fleet.is_standalone
    }

    pub(super) const fn set_standalone(&mut self, is_standalone: bool) {
        self.fleet.is_standalone = is_standalone;
    }

    /// See [`Fleet::unconnected`].
    pub(super) fn unconnected(&self) -> &[Range<u64>] {
        &self.fleet.unconnected
    }

    /// See [`Fleet::add_unconnected`].
    pub(super) fn add_unconnected(&mut self, started_ms: u64, now_ms: u64) {
        self.fleet.add_unconnected(started_ms, now_ms);
    }

    /// See [`NewHours::select_due`].
    pub(super) fn select_due_hours(&mut self, is_urgent: bool) {
        self.hours.select_due(self.fleet.ticked_ms, self.host_count(), is_urgent);
    }

    /// The hub's time zone.
    pub(super) fn zone(&self) -> Zone {
        self.rules.zone()
    }

    /// Sets what the past says about each of the [due hours](NewHours::due), in their order.
    pub(super) fn set_learned(&mut self, learned: Vec<Learned>) {
        for (new_hour, learned) in self.hours.due().iter().zip(learned) {
            if let Some(host) = self.hosts.by_name.get_mut(&new_hour.host) {
                host.set_learned(new_hour, learned);
            }
        }
    }
}

/// Evaluates the time-based rules of each host that is due.
fn tick_hosts(
    hosts: &mut Hosts,
    checks: &Checks,
    dependencies: &Dependencies,
    step: &mut Step<'_>,
) {
    let first_alert = step.alerts.len();
    for (name, has_parents) in hosts.due(step.now_ms) {
        let suppressed = if has_parents {
            dependencies.graph(hosts, checks, step).suppressed_alerts(&name)
        } else {
            Suppressed::default()
        };
        hosts.tick(name, suppressed, step);
    }
    // Sort the alerts, as the hosts come from a hash table, and the same input must give the same
    // output.
    step.alerts[first_alert..].sort_by(|one, other| one.host.cmp(&other.host));
}

/// Runs `evaluate`, and appends its messages to `alerts` in the form of the public interface:
/// only those that notify, and without reasons and notes.
fn without_reasons(alerts: &mut Vec<Alert>, evaluate: impl FnOnce(&mut Vec<AlertMessage>)) {
    let mut messages = Vec::new();
    evaluate(&mut messages);
    alerts.extend(messages.into_iter().filter(AlertMessage::notifies).map(|message| message.alert));
}

#[cfg(test)]
mod tests;
