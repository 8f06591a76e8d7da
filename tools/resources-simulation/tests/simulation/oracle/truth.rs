//! Computes when one subject has a problem in a story, and for how long the hub may believe that it
//! has one.

use std::ops::Range;

use super::subject::Subject;
use crate::story::{Component, EventKind, HOUR, Host, MINUTE};
use crate::world::{FIRST_SAMPLE, World};

pub(crate) type Spans = Vec<Range<u64>>;

/// Returns the first moment at which one of `spans` has lasted for `length`, counting only time
/// after `from`.
pub(crate) fn after(spans: &[Range<u64>], from: u64, length: u64) -> Option<u64> {
    spans
        .iter()
        .map(|span| (span.start.max(from) + length, span.end))
        .find(|(at, end)| at < end)
        .map(|(at, _)| at)
}

pub(crate) fn covers(spans: &[Range<u64>], time: &Range<u64>) -> bool {
    spans.iter().any(|span| span.start <= time.start && time.end < span.end)
}

pub(crate) fn touches(spans: &[Range<u64>], time: &Range<u64>) -> bool {
    spans.iter().any(|span| span.start <= time.end && time.start < span.end)
}

pub(crate) fn length_within(spans: &[Range<u64>], time: &Range<u64>) -> u64 {
    spans.iter().map(|span| span.end.min(time.end).saturating_sub(span.start.max(time.start))).sum()
}

/// Whether `host` boots at `time`, and the hub has received no sample that announced its shutdown.
fn boots_unannounced(world: &World, host: Host, time: u64) -> bool {
    let sending = world
        .spans(|state| state.host(host).is_online() && Subject::Offline(host).is_visible(state));
    let is_announced = world.events.iter().any(|it| {
        it.kind == EventKind::Reboot(host)
            && it.end() == time
            && covers(&sending, &(it.at - MINUTE..it.at - 1))
    });
    world.at(time).host(host).booted == Some(time) && !is_announced
}

#[derive(Debug)]
pub(crate) struct Truth {
    /// The spans in which the subject certainly has a problem.
    pub(crate) present: Spans,
    /// The spans in which it may have one.
    pub(crate) possible: Spans,
    /// The spans of `possible`, joined where the hub cannot have seen a break between them.
    pub(crate) unbroken: Spans,
    /// The spans of `problems` in which the subject changes so often that it may count as flapping.
    pub(crate) flapping: Spans,
    /// One span for each problem that the subject may have. It lasts until the hub must have seen
    /// the problem's end.
    pub(crate) problems: Spans,
    /// The spans of `problems`, joined where they overlap. In these, the hub may believe that there
    /// is a problem.
    pub(crate) believed: Spans,
}

impl Truth {
    pub(crate) fn new(subject: Subject, world: &World) -> Self {
        let mut possible = world.spans(|state| subject.is_possible(state));
        // A pause may end between the return of a host and its first sample.
        if let Subject::Offline(host) = subject {
            let paused = world.spans(|state| state.may_be_off(host));
            let is_just_back = |end: &u64| {
                !world.at(end - FIRST_SAMPLE).host(host).is_online()
                    && !touches(&possible, &(*end..*end))
            };
            let ends: Vec<u64> = paused.iter().map(|it| it.end).filter(is_just_back).collect();
            possible.extend(ends.into_iter().map(|end| end..end + 1));
            possible.sort_by_key(|span| span.start);
        }
        let visible = world.spans(|state| {
            subject.is_visible(state)
                && state.runs(Component::Broker)
                && !subject.is_possible(state)
        });
        let present = world.spans(|state| subject.is_present(state));
        // A longer hold delays the alert, and the value still crosses its threshold.
        let crossings = match subject {
            Subject::Cpu(host) => world.spans(|state| {
                let is_delayed = state.settings.has_long_hold[host as usize];
                subject.is_possible(state) || (is_delayed && state.host(host).has_full_cpu)
            }),
            _ => possible.clone(),
        };
        let is_flapping = |span: &Range<u64>| {
            // Time in which the hub cannot see the subject does not count as calm.
            let is_recent = |other: &&Range<u64>| {
                other.start <= span.start
                    && length_within(&visible, &(other.end..span.start)) < 20 * MINUTE
            };
            // A disk may cross a raised threshold, and stay within its margin in between.
            let peaks = present.iter().filter(|it| span.contains(&it.start));
            crossings.iter().filter(is_recent).count() >= 3
                || (matches!(subject, Subject::Disk(_)) && peaks.count() >= 3)
        };
        let until_noticed = |span: &Range<u64>| {
            let noticed = match subject {
                // The hub learns that a channel works again only from its next notification.
                Subject::Channel(_) => None,
                Subject::Cpu(_) | Subject::Disk(_) if is_flapping(span) => {
                    after(&visible, span.end, 11 * MINUTE + crate::hub::MAX_INTERVAL)
                }
                _ => after(&visible, span.end, subject.clearing_time()),
            };
            span.start..noticed.unwrap_or(u64::MAX / 2)
        };
        let problems: Spans = possible.iter().map(until_noticed).collect();
        let mut believed = Spans::new();
        for problem in &problems {
            match believed.last_mut().filter(|last| last.end >= problem.start) {
                Some(last) => last.end = last.end.max(problem.end),
                None => believed.push(problem.clone()),
            }
        }
        let mut unbroken = Spans::new();
        // A hold time also runs while the rule is turned off, or the wrong clock is not known yet.
        let mut timed = possible.clone();
        timed.extend(world.spans(|state| match subject {
            Subject::Offline(host) => !state.host(host).is_online(),
            Subject::Cpu(host) => state.host(host).has_full_cpu,
            Subject::Disk(host) => state.host(host).disk_percentage > 0,
            Subject::Clock(_) => state.clock_offset != 0,
            _ => false,
        }));
        timed.sort_by_key(|span| span.start);
        for span in &timed {
            let is_unseen = |last: &&mut Range<u64>| {
                // A new tracker counts only once the former one is late.
                let has_crashed = matches!(subject, Subject::Offline(host) if boots_unannounced(world, host, last.end));
                let samples = if has_crashed { 3 } else { 1 };
                last.end >= span.start
                    || after(&visible, last.end, samples * subject.resolution())
                        .is_none_or(|seen| seen >= span.start)
            };
            match unbroken.last_mut().filter(is_unseen) {
                Some(last) => last.end = span.end.max(last.end),
                None => unbroken.push(span.clone()),
            }
        }
        let flapping = problems.iter().filter(|it| is_flapping(it)).cloned().collect();
        Self { present, possible, unbroken, flapping, problems, believed }
    }

    /// The problems up to `time` that may count as episodes of one recurring problem, if each is
    /// remembered for `memory`. The newest comes first.
    pub(crate) fn episodes(&self, time: u64, memory: u64) -> Spans {
        let mut episodes = Spans::new();
        for problem in self.problems.iter().rev().filter(|it| it.start <= time) {
            // An alert is raised some time after its problem began.
            if episodes.last().is_some_and(|next| next.start > problem.end + memory + 2 * HOUR) {
                break;
            }
            episodes.push(problem.clone());
        }
        episodes
    }

    /// The start of the span in `believed` that contains `time`, or else `time` itself.
    pub(crate) fn believed_since(&self, time: u64) -> u64 {
        self.believed.iter().find(|span| span.contains(&time)).map_or(time, |span| span.start)
    }
}
