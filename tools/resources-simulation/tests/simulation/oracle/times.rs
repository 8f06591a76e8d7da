//! Checks the part of guarantee 3 about times: the start and the end that an alert reports are
//! those of the real problem.

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::contract::{AlertKind, EndReason};

use super::subject::Subject;
use super::truth::touches;
use super::{Findings, OUTDATED_FILE, Oracle, WRONG_CLOCK, first_excuse, subject_of_entry};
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
    let tolerance = subject.resolution() + if subject.host().is_some() { 0 } else { 10 };
    let real = |span: &Range<u64>| if edge == Edge::Start { span.start } else { span.end };
    let candidates = truth.present.iter().chain(&truth.possible);
    let nearest = candidates
        .clone()
        .filter(|it| real(it).abs_diff(time) <= tolerance)
        .min_by_key(|it| real(it).abs_diff(time));
    let problem = nearest.or_else(|| match edge {
        Edge::Start => candidates.filter(|it| it.end + tolerance > time).min_by_key(|it| it.start),
        Edge::End => candidates.filter(|it| it.start <= time + tolerance).max_by_key(|it| it.start),
    });
    let problem = problem.cloned().unwrap_or(world.span.clone());
    let real = real(&problem);

    // A gap in the samples moves the time for as long as a hold time is running.
    let hold = if edge == Edge::Start {
        super::reported::raising_time(subject)
    } else {
        subject.clearing_time()
    };
    let is_offline = matches!(subject, Subject::Offline(_));
    let noticing = match (edge, is_offline) {
        (Edge::Start, true) => real - 2 * tolerance..real - 1,
        (Edge::Start, false) => {
            let is_free = |state: &State| !subject.is_suspended(state) && !subject.may_wait(state);
            real - tolerance
                ..super::truth::after(&world.spans(is_free), real, hold).unwrap_or(real + hold)
        }
        (Edge::End, _) => real - tolerance..real + hold,
    };
    let during =
        |time: &Range<u64>, holds: &dyn Fn(&State) -> bool| touches(&world.spans(holds), time);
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
    let shifts_time = |event: &crate::story::Event| match event.kind {
        EventKind::ClockIsOff(by) => {
            event.at < time.max(real) + by.unsigned_abs() + hold
                && time.min(problem.start) < event.end() + by.unsigned_abs() + MINUTE
        }
        _ => false,
    };
    // The observer may read the samples of that time only later, and then applies the later rules.
    let read_at =
        super::truth::after(&world.spans(|state| subject.is_visible(state)), noticing.end, 0)
            .unwrap_or(noticing.end);
    let until_read = noticing.start..read_at.max(real + hold);
    let restarts_tracker = |kind: EventKind| {
        subject.host().is_some_and(|host| {
            kind.booting_host() == Some(host) || kind == EventKind::Rename(host)
        })
    };
    let excuse = first_excuse([
        (world.events.iter().any(shifts_time), WRONG_CLOCK),
        (during(&noticing, &is_unsent), "the samples or pings of that time do not arrive"),
        (
            is_about_hub && during(&noticing, &|state| !state.runs(Component::Observer)),
            "the observer is down, and cannot watch the hub",
        ),
        (
            during(&(noticing.start..real + tolerance), &is_uncertain),
            "the story does not say exactly when",
        ),
        (
            matches!(subject, Subject::Check(_))
                && oracle.happens(&until_read, |it| it.booting_host() == Some(Host::Hub)),
            "the checker restarts before its results are read",
        ),
        (
            !is_offline && oracle.happens(&(real - 40..real + tolerance), restarts_tracker),
            "its tracker restarts just then",
        ),
        (touches(&truth.flapping, &(real..real + 1)), "it is flapping"),
        (during(&until_read, &|state| !subject.is_watched(state)), "its rule is turned off"),
        (
            oracle.happens(&until_read, |it| it == EventKind::BrokerLosesData),
            "the broker loses the samples",
        ),
        (
            oracle
                .is_state_set_back(&(reading.start.max(real.saturating_sub(HOUR))..until_read.end)),
            OUTDATED_FILE,
        ),
    ]);
    let error = time.cast_signed() - real.cast_signed();
    findings.require_unless(
        excuse,
        TRUE_TIME,
        error.unsigned_abs() <= tolerance,
        time,
        (subject, edge, error),
    );
}
