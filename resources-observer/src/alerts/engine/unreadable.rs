//! Turns file systems and sensors that have stopped responding into lists like those of collectors,
//! with an unknown item for each. They then raise the same alert as unknown containers or drives
//! do.
//!
//! Such a list is only created while it has items. So when samples no longer renew it, it has
//! ended, and does not count as stale.

use resources_core::contract::{AnalysedSample, Item, ItemState, List, UnreadableCode};
use resources_rules::defaults::UNREADABLE_KINDS;

pub(super) const DISKS: &str = UNREADABLE_KINDS[0];

/// The error codes that belong to each of the [`UNREADABLE_KINDS`].
const CODES: [&[UnreadableCode]; 2] =
    [&[UnreadableCode::DiskFailed, UnreadableCode::DiskHangs], &[UnreadableCode::SensorHangs]];

/// Whether a list of this `kind` comes from this module, rather than from a collector.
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
