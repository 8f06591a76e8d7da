//! Raises and clears the alerts of checks and their certificates.

use resources_core::checks::Vote;
use resources_core::contract::{AlertKind, AlertMessage, EndReason, HostName, Level};
use resources_rules::alert_slot::{Context, Subject};
use resources_rules::condition::{Condition, ConditionRule};
use resources_rules::{Rules, severity};

use super::check::{Certificate, Check, Reading, Tally, is_failure};
use super::notes;
use crate::alerts::engine::Engine;
use crate::alerts::engine::node::Node;
use crate::defaults::{CHECK_RESULT_WAIT_MS, DAY_MS, FORGET_AFTER_MS};

/// What the places say of one condition.
#[derive(Debug)]
pub(super) enum Finding {
    Holds {
        since_ms: u64,
        note: String,
        severity: f64,
        /// Whether its alert waits, for further failures or as a parent may be the cause.
        is_held: bool,
    },
    Over,
    Unknown,
    End(EndReason),
}

impl Finding {
    /// Judges `condition` by it. Returns whether there is something new to store.
    pub(super) fn apply(
        &self,
        condition: &mut Condition,
        rule: ConditionRule<'_>,
        context: &mut Context<'_>,
    ) -> bool {
        let (now_ms, before) = (context.now_ms, (condition.holds, condition.is_idle()));
        let first = context.alerts.len();
        match self {
            Self::Holds { since_ms, note, severity, is_held } => {
                let subject = Subject { note: Some(note), severity: *severity, ..rule.subject };
                let rule = ConditionRule { subject, since_ms: Some(*since_ms), ..rule };
                condition.judge(true, now_ms, &rule.held(*is_held), context);
            }
            Self::Over => condition.judge(false, now_ms, &rule, context),
            Self::Unknown => condition.judge_unknown(now_ms),
            Self::End(reason) => condition.end(rule.subject, *reason, context),
        }
        context.alerts.len() > first || before != (condition.holds, condition.is_idle())
    }
}

impl Engine {
    /// Judges the checks and places that have a problem; with `only`, those of that place.
    pub(in crate::alerts::engine) fn judge_checks(
        &mut self,
        only: Option<&HostName>,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        self.review_places(now_ms, alerts);
        let is_its = |name: &str| {
            only.is_none_or(|place| self.checks.get(name).is_some_and(|it| it.is_made_from(place)))
        };
        let open: Vec<Box<str>> =
            self.checks.open.iter().filter(|name| is_its(name)).cloned().collect();
        for name in open {
            self.judge_check(&name, now_ms, alerts);
        }
        self.judge_places(only, now_ms, alerts);
    }

    /// Decides which places are heard, and forgets those that are none any more.
    fn review_places(&mut self, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        let checks = &mut self.checks;
        if checks.started_ms == 0 {
            checks.started_ms = now_ms;
        }
        // While nothing can be received, no place is to blame.
        let resumed_ms = match self.fleet.link_down_ms.is_some() || self.fleet.pipeline.is_raised()
        {
            true => now_ms + 1,
            false => checks.started_ms.max(self.fleet.listening_since_ms),
        };
        let mut gone = Vec::new();
        for (name, place) in &mut checks.places {
            let host = self.hosts.get(name);
            let absent_ms = host.and_then(|host| host.absent_since_ms());
            place.review(absent_ms, resumed_ms, checks.last_outage_ms, now_ms);
            let stale_ms = place.received_ms.max(resumed_ms).saturating_add(place.stale_after_ms);
            let is_old =
                self.fleet.steady.limit(now_ms).saturating_sub(stale_ms) >= FORGET_AFTER_MS;
            if place.has_ended || host.is_none() || (is_old && absent_ms.is_none()) {
                gone.push(name.clone());
            }
        }
        for host in &gone {
            checks.remove_place(EndReason::Gone, &mut Context { host, now_ms, alerts });
        }
    }

