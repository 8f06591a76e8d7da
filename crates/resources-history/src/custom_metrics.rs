//! Keeps the last value of each custom metric that the scripts of a host send.

use resources_model::contract::{Analysis, CustomMetric};

use crate::defaults::CUSTOM_METRIC_SHOWN_MS;
use serde::{Deserialize, Serialize};

/// The last value of a custom metric from a script.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(feature = "schema", schemars(rename = "LatestFigure"))]
pub struct LatestCustomMetric {
    /// The name of the metric. Its series in history is called `figure:<name>`.
    pub name: Box<str>,
    /// The value.
    pub value: f64,
    /// The unit of the value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// When the value was measured.
    pub timestamp_ms: u64,
}

/// Decides what happens when a value arrives that is older than the known one. If it is older by
/// less than this, it was merely delayed, and is ignored. Otherwise the host's clock was set back,
/// and the value replaces the known one.
const LATE_MS: u64 = 3_600_000;

/// At most [`CustomMetric::MAX_COUNT`] custom metrics, sorted by name. The oldest is evicted.
#[derive(Debug, Clone, Default)]
pub struct LatestCustomMetrics(Vec<LatestCustomMetric>);

impl LatestCustomMetrics {
    /// Takes the custom metrics of `analysis` that are newer than the known values.
    pub fn update(&mut self, analysis: &Analysis) {
        let timestamp_ms = analysis.timestamp_ms;
        for CustomMetric { name, value, unit } in analysis.figures.iter().cloned() {
            self.put(LatestCustomMetric { name, value, unit, timestamp_ms }, LATE_MS);
        }
    }

    /// Takes a value from history, unless a newer one is known.
    pub fn restore(&mut self, metric: LatestCustomMetric) {
        self.put(metric, u64::MAX);
    }

    fn put(&mut self, metric: LatestCustomMetric, late_ms: u64) {
        match self.0.binary_search_by(|known| known.name.cmp(&metric.name)) {
            Ok(at) => {
                let older_ms = self.0[at].timestamp_ms.saturating_sub(metric.timestamp_ms);
                if !(1..late_ms).contains(&older_ms) {
                    self.0[at] = metric;
                }
            }
            Err(at) => self.0.insert(at, metric),
        }
        if self.0.len() > CustomMetric::MAX_COUNT {
            let oldest = self.0.iter().enumerate().min_by_key(|(_, metric)| metric.timestamp_ms);
            self.0.remove(oldest.map_or(0, |(at, _)| at));
        }
    }

    pub fn all(&self) -> &[LatestCustomMetric] {
        &self.0
    }

    /// The values to show with a sample taken at `sampled_ms`; `None` if there are none.
    pub fn shown(&self, sampled_ms: u64) -> Option<Vec<LatestCustomMetric>> {
        let is_shown = |metric: &&LatestCustomMetric| {
            sampled_ms.saturating_sub(metric.timestamp_ms) < CUSTOM_METRIC_SHOWN_MS
        };
        Some(self.0.iter().filter(is_shown).cloned().collect())
            .filter(|all: &Vec<_>| !all.is_empty())
    }
}
