//! Keeps unconfirmed samples in order, and decides which is published next and which is evicted
//! from memory.

use std::collections::{BTreeMap, BTreeSet};

use crate::spool::Location;

/// Whether a sample is new (live), or was buffered during an outage (backlog). Live samples never
/// wait for the backlog.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Priority {
    Live,
    Backlog,
}

/// An unconfirmed sample: in memory, on disk, or both.
#[derive(Debug)]
pub(super) struct Entry<T> {
    /// The sample, if it is in memory. It is boxed because in a long outage most are only on disk.
    pub(super) sample: Option<Box<T>>,
    pub(super) location: Option<Location>,
    /// The number of earlier dropped samples that this sample reports to the hub.
    pub(super) reported_drops: u64,
    /// The distance from this id to the id of the host's next sample; 0 while there is none.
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

/// The samples by id, which increases with each sample. A sample stays until it is confirmed or
/// dropped. At most `capacity` samples are in memory, and the spool limits the samples on disk.
#[derive(Debug)]
pub(super) struct Queue<T> {
    entries: BTreeMap<u64, Entry<T>>,
    /// The samples that are ready to be published. That excludes samples in flight, and deferred
    /// samples, which wait to share a message with a later one.
    waiting: BTreeSet<u64>,
    in_memory: BTreeSet<u64>,
    capacity: usize,
    next_id: u64,
    /// Samples from this id on are live, and older ones are backlog.
    live_from: u64,
}

impl<T> Queue<T> {
    /// Creates a queue that keeps up to `capacity` samples in memory, and at least one.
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

    /// If memory is full, returns the sample to evict: the oldest waiting sample, or else the
    /// oldest sample in flight, which the broker may already have.
    pub(super) fn overflow(&self) -> Option<u64> {
        if self.in_memory.len() < self.capacity {
            return None;
        }
        // This linear search is short. It skips only samples in flight, whose number is limited,
        // and deferred samples, which are the newest of their hosts and so come late in this order.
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

    /// Records that sample `next` follows sample `id` of the same host.
    pub(super) fn link(&mut self, id: u64, next: u64) {
        if let Some(entry) = self.entries.get_mut(&id) {
            entry.next_in = u32::try_from(next - id).unwrap_or_default();
        }
    }

    /// The same host's next sample after `id`, if it is waiting and has this priority.
    pub(super) fn next_of_host(&self, id: u64, priority: Priority) -> Option<u64> {
        let next = id + u64::from(self.get(id)?.next_in);
        let has_priority = (next >= self.live_from) == (priority == Priority::Live);
        (next > id && has_priority && self.waiting.contains(&next)).then_some(next)
    }

    /// Makes the newest sample and all later ones live, and all others backlog.
    pub(super) fn newest_is_live(&mut self) {
        self.live_from = self.entries.last_key_value().map_or(self.next_id, |(&id, _)| id);
    }

    /// Extends the live samples back to `id`.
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

    /// Marks sample `id` as in flight or deferred, so that it is no longer waiting.
    pub(super) fn start(&mut self, id: u64) {
        self.waiting.remove(&id);
    }

    /// Makes sample `id` wait again, at its original position.
    pub(super) fn requeue(&mut self, id: u64) {
        if self.entries.contains_key(&id) {
            self.waiting.insert(id);
        }
    }

    /// Records where sample `id` is on disk.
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

    /// Forgets a segment that was deleted from disk. Removes and returns the samples that were only
    /// in it.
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
