//! Checks guarantee 1: a problem that lasts for its hold time reaches the dashboard and every
//! channel.

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::contract::{AlertState, EndReason};

use super::subject::Subject;
use super::truth::{Spans, after, covers, touches};
use super::{Excuse, Findings, Notified, Oracle, first_excuse, subject_of_entry};
use crate::story::{Channel, Component, EventKind, HOUR, Host, MINUTE};
use crate::world::{FIRST_SAMPLE, MISTAKEN_FOR_BACKLOG, State};

pub(crate) const DELIVERED: &str = "1: a lasting, unmuted problem reaches the phone";
pub(crate) const NO_POWER: &str = "the hub has no power";

/// The extra time allowed after an outage of the hub or of a channel: the hub may wait for hosts to
/// reconnect, and a channel for its next attempt.
const RECOVERY: u64 = 70;
/// The longest wait until an alert that a channel has refused is sent again.
pub(super) const REFUSED_RETRY: u64 = 15 * MINUTE + RECOVERY;

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let notified = Channel::ALL.map(|channel| oracle.notified(channel));
    for (&subject, _) in oracle.truths.iter().filter(|(_, truth)| !truth.present.is_empty()) {
        for channel in Channel::ALL {
            let about_subject =
                notified[channel as usize].iter().filter(|it| it.subject == subject);
            check_channel(
                oracle,
                subject,
                channel,
                &about_subject.copied().collect::<Vec<_>>(),
                findings,
            );
        }
        check_dashboard(oracle, subject, findings);
    }
    check_restarts(oracle, findings);
    check_heartbeat(oracle, findings);
}

/// The longest time from the start of a problem to its alert. Samples are further apart once two
/// minutes have passed.
pub(super) const fn raising_time(subject: Subject) -> u64 {
    subject.hold() + if subject.hold() > 100 { 80 } else { 20 + subject.resolution() }
}

/// The spans in which `subject` must be reported: it has a problem, the hub has been able to see it
/// for `RECOVERY`, and no rule holds it back.
pub(super) fn windows(oracle: &Oracle<'_>, subject: Subject) -> Spans {
    let world = oracle.world;
    let ambiguous = world.spans(|state| subject == Subject::Pipeline && state.is_stall_ambiguous);
    let mut present = oracle.truths[&subject].present.clone();
    present.retain(|it| !touches(&ambiguous, it));
    // After an outage of the broker that was too short for an alert, the wait for samples begins
    // again.
    let outages =
        world.spans(|state| subject == Subject::Pipeline && !state.runs(Component::Broker));
    for outage in outages.iter().filter(|it| it.end - it.start < raising_time(subject)) {
        for stall in present.iter_mut().filter(|it| it.start + raising_time(subject) > outage.end) {
            stall.start = stall.start.max(stall.end.min(outage.end + FIRST_SAMPLE));
        }
    }
    let visible = within(&present, &world.spans(|state| subject.is_visible(state)), RECOVERY);
    let reconnecting = if subject == Subject::Offline(Host::Pi) { 2 * MINUTE } else { 0 };
    let is_free = |state: &State| !subject.may_wait(state) && !subject.is_suspended(state);
    within(&visible, &world.spans(is_free), reconnecting)
}

/// The parts of `spans` in which one of `others` has lasted for `delay`.
pub(super) fn within(spans: &[Range<u64>], others: &[Range<u64>], delay: u64) -> Spans {
    let both = spans.iter().flat_map(|span| {
        others.iter().map(move |other| span.start.max(other.start + delay)..span.end.min(other.end))
    });
    both.filter(|span| !span.is_empty()).collect()
}

/// The parts of `spans` that are in none of `others`.
fn without(spans: Spans, others: &[Range<u64>]) -> Spans {
    others
        .iter()
        .fold(spans, |spans, other| within(&spans, &[0..other.start, other.end..u64::MAX], 0))
}

/// The parts of `spans` in which `channel` can be told about `subject`.
pub(super) fn reachable(
    oracle: &Oracle<'_>,
    spans: &[Range<u64>],
    subject: Subject,
    channel: Channel,
) -> Spans {
    let world = oracle.world;
    let is_routed = |state: &State| {
        let is_moved = subject == Subject::Check(0) && state.settings.is_check_moved;
        let lacks_route = channel == Channel::Pager && (state.settings.lacks_route || is_moved);
        !subject.is_muted(state) && !lacks_route
    };
    let spans = within(spans, &world.spans(is_routed), 0);
    let spans = within(&spans, &world.spans(|state| state.works(channel)), RECOVERY);
    within(&spans, &world.spans(|state| !state.channel_refuses[channel as usize]), REFUSED_RETRY)
}

