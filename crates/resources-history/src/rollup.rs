//! Summarises the values of one bucket, which is one step of a tier such as a minute, in four
//! numbers: minimum, maximum, total and count.
//!
//! Such roll-ups can be merged, so late samples can be added in any order, in every tier.

use std::ops::Range;

use super::decimal::Decimal;
use super::tier::Tier;

/// The summary of one series' values in some span of time. The default has no values.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Rollup {
    pub minimum: Decimal,
    pub maximum: Decimal,
    pub total: Decimal,
    /// The number of values; 0 in a gap.
    pub samples: u64,
}

/// A roll-up with the time at which its bucket starts, in milliseconds since the Unix epoch.
pub(crate) type Bucket = (u64, Rollup);

/// A range of time to read, divided into equal steps from its start, such as the columns of a
/// chart. These steps may be wider than a tier's buckets, and a read may then merge the buckets
/// within each step.
#[derive(Debug, Clone)]
pub(super) struct Steps {
    pub(super) range_ms: Range<u64>,
    /// Above 0.
    pub(super) step_ms: u64,
}

impl Steps {
    /// Steps so narrow that no buckets are merged.
    pub(super) const fn of_each_bucket(range_ms: Range<u64>) -> Self {
        Self { range_ms, step_ms: 1 }
    }

    /// The end of the step that contains `time_ms`, which must be in the range.
    pub(super) const fn end_of_step_ms(&self, time_ms: u64) -> u64 {
        time_ms - (time_ms - self.range_ms.start) % self.step_ms + self.step_ms
    }
}

impl Rollup {
    /// The roll-up of a single value.
    pub const fn of(value: Decimal) -> Self {
        Self { minimum: value, maximum: value, total: value, samples: 1 }
    }

    /// Adds the values of `other`.
    #[inline]
    pub fn merge(&mut self, other: &Self) {
        if self.samples == 0 {
            *self = *other;
        } else if other.samples > 0 {
            self.minimum = self.minimum.min(other.minimum);
            self.maximum = self.maximum.max(other.maximum);
            self.total = self.total.plus(other.total);
            self.samples = self.samples.saturating_add(other.samples);
        }
    }

    /// The mean of the values. The roll-up must not be empty.
    pub fn average(&self) -> f64 {
        if self.minimum == self.maximum {
            return self.minimum.to_f64();
        }
        self.total.divided_by(self.samples.max(1)).max(self.minimum).min(self.maximum).to_f64()
    }
}

/// Merges buckets of `tier` or a finer tier, in any order, into sorted and unique buckets of
/// `tier`.
pub(super) fn roll_up(buckets: &mut Vec<Bucket>, tier: Tier) {
    buckets.sort_by_key(|(start_ms, _)| *start_ms);
    if let Some((first_ms, _)) = buckets.first_mut() {
        *first_ms = tier.bucket_ms(*first_ms);
    }
    buckets.dedup_by(|(start_ms, rollup), (kept_ms, kept)| {
        let is_same = *start_ms - *kept_ms < tier.width_ms();
        if is_same {
            kept.merge(rollup);
        } else {
            *start_ms = tier.bucket_ms(*start_ms);
        }
        is_same
    });
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn every_tier_has_each_value_once_in_its_bucket(
            values in prop::collection::vec((0_u64..20_000_000, -300_i64..10_000), 0..200)
        ) {
            let one = |(time_ms, value): &(u64, i64)| (*time_ms, Rollup::of(Decimal::hundredths(*value)));
            let mut buckets: Vec<Bucket> = values.iter().map(one).collect();
            for tier in Tier::ALL {
                let mut expected: BTreeMap<u64, Vec<i64>> = BTreeMap::new();
                for (time_ms, value) in &values {
                    expected.entry(time_ms / tier.width_ms() * tier.width_ms()).or_default().push(*value);
                }
                let expected: Vec<Bucket> = expected
                    .into_iter()
                    .map(|(start_ms, values)| (start_ms, Rollup {
                        minimum: Decimal::hundredths(*values.iter().min().unwrap()),
                        maximum: Decimal::hundredths(*values.iter().max().unwrap()),
                        total: Decimal::hundredths(values.iter().sum()),
                        samples: values.len() as u64,
                    }))
                    .collect();
                roll_up(&mut buckets, tier);
                prop_assert_eq!(&buckets, &expected);
            }
        }
    }
}
