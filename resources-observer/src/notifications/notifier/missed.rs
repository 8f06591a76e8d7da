//! Remembers the workloads whose last alert reached no receiver, because it was silenced, refused or
//! had no route. A *workload* is the CPU or memory usage of a host.
//!
//! The engine marks the alert of a workload that returns as before as *unannounced*, as it assumes
//! that people know of the problem. For these workloads they do not, so that mark is removed.

use std::collections::VecDeque;

use resources_model::alert_subject::is_workload;
use resources_model::contract::{AlertMessage, EndReason, HostName, Removal};
use serde::{Deserialize, Serialize};

use crate::notifications::triage::Episodes;

/// The most workloads that are remembered. Beyond that the oldest is forgotten.
const MAX_WORKLOADS: usize = 1_000;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Missed {
    /// The host and resource of each, oldest first.
    #[serde(rename = "missed", default, skip_serializing_if = "VecDeque::is_empty")]
    workloads: VecDeque<(HostName, Box<str>)>,
    #[serde(skip)]
    pub(super) has_changes: bool,
}

impl Missed {
    /// Announces `alert` if people have missed its workload. If it is an end, records whether they
    /// have missed this alert. It must not have changed `episodes` yet.
    pub(super) fn observe(&mut self, alert: &mut AlertMessage, episodes: &Episodes) {
        let resource = alert.resource.as_deref().filter(|it| is_workload(alert.kind, it));
        let Some(workload) = resource.map(|it| (alert.host.clone(), it.into())) else { return };
        let position = self.workloads.iter().position(|it| *it == workload);
        if let Some(progress) = alert.progress.as_mut().filter(|_| position.is_some()) {
            progress.unannounced = false;
        }
        let Some((reason, episode)) = alert.end_reason().zip(episodes.get(&alert.id)) else {
            return;
        };
        match (position, episode.is_missed() && reason != EndReason::HostRemoved) {
            (None, true) => {
                if self.workloads.len() >= MAX_WORKLOADS {
                    self.workloads.pop_front();
                }
                self.workloads.push_back(workload);
            }
            (Some(position), false) => drop(self.workloads.remove(position)),
            _ => return,
        }
        self.has_changes = true;
    }

    /// Follows the removal or the rename of a host.
    pub(super) fn apply_removal(&mut self, removal: &Removal) {
        self.workloads.retain_mut(|(host, _)| {
            if *host != removal.host {
                return true;
            }
            self.has_changes = true;
            removal.successor.as_ref().map(|successor| host.clone_from(successor)).is_some()
        });
    }
}
