//! One list of one host, and what holds of it now.

use std::sync::Arc;

use resources_core::contract::{Item, ItemState, List};
use resources_core::metric::Metric;

use crate::protocol::{HeldList, MetricValue, Metrics, UnknownReason};

/// The newest list of one kind. Cloning is cheap.
#[derive(Debug, Clone)]
pub(crate) struct Held {
    /// As it arrived, with the earlier items that it says nothing about.
    pub(crate) list: Arc<List>,
    /// When its sample was taken, by the host's clock.
    pub(crate) timestamp_ms: u64,
    /// When it becomes stale, by the server's clock.
    pub(super) stale_at_ms: u64,
    pub(super) is_stale: bool,
    pub(super) is_silent: bool,
    /// Whether it is made of `failed_services`.
    pub(super) is_derived: bool,
    /// That of the fleet when it last changed.
    pub(super) revision: u64,
    /// About what it takes in memory.
    pub(super) bytes: usize,
}

impl Held {
    /// Why its items are unknown; `None` while they are known.
    pub(crate) fn unknown(&self) -> Option<UnknownReason> {
        if self.is_silent {
            Some(UnknownReason::Silent)
        } else if self.is_stale {
            Some(UnknownReason::Stale)
        } else {
            self.list.error.is_some().then_some(UnknownReason::Error)
        }
    }

    /// The state of one of its items as it holds now.
    pub(crate) fn state_of(&self, item: &Item) -> Option<ItemState> {
        item.state.map(|state| if self.unknown().is_some() { ItemState::Unknown } else { state })
    }

    /// Calls `each` with its metrics. An unknown list has none.
    pub(crate) fn each_metric(&self, mut each: impl FnMut(Metric<'_>)) {
        if self.unknown().is_none() {
            self.list.items.iter().for_each(|item| self.list.each_metric_of(item, &mut each));
        }
    }

    /// As pages get it.
    pub(super) fn message(&self) -> HeldList {
        let mut list = Arc::clone(&self.list);
        if self.unknown().is_some() {
            Arc::make_mut(&mut list).items.iter_mut().for_each(|item| *item = unknown(item));
        }
        let mut metrics = Metrics::new();
        self.each_metric(|metric| insert(&mut metrics, metric));
        HeldList {
            list,
            timestamp_ms: self.timestamp_ms,
            unknown: self.unknown(),
            derived: self.is_derived.then_some(true),
            metrics,
        }
    }
}

/// Adds `metric`. Of two with one name the first counts, as in history.
pub(super) fn insert(metrics: &mut Metrics, Metric { name, value, unit, .. }: Metric<'_>) {
    metrics
        .entry(name.to_string().into())
        .or_insert_with(|| MetricValue { value, unit: unit.into() });
}

/// What stays of an item when nobody knows how it is.
pub(super) fn unknown(item: &Item) -> Item {
    let mut unknown = Item::new(&item.name);
    unknown.state = item.state.and(Some(ItemState::Unknown));
    unknown.unit.clone_from(&item.unit);
    unknown.facts.clone_from(&item.facts);
    unknown
}
