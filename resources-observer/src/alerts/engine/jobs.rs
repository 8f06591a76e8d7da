//! Tracks all jobs, raises their alerts, and reports their status to the dashboard.
//!
//! Jobs ping the web server, which publishes each ping. It also publishes regular *heartbeats*,
//! which show that no ping has arrived in the meantime. `job` decides when one job is late or down.

mod job;

use std::collections::{BTreeMap, BTreeSet};

use resources_model::alert_subject::AlertSubject;
use resources_model::checks::Verdict;
use resources_model::contract::{
    AlertEdit, AlertItem, AlertKind, AlertMessage, EndReason, Labels, Level,
};
use resources_model::jobs::{
    HEARTBEAT_MS, JobRun, JobUpdate, JobsMessage, PREFIX, PingMessage, RunOutcome, Signal,
    TokenDigest,
};
use resources_rules::alert_slot::{AlertContext, ConditionRule, RaisedAlert, Subject};
use resources_rules::{HostRules, JobRule, Rules};

pub(in crate::alerts) use self::job::Job;
pub(super) use self::job::LaterJob;
use super::checks::labels_of;
use super::step::{CHECKS_HOST, HUB_HOST, Step};
use crate::defaults::{FORGET_AFTER_MS, JOB_CLOCK_ERROR_MS, WEB_HEARTBEAT_TIMEOUT_MS};

/// The state of all jobs.
#[derive(Debug, Default)]
pub(in crate::alerts) struct Jobs {
    all: BTreeMap<Box<str>, Job>,
    /// The jobs that changed since they were stored.
    changed: BTreeSet<Box<str>>,
    /// Status messages for the dashboard, which wait to be stored with those changes. They are then
    /// published like alerts.
    pub(in crate::alerts) reports: Vec<JobsMessage>,
    /// When a web server last sent a ping or a heartbeat. This follows the current time on a hub
    /// that needs no web server and has none.
    heard_ms: u64,
    /// Whether the web server's last message was already old when it arrived.
    has_backlog: bool,
    /// The rules for quiet hours and flapping. They are those of `resources.checks`, the reserved
    /// host name under which checks and jobs raise their alerts.
    host_rules: HostRules,
}

impl Jobs {
    /// Looks up the quiet hours and flapping rule again. See also [`reload`](Self::reload).
    pub(super) fn set_rules(&mut self, rules: &Rules) {
        self.host_rules = rules.for_host(&CHECKS_HOST, &Labels::default());
    }

    /// Adds, changes and removes jobs to match the rules, and reports them all. `token_of` returns
    /// `None` for a token that cannot be read.
    pub(super) fn reload(
        &mut self,
        token_of: impl Fn(&str) -> Option<TokenDigest>,
        step: &mut Step<'_>,
    ) {
        let (rules, now_ms) = (step.rules.jobs(), step.now_ms);
        let context = &mut step.context(&CHECKS_HOST);
        for (name, mut job) in self.all.extract_if(.., |name, _| !rules.contains_key(name)) {
            let (resource, item) = (resource(&name), unconfirmed_item(&job));
            let subject = Subject { item: item.as_ref(), ..Subject::of(&resource) };
            job.alert.clear_by_edit(subject, AlertEdit::Removal, context);
            self.changed.insert(name);
        }
        for (name, rule) in rules {
            let (job, first) = (self.all.entry(name.clone()).or_default(), context.alerts.len());
            let (resource, item) = (resource(name), unconfirmed_item(job));
            let subject = Subject { item: item.as_ref(), ..Subject::of(&resource) };
            if job.group != rule.group {
                job.group.clone_from(&rule.group);
                // Routes may select by the group, so the notifier must learn the new one.
                job.alert.request_update();
            }
            let is_in_time = job.apply_rule(rule, token_of(name), now_ms);
            if job.is_paused() {
                job.alert.clear(subject, EndReason::RuleRemoved, context);
            } else if is_in_time {
                job.alert.clear_by_edit(subject, AlertEdit::Schedule, context);
            }
            for end in context.alerts[first..].iter_mut().filter(|_| !rule.runs.enabled) {
                end.progress.get_or_insert_default().paused = true;
            }
            add_names(&mut context.alerts[first..], rule);
            self.report(name, rule, Vec::new(), now_ms);
        }
        let names = JobUpdate::Names(rules.keys().cloned().collect());
        self.reports.push(JobsMessage::new(names, now_ms));
    }

