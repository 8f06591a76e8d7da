//! Decides whether a location is *cut off* from the network. A location that is cut off raises one
//! alert, instead of one for each of its checks.
//!
//! That needs evidence: the location reports that it has no network connection, or all of its
//! checks fail while another location reaches one of the targets. Otherwise the targets count as
//! down.

use resources_model::checks::{Reach, Verdict, Vote};
use resources_model::contract::{EndReason, HostName};

use super::{Assessment, notes};
use crate::alerts::engine::checks::{Check, Location, Reading, Tally, is_failure};
use crate::alerts::engine::dependencies::{Graph, Node};
use crate::defaults::{CHECK_RESULT_WAIT_MS, CLOCK_MARGIN_MS};

/// The result of one check among the newest results that the location has sent.
#[derive(Clone, Copy)]
struct LocalResult<'a> {
    name: &'a str,
    check: &'a Check,
    reading: &'a Reading,
}

/// Assesses whether the location `name` is cut off.
pub(super) fn assess(name: &HostName, location: &Location, graph: Graph<'_>) -> Assessment {
    let results = graph.checks.all().filter_map(|(check_name, check)| {
        let reading = check.readings.get(name).filter(|reading| reading.list == location.lists)?;
        reading.registration.is_none().then_some(LocalResult { name: check_name, check, reading })
    });
    let readings = results.clone().map(|result| result.reading);
    // Test this before looking for a check that passes. A check of a service on the location itself
    // passes even without a network, so it must not clear the alert.
    if location.reach == Some(Reach::Disconnected) {
        return assess_disconnected(name, location, readings, graph);
    }
    if readings.clone().any(|reading| reading.vote == Some(Vote::Up)) {
        return Assessment::Over(None);
    }
    if location.reach == Some(Reach::Works) {
        // As no check passes here, `Reach::Works` means that fewer than two checks have a result,
        // and it takes two failures to show that a location is cut off. If the location runs fewer
        // than two checks, that can never happen, so the alert ends. Otherwise the checks without a
        // result may still fail.
        let is_gone = location.listed.is_some() && readings.clone().count() < 2;
        return if is_gone { Assessment::End(EndReason::Gone) } else { Assessment::Unknown };
    }
    if readings.clone().any(|reading| reading.is_awaited(graph.now_ms)) {
        return Assessment::Unknown;
    }
    let failures: Vec<_> = results.filter(|it| it.reading.vote.is_some_and(is_failure)).collect();
    assess_failures(name, location, &failures, graph)
}

/// Assesses a location at which no check passes, by what other locations say about its `failures`.
fn assess_failures(
    name: &HostName,
    location: &Location,
    failures: &[LocalResult<'_>],
    graph: Graph<'_>,
) -> Assessment {
    let readings: Vec<&Reading> = failures.iter().map(|failure| failure.reading).collect();
    let Some(since_ms) = readings.iter().map(|reading| reading.since_ms).max() else {
        return Assessment::Unknown;
    };
    let (mut passes_elsewhere, mut are_all_down) = (false, true);
    let (mut parents_explain_all, mut is_any_pending) = (true, false);
    for &LocalResult { name, check, reading } in failures {
        let tally = graph.checks.tally(check, graph.now_ms);
        if tally.is_down() == Some(true) {
            is_any_pending |= tally.without(|it, _| it.is_pending).is_down() != Some(true);
            continue;
        }
        are_all_down = false;
        parents_explain_all = parents_explain_all
            && (graph.parents_returned_ms(Node::Check(name), reading.since_ms))
                .is_none_or(|returned_ms| reading.read_ms < returned_ms);
        let tally = after_failure(tally, reading, graph.now_ms);
        passes_elsewhere |= tally.verdict_with(Vote::Down) == Verdict::Up;
    }
    if are_all_down {
        // The targets themselves are down. The location's alert stays until the checks have raised
        // their own alerts, which replace it.
        return if is_any_pending {
            Assessment::Unknown
        } else {
            Assessment::End(EndReason::Replaced)
        };
    }
    let is_raised = location.cut_off.alert.is_raised();
    if !passes_elsewhere && !is_raised {
        return Assessment::Unknown;
    }
    let is_suppressed = !is_raised
        && (parents_explain_all
            || readings.iter().all(|it| it.is_pending)
            || (graph.parents_returned_ms(Node::Host(name), since_ms))
                .is_none_or(|returned_ms| readings.iter().all(|it| it.read_ms < returned_ms)));
    Assessment::Met {
        since_ms,
        note: notes::describe_failures(&readings),
        severity: 0.0,
        is_suppressed,
    }
}

/// Assesses a location that reports that it has no network connection.
fn assess_disconnected<'a>(
    name: &HostName,
    location: &Location,
    readings: impl Iterator<Item = &'a Reading> + Clone,
    graph: Graph<'_>,
) -> Assessment {
    let disconnected = readings.filter(|reading| reading.is_disconnected);
    let Some(since_ms) = disconnected.clone().map(|reading| reading.since_ms).min() else {
        return Assessment::Unknown;
    };
    let is_suppressed = !location.cut_off.alert.is_raised()
        && (graph.parents_returned_ms(Node::Host(name), since_ms))
            .is_none_or(|returned_ms| disconnected.clone().all(|it| it.read_ms < returned_ms));
    let note = "it has lost its network link or route, so its checks cannot run".to_owned();
    Assessment::Met { since_ms, note, severity: 0.0, is_suppressed }
}

/// Removes those passing results of other locations from `tally` that do not prove that the target
/// was reachable during `failure`. A result proves nothing if the other location has not run the
/// check since the failure began, or if its check only began to pass after the failure was read.
fn after_failure<'a>(tally: Tally<'a>, failure: &Reading, now_ms: u64) -> Tally<'a> {
    let is_patient = now_ms < failure.since_ms + CHECK_RESULT_WAIT_MS;
    tally.without(|other, vote| {
        let is_older = is_patient && other.read_ms <= failure.since_ms + CLOCK_MARGIN_MS;
        vote == Vote::Up && (is_older || failure.read_ms <= other.since_ms + CLOCK_MARGIN_MS)
    })
}
