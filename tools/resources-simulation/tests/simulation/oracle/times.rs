//! Checks the part of guarantee 3 about times: the start and the end that an alert reports are
//! those of the real problem.

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::contract::{AlertKind, EndReason};

use super::subject::Subject;
use super::truth::{length_within, touches};
use super::{Findings, OUTDATED_FILE, Oracle, WRONG_CLOCK, subject_of_entry};
use crate::bus::UNWRITTEN;
use crate::story::{Channel, Component, EventKind, HOUR, Host, MINUTE};
use crate::world::{EPOCH_MS, JobState, State};

pub(crate) const TRUE_TIME: &str = "3: a reported time is that of the problem";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Edge {
    Start,
    End,
}

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let mut reported = BTreeSet::new();
    for notified in Channel::ALL.into_iter().flat_map(|channel| oracle.notified(channel)) {
        let (alert, subject) = (&notified.listed.alert, notified.subject);
        reported.insert((subject, Edge::Start, alert.episode_ms()));
        if alert.end_reason() == Some(EndReason::Recovered) {
            reported.insert((subject, Edge::End, alert.end_ms()));
        }
    }
    for entry in &oracle.transcript.cleared {
        // The entry of a recurring problem spans all its episodes.
        let is_single = entry.kind != AlertKind::Flapping
            && entry.progress.is_none_or(|it| it.recurrence.is_none());
        let Some(subject) = subject_of_entry(entry).filter(|_| is_single) else { continue };
        reported.insert((subject, Edge::Start, entry.since_ms));
        let ended_ms = entry.cleared_ms.filter(|_| entry.reason == Some(EndReason::Recovered));
        reported.extend(ended_ms.map(|ms| (subject, Edge::End, ms)));
    }
    for (subject, edge, time_ms) in reported {
        // The hub notices these only when it tries, so they have no true times.
        if !matches!(
            subject,
            Subject::Restart(_) | Subject::Channel(_) | Subject::Clock(_) | Subject::Containers
        ) {
            compare(oracle, subject, edge, time_ms.saturating_sub(EPOCH_MS) / 1_000, findings);
        }
    }
}

fn compare(oracle: &Oracle<'_>, subject: Subject, edge: Edge, time: u64, findings: &mut Findings) {
    let (world, truth) = (oracle.world, &oracle.truths[&subject]);
    let tolerance = tolerance(subject);
    let is_offline = matches!(subject, Subject::Offline(_));
    let real = |span: &Range<u64>| if edge == Edge::Start { span.start } else { span.end };
    let candidates = truth.present.iter().chain(&truth.possible);
    // A problem that an edit has ended begins again with the undo, or with the first of the samples
    // that are still waiting then. An outdated state skips those from before the alert's end.
    let gaps = world.spans(|state| !subject.is_visible(state));
    let edits =
        world.events.iter().filter(|it| edge == Edge::Start && subject.is_ended_by(it.kind));
    let starts = edits.flat_map(|edit| {
        let gap = gaps.iter().find(|gap| (gap.start..=gap.end).contains(&edit.end()));
        let skipped = gap.filter(|gap| oracle.is_state_set_back(gap)).map(|_| edit.at);
        [edit.end()].into_iter().chain(gap.map(|gap| gap.start)).chain(skipped)
    });
    let restarts: Vec<_> =
        starts.filter(|at| subject.is_possible(world.at(*at))).map(|at| at..at + 1).collect();
    let nearest = candidates
        .clone()
        .chain(&restarts)
        .filter(|it| real(it).abs_diff(time) <= tolerance)
        .min_by_key(|it| real(it).abs_diff(time));
    let problem = nearest.or_else(|| match edge {
        // A host is last seen before its absence, and never during it.
        Edge::Start if is_offline => {
            candidates.filter(|it| it.end > time).min_by_key(|it| it.start)
        }
        Edge::Start => candidates.filter(|it| it.end + tolerance > time).min_by_key(|it| it.start),
        Edge::End => candidates.filter(|it| it.start <= time + tolerance).max_by_key(|it| it.start),
    });
    let problem = problem.cloned().unwrap_or(world.span.clone());
    // The hub may learn of an end only after the next problem has begun.
    let since = truth.believed_since(time);
    let earlier = truth.possible.iter().rfind(|it| (since..problem.start).contains(&it.end));
    // Pausing a host clears its alerts even while it is offline, so their hold times start again.
    let is_resumed =
        |it: &&Range<u64>| it.contains(&time) && !subject.is_watched(world.at(it.start - 1));
    let other = match edge {
        // A gap may move the start of a problem beyond its end, which the hub has not seen.
        Edge::Start => (truth.present.iter().find(is_resumed))
            .or_else(|| truth.possible.iter().rfind(|it| since <= it.start && it.end <= time)),
        Edge::End => earlier.filter(|_| time < problem.end),
    };
    let error = |problem: &Range<u64>| time.cast_signed() - real(problem).cast_signed();
    let excuses = |problem: &Range<u64>| excuses(oracle, subject, edge, time, problem);
    let is_moved = edge == Edge::Start && is_moved_by_gap(oracle, subject, time);
    let causes: Vec<_> = std::iter::once(&problem).chain(other).flat_map(excuses).collect();
    let excuse = causes
        .first()
        .map(|it| it.0)
        .or(is_moved.then_some("a gap moves the start of its flapping"));
    let (is_true, detail) =
        (error(&problem).unsigned_abs() <= tolerance, (subject, edge, error(&problem)));
    findings.require_unless(excuse, TRUE_TIME, is_true, time, detail);
    if excuse.is_some() {
        // A time that is off may be nearer to another problem than to its own.
        let is_explained = |problem: &Range<u64>| {
            let explained: u64 = excuses(problem).iter().map(|(_, seconds)| seconds).sum();
            error(problem).unsigned_abs() <= tolerance + explained
        };
        let holds =
            is_true || is_moved || truth.present.iter().chain(&truth.possible).any(is_explained);
        findings.require(
            "3: an excused time is off by no more than its causes explain",
            holds,
            time,
            (detail, causes),
        );
    }
}

