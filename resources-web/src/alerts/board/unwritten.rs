//! The changes of the board that the database lacks.

use resources_history::alerts::Unwritten;

use super::Board;
use crate::protocol::AlertEntry;

impl Board {
    /// How many alerts, silences and rules of hosts are not in the database yet.
    pub(crate) fn unwritten_count(&self) -> usize {
        let Unwritten { entries, acknowledged, silences, reports, episodes, deliveries, .. } =
            &self.unwritten;
        let hosts: usize = reports.iter().map(|report| report.hosts.len()).sum();
        entries.len()
            + acknowledged.len()
            + silences.len()
            + episodes.len()
            + deliveries.len()
            + self.unwritten.jobs.len()
            + hosts
    }

    /// Ended alerts that are not in the database yet.
    pub(crate) fn unwritten_cleared(&self) -> impl Iterator<Item = &AlertEntry> {
        self.unwritten.entries.values().filter(|entry| entry.cleared_ms.is_some())
    }

    pub(crate) const fn unwritten(&self) -> &Unwritten {
        &self.unwritten
    }

    /// All changes are in the database.
    pub(crate) fn written(&mut self) {
        self.unwritten = Unwritten::default();
    }
}
