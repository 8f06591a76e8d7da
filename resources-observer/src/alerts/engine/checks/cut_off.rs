//! The one alert of a location that is cut off.
//!
//! It needs evidence: the location reports that it has no network connection, or all of its checks fail
//! while another location reaches one of the targets. Otherwise the targets are down.

use resources_core::checks::{Reach, Verdict, Vote};
use resources_core::contract::{AlertKind, AlertMessage, EndReason, HostName};
use resources_rules::alert_slot::{Context, Subject};
use resources_rules::condition::ConditionRule;

use super::check::{Reading, Tally, is_failure};
use super::judge::Finding;
use super::notes;
use super::place::{Place, Standing};
use crate::alerts::engine::Engine;
use crate::alerts::engine::node::Node;
use crate::defaults::{CHECK_RESULT_WAIT_MS, CLOCK_MARGIN_MS};

pub(super) const SUBJECT: Subject<'static> = Subject::of(AlertMessage::CUT_OFF);

impl Engine {
    /// Each place costs a walk over all checks, so a list has `only` its own judged.
    pub(super) fn judge_places(
        &mut self,
        only: Option<&HostName>,
        now_ms: u64,
        alerts: &mut Vec<AlertMessage>,
    ) {
        let has_problem = |(_, place): &(&HostName, &Place)| {
            !place.cut_off.is_idle() || place.reach.is_some_and(|reach| reach != Reach::Works)
        };
        let places = self.checks.places.iter().filter(has_problem);
        let places = places.filter(|(name, _)| only.is_none_or(|only| only == *name));
        for name in places.map(|(name, _)| name.clone()).collect::<Vec<_>>() {
            let Some(host) = self.hosts.get(&name) else { continue };
            let own = &host.rules.cut_off;
            let finding = match self.checks.places.get(&name) {
                _ if !own.enabled && !host.awaits_labels => Finding::End(EndReason::RuleRemoved),
                Some(place) if own.enabled && place.standing == Standing::Heard => {
                    self.finding_of_place(&name, place, now_ms)
                }
                _ => Finding::Unknown,
            };
            let rule = ConditionRule {
                subject: SUBJECT,
                hold_ms: own.hold_ms,
                clear_hold_ms: own.clear_hold_ms,
                repeat_ms: own.repeat_ms,
                ..ConditionRule::at_once(AlertKind::Failed, &host.rules)
            };
            let Some(place) = self.checks.places.get_mut(&name) else { continue };
            let context = &mut Context { host: &name, now_ms, alerts };
            self.checks.changed |= finding.apply(&mut place.cut_off, rule, context);
        }
    }

    fn finding_of_place(&self, name: &HostName, place: &Place, now_ms: u64) -> Finding {
        let own = self.checks.all().filter_map(|it| Some((it, it.1.readings.get(name)?)));
        let own = own.filter(|(_, reading)| reading.list == place.lists);
        let readings = own.clone().map(|(_, reading)| reading);
        // Checks of the location's own services still pass then.
        if place.reach == Some(Reach::Disconnected) {
            return self.finding_of_disconnected(name, place, readings, now_ms);
        }
        if readings.clone().any(|reading| reading.vote == Some(Vote::Up)) {
            return Finding::Over;
        }
        if place.reach == Some(Reach::Works) {
            // Two checks that have no result may both fail.
            let is_gone = place.listed.is_some_and(|count| count < 2);
            return if is_gone { Finding::End(EndReason::Gone) } else { Finding::Unknown };
        }
        let failing = own.filter(|(_, reading)| reading.vote.is_some_and(is_failure));
        let failures: Vec<&Reading> = failing.clone().map(|(_, reading)| reading).collect();
        let since_ms = failures.iter().map(|reading| reading.since_ms).max();
        let is_owed = readings.clone().any(|reading| reading.is_awaited(now_ms));
        let Some(since_ms) = since_ms.filter(|_| !is_owed) else { return Finding::Unknown };

        let (mut passes_elsewhere, mut is_any_not_down) = (false, false);
        let (mut parents_explain_all, mut is_any_pending) = (true, false);
        for ((check_name, check), reading) in failing {
            let tally = self.checks.tally(check, now_ms);
            if tally.is_down() == Some(true) {
                is_any_pending |= tally.without(|it, _| it.is_pending).is_down() != Some(true);
                continue;
            }
            is_any_not_down = true;
            parents_explain_all = parents_explain_all
                && (self.parents_say(Node::Check(check_name), reading.since_ms, now_ms))
                    .is_none_or(|back_ms| reading.read_ms < back_ms);
            let tally = after_failure(tally, reading, now_ms);
            passes_elsewhere |= tally.verdict_with(Vote::Down) == Verdict::Up;
        }
        if !is_any_not_down {
            // It stays until the alerts of the checks are there to replace it.
            return if is_any_pending {
                Finding::Unknown
            } else {
                Finding::End(EndReason::Replaced)
            };
        }
        if !passes_elsewhere && !place.cut_off.alert.is_raised() {
            return Finding::Unknown;
        }
        let is_held = !place.cut_off.alert.is_raised()
            && (parents_explain_all
                || failures.iter().all(|it| it.is_pending)
                || (self.parents_say(Node::Host(name), since_ms, now_ms))
                    .is_none_or(|back_ms| failures.iter().all(|it| it.read_ms < back_ms)));
        Finding::Holds { since_ms, note: notes::of_failures(&failures), severity: 0.0, is_held }
    }

    fn finding_of_disconnected<'a>(
        &self,
        name: &HostName,
        place: &Place,
        readings: impl Iterator<Item = &'a Reading> + Clone,
        now_ms: u64,
    ) -> Finding {
        let disconnected = readings.filter(|reading| reading.is_disconnected);
        let Some(since_ms) = disconnected.clone().map(|reading| reading.since_ms).min() else {
            return Finding::Unknown;
        };
        let is_held = !place.cut_off.alert.is_raised()
            && (self.parents_say(Node::Host(name), since_ms, now_ms))
                .is_none_or(|back_ms| disconnected.clone().all(|it| it.read_ms < back_ms));
        let note = "it has lost its network link or route, so its checks cannot run".to_owned();
        Finding::Holds { since_ms, note, severity: 0.0, is_held }
    }
}

/// `tally` with those passing places awaited that may have seen another state of the target than `failure`:
/// they have not checked since it began, or the target has recovered since it was read.
fn after_failure<'a>(tally: Tally<'a>, failure: &Reading, now_ms: u64) -> Tally<'a> {
    let is_patient = now_ms < failure.since_ms + CHECK_RESULT_WAIT_MS;
    tally.without(|other, vote| {
        let is_older = is_patient && other.read_ms <= failure.since_ms + CLOCK_MARGIN_MS;
        vote == Vote::Up && (is_older || failure.read_ms <= other.since_ms + CLOCK_MARGIN_MS)
    })
}
