//! Defines the messages that are published and received, and their positions and receipts.

use bytes::Bytes;
use resources_model::fingerprint;
use serde::Serialize;

use crate::telemetry::MessageInfo;
use resources_model::contract::{Topic, TraceParent};

/// A message to publish.
#[derive(Debug, Clone)]
pub struct Message {
    /// The key it is published to.
    pub topic: Topic,
    /// The body, JSON in UTF-8.
    pub body: Bytes,
    /// When the reported event happened, in milliseconds since the Unix epoch.
    pub timestamp_ms: u64,
    /// The trace it belongs to.
    pub trace: TraceParent,
}

impl Message {
    /// Makes a message of `value` as JSON.
    ///
    /// # Errors
    /// Only for types that JSON cannot represent, such as maps whose keys are not strings.
    pub fn json<T: Serialize>(
        topic: Topic,
        value: &T,
        timestamp_ms: u64,
        trace: TraceParent,
    ) -> serde_json::Result<Self> {
        Ok(Self { topic, body: serde_json::to_vec(value)?.into(), timestamp_ms, trace })
    }
}

/// A received message.
#[derive(Debug, Clone)]
pub struct Delivery {
    /// The routing key, not validated.
    pub topic: Box<str>,
    /// The body, not validated. One that is far above the 256 KiB that a message may have is cut to
    /// 272 KiB.
    pub body: Bytes,
    /// The sender's time of the message: milliseconds since the Unix epoch, UTC. RabbitMQ
    /// carries whole seconds.
    pub timestamp_ms: Option<u64>,
    /// The trace it belongs to, when the sender gave one.
    pub trace: Option<TraceParent>,
    /// Whether it may have been delivered before.
    pub redelivered: bool,
    /// Its offset in the stream, when it comes from one.
    pub offset: Option<u64>,
    /// Why it was rejected, when it comes from the rejected queue.
    pub rejection: Option<Box<str>>,
    /// The handle for acknowledging the delivery; see
    /// [`Subscription::acknowledge_through`](super::Subscription::acknowledge_through).
    pub receipt: Receipt,
}

impl Delivery {
    /// Its position in the stream, when it comes from one.
    #[must_use]
    pub fn position(&self) -> Option<Position> {
        self.offset.map(|offset| Position::of(offset, &self.body))
    }
}

impl From<&Message> for Delivery {
    /// A first delivery of the message.
    fn from(message: &Message) -> Self {
        Self {
            topic: message.topic.as_str().into(),
            body: message.body.clone(),
            timestamp_ms: Some(message.timestamp_ms),
            trace: Some(message.trace),
            redelivered: false,
            offset: None,
            rejection: None,
            receipt: Receipt { session: 0, tag: 0 },
        }
    }
}

impl<'a> From<&'a Delivery> for MessageInfo<'a> {
    fn from(delivery: &'a Delivery) -> Self {
        let Delivery { topic, body, offset, .. } = delivery;
        Self { topic, body_bytes: body.len(), offset: *offset }
    }
}

impl<'a> From<&'a Message> for MessageInfo<'a> {
    fn from(message: &'a Message) -> Self {
        Self { topic: message.topic.as_str(), body_bytes: message.body.len(), offset: None }
    }
}

/// The position of one message in a stream, from which reading can resume after a reconnect or a
/// restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The message's number since the stream was declared, from 0.
    pub offset: u64,
    /// The [`fingerprint`](fn@fingerprint) of the message's body. A different fingerprint at this
    /// offset means that the stream was deleted and declared again.
    pub fingerprint: u64,
}

impl Position {
    /// The position at `offset` of the message with this body.
    #[must_use]
    pub fn of(offset: u64, body: &[u8]) -> Self {
        Self { offset, fingerprint: fingerprint(body) }
    }
}

/// Identifies one delivery of one subscription, to acknowledge it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Receipt {
    /// The number of the session (one connection to the broker) that delivered the message. A tag
    /// is only valid within its session.
    pub(super) session: u64,
    /// Counts the deliveries of a session, from 1.
    pub(super) tag: u64,
}

impl Receipt {
    /// Whether both deliveries came in the same session, which means that the connection to the
    /// broker did not break between them.
    #[must_use]
    pub const fn is_same_session(&self, other: &Self) -> bool {
        self.session == other.session
    }

    /// Whether this delivery came before `other`, in the same session.
    pub(super) const fn is_before(&self, other: &Self) -> bool {
        self.is_same_session(other) && self.tag < other.tag
    }

    /// The former name of [`is_same_session`](Self::is_same_session).
    #[doc(hidden)]
    #[must_use]
    #[deprecated(note = "use `is_same_session`")]
    pub const fn is_of_session_of(&self, other: &Self) -> bool {
        self.is_same_session(other)
    }
}
