//! Stores unconfirmed samples on disk, so that they survive a restart of the tracker.
//!
//! A spool is a directory of segment files. Records are appended to one segment until it is full,
//! and a segment is deleted once all its samples are confirmed. When the segments together reach
//! the size limit, the oldest segment is dropped.
//!
//! **Guarantees.** When [`Spool::append`] returns, the kernel has the sample, so it survives even a
//! crash of this process. A sync forces new data to disk at most once per
//! [`unsynced::SYNC_PERIOD`], so a power cut loses at most five seconds of samples. Syncing every
//! sample would wear out a flash card during a long outage. A sync can block for a long time, so it
//! runs on another thread, while an append only copies to the page cache.
//!
//! **After a power cut** a file may be truncated anywhere, or end in garbage or zeroes. So the
//! segments of an earlier run are never appended to.

mod directory;
mod segment;
mod unsynced;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::service::FileLock;
use resources_service::private;
use tokio::time::Instant;

use self::segment::StoredSample;
use self::unsynced::{SyncTask, Unsynced};
use crate::sample::Sample;

pub use self::directory::SpoolError;
pub(crate) use self::segment::Location;

/// How long to wait before retrying after a failed write.
const RETRY_PERIOD: Duration = Duration::from_secs(5);

/// The size of a full segment. It bounds two losses. A segment is deleted only once all its samples
/// are confirmed, so a crash makes the tracker publish up to this much again. And a full spool
/// drops this much at once.
const SEGMENT_BYTES: u64 = 256 << 10;

/// Segments are sized so that a spool holds at least this many. Dropping one then loses little.
const MIN_SEGMENTS: u64 = 16;

/// An eviction gives up after this many segments that cannot be deleted.
const MAX_FAILED_DELETES: usize = 8;

/// Where the spool is, and how large it may grow.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpoolSettings {
    /// The directory, which must exist. Only one spool can use it at a time.
    pub dir: PathBuf,
    /// The maximum size of all segments together; at least [`SpoolSettings::MIN_BYTES`].
    pub limit_bytes: u64,
}

impl SpoolSettings {
    /// The smallest allowed size limit.
    pub const MIN_BYTES: u64 = 1 << 20;
    /// The largest allowed size limit. The index of a full spool takes about a tenth of it in
    /// memory.
    pub const MAX_BYTES: u64 = 1 << 30;

    /// Checks that the directory can be used, so that an error is reported before anything starts.
    ///
    /// # Errors
    /// When the directory is missing, not writable, or in use.
    pub fn check(&self) -> Result<(), SpoolError> {
        directory::lock(&self.dir).map(drop)
    }
}

/// The samples that an earlier run left in the spool.
#[derive(Debug, Default)]
pub(crate) struct Recovered {
    /// Samples to publish, oldest first.
    pub(crate) samples: Vec<StoredSample>,
    /// Samples that were deleted because they exceed the size limit.
    pub(crate) dropped: Vec<StoredSample>,
}

#[derive(Debug)]
struct Segment {
    bytes: u64,
    /// How many of its samples are not confirmed yet.
    needed: u64,
}

/// An open segment file.
#[derive(Debug)]
struct SegmentFile {
    number: u64,
    file: File,
}

/// Stores samples on disk, up to a size limit.
#[derive(Debug)]
pub(crate) struct Spool {
    dir: PathBuf,
    limit_bytes: u64,
    /// Keeps other trackers out of the directory. Nothing is written without this lock.
    lock: Option<FileLock>,
    segments: BTreeMap<u64, Segment>,
    bytes: u64,
    next_number: u64,
    /// The segment that is appended to.
    open: Option<SegmentFile>,
    /// The segment last read from.
    reader: Option<SegmentFile>,
    unsynced: Unsynced,
    /// Whether a write has failed, and no sync has succeeded since.
    write_failed: bool,
    /// When to write again after a failed write.
    retry_at: Option<Instant>,
    /// The segments that were evicted since the last call of
    /// [`take_dropped_segments`](Self::take_dropped_segments).
    dropped_segments: Vec<u64>,
}

impl Spool {
    /// Locks the directory, and reads the samples that an earlier run left there.
    ///
    /// # Errors
    /// When the directory is missing, not writable, or used by another tracker.
    pub(crate) fn open(settings: &SpoolSettings) -> Result<(Self, Recovered), SpoolError> {
        let mut spool = Self {
            dir: settings.dir.clone(),
            limit_bytes: settings.limit_bytes.max(SpoolSettings::MIN_BYTES),
            lock: directory::lock(&settings.dir)?,
            segments: BTreeMap::new(),
            bytes: 0,
            next_number: 0,
            open: None,
            reader: None,
            unsynced: Unsynced::default(),
            write_failed: false,
            retry_at: None,
            dropped_segments: Vec::new(),
        };
        let recovered = spool.recover()?;
        if spool.lock.is_none() {
            spool.pause(&io::Error::other("its disk is full or read-only"), Instant::now());
        }
        Ok((spool, recovered))
    }

    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    pub(crate) const fn limit_bytes(&self) -> u64 {
        self.limit_bytes
    }

