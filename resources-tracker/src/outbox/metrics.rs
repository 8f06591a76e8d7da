//! Exports the Prometheus metrics of an outbox. The values of several outboxes in one process add
//! up.

use std::sync::LazyLock;

use resources_core::telemetry::metrics::{self, Counter, Gauge};

use super::OutboxCounts;

static METRICS: LazyLock<Metrics> = LazyLock::new(|| Metrics {
    buffered: metrics::gauge(
        "resources_outbox_samples",
        "Samples that are buffered in memory or on disk, or are in flight",
    ),
    capacity: metrics::gauge(
        "resources_outbox_capacity_samples",
        "Capacity of the in-memory sample buffer",
    ),
    dropped: metrics::counter(
        "resources_outbox_dropped_samples_total",
        "Samples dropped because the buffer was full",
    ),
});

struct Metrics {
    buffered: Gauge,
    capacity: Gauge,
    dropped: Counter,
}

/// One outbox's contribution to the metrics, which is removed when it is dropped.
#[derive(Debug)]
pub(super) struct OutboxMetrics {
    capacity: i64,
    buffered: i64,
    dropped: u64,
}

impl OutboxMetrics {
    /// Adds an empty outbox with the given capacity.
    pub(super) fn new(capacity: usize) -> Self {
        let capacity = i64::try_from(capacity).unwrap_or(i64::MAX);
        METRICS.capacity.add(capacity);
        Self { capacity, buffered: 0, dropped: 0 }
    }

    pub(super) fn update(&mut self, counts: &OutboxCounts) {
        let buffered = i64::try_from(counts.buffered).unwrap_or(i64::MAX);
        METRICS.buffered.add(buffered - self.buffered);
        METRICS.dropped.inc_by(counts.dropped - self.dropped);
        (self.buffered, self.dropped) = (buffered, counts.dropped);
    }
}

impl Drop for OutboxMetrics {
    fn drop(&mut self) {
        METRICS.buffered.sub(self.buffered);
        METRICS.capacity.sub(self.capacity);
    }
}
