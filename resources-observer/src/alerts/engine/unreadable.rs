//! File systems and sensors that have stopped responding, as lists of unknown items.
//!
//! So they raise the alert of any unknown list. Such a list has ended once it is no longer renewed.

use resources_core::contract::{AnalysedSample, Item, ItemState, List, UnreadableCode};
use resources_rules::defaults::UNREADABLE_KINDS;

pub(super) const DISKS: &str = UNREADABLE_KINDS[0];

/// For each of those kinds.
const CODES: [&[UnreadableCode]; 2] =
    [&[UnreadableCode::DiskFailed, UnreadableCode::DiskHangs], &[UnreadableCode::SensorHangs]];

pub(super) fn is_kind(kind: &str) -> bool {
    UNREADABLE_KINDS.contains(&kind)
}

pub(super) fn add_lists(sample: &mut AnalysedSample) {
    if sample.coverage.unreadable.is_empty() {
        return;
    }
    for (kind, codes) in UNREADABLE_KINDS.into_iter().zip(CODES) {
        let sources =
            sample.coverage.unreadable.iter().filter(|source| codes.contains(&source.code));
        let unknown = |name| {
            Item::new(name).with_state(ItemState::Unknown).with_text("it hangs or returns errors")
        };
        let mut list = List::new(kind, 1);
        list.items.extend(sources.filter_map(|source| source.name.as_deref()).map(unknown));
        sample.lists.extend((!list.items.is_empty()).then_some(list));
    }
}
