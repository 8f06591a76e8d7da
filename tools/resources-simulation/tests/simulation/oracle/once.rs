//! Checks guarantee 2: no problem is reported twice, and no alert is raised without a problem.

use std::collections::BTreeMap;

use resources_model::contract::{AlertMessage, EndReason};

use super::subject::Subject;
use super::truth::after;
use super::{Oracle, Violations, subject_of};
use crate::story::{Channel, Component, Host, MINUTE};

pub(super) fn check(oracle: &Oracle<'_>, violations: &mut Violations) {
    check_ids(oracle, violations);
    Channel::ALL.into_iter().for_each(|channel| check_messages(oracle, channel, violations));
}

/// Checks that each alert id corresponds to a different real problem.
fn check_ids(oracle: &Oracle<'_>, violations: &mut Violations) {
    let transcript = oracle.transcript;
    let notified = transcript
        .notifications
        .iter()
        .flat_map(|it| it.alerts.iter().map(|listed| (it.at, &listed.alert)));
    let mut messages: Vec<(u64, &AlertMessage)> =
        transcript.published.iter().map(|(at, it)| (*at, it)).chain(notified).collect();
    messages.sort_by_key(|(at, _)| *at);
    let mut alerts: Vec<(u64, &AlertMessage)> = Vec::new();
    for &(at, alert) in &messages {
        if alerts.iter().all(|(_, known)| known.id != alert.id) {
            alerts.push((at, alert));
        }
    }
    let mut unused: BTreeMap<_, _> =
        oracle.truths.iter().map(|(subject, it)| (subject, it.problems.clone())).collect();
    // Two cases allow a second alert for one problem. A container or site that is still starting
    // after a boot may have worked for a moment before it fails again. And a change of the rules
    // ends an alert, even while the hub cannot see its problem.
    for (subject, problems) in &mut unused {
        let is_starting = |time| oracle.world.at(time).host(Host::Nas).is_starting;
        let boots = oracle.world.spans(|state| state.host(Host::Nas).is_off);
        let failures = oracle.truths[subject].present.iter().chain(&boots).map(|it| it.start);
        let failures = failures.filter(|start| subject.is_served() && is_starting(start - 1));
        let changes = oracle.world.events.iter().filter(|it| subject.is_ended_by(it.kind));
        for start in failures.chain(changes.map(|it| it.at)) {
            problems.extend(problems.iter().find(|it| it.contains(&start)).map(|it| start..it.end));
        }
    }
    for &(at, alert) in &alerts {
        let describe = (&alert.host, alert.kind, &alert.resource, &alert.id);
        let is_true =
            |it: &Subject| oracle.truths[it].believed.iter().any(|span| span.contains(&at));
        let Some(subject) = subject_of(alert).filter(is_true) else {
            violations.add("an alert has a problem", at, describe);
            continue;
        };
        // An alert may replace one of another kind, as when a metric begins to flap, or an offline
        // host turns out to have been shut down.
        let succeeds_other_kind = messages.iter().any(|(ended_at, other)| {
            other.reason == Some(EndReason::Replaced)
                && subject_of(other) == Some(subject)
                && other.kind != alert.kind
                && *ended_at <= at + MINUTE
                && at < ended_at + MINUTE
        });
        let problems = unused.get_mut(&subject).expect("it is true");
        match problems.iter().position(|problem| problem.contains(&at)) {
            _ if succeeds_other_kind || oracle.world.may_forget(at) => {}
            Some(index) => drop(problems.remove(index)),
            None => violations.add("one problem has one id", at, describe),
        }
    }
    let entries = transcript.cleared.iter().chain(transcript.dashboard(u64::MAX));
    for entry in entries.filter(|entry| alerts.iter().all(|(_, alert)| alert.id != entry.id)) {
        violations.add("each entry is an alert", oracle.world.span.end, entry);
    }
}

/// Checks that `channel` gets a message twice only if the observer was killed before it could store
/// the delivery.
fn check_messages(oracle: &Oracle<'_>, channel: Channel, violations: &mut Violations) {
    let recording = oracle
        .world
        .spans(|state| state.runs(Component::Observer) && state.runs(Component::Broker));
    let downtimes = oracle.world.spans(|state| !state.runs(Component::Observer));
    let mut sent = BTreeMap::new();
    for notification in oracle.transcript.of(channel) {
        for listed in &notification.alerts {
            let (alert, at) = (&listed.alert, notification.at);
            let episode = listed.stays_open.then(|| alert.episode_ms());
            let reason = alert.end_reason().map(|reason| reason == EndReason::Replaced);
            let key = (&alert.id, reason, alert.repeat, episode, listed.unacknowledged_ms);
            let Some((first_at, first_id)) = sent.insert(key, (at, &notification.id)) else {
                continue;
            };
            let recorded_at = after(&recording, first_at, 30).unwrap_or(u64::MAX);
            let is_restarted =
                |until: u64| downtimes.iter().any(|down| (first_at..=until).contains(&down.start));
            if !is_restarted(if *first_id == notification.id { at } else { recorded_at.min(at) }) {
                violations.add("a channel gets each message once", at, (channel, key));
            }
        }
    }
}
