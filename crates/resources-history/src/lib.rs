//! The time-series database of Resources, which stores in SQLite what every host reported.
//!
//! The `intake` reads the stream of analyses from the stored position, and passes it to the
//! `writer`. The writer has its own thread, so a backlog never delays the live view, which feeds
//! the dashboard. Its `recorder` skips duplicate samples (`sequences`), and writes each batch in
//! one transaction with its stream position. So a server that is killed continues without a gap and
//! counts nothing twice.
//!
//! A value moves through three stages, which `values` reads as one:
//!
//! 1. `pending`: the open batch, which holds the samples that are not committed yet, in memory.
//! 2. `fresh`: committed but uncompressed samples, in one row for each batch and host.
//! 3. `partition`: a compressed `block` for each series, `tier` and span of time, which the
//!    `packer` writes when an hour is over.
//!
//! `legacy` migrates older file formats. `retention` deletes expired data, except for the samples
//! that `alert_minutes` keeps. `eviction` deletes newer blocks when the disk is full or history is
//! too large. The database file also contains the tables of `alerts`, and the `spans` from which
//! uptime is computed.
//!
//! Internal to Resources: this interface may change in any release.

#![expect(missing_docs, reason = "an internal crate documents only what a name does not say")]

mod alert_minutes;
pub mod alerts;
mod block;
mod busiest;
mod catalog;
mod custom_metrics;
mod database;
mod decimal;
pub mod defaults;
mod encoding;
mod eviction;
mod extent;
mod fresh;
pub mod handover;
mod host_moves;
mod intake;
pub mod lateness;
mod legacy;
mod packer;
mod partition;
mod pending;
pub mod read;
mod reader;
mod recorder;
mod repair;
mod reserve;
mod retention;
mod rollup;
mod sequences;
mod series;
mod service_metrics;
mod size;
pub mod spans;
mod stored_series;
mod tier;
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

pub use custom_metrics::{LatestCustomMetric, LatestCustomMetrics};
pub use extent::{HistoryExtent, HistoryState, LeftOut, LeftOutReason, TierExtent};
pub use reader::{ReadError, Reader};
pub use recorder::{Counts, Limits, Recorder};
pub use repair::REPAIR;
pub use resources_store::{Location, OpenError};
pub use stored_series::{HostSeries, SkippedValues, StoredSeries};
pub use tier::{Retention, Tier};
pub use values::View;

use crate::handover::Handover;
use crate::service_metrics::METRICS;
use database::read_position;
use eviction::Cutoffs;
use reader::WaitingReader;
use recorder::LeftOutHosts;
use reserve::Reserve;
use writer::Writer;

/// The stream offset of the last analysis in this history file. The web server may be running.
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

/// How many samples of `host` this history file has counted. The web server may be running.
///
/// # Errors
/// When the file cannot be read.
pub fn stored_samples(file: &std::path::Path, host: &str) -> rusqlite::Result<u64> {
    let connection = resources_store::open_beside(file)?;
    let view = View { connection: &connection, pending: None, on_damage: &|_| {} };
    Ok(read::Runs::of(view, host)?.map_or(0, |runs| runs.counted))
}

/// Decodes arbitrary bytes as a block and as a row of the table `fresh`, ignoring the checksum, for
/// fuzzing. Returns how many buckets and values they hold.
pub fn decode_any(bytes: &[u8]) -> usize {
    let block = block::Block::decode(Tier::Raw, 0, &encoding::sealed(bytes.to_vec()));
    let steps = rollup::Steps { range_ms: 0..u64::MAX / 2, step_ms: 1_000 };
    let buckets = block.iter().flat_map(|block| block.merged(&steps));
    let mut count = buckets.filter(|(_, rollup)| rollup.average().is_finite()).count();
    fresh::decode(0, bytes, |_| true, |_| count += 1).ok();
    count
}

