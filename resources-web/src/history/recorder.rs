//! Rolls up analyses, and writes each batch in one transaction.

mod host;
mod removal;
mod series;
mod write;

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use resources_core::bus::Position;
use resources_core::contract::{AnalysedSample, Analysis, AnalysisMessage, Kind, List, Removal};
use resources_store::{Database, Location, OpenError, SteadyClock, begin_write};
use rusqlite::Connection;

use super::database::{FORMAT, read_clock, read_position, write_clock, write_position};
use super::retention::{Sweep, delete_old_rows};
use super::room::{Need, Room};
use super::series::each_value;
use super::tier::Retention;
use crate::protocol::SkipReason;
use host::Host;
pub(crate) use removal::current_name;
use removal::removed_ms;
use series::SeriesNames;

/// A sample may be this far ahead of our clock, in milliseconds. Beyond that its clock is wrong.
const MAX_AHEAD_MS: u64 = 24 * 3_600 * 1_000;

/// Buckets after which a batch is full. Lists count by their size.
const MAX_BUCKETS: usize = 250_000;

/// About what a bucket takes in memory.
const BUCKET_BYTES: usize = 100;

/// Messages after which a batch is full: a server that is killed reads at most so many again.
const MAX_MESSAGES: u64 = 100_000;

/// Ranges of sequences in memory, of all runs together, at about 50 bytes each. With more a batch
/// is full, and after its write they are read from the database again.
const MAX_RANGES: usize = 250_000;

/// Bounds of history.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// How long rows are kept.
    pub retention: Retention,
    /// Most hosts in it.
    pub max_hosts: usize,
}

/// Writes history. Analyses are in the database once [`commit`](Self::commit) returned. A recorder
/// that is dropped before that leaves no trace of the batch, nor of its position in the stream.
///
/// Memory is bounded: by the hosts and their limited series, a batch by its buckets,
/// runs by their ranges.
#[derive(Debug)]
pub struct Recorder {
    connection: Connection,
    /// After the connection, which is closed first.
    database: Arc<Database>,
    limits: Limits,
    hosts: HashMap<Box<str>, Host>,
    series_names: SeriesNames,
    /// Hosts in the database, and those that will be with the next batch.
    host_count: usize,
    /// Ranges in memory of all runs, and the runs themselves.
    range_count: usize,
    batch: Batch,
    /// Samples that the batch has of a message that failed half-way.
    samples_added: usize,
    /// A removal that came after the batch.
    removal: Option<removal::Unwritten>,
    position: Option<Position>,
    /// Time of the newest sample since the start, by its host's clock.
    newest_ms: Option<u64>,
    clock: SteadyClock,
    sweep: Sweep,
    room: Room,
    counts: Counts,
    /// Reused for the names of series.
    name: String,
}

/// The messages since the last commit. Their samples are with the hosts.
#[derive(Debug, Default)]
struct Batch {
    messages: u64,
    buckets: usize,
    /// Offset and body of the last message.
    last: Option<(u64, Bytes)>,
    /// Time of the newest sample, by its host's clock.
    newest_ms: Option<u64>,
}

