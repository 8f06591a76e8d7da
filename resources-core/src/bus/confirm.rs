//! Defines what all transports share about confirms: how many may be pending, and why publishing
//! fails.

use resources_model::contract::Topic;

/// The maximum number of unconfirmed messages, which is called the *window*. Throughput rises with
/// the window up to about 1,000 messages, and falls beyond that.
pub(super) const WINDOW: u32 = 512;

/// Why a message was not published, classified by what the caller can do about it.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum PublishError {
    /// The link broke before the broker confirmed; it is being rebuilt. Publish again: the
    /// broker may or may not have the message.
    #[error("the link to the broker broke before it confirmed")]
    LinkDown,
    /// No queue is bound for this key, so the message would reach no one.
    #[error("no queue is bound for `{0}`")]
    Unroutable(Topic),
    /// The broker cannot take the message now. Either its queue is full, or the queue has no
    /// leader, as happens briefly after the loss of a node and while most nodes are down.
    #[error("the broker did not accept the message: its queue has no leader now, or is full")]
    NotAccepted,
    /// The broker refused the message, with this reason. Usually the user has no permission for the
    /// routing key. Only an [isolated publisher](super::Bus::isolated_publisher) gets this error
    /// for a missing permission; for other publishers the link breaks instead. Every publisher
    /// gets this error for a message that is too large, and over NATS also for a reserved key.
    #[error("refused: {0}")]
    Refused(String),
    /// The bus was closed; it will not come back.
    #[error("the bus is closed")]
    Closed,
}

impl PublishError {
    /// The name of the cause in metrics and spans.
    pub(super) const fn cause(&self) -> &'static str {
        match self {
            Self::LinkDown => "link_down",
            Self::Unroutable(_) => "unroutable",
            Self::NotAccepted => "not_accepted",
            Self::Refused(_) => "refused",
            Self::Closed => "closed",
        }
    }
}
