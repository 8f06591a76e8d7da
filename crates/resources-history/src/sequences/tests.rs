use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;

use super::*;

fn ranges(counted: &SequenceSet) -> Vec<(u64, u64)> {
    counted.ranges().iter().map(|range| (range.first, range.last)).collect()
}

#[test]
fn ranges_grow_at_both_ends_and_merge() {
    let mut counted = SequenceSet::default();
    let inserted = [5, 7, 6, 6, 4, 9, 0].map(|sequence| counted.insert(sequence).is_some());
    assert_eq!(inserted, [true, true, true, false, true, true, true]);
    assert_eq!(ranges(&counted), [(0, 0), (4, 7), (9, 9)]);
}

#[test]
fn a_run_full_of_gaps_closes_the_lowest() {
    let mut counted = SequenceSet::default();
    let limit = u64::try_from(MAX_RANGES).unwrap();
    for gap in 0..limit {
        assert_eq!(counted.insert(gap * 3), Some(0));
    }
    assert_eq!(counted.insert(limit * 3), Some(2), "the missing sequences are lost");
    assert_eq!(counted.ranges().len(), MAX_RANGES);
    assert_eq!(counted.ranges()[0], SequenceRange { first: 0, last: 3 });
    assert_eq!(counted.insert(1), None, "the gap is closed");
    assert_eq!(counted.insert(4), Some(0), "the next one is not");
}

/// Sequences as a run sends them: mostly in order, some repeated, some late.
fn sequences() -> impl Strategy<Value = Vec<u64>> {
    prop::collection::vec((0_u64..4, 0_u64..40), 0..300).prop_map(|steps| {
        let mut next = 0;
        steps
            .into_iter()
            .map(|(kind, number)| match kind {
                0 => number,
                1 => {
                    next += number;
                    next
                }
                _ => {
                    next += 1;
                    next
                }
            })
            .collect()
    })
}

proptest! {
    #[test]
    fn a_sequence_set_equals_a_plain_set(sequences in sequences()) {
        let mut counted = SequenceSet::default();
        let mut set = BTreeSet::new();
        for sequence in sequences {
            prop_assert_eq!(counted.insert(sequence).is_some(), set.insert(sequence));
        }
        let ranges: BTreeSet<u64> =
            counted.ranges().iter().flat_map(|range| range.first..=range.last).collect();
        prop_assert_eq!(ranges, set);
        let apart = counted.ranges().windows(2).all(|two| two[0].last + 1 < two[1].first);
        prop_assert!(apart, "{:?}", counted);
    }

    #[test]
    fn merged_ranges_equal_the_union(one in sequences(), other in sequences()) {
        let counted = |sequences: &[u64]| {
            let mut counted = SequenceSet::default();
            for sequence in sequences {
                counted.insert(*sequence);
            }
            counted
        };
        let mut merged = counted(&one);
        merged.merge(&counted(&other));
        prop_assert_eq!(merged, counted(&[one, other].concat()));
    }

    #[test]
    fn changes_update_the_rows(
        sequences in sequences(), at in any::<prop::sample::Index>()
    ) {
        let split = at.index(sequences.len() + 1);
        let mut counted = SequenceSet::default();
        for sequence in &sequences[..split] {
            counted.insert(*sequence);
        }
        let before = counted.clone();
        for sequence in &sequences[split..] {
            counted.insert(*sequence);
        }
        let mut rows: BTreeMap<u64, u64> =
            before.ranges().iter().map(|range| (range.first, range.last)).collect();
        let (deleted, inserted) = changes(&before, &counted);
        for first in deleted {
            prop_assert!(rows.remove(&first).is_some());
        }
        for range in inserted {
            rows.insert(range.first, range.last);
        }
        prop_assert_eq!(rows.into_iter().collect::<Vec<_>>(), ranges(&counted));
    }
}
