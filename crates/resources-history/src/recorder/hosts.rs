//! Caches the hosts that are sending, and enforces `--max-hosts`.
//!
//! Only hosts that are sending count towards that limit. A host that has sent nothing for a while
//! is *gone*, and never keeps a new host out.

use std::collections::HashMap;

use rusqlite::Connection;

use super::host::Host;
use crate::database::host_id;
use crate::host_moves::removed_ms;
use crate::retention::Deleted;

#[derive(Debug, Default)]
pub(super) struct Hosts {
    pub(super) by_name: HashMap<Box<str>, Host>,
    /// The size of the cache that recognises duplicate samples: the number of ranges of sequence
    /// numbers in memory, plus one for each run of a tracker.
    pub(super) range_count: usize,
    /// How many hosts are gone, but stay cached because they have samples in the batch.
    leaving: usize,
    /// No further host is gone before this time, so searching for one is pointless until then.
    next_gone_ms: u64,
}

impl Hosts {
    /// Finds or adds the host called `name`, which then counts as sending until `gone_ms`. Returns
    /// the host together with `range_count`, so that the caller can update both. Returns `None` for
    /// a new host if `limit` other hosts are sending at `present_ms`. Both times go by the samples'
    /// timestamps, and `present_ms` is that of the newest sample from any host.
    pub(super) fn admit(
        &mut self,
        connection: &Connection,
        (name, gone_ms): (&str, u64),
        (limit, present_ms): (usize, u64),
    ) -> rusqlite::Result<Option<(&mut Host, &mut usize)>> {
        if !self.by_name.contains_key(name) {
            if !self.has_capacity(limit, present_ms) {
                return Ok(None);
            }
            let (id, removed_ms) = (host_id(connection, name)?, removed_ms(connection, name)?);
            self.by_name.insert(name.into(), Host { id, removed_ms, ..Host::default() });
            self.next_gone_ms = self.next_gone_ms.min(gone_ms);
        }
        let Some(host) = self.by_name.get_mut(name) else { return Ok(None) };
        host.gone_ms = host.gone_ms.max(gone_ms);
        Ok(Some((host, &mut self.range_count)))
    }

    fn has_capacity(&mut self, limit: usize, present_ms: u64) -> bool {
        if self.by_name.len() - self.leaving >= limit && present_ms >= self.next_gone_ms {
            let is_gone = |host: &Host| host.gone_ms <= present_ms;
            self.retain(|_, host| host.in_batch || !is_gone(host));
            self.leaving = self.by_name.values().filter(|host| is_gone(host)).count();
            let sending = self.by_name.values().filter(|host| !is_gone(host));
            self.next_gone_ms = sending.map(|host| host.gone_ms).min().unwrap_or(u64::MAX);
        }
        self.by_name.len() - self.leaving < limit
    }

    /// The hosts with samples in the batch.
    pub(super) fn in_batch(&self) -> impl Iterator<Item = &Host> {
        self.by_name.values().filter(|host| host.in_batch)
    }

    /// Resets the state of the batch, which is now in the database. If `max_ranges` or more
    /// sequence ranges are in memory, it also drops all cached runs.
    pub(super) fn committed(&mut self, max_ranges: usize) {
        self.by_name.values_mut().for_each(Host::committed);
        (self.leaving, self.next_gone_ms) = (0, 0);
        if self.range_count >= max_ranges {
            self.by_name.values_mut().for_each(Host::forget_runs);
            self.range_count = 0;
        }
    }

    /// Drops the cached hosts, runs and series whose rows were deleted from the database. Must not
    /// be called while a batch is open.
    pub(super) fn forget(&mut self, deleted: &Deleted) {
        self.retain(|_, host| {
            host.forget(deleted);
            !host.id.is_some_and(|id| deleted.hosts.contains(&id))
        });
    }

    /// Drops the hosts for which `stays` is false. They are loaded again when they send something.
    pub(super) fn retain(&mut self, mut stays: impl FnMut(&str, &mut Host) -> bool) {
        self.by_name.retain(|name, host| stays(name, host));
        self.range_count = self.by_name.values().map(Host::range_count).sum();
        self.leaving = 0;
    }
}
