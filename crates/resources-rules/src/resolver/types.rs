//! The types in which the settings API returns thresholds.

use resources_model::contract::HostName;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::scope::Scope;

/// The keys of a threshold, as a settings file has them.
pub type Values = Map<String, Value>;

/// A metric on some hosts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ThresholdTarget {
    /// The name of a metric, or a pattern.
    pub metric: String,
    /// The hosts.
    pub scope: Scope,
}

/// Where a setting is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum SettingSource {
    /// It is built in.
    Default,
    /// In the operator's file, or in a flag.
    File,
    /// In the dashboard's file.
    #[serde(rename = "page")]
    Dashboard,
}

/// The threshold that applies to a target.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Threshold"))]
pub struct EffectiveThreshold {
    /// What it applies to.
    pub target: ThresholdTarget,
    /// Its keys, from all entries that apply.
    #[cfg_attr(feature = "schema", ts(type = "Record<string, unknown>"))]
    pub values: Values,
    /// The entry that sets its value, or turns it on or off.
    pub origin: ThresholdTarget,
    /// Where that entry is written.
    pub source: SettingSource,
    /// Whether the dashboard's file has an entry for exactly this target.
    pub is_removable: bool,
}

/// One threshold, with the other entries that a change of it has to take into account.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ThresholdDetail {
    /// What applies now.
    pub effective: EffectiveThreshold,
    /// Its keys without the dashboard's entry.
    #[cfg_attr(feature = "schema", ts(type = "Record<string, unknown>"))]
    pub inherited: Values,
    /// The entries that would still take precedence, on some of its hosts or metrics.
    pub overrides: Vec<EffectiveThreshold>,
    /// How many known hosts its scope has.
    pub hosts: usize,
    /// The hosts on which an override replaces it entirely.
    pub overridden_hosts: Vec<HostName>,
    /// Whether an override is for only some of its metrics.
    pub has_overridden_items: bool,
}
