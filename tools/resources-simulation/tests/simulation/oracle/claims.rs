//! Checks the statements of the product on which other rules rely: that a problem recurs, and that
//! an alert is replaced by another. Each must follow from the story, so that the product cannot
//! excuse itself.

use resources_model::contract::{AlertKind, EndReason};

use super::subject::Subject;
use super::truth::touches;
use super::{Findings, Oracle, subject_of_entry};
use crate::story::{Channel, EventKind, HOUR};

/// For how long an episode of the subject's problem is remembered.
pub(super) const fn memory(subject: Subject) -> u64 {
    if subject.is_outage() { 26 * HOUR } else { 7 * 26 * HOUR }
}

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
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
        let truth = &oracle.truths[&subject];
        // A container or site may work for a moment while it is starting, and then fail again.
        let episodes = truth.episodes(at, memory(subject));
        let since = episodes.last().map_or(at, |first| first.start);
        let boots = oracle.world.events.iter().filter(|it| {
            subject.is_served()
                && it.kind.booting_host().is_some()
                && (since..at).contains(&it.end())
        });
        let holds = episodes.len() + boots.count() >= 3;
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
        let time = truth.episodes(at, memory(subject)).last().map_or(at, |first| first.start)..at;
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