    fn recover(&mut self) -> Result<Recovered, SpoolError> {
        let (segments, next_number) = directory::read(&self.dir)?;
        self.next_number = next_number;
        let mut stored = Vec::new();
        for segment in segments {
            let needed = segment.samples.len() as u64;
            self.segments.insert(segment.number, Segment { bytes: segment.bytes, needed });
            self.bytes += segment.bytes;
            stored.extend(segment.samples);
        }
        // If this fails, the first append fails too, and logs the cause.
        self.evict_to_fit(0).ok();
        let gone = self.take_dropped_segments();
        let (dropped, samples) =
            stored.into_iter().partition(|sample| gone.contains(&sample.location.segment));
        Ok(Recovered { samples, dropped })
    }

    /// Writes `sample`, and evicts the oldest segments if the spool is full. Returns `None` if the
    /// disk does not accept it now, or if it exceeds the size limit of a message.
    pub(crate) fn append(&mut self, sample: &Sample, now: Instant) -> Option<Location> {
        if self.is_paused(now) {
            return None;
        }
        let record = segment::encode(sample)?;
        let bytes = record.len() as u64;
        self.close_full(bytes);
        let room = self.evict_to_fit(bytes + segment::MAGIC.len() as u64);
        match room.and_then(|()| self.write(&record)) {
            Ok(location) => {
                self.unsynced.open = true;
                self.retry_at = None;
                Some(location)
            }
            Err(error) => {
                self.pause(&error, now);
                None
            }
        }
    }

    /// Closes the open segment when `more` bytes would make it too large.
    fn close_full(&mut self, more: u64) {
        let Some(open) = &self.open else { return };
        let full = self.limit_bytes.div_euclid(MIN_SEGMENTS).min(SEGMENT_BYTES);
        if self.segments.get(&open.number).is_some_and(|segment| segment.bytes + more > full) {
            self.close();
        }
    }

    fn close(&mut self) {
        if let Some(SegmentFile { file, .. }) = self.open.take() {
            self.unsynced.close(file);
        }
    }

    /// Keeps the spool within its size limit: drops the oldest segments until `more` bytes fit.
    /// Segments that are only left because they could not be deleted go first.
    fn evict_to_fit(&mut self, more: u64) -> io::Result<()> {
        let mut failed = Vec::new();
        while self.bytes + more > self.limit_bytes {
            let untried = self.segments.iter().filter(|(number, _)| !failed.contains(*number));
            match untried.min_by_key(|(_, segment)| segment.needed > 0).map(|(number, _)| *number) {
                Some(oldest) if failed.len() < MAX_FAILED_DELETES => {
                    if self.remove(oldest) { &mut self.dropped_segments } else { &mut failed }
                        .push(oldest);
                }
                _ if failed.is_empty() => break,
                _ => return Err(io::Error::other("it is full, and its files cannot be deleted")),
            }
        }
        Ok(())
    }

    fn write(&mut self, record: &[u8]) -> io::Result<Location> {
        let mut open = match self.open.take() {
            Some(open) => open,
            None => self.create()?,
        };
        let segment = self.segments.entry(open.number).or_insert(Segment { bytes: 0, needed: 0 });
        let offset = segment.bytes;
        if let Err(error) = open.file.write_all(record) {
            if segment.needed == 0 {
                self.remove(open.number);
            } else {
                // If this fails too, the next start cuts off the incomplete record.
                open.file.set_len(offset).ok();
                self.open = Some(open);
            }
            return Err(error);
        }
        let location = Location {
            segment: open.number,
            offset: u32::try_from(offset).map_err(io::Error::other)?,
            bytes: u32::try_from(record.len()).map_err(io::Error::other)?,
        };
        segment.bytes += record.len() as u64;
        segment.needed += 1;
        self.bytes += record.len() as u64;
        self.open = Some(open);
        Ok(location)
    }

    fn create(&mut self) -> io::Result<SegmentFile> {
        if self.lock.is_none() {
            self.lock = Some(directory::take_lock(&self.dir)?);
        }
        let number = self.next_number;
        // Advance even if creating the file fails, so that the next attempt uses another name.
        self.next_number += 1;
        let path = directory::segment_path(&self.dir, number);
        let mut file = private::options().write(true).create_new(true).open(&path)?;
        self.unsynced.dir = true;
        let bytes = segment::MAGIC.len() as u64;
        self.segments.insert(number, Segment { bytes, needed: 0 });
        self.bytes += bytes;
        if let Err(error) = file.write_all(segment::MAGIC) {
            self.remove(number);
            return Err(error);
        }
        Ok(SegmentFile { number, file })
    }

