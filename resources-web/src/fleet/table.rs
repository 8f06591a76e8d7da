//! Stores the entry of each host under its name and under an index.
//!
//! Messages to browsers name a host by its index, which is much shorter. An index is reused only
//! after browsers were told that its host is gone.

use std::collections::BTreeMap;
use std::ops::Bound;

use resources_model::contract::HostName;

use super::entry::Entry;
use crate::protocol::Changes;

/// The entries of all hosts, and which of them have unsent changes.
#[derive(Debug, Default)]
pub(super) struct HostTable {
    /// The index of every host. The map is ordered, because every list of hosts is sorted by name.
    indices: BTreeMap<HostName, u32>,
    /// Every host at its index.
    entries: Vec<Option<Box<Entry>>>,
    /// The hosts with unsent changes, in the order of their first change.
    changed: Vec<u32>,
    /// The indices of removed hosts, which browsers still associate with those hosts.
    gone: Vec<u32>,
    /// The indices that may be given to other hosts.
    free: Vec<u32>,
}

impl HostTable {
    /// Adds a new host, and returns its index; `None` when every index is taken.
    pub(super) fn insert(&mut self, entry: Entry) -> Option<u32> {
        let index = self.free.pop().or_else(|| u32::try_from(self.entries.len()).ok())?;
        if index as usize == self.entries.len() {
            self.entries.push(None);
        }
        self.indices.insert(entry.latest().name().clone(), index);
        self.entries[index as usize] = Some(Box::new(entry));
        Some(index)
    }

    pub(super) fn remove(&mut self, hosts: &[HostName]) {
        for host in hosts {
            let Some(index) = self.indices.remove(host) else { continue };
            let entry = self.entries.get_mut(index as usize).and_then(Option::take);
            let was_sent = entry.is_some_and(|entry| entry.was_sent());
            if was_sent { &mut self.gone } else { &mut self.free }.push(index);
        }
        self.changed.retain(|index| self.entries[*index as usize].is_some());
    }

    pub(super) fn len(&self) -> usize {
        self.indices.len()
    }

    pub(super) fn at(&self, index: u32) -> Option<&Entry> {
        self.entries.get(index as usize)?.as_deref()
    }

    pub(super) fn at_mut(&mut self, index: u32) -> Option<&mut Entry> {
        self.entries.get_mut(index as usize)?.as_deref_mut()
    }

    pub(super) fn get(&self, host: &str) -> Option<&Entry> {
        self.at(*self.indices.get(host)?)
    }

    /// The index and the entry of `host`.
    pub(super) fn find_mut(&mut self, host: &str) -> Option<(u32, &mut Entry)> {
        let index = *self.indices.get(host)?;
        Some((index, self.at_mut(index)?))
    }

    /// Every host with its index, sorted by name.
    pub(super) fn by_name(&self) -> impl Iterator<Item = (u32, &Entry)> {
        self.indices.values().filter_map(|index| Some((*index, self.at(*index)?)))
    }

    /// The hosts whose names follow `name`, sorted by name.
    pub(super) fn after(&self, name: Option<&HostName>) -> impl Iterator<Item = &Entry> {
        let from = name.map_or(Bound::Unbounded, Bound::Excluded);
        let indices = self.indices.range::<HostName, _>((from, Bound::Unbounded));
        indices.filter_map(|(_, index)| self.at(*index))
    }

    /// Includes the host at `index` in the next changes.
    pub(super) fn mark_changed(&mut self, index: u32) {
        if self.at_mut(index).is_some_and(Entry::mark_changed) {
            self.changed.push(index);
        }
    }

    pub(super) const fn has_changes(&self) -> bool {
        !self.changed.is_empty() || !self.gone.is_empty()
    }

    /// Adds the changed and the removed hosts to `changes`, and marks them as sent.
    pub(super) fn take_changes(&mut self, changes: &mut Changes) {
        for index in std::mem::take(&mut self.changed) {
            if let Some(entry) = self.at_mut(index) {
                entry.take_changes(index, changes);
            }
        }
        self.free.extend(&self.gone);
        changes.gone = std::mem::take(&mut self.gone);
    }
}
