//! The messages that carry metrics by name: for one host, for the fleet, and in history.

use std::collections::BTreeMap;

use resources_model::contract::HostName;
use serde::{Deserialize, Serialize};

/// Metrics by their names.
pub type Metrics = BTreeMap<Box<str>, MetricValue>;

/// The value of one metric.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct MetricValue {
    /// The value.
    pub value: f64,
    /// Such as `%`, `B` or `B/s`; empty for a plain number.
    pub unit: Box<str>,
}

/// The values of one sample.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct SampleValues {
    /// When the sample was taken, by the host's clock.
    pub timestamp_ms: u64,
    /// The sample's sequence number since its tracker started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sequence: Option<u64>,
    /// The values, by metric name.
    pub values: BTreeMap<Box<str>, f64>,
}

/// Every host's values of the metrics that the dashboard requested in its `look` message.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct MetricColumns {
    /// When the message was sent.
    pub server_time_ms: u64,
    /// The names and patterns in the field `metrics` of the `look` message.
    pub names: Vec<Box<str>>,
    /// The unit for each entry of `names`; `null` while no host has a value. If hosts use different
    /// units, this is the first host's unit, and values in other units are `null`.
    pub units: Vec<Option<Box<str>>>,
    /// Whether this message replaces all earlier values. Otherwise it contains only the hosts whose
    /// values changed.
    pub replaces: bool,
    /// Each host with one value for each entry of `names`. An unknown value is `null`. The value of
    /// a pattern is the highest value among the matching metrics.
    pub hosts: Vec<(HostName, Vec<Option<f64>>)>,
}

/// The metrics that the hosts have now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FleetMetrics {
    /// Sorted by the number of hosts that have the metric, highest first, and then by name.
    pub metrics: Vec<FleetMetric>,
    /// Whether further metrics match.
    pub truncated: bool,
}

/// One metric of the fleet. A name that hosts send in two units has two entries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FleetMetric {
    /// The name of the metric.
    pub name: Box<str>,
    /// The unit; empty for a plain number.
    pub unit: Box<str>,
    /// How many hosts have this metric.
    pub hosts: u32,
    /// Whether history stores this metric. Otherwise only its current value is available.
    pub has_history: bool,
}
