//! Defines the Prometheus metrics of notification channels.

use std::sync::LazyLock;

use resources_core::telemetry::metrics::{
    Counter, Counters, Gauge, Gauges, counter, counters_by, gauges_by,
};

/// Counts the silences that have no effect because there are too many.
pub(super) static SKIPPED_SILENCES: LazyLock<Counter> = LazyLock::new(|| {
    counter("resources_silences_left_out_total", "Silences ignored because the limit was reached")
});

/// The metrics of one channel, or the labelled families from which they are taken.
#[derive(Debug, Clone)]
pub(super) struct Metrics<Count, Value> {
    /// Notifications that were delivered.
    pub(super) sent: Count,
    /// Attempts after the first.
    pub(super) retries: Count,
    /// Notifications that could not be delivered.
    pub(super) rejected: Count,
    /// Alerts that notifications counted and did not list.
    pub(super) truncated: Count,
    /// Alerts that wait to be sent.
    pub(super) waiting: Value,
}

pub(super) type ChannelMetrics = Metrics<Counter, Gauge>;

const LABEL: &str = "reaction";

static FAMILIES: LazyLock<Metrics<Counters, Gauges>> = LazyLock::new(|| Metrics {
    sent: counters_by("resources_reaction_told_total", "Notifications delivered", LABEL),
    retries: counters_by(
        "resources_reaction_retries_total",
        "Retried notification deliveries",
        LABEL,
    ),
    rejected: counters_by(
        "resources_reaction_given_up_total",
        "Notifications that could not be delivered, now in the rejected queue",
        LABEL,
    ),
    truncated: counters_by(
        "resources_reaction_truncated_alerts_total",
        "Alerts that notifications counted but did not list",
        LABEL,
    ),
    waiting: gauges_by("resources_reaction_waiting_alerts", "Alerts waiting to be sent", LABEL),
});

impl ChannelMetrics {
    pub(super) fn of(channel: &str) -> Self {
        let Metrics { sent, retries, rejected, truncated, waiting } = &*FAMILIES;
        let label = &[channel];
        Self {
            sent: sent.with_label_values(label),
            retries: retries.with_label_values(label),
            rejected: rejected.with_label_values(label),
            truncated: truncated.with_label_values(label),
            waiting: waiting.with_label_values(label),
        }
    }
}
