//! Runs the thread that writes history, and decides when to commit and when to do upkeep.
//!
//! Samples are collected into a batch in memory. Committing a batch writes a few pages for each
//! host, however many samples it has. So a batch normally stays open for [`COMMIT_INTERVAL`], and
//! charts read it from memory. A reader that needs the data in the tables can have it committed
//! earlier, but only after the batch's *minimum time*, which grows with the number of hosts.
//!
//! Upkeep means packing each finished hour of samples into compressed blocks, deleting expired data
//! (the *sweep*), and evicting newer data when space runs out.

use std::ops::RangeInclusive;
use std::path::Path;
use std::time::Duration;

use resources_core::service::now_ms;
use resources_store::{
    COMMIT_INTERVAL, CommitRequests, Disk, Stopped, batch_time, is_out_of_space, retry,
};
use rusqlite::ErrorCode;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until};
use tokio_util::sync::CancellationToken;

use super::eviction::EvictionReason;
use super::reader::WaitingReader;
use super::recorder::{Counts, Recorder};
use super::reserve::Reserve;
use super::{HistoryState, Progress};
use crate::handover::Received;
use crate::service_metrics::METRICS;

/// The bounds of a batch's minimum time. All samples of a batch share the cost of one write.
const BATCH_TIME: RangeInclusive<Duration> = Duration::from_secs(1)..=COMMIT_INTERVAL;

/// The minimum time grows by this much for each host of the last batch, up to
/// [`MAX_BATCH_TIME_FOR_HOSTS`].
const BATCH_TIME_PER_HOST: Duration = Duration::from_millis(10);
const MAX_BATCH_TIME_FOR_HOSTS: Duration = Duration::from_secs(10);

/// No commit is delayed this soon after startup, while the live view restores hosts from the
/// tables.
const STARTUP: Duration = Duration::from_secs(5);

/// How often the writer looks for hours to pack, and checks the free space.
const UPKEEP_EVERY: Duration = Duration::from_millis(500);

/// How long packing and migrating may take at a time; samples wait meanwhile.
const MAX_PACKING_TIME: Duration = Duration::from_millis(200);

/// How often expired rows are deleted, a few at a time.
const SWEEP_EVERY: Duration = Duration::from_secs(2);

/// Deleting expired rows may take the elapsed time divided by this number. That is enough to delete
/// several times as many rows as arrive, whatever the size of the fleet.
const SWEEP_SHARE: u32 = 10;

/// How long deleting expired rows may take at a time.
const MAX_SWEEP_TIME: Duration = Duration::from_millis(500);

/// How long evicting may take at a time.
const MAX_EVICTION_TIME: Duration = Duration::from_millis(250);

/// How often skipped samples are summed up in the log.
const SUMMARY_EVERY: Duration = Duration::from_secs(60);

/// Writes samples in batches.
pub(super) struct Writer {
    recorder: Recorder,
    state: watch::Sender<HistoryState>,
    progress: watch::Sender<Progress>,
    stop: CancellationToken,
    /// The minimum time for which the next batch stays open.
    batch_time: Duration,
    /// When the open batch got its first message.
    opened_at: Instant,
    started_at: Instant,
    pub(super) waiting_readers: mpsc::Receiver<WaitingReader>,
    last_sweep: Instant,
    /// See [`Disk::broker_limit`].
    pub(super) broker_limit: u64,
    #[cfg(test)]
    pub(super) before_each_attempt: Option<BeforeEachAttempt>,
}

/// Lets a test change the database before each attempt to read or write it.
#[cfg(test)]
pub(super) type BeforeEachAttempt = Box<dyn FnMut(&mut Recorder) + Send>;

impl Writer {
    pub(super) fn new(
        recorder: Recorder,
        state: watch::Sender<HistoryState>,
        progress: watch::Sender<Progress>,
        stop: CancellationToken,
    ) -> Self {
        Self {
            recorder,
            state,
            progress,
            stop,
            batch_time: *BATCH_TIME.start(),
            opened_at: Instant::now(),
            started_at: Instant::now(),
            waiting_readers: mpsc::channel(1).1,
            last_sweep: Instant::now(),
            broker_limit: 0,
            #[cfg(test)]
            before_each_attempt: None,
        }
    }

