//! Receiving and acknowledging.

use tokio::sync::watch;
use tokio::task::coop::consume_budget;

use super::{Delivery, Link, Pattern, Receipt, Transport, amqp, memory, nats, over_transport};
use crate::telemetry::metrics;

/// Most messages of one [chunk](Subscription::next_chunk): enough to share the cost of a wake-up.
const MAX_CHUNK_MESSAGES: usize = 256;

/// Bytes of bodies after which a chunk is complete.
const MAX_CHUNK_BYTES: usize = 256 * 1024;

type Inner = Transport<Box<amqp::Subscription>, nats::Subscription, memory::Subscription>;

/// Messages from one [`Source`](super::Source), in order, until the bus is closed.
#[derive(Debug)]
pub struct Subscription {
    inner: Inner,
    /// One of these matches each message that is handed on; empty for any.
    patterns: Vec<Pattern>,
    /// Messages that none of them matches, to be acknowledged; at most the prefetch.
    skipped: Vec<Receipt>,
    has_skipped: bool,
}

impl Subscription {
    pub(super) const fn new(inner: Inner, patterns: Vec<Pattern>) -> Self {
        Self { inner, patterns, skipped: Vec::new(), has_skipped: false }
    }

    /// The state of the link it reads over; the other links of its bus do not show here.
    #[must_use]
    pub fn link(&self) -> watch::Receiver<Link> {
        over_transport!(&self.inner, subscription => subscription.link())
    }

    /// The next message; `None` once the bus is closed. Safe to drop and call again.
    ///
    /// Sends the acknowledgements that are due once it has waited for 20 ms; a reader that stops
    /// calling it calls [`flush`](Self::flush).
    pub async fn next(&mut self) -> Option<Delivery> {
        loop {
            // Or they would use up the prefetch.
            while let Some(receipt) = self.skipped.pop() {
                self.acknowledge_one(receipt).await;
                consume_budget().await;
            }
            let next = over_transport!(&mut self.inner, subscription => subscription.next().await);
            if let Some(delivery) = self.matching(next?) {
                return Some(delivery);
            }
        }
    }

    /// The next message, when one has arrived already. To receive several at once, so that they
    /// share the cost of a wake-up.
    pub fn try_next(&mut self) -> Option<Delivery> {
        loop {
            let next = over_transport!(&mut self.inner, subscription => subscription.try_next());
            if let Some(delivery) = self.matching(next?) {
                return Some(delivery);
            }
        }
    }

    /// Counts a message, and skips one that no pattern matches. Its sender named another key in the
    /// header CC or BCC, for which RabbitMQ before 4.0.3 checks no right: so the login of a tracker
    /// can bring messages into any queue.
    fn matching(&mut self, delivery: Delivery) -> Option<Delivery> {
        let topic = &delivery.topic;
        metrics::bus().received(topic, delivery.redelivered);
        if self.patterns.is_empty() || self.patterns.iter().any(|pattern| pattern.matches(topic)) {
            return Some(delivery);
        }
        metrics::bus().skipped(topic);
        self.skipped.push(delivery.receipt);
        if !std::mem::replace(&mut self.has_skipped, true) {
            // Escaped: the routing key may hold control characters.
            tracing::warn!(
                ?topic,
                "skipped a message on {topic:?}, which was not asked for: its sender had it copied \
                 here by the header CC or BCC; others like it are only counted"
            );
        }
        None
    }

    /// The next messages that have arrived: one at least, at most 256 or 256 KiB of bodies; `None`
    /// once the bus is closed. Safe to drop and call again.
    pub async fn next_chunk(&mut self) -> Option<Vec<Delivery>> {
        let first = self.next().await?;
        let mut bytes = first.body.len();
        let mut chunk = vec![first];
        while chunk.len() < MAX_CHUNK_MESSAGES
            && bytes < MAX_CHUNK_BYTES
            && let Some(delivery) = self.try_next()
        {
            bytes += delivery.body.len();
            chunk.push(delivery);
        }
        Some(chunk)
    }

    /// Acknowledges the delivery of `receipt` and every delivery before it: the broker may
    /// delete them. Receipts from before a reconnect are ignored, as the broker then delivers
    /// those messages again.
    ///
    /// For a stream this only makes room for more; the reader itself stores where to resume.
    /// Acknowledgements go out in batches, or after 20 ms while [`next`](Self::next) waits.
    pub async fn acknowledge_through(&mut self, receipt: Receipt) {
        // These are acknowledged with it.
        self.skipped.retain(|skipped| !skipped.is_before(&receipt));
        over_transport!(&mut self.inner, subscription => {
            subscription.acknowledge_through(receipt).await;
        });
    }

    /// Acknowledges the delivery of `receipt` and no other, at once. Not to be mixed with
    /// [`acknowledge_through`](Self::acknowledge_through) on one subscription, nor called twice.
    ///
    /// Returns whether it was sent; a receipt from before a reconnect is not, as the broker then
    /// delivers the message again.
    pub async fn acknowledge_one(&mut self, receipt: Receipt) -> bool {
        over_transport!(&mut self.inner, subscription => {
            subscription.acknowledge_one(receipt).await
        })
    }

    /// Sends the acknowledgements that are due; to be called before the bus is closed.
    pub async fn flush(&mut self) {
        over_transport!(&mut self.inner, subscription => subscription.flush().await);
    }

    /// Resolves once messages can arrive: the queue or stream exists and is being read.
    /// Returns `false` when the bus was closed instead.
    pub async fn ready(&mut self) -> bool {
        over_transport!(&mut self.inner, subscription => subscription.ready().await)
    }
}
