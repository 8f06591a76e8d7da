//! What every host reported, stored in SQLite.
//!
//! The `intake` brings the stream of analyses from where history ends to the `writer`, which has a
//! thread of its own: a backlog never holds up the live view. Its `recorder`
//! skips samples that arrived before (`counted`), and writes each batch in one transaction with its
//! position in the stream. So a server that is killed continues without a gap and counts nothing twice.
//!
//! A value moves through three places, and `values` reads them as one:
//!
//! 1. `unwritten`: the open batch, in memory.
//! 2. `fresh`: one row for each batch and host.
//! 3. `packed`: a compressed `block` for each series, `tier` and span of time, which the `packer` makes
//!    when an hour is over.
//!
//! `rows` migrates older formats. `retention` deletes what is old, except the `alert_minutes`, and `room`
//! newer blocks when the disk is full or history too large. `alerts` has the tables of alerts and
//! silences, which are in the same file, and `spans` those of uptime.
//!
//! Internal to Resources: this interface may change in any release.

#![expect(missing_docs, reason = "an internal crate documents only what a name does not say")]

mod alert_minutes;
pub mod alerts;
mod block;
mod busiest;
mod catalog;
mod counted;
mod database;
mod decimal;
pub mod defaults;
mod encoding;
mod extent;
mod fresh;
pub mod handover;
mod intake;
pub mod lateness;
mod latest_figures;
mod packed;
mod packer;
pub mod read;
mod reader;
mod recorder;
mod repair;
mod reserve;
mod retention;
mod rollup;
mod room;
mod rows;
mod series;
mod size;
pub mod spans;
mod stored_series;
mod tier;
mod unwritten;
mod values;
mod writer;

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::Bus;
use resources_core::service::{Failure, now_ms};
use resources_store::{broker_limit, run_worker};
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

pub use extent::{HistoryExtent, HistoryState, LeftOut, LeftOutReason, TierExtent};
pub use latest_figures::{LatestFigure, LatestFigures};
pub use reader::{ReadError, Reader};
pub use recorder::{Counts, Limits, Recorder};
pub use repair::REPAIR;
pub use resources_store::{Location, OpenError};
pub use stored_series::{HostSeries, SkippedValues, StoredSeries};
pub use tier::{Retention, Tier};
pub use values::View;

use crate::handover::{Handover, WAITING};
use database::read_position;
use reader::WaitingReader;
use recorder::LeftOutHosts;
use reserve::Reserve;
use room::Cuts;
use writer::Writer;

/// The offset of the last analysis that the history in this file has, while its server runs.
///
/// # Errors
/// When the file cannot be read.
pub fn stored_offset(file: &std::path::Path) -> Result<Option<u64>, OpenError> {
    let position = resources_store::open_beside(file)
        .and_then(|connection| read_position(&connection, "position"))
        .map_err(|source| OpenError::Sqlite {
            location: Location::File(file.to_owned()),
            source,
        })?;
    Ok(position.map(|position| position.offset))
}

/// How many samples of a host the history in this file counts, while its server runs.
///
/// # Errors
/// When the file cannot be read.
pub fn stored_samples(file: &std::path::Path, host: &str) -> rusqlite::Result<u64> {
    let connection = resources_store::open_beside(file)?;
    let view = View { connection: &connection, unwritten: None, on_damage: &|_| {} };
    Ok(read::Runs::of(view, host)?.map_or(0, |runs| runs.counted))
}

/// Decodes bytes as a block and as fresh samples, whatever their checksum. Returns how many buckets and
/// values they have.
pub fn decode_any(bytes: &[u8]) -> usize {
    let block = block::Block::decode(Tier::Raw, 0, &encoding::sealed(bytes.to_vec()));
    let steps = rollup::Steps { range_ms: 0..u64::MAX / 2, step_ms: 1_000 };
    let buckets = block.iter().flat_map(|block| block.merged(&steps));
    let mut count = buckets.filter(|(_, rollup)| rollup.average().is_finite()).count();
    fresh::decode(0, bytes, |_| count += 1).ok();
    count
}

/// History as the rest of the server sees it. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct History {
    state: watch::Receiver<HistoryState>,
    stored: Option<Stored>,
}

#[derive(Debug, Clone)]
struct Stored {
    reader: Reader,
    progress: watch::Receiver<Progress>,
    left_out: Arc<LeftOutHosts>,
    max_bytes: Option<u64>,
}

impl History {
    /// No history.
    #[must_use]
    pub fn off() -> Self {
        Self { state: watch::channel(HistoryState::Off).1, stored: None }
    }

    /// History whose file cannot be opened now, for this reason.
    pub fn unavailable(reason: &str) -> Self {
        Self {
            state: watch::channel(HistoryState::Lagging { reason: reason.into() }).1,
            stored: None,
        }
    }

    /// What was deleted to make room on the disk, for people.
    pub fn deleted(&self) -> Option<String> {
        let progress = self.progress()?;
        progress.cuts.describe(progress.retention, now_ms())
    }

