//! The response that says how often a threshold would have raised an alert.

use serde::{Deserialize, Serialize};

/// The alerts that a threshold would have raised, and how much history that count is based on.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "LimitReplay"))]
pub struct ThresholdReplay {
    /// The start of the replayed period.
    pub from_ms: u64,
    /// The end of the replayed period.
    pub to_ms: u64,
    /// The resolution. The start and the end of each problem may be wrong by this much.
    pub step_ms: u64,
    /// How many alerts would have been raised.
    pub alerts: u64,
    /// The total time for which these alerts would have been active.
    pub raised_ms: u64,
    /// How often the threshold was exceeded for too short a time to raise an alert.
    pub brief_peaks: u64,
    /// The metrics with the most alerts, at most five.
    pub most: Vec<ReplayedMetric>,
    /// How many hosts the request selects.
    pub hosts: u64,
    /// How many of the selected hosts were read. All counts cover only these hosts.
    pub hosts_read: u64,
    /// How many of the hosts that were read have values of the metric.
    pub hosts_with_data: u64,
    /// The length of time for which history has values, averaged over the hosts with data.
    pub covered_ms: u64,
    /// Whether some matching metrics of the last host were not read, because a request reads only a
    /// limited number of series.
    pub truncated: bool,
    /// Whether the count is an estimate, because it is partly based on averages instead of single
    /// samples.
    pub is_coarse: bool,
    /// Whether values were derived from a stored percentage or load average, using the host's
    /// current disk size, memory size or number of cores.
    pub is_estimated: bool,
    /// Whether a matching metric was skipped because history does not store it.
    pub lacks_history: bool,
    /// How many matching metrics were skipped because the unit of the threshold does not fit them.
    pub misfits: u64,
    /// The unit of `lowest` and `highest`; absent without values, and for metrics in several units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// The lowest value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lowest: Option<f64>,
    /// The highest value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub highest: Option<f64>,
}

/// One metric of one host that would have raised alerts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ReplayedMetric {
    /// The name of the host.
    pub host: Box<str>,
    /// The name of the metric.
    pub metric: Box<str>,
    /// How many alerts.
    pub alerts: u64,
    /// When the last alert would have been raised.
    pub last_ms: u64,
}
