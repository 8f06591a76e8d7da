//! The types in which the API lists the series that history stores for a host.

use resources_model::contract::HostName;
use serde::{Deserialize, Serialize};

/// The series that history stores for one host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct HostSeries {
    /// The host.
    pub host: HostName,
    /// The series, sorted by name.
    pub series: Vec<StoredSeries>,
    /// Whether the host has more series than are listed. The omitted ones are those whose newest
    /// values are oldest.
    pub truncated: bool,
    /// The values that history most recently left out, because their sample or list had too many.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", ts(optional))]
    pub skipped: Option<SkippedValues>,
}

/// One series in history.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct StoredSeries {
    /// The name of the metric.
    pub resource: Box<str>,
    /// The unit of the newest value; empty for a plain number, absent when it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// For a metric of a container, drive or other item of a list: how often that list is reported.
    /// Values less than three such periods apart have no gap between them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every_ms: Option<u64>,
    /// The start of the hour that contains the newest value. For example, it shows when a removed
    /// container last ran.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_hour_ms: Option<u64>,
}

/// The values of one sample that history did not store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct SkippedValues {
    /// The metric name of the first value that was left out.
    pub resource: Box<str>,
    /// How many values were left out.
    pub count: u32,
    /// When the sample was taken, by the host's clock.
    pub timestamp_ms: u64,
}
