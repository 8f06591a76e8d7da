//! Holds what the observer reports besides alerts: paused hosts, the rules of checks, and jobs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use resources_model::checks::Quorums;
use resources_model::contract::{CheckRule, HostName};
use resources_model::jobs::{JobStatus, JobUpdate};

/// The maximum number of paused hosts that dashboards learn of. Any further paused hosts are shown
/// as if they were not paused.
const MAX_PAUSED: usize = 10_000;

/// The status of each job, by name.
pub(crate) type Jobs = BTreeMap<Box<str>, Arc<JobStatus>>;

/// The observer's last reports. Each setter returns whether dashboards need an update.
#[derive(Debug, Default)]
pub(super) struct Reported {
    /// The hosts about which the observer raises no alert.
    paused: BTreeSet<HostName>,
    has_unsent_paused: bool,
    /// `None` until an observer has reported them.
    check_rules: Option<Vec<CheckRule>>,
    /// How many locations must agree on each check, derived from `check_rules`.
    pub(super) quorums: Arc<Quorums>,
    pub(super) jobs: Arc<Jobs>,
    /// `None` until this process has read a heartbeat with a zone.
    pub(super) time_zone: Option<Box<str>>,
}

impl Reported {
    /// Takes the state from the database.
    pub(super) fn restore(&mut self, rules: Option<&[CheckRule]>, jobs: Vec<JobStatus>) {
        if let Some(rules) = rules {
            self.set_check_rules(rules);
        }
        self.jobs = Arc::new(jobs.into_iter().map(|job| (job.name.clone(), job.into())).collect());
    }

    pub(super) fn set_paused(&mut self, host: &HostName, is_paused: bool) -> bool {
        self.has_unsent_paused |= match is_paused {
            true => self.paused.len() < MAX_PAUSED && self.paused.insert(host.clone()),
            false => self.paused.remove(host),
        };
        self.has_unsent_paused
    }

    pub(super) fn set_check_rules(&mut self, rules: &[CheckRule]) -> bool {
        let has_changed = Some(rules) != self.check_rules.as_deref();
        if has_changed {
            self.quorums = Arc::new(Quorums::new(rules));
            self.check_rules = Some(rules.to_vec());
        }
        has_changed
    }

    pub(super) fn update_jobs(&mut self, update: &JobUpdate) -> bool {
        match update {
            JobUpdate::Names(names) if self.jobs.keys().all(|name| names.contains(name)) => {
                return false;
            }
            JobUpdate::Names(names) => {
                Arc::make_mut(&mut self.jobs).retain(|name, _| names.contains(name));
            }
            JobUpdate::Maintenance(_) => return false,
            JobUpdate::Job { status, .. } => {
                Arc::make_mut(&mut self.jobs).insert(status.name.clone(), status.clone().into());
            }
        }
        true
    }

    /// All paused hosts; `None` if there are none.
    pub(super) fn paused(&self) -> Option<Vec<HostName>> {
        (!self.paused.is_empty()).then(|| self.paused.iter().cloned().collect())
    }

    /// All paused hosts, if they changed since the last call.
    pub(super) fn take_paused_update(&mut self) -> Option<Vec<HostName>> {
        std::mem::take(&mut self.has_unsent_paused).then(|| self.paused().unwrap_or_default())
    }
}
