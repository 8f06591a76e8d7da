//! Reads the queue of rejected messages, and removes single messages from it.

use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{BusArgs, BusConfig, Delivery, Protocol, Source, Subscription};
use resources_core::service::Failure;

use crate::broker::{self, Broker};

/// At most this many messages are received at once. The queue's size limit bounds their memory.
pub(super) const PREFETCH: NonZeroU16 = NonZeroU16::MAX;

/// How long to wait for the broker.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// On NATS, how long to wait for a message that is known to be in the queue. The server may have
/// sent it to an earlier reader that has exited, and redelivers it only 10 s later. That can still
/// happen 5 s after the reader's exit: while anybody subscribes to all subjects (`>`), the server
/// does not notice that the reader is gone, and goes on serving its requests.
const REDELIVERY_TIMEOUT: Duration = Duration::from_secs(25);

/// The broker does not signal the end of the queue. Once the expected number of messages has
/// arrived, the queue counts as empty if no further message arrives for this long.
const END_AFTER: Duration = Duration::from_millis(500);

/// A subscription to the rejected messages. Messages that are not removed return to their position
/// in the queue, even if this program is killed.
#[derive(Debug)]
pub(super) struct RejectedQueue {
    pub(super) broker: Broker,
    subscription: Subscription,
    /// The queue's length before it was read, or 0 if the broker does not report it.
    counted: usize,
}

impl RejectedQueue {
    pub(super) async fn open(args: &BusArgs) -> Result<Self, Failure> {
        let config = broker::config(args)?;
        let counted = tokio::time::timeout(CONNECT_TIMEOUT, count(&config)).await;
        let broker = Broker::open(config);
        let counted = counted.map_err(|_| broker.unreachable(CONNECT_TIMEOUT))?.unwrap_or(0);
        let subscription = broker.bus.subscribe(Source::Rejected, PREFETCH);
        Ok(Self { broker, subscription, counted })
    }

    /// Receives up to `limit` messages, oldest first.
    pub(super) async fn receive(&mut self, limit: usize) -> Result<Vec<Delivery>, Failure> {
        let Self { broker, subscription, counted } = self;
        tokio::select! {
            ready = tokio::time::timeout(CONNECT_TIMEOUT, subscription.ready()) => {
                ready.map_err(|_| broker.unreachable(CONNECT_TIMEOUT))?;
            }
            failure = broker.refused() => return Err(failure),
        }
        let expected = limit.min(*counted).min(PREFETCH.get().into());
        let is_nats = broker.url.protocol() == Some(Protocol::Nats);
        let counted_timeout = if is_nats { REDELIVERY_TIMEOUT } else { CONNECT_TIMEOUT };
        let mut messages = Vec::new();
        while messages.len() < limit {
            let wait = if messages.len() < expected { counted_timeout } else { END_AFTER };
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

    /// Removes `message` permanently. Returns `false` if the connection to the broker broke before
    /// the request was sent.
    pub(super) async fn remove(&mut self, message: &Delivery) -> bool {
        self.subscription.acknowledge_one(message.receipt).await
    }
}

/// The length of the queue, if this user may see it.
async fn count(config: &BusConfig) -> Option<usize> {
    let mut inspector = Inspector::connect(config).await.ok()?;
    let count = inspector.rejected_count().await;
    inspector.close().await;
    count.ok()??.try_into().ok()
}
