//! Publishes on one channel in confirm mode, where each message is confirmed, returned or refused.
//!
//! Every message has AMQP's `mandatory` flag, so a message that no queue takes is returned as
//! `Unroutable` instead of being lost.

use std::collections::HashSet;
use std::pin::pin;
use std::sync::Mutex as StdMutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;
use std::time::Duration;

use futures_util::poll;
use lapin::message::BasicReturnMessage;
use lapin::options::{BasicPublishOptions, ConfirmSelectOptions};
use lapin::types::ShortString;
use lapin::{BasicProperties, Channel, Confirmation, Connection, ErrorKind};
use resources_service::lock;
use tokio::sync::MutexGuard;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use crate::bus::session::SessionError;

/// A broker counts as broken if it confirms nothing for this long, although it is connected and has
/// no alarm. A quorum queue that has lost its majority behaves like that.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(30);

/// One channel in confirm mode.
#[derive(Debug)]
pub(super) struct ConfirmChannel {
    channel: Channel,
    /// Cancelled at the end of the session, and at the first error, because a channel that has
    /// refused a message sends no more confirms. New messages then wait for the next channel.
    pub(super) broken: CancellationToken,
    /// The error that closed the channel.
    reason: StdMutex<Option<SessionError>>,
    /// Cancelled at the first negative confirm (nack).
    pub(super) nacked: CancellationToken,
    /// The number of messages that were published on this channel.
    published: AtomicU64,
    /// How many of the published messages no longer wait for a confirm.
    settled: AtomicU64,
    returned: Returned,
}

/// A message as it is sent.
#[derive(Debug, Clone)]
pub(super) struct Outgoing<'a> {
    pub(super) exchange: ShortString,
    pub(super) topic: &'a str,
    pub(super) body: &'a [u8],
    pub(super) properties: BasicProperties,
}

/// What the broker did with a message.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Confirmed,
    NotAccepted,
    /// No queue is bound to the message's key.
    Returned,
}

impl ConfirmChannel {
    pub(super) async fn open(connection: &Connection) -> lapin::Result<Self> {
        let channel = connection.create_channel().await?;
        channel.confirm_select(ConfirmSelectOptions::default()).await?;
        Ok(Self {
            channel,
            broken: CancellationToken::new(),
            reason: StdMutex::new(None),
            nacked: CancellationToken::new(),
            published: AtomicU64::new(0),
            settled: AtomicU64::new(0),
            returned: Returned::default(),
        })
    }

    /// Publishes a message and waits for its confirm. `gate` is the lock that keeps messages in
    /// order. It is released as soon as this message is queued for sending. An error ends the
    /// channel.
    pub(super) async fn publish(
        &self,
        gate: MutexGuard<'_, ()>,
        outgoing: Outgoing<'_>,
    ) -> lapin::Result<Outcome> {
        let id = self.published.fetch_add(1, Ordering::Relaxed);
        // The message also counts as settled if the caller drops this future.
        let _settling = Settling(&self.settled);
        let outcome = self.send(gate, id, outgoing).await;
        outcome.inspect_err(|error| {
            // Keep the error that closed the channel, not a later "channel is closed".
            if !matches!(error.kind(), ErrorKind::InvalidChannelState(..)) {
                lock(&self.reason).get_or_insert_with(|| error.clone().into());
            }
            self.broken.cancel();
        })
    }

    async fn send(
        &self,
        gate: MutexGuard<'_, ()>,
        id: u64,
        outgoing: Outgoing<'_>,
    ) -> lapin::Result<Outcome> {
        let Outgoing { exchange, topic, body, properties } = outgoing;
        // With `mandatory`, a message that no queue takes is returned instead of being lost.
        let options = BasicPublishOptions { mandatory: true, ..Default::default() };
        // The key fits into 255 bytes: it is a `Topic`, or a key that the broker delivered.
        let topic = ShortString::from(topic);
        let properties = properties.with_message_id(id.to_string().into());
        let mut write =
            pin!(self.channel.basic_publish(exchange, topic, options, body, properties));
        // The first poll queues the frames, which fixes the order. Later messages need not wait for
        // the write.
        let written = poll!(&mut write);
        drop(gate);
        let confirm = match written {
            Poll::Ready(confirm) => confirm?,
            Poll::Pending => write.await?,
        };
        Ok(match confirm.await? {
            Confirmation::Nack(carried) => {
                self.nacked.cancel();
                // After a nack the outcome is always `NotAccepted`. Call `outcome_of` anyway,
                // because it also updates the set of returned ids.
                self.returned.outcome_of(id, carried.as_ref().map(id_of));
                Outcome::NotAccepted
            }
            Confirmation::Ack(carried) => self.returned.outcome_of(id, carried.as_ref().map(id_of)),
            Confirmation::NotRequested => Outcome::Confirmed,
        })
    }

