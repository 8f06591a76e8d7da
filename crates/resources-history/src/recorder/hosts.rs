//! The hosts in memory, and the room for them. Only hosts that send take room, so those that are gone
//! never keep a new one out.

use std::collections::HashMap;

use rusqlite::Connection;

use super::host::Host;
use super::removal::removed_ms;
use crate::database::host_id;
use crate::retention::Deleted;

#[derive(Debug, Default)]
pub(super) struct Hosts {
    pub(super) by_name: HashMap<Box<str>, Host>,
    /// Ranges in memory of all runs, and the runs themselves.
    pub(super) range_count: usize,
    /// Those that are gone, but have samples in the batch.
    leaving: usize,
    /// No further host is gone before this time, so there is no need to look.
    next_gone_ms: u64,
}

impl Hosts {
    /// The host of this name, which then counts as sending until `gone_ms`, and the count of all
    /// ranges. `None` when `most` others send at `present_ms`.
    pub(super) fn admit(
        &mut self,
        connection: &Connection,
        (name, gone_ms): (&str, u64),
        (most, present_ms): (usize, u64),
    ) -> rusqlite::Result<Option<(&mut Host, &mut usize)>> {
        if !self.by_name.contains_key(name) {
            if !self.has_room(most, present_ms) {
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

    fn has_room(&mut self, most: usize, present_ms: u64) -> bool {
        if self.by_name.len() - self.leaving >= most && present_ms >= self.next_gone_ms {
            let is_gone = |host: &Host| host.gone_ms <= present_ms;
            self.retain(|_, host| host.in_batch || !is_gone(host));
            self.leaving = self.by_name.values().filter(|host| is_gone(host)).count();
            let sending = self.by_name.values().filter(|host| !is_gone(host));
            self.next_gone_ms = sending.map(|host| host.gone_ms).min().unwrap_or(u64::MAX);
        }
        self.by_name.len() - self.leaving < most
    }

    /// Those with something in the batch.
    pub(super) fn in_batch(&self) -> impl Iterator<Item = &Host> {
        self.by_name.values().filter(|host| host.in_batch)
    }

    /// Notes that the batch is in the database. With `most_ranges` in memory, all runs leave it.
    pub(super) fn committed(&mut self, most_ranges: usize) {
        self.by_name.values_mut().for_each(Host::committed);
        (self.leaving, self.next_gone_ms) = (0, 0);
        if self.range_count >= most_ranges {
            self.by_name.values_mut().for_each(Host::forget_runs);
            self.range_count = 0;
        }
    }

    /// Drops what was deleted from the database. Not to be called while a batch waits.
    pub(super) fn forget(&mut self, deleted: &Deleted) {
        self.retain(|_, host| {
            host.forget(deleted);
            !host.id.is_some_and(|id| deleted.hosts.contains(&id))
        });
    }

    /// Drops hosts from memory; they are read again when they send something.
    pub(super) fn retain(&mut self, mut stays: impl FnMut(&str, &mut Host) -> bool) {
        self.by_name.retain(|name, host| stays(name, host));
        self.range_count = self.by_name.values().map(Host::range_count).sum();
        self.leaving = 0;
    }
}
