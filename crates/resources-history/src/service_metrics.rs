//! The Prometheus metrics in which history reports on itself.

use std::sync::LazyLock;

use resources_core::telemetry::metrics::{self, Counter, Gauge, Histogram};

/// The first use registers all of them, so each exists before there is anything to count.
pub(crate) static METRICS: LazyLock<ServiceMetrics> = LazyLock::new(|| ServiceMetrics {
    waiting: metrics::gauge(
        "resources_history_waiting_analyses",
        "Analyses read for history that its thread has not yet received",
    ),
    write_seconds: metrics::handler("write_history"),
    left_out_samples: metrics::counters(
        "resources_history_left_out_samples_total",
        "Samples that are not in history, by cause; counted once a minute",
        "cause",
        ["impossible_time", "no_room_for_host", "closed_gap"],
    ),
    left_out_values: metrics::counters(
        "resources_history_left_out_values_total",
        "Single values of samples that are not in history, by cause; counted once a minute",
        "cause",
        ["no_room_for_series"],
    ),
});

pub(crate) struct ServiceMetrics {
    /// The messages that wait for the writer, either in the queue from the live view (`handover`)
    /// or in the writer's own channel.
    pub(crate) waiting: Gauge,
    /// How long writing a batch takes.
    pub(crate) write_seconds: Histogram,
    pub(crate) left_out_samples: [Counter; 3],
    pub(crate) left_out_values: [Counter; 1],
}
