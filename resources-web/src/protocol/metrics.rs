//! The messages that carry metrics by name: for one host, for the fleet, and in history.

use std::collections::BTreeMap;

use resources_core::contract::HostName;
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
    /// When its host took it, by its own clock.
    pub timestamp_ms: u64,
    /// Its number in the run of its tracker.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sequence: Option<u64>,
    /// By the names of their metrics.
    pub values: BTreeMap<Box<str>, f64>,
}

/// The metrics that a `look` names, of all hosts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct MetricColumns {
    /// When it was sent.
    pub server_time_ms: u64,
    /// The `metrics` of the look.
    pub names: Vec<Box<str>>,
    /// The unit of each; `null` while no host has a value. Where hosts disagree it is that of the
    /// first host, and the values of the others are `null`.
    pub units: Vec<Option<Box<str>>>,
    /// Whether it replaces all earlier values. Otherwise it has the hosts whose values changed.
    pub replaces: bool,
    /// Hosts with a value for each name; `null` when it is unknown. A pattern has its highest
    /// match.
    pub hosts: Vec<(HostName, Vec<Option<f64>>)>,
}

/// The metrics that the hosts have now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FleetMetrics {
    /// The metrics that most hosts have come first; then by name.
    pub metrics: Vec<FleetMetric>,
    /// Whether further metrics match.
    pub truncated: bool,
}

/// One metric of the fleet. A name that hosts send in two units has two entries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FleetMetric {
    /// Its name.
    pub name: Box<str>,
    /// Empty for a plain number.
    pub unit: Box<str>,
    /// How many hosts have a value of it.
    pub hosts: u32,
    /// Whether history stores it. Otherwise only its live value can be compared.
    pub has_history: bool,
}
