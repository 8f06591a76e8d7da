//! Generates random stories from a seed. Events come in clusters, called storms, and often begin or
//! end within seconds of each other, because bugs hide in combinations of events.

use std::ops::{Range, RangeInclusive};

use fastrand::Rng;

use crate::story::{Component, DAY, Event, EventKind, HOUR, Host, Job, MINUTE, Setup, Story};

/// The number of leading entries of [`EventKind::categories`] that are problems of monitored
/// things. The others are actions of people and failures of the hub.
const PROBLEM_CATEGORIES: usize = 7;

/// A story of four weeks.
pub(crate) fn weeks(seed: u64) -> Story {
    story(seed, 28 * DAY, 12 * HOUR..=5 * DAY)
}

/// A story of one day. It has little idle time, so it is quick to play.
pub(crate) fn day(seed: u64) -> Story {
    story(seed, DAY, 7 * HOUR..=8 * HOUR)
}

fn story(seed: u64, length: u64, between_storms: RangeInclusive<u64>) -> Story {
    let mut rng = Rng::with_seed(seed);
    let is_large = rng.u8(..8) == 0;
    let setup = Setup {
        containers: if is_large { 30 } else { 2 },
        checks: if is_large { 7 } else { 2 },
        group: pick(&mut rng, &[None, None, None, Some(0), Some(10), Some(2 * MINUTE)]),
        escalation: pick(&mut rng, &[MINUTE, 3 * MINUTE, 10 * MINUTE]),
        reminder: pick(&mut rng, &[None, None, Some(30 * MINUTE)]),
    };
    let mut events = Vec::new();
    if length > 7 * DAY && rng.u8(..8) == 0 {
        events = nightly_backup(&mut rng, length);
    }
    let mut start = DAY + rng.u64(..7 * HOUR);
    while start < DAY + length {
        if rng.u8(..4) == 0 {
            start = Job::Sync.next_run(start) - rng.u64(..10 * MINUTE);
        }
        if rng.u8(..12) == 0 {
            events.push(Event {
                at: start,
                length: rng.u64(40..150),
                kind: EventKind::Reboot(Host::Nas),
            });
        } else {
            add_storm(&mut rng, start, &mut events);
        }
        start += rng.u64(between_storms.clone());
    }
    events.sort();
    Story { setup, events }
}

fn pick<T: Clone>(rng: &mut Rng, values: &[T]) -> T {
    values[rng.usize(..values.len())].clone()
}

/// Events in which a backup keeps a CPU busy each night, and a runaway process does so on two days.
fn nightly_backup(rng: &mut Rng, length: u64) -> Vec<Event> {
    let kind = EventKind::FullCpu(pick(rng, &Host::ALL));
    let nights =
        (1..length / DAY).map(|day| Event { at: day * DAY + 2 * HOUR, length: 20 * MINUTE, kind });
    let runaways = [(rng.u64(4..8), 12), (rng.u64(9..length / DAY), 10)]
        .map(|(day, hours)| Event { at: day * DAY + 8 * HOUR, length: hours * HOUR, kind });
    nights.chain(runaways).collect()
}

fn add_storm(rng: &mut Rng, start: u64, events: &mut Vec<Event>) {
    let (categories, focus) = (EventKind::categories(), pick(rng, &Host::ALL));
    let mut edges = vec![start];
    for number in 0..rng.usize(4..=14) {
        let category =
            pick(rng, if number < 2 { &categories[..PROBLEM_CATEGORIES] } else { &categories });
        let on_focus_host: Vec<EventKind> =
            category.iter().copied().filter(|it| it.host() == Some(focus)).collect();
        let kind = if !on_focus_host.is_empty() && rng.u8(..4) > 0 {
            pick(rng, &on_focus_host)
        } else {
            pick(rng, &category)
        };
        let delay = pick(rng, &[0..20, 0..90, 0..15 * MINUTE]);
        let at = pick(rng, &edges) + rng.u64(delay);
        let length =
            pick(rng, &[2..60, 40..5 * MINUTE, 5 * MINUTE..30 * MINUTE, 20 * MINUTE..90 * MINUTE]);
        let mut event = Event { at, length: rng.u64(length), kind };
        match kind {
            EventKind::Acknowledge => event.length = 0,
            // The host sends its first sample under the new name before the hub announces the
            // rename.
            EventKind::Rename(_) => event.length = 8,
            EventKind::Restore => event.at -= pick(rng, &[0, event.length / 2]),
            _ => {}
        }
        if let Some(job) = kind.job() {
            (event.at, event.length) = (job.next_run(start), Job::RUN);
        }
        let is_problem =
            kind.job().is_none() && categories[..PROBLEM_CATEGORIES].contains(&category);
        let episodes = if is_problem && event.length < 15 * MINUTE && rng.u8(..4) == 0 {
            rng.u8(2..7)
        } else {
            1
        };
        for _ in 0..episodes {
            events.push(event);
            if is_supported(events) {
                edges.extend([event.at, event.end()].into_iter().filter(|at| *at < start + HOUR));
            } else {
                events.pop();
            }
            event.at = event.end() + pick(rng, &[30, 3 * MINUTE, 8 * MINUTE]) + rng.u64(..MINUTE);
        }
    }
}

const fn overlaps(one: &Range<u64>, other: &Range<u64>, margin: u64) -> bool {
    one.start < other.end + margin && other.start < one.end + margin
}

