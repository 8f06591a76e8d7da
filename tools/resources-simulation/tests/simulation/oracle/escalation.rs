//! Guarantee 5: escalation keeps its wait.

use resources_core::contract::AlertState;

use super::subject::Subject;
use super::truth::{covers, touches};
use super::{Notified, Oracle, Violations};
use crate::story::{Channel, Component, EventKind};

/// The steps of the simulation, and the time in which a silence reaches the observer.
const TOLERANCE: u64 = 15;

pub(super) fn check(oracle: &Oracle<'_>, violations: &mut Violations) {
    let (world, mut escalated) = (oracle.world, Vec::new());
    for Notified { at, subject, listed, .. } in oracle.notified(Channel::OnCall) {
        let alert = &listed.alert;
        // The failure of a channel goes to whoever can be reached.
        if alert.state == AlertState::Cleared
            || matches!(subject, Subject::Channel(_))
            || escalated.contains(&&alert.id)
        {
            continue;
        }
        escalated.push(&alert.id);
        // A step of the clock while no observer runs looks like time that has passed.
        let steps = world.events.iter().filter(|it| matches!(it.kind, EventKind::ClockIsOff(_)));
        let recent =
            oracle.truths[&subject].believed_since(world.time_of(alert.timestamp_ms, at))..at;
        let is_unseen = |step: u64| {
            recent.contains(&step)
                && [step - 1, step].iter().any(|it| !world.at(*it).runs(Component::Observer))
        };
        if steps.flat_map(|it| [it.at, it.end()]).any(is_unseen) {
            continue;
        }
        let muted = world.spans(|state| subject.is_muted(state));
        let has_waited = |until: u64| {
            let wait = until - world.setup.escalation + TOLERANCE..until - TOLERANCE;
            covers(&oracle.truths[&subject].believed, &wait) && !touches(&muted, &wait)
        };
        let has_waited = match listed.unacknowledged_ms {
            Some(_) => world.times_of(alert.timestamp_ms, at).any(has_waited),
            // It is sent again, after the channel has failed.
            None => oracle.truths[&subject]
                .believed
                .iter()
                .any(|it| (it.start..it.end.min(at)).step_by(10).any(has_waited)),
        };
        if !has_waited {
            violations.add(
                "an escalation waits while the problem is present and not muted",
                at,
                subject,
            );
        }
    }
}
