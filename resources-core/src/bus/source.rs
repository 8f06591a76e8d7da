//! Defines what a subscription reads, and where in a stream it begins.

use std::time::Duration;

use super::topology::Queue;
use super::{ListenerName, Pattern, Position};
use crate::contract::Kind;

/// Where a subscription receives its messages from.
#[derive(Debug, Clone)]
pub enum Source {
    /// The queue of all measures, shared by its consumers: each message goes to one of them.
    Measures,
    /// The stream of all analyses and host removals. Every consumer reads all of it, from the start
    /// that it chooses.
    Analyses(Start),
    /// The stream of all alerts, acknowledgements, silences and reports. Every consumer reads all
    /// of it.
    Alerts(Start),
    /// The queue of rejected messages, shared by its consumers.
    Rejected,
    /// The messages that match one of the patterns, in a durable queue that all listeners with this
    /// name share. Each message goes to one of them, and waits while none is running. When the
    /// queue is full, RabbitMQ rejects its oldest messages, and NATS accepts no new ones.
    ///
    /// Patterns are only ever added to such a queue, so the messages for an earlier listener's
    /// patterns keep arriving until the queue is deleted. A sender can also have a message with any
    /// routing key copied here. The reader must therefore check the key.
    Named {
        /// The name these listeners share.
        name: ListenerName,
        /// The patterns that they subscribe to.
        patterns: Vec<Pattern>,
    },
    /// The messages that are published from now on and match one of the patterns, in a private
    /// queue. The queue is bounded: while the link is down or the reader is slow, the oldest
    /// messages are dropped.
    Patterns(Vec<Pattern>),
}

impl Source {
    /// The stream that holds every message `pattern` may match, read from `start`; `None` when
    /// no stream holds all of them.
    #[must_use]
    pub fn with_history(pattern: &Pattern, start: Start) -> Option<Self> {
        // The kind alone decides the queue, whatever the host is.
        match Queue::of(Kind::of_key(pattern.as_str())?) {
            Queue::Analyses => Some(Self::Analyses(start)),
            Queue::Alerts => Some(Self::Alerts(start)),
            Queue::Measures | Queue::Rejected => None,
        }
    }

    /// The name of this source's link in logs, in metrics and in the broker's list of connections.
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
    /// With what is published from now on.
    Next,
    /// With the oldest message.
    First,
    /// After the message at this position. If that message has expired, or the stream was deleted
    /// and declared again, with the oldest message.
    After(Position),
    /// With what was published this long ago; at least a second.
    Ago(Duration),
}

/// Logs that messages of this `kind` left their stream unread, if any did.
pub(super) fn log_missed(kind: &str, missed: u64) {
    if missed > 0 {
        tracing::warn!(missed, "{missed} {kind} left the stream before they were read");
    }
}

/// Logs that the stream of this `kind` was recreated since the position `last` was read.
pub(super) fn log_recreated(kind: &str, last: Position) {
    tracing::warn!(
        offset = last.offset,
        "the stream of {kind} was deleted and declared again; reading it from its beginning"
    );
}
