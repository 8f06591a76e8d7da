//! Defines the changes to write in one transaction, and the state to restore at startup. Both pass
//! between the database and the web server's `Board`, which holds the active alerts in memory.

use std::collections::{BTreeMap, BTreeSet};

use resources_core::bus::Position;
use resources_model::contract::{
    AlertDelivery, CheckRule, HostName, HostSettings, Report, SilenceMessage,
};
use resources_model::jobs::{JobStatus, JobsMessage};

use super::{Acknowledged, AlertEntry};

/// Changes that are not in the database yet.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PendingWrites {
    /// The current state of each alert that changed, by id.
    pub entries: BTreeMap<Box<str>, AlertEntry>,
    /// Active alerts of which only the text or the value changed, by id. They need not survive a
    /// power cut. If `entries` has the same alert, that state is newer.
    pub revised: BTreeMap<Box<str>, AlertEntry>,
    /// Recurring alerts, as they were at the end of each episode.
    pub episodes: Vec<AlertEntry>,
    pub deliveries: Vec<AlertDelivery>,
    /// Acknowledgements of alerts that had already ended, by the alert's id.
    pub acknowledged: BTreeMap<Box<str>, (HostName, Acknowledged)>,
    pub silences: BTreeMap<Box<str>, SilenceMessage>,
    /// The ids of the silences that have ended for good.
    pub ended_silences: Vec<Box<str>>,
    /// Each report of the observer about its rules, with the settings of the hosts that the report
    /// covers.
    pub reports: Vec<(Report, HostSettings)>,
    pub jobs: Vec<JobsMessage>,
    /// The rules of checks after each change, with its time.
    pub check_rules: Vec<(u64, Vec<CheckRule>)>,
    /// With `check_rules`: the checks that run now, whose spans may not be in this database.
    pub listed_checks: Vec<Box<str>>,
    /// The observer's time zone after each change, with its time.
    pub time_zones: Vec<(u64, Box<str>)>,
}

impl PendingWrites {
    /// About how many rows the changes will write.
    pub fn row_count(&self) -> usize {
        let hosts: usize = self.reports.iter().map(|(report, _)| report.hosts.len()).sum();
        self.entries.len()
            + self.revised.len()
            + self.acknowledged.len()
            + self.silences.len()
            + self.ended_silences.len()
            + self.episodes.len()
            + self.deliveries.len()
            + self.jobs.len()
            + self.check_rules.len()
            + self.time_zones.len()
            + hosts
    }

    /// Whether the changes include an alert, an acknowledgement, a silence or a job.
    #[must_use]
    pub fn has_events(&self) -> bool {
        !(self.entries.is_empty()
            && self.acknowledged.is_empty()
            && self.silences.is_empty()
            && self.ended_silences.is_empty()
            && self.jobs.is_empty())
    }
}

/// The stored state with which a server continues.
#[derive(Debug, Default)]
pub struct RestoredAlerts {
    pub active: Vec<AlertEntry>,
    /// The ids of the last cleared alerts, oldest first.
    pub ended: Vec<Box<str>>,
    pub silences: Vec<SilenceMessage>,
    /// The ids of the silences that have ended for good.
    pub ended_silences: BTreeSet<Box<str>>,
    pub check_rules: Option<Vec<CheckRule>>,
    pub jobs: Vec<JobStatus>,
    /// The settings of each host that has any.
    pub host_settings: Vec<(HostName, HostSettings)>,
    pub thresholds: Vec<(HostName, super::rules::SharedThresholds)>,
    /// The last message of the broker's stream of alerts that is stored.
    pub position: Option<Position>,
}
