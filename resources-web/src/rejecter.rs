//! Publishes invalid messages, which violate the message contract, to the broker's queue of
//! rejected messages, without holding up the reader of the stream.

use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt as _};
use resources_core::bus::{Bus, Delivery, PublishError, Publisher};
use resources_core::service::{RejectionLog, within};
use resources_model::contract::Rejection;
use tokio::time::Instant;

/// The maximum number of rejections in flight. Further invalid messages are only counted, and stay
/// in the stream. Waiting instead would freeze the dashboard whenever the broker delivers messages
/// but accepts none.
const MAX_IN_FLIGHT: usize = 256;

/// How long the last rejections may take at shutdown.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// Rejects and logs invalid messages. It connects to the broker when it gets the first one.
pub(crate) struct Rejecter {
    bus: Bus,
    publisher: Option<Publisher>,
    in_flight: FuturesUnordered<BoxFuture<'static, Result<(), PublishError>>>,
    log: RejectionLog,
    /// How many messages were not rejected since the last summary, because too many were in flight.
    left_in_stream: u64,
    /// How many invalid messages from before startup were skipped since the last summary.
    skipped: u64,
}

impl Rejecter {
    pub(crate) fn new(bus: &Bus) -> Self {
        Self {
            bus: bus.clone(),
            publisher: None,
            in_flight: FuturesUnordered::new(),
            log: RejectionLog::default(),
            left_in_stream: 0,
            skipped: 0,
        }
    }

    /// Begins to reject a message; [`progress`](Self::progress) completes it.
    pub(crate) fn reject(&mut self, delivery: &Delivery, rejection: Rejection) {
        let mut delivery = delivery.clone();
        self.log.record(&mut delivery, &rejection, Instant::now());
        if self.in_flight.len() >= MAX_IN_FLIGHT {
            self.left_in_stream += 1;
            return;
        }
        let publisher = self.publisher.get_or_insert_with(|| self.bus.publisher()).clone();
        let rejecting = async move { publisher.reject(&delivery, &rejection).await };
        self.in_flight.push(Box::pin(rejecting));
    }

    /// Counts an invalid message from before startup, which was already rejected when it arrived.
    pub(crate) const fn skip(&mut self) {
        self.skipped += 1;
    }

    /// Waits until one more rejection is complete. Never returns while none is in flight.
    /// Cancel-safe.
    pub(crate) async fn progress(&mut self) {
        match self.in_flight.next().await {
            Some(outcome) => log_failure(outcome),
            None => std::future::pending().await,
        }
    }

    /// Logs the counts since the last summary.
    pub(crate) fn log_summary(&mut self) {
        self.log.log_counts(Instant::now());
        let left = std::mem::take(&mut self.left_in_stream);
        if left > 0 {
            tracing::warn!(
                count = left,
                "{left} messages were not rejected, because the broker was slow to accept those \
                 before them; the stream keeps them"
            );
        }
        let skipped = std::mem::take(&mut self.skipped);
        if skipped > 0 {
            tracing::warn!(
                count = skipped,
                "skipped {skipped} messages from before the start that do not follow the contract"
            );
        }
    }

    /// Completes the last rejections, with a timeout, and logs the summary.
    pub(crate) async fn finish(mut self) {
        let all = async {
            while let Some(outcome) = self.in_flight.next().await {
                log_failure(outcome);
            }
        };
        within(FLUSH_TIMEOUT, "rejecting messages", all).await;
        self.log_summary();
        self.log.finish();
    }
}

fn log_failure(outcome: Result<(), PublishError>) {
    if let Err(error) = outcome {
        tracing::warn!(%error, "a message could not be rejected; the stream keeps it");
    }
}
