//! Applies an edited rule to a job, so that the job is overdue if it would be had it always had
//! that rule.

use resources_model::checks::Verdict;
use resources_model::jobs::{RunOutcome, TokenDigest};
use resources_rules::{EventRule, JobRule, Window};

use super::{Job, window_after};

const WAITING: &str = "waiting for its next run";

impl Job {
    /// Applies the job's `rule`. Returns whether the job was overdue, and is in time by that rule.
    pub(in super::super) fn apply_rule(
        &mut self,
        JobRule { runs: rule, .. }: &JobRule,
        token: Option<TokenDigest>,
        now_ms: u64,
    ) -> bool {
        self.token = token.or(self.token);
        if !rule.enabled || self.token.is_none() {
            let cause = if rule.enabled { "its token cannot be read" } else { "paused" };
            self.state.set(Verdict::Unknown, Some(cause), now_ms);
            (self.schedule, self.has_missed) = (None, false);
            return false;
        }
        if let Some(stored) = &mut self.schedule {
            rule.upgrade_timing_key(stored);
        }
        let allowed_ms = [rule.grace_ms(), rule.longest_run_ms()];
        let allows_same = self.allowed_ms.replace(allowed_ms).is_none_or(|it| it == allowed_ms);
        let Some(before) = self.schedule.replace(rule.timing_key()) else {
            self.wait_from(now_ms, rule);
            if self.state.verdict != Verdict::Down {
                self.state.set(Verdict::Unknown, Some(WAITING), now_ms);
            }
            return false;
        };
        let has_new_times = Some(before) != self.schedule;
        (has_new_times || !allows_same) && self.apply_edit(has_new_times, rule, now_ms)
    }

    fn apply_edit(&mut self, has_new_times: bool, rule: &EventRule, now_ms: u64) -> bool {
        self.edited_ms = now_ms;
        self.has_missed |= self.state.outcome == Some(RunOutcome::Missed);
        let is_in_time = |window: &Window| now_ms < window.expected_ms + rule.grace_ms();
        let after_success = self.succeeded_ms.map(|ms| window_after(ms, None, rule));
        let after_success =
            after_success.filter(|it| self.succeeded_ms == Some(self.planned_ms) || is_in_time(it));
        if has_new_times {
            self.window = after_success.unwrap_or_else(|| rule.first_window(self.planned_ms));
            // If a job that is up is moved from 03:00 to 05:00 at noon, no run is due that morning.
            if rule.has_schedule() && !is_in_time(&self.window) && !self.has_missed {
                self.wait_from(now_ms, rule);
            }
        }
        let is_excused = match self.state.outcome {
            Some(RunOutcome::Missed) => is_in_time(&self.window),
            Some(RunOutcome::Unknown) => after_success.is_some_and(|it| is_in_time(&it)),
            Some(RunOutcome::Unfinished) => self.await_open_runs(rule, now_ms),
            _ => false,
        };
        match after_success {
            _ if !is_excused => {}
            Some(window) => {
                // An unconfirmed run has moved the window. Move it back, so that an undo finds that run.
                if let (Some(RunOutcome::Unknown), Some(ms)) =
                    (self.state.outcome, self.succeeded_ms)
                {
                    (self.window, self.planned_ms, self.has_missed) = (window, ms, true);
                }
                self.state.set(Verdict::Up, None, now_ms);
            }
            None => self.state.set(Verdict::Unknown, Some(WAITING), now_ms),
        }
        is_excused
    }

    /// Waits again for the runs that have started since the last success, if the oldest of them
    /// still has time to finish. Returns whether it has.
    fn await_open_runs(&mut self, rule: &EventRule, now_ms: u64) -> bool {
        let first = self.open.partition_point(|run| Some(run.started_ms) < self.succeeded_ms);
        let runs = &mut self.open[first..];
        let has_time = runs
            .first()
            .is_some_and(|run| run.is_overdue && now_ms < run.started_ms + rule.longest_run_ms());
        runs.iter_mut().for_each(|run| run.is_overdue &= !has_time);
        has_time
    }
}
