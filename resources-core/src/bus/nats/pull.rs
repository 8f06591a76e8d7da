//! Receives from one JetStream consumer, by requesting as many messages as the prefetch allows.

use std::task::{Context, Poll};
use std::time::Duration;

use async_nats::{HeaderName, Message, StatusCode, Subject, Subscriber};
use futures_util::StreamExt as _;

use super::api::nanoseconds;
use super::connection::Connection;
use super::headers;
use crate::bus::session::SessionError;

/// How long a pull request stays open. The server reports each expiry, which shows that the
/// consumer is alive. The time is short to limit the harm of a dead reader. If any client
/// subscribes to `>`, the server believes that the reader's inbox is still read, and keeps sending
/// messages there until the reader's requests expire.
const REQUEST_EXPIRY: Duration = Duration::from_secs(5);

/// If neither a message nor an expiry arrives for this long, the requests count as lost.
const IDLE_TIMEOUT: Duration = Duration::from_secs(18);

/// The heartbeat interval of a consumer in a cluster, where its node may die unnoticed.
pub(super) const HEARTBEAT: Duration = Duration::from_secs(1);

/// Replaces [`IDLE_TIMEOUT`] when there are heartbeats. This timeout plus the leader election that
/// follows must stay below 15 s, after which the observer reports hosts as offline.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(3);

/// The maximum number of messages in transit. A body may have 256 KiB, so this many stay below the
/// 64 MiB of unread data at which the server disconnects a client.
const MAX_REQUESTED: usize = 240;

/// The header of an expired request that says how many of its messages were not delivered.
const UNDELIVERED: HeaderName = HeaderName::from_static("Nats-Pending-Messages");

/// The pull requests to one consumer. It counts the messages that are in transit, and those that
/// the reader is still processing.
#[derive(Debug)]
pub(super) struct Pull {
    pub(super) stream: String,
    pub(super) consumer: String,
    request_subject: Subject,
    inbox: Subject,
    messages: Subscriber,
    prefetch: usize,
    /// Messages that were asked for and have not arrived.
    requested: usize,
    /// Messages that have arrived and still occupy a slot of the prefetch.
    unreleased: usize,
    has_heartbeats: bool,
    /// How long nothing has arrived although a request was open.
    idle_for: Duration,
}

/// A message of a consumer.
#[derive(Debug)]
pub(super) struct Pulled {
    pub(super) message: Message,
    /// The subject for its acknowledgement.
    pub(super) reply: Subject,
    /// How often it was delivered, including this time.
    pub(super) deliveries: u64,
    /// Its number in the stream, from 1.
    pub(super) sequence: u64,
}

impl Pull {
    pub(super) async fn open(
        connection: &Connection,
        stream: String,
        consumer: String,
        prefetch: usize,
    ) -> Result<Self, SessionError> {
        let request_subject = format!("$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}").into();
        let (inbox, messages) = connection.subscribe_to_inbox().await?;
        Ok(Self {
            stream,
            consumer,
            request_subject,
            inbox,
            messages,
            prefetch,
            requested: 0,
            unreleased: 0,
            has_heartbeats: connection.is_in_cluster(),
            idle_for: Duration::ZERO,
        })
    }

