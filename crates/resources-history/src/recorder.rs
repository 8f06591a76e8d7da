//! Collects samples into a batch, and writes each batch in one transaction.
//!
//! Between batches the recorder also does the upkeep of the database, one small step at a time: it
//! packs samples into compressed blocks, migrates rows of older formats, deletes expired data (the
//! *sweep*), and evicts newer data when space runs out. The `writer` decides when each of these
//! happens.

mod host;
mod hosts;
mod left_out;
mod removal;
mod series;
mod write;

use std::borrow::Cow;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use resources_core::bus::Position;
use resources_model::contract::{AnalysedSample, Analysis, AnalysisMessage, Kind, List, Removal};
use resources_store::{Database, Location, OpenError, SteadyClock, begin_write};
use rusqlite::Connection;

use super::database::{FORMAT, read_clock, read_position, write_clock, write_position};
use super::eviction::{Cutoffs, EvictionReason, Evictor};
use super::host_moves::{current_name, removed_ms};
use super::legacy::Migration;
use super::packer::{COLLECT_MS, Packer};
use super::pending::PendingSamples;
use super::retention::{Sweep, delete_old_values};
use super::size::{Growth, return_pages, used_bytes};
use super::tier::Retention;
use crate::LeftOutReason;
use crate::defaults::{HOST_GONE_MS, MAX_HOSTS};
use hosts::Hosts;
pub use left_out::Counts;
pub(super) use left_out::LeftOutHosts;
use series::SampleBuffer;

/// How far a sample may be ahead of our clock. Beyond that, its host's clock is wrong.
const MAX_AHEAD_MS: u64 = 24 * 3_600 * 1_000;

/// A batch is full when it takes this much memory.
const MAX_BYTES: usize = 32 << 20;

/// The commit of a batch of this size is not delayed further. A larger batch would save little
/// work, and its longer write would hold up the stream.
const LARGE_BYTES: usize = 4 << 20;

/// The approximate memory of one cached series.
const SERIES_BYTES: usize = 150;

/// A batch is full at this many messages. This limits how many messages a server that was killed
/// must read from the stream a second time.
const MAX_MESSAGES: u64 = 100_000;

/// A tracker numbers its samples within each *run*, which lasts from its start until it exits. To
/// recognise duplicates, the recorder caches the numbers that it has seen as ranges. This is the
/// maximum number of ranges in memory, over all runs, at about 50 bytes each. At this number a
/// batch is full. After its commit the ranges are dropped, and read from the database on demand.
const MAX_RANGES: usize = 250_000;

/// How long packing may take at a time when an in-memory database is full.
const MAX_PACKING_TIME: Duration = Duration::from_secs(1);

/// The configured limits of history.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// How long each tier is kept.
    pub retention: Retention,
    /// The maximum number of hosts that send at the same time.
    pub max_hosts: usize,
    /// Above this size the oldest values are evicted, beginning with the finest tier.
    pub max_bytes: Option<u64>,
}

impl Default for Limits {
    fn default() -> Self {
        Self { retention: Retention::DEFAULT, max_hosts: MAX_HOSTS as usize, max_bytes: None }
    }
}

/// Writes history. Analyses are in the database once [`commit`](Self::commit) has returned. A
/// recorder that is dropped before that leaves no trace of the batch or of its stream position.
///
/// Its memory is bounded: hosts and their series have limits, a batch is limited in bytes, and the
/// number of cached sequence ranges is limited.
#[derive(Debug)]
pub struct Recorder {
    connection: Connection,
    /// Declared after the connection, which must be dropped first.
    database: Arc<Database>,
    limits: Limits,
    hosts: Hosts,
    /// The samples of the batch.
    pending: Arc<PendingSamples>,
    left_out: Arc<LeftOutHosts>,
    batch: Batch,
    /// How many samples of the current message are already in the batch, if that message failed
    /// halfway.
    samples_added: usize,
    /// The removal or rename of a host that follows the batch in the stream. It is written after
    /// the batch.
    removal: Option<removal::PendingRemoval>,
    position: Option<Position>,
    /// The time of the newest sample since startup, by its host's clock.
    newest_ms: Option<u64>,
    clock: SteadyClock,
    packer: Packer,
    migration: Migration,
    growth: Growth,
    sweep: Sweep,
    evictor: Evictor,
    counts: Counts,
    sample: SampleBuffer,
}

/// Statistics of the messages since the last commit.
#[derive(Debug, Default)]
struct Batch {
    messages: u64,
    bytes: usize,
    hosts: usize,
    /// Offset and body of the last message.
    last: Option<(u64, Bytes)>,
    /// Time of the newest sample, by its host's clock.
    newest_ms: Option<u64>,
}

