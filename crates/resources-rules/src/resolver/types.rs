//! The types in which the settings API returns thresholds.

use resources_model::contract::HostName;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::scope::Scope;

/// The keys of a threshold, such as `raise` and `hold`, with their values as they are written in a
/// settings file.
pub type Values = Map<String, Value>;

/// What a threshold is for: a metric, or a pattern of metrics, on a set of hosts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ThresholdTarget {
    /// The name of a metric, such as `cpu`, or a pattern, such as `disk:*`.
    pub metric: String,
    /// The hosts that the threshold is for.
    pub scope: Scope,
}

/// Where a setting is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub enum SettingSource {
    /// The setting is a built-in default.
    Default,
    /// The setting is in a settings file that is edited by hand, or in a command-line flag.
    File,
    /// The setting was made in the dashboard.
    #[serde(rename = "page")]
    Dashboard,
}

/// The effective threshold of a metric on a set of hosts.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Threshold"))]
pub struct EffectiveThreshold {
    /// The metric and the hosts that the threshold applies to.
    pub target: ThresholdTarget,
    /// The threshold's keys, such as `raise` and `hold`, merged from all settings that apply.
    #[cfg_attr(feature = "schema", ts(type = "Record<string, unknown>"))]
    pub values: Values,
    /// The metric and the hosts of the setting that decides the threshold's value, or turns it on
    /// or off. It is more general than `target` if the threshold is inherited.
    pub origin: ThresholdTarget,
    /// Where the setting that `origin` names is written.
    pub source: SettingSource,
    /// Whether a setting for exactly this target was made in the dashboard, and so can be removed
    /// there.
    pub is_removable: bool,
}

/// One threshold, with the values that it inherits and the settings that override it.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ThresholdDetail {
    /// The threshold that applies now.
    pub effective: EffectiveThreshold,
    /// The keys that would apply if the dashboard's setting for this target were removed.
    #[cfg_attr(feature = "schema", ts(type = "Record<string, unknown>"))]
    pub inherited: Values,
    /// The settings that take precedence over this threshold for some of its hosts or metrics, even
    /// after it is changed.
    pub overrides: Vec<EffectiveThreshold>,
    /// The number of known hosts in the target's scope.
    pub hosts: usize,
    /// The hosts on which an override replaces this threshold entirely.
    pub overridden_hosts: Vec<HostName>,
    /// Whether any override covers only some of the target's metrics, such as one disk of `disk:*`.
    pub has_overridden_items: bool,
}
