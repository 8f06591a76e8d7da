//! Stores the outbox's unconfirmed samples in memory and in the spool on disk, and counts dropped
//! samples.
//!
//! The module `outbox` explains the terms: a live sample is a new one, the backlog is left from an
//! outage, and a deferred sample waits to share a message with a later one.

use std::collections::BTreeMap;
use std::io;
use std::time::Duration;

use resources_core::bus::Message;
use resources_model::contract::{Earlier, HostName};
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::OutboxCounts;
use super::hosts::Hosts;
use super::queue::{Entry, Priority, Queue};
use super::recent::Recent;
use crate::sample::{Sample, can_join, renamed, without_drops};
use crate::spool::{Recovered, Spool};

/// While the broker is connected, a sample is written to disk after waiting this long for its
/// confirm. So a tracker whose confirms are prompt writes nothing.
const SPOOL_AFTER: Duration = Duration::from_secs(2);

/// A sample above this size is removed from memory as soon as it is on disk. The capacity counts
/// samples, not bytes, so an hour of samples with a thousand checks each would otherwise exceed the
/// service's memory limit.
const LARGE_BYTES: usize = 32 * 1024;

/// How long to wait before retrying after a failed read from disk.
const READ_RETRY_PERIOD: Duration = Duration::from_secs(5);

/// Keeps each sample until it is confirmed, or is dropped because the buffer is full.
#[derive(Debug)]
pub(super) struct Buffer {
    pub(super) queue: Queue<Sample>,
    pub(super) recent: Recent,
    hosts: Hosts,
    pub(super) spool: Option<Spool>,
    /// The host name under which samples from disk are published; `None` keeps their stored name.
    pub(super) host: Option<HostName>,
    /// The samples that are not on disk yet, by id, with the time they were added. Empty without a
    /// spool.
    pending_writes: BTreeMap<u64, Instant>,
    /// The running task that syncs written samples to disk.
    syncing: Option<JoinHandle<io::Result<()>>>,
    /// Whether the last read from disk failed.
    read_failed: bool,
    /// Nothing is read from disk before this moment.
    read_again_at: Option<Instant>,
    confirmed: u64,
    dropped: u64,
    /// The number of dropped samples that no later sample reports yet.
    pub(super) unreported_drops: u64,
    /// The number of samples dropped since the last confirm.
    dropped_lately: u64,
}

impl Buffer {
    pub(super) fn new(capacity: usize, recent: Recent, spool: Option<(Spool, Recovered)>) -> Self {
        let (spool, recovered) = spool.unzip();
        let mut buffer = Self {
            queue: Queue::new(capacity),
            recent,
            hosts: Hosts::default(),
            spool,
            host: None,
            pending_writes: BTreeMap::new(),
            syncing: None,
            read_failed: false,
            read_again_at: None,
            confirmed: 0,
            dropped: 0,
            unreported_drops: 0,
            dropped_lately: 0,
        };
        let Recovered { samples, dropped } = recovered.unwrap_or_default();
        for stored in samples {
            let id = buffer.queue.push(Entry::new(None, Some(stored.location), stored.dropped));
            // Link each sample to the previous one, so that they can share a message. This assumes
            // that all are from one host, which `can_join` verifies before they are joined.
            id.checked_sub(1).into_iter().for_each(|before| buffer.queue.link(before, id));
        }
        for stored in dropped {
            buffer.count_dropped(stored.dropped);
        }
        buffer
    }

    pub(super) fn counts(&self) -> OutboxCounts {
        let held = self.queue.len() as u64;
        OutboxCounts { confirmed: self.confirmed, buffered: held, dropped: self.dropped }
    }

    /// Adds a sample. If memory is full, the oldest sample is moved to disk or dropped.
    pub(super) fn push(&mut self, sample: Sample, now: Instant) {
        let reported_drops = sample.dropped;
        self.unreported_drops = self.unreported_drops.saturating_sub(reported_drops);
        self.evict_if_full(now);
        // Deferred samples may take only half of the capacity, as samples in flight need the rest.
        let waits = sample.can_wait && self.hosts.deferred() < self.queue.capacity() / 2;
        let id = self.queue.next_id();
        let (before, group) = self.hosts.add(&sample.message.topic, id, now);
        self.queue.push(Entry::new(Some(Box::new(sample)), None, reported_drops));
        // Every sample begins as deferred. If it must not wait, it is released below, together with
        // the deferred samples of its host.
        self.queue.start(id);
        if let Some(before) = before {
            self.queue.link(before, id);
        }
        if !waits {
            self.release(group);
        }
        if self.spool.is_some() {
            self.pending_writes.insert(id, now);
        } else {
            self.recent.shrink_to(self.queue.capacity().saturating_sub(self.queue.len()));
        }
    }

    fn release(&mut self, group: u64) {
        self.hosts.release(group).into_iter().for_each(|id| self.queue.requeue(id));
    }