impl Recorder {
    /// Opens the database, or creates it.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub fn open(location: &Location, limits: Limits) -> Result<Self, OpenError> {
        let (database, connection) = Database::open(location, FORMAT)?;
        let position =
            read_position(&connection, "position").map_err(|error| database.read_error(error))?;
        let pending =
            PendingSamples::after(&connection).map_err(|error| database.read_error(error))?;
        let clock = read_clock(&connection).map_err(|error| database.read_error(error))?;
        let evictor = Evictor::open(&connection).map_err(|error| database.read_error(error))?;
        Ok(Self {
            clock,
            evictor,
            connection,
            database: Arc::new(database),
            limits,
            hosts: Hosts::default(),
            pending: Arc::new(pending),
            left_out: Arc::default(),
            batch: Batch::default(),
            samples_added: 0,
            removal: None,
            position,
            newest_ms: None,
            packer: Packer::default(),
            migration: Migration::default(),
            growth: Growth::default(),
            sweep: Sweep::default(),
            counts: Counts::default(),
            sample: SampleBuffer::default(),
        })
    }

    pub(super) const fn database(&self) -> &Arc<Database> {
        &self.database
    }

    pub(super) const fn pending(&self) -> &Arc<PendingSamples> {
        &self.pending
    }

    pub(super) const fn left_out(&self) -> &Arc<LeftOutHosts> {
        &self.left_out
    }

    pub(super) const fn limits(&self) -> Limits {
        self.limits
    }

    /// How many hosts have samples in the batch.
    pub(super) const fn hosts_in_batch(&self) -> usize {
        self.batch.hosts
    }

    /// Whether history is lost when this process ends.
    pub(super) fn is_in_memory(&self) -> bool {
        self.database.is_in_memory()
    }

    /// The last message of the stream that is in the database.
    pub const fn position(&self) -> Option<Position> {
        self.position
    }

    /// Returns the counts of the samples and values that were not stored since the last call.
    pub fn take_counts(&mut self) -> Counts {
        std::mem::take(&mut self.counts)
    }

    /// Whether messages wait to be committed.
    pub const fn has_batch(&self) -> bool {
        self.batch.messages > 0 || self.removal.is_some()
    }

    /// Whether the batch has a host, series or unit that readers cannot find before its commit.
    pub(super) fn changes_catalog(&self) -> bool {
        self.hosts.in_batch().any(|host| host.id.is_none() || host.series.changes_catalog())
    }

    pub(super) const fn has_large_batch(&self) -> bool {
        self.batch.bytes >= LARGE_BYTES
    }

    /// Whether the batch must be committed before the next message is received.
    pub const fn is_full(&self) -> bool {
        self.has_batch()
            && (self.batch.messages >= MAX_MESSAGES
                || self.batch.bytes >= MAX_BYTES
                || self.hosts.range_count >= MAX_RANGES
                || self.removal.is_some())
    }

    /// The time of the newest sample or removal in the batch. A sample's time is by its host's
    /// clock, capped at ours.
    pub fn newest_ms(&self) -> Option<u64> {
        self.batch.newest_ms.max(self.removal.as_ref().map(|removal| removal.until_ms))
    }

    /// Adds one message to the batch, given its routing key, body and stream offset. An invalid
    /// message is silently skipped. It need not be reported here, because the web server's live
    /// view reads the same message and rejects it.
    ///
    /// # Errors
    /// When the database cannot be read. The call must then be repeated before a commit, and
    /// continues at the sample that failed.
    pub fn receive(
        &mut self,
        topic: &str,
        body: &Bytes,
        offset: Option<u64>,
        now_ms: u64,
    ) -> rusqlite::Result<()> {
        if Kind::of_key(topic) == Some(Kind::Removal)
            && let Ok(removal) = Removal::decode(topic, body)
        {
            let position = offset.map(|offset| Position::of(offset, body));
            self.removal = Some(removal::PendingRemoval::new(removal, now_ms, position));
            return Ok(());
        }
        let message = AnalysisMessage::decode(topic, body).ok();
        self.receive_decoded(message.as_ref(), body, offset, now_ms)
    }

    /// Like [`receive`](Self::receive), for a `message` that is already decoded from `body`.
    /// `message` is `None` when the body is invalid.
    pub(super) fn receive_decoded(
        &mut self,
        message: Option<&AnalysisMessage>,
        body: &Bytes,
        offset: Option<u64>,
        now_ms: u64,
    ) -> rusqlite::Result<()> {
        if let Some(message) = message {
            for sample in message.earlier.iter().skip(self.samples_added) {
                let AnalysedSample { analysis, lists, .. } = sample;
                // A message may carry earlier samples besides its newest one. History stores the
                // JSON of only two samples of a host: the latest, and the latest with labels and
                // system information. An earlier sample can only be the second of these, so
                // serialise it only if it has that information.
                let facts =
                    analysis.system.as_ref().and_then(|_| serde_json::to_vec(analysis).ok());
                self.add_analysis(analysis, lists, &facts.unwrap_or_default().into(), now_ms)?;
                self.samples_added += 1;
            }
            let AnalysedSample { analysis, lists, .. } = &message.newest;
            self.add_analysis(analysis, lists, &message.newest_body(body), now_ms)?;
            self.samples_added = 0;
        }
        self.batch.messages += 1;
        if let Some(offset) = offset {
            self.batch.last = Some((offset, body.clone()));
        }
        Ok(())
    }

    /// The time that decides which rows have expired; `None` before the first sample.
    ///
    /// Normally this is `now_ms`. But a system clock that is wrongly ahead would make all of
    /// history expire. So jumps of the clock are ignored, and the result is at most
    /// [`MAX_AHEAD_MS`] after the newest sample.
    fn retention_now_ms(&mut self, now_ms: u64) -> Option<u64> {
        Some(self.clock.advance(now_ms).min(self.newest_ms?.saturating_add(MAX_AHEAD_MS)))
    }

    /// Whether a sample's time is plausible: not far in the future, and within the retention of
    /// some tier.
    fn is_plausible(&mut self, timestamp_ms: u64, now_ms: u64) -> bool {
        if timestamp_ms > now_ms + MAX_AHEAD_MS {
            return false;
        }
        self.newest_ms = self.newest_ms.max(Some(timestamp_ms));
        let by_ms = self.retention_now_ms(now_ms).unwrap_or(now_ms);
        timestamp_ms / 1_000 >= self.limits.retention.oldest_of_all_s(by_ms)
    }

    /// The current name of the host that was called `host` at `sampled_ms`; `None` if it has been
    /// removed since.
    fn current_name_of<'a>(
        &self,
        host: &'a str,
        sampled_ms: u64,
    ) -> rusqlite::Result<Option<Cow<'a, str>>> {
        let removed_ms = match self.hosts.by_name.get(host) {
            Some(known) => known.removed_ms,
            None => removed_ms(&self.connection, host)?,
        };
        if Some(sampled_ms) > removed_ms {
            return Ok(Some(host.into()));
        }
        Ok(current_name(&self.connection, host, sampled_ms)?.map(Cow::Owned))
    }

    /// Adds one sample to the batch. After an error the sample is not in the batch.
    fn add_analysis(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        body: &Bytes,
        now_ms: u64,
    ) -> rusqlite::Result<()> {
        let (sent_as, timestamp_ms) = (analysis.host.as_str(), analysis.timestamp_ms);
        // Check the time before the sequence number is recorded. A sample that is left out here may
        // arrive again once the clocks are right, and must not count as a duplicate then.
        if !self.is_plausible(timestamp_ms, now_ms) {
            self.counts.impossible_times += 1;
            self.left_out.record(sent_as, LeftOutReason::ImpossibleTime, now_ms);
            return Ok(());
        }
        let Some(name) = self.current_name_of(sent_as, timestamp_ms)? else { return Ok(()) };
        let (name, connection) = (&*name, &self.connection);
        // For `--max-hosts`, decide which hosts are still sending by the samples' times, not by our
        // clock. A backlog of several days is read within minutes, so by our clock all hosts of
        // those days would seem to be sending at once.
        let present_ms = self.newest_ms.unwrap_or_default().min(now_ms);
        let gone_after_ms = HOST_GONE_MS.max(analysis.interval_ms.unwrap_or(0).saturating_mul(3));
        let sending = (name, timestamp_ms.min(now_ms).saturating_add(gone_after_ms));
        let capacity = (self.limits.max_hosts, present_ms);
        let Some((host, range_count)) = self.hosts.admit(connection, sending, capacity)? else {
            self.counts.skipped_hosts += 1;
            self.left_out.record(name, LeftOutReason::TooManyHosts, now_ms);
            return Ok(());
        };
        let sequence = analysis.run.as_deref().zip(analysis.sequence);
        if let Some(sequence) = sequence {
            let (is_counted, ranges_read) = host.has_counted(connection, sequence)?;
            *range_count += ranges_read;
            if is_counted {
                self.counts.duplicates += 1;
                return Ok(());
            }
        }

        let series_before = host.series.len();
        let skipped =
            host.series.add_sample(connection, (analysis, lists), &mut self.sample, now_ms)?;

        // Nothing fails from here on.
        if let Some(sequence) = sequence {
            let (closed, ranges_more) = host.count(sequence);
            *range_count = range_count.saturating_add_signed(ranges_more);
            self.counts.closed_gaps += closed;
        }
        self.batch.hosts += usize::from(!std::mem::replace(&mut host.in_batch, true));
        self.batch.newest_ms = self.batch.newest_ms.max(Some(timestamp_ms.min(now_ms)));
        self.batch.bytes += self.pending.add(name, timestamp_ms, &self.sample.values)
            + (host.series.len() - series_before) * SERIES_BYTES
            + host.busiest.add(analysis)
            + host.spans.add(analysis, lists);
        if let Some((first, count)) = skipped {
            host.record_skipped(&first, count, timestamp_ms);
            self.counts.skipped_series += u64::from(count);
        }
        host.custom_metrics.update(analysis);
        // Store the analysis as the host's latest only if it carries the current name. One that
        // carries a former name would be of no use for restoring the dashboard after a restart.
        if name == sent_as {
            host.update_latest(analysis, body);
        }
        if !lists.is_empty() {
            self.batch.bytes += body.len();
            host.update_lists(lists.to_vec(), timestamp_ms);
        }
        Ok(())
    }

    /// Writes the batch in one transaction with its stream position, and then the pending removal
    /// of a host, if there is one.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated, and writes nothing twice.
    pub fn commit(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        if self.batch.messages > 0 {
            self.commit_batch(now_ms)?;
        }
        let Some(removal) = &self.removal else { return Ok(()) };
        removal.write(&mut self.connection, &|error| self.database.record_damage(error))?;
        self.position = removal.position.or(self.position);
        let both = [Some(&removal.host), removal.successor.as_ref()];
        self.hosts.retain(|name, _| !both.iter().flatten().any(|host| host.as_str() == name));
        self.packer.rescan();
        self.removal = None;
        Ok(())
    }

    fn commit_batch(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        write::assign_ids(&self.connection, &mut self.hosts, now_ms)?;
        let last = self.batch.last.as_ref();
        let position = last.map(|(offset, body)| Position::of(*offset, body));
        let by_ms = self.retention_now_ms(now_ms).unwrap_or(now_ms);
        let transaction = begin_write(&mut self.connection)?;
        let batch = self.pending.read();
        write::samples(&transaction, &self.hosts, &batch)?;
        write::processes(&transaction, &self.hosts, &self.limits.retention, by_ms)?;
        write::runs(&transaction, &self.hosts, now_ms)?;
        write::descriptions(&transaction, &self.hosts, now_ms)?;
        write::spans(&transaction, &mut self.hosts, !self.database.is_in_memory())?;
        write_clock(&transaction, self.clock)?;
        // The latest analyses and lists are read only after a restart, which an in-memory database
        // does not survive.
        if !self.database.is_in_memory() {
            write::latest(&transaction, &self.hosts, now_ms)?;
            write::lists(&transaction, &self.hosts, now_ms)?;
        }
        if let Some(position) = position {
            write_position(&transaction, "position", position)?;
        }
        transaction.commit()?;

        for (host_id, _, hours) in write::in_order(&self.hosts, &batch) {
            for (hour_s, samples) in hours {
                self.packer.add_row(*hour_s, host_id, samples.len(), now_ms);
            }
        }
        drop(batch);
        self.pending.begin_next();
        self.position = position.or(self.position);
        self.batch = Batch::default();
        self.hosts.committed(MAX_RANGES);
        Ok(())
    }

    /// Packs one hour of one host into blocks if one is due, or else migrates some rows of an older
    /// format. Returns whether there was anything to do. A batch may be open meanwhile.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated.
    pub fn pack(&mut self, now_ms: u64) -> rusqlite::Result<bool> {
        let on_damage = &|error: &_| self.database.record_damage(error);
        if self.packer.step(&mut self.connection, (now_ms, COLLECT_MS), on_damage)? {
            return Ok(true);
        }
        if self.migration.step(&mut self.connection, on_damage)? {
            // Return the freed pages to the file system at once. SQLite searches all free pages for
            // each page that it returns, so this would become slow if they piled up.
            return_pages(&self.connection)?;
            return Ok(true);
        }
        self.growth.record(&self.connection, now_ms)?;
        Ok(false)
    }

    /// Deletes a few expired rows. Does nothing while a batch is open, or before the first sample.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated.
    pub fn sweep(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        let by_ms = self.retention_now_ms(now_ms).filter(|_| !self.has_batch());
        let Some(by_ms) = by_ms else { return Ok(()) };
        let (retention, on_damage) =
            (&self.limits.retention, &|error: &_| self.database.record_damage(error));
        let deleted = self.sweep.step(&mut self.connection, retention, by_ms, on_damage);
        let deleted = deleted.inspect_err(|error| self.sweep.skip_damage(error, by_ms))?;
        if !deleted.is_empty() {
            self.hosts.forget(&deleted);
        }
        Ok(())
    }

    /// Whether the sweep has nothing to delete for now.
    pub fn is_swept(&mut self, now_ms: u64) -> bool {
        self.retention_now_ms(now_ms).is_none_or(|by_ms| self.sweep.is_paused(by_ms))
    }

    /// Deletes all expired values, also while a batch is open. For an in-memory database, this
    /// first packs as many samples as it can. If there are none to pack, it shortens the retention
    /// by a fifth.
    ///
    /// # Errors
    /// When there is not even enough space to delete values.
    pub(crate) fn free_space(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        if self.is_in_memory() {
            let (begun, mut has_packed) = (Instant::now(), false);
            while begun.elapsed() < MAX_PACKING_TIME
                && self.packer.step(&mut self.connection, (u64::MAX, 0), &|_| {}).unwrap_or(false)
            {
                has_packed = true;
            }
            if !has_packed {
                self.limits.retention = self.limits.retention.shortened();
            }
        }
        let Some(by_ms) = self.retention_now_ms(now_ms) else { return Ok(()) };
        let on_damage = &|error: &_| self.database.record_damage(error);
        delete_old_values(&mut self.connection, &self.limits.retention, by_ms, on_damage)
    }

    /// Frees a little space, also while a batch is open, and returns whether it could. Evicting
    /// values that have not expired is the last resort, because packing and migrating free most of
    /// the space of their rows and lose nothing.
    pub(crate) fn shrink(&mut self, reason: EvictionReason, now_ms: u64) -> rusqlite::Result<bool> {
        let by_ms = self.retention_now_ms(now_ms).unwrap_or_else(|| self.clock.cap(now_ms));
        let (connection, on_damage) =
            (&mut self.connection, &|error: &_| self.database.record_damage(error));
        if reason != EvictionReason::SizeLimit {
            // Checkpoint the write-ahead log. It is then overwritten from its beginning, and need
            // not grow.
            connection.query_row("PRAGMA wal_checkpoint(PASSIVE)", [], |_| Ok(())).ok();
        }
        if reason == EvictionReason::DiskLow && return_pages(connection)? {
            return Ok(true);
        }
        let has_packed = match self.packer.step(connection, (now_ms, 0), on_damage) {
            // If packing fails while the disk is low or full, go on to evict, as that cannot wait
            // for a repair. For the size limit, return the error instead.
            Err(_) if reason != EvictionReason::SizeLimit => false,
            packed => packed?,
        };
        let has_freed = has_packed
            || self.migration.step(connection, on_damage)?
            || self.evictor.step(connection, reason, by_ms, on_damage)?;
        if reason == EvictionReason::SizeLimit {
            return_pages(connection)?;
        }
        Ok(has_freed)
    }

    /// Whether history exceeds `--history-max-size`.
    pub(crate) fn is_too_large(&self) -> bool {
        let is_above = |limit| used_bytes(&self.connection).is_ok_and(|used| used > limit);
        self.limits.max_bytes.is_some_and(is_above)
    }

    /// Whether an eviction is half done, so that some series of a tier have lost their oldest
    /// blocks and others have not.
    pub(crate) const fn is_evicting(&self) -> bool {
        self.evictor.is_evicting()
    }

    pub(crate) const fn cutoffs(&self) -> Cutoffs {
        self.evictor.cutoffs
    }

    /// The progress of the migration from an older format; `None` when none is running.
    pub(crate) const fn migrated_percentage(&self) -> Option<u8> {
        self.migration.percentage
    }

    /// Moves the retention clock to `now_ms`, for tests.
    #[cfg(test)]
    pub(super) const fn run_until(&mut self, now_ms: u64) {
        self.clock = SteadyClock::at(now_ms);
    }

    /// The connection that writes, for tests that limit the database's size.
    #[cfg(test)]
    pub(super) const fn connection(&self) -> &Connection {
        &self.connection
    }
}