/// The parts of `windows` in which the alert about `subject` must be open.
pub(super) fn raised(subject: Subject, windows: &[Range<u64>]) -> Spans {
    within(windows, windows, raising_time(subject))
}

fn check_dashboard(oracle: &Oracle<'_>, subject: Subject, findings: &mut Findings) {
    let is_shown = |state: &State| state.runs(Component::Web) && state.runs(Component::Broker);
    let raised = raised(subject, &windows(oracle, subject));
    for window in within(&raised, &oracle.world.spans(is_shown), 30) {
        for time in [window.start, window.end - 1] {
            let name_at = |time| subject.host().map(|host| oracle.world.at(time).name(host));
            let is_there = oracle.transcript.dashboard(time).iter().any(|entry| {
                subject_of_entry(entry) == Some(subject)
                    && !entry.is_dormant()
                    && (name_at(time) != name_at(time - MINUTE)
                        || name_at(time).is_none_or(|it| it == entry.host.as_str()))
            });
            findings.require(
                "1: the dashboard shows a problem that lasts",
                is_there,
                time,
                subject,
            );
        }
    }
}

fn check_channel(
    oracle: &Oracle<'_>,
    subject: Subject,
    channel: Channel,
    notified: &[Notified<'_>],
    findings: &mut Findings,
) {
    let delivery = oracle.delivery_time(channel);
    let unannounced = super::claims::unannounced(oracle, subject);
    let open = without(raised(subject, &windows(oracle, subject)), &unannounced);
    let reachable = reachable(oracle, &open, subject, channel);
    let dues = within(&reachable, &reachable, delivery);
    let is_acknowledged = |since: u64, until: u64| {
        let mut all = oracle.transcript.acknowledgements.iter();
        all.any(|(at, entry)| {
            (since..=until).contains(at) && subject_of_entry(entry) == Some(subject)
        })
    };
    for due in dues.iter().map(|it| it.start) {
        // An acknowledgement also covers the later episodes of a recurring problem.
        let episodes = oracle.truths[&subject].episodes(due, super::claims::memory(subject));
        let since = episodes.last().map_or(0, |first| first.start);
        let excuse = (channel == Channel::OnCall && is_acknowledged(since, due))
            .then_some("it was acknowledged");
        let is_open = !open_ids(notified, due).is_empty();
        findings.require_unless(
            excuse,
            "1: each channel knows of a problem while it lasts",
            is_open,
            due,
            (subject, channel),
        );
    }
    if channel != Channel::Phone {
        return;
    }
    for problem in lasting(oracle, subject, raising_time(subject) + delivery) {
        let due = dues.iter().map(|it| it.start).find(|due| problem.contains(due));
        // `claims` checks that the problem is known, and `repeats` that it notifies if it is long.
        let noticed = problem.start..due_after_recovery(oracle, subject, &problem).0;
        if due.is_none() && touches(&unannounced, &noticed) {
            continue;
        }
        if due.is_none() {
            check_power_cut(oracle, subject, &problem, findings);
        }
        let late = || due_after_backlog(oracle, subject, &problem);
        let (due, excuse) = due.map_or_else(late, |due| (due, None));
        // An alert that has stayed open is enough for a later episode, so that is no delivery.
        let rule = match super::claims::may_recur(oracle, subject, problem.start) {
            true => "1: the phone knows of a problem that recurs",
            false => DELIVERED,
        };
        findings.require_unless(excuse, rule, is_known(notified, problem.start, due), due, subject);
    }
}

/// Whether a channel knows of a problem at some time from `start` to `due`.
fn is_known(notified: &[Notified<'_>], start: u64, due: u64) -> bool {
    let is_told = |it: &Notified<'_>| {
        (start..=due).contains(&it.at) && it.listed.alert.state == AlertState::Raised
    };
    notified.iter().any(is_told)
        || [start, due].iter().any(|it| !open_ids(notified, *it).is_empty())
}

/// The problems of `subject` that last for `length` while nobody has muted them. Nothing on a host
/// has a problem while that host is off. That the hub itself is off is left to its heartbeat.
fn lasting(oracle: &Oracle<'_>, subject: Subject, length: u64) -> Spans {
    let host = match subject {
        Subject::Offline(Host::Hub) | Subject::Pipeline | Subject::Pings | Subject::HubDisk => {
            Some(Host::Hub)
        }
        Subject::Offline(_) => None,
        _ => subject.host(),
    };
    let counts = |state: &State| {
        let is_off = host.is_some_and(|host| state.host(host).is_off);
        !subject.is_muted(state) && !subject.is_suspended(state) && !is_off
    };
    let (counted, mut present) =
        (oracle.world.spans(counts), oracle.truths[&subject].present.clone());
    present.retain(|it| after(&within(std::slice::from_ref(it), &counted, 0), 0, length).is_some());
    present
}

/// The hub cannot see the absence of a host that has lost power with it. If `problem` is such an
/// absence, checks that the phone learns at least of the restart.
fn check_power_cut(
    oracle: &Oracle<'_>,
    subject: Subject,
    problem: &Range<u64>,
    findings: &mut Findings,
) {
    let Subject::Offline(host) = subject else { return };
    let (world, before) = (oracle.world, problem.start - 3 * MINUTE..problem.start - 1);
    let is_seen = |state: &State| {
        subject.is_visible(state) && state.host(host).is_online() && !state.host(host).is_starting
    };
    let back = problem.end..problem.end + 2 * MINUTE;
    if world.at(problem.end).host(host).booted == Some(problem.end)
        && oracle.happens(problem, |it| it == EventKind::PowerCut)
        && covers(&world.spans(is_seen), &before)
        && covers(&world.spans(|state| state.host(host).is_online()), &back)
    {
        let mut notified = oracle.notified(Channel::Phone);
        notified.retain(|it| [subject, Subject::Restart(host)].contains(&it.subject));
        let (due, excuse) = due_after_recovery(oracle, subject, problem);
        // Without a `group`, the news of a restart waits for the checks that failed with it.
        let waits = world.setup.group.is_none()
            && (0..world.setup.checks)
                .any(|it| Subject::Check(it).is_present(world.at(back.start)));
        let due = due + if waits { 3 * MINUTE } else { 0 };
        let holds = is_known(&notified, problem.start, due);
        findings.require_unless(excuse, "1: the phone learns of a power cut", holds, due, subject);
    }
}

/// For a `problem` that need not be delivered while it lasts: when it must be delivered afterwards,
/// and the excuse if it need not be at all. Samples wait for the observer and the analyzer, and
/// notifications wait for a channel.
fn due_after_backlog(oracle: &Oracle<'_>, subject: Subject, problem: &Range<u64>) -> (u64, Excuse) {
    let (due, undelivered) = due_after_recovery(oracle, subject, problem);
    let is_raised = touches(&raised(subject, &windows(oracle, subject)), problem);
    (due, why_unnoticed(oracle, subject, problem).filter(|_| !is_raised).or(undelivered))
}

/// Why the hub may raise no alert about `problem`, not even afterwards.
fn why_unnoticed(oracle: &Oracle<'_>, subject: Subject, problem: &Range<u64>) -> Excuse {
    let around = problem.start - RECOVERY..problem.end - 1;
    let has_samples = matches!(subject, Subject::Cpu(_) | Subject::Disk(_) | Subject::Container(_));
    // Once a metric has been sent for its hold time, later samples do not matter.
    let sending = if has_samples {
        around.start..problem.start + raising_time(subject)
    } else {
        around.clone()
    };
    let cannot_send = |state: &State| {
        let is_offline =
            has_samples && subject.host().is_some_and(|host| !state.host(host).is_online());
        is_offline || (subject != Subject::Pipeline && !state.runs(Component::Broker))
    };
    let is_blind = |state: &State| !subject.is_visible(state) || state.is_stall_ambiguous;
    let lacks_list = |state: &State| {
        matches!(subject, Subject::Container(_)) && state.host(Host::Nas).lacks_containers
    };
    first_excuse([
        (oracle.is_ever(&sending, |state| state.host(Host::Hub).is_off), NO_POWER),
        (oracle.is_ever(&sending, cannot_send), "the broker is down, or the host cannot send"),
        (
            oracle.is_ever(&around, |state| subject.may_wait(state) || lacks_list(state)),
            "its parent is down, or a host has just booted",
        ),
        (oracle.is_ever(&sending, |state| state.has_stepped), "the hub's clock has just jumped"),
        (!has_samples && oracle.is_ever(&around, is_blind), "it is over when the hub works again"),
    ])
}

/// When an alert about `problem` is due once the problem is over and the hub works, and the excuse
/// if the alert may never reach the phone.
fn due_after_recovery(
    oracle: &Oracle<'_>,
    subject: Subject,
    problem: &Range<u64>,
) -> (u64, Excuse) {
    let world = oracle.world;
    let is_working = |state: &State| {
        Component::ALL.iter().all(|it| *it == Component::Web || state.runs(*it))
            && state.works(Channel::Phone)
    };
    let wait = RECOVERY + oracle.delivery_time(Channel::Phone) + subject.resolution();
    let due = after(&world.spans(is_working), problem.end, wait).unwrap_or(world.span.end);
    let until_due = problem.start..due;
    let is_held = |state: &State| {
        subject.is_muted(state) || subject.is_suspended(state) || !subject.is_watched(state)
    };
    let is_lossy = |kind: EventKind| kind.sets_state_back() || kind == EventKind::BrokerLosesData;
    let excuse = first_excuse([
        (oracle.is_ever(&until_due, is_held), "it is muted before it can be delivered"),
        (
            oracle.is_ever(&(problem.start - REFUSED_RETRY..due), |state| state.channel_refuses[0]),
            "the phone refuses it",
        ),
        (
            due > problem.start + HOUR
                && oracle.is_ever(&until_due, |state| !state.works(Channel::Phone)),
            "the phone fails for longer than retry_for",
        ),
        (oracle.happens(&until_due, is_lossy), "the hub loses data before it can be delivered"),
    ]);
    (due, excuse)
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

/// Checks that the dashboard shows a boot that the hub can see.
fn check_restarts(oracle: &Oracle<'_>, findings: &mut Findings) {
    let world = oracle.world;
    for (boot, host) in world.events.iter().filter_map(|it| Some((it, it.kind.booting_host()?))) {
        let is_ignored = host == Host::Hub && world.at(boot.end()).has_booted_into_the_past;
        let time = boot.end() + MINUTE + if is_ignored { MISTAKEN_FOR_BACKLOG } else { 0 };
        let subject = Subject::Restart(host);
        let is_seen = |state: &State| {
            Component::ALL.iter().all(|it| state.runs(*it))
                && !state.may_be_off(host)
                && state.host(host).is_online()
        };
        let loses_data =
            |kind: EventKind| kind.sets_state_back() || kind == EventKind::BrokerLosesData;
        let before = boot.at - 3 * MINUTE..boot.at - 1;
        let is_known = |state: &State| {
            subject.is_visible(state)
                && state.host(host).is_online()
                && !state.host(host).is_starting
        };
        let excuse = first_excuse([
            (
                !covers(&world.spans(is_seen), &(boot.end()..time)),
                "the host is muted, or the hub cannot see it",
            ),
            (!covers(&world.spans(is_known), &before), "the hub has not seen it run before"),
            (oracle.happens(&(before.start..time), loses_data), "the hub loses data"),
            (oracle.has_wrong_clock(&(boot.end()..time)), super::WRONG_CLOCK),
            (
                oracle.happens(&(before.start..time), |it| it == EventKind::Rename(host)),
                "it is renamed",
            ),
        ]);
        let is_there = oracle
            .transcript
            .dashboard(time)
            .iter()
            .any(|it| subject_of_entry(it) == Some(subject) && !it.is_dormant());
        findings.require_unless(
            excuse,
            "1: the dashboard shows a restart",
            is_there,
            time,
            subject,
        );
    }
}

/// Checks that the heartbeat stops while a problem can reach no channel, and only then.
fn check_heartbeat(oracle: &Oracle<'_>, findings: &mut Findings) {
    let (world, beats) = (oracle.world, &oracle.transcript.heartbeats);
    for (at, _) in beats.iter().filter(|(_, is_beating)| !is_beating) {
        let has_failed = |channel| touches(&world.spans(|state| !state.works(channel)), &(0..*at));
        findings.require(
            "1: the heartbeat stops only if channels have failed",
            has_failed(Channel::Phone),
            *at,
            (),
        );
    }
    let is_mute = |state: &State| {
        Channel::ALL.iter().all(|it| !state.works(*it)) && state.runs(Component::Observer)
    };
    let mute = world.spans(is_mute);
    for subject in Host::ALL.map(Subject::Cpu) {
        let unmuted =
            within(&windows(oracle, subject), &world.spans(|state| !subject.is_muted(state)), 0);
        let is_first = |it: &&Range<u64>| {
            oracle.truths[&subject].episodes(it.start, super::claims::memory(subject)).len() == 1
                && oracle.truths[&subject].believed_since(it.start) == it.start
        };
        for window in unmuted.iter().filter(is_first) {
            let time = window.start
                + raising_time(subject)
                + oracle.delivery_time(Channel::OnCall)
                + 3 * MINUTE;
            if time < window.end && covers(&mute, &(window.start..time)) {
                let is_beating = beats.iter().rfind(|(at, _)| *at <= time).is_none_or(|it| it.1);
                findings.require(
                    "1: the heartbeat stops while nobody can be told",
                    !is_beating,
                    time,
                    subject,
                );
            }
        }
    }
}
