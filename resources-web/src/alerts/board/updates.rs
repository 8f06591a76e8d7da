//! Tracks which alerts dashboards have been sent, so that an update has only the differences.

use std::collections::{BTreeMap, HashMap};

use resources_model::contract::EndReason;

use super::active::{Active, ActiveEntry};
use crate::protocol::{Alerts, MAX_ACTIVE};

/// The alerts that dashboards have, which are the newest [`MAX_ACTIVE`] as of the last update.
#[derive(Debug, Default)]
pub(super) struct SentAlerts {
    /// The revision of each alert, by id.
    revisions: HashMap<Box<str>, u64>,
    /// The reason for each of these alerts that has ended since the last update.
    end_reasons: BTreeMap<Box<str>, EndReason>,
}

impl SentAlerts {
    /// Remembers why an alert ended, so that the next update can say so. An alert that dashboards
    /// were never sent is skipped.
    pub(super) fn record_end(&mut self, id: &str, reason: EndReason) {
        if self.revisions.contains_key(id) {
            self.end_reasons.insert(id.into(), reason);
        }
    }

    /// Fills in which alerts changed or cleared since the last update, and marks them as sent.
    pub(super) fn fill_update(&mut self, active: &Active, update: &mut Alerts) {
        let before = std::mem::take(&mut self.revisions);
        for ActiveEntry { entry, revision } in active.newest(None).take(MAX_ACTIVE) {
            if before.get(&entry.id) != Some(revision) {
                update.changed.push(entry.clone());
            }
            self.revisions.insert(entry.id.clone(), *revision);
        }
        update.cleared = before.into_keys().filter(|id| active.get(id).is_none()).collect();
        update.cleared.sort_unstable();
        update.reasons = std::mem::take(&mut self.end_reasons).into_iter().collect();
    }
}
