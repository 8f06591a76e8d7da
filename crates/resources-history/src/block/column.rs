//! Encodes one column of a block: a list of integers, stored in one of three forms.

use pco::standalone::{simple_compress, simple_decompress_into};
use pco::{ChunkConfig, DeltaSpec};

use crate::encoding::{Damaged, Input, put, put_signed};

/// The tags that precede a column and name its form. `CONSTANT` is followed by the one number that
/// the column repeats, `DIFFERENCES` by the difference of each number from the previous one, and
/// `COMPRESSED` by a length and the output of the compression crate `pco`.
const CONSTANT: u64 = 0;
const DIFFERENCES: u64 = 1;
const COMPRESSED: u64 = 2;

/// A column with fewer numbers is not compressed, as that would not be worth `pco`'s header and CPU
/// time.
const MIN_COMPRESSED_LENGTH: usize = 32;

/// On real samples, `pco`'s default level of 8 takes 40 % longer and saves less than 1 %.
const COMPRESSION_LEVEL: usize = 6;

/// From about this many numbers of a column, [`delta_spec`] estimates how it compresses best.
const SAMPLED_NUMBERS: usize = 256;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Column {
    Constant(i64),
    Each(Vec<i64>),
}

impl Column {
    pub(super) fn put(bytes: &mut Vec<u8>, numbers: impl Iterator<Item = i64> + Clone) {
        let first = numbers.clone().next().unwrap_or_default();
        if numbers.clone().all(|number| number == first) {
            put(bytes, CONSTANT);
            return put_signed(bytes, first);
        }
        let numbers: Vec<i64> = numbers.collect();
        let config = ChunkConfig::default().with_compression_level(COMPRESSION_LEVEL);
        if numbers.len() >= MIN_COMPRESSED_LENGTH
            && let Ok(compressed) =
                simple_compress(&numbers, &config.with_delta_spec(delta_spec(&numbers)))
        {
            put(bytes, COMPRESSED);
            put(bytes, compressed.len() as u64);
            return bytes.extend(compressed);
        }
        put(bytes, DIFFERENCES);
        let mut before = 0;
        for number in numbers {
            put_signed(bytes, number.wrapping_sub(std::mem::replace(&mut before, number)));
        }
    }

    /// Reads a column of `count` numbers.
    pub(super) fn take(input: &mut Input<'_>, count: usize) -> Result<Self, Damaged> {
        match input.number()? {
            CONSTANT => input.signed().map(Self::Constant),
            DIFFERENCES => {
                let mut number = 0_i64;
                let mut next = |_| {
                    number = number.wrapping_add(input.signed()?);
                    Ok(number)
                };
                (0..count).map(&mut next).collect::<Result<_, _>>().map(Self::Each)
            }
            COMPRESSED => {
                let length = input.number()?;
                let mut numbers = vec![0; count];
                match simple_decompress_into(input.bytes(length)?, &mut numbers) {
                    Ok(progress) if progress.n_processed == count => Ok(Self::Each(numbers)),
                    _ => Err(Damaged),
                }
            }
            _ => Err(Damaged),
        }
    }

    /// `index` must be below the count that the column was read with.
    #[inline]
    pub(super) fn at(&self, index: usize) -> i64 {
        match self {
            Self::Constant(number) => *number,
            Self::Each(numbers) => numbers[index],
        }
    }

    pub(super) fn all(&self, is_right: impl Fn(i64) -> bool) -> bool {
        match self {
            Self::Constant(number) => is_right(*number),
            Self::Each(numbers) => numbers.iter().copied().all(is_right),
        }
    }
}

/// Decides whether `pco` compresses two or more `numbers` themselves, which suits noise and spikes,
/// or their differences, which suits a drift. `pco` can find out by trial, but that doubles its
/// time and saves about 2 % of the space.
fn delta_spec(numbers: &[i64]) -> DeltaSpec {
    let pairs = numbers.windows(2).step_by(numbers.len().div_ceil(SAMPLED_NUMBERS));
    let mut sample: Vec<i64> = pairs.clone().map(|pair| pair[1]).collect();
    let count = sample.len();
    let median = *sample.select_nth_unstable(count / 2).1;
    let bits = |one: i64, other: i64| (u64::BITS - one.abs_diff(other).leading_zeros()) as usize;
    let of_numbers: usize = sample.iter().map(|number| bits(*number, median)).sum();
    let of_differences: usize = pairs.map(|pair| bits(pair[0], pair[1])).sum();
    // The estimate flatters differences, so they must save one bit a number, or half of the bits.
    if of_differences + of_differences.min(count) < of_numbers {
        DeltaSpec::TryConsecutive(1)
    } else {
        DeltaSpec::NoOp
    }
}
