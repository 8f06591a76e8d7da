//! What an inspection finds at a broker, in the same terms for every transport.

use super::Delivery;
use super::session::SessionError;
use super::topology::Queue;

/// Why the broker cannot be inspected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InspectError {
    /// No broker answered, or the connection broke.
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

/// What a broker shows before a login.
#[derive(Debug)]
pub(super) struct Greeting {
    /// An error when it did not greet after the TLS handshake, as without a client's certificate.
    pub(super) product: Result<Option<Product>, SessionError>,
    /// As DER; `None` without TLS.
    pub(super) certificate: Option<Vec<u8>>,
}

/// The program of the broker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Product {
    /// Such as `RabbitMQ`.
    pub name: String,
    /// Such as `4.0.3`.
    pub version: String,
}

/// A part of the topology.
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
    /// The queue of the listeners with one name; over NATS also the stream of events for all of them.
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
    /// Whether it exists, and how.
    pub presence: Presence,
}

/// Whether a part exists.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presence {
    /// It does not exist.
    Missing,
    /// This user may not see whether it exists; the broker's words.
    Hidden(String),
    /// It exists. Without messages and consumers neither is certain; see
    /// [`Backlog::is_certain`].
    There {
        /// Messages ready for a consumer; 0 for exchanges and, whatever it holds, for a stream.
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
    /// The same.
    Same,
    /// Another kind, or other arguments; the broker's words.
    Different(String),
    /// This user may not declare, so it was not compared; the broker's words.
    Forbidden(String),
}

/// Why services refuse a part as it is, or cannot create it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// Which part.
    pub part: Part,
    /// The cause, then `; ` and the remedy.
    pub reason: String,
}

/// Whether this user may do something.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Right {
    /// It may.
    Granted,
    /// It may not; the broker's words.
    Denied(String),
}

/// Whether published messages get through.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Flow {
    /// They do.
    Free,
    /// The broker holds them back (a memory or disk alarm); the broker's words.
    HeldBack(String),
    /// This user may not publish the probe message, so it is unknown; the broker's words.
    Denied(String),
}

/// How many measures wait, and for how many analyzers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backlog {
    /// Measures in the queue that no analyzer has received.
    pub measures: u32,
    /// Analyzers that consume measures.
    pub consumers: u32,
}

impl Backlog {
    /// Whether the broker knows it. Of a queue without a leader, or with one that does not answer in
    /// time, RabbitMQ says the same as of an empty one without consumers.
    #[must_use]
    pub const fn is_certain(&self) -> bool {
        self.measures > 0 || self.consumers > 0
    }
}

/// What was read of a stream.
#[derive(Debug, Clone)]
pub enum Glimpse {
    /// The last messages and those that arrived meanwhile, in order, each with the time of its
    /// arrival: milliseconds since the Unix epoch, UTC.
    Seen(Vec<(u64, Delivery)>),
    /// It cannot be read; the broker's words.
    Denied(String),
}
