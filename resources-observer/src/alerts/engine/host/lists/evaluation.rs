//! Evaluates the problem of one item, metric or list, by what the newest list says about it. A
//! *list* is what one collector reports, such as all containers, and an *item* is one of them.
//!
//! The *clear hold* is how long a problem must be absent before its alert is cleared.

use resources_model::contract::{AlertKind, Analysis, EndReason, FailedService, ItemState, List};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::ConditionRule;
use resources_rules::defaults::OUTAGE_MS;
use resources_rules::{HostRules, ThresholdRule};

use super::{LatestList, Status};
use crate::alerts::engine::host::problems::{About, Explanation, Observation, Problem};
use crate::defaults::{BOOT_WAIT_MS, FORGET_AFTER_MS, is_urgent};

const STALE: &str = "no data has arrived for three intervals";
const NOT_STARTED: &str = "no data has arrived since the tracker started";

/// The moment at which the lists of a host are evaluated.
#[derive(Debug, Clone, Copy)]
pub(in super::super) struct Evaluation<'a> {
    /// The newest sample of the tracker. `None` for a host to which only scripts send.
    pub(in super::super) sample: Option<&'a Analysis>,
    /// The time of that sample, or else the observer's time.
    pub(in super::super) at_ms: u64,
    /// Identifies the host's current tracker process.
    pub(in super::super) run: u64,
    pub(in super::super) rules: &'a HostRules,
}

