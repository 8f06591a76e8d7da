//! Defines the [`Job`] trait. A job inspects one kind of thing, such as drives, and yields an item
//! for each. This module turns the items into a *list*: a table with one row per item, which must
//! fit into a file for the tracker.

use std::time::Duration;

use resources_model::contract::{Column, Item, List, LogLines};

use crate::host::Host;

/// How often each file is written or touched. The tracker considers it stale after three such
/// periods.
pub(crate) const HEARTBEAT: Duration = Duration::from_secs(10);

/// The maximum number of items in one file. The tracker selects the ones that fit into a sample.
const MAX_ITEMS: usize = 1024;

/// The maximum number of items with log lines in one list. The worst and most recent are kept.
pub(crate) const MAX_WITH_LOGS: usize = 16;

/// The size limit that the tracker applies to a file.
const MAX_BYTES: usize = 1 << 20;

/// Inspects all things of one kind. The tracker has a collector of the same kind, which reads the
/// results and sends them to the hub.
pub(crate) trait Job: Send {
    /// The name of the job's collector, and of its file.
    fn kind(&self) -> &'static str;

    /// The names of each item's values, which match the collector's columns.
    fn columns(&self) -> &'static [&'static str];

    /// The maximum time between the end of one inspection and the start of the next.
    fn period(&self) -> Duration;

    /// Summarises what there is to inspect, such as `2 disks`. Runs no program and wakes no device.
    fn detect(&self, host: &Host) -> Option<String>;

    /// Reads the current items. It may block, but every wait needs a timeout.
    fn inspect(&mut self, host: &Host) -> Result<Vec<Item>, JobError>;

    /// How many things the last inspection left out because of a limit.
    fn omitted(&self) -> usize {
        0
    }

    /// Blocks until the next inspection is due. A job that is driven by events returns earlier.
    fn wait(&mut self) {
        std::thread::sleep(self.period());
    }
}

/// Why a job has no items.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum JobError {
    /// The host has no such things.
    Absent,
    /// An error, worded as `cause; remedy`.
    Failed(String),
}

/// The list of `job`, without items.
pub(crate) fn outline(job: &dyn Job) -> List {
    let mut list = List::new(job.kind(), HEARTBEAT.as_millis() as u64);
    list.columns = job.columns().iter().map(|name| Column::new(name, "")).collect();
    list
}

/// Runs one inspection. Returns `None` if the host has nothing for this job.
pub(crate) fn inspect_once(job: &mut dyn Job, host: &Host) -> Option<List> {
    let mut list = outline(job);
    match job.inspect(host) {
        Ok(items) => (list.items, list.omitted) = (items, job.omitted() as u32),
        Err(JobError::Absent) => return None,
        Err(JobError::Failed(reason)) => list = list.with_error(&reason),
    }
    list.keep_items(MAX_ITEMS);
    let mut logged: Vec<_> = list.items.iter_mut().filter(|it| !it.log_lines.is_empty()).collect();
    logged.sort_by_key(|item| (item.state, item.since_ms.unwrap_or(u64::MAX)));
    logged.into_iter().rev().skip(MAX_WITH_LOGS).for_each(|it| it.log_lines = LogLines::default());
    while serde_json::to_vec(&list).is_ok_and(|bytes| bytes.len() > MAX_BYTES) {
        list.keep_items(list.items.len() / 2);
    }
    Some(list)
}
