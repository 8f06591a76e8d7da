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
    let state_of = |states: &[Option<Availability>]| {
        Availability::at_least(needed, states.iter().map(|it| it.unwrap_or(Availability::Unknown)))
    };
    let (mut segments, mut maintenance) = (Vec::new(), Vec::new());
    let tracks = checks.iter().map(|check| check.iter().flat_map(|it| it.0.states()));
    overlay(tracks, |time, states| match state_of(states) {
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
        timeline.alerted.extend((state_of(states) == Availability::Down).then_some(time));
    });
    let incidents = timeline.incidents(u64::MAX, false);
    (timeline, incidents)
}
