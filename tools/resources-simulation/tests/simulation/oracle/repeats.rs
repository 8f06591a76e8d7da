//! Checks the part of guarantee 1 about alerts that are already open: they notify again as a
//! reminder, when their problem gets worse, and when an episode of a recurring problem is long.

use std::ops::Range;

use resources_model::contract::AlertState;

use super::reported::{raised, reachable, windows, within};
use super::subject::Subject;
use super::truth::{Truth, covers, touches};
use super::{Findings, Notified, OUTDATED_FILE, Oracle, claims, first_excuse, subject_of_entry};
use crate::hub::{MAX_INTERVAL, REMINDER_INTERVAL};
use crate::story::{Channel, Component, HOUR, MINUTE};

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let notified = oracle.notified(Channel::Phone);
    for (&subject, _) in oracle.truths.iter().filter(|(_, truth)| !truth.present.is_empty()) {
        let is_raised = |it: &&Notified<'_>| {
            it.subject == subject && it.listed.alert.state == AlertState::Raised
        };
        let notified: Vec<Notified<'_>> = notified.iter().filter(is_raised).copied().collect();
        let open = raised(subject, &windows(oracle, subject));
        for window in reachable(oracle, &open, subject, Channel::Phone) {
            check_reminders(oracle, subject, &window, &notified, findings);
            check_length(oracle, subject, &window, &notified, findings);
            check_worse(oracle, subject, &window, &notified, findings);
        }
    }
}

/// Whether somebody has acknowledged an alert about `subject` that may still be open at `time`.
fn is_acknowledged(oracle: &Oracle<'_>, subject: Subject, time: u64) -> bool {
    let episodes = oracle.truths[&subject].episodes(time, claims::memory(subject));
    let since = episodes.last().map_or(0, |first| first.start);
    let mut all = oracle.transcript.acknowledgements.iter();
    all.any(|(at, entry)| (since..=time).contains(at) && subject_of_entry(entry) == Some(subject))
}

fn check_reminders(
    oracle: &Oracle<'_>,
    subject: Subject,
    window: &Range<u64>,
    notified: &[Notified<'_>],
    findings: &mut Findings,
) {
    let has_reminders =
        subject.is_outage() || matches!(subject, Subject::Cpu(_) | Subject::Disk(_));
    let Some(reminder) = oracle.world.setup.reminder.filter(|_| has_reminders) else { return };
    let longest = reminder + REMINDER_INTERVAL + oracle.delivery_time(Channel::Phone);
    // Later on, samples are too rare for reminders.
    let last_due = window.end.min(window.start + 90 * MINUTE);
    // An episode of a known problem has reminders once it has notified.
    let mut start = window.start;
    if claims::may_be_known(oracle, subject, start) {
        let truth = &oracle.truths[&subject];
        let since = truth.present.iter().rfind(|it| it.start <= start).map_or(start, |it| it.start);
        let is_of_it = |it: &&Notified<'_>| {
            oracle.world.time_of(it.listed.alert.timestamp_ms, it.at) >= since
                && it.listed.alert.progress().is_worse()
        };
        let Some(first) = notified.iter().find(is_of_it) else { return };
        start = start.max(first.at);
    }
    for due in (start + longest..last_due).step_by(reminder as usize) {
        let is_sent = notified.iter().any(|it| (due - longest..=due).contains(&it.at));
        let excuse = is_acknowledged(oracle, subject, due).then_some("it was acknowledged");
        findings.require_unless(
            excuse,
            "1: an open alert sends its reminders",
            is_sent,
            due,
            subject,
        );
    }
}

