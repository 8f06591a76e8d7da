//! The state of one job, which follows from its pings and from the time that passes without one.
//!
//! Whether a run is overdue is not decided by the observer's clock, but by the times in the web
//! server's messages: pings and heartbeats, which arrive in order. So a backlog gives the same
//! verdicts as live messages, and no run is overdue while its ping may still be on the way.

mod edit;

use std::collections::{BTreeSet, VecDeque};

use resources_model::alert_text::duration;
use resources_model::checks::Verdict;
use resources_model::contract::{AlertMessage, DisplayName, LogLines};
use resources_model::jobs::{JobRun, JobStatus, Ping, RunOutcome, Signal, TokenDigest};
use resources_rules::alert_slot::{AlertSlot, RaisedAlert};
use resources_rules::{EventRule, JobRule, Window};
use serde::{Deserialize, Serialize};

use crate::defaults::{
    AFTER_MAINTENANCE_MS, JOB_CLOCK_ERROR_MS, KNOWN_PINGS, MAX_OPEN_RUNS, MAX_UNKNOWN_RUNS,
    NEXT_RUN_WAIT_MS,
};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::alerts) struct Job {
    pub(super) state: State,
    pub(super) alert: AlertSlot,
    /// Whether the alert was last about an unconfirmed run, so that its end is that of a warning.
    pub(super) is_warning: bool,
    /// The output of the run that failed.
    pub(super) log_lines: LogLines,
    /// The group of its rule, to notice that it was edited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) group: Option<DisplayName>,
    /// The lines sent to `/log` since the last start or end. They are used for a failure without
    /// output.
    logged: LogLines,
    token: Option<TokenDigest>,
    /// Identifies the period or schedule from which `window` was computed. `None` while the job is
    /// paused.
    schedule: Option<String>,
    /// When the next run is expected.
    window: Window,
    /// The time from which `window` was computed.
    pub(super) planned_ms: u64,
    /// The times of its last pings, in the order of their arrival.
    pings_ms: VecDeque<u64>,
    succeeded_ms: Option<u64>,
    /// The runs that have started and not ended, oldest first.
    open: Vec<OpenRun>,
    /// The end times of the hub's outages in which a run may have gone unnoticed. The set is
    /// emptied whenever a run ends.
    outages_ms: BTreeSet<u64>,
    /// Whether maintenance has moved the window since a run last ended.
    pub(super) was_postponed: bool,
    /// Whether a run was missed since one last ended, even if an edit has excused that.
    has_missed: bool,
    /// The grace time and the timeout of the rule, to notice that they were edited.
    allowed_ms: Option<[u64; 2]>,
    /// When the times of the rule were last edited. The job is not down from before then.
    edited_ms: u64,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct State {
    pub(super) verdict: Verdict,
    /// Since when the job has had this verdict.
    pub(super) since_ms: u64,
    pub(super) cause: Option<Box<str>>,
    /// The outcome of the run because of which the job is down or unknown.
    pub(super) outcome: Option<RunOutcome>,
}

impl Default for State {
    fn default() -> Self {
        Self { verdict: Verdict::Unknown, since_ms: 0, cause: None, outcome: None }
    }
}

impl State {
    fn set(&mut self, verdict: Verdict, cause: Option<&str>, at_ms: u64) {
        let goes_on = verdict == self.verdict && self.since_ms > 0;
        let since_ms = if goes_on { self.since_ms } else { at_ms };
        *self = Self { verdict, since_ms, cause: cause.map(Into::into), outcome: None };
    }
}

/// What another process has last reported about a job.
#[derive(Debug)]
pub(in crate::alerts) struct LaterJob {
    pub(in crate::alerts) status: JobStatus,
    /// The outcome of the last run that has ended in that process, if there is one.
    pub(in crate::alerts) outcome: Option<RunOutcome>,
    pub(in crate::alerts) planned_ms: u64,
    pub(in crate::alerts) was_postponed: bool,
}

/// A run that has started and not ended.
#[derive(Debug, Serialize, Deserialize)]
struct OpenRun {
    id: Option<Box<str>>,
    started_ms: u64,
    /// An overdue run is kept, as its end may still be reported.
    is_overdue: bool,
}

const NOT_RECEIVED: &str = "the hub could not receive pings when the last run was due";

/// The time window of the next run, after a run that ended at `ended_ms`.
///
/// The window says from when on the next ping may come, and when it is expected at the latest. A
/// job with a period may run more often than that period. So its window opens early enough for the
/// job to keep its last pace: the time from the previous success, at `before_ms`, to `ended_ms`.
fn window_after(ended_ms: u64, before_ms: Option<u64>, rule: &EventRule) -> Window {
    let mut window = rule.window_after(ended_ms);
    if !rule.has_schedule() {
        let gap_ms = before_ms.map_or(0, |before_ms| ended_ms.saturating_sub(before_ms));
        window.opens_ms = window.opens_ms.min(ended_ms + gap_ms.saturating_sub(rule.grace_ms()));
    }
    window
}

impl Job {
    pub(super) fn adopt(&mut self, alert: &AlertMessage, raised: RaisedAlert) {
        self.is_warning = alert.level.is_some();
        if !raised.is_dormant() {
            let verdict = if self.is_warning { Verdict::Unknown } else { Verdict::Down };
            self.state.set(verdict, alert.note.as_deref(), alert.episode_ms());
            self.state.outcome = self.is_warning.then_some(RunOutcome::Unknown);
        }
        self.log_lines.clone_from(&alert.log_lines);
        self.alert.adopt(raised);
    }

    /// Brings the job up to date with what another process has reported since this state was
    /// stored.
    pub(super) fn resume(&mut self, later: &LaterJob) {
        let LaterJob { status, outcome, planned_ms, was_postponed } = later;
        (self.planned_ms, self.was_postponed) = (self.planned_ms.max(*planned_ms), *was_postponed);
        let JobStatus { verdict, since_ms, cause, .. } = status.clone();
        let outcome = outcome.or(self.state.outcome).filter(|_| verdict != Verdict::Up);
        self.state = State { verdict, since_ms, cause, outcome };
        if let Some(expected_ms) = status.next_ms {
            let early_ms = self.window.expected_ms.saturating_sub(self.window.opens_ms);
            self.window = Window { opens_ms: expected_ms.saturating_sub(early_ms), expected_ms };
        }
        let running = status.running_since_ms.into_iter();
        self.open =
            running.map(|started_ms| OpenRun { id: None, started_ms, is_overdue: false }).collect();
        self.pings_ms = status.pinged_ms.into_iter().collect();
        if verdict == Verdict::Up {
            (self.succeeded_ms, self.outages_ms) = Default::default();
            // An edit computes the window again, and must not do so from an earlier run.
            self.planned_ms = self.planned_ms.max(status.pinged_ms.unwrap_or(0));
        }
    }

    /// Whether the hub may have missed its last run, and the next one is too far off to wait for.
    pub(super) fn stays_unconfirmed(&self) -> bool {
        self.state.outcome == Some(RunOutcome::Unknown)
            && self.window.expected_ms > self.planned_ms + NEXT_RUN_WAIT_MS
    }

    pub(super) const fn is_paused(&self) -> bool {
        self.schedule.is_none()
    }

    fn wait_from(&mut self, from_ms: u64, rule: &EventRule) {
        (self.window, self.planned_ms) = (rule.first_window(from_ms), from_ms);
    }

    /// Waits for the first run after maintenance that ended at `ended_ms`, if that run comes soon.
    /// A job with a period that was due gets its whole period, but only once: nightly maintenance
    /// must not hide that a daily job never runs. Returns whether anything changed.
    pub(super) fn wait_after_maintenance(
        &mut self,
        ended_ms: u64,
        rule: &EventRule,
        runs: &mut Vec<JobRun>,
    ) -> bool {
        if ended_ms <= self.planned_ms || self.late_ms(rule).is_none() {
            return false;
        }
        let (expected_ms, next_ms) =
            (self.window.expected_ms, rule.first_window(ended_ms).expected_ms);
        let gets_period = !rule.has_schedule() && expected_ms <= ended_ms && !self.was_postponed;
        let waits =
            next_ms > expected_ms && (gets_period || next_ms <= ended_ms + AFTER_MAINTENANCE_MS);
        if waits {
            self.wait_from(ended_ms, rule);
            self.was_postponed = true;
            // The maintenance may have interrupted the open runs.
            for run in self.open.iter_mut().filter(|run| !run.is_overdue) {
                run.is_overdue = true;
                runs.push(JobRun::new(run.started_ms, RunOutcome::Unknown));
            }
        }
        waits
    }

    /// Restarts the wait for the next run if the clock was set back. Returns whether anything changed.
    pub(super) fn handle_clock_set_back(&mut self, rule: &EventRule, now_ms: u64) -> bool {
        let was_set_back = self.planned_ms > now_ms + JOB_CLOCK_ERROR_MS;
        if was_set_back {
            self.wait_from(now_ms, rule);
            (self.pings_ms, self.succeeded_ms, self.open) = Default::default();
        }
        // The start of a run or the last reminder may lie in the future although the last end does not.
        let open = self.open.len();
        self.open.retain(|run| run.started_ms <= now_ms + JOB_CLOCK_ERROR_MS);
        self.alert.handle_clock_set_back(now_ms);
        was_set_back || self.open.len() < open
    }

    /// When the next run is overdue: at its expected time plus the grace time.
    ///
    /// `None` for a job that is paused, and for a job that is down, which stays down until a run
    /// succeeds.
    fn late_ms(&self, rule: &EventRule) -> Option<u64> {
        let is_awaited = !self.is_paused() && self.state.verdict != Verdict::Down;
        is_awaited.then(|| self.window.expected_ms + rule.grace_ms())
    }

    /// The next deadline, and the index of the open run that it belongs to, if any. A run that
    /// starts in time gets all of its time to finish.
    fn due(&self, rule: &EventRule) -> Option<(u64, Option<usize>)> {
        let late_ms = self.late_ms(rule);
        let is_awaited =
            |run: &OpenRun| !run.is_overdue && late_ms.is_none_or(|ms| run.started_ms <= ms);
        match self.open.iter().position(is_awaited) {
            Some(at) => Some((self.open[at].started_ms + rule.longest_run_ms(), Some(at))),
            None => Some((late_ms?, None)),
        }
    }

    /// Advances the job's time to `at_ms`, and adds overdue runs to `runs`. The web server has been
    /// receiving pings without a break since `receiving_since_ms`, so only earlier ones may have
    /// been missed. Returns whether anything changed.
    ///
    /// A job goes down here when a run is missing after the grace time, or hangs after its start.
    /// A run is unknown instead if the hub was down, up to a limit of `MAX_UNKNOWN_RUNS`.
    pub(super) fn pass_time(
        &mut self,
        at_ms: u64,
        receiving_since_ms: u64,
        JobRule { runs: rule, zone, .. }: &JobRule,
        runs: &mut Vec<JobRun>,
    ) -> bool {
        let mut has_changed = false;
        // The loop terminates, as each pass marks a run as overdue, moves the window, or leaves the
        // job down.
        while let Some((due_ms, running)) = self.due(rule).filter(|(due_ms, _)| *due_ms < at_ms) {
            has_changed = true;
            let (run_ms, opened_ms, outcome) = match running.map(|at| &mut self.open[at]) {
                Some(run) => {
                    run.is_overdue = true;
                    (run.started_ms, run.started_ms, RunOutcome::Unfinished)
                }
                None => (self.window.expected_ms, self.window.opens_ms, RunOutcome::Missed),
            };
            let is_unknown = opened_ms < receiving_since_ms;
            runs.push(JobRun::new(run_ms, if is_unknown { RunOutcome::Unknown } else { outcome }));
            if self.late_ms(rule).is_none() {
                continue;
            }
            self.outages_ms.extend(is_unknown.then_some(receiving_since_ms));
            if is_unknown && self.outages_ms.len() < MAX_UNKNOWN_RUNS {
                let was_unconfirmed = self.state.outcome == Some(RunOutcome::Unknown);
                let since_ms = if was_unconfirmed {
                    self.state.since_ms
                } else {
                    run_ms.max(self.state.since_ms).max(self.edited_ms.min(at_ms))
                };
                self.state.set(Verdict::Unknown, Some(NOT_RECEIVED), since_ms);
                // Overwrite `since_ms`, as `set` keeps the earlier time if the job was already
                // unknown because it had never run.
                (self.state.since_ms, self.state.outcome) = (since_ms, Some(RunOutcome::Unknown));
                self.wait_from(receiving_since_ms.min(at_ms).max(run_ms), rule);
                continue;
            }
            let cause = match outcome {
                _ if is_unknown => format!(
                    "no ping for {MAX_UNKNOWN_RUNS} runs, though the hub was down during each"
                ),
                RunOutcome::Unfinished => {
                    format!(
                        "started, but has not finished after {}",
                        duration(rule.longest_run_ms())
                    )
                }
                _ => {
                    let (time, grace) =
                        (zone.at(run_ms).strftime("%H:%M"), duration(rule.grace_ms()));
                    format!("no ping within {grace} of the expected time, {time} {}", zone.name)
                }
            };
            self.state.set(Verdict::Down, Some(&cause), due_ms.max(self.edited_ms.min(at_ms)));
            self.state.outcome = Some(outcome);
            self.log_lines = self.logged.clone();
        }
        has_changed
    }

    /// Whether the ping of `at_ms` was already received. If the broker marks the ping as
    /// redelivered (`may_repeat`), it also counts as received when it is older than all remembered
    /// pings.
    pub(super) fn knows_ping(&self, at_ms: u64, may_repeat: bool) -> bool {
        let known = &self.pings_ms;
        known.contains(&at_ms)
            || (may_repeat && known.len() == KNOWN_PINGS && known.iter().all(|ms| at_ms < *ms))
    }

    /// Processes a ping, and adds the runs that it starts or ends to `runs`.
    pub(super) fn receive(
        &mut self,
        ping: Ping,
        at_ms: u64,
        rule: &EventRule,
        runs: &mut Vec<JobRun>,
    ) {
        let Ping { signal, run_id, duration_ms, output, .. } = ping;
        let lines = output.as_ref().map(|output| LogLines::tail(&output.0)).unwrap_or_default();
        let mut run = JobRun { duration_ms, output, ..JobRun::new(at_ms, RunOutcome::Log) };
        self.pings_ms.drain(..self.pings_ms.len().saturating_sub(KNOWN_PINGS - 1));
        self.pings_ms.push_back(at_ms);
        match signal {
            // An empty log is ignored, as borgmatic sends one with each run, even if it is told to
            // send no logs.
            Signal::Log if lines.is_empty() => return,
            Signal::Log => self.logged = lines,
            Signal::Start => {
                let same = self.open.iter().position(|open| open.id == run_id);
                let oldest = (self.open.len() >= MAX_OPEN_RUNS).then_some(0);
                let replaced = same.or(oldest).map(|at| self.open.remove(at));
                let replaced = replaced.filter(|open| !open.is_overdue);
                runs.extend(replaced.map(|it| JobRun::new(it.started_ms, RunOutcome::Unfinished)));
                self.open.push(OpenRun { id: run_id, started_ms: at_ms, is_overdue: false });
                (run.outcome, self.logged) = (RunOutcome::Running, lines);
            }
            Signal::Success | Signal::Failure(_) => {
                let same = self.open.iter().position(|open| open.id == run_id);
                let newest =
                    self.open.iter().rposition(|open| !open.is_overdue && run_id.is_none());
                if let Some(started_ms) = same.or(newest).map(|at| self.open.remove(at).started_ms)
                {
                    run.at_ms = started_ms;
                    run.duration_ms = duration_ms.or(at_ms.checked_sub(started_ms));
                }
                let logged = std::mem::take(&mut self.logged);
                run.outcome = RunOutcome::Success;
                if let Signal::Failure(exit_status) = signal {
                    (run.outcome, run.exit_status) = (RunOutcome::Failure, exit_status);
                }
                if !self.is_paused() {
                    self.end(&run, if lines.is_empty() { logged } else { lines }, at_ms, rule);
                }
            }
        }
        runs.push(run);
    }

    /// Sets the verdict and the next window after `run` has succeeded or failed.
    /// A failure takes the job down immediately, with its exit status as the cause.
    fn end(&mut self, run: &JobRun, lines: LogLines, at_ms: u64, rule: &EventRule) {
        (self.window, self.planned_ms) = (window_after(at_ms, self.succeeded_ms, rule), at_ms);
        self.outages_ms.clear();
        (self.was_postponed, self.has_missed) = (false, false);
        if run.outcome == RunOutcome::Success {
            self.state.set(Verdict::Up, None, at_ms);
            (self.succeeded_ms, self.log_lines) = (Some(at_ms), LogLines::default());
        } else {
            let cause = run.exit_status.map(|status| format!("failed with exit status {status}"));
            self.state.set(
                Verdict::Down,
                Some(cause.as_deref().unwrap_or("the run failed")),
                at_ms,
            );
            (self.state.outcome, self.log_lines) = (Some(run.outcome), lines);
        }
    }

    pub(super) fn status(&self, name: &str, rule: &JobRule) -> JobStatus {
        let running_since_ms =
            self.open.iter().find(|run| !run.is_overdue).map(|run| run.started_ms);
        let late_ms = self.late_ms(&rule.runs);
        JobStatus {
            name: name.into(),
            display_name: rule.display_name.clone(),
            group: rule.group.clone(),
            token: self.token,
            post_only: rule.post_only,
            schedule: rule.runs.times_and_grace().into(),
            is_paused: !rule.runs.enabled,
            verdict: self.state.verdict,
            since_ms: self.state.since_ms,
            cause: self.state.cause.clone(),
            next_ms: late_ms.map(|_| self.window.expected_ms),
            due_ms: late_ms.and(self.due(&rule.runs)).map(|(due_ms, _)| due_ms),
            running_since_ms,
            pinged_ms: self.pings_ms.iter().max().copied(),
        }
    }
}
