//! The types in which the API lists the series that history has of a host.

use resources_core::contract::HostName;
use serde::{Deserialize, Serialize};

/// The series that history has of one host.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct HostSeries {
    /// The host.
    pub host: HostName,
    /// Sorted by name.
    pub series: Vec<StoredSeries>,
    /// Whether it has further series, whose values are older.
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
    /// The name of its metric.
    pub resource: Box<str>,
    /// The unit of its newest value; empty for a plain number, absent when it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// The period of its list. Values that are less than three periods apart have no gap between
    /// them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every_ms: Option<u64>,
    /// The start of the hour of its newest value, such as when a removed container last ran.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_hour_ms: Option<u64>,
}

/// The values of one sample that history did not store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct SkippedValues {
    /// The name of the first of them.
    pub resource: Box<str>,
    /// How many there were.
    pub count: u32,
    /// When the sample was taken, by the host's clock.
    pub timestamp_ms: u64,
}
