//! Reads the stream of alerts, applies it to the board (the active alerts and silences in memory),
//! and writes the changes to the database.
//!
//! Reading begins at the stored position, and `writer` stores the changes with their position in
//! one transaction. `heartbeats` learns from the same stream whether the observer is running, and
//! `publisher` publishes the messages that the board produces.

mod heartbeats;
mod publisher;
#[cfg(feature = "test-support")]
pub mod test_support;
mod writer;

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::OptionFuture;
use resources_core::bus::{Bus, CatchUp, Delivery, Source, Start};
use resources_core::service::{Failure, now_ms, within};
use resources_core::telemetry::metrics;
use resources_history::alerts::AlertStore;
use resources_history::{History, OpenError, Reader};
use resources_model::contract::STREAM_PREFETCH;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

pub(crate) use self::heartbeats::watch_heartbeats;
pub(crate) use self::publisher::publish_for_board;
use self::writer::Writer;
use crate::alerts::{Board, Event};
use crate::live::Live;
use crate::rejecter::Rejecter;
use crate::service_metrics::METRICS;

/// With this many changes waiting to be written, the stream is not read any further, and the broker
/// keeps the messages.
const MAX_PENDING: usize = 10_000;

/// How often old alerts are deleted.
const DELETE_EVERY: Duration = Duration::from_secs(600);

/// How often skipped messages are summed up in the log.
const SUMMARY_EVERY: Duration = Duration::from_secs(60);

/// The longest single sleep while waiting for a silence to begin or end. A sleep does not follow
/// changes of the system clock, so the remaining time is computed again at least this often.
const MAX_WAIT: Duration = Duration::from_secs(60);

/// How long acknowledging the last messages to the broker may take at shutdown.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The reader of the stream of alerts, with its open database.
///
/// Unlike the writer of history, it does not run on a thread of its own. The board is part of the
/// live state, and must show alerts even while they cannot be written.
#[derive(Debug)]
pub(crate) struct AlertsFeed {
    store: AlertStore,
    reader: Reader,
    start: Start,
}

impl AlertsFeed {
    /// Opens the database, and restores `board` from it.
    pub(crate) fn open(
        history: &History,
        board: &mut Board,
        now_ms: u64,
    ) -> Result<(Self, Reader), OpenError> {
        let (store, reader) = AlertStore::open(history)?;
        let stored =
            store.restore(now_ms).map_err(|source| reader.database().read_error(source))?;
        let start = stored.position.map_or(Start::First, Start::After);
        board.restore(stored, now_ms);
        Ok((Self { store, reader: reader.clone(), start }, reader))
    }

