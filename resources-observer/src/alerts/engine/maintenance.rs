//! Remembers when the maintenance of each check and job ends, so that it has time for a new result
//! afterwards. The web server names the running windows in each of its messages.

use resources_model::contract::AlertMessage;
use resources_model::jobs::{EVERY_CHECK, MaintenanceEnds};
use serde::{Deserialize, Serialize};

use crate::defaults::{DAY_MS, MAX_CHECKS};

/// The end of the running or latest window, by the resource that it covers.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(super) struct Maintenance(MaintenanceEnds);

impl Maintenance {
    /// Records the windows that are `running` at `at_ms`. Any other window has ended by then, and
    /// is forgotten after a day. Returns the windows that are new or have another end.
    pub(super) fn record(&mut self, running: MaintenanceEnds, at_ms: u64) -> MaintenanceEnds {
        let mut changes = MaintenanceEnds::new();
        self.0.retain(|resource, end_ms| {
            if at_ms < *end_ms && !running.contains_key(resource) {
                *end_ms = at_ms;
                changes.insert(resource.clone(), at_ms);
            }
            at_ms < end_ms.saturating_add(DAY_MS)
        });
        changes.extend(running.into_iter().filter(|(resource, ms)| self.set(resource, *ms)));
        changes
    }

    /// Takes over the `changes` that another process has recorded.
    pub(super) fn resume(&mut self, changes: &MaintenanceEnds) {
        for (resource, end_ms) in changes {
            self.set(resource, *end_ms);
        }
    }

    pub(super) const fn ends(&self) -> &MaintenanceEnds {
        &self.0
    }

    /// Returns whether anything changed. Beyond `MAX_CHECKS` windows, further ones are ignored.
    fn set(&mut self, resource: &str, end_ms: u64) -> bool {
        (self.0.len() < MAX_CHECKS || self.0.contains_key(resource))
            && self.0.insert(resource.into(), end_ms) != Some(end_ms)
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

    #[test]
    fn only_a_new_window_or_a_moved_end_is_a_change() {
        let mut known = Maintenance::default();
        let ends_ms = [Some(9), Some(9), Some(8), None, None, Some(7), None];
        let changes = (1..).zip(ends_ms).map(|(at_ms, end_ms)| {
            let running = end_ms.map(|end_ms| (EVERY_CHECK.into(), end_ms));
            known.record(running.into_iter().collect(), at_ms).into_values().next()
        });
        assert_eq!(Vec::from_iter(changes), [Some(9), None, Some(8), Some(4), None, Some(7), None]);
    }
}