    /// Releases deferred samples for publishing, oldest first, for as long as `is_due` returns true
    /// for the time at which they were added.
    pub(super) fn release_while(&mut self, is_due: impl Fn(Instant) -> bool) {
        while let Some((group, _)) = self.hosts.oldest().filter(|(_, since)| is_due(*since)) {
            self.release(group);
        }
    }

    /// When the oldest deferred sample was added.
    pub(super) fn deferred_since(&self) -> Option<Instant> {
        self.hosts.oldest().map(|(_, since)| since)
    }

    pub(super) const fn deferred(&self) -> usize {
        self.hosts.deferred()
    }

    /// Makes the newest sample and all later ones live, and all others backlog. Deferred samples
    /// stay live too. As backlog they would arrive after a newer sample, and the alert rules would
    /// then ignore them.
    pub(super) fn newest_is_live(&mut self) {
        self.queue.newest_is_live();
        if let Some((first, _)) = self.hosts.oldest() {
            self.queue.make_live_from(first);
        }
        self.release_while(|_| true);
    }

    fn evict_if_full(&mut self, now: Instant) {
        let Some(id) = self.queue.overflow() else { return };
        let on_disk = self.queue.get(id).is_some_and(|entry| entry.location.is_some());
        // Writing the sample may drop an older segment of the spool, but never the sample itself.
        if on_disk || self.write(id, now) {
            self.queue.leave_memory(id);
        } else {
            self.drop_sample(id);
        }
    }

    /// The next sample to publish; `None` when none waits, or when it is on a disk that could not
    /// be read a moment ago.
    pub(super) fn next(&self, priority: Priority, now: Instant) -> Option<u64> {
        let disk_is_readable = self.read_again_at.is_none_or(|at| at <= now);
        let in_memory = |id| self.queue.get(id).is_some_and(|entry| entry.sample.is_some());
        self.queue.next(priority).filter(|id| disk_is_readable || in_memory(*id))
    }

    /// Marks the samples of the next message as in flight, and returns their ids and the
    /// samples. Live samples are joined only if they were deferred, and backlog samples up to
    /// `together` at a time.
    pub(super) fn start_next(
        &mut self,
        priority: Priority,
        together: usize,
        now: Instant,
    ) -> Option<(Vec<u64>, Vec<Message>)> {
        let (mut id, first) = loop {
            let id = self.next(priority, now)?;
            self.queue.start(id);
            if let Some(message) = self.read(id, now) {
                break (id, message);
            }
        };
        let (mut bytes, mut ids, mut samples) = (first.body.len(), vec![id], vec![first]);
        while (if priority == Priority::Live { self.has_waited(id) } else { ids.len() < together })
            && let Some(next) = self.queue.next_of_host(id, priority)
            && let Some(message) = self.read(next, now)
            && can_join(&samples[0], &message)
            && Earlier::fits(ids.len() + 1, bytes + message.body.len())
        {
            self.queue.start(next);
            (id, bytes) = (next, bytes + message.body.len());
            ids.push(id);
            samples.push(message);
        }
        Some((ids, samples))
    }

    fn has_waited(&self, id: u64) -> bool {
        self.queue.get(id).and_then(|entry| entry.sample.as_ref()).is_some_and(|it| it.can_wait)
    }

    /// Returns the message of sample `id`, or `None` if it cannot be read from disk. The sample is
    /// then queued again, or dropped if the disk has lost it.
    fn read(&mut self, id: u64, now: Instant) -> Option<Message> {
        let entry = self.queue.get(id)?;
        if let Some(sample) = &entry.sample {
            return Some(sample.message.clone());
        }
        let error = match self.spool.as_mut()?.read(entry.location?) {
            Ok(sample) => {
                self.read_failed = false;
                let message = sample.message;
                return Some(match &self.host {
                    Some(host) => renamed(message, host),
                    None => message,
                });
            }
            Err(error) => error,
        };
        let lost = is_lost(&error);
        if !std::mem::replace(&mut self.read_failed, true) {
            let consequence = if lost { "they are dropped" } else { "retrying" };
            tracing::warn!(%error, "cannot read samples from disk: {error}; {consequence}");
        }
        if lost {
            self.drop_sample(id);
        } else {
            self.queue.requeue(id);
            self.read_again_at = Some(now + READ_RETRY_PERIOD);
        }
        None
    }

    /// Moves the `sample` with this `id`, which the broker has confirmed, to the recent ones.
    pub(super) fn confirm(&mut self, id: u64, sample: Message, now: Instant) {
        if let Some(entry) = self.remove(id) {
            let sample = if entry.reported_drops > 0 { without_drops(sample) } else { sample };
            self.recent.push(sample, now);
            self.confirmed += 1;
            self.log_dropped();
        }
    }

    fn remove(&mut self, id: u64) -> Option<Entry<Sample>> {
        let entry = self.queue.remove(id)?;
        self.pending_writes.remove(&id);
        if let (Some(spool), Some(location)) = (&mut self.spool, entry.location) {
            spool.release(location);
        }
        Some(entry)
    }