/// Checks that an alert that stays open between episodes notifies when an episode becomes long.
fn check_length(
    oracle: &Oracle<'_>,
    subject: Subject,
    window: &Range<u64>,
    notified: &[Notified<'_>],
    findings: &mut Findings,
) {
    let truth = &oracle.truths[&subject];
    let Some(long) = long_episode(oracle, subject, truth, window) else { return };
    let due = window.start + long + oracle.delivery_time(Channel::Phone);
    if due < window.end {
        let since = truth.believed_since(window.start);
        let is_sent = notified.iter().any(|it| (since..=due).contains(&it.at));
        findings.require(
            "1: a long episode of a recurring problem notifies",
            is_sent,
            due,
            subject,
        );
    }
}

/// The length after which an episode must notify, however often its problem has occurred.
fn long_episode(
    oracle: &Oracle<'_>,
    subject: Subject,
    truth: &Truth,
    window: &Range<u64>,
) -> Option<u64> {
    let since = truth.believed_since(window.start);
    let earlier: Vec<_> = truth.believed.iter().filter(|span| span.end <= since).collect();
    let mut lengths: Vec<u64> = earlier.iter().map(|span| span.end - span.start).collect();
    lengths.sort_unstable();
    if let Subject::Check(_) = subject {
        // A check that has only failed briefly and hours apart notifies after twice that length.
        let recent = earlier.iter().rev().take(2).chain([&window]);
        let starts: Vec<u64> = recent.map(|it| it.start).collect();
        let is_rare = matches!(*starts, [last, before, _] if last > before + 3 * HOUR);
        let is_seen = touches(&truth.present, &(earlier.last()?.start..since - 1))
            && covers(
                &oracle.world.spans(|state| subject.is_visible(state) && !state.is_maintenance),
                &(starts.iter().copied().min()?..since),
            );
        let brief = lengths.last().filter(|_| {
            is_rare && is_seen && lengths[0] > subject.clearing_time() + subject.resolution()
        });
        return Some(brief.map_or(u64::MAX, |it| 2 * it).min(9 * MINUTE));
    }
    if subject.is_outage() {
        return Some(9 * MINUTE);
    }
    // Use the second longest episode, as a single long one does not show what is normal.
    let usual = lengths.iter().rev().nth(1).or(lengths.last())?;
    let most = match subject {
        Subject::Cpu(_) => 12 * HOUR,
        Subject::Disk(_) => 26 * HOUR,
        _ => return None,
    };
    Some((8 * usual).min(most) + MAX_INTERVAL)
}

/// Checks that a disk that fills up from 92 % notifies again, and loses its acknowledgement.
fn check_worse(
    oracle: &Oracle<'_>,
    subject: Subject,
    window: &Range<u64>,
    notified: &[Notified<'_>],
    findings: &mut Findings,
) {
    let (world, truth) = (oracle.world, &oracle.truths[&subject]);
    let all_full = world
        .spans(|state| matches!(subject, Subject::Disk(_)) && subject.stage(state) == Some(100));
    for full in all_full.iter().filter(|it| window.contains(&it.start)) {
        let due = full.start
            + super::reported::raising_time(subject)
            + oracle.delivery_time(Channel::Phone);
        if due >= full.end.min(window.end) {
            continue;
        }
        let episodes = truth.episodes(full.start, claims::memory(subject));
        let since = episodes.last().map_or(0, |first| first.start);
        let excuse = first_excuse([
            (touches(&all_full, &(since..full.start - 1)), "the disk was full before"),
            (oracle.is_state_set_back(&(since..due)), OUTDATED_FILE),
        ]);
        let is_sent = notified.iter().any(|it| {
            (full.start..=due).contains(&it.at) && it.listed.alert.percentage == Some(100.0)
        });
        findings.require_unless(
            excuse,
            "1: a problem that gets worse notifies",
            is_sent,
            due,
            subject,
        );

        let acknowledgements = oracle.transcript.acknowledgements.iter();
        let last = acknowledgements
            .filter(|(at, entry)| {
                (since..=due).contains(at) && subject_of_entry(entry) == Some(subject)
            })
            .map(|it| it.0)
            .max();
        let shown = world.spans(|state| state.runs(Component::Web));
        if last.is_some_and(|at| at < full.start)
            && covers(&within(&shown, &shown, 30), &(due..due))
        {
            let is_kept = oracle
                .transcript
                .dashboard(due)
                .iter()
                .any(|it| subject_of_entry(it) == Some(subject) && it.acknowledged.is_some());
            findings.require_unless(
                excuse,
                "4: an acknowledgement ends when the problem gets worse",
                !is_kept,
                due,
                subject,
            );
        }
    }
}
