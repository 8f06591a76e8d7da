//! The types in which the API reports the state of history: how far back it reaches, and what it
//! did not store.

use serde::{Deserialize, Serialize};

/// The limits of history, how far back it reaches, and what it lacks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct HistoryExtent {
    /// The finest first.
    pub tiers: Vec<TierExtent>,
    /// The limit of its size; absent without one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_bytes: Option<u64>,
    /// Whether history is larger than that, and its remaining data is too new to delete.
    pub is_above_limit: bool,
    /// How much of a file of an older format is migrated; absent when there is nothing to migrate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub migrated_percentage: Option<u8>,
    /// What history did not store in the last hour: whole samples of up to 20 hosts, and single
    /// values of up to 20 hosts.
    pub left_out: Vec<LeftOut>,
}

/// How far back one tier reaches.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct TierExtent {
    /// `raw`, `10s`, `1m` or `1h`.
    pub tier: Box<str>,
    /// For how long it is to be kept.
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
    /// For single values, the name of the first one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// How many whole samples, or how many values of the last sample.
    pub count: u32,
    /// When it last happened.
    pub timestamp_ms: u64,
}

/// Why history did not store something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum LeftOutReason {
    /// Whole samples: `--max-hosts` other hosts are sending.
    TooManyHosts,
    /// Whole samples: they are more than a day ahead of the server's clock, or older than history
    /// is kept.
    ImpossibleTime,
    /// Single values: the sample or one of its lists has too many, or their names are too long.
    TooManyValues,
}

/// Whether analyses are stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(rename = "History"))]
#[cfg_attr(feature = "schema", schemars(rename = "HistoryStatus"))]
pub enum HistoryState {
    /// History is off.
    Off,
    /// Analyses are stored.
    On,
    /// Analyses cannot be stored now; they will be read from the stream later.
    Lagging {
        /// Why, for people.
        reason: Box<str>,
    },
}
