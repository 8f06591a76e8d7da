//! Checks guarantee 5: an alert escalates only after its problem was present, and not silenced, for
//! the whole escalation delay.

use resources_model::contract::AlertState;

use super::subject::Subject;
use super::truth::{covers, touches};
use super::{Findings, Notified, Oracle};
use crate::story::{Channel, Component, EventKind};

/// Allows for the steps of the simulation, and for the time a silence takes to reach the observer.
const TOLERANCE: u64 = 15;

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let (world, mut escalated) = (oracle.world, Vec::new());
    for Notified { at, subject, listed, .. } in oracle.notified(Channel::OnCall) {
        let alert = &listed.alert;
        // An alert about a failing channel goes to any channel that works, without a delay.
        if alert.state == AlertState::Cleared
            || matches!(subject, Subject::Channel(_))
            || escalated.contains(&&alert.id)
        {
            continue;
        }
        escalated.push(&alert.id);
        // If the clock jumps while the observer is down, the observer takes the jump for elapsed
        // time.
        let steps = world.events.iter().filter(|it| matches!(it.kind, EventKind::ClockIsOff(_)));
        let recent =
            oracle.truths[&subject].believed_since(world.time_of(alert.timestamp_ms, at))..at;
        let is_unseen = |step: u64| {
            recent.contains(&step)
                && [step - 1, step].iter().any(|it| !world.at(*it).runs(Component::Observer))
        };
        let is_unseen = steps.flat_map(|it| [it.at, it.end()]).any(is_unseen);
        let excuse = is_unseen.then_some("the clock jumps while the observer is down");
        let muted = world.spans(|state| subject.is_muted(state));
        let has_waited = |until: u64| {
            let wait = until - world.setup.escalation + TOLERANCE..until - TOLERANCE;
            covers(&oracle.truths[&subject].believed, &wait) && !touches(&muted, &wait)
        };
        let has_waited = match listed.unacknowledged_ms {
            Some(_) => world.times_of(alert.timestamp_ms, at).any(has_waited),
            // The escalation is being resent after the channel has failed, so any earlier time
            // counts.
            None => oracle.truths[&subject]
                .believed
                .iter()
                .any(|it| (it.start..it.end.min(at)).step_by(10).any(has_waited)),
        };
        let rule = "5: an escalation waits while the problem is present and not muted";
        findings.require_unless(excuse, rule, has_waited, at, subject);
    }
}
