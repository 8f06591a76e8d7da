//! Defines the metrics of the bus: messages, confirms, failures and links (connections to the
//! broker).

use std::sync::LazyLock;
use std::sync::atomic::{AtomicBool, Ordering};

use prometheus::HistogramOpts;

use super::{
    Counter, Counters, Gauge, Gauges, Histogram, counters, counters_by, gauge, gauges_by,
    registered,
};
use resources_model::contract::last_word;

/// The values of the label `kind`: the last word of a routing key, or `other`.
const KINDS: [&str; 7] =
    ["measure", "analysis", "alert", "acknowledgement", "silence", "removal", "other"];

/// Why an attempt to publish failed.
const CAUSES: [&str; 5] = ["link_down", "unroutable", "not_accepted", "closed", "refused"];

/// The histogram buckets for the wait for a confirm, in seconds.
const CONFIRM_BUCKETS: [f64; 14] =
    [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0, 60.0];

static BUS: LazyLock<BusMetrics> = LazyLock::new(BusMetrics::new);

/// The bus's metrics.
pub(crate) fn bus() -> &'static BusMetrics {
    &BUS
}

#[derive(Debug)]
pub(crate) struct BusMetrics {
    received: [Counter; KINDS.len()],
    redelivered: [Counter; KINDS.len()],
    skipped: [Counter; KINDS.len()],
    published: [Counter; KINDS.len()],
    rejected: [Counter; KINDS.len()],
    failures: [Counter; CAUSES.len()],
    confirm: Histogram,
    pending: Gauge,
    links: Gauges,
    links_up: Gauges,
    reconnects: Counters,
}

impl BusMetrics {
    fn new() -> Self {
        let by_kind = |name, help| counters(name, help, "kind", KINDS);
        let confirm = HistogramOpts::new(
            "resources_publish_confirm_seconds",
            "Time from publishing a message until the broker confirmed it",
        );
        Self {
            received: by_kind("resources_messages_received_total", "Messages received"),
            redelivered: by_kind(
                "resources_messages_redelivered_total",
                "Messages received that may have been delivered before",
            ),
            skipped: by_kind(
                "resources_messages_skipped_total",
                "Messages received and skipped because their routing key was not asked for",
            ),
            published: by_kind(
                "resources_messages_published_total",
                "Messages published and confirmed by the broker",
            ),
            rejected: by_kind(
                "resources_messages_rejected_total",
                "Messages put into the rejected queue",
            ),
            failures: counters(
                "resources_publish_failures_total",
                "Attempts to publish that failed, by cause",
                "cause",
                CAUSES,
            ),
            confirm: registered(Histogram::with_opts(confirm.buckets(CONFIRM_BUCKETS.to_vec()))),
            pending: gauge(
                "resources_publish_pending_messages",
                "Messages being published that the broker has not yet confirmed",
            ),
            links: gauges_by("resources_links", "Broker connections that should be open", "link"),
            links_up: gauges_by("resources_links_up", "Broker connections that are up", "link"),
            reconnects: counters_by(
                "resources_reconnects_total",
                "Reconnections to the broker",
                "link",
            ),
        }
    }

    /// Counts a received message.
    pub(crate) fn received(&self, topic: &str, redelivered: bool) {
        let kind = kind_of(topic);
        self.received[kind].inc();
        if redelivered {
            self.redelivered[kind].inc();
        }
    }

    /// Counts a message that was skipped because no pattern matched its routing key.
    pub(crate) fn skipped(&self, topic: &str) {
        self.skipped[kind_of(topic)].inc();
    }

    /// Counts an attempt to publish a message. `failure` is the cause if it failed.
    pub(crate) fn published(&self, topic: &str, seconds: f64, failure: Option<&str>) {
        if self.succeeded(failure) {
            self.published[kind_of(topic)].inc();
            self.confirm.observe(seconds);
        }
    }

    /// Counts an attempt to reject a message. `failure` is the cause if it failed.
    pub(crate) fn rejected(&self, topic: &str, failure: Option<&str>) {
        if self.succeeded(failure) {
            self.rejected[kind_of(topic)].inc();
        }
    }

    /// Counts `failure`, if any, and returns whether there was none.
    fn succeeded(&self, failure: Option<&str>) -> bool {
        let Some(failure) = failure else { return true };
        if let Some(index) = CAUSES.iter().position(|cause| *cause == failure) {
            self.failures[index].inc();
        }
        false
    }

    /// Counts a message as pending until the returned value is dropped.
    pub(crate) fn pending(&self) -> Pending<'_> {
        self.pending.inc();
        Pending(&self.pending)
    }

    /// Counts a link until the returned value is dropped.
    pub(crate) fn link(&self, purpose: &str) -> LinkMetrics {
        let wanted = self.links.with_label_values(&[purpose]);
        wanted.inc();
        LinkMetrics {
            wanted,
            up: self.links_up.with_label_values(&[purpose]),
            reconnects: self.reconnects.with_label_values(&[purpose]),
            is_up: AtomicBool::new(false),
        }
    }
}

/// A message that waits for its confirm.
pub(crate) struct Pending<'a>(&'a Gauge);

impl Drop for Pending<'_> {
    fn drop(&mut self) {
        self.0.dec();
    }
}

/// The metrics of one link.
#[derive(Debug)]
pub(crate) struct LinkMetrics {
    wanted: Gauge,
    up: Gauge,
    reconnects: Counter,
    is_up: AtomicBool,
}

impl LinkMetrics {
    /// Records whether the link is up.
    pub(crate) fn set_up(&self, is_up: bool) {
        if self.is_up.swap(is_up, Ordering::Relaxed) != is_up {
            self.up.add(if is_up { 1 } else { -1 });
        }
    }

    /// Counts a reconnect.
    pub(crate) fn reconnected(&self) {
        self.reconnects.inc();
    }
}

impl Drop for LinkMetrics {
    fn drop(&mut self) {
        self.set_up(false);
        self.wanted.dec();
    }
}

fn kind_of(topic: &str) -> usize {
    let word = last_word(topic);
    KINDS.iter().position(|kind| *kind == word).unwrap_or(KINDS.len() - 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_of_a_key_is_its_kind() {
        for (topic, kind) in [
            ("web.eu.measure", "measure"),
            ("a.silence", "silence"),
            ("terminator", "other"),
            ("", "other"),
        ] {
            assert_eq!(KINDS[kind_of(topic)], kind);
        }
    }
}
