use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;

fn sample(timestamp_ms: u64) -> Sample {
    let usage = Hundredths::new(12.345);
    Sample { time: ShortTime::new(timestamp_ms), cpu: usage, memory: usage, swap: Hundredths::NONE }
}

fn times(recent: &Recent) -> Vec<u64> {
    recent.between(0, u64::MAX).iter().map(Sample::timestamp_ms).collect()
}

#[test]
fn a_sample_takes_12_bytes_and_knows_which_resources_it_has() {
    assert_eq!(size_of::<Sample>(), 12);
    let values = ["cpu", "memory", "swap", "disk:/"].map(|name| sample(1).hundredths(name));
    assert_eq!(values, [Some(1_235), Some(1_235), None, None]);
}

#[test]
fn five_minutes_are_kept_in_a_bounded_number_of_samples() {
    let mut recent = Recent::default();
    for second in 1..1_000 {
        recent.push_newest(sample(second * 1_000));
    }
    assert_eq!((times(&recent).len(), times(&recent)[0]), (301, 699_000));
    assert_eq!(recent.since_ms, 698_001);
    assert!(recent.samples.capacity() <= 304, "{}", recent.samples.capacity());
    for tick in 0..1_000 {
        recent.push_newest(sample(2_000_000 + tick * 100));
    }
    assert_eq!(times(&recent).len(), SAMPLES_KEPT);
    assert!(recent.samples.capacity() < SAMPLES_KEPT + GROWTH);
    assert_eq!(recent.insert_late(sample(2_039_950)), Insertion::NotKept);
    assert_eq!(recent.insert_late(sample(2_099_850)), Insertion::Inserted);
    assert_eq!(times(&recent).len(), SAMPLES_KEPT);
}

#[test]
fn a_late_sample_is_inserted_and_a_duplicate_is_not() {
    let mut recent = Recent::default();
    recent.push_newest(sample(400_000));
    for (timestamp_ms, insertion) in [
        (400_000, Insertion::Duplicate),
        (400_001, Insertion::Ahead),
        (390_000, Insertion::Inserted),
        (390_000, Insertion::Duplicate),
        (99_999, Insertion::NotKept),
    ] {
        assert_eq!(recent.insert_late(sample(timestamp_ms)), insertion, "{timestamp_ms}");
    }
    assert_eq!(times(&recent), [390_000, 400_000]);
}

#[test]
fn a_clock_set_back_drops_the_samples_with_later_times() {
    let mut recent = Recent::default();
    recent.push_newest(sample(9_000_000));
    recent.push_newest(sample(9_400_000));
    recent.push_newest(sample(1_000));
    assert_eq!(times(&recent), [1_000]);
}

proptest! {
    #[test]
    fn any_order_of_late_samples_gives_every_instant_once(
        late in prop::collection::vec(0_u64..500, 0..400),
    ) {
        let mut recent = Recent::default();
        recent.push_newest(sample(1_000));
        for timestamp_ms in &late {
            recent.insert_late(sample(*timestamp_ms));
        }
        let mut expected: BTreeSet<u64> = late.into_iter().collect();
        expected.insert(1_000);
        prop_assert_eq!(times(&recent), expected.into_iter().collect::<Vec<_>>());
    }
}
