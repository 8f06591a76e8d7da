//! Holds the Prometheus metrics of this process, for all services that run in it.
//!
//! Counters, gauges and histograms are atomics, and are updated whether or not they are served.
//! Each service registers its own with [`counter`], [`gauge`] and [`handler`]. The bus's metrics
//! are defined here. `docs/reference/telemetry.md` lists every name.

mod bus;
mod process;

use std::sync::LazyLock;

use prometheus::{HistogramOpts, HistogramVec, Opts, Registry, TextEncoder};

pub use prometheus::{
    Gauge as Seconds, Histogram, IntCounter as Counter, IntCounterVec as Counters,
    IntGauge as Gauge, IntGaugeVec as Gauges,
};

pub(crate) use bus::{LinkMetrics, bus};

/// The HTTP content type of the output of [`render`].
pub const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// The histogram buckets for the processing time of one message, in seconds.
const HANDLER_BUCKETS: [f64; 13] =
    [1e-6, 2.5e-6, 5e-6, 1e-5, 2.5e-5, 5e-5, 1e-4, 1e-3, 1e-2, 0.1, 1.0, 10.0, 60.0];

/// The histogram buckets for the age of a message, in seconds.
const LAG_BUCKETS: [f64; 14] =
    [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0, 60.0, 600.0];

static REGISTRY: LazyLock<Registry> = LazyLock::new(Registry::new);

/// Why registering cannot fail: names and labels are constants, and each is registered once.
const OURS: &str = "a name of ours, registered once";

static HANDLERS: LazyLock<HistogramVec> = LazyLock::new(|| {
    let options = HistogramOpts::new(
        "resources_handler_seconds",
        "Processing time of one message: analyse (analyzer), judge and route (observer), show \
         (web); of one batch: store, show_alerts, write_history; of one notification attempt, by \
         channel type; or of one call of a library handler, by its pattern",
    );
    registered(HistogramVec::new(options.buckets(HANDLER_BUCKETS.to_vec()), &["handler"]))
});

static LAG: LazyLock<Histogram> = LazyLock::new(|| {
    let options = HistogramOpts::new(
        "resources_sample_lag_seconds",
        "Age of a sample on arrival, measured against its host's timestamp",
    );
    registered(Histogram::with_opts(options.buckets(LAG_BUCKETS.to_vec())))
});

static ALERT_LAG: LazyLock<Histogram> = LazyLock::new(|| {
    let options = HistogramOpts::new(
        "resources_alert_lag_seconds",
        "Age of an alert on arrival, measured against the observer's timestamp",
    );
    registered(Histogram::with_opts(options.buckets(LAG_BUCKETS.to_vec())))
});

fn registered<T: prometheus::core::Collector + Clone + 'static>(
    collector: prometheus::Result<T>,
) -> T {
    let collector = collector.expect(OURS);
    REGISTRY.register(Box::new(collector.clone())).expect(OURS);
    collector
}

/// Registers a counter. Its name ends in `_total`.
///
/// # Panics
/// If the name is invalid or already registered.
#[must_use]
pub fn counter(name: &str, help: &str) -> Counter {
    registered(Counter::new(name, help))
}

/// Registers one counter for each of the `values` of `label`.
///
/// # Panics
/// If the name is invalid or already registered.
#[must_use]
pub fn counters<const N: usize>(
    name: &str,
    help: &str,
    label: &str,
    values: [&str; N],
) -> [Counter; N] {
    let all = counters_by(name, help, label);
    values.map(|value| all.with_label_values(&[value]))
}

/// Registers a counter whose values of `label` are added at run time. The values must come from the
/// program's settings, which limits their number.
///
/// # Panics
/// If the name is invalid or already registered.
#[must_use]
pub fn counters_by(name: &str, help: &str, label: &str) -> Counters {
    registered(Counters::new(Opts::new(name, help), &[label]))
}

/// Like [`counters_by`], for a gauge.
///
/// # Panics
/// If the name is invalid or already registered.
#[must_use]
pub fn gauges_by(name: &str, help: &str, label: &str) -> Gauges {
    registered(Gauges::new(Opts::new(name, help), &[label]))
}

/// Registers a gauge.
///
/// # Panics
/// If the name is invalid or already registered.
#[must_use]
pub fn gauge(name: &str, help: &str) -> Gauge {
    registered(Gauge::new(name, help))
}

/// The histogram of how long `handler` works on a message, in seconds. Keep the result, because the
/// lookup takes a lock.
#[must_use]
pub fn handler(handler: &str) -> Histogram {
    HANDLERS.with_label_values(&[handler])
}

/// The histogram of the age of samples on arrival, in seconds.
#[must_use]
pub fn lag() -> Histogram {
    LAG.clone()
}

/// The histogram of the age of alerts on arrival, in seconds.
#[must_use]
pub fn alert_lag() -> Histogram {
    ALERT_LAG.clone()
}

/// Registers a gauge of seconds. Its name ends in `_seconds`.
///
/// # Panics
/// If the name is invalid or already registered.
#[must_use]
pub fn seconds(name: &str, help: &str) -> Seconds {
    registered(Seconds::new(name, help))
}

/// The seconds from `then_ms` to `now_ms`; 0 if `then_ms` is later.
#[must_use]
pub fn seconds_between(then_ms: u64, now_ms: u64) -> f64 {
    std::time::Duration::from_millis(now_ms.saturating_sub(then_ms)).as_secs_f64()
}

/// All metrics of this program in Prometheus' text format.
#[must_use]
pub fn render() -> String {
    // Register these metrics now, so that they are served before the first message.
    bus();
    LazyLock::force(&DROPPED_SPANS);
    let mut text = String::new();
    let encoded = TextEncoder::new().encode_utf8(&REGISTRY.gather(), &mut text);
    if let Err(error) = encoded {
        tracing::error!(%error, "metrics could not be written");
    }
    process::write(&mut text);
    text
}

/// Spans that were not exported.
pub(super) static DROPPED_SPANS: LazyLock<Counter> = LazyLock::new(|| {
    counter(
        "resources_spans_dropped_total",
        "Spans dropped because the queue was full or the collector rejected their batch",
    )
});

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_metric_is_rendered_with_its_help() {
        counter("resources_test_things_total", "Things").inc_by(3);
        handler("test").observe(0.000_003);
        let text = render();
        let lines = text.lines().map(|line| Ok(line.to_owned()));
        let scrape = prometheus_parse::Scrape::parse(lines).unwrap();
        let value = |name: &str| {
            let sample = scrape.samples.iter().find(|sample| sample.metric == name);
            sample.unwrap_or_else(|| panic!("{name} is missing in:\n{text}")).value.clone()
        };
        assert_eq!(
            value("resources_test_things_total"),
            prometheus_parse::Value::Counter(3.0),
            "{text}"
        );
        for sample in &scrape.samples {
            let part = ["_sum", "_count"].iter().find_map(|end| sample.metric.strip_suffix(end));
            let help = format!("# HELP {} ", part.unwrap_or(&sample.metric));
            assert!(text.contains(&help), "{} has no help", sample.metric);
        }
        assert!(
            text.contains("resources_handler_seconds_bucket{handler=\"test\",le=\"0.000005\"} 1")
        );
    }
}
