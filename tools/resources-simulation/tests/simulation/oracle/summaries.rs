//! Checks the part of guarantee 3 about the daily summary: it comes each day, its open problems
//! agree with the world, and it has the web server's uptime unless a part of the hub was down.

use super::reported::{raised, windows};
use super::truth::{after, covers, touches};
use super::{Findings, OUTDATED_FILE, Oracle, WRONG_CLOCK, first_excuse};
use crate::hub::MAX_INTERVAL;
use crate::story::{Channel, Component, HOUR, MINUTE};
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
        let time = world.time_of(summary.to_ms, at);
        check_open(oracle, summary, time, findings);
        check_uptime(oracle, summary, time, findings);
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

fn check_uptime(oracle: &Oracle<'_>, summary: &Summary, time: u64, findings: &mut Findings) {
    let has_line = |start: &str| summary.lines.iter().any(|line| line.starts_with(start));
    let running = oracle.world.spans(|state| Component::ALL.iter().all(|it| state.runs(*it)));
    let around = time - MINUTE..time + 3 * MINUTE;
    let is_disturbed = !covers(&running, &around) || oracle.is_state_set_back(&around);
    findings.require_unless(
        oracle.has_wrong_clock(&(time - 2 * HOUR..around.end)).then_some(WRONG_CLOCK),
        "3: a summary has the uptime of its period",
        has_line(&format!("• {:?}", [summary.from_ms, summary.to_ms]))
            || (is_disturbed && has_line("• unknown")),
        time,
        &summary.lines,
    );
}
