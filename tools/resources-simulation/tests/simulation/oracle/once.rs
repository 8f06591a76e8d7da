//! Checks guarantee 2: no problem is reported twice, and no alert is raised without a problem.

use std::collections::BTreeMap;

use resources_model::contract::{AlertMessage, EndReason};

use super::subject::Subject;
use super::truth::{after, touches};
use super::{Findings, Oracle, first_excuse, subject_of};
use crate::story::{Channel, Component, Host, MINUTE};
use crate::world::State;

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    check_ids(oracle, findings);
    Channel::ALL.into_iter().for_each(|channel| check_messages(oracle, channel, findings));
}

/// Checks that each alert id corresponds to a different real problem.
fn check_ids(oracle: &Oracle<'_>, findings: &mut Findings) {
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
        let subject = subject_of(alert).filter(is_true);
        findings.require("2: an alert has a problem", subject.is_some(), at, describe);
        let Some(subject) = subject else { continue };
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
        let excuse = first_excuse([
            (succeeds_other_kind, "its problem has changed"),
            (
                matches!(subject, Subject::Clock(_)) && is_disturbed(oracle, subject, at),
                "the hub cannot compare the clocks all the time",
            ),
            (oracle.world.may_forget(at), "it is in neither the observer's file nor the broker"),
        ]);
        let index = problems.iter().position(|problem| problem.contains(&at));
        findings.require_unless(excuse, "2: one problem has one id", index.is_some(), at, describe);
        if let Some(index) = index.filter(|_| excuse.is_none()) {
            problems.remove(index);
        }
    }
    for entry in transcript.cleared.iter().chain(transcript.dashboard(u64::MAX)) {
        let is_known = alerts.iter().any(|(_, alert)| alert.id == entry.id);
        findings.require("2: each entry is an alert", is_known, oracle.world.span.end, entry);
    }
}

/// Whether a host or a part of the hub has been down since the problem of `subject` began.
pub(super) fn is_disturbed(oracle: &Oracle<'_>, subject: Subject, time: u64) -> bool {
    let is_down = |state: &State| {
        state.hosts.iter().any(|it| !it.is_online())
            || Component::ALL.iter().any(|it| *it != Component::Web && !state.runs(*it))
    };
    touches(
        &oracle.world.spans(is_down),
        &(oracle.truths[&subject].believed_since(time) - MINUTE..time),
    )
}

/// Checks that `channel` gets a message twice only if the observer was killed before it could store
/// the delivery.
fn check_messages(oracle: &Oracle<'_>, channel: Channel, findings: &mut Findings) {
    let recording = oracle
        .world
        .spans(|state| state.runs(Component::Observer) && state.runs(Component::Broker));
    let downtimes = oracle.world.spans(|state| !state.runs(Component::Observer));
    let mut sent = BTreeMap::new();
    for notification in oracle.transcript.of(channel) {
        for listed in &notification.alerts {
            let (alert, at) = (&listed.alert, notification.at);
            let episode = listed.stays_open.then(|| alert.episode_ms());
            // An incident that outlives its alert gets a second end, which resolves it.
            let reason =
                alert.end_reason().map(|it| channel == Channel::Pager && it.resolves_incident());
            let key = (&alert.id, reason, alert.repeat, episode, listed.unacknowledged_ms);
            let first = sent.insert(key, (at, &notification.id));
            let is_restarted = first.is_some_and(|(first_at, first_id)| {
                let recorded_at = after(&recording, first_at, 30).unwrap_or(u64::MAX);
                let until = if *first_id == notification.id { at } else { recorded_at.min(at) };
                downtimes.iter().any(|down| (first_at..=until).contains(&down.start))
            });
            let excuse =
                is_restarted.then_some("the observer is killed before it has noted the delivery");
            findings.require_unless(
                excuse,
                "2: a channel gets each message once",
                first.is_none(),
                at,
                (channel, key),
            );
        }
    }
}