    fn judge_check(&mut self, name: &str, now_ms: u64, alerts: &mut Vec<AlertMessage>) {
        let Some(check) = self.checks.get(name) else { return };
        let [down, certificate] = match self.end_of(check, now_ms) {
            Some(reason) => [Finding::End(reason), Finding::End(reason)],
            None => {
                let tally = self.checks.tally(check, now_ms);
                let certificate = certificate_of(&tally, &self.rules, now_ms);
                [self.finding_of(name, tally, now_ms), certificate]
            }
        };
        let Some(check) = self.checks.checks.get_mut(name) else { return };
        let first = alerts.len();
        let context = &mut Context { host: &self.checks_host, now_ms, alerts };
        let own = &check.rule;
        let resources =
            [AlertMessage::CHECK, AlertMessage::CERTIFICATE].map(|it| [it, name].concat());
        let rule = ConditionRule {
            subject: Subject::of(&resources[0]),
            hold_ms: own.hold_ms,
            clear_hold_ms: own.clear_hold_ms,
            repeat_ms: own.repeat_ms,
            period_ms: check.readings.values().map(|it| it.period_ms).max().unwrap_or(0),
            ..ConditionRule::at_once(AlertKind::Failed, &self.checks_rules)
        };
        let of_certificate = ConditionRule {
            subject: Subject { level: Some(Level::Medium), ..Subject::of(&resources[1]) },
            hold_ms: 0,
            clear_hold_ms: own.certificate_clear_hold_ms,
            ..rule
        };
        self.checks.changed |= down.apply(&mut check.down, rule, context);
        self.checks.changed |= certificate.apply(&mut check.certificate, of_certificate, context);
        for alert in &mut alerts[first..] {
            alert.display_name.clone_from(&check.display_name);
        }
        if !check.needs_judging() {
            self.checks.open.remove(name);
            if check.readings.is_empty() {
                self.checks.checks.remove(name);
            }
        }
    }

    /// Why both alerts of `check` end, whatever the places say.
    fn end_of(&self, check: &Check, now_ms: u64) -> Option<EndReason> {
        if !check.rule.enabled {
            return Some(EndReason::RuleRemoved);
        }
        // The places of an alert that was taken over get time to send, once any place does.
        let is_awaited = check.adopted_ms.is_some_and(|adopted_ms| {
            let since_ms = adopted_ms.max(self.fleet.listening_since_ms);
            let until_ms = match self.checks.first_list_ms {
                0 => since_ms + FORGET_AFTER_MS,
                first_ms => since_ms.max(first_ms) + CHECK_RESULT_WAIT_MS,
            };
            now_ms < until_ms || !self.fleet.is_listening()
        });
        (check.readings.is_empty() && !is_awaited).then_some(EndReason::Gone)
    }

    fn finding_of(&self, name: &str, tally: Tally<'_>, now_ms: u64) -> Finding {
        let check = tally.check;
        match tally.is_down() {
            None => Finding::Unknown,
            Some(false) => Finding::Over,
            Some(true) => {
                let since_ms = tally.failed_ms().unwrap_or(now_ms);
                let note = notes::of_votes(&tally, &self.rules);
                let is_pending =
                    tally.clone().without(|it, _| it.is_pending).is_down() != Some(true);
                let is_held = !check.down.alert.is_raised()
                    && (is_pending
                        || self.parents_say(Node::Check(name), since_ms, now_ms).is_none_or(
                            |back_ms| {
                                let is_old =
                                    |it: &Reading, vote| is_failure(vote) && it.read_ms < back_ms;
                                tally.without(is_old).is_down() != Some(true)
                            },
                        ));
                Finding::Holds { since_ms, note, severity: 0.0, is_held }
            }
        }
    }
}

/// What follows from the certificate that is closest to its threshold.
fn certificate_of(tally: &Tally<'_>, rules: &Rules, now_ms: u64) -> Finding {
    let check = tally.check;
    let Some(threshold) = check.rule.certificate else {
        return Finding::End(EndReason::RuleRemoved);
    };
    let margin = |it: &Certificate| it.left.margin(threshold);
    let seen = tally.votes.iter().filter_map(|(place, it, _)| Some((*place, it.certificate?)));
    let current = seen.filter(|(_, it)| it.is_current);
    // Also by places without a vote: each may be sent another certificate.
    let recent = check.readings.values().filter(|reading| now_ms < reading.read_ms + DAY_MS);
    let mut last_seen = recent.filter_map(|reading| reading.certificate);
    match current.min_by(|one, other| margin(&one.1).total_cmp(&margin(&other.1))) {
        Some((place, lowest)) if check.is_expiring(&lowest) => {
            let note = notes::of_certificate(&lowest, rules.title(place));
            // It notifies again with a third of the time left, and when the certificate has expired.
            let severity = if margin(&lowest) <= 0.0 {
                3.0
            } else {
                severity::of_ratio(margin(&lowest).recip()).floor().min(1.0)
            };
            Finding::Holds { since_ms: now_ms, note, severity, is_held: false }
        }
        _ if tally.awaited > 0 || last_seen.any(|it| check.is_expiring(&it)) => Finding::Unknown,
        Some(_) => Finding::Over,
        // It passes everywhere without a certificate, as after a change to `tcp://`.
        None if !tally.votes.is_empty()
            && tally.votes.iter().all(|(.., vote)| *vote == Vote::Up) =>
        {
            Finding::End(EndReason::Gone)
        }
        None => Finding::Unknown,
    }
}
