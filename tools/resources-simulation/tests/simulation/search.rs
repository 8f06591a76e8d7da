//! Searches stories for one that breaks a guarantee, and shrinks that story to a short
//! counterexample.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fmt, thread};

use crate::hub::play;
use crate::oracle::{Violation, check};
use crate::story::{Setup, Story};
use crate::transcript::Transcript;
use crate::world::World;

/// A story that breaks a guarantee.
#[derive(Debug)]
pub(crate) struct Counterexample {
    story: Story,
    violation: Violation,
}

/// Plays `story`. Returns its transcript and the violations in it.
pub(crate) fn run(story: &Story) -> (Transcript, Vec<Violation>) {
    let world = World::new(story);
    let transcript = play(&world);
    let violations = check(&world, &transcript);
    (transcript, violations)
}

/// Plays the story of each seed, on all cores, until one breaks a guarantee.
pub(crate) fn search(seeds: &[u64], story_of: fn(u64) -> Story) -> Option<(u64, Counterexample)> {
    let next = AtomicUsize::new(0);
    let play = || {
        let mut left = std::iter::from_fn(|| seeds.get(next.fetch_add(1, Ordering::Relaxed)));
        let found = left.find_map(|&seed| Some((seed, run(&story_of(seed)).1.into_iter().next()?)));
        found.inspect(|_| next.store(seeds.len(), Ordering::Relaxed))
    };
    let (seed, violation) = thread::scope(|scope| {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let threads: Vec<_> = (0..cores).map(|_| scope.spawn(play)).collect();
        let found = threads.into_iter().filter_map(|it| it.join().expect("no panic"));
        found.min_by_key(|(seed, _)| *seed)
    })?;
    Some((seed, Counterexample::shortest(story_of(seed), violation)))
}

impl Counterexample {
    /// Leaves out events and settings for as long as the story breaks the same rule.
    pub(crate) fn shortest(story: Story, violation: Violation) -> Self {
        let mut shortest = Self { story, violation };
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
        let Setup { containers, checks, group, escalation, reminder } = Setup::default();
        let simplifications: [&dyn Fn(Setup) -> Setup; 4] = [
            &|setup| Setup { containers, checks, ..setup },
            &|setup| Setup { group, ..setup },
            &|setup| Setup { escalation, ..setup },
            &|setup| Setup { reminder, ..setup },
        ];
        for simplify in simplifications {
            shortest
                .replace(Story { setup: simplify(shortest.story.setup), ..shortest.story.clone() });
        }
        shortest
    }

    /// Replaces the counterexample if `story` breaks the same rule. Returns whether it does.
    fn replace(&mut self, story: Story) -> bool {
        let same =
            run(&story).1.into_iter().find(|violation| violation.rule == self.violation.rule);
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
