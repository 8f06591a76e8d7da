//! Finds the items, such as containers, that use most of a host's CPU and memory. An alert names
//! them as its cause. A *share* is how much one item uses.
//!
//! Collectors report their items in lists, which most samples do not include. So the few largest
//! values of each list are kept until the next list arrives.

use resources_model::contract::{Analysis, List};
use resources_model::quantity::amount;
use thin_vec::ThinVec;

use crate::defaults::{CAUSE_ITEMS, CAUSE_MIN_PERCENTAGE};

/// Longer names are truncated, so that all of them fit into a note.
const NAME_BYTES: usize = 64;

/// A resource of the host that items share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SharedResource {
    Cpu,
    Memory,
}

impl SharedResource {
    /// The `part_of` and the unit by which a list marks the column that measures the use of this
    /// resource.
    const fn column(self) -> (Option<&'static str>, Option<&'static str>) {
        match self {
            Self::Cpu => (Some("cpu"), Some("%")),
            Self::Memory => (Some("memory"), Some("B")),
        }
    }
}

/// How much of a resource one item uses: a percentage of all cores, or bytes.
#[derive(Debug, Clone)]
pub(super) struct Share {
    shared: SharedResource,
    item: Box<str>,
    value: f64,
}

/// The largest shares in `list`. Empty unless one of its columns is `part_of` the CPU or memory.
pub(super) fn largest(list: &List) -> ThinVec<Share> {
    let mut shares = ThinVec::new();
    for shared in [SharedResource::Cpu, SharedResource::Memory] {
        let mut columns = list.columns.iter();
        let at =
            columns.position(|it| (it.part_of.as_deref(), it.unit.as_deref()) == shared.column());
        let Some(at) = at else { continue };
        let values =
            list.items.iter().filter_map(|item| Some(((*item.values.get(at)?)?, &item.name)));
        let mut values: Vec<_> = values.collect();
        values.sort_by(|one, other| other.0.total_cmp(&one.0));
        shares.extend(values.into_iter().take(CAUSE_ITEMS).map(|(value, name)| Share {
            shared,
            item: name[..name.floor_char_boundary(NAME_BYTES)].into(),
            value,
        }));
    }
    shares
}

/// Describes the largest `shares`, each of which comes with the kind of its list. For example,
/// `container db uses 62% of the CPU, container web 20%`.
pub(super) fn describe<'a>(
    shares: impl Iterator<Item = (&'a str, &'a Share)>,
    shared: SharedResource,
    analysis: &Analysis,
) -> Option<Box<str>> {
    #[expect(clippy::cast_precision_loss, reason = "sizes are below 2^53")]
    let (total, suffix) = match shared {
        SharedResource::Cpu => (100.0, "of the CPU"),
        SharedResource::Memory => (analysis.memory?.total_bytes as f64, "of memory"),
    };
    let least = total * CAUSE_MIN_PERCENTAGE / 100.0;
    let mut named: Vec<_> =
        shares.filter(|(_, it)| it.shared == shared && it.value >= least).collect();
    named.sort_by(|one, other| other.1.value.total_cmp(&one.1.value));
    let phrases = named.into_iter().take(CAUSE_ITEMS).enumerate().map(|(at, (kind, share))| {
        let used = match shared {
            SharedResource::Cpu => amount(share.value.round(), "%"),
            SharedResource::Memory => amount(share.value, "B"),
        };
        match at {
            0 => format!("{kind} {} uses {used} {suffix}", share.item),
            _ => format!(", {kind} {} {used}", share.item),
        }
    });
    Some(phrases.collect::<String>().into_boxed_str()).filter(|phrases| !phrases.is_empty())
}