/// The handle through which the rest of the server reads history and its state. Cloning is cheap.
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
    /// A history that is turned off.
    pub fn off() -> Self {
        Self { state: watch::channel(HistoryState::Off).1, stored: None }
    }

    /// A history whose file cannot be opened now, for this reason.
    pub fn unavailable(reason: &str) -> Self {
        Self {
            state: watch::channel(HistoryState::Lagging { reason: reason.into() }).1,
            stored: None,
        }
    }

    /// Describes the data that was deleted before its retention ended, to free disk space; `None`
    /// if there is none.
    pub fn deleted(&self) -> Option<String> {
        let progress = self.progress()?;
        progress.cutoffs.describe(progress.retention, now_ms())
    }

    /// The limits of history, how far back its tiers reach, and what it lacks; `None` when it is
    /// off.
    pub async fn extent(&self) -> Option<HistoryExtent> {
        let (Stored { reader, left_out, max_bytes, .. }, now_ms) =
            (self.stored.as_ref()?, now_ms());
        let Progress { retention, cutoffs, migrated_percentage, is_above_limit, .. } =
            self.progress()?;
        let limited = cutoffs.shorten(retention, now_ms);
        let ms = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        let tier = |tier: Tier| TierExtent {
            tier: tier.name().into(),
            kept_ms: ms(retention.of(tier)),
            since_ms: (limited.of(tier) < retention.of(tier))
                .then(|| now_ms / 1_000 * 1_000 - ms(limited.of(tier))),
        };
        // An error is ignored here, because an unreadable file is reported elsewhere.
        let values = reader.read(move |connection| read::left_out_values(connection, now_ms)).await;
        Some(HistoryExtent {
            tiers: Tier::ALL.map(tier).into(),
            max_bytes: *max_bytes,
            is_above_limit,
            migrated_percentage,
            left_out: [left_out.all(now_ms), values.unwrap_or_default()].concat(),
        })
    }

    /// Watches whether history is being written.
    pub fn state(&self) -> watch::Receiver<HistoryState> {
        self.state.clone()
    }

    /// The reader of the database; `None` when history is off.
    pub fn reader(&self) -> Option<&Reader> {
        self.stored.as_ref().map(|stored| &stored.reader)
    }

    fn progress(&self) -> Option<Progress> {
        self.stored.as_ref().map(|stored| *stored.progress.borrow())
    }

    /// How long each tier is kept: as configured, or less if the disk or memory was full. `None`
    /// when history is off.
    pub fn retention(&self) -> Option<Retention> {
        self.progress().map(|progress| progress.cutoffs.shorten(progress.retention, now_ms()))
    }

    /// Waits until this process has written a sample, or a host's removal, that is later than
    /// `time_ms`, and returns the time of the newest one. Returns `None` when no more will be
    /// written.
    pub async fn written_after(&self, time_ms: Option<u64>) -> Option<u64> {
        let mut progress = self.stored.as_ref()?.progress.clone();
        let written = progress.wait_for(|progress| progress.newest_ms > time_ms).await;
        written.ok()?.newest_ms
    }

    /// How far history is behind: while samples wait to be written, the age of the newest readable
    /// sample, and otherwise 0. `None` when history is off, or has written nothing since startup.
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

/// The writer's progress, which it shares with [`History`].
#[derive(Debug, Default, Clone, Copy)]
struct Progress {
    /// The time of the newest sample or removal written since startup.
    newest_ms: Option<u64>,
    /// The time of the newest sample or removal in the open batch.
    newest_in_batch_ms: Option<u64>,
    /// Whether samples were received that are waiting to be written.
    is_waiting: bool,
    retention: Retention,
    cutoffs: Cutoffs,
    /// The progress of the migration from an older format, while it runs.
    migrated_percentage: Option<u8>,
    /// Whether history is too large, and nothing more may be evicted.
    is_above_limit: bool,
}

/// The writing side of an open history database. Nothing is written until [`run`](Self::run) is
/// called.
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
            Location::File(file) if error.is_out_of_space() && Reserve::of(file).release() => {
                Recorder::open(location, limits)
            }
            _ => Err(error),
        })?;
        let (state, watched) = watch::channel(HistoryState::On);
        let progress = Progress {
            retention: limits.retention,
            cutoffs: recorder.cutoffs(),
            ..Progress::default()
        };
        let (progress, watched_progress) = watch::channel(progress);
        let (reader, waiting_readers) =
            Reader::with_recorder(Arc::clone(recorder.database()), Arc::clone(recorder.pending()));
        let stored = Stored {
            reader: reader.clone(),
            progress: watched_progress,
            left_out: Arc::clone(recorder.left_out()),
            max_bytes: limits.max_bytes,
        };
        let history = History { state: watched, stored: Some(stored) };
        Ok((Self { recorder, state, progress, reader, waiting_readers }, history))
    }

    /// Returns the recorder, for a caller that feeds it messages directly.
    pub fn into_recorder(self) -> Recorder {
        self.recorder
    }

    /// Writes the stream's messages from the stored position on, until `stop`.
    ///
    /// # Errors
    /// When the bus is closed before that, or the writer's thread panics.
    pub async fn run(
        self,
        bus: Bus,
        handover: Arc<Handover>,
        stop: CancellationToken,
    ) -> Result<(), Failure> {
        let Self { recorder, state, progress, reader, waiting_readers } = self;
        // A child token, because history may end before the server and must not stop it.
        let stop = stop.child_token();
        let last = recorder.position();
        let mut writer = Writer::new(recorder, state, progress, stop.clone());
        writer.broker_limit = broker_limit(&bus);
        writer.waiting_readers = waiting_readers;
        METRICS.waiting.set(0);
        let work = move |chunks| async move {
            let recorder = writer.run(chunks).await;
            // The last connection to close deletes the write-ahead log, which a read-only
            // connection cannot do. So the readers close first.
            reader.close_idle();
            drop(recorder);
        };
        let read = |chunks| intake::run(&bus, &handover, last, chunks, &stop);
        run_worker("history", work, read, &stop).await
    }
}
