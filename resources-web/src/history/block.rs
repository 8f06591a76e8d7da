//! The bytes of a block: the buckets of one series in one span of time. Pure.
//!
//! ```text
//! count, number of the first bucket in the span
//! columns: distances between buckets, samples,
//!          digits of: minimum, maximum − minimum, total − minimum × samples
//!          exponents of: minimum, maximum, total
//! CRC-32
//! ```
//!
//! All numbers get one exponent where their digits allow it. So most columns are constant and take two
//! bytes; a block of single samples has one that is not. The crate `pco` compresses those.

use pco::ChunkConfig;
use pco::standalone::{simple_compress, simple_decompress_into};

use super::decimal::Decimal;
use super::encoding::{Damaged, Input, put, put_signed, sealed, unsealed};
use super::rollup::{Bucket, Rollup};
use super::tier::Tier;

/// How a column is stored: one number; the difference of each to the one before it; a length and the
/// output of `pco`.
const CONSTANT: u64 = 0;
const DIFFERENCES: u64 = 1;
const COMPRESSED: u64 = 2;

/// A shorter column is not worth the header and the time of `pco`.
const FEWEST_COMPRESSED: usize = 32;

/// `buckets` are of `tier`, in order, each once, in the span that begins at `start_s`, and not none.
pub(super) fn encode(tier: Tier, start_s: u64, buckets: &[Bucket]) -> Vec<u8> {
    let number = |(time_ms, _): &Bucket| (time_ms - start_s * 1_000) / tier.width_ms();
    let mut bytes = Vec::new();
    put(&mut bytes, buckets.len() as u64);
    put(&mut bytes, buckets.first().map_or(0, number));
    let distances = buckets.windows(2).map(|pair| number(&pair[1]) - number(&pair[0]));
    put_column(&mut bytes, distances.map(u64::cast_signed));

    let rollups = with_one_exponent(buckets);
    let columns: [fn(&Rollup) -> i64; 7] = [
        |one| one.samples.cast_signed(),
        |one| one.minimum.digits,
        |one| one.maximum.digits.wrapping_sub(one.minimum.digits),
        |one| one.total.digits.wrapping_sub(least_total(one.minimum.digits, one.samples)),
        |one| one.minimum.exponent.into(),
        |one| one.maximum.exponent.into(),
        |one| one.total.exponent.into(),
    ];
    for column in columns {
        put_column(&mut bytes, rollups.iter().map(column));
    }
    sealed(bytes)
}

/// The buckets that [`encode`] was given.
pub(super) fn decode(tier: Tier, start_s: u64, bytes: &[u8]) -> Result<Vec<Bucket>, Damaged> {
    let most = tier.span_s() * 1_000 / tier.width_ms();
    let mut input = Input(unsealed(bytes)?);
    let count = input.number().ok().filter(|count| (1..=most).contains(count)).ok_or(Damaged)?;
    let count = usize::try_from(count).map_err(|_| Damaged)?;
    let mut number = input.number()?;
    let distances = take_column(&mut input, count - 1)?;
    let mut next = || take_column(&mut input, count);
    let (samples, minimum, above, rest) = (next()?, next()?, next()?, next()?);
    let exponents = [next()?, next()?, next()?];

    let bucket = |at: usize| {
        if at > 0 {
            let distance =
                u64::try_from(distances[at - 1]).ok().filter(|distance| *distance > 0)?;
            number = number.checked_add(distance)?;
        }
        let decimal = |digits, column: usize| {
            Some(Decimal { digits, exponent: exponents[column][at].try_into().ok()? })
        };
        let samples = samples[at].cast_unsigned();
        let rollup = Rollup {
            minimum: decimal(minimum[at], 0)?,
            maximum: decimal(above[at].wrapping_add(minimum[at]), 1)?,
            total: decimal(rest[at].wrapping_add(least_total(minimum[at], samples)), 2)?,
            samples,
        };
        (number < most && samples > 0).then(|| (start_s * 1_000 + number * tier.width_ms(), rollup))
    };
    let mut buckets = Vec::with_capacity(count);
    for one in (0..count).map(bucket) {
        buckets.push(one.ok_or(Damaged)?);
    }
    Ok(buckets)
}

/// How many buckets a block has. Checks its bytes, and is much quicker than decoding them.
pub(super) fn count(bytes: &[u8]) -> Result<u64, Damaged> {
    Input(unsealed(bytes)?).number()
}

const fn least_total(minimum: i64, samples: u64) -> i64 {
    minimum.wrapping_mul(samples.cast_signed())
}

/// The roll-ups, with the largest exponent that suits all their numbers.
fn with_one_exponent(buckets: &[Bucket]) -> Vec<Rollup> {
    let numbers = buckets.iter().flat_map(|(_, one)| [one.minimum, one.maximum, one.total]);
    let exponent = numbers.filter(|number| number.digits != 0).fold(i16::MAX, |least, number| {
        if number.exponent < least { least.min(number.shortest().exponent) } else { least }
    });
    let exponent = if exponent == i16::MAX { 0 } else { exponent };
    let aligned = |number: Decimal| number.with_exponent(exponent).unwrap_or(number);
    let rollup = |(_, one): &Bucket| Rollup {
        minimum: aligned(one.minimum),
        maximum: aligned(one.maximum),
        total: aligned(one.total),
        samples: one.samples,
    };
    buckets.iter().map(rollup).collect()
}

fn put_column(bytes: &mut Vec<u8>, numbers: impl Iterator<Item = i64> + Clone) {
    let first = numbers.clone().next().unwrap_or_default();
    if numbers.clone().all(|number| number == first) {
        put(bytes, CONSTANT);
        return put_signed(bytes, first);
    }
    let numbers: Vec<i64> = numbers.collect();
    if numbers.len() >= FEWEST_COMPRESSED
        && let Ok(compressed) = simple_compress(&numbers, &ChunkConfig::default())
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

fn take_column(input: &mut Input<'_>, count: usize) -> Result<Vec<i64>, Damaged> {
    match input.number()? {
        CONSTANT => Ok(vec![input.signed()?; count]),
        DIFFERENCES => {
            let mut number = 0_i64;
            let mut next = |_| {
                number = number.wrapping_add(input.signed()?);
                Ok(number)
            };
            (0..count).map(&mut next).collect()
        }
        COMPRESSED => {
            let length = input.number()?;
            let mut numbers = vec![0; count];
            match simple_decompress_into(input.bytes(length)?, &mut numbers) {
                Ok(progress) if progress.n_processed == count => Ok(numbers),
                _ => Err(Damaged),
            }
        }
        _ => Err(Damaged),
    }
}

#[cfg(test)]
mod tests;
