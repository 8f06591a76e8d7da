//! Checks guarantee 3: once a problem is over, the dashboard and the last notification say so, and
//! report its real times.

use std::collections::BTreeMap;
use std::ops::Range;

use resources_model::contract::{AlertKind, AlertState, EndReason};

use super::subject::Subject;
use super::truth::{after, covers, touches};
use super::{Notified, Oracle, Violations, subject_of_entry};
use crate::story::{Channel, Component, EventKind, MINUTE};
use crate::world::{EPOCH_MS, State};

/// How far a reported time may be off: checks run every 30 s, and samples are 10 s apart.
const TIME_TOLERANCE: u64 = 45;

pub(super) fn check(oracle: &Oracle<'_>, violations: &mut Violations) {
    check_dashboard(oracle, violations);
    for channel in Channel::ALL {
        let notified = oracle.notified(channel);
        check_channel(oracle, channel, &notified, violations);
        notified.iter().for_each(|it| check_end(oracle, it, violations));
    }
    for entry in
        oracle.transcript.cleared.iter().filter(|entry| entry.reason == Some(EndReason::Recovered))
    {
        let is_plain = entry.kind != AlertKind::Flapping
            && entry.progress.is_none_or(|it| it.recurrence.is_none());
        if let Some((subject, cleared_ms)) =
            subject_of_entry(entry).zip(entry.cleared_ms).filter(|_| is_plain)
        {
            check_times(oracle, subject, entry.since_ms..cleared_ms, violations);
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

fn check_dashboard(oracle: &Oracle<'_>, violations: &mut Violations) {
    for &subject in oracle.truths.keys() {
        let is_current = |state: &State| {
            [Component::Web, Component::Broker, Component::Observer]
                .iter()
                .all(|it| state.runs(*it))
        };
        for time in calm_times(oracle, subject, 30, is_current) {
            let mut entries = oracle.transcript.dashboard(time).iter();
            if entries.any(|entry| subject_of_entry(entry) == Some(subject) && !entry.is_dormant())
            {
                violations.add("the dashboard shows no problem that is over", time, subject);
            }
        }
    }
}

fn check_channel(
    oracle: &Oracle<'_>,
    channel: Channel,
    notified: &[Notified<'_>],
    violations: &mut Violations,
) {
    for &subject in oracle.truths.keys() {
        let is_reachable = |state: &State| {
            let is_settling = state.hosts.iter().any(|host| host.is_settling);
            state.works(channel)
                && state.runs(Component::Observer)
                && !subject.is_muted(state)
                && !is_settling
        };
        for time in calm_times(
            oracle,
            subject,
            3 * MINUTE + oracle.delivery_time(Channel::Phone),
            is_reachable,
        ) {
            let about_subject = notified.iter().filter(|it| it.subject == subject && it.at <= time);
            let last: BTreeMap<_, _> = about_subject.map(|it| (&it.listed.alert.id, it)).collect();
            let known = last.into_values().filter(|it| {
                !oracle.world.may_forget(it.at)
                    && !oracle.world.may_seem_undelivered(channel, it.at)
            });
            for alert in
                known.map(|it| &it.listed.alert).filter(|it| it.state == AlertState::Raised)
            {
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
                if needs_end {
                    violations.add(
                        "a problem that was announced gets its end",
                        time,
                        (subject, channel, &alert.id),
                    );
                }
            }
        }
    }
}

fn check_end(
    oracle: &Oracle<'_>,
    &Notified { at, subject, listed, .. }: &Notified<'_>,
    violations: &mut Violations,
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
    if covers(&oracle.truths[&subject].present, &(since..ended_at)) {
        violations.add("no alert ends while its problem lasts", at, (subject, reason));
    }
    let is_paused =
        subject.host().is_some_and(|host| world.at(ended_at).settings.is_paused[host as usize]);
    let says = |words| {
        oracle.transcript.of(Channel::Phone).any(|it| it.at == at && it.body.contains(words))
    };
    if is_paused && says("rule was removed") {
        violations.add("a pause says that it is one", at, subject);
    }
    let progress = alert.progress();
    if reason == EndReason::Recovered && alert.kind != AlertKind::Flapping && !progress.is_dormant()
    {
        check_times(oracle, subject, alert.episode_ms()..alert.end_ms(), violations);
    }
}

/// Checks that the reported start and end are those of the real problem, unless the hub could not
/// know them, for example because the host's samples of that time never reached it.
fn check_times(
    oracle: &Oracle<'_>,
    subject: Subject,
    reported_ms: Range<u64>,
    violations: &mut Violations,
) {
    let (world, truth) = (oracle.world, &oracle.truths[&subject]);
    let [since, until] =
        [reported_ms.start, reported_ms.end].map(|ms| ms.saturating_sub(EPOCH_MS) / 1_000);
    let Some(problem) = truth.present.iter().find(|it| it.start <= until && since < it.end) else {
        return;
    };
    let around = problem.start - 2 * MINUTE..problem.end + 2 * MINUTE;
    let is_alone = truth
        .problems
        .iter()
        .filter(|it| it.start < around.end.max(until) && around.start < it.end)
        .count()
        == 1;
    let is_blurred = |state: &State| {
        let lacks_samples = match subject {
            Subject::Offline(_) | Subject::Check(_) => !subject.is_visible(state),
            _ => subject.host().is_none_or(|host| !state.host(host).is_online()),
        };
        let is_reconfigured = subject.host().is_some_and(|host| {
            state.settings.is_paused[host as usize]
                || state.settings.has_high_threshold[host as usize]
                || state.host(host).is_removed
        });
        let is_uncertain = subject.is_possible(state) && !subject.is_present(state);
        state.clock_offset != 0
            || lacks_samples
            || is_reconfigured
            || is_uncertain
            || !state.runs(Component::Broker)
    };
    let loses_samples = world.events.iter().any(|event| {
        (event.kind.sets_state_back() || event.kind == EventKind::BrokerLosesData)
            && touches(&truth.believed, &(event.at..event.end() + 2 * MINUTE))
    });
    // With a wrong clock, the reported times may be shifted, or belong to another problem.
    let has_wrong_clock = world.events.iter().any(|event| {
        let EventKind::ClockIsOff(by) = event.kind else { return false };
        let margin = by.unsigned_abs() + 2 * MINUTE;
        event.at < until.max(problem.end) + margin
            && since.min(problem.start) < event.end() + margin
    });
    let is_wrong = since.abs_diff(problem.start) > TIME_TOLERANCE
        || until.abs_diff(problem.end) > TIME_TOLERANCE;
    let noticed = around.start
        ..truth
            .believed
            .iter()
            .find(|it| it.contains(&problem.start))
            .map_or(around.end, |it| it.end);
    if is_wrong
        && is_alone
        && !loses_samples
        && !has_wrong_clock
        && !touches(&world.spans(is_blurred), &noticed)
    {
        let detail = (
            subject,
            since.cast_signed() - problem.start.cast_signed(),
            until.cast_signed() - problem.end.cast_signed(),
        );
        violations.add("times and durations are those of the problem", until, detail);
    }
}