/// Samples and values that were not rolled up.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub struct Counts {
    /// Samples that arrived before.
    pub duplicates: u64,
    /// Samples more than a day ahead of our clock, or older than every tier keeps.
    pub impossible_times: u64,
    /// Analyses skipped because there are too many hosts.
    pub skipped_hosts: u64,
    /// Missing samples of runs with too many gaps. They will be skipped if they still arrive.
    pub closed_gaps: u64,
    /// Values skipped because their host has too many series.
    pub skipped_series: u64,
    /// Values skipped because they are beyond what history can store.
    pub too_large_values: u64,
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
        let host_count = count_hosts(&connection).map_err(|error| database.read_error(error))?;
        let clock = read_clock(&connection).map_err(|error| database.read_error(error))?;
        let room = Room::open(&connection).map_err(|error| database.read_error(error))?;
        Ok(Self {
            clock,
            room,
            connection,
            database: Arc::new(database),
            limits,
            hosts: HashMap::new(),
            series_names: SeriesNames::default(),
            host_count,
            range_count: 0,
            batch: Batch::default(),
            samples_added: 0,
            removal: None,
            position,
            newest_ms: None,
            sweep: Sweep::default(),
            counts: Counts::default(),
            name: String::new(),
        })
    }

    pub(super) const fn database(&self) -> &Arc<Database> {
        &self.database
    }

    /// Whether history ends with this process.
    pub(super) fn is_in_memory(&self) -> bool {
        self.database.is_in_memory()
    }

    /// The last message of the stream that is in the database.
    #[must_use]
    pub const fn position(&self) -> Option<Position> {
        self.position
    }

    /// What was not rolled up since the last call.
    pub fn take_counts(&mut self) -> Counts {
        std::mem::take(&mut self.counts)
    }

    /// Whether messages wait to be committed.
    #[must_use]
    pub const fn has_batch(&self) -> bool {
        self.batch.messages > 0 || self.removal.is_some()
    }

    /// Whether the batch has to be committed before the next message.
    #[must_use]
    pub const fn is_full(&self) -> bool {
        self.has_batch()
            && (self.batch.messages >= MAX_MESSAGES
                || self.batch.buckets >= MAX_BUCKETS
                || self.range_count >= MAX_RANGES
                || self.removal.is_some())
    }

    /// Time of the newest sample in the batch, by its host's clock and at most ours, or of the
    /// removal of a host, in milliseconds.
    #[must_use]
    pub fn newest_ms(&self) -> Option<u64> {
        self.batch.newest_ms.max(self.removal.as_ref().map(|removal| removal.until_ms))
    }

    /// Adds one message to the batch: its routing key, body and offset in the stream. An invalid
    /// one is skipped: the live feed rejects it.
    ///
    /// # Errors
    /// When the database cannot be read. The call must then be repeated before a commit; it goes on at
    /// the sample that failed.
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
            self.removal = Some(removal::Unwritten::new(removal, now_ms, position));
            return Ok(());
        }
        let message = AnalysisMessage::decode(topic, body).ok();
        self.receive_decoded(message.as_ref(), body, offset, now_ms)
    }

    /// The same for the `message` that was decoded from `body`; `None` when it is invalid.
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
                // Without a body it is not stored whole. Only its facts outlive the newest sample.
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

    /// The time that decides which rows are old: that of our clock, unless it has jumped or is far
    /// ahead of every sample. Then it may be wrong, and all of history would be deleted. `None`
    /// before the first sample.
    fn retention_now_ms(&mut self, now_ms: u64) -> Option<u64> {
        Some(self.clock.follow(now_ms).min(self.newest_ms?.saturating_add(MAX_AHEAD_MS)))
    }

    /// Whether a sample of this time can be kept.
    fn is_possible(&mut self, timestamp_ms: u64, now_ms: u64) -> bool {
        if timestamp_ms > now_ms + MAX_AHEAD_MS {
            return false;
        }
        self.newest_ms = self.newest_ms.max(Some(timestamp_ms));
        let by_ms = self.retention_now_ms(now_ms).unwrap_or(now_ms);
        timestamp_ms / 1_000 >= self.limits.retention.oldest_of_all_s(by_ms)
    }

    /// The name that a host has now which was called `host` at `sampled_ms`; `None` when it was
    /// removed since.
    fn name_now<'a>(
        &self,
        host: &'a str,
        sampled_ms: u64,
    ) -> rusqlite::Result<Option<Cow<'a, str>>> {
        let removed_ms = match self.hosts.get(host) {
            Some(known) => known.removed_ms,
            None => removed_ms(&self.connection, host)?,
        };
        if Some(sampled_ms) > removed_ms {
            return Ok(Some(host.into()));
        }
        Ok(current_name(&self.connection, host, sampled_ms)?.map(Cow::Owned))
    }

    fn add_analysis(
        &mut self,
        analysis: &Analysis,
        lists: &[List],
        body: &Bytes,
        now_ms: u64,
    ) -> rusqlite::Result<()> {
        // Before its sequence counts as seen: it may arrive again once the clocks are right.
        if !self.is_possible(analysis.timestamp_ms, now_ms) {
            self.counts.impossible_times += 1;
            return Ok(());
        }
        let sent_as = analysis.host.as_str();
        let Some(name) = self.name_now(sent_as, analysis.timestamp_ms)? else { return Ok(()) };
        let name = &*name;
        if !self.hosts.contains_key(name) {
            let removed_ms = removed_ms(&self.connection, name)?;
            let known = Host::load(&self.connection, name, &mut self.series_names, now_ms)?;
            if known.is_none() {
                if self.host_count >= self.limits.max_hosts {
                    self.counts.skipped_hosts += 1;
                    return Ok(());
                }
                self.host_count += 1;
            }
            let known = known.unwrap_or_default();
            self.hosts.insert(name.into(), Host { removed_ms, ..known });
        }
        let Some(host) = self.hosts.get_mut(name) else { return Ok(()) };
        if let (Some(run), Some(sequence)) = (&analysis.run, analysis.sequence) {
            let (closed, ranges_more) = host.count_sequence(&self.connection, run, sequence)?;
            self.range_count = self.range_count.saturating_add_signed(ranges_more);
            let Some(closed) = closed else {
                self.counts.duplicates += 1;
                return Ok(());
            };
            self.counts.closed_gaps += closed;
        }
        self.batch.newest_ms = self.batch.newest_ms.max(Some(analysis.timestamp_ms.min(now_ms)));
        host.in_batch = true;
        host.series.begin_sample(analysis.timestamp_ms);
        self.batch.buckets += host.busiest.note(analysis).div_ceil(BUCKET_BYTES);
        host.figures.update(analysis);
        // One with a former name in it is of no use after a restart.
        if name == sent_as {
            host.note_latest(analysis, body);
        }
        each_value(analysis, lists, &mut self.name, |value| {
            match host.series.add(value, &mut self.series_names, now_ms) {
                Ok(began_bucket) => self.batch.buckets += usize::from(began_bucket),
                Err(reason) => {
                    host.note_skipped(reason, value.name, analysis.timestamp_ms);
                    match reason {
                        SkipReason::NoRoom => self.counts.skipped_series += 1,
                        SkipReason::TooLarge => self.counts.too_large_values += 1,
                    }
                }
            }
        });
        if !lists.is_empty() {
            self.batch.buckets += body.len().div_ceil(BUCKET_BYTES);
            host.note_lists(lists.to_vec(), analysis.timestamp_ms);
        }
        Ok(())
    }

    /// Writes the batch, in one transaction with its position in the stream, and then the removal of
    /// a host, if there is one.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated: what is written is not written
    /// again.
    pub fn commit(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        if self.batch.messages > 0 {
            self.commit_batch(now_ms)?;
        }
        let Some(removal) = &self.removal else { return Ok(()) };
        removal.write(&mut self.connection)?;
        self.host_count = count_hosts(&self.connection)?;
        self.position = removal.position.or(self.position);
        // Both are read again when they send something.
        for host in [&removal.host].into_iter().chain(&removal.successor) {
            self.hosts.remove(host.as_str());
        }
        self.range_count = self.hosts.values().map(Host::range_count).sum();
        self.removal = None;
        Ok(())
    }

    fn commit_batch(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        write::give_ids(&self.connection, &mut self.hosts, now_ms)?;
        let last = self.batch.last.as_ref();
        let position = last.map(|(offset, body)| Position::of(*offset, body));
        let by_ms = self.retention_now_ms(now_ms).unwrap_or(now_ms);
        let transaction = begin_write(&mut self.connection)?;
        write::rollups(&transaction, &self.hosts, &self.limits.retention, by_ms)?;
        write::processes(&transaction, &self.hosts, &self.limits.retention, by_ms)?;
        write::runs(&transaction, &self.hosts, now_ms)?;
        write::descriptions(&transaction, &self.hosts, now_ms)?;
        write_clock(&transaction, self.clock)?;
        // For the next process, which has nothing of a database in memory.
        if !self.database.is_in_memory() {
            write::latest(&transaction, &self.hosts, now_ms)?;
            write::lists(&transaction, &self.hosts, now_ms)?;
        }
        if let Some(position) = position {
            write_position(&transaction, "position", position)?;
        }
        transaction.commit()?;

        self.position = position.or(self.position);
        self.batch = Batch::default();
        self.hosts.values_mut().for_each(Host::committed);
        self.series_names.drop_unused();
        if self.range_count >= MAX_RANGES {
            self.hosts.values_mut().for_each(Host::forget_runs);
            self.range_count = 0;
        }
        Ok(())
    }

    /// Whether there is nothing to delete for a while.
    pub(super) fn is_swept(&mut self, now_ms: u64) -> bool {
        self.retention_now_ms(now_ms).is_none_or(|by_ms| self.sweep.is_paused(by_ms))
    }

    /// How long rows are kept.
    pub(super) const fn retention(&self) -> Retention {
        self.limits.retention
    }

    /// Deletes all old rows, also while a batch waits. A database in memory keeps rows a fifth less
    /// long from now on.
    ///
    /// # Errors
    /// When there is no room even for that.
    pub(super) fn make_room(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        if self.is_in_memory() {
            self.limits.retention = self.limits.retention.shortened();
        }
        let Some(by_ms) = self.retention_now_ms(now_ms) else { return Ok(()) };
        delete_old_rows(&mut self.connection, &self.limits.retention, by_ms)
    }

    /// Deletes a few rows that are not old yet, also while a batch waits. Says whether there were any.
    pub(super) fn shrink(&mut self, need: Need, now_ms: u64) -> rusqlite::Result<bool> {
        let by_ms = self.retention_now_ms(now_ms).unwrap_or_else(|| self.clock.limit(now_ms));
        self.room.step(&mut self.connection, need, by_ms)
    }

    pub(super) const fn room(&self) -> &Room {
        &self.room
    }

    /// Deletes a few old rows. Does nothing while a batch waits, or before the first sample.
    ///
    /// # Errors
    /// When the database cannot be written. The call may be repeated.
    pub fn sweep(&mut self, now_ms: u64) -> rusqlite::Result<()> {
        let by_ms = self.retention_now_ms(now_ms).filter(|_| !self.has_batch());
        let Some(by_ms) = by_ms else { return Ok(()) };
        let deleted = self.sweep.step(&mut self.connection, &self.limits.retention, by_ms);
        let deleted = deleted.inspect_err(|error| self.sweep.skip_damage(error, by_ms))?;
        if deleted.is_empty() {
            return Ok(());
        }
        self.host_count = self.host_count.saturating_sub(deleted.hosts.len());
        self.hosts.retain(|_, host| !host.id.is_some_and(|id| deleted.hosts.contains(&id)));
        for host in self.hosts.values_mut() {
            host.forget(&deleted);
        }
        self.range_count = self.hosts.values().map(Host::range_count).sum();
        Ok(())
    }

    /// Lets the time until `now_ms` pass, for tests.
    #[cfg(test)]
    pub(super) const fn run_until(&mut self, now_ms: u64) {
        self.clock = SteadyClock::at(now_ms);
    }

    /// The connection that writes, for tests that limit its room.
    #[cfg(test)]
    pub(super) const fn connection(&self) -> &Connection {
        &self.connection
    }
}

fn count_hosts(connection: &Connection) -> rusqlite::Result<usize> {
    connection.query_row("SELECT count(*) FROM host", [], |row| row.get(0))
}
