//! The types in which the API reports the state of history: how far back it reaches, and what it
//! did not store.

use serde::{Deserialize, Serialize};

/// The limits of history, how far back it reaches, and what it lacks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct HistoryExtent {
    /// How far back each tier reaches, the finest tier first.
    pub tiers: Vec<TierExtent>,
    /// The size limit of history; absent if there is no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_bytes: Option<u64>,
    /// Whether history is larger than `max_bytes`, and its remaining data is too new to delete.
    pub is_above_limit: bool,
    /// The progress of the migration from an older file format; absent when there is nothing to
    /// migrate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub migrated_percentage: Option<u8>,
    /// The data that history did not store in the last hour. This lists up to 20 hosts that lost
    /// whole samples, and up to 20 hosts that lost single values.
    pub left_out: Vec<LeftOut>,
}

/// How far back one tier reaches.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct TierExtent {
    /// The name of the tier: `raw`, `10s`, `1m` or `1h`.
    pub tier: Box<str>,
    /// The tier's configured retention.
    pub kept_ms: u64,
    /// Where the tier begins, if that is later than its retention implies: older values were
    /// deleted to free space, or come from a file format without this tier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
}

/// Samples or values of one host that history did not store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct LeftOut {
    /// The name of the host.
    pub host: Box<str>,
    /// Why they were not stored.
    pub reason: LeftOutReason,
    /// If single values were left out, the name of the first value's metric.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The number of whole samples that were left out, or the number of values that were left out
    /// of the last sample.
    pub count: u32,
    /// When a sample or value was last left out.
    pub timestamp_ms: u64,
}

/// Why history did not store something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum LeftOutReason {
    /// Whole samples were left out because the number of hosts that are sending has reached
    /// `--max-hosts`.
    TooManyHosts,
    /// Whole samples were left out because they are more than a day ahead of the server's clock, or
    /// older than the retention.
    ImpossibleTime,
    /// Single values were left out because the sample or one of its lists has too many values, or
    /// because their names are too long.
    TooManyValues,
}

/// Whether history is storing samples.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(rename = "History"))]
#[cfg_attr(feature = "schema", schemars(rename = "HistoryStatus"))]
pub enum HistoryState {
    /// History is off.
    Off,
    /// Samples are being stored.
    On,
    /// Samples cannot be stored now. They will be read from the broker later.
    Lagging {
        /// The reason, as text for display.
        reason: Box<str>,
    },
}
