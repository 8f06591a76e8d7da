//! Checks guarantee 1: a problem that lasts for its hold time reaches the dashboard and every
//! channel.

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::contract::{AlertState, EndReason};

use super::subject::Subject;
use super::truth::{Truth, touches};
use super::{Notified, Oracle, Violations, subject_of_entry};
use crate::hub::MAX_INTERVAL;
use crate::story::{Channel, Component, HOUR, MINUTE};
use crate::world::State;

/// Allows for the samples around the end of a hold time being up to a minute apart.
const SAMPLING: u64 = 80;

/// The extra time allowed after an outage of the hub or of a channel: the hub may wait for hosts to
/// reconnect, and a channel for its next attempt.
const RECOVERY: u64 = 150;

pub(super) fn check(oracle: &Oracle<'_>, violations: &mut Violations) {
    let notified = Channel::ALL.map(|channel| oracle.notified(channel));
    for (&subject, truth) in oracle.truths.iter().filter(|(_, truth)| !truth.present.is_empty()) {
        for channel in Channel::ALL {
            let about_subject: Vec<Notified<'_>> = notified[channel as usize]
                .iter()
                .filter(|it| it.subject == subject)
                .copied()
                .collect();
            check_channel(oracle, (subject, truth), channel, &about_subject, violations);
        }
        let is_shown = |state: &State| state.runs(Component::Web) && state.runs(Component::Broker);
        for window in windows(oracle, subject, is_shown) {
            for time in [window.start + subject.hold() + SAMPLING, window.end - 1] {
                let name = subject.host().map(|host| oracle.world.at(time).name(host));
                let is_renamed =
                    |since| name != subject.host().map(|host| oracle.world.at(since).name(host));
                let is_there = oracle.transcript.dashboard(time).iter().any(|entry| {
                    subject_of_entry(entry) == Some(subject)
                        && !entry.is_dormant()
                        && (is_renamed(time - MINUTE)
                            || name.as_ref().is_none_or(|it| it == entry.host.as_str()))
                });
                if window.start + subject.hold() + SAMPLING < window.end && !is_there {
                    violations.add("the dashboard shows a problem that lasts", time, subject);
                }
            }
        }
    }
}

/// Returns the spans in which `subject` must be reported: it has a problem, and for at least
/// `RECOVERY` the hub has been able to see it and `is_clear` has held.
fn windows(
    oracle: &Oracle<'_>,
    subject: Subject,
    is_clear: impl Fn(&State) -> bool,
) -> Vec<Range<u64>> {
    let clear = oracle
        .world
        .spans(|state| subject.is_visible(state) && !subject.may_wait(state) && is_clear(state));
    let ambiguous =
        oracle.world.spans(|state| subject == Subject::Pipeline && state.is_stall_ambiguous);
    let present = oracle.truths[&subject].present.iter().filter(|it| !touches(&ambiguous, it));
    let both = present.flat_map(|present| {
        clear
            .iter()
            .map(|clear| present.start.max(clear.start + RECOVERY)..present.end.min(clear.end))
    });
    both.filter(|window| !window.is_empty()).collect()
}

fn check_channel(
    oracle: &Oracle<'_>,
    (subject, truth): (Subject, &Truth),
    channel: Channel,
    notified: &[Notified<'_>],
    violations: &mut Violations,
) {
    let is_reachable = |state: &State| {
        state.works(channel)
            && !subject.is_muted(state)
            && !(channel == Channel::Pager && state.settings.lacks_route)
    };
    let is_acknowledged = |until: u64| {
        let mut all = oracle.transcript.acknowledgements.iter();
        all.any(|(at, entry)| *at <= until && subject_of_entry(entry) == Some(subject))
    };
    for window in windows(oracle, subject, is_reachable) {
        let due = window.start + subject.hold() + SAMPLING + oracle.delivery_time(channel);
        if due >= window.end || (channel == Channel::OnCall && is_acknowledged(due)) {
            continue;
        }
        if open_ids(notified, due).is_empty() {
            violations.add("a problem that lasts reaches its channel", due, (subject, channel));
        }
        // An alert that stays open between episodes notifies again when an episode becomes long.
        let Some(long) = long_episode(subject, truth, &window) else { continue };
        let (since, due) = (truth.believed_since(window.start), due + long);
        let is_notified = |it: &Notified<'_>| {
            (since..=due).contains(&it.at) && it.listed.alert.state == AlertState::Raised
        };
        if channel == Channel::Phone && due < window.end && !notified.iter().any(is_notified) {
            violations.add("a long episode of a recurring problem notifies", due, subject);
        }
    }
}

/// The ids of the alerts that a channel knows to be open at `time`, including those that are
/// between two episodes.
fn open_ids<'a>(notified: &[Notified<'a>], time: u64) -> BTreeSet<&'a str> {
    let mut open = BTreeSet::new();
    for Notified { at, listed, .. } in notified.iter().filter(|it| it.at <= time) {
        // An alert that was just replaced counts as open, as its successor is about to be sent.
        let is_just_replaced = listed.alert.reason == Some(EndReason::Replaced) && time < at + 30;
        match listed.alert.state {
            AlertState::Cleared if !listed.stays_open && !is_just_replaced => {
                open.remove(&*listed.alert.id)
            }
            _ => open.insert(&*listed.alert.id),
        };
    }
    open
}

/// The length after which an episode must notify, however often its problem has occurred.
fn long_episode(subject: Subject, truth: &Truth, window: &Range<u64>) -> Option<u64> {
    if subject.is_outage() {
        return Some(10 * MINUTE);
    }
    let earlier = truth.believed.iter().filter(|span| span.end <= window.start);
    let mut lengths: Vec<u64> = earlier.map(|span| span.end - span.start).collect();
    lengths.sort_unstable();
    // Use the second longest episode, as a single long one does not show what is normal.
    let usual = lengths.iter().rev().nth(1).or(lengths.last())?;
    matches!(subject, Subject::Cpu(_) | Subject::Disk(_))
        .then(|| (8 * usual).min(26 * HOUR) + MAX_INTERVAL)
}
