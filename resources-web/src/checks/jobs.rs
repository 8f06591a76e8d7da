//! Presents jobs as checks. The observer decides their verdicts; this module only turns a verdict
//! into unknown when the observer's reports stop.

use std::sync::Arc;

use resources_model::checks::Verdict;
use resources_model::jobs::{JobRun, JobStatus, PREFIX, RunOutcome};

use crate::alerts::Jobs;
use crate::protocol::{Check, CheckJob, CheckResult};

/// All jobs at one moment.
#[derive(Debug, Clone, Default)]
pub(crate) struct ReportedJobs {
    pub(crate) all: Arc<Jobs>,
    /// Why no report can reach this server, if that is so.
    pub(crate) blocked_reason: Option<&'static str>,
}

impl ReportedJobs {
    /// When each job's verdict expires, and so becomes unknown, unless the observer reports again.
    pub(super) fn ends_ms(&self) -> impl Iterator<Item = u64> {
        self.all.values().filter_map(|job| job.valid_until_ms())
    }

    /// Whether these jobs give the same checks at `now_ms` as `other` does at `other_ms`.
    pub(super) fn is_same(&self, now_ms: u64, other: &Self, other_ms: u64) -> bool {
        Arc::ptr_eq(&self.all, &other.all)
            && self.blocked_reason == other.blocked_reason
            && self.ends_ms().all(|end_ms| (end_ms <= now_ms) == (end_ms <= other_ms))
    }

    /// The names under which the jobs appear as checks.
    pub(crate) fn names(&self) -> impl Iterator<Item = Box<str>> {
        self.all.keys().map(|name| [PREFIX, name].concat().into())
    }

    pub(super) fn checks(&self, now_ms: u64) -> impl Iterator<Item = Check> {
        self.all.values().map(move |job| self.check_of(job, now_ms))
    }

    /// The check called `name`, if it is a job.
    pub(super) fn check(&self, name: &str, now_ms: u64) -> Option<Check> {
        Some(self.check_of(self.all.get(name.strip_prefix(PREFIX)?)?, now_ms))
    }

    fn check_of(&self, job: &JobStatus, now_ms: u64) -> Check {
        let has_run_out = job.valid_until_ms().is_some_and(|end_ms| end_ms <= now_ms);
        let overdue =
            has_run_out.then_some("pings do not reach the observer; see the web server's log");
        let unknown_reason = self.blocked_reason.or(overdue).filter(|_| !job.is_paused);
        Check {
            name: [PREFIX, &job.name].concat().into(),
            display_name: Some(
                job.display_name.as_ref().map_or(&*job.name, |it| it.as_str()).into(),
            ),
            group: job.group.as_ref().map(|group| group.as_str().into()),
            verdict: if unknown_reason.is_some() { Verdict::Unknown } else { job.verdict },
            since_ms: unknown_reason.is_none().then_some(job.since_ms),
            cause: unknown_reason.map(Into::into).or_else(|| job.cause.clone()),
            is_paused: job.is_paused,
            has_never_passed: false,
            every_ms: None,
            in_maintenance: false,
            places_needed: None,
            places: Vec::new(),
            uptime: None,
            results: None,
            domain: None,
            job: Some(CheckJob {
                schedule: job.schedule.clone(),
                is_paused: job.is_paused,
                next_ms: job.next_ms,
                running_since_ms: job.running_since_ms,
                pinged_ms: job.pinged_ms,
            }),
        }
    }
}

/// Converts a finished run to the result of a check.
pub(crate) const fn result_of_run(run: &JobRun) -> Option<CheckResult> {
    let verdict = match run.outcome {
        RunOutcome::Running | RunOutcome::Log => return None,
        RunOutcome::Success => Verdict::Up,
        RunOutcome::Failure | RunOutcome::Unfinished | RunOutcome::Missed => Verdict::Down,
        RunOutcome::Unknown => Verdict::Unknown,
    };
    let duration_ms = match run.duration_ms {
        Some(duration_ms) => Some(duration_ms as f64),
        None => None,
    };
    Some(CheckResult { at_ms: run.at_ms, verdict, duration_ms })
}