    /// Reads the stream from the stored position until `stop`.
    ///
    /// # Errors
    /// When the bus is closed before that.
    pub(crate) async fn run(
        self,
        bus: Bus,
        live: Arc<Live>,
        stop: CancellationToken,
    ) -> Result<(), Failure> {
        let mut alerts = bus.subscribe(Source::Alerts(self.start), STREAM_PREFETCH);
        let (mut is_ready, mut catch_up) = (false, None);
        let mut writer = Writer::new(self.store, self.reader, Arc::clone(&live));
        let mut rejecter = Rejecter::new(&bus);
        let mut is_full = false;
        let mut delete = interval(DELETE_EVERY);
        delete.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut summary = interval(SUMMARY_EVERY);
        read_clock(&live);
        loop {
            let was_full = is_full;
            is_full = live.alerts(|board| board.pending_count()) >= MAX_PENDING;
            if is_full != was_full {
                log_full(is_full);
            }
            writer.show_status(is_full);
            let next_change = live.alerts(|board| board.next_change_ms());
            // An empty chunk says that no past messages are left.
            let next_chunk = async {
                if !is_ready && alerts.ready().await {
                    (is_ready, catch_up) = (true, Some(CatchUp::start()));
                }
                let quiet = OptionFuture::from(catch_up.as_ref().map(CatchUp::until_quiet));
                tokio::select! {
                    // After a slow write, the quiet time has passed although messages are waiting.
                    biased;
                    chunk = alerts.next_chunk(), if !is_full => chunk,
                    Some(()) = quiet => Some(Vec::new()),
                    else => std::future::pending().await,
                }
            };
            tokio::select! {
                () = stop.cancelled() => break,
                chunk = next_chunk => {
                    let Some(chunk) = chunk else {
                        return Err(Failure::failed("the bus was closed while alerts were read"));
                    };
                    read_clock(&live);
                    let is_replay = catch_up.is_some() && self.start == Start::First;
                    receive(&live, &chunk, is_replay, &mut rejecter);
                    // Again, so that a silence that these messages have ended is stored as over.
                    read_clock(&live);
                    if catch_up.take_if(|it| chunk.is_empty() || it.ends_with(&chunk)).is_some() {
                        live.change_alerts(Board::finish_catch_up);
                        live.alerts_read.set(()).ok();
                    }
                    if let Some(last) = chunk.last() {
                        writer.changed();
                        // Acknowledging before the write is safe: on a stream it only asks for more
                        // messages. The position from which a restart continues is stored with the
                        // alerts.
                        alerts.acknowledge_through(last.receipt).await;
                    }
                }
                Some(()) = OptionFuture::from(next_change.map(until)) => {
                    read_clock(&live);
                    if live.alerts(|board| board.pending().has_events()) {
                        writer.changed();
                    }
                }
                () = sleep_until(writer.next_attempt()), if writer.has_changes() => {}
                _ = delete.tick() => writer.delete_old().await?,
                _ = summary.tick() => {
                    rejecter.log_summary();
                    log_dropped(&live);
                }
                () = rejecter.progress() => {}
            }
            if writer.has_changes() && Instant::now() >= writer.next_attempt() {
                writer.write().await?;
            }
        }
        if writer.has_changes() {
            writer.write().await?;
        }
        rejecter.finish().await;
        within(FLUSH_TIMEOUT, "acknowledging", alerts.flush()).await;
        Ok(())
    }
}

/// Applies the events of `chunk` to the board, and rejects invalid messages.
fn receive(live: &Live, chunk: &[Delivery], is_replay: bool, rejecter: &mut Rejecter) {
    let (begun, now_ms) = (Instant::now(), now_ms());
    let mut events = Vec::with_capacity(chunk.len());
    for delivery in chunk {
        match Event::decode(delivery) {
            Ok(event) => {
                // The observer may hold an update back on purpose.
                if !is_replay && matches!(&event, Event::Alert(alert) if !alert.is_update) {
                    METRICS
                        .alert_lag
                        .observe(metrics::seconds_between(event.timestamp_ms(), now_ms));
                }
                if let Event::Heartbeat(_, heartbeat) = &event {
                    live.uptime_requests.send_replace(heartbeat.uptime_requests.clone());
                }
                events.push(event);
            }
            // A replay of the whole stream has messages from before startup. An earlier run of the
            // server already rejected this one when it arrived.
            Err(_) if is_replay => rejecter.skip(),
            Err(rejection) => rejecter.reject(delivery, rejection),
        }
    }
    live.change_alerts(|board| {
        chunk.iter().for_each(|delivery| board.advance_to(delivery.position()));
        events.into_iter().for_each(|event| board.apply(event, now_ms));
    });
    METRICS.alerts_seconds.observe(begun.elapsed().as_secs_f64());
}

/// Resolves at `at_ms` of the system clock, or after [`MAX_WAIT`] if that is earlier.
async fn until(at_ms: u64) {
    let left = Duration::from_millis(at_ms.saturating_sub(now_ms()));
    sleep(left.min(MAX_WAIT)).await;
}

fn read_clock(live: &Live) {
    live.change_alerts(|board| board.read_clock(now_ms(), std::time::Instant::now()));
}

fn log_full(is_full: bool) {
    if is_full {
        tracing::warn!(
            "{MAX_PENDING} alerts wait to be written: no more are read or shown until some are; \
             the stream keeps them"
        );
    } else {
        tracing::info!("alerts are read again");
    }
}

fn log_dropped(live: &Live) {
    let dropped = live.alerts(Board::take_dropped);
    METRICS.dropped_alerts.inc_by(dropped);
    if dropped > 0 {
        tracing::warn!(
            count = dropped,
            "dropped {dropped} alerts or silences: there are too many others"
        );
    }
}