    /// Processes a ping, or a heartbeat of the web server. Either shows that all pings up to its
    /// time are known, so every job is examined for runs that have become overdue by then.
    pub(super) fn receive_ping(
        &mut self,
        message: PingMessage,
        is_redelivered: bool,
        step: &mut Step<'_>,
    ) {
        let PingMessage { at_ms, receiving_since_ms, mut ping, maintenance, .. } = message;
        let (rules, now_ms) = (step.rules.jobs(), step.now_ms);
        let (fleet, context) = &mut step.fleet_and_context(&HUB_HOST);
        fleet.pings.clear(Subject::of(AlertMessage::HUB_PINGS), EndReason::Recovered, context);
        fleet.has_web_server = true;
        let changes = fleet.maintenance.record(maintenance, at_ms);
        if !changes.is_empty() {
            self.reports.push(JobsMessage::new(JobUpdate::Maintenance(changes), now_ms));
        }
        (self.heard_ms, self.has_backlog) = (now_ms, at_ms + JOB_CLOCK_ERROR_MS < now_ms);
        for (name, rule) in rules {
            let Some(job) = self.all.get_mut(name) else { continue };
            let mut runs = Vec::new();
            // No run becomes overdue during maintenance.
            let ends_ms = step.fleet.maintenance.end_ms(&[PREFIX, name].concat());
            let mut has_changed = false;
            if at_ms >= ends_ms {
                has_changed |= job.wait_after_maintenance(ends_ms, &rule.runs, &mut runs);
                has_changed |= job.pass_time(at_ms, receiving_since_ms, rule, &mut runs);
            }
            if let Some(ping) = ping.take_if(|ping| ping.job == *name)
                && !job.knows_ping(at_ms, is_redelivered)
            {
                let is_end = matches!(ping.signal, Signal::Success | Signal::Failure(_));
                job.receive(ping, at_ms, &rule.runs, &mut runs);
                has_changed = true;
                // Update the alert now instead of at the next tick. In a backlog, a failure may be
                // followed at once by a success, and the tick would see only the success.
                if is_end {
                    update_alert(
                        job,
                        (name, rule),
                        &self.host_rules,
                        &mut step.context(&CHECKS_HOST),
                    );
                }
            }
            if has_changed {
                self.report(name, rule, runs, now_ms);
            }
        }
    }

    /// Raises, repeats and clears the alerts of jobs. It waits while pings are queued, as one of
    /// them may show that a late job has run.
    pub(super) fn evaluate(&mut self, step: &mut Step<'_>) {
        self.evaluate_web_server(step);
        let (rules, now_ms) = (step.rules.jobs(), step.now_ms);
        // Messages with old timestamps mean either a backlog, or a web server whose clock is
        // behind. A backlog arrives without pauses. So a backlog is only assumed if the last
        // message came less than half a heartbeat interval ago.
        let is_reading = self.has_backlog && now_ms < self.heard_ms + HEARTBEAT_MS / 2;
        let has_all_pings = step.fleet.has_all_events(now_ms) && !is_reading;
        let context = &mut step.context(&CHECKS_HOST);
        for (name, rule) in rules {
            let Some(job) = self.all.get_mut(name) else { continue };
            let (was_set_back, first) =
                (job.handle_clock_set_back(&rule.runs, now_ms), context.alerts.len());
            if has_all_pings {
                update_alert(job, (name, rule), &self.host_rules, context);
            }
            if was_set_back {
                self.report(name, rule, Vec::new(), now_ms);
            } else if context.alerts.len() > first {
                self.changed.insert(name.clone());
            }
        }
    }

    /// Raises an alert if no web server sends heartbeats, on a hub that has had one or has jobs.
    /// Only the web server's messages make a job overdue, so a missed run would go unnoticed.
    fn evaluate_web_server(&mut self, step: &mut Step<'_>) {
        let (fleet, context) = &mut step.fleet_and_context(&HUB_HOST);
        let (subject, now_ms) = (Subject::of(AlertMessage::HUB_PINGS), context.now_ms);
        let has_jobs = !self.all.values().all(Job::is_paused);
        // A web server that was removed on purpose must not keep its alert open for ever.
        let is_old = |raised_ms: u64| fleet.steady.cap(now_ms) >= raised_ms + FORGET_AFTER_MS;
        if !has_jobs && (!fleet.has_web_server || fleet.pings.message_ms().is_some_and(is_old)) {
            (self.heard_ms, fleet.has_web_server) = (now_ms, false);
            return fleet.pings.clear(subject, EndReason::Gone, context);
        }
        let Some(linked_ms) = fleet.events_up_ms else { return };
        self.heard_ms = self.heard_ms.min(now_ms);
        let since_ms = linked_ms.max(self.heard_ms);
        if now_ms.saturating_sub(since_ms) >= WEB_HEARTBEAT_TIMEOUT_MS {
            let note = Some(match has_jobs {
                true => "all jobs are unknown; start resources-web, or see its log",
                false => "start resources-web, or see its log",
            });
            fleet.pings.raise(AlertKind::Failed, Subject { note, ..subject }, since_ms, context);
        }
    }

    fn report(&mut self, name: &str, rule: &JobRule, runs: Vec<JobRun>, now_ms: u64) {
        let Some(job) = self.all.get(name) else { return };
        let status = job.status(name, rule).into();
        let Job { planned_ms, was_postponed, .. } = *job;
        let update = JobUpdate::Job { status, runs, planned_ms, was_postponed };
        self.reports.push(JobsMessage::new(update, now_ms));
        self.changed.insert(name.into());
    }

