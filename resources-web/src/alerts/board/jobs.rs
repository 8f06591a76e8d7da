//! The jobs, as the observer last reported them.

use std::collections::BTreeMap;
use std::sync::Arc;

use resources_model::jobs::{JobNews, JobStatus, JobsMessage};

use super::Board;

/// By their names.
pub(crate) type Jobs = BTreeMap<Box<str>, Arc<JobStatus>>;

impl Board {
    /// Takes the jobs that the database has.
    pub(crate) fn restore_jobs(&mut self, jobs: Vec<JobStatus>) {
        self.jobs = Arc::new(jobs.into_iter().map(|job| (job.name.clone(), job.into())).collect());
    }

    pub(super) fn report_jobs(&mut self, message: JobsMessage) {
        match &message.jobs {
            JobNews::Names(names) if self.jobs.keys().all(|name| names.contains(name)) => return,
            JobNews::Names(names) => {
                Arc::make_mut(&mut self.jobs).retain(|name, _| names.contains(name));
            }
            JobNews::Job { status, .. } => {
                Arc::make_mut(&mut self.jobs).insert(status.name.clone(), status.clone().into());
            }
        }
        self.unwritten.jobs.push(message);
        self.has_update = true;
    }

    /// Another allocation whenever a job has changed while this one was held.
    pub(crate) fn jobs(&self) -> Arc<Jobs> {
        Arc::clone(&self.jobs)
    }

    /// Whether the database has the ping that the job `name` got at `at_ms`.
    pub(crate) fn has_stored_ping(&self, name: &str, at_ms: u64) -> bool {
        let is_known = self.jobs.get(name).is_some_and(|job| job.pinged_ms >= Some(at_ms));
        is_known && self.unwritten.jobs.is_empty()
    }
}
