//! Checks guarantee 4: acknowledgements and silences stay in effect, whatever happens to the hub.

use resources_model::contract::AlertState;

use super::subject::Subject;
use super::truth::{covers, touches};
use super::{Findings, Notified, Oracle, first_excuse, subject_of_entry};
use crate::story::{Channel, Component, EventKind, Host, MINUTE};
use crate::world::State;

/// The time that an acknowledgement or a silence takes to reach all running services.
const PROPAGATION_DELAY: u64 = 30;

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let notified = Channel::ALL.map(|channel| oracle.notified(channel)).concat();
    check_acknowledgements(oracle, &notified, findings);
    check_silences(oracle, &notified, findings);
}

fn check_acknowledgements(oracle: &Oracle<'_>, notified: &[Notified<'_>], findings: &mut Findings) {
    let (world, transcript) = (oracle.world, oracle.transcript);
    let shown = world.spans(|state| state.runs(Component::Web) && state.runs(Component::Broker));
    for (at, entry) in &transcript.acknowledgements {
        let Some(subject) = subject_of_entry(entry) else { continue };
        let (truth, stage) = (&oracle.truths[&subject], subject.stage(world.at(*at)));
        // The acknowledgement must last until the problem ends or changes. Skip it if the problem
        // has ended or changed earlier without the hub noticing.
        let same = world.spans(|state| stage.is_some() && subject.stage(state) == stage);
        let Some(same) =
            same.iter().find(|span| span.contains(at) && span.start == truth.believed_since(*at))
        else {
            continue;
        };
        let withdrawal = transcript.withdrawals.iter().find(|it| it.0 > *at && it.1 == entry.id);
        let same = same.start..withdrawal.map_or(same.end, |(time, _)| same.end.min(*time));
        // A recurring problem whose episode becomes long counts as worse, which ends the
        // acknowledgement.
        let is_long = |lasted_ms: Option<u64>, time| {
            let shortest = super::claims::long_episode(oracle, subject, time);
            shortest.is_some_and(|it| lasted_ms >= Some(it * 1_000))
        };
        let changes = transcript.dashboards.iter().map(|(time, _)| time + PROPAGATION_DELAY);
        for time in changes.chain([at + PROPAGATION_DELAY, same.end - 1]) {
            let is_kept = transcript.dashboard(time).iter().any(|it| {
                it.id == entry.id
                    && (it.acknowledged.is_some()
                        || is_long(it.progress.and_then(|it| it.lasted_ms), time))
            });
            if (at + PROPAGATION_DELAY..same.end).contains(&time)
                && covers(&shown, &(time - PROPAGATION_DELAY..time))
            {
                let excuse = is_lost(oracle, *at, time).then_some(LOST);
                findings.require_unless(
                    excuse,
                    "4: an acknowledgement stays",
                    is_kept,
                    time,
                    (subject, &entry.id),
                );
            }
        }
        for Notified { at: time, listed, .. } in
            notified.iter().filter(|it| it.listed.alert.id == entry.id)
        {
            let alert = &listed.alert;
            let is_reminder = listed.unacknowledged_ms.is_some()
                || (alert.state == AlertState::Raised && alert.repeat > entry.repeat);
            let made_at = world.time_of(alert.timestamp_ms, *time);
            if (at + PROPAGATION_DELAY..same.end).contains(&made_at) {
                let excuse = first_excuse([
                    (is_lost(oracle, *at, made_at), LOST),
                    (is_lost_unread(oracle, *at, made_at), LOST_UNREAD),
                ]);
                let holds = !is_reminder || is_long(alert.progress().lasted_ms, made_at);
                findings.require_unless(
                    excuse,
                    "4: an acknowledged alert sends no reminder",
                    holds,
                    *time,
                    (subject, &entry.id),
                );
            }
        }
    }
}

const LOST: &str = "it is in no backup, and the broker has lost it";
const LOST_UNREAD: &str = "the broker has lost it before it was read";

/// Whether what somebody did at `done_at` is gone from all copies by `time`.
fn is_lost(oracle: &Oracle<'_>, done_at: u64, time: u64) -> bool {
    let mut restores = oracle.world.events.iter().filter(|it| it.kind == EventKind::Restore);
    restores.any(|it| {
        it.at < done_at + PROPAGATION_DELAY
            && done_at <= it.end()
            && it.end() <= time
            && oracle.happens(&it.span(), |it| it == EventKind::BrokerLosesData)
    })
}