    /// Writes until `chunks` ends, and then commits the last batch. Returns the recorder, for the
    /// caller to close.
    pub(super) async fn run(mut self, chunks: mpsc::Receiver<Vec<Received>>) -> Recorder {
        if self.write_all(chunks).await.is_err() {
            tracing::warn!(
                "stopping while history cannot be written; what is missing is read from the \
                 stream at the next start"
            );
        }
        self.log_summary();
        self.recorder
    }

    async fn write_all(
        &mut self,
        mut chunks: mpsc::Receiver<Vec<Received>>,
    ) -> Result<(), Stopped> {
        let mut sweep = interval(UPKEEP_EVERY);
        sweep.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut summary = interval(SUMMARY_EVERY);
        let requests = CommitRequests::watch(self.recorder.database().file());
        let mut due = Instant::now();
        loop {
            tokio::select! {
                chunk = chunks.recv() => {
                    let Some(chunk) = chunk else { break };
                    METRICS.waiting.sub(i64::try_from(chunk.len()).unwrap_or(i64::MAX));
                    if !self.recorder.has_batch() {
                        self.opened_at = Instant::now();
                        due = self.opened_at + self.batch_time;
                    }
                    self.receive(chunk).await?;
                }
                () = sleep_until(due), if self.recorder.has_batch() => {
                    let deadline = self.opened_at + COMMIT_INTERVAL;
                    if due < deadline && self.can_delay_commit() {
                        due = deadline.min(Instant::now() + self.batch_time);
                        // History reports itself as behind while samples are waiting. The delayed
                        // batch does not count for that, because readers can see it in memory. Only
                        // the messages that are still in `chunks` do.
                        self.set_waiting(!chunks.is_empty());
                    } else {
                        self.commit().await?;
                    }
                }
                Some(reader) = self.waiting_readers.recv() => {
                    if self.recorder.has_batch() && self.opened_at.elapsed() >= self.batch_time {
                        self.commit().await?;
                    }
                    reader.send(()).ok();
                }
                () = requests.next() => {
                    self.commit().await?;
                    requests.confirm();
                }
                _ = sweep.tick() => self.upkeep(),
                _ = summary.tick() => self.log_summary(),
            }
        }
        self.commit().await
    }

    /// Whether the commit of the open batch may be delayed, which spares the disk. A delay is
    /// pointless for an in-memory database. It is also ruled out while the sweep has work to do, as
    /// the sweep runs only between batches, and while the batch has a new host, series or unit,
    /// which readers find only after the commit.
    fn can_delay_commit(&mut self) -> bool {
        !self.recorder.is_in_memory()
            && self.started_at.elapsed() >= STARTUP
            && !self.recorder.has_large_batch()
            && !self.recorder.changes_catalog()
            && self.recorder.is_swept(now_ms())
    }

    async fn receive(&mut self, chunk: Vec<Received>) -> Result<(), Stopped> {
        self.set_waiting(true);
        for Received { topic, body, offset, decoded } in chunk {
            self.retry(|recorder| match &decoded {
                Some(message) => recorder.receive_decoded(Some(message), &body, offset, now_ms()),
                None => recorder.receive(&topic, &body, offset, now_ms()),
            })
            .await?;
            if self.recorder.is_full() {
                self.commit().await?;
                self.set_waiting(true);
            }
        }
        self.set_waiting(self.recorder.has_batch());
        Ok(())
    }

    fn set_waiting(&self, is_waiting: bool) {
        self.progress.send_modify(|progress| {
            (progress.is_waiting, progress.newest_in_batch_ms) =
                (is_waiting, self.recorder.newest_ms());
        });
    }

    async fn commit(&mut self) -> Result<(), Stopped> {
        self.set_waiting(self.recorder.has_batch());
        let newest_ms = self.recorder.newest_ms();
        let hosts = u32::try_from(self.recorder.hosts_in_batch()).unwrap_or(u32::MAX);
        let mut begun = Instant::now();
        self.retry(|recorder| {
            begun = Instant::now();
            recorder.commit(now_ms())
        })
        .await?;
        let took = begun.elapsed();
        METRICS.write_seconds.observe(took.as_secs_f64());
        let for_hosts = BATCH_TIME_PER_HOST.saturating_mul(hosts).min(MAX_BATCH_TIME_FOR_HOSTS);
        self.batch_time = batch_time(took, &BATCH_TIME).max(for_hosts);
        self.progress.send_modify(|progress| {
            progress.newest_ms = newest_ms.max(progress.newest_ms);
            progress.is_waiting = false;
        });
        self.opened_at = Instant::now();
        self.sweep();
        Ok(())
    }

