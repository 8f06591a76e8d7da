//! Defines the names of the exchanges and queues, and their limits.
//!
//! Every service declares all of them, so the start order does not matter. The only exception is
//! the queue of a named listener, which that listener declares.
//!
//! A *named listener* is a subscription to patterns whose messages are kept while it is not
//! running. *Measures* are the samples that trackers send, and *analyses* are samples with their
//! levels.

use std::time::Duration;

use resources_model::checked_text;

use resources_model::contract::Kind;

/// Names of exchanges and queues, all made from the exchange's name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Names {
    exchange: String,
}

impl Names {
    /// Names made from `exchange`; `None` unless it is 1–200 letters, digits, `-`, `_`, `.`
    /// or `:`.
    #[must_use]
    pub fn new(exchange: &str) -> Option<Self> {
        let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte);
        // RabbitMQ reserves names that begin with `amq.`.
        let fits = (1..=200).contains(&exchange.len())
            && exchange.bytes().all(allowed)
            && !exchange.starts_with("amq.");
        fits.then(|| Self { exchange: exchange.to_owned() })
    }

    /// The topic exchange every message is published to.
    #[must_use]
    pub fn exchange(&self) -> &str {
        &self.exchange
    }

    /// The queue of measures, shared by the analyzers.
    #[must_use]
    pub fn measures(&self) -> String {
        format!("{}.measures", self.exchange)
    }

    /// The stream of analyses, and of the removals of hosts.
    #[must_use]
    pub fn analyses(&self) -> String {
        format!("{}.analyses", self.exchange)
    }

    /// The stream of alerts, acknowledgements, silences and reports.
    #[must_use]
    pub fn alerts(&self) -> String {
        format!("{}.alerts", self.exchange)
    }

    /// Both the exchange for rejected messages and the queue that keeps them.
    #[must_use]
    pub fn rejected(&self) -> String {
        format!("{}.rejected", self.exchange)
    }

    /// The quorum queue that all listeners with this name share.
    #[must_use]
    pub fn on(&self, listener: &ListenerName) -> String {
        format!("{}.on.{listener}", self.exchange)
    }
}

impl Default for Names {
    fn default() -> Self {
        Self { exchange: "resources".to_owned() }
    }
}

/// The queues that every service declares. A stream is a queue that keeps its messages after they
/// are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Queue {
    Measures,
    /// A stream.
    Analyses,
    /// A stream.
    Alerts,
    Rejected,
}

impl Queue {
    /// The queue of messages of this kind.
    pub(super) const fn of(kind: Kind) -> Self {
        match kind {
            Kind::Measure => Self::Measures,
            // Removals share the stream of analyses, so that readers know which analyses came
            // before a removal.
            Kind::Analysis | Kind::Removal => Self::Analyses,
            Kind::Alert | Kind::Acknowledgement | Kind::Silence => Self::Alerts,
        }
    }
}

/// The name of listeners that share a queue: 1–50 letters, digits, `-`, `_` or `.`.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ListenerName(Box<str>);

/// A text is not the name of a listener.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not the name of a listener: use 1–50 letters, digits, '-', '_' and '.'")]
pub struct ListenerNameError(String);

impl ListenerName {
    /// Validates `text`.
    ///
    /// # Errors
    /// Says what is allowed.
    pub fn new(text: &str) -> Result<Self, ListenerNameError> {
        let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        // Even after the longest exchange name, the queue's name fits a broker's 255 bytes.
        if (1..=50).contains(&text.len()) && text.bytes().all(allowed) {
            Ok(Self(text.into()))
        } else {
            Err(ListenerNameError(text.chars().take(100).collect()))
        }
    }
}

checked_text!(ListenerName, ListenerNameError);

/// The size limit of the queue of measures, beyond which its oldest messages move to the rejected
/// queue. At one 1 KB measure a second, it holds about a day of 10 hosts, or 15 minutes of 1,000.
pub(crate) const MEASURES_MAX_BYTES: i64 = 1 << 30;

/// How often a measure is delivered before it is rejected. A message that crashes every analyzer
/// must not do so forever.
pub(crate) const MEASURES_DELIVERY_LIMIT: i64 = 20;

/// The maximum length of the reason that a rejected message carries in a header.
pub(super) const MAX_REASON_CHARS: usize = 2_000;

/// Why a message is rejected at its limit of deliveries.
pub(crate) const DELIVERED_TOO_OFTEN: &str =
    "it was delivered too often without being acknowledged";

/// The minimum retention of the stream of analyses, in whole days.
pub(crate) const ANALYSES_MAX_AGE: Duration = Duration::from_hours(24);

/// The size limit of the stream of analyses.
pub(crate) const ANALYSES_MAX_BYTES: i64 = 4 << 30;

/// Size of a segment file of the stream, in bytes; retention drops whole segments.
pub(crate) const ANALYSES_SEGMENT_BYTES: i64 = 64 << 20;

/// The minimum retention of the stream of alerts, in whole days.
pub(crate) const ALERTS_MAX_AGE: Duration = Duration::from_hours(7 * 24);

/// The size limit of the stream of alerts: about a million alerts.
pub(crate) const ALERTS_MAX_BYTES: i64 = 256 << 20;

/// Size of a segment file of the stream of alerts, in bytes.
pub(crate) const ALERTS_SEGMENT_BYTES: i64 = 16 << 20;

/// The size limit of the rejected queue, beyond which its oldest messages are dropped.
pub(crate) const REJECTED_MAX_BYTES: i64 = 64 << 20;

/// How often a rejected message is delivered before the broker drops it. Listing the rejected queue
/// delivers its messages and requeues them, so this limit must be practically infinite. It is set
/// explicitly because newer brokers have a low default.
pub(crate) const REJECTED_DELIVERY_LIMIT: i64 = 1_000_000;

/// The size limit of a named listener's queue, beyond which its oldest messages move to the
/// rejected queue.
pub(crate) const NAMED_MAX_BYTES: i64 = 256 << 20;

/// How often a message is delivered to a named listener before it is rejected.
pub(crate) const NAMED_DELIVERY_LIMIT: i64 = MEASURES_DELIVERY_LIMIT;

/// How many messages, and how many bytes, a subscription to patterns buffers for a slow reader.
pub(crate) const PATTERNS_MAX_MESSAGES: i64 = 100_000;
pub(crate) const PATTERNS_MAX_BYTES: i64 = NAMED_MAX_BYTES;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listener_names_leave_space_for_the_exchange() {
        let names = Names::new(&"x".repeat(200)).unwrap();
        let longest = ListenerName::new(&"y".repeat(50)).unwrap();
        assert!(names.on(&longest).len() <= 255);
        assert_eq!(Names::default().on(&"pager-1.eu".parse().unwrap()), "resources.on.pager-1.eu");
        for text in ["", "a b", "a/b", "é", "#", &"y".repeat(51)] {
            let error = ListenerName::new(text).unwrap_err().to_string();
            assert!(error.contains("1–50 letters"), "{error}");
        }
    }
}
