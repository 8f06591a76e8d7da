//! Notices a pool that does not come back after a reboot, for example because its kernel module was
//! not built.
//!
//! A pool that vanishes while the inspector runs is not reported. It was exported or destroyed on
//! purpose, since `zpool` keeps listing a pool that has lost its disks.

use std::collections::BTreeMap;

use resources_model::contract::{Item, ItemState};
use serde::{Deserialize, Serialize};

/// An import may take this long after a boot.
const IMPORT_S: u64 = 5 * 60;
/// How long a missing pool stays listed.
const MISSED_S: u64 = 7 * 24 * 3_600;
/// The severity of a pool that is unavailable.
pub(super) const UNAVAILABLE: u32 = 100;

/// The pools that are expected, by name. Each has the time since which it has been missing, in
/// seconds since 1970, or `None` while it is present.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Expected(BTreeMap<String, Option<u64>>);

impl Expected {
    /// After a restart, marks all stored pools as missing until they are seen again.
    pub(super) fn restarted(mut self, now_s: u64) -> Self {
        self.0.values_mut().for_each(|missing_s| *missing_s = missing_s.or(Some(now_s)));
        self
    }

    /// Records the pools that are `present`, and returns the items for the missing ones.
    pub(super) fn update(&mut self, present: &[String], now_s: u64) -> Vec<Item> {
        self.0.retain(|_, missing_s| missing_s.is_some_and(|at_s| now_s.abs_diff(at_s) < MISSED_S));
        self.0.extend(present.iter().map(|name| (name.clone(), None)));
        self.0.iter().filter_map(|(name, at_s)| Some(missing(name, (*at_s)?, now_s))).collect()
    }
}

fn missing(name: &str, since_s: u64, now_s: u64) -> Item {
    let mut item = Item::new(name);
    if now_s.abs_diff(since_s) < IMPORT_S {
        return item.with_state(ItemState::Unknown).with_text("is not imported yet");
    }
    (item.missing, item.since_ms) = (true, Some(since_s * 1_000));
    item.with_state(ItemState::Failed)
        .with_problem("has disappeared", UNAVAILABLE)
        .with_text("was not imported after the last start; see `zpool import` and `modprobe zfs`")
}
