//! Encodes one column of a block: a list of integers, stored in one of three forms.

use pco::ChunkConfig;
use pco::standalone::{simple_compress, simple_decompress_into};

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
            && let Ok(compressed) = simple_compress(&numbers, &config)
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
