//! Combines the timelines of checks or hosts, its *members*, into that of a service, of which a number
//! of members must be up. Both may change over time. It does no I/O.

use std::ops::Range;

use resources_model::dated::Dated;
use resources_model::uptime::Availability;

use super::timeline::{Downtime, Segment, Timeline, overlay};

/// A timeline, and the start and end of each of its incidents, newest first.
pub(crate) type WithIncidents = (Timeline, Vec<(u64, Option<u64>)>);

/// The indexes of a service's members, and how many of them must be up.
pub(crate) type Quorum = (Vec<usize>, usize);

/// Combines the `members` that `quorum` selects at each time. `None` is one without any result.
pub(crate) fn combine(
    members: &[Option<&WithIncidents>],
    quorum: &Dated<Quorum>,
    now_ms: u64,
) -> WithIncidents {
    let (mut segments, mut maintenance) = (Vec::new(), Vec::new());
    for (time, state) in combined_states(members, quorum, |member| member.0.states()) {
        match state {
            Availability::Up => segments.push(Segment { time, failure: None }),
            Availability::Down => {
                segments.push(Segment { time, failure: Some(Downtime::default()) });
            }
            Availability::Maintenance => maintenance.push(time),
            Availability::Unknown => {}
        }
    }
    let mut timeline = Timeline::new(segments, maintenance, now_ms);
    // Each member has its own hold time. So an outage is an incident if the members' incidents alone
    // would have caused it.
    let by_incidents = combined_states(members, quorum, |(_, incidents)| {
        let times = incidents.iter().rev().map(|(from_ms, end)| *from_ms..end.unwrap_or(now_ms));
        times.map(|time| (time, Availability::Down)).collect()
    });
    let alerted = by_incidents.into_iter().filter(|(_, state)| *state == Availability::Down);
    timeline.alerted = alerted.map(|(time, _)| time).collect();
    let incidents = timeline.incidents(&Dated::default(), false);
    (timeline, incidents)
}

/// The states of the service in order, from those that `states_of` gives for each member.
fn combined_states(
    members: &[Option<&WithIncidents>],
    quorum: &Dated<Quorum>,
    states_of: impl Fn(&WithIncidents) -> Vec<(Range<u64>, Availability)>,
) -> Vec<(Range<u64>, Availability)> {
    // One of several members counts from its first result on. A second track for each says when.
    let mut tracks: Vec<_> =
        members.iter().map(|it| it.map(&states_of).unwrap_or_default()).collect();
    let begun_ms = members.iter().map(|member| member.and_then(|it| it.0.begun_ms()));
    tracks.extend(begun_ms.map(|ms| Vec::from_iter(ms.map(|ms| (ms..u64::MAX, Availability::Up)))));
    let mut found: Vec<(Range<u64>, Availability)> = Vec::new();
    overlay(tracks.into_iter(), |time, values| {
        let (states, has_begun) = values.split_at(members.len());
        for (time, (selected, needed)) in quorum.during(time) {
            let counted =
                selected.iter().filter(|at| selected.len() == 1 || has_begun[**at].is_some());
            let counted = counted.map(|at| states[*at].unwrap_or(Availability::Unknown));
            let state =
                Availability::at_least(counted.clone().count().min(*needed).max(1), counted);
            match found.last_mut() {
                Some((last, same)) if *same == state => last.end = time.end,
                _ => found.push((time, state)),
            }
        }
    });
    found
}
