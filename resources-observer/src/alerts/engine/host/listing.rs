//! The lists of a host: which samples may bring them, and by which clock they are judged.
//!
//! That is the clock of the host's tracker, so lists do not age while the host is silent. A host to which
//! only scripts send has ours.

use resources_core::contract::{Analysis, List};
use resources_rules::Findings;
use resources_rules::alert_slot::Context;

use super::Host;
use super::runs::{Arrival, run_of};
use crate::alerts::engine::lists::{Order, Origin};
use crate::alerts::engine::survey::Survey;

impl Host {
    /// Takes the lists of a sample that is not judged: a late one, or one of another run.
    pub(in super::super) fn take_other_lists(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        arrival: Arrival,
        now_ms: u64,
    ) {
        match arrival {
            Arrival::OtherRun { is_newest: true } => {
                self.take_lists(analysis, lists, Order::Newest, now_ms);
            }
            // A later time is from before the clock was set back.
            _ if self.is_removed() || analysis.timestamp_ms > self.timestamp_ms => {}
            _ => self.take_lists(analysis, lists, Order::Late, now_ms),
        }
    }

    pub(super) fn take_lists(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        order: Order,
        now_ms: u64,
    ) {
        if lists.is_empty() {
            return;
        }
        let (run, sampled_ms) = (run_of(analysis), analysis.timestamp_ms);
        let twins: Vec<u64> = self.runs_of_twins().filter(|twin| *twin != run).collect();
        let at_ms = match order {
            Order::Late => sampled_ms,
            _ if self.run == 0 => now_ms,
            _ => self.timestamp_ms,
        };
        let slack_ms = self.longest_pause_ms();
        let origin = Origin { order, sampled_ms, at_ms, slack_ms, run, twins: &twins };
        for list in lists {
            if !self.lists.take(list, origin, &mut self.problems, &self.rules) {
                survey(&mut self.survey, now_ms).note_crowded(now_ms);
            } else if self.rules.need_survey {
                survey(&mut self.survey, now_ms).add_list(list, &self.rules, now_ms);
            }
        }
    }

    /// Whether time alone changes what its lists say, as no tracker sends samples. The alerts of
    /// a forgotten list outlive it by their clear hold.
    pub(super) fn has_lists_of_scripts(&self) -> bool {
        self.run == 0 && (!self.lists.is_empty() || self.problems.has_listed())
    }

    pub(super) fn judge_lists_of_scripts(&mut self, context: &mut Context<'_>) {
        if self.has_lists_of_scripts() {
            self.lists.judge(None, context.now_ms, &mut self.problems, &self.rules, context);
        }
    }

    /// Our clock jumped by `by_ms`, or this program was away for as long.
    pub(super) fn shift_lists_of_scripts(&mut self, by_ms: i64) {
        if self.has_lists_of_scripts() {
            self.lists.shift(by_ms);
            self.problems.shift(by_ms);
        }
    }

    /// Notes what its report has to say after a sample that was judged.
    pub(super) fn survey(&mut self, analysis: &Analysis, now_ms: u64) {
        if self.problems.is_full() {
            survey(&mut self.survey, now_ms).note_crowded(now_ms);
        }
        if self.rules.need_survey || self.survey.is_some() {
            let survey = survey(&mut self.survey, now_ms);
            survey.add_fields(analysis, self.cores, &self.rules, now_ms);
            survey.settle(&self.lists, &self.rules, now_ms);
            self.is_reported &= !std::mem::take(&mut survey.findings.has_changed);
        }
    }

    pub(in super::super) fn findings(&self) -> Findings {
        self.survey.as_ref().map(|survey| survey.findings.clone()).unwrap_or_default()
    }
}

fn survey(survey: &mut Option<Box<Survey>>, now_ms: u64) -> &mut Survey {
    survey.get_or_insert_with(|| Box::new(Survey::new(now_ms)))
}