impl Evaluation<'_> {
    /// Evaluates `problem`. `latest` is the newest list of the problem's kind.
    pub(super) fn evaluate(
        self,
        problem: &mut Problem,
        latest: Option<&LatestList>,
        context: &mut AlertContext<'_>,
    ) {
        let Self { at_ms, rules, .. } = self;
        let status = latest.map_or(Status::Absent, |latest| latest.status(at_ms));
        let has_rule = problem.about != About::List
            || latest.is_none_or(|latest| latest.ended || latest.has_rule(rules));
        let Some(rule) = problem.rule(None, rules).filter(|_| has_rule) else {
            return problem.end(EndReason::RuleRemoved, context);
        };
        let (observation, age_ms) =
            (self.observe(problem, latest, status), problem.observation_age_ms(at_ms));
        match self.with_failed_services(problem, observation, status) {
            Observation::Value { value, unit } => {
                problem.evaluate_value(value, &unit, at_ms, rules, context);
            }
            Observation::Unknown => problem.condition.mark_unknown(at_ms),
            // A list that is too long keeps its worst items, so a recovered one may never appear
            // again. It counts as gone after a while, but only if the list has room for every item
            // with a problem. That says nothing about an item's metrics, so their alerts stay.
            Observation::Omitted
                if age_ms < FORGET_AFTER_MS
                    || problem.about == About::Column
                    || latest.is_some_and(|latest| latest.may_omit_problems) =>
            {
                problem.condition.mark_unknown(at_ms);
            }
            // The item has only just disappeared. `evaluate_missing` below ends the alert once the
            // item has been unknown for the clear hold, and would also count the time in which it
            // was unknown before it disappeared. So it is only called after the item itself has
            // been gone for that long.
            Observation::Gone if age_ms < rule.clear_hold_ms => {
                problem.condition.mark_unknown(at_ms);
            }
            Observation::Gone | Observation::Omitted => {
                let kind = if problem.about == About::Column {
                    AlertKind::Level
                } else {
                    AlertKind::Failed
                };
                let (subject, condition) = problem.subject_and_condition();
                let rule = ConditionRule::of(kind, subject, &rule, rules);
                condition.evaluate_missing(EndReason::Gone, at_ms, &rule, context);
            }
            state @ Observation::State { .. } => {
                self.evaluate_state(problem, state, &rule, context);
            }
        }
    }

    /// What the `latest` list currently says about `problem`.
    fn observe(
        self,
        problem: &Problem,
        latest: Option<&LatestList>,
        status: Status<'_>,
    ) -> Observation {
        let unseen_ms = self.at_ms.saturating_sub(problem.sampled_ms);
        match (problem.about, status, problem.listed.as_ref().map(|listed| &listed.observation)) {
            (About::List, Status::Known, _) => {
                latest.map_or(Observation::Unknown, |latest| latest.watched.observation())
            }
            (About::List, Status::Error(error), _) => unknown_list(ItemState::Failed, error),
            (About::List, Status::Stale, _) if self.may_be_uninstalled(problem, latest) => {
                unknown_list(ItemState::Warning, NOT_STARTED)
            }
            (About::List, Status::Stale, _) => unknown_list(ItemState::Failed, STALE),
            (_, _, Some(Observation::Gone)) => Observation::Gone,
            (_, Status::Known, Some(observation)) => observation.clone(),
            // The alert was taken over from an earlier process, and no list of its kind has arrived
            // since.
            (_, Status::Absent, _) if unseen_ms >= FORGET_AFTER_MS => Observation::Gone,
            _ => Observation::Unknown,
        }
    }

    /// Whether only an earlier tracker has sent the `latest` list, as when the host was reinstalled
    /// without its container engine. Its alert is then a warning, unless it was raised before. A
    /// missing checker is always a failure, as its checks are no longer run.
    fn may_be_uninstalled(self, problem: &Problem, latest: Option<&LatestList>) -> bool {
        latest.is_some_and(|it| it.run != 0 && it.run != self.run && &*it.kind != List::CHECKS)
            && (problem.is_warning || !problem.condition.alert.is_raised())
    }

    /// Merges the two sources of a systemd unit's state: its list, and the field `failed_services`
    /// of each sample. For any other problem it returns `observation` unchanged.
    fn with_failed_services(
        self,
        problem: &mut Problem,
        observation: Observation,
        status: Status<'_>,
    ) -> Observation {
        let (failed, at_ms) = (self.sample.map(|sample| &*sample.failed_services), self.at_ms);
        let Some((unit, failed)) = problem.systemd_unit().zip(failed) else {
            return observation;
        };
        let is_beyond = FailedService::is_beyond(failed, unit);
        if let Some(found) = failed.iter().find(|one| *one.name == *unit) {
            problem.sampled_ms = at_ms;
            problem.listed.iter_mut().for_each(|listed| listed.is_only_listed = false);
            let (text, since_ms, explanation) = match observation {
                Observation::State { state: ItemState::Failed, text, since_ms, explanation } => {
                    (text, since_ms, explanation)
                }
                _ => Default::default(),
            };
            return Observation::State {
                state: ItemState::Failed,
                text,
                since_ms: found.since_ms.or(since_ms),
                explanation,
            };
        }
        let is_in_list = status == Status::Known && problem.listed.is_some();
        // After `systemctl reset-failed`, a unit that should be running is still failed in the
        // list, but no longer in `failed_services`. From then on only the list counts.
        if problem.sampled_ms == at_ms
            && matches!(observation, Observation::State { state: ItemState::Failed, .. })
        {
            problem.listed.iter_mut().for_each(|listed| listed.is_only_listed |= !is_beyond);
        }
        let is_only_listed = problem.listed.as_ref().is_some_and(|listed| listed.is_only_listed);
        if is_in_list || !failed.is_empty() {
            problem.condition.trust_tracker();
        }
        match observation {
            _ if is_only_listed => observation,
            // A unit that is missing from both sources has recovered, as both leave out a unit that
            // works again.
            Observation::Gone if is_in_list => Observation::ok(),
            Observation::Omitted if !is_beyond => Observation::ok(),
            _ if is_in_list => observation,
            _ if is_beyond || matches!(status, Status::Error(_)) => Observation::Unknown,
            _ => Observation::ok(),
        }
    }

    /// Evaluates the state of an item, or of a list that is unknown.
    fn evaluate_state(
        self,
        problem: &mut Problem,
        observation: Observation,
        rule: &ThresholdRule,
        context: &mut AlertContext<'_>,
    ) {
        let Observation::State { state, text, since_ms, explanation } = observation else { return };
        let Explanation { item, log_lines, severity, .. } = explanation;
        if problem.is_dismissed(item.as_deref(), self.rules) {
            return problem.end(EndReason::RuleRemoved, context);
        }
        let is_warning = state == ItemState::Warning;
        let is_met =
            rule.is_exceeded_by_state(state) || (is_warning && problem.about == About::List);
        if is_met {
            self.switch_warning_and_failure(problem, is_warning, rule, context);
            problem.item = item;
        }
        // If the item now has a warning while its alert is about a failure, or the reverse, its
        // severity is ignored, as it cannot be compared with the alert's.
        let severity = if is_warning == problem.is_warning { severity.into() } else { 0.0 };
        let uptime_s = self.sample.and_then(|sample| sample.uptime_seconds);
        let is_starting = uptime_s.is_some_and(|uptime_s| uptime_s < BOOT_WAIT_MS / 1_000)
            && !is_urgent(problem.parts().kind);
        let (subject, condition) = problem.subject_and_condition();
        let note = text.as_deref().filter(|_| is_met || is_warning);
        let subject =
            Subject { note, log_lines: is_met.then_some(&log_lines), severity, ..subject };
        let end = if is_warning { EndReason::Improved } else { EndReason::Recovered };
        let rule =
            ConditionRule::of(AlertKind::Failed, subject, rule, self.rules).suppressed(is_starting);
        condition.evaluate(is_met, self.at_ms, &ConditionRule { since_ms, end, ..rule }, context);
    }

    /// Ends an item's warning alert once the item has been failed for the hold time, and its
    /// failure alert once it has had only a warning for the clear hold. The condition then raises
    /// the new alert.
    fn switch_warning_and_failure(
        self,
        problem: &mut Problem,
        is_warning: bool,
        rule: &ThresholdRule,
        context: &mut AlertContext<'_>,
    ) {
        let Self { at_ms, rules, .. } = self;
        let lasted_ms = problem.observation_age_ms(at_ms);
        let hold_ms = if is_warning { rule.clear_hold_ms } else { rule.hold_ms };
        // An item that keeps changing between warning and failure stays under the alert of its
        // failure.
        let is_covered =
            is_warning && lasted_ms < OUTAGE_MS / 2 && problem.condition.alert.is_recurring();
        if problem.is_warning != is_warning
            && !is_covered
            && lasted_ms >= hold_ms
            && !rules.is_quiet(context.taken_ms)
        {
            let (subject, condition) = problem.subject_and_condition();
            condition.alert.close(subject, EndReason::Replaced, context);
        }
        if !problem.condition.alert.is_open() {
            problem.is_warning = is_warning;
        }
    }
}

/// The observation for a whole list that is unknown. That is more severe than any number of unknown
/// items.
fn unknown_list(state: ItemState, cause: &str) -> Observation {
    let explanation = Explanation { severity: u32::MAX, ..Explanation::default() };
    Observation::State { state, text: Some(cause.into()), since_ms: None, explanation }
}