    fn drop_sample(&mut self, id: u64) {
        if let Some(entry) = self.remove(id) {
            self.count_dropped(entry.reported_drops);
        }
    }

    /// Counts a dropped sample. It can no longer tell the hub about the `reported_drops` before it,
    /// so a later sample must report them.
    fn count_dropped(&mut self, reported_drops: u64) {
        if self.dropped_lately == 0 {
            let capacity = self.queue.capacity();
            let on_disk = self.spool.as_ref().map(Spool::limit_bytes);
            tracing::warn!(
                capacity,
                on_disk,
                "buffer full; dropping the oldest samples until the broker accepts them"
            );
        }
        self.recent.shrink_to(0);
        self.dropped += 1;
        self.dropped_lately += 1;
        self.unreported_drops += 1 + reported_drops;
    }

    /// Logs how many samples were dropped since the last confirm, if any.
    pub(super) fn log_dropped(&mut self) {
        let dropped = std::mem::take(&mut self.dropped_lately);
        if dropped > 0 {
            tracing::info!(dropped, "{dropped} samples were dropped while the buffer was full");
        }
    }

    /// Writes samples to disk that have waited too long for their confirm, or all samples while the
    /// broker is disconnected. Starts a sync if one is due.
    pub(super) fn write_due(&mut self, now: Instant, link_is_up: bool) {
        self.write_while(now, |since| !link_is_up || since + SPOOL_AFTER <= now);
        if let (None, Some(spool)) = (&self.syncing, &mut self.spool)
            && spool.sync_at(now).is_some_and(|at| at <= now)
        {
            let sync = spool.begin_sync(now);
            self.syncing = Some(tokio::task::spawn_blocking(|| sync.run()));
        }
    }

    /// Writes samples to disk, oldest first, for as long as `is_due` returns true for the time at
    /// which they were added. Stops if the disk fails.
    fn write_while(&mut self, now: Instant, is_due: impl Fn(Instant) -> bool) {
        while let Some((&id, &since)) = self.pending_writes.first_key_value()
            && is_due(since)
        {
            if !self.write(id, now) {
                if self.spool.as_ref().is_some_and(|spool| spool.is_paused(now)) {
                    return;
                }
                // The sample is too large for the spool, so a retry would not help.
                self.pending_writes.remove(&id);
            }
        }
    }

    /// Writes sample `id` to disk; `false` when the disk does not accept it.
    fn write(&mut self, id: u64, now: Instant) -> bool {
        let sample = self.queue.get(id).and_then(|entry| entry.sample.as_deref());
        let (Some(spool), Some(sample)) = (&mut self.spool, sample) else { return false };
        let is_large = sample.message.body.len() > LARGE_BYTES;
        let location = spool.append(sample, now);
        for segment in spool.take_dropped_segments() {
            for entry in self.queue.remove_segment(segment) {
                self.count_dropped(entry.reported_drops);
            }
        }
        let Some(location) = location else { return false };
        self.queue.set_location(id, location);
        self.pending_writes.remove(&id);
        if is_large {
            self.queue.leave_memory(id);
        }
        true
    }

    /// When the next write, sync or read from disk is due.
    pub(super) fn wake_at(&self, now: Instant) -> Option<Instant> {
        let spool = self.spool.as_ref()?;
        let write_at = self.pending_writes.first_key_value().map(|(_, &since)| {
            let due = since + SPOOL_AFTER;
            spool.retry_at().map_or(due, |retry_at| retry_at.max(due))
        });
        let sync_at = if self.syncing.is_none() { spool.sync_at(now) } else { None };
        let read_at = self.read_again_at.filter(|at| *at > now);
        write_at.into_iter().chain(sync_at).chain(read_at).min()
    }

    /// Resolves when the running sync has ended, and never if none is running.
    pub(super) async fn synced(&mut self) {
        let Some(syncing) = &mut self.syncing else { return std::future::pending().await };
        let outcome = syncing.await.unwrap_or_else(|panic| Err(io::Error::other(panic)));
        self.syncing = None;
        if let Some(spool) = &mut self.spool {
            spool.end_sync(outcome, Instant::now());
        }
    }

    /// Writes and syncs every sample before the tracker ends; returns how many are on disk for the
    /// next start.
    pub(super) fn write_all(&mut self) -> usize {
        let now = Instant::now();
        if let Some(spool) = &mut self.spool {
            spool.retry_now(now);
        }
        self.write_while(now, |_| true);
        let Some(spool) = &mut self.spool else { return 0 };
        let outcome = spool.begin_sync(now).run();
        spool.end_sync(outcome, now);
        self.queue.on_disk()
    }

    #[cfg(test)]
    pub(super) fn pending_writes(&self) -> usize {
        self.pending_writes.len()
    }
}

/// Whether `error` means that the data is gone. Other errors may be temporary.
fn is_lost(error: &io::Error) -> bool {
    use io::ErrorKind::{InvalidData, NotFound, UnexpectedEof};
    matches!(error.kind(), NotFound | UnexpectedEof | InvalidData)
}
