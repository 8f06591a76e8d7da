//! Counts the *votes* on one check: whether it passes or fails at each location.
//!
//! A location that has not reported yet may vote either way. So a verdict only counts if no such
//! location can change it.

use resources_model::checks::{Verdict, Vote, agree};
use resources_model::contract::HostName;

use super::check::{Check, Reading, is_failure};

/// The votes on one check.
#[derive(Debug, Clone)]
pub(crate) struct Tally<'a> {
    pub(crate) check: &'a Check,
    /// The votes of the locations that are reporting and have a result.
    pub(crate) votes: Vec<(&'a HostName, &'a Reading, Vote)>,
    /// How many more locations may vote soon.
    pub(crate) awaited: usize,
}

impl Tally<'_> {
    /// The verdict if every location that is still awaited casts the vote `awaited`.
    pub(crate) fn verdict_with(&self, awaited: Vote) -> Verdict {
        let votes = self.votes.iter().map(|(.., vote)| *vote);
        agree(votes.chain(std::iter::repeat_n(awaited, self.awaited)), self.check.rule.locations)
    }

    /// Whether the check is down, or `None` while awaited votes could still change that.
    pub(crate) fn is_down(&self) -> Option<bool> {
        let is_always = |verdict, awaited| {
            self.verdict_with(Vote::Unknown) == verdict && self.verdict_with(awaited) == verdict
        };
        if is_always(Verdict::Down, Vote::Up) {
            return Some(true);
        }
        is_always(Verdict::Up, Vote::Down).then_some(false)
    }

    /// Withdraws the votes that are `too_old`, and awaits those locations again.
    pub(crate) fn without(mut self, too_old: impl Fn(&Reading, Vote) -> bool) -> Self {
        self.awaited += self.votes.extract_if(.., |(_, it, vote)| too_old(it, *vote)).count();
        self
    }

    /// Since when the check passes, if it does so at all locations and they say since when.
    pub(crate) fn passed_ms(&self) -> Option<u64> {
        let since = |(_, reading, vote): &(_, &Reading, Vote)| {
            Some(reading.since_ms).filter(|ms| *vote == Vote::Up && *ms > 0)
        };
        self.votes.iter().try_fold(None, |latest, vote| Some(latest.max(Some(since(vote)?))))?
    }

    /// Since when all of the failing locations have been failing. This is the latest of their start
    /// times, as a single location may have been failing for days.
    pub(crate) fn failed_ms(&self) -> Option<u64> {
        let failures = self.votes.iter().filter(|(.., vote)| is_failure(*vote));
        failures.map(|(_, reading, _)| reading.since_ms).max()
    }
}
