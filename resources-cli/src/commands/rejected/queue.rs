//! The queue of rejected messages.

use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BusArgs, BusConfig, Delivery, Protocol, Source, Subscription};
use resources_core::service::Failure;

use crate::broker::{self, Broker};

/// Most messages received at a time; the queue bounds their bodies.
pub(super) const PREFETCH: NonZeroU16 = NonZeroU16::MAX;

/// How long to wait for the broker.
const REACH_LIMIT: Duration = Duration::from_secs(10);

/// How long to wait for a message that NATS has counted. It may be with a reader that has ended: the
/// server sends to its requests for 5 s while somebody subscribes to `>`, and takes a message back
/// after 10 s.
const HELD_LIMIT: Duration = Duration::from_secs(25);

/// After the messages that were counted, the queue is empty when nothing comes for this long: no event
/// marks its end.
const END_AFTER: Duration = Duration::from_millis(500);

/// Holds the rejected messages. Those that are not removed return to their place in the queue when
/// this program ends, in whatever way.
#[derive(Debug)]
pub(super) struct RejectedQueue {
    pub(super) broker: Broker,
    subscription: Subscription,
    /// Messages in the queue before it was read; 0 when the broker does not say.
    counted: usize,
}

impl RejectedQueue {
    pub(super) async fn open(args: &BusArgs) -> Result<Self, Failure> {
        let config = broker::config(args)?;
        let counted = tokio::time::timeout(REACH_LIMIT, count(&config)).await;
        let broker = Broker::open(config);
        let counted = counted.map_err(|_| broker.unreachable(REACH_LIMIT))?.unwrap_or(0);
        let subscription = broker.bus.subscribe(Source::Rejected, PREFETCH);
        Ok(Self { broker, subscription, counted })
    }

    /// The messages, the oldest first, at most `limit`.
    pub(super) async fn receive(&mut self, limit: usize) -> Result<Vec<Delivery>, Failure> {
        let Self { broker, subscription, counted } = self;
        tokio::select! {
            ready = tokio::time::timeout(REACH_LIMIT, subscription.ready()) => {
                ready.map_err(|_| broker.unreachable(REACH_LIMIT))?;
            }
            failure = broker.refused() => return Err(failure),
        }
        let expected = limit.min(*counted).min(PREFETCH.get().into());
        let is_nats = broker.url.protocol() == Some(Protocol::Nats);
        let counted_limit = if is_nats { HELD_LIMIT } else { REACH_LIMIT };
        let mut messages = Vec::new();
        while messages.len() < limit {
            let wait = if messages.len() < expected { counted_limit } else { END_AFTER };
            let Ok(Some(delivery)) = tokio::time::timeout(wait, subscription.next()).await else {
                break;
            };
            messages.push(delivery);
        }
        if messages.len() < expected {
            tracing::warn!(
                "only {} of {counted} rejected messages arrived: the broker is slow, or another \
                 program reads them; run this again",
                messages.len()
            );
        }
        Ok(messages)
    }

    /// Removes `message` permanently. Returns whether the broker was asked to; it was not when the
    /// link broke.
    pub(super) async fn remove(&mut self, message: &Delivery) -> bool {
        self.subscription.acknowledge_one(message.receipt).await
    }
}

/// The length of the queue, if this login may see it.
async fn count(config: &BusConfig) -> Option<usize> {
    let mut inspector = Inspector::connect(config).await.ok()?;
    let count = inspector.rejected_count().await;
    inspector.close().await;
    count.ok()??.try_into().ok()
}