    /// Calls `work` until the database accepts it. Meanwhile history lags: no more messages are
    /// received, and the stream keeps them.
    async fn retry(
        &mut self,
        mut work: impl FnMut(&mut Recorder) -> rusqlite::Result<()>,
    ) -> Result<(), Stopped> {
        let Self {
            recorder,
            state,
            progress,
            stop,
            #[cfg(test)]
            before_each_attempt,
            ..
        } = self;
        retry(stop, || {
            #[cfg(test)]
            if let Some(before_each_attempt) = before_each_attempt {
                before_each_attempt(recorder);
            }
            let result = work(recorder);
            match &result {
                Ok(()) => set_state(state, HistoryState::On),
                Err(error) => {
                    recorder.database().record_damage(error);
                    let is_full = match recorder.database().file() {
                        Some(file) => is_out_of_space(error, file),
                        None => error.sqlite_error_code() == Some(ErrorCode::DiskFull),
                    };
                    let reason = reason(error, is_full, recorder.is_in_memory()).into();
                    set_state(state, HistoryState::Lagging { reason });
                    if is_full {
                        free_space(recorder, progress);
                    }
                }
            }
            result
        })
        .await
    }

    fn upkeep(&mut self) {
        self.keep_disk_space();
        self.enforce_size_limit();
        self.pack();
        self.sweep();
    }

    /// Packs and migrates for a while. A failure is retried later.
    fn pack(&mut self) {
        let begun = Instant::now();
        while begun.elapsed() < MAX_PACKING_TIME {
            match self.recorder.pack(now_ms()) {
                Ok(true) => {}
                Ok(false) => break,
                Err(error) => {
                    self.recorder.database().record_damage(&error);
                    tracing::debug!(%error, "history could not be packed");
                    break;
                }
            }
        }
        let migrated = self.recorder.migrated_percentage();
        self.progress.send_if_modified(|progress| {
            std::mem::replace(&mut progress.migrated_percentage, migrated) != migrated
        });
    }

    /// Limits the database size: evicts the oldest history while it exceeds `--history-max-size`.
    fn enforce_size_limit(&mut self) {
        if self.recorder.limits().max_bytes.is_none() {
            return;
        }
        let (begun, mut is_above_limit) = (Instant::now(), false);
        while begun.elapsed() < MAX_EVICTION_TIME
            && !is_above_limit
            && (self.recorder.is_too_large() || self.recorder.is_evicting())
        {
            is_above_limit = !shrink(&mut self.recorder, EvictionReason::SizeLimit, &self.progress);
        }
        let has_changed = self.progress.send_if_modified(|progress| {
            std::mem::replace(&mut progress.is_above_limit, is_above_limit) != is_above_limit
        });
        if has_changed && is_above_limit {
            tracing::warn!(
                "history is larger than --history-max-size, and the rest is too new to delete; raise \
                 the limit"
            );
        }
    }

    /// Evicts history while the disk is nearly full, and otherwise makes sure that the reserve file
    /// exists, which holds space for emergencies.
    fn keep_disk_space(&mut self) {
        let Some(file) = self.recorder.database().file().map(Path::to_owned) else { return };
        let begun = Instant::now();
        while let Some(disk) =
            Disk::of(&file, self.broker_limit).filter(|_| begun.elapsed() < MAX_EVICTION_TIME)
        {
            if disk.free_bytes >= disk.eviction_bytes() && !self.recorder.is_evicting() {
                return Reserve::of(&file).keep(disk);
            }
            if !shrink(&mut self.recorder, EvictionReason::DiskLow, &self.progress) {
                return;
            }
        }
    }

    /// Deletes expired rows, spending at most a fixed share of the time that has passed since it
    /// last did so. Does nothing while a batch is open. A failure is only logged at debug level,
    /// and retried with the next call. Users learn of it if writing samples fails too.
    fn sweep(&mut self) {
        let begun = Instant::now();
        let since = begun.duration_since(self.last_sweep);
        if self.recorder.has_batch() || since < SWEEP_EVERY {
            return;
        }
        self.last_sweep = begun;
        let share = (since / SWEEP_SHARE).min(MAX_SWEEP_TIME);
        while !self.recorder.is_swept(now_ms()) && begun.elapsed() < share {
            if let Err(error) = self.recorder.sweep(now_ms()) {
                self.recorder.database().record_damage(&error);
                tracing::debug!(%error, "old history could not be deleted");
                return;
            }
        }
    }

