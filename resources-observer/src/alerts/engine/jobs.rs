//! Jobs: their alerts, and their reports to the dashboard.

mod job;

use std::collections::{BTreeMap, BTreeSet};

use resources_core::checks::Verdict;
use resources_core::contract::{AlertItem, AlertKind, AlertMessage, EndReason, Level};
use resources_model::alert_subject::AlertSubject;
use resources_model::jobs::{
    HEARTBEAT_MS, JobNews, JobRun, JobStatus, JobsMessage, PREFIX, PingMessage, RunOutcome, Signal,
    TokenDigest,
};
use resources_rules::alert_slot::{ConditionRule, Context, RaisedAlert, Subject};
use resources_rules::{HostRules, JobRule};

pub(in crate::alerts) use self::job::Job;
use super::Engine;
use crate::defaults::{JOB_CLOCK_ERROR_MS, PINGS_UNHEARD_MS};

/// The state of all jobs.
#[derive(Debug, Default)]
pub(in crate::alerts) struct Jobs {
    all: BTreeMap<Box<str>, Job>,
    /// The jobs that changed since they were stored.
    changed: BTreeSet<Box<str>>,
    /// They are stored with those changes, and published as alerts are.
    pub(in crate::alerts) reports: Vec<JobsMessage>,
    /// When a web server was last heard, or none was needed.
    heard_ms: u64,
    /// Whether its last message was old when it arrived.
    has_backlog: bool,
}

impl Jobs {
    fn report(&mut self, name: &str, rule: &JobRule, runs: Vec<JobRun>, now_ms: u64) {
        let Some(job) = self.all.get(name) else { return };
        let status = job.status(name, rule).into();
        self.reports.push(JobsMessage::new(JobNews::Job { status, runs }, now_ms));
        self.changed.insert(name.into());
    }

    /// Takes over `alert` if it is about a job. Otherwise gives `raised` back.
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

    /// Drops the alerts whose id `has_changed` since this state was stored.
    pub(super) fn forget_outdated(&mut self, has_changed: &dyn Fn(&str) -> bool) {
        self.all.values_mut().for_each(|job| _ = job.alert.forget_outdated(has_changed));
    }

    /// Continues a job from the `status` that a process with a later state has reported.
    pub(super) fn resume(&mut self, status: &JobStatus, outcome: Option<RunOutcome>) {
        if let Some(job) = self.all.get_mut(&status.name) {
            job.resume(status, outcome);
            self.changed.insert(status.name.clone());
        }
    }

    /// Each job that changed since [`stored`](Self::stored) was called; `None` for one that was removed.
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

impl Engine {
    /// Takes the jobs of the active rules, and reports them. `token_of` is `None` for an unreadable token.
    pub(in crate::alerts) fn follow_jobs(
        &mut self,
        token_of: impl Fn(&str) -> Option<TokenDigest>,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let (rules, jobs) = (self.rules.jobs(), &mut self.jobs);
        let context = &mut Context { host: &self.checks_host, now_ms, alerts };
        for (name, mut job) in jobs.all.extract_if(.., |name, _| !rules.contains_key(name)) {
            job.alert.clear(Subject::of(&resource(&name)), EndReason::RuleRemoved, context);
            jobs.changed.insert(name);
        }
        for (name, rule) in rules {
            let (job, first) = (jobs.all.entry(name.clone()).or_default(), context.alerts.len());
            if job.follow(rule, token_of(name), now_ms) {
                job.alert.clear(Subject::of(&resource(name)), EndReason::RuleRemoved, context);
            }
            for end in context.alerts[first..].iter_mut().filter(|_| !rule.runs.enabled) {
                end.progress.get_or_insert_default().paused = true;
            }
            add_display_name(&mut context.alerts[first..], rule);
            jobs.report(name, rule, Vec::new(), now_ms);
        }
        let names = JobNews::Names(rules.keys().cloned().collect());
        jobs.reports.push(JobsMessage::new(names, now_ms));
    }

    /// Takes a ping or a heartbeat. One that `may_repeat` was delivered before.
    pub(in crate::alerts) fn receive_ping(
        &mut self,
        message: PingMessage,
        may_repeat: bool,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let PingMessage { at_ms, receiving_since_ms, mut ping } = message;
        let context = &mut Context { host: &self.pipeline, now_ms, alerts };
        self.fleet.pings.clear(Subject::of(AlertMessage::HUB_PINGS), EndReason::Recovered, context);
        let jobs = &mut self.jobs;
        (jobs.heard_ms, jobs.has_backlog) = (now_ms, at_ms + JOB_CLOCK_ERROR_MS < now_ms);
        for (name, rule) in self.rules.jobs() {
            let Some(job) = jobs.all.get_mut(name) else { continue };
            let mut runs = Vec::new();
            let mut has_changed = job.pass_time(at_ms, receiving_since_ms, rule, &mut runs);
            if let Some(ping) = ping.take_if(|ping| ping.job == *name)
                && !job.knows_ping(at_ms, may_repeat)
            {
                let is_end = matches!(ping.signal, Signal::Success | Signal::Failure(_));
                job.receive(ping, at_ms, &rule.runs, &mut runs);
                has_changed = true;
                // At once, or a success in the same backlog would hide a failure.
                if is_end {
                    let context = &mut Context { host: &self.checks_host, now_ms, alerts };
                    judge(job, (name, rule), &self.checks_rules, context);
                }
            }
            if has_changed {
                jobs.report(name, rule, runs, now_ms);
            }
        }
    }

