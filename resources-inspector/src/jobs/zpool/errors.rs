//! Reports the errors of a pool as a separate item.
//!
//! An item is one row of the report, and can have only one alert. The alert about a single checksum
//! error lasts until `zpool clear`. If it were on the pool's own item, it would hide the later loss
//! of a disk.

use std::collections::BTreeMap;

use resources_model::contract::{Item, ItemState};
use serde::{Deserialize, Serialize};

use super::status::Pool;

/// Remembers which pools had errors, by name. This is needed because ZFS resets its error counts at
/// each import, although nothing was repaired.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ErrorHistory(BTreeMap<String, ErrorState>);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ErrorState {
    HasErrors,
    /// When the pool's counts were found reset, in seconds since 1970.
    WasReset(u64),
}

impl ErrorHistory {
    /// Builds the item for `pool`. Counts that fell to 0 mean `zpool clear` only if the pool
    /// `was_present` at the last inspection. Otherwise an import has reset them.
    pub(super) fn update(&mut self, pool: &Pool, was_present: bool, now_s: u64) -> Item {
        let item = item(pool);
        let error_state = match (item.state, self.0.remove(&pool.name)) {
            (Some(ItemState::Failed), _) => Some(ErrorState::HasErrors),
            (Some(ItemState::Ok), Some(ErrorState::HasErrors)) => {
                (!was_present).then_some(ErrorState::WasReset(now_s))
            }
            (_, Some(ErrorState::WasReset(at_s))) if pool.scrubbed_s > Some(at_s) => None,
            (_, before) => before,
        };
        self.0.extend(error_state.map(|error_state| (pool.name.clone(), error_state)));
        if item.state != Some(ItemState::Ok) || error_state.is_none() {
            return item;
        }
        item.with_state(ItemState::Warning).with_problem("were reset", 0).with_text(
            "a reboot or an import has reset the counts; run `zpool scrub` to check the pool",
        )
    }
}

/// Builds the item from the current counts. Errors are a failure until the operator clears them,
/// which is how ZFS itself asks for attention.
pub(super) fn item(pool: &Pool) -> Item {
    let item = Item::new(&format!("{} errors", pool.name));
    let mut parts = Vec::new();
    let mut remedy = "check the disks, then run `zpool clear`";
    if let Some(count) = pool.data_errors.filter(|count| *count > 0.0) {
        parts.push(format!("{count} data {}", errors(count)));
        remedy = "`zpool status -v` names the files";
    }
    for device in &pool.devices {
        let counts = device.errors.iter().zip(["read", "write", "checksum"]);
        for (count, kind) in counts.filter(|(count, _)| **count > 0.0) {
            parts.push(format!("{} has {count} {kind} {}", device.name, errors(*count)));
        }
    }
    if !parts.is_empty() {
        let magnitude = |count: Option<f64>| Some((count? as u64).checked_ilog10()?.min(4));
        let item = match magnitude(pool.data_errors) {
            Some(magnitude) => item.with_problem("have damaged data", 5 + magnitude),
            None => {
                item.with_problem("were detected", magnitude(pool.device_errors()).unwrap_or(0))
            }
        };
        item.with_state(ItemState::Failed).with_text(&format!("{}; {remedy}", parts.join(", ")))
    } else if pool.data_errors.and(pool.device_errors()).is_some() {
        item.with_state(ItemState::Ok)
    } else {
        item.with_state(ItemState::Unknown).with_text("`zpool status` does not count them")
    }
}

fn errors(count: f64) -> &'static str {
    if count > 1.0 { "errors" } else { "error" }
}
