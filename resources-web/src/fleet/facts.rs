//! Keeps the data that only some samples of a host carry: system facts, labels, thresholds and
//! processes.

use std::sync::Arc;

use resources_model::contract::{Analysis, Labels, Process, ResourceThresholds, System};

/// A host that sent no processes for this long shows none. Trackers send them every ten seconds.
const PROCESSES_MS: u64 = 60_000;

/// The newest system, labels, thresholds and processes of a host.
#[derive(Debug, Clone, Default)]
pub(super) struct Facts {
    pub(super) system: Option<Arc<System>>,
    pub(super) labels: Option<Arc<Labels>>,
    pub(super) thresholds: Option<Arc<[ResourceThresholds]>>,
    /// When the sample with the system facts was taken; 0 before there was one.
    at_ms: u64,
    pub(super) processes: Option<Arc<[Process]>>,
    /// When the sample with the processes was taken.
    processes_ms: u64,
}

impl Facts {
    /// Whether `analysis`, which is not the host's latest, has newer facts.
    pub(super) fn are_older_than(&self, analysis: &Analysis) -> bool {
        analysis.system.is_some() && analysis.timestamp_ms > self.at_ms
    }

    /// Stores the processes of `analysis`, which is the host's latest, if it has any.
    pub(super) fn update_processes(&mut self, analysis: &Analysis) {
        if !analysis.processes.is_empty() {
            self.processes = Some(analysis.processes.as_slice().into());
            self.processes_ms = analysis.timestamp_ms;
        } else if analysis.timestamp_ms.abs_diff(self.processes_ms) > PROCESSES_MS {
            self.processes = None;
        }
    }

    /// Stores the facts of `analysis`, if it has any. Returns whether the labels, the levels or
    /// the tracker's version changed.
    pub(super) fn update(&mut self, analysis: &Analysis) -> bool {
        // The facts are sent together, so in a sample with `system`, missing labels mean that there
        // are none.
        let Some(system) = &analysis.system else { return false };
        self.at_ms = analysis.timestamp_ms;
        let has_other_version = self.tracker_version() != system.tracker_version.as_deref();
        if self.system.as_deref() != Some(system) {
            self.system = Some(Arc::new(system.clone()));
        }
        let thresholds = Some(&*analysis.thresholds).filter(|thresholds| !thresholds.is_empty());
        let has_other_levels = self.thresholds.as_deref() != thresholds;
        if has_other_levels {
            self.thresholds = thresholds.map(Into::into);
        }
        let labels = Some(&analysis.labels).filter(|labels| !labels.is_empty());
        let has_changed = self.labels.as_deref() != labels;
        if has_changed {
            self.labels = labels.cloned().map(Arc::new);
        }
        has_changed || has_other_version || has_other_levels
    }

    pub(super) fn tracker_version(&self) -> Option<&str> {
        self.system.as_ref()?.tracker_version.as_deref()
    }
}