    /// Resolves when the channel has ended, with the reason if it is known. Also resolves when
    /// messages have waited too long without any confirm.
    pub(super) async fn failed(&self, connection: &Connection) -> Option<SessionError> {
        tokio::select! {
            () = self.broken.cancelled() => lock(&self.reason).take(),
            error = self.stalled(connection) => Some(error),
        }
    }

    async fn stalled(&self, connection: &Connection) -> SessionError {
        let mut settled_before = self.settled.load(Ordering::Relaxed);
        let mut idle_since = Instant::now();
        loop {
            tokio::time::sleep(CONFIRM_TIMEOUT / 6).await;
            let status = connection.status();
            if !status.connected() {
                return SessionError::unreachable("the connection ended");
            }
            let settled = self.settled.load(Ordering::Relaxed);
            let waiting = self.published.load(Ordering::Relaxed) > settled;
            if !waiting || status.blocked() || settled != settled_before {
                (settled_before, idle_since) = (settled, Instant::now());
            } else if idle_since.elapsed() >= CONFIRM_TIMEOUT {
                return SessionError::unreachable(format_args!(
                    "the broker confirmed nothing for {CONFIRM_TIMEOUT:?}; most nodes of its \
                     cluster may be down"
                ));
            }
        }
    }
}

/// Counts a message as settled when it is dropped.
struct Settling<'a>(&'a AtomicU64);

impl Drop for Settling<'_> {
    fn drop(&mut self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

/// The ids of returned messages whose confirm has not arrived yet.
#[derive(Debug, Default)]
struct Returned(StdMutex<HashSet<u64>>);

impl Returned {
    /// Determines the outcome of the message `id` from its confirm. lapin attaches returned
    /// messages to confirms. `carried` is `Some` if one was attached to this confirm, and contains
    /// that returned message's id if it has one.
    ///
    /// When the broker confirms several messages at once, a returned message may be attached to the
    /// confirm of any of them. So if the attached message is not `id`, it is uncertain whether `id`
    /// was returned too, and it must be published again.
    fn outcome_of(&self, id: u64, carried: Option<Option<u64>>) -> Outcome {
        let mut returned = lock(&self.0);
        returned.extend(carried.flatten());
        if returned.remove(&id) {
            Outcome::Returned
        } else if carried.is_some() {
            Outcome::NotAccepted
        } else {
            Outcome::Confirmed
        }
    }
}

/// The id with which we published `message`, if it has one.
fn id_of(message: &BasicReturnMessage) -> Option<u64> {
    let id = message.delivery.properties.message_id().as_ref()?;
    id.as_str().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_return_belongs_to_the_message_whose_id_it_has() {
        let returned = Returned::default();
        assert_eq!(returned.outcome_of(1, None), Outcome::Confirmed);
        assert_eq!(returned.outcome_of(2, Some(Some(2))), Outcome::Returned);
        // The return of 5 arrives with the confirm of 3, so the outcome of 3 is uncertain.
        assert_eq!(returned.outcome_of(3, Some(Some(5))), Outcome::NotAccepted);
        assert_eq!(returned.outcome_of(4, None), Outcome::Confirmed);
        assert_eq!(returned.outcome_of(5, None), Outcome::Returned);
        // A return without our id leaves the outcome uncertain too.
        assert_eq!(returned.outcome_of(6, Some(None)), Outcome::NotAccepted);
        assert!(lock(&returned.0).is_empty(), "no id is left behind");
    }
}
