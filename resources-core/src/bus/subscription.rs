//! Receives and acknowledges messages, over any transport.

use tokio::sync::watch;
use tokio::task::coop::consume_budget;

use super::{Delivery, Link, Pattern, Receipt, Transport, amqp, memory, nats, over_transport};
use crate::telemetry::metrics;

/// The maximum number of messages in a [chunk](Subscription::next_chunk). It is enough to amortize
/// the cost of a wake-up.
const MAX_CHUNK_MESSAGES: usize = 256;

/// A chunk is complete once its bodies have this many bytes.
const MAX_CHUNK_BYTES: usize = 256 * 1024;

type Inner = Transport<Box<amqp::Subscription>, nats::Subscription, memory::Subscription>;

/// Messages from one [`Source`](super::Source), in order, until the bus is closed.
#[derive(Debug)]
pub struct Subscription {
    inner: Inner,
    /// Only messages that match one of these patterns are returned. If it is empty, all are.
    patterns: Vec<Pattern>,
    /// The receipts of skipped messages that must still be acknowledged; at most the prefetch.
    skipped: Vec<Receipt>,
    /// Whether the warning about a skipped message has been logged.
    has_skipped: bool,
}

impl Subscription {
    pub(super) const fn new(inner: Inner, patterns: Vec<Pattern>) -> Self {
        Self { inner, patterns, skipped: Vec::new(), has_skipped: false }
    }

    /// Watches the state of this subscription's link (its connection to the broker), regardless of
    /// the bus's other links.
    #[must_use]
    pub fn link(&self) -> watch::Receiver<Link> {
        over_transport!(&self.inner, subscription => subscription.link())
    }

    /// The next message; `None` once the bus is closed. This is cancel safe.
    ///
    /// While this call waits, it also sends the acknowledgements that have been pending for long.
    /// A reader that stops calling it must call [`flush`](Self::flush) to send them.
    pub async fn next(&mut self) -> Option<Delivery> {
        loop {
            // Acknowledge skipped messages, or they would use up the prefetch.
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

    /// The next message, if one has already arrived. Use it to handle several messages in one
    /// wake-up.
    pub fn try_next(&mut self) -> Option<Delivery> {
        loop {
            let next = over_transport!(&mut self.inner, subscription => subscription.try_next());
            if let Some(delivery) = self.matching(next?) {
                return Some(delivery);
            }
        }
    }

    /// Counts a message in the metrics, and skips it if no pattern matches its routing key.
    ///
    /// Such a message can arrive because RabbitMQ also routes by the keys in the headers `CC` and
    /// `BCC`. Before version 4.0.3 it checks no permission for those keys, so anyone with a
    /// tracker's credentials can put messages into any queue.
    fn matching(&mut self, delivery: Delivery) -> Option<Delivery> {
        let topic = &delivery.topic;
        metrics::bus().received(topic, delivery.redelivered);
        if self.patterns.is_empty() || self.patterns.iter().any(|pattern| pattern.matches(topic)) {
            return Some(delivery);
        }
        metrics::bus().skipped(topic);
        self.skipped.push(delivery.receipt);
        if !std::mem::replace(&mut self.has_skipped, true) {
            // Escape the routing key, which may contain control characters.
            tracing::warn!(
                ?topic,
                "skipped a message on {topic:?}, which was not asked for: its sender had it copied \
                 here by the header CC or BCC; others like it are only counted"
            );
        }
        None
    }

    /// Waits for a message, and returns it with those that have already arrived, up to 256 messages
    /// or 256 KiB of bodies. Returns `None` once the bus is closed. This is cancel safe.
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
    /// For a stream this only frees prefetch, and the reader must store where to resume.
    /// Acknowledgements are sent in batches, or while [`next`](Self::next) waits: after 20 ms for a
    /// queue, and after 5 s for a stream.
    pub async fn acknowledge_through(&mut self, receipt: Receipt) {
        // This acknowledgement covers the earlier skipped messages too.
        self.skipped.retain(|skipped| !skipped.is_before(&receipt));
        over_transport!(&mut self.inner, subscription => {
            subscription.acknowledge_through(receipt).await;
        });
    }

    /// Immediately acknowledges only the delivery of `receipt`. Do not call it twice for one
    /// receipt, or mix it with [`acknowledge_through`](Self::acknowledge_through) on one
    /// subscription.
    ///
    /// Returns whether the acknowledgement was sent. It is not sent for a receipt from before a
    /// reconnect, because the broker then delivers the message again.
    pub async fn acknowledge_one(&mut self, receipt: Receipt) -> bool {
        over_transport!(&mut self.inner, subscription => {
            subscription.acknowledge_one(receipt).await
        })
    }

    /// Sends the pending acknowledgements. Call it before the bus is closed.
    pub async fn flush(&mut self) {
        over_transport!(&mut self.inner, subscription => subscription.flush().await);
    }

    /// Resolves once messages can arrive: the queue or stream exists and is being read.
    /// Returns `false` when the bus was closed instead.
    pub async fn ready(&mut self) -> bool {
        over_transport!(&mut self.inner, subscription => subscription.ready().await)
    }
}
