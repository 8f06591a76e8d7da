//! Holds one list of one host, such as its containers or its services, and decides whether its
//! items are known or unknown now.

use std::sync::Arc;

use resources_model::contract::{Item, ItemState, List, has_all_running};
use resources_model::metric::Metric;

use crate::protocol::{HostList, MetricValue, Metrics, UnknownReason};

/// The newest list of one kind. Cloning is cheap.
#[derive(Debug, Clone)]
pub(crate) struct CachedList {
    /// The list as it arrived. If it is incomplete, because it has an error or was shortened, the
    /// items that only the previous list had are added in the unknown state.
    pub(crate) list: Arc<List>,
    /// When the list's sample was taken, by the host's clock.
    pub(crate) timestamp_ms: u64,
    /// When the list becomes stale, by the server's clock.
    pub(super) stale_at_ms: u64,
    pub(super) is_stale: bool,
    /// Whether the observer reports the list's host as offline.
    pub(super) is_offline: bool,
    /// Whether the server derived the list from the field `failed_services` of a sample, because
    /// the host sends no list of services.
    pub(super) is_derived: bool,
    /// The fleet's revision when the list last changed.
    pub(super) revision: u64,
    /// The list's approximate size in memory.
    pub(super) bytes: usize,
}

impl CachedList {
    /// Why the items are unknown; `None` while they are known.
    pub(crate) fn unknown(&self) -> Option<UnknownReason> {
        if self.is_offline {
            Some(UnknownReason::Silent)
        } else if self.is_stale {
            Some(UnknownReason::Stale)
        } else {
            self.list.error.is_some().then_some(UnknownReason::Error)
        }
    }

    /// The effective state of one item, which is unknown while the list is.
    pub(crate) fn state_of(&self, item: &Item) -> Option<ItemState> {
        item.state.map(|state| if self.unknown().is_some() { ItemState::Unknown } else { state })
    }

    /// Calls `each` with the list's metrics. An unknown list has none.
    pub(crate) fn each_metric(&self, mut each: impl FnMut(Metric<'_>)) {
        if self.unknown().is_none() {
            self.list.items.iter().for_each(|item| self.list.each_metric_of(item, &mut each));
        }
    }

    /// The list as the dashboard gets it.
    pub(super) fn message(&self) -> HostList {
        let mut list = Arc::clone(&self.list);
        if self.unknown().is_some() {
            Arc::make_mut(&mut list).items.iter_mut().for_each(|item| *item = unknown(item));
        } else if list.items.iter().any(|item| item.cause_code().is_some()) {
            // Remove the cause code. It is a fact that is meant for programs, and the dashboard
            // would display it like any other fact.
            for item in &mut Arc::make_mut(&mut list).items {
                item.facts.remove(Item::CAUSE_CODE);
            }
        }
        let mut metrics = Metrics::new();
        self.each_metric(|metric| insert(&mut metrics, metric));
        HostList {
            unknown_omitted: Some(list.omitted)
                .filter(|it| *it > 0 && !has_all_running(&self.list)),
            list,
            timestamp_ms: self.timestamp_ms,
            unknown: self.unknown(),
            derived: self.is_derived.then_some(true),
            metrics,
        }
    }
}

/// Adds a metric. If two metrics have the same name, the first one is kept, as in history.
pub(super) fn insert(metrics: &mut Metrics, Metric { name, value, unit, .. }: Metric<'_>) {
    metrics
        .entry(name.to_string().into())
        .or_insert_with(|| MetricValue { value, unit: unit.into() });
}

/// A copy of `item` in the unknown state, with only its name, unit and visible facts.
pub(super) fn unknown(item: &Item) -> Item {
    let mut unknown = Item::new(&item.name);
    unknown.state = item.state.and(Some(ItemState::Unknown));
    unknown.unit.clone_from(&item.unit);
    unknown.facts = item.visible_facts().map(|(name, text)| (name.into(), text.into())).collect();
    unknown
}
