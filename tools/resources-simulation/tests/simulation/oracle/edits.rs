//! Checks the part of guarantee 7 about words: an end that an edit causes names that edit, and no
//! other end does. The other part needs no rule of its own. `subject` derives the problems from the
//! settings of each moment, so every rule compares the hub with one that has always had them.

use resources_model::contract::EndReason;

use super::truth::covers;
use super::{Findings, Oracle, subject_of};
use crate::story::{Channel, EventKind};
use crate::world::{Settings, State};

/// The words by which a notification names an edit.
const fn words(kind: EventKind) -> Option<&'static str> {
    Some(match kind {
        EventKind::Pause(_) | EventKind::PauseCheck => "is paused",
        EventKind::MarkOftenOff(_) => "often switched off",
        EventKind::RaiseThreshold(_) | EventKind::RaiseDiskThreshold(_) => "new threshold",
        EventKind::LengthenHold(_) => "longer delay",
        EventKind::LengthenPeriod => "new schedule",
        _ => return None,
    })
}

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let world = oracle.world;
    let all_words: Vec<_> =
        EventKind::categories().concat().into_iter().filter_map(words).collect();
    for notification in oracle.transcript.of(Channel::Phone) {
        let [listed] = &*notification.alerts else { continue };
        let (alert, at, body) = (&listed.alert, notification.at, &notification.body);
        let Some(subject) = subject_of(alert).filter(|_| alert.end_reason().is_some()) else {
            continue;
        };
        let ended_at = world.time_of(alert.timestamp_ms, at);
        let since = world.time_of(alert.since_ms, ended_at).min(ended_at);
        let edits = world.events.iter().filter(|it| subject.is_ended_by(it.kind));
        let is_named = |kind| words(kind).is_some_and(|words| body.contains(words));
        if all_words.iter().any(|words| body.contains(words)) {
            let is_true = edits.clone().any(|it| it.at <= ended_at && is_named(it.kind));
            findings.require("7: an end names only an edit that was made", is_true, at, body);
        }
        let would_last = world.spans(|state| {
            subject.is_present(&State { settings: Settings::default(), ..state.clone() })
                && subject.host().is_none_or(|host| !state.host(host).is_removed)
        });
        let mut causes =
            edits.filter(|it| it.span().contains(&ended_at) && words(it.kind).is_some());
        if causes.clone().next().is_some()
            && covers(&would_last, &(since..ended_at))
            && alert.reason != Some(EndReason::Replaced)
        {
            let is_named = causes.any(|it| is_named(it.kind));
            findings.require("7: an end that an edit causes names it", is_named, at, body);
        }
    }
}
