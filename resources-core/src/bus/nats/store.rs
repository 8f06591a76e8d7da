//! Publishes one message to a stream, and waits for the stream's confirm.

use async_nats::{HeaderMap, Subject};
use bytes::Bytes;
use serde_json::Value;

use super::api::Failure;
use super::connection::{Connection, PendingReply, RequestError};
use super::headers::{self, COPY, HEADER_BYTES, REJECTION};
use super::subjects::rejected_subject;
use crate::bus::Delivery;
use crate::bus::topology::MAX_REASON_CHARS;

/// The first bytes of a confirm. Comparing them avoids parsing the JSON. A refusal starts with its
/// error instead.
const USUAL_CONFIRM: &[u8] = br#"{"stream":"#;

/// Why a message is not stored.
#[derive(Debug)]
pub(super) enum NotStored {
    NoReply(RequestError),
    /// The stream refused the message, with this reason.
    NotAccepted(String),
}

impl From<RequestError> for NotStored {
    fn from(error: RequestError) -> Self {
        Self::NoReply(error)
    }
}

/// A message as it is sent.
#[derive(Debug)]
pub(super) struct Outgoing {
    pub(super) subject: Subject,
    pub(super) headers: HeaderMap,
    pub(super) body: Bytes,
}

impl Outgoing {
    /// A copy of this message on `subject`, for a named listener that would not get the original
    /// (see the module `listener`).
    pub(super) fn copy(&self, subject: String) -> Self {
        let mut headers = self.headers.clone();
        headers.insert(COPY, "true");
        Self { subject: subject.into(), headers, body: self.body.clone() }
    }

    /// A message that republishes `delivery` on `subject`.
    pub(super) fn again(subject: String, delivery: &Delivery) -> Self {
        let headers = headers::of(delivery.timestamp_ms, delivery.trace);
        Self { subject: subject.into(), headers, body: delivery.body.clone() }
    }

    /// The message that stores `delivery` in the stream of rejected messages. A body that leaves no
    /// space for the reason is truncated. Otherwise the message could not be rejected, and would be
    /// redelivered forever.
    pub(super) fn rejected(connection: &Connection, delivery: &Delivery, reason: &str) -> Self {
        let mut this = Self::again(rejected_subject(connection.names(), &delivery.topic), delivery);
        let mut reason: String = reason.chars().take(MAX_REASON_CHARS).collect();
        let max_bytes = connection.max_message_bytes().saturating_sub(HEADER_BYTES);
        if this.body.len() > max_bytes {
            this.body.truncate(max_bytes);
            reason += &format!("; only its first {max_bytes} bytes are kept");
        }
        this.headers.insert(REJECTION, reason);
        this
    }

    pub(super) async fn send(
        self,
        connection: &Connection,
    ) -> Result<PendingReply<'_>, RequestError> {
        connection.send(self.subject, Some(self.headers), self.body, is_stream_reply).await
    }

    /// Sends the message and waits for the confirm.
    pub(super) async fn store(self, connection: &Connection) -> Result<(), NotStored> {
        confirm(self.send(connection).await?).await
    }
}

/// Whether a reply is a stream's confirm or refusal, rather than the reply of some subscriber.
fn is_stream_reply(body: &[u8]) -> bool {
    body.starts_with(USUAL_CONFIRM)
        || serde_json::from_slice::<Value>(body).is_ok_and(|reply| {
            reply["seq"].is_u64() && reply["stream"].is_string()
                || reply["error"]["err_code"].is_u64()
        })
}

/// Waits for the confirm of a message that was sent.
pub(super) async fn confirm(reply: PendingReply<'_>) -> Result<(), NotStored> {
    let body = reply.body().await?;
    if body.starts_with(USUAL_CONFIRM) {
        return Ok(());
    }
    Failure::in_reply(&body)
        .map_or(Ok(()), |failure| Err(NotStored::NotAccepted(failure.description)))
}
