//! Holds a setting together with its earlier values, so that an edit applies only from its time on.

use std::ops::Range;

use serde::{Deserialize, Serialize};

/// The most values that are kept. Beyond that the oldest is dropped.
const MAX_VALUES: usize = 5_000;

/// The values of a setting in order, each with the time at which it was set. The first value also
/// applies to all earlier time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Dated<T>(Vec<(u64, T)>);

impl<T> Default for Dated<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> Dated<T> {
    /// A setting that has never changed.
    pub fn always(value: T) -> Self {
        Self(vec![(0, value)])
    }

    /// The present value; `None` if it was never set.
    pub fn last(&self) -> Option<&T> {
        self.0.last().map(|(_, value)| value)
    }

    /// Each value with the time at which it was set, oldest first.
    pub fn all(&self) -> &[(u64, T)] {
        &self.0
    }

    /// Cuts `time` into the parts in which one value applied.
    pub fn during(&self, time: Range<u64>) -> impl Iterator<Item = (Range<u64>, &T)> {
        let first = self.0.partition_point(|(set_ms, _)| *set_ms <= time.start).saturating_sub(1);
        let parts = self.0.iter().enumerate().skip(first).map(move |(at, (set_ms, value))| {
            let until_ms =
                self.0.get(at + 1).map_or(time.end, |(next_ms, _)| time.end.min(*next_ms));
            (if at == first { time.start } else { *set_ms }..until_ms, value)
        });
        parts
            .take_while(move |(part, _)| part.start < time.end)
            .filter(|(part, _)| !part.is_empty())
    }

    /// Converts each value, and keeps its time.
    pub fn map<U>(&self, mut convert: impl FnMut(&T) -> U) -> Dated<U> {
        Dated(self.0.iter().map(|(set_ms, value)| (*set_ms, convert(value))).collect())
    }
}

impl<T: PartialEq> Dated<T> {
    /// Applies `value` from `now_ms` on, but not from before the last change. Returns whether it is
    /// new.
    pub fn set(&mut self, value: T, now_ms: u64) -> bool {
        if self.last() == Some(&value) {
            return false;
        }
        if self.0.len() >= MAX_VALUES {
            self.0.remove(0);
        }
        self.0.push((self.0.last().map_or(now_ms, |(set_ms, _)| now_ms.max(*set_ms)), value));
        true
    }
}

impl<T: PartialEq> FromIterator<(u64, T)> for Dated<T> {
    fn from_iter<I: IntoIterator<Item = (u64, T)>>(values: I) -> Self {
        let mut dated = Self::default();
        for (set_ms, value) in values {
            dated.set(value, set_ms);
        }
        dated
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_value_applies_to_all_earlier_time_and_each_other_from_its_time_on() {
        // The clock is set back before 'e'.
        let dated =
            Dated::from_iter([(10, 'a'), (20, 'b'), (20, 'c'), (25, 'c'), (30, 'd'), (5, 'e')]);
        for (time, expected) in [
            (0..50, vec![(0..20, &'a'), (20..30, &'c'), (30..50, &'e')]),
            (0..5, vec![(0..5, &'a')]),
            (19..20, vec![(19..20, &'a')]),
            (20..31, vec![(20..30, &'c'), (30..31, &'e')]),
            (40..40, vec![]),
        ] {
            assert_eq!(dated.during(time).collect::<Vec<_>>(), expected);
        }
        assert_eq!(Dated::<u8>::default().during(0..9).count(), 0);
    }
}
