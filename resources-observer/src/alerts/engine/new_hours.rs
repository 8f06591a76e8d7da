//! The queue of metrics that have entered a new hour. It decides which of them each write handles.
//!
//! All hosts enter a new hour at once, and an alert must wait for a write in progress. So each
//! write handles only a few metrics, and a write with an urgent alert handles none. The hours of a
//! backlog are the exception: they are over already, and end faster than writes are made.

use resources_model::contract::HostName;
use resources_model::usual::HOUR_MS;

use super::host::NewHour;
use crate::defaults::MAX_HOSTS;

/// The maximum number of records that wait to be stored. Further records are dropped.
const MAX_WAITING: usize = 10 * MAX_HOSTS;

/// How many records one write handles for each [`HOSTS_PER_BATCH`] hosts.
pub(super) const BATCH: usize = 32;
pub(super) const HOSTS_PER_BATCH: usize = 1_024;

/// The changes that the stored hourly values still lack.
#[derive(Debug, Default)]
pub(in crate::alerts) struct NewHours {
    /// A record for each metric that still needs its usual range, oldest first.
    pub(super) waiting: Vec<NewHour>,
    /// The records of the current write. If it fails, they stay for the next attempt.
    due: Vec<NewHour>,
    /// The former and the new name of each host that was renamed since the last write.
    renames: Vec<(HostName, HostName)>,
    /// The maximum length of `waiting` and `renames`. Only a write empties them, so this is 0 for an
    /// engine whose state is not stored.
    limit: usize,
}

impl NewHours {
    /// From now on, keeps records and renames until they are stored.
    pub(in crate::alerts) const fn keep(&mut self) {
        self.limit = MAX_WAITING;
    }

    /// Whether no metric waits for its usual range.
    pub(in crate::alerts) const fn is_empty(&self) -> bool {
        self.waiting.is_empty() && self.due.is_empty()
    }

    /// The records that [`select_due`](Self::select_due) has chosen. They already have the new name
    /// of a renamed host.
    pub(in crate::alerts) fn due(&self) -> &[NewHour] {
        &self.due
    }

    pub(in crate::alerts) fn renames(&self) -> &[(HostName, HostName)] {
        &self.renames
    }

    /// Removes the records beyond the limit.
    pub(super) fn take_excess(&mut self) -> impl Iterator<Item = NewHour> {
        self.waiting.drain(self.waiting.len().min(self.limit)..)
    }

    pub(super) fn remove_host(&mut self, name: &HostName) {
        for records in [&mut self.waiting, &mut self.due] {
            records.retain(|record| record.host != *name);
        }
    }

    pub(super) fn rename_host(&mut self, former: &HostName, new: &HostName) {
        for record in self.waiting.iter_mut().chain(&mut self.due).filter(|it| it.host == *former) {
            record.host = new.clone();
        }
        self.renames.push((former.clone(), new.clone()));
        self.renames.truncate(self.limit);
    }

    /// Chooses the records for a write at `now_ms`, unless a failed write has left some.
    pub(super) fn select_due(&mut self, now_ms: u64, host_count: usize, is_urgent: bool) {
        if !self.due.is_empty() {
            return;
        }
        let batches = if is_urgent { 0 } else { host_count.div_ceil(HOSTS_PER_BATCH).max(1) };
        let mut room = 0..batches * BATCH;
        let is_due = |record: &mut NewHour| {
            now_ms.abs_diff(record.hour * HOUR_MS) >= HOUR_MS || room.next().is_some()
        };
        self.due = self.waiting.extract_if(.., is_due).collect();
    }

    /// Records that the write has succeeded.
    pub(super) fn stored(&mut self) {
        self.due = Vec::new();
        self.renames.clear();
        if self.waiting.is_empty() {
            self.waiting.shrink_to_fit();
        }
    }
}