fn check_silences(oracle: &Oracle<'_>, notified: &[Notified<'_>], findings: &mut Findings) {
    for (&subject, truth) in &oracle.truths {
        let about_subject = notified
            .iter()
            .filter(|it| it.subject == subject && it.listed.alert.state == AlertState::Raised);
        for silence in about_subject
            .clone()
            .next()
            .map(|_| oracle.world.spans(|state| subject.is_muted(state)))
            .unwrap_or_default()
        {
            for Notified { at, channel, listed, .. } in about_subject.clone() {
                // A clock that was set back shows a time twice.
                let published = oracle.transcript.published.iter().find(|(_, it)| {
                    it.id == listed.alert.id && it.timestamp_ms == listed.alert.timestamp_ms
                });
                let latest = published.map_or(*at, |(published_at, _)| *at.min(published_at));
                let made_at = oracle.world.time_of(listed.alert.timestamp_ms, latest);
                // A problem that outlasts its silence notifies when the silence ends. After
                // maintenance, a check has time for a new result.
                let was_raised = oracle.transcript.published.iter().any(|(published_at, alert)| {
                    *published_at < silence.start + PROPAGATION_DELAY && alert.id == listed.alert.id
                });
                let is_watched = |state: &State| {
                    state.is_maintenance && Component::ALL.iter().all(|it| state.runs(*it))
                };
                let has_new_result = matches!(subject, Subject::Check(_))
                    && !was_raised
                    && covers(&oracle.world.spans(is_watched), &(silence.start..silence.end - 1));
                let is_released = *at >= silence.end
                    && match has_new_result {
                        true => touches(&truth.possible, &(silence.end..*at)),
                        false => touches(&truth.believed, &(silence.end - MINUTE..*at)),
                    };
                // A notification from before the silence that has waited for a failing channel is
                // updated before it is sent.
                let has_waited = *at >= silence.end
                    && !oracle.world.at(silence.start).works(*channel)
                    && oracle.transcript.published.iter().any(|(published_at, alert)| {
                        *published_at < silence.start && alert.id == listed.alert.id
                    });
                // An alert from a backlog may have a former name of the host. The observer does not
                // know yet that the silence, which has the new name, applies to it.
                let is_former = |host: Host| {
                    let mut earlier = 0..oracle.world.at(made_at).host(host).renames;
                    let was_silenced =
                        |it: u8| oracle.world.at(silence.start).host(host).renames <= it;
                    earlier
                        .any(|it| host.name(it) == listed.alert.host.as_str() && !was_silenced(it))
                };
                let end =
                    silence.end.saturating_sub(if has_new_result { 0 } else { PROPAGATION_DELAY });
                if (silence.start + PROPAGATION_DELAY..end).contains(&made_at) {
                    let excuse = first_excuse([
                        (
                            subject.host().is_some_and(is_former),
                            "the observer does not know the host's new name yet",
                        ),
                        (is_lost_unread(oracle, silence.start, made_at), LOST_UNREAD),
                    ]);
                    let holds = is_released || has_waited;
                    findings.require_unless(
                        excuse,
                        "4: a silence holds notifications back",
                        holds,
                        *at,
                        subject,
                    );
                }
            }
        }
    }
}

/// Whether the broker has lost the acknowledgement or silence of `done_at` while the observer was
/// down, and the observer has only just returned at `time`. The web server publishes both again
/// only after the first message of the new stream.
fn is_lost_unread(oracle: &Oracle<'_>, done_at: u64, time: u64) -> bool {
    let downtimes = oracle.world.spans(|state| !state.runs(Component::Observer));
    let mut losses = oracle
        .world
        .events
        .iter()
        .filter(|it| it.kind == EventKind::BrokerLosesData && done_at <= it.at);
    losses.any(|loss| {
        downtimes.iter().any(|down| {
            down.contains(&loss.at)
                && down.contains(&done_at)
                && time < down.end + PROPAGATION_DELAY
        })
    })
}