    /// Its limits, how far back its tiers reach, and what it lacks; `None` when it is off.
    pub async fn extent(&self) -> Option<HistoryExtent> {
        let (Stored { reader, left_out, max_bytes, .. }, now_ms) =
            (self.stored.as_ref()?, now_ms());
        let Progress { retention, cuts, migrated_percentage, is_above_limit, .. } =
            self.progress()?;
        let limited = cuts.limit(retention, now_ms);
        let ms = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        let tier = |tier: Tier| TierExtent {
            tier: tier.name().into(),
            kept_ms: ms(retention.of(tier)),
            since_ms: (limited.of(tier) < retention.of(tier))
                .then(|| now_ms / 1_000 * 1_000 - ms(limited.of(tier))),
        };
        // A file that cannot be read is reported as such.
        let values = reader.read(move |connection| read::left_out_values(connection, now_ms)).await;
        Some(HistoryExtent {
            tiers: Tier::ALL.map(tier).into(),
            max_bytes: *max_bytes,
            is_above_limit,
            migrated_percentage,
            left_out: [left_out.all(now_ms), values.unwrap_or_default()].concat(),
        })
    }

    /// Whether it is written, now and whenever that changes.
    #[must_use]
    pub fn state(&self) -> watch::Receiver<HistoryState> {
        self.state.clone()
    }

    /// Reads it; `None` when it is off.
    #[must_use]
    pub fn reader(&self) -> Option<&Reader> {
        self.stored.as_ref().map(|stored| &stored.reader)
    }

    fn progress(&self) -> Option<Progress> {
        self.stored.as_ref().map(|stored| *stored.progress.borrow())
    }

    /// How long each tier is kept: as configured, or shorter when its disk or memory was full.
    /// `None` when it is off.
    #[must_use]
    pub fn retention(&self) -> Option<Retention> {
        self.progress().map(|progress| progress.cuts.limit(progress.retention, now_ms()))
    }

    /// Resolves once a sample or removal later than `time_ms` was written since the start, with the
    /// time of the newest one; `None` when none will be.
    pub async fn written_after(&self, time_ms: Option<u64>) -> Option<u64> {
        let mut progress = self.stored.as_ref()?.progress.clone();
        let written = progress.wait_for(|progress| progress.newest_ms > time_ms).await;
        written.ok()?.newest_ms
    }

    /// How far it is behind, in milliseconds: the age of the newest sample that can be read while
    /// some wait to be written, else 0. `None` when it is off, or when nothing was written since the
    /// start.
    #[must_use]
    pub fn behind_ms(&self, now_ms: u64) -> Option<u64> {
        match self.progress()? {
            Progress { is_waiting: false, .. } => Some(0),
            Progress { newest_ms, newest_in_batch_ms, .. } => {
                let readable_ms = newest_ms?.max(newest_in_batch_ms.unwrap_or_default());
                Some(now_ms.saturating_sub(readable_ms))
            }
        }
    }
}

/// How far writing is.
#[derive(Debug, Default, Clone, Copy)]
struct Progress {
    /// Time of the newest sample or removal written since the start.
    newest_ms: Option<u64>,
    /// The same of the open batch.
    newest_in_batch_ms: Option<u64>,
    /// Whether samples were received that are not written.
    is_waiting: bool,
    retention: Retention,
    cuts: Cuts,
    /// How far the migration of an older format is, while there is one.
    migrated_percentage: Option<u8>,
    /// Whether history is too large, and nothing more may be deleted.
    is_above_limit: bool,
}

/// An open history, before [`run`](Self::run) writes it.
#[derive(Debug)]
pub struct Recording {
    recorder: Recorder,
    state: watch::Sender<HistoryState>,
    progress: watch::Sender<Progress>,
    reader: Reader,
    waiting_readers: mpsc::Receiver<WaitingReader>,
}

impl Recording {
    /// Opens the database, or creates it.
    pub fn open(location: &Location, limits: Limits) -> Result<(Self, History), OpenError> {
        let recorder = Recorder::open(location, limits).or_else(|error| match location {
            Location::File(file) if error.lacks_room() && Reserve::of(file).release() => {
                Recorder::open(location, limits)
            }
            _ => Err(error),
        })?;
        let (state, watched) = watch::channel(HistoryState::On);
        let progress =
            Progress { retention: limits.retention, cuts: recorder.cuts(), ..Progress::default() };
        let (progress, watched_progress) = watch::channel(progress);
        let (reader, waiting_readers) =
            Reader::beside(Arc::clone(recorder.database()), Arc::clone(recorder.unwritten()));
        let stored = Stored {
            reader: reader.clone(),
            progress: watched_progress,
            left_out: Arc::clone(recorder.left_out()),
            max_bytes: limits.max_bytes,
        };
        let history = History { state: watched, stored: Some(stored) };
        Ok((Self { recorder, state, progress, reader, waiting_readers }, history))
    }

    /// For a caller that gives it the messages itself.
    pub fn into_recorder(self) -> Recorder {
        self.recorder
    }

    /// Writes what the stream holds after the stored position, and what arrives, until `stop`.
    ///
    /// # Errors
    /// When the bus is closed before that, or the thread ends by itself.
    pub async fn run(
        self,
        bus: Bus,
        handover: Arc<Handover>,
        stop: CancellationToken,
    ) -> Result<(), Failure> {
        let Self { recorder, state, progress, reader, waiting_readers } = self;
        // Ends with the server, and may end before it.
        let stop = stop.child_token();
        let last = recorder.position();
        let mut writer = Writer::new(recorder, state, progress, stop.clone());
        writer.broker_limit = broker_limit(&bus);
        writer.waiting_readers = waiting_readers;
        WAITING.set(0);
        let work = move |chunks| async move {
            let recorder = writer.run(chunks).await;
            // The last connection deletes the write-ahead log, which one that only reads cannot.
            reader.close_idle();
            drop(recorder);
        };
        let read = |chunks| intake::run(&bus, &handover, last, chunks, &stop);
        run_worker("history", work, read, &stop).await
    }
}