/// Whether the last event can be combined with those near it: people must be able to perform each
/// action, and the guarantees must hold. `docs/internals/guarantees.md` lists the combinations for
/// which they do not.
fn is_supported(events: &[Event]) -> bool {
    let is_near =
        |event: &&Event| events.last().is_some_and(|it| overlaps(&it.span(), &event.span(), DAY));
    let near: Vec<Event> = events.iter().filter(is_near).copied().collect();
    near.iter().enumerate().all(|(index, event)| {
        let others = [&near[..index], &near[index + 1..]].concat();
        let span = event.span();
        let any = |margin, is_it: &dyn Fn(EventKind) -> bool| {
            others.iter().any(|other| is_it(other.kind) && overlaps(&other.span(), &span, margin))
        };
        let is_down = |component, span: &Range<u64>| {
            others
                .iter()
                .filter_map(|it| it.downtime(component))
                .any(|down| overlaps(&down, span, 30))
        };
        let sets_state_back = EventKind::sets_state_back;
        let restarts_tracker = |kind: EventKind| {
            matches!(
                kind,
                EventKind::Reboot(_)
                    | EventKind::Crash(_)
                    | EventKind::Rename(_)
                    | EventKind::Remove(_)
            ) && kind.host() == event.kind.host()
        };
        let cuts_off = |kind: EventKind| {
            kind == EventKind::SiteGoesDark
                || Some(kind) == event.kind.host().map(EventKind::Dropout)
        };
        let start = event.at..event.at;
        match event.kind {
            EventKind::Acknowledge | EventKind::Silence(_) | EventKind::SilenceChecks => {
                // An observer that was down can read the acknowledgement or silence only once the
                // broker is up too.
                let mut downtimes = others.iter().filter_map(|it| it.downtime(Component::Observer));
                let stays_unread = is_down(Component::Observer, &start)
                    && downtimes.any(|down| {
                        (event.at..event.at + 3 * HOUR).contains(&down.end)
                            && is_down(Component::Broker, &(down.end..down.end))
                    });
                !is_down(Component::Web, &start)
                    && !is_down(Component::Broker, &start)
                    && !stays_unread
            }
            // An observer with an outdated state reads samples again, and evaluates them by the
            // later rules.
            EventKind::Pause(_) | EventKind::RaiseThreshold(_) => !others.iter().any(|it| {
                it.kind.sets_state_back() && overlaps(&it.span(), &(span.end..span.end), MINUTE)
            }),
            EventKind::Reboot(_) | EventKind::Crash(_) => !any(30, &restarts_tracker),
            // The samples that a restarted observer reads again look like a working analyzer.
            EventKind::Kill(Component::Analyzer) => {
                let mut outages = others.iter().filter_map(|it| it.downtime(Component::Broker));
                !outages.any(|down| span.contains(&down.end) && is_down(Component::Observer, &down))
            }
            EventKind::Rename(_) | EventKind::Remove(_) => {
                let is_announced = [Component::Broker, Component::Analyzer]
                    .iter()
                    .all(|component| !is_down(*component, &start));
                // The hub uses the time of a removal to decide which samples were taken before it.
                let has_right_time = !any(MINUTE, &|kind| matches!(kind, EventKind::ClockIsOff(_)));
                // An observer that was down would learn of the rename only after it has read the
                // silence.
                let misses_silence = matches!(event.kind, EventKind::Rename(_))
                    && is_down(Component::Observer, &span)
                    && others.iter().any(|it| {
                        Some(it.kind) == event.kind.host().map(EventKind::Silence)
                            && (event.at..event.at + 2 * HOUR).contains(&it.at)
                    });
                is_announced
                    && has_right_time
                    && !misses_silence
                    && !any(MINUTE, &restarts_tracker)
                    && !any(30, &cuts_off)
            }
            // The observer's state and the stream of alerts are two copies, and one must survive.
            EventKind::BrokerLosesData => {
                let is_unread = [Component::Observer, Component::Web]
                    .map(|component| is_down(component, &start));
                let is_announcement =
                    |kind| matches!(kind, EventKind::Rename(_) | EventKind::Remove(_));
                let loses_announcement =
                    is_unread.contains(&true) && any(3 * HOUR, &is_announcement);
                // The web server can publish acknowledgements and silences again only once the
                // broker is back.
                let is_muting = |kind| {
                    matches!(
                        kind,
                        EventKind::Acknowledge | EventKind::Silence(_) | EventKind::SilenceChecks
                    )
                };
                let mut ends = others
                    .iter()
                    .filter_map(|it| it.downtime(Component::Observer))
                    .map(|down| down.end);
                let loses_muting = is_unread[0]
                    && any(3 * HOUR, &is_muting)
                    && ends.any(|end| span.contains(&end));
                !any(3 * HOUR, &sets_state_back) && !loses_announcement && !loses_muting
            }
            EventKind::HubDiskIsFull | EventKind::HubDiskIsReadOnly => {
                let loses_both =
                    is_down(Component::Observer, &span) && is_down(Component::Broker, &span);
                !any(MINUTE, &sets_state_back) && !loses_both
            }
            EventKind::Restore => {
                !any(MINUTE, &sets_state_back) && !is_down(Component::Broker, &(span.end..span.end))
            }
            // With a wrong clock, the hub cannot tell when a silence ends, or which copy of the
            // observer's state is newer.
            EventKind::ClockIsOff(_) => !any(2 * HOUR, &|kind| {
                sets_state_back(kind)
                    || matches!(
                        kind,
                        EventKind::ClockIsOff(_) | EventKind::Silence(_) | EventKind::SilenceChecks
                    )
            }),
            _ => true,
        }
    })
}
