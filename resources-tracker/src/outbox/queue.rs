//! Unconfirmed samples in order: which is published next, and which leaves a full memory.

use std::collections::{BTreeMap, BTreeSet};

use crate::spool::Location;

/// Live samples never wait for the backlog.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Priority {
    Live,
    Backlog,
}

/// An unconfirmed sample: in memory, on disk, or both.
#[derive(Debug)]
pub(super) struct Entry<T> {
    /// Boxed, as most samples of a long outage are on disk only.
    pub(super) sample: Option<Box<T>>,
    pub(super) location: Option<Location>,
    /// The number of dropped samples it reports.
    pub(super) reported_drops: u64,
    /// The id of the next sample of its host, less its own; 0 while there is none.
    pub(super) next_in: u32,
}

impl<T> Entry<T> {
    pub(super) const fn new(
        sample: Option<Box<T>>,
        location: Option<Location>,
        reported_drops: u64,
    ) -> Self {
        Self { sample, location, reported_drops, next_in: 0 }
    }
}

/// Samples by age. Each has an id, and ids only grow. A sample stays until it is confirmed or
/// dropped. Memory has room for `capacity` of them; the spool limits those on disk.
#[derive(Debug)]
pub(super) struct Queue<T> {
    entries: BTreeMap<u64, Entry<T>>,
    /// Samples that are neither in flight nor deferred.
    waiting: BTreeSet<u64>,
    in_memory: BTreeSet<u64>,
    capacity: usize,
    next_id: u64,
    /// Samples from this one on are live, older ones are backlog.
    live_from: u64,
}

impl<T> Queue<T> {
    /// A queue with room for `capacity` samples in memory, at least one.
    pub(super) fn new(capacity: usize) -> Self {
        Self {
            entries: BTreeMap::new(),
            waiting: BTreeSet::new(),
            in_memory: BTreeSet::new(),
            capacity: capacity.max(1),
            next_id: 0,
            live_from: 0,
        }
    }

    pub(super) const fn capacity(&self) -> usize {
        self.capacity
    }

    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    /// How many samples are on disk.
    pub(super) fn on_disk(&self) -> usize {
        self.entries.values().filter(|entry| entry.location.is_some()).count()
    }

    pub(super) fn get(&self, id: u64) -> Option<&Entry<T>> {
        self.entries.get(&id)
    }

    /// The sample that must leave memory before another fits: the oldest that waits. If none
    /// waits, the oldest in flight, which the broker may have already.
    pub(super) fn overflow(&self) -> Option<u64> {
        if self.in_memory.len() < self.capacity {
            return None;
        }
        // Skips only samples in flight, and deferred ones, which are the newest of their hosts.
        let waiting = self.in_memory.iter().find(|id| self.waiting.contains(*id));
        waiting.or_else(|| self.in_memory.first()).copied()
    }

    /// The id of the sample that is added next.
    pub(super) const fn next_id(&self) -> u64 {
        self.next_id
    }

    /// Adds the newest sample and returns its id.
    pub(super) fn push(&mut self, entry: Entry<T>) -> u64 {
        let id = self.next_id;
        self.next_id += 1;
        if entry.sample.is_some() {
            self.in_memory.insert(id);
        }
        self.entries.insert(id, entry);
        self.waiting.insert(id);
        id
    }

    /// Notes that `next` is the sample of the same host after sample `id`.
    pub(super) fn link(&mut self, id: u64, next: u64) {
        if let Some(entry) = self.entries.get_mut(&id) {
            entry.next_in = u32::try_from(next - id).unwrap_or_default();
        }
    }

    /// The sample of the same host after sample `id`, if it waits and has this priority.
    pub(super) fn next_of_host(&self, id: u64, priority: Priority) -> Option<u64> {
        let next = id + u64::from(self.get(id)?.next_in);
        let has_priority = (next >= self.live_from) == (priority == Priority::Live);
        (next > id && has_priority && self.waiting.contains(&next)).then_some(next)
    }

    /// Makes the newest sample and all later ones live, and all others backlog.
    pub(super) fn newest_is_live(&mut self) {
        self.live_from = self.entries.last_key_value().map_or(self.next_id, |(&id, _)| id);
    }

    /// Makes this sample and all later ones live, too.
    pub(super) fn make_live_from(&mut self, id: u64) {
        self.live_from = self.live_from.min(id);
    }

    /// The oldest waiting sample of this priority.
    pub(super) fn next(&self, priority: Priority) -> Option<u64> {
        match priority {
            Priority::Live => self.waiting.range(self.live_from..).next(),
            Priority::Backlog => self.waiting.range(..self.live_from).next(),
        }
        .copied()
    }

    /// Sample `id` is in flight, or deferred.
    pub(super) fn start(&mut self, id: u64) {
        self.waiting.remove(&id);
    }

    /// Sample `id` was not published: it waits again, in its old order.
    pub(super) fn requeue(&mut self, id: u64) {
        if self.entries.contains_key(&id) {
            self.waiting.insert(id);
        }
    }

    /// Sample `id` is on disk now.
    pub(super) fn set_location(&mut self, id: u64, location: Location) {
        if let Some(entry) = self.entries.get_mut(&id) {
            entry.location = Some(location);
        }
    }

    /// Frees the memory of sample `id`, if it is on disk.
    pub(super) fn leave_memory(&mut self, id: u64) {
        if let Some(entry) = self.entries.get_mut(&id).filter(|entry| entry.location.is_some()) {
            entry.sample = None;
            self.in_memory.remove(&id);
        }
    }

    pub(super) fn remove(&mut self, id: u64) -> Option<Entry<T>> {
        self.waiting.remove(&id);
        self.in_memory.remove(&id);
        self.entries.remove(&id)
    }

    /// Segment `segment` was deleted from the disk. Removes and returns the samples that were
    /// only there.
    pub(super) fn remove_segment(&mut self, segment: u64) -> Vec<Entry<T>> {
        let mut lost = Vec::new();
        for (&id, entry) in &mut self.entries {
            if entry.location.is_some_and(|location| location.segment == segment) {
                entry.location = None;
                if entry.sample.is_none() {
                    lost.push(id);
                }
            }
        }
        lost.into_iter().filter_map(|id| self.remove(id)).collect()
    }
}

#[cfg(test)]
mod tests;
