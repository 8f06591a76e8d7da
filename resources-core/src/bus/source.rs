//! What a subscription reads, and where in it to begin.

use std::time::Duration;

use super::topology::Queue;
use super::{ListenerName, Pattern, Position};
use crate::contract::Kind;

/// Where a subscription receives its messages from.
#[derive(Debug, Clone)]
pub enum Source {
    /// The queue of all measures, shared by its consumers: each message goes to one of them.
    Measures,
    /// The stream of all analyses, with the removals of hosts. Every consumer reads all of it, from
    /// where it chooses.
    Analyses(Start),
    /// The stream of all alerts, acknowledgements, silences and reports, likewise.
    Alerts(Start),
    /// The queue of rejected messages, shared.
    Rejected,
    /// What matches one of the patterns, in a durable queue that all listeners with this name
    /// share: each message goes to one of them, and waits while none is running. Bounded: when it
    /// is full, its oldest messages are rejected, or over NATS new ones are not accepted.
    /// Patterns are only ever added to such a queue: what
    /// an earlier listener subscribed to keeps coming until the queue is deleted. So may messages
    /// that their sender had copied here, whatever their routing key is; the reader has to check it.
    Named {
        /// The name these listeners share.
        name: ListenerName,
        /// What they subscribe to.
        patterns: Vec<Pattern>,
    },
    /// Everything published from now on that matches one of the patterns, in a queue of this
    /// subscription's own. Bounded: while the link is down or the reader is slow, the oldest
    /// messages are dropped.
    Patterns(Vec<Pattern>),
}

impl Source {
    /// The stream that holds every message `pattern` may match, read from `start`; `None` when
    /// no stream holds all of them.
    #[must_use]
    pub fn with_history(pattern: &Pattern, start: Start) -> Option<Self> {
        // The kind alone decides on the queue, whatever host stands before it.
        match Queue::of(Kind::of_key(pattern.as_str())?) {
            Queue::Analyses => Some(Self::Analyses(start)),
            Queue::Alerts => Some(Self::Alerts(start)),
            Queue::Measures | Queue::Rejected => None,
        }
    }

    /// Names its link in logs, in metrics and in the broker's list of connections.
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

    /// Where it begins, when it is a stream.
    pub(super) const fn start(&self) -> Option<Start> {
        match self {
            Self::Analyses(start) | Self::Alerts(start) => Some(*start),
            _ => None,
        }
    }

    /// Begins elsewhere, when it is a stream.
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
    /// Behind the message at this position, when the stream still holds it; otherwise with the
    /// oldest: it was dropped for its age, or the stream was deleted and declared again.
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

/// Logs that the stream of this `kind` is another one than that which held `last`.
pub(super) fn log_recreated(kind: &str, last: Position) {
    tracing::warn!(
        offset = last.offset,
        "the stream of {kind} was deleted and declared again; reading it from its beginning"
    );
}
