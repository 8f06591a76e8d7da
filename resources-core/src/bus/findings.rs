//! Defines the results of inspecting a broker, in the same terms for every transport.

use super::Delivery;
use super::session::SessionError;
use super::topology::Queue;

/// Why the broker cannot be inspected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InspectError {
    /// No broker responded, or the connection broke.
    #[error("{0}")]
    Unreachable(String),
    /// The broker refused the login, or this user may not see what was asked for.
    #[error("{0}")]
    Refused(String),
}

impl From<SessionError> for InspectError {
    fn from(error: SessionError) -> Self {
        match error {
            SessionError::Unreachable(reason) => Self::Unreachable(reason),
            SessionError::Refused(reason) => Self::Refused(reason),
        }
    }
}

/// The information that a broker gives before authentication.
#[derive(Debug)]
pub(super) struct Greeting {
    /// The broker's software; `None` if it does not say. This is an error if the broker sent
    /// nothing after the TLS handshake, as happens when it requires a client certificate and got
    /// none.
    pub(super) product: Result<Option<Product>, SessionError>,
    /// The broker's certificate as DER; `None` without TLS.
    pub(super) certificate: Option<Vec<u8>>,
}

/// The broker's software.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Product {
    /// Such as `RabbitMQ`.
    pub name: String,
    /// Such as `4.0.3`.
    pub version: String,
}

/// A part of the *topology*: the exchanges, queues and streams that the services declare.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part {
    /// The exchange every message is published to.
    Exchange,
    /// The exchange for rejected messages.
    RejectedExchange,
    /// The queue of measures.
    Measures,
    /// The stream of analyses.
    Analyses,
    /// The stream of alerts.
    Alerts,
    /// The queue of rejected messages.
    Rejected,
    /// The queue of a named listener. Over NATS, also the stream of events that all named listeners
    /// share.
    Named,
}

impl From<Queue> for Part {
    fn from(queue: Queue) -> Self {
        match queue {
            Queue::Measures => Self::Measures,
            Queue::Analyses => Self::Analyses,
            Queue::Alerts => Self::Alerts,
            Queue::Rejected => Self::Rejected,
        }
    }
}

/// The state of one part.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartState {
    /// Which part.
    pub part: Part,
    /// Its name at the broker.
    pub name: String,
    /// Whether it exists, and its state if it does.
    pub presence: Presence,
}

/// Whether a part exists.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presence {
    /// It does not exist.
    Missing,
    /// This user may not see whether it exists. Contains the broker's reason.
    Hidden(String),
    /// It exists. If both counts are 0, they may be wrong; see [`Backlog::is_certain`].
    There {
        /// The messages that are ready for a consumer. Always 0 for an exchange or a stream.
        messages: u32,
        /// Its consumers; 0 for exchanges. NATS does not count them: 1 stands for any number.
        consumers: u32,
        /// How it compares with what the services declare.
        declaration: Declaration,
    },
}

/// How an existing part compares with what the services declare.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Declaration {
    /// The part is as the services declare it.
    Same,
    /// The part has another type or other arguments. Contains the broker's reason.
    Different(String),
    /// This user may not declare, so the part was not compared. Contains the broker's reason.
    Forbidden(String),
}

/// Why services refuse to use a part as it is, or cannot create it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// Which part.
    pub part: Part,
    /// The cause, then `; ` and the remedy.
    pub reason: String,
}

/// Whether this user may do something.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Permission {
    /// The user has the permission.
    Granted,
    /// The user lacks the permission. Contains the broker's reason.
    Denied(String),
}

/// Whether published messages get through.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Flow {
    /// Messages get through.
    Free,
    /// The broker blocks messages, as during a memory or disk alarm. Contains the broker's reason.
    HeldBack(String),
    /// Unknown, because this user may not publish the probe message. Contains the broker's reason.
    Denied(String),
}

/// How many measures (samples) are waiting in the queue, and how many analyzers read it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backlog {
    /// Measures in the queue that no analyzer has received.
    pub measures: u32,
    /// Analyzers that consume measures.
    pub consumers: u32,
}

impl Backlog {
    /// Whether the counts are reliable. For a queue whose leader is missing or slow, RabbitMQ
    /// reports the same as for an empty queue without consumers.
    #[must_use]
    pub const fn is_certain(&self) -> bool {
        self.measures > 0 || self.consumers > 0
    }
}

/// The messages that were read from the end of a stream.
#[derive(Debug, Clone)]
pub enum Glimpse {
    /// The last messages and those that arrived meanwhile, in order. Each has its time of arrival,
    /// in milliseconds since the Unix epoch.
    Seen(Vec<(u64, Delivery)>),
    /// The stream cannot be read. Contains the broker's reason.
    Denied(String),
}
