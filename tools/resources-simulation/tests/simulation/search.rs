//! Searches stories for one that breaks a guarantee, and shrinks that story to a short
//! counterexample.

use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fmt, thread};

use crate::coverage::Coverage;
use crate::hub::play;
use crate::oracle::{Findings, Violation, check};
use crate::random::is_supported;
use crate::story::{DAY, HOUR, Setup, Story};
use crate::transcript::Transcript;
use crate::world::World;

/// A story that breaks a guarantee.
#[derive(Debug)]
pub(crate) struct Counterexample {
    story: Story,
    violation: Violation,
}

/// Plays `story`. Returns its transcript and what the oracle finds in it.
pub(crate) fn run(story: &Story) -> (Transcript, Findings) {
    let world = World::new(story);
    let transcript = play(&world);
    let findings = check(&world, &transcript);
    (transcript, findings)
}

/// Plays the story of each seed, on all cores, until one breaks a guarantee.
pub(crate) fn search(
    seeds: &[u64],
    story_of: fn(u64) -> Story,
) -> Result<Coverage, (u64, Box<Counterexample>)> {
    let (next, coverage) = (AtomicUsize::new(0), Mutex::new(Coverage::default()));
    let play = || {
        let mut left = std::iter::from_fn(|| seeds.get(next.fetch_add(1, Ordering::Relaxed)));
        let found = left.find_map(|&seed| {
            let findings = run(&story_of(seed)).1;
            coverage.lock().expect("no panic").add(findings.coverage);
            Some((seed, findings.violations.into_iter().next()?))
        });
        found.inspect(|_| next.store(seeds.len(), Ordering::Relaxed))
    };
    let found = thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(play)).collect();
        let found = threads.into_iter().filter_map(|it| it.join().expect("no panic"));
        found.min_by_key(|(seed, _)| *seed)
    });
    match found {
        Some((seed, violation)) => {
            Err((seed, Counterexample::shortest(story_of(seed), violation).into()))
        }
        None => Ok(coverage.into_inner().expect("no panic")),
    }
}

impl Counterexample {
    /// Leaves out events and settings for as long as the story breaks the same rule.
    pub(crate) fn shortest(story: Story, violation: Violation) -> Self {
        let mut shortest = Self { story, violation };
        // Most violations need only the events of the last hours, which are quick to play.
        let at = shortest.violation.at;
        for before in [6 * HOUR, 3 * DAY, u64::MAX] {
            let mut nearby = shortest.story.clone();
            nearby.events.retain(|it| it.at <= at + HOUR && it.end() >= at.saturating_sub(before));
            if shortest.replace(nearby) {
                break;
            }
        }
        let mut size = shortest.story.events.len().div_ceil(2);
        while size > 0 {
            let (before, mut start) = (shortest.story.events.len(), 0);
            while start < shortest.story.events.len() {
                let mut shorter = shortest.story.clone();
                shorter.events.drain(start..shorter.events.len().min(start + size));
                start += if shortest.replace(shorter) { 0 } else { size };
            }
            size = if size == 1 && shortest.story.events.len() < before { 1 } else { size / 2 };
        }
        let Setup { containers, checks, group, escalation, reminder, zone, summary } =
            Setup::default();
        let simplifications: [&dyn Fn(Setup) -> Setup; 6] = [
            &|setup| Setup { containers, checks, ..setup },
            &|setup| Setup { group, ..setup },
            &|setup| Setup { escalation, ..setup },
            &|setup| Setup { reminder, ..setup },
            &|setup| Setup { zone, ..setup },
            &|setup| Setup { summary, ..setup },
        ];
        for simplify in simplifications {
            shortest
                .replace(Story { setup: simplify(shortest.story.setup), ..shortest.story.clone() });
        }
        shortest
    }

    /// Replaces the counterexample if `story` breaks the same rule. Returns whether it does.
    fn replace(&mut self, story: Story) -> bool {
        if !is_supported(&story.all_events(), story.setup.zone) {
            return false;
        }
        let same = run(&story)
            .1
            .violations
            .into_iter()
            .find(|violation| violation.rule == self.violation.rule);
        same.map(|violation| *self = Self { story, violation }).is_some()
    }
}

impl fmt::Display for Counterexample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { story, violation } = self;
        write!(
            f,
            "Expected: {violation}\n\nThe story:\n{story}\nWhat people saw:\n{}",
            run(story).0
        )
    }
}
