//! Unconfirmed samples on disk, where they survive the end of this process.
//!
//! A spool is a folder of segment files. Records are appended to one segment until it is full; a
//! segment is deleted when none of its samples is needed any more. When all segments together
//! reach the limit, the oldest is dropped.
//!
//! **Guarantees.** When [`Spool::append`] returns, the kernel has the sample, so it survives any
//! end of this process. A sync forces new data to the disk, at most once per
//! [`unsynced::SYNC_PERIOD`], so a power cut costs samples of five seconds at most. A sync for each
//! sample would wear out a flash card during a long outage. A sync may block for long, so it runs
//! on another thread; an append only copies to the kernel's memory.
//!
//! **After a power cut** a file may end anywhere, in garbage or in zeroes. So segments of an
//! earlier run are never appended to.

mod folder;
mod segment;
mod unsynced;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _, SeekFrom, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::service::FileLock;
use tokio::time::Instant;

use self::segment::StoredSample;
use self::unsynced::{SyncTask, Unsynced};
use crate::sample::Sample;

pub use self::folder::SpoolError;
pub(crate) use self::segment::Location;

/// Wait before a disk that could not be written is tried again.
const RETRY_PERIOD: Duration = Duration::from_secs(5);

/// Size of a full segment, in bytes. At most this much is published twice after a crash during a
/// replay, and dropped at once when the spool is full.
const SEGMENT_BYTES: u64 = 256 << 10;

/// A spool has room for at least this many segments, so that dropping one drops little.
const LEAST_SEGMENTS: u64 = 16;

/// Where samples are stored on disk, and how much of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpoolSettings {
    /// The folder, which must exist. One spool at a time uses it.
    pub folder: PathBuf,
    /// Most bytes of all segments together; at least [`SpoolSettings::LEAST_BYTES`].
    pub limit_bytes: u64,
}

impl SpoolSettings {
    /// Smallest limit, in bytes.
    pub const LEAST_BYTES: u64 = 1 << 20;
    /// Largest limit, in bytes. The index of a full spool takes about a tenth of it in memory.
    pub const MOST_BYTES: u64 = 1 << 30;

    /// Checks that the folder can be used, so that a mistake is reported before anything starts.
    ///
    /// # Errors
    /// When it is missing, cannot be written, or is in use.
    pub fn check(&self) -> Result<(), SpoolError> {
        folder::lock(&self.folder).map(drop)
    }
}