    fn log_summary(&mut self) {
        let Counts { duplicates, impossible_times, skipped_hosts, closed_gaps, skipped_series } =
            self.recorder.take_counts();
        let counters = METRICS.left_out_samples.iter().chain(&METRICS.left_out_values);
        let counts = [impossible_times, skipped_hosts, closed_gaps, skipped_series];
        counters.zip(counts).for_each(|(counter, count)| counter.inc_by(count));
        if duplicates > 0 {
            tracing::debug!(duplicates, "{duplicates} samples arrived again and count once");
        }
        if impossible_times > 0 {
            tracing::warn!(
                samples = impossible_times,
                "{impossible_times} samples are not in history: by this host's clock they are \
                 more than a day ahead, or older than the retention; check both clocks"
            );
        }
        if skipped_hosts > 0 {
            tracing::warn!(
                samples = skipped_hosts,
                "{skipped_hosts} samples are not in history: the maximum number of hosts is \
                 reached (--max-hosts)"
            );
        }
        if closed_gaps > 0 {
            tracing::warn!(
                samples = closed_gaps,
                "{closed_gaps} samples are not in history, and will not be if they still arrive: \
                 their runs have more than 1,024 gaps"
            );
        }
        if skipped_series > 0 {
            tracing::warn!(
                values = skipped_series,
                "{skipped_series} values are not in history: their samples have more than 256, or \
                 more than 1,024 in one list; each host's page names them"
            );
        }
    }
}

/// Frees space for a batch that did not fit. On a full disk it deletes the reserve file or, if
/// there is none, evicts history. If the disk is not full, it deletes the expired rows.
fn free_space(recorder: &mut Recorder, progress: &watch::Sender<Progress>) {
    let file = recorder.database().file();
    if file.and_then(|file| Disk::of(file, 0)).is_some_and(|disk| disk.is_full()) {
        let has_released = file.is_some_and(|file| Reserve::of(file).release());
        let begun = Instant::now();
        // Finish only one eviction, as the batch may fit after it.
        while !has_released
            && shrink(recorder, EvictionReason::DiskFull, progress)
            && recorder.is_evicting()
            && begun.elapsed() < MAX_EVICTION_TIME
        {}
        return;
    }
    if let Err(error) = recorder.free_space(now_ms()) {
        tracing::debug!(%error, "no room could be made");
    }
    progress.send_modify(|progress| progress.retention = recorder.limits().retention);
}

/// Frees space in one step, evicting history if it must. Returns whether another step may help.
fn shrink(
    recorder: &mut Recorder,
    reason: EvictionReason,
    progress: &watch::Sender<Progress>,
) -> bool {
    let shrunk = recorder.shrink(reason, now_ms());
    progress.send_modify(|progress| progress.cutoffs = recorder.cutoffs());
    shrunk.unwrap_or_else(|error| {
        let database = recorder.database();
        database.record_damage(&error);
        tracing::debug!(%error, "no room could be made");
        database
            .file()
            .is_some_and(|file| is_out_of_space(&error, file) && Reserve::of(file).release())
    })
}

/// Sets the state, and logs it when it changed.
fn set_state(state: &watch::Sender<HistoryState>, now: HistoryState) {
    let has_changed = state.send_if_modified(|state| std::mem::replace(state, now.clone()) != now);
    match now {
        HistoryState::Lagging { reason } if has_changed => tracing::warn!(
            reason = %reason,
            "history cannot be written and lags: {reason}; the live view goes on"
        ),
        HistoryState::On if has_changed => tracing::info!("history is written again"),
        _ => {}
    }
}

fn reason(error: &rusqlite::Error, is_full: bool, is_in_memory: bool) -> String {
    match error.sqlite_error_code() {
        _ if is_full && is_in_memory => {
            "its share of the memory is full; give --history a file".to_owned()
        }
        _ if is_full => "the disk is full, so it cannot be written".to_owned(),
        Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase) => {
            "its file is damaged; run `resources repair`".to_owned()
        }
        Some(ErrorCode::DatabaseBusy) => "another program holds the database".to_owned(),
        _ => error.to_string(),
    }
}
