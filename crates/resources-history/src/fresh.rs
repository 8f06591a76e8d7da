//! Encodes and stores fresh samples: samples that are committed to the table `fresh`, but not yet
//! packed into compressed blocks.
//!
//! With this table, a commit adds one row for each host, instead of rewriting a block for each
//! series and tier. A row holds samples of one hour, in the order of their arrival:
//!
//! ```text
//! each sample: milliseconds since the start of the hour
//!              each value: id of the resource, exponent, digits
//!              0
//! CRC-32
//! ```

use std::ops::RangeInclusive;

use resources_model::millis::HOUR_MS;
use rusqlite::{Connection, Row};

use super::decimal::Decimal;
use super::encoding::{
    Damaged, Input, OnDamage, put, put_signed, sealed, unless_damaged, unsealed,
};

/// The rows of the host `?1` in the hours from `?2` to `?3`.
pub(super) const ROWS: &str =
    "SELECT hour_s, data, rowid FROM fresh WHERE host_id = ?1 AND hour_s BETWEEN ?2 AND ?3";

/// One value of a sample.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct FreshValue {
    pub(super) time_ms: u64,
    pub(super) resource_id: i64,
    pub(super) value: Decimal,
}

/// Appends a sample to the encoded `samples` of its hour. Resource ids are above 0, as 0 ends the
/// sample.
pub(super) fn append(samples: &mut Vec<u8>, time_ms: u64, values: &[(i64, Decimal)]) {
    put(samples, time_ms % HOUR_MS);
    for (resource_id, value) in values {
        put(samples, resource_id.cast_unsigned());
        put_signed(samples, value.exponent.into());
        put_signed(samples, value.digits);
    }
    put(samples, 0);
}

/// Calls `each` with every value that was appended to `samples`, if `is_wanted` accepts its
/// resource id. The other values are skipped without being decoded.
pub(super) fn decode(
    hour_s: u64,
    samples: &[u8],
    is_wanted: impl Fn(i64) -> bool,
    mut each: impl FnMut(FreshValue),
) -> Result<(), Damaged> {
    let mut input = Input(samples);
    while !input.0.is_empty() {
        let time_ms = hour_s * 1_000 + input.number()? % HOUR_MS;
        while let resource_id @ 1.. = input.number()? {
            let resource_id = resource_id.cast_signed();
            if !is_wanted(resource_id) {
                input.skip_two_numbers()?;
                continue;
            }
            let exponent = input.signed()?.try_into().map_err(|_| Damaged)?;
            let value = Decimal { exponent, digits: input.signed()? };
            each(FreshValue { time_ms, resource_id, value });
        }
    }
    Ok(())
}

/// Like [`decode`], for a row that begins with the columns `hour_s` and `data`.
pub(super) fn decode_row(
    row: &Row<'_>,
    is_wanted: impl Fn(i64) -> bool,
    each: impl FnMut(FreshValue),
) -> rusqlite::Result<()> {
    let samples = unsealed(row.get_ref(1)?.as_blob().unwrap_or_default())?;
    Ok(decode(row.get(0)?, samples, is_wanted, each)?)
}

pub(super) fn write(
    connection: &Connection,
    host_id: i64,
    hour_s: u64,
    samples: &[u8],
) -> rusqlite::Result<()> {
    let mut insert = connection.prepare_cached("INSERT INTO fresh VALUES (?1, ?2, ?3)")?;
    insert.execute((host_id, hour_s, sealed(samples.to_vec()))).map(drop)
}

/// Like [`decode`], for all rows of a host in these hours.
pub(super) fn read(
    connection: &Connection,
    host_id: i64,
    hours_s: &RangeInclusive<u64>,
    on_damage: OnDamage<'_>,
    is_wanted: impl Fn(i64) -> bool,
    mut each: impl FnMut(FreshValue),
) -> rusqlite::Result<()> {
    let mut statement = connection.prepare_cached(ROWS)?;
    let mut rows = statement.query((host_id, hours_s.start(), hours_s.end()))?;
    while let Some(Some(row)) = unless_damaged(rows.next(), on_damage)? {
        unless_damaged(decode_row(row, &is_wanted, &mut each), on_damage)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;
    use crate::tier::HOUR_S;

    /// Numbers of every length.
    fn digits() -> impl Strategy<Value = i64> {
        (any::<i64>(), 0..64).prop_map(|(digits, shift)| digits >> shift)
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(27), ..ProptestConfig::default() })]

        #[test]
        fn samples_are_read_as_they_were_appended_and_a_part_of_one_is_noticed(
            samples in prop::collection::vec(
                (HOUR_MS..2 * HOUR_MS, prop::collection::vec((1_i64.., digits(), any::<i16>()), 0..5)),
                1..5,
            ),
            one_in in 1..4_i64,
        ) {
            let (mut bytes, mut expected, mut read) = (Vec::new(), Vec::new(), Vec::new());
            for (time_ms, values) in samples {
                let value = |(id, digits, exponent)| (id, Decimal { digits, exponent });
                let values: Vec<_> = values.into_iter().map(value).collect();
                append(&mut bytes, time_ms, &values);
                expected.extend(values.into_iter().map(|(resource_id, value)| FreshValue { time_ms, resource_id, value }));
            }
            let is_wanted = |id: i64| id % one_in == 0;
            expected.retain(|value| is_wanted(value.resource_id));
            prop_assert_eq!(decode(HOUR_S, &bytes, is_wanted, |value| read.push(value)), Ok(()));
            prop_assert_eq!(read, expected);
            prop_assert_eq!(decode(HOUR_S, &bytes[..bytes.len() - 1], is_wanted, |_| {}), Err(Damaged));
        }
    }
}
