//! Makes file systems and sensors that have stopped responding raise the same alert as containers
//! or drives whose state is unknown. Collectors report those as the *items* of a *list*, so this
//! module adds such a list to the sample, with an unknown item for each file system or sensor.
//!
//! The list is only added while it has items. So if it is missing from later samples, nothing hangs
//! any more. A collector's list would count as stale instead.

use resources_model::contract::{
    AnalysedSample, Item, ItemState, List, Unreadable, UnreadableCode,
};
use resources_model::metric::MetricName;
use resources_rules::defaults::UNREADABLE_KINDS;

pub(super) const DISKS: &str = UNREADABLE_KINDS[0];

/// The error codes that belong to each of the [`UNREADABLE_KINDS`].
const CODES: [&[UnreadableCode]; 2] =
    [&[UnreadableCode::DiskFailed, UnreadableCode::DiskHangs], &[UnreadableCode::SensorHangs]];

/// Whether a list of this `kind` comes from this module, rather than from a collector.
pub(super) fn is_kind(kind: &str) -> bool {
    UNREADABLE_KINDS.contains(&kind)
}

/// Whether the `gaps` of a sample explain why it lacks the metric `name`, which is then unknown and
/// not gone. For the metric of the hottest sensor, `sensor` is the label of that sensor.
pub(super) fn is_in_gap(gaps: &[Unreadable], name: MetricName<'_>, sensor: Option<&str>) -> bool {
    use UnreadableCode::{DiskDenied, DiskFailed, DiskHangs, Omitted, SensorFailed, SensorHangs};

    let field = match name.kind {
        "busy" | "device" => "block_devices",
        "network" => "networks",
        "temperature" => "temperatures",
        kind if kind.starts_with("disk") || kind.starts_with("inodes") => "disks",
        _ => return false,
    };
    gaps.iter().any(|gap| match (gap.code, field) {
        // The hottest sensors are never omitted, so that metric, which has no item, is known.
        (Omitted, _) => {
            // Disks that hang or fail are named first, so none is missing if others are named.
            let is_unnamed = field == "disks"
                && gap.name.as_deref() == Some("unreadable")
                && !gaps.iter().any(|it| matches!(it.code, DiskDenied | SensorFailed));
            name.item.is_some() && (is_unnamed || gap.name.as_deref() == Some(field))
        }
        (DiskDenied | DiskFailed | DiskHangs, "disks") | (SensorFailed, "temperatures") => {
            gap.name == Unreadable::new(gap.code, name.item.or(sensor)).name
        }
        (SensorHangs, "temperatures") => true,
        _ => false,
    })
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
