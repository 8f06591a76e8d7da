//! Raises and clears the alerts of checks, of their certificates and domains, and of locations that
//! are *cut off*: that have lost their own network connection.
//!
//! Each alert is evaluated in two steps. First, a function reads the dependencies and the *votes*,
//! which are the check's results at each location, and returns an [`Assessment`]. Second, the
//! assessment is applied to the alert's [`Condition`], which handles the hold times and raises or
//! clears the alert.

mod cut_off;
mod notes;

use resources_model::checks::{Reach, Registration, Vote};
use resources_model::contract::{AlertEdit, AlertKind, AlertMessage, EndReason, HostName, Level};
use resources_rules::alert_slot::{AlertContext, Subject};
use resources_rules::condition::{Condition, ConditionRule};
use resources_rules::{Rules, fingerprint_of, severity};

use super::checks::{
    CUT_OFF, Certificate, Check, Checks, LocationStatus, Reading, Tally, Unlisted, is_failure,
    labels_of,
};
use super::dependencies::{Dependencies, Graph, Node};
use super::hosts::Hosts;
use super::step::{CHECKS_HOST, Step};
use crate::defaults::{AFTER_MAINTENANCE_MS, CHECK_RESULT_WAIT_MS, DAY_MS, FORGET_AFTER_MS};

/// The parts of the engine from which the alerts of checks follow.
#[derive(Debug)]
pub(super) struct CheckAlerts<'a> {
    pub(super) checks: &'a mut Checks,
    pub(super) hosts: &'a Hosts,
    pub(super) dependencies: &'a Dependencies,
}

impl CheckAlerts<'_> {
    /// Evaluates the checks and locations that have a problem.
    ///
    /// Evaluating a location takes a pass over all checks, which is too slow to do for all
    /// locations after each sample. So `only` can limit the work to the location that sent the
    /// sample, and to that location's checks.
    pub(super) fn evaluate(&mut self, only: Option<&HostName>, step: &mut Step<'_>) {
        self.checks.review_locations(self.hosts, step);
        for name in self.checks_with_a_problem(only) {
            self.evaluate_check(&name, step);
        }
        for name in self.locations_with_a_problem(only) {
            self.evaluate_location(&name, step);
        }
    }

    fn checks_with_a_problem(&self, only: Option<&HostName>) -> Vec<Box<str>> {
        let is_chosen = |name: &str| {
            only.is_none_or(|location| self.checks.get(name).is_some_and(|it| it.runs_at(location)))
        };
        self.checks.open.iter().filter(|name| is_chosen(name)).cloned().collect()
    }

    fn locations_with_a_problem(&self, only: Option<&HostName>) -> Vec<HostName> {
        let chosen = self.checks.locations.iter().filter(|(name, location)| {
            let is_failing = location.reach.is_some_and(|reach| reach != Reach::Works);
            (is_failing || !location.cut_off.is_idle()) && only.is_none_or(|only| only == *name)
        });
        chosen.map(|(name, _)| name.clone()).collect()
    }

    /// Evaluates whether the check `name` is down, and whether its certificate or domain expires.
    fn evaluate_check(&mut self, name: &str, step: &mut Step<'_>) {
        let graph = self.dependencies.graph(self.hosts, self.checks, step);
        let Some([down, certificate, domain]) = assess_check(name, graph) else { return };

        let Checks { checks, open, changed, host_rules, .. } = &mut *self.checks;
        let Some(check) = checks.get_mut(name) else { return };
        let [down_resource, certificate_resource, domain_resource] =
            [AlertMessage::CHECK, AlertMessage::CERTIFICATE, AlertMessage::DOMAIN]
                .map(|prefix| [prefix, name].concat());
        let down_rule = ConditionRule {
            subject: Subject::of(&down_resource),
            hold_ms: check.rule.hold_ms,
            clear_hold_ms: check.rule.clear_hold_ms,
            repeat_ms: check.rule.repeat_ms,
            delay_ms: check.hold_ms(),
            settings: fingerprint_of(&[
                check.edited_ms,
                check.rule.locations.map_or(0, |it| it.get().into()),
            ]),
            edit: AlertEdit::Check,
            period_ms: check.readings.values().map(|it| it.period_ms).max().unwrap_or(0),
            ..ConditionRule::at_once(AlertKind::Failed, host_rules)
        };
        let certificate_rule = ConditionRule {
            subject: Subject { level: Some(Level::Medium), ..Subject::of(&certificate_resource) },
            hold_ms: 0,
            clear_hold_ms: check.rule.certificate_clear_hold_ms,
            delay_ms: 0,
            edit: AlertEdit::Threshold,
            settings: fingerprint_of(&[
                check.edited_ms,
                check.rule.certificate.map_or(0, f64::to_bits),
            ]),
            ..down_rule
        };
        let domain_rule = ConditionRule {
            subject: Subject { resource: Some(&domain_resource), ..certificate_rule.subject },
            clear_hold_ms: 0,
            ..certificate_rule
        };
        let first_alert = step.alerts.len();
        let context = &mut step.context(&CHECKS_HOST);
        *changed |= down.apply(&mut check.down, down_rule, context);
        *changed |= certificate.apply(&mut check.certificate, certificate_rule, context);
        *changed |= domain.apply(&mut check.domain, domain_rule, context);
        for alert in &mut step.alerts[first_alert..] {
            alert.display_name.clone_from(&check.display_name);
            alert.labels = labels_of(check.group.as_ref());
            if let Some(unlisted) = check.unlisted.filter(|_| check.readings.is_empty()) {
                let progress = alert.progress.get_or_insert_default();
                progress.paused = unlisted == Unlisted::Paused;
                progress.edit = (unlisted == Unlisted::Removed).then_some(AlertEdit::Removal);
                alert.reason = Some(EndReason::RuleRemoved);
            }
        }

        if !check.needs_evaluation(step.now_ms) {
            open.remove(name);
            if check.readings.is_empty() {
                checks.remove(name);
            }
        }
    }

    /// Evaluates whether the location `name` is cut off.
    fn evaluate_location(&mut self, name: &HostName, step: &mut Step<'_>) {
        let Some(host) = self.hosts.get(name) else { return };
        let Some(location) = self.checks.locations.get(name) else { return };
        let rule = &host.rules.cut_off;
        let assessment = if !rule.enabled && !host.awaits_labels {
            Assessment::End(EndReason::RuleRemoved)
        } else if rule.enabled && location.status == LocationStatus::Reporting {
            cut_off::assess(name, location, self.dependencies.graph(self.hosts, self.checks, step))
        } else {
            Assessment::Unknown
        };
        let rule = ConditionRule {
            subject: CUT_OFF,
            hold_ms: rule.hold_ms,
            clear_hold_ms: rule.clear_hold_ms,
            repeat_ms: rule.repeat_ms,
            delay_ms: rule.hold_ms,
            ..ConditionRule::at_once(AlertKind::Failed, &host.rules)
        };
        let Some(location) = self.checks.locations.get_mut(name) else { return };
        self.checks.changed |=
            assessment.apply(&mut location.cut_off, rule, &mut step.context(name));
    }
}