    /// Requests more messages. To keep requests few, it waits until half of the prefetch is free,
    /// unless no request is open.
    pub(super) async fn request(&mut self, connection: &Connection) -> Result<(), SessionError> {
        let window = self.prefetch.saturating_sub(self.unreleased).min(MAX_REQUESTED);
        let batch = window.saturating_sub(self.requested);
        if batch == 0 || (self.requested > 0 && batch < self.prefetch.min(MAX_REQUESTED) / 2) {
            return Ok(());
        }
        self.requested += batch;
        let expires = nanoseconds(REQUEST_EXPIRY);
        let heartbeat = if self.has_heartbeats { nanoseconds(HEARTBEAT) } else { 0 };
        let body =
            format!(r#"{{"batch":{batch},"expires":{expires},"idle_heartbeat":{heartbeat}}}"#);
        connection
            .publish(self.request_subject.clone(), Some(self.inbox.clone()), body.into())
            .await
    }

    /// Frees the prefetch slot of one message.
    pub(super) const fn release(&mut self) {
        self.unreleased = self.unreleased.saturating_sub(1);
    }

    /// Polls for the next message. `None` means a status message, after which a new request may be
    /// needed.
    pub(super) fn poll_next(
        &mut self,
        context: &mut Context<'_>,
    ) -> Poll<Result<Option<Pulled>, SessionError>> {
        self.messages.poll_next_unpin(context).map(|message| {
            let mut message =
                message.ok_or_else(|| SessionError::unreachable("the connection ended"))?;
            self.idle_for = Duration::ZERO;
            // Tell real messages from the server's status messages by their reply subject. The
            // status field is not reliable, because a sender can set it.
            let Some(reply) = message.reply.take() else {
                return self.handle_status(&message).map(|()| None);
            };
            let Some((deliveries, sequence)) = numbers(&reply) else { return Ok(None) };
            self.requested = self.requested.saturating_sub(1);
            self.unreleased += 1;
            Ok(Some(Pulled { message, reply, deliveries, sequence }))
        })
    }

    fn handle_status(&mut self, status_message: &Message) -> Result<(), SessionError> {
        let undelivered =
            headers::get(status_message, UNDELIVERED).and_then(|text| text.parse().ok());
        match (status_message.status, undelivered) {
            (None | Some(StatusCode::IDLE_HEARTBEAT), _) => Ok(()),
            (Some(StatusCode::TIMEOUT), Some(undelivered)) => {
                self.requested = self.requested.saturating_sub(undelivered);
                Ok(())
            }
            _ => {
                Err(self
                    .ended(status_message.description.as_deref().unwrap_or("it does not exist")))
            }
        }
    }

    /// Records that `time` has passed, and fails if the consumer has now been idle for too long.
    pub(super) fn advance(&mut self, time: Duration) -> Result<(), SessionError> {
        self.idle_for = if self.requested == 0 { Duration::ZERO } else { self.idle_for + time };
        let timeout = if self.has_heartbeats { HEARTBEAT_TIMEOUT } else { IDLE_TIMEOUT };
        if self.idle_for > timeout { Err(self.ended("it does not respond")) } else { Ok(()) }
    }

    /// Whether the consumer has stopped responding, so that no request to it is worth waiting for.
    pub(super) fn is_lost(&self) -> bool {
        self.has_heartbeats && self.idle_for > HEARTBEAT_TIMEOUT
    }

    fn ended(&self, cause: &str) -> SessionError {
        SessionError::unreachable(format_args!("the consumer of `{}` ended: {cause}", self.stream))
    }

    /// Asks the server to send no more. Messages that are on their way still arrive.
    pub(super) async fn stop(&mut self) -> bool {
        self.messages.drain().await.is_ok()
    }

    /// After [`stop`](Self::stop), yields the reply subject of each message that was still in
    /// transit.
    pub(super) async fn next_left(&mut self) -> Option<Subject> {
        loop {
            if let Some(reply) = self.messages.next().await?.reply {
                return Some(reply);
            }
        }
    }
}

/// Parses a message's delivery count and stream sequence from its reply subject. The subject is
/// `$JS.ACK.<stream>.<consumer>.<deliveries>.<sequence>.…`, with 9 words. A newer form has at least
/// 11, with a domain and an account before the stream.
fn numbers(reply: &str) -> Option<(u64, u64)> {
    let rest = reply.strip_prefix("$JS.ACK.")?;
    let is_short = rest.bytes().filter(|byte| *byte == b'.').count() == 6;
    let mut words = rest.as_bytes().split(|byte| *byte == b'.').skip(if is_short { 2 } else { 4 });
    let mut number = || std::str::from_utf8(words.next()?).ok()?.parse().ok();
    Some((number()?, number()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_forms_of_acknowledgement_subjects_are_read() {
        assert_eq!(numbers("$JS.ACK.M.analyzers.2.70.75.1798230614000000000.9"), Some((2, 70)));
        assert_eq!(numbers("$JS.ACK._.ACCOUNT.M.7.2.70.75.1798230614000000000.9"), Some((2, 70)));
        assert_eq!(numbers("_INBOX.a.1"), None);
    }
}
