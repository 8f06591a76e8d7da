//! Checks the lower bounds: no alert is raised, repeated or ended earlier than the rules say. The
//! module `escalation` does that for escalations.

use std::collections::BTreeMap;
use std::ops::Range;

use resources_model::contract::{AlertKind, AlertState, EndReason};

use super::subject::Subject;
use super::truth::{covers, length_within, touches};
use super::{Findings, Message, Oracle, WRONG_CLOCK};
use crate::story::{Component, DAY, EventKind, HOUR, Host, MINUTE};

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let mut previous: BTreeMap<&str, Message<'_>> = BTreeMap::new();
    for message in oracle.messages() {
        let before = previous.insert(&message.alert.id, message);
        match (message.alert.state, before) {
            (AlertState::Raised, None) if message.alert.repeat.is_none() => {
                check_raise(oracle, message, findings);
            }
            (AlertState::Raised, Some(before)) => check_repeat(oracle, message, before, findings),
            (AlertState::Cleared, Some(before)) => check_end(oracle, message, before, findings),
            _ => {}
        }
    }
}

/// The most that the `peaks` within `time` can add up to. The hub sees the end of each only with the
/// next sample.
fn seen_length(subject: Subject, peaks: &[Range<u64>], time: &Range<u64>) -> u64 {
    let ended = peaks.iter().filter(|it| time.contains(&it.end)).count();
    length_within(peaks, time) + ended as u64 * subject.resolution()
}

fn check_raise(oracle: &Oracle<'_>, message: Message<'_>, findings: &mut Findings) {
    let Message { at, made_at, subject, alert } = message;
    let (world, truth) = (oracle.world, &oracle.truths[&subject]);
    let hold = match (subject, alert.kind) {
        // The wait begins with the stop, and ends with the first sample afterwards.
        (_, AlertKind::Stopped) => MINUTE - subject.resolution(),
        // The wait begins with the last sample or heartbeat, and ends with the first one
        // afterwards.
        (Subject::Offline(_) | Subject::Pipeline | Subject::Pings, _) => {
            subject.hold().saturating_sub(2 * subject.resolution())
        }
        _ => subject.hold().saturating_sub(2),
    };
    let since = truth.believed_since(made_at);
    let has_lasted =
        |span: &Range<u64>| span.end >= since && span.start + hold <= made_at.min(span.end);
    // The peaks of a flapping subject add up.
    let adds_up = touches(&truth.flapping, &(made_at..made_at))
        && seen_length(subject, &truth.unbroken, &(made_at.saturating_sub(DAY)..made_at)) >= hold;
    let excuse = oracle
        .has_wrong_clock(&(made_at..at))
        .then_some(WRONG_CLOCK)
        .filter(|_| made_at != at && at > made_at + 30);
    let holds = truth.unbroken.iter().any(has_lasted) || adds_up;
    findings.require_unless(
        excuse,
        "1: no alert is raised before its hold time",
        holds,
        made_at,
        subject,
    );

    // Quiet hours go by the time of the sample, which may be any time of a backlog.
    let backlogs = world.spans(|state| !subject.is_visible(state));
    let backlog = backlogs.iter().find(|it| (it.start..it.end + 30).contains(&made_at));
    let is_quiet = covers(
        &world.spans(|state| subject.host().is_some_and(|it| state.host(it).is_quiet)),
        &(backlog.map_or(made_at, |it| it.start) - 2..made_at + 2),
    );
    let is_renamed = oracle.happens(&(made_at - 3 * HOUR..made_at), |it| {
        Some(it) == subject.host().map(EventKind::Rename)
    });
    findings.require_unless(
        is_renamed.then_some("the host has a new name"),
        "4: quiet hours raise no alert",
        !is_quiet,
        made_at,
        subject,
    );

    if subject == Subject::Offline(Host::Pi) {
        let is_explained = |state: &crate::world::State| {
            let gw = state.host(Host::Gw);
            gw.is_cut_off && !gw.is_removed && !state.may_be_off(Host::Gw)
        };
        let parent_is_down = covers(&world.spans(is_explained), &(since..made_at));
        let is_renamed = oracle.happens(&(made_at - 3 * HOUR..made_at), |it| {
            matches!(it, EventKind::Rename(_) | EventKind::Remove(_))
        });
        findings.require_unless(
            is_renamed.then_some("a host has a new name"),
            "2: a parent's alert stands in for its dependents",
            !parent_is_down,
            made_at,
            subject,
        );
    }
}

