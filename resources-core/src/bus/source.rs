//! Defines what a subscription reads, and where in a stream it begins.
//!
//! A source is either a queue or a stream. A queue gives each message to one reader, and removes it
//! when it is acknowledged. A stream keeps its messages, so every reader can read all of them.

use std::time::Duration;

use super::topology::Queue;
use super::{ListenerName, Pattern, Position};
use resources_model::contract::Kind;

/// Where a subscription receives its messages from.
#[derive(Debug, Clone)]
pub enum Source {
    /// The queue of all measures (the samples that trackers send), shared by its consumers: each
    /// message goes to one of them.
    Measures,
    /// The stream of all analyses (samples with their levels) and host removals. Every consumer
    /// gets every message, beginning at the given `Start`.
    Analyses(Start),
    /// The stream of all alerts, acknowledgements and silences, and of the observer's status
    /// reports. Every consumer gets every message, beginning at the given `Start`.
    Alerts(Start),
    /// The queue of rejected messages, shared by its consumers.
    Rejected,
    /// The messages that match one of the patterns, in a durable queue that all listeners with this
    /// name share. Each message goes to one of the listeners, and waits in the queue while none of
    /// them is running. When the queue is full, RabbitMQ moves its oldest messages to the rejected
    /// queue, whereas NATS refuses new messages.
    ///
    /// The reader must check the routing key of each message, for two reasons. First, patterns are
    /// never removed from the queue, so messages that match an earlier listener's patterns keep
    /// arriving until the queue is deleted. Second, with RabbitMQ's `CC` and `BCC` headers, a
    /// sender can route a message with any routing key into the queue.
    Named {
        /// The name these listeners share.
        name: ListenerName,
        /// The patterns that they subscribe to.
        patterns: Vec<Pattern>,
    },
    /// The messages that are published from now on and match one of the patterns, in a private
    /// queue. The queue is bounded, so the oldest messages are dropped if the reader is too slow.
    /// Messages that are published while the connection is down are lost.
    Patterns(Vec<Pattern>),
}

impl Source {
    /// A source that also delivers past messages for `pattern`, beginning at `start`. It is the
    /// stream that stores all messages that `pattern` can match. Returns `None` if no single stream
    /// stores all of them.
    #[must_use]
    pub fn with_history(pattern: &Pattern, start: Start) -> Option<Self> {
        // Routing keys have the form `<host>.<kind>`, and the kind alone decides the queue.
        match Queue::of(Kind::of_key(pattern.as_str())?) {
            Queue::Analyses => Some(Self::Analyses(start)),
            Queue::Alerts => Some(Self::Alerts(start)),
            Queue::Measures | Queue::Rejected => None,
        }
    }

    /// The name of this subscription's connection in logs, in metrics and in the broker's list of
    /// connections.
    pub(super) const fn purpose(&self) -> &'static str {
        match self {
            Self::Measures => "measures",
            Self::Analyses(_) => "analyses",
            Self::Alerts(_) => "alerts",
            Self::Rejected => "rejected",
            Self::Named { .. } => "events",
            Self::Patterns(_) => "listening",
        }
    }

    /// Where reading begins, if the source is a stream.
    pub(super) const fn start(&self) -> Option<Start> {
        match self {
            Self::Analyses(start) | Self::Alerts(start) => Some(*start),
            _ => None,
        }
    }

    /// Changes where reading begins, if the source is a stream.
    pub(super) const fn set_start(&mut self, new: Start) {
        if let Self::Analyses(start) | Self::Alerts(start) = self {
            *start = new;
        }
    }
}

/// Where in a stream to begin.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Start {
    /// Begin with the next message that is published.
    Next,
    /// Begin with the oldest message.
    First,
    /// Begin after the message at this position. If that message has expired, or the stream was
    /// deleted and declared again, begin with the oldest message.
    After(Position),
    /// Begin with the messages that were published this long ago. A shorter time than a second
    /// counts as a second.
    Ago(Duration),
}

/// Logs that `missed` messages expired from a stream before they were read, unless there were none.
/// `kind` names the messages, such as `alerts`.
pub(super) fn log_missed(kind: &str, missed: u64) {
    if missed > 0 {
        tracing::warn!(missed, "{missed} {kind} left the stream before they were read");
    }
}

/// Logs that a stream was recreated after the message at `last` was read. `kind` names its
/// messages, such as `alerts`.
pub(super) fn log_recreated(kind: &str, last: Position) {
    tracing::warn!(
        offset = last.offset,
        "the stream of {kind} was deleted and declared again; reading it from its beginning"
    );
}
