//! Checks guarantee 3: once a problem is over, the dashboard and the last notification say so.

use std::collections::{BTreeMap, BTreeSet};

use resources_model::contract::{AlertState, EndReason};

use super::reported::{REFUSED_RETRY, raised, windows, within};
use super::subject::Subject;
use super::truth::{after, covers};
use super::{Findings, Notified, Oracle, first_excuse, subject_of_entry};
use crate::story::{Channel, Component, EventKind, MINUTE};
use crate::world::State;

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    check_dashboard(oracle, findings);
    for channel in Channel::ALL {
        let notified = oracle.notified(channel);
        check_channel(oracle, channel, &notified, findings);
        notified.iter().for_each(|it| check_end(oracle, it, findings));
        // The pager's ends name their incident, so it cannot take one for another's.
        if channel != Channel::Pager {
            check_all_clears(oracle, channel, &notified, findings);
        }
    }
}

/// Returns the times at which to verify that `subject` is shown as healthy. Each period without a
/// problem gives up to two: the first moment at which `is_ready` has held for `wait`, and the last
/// moment of the period.
fn calm_times(
    oracle: &Oracle<'_>,
    subject: Subject,
    wait: u64,
    is_ready: impl Fn(&State) -> bool,
) -> Vec<u64> {
    let believed = &oracle.truths[&subject].believed;
    let ready = if believed.is_empty() { Vec::new() } else { oracle.world.spans(is_ready) };
    let ends = believed.iter().skip(1).map(|next| next.start).chain([oracle.world.span.end]);
    let calm = believed.iter().zip(ends).flat_map(|(problem, end)| {
        let times = [
            after(&ready, problem.end, wait),
            after(&ready, problem.end.max(end - wait - 1), wait),
        ];
        times.into_iter().flatten().filter(move |time| *time < end)
    });
    calm.collect()
}

fn check_dashboard(oracle: &Oracle<'_>, findings: &mut Findings) {
    for &subject in oracle.truths.keys() {
        let is_current = |state: &State| {
            [Component::Web, Component::Broker, Component::Observer]
                .iter()
                .all(|it| state.runs(*it))
        };
        for time in calm_times(oracle, subject, 30, is_current) {
            let mut entries = oracle.transcript.dashboard(time).iter();
            let is_shown = entries
                .any(|entry| subject_of_entry(entry) == Some(subject) && !entry.is_dormant());
            findings.require(
                "3: the dashboard shows no problem that is over",
                !is_shown,
                time,
                subject,
            );
        }
    }
}

fn check_channel(
    oracle: &Oracle<'_>,
    channel: Channel,
    notified: &[Notified<'_>],
    findings: &mut Findings,
) {
    let mut ended = BTreeSet::new();
    for &subject in oracle.truths.keys() {
        let is_reachable = |state: &State| {
            let is_settling = state.hosts.iter().any(|host| host.is_settling);
            state.works(channel)
                && state.runs(Component::Observer)
                && !subject.is_muted(state)
                && !is_settling
        };
        let wait = 3 * MINUTE + oracle.delivery_time(Channel::Phone);
        for time in calm_times(oracle, subject, wait, is_reachable) {
            // A channel that has refused an end is sent it again only after a pause.
            if oracle.happens(&(time - REFUSED_RETRY - wait..time), |it| {
                it == EventKind::ChannelRefuses(channel)
            }) {
                continue;
            }
            let about_subject = notified.iter().filter(|it| it.subject == subject && it.at <= time);
            let last: BTreeMap<_, _> = about_subject.map(|it| (&it.listed.alert.id, it)).collect();
            for Notified { at, listed, .. } in last.into_values() {
                let (alert, world) = (&listed.alert, oracle.world);
                // While an alert stays open between episodes, the pager's incident stays open too.
                // For a metric, the other channels are then only notified that the problem recurs.
                let stays_open = oracle.transcript.was_dormant(&alert.id)
                    || alert.progress().recurrence.is_some();
                let needs_end = match channel {
                    Channel::Pager => !stays_open,
                    _ if alert.progress().is_dormant() => false,
                    _ => {
                        subject.is_outage()
                            || !(stays_open || matches!(subject, Subject::Restart(_)))
                    }
                };
                // Each end is counted once, and not again after every later problem.
                if alert.state == AlertState::Cleared && !ended.insert(&alert.id) {
                    continue;
                }
                let excuse = first_excuse([
                    (world.may_forget(*at), "it is in neither the observer's file nor the broker"),
                    (
                        world.may_seem_undelivered(channel, *at),
                        "the observer is killed at once, and the channel then fails",
                    ),
                ]);
                let holds = alert.state == AlertState::Cleared || !needs_end;
                findings.require_unless(
                    excuse,
                    "3: a problem that was announced gets its end",
                    holds,
                    time,
                    (subject, channel, &alert.id),
                );
            }
        }
    }
}

fn check_end(
    oracle: &Oracle<'_>,
    &Notified { at, subject, listed, .. }: &Notified<'_>,
    findings: &mut Findings,
) {
    let (alert, world) = (&listed.alert, oracle.world);
    let Some(reason) = alert.end_reason().filter(|reason| *reason != EndReason::Replaced) else {
        return;
    };
    let ended_at = world.time_of(alert.timestamp_ms, at);
    let first = oracle.transcript.published.iter().find(|(_, first)| first.id == alert.id);
    let raised_at = first.map_or(ended_at, |(at, first)| world.time_of(first.timestamp_ms, *at));
    // A backlog may end an earlier problem while a later one is present.
    let since = oracle.truths[&subject].believed_since(raised_at.min(ended_at));
    let lasts = covers(&oracle.truths[&subject].present, &(since..ended_at));
    findings.require("3: no alert ends while its problem lasts", !lasts, at, (subject, reason));
}

/// Checks that the end of an earlier problem does not arrive while the subject is down again. A
/// channel that catches up after a failure may get it, if the new problem follows.
fn check_all_clears(
    oracle: &Oracle<'_>,
    channel: Channel,
    notified: &[Notified<'_>],
    findings: &mut Findings,
) {
    let delivery = oracle.delivery_time(channel);
    let is_all_clear = |it: &Notified<'_>| {
        it.listed.stays_open || it.listed.alert.end_reason() == Some(EndReason::Recovered)
    };
    for &subject in oracle.truths.keys().filter(|it| it.is_outage()) {
        let open = raised(subject, &windows(oracle, subject));
        let known = within(&open, &open, delivery);
        let about_subject: Vec<_> = notified.iter().filter(|it| it.subject == subject).collect();
        for &&Notified { at, listed, .. } in about_subject.iter().filter(|it| is_all_clear(it)) {
            // A hub that has just started may not see the problem yet, but knows what it has sent.
            let is_announced = about_subject.iter().any(|it| {
                it.at < at
                    && it.listed.alert.episode_ms() > listed.alert.episode_ms()
                    && !is_all_clear(it)
                    && covers(&oracle.truths[&subject].present, &(it.at..at))
            });
            let is_down = is_announced || known.iter().any(|span| span.contains(&at));
            let is_corrected = about_subject
                .iter()
                .any(|it| (at..=at + delivery).contains(&it.at) && !is_all_clear(it));
            findings.require(
                "3: no all-clear arrives while its subject is down again",
                !is_down || is_corrected,
                at,
                (subject, channel, &listed.alert.id),
            );
        }
    }
}
