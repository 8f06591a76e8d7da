//! Turns file systems and sensors that have stopped responding into lists of unknown items, so that
//! they raise the same alert as any unknown list.
//!
//! Such a list never becomes stale. It has ended once samples no longer renew it.

use resources_core::contract::{AnalysedSample, Item, ItemState, List, UnreadableCode};
use resources_rules::defaults::UNREADABLE_KINDS;

pub(super) const DISKS: &str = UNREADABLE_KINDS[0];

/// The error codes that belong to each of the [`UNREADABLE_KINDS`].
const CODES: [&[UnreadableCode]; 2] =
    [&[UnreadableCode::DiskFailed, UnreadableCode::DiskHangs], &[UnreadableCode::SensorHangs]];

/// Whether `kind` is that of such a list, rather than of a collector.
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
