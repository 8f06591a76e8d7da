use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::rollup::roll_up;

const START_S: u64 = 3 * 3_600;

/// Buckets of 10 s: of percentages, or of values of any size.
fn buckets() -> impl Strategy<Value = Vec<Bucket>> {
    let samples = |values: BoxedStrategy<f64>| {
        prop::collection::vec((0..Tier::TenSeconds.span_s() * 1_000, values), 1..300)
    };
    let any_size = prop::num::f64::NORMAL | prop::num::f64::ZERO;
    prop_oneof![samples((0.0..100.0).boxed()), samples(any_size.boxed())].prop_map(|samples| {
        let one = |(ms, value): (u64, f64)| (START_S * 1_000 + ms, Rollup::of(Decimal::of(value)));
        let mut buckets = samples.into_iter().map(one).collect();
        roll_up(&mut buckets, Tier::TenSeconds);
        buckets
    })
}

fn decode(tier: Tier, start_s: u64, bytes: &[u8]) -> Result<Vec<Bucket>, Damaged> {
    Block::decode(tier, start_s, bytes).map(|block| block.buckets())
}

fn an_hour_of(value: impl Fn(u32) -> f64) -> Vec<Bucket> {
    let one = |second| (u64::from(second) * 1_000, Rollup::of(Decimal::of(value(second))));
    (0..3_600).map(one).collect()
}

#[test]
fn an_hour_takes_about_the_bits_in_which_its_values_differ() {
    assert!(encode(Tier::Raw, 0, &an_hour_of(|_| 65.97)).len() < 32);
    let noise =
        |second: u32| 40.0 + f64::from(fastrand::Rng::with_seed(second.into()).u8(..16)) / 10.0;
    let bytes = encode(Tier::Raw, 0, &an_hour_of(noise)).len();
    assert!((1_800..2_000).contains(&bytes), "{bytes}");
    for drift in [|second| f64::from(second * 7), |second| f64::from(second / 2_000)] {
        let bytes = encode(Tier::Raw, 0, &an_hour_of(drift)).len();
        assert!(bytes < 128, "{bytes}");
    }
}

#[test]
fn merged_buckets_keep_a_sum_that_is_too_large_for_their_digits() {
    let large = Rollup::of(Decimal { digits: i64::MAX, exponent: 0 });
    let bytes = encode(Tier::Raw, 0, &[(0, large), (100, large)]);
    let (block, steps) =
        (Block::decode(Tier::Raw, 0, &bytes), Steps { range_ms: 0..200, step_ms: 200 });
    let sums: Vec<_> = block.unwrap().merged(&steps).map(|(_, all)| all.total).collect();
    assert_eq!(sums, [Decimal { digits: 1_844_674_407_370_955_161, exponent: 1 }]);
}

/// Existing files depend on this format, also after an update of `pco`.
#[test]
fn a_stored_block_is_still_read() {
    let buckets = &an_hour_of(|second| f64::from(second * second % 23) / 4.0)[..40];
    let stored = b"(\x00\x00\x14\x00\x02\x02Hpco!\x03\x00\x05\n\x04\x01\x04\'\x00\x00\x91\x01\x00\x00\x00\
        \x00\x00\x00\x00\x10\x00\xc0\xf5(\\\x8f\xc2\xf5((@\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00 \
        \x90\x04E\x1b\x92!c\x10\x93\xa3\t\x98H\x00\x81$(\xda\x90\x0c\x19\x83\x98\x1c\x00\x00\x00\x00\x00\
        \x00\x03\x00\x03\x00\x039\xa6\x80\x86";
    assert_eq!(decode(Tier::Raw, 0, stored).as_deref(), Ok(buckets));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(27), ..ProptestConfig::default() })]

    #[test]
    fn a_block_gives_back_its_buckets(buckets in buckets()) {
        let bytes = encode(Tier::TenSeconds, START_S, &buckets);
        prop_assert_eq!(count(&bytes), Ok(buckets.len() as u64));
        prop_assert_eq!(decode(Tier::TenSeconds, START_S, &bytes), Ok(buckets));
    }

    #[test]
    fn the_buckets_of_each_step_are_merged(
        buckets in buckets(), from_s in 0..2 * START_S, length_s in 0..2 * START_S, step_ms in 1..900_000_u64,
    ) {
        let steps = Steps { range_ms: from_s * 1_000..(from_s + length_s) * 1_000, step_ms };
        let step = |time_ms: u64| (time_ms - from_s * 1_000) / step_ms;
        let mut expected: Vec<Bucket> = Vec::new();
        for (time_ms, rollup) in buckets.iter().filter(|(ms, _)| steps.range_ms.contains(ms)) {
            match expected.last_mut().filter(|last| step(last.0) == step(*time_ms)) {
                Some((_, all)) => all.merge(rollup),
                None => expected.push((*time_ms, *rollup)),
            }
        }
        let bytes = encode(Tier::TenSeconds, START_S, &buckets);
        let block = Block::decode(Tier::TenSeconds, START_S, &bytes).unwrap();
        prop_assert_eq!(block.merged(&steps).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn a_changed_byte_is_noticed_and_causes_no_panic_even_with_a_valid_checksum(
        buckets in buckets(), at: prop::sample::Index, change in 1_u8..,
    ) {
        let mut bytes = encode(Tier::TenSeconds, START_S, &buckets);
        *at.get_mut(&mut bytes) ^= change;
        prop_assert_eq!(decode(Tier::TenSeconds, START_S, &bytes), Err(Damaged));
        bytes.truncate(bytes.len() - 4);
        if let Ok(read) = decode(Tier::TenSeconds, START_S, &sealed(bytes)) {
            prop_assert!(read.is_sorted_by(|one, next| one.0 < next.0));
            prop_assert!(read.iter().all(|(_, rollup)| rollup.average().is_finite()));
        }
    }
}
