//! The changes of the board that the database lacks.

use std::collections::BTreeMap;

use resources_core::contract::{CheckRule, HostName, Report, SilenceMessage};

use super::Board;
use crate::protocol::{Acknowledged, AlertEntry};

/// Changes that are not in the database yet.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Unwritten {
    /// Alerts, as they are now.
    pub(crate) entries: BTreeMap<Box<str>, AlertEntry>,
    /// Acknowledgements of alerts that ended before.
    pub(crate) acknowledged: BTreeMap<Box<str>, (HostName, Acknowledged)>,
    pub(crate) silences: BTreeMap<Box<str>, SilenceMessage>,
    pub(crate) reports: Vec<Report>,
    /// The rules of checks, if they changed.
    pub(crate) check_rules: Option<Vec<CheckRule>>,
}

impl Unwritten {
    /// Whether it has an alert, an acknowledgement or a silence.
    pub(crate) fn has_events(&self) -> bool {
        !(self.entries.is_empty() && self.acknowledged.is_empty() && self.silences.is_empty())
    }
}

impl Board {
    /// How many alerts, silences and rules of hosts are not in the database yet.
    pub(crate) fn unwritten_count(&self) -> usize {
        let Unwritten { entries, acknowledged, silences, reports, .. } = &self.unwritten;
        let hosts: usize = reports.iter().map(|report| report.hosts.len()).sum();
        entries.len() + acknowledged.len() + silences.len() + hosts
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
