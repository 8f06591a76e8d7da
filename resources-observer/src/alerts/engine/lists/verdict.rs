//! Evaluates one metric, item or list by what the newest list says of it.

use resources_core::contract::{AlertKind, Analysis, EndReason, FailedService, ItemState};
use resources_rules::alert_slot::{Context, Subject};
use resources_rules::condition::ConditionRule;
use resources_rules::defaults::OUTAGE_MS;
use resources_rules::{HostRules, LimitRule};

use super::{Held, Status};
use crate::alerts::engine::problems::{About, Explanation, News, Problem};
use crate::defaults::{BOOT_WAIT_MS, FORGET_AFTER_MS, is_urgent};

const STALE: &str = "no data has arrived for three intervals";

impl Problem {
    pub(super) fn judge_listed(
        &mut self,
        held: Option<&Held>,
        sample: Option<&Analysis>,
        at_ms: u64,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let status = held.map_or(Status::Absent, |held| held.status(at_ms));
        let has_rule =
            self.about != About::List || held.is_none_or(|held| held.ended || held.has_rule(rules));
        let Some(rule) = self.rule(None, rules).filter(|_| has_rule) else {
            return self.end(EndReason::RuleRemoved, context);
        };
        let news = match (self.about, status, self.listed.as_ref().map(|listed| &listed.news)) {
            (About::List, Status::Known, _) => {
                held.map_or(News::Unknown, |held| held.watched.news())
            }
            (About::List, Status::Error(error), _) => unknown_list(error),
            (About::List, Status::Stale, _) => unknown_list(STALE),
            (_, _, Some(News::Gone)) => News::Gone,
            (_, Status::Known, Some(news)) => news.clone(),
            // Its alert was taken over, and no list of its kind comes.
            (_, Status::Absent, _) if at_ms.saturating_sub(self.sampled_ms) >= FORGET_AFTER_MS => {
                News::Gone
            }
            _ => News::Unknown,
        };
        let (age_ms, failed) = (self.news_age_ms(at_ms), sample.map(|it| &*it.failed_services));
        match self.with_failed_services(news, status, failed, at_ms) {
            News::Value { value, unit } => self.judge_value(value, &unit, at_ms, rules, context),
            News::Unknown => self.condition.judge_unknown(at_ms),
            // Only the worst items stay in a list that is too long, so a recovered one may never return.
            News::Omitted if age_ms < FORGET_AFTER_MS => self.condition.judge_unknown(at_ms),
            // The time in which it was unknown is no part of the clear hold.
            News::Gone if age_ms < rule.clear_hold_ms => self.condition.judge_unknown(at_ms),
            News::Gone | News::Omitted => {
                let kind =
                    if self.about == About::Column { AlertKind::Level } else { AlertKind::Failed };
                let (subject, condition) = self.split();
                let rule = ConditionRule::of(kind, subject, &rule, rules);
                condition.judge_absent(EndReason::Gone, at_ms, &rule, context);
            }
            News::State { explanation, .. }
                if self.is_dismissed(explanation.item.as_deref(), rules) =>
            {
                self.end(EndReason::RuleRemoved, context);
            }
            News::State {
                state,
                text,
                since_ms,
                explanation: Explanation { item, log_lines, severity },
            } => {
                let (holds, is_warning) =
                    (rule.is_exceeded_by_state(state), state == ItemState::Warning);
                if holds {
                    self.follow_gravity(is_warning, &rule, at_ms, rules, context);
                    self.item = item;
                }
                // The severities of two states are not comparable.
                let severity = if is_warning == self.is_warning { severity.into() } else { 0.0 };
                let uptime_s = sample.and_then(|sample| sample.uptime_seconds);
                let is_starting = uptime_s.is_some_and(|uptime_s| uptime_s < BOOT_WAIT_MS / 1_000)
                    && !is_urgent(self.parts().kind);
                let (subject, condition) = self.split();
                let note = text.as_deref().filter(|_| holds || is_warning);
                let subject =
                    Subject { note, log_lines: holds.then_some(&log_lines), severity, ..subject };
                let end = if is_warning { EndReason::Improved } else { EndReason::Recovered };
                let rule =
                    ConditionRule::of(AlertKind::Failed, subject, &rule, rules).held(is_starting);
                condition.judge(holds, at_ms, &ConditionRule { since_ms, end, ..rule }, context);
            }
        }
    }

    /// A unit of systemd has one alert from two sources: its list, and `failed_services` of each sample.
    fn with_failed_services(
        &mut self,
        news: News,
        status: Status<'_>,
        failed: Option<&[FailedService]>,
        at_ms: u64,
    ) -> News {
        let Some((unit, failed)) = self.unit_of_systemd().zip(failed) else { return news };
        let is_beyond = FailedService::is_beyond(failed, unit);
        if let Some(found) = failed.iter().find(|one| *one.name == *unit) {
            self.sampled_ms = at_ms;
            self.listed.iter_mut().for_each(|listed| listed.is_only_listed = false);
            let (text, since_ms, explanation) = match news {
                News::State { state: ItemState::Failed, text, since_ms, explanation } => {
                    (text, since_ms, explanation)
                }
                _ => Default::default(),
            };
            return News::State {
                state: ItemState::Failed,
                text,
                since_ms: found.since_ms.or(since_ms),
                explanation,
            };
        }
        let is_in_list = status == Status::Known && self.listed.is_some();
        // A wanted unit stays failed in the list after `systemctl reset-failed`.
        if self.sampled_ms == at_ms && matches!(news, News::State { state: ItemState::Failed, .. })
        {
            self.listed.iter_mut().for_each(|listed| listed.is_only_listed |= !is_beyond);
        }
        let is_only_listed = self.listed.as_ref().is_some_and(|listed| listed.is_only_listed);
        if is_in_list || !failed.is_empty() {
            self.condition.trust_tracker();
        }
        match news {
            _ if is_only_listed => news,
            // Both sources drop a unit that works again.
            News::Gone if is_in_list => News::ok(),
            News::Omitted if !is_beyond => News::ok(),
            _ if is_in_list => news,
            _ if is_beyond || matches!(status, Status::Error(_)) => News::Unknown,
            _ => News::ok(),
        }
    }

    /// Ends an alert about a warning when its item has failed for the hold, and the other way round. The
    /// condition then raises the new one.
    fn follow_gravity(
        &mut self,
        is_warning: bool,
        rule: &LimitRule,
        at_ms: u64,
        rules: &HostRules,
        context: &mut Context<'_>,
    ) {
        let lasted_ms = self.news_age_ms(at_ms);
        let hold_ms = if is_warning { rule.clear_hold_ms } else { rule.hold_ms };
        // An item that keeps changing between the two stays under the alert of its failure.
        let is_covered =
            is_warning && lasted_ms < OUTAGE_MS / 2 && self.condition.alert.is_recurring();
        if self.is_warning != is_warning
            && !is_covered
            && lasted_ms >= hold_ms
            && !rules.is_quiet(context.now_ms)
        {
            let (subject, condition) = self.split();
            condition.alert.close(subject, EndReason::Replaced, context);
        }
        if !self.condition.alert.is_open() {
            self.is_warning = is_warning;
        }
    }
}

/// This is worse than any number of unknown items.
fn unknown_list(cause: &str) -> News {
    let explanation = Explanation { severity: u32::MAX, ..Explanation::default() };
    News::State { state: ItemState::Failed, text: Some(cause.into()), since_ms: None, explanation }
}
