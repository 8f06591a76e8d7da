//! Generates random stories from a seed. Most events come in clusters, called storms, and often
//! begin or end within seconds of each other, because bugs hide in combinations of events. Between
//! the storms are the routines and the single problems of an ordinary home.

mod home;
mod supported;

use std::ops::RangeInclusive;

use fastrand::Rng;

pub(crate) use self::supported::is_supported;
use crate::story::{DAY, Event, EventKind, HOUR, Host, Job, MINUTE, Setup, Story};
use crate::zone::Zone;

/// The number of leading entries of [`EventKind::categories`] that are problems of monitored
/// things. The others are actions of people and failures of the hub.
const PROBLEM_CATEGORIES: usize = 7;

/// A story of four weeks.
pub(crate) fn weeks(seed: u64) -> Story {
    story(seed, 28 * DAY, DAY..=7 * DAY)
}

/// A story of one day. It has little idle time, so it is quick to play.
pub(crate) fn day(seed: u64) -> Story {
    story(seed, DAY, 7 * HOUR..=8 * HOUR)
}

/// A story that is being written.
struct Author {
    rng: Rng,
    story: Story,
    /// The times at which something begins or ends in the current storm, also within the hub.
    edges: Vec<u64>,
}

fn story(seed: u64, length: u64, between_storms: RangeInclusive<u64>) -> Story {
    let mut author =
        Author { rng: Rng::with_seed(seed), story: Story::default(), edges: Vec::new() };
    let is_large = author.rng.u8(..8) == 0;
    author.story.setup = Setup {
        containers: if is_large { 30 } else { 2 },
        checks: if is_large { 7 } else { 2 },
        group: author.pick(&[None, None, None, Some(0), Some(10), Some(2 * MINUTE)]),
        escalation: author.pick(&[MINUTE, 3 * MINUTE, 10 * MINUTE]),
        reminder: author.pick(&[None, None, Some(10 * MINUTE)]),
        zone: author.pick(&Zone::ALL),
        summary: author.pick(&[None, Some(8 * HOUR), Some(20 * HOUR + 30 * MINUTE)]),
    };
    if length > 7 * DAY {
        author.add_routines(length);
    }
    let mut start = DAY + author.rng.u64(..7 * HOUR);
    while start < DAY + length {
        if author.rng.u8(..4) == 0 {
            start = Job::Sync.next_run(start, Zone::Utc) - author.rng.u64(..10 * MINUTE);
        }
        author.add_storm(start);
        start += author.rng.u64(between_storms.clone());
    }
    author.story.events.sort();
    author.story
}

impl Author {
    fn pick<T: Clone>(&mut self, values: &[T]) -> T {
        values[self.rng.usize(..values.len())].clone()
    }

    /// Adds an event, unless the story cannot have it.
    fn add(&mut self, at: u64, length: u64, kind: EventKind) {
        let mut event = Event { at, length, kind };
        match kind {
            EventKind::Acknowledge => event.length = 0,
            // The host sends its first sample under the new name before the hub announces the
            // rename.
            EventKind::Rename(_) => event.length = 8,
            EventKind::QuietHours(_) => {
                [event.at, event.length] = [at, length].map(|it| it.next_multiple_of(MINUTE));
            }
            _ => {}
        }
        self.story.events.push(event);
        let mut near = self.story.all_events();
        near.retain(|it| it.at < event.end() + Event::NIGHTS * DAY && event.at < it.end() + DAY);
        if !is_supported(&near, self.story.setup.zone) {
            self.story.events.pop();
            return;
        }
        self.edges.extend([event.at, event.end()]);
        // The ends of its hold time, of the grouping, and of the wait for an escalation.
        let raised = event.at
            + match kind {
                EventKind::FullCpu(_) => 5 * MINUTE,
                EventKind::NearlyFullDisk(_) | EventKind::FullDisk(_) | EventKind::Reboot(_) => {
                    MINUTE
                }
                EventKind::Dropout(_) | EventKind::Crash(_) | EventKind::Sleep(_) => 100,
                EventKind::ContainerFails(_) | EventKind::CheckFails(_) => 15,
                _ => return,
            };
        let Setup { group, escalation, .. } = self.story.setup;
        self.edges
            .push(raised + self.rng.choice([0, group.unwrap_or(30), escalation]).unwrap_or(0));
    }

    fn add_storm(&mut self, start: u64) {
        let (categories, focus) = (EventKind::categories(), self.pick(&Host::ALL));
        self.edges = vec![start];
        let has_scene = self.rng.bool();
        if has_scene {
            self.add_scene(start);
        }
        for number in if has_scene { 2..self.rng.usize(2..=8) } else { 0..self.rng.usize(4..=14) } {
            let category =
                self.pick(if number < 2 { &categories[..PROBLEM_CATEGORIES] } else { &categories });
            let on_focus_host: Vec<EventKind> =
                category.iter().copied().filter(|it| it.host() == Some(focus)).collect();
            let is_on_focus = !on_focus_host.is_empty() && self.rng.u8(..4) > 0;
            let kind = self.pick(if is_on_focus { &on_focus_host } else { &category });
            if let Some(job) = kind.job() {
                self.add(job.next_run(start, self.story.setup.zone), Job::RUN, kind);
                continue;
            }
            let lengths = self.pick(&[
                2..60,
                40..5 * MINUTE,
                5 * MINUTE..30 * MINUTE,
                20 * MINUTE..90 * MINUTE,
            ]);
            let length = self.rng.u64(lengths);
            let is_problem = categories[..PROBLEM_CATEGORIES].contains(&category);
            self.edges.retain(|at| (start - HOUR..start + HOUR).contains(at));
            let edge = self.rng.choice(&self.edges).copied().unwrap_or(start);
            let delays = self.pick(&[0..20, 0..90, 0..15 * MINUTE]);
            // One in three failures of the hub and actions of people begins before its edge.
            let mut at = match !is_problem && self.rng.u8(..3) == 0 {
                true => edge - self.rng.u64(..=length.min(20 * MINUTE)),
                false => edge + self.rng.u64(delays),
            };
            let recurs = is_problem && length < 15 * MINUTE && self.rng.u8(..4) == 0;
            for _ in 0..if recurs { self.rng.u8(2..7) } else { 1 } {
                self.add(at, length, kind);
                at += length + self.pick(&[30, 3 * MINUTE, 8 * MINUTE]) + self.rng.u64(..MINUTE);
            }
        }
    }
}
