//! Publishes messages to the exchange or to the rejected queue, over any transport.

use std::time::Instant;

use tokio::sync::watch;

use super::confirm::PublishError;
use super::{Backoff, Delivery, Link, Message, Transport, amqp, memory, nats, over_transport};
use crate::telemetry::{Span, metrics};
use resources_model::contract::Rejection;

/// Publishes messages and waits for the broker to confirm each.
///
/// Cloning is cheap. All clones share one link (a connection that is made again after an error),
/// and one *window*: the limit on how many messages may be unconfirmed at a time.
#[derive(Debug, Clone)]
pub struct Publisher(pub(super) Transport<amqp::Publisher, nats::Publisher, memory::Publisher>);

impl Publisher {
    /// Watches the state of this publisher's link, regardless of the bus's other links.
    #[must_use]
    pub fn link(&self) -> watch::Receiver<Link> {
        over_transport!(&self.0, publisher => publisher.link())
    }

    /// Publishes `message` and waits for its confirm. It first waits while the link is down, or
    /// while the window of unconfirmed messages is full.
    ///
    /// Many calls may be in flight; messages leave in the order in which the calls were first
    /// polled. Calls that fail with `LinkDown` fail together, in no order. A call that is
    /// dropped may still have published.
    ///
    /// # Errors
    /// See [`PublishError`]; `LinkDown` and `NotAccepted` are worth another try.
    pub async fn publish(&self, message: &Message) -> Result<(), PublishError> {
        let (metrics, started) = (metrics::bus(), Instant::now());
        let _pending = metrics.pending();
        let span = Span::of(Some(message.trace));
        let outcome = over_transport!(&self.0, publisher => publisher.publish(message).await);
        let failure = outcome.as_ref().err().map(PublishError::cause);
        metrics.published(message.topic.as_str(), started.elapsed().as_secs_f64(), failure);
        span.end_send(message.into(), failure);
        outcome
    }

    /// Like [`publish`](Self::publish), retried until the broker has it.
    ///
    /// # Errors
    /// `Unroutable`, `Refused` and `Closed`, which retrying cannot fix.
    pub async fn publish_until_confirmed(&self, message: &Message) -> Result<(), PublishError> {
        retry(|| self.publish(message)).await
    }

    /// Rejects `delivery`: publishes it to the rejected queue, with `reason` in a header,
    /// and waits for the confirm. The caller then acknowledges the delivery.
    ///
    /// # Errors
    /// `Closed`, or `Unroutable` when the rejected queue was deleted.
    pub async fn reject(
        &self,
        delivery: &Delivery,
        reason: &Rejection,
    ) -> Result<(), PublishError> {
        let reason = reason.to_string();
        retry(|| self.publish_rejected(delivery, &reason)).await
    }

    /// Puts a message of our own that could not be published into the rejected queue, with `reason`
    /// in a header, and waits for the confirm.
    ///
    /// # Errors
    /// As [`reject`](Self::reject).
    pub async fn reject_message(
        &self,
        message: &Message,
        reason: &str,
    ) -> Result<(), PublishError> {
        let delivery = Delivery::from(message);
        retry(|| self.publish_rejected(&delivery, reason)).await
    }

    async fn publish_rejected(
        &self,
        delivery: &Delivery,
        reason: &str,
    ) -> Result<(), PublishError> {
        let span = Span::of(delivery.trace);
        let outcome = over_transport!(&self.0, publisher => {
            publisher.publish_rejected(delivery, reason).await
        });
        let failure = outcome.as_ref().err().map(PublishError::cause);
        metrics::bus().rejected(&delivery.topic, failure);
        span.end_reject(delivery.into(), failure);
        outcome
    }

    /// The former name of [`reject`](Self::reject).
    ///
    /// # Errors
    /// As [`reject`](Self::reject).
    #[doc(hidden)]
    #[deprecated(note = "use `reject`")]
    pub async fn set_aside(
        &self,
        delivery: &Delivery,
        reason: &Rejection,
    ) -> Result<(), PublishError> {
        self.reject(delivery, reason).await
    }

    /// The former name of [`reject_message`](Self::reject_message).
    ///
    /// # Errors
    /// As [`reject`](Self::reject).
    #[doc(hidden)]
    #[deprecated(note = "use `reject_message`")]
    pub async fn give_up(&self, message: &Message, reason: &str) -> Result<(), PublishError> {
        self.reject_message(message, reason).await
    }
}

/// Repeats an attempt to publish until it succeeds or fails permanently.
async fn retry<F>(attempt: impl Fn() -> F) -> Result<(), PublishError>
where
    F: Future<Output = Result<(), PublishError>>,
{
    let mut backoff = Backoff::default();
    loop {
        match attempt().await {
            // No backoff is needed: the next attempt itself waits until the link is up again.
            Err(PublishError::LinkDown) => {}
            Err(PublishError::NotAccepted) => tokio::time::sleep(backoff.next_wait()).await,
            settled => return settled,
        }
    }
}
