//! Combines the timelines of several checks into that of a service, of which a number of checks
//! must be up. It does no I/O.

use resources_model::uptime::Availability;

use super::timeline::{Downtime, Segment, Timeline, overlay};

/// A timeline, and the start and end of each of its incidents, newest first.
pub(crate) type WithIncidents = (Timeline, Vec<(u64, Option<u64>)>);

/// Combines `checks`, in which `None` is a check without any result.
pub(crate) fn combine(
    checks: &[Option<&WithIncidents>],
    needed: usize,
    now_ms: u64,
) -> WithIncidents {
    // A check joins the service with its first result, so that adding a server does not rewrite the
    // past. A check that has no result at all, or has lost its earliest ones, is unknown instead.
    let joined_ms = checks.iter().map(|check| {
        check.filter(|it| !it.0.is_truncated).and_then(|it| it.0.first_ms).unwrap_or(0)
    });
    let state_of = |at_ms: u64, states: &[Option<Availability>]| {
        let members =
            states.iter().zip(joined_ms.clone()).filter(|(_, joined_ms)| *joined_ms <= at_ms);
        let members = members.map(|(state, _)| state.unwrap_or(Availability::Unknown));
        Availability::at_least(needed.min(members.clone().count()).max(1), members)
    };
    let (mut segments, mut maintenance) = (Vec::new(), Vec::new());
    let tracks = checks.iter().map(|check| check.iter().flat_map(|it| it.0.states()));
    overlay(tracks, |time, states| match state_of(time.start, states) {
        Availability::Up => segments.push(Segment { time, failure: None }),
        Availability::Down => segments.push(Segment { time, failure: Some(Downtime::default()) }),
        Availability::Maintenance => maintenance.push(time),
        Availability::Unknown => {}
    });
    let mut timeline = Timeline::new(segments, maintenance, now_ms);
    // Each check has its own hold time. So an outage is an incident if the checks' incidents alone
    // would have caused it.
    let tracks = checks.iter().map(|check| {
        let incidents = check.iter().flat_map(|it| it.1.iter().rev());
        incidents
            .map(|&(from_ms, until_ms)| (from_ms..until_ms.unwrap_or(now_ms), Availability::Down))
    });
    overlay(tracks, |time, states| {
        timeline
            .alerted
            .extend((state_of(time.start, states) == Availability::Down).then_some(time));
    });
    let incidents = timeline.incidents(u64::MAX, false);
    (timeline, incidents)
}