fn check_repeat(
    oracle: &Oracle<'_>,
    message: Message<'_>,
    before: Message<'_>,
    findings: &mut Findings,
) {
    let Message { made_at, subject, alert, .. } = message;
    let (world, truth, progress) = (oracle.world, &oracle.truths[&subject], alert.progress());
    let since = truth.believed_since(made_at);
    let excuse =
        oracle.has_wrong_clock(&(before.made_at.min(since)..message.at)).then_some(WRONG_CLOCK);
    if !progress.is_worse() {
        // The alert about the pipeline is repeated when its cause changes.
        let is_due = world.setup.reminder.is_some_and(|it| before.made_at + it <= made_at + 1);
        let excuse =
            excuse.or((subject == Subject::Pipeline).then_some("its cause may have changed"));
        findings.require_unless(excuse, "2: no reminder is sent early", is_due, made_at, subject);
    } else if let Some(lasted_ms) = progress.lasted_ms {
        let shortest = super::claims::long_episode(oracle, subject, made_at);
        // A host that fails while the broker is down counts as offline since before that.
        let outages = world.spans(|state| !state.runs(Component::Broker));
        let unheard = outages.iter().find(|it| (it.start..it.end + MINUTE).contains(&since));
        let since =
            unheard.filter(|_| matches!(subject, Subject::Offline(_))).map_or(since, |it| it.start);
        // A longer hold delays the alert, and its episode has begun before.
        let whole = truth.unbroken.iter().find(|it| it.contains(&since));
        let since =
            whole.filter(|_| matches!(subject, Subject::Cpu(_))).map_or(since, |it| it.start);
        let longest = made_at - since + 2 * subject.resolution();
        let is_long = shortest.is_some_and(|it| (it..=longest).contains(&(lasted_ms / 1_000)));
        findings.require_unless(
            excuse,
            "2: only a long episode notifies of its length",
            is_long,
            made_at,
            (subject, lasted_ms),
        );
    } else {
        let is_worse = match subject {
            Subject::Disk(host) => {
                let full = world.spans(|state| state.host(host).disk_percentage == 100);
                seen_length(subject, &full, &(since..made_at)) + 2 >= subject.hold()
            }
            // A late run is worse than an unconfirmed one, and a failed run is worse still.
            Subject::Job(job) => {
                // After three unconfirmed runs a job counts as down.
                let runs = made_at.saturating_sub(2 * job.period())..made_at;
                length_within(&truth.possible, &runs) + MINUTE >= 2 * job.period()
                    || oracle.happens(&(since..made_at), |it| it.job() == Some(job))
                    || truth.present.iter().any(|it| it.start <= made_at && since < it.end)
            }
            _ => false,
        };
        findings.require(
            "2: only a problem that is worse is reported as worse",
            is_worse,
            made_at,
            subject,
        );
    }
}

fn check_end(
    oracle: &Oracle<'_>,
    message: Message<'_>,
    before: Message<'_>,
    findings: &mut Findings,
) {
    let Message { made_at, subject, alert, .. } = message;
    if alert.end_reason() != Some(EndReason::Recovered) {
        return;
    }
    let (world, truth) = (oracle.world, &oracle.truths[&subject]);
    let recurrence =
        alert.progress().recurrence.filter(|it| it.episodes >= 3 && it.ended_ms.is_some());
    // The alert that follows a long outage is an ordinary one, which stays open only while it flaps.
    let previous = truth.episodes(made_at, 26 * HOUR).into_iter().nth(1);
    let follows_outage =
        subject.is_outage() && previous.is_some_and(|it| it.end - it.start > 10 * MINUTE);
    let clear_hold = match recurrence {
        Some(_) if follows_outage => 10 * MINUTE,
        Some(_) => 2 * HOUR,
        None => subject.clear_hold(),
    };
    if clear_hold == 0 || truth.present.is_empty() {
        return;
    }
    // A problem does not restart the clear hold unless the hub sees it. Between the episodes of a
    // recurring problem, it must also raise the alert again.
    let mut seen = world.spans(|state| subject.is_present(state) && subject.is_visible(state));
    seen.retain(|it| it.end - it.start > subject.resolution());
    if recurrence.is_some() {
        seen = super::reported::raised(subject, &super::reported::windows(oracle, subject));
    }
    let since = truth.believed_since(before.made_at);
    let ends = truth
        .present
        .iter()
        .chain(&truth.possible)
        .map(|it| it.end)
        .chain(seen.iter().map(|it| it.end));
    let is_calm = |end: u64| {
        end >= since
            && end + clear_hold <= made_at + 2
            && !touches(&seen, &(end..end + clear_hold - subject.resolution()))
    };
    let episodes = if recurrence.is_some() { truth.episodes(made_at, 2 * HOUR) } else { vec![] };
    let first = episodes.last().map_or(since, |episode| episode.start.min(since));
    let excuse = oracle.has_wrong_clock(&(first..message.at)).then_some(WRONG_CLOCK);
    let holds = ends.into_iter().any(is_calm);
    findings.require_unless(
        excuse,
        "3: no alert ends before its clear hold",
        holds,
        made_at,
        subject,
    );
}
