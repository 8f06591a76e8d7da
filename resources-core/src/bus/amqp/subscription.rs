//! Implements the reader's side of a RabbitMQ subscription: it takes deliveries, and acknowledges
//! them in batches. The other side is the *link*, a background task in `consume` that provides a
//! new *session* after each reconnect.

use std::num::NonZeroU16;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use futures_util::StreamExt as _;
use lapin::Channel;
use lapin::message::Delivery as AmqpDelivery;
use lapin::options::BasicAckOptions;
use resources_service::lock;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::{CancellationToken, DropGuard};

use super::RabbitMq;
use super::connect::reason;
use super::consume::{ConsumeWorker, LastRead, Session, consumer_ended};
use super::delivery::received;
use crate::bus::session::Links;
use crate::bus::{Delivery, Link, Receipt, Source};

/// When acknowledgements are sent. Each one wakes the broker, so one covers many deliveries.
#[derive(Debug)]
struct Batching {
    /// The number of deliveries that one acknowledgement covers.
    deliveries: u64,
    /// How long an acknowledgement waits for others to batch with.
    linger: Duration,
}

impl Batching {
    fn new(source: &Source, prefetch: NonZeroU16) -> Self {
        let prefetch = u64::from(prefetch.get());
        if source.start().is_some() {
            // On a stream an acknowledgement only frees prefetch, so it is needed only when that
            // runs low, and before the broker's timeout for acknowledgements.
            Self { deliveries: (prefetch / 2).max(1), linger: Duration::from_secs(5) }
        } else {
            // A queue redelivers what was not acknowledged when its reader dies.
            Self { deliveries: (prefetch / 8).clamp(1, 64), linger: Duration::from_millis(20) }
        }
    }
}

/// Takes deliveries directly from lapin's consumer, because a task in between would cost one more
/// wake-up for each message.
#[derive(Debug)]
pub(in crate::bus) struct Subscription {
    sessions: mpsc::Receiver<Session>,
    session: Option<Session>,
    /// Dropping the subscription ends its link.
    _closing: DropGuard,
    is_ready: watch::Receiver<bool>,
    link: watch::Receiver<Link>,
    last_read: LastRead,
    batching: Batching,
}

impl Subscription {
    pub(super) fn start(links: &Links<RabbitMq>, source: Source, prefetch: NonZeroU16) -> Self {
        let (sender, sessions) = mpsc::channel(1);
        let (ready, is_ready) = watch::channel(false);
        let last_read = LastRead::default();
        let closing = links.closing.child_token();
        let batching = Batching::new(&source, prefetch);
        let worker = ConsumeWorker {
            names: links.connector.config.names.clone(),
            closing: closing.clone(),
            source,
            prefetch: prefetch.get(),
            sessions: sender,
            sessions_opened: 0,
            over: CancellationToken::new(),
            ready,
            last_read: Arc::clone(&last_read),
        };
        Self {
            sessions,
            session: None,
            link: links.start(closing.clone(), worker),
            _closing: closing.drop_guard(),
            is_ready,
            last_read,
            batching,
        }
    }

    pub(in crate::bus) fn link(&self) -> watch::Receiver<Link> {
        self.link.clone()
    }

    pub(in crate::bus) async fn next(&mut self) -> Option<Delivery> {
        loop {
            if let Some(delivery) = self.try_next() {
                return Some(delivery);
            }
            let Some(session) = &mut self.session else {
                self.session = Some(self.sessions.recv().await?);
                continue;
            };
            let Session { acknowledged, due, due_since, .. } = *session;
            let delivered = tokio::select! {
                biased;
                // The session's remaining messages are delivered again in the next one.
                () = session.over.cancelled() => continue,
                delivered = session.consumer.next() => delivered,
                () = sleep_until(due_since + self.batching.linger), if due > acknowledged => {
                    self.flush().await;
                    continue;
                }
            };
            if let Some(delivery) = self.take(delivered) {
                return Some(delivery);
            }
        }
    }

    pub(in crate::bus) fn try_next(&mut self) -> Option<Delivery> {
        if self.session.as_ref().is_some_and(|session| session.over.is_cancelled()) {
            self.session = None;
        }
        if self.session.is_none() {
            self.session = self.sessions.try_recv().ok();
        }
        let session = self.session.as_mut()?;
        let delivered = match session.first.take() {
            Some(first) => Some(Ok(first)),
            // This function must not wait, so poll once with a waker that does nothing. Awaiting
            // the consumer instead would cost a wake-up.
            None => match session.consumer.poll_next_unpin(&mut Context::from_waker(Waker::noop()))
            {
                Poll::Ready(delivered) => delivered,
                Poll::Pending => return None,
            },
        };
        self.take(delivered)
    }

    /// Returns a delivery to the reader. An error or the end of the consumer is reported to the
    /// link.
    fn take(&mut self, delivered: Option<lapin::Result<AmqpDelivery>>) -> Option<Delivery> {
        let session = self.session.as_mut()?;
        let error = match delivered {
            Some(Ok(delivery)) => {
                let delivery = received(session.number, delivery);
                if let Some(offset) = delivery.offset {
                    *lock(&self.last_read) = Some((offset, delivery.body.clone()));
                }
                return Some(delivery);
            }
            Some(Err(error)) => error.into(),
            None => consumer_ended(),
        };
        if let Some(broken) = session.broken.take() {
            // Sending fails if the link has already noticed the error by itself.
            drop(broken.send(error));
        }
        self.session = None;
        None
    }

    pub(in crate::bus) async fn acknowledge_through(&mut self, receipt: Receipt) {
        let session = self.session.as_mut().filter(|session| session.number == receipt.session);
        let Some(session) = session else { return };
        if session.due == session.acknowledged {
            session.due_since = Instant::now();
        }
        session.due = session.due.max(receipt.tag);
        if session.due - session.acknowledged >= self.batching.deliveries {
            self.flush().await;
        }
    }

    pub(in crate::bus) async fn acknowledge_one(&mut self, receipt: Receipt) -> bool {
        match &self.session {
            Some(session) if session.number == receipt.session && !session.over.is_cancelled() => {
                acknowledge(&session.channel, receipt.tag, false).await
            }
            _ => false,
        }
    }

    pub(in crate::bus) async fn flush(&mut self) {
        let Some(session) = &mut self.session else { return };
        if session.due > session.acknowledged {
            // Mark the deliveries as acknowledged before the `await`. If this future is dropped
            // there, they must not be acknowledged a second time.
            session.acknowledged = session.due;
            acknowledge(&session.channel, session.due, true).await;
        }
    }

    pub(in crate::bus) async fn ready(&mut self) -> bool {
        self.is_ready.wait_for(|is_ready| *is_ready).await.is_ok()
    }
}

/// Acknowledges the delivery with `tag`. With `multiple`, also acknowledges all earlier deliveries.
/// Returns whether the acknowledgement was sent.
async fn acknowledge(channel: &Channel, tag: u64, multiple: bool) -> bool {
    let acknowledged = channel.basic_ack(tag, BasicAckOptions { multiple }).await;
    acknowledged
        .inspect_err(|error| {
            tracing::debug!(reason = reason(error), "not acknowledged; it will be redelivered");
        })
        .is_ok()
}
