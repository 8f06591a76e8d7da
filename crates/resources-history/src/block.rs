//! Encodes and decodes a block, which holds the buckets of one series in one span of time. A bucket
//! is the minimum, maximum, total and number of the samples in one step of a tier, such as one
//! minute. This module does no I/O.
//!
//! Each value is a decimal number, stored as its digits and an exponent. A block's layout is:
//!
//! ```text
//! count, number of the first bucket in the span
//! columns: distances between buckets, samples,
//!          digits of: minimum, maximum − minimum, total − minimum × samples
//!          exponents of: minimum, maximum, total
//! CRC-32
//! ```
//!
//! All values of a block get the same exponent where their digits allow it. Most columns therefore
//! repeat a single number, and such a column takes two bytes. In a block of raw samples, only the
//! digits of the minimum vary. The crate `pco` compresses the columns that vary.

mod column;

use std::ops::Range;

use self::column::Column;
use super::decimal::Decimal;
use super::encoding::{Damaged, Input, put, sealed, unsealed};
use super::rollup::{Bucket, Rollup, Steps};
use super::tier::Tier;

/// Encodes a block. `buckets` must be non-empty, sorted and unique, and belong to `tier` and to the
/// span that begins at `start_s`.
pub(super) fn encode(tier: Tier, start_s: u64, buckets: &[Bucket]) -> Vec<u8> {
    let number = |(time_ms, _): &Bucket| (time_ms - start_s * 1_000) / tier.width_ms();
    let numbers: Vec<u64> = buckets.iter().map(number).collect();
    let mut bytes = Vec::new();
    put(&mut bytes, buckets.len() as u64);
    put(&mut bytes, numbers.first().copied().unwrap_or_default());
    Column::put(&mut bytes, numbers.windows(2).map(|pair| (pair[1] - pair[0]).cast_signed()));

    let values = |one: &Rollup| [one.minimum, one.maximum, one.total];
    let exponent = Decimal::common_exponent(buckets.iter().flat_map(|(_, one)| values(one)));
    let row = |(_, one): &Bucket| {
        let [minimum, maximum, total] = values(one).map(|value| value.aligned_to(exponent));
        [
            one.samples.cast_signed(),
            minimum.digits,
            maximum.digits.wrapping_sub(minimum.digits),
            total.digits.wrapping_sub(minimum_total(minimum.digits, one.samples)),
            minimum.exponent.into(),
            maximum.exponent.into(),
            total.exponent.into(),
        ]
    };
    let rows: Vec<[i64; 7]> = buckets.iter().map(row).collect();
    for column in 0..7 {
        Column::put(&mut bytes, rows.iter().map(|row| row[column]));
    }
    sealed(bytes)
}

/// A block that was read and checked.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Block {
    /// The start of each bucket.
    times_ms: Vec<u64>,
    samples: Column,
    digits: [Column; 3],
    exponents: [Column; 3],
}

impl Block {
    pub(super) fn decode(tier: Tier, start_s: u64, bytes: &[u8]) -> Result<Self, Damaged> {
        let max_buckets = tier.span_s() * 1_000 / tier.width_ms();
        let mut input = Input(unsealed(bytes)?);
        let count = input.number().ok().filter(|count| (1..=max_buckets).contains(count));
        let count = count.and_then(|count| usize::try_from(count).ok()).ok_or(Damaged)?;
        let mut number = input.number()?;
        let distances = Column::take(&mut input, count - 1)?;
        let mut next = || Column::take(&mut input, count);
        let (samples, digits) = (next()?, [next()?, next()?, next()?]);
        let exponents = [next()?, next()?, next()?];
        let is_valid = (count == 1 || distances.all(|distance| distance > 0))
            && samples.all(|samples| samples != 0)
            && exponents.iter().all(|all| all.all(|exponent| i16::try_from(exponent).is_ok()));
        let (start_ms, width_ms) = (start_s * 1_000, tier.width_ms());
        let time_ms = |at: usize| {
            if at > 0 {
                number = number.saturating_add(distances.at(at - 1).cast_unsigned());
            }
            start_ms + number.min(max_buckets) * width_ms
        };
        let times_ms = (0..count).map(time_ms).collect();
        (is_valid && number < max_buckets)
            .then_some(Self { times_ms, samples, digits, exponents })
            .ok_or(Damaged)
    }

    /// The buckets that [`encode`] was given.
    pub(super) fn buckets(&self) -> Vec<Bucket> {
        self.times_ms.iter().enumerate().map(|(at, time_ms)| (*time_ms, self.rollup(at))).collect()
    }

    /// The buckets that start in the range of `steps`, oldest first. Buckets in the same step are
    /// merged into one bucket, which gets the time of the earliest of them.
    pub(super) fn merged(&self, steps: &Steps) -> impl Iterator<Item = Bucket> {
        let index = |at_ms: u64| self.times_ms.partition_point(|time_ms| *time_ms < at_ms);
        let mut rest = index(steps.range_ms.start)..index(steps.range_ms.end);
        std::iter::from_fn(move || {
            let times_ms = self.times_ms.get(rest.clone())?;
            let time_ms = *times_ms.first()?;
            let end_ms = steps.end_of_step_ms(time_ms);
            let count = times_ms.iter().take_while(|time_ms| **time_ms < end_ms).count();
            let run = rest.start..rest.start + count;
            rest.start = run.end;
            let rollup = self.merge_digits(run.clone()).unwrap_or_else(|| {
                let mut rollup = Rollup::default();
                run.for_each(|at| rollup.merge(&self.rollup(at)));
                rollup
            });
            Some((time_ms, rollup))
        })
    }

    /// Merges buckets as integers, which is faster than [`Rollup::merge`]. Returns `None` when
    /// their exponents differ or their sum overflows.
    fn merge_digits(&self, run: Range<usize>) -> Option<Rollup> {
        if !self.exponents.iter().all(|column| matches!(column, Column::Constant(_))) {
            return None;
        }
        let mut all = self.rollup(run.start);
        for at in run.start + 1..run.end {
            let ([minimum, maximum, total], samples) = self.digits(at);
            all.minimum.digits = all.minimum.digits.min(minimum);
            all.maximum.digits = all.maximum.digits.max(maximum);
            all.total.digits = all.total.digits.checked_add(total)?;
            all.samples = all.samples.saturating_add(samples);
        }
        Some(all)
    }

    /// The digits of one bucket's minimum, maximum and total, and its number of samples.
    #[inline]
    fn digits(&self, at: usize) -> ([i64; 3], u64) {
        let [minimum, above, rest] = &self.digits;
        let (minimum, samples) = (minimum.at(at), self.samples.at(at).cast_unsigned());
        let total = rest.at(at).wrapping_add(minimum_total(minimum, samples));
        ([minimum, above.at(at).wrapping_add(minimum), total], samples)
    }

    fn rollup(&self, at: usize) -> Rollup {
        let (digits, samples) = self.digits(at);
        #[expect(clippy::cast_possible_truncation, reason = "checked when it was read")]
        let decimal = |column: usize| Decimal {
            digits: digits[column],
            exponent: self.exponents[column].at(at) as i16,
        };
        Rollup { minimum: decimal(0), maximum: decimal(1), total: decimal(2), samples }
    }
}

/// How many buckets a block has. This verifies the checksum, and is much faster than decoding.
pub(super) fn count(bytes: &[u8]) -> Result<u64, Damaged> {
    Input(unsealed(bytes)?).number()
}

const fn minimum_total(minimum: i64, samples: u64) -> i64 {
    minimum.wrapping_mul(samples.cast_signed())
}

#[cfg(test)]
mod tests;
