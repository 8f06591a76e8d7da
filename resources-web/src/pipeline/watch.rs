//! Watches whether analysed samples arrive. While none does, it inspects the broker's queue of
//! measures, which holds the samples that wait for an analyzer.

use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::inspect::{Backlog, InspectError, Inspector};
use resources_core::bus::{Bus, LinkState};
use resources_core::service::now_ms;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use super::classify::{MeasureQueue, classify};
use super::{Pipeline, PipelineState};

/// Analyses count as stopped when none arrived for this long. The queue is then inspected at the
/// same interval.
const QUIET: Duration = Duration::from_secs(3);

/// How long the broker may take to respond.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(3);

/// A host that sends rarely leaves pauses between its analyses. A pause counts as normal until it
/// has lasted this many of that host's sampling intervals.
const INTERVALS: u32 = 3;

/// A host's interval is capped at this length, so that a host that claims to send once a year
/// cannot hide an outage.
const MAX_INTERVAL: Duration = Duration::from_secs(3600);

/// The last analysis that arrived, which the feed records; `None` before the first one.
#[derive(Debug, Default)]
pub(crate) struct Arrivals(watch::Sender<Option<Arrival>>);

#[derive(Debug, Clone, Copy)]
struct Arrival {
    at: Instant,
    /// The time of arrival by the system clock.
    received_ms: u64,
    /// The time between two samples of its host.
    interval: Duration,
}

impl Arrivals {
    /// Records that an analysis arrived now, at `received_ms`, from a host with this interval.
    pub(crate) fn record(&self, received_ms: u64, interval_ms: Option<u64>) {
        let interval = Duration::from_millis(interval_ms.unwrap_or(0)).min(MAX_INTERVAL);
        self.0.send_replace(Some(Arrival { at: Instant::now(), received_ms, interval }));
    }
}

/// Keeps the state of the pipeline up to date.
#[derive(Debug)]
pub(crate) struct PipelineWatch {
    bus: Bus,
    arrivals: Arc<Arrivals>,
    pipeline: watch::Sender<Pipeline>,
}

impl PipelineWatch {
    /// The state is unknown until it [`run`](Self::run)s.
    pub(crate) fn new(bus: Bus) -> Self {
        let unknown = Pipeline::new(PipelineState::Unknown, now_ms());
        Self { bus, arrivals: Arc::default(), pipeline: watch::Sender::new(unknown) }
    }

    /// The handle in which the feed records analyses.
    pub(crate) fn arrivals(&self) -> Arc<Arrivals> {
        Arc::clone(&self.arrivals)
    }

    /// Watches the state.
    pub(crate) fn pipeline(&self) -> watch::Receiver<Pipeline> {
        self.pipeline.subscribe()
    }

    /// Watches until `stop`.
    pub(crate) async fn run(self, stop: CancellationToken) {
        stop.run_until_cancelled(self.watch()).await;
    }

    async fn watch(&self) {
        let mut arrivals = self.arrivals.0.subscribe();
        let mut probe = QueueProbe::new(&self.bus);
        let started_ms = self.pipeline.borrow().since_ms;
        let mut inspected_at = Instant::now();
        loop {
            let last = *arrivals.borrow_and_update();
            if let Some(last) = last
                && last.at.elapsed() < QUIET
            {
                probe.close().await;
                self.update((PipelineState::Flowing, None), last.received_ms);
                // Thousands may arrive each second, so sleep until this one is old instead of
                // waking for each.
                sleep_until(last.at + QUIET).await;
                continue;
            }
            let quiet_since = last.map_or(inspected_at, |last| last.at.max(inspected_at));
            if timeout_at(quiet_since + QUIET, arrivals.changed()).await.is_ok() {
                continue;
            }
            let queue = probe.inspect().await;
            inspected_at = Instant::now();
            if !arrivals.has_changed().unwrap_or(true) {
                let is_early =
                    last.is_some_and(|last| last.at.elapsed() < last.interval * INTERVALS);
                let since_ms = last.map_or(started_ms, |last| last.received_ms);
                self.update(classify(queue, is_early), since_ms);
            }
        }
    }

    fn update(&self, (state, waiting_measures): (PipelineState, Option<u64>), since_ms: u64) {
        self.pipeline.send_if_modified(|pipeline| {
            let is_still_flowing = (state, pipeline.state) == (PipelineState::Flowing, state);
            let since_ms = if is_still_flowing { pipeline.since_ms } else { since_ms };
            let now = Pipeline { state, since_ms, waiting_measures };
            std::mem::replace(pipeline, now) != now
        });
    }
}

/// Inspects the queue of measures, over a connection that it keeps open between inspections.
struct QueueProbe<'a> {
    bus: &'a Bus,
    inspector: Option<Inspector>,
    /// Whether the missing permission to inspect the queue has been logged.
    is_denial_logged: bool,
}

impl<'a> QueueProbe<'a> {
    const fn new(bus: &'a Bus) -> Self {
        Self { bus, inspector: None, is_denial_logged: false }
    }

    async fn inspect(&mut self) -> MeasureQueue {
        if self.bus.inspectable().is_none() {
            return MeasureQueue::InProcess;
        }
        // Do not connect to a broker that is down, as the bus is already retrying.
        if !matches!(self.bus.link().borrow().state, LinkState::Up | LinkState::Blocked { .. }) {
            self.inspector = None;
            return MeasureQueue::Unreachable;
        }
        let error = match timeout(RESPONSE_TIMEOUT, self.backlog()).await {
            Ok(Ok(Some(backlog))) => return MeasureQueue::Seen(backlog),
            Ok(Ok(None)) => return MeasureQueue::Missing,
            Ok(Err(InspectError::Refused(reason))) => {
                if !std::mem::replace(&mut self.is_denial_logged, true) {
                    tracing::warn!(
                        reason,
                        "this broker user may not see the queue of measures, so the dashboard \
                         cannot say whether analyzers are down; give it permission for that \
                         queue: {reason}"
                    );
                }
                return MeasureQueue::Hidden;
            }
            Ok(Err(error)) => error.to_string(),
            Err(_) => format!("no response within {RESPONSE_TIMEOUT:?}"),
        };
        tracing::debug!(error, "cannot look at the queue of measures");
        self.inspector = None;
        MeasureQueue::Unreachable
    }

    /// The length and consumers of the queue; `None` when the broker has no such queue.
    async fn backlog(&mut self) -> Result<Option<Backlog>, InspectError> {
        let Some(config) = self.bus.inspectable() else { return Ok(None) };
        let inspector = match &mut self.inspector {
            Some(inspector) => inspector,
            none => none.insert(Inspector::connect(config).await?),
        };
        inspector.backlog().await
    }

    async fn close(&mut self) {
        if let Some(inspector) = self.inspector.take() {
            inspector.close().await;
        }
    }
}

#[cfg(test)]
mod tests;
