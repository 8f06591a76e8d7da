//! Tracks which samples are in history, so that a duplicate is counted only once. A tracker numbers
//! its samples within each *run*, which lasts from its start until it exits. The numbers of a run
//! are stored as ranges. This module does no I/O.

/// The maximum number of ranges of one run. Each outage in which a tracker drops samples leaves a
/// gap, which adds a range. No real tracker has this many gaps.
pub(super) const MAX_RANGES: usize = 1024;

/// Consecutive sequence numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct SequenceRange {
    pub(super) first: u64,
    /// Inclusive.
    pub(super) last: u64,
}

/// The sequence numbers of the samples of one run that history has counted.
///
/// With more than [`MAX_RANGES`] ranges the lowest gap is closed: its numbers are treated as
/// counted, so its samples are skipped if they still arrive.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(super) struct SequenceSet(
    /// Sorted; the ranges neither overlap nor touch.
    Vec<SequenceRange>,
);

impl SequenceSet {
    /// Takes sorted ranges, as [`ranges`](Self::ranges) returns them.
    pub(super) fn from_ranges(ranges: Vec<SequenceRange>) -> Self {
        Self(ranges)
    }

    pub(super) fn ranges(&self) -> &[SequenceRange] {
        &self.0
    }

    pub(super) fn contains(&self, sequence: u64) -> bool {
        let following = self.0.partition_point(|range| range.first <= sequence);
        self.0[..following].last().is_some_and(|range| sequence <= range.last)
    }

    /// Adds `sequence`, which is below 2^53. Returns `None` if it was already counted. Otherwise
    /// returns how many missing sequence numbers were given up because their gap had to be closed.
    pub(super) fn insert(&mut self, sequence: u64) -> Option<u64> {
        // The index of the first range that begins after `sequence`.
        let following = self.0.partition_point(|range| range.first <= sequence);
        let before = following.checked_sub(1);
        if before.is_some_and(|before| sequence <= self.0[before].last) {
            return None;
        }
        let before = before.filter(|before| self.0[*before].last + 1 == sequence);
        let next = self.0.get(following).filter(|next| next.first == sequence + 1).copied();
        match (before, next) {
            (Some(before), Some(next)) => {
                self.0[before].last = next.last;
                self.0.remove(following);
            }
            (Some(before), None) => self.0[before].last = sequence,
            (None, Some(_)) => self.0[following].first = sequence,
            (None, None) => {
                self.0.insert(following, SequenceRange { first: sequence, last: sequence });
                return Some(self.close_lowest_gap_when_full());
            }
        }
        Some(0)
    }

    /// Adds all sequence numbers of `other`.
    pub(super) fn merge(&mut self, other: &Self) {
        let mut all = std::mem::take(&mut self.0);
        all.extend_from_slice(&other.0);
        all.sort_unstable_by_key(|range| range.first);
        for range in all {
            match self.0.last_mut() {
                Some(last) if range.first <= last.last + 1 => last.last = last.last.max(range.last),
                _ => self.0.push(range),
            }
        }
        while self.0.len() > MAX_RANGES {
            self.close_lowest_gap_when_full();
        }
    }

    /// Returns how many sequences were missing in the gap it closed.
    fn close_lowest_gap_when_full(&mut self) -> u64 {
        if self.0.len() <= MAX_RANGES {
            return 0;
        }
        let lowest = self.0.remove(0);
        let missing = self.0[0].first - lowest.last - 1;
        self.0[0].first = lowest.first;
        missing
    }
}

/// The changes that turn the stored rows of `before` into those of `after`: the `first` of each row
/// to delete, and the ranges to insert, each of which replaces a row with the same `first`.
pub(super) fn changes<'a>(
    before: &'a SequenceSet,
    after: &'a SequenceSet,
) -> (impl Iterator<Item = u64> + 'a, impl Iterator<Item = SequenceRange> + 'a) {
    let find = |ranges: &[SequenceRange], first: u64| {
        ranges.binary_search_by_key(&first, |range| range.first).ok().map(|found| ranges[found])
    };
    let deleted = before
        .0
        .iter()
        .map(|range| range.first)
        .filter(move |first| find(&after.0, *first).is_none());
    let inserted =
        after.0.iter().copied().filter(move |range| find(&before.0, range.first) != Some(*range));
    (deleted, inserted)
}

#[cfg(test)]
mod tests;
