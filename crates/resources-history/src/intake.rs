//! Delivers the stream of analyses to history's writer thread.
//!
//! While history keeps up, it takes the messages from the handover: a queue of the messages that
//! the live view, which feeds the dashboard, has already read. While history is behind, it has a
//! subscription of its own.

use std::time::Duration;

use resources_core::bus::{Bus, Position, Source, Start};
use resources_core::service::Failure;
use resources_model::contract::STREAM_PREFETCH;
use tokio::sync::mpsc::{Permit, Sender};
use tokio_util::sync::CancellationToken;

use crate::handover::{Handover, Received};
use crate::service_metrics::METRICS;

/// How long messages of the live view are collected, so that they share one wake-up of the writer.
const LINGER: Duration = Duration::from_millis(50);

/// Sends the writer every message after `last` once and in order, until `stop` or until the writer
/// ends.
///
/// # Errors
/// When the bus is closed before that.
pub(super) async fn run(
    bus: &Bus,
    handover: &Handover,
    last: Option<Position>,
    chunks: Sender<Vec<Received>>,
    stop: &CancellationToken,
) -> Result<(), Failure> {
    let mut intake = Intake { handover, chunks: &chunks, last };
    tokio::select! {
        biased;
        () = stop.cancelled() => {}
        () = chunks.closed() => {}
        failure = intake.alternate(bus) => return Err(failure),
    }
    // Pass on the messages that are still in the handover. An in-memory stream ends with this
    // process, so the next start could not read them again.
    while let Some(chunk) = handover.take().filter(|chunk| !chunk.is_empty())
        && let Ok(permit) = chunks.reserve().await
    {
        intake.send(permit, chunk);
    }
    Ok(())
}

struct Intake<'a> {
    handover: &'a Handover,
    chunks: &'a Sender<Vec<Received>>,
    /// The last message that was sent to the writer, or at first the last one that the database had
    /// stored.
    last: Option<Position>,
}

impl<'a> Intake<'a> {
    async fn alternate(&mut self, bus: &Bus) -> Failure {
        loop {
            if let Err(failure) = self.catch_up(bus).await {
                return failure;
            }
            tracing::debug!("history has caught up and shares the subscription of the live view");
            self.forward_live().await;
            tracing::info!("history is behind the live view and reads the stream by itself");
        }
    }

    /// Reads the stream with history's own subscription, until it reaches a message that is also in
    /// the handover. From there history can continue with the handover.
    async fn catch_up(&mut self, bus: &Bus) -> Result<(), Failure> {
        let start = self.last.map_or(Start::First, Start::After);
        let mut analyses = bus.subscribe(Source::Analyses(start), STREAM_PREFETCH);
        loop {
            let permit = self.reserve().await;
            if self.last.is_some_and(|last| self.handover.join(last)) {
                return Ok(());
            }
            let deliveries = tokio::select! {
                biased;
                // Try to join again whenever the handover changes. History may be ahead of the live
                // view, and then the message at which it can join is still to come.
                () = self.handover.changed() => continue,
                deliveries = analyses.next_chunk() => deliveries,
            };
            let deliveries = deliveries.ok_or_else(|| {
                Failure::failed("the bus was closed while `history` read from it")
            })?;
            let receipt = deliveries.last().map(|delivery| delivery.receipt);
            self.send(permit, deliveries.into_iter().map(Received::from).collect());
            if let Some(receipt) = receipt {
                // It is safe to acknowledge before the messages are written: a stream keeps them,
                // and the acknowledgement only asks for more.
                analyses.acknowledge_through(receipt).await;
            }
        }
    }

    /// Forwards the handover's messages to the writer, until the handover drops a message that
    /// history has not seen.
    async fn forward_live(&mut self) {
        loop {
            let permit = self.reserve().await;
            let Some(chunk) = self.handover.take() else { return };
            if chunk.is_empty() {
                self.handover.changed().await;
                tokio::time::sleep(LINGER).await;
            } else {
                self.send(permit, chunk);
            }
        }
    }

    /// Reserves a slot in the writer's channel. Callers do this before they take messages. If they
    /// waited for a slot afterwards, a shutdown during that wait would lose the messages.
    async fn reserve(&self) -> Permit<'a, Vec<Received>> {
        match self.chunks.reserve().await {
            Ok(permit) => permit,
            // The writer has ended, which `run` notices and handles.
            Err(_) => std::future::pending().await,
        }
    }

    fn send(&mut self, permit: Permit<'_, Vec<Received>>, chunk: Vec<Received>) {
        self.last = chunk.last().and_then(Received::position).or(self.last);
        METRICS.waiting.add(i64::try_from(chunk.len()).unwrap_or(i64::MAX));
        permit.send(chunk);
    }
}

#[cfg(test)]
mod tests;