/// What the locations say about one condition.
#[derive(Debug)]
enum Assessment {
    /// The problem is present, and began at `since_ms`.
    Met {
        since_ms: u64,
        note: String,
        severity: f64,
        /// Whether a new alert must wait: because the check has not failed often enough yet, or
        /// because maintenance or a parent in `depends_on` may be the cause.
        is_suppressed: bool,
    },
    /// The problem is absent. The value is since when, if the results say so.
    Over(Option<u64>),
    /// The results do not tell, so the alert stays as it is.
    Unknown,
    /// The alert must end at once, without a recovery.
    End(EndReason),
}

impl Assessment {
    /// Applies the assessment to `condition`. Returns whether there is something new to store.
    fn apply(
        &self,
        condition: &mut Condition,
        rule: ConditionRule<'_>,
        context: &mut AlertContext<'_>,
    ) -> bool {
        let (now_ms, before) = (context.now_ms, (condition.is_met, condition.is_idle()));
        let first = context.alerts.len();
        match self {
            Self::Met { since_ms, note, severity, is_suppressed } => {
                let subject = Subject { note: Some(note), severity: *severity, ..rule.subject };
                let rule = ConditionRule { subject, since_ms: Some(*since_ms), ..rule };
                condition.evaluate(true, now_ms, &rule.suppressed(*is_suppressed), context);
            }
            Self::Over(ended_ms) => condition.evaluate(
                false,
                now_ms,
                &ConditionRule { ended_ms: *ended_ms, ..rule },
                context,
            ),
            Self::Unknown => condition.mark_unknown(now_ms),
            Self::End(reason) => condition.end(rule.subject, *reason, context),
        }
        context.alerts.len() > first || before != (condition.is_met, condition.is_idle())
    }
}

/// Assesses whether the check `name` is down, its certificate expires, and its domain expires.
fn assess_check(name: &str, graph: Graph<'_>) -> Option<[Assessment; 3]> {
    let check = graph.checks.get(name)?;
    if let Some(reason) = end_reason(check, graph) {
        return Some([reason; 3].map(Assessment::End));
    }
    let tally = graph.checks.tally(check, graph.now_ms);
    let certificate = assess_certificate(&tally, graph.rules, graph.now_ms);
    let domain = assess_domain(&tally, graph.now_ms);
    Some([assess_votes(name, tally, graph), certificate, domain])
}

/// The reason to end all alerts of `check` regardless of any votes, if there is one.
fn end_reason(check: &Check, graph: Graph<'_>) -> Option<EndReason> {
    if !check.rule.enabled {
        return Some(EndReason::RuleRemoved);
    }
    // If the check's alert was taken over from an earlier process, no location may have reported
    // the check yet. The locations get time to do so, counted from the first results that any
    // location sends.
    let is_awaited = check.adopted_ms.is_some_and(|adopted_ms| {
        let since_ms = adopted_ms.max(graph.fleet.listening_since_ms);
        let until_ms = match graph.checks.first_list_ms {
            0 => since_ms + FORGET_AFTER_MS,
            first_ms => since_ms.max(first_ms) + CHECK_RESULT_WAIT_MS,
        };
        graph.now_ms < until_ms || !graph.fleet.is_listening()
    });
    (check.readings.is_empty() && !is_awaited).then_some(EndReason::Gone)
}