    /// Raises, repeats and clears the alerts of jobs. A lateness that a waiting ping ends raises none.
    pub(super) fn judge_jobs(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        self.judge_ping_route(now_ms, alerts);
        let jobs = &mut self.jobs;
        // A backlog has no pauses, unlike the heartbeats of a server whose clock is behind.
        let is_reading = jobs.has_backlog && now_ms < jobs.heard_ms + HEARTBEAT_MS / 2;
        let has_all_pings = self.fleet.has_all_events(now_ms) && !is_reading;
        let context = &mut Context { host: &self.checks_host, now_ms, alerts };
        for (name, rule) in self.rules.jobs() {
            let Some(job) = jobs.all.get_mut(name) else { continue };
            let (was_set_back, first) =
                (job.follow_clock(&rule.runs, now_ms), context.alerts.len());
            if has_all_pings {
                judge(job, (name, rule), &self.checks_rules, context);
            }
            if was_set_back {
                jobs.report(name, rule, Vec::new(), now_ms);
            } else if context.alerts.len() > first {
                jobs.changed.insert(name.clone());
            }
        }
    }

    /// Without a web server no job is ever late, so that has an alert of its own.
    fn judge_ping_route(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        let context = &mut Context { host: &self.pipeline, now_ms, alerts };
        let (alert, subject) = (&mut self.fleet.pings, Subject::of(AlertMessage::HUB_PINGS));
        let heard_ms = &mut self.jobs.heard_ms;
        if self.jobs.all.values().all(Job::is_paused) {
            *heard_ms = now_ms;
            return alert.clear(subject, EndReason::RuleRemoved, context);
        }
        let Some(linked_ms) = self.fleet.events_up_ms else { return };
        *heard_ms = now_ms.min(*heard_ms);
        let since_ms = linked_ms.max(*heard_ms);
        if now_ms.saturating_sub(since_ms) >= PINGS_UNHEARD_MS {
            let note = "all jobs are unknown; start resources-web, or see its log";
            alert.raise(
                AlertKind::Failed,
                Subject { note: Some(note), ..subject },
                since_ms,
                context,
            );
        }
    }
}

fn resource(job: &str) -> String {
    [AlertMessage::CHECK, PREFIX, job].concat()
}

fn add_display_name(alerts: &mut [AlertMessage], rule: &JobRule) {
    alerts.iter_mut().for_each(|alert| alert.display_name.clone_from(&rule.display_name));
}

/// Makes the alert of `job` follow its verdict. An unconfirmed run raises a warning. While the verdict is
/// unknown for another reason, the alert stays as it is.
fn judge(
    job: &mut Job,
    (name, rule): (&str, &JobRule),
    host_rules: &HostRules,
    context: &mut Context<'_>,
) {
    let is_unconfirmed = job.stays_unconfirmed();
    let Job { state, alert, log_lines, .. } = job;
    if state.verdict != Verdict::Down && !is_unconfirmed && alert.is_empty() {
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
    match state.verdict {
        Verdict::Up => alert.recover(now_ms, false, &condition, context),
        Verdict::Down => {
            condition.subject.note = state.cause.as_deref();
            // So the failure of a job that was late notifies again, with its exit status.
            condition.subject.severity = f64::from(state.outcome == Some(RunOutcome::Failure));
            condition.subject.log_lines = Some(log_lines);
            alert.fail(now_ms, now_ms.saturating_sub(state.since_ms), &condition, context);
        }
        _ if is_unconfirmed => {
            let mut item = AlertItem::default();
            item.problem = Some("has an unconfirmed run".into());
            let (note, item, level) = (state.cause.as_deref(), Some(&item), Some(Level::Medium));
            // So a run that is then known to be late notifies again.
            let subject = Subject { note, item, level, severity: -1.0, ..condition.subject };
            // It is not known to be down, so it is no long outage either.
            alert.fail(now_ms, 0, &ConditionRule { subject, ..condition }, context);
        }
        _ => {}
    }
    add_display_name(&mut context.alerts[first..], rule);
}
