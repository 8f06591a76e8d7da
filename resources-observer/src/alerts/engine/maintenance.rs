//! Remembers when the maintenance of each check and job ends, so that it has time for a new result
//! afterwards. The web server names the running windows in each of its messages.

use std::collections::BTreeMap;

use resources_model::contract::AlertMessage;
use resources_model::jobs::{EVERY_CHECK, MaintenanceEnds};
use serde::{Deserialize, Serialize};

use crate::defaults::{DAY_MS, MAX_CHECKS};

/// The end of the running or latest window, by the resource that it covers.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Maintenance(BTreeMap<Box<str>, u64>);

impl Maintenance {
    /// Records the windows that are `running` at `at_ms`. Any other window has ended by then, and
    /// is forgotten after a day. Beyond `MAX_CHECKS` windows, further ones are ignored.
    pub(super) fn record(&mut self, running: MaintenanceEnds, at_ms: u64) {
        self.0.retain(|_, end_ms| {
            *end_ms = at_ms.min(*end_ms);
            at_ms < *end_ms + DAY_MS
        });
        for (resource, end_ms) in running {
            if self.0.len() < MAX_CHECKS || self.0.contains_key(&resource) {
                self.0.insert(resource, end_ms);
            }
        }
    }

    /// When the running or latest maintenance of the check `name` ends, or 0.
    pub(super) fn end_ms(&self, name: &str) -> u64 {
        if self.0.is_empty() {
            return 0;
        }
        let ends = [EVERY_CHECK, &[AlertMessage::CHECK, name].concat()].map(|it| self.0.get(it));
        ends.into_iter().flatten().copied().max().unwrap_or(0)
    }
}
