//! The Prometheus metrics of the tasks that read the broker's streams of analyses and of alerts.

use std::sync::LazyLock;

use resources_core::telemetry::metrics::{self, Counter, Histogram};

/// The first use registers all of them, so each exists before there is anything to count.
pub(crate) static METRICS: LazyLock<ServiceMetrics> = LazyLock::new(|| ServiceMetrics {
    analysis_seconds: metrics::handler("show"),
    analysis_lag: metrics::lag(),
    dropped_analyses: metrics::counter(
        "resources_web_refused_analyses_total",
        "Analyses dropped because the host limit was reached",
    ),
    alerts_seconds: metrics::handler("show_alerts"),
    alert_lag: metrics::alert_lag(),
    dropped_alerts: metrics::counter(
        "resources_web_left_out_alerts_total",
        "Alerts and silences dropped because there were too many others",
    ),
});

pub(crate) struct ServiceMetrics {
    /// How long applying one analysis to the fleet takes.
    pub(crate) analysis_seconds: Histogram,
    pub(crate) analysis_lag: Histogram,
    pub(crate) dropped_analyses: Counter,
    /// How long applying one chunk of alerts to the board takes.
    pub(crate) alerts_seconds: Histogram,
    pub(crate) alert_lag: Histogram,
    pub(crate) dropped_alerts: Counter,
}
