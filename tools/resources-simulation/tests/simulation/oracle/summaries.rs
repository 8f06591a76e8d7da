//! Checks the part of guarantee 3 about the daily summary: it comes each day, and its open problems
//! and its downtime agree with the world.

use std::ops::Range;

use super::reported::{raised, windows};
use super::subject::Subject;
use super::truth::{after, covers, length_within, touches};
use super::{Findings, OUTDATED_FILE, Oracle, WRONG_CLOCK, first_excuse};
use crate::hub::MAX_INTERVAL;
use crate::story::{Channel, Component, DAY, EventKind, HOUR, Host, MINUTE};
use crate::transcript::Summary;
use crate::world::{EPOCH_MS, State};

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let (world, setup) = (oracle.world, &oracle.world.setup);
    let Some(time_of_day) = setup.summary else { return };
    let sent =
        oracle.transcript.of(Channel::Phone).filter_map(|it| Some((it.at, it.summary.as_ref()?)));
    let is_working = |state: &State| {
        Component::ALL.iter().all(|it| state.runs(*it)) && state.works(Channel::Phone)
    };
    let working = world.spans(is_working);
    let mut due = setup.zone.next(time_of_day, world.span.start + MINUTE);
    while let Some(latest) = after(&working, due, MAX_INTERVAL + MINUTE) {
        let (next, around) = (setup.zone.next(time_of_day, due + 1), due - 3 * HOUR..latest);
        let excuse = first_excuse([
            (oracle.has_wrong_clock(&around), WRONG_CLOCK),
            (oracle.is_state_set_back(&around), OUTDATED_FILE),
            (
                touches(&world.spans(|state| !state.works(Channel::Phone)), &around),
                "the phone fails",
            ),
        ]);
        let mut ends: Vec<u64> = sent
            .clone()
            .filter(|(at, _)| (due - HOUR..=latest).contains(at))
            .map(|(_, it)| it.to_ms)
            .collect();
        ends.dedup();
        let is_on_time = matches!(*ends, [end_ms] if end_ms >= EPOCH_MS + due * 1_000);
        findings.require_unless(excuse, "3: one summary comes each day", is_on_time, due, ends);
        due = next;
    }
    for (at, summary) in sent {
        let [from, to] = [summary.from_ms, summary.to_ms].map(|ms| world.time_of(ms, at));
        check_open(oracle, summary, to, findings);
        for subject in Host::ALL.map(Subject::Offline).into_iter().chain([Subject::Check(0)]) {
            check_downtime(oracle, summary, subject, &(from..to), findings);
        }
    }
}

fn check_open(oracle: &Oracle<'_>, summary: &Summary, time: u64, findings: &mut Findings) {
    // The title is like `Daily summary: 2 open problems`.
    let words: Vec<&str> = summary.title.split(' ').collect();
    let count =
        words.windows(2).find(|it| it[1] == "open").map_or(0, |it| it[0].parse().unwrap_or(0));
    let recent = time - 15..time;
    let certain =
        oracle.truths.keys().filter(|it| covers(&raised(**it, &windows(oracle, **it)), &recent));
    let possible = oracle.truths.values().filter(|it| touches(&it.believed, &recent));
    // A read-only disk raises an alert about the database, and a full one about the disk.
    let range = certain.count()..=possible.count() + usize::from(oracle.is_state_set_back(&recent));
    let excuse = oracle.has_wrong_clock(&(time - 2 * HOUR..time)).then_some(WRONG_CLOCK);
    findings.require_unless(
        excuse,
        "3: a summary counts the open problems",
        range.contains(&count),
        time,
        (&summary.title, range),
    );
}

fn check_downtime(
    oracle: &Oracle<'_>,
    summary: &Summary,
    subject: Subject,
    period: &Range<u64>,
    findings: &mut Findings,
) {
    let (world, truth) = (oracle.world, &oracle.truths[&subject]);
    let name = subject.host().map_or("site0".to_owned(), |host| format!("{host}"));
    let line = summary
        .lines
        .iter()
        .filter_map(|it| it.strip_prefix("• ")?.split_once("%, down for "))
        .find(|(it, _)| it.starts_with(&name));
    let reported = line.map_or(0, |(_, text)| parse_duration(text));
    let counted = super::reported::within(
        &raised(subject, &windows(oracle, subject)),
        &world.spans(|state| !subject.is_suspended(state)),
        0,
    );
    let outages = truth.believed.iter().filter(|it| it.start < period.end && period.start < it.end);
    let margin = outages.count() as u64 * 2 * subject.resolution();
    let shortest = length_within(&counted, period).saturating_sub(MINUTE + margin);
    // An outage counts from its start, also if its rule was turned off at first.
    let unwatched = length_within(&truth.unbroken, period) - length_within(&truth.possible, period);
    // A host may have been last seen before an outage of the broker, or before samples that the
    // broker has lost.
    let mut unheard = world.spans(|state| !subject.is_visible(state));
    unheard.retain(|it| oracle.happens(it, |it| it == EventKind::BrokerLosesData));
    unheard.extend(world.spans(|state| !state.runs(Component::Broker)));
    unheard.retain(|it| touches(&truth.unbroken, &(it.start..it.end + MINUTE)));
    let unheard = length_within(&unheard, period);
    let longest = length_within(&truth.believed, period) + unwatched + unheard + margin;
    if margin == 0 && reported == 0 {
        return;
    }
    let is_dropped = |it| subject.host().is_some_and(|host| it == EventKind::Remove(host));
    let around = period.start.saturating_sub(DAY / 8)..period.end;
    let excuse = first_excuse([
        (oracle.has_wrong_clock(&around), WRONG_CLOCK),
        (oracle.is_state_set_back(&around), OUTDATED_FILE),
        (oracle.happens(&around, is_dropped), "the host is removed"),
        (
            line.is_none() && summary.lines.iter().any(|it| it.ends_with(" more")),
            "it lists only five entries",
        ),
    ]);
    findings.require_unless(
        excuse,
        "3: a summary has the real downtime",
        (shortest..=longest).contains(&reported),
        period.end,
        (subject, reported, shortest..=longest),
    );
}

/// Reads a duration such as `3 h 5 min`.
fn parse_duration(text: &str) -> u64 {
    let words: Vec<&str> = text.split(' ').collect();
    let part = |pair: &[&str]| {
        let unit = [("s", 1), ("min", MINUTE), ("h", HOUR)].into_iter().find(|it| it.0 == pair[1]);
        pair[0].parse::<u64>().expect("a number") * unit.expect("a unit").1
    };
    words.chunks(2).map(part).sum()
}
