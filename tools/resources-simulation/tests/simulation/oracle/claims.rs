//! Checks the statements of the product on which other rules rely: that a problem recurs or is known,
//! and that an alert is replaced by another. Each must follow from the story, so that the product cannot
//! excuse itself.

use resources_model::contract::{AlertKind, AlertState, EndReason};

use super::subject::Subject;
use super::truth::{Spans, touches};
use super::{Findings, Message, Oracle, subject_of_entry};
use crate::story::{Channel, DAY, EventKind, HOUR, MINUTE};

/// For how long an episode of the subject's problem is remembered.
pub(super) const fn memory(subject: Subject) -> u64 {
    match subject {
        Subject::Cpu(_) => 28 * DAY,
        _ if subject.is_outage() => 26 * HOUR,
        _ => 7 * 26 * HOUR,
    }
}

/// Whether the subject's problem may be a *known* one at `time`, which returns without notifying:
/// CPU usage in its fourth or a later episode.
pub(super) fn may_be_known(oracle: &Oracle<'_>, subject: Subject, time: u64) -> bool {
    matches!(subject, Subject::Cpu(_))
        && count_episodes(oracle, subject, first_episode(oracle, subject, time), time) >= 4
}

/// The spans in which an alert about `subject` says that it is open without having notified.
pub(super) fn unannounced(oracle: &Oracle<'_>, subject: Subject) -> Spans {
    if !matches!(subject, Subject::Cpu(_)) {
        return Spans::new();
    }
    let mut messages = oracle.messages();
    messages.retain(|it| it.subject == subject);
    let is_start = |it: &&Message<'_>| it.alert.state == AlertState::Raised && !it.alert.notifies();
    let span = |start: &Message<'_>| {
        let end = messages.iter().find(|it| it.alert.id == start.alert.id && !is_start(it));
        start.made_at..end.map_or(u64::MAX / 2, |it| it.at)
    };
    messages.iter().filter(is_start).map(span).collect()
}

/// Whether the subject's problem may be in its third or a later episode at `time`.
pub(super) fn may_recur(oracle: &Oracle<'_>, subject: Subject, time: u64) -> bool {
    count_episodes(oracle, subject, first_episode(oracle, subject, time), time) >= 3
}

/// The start of the oldest episode that the hub may remember at `time`.
fn first_episode(oracle: &Oracle<'_>, subject: Subject, time: u64) -> u64 {
    oracle.truths[&subject].episodes(time, memory(subject)).last().map_or(time, |it| it.start)
}

/// How often the subject's problem may have begun from `since` to `time`.
fn count_episodes(oracle: &Oracle<'_>, subject: Subject, since: u64, time: u64) -> usize {
    let problems = oracle.truths[&subject].problems.iter();
    // A container or site may work for a moment while it is starting, and then fail again.
    let boots = oracle.world.events.iter().filter(|it| {
        subject.is_served() && it.kind.booting_host().is_some() && (since..time).contains(&it.end())
    });
    problems.filter(|it| (since..=time).contains(&it.start)).count() + boots.count()
}

/// How long the episode at `time` must last at least, before it notifies of its length. `None` if
/// the problem neither recurs nor has had a break.
pub(super) fn long_episode(oracle: &Oracle<'_>, subject: Subject, time: u64) -> Option<u64> {
    let truth = &oracle.truths[&subject];
    if !may_recur(oracle, subject, time) {
        let has_break = count_episodes(oracle, subject, truth.believed_since(time), time) > 1;
        return (subject.is_outage() && has_break).then_some(9 * MINUTE);
    }
    let since = first_episode(oracle, subject, time);
    let may_be_rare = since + 2 * HOUR <= time || oracle.has_wrong_clock(&(since..time));
    // A domain that needs renewal is a failed check.
    let is_outage = subject.is_outage() || subject == Subject::Domain;
    Some(if is_outage && may_be_rare { MINUTE } else { 9 * MINUTE })
}

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    for Message { at, subject, .. } in
        oracle.messages().into_iter().filter(|it| !it.alert.notifies())
    {
        let is_known = may_be_known(oracle, subject, at);
        findings.require(
            "1: only a known problem of the CPU does not notify",
            is_known,
            at,
            subject,
        );
    }

    let mut recurring = Vec::new();
    for (at, entries) in &oracle.transcript.dashboards {
        let claimed =
            entries.iter().filter(|it| it.progress.is_some_and(|it| it.recurrence.is_some()));
        recurring.extend(claimed.filter_map(|it| Some((&it.id, *at, subject_of_entry(it)?))));
    }
    for notified in Channel::ALL.into_iter().flat_map(|channel| oracle.notified(channel)) {
        let alert = &notified.listed.alert;
        if notified.listed.stays_open || alert.progress().recurrence.is_some() {
            recurring.push((&alert.id, notified.at, notified.subject));
        }
    }
    recurring.sort();
    recurring.dedup_by_key(|(id, ..)| *id);
    for (_, at, subject) in recurring {
        let holds = may_recur(oracle, subject, at);
        let may_flap =
            matches!(subject, Subject::Clock(_)) && super::once::is_disturbed(oracle, subject, at);
        findings.require_unless(
            may_flap.then_some("the hub cannot compare the clocks all the time"),
            "2: only the third episode of a problem stays open",
            holds,
            at,
            subject,
        );
    }

    for message in
        oracle.messages().iter().filter(|it| it.alert.reason == Some(EndReason::Replaced))
    {
        let (subject, at) = (message.subject, message.at);
        let truth = &oracle.truths[&subject];
        let time = first_episode(oracle, subject, at)..at;
        let is_renamed =
            oracle.happens(&time, |it| Some(it) == subject.host().map(EventKind::Rename));
        let has_successor = match (subject, message.alert.kind) {
            (Subject::Cpu(_) | Subject::Disk(_), AlertKind::Flapping) => {
                touches(&truth.flapping, &time)
            }
            // The host was shut down at one time, and went offline at another.
            (Subject::Offline(host), _) => oracle
                .happens(&time, |it| it == EventKind::Reboot(host) || it == EventKind::Reinstall),
            (Subject::Restart(host), _) => {
                touches(&oracle.truths[&Subject::Offline(host)].believed, &time)
            }
            // The cause is now another part of the hub, or its only host.
            (Subject::Pipeline, _) => true,
            _ => false,
        };
        findings.require(
            "2: an alert is replaced only if its problem changes",
            has_successor || is_renamed,
            at,
            subject,
        );
    }
}
