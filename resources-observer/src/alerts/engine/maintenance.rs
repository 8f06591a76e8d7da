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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_are_limited_in_number_and_forgotten_a_day_after_their_end() {
        let mut known = Maintenance::default();
        known.record((0..MAX_CHECKS).map(|it| (format!("check:{it}").into(), 9)).collect(), 1);
        known.record([("check:more".into(), 9), ("check:0".into(), 7)].into(), 5);
        assert_eq!(["more", "0", "1"].map(|name| known.end_ms(name)), [0, 7, 5]);
        known.record(MaintenanceEnds::new(), 5 + DAY_MS);
        assert_eq!(["0", "1"].map(|name| known.end_ms(name)), [7, 0]);
    }
}