/// Assesses whether the check `name` is down.
/// A new alert waits for "Failures before an alert" (`failures`), to ignore short outages.
fn assess_votes(name: &str, tally: Tally<'_>, graph: Graph<'_>) -> Assessment {
    match tally.is_down() {
        None => return Assessment::Unknown,
        Some(false) => return Assessment::Over(tally.passed_ms()),
        Some(true) => {}
    }
    let since_ms = tally.failed_ms().unwrap_or(graph.now_ms);
    let note = notes::describe_votes(&tally, graph.rules);
    let is_raised = tally.check.down.alert.is_raised();
    let needs_more_failures = tally.clone().without(|it, _| it.is_pending).is_down() != Some(true);
    // Failures from before a parent returned, or maintenance ended, do not count against the check.
    let may_be_explained = || {
        graph.parents_returned_ms(Node::Check(name), since_ms).is_none_or(|returned_ms| {
            let ended_ms = Some(graph.fleet.maintenance.end_ms(name));
            // The next result of a check that runs rarely is not waited for.
            let ended_ms = ended_ms.filter(|ms| graph.now_ms < ms + AFTER_MAINTENANCE_MS);
            let excused_ms = returned_ms.max(ended_ms.unwrap_or(0));
            let is_old = |it: &Reading, vote| is_failure(vote) && it.read_ms < excused_ms;
            tally.without(is_old).is_down() != Some(true)
        })
    };
    let is_suppressed = !is_raised && (needs_more_failures || may_be_explained());
    Assessment::Met { since_ms, note, severity: 0.0, is_suppressed }
}

/// Decides the certificate alert, which warns before an SSL (TLS) certificate expires. Among
/// the certificates that the locations see, the one closest to its threshold counts.
fn assess_certificate(tally: &Tally<'_>, rules: &Rules, now_ms: u64) -> Assessment {
    let check = tally.check;
    let Some(threshold) = check.rule.certificate else {
        return Assessment::End(EndReason::RuleRemoved);
    };
    let margin = |it: &Certificate| it.left.margin(threshold);
    let seen =
        tally.votes.iter().filter_map(|(location, it, _)| Some((*location, it.certificate?)));
    let current = seen.filter(|(_, it)| it.is_current);
    // Each location may be served a different certificate. So the alert does not clear while any
    // location has seen an expiring one within the last day, even if that location has no vote now.
    let recent = check.readings.values().filter(|reading| now_ms < reading.read_ms + DAY_MS);
    let mut last_seen = recent.filter_map(|reading| reading.certificate);
    match current.min_by(|one, other| margin(&one.1).total_cmp(&margin(&other.1))) {
        Some((location, lowest)) if check.is_expiring(&lowest) => {
            let note = notes::describe_certificate(&lowest, rules.title(location));
            // The severity rises, so that the alert notifies again, when the time left has shrunk
            // to a third of the threshold, and when the certificate has expired.
            let severity = if margin(&lowest) <= 0.0 {
                3.0
            } else {
                severity::of_ratio(margin(&lowest).recip()).floor().min(1.0)
            };
            Assessment::Met { since_ms: now_ms, note, severity, is_suppressed: false }
        }
        _ if tally.awaited > 0 || last_seen.any(|it| check.is_expiring(&it)) => Assessment::Unknown,
        Some(_) => Assessment::Over(None),
        // The check passes everywhere without a certificate, as after a change to `tcp://`.
        None if !tally.votes.is_empty()
            && tally.votes.iter().all(|(.., vote)| *vote == Vote::Up) =>
        {
            Assessment::End(EndReason::Gone)
        }
        None => Assessment::Unknown,
    }
}

/// Decides the alert that warns before a domain expires.
fn assess_domain(tally: &Tally<'_>, now_ms: u64) -> Assessment {
    let registrations = tally.votes.iter().filter_map(|(_, reading, _)| reading.registration);
    let Some(latest) = Registration::agreed(registrations.map(|it| (it, true))) else {
        let has_other_type = !tally.votes.is_empty() && tally.awaited == 0;
        return if has_other_type { Assessment::End(EndReason::Gone) } else { Assessment::Unknown };
    };
    let Some(days) = latest.days_left(now_ms) else { return Assessment::Unknown };
    if !latest.needs_renewal(now_ms) {
        return Assessment::Over(None);
    }
    // The alert notifies again at a third of its threshold, and on the last day.
    let steps = [f64::from(latest.renew_days) / 3.0, 1.0].map(|step| f64::from(days < step));
    let (note, severity) = (notes::describe_days_left(days), steps.iter().sum());
    Assessment::Met { since_ms: now_ms, note, severity, is_suppressed: false }
}
