//! Registers the inspector's jobs. Each job inspects one kind of thing, such as containers or
//! drives.

pub(crate) mod container;
pub(crate) mod gpu;
pub(crate) mod journal;
pub(crate) mod smart;
pub(crate) mod zpool;

use crate::job::Job;

/// A new instance of each job, with the devices of `--smart-device`.
pub(crate) fn all(smart_devices: &[smart::SmartDevices], reads_logs: bool) -> Vec<Box<dyn Job>> {
    vec![
        Box::new(container::Containers::new(reads_logs)),
        Box::<gpu::Gpu>::default(),
        Box::new(journal::Journal::new(reads_logs)),
        Box::new(smart::Smart::new(smart_devices)),
        Box::<zpool::Zpool>::default(),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::host::Host;
    use crate::job::JobError;

    #[test]
    fn every_job_reports_nothing_on_a_host_without_its_things() {
        for mut job in all(&[], true) {
            let (_root, host) = Host::with_files(&[]);
            assert_eq!(job.detect(&host), None, "{}", job.kind());
            assert_eq!(job.inspect(&host), Err(JobError::Absent), "{}", job.kind());
        }
    }

    #[test]
    fn every_column_of_a_job_is_one_of_its_collector() {
        let collectors = resources_tracker::collector_descriptions();
        // The container collector derives its columns from the job's, so their names differ.
        for job in
            all(&[], true).iter().filter(|job| !matches!(job.kind(), "container" | "journal"))
        {
            let collector = collectors.iter().find(|it| it.kind == job.kind()).unwrap();
            for name in job.columns() {
                assert!(collector.columns.iter().any(|it| it.name == *name), "{name}");
            }
        }
    }
}