    /// Stops writing for [`RETRY_PERIOD`] after a failed write; logs the first failure.
    fn pause(&mut self, error: &io::Error, now: Instant) {
        self.close();
        self.retry_at = Some(now + RETRY_PERIOD);
        if !std::mem::replace(&mut self.write_failed, true) {
            tracing::warn!(
                %error,
                "cannot write samples to {}: {error}; they stay in memory only until it can be \
                 written again",
                self.dir.display()
            );
        }
    }

    /// Whether writes are paused because one failed recently.
    pub(crate) fn is_paused(&self, now: Instant) -> bool {
        self.retry_at.is_some_and(|retry_at| now < retry_at)
    }

    /// When to write again after a failed write.
    pub(crate) const fn retry_at(&self) -> Option<Instant> {
        self.retry_at
    }

    /// Ends the pause after a failed write.
    pub(crate) fn retry_now(&mut self, now: Instant) {
        self.retry_at = self.retry_at.map(|retry_at| retry_at.min(now));
    }

    /// Takes the segments that were evicted since the last call. Their samples are no longer on
    /// disk.
    pub(crate) fn take_dropped_segments(&mut self) -> Vec<u64> {
        std::mem::take(&mut self.dropped_segments)
    }

    /// Reads the sample at `location`.
    ///
    /// # Errors
    /// When it cannot be read or is damaged.
    pub(crate) fn read(&mut self, location: Location) -> io::Result<Sample> {
        let number = location.segment;
        let mut reader = match self.reader.take() {
            Some(reader) if reader.number == number => reader,
            _ => {
                let file = File::open(directory::segment_path(&self.dir, number))?;
                SegmentFile { number, file }
            }
        };
        reader.file.seek(SeekFrom::Start(location.offset.into()))?;
        let mut record = vec![0; location.bytes as usize];
        reader.file.read_exact(&mut record)?;
        self.reader = Some(reader);
        segment::decode(&record)
            .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, "its checksum is wrong"))
    }

    /// Marks the sample at `location` as no longer needed. Deletes its segment if no other sample
    /// in it is needed.
    pub(crate) fn release(&mut self, location: Location) {
        let Some(segment) = self.segments.get_mut(&location.segment) else { return };
        segment.needed = segment.needed.saturating_sub(1);
        if segment.needed == 0 {
            self.remove(location.segment);
        }
    }

    /// Deletes a segment, and returns whether that worked. If not, the segment still counts towards
    /// the size limit. Its samples are published again after a restart, and the hub skips them.
    fn remove(&mut self, number: u64) -> bool {
        if self.open.take_if(|open| open.number == number).is_some() {
            self.unsynced.open = false;
        }
        self.reader.take_if(|reader| reader.number == number);
        let path = directory::segment_path(&self.dir, number);
        if let Err(error) = fs::remove_file(&path)
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::debug!(%error, "cannot delete {}", path.display());
            return false;
        }
        self.bytes -= self.segments.remove(&number).map_or(0, |segment| segment.bytes);
        true
    }

    /// When the next sync is due; `None` if everything is synced.
    pub(crate) fn sync_at(&self, now: Instant) -> Option<Instant> {
        self.unsynced.due_at(now)
    }

    /// Prepares a sync of everything written so far. Run it on a thread that may block.
    pub(crate) fn begin_sync(&mut self, now: Instant) -> SyncTask {
        let open = self.open.as_ref().map(|open| &open.file);
        self.unsynced.begin(&self.dir, open, now).unwrap_or_else(|error| {
            self.pause(&error, now);
            SyncTask::default()
        })
    }

    /// Handles the result of a sync.
    pub(crate) fn end_sync(&mut self, outcome: io::Result<()>, now: Instant) {
        if let Err(error) = outcome {
            self.pause(&error, now);
        } else if self.retry_at.is_none() && std::mem::take(&mut self.write_failed) {
            // Report the recovery only after a write has succeeded, which clears `retry_at`. A
            // successful sync alone proves nothing, as its data may predate the failure.
            tracing::info!("samples can be written to {} again", self.dir.display());
        }
    }
}

/// Counts the intact samples in the bytes of a segment, for the fuzzer.
pub(crate) fn count_samples(bytes: &[u8]) -> usize {
    segment::read(0, bytes).samples.len()
}

#[cfg(test)]
mod tests;