/// Whether `time` is the start of a peak, plus the length of a gap in its samples that begins
/// within an hour, and during which the subject is flapping.
fn is_moved_by_gap(oracle: &Oracle<'_>, subject: Subject, time: u64) -> bool {
    let Some(host) = subject.host().filter(|_| !subject.is_outage()) else { return false };
    let truth = &oracle.truths[&subject];
    let gaps =
        oracle.world.spans(|state| !state.host(host).is_online() || !state.runs(Component::Broker));
    gaps.iter().filter(|gap| touches(&truth.flapping, gap)).any(|gap| {
        let before = gap.start.saturating_sub(HOUR)..gap.start;
        let mut peaks = truth.present.iter().filter(|peak| before.contains(&peak.start));
        peaks
            .any(|peak| (peak.start + gap.end - gap.start).abs_diff(time) <= 2 * tolerance(subject))
    })
}

const fn tolerance(subject: Subject) -> u64 {
    subject.resolution() + if subject.host().is_some() { 0 } else { 10 }
}

/// Why `time` may differ from the `edge` of `problem`, each reason with the seconds that it explains.
fn excuses(
    oracle: &Oracle<'_>,
    subject: Subject,
    edge: Edge,
    time: u64,
    problem: &Range<u64>,
) -> Vec<(&'static str, u64)> {
    let (world, truth, tolerance) = (oracle.world, &oracle.truths[&subject], tolerance(subject));
    let is_offline = matches!(subject, Subject::Offline(_));
    let real = if edge == Edge::Start { problem.start } else { problem.end };
    let between = &(time.min(real)..time.max(real));

    // A gap in the samples moves the time for as long as a hold time is running.
    let hold = if edge == Edge::Start {
        // A longer hold lets the hold time run until that edit is undone.
        let whole = truth.unbroken.iter().find(|it| it.contains(&real)).unwrap_or(problem);
        let edits = world.events.iter().filter(|it| {
            matches!(it.kind, EventKind::LengthenHold(host) if subject == Subject::Cpu(host))
                && it.at <= whole.end
        });
        let longer = edits.map(|it| it.end().min(whole.end).saturating_sub(real)).max();
        super::reported::raising_time(subject) + longer.unwrap_or(0)
    } else {
        subject.clearing_time()
    };
    let noticing = match (edge, is_offline) {
        (Edge::Start, true) => real - 2 * tolerance..real - 1,
        (Edge::Start, false) => {
            // The start of a flapping problem is not fixed until it counts as flapping.
            let is_joined = |it: &&Range<u64>| (real..real + 20 * MINUTE).contains(&it.start);
            let hold = truth
                .flapping
                .iter()
                .find(is_joined)
                .map_or(hold, |it| hold.max(it.start + MINUTE - real));
            let is_free = |state: &State| !subject.is_suspended(state) && !subject.may_wait(state);
            real - tolerance
                ..super::truth::after(&world.spans(is_free), real, hold).unwrap_or(real + hold)
        }
        (Edge::End, _) => real - tolerance..real + hold,
    };
    let is_unsent = |state: &State| match subject {
        Subject::Pipeline | Subject::HubDisk => false,
        Subject::Job(_) => !state.runs(Component::Broker) || !state.runs(Component::Web),
        Subject::Container(_) if state.host(Host::Nas).lacks_containers => true,
        _ => {
            !state.runs(Component::Broker)
                || (!is_offline && subject.host().is_some_and(|host| !state.host(host).is_online()))
        }
    };
    let is_about_hub = matches!(subject, Subject::Pipeline | Subject::HubDisk | Subject::Pings);
    let is_uncertain = |state: &State| match subject {
        Subject::Job(job) => state.jobs[job as usize] == JobState::Unclear,
        Subject::Offline(_) | Subject::Pipeline => state.is_stall_ambiguous,
        _ => subject.is_served() && state.host(Host::Nas).is_starting,
    };
    let reading = real - MINUTE..time.max(noticing.end);
    // The observer may read the samples of that time only later, and then applies the later rules.
    let visible = world.spans(|state| subject.is_visible(state));
    let visible_for = |length| {
        super::truth::after(&visible, noticing.end, length).unwrap_or(noticing.end + length)
    };
    let read_at = visible_for(0);
    let until_read = noticing.start..read_at.max(real + hold);
    let shifts_time = |event: &crate::story::Event| match event.kind {
        EventKind::ClockIsOff(by) => {
            // The observer needs some samples of the host to compare the two clocks again.
            let is_compared = |state: &State| {
                !is_offline
                    || (subject.is_visible(state)
                        && subject.host().is_some_and(|host| state.host(host).is_online()))
            };
            let compared = super::truth::after(&world.spans(is_compared), event.end(), MINUTE);
            event.at
                < time.max(real).max(if is_offline { read_at } else { 0 })
                    + by.unsigned_abs()
                    + hold
                && compared.is_none_or(|at| time.min(problem.start) < at + by.unsigned_abs())
        }
        _ => false,
    };
    let steps = world.events.iter().filter(|it| shifts_time(it));
    let clock_error: u64 = steps
        .map(|it| if let EventKind::ClockIsOff(by) = it.kind { by.unsigned_abs() } else { 0 })
        .sum();
    // A cause explains the time for which it lasts, and a hold time that it interrupts.
    // Quiet hours prolong that hold time.
    let held = length_within(&world.spans(|state| subject.is_suspended(state)), between);
    let lasting = |is_cause: &dyn Fn(&State) -> bool| {
        length_within(&world.spans(is_cause), between) + hold + held + 2 * tolerance
    };
    // A gap moves the time by its whole length, even if the moved time lies within that gap.
    let is_in_gap = |state: &State| is_unsent(state) || !subject.is_visible(state);
    let mut gaps = world.spans(is_in_gap);
    gaps.retain(|gap| gap.start < between.end.max(noticing.end));
    let gaps = length_within(&gaps, &(between.start..u64::MAX));
    let unseen = lasting(&|state| !subject.is_visible(state));
    let restarts_tracker = |kind: EventKind| {
        subject.host().is_some_and(|host| {
            kind.booting_host() == Some(host) || kind == EventKind::Rename(host)
        })
    };
    let restores = world.events.iter().filter(|it| it.kind == EventKind::Restore);
    let outdated = length_within(&Vec::from_iter(restores.map(|it| it.span())), between);
    let is_unwatched = |state: &State| !subject.is_watched(state);
    let is_observer_down = |state: &State| !state.runs(Component::Observer);
    let all = [
        (clock_error > 0, WRONG_CLOCK, clock_error + unseen),
        (
            oracle.is_ever(&noticing, is_unsent),
            "the samples or pings of that time do not arrive",
            gaps + hold + 2 * tolerance,
        ),
        (
            is_about_hub && oracle.is_ever(&noticing, is_observer_down),
            "the observer is down, and cannot watch the hub",
            lasting(&is_observer_down),
        ),
        (
            subject == Subject::Domain
                && oracle.is_ever(&noticing, |state| !subject.is_visible(state))
                && (real..=visible_for(tolerance)).contains(&time),
            "an expiry is dated when the observer learns of it",
            unseen,
        ),
        (
            oracle.is_ever(&(noticing.start..real + tolerance), is_uncertain)
                || (subject.is_served()
                    && edge == Edge::End
                    && time < real
                    && oracle.is_ever(&(time..time), is_uncertain)),
            "the story does not say exactly when",
            lasting(&|state| is_uncertain(state) || !subject.is_visible(state)),
        ),
        (
            matches!(subject, Subject::Check(_))
                && oracle.happens(&until_read, |it| it.booting_host() == Some(Host::Hub)),
            "the checker restarts before its results are read",
            unseen,
        ),
        (
            !is_offline && oracle.happens(&(real - 40..real + tolerance), restarts_tracker),
            "its tracker restarts just then",
            unseen,
        ),
        (
            !subject.is_outage() && touches(&truth.flapping, &(real..real + 1)),
            "it is flapping",
            length_within(&truth.believed, between) + 20 * MINUTE,
        ),
        (
            oracle.is_ever(&until_read, is_unwatched),
            "its rule is turned off",
            lasting(&|state| is_unwatched(state) || !subject.is_visible(state)),
        ),
        (
            // An observer that is killed must read the samples since its last commit again.
            oracle.happens(&(until_read.start..until_read.end.max(visible_for(30))), |it| {
                it == EventKind::BrokerLosesData
            }),
            "the broker loses the samples",
            unseen,
        ),
        (
            real.abs_diff(time) <= UNWRITTEN + tolerance
                && oracle.happens(&(real - tolerance..real + UNWRITTEN + tolerance), |it| {
                    it == EventKind::PowerCut
                }),
            "a power cut loses the last samples",
            UNWRITTEN,
        ),
        (
            oracle
                .is_state_set_back(&(reading.start.max(real.saturating_sub(HOUR))..until_read.end)),
            OUTDATED_FILE,
            lasting(&|state| state.disk_fault.is_some() || !subject.is_visible(state)) + outdated,
        ),
    ];
    all.into_iter().filter(|it| it.0).map(|(_, excuse, seconds)| (excuse, seconds)).collect()
}