/// Samples of an earlier run.
#[derive(Debug, Default)]
pub(crate) struct Recovered {
    /// Samples to publish, oldest first.
    pub(crate) samples: Vec<StoredSample>,
    /// Samples beyond the limit, deleted.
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

/// Stores samples on disk, up to a limit.
#[derive(Debug)]
pub(crate) struct Spool {
    folder: PathBuf,
    limit_bytes: u64,
    /// Keeps other trackers out of the folder. Nothing is written without it.
    lock: Option<FileLock>,
    segments: BTreeMap<u64, Segment>,
    bytes: u64,
    next_number: u64,
    /// The segment that is appended to.
    open: Option<SegmentFile>,
    /// The segment last read from.
    reader: Option<SegmentFile>,
    unsynced: Unsynced,
    /// A write failed, and no sync has succeeded since.
    write_failed: bool,
    /// When to write again after a failed write.
    retry_at: Option<Instant>,
    /// Segments dropped to make room, until [`take_dropped_segments`](Self::take_dropped_segments).
    dropped_segments: Vec<u64>,
}

impl Spool {
    /// Locks the folder and reads the samples that an earlier run left there.
    ///
    /// # Errors
    /// When the folder is missing, not writable, or used by another tracker.
    pub(crate) fn open(settings: &SpoolSettings) -> Result<(Self, Recovered), SpoolError> {
        let mut spool = Self {
            folder: settings.folder.clone(),
            limit_bytes: settings.limit_bytes.max(SpoolSettings::LEAST_BYTES),
            lock: folder::lock(&settings.folder)?,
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

    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    pub(crate) const fn limit_bytes(&self) -> u64 {
        self.limit_bytes
    }

    fn recover(&mut self) -> Result<Recovered, SpoolError> {
        let (segments, next_number) = folder::read(&self.folder)?;
        self.next_number = next_number;
        let mut stored = Vec::new();
        for segment in segments {
            let needed = segment.samples.len() as u64;
            self.segments.insert(segment.number, Segment { bytes: segment.bytes, needed });
            self.bytes += segment.bytes;
            stored.extend(segment.samples);
        }
        self.make_room(0);
        let gone = self.take_dropped_segments();
        let (dropped, samples) =
            stored.into_iter().partition(|sample| gone.contains(&sample.location.segment));
        Ok(Recovered { samples, dropped })
    }

    /// Writes `sample`, and drops the oldest segments if there is no room for it. `None` when the
    /// disk does not accept it now, or when it is larger than any message may be.
    pub(crate) fn append(&mut self, sample: &Sample, now: Instant) -> Option<Location> {
        if self.is_paused(now) {
            return None;
        }
        let record = segment::encode(sample)?;
        let bytes = record.len() as u64;
        self.close_full(bytes);
        self.make_room(bytes + segment::MAGIC.len() as u64);
        match self.write(&record) {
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
        let full = self.limit_bytes.div_euclid(LEAST_SEGMENTS).min(SEGMENT_BYTES);
        if self.segments.get(&open.number).is_some_and(|segment| segment.bytes + more > full) {
            self.close();
        }
    }

    fn close(&mut self) {
        if let Some(SegmentFile { file, .. }) = self.open.take() {
            self.unsynced.close(file);
        }
    }

    fn make_room(&mut self, more: u64) {
        while self.bytes + more > self.limit_bytes {
            let Some((&oldest, _)) = self.segments.first_key_value() else { return };
            self.remove(oldest);
            self.dropped_segments.push(oldest);
        }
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
            self.lock = Some(folder::take_lock(&self.folder)?);
        }
        let number = self.next_number;
        // Even if this fails: the next attempt must not meet the same file name again.
        self.next_number += 1;
        let path = folder::segment_path(&self.folder, number);
        let mut file = File::options().write(true).create_new(true).open(&path)?;
        self.unsynced.folder = true;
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
                self.folder.display()
            );
        }
    }

    /// Whether a write failed a moment ago, so that none is tried now.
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

    /// Segments dropped since the last call: their samples are no longer on disk.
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
                let file = File::open(folder::segment_path(&self.folder, number))?;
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

    /// The sample at `location` is no longer needed. Deletes a segment with its last sample.
    pub(crate) fn release(&mut self, location: Location) {
        let Some(segment) = self.segments.get_mut(&location.segment) else { return };
        segment.needed = segment.needed.saturating_sub(1);
        if segment.needed == 0 {
            self.remove(location.segment);
        }
    }

    fn remove(&mut self, number: u64) {
        if self.open.take_if(|open| open.number == number).is_some() {
            self.unsynced.open = false;
        }
        self.reader.take_if(|reader| reader.number == number);
        let Some(segment) = self.segments.remove(&number) else { return };
        self.bytes -= segment.bytes;
        let path = folder::segment_path(&self.folder, number);
        if let Err(error) = fs::remove_file(&path)
            && error.kind() != io::ErrorKind::NotFound
        {
            // Its samples are published again after a restart; receivers skip them.
            tracing::debug!(%error, "cannot delete {}", path.display());
        }
    }

    /// When the next sync is due; `None` when the disk has everything.
    pub(crate) fn sync_at(&self, now: Instant) -> Option<Instant> {
        self.unsynced.due_at(now)
    }

    /// A sync of everything written so far, to run on a thread that may block.
    pub(crate) fn begin_sync(&mut self, now: Instant) -> SyncTask {
        let open = self.open.as_ref().map(|open| &open.file);
        self.unsynced.begin(&self.folder, open, now).unwrap_or_else(|error| {
            self.pause(&error, now);
            SyncTask::default()
        })
    }

    /// Takes the result of a sync.
    pub(crate) fn end_sync(&mut self, outcome: io::Result<()>, now: Instant) {
        if let Err(error) = outcome {
            self.pause(&error, now);
        } else if self.retry_at.is_none() && std::mem::take(&mut self.write_failed) {
            // Without a later write, the synced data may be older than the failure.
            tracing::info!("samples can be written to {} again", self.folder.display());
        }
    }
}

/// How many intact samples the bytes of a segment hold.
pub(crate) fn count_samples(bytes: &[u8]) -> usize {
    segment::read(0, bytes).samples.len()
}

#[cfg(test)]
mod tests;