    /// Takes over `alert` from an earlier process if it is about a job. Otherwise returns `raised`
    /// to the caller.
    pub(super) fn adopt(
        &mut self,
        alert: &AlertMessage,
        raised: RaisedAlert,
    ) -> Option<RaisedAlert> {
        let name = AlertSubject::of(alert).check().and_then(|check| check.strip_prefix(PREFIX));
        let Some(name) = name else { return Some(raised) };
        self.all.entry(name.into()).or_default().adopt(alert, raised);
        self.changed.insert(name.into());
        None
    }

    /// Drops the alerts that another process has changed since this state was stored, as after a
    /// restore from a backup. `has_changed` says so for the id of an alert.
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str, u64) -> bool) {
        self.all.values_mut().for_each(|job| _ = job.alert.forget_outdated(has_changed));
    }

    /// Keeps a downtime of the observer, or its clock being set forward, from counting as time in
    /// which a recurring problem has stayed away.
    pub(super) fn skip_downtime(&mut self, downtime_ms: u64) {
        self.all.values_mut().for_each(|job| job.alert.shift(downtime_ms.cast_signed()));
    }

    /// Brings a job up to date with what another process has reported since this state was stored.
    pub(super) fn resume(&mut self, later: &LaterJob) {
        if let Some(job) = self.all.get_mut(&later.status.name) {
            job.resume(later);
            self.changed.insert(later.status.name.clone());
        }
    }

    /// Each job that changed since [`stored`](Self::stored) was called, with `None` for one that
    /// was removed.
    pub(in crate::alerts) fn to_store(&self) -> impl Iterator<Item = (&str, Option<&Job>)> {
        self.changed.iter().map(|name| (&**name, self.all.get(name)))
    }

    pub(super) fn stored(&mut self) {
        self.changed.clear();
        self.reports.clear();
    }

    pub(in crate::alerts) fn restore(&mut self, jobs: BTreeMap<Box<str>, Job>) {
        self.all = jobs;
    }
}

fn resource(job: &str) -> String {
    [AlertMessage::CHECK, PREFIX, job].concat()
}

fn add_names(alerts: &mut [AlertMessage], rule: &JobRule) {
    for alert in alerts {
        alert.display_name.clone_from(&rule.display_name);
        alert.labels = labels_of(rule.group.as_ref());
    }
}

/// Says what is wrong with `job`, if its last run is unconfirmed.
fn unconfirmed_item(job: &Job) -> Option<AlertItem> {
    let mut item = job.stays_unconfirmed().then(AlertItem::default)?;
    item.problem = Some("has an unconfirmed run".into());
    Some(item)
}

/// Raises or clears the alert of `job` according to its verdict. An *unconfirmed* run, which was
/// due while the hub could not receive pings, raises a warning. If the verdict is unknown for
/// another reason, the alert stays as it is.
fn update_alert(
    job: &mut Job,
    (name, rule): (&str, &JobRule),
    host_rules: &HostRules,
    context: &mut AlertContext<'_>,
) {
    let unconfirmed = unconfirmed_item(job);
    let Job { state, alert, is_warning, log_lines, .. } = job;
    if state.verdict != Verdict::Down && unconfirmed.is_none() && alert.is_empty() {
        return;
    }
    let (resource, now_ms, first) = (resource(name), context.now_ms, context.alerts.len());
    let mut condition = ConditionRule {
        subject: Subject::of(&resource),
        since_ms: Some(state.since_ms.min(now_ms)),
        ended_ms: Some(state.since_ms.min(now_ms)),
        repeat_ms: rule.runs.repeat_ms,
        ..ConditionRule::at_once(AlertKind::Failed, host_rules)
    };
    *is_warning = state.verdict != Verdict::Down && (*is_warning || unconfirmed.is_some());
    condition.subject.level = is_warning.then_some(Level::Medium);
    match state.verdict {
        Verdict::Up => alert.recover(now_ms, false, &condition, context),
        Verdict::Down => {
            condition.subject.note = state.cause.as_deref();
            // An alert notifies again when its severity rises. A failure ranks above a late run, so
            // that a late job that then fails notifies again, with its exit status.
            condition.subject.severity = f64::from(state.outcome == Some(RunOutcome::Failure));
            condition.subject.log_lines = Some(log_lines);
            alert.fail(now_ms, now_ms.saturating_sub(state.since_ms), &condition, context);
        }
        _ if unconfirmed.is_some() => {
            let (note, item) = (state.cause.as_deref(), unconfirmed.as_ref());
            // An unconfirmed run ranks below a late one, so that the alert notifies again if a run
            // then turns out to be late.
            let subject = Subject { note, item, severity: -1.0, ..condition.subject };
            // The duration is given as 0, so that the alert never counts as a long outage. The job
            // is not known to be down.
            alert.fail(now_ms, 0, &ConditionRule { subject, ..condition }, context);
        }
        _ => {}
    }
    add_names(&mut context.alerts[first..], rule);
}
