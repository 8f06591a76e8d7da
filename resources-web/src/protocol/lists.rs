//! The messages about the lists of one host, and about the items of the whole fleet.

use std::collections::BTreeMap;
use std::sync::Arc;

use resources_core::contract::{Column, HostName, ItemState, List};
use serde::{Deserialize, Serialize};

use super::metrics::Metrics;

/// The newest list of one kind of a host.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "HeldList"))]
pub struct HostList {
    /// The list in its current state. The items of an unknown list, and those that a shortened list
    /// left out, have no values and the state `unknown`.
    pub list: Arc<List>,
    /// When its sample was taken, by the host's clock.
    pub timestamp_ms: u64,
    /// Why its items are unknown; absent while they are known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<UnknownReason>,
    /// `true` when the server made it of `failed_services`, as the host sends no list of services.
    /// The history of its items is `failed:<unit>`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub derived: Option<bool>,
    /// The metrics of its items.
    pub metrics: Metrics,
}

/// Why the items of a list are unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum UnknownReason {
    /// The observer reports its host as offline or stopped.
    Silent,
    /// It is older than three of its periods.
    Stale,
    /// It has an `error`.
    Error,
}

/// The items and lists of one host that need attention. Its checks do not count, but their list
/// does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ItemCounts {
    /// Failed items.
    pub failed: u32,
    /// Items with a warning.
    pub warning: u32,
    /// Items whose state is unknown, also those of unknown lists.
    pub unknown: u32,
    /// Unknown lists.
    pub unknown_lists: u32,
}

/// The items of all hosts that match a request.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FleetItems {
    /// When it was made.
    pub server_time_ms: u64,
    /// How many items match, whatever the limit.
    pub total: usize,
    /// The first of them by `sort`; then failed, warning, unknown, ok, without a state; then by
    /// kind, host and name. With `group` in the request, group after group.
    pub items: Vec<FleetItem>,
    /// With `group` in the request, the groups of `items`: that with the worst item first, then by
    /// name.
    #[serde(default)]
    pub groups: Vec<ItemGroup>,
    /// Every host with a matching item, whatever the limit; sorted by name.
    pub hosts: Vec<HostName>,
    /// Counts for each kind, sorted by kind. Only `host` and `text` of the request narrow them.
    pub kinds: Vec<KindCounts>,
    /// The unknown lists of the requested kinds and hosts, up to the limit.
    pub unknown_lists: Vec<UnknownList>,
}

/// The matching items that have the same text in one fact, whatever the limit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct ItemGroup {
    /// That text; absent for the items that lack the fact.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<str>>,
    /// How many items it has.
    pub total: usize,
    /// On how many hosts they are.
    pub hosts: usize,
}

/// One item of one host.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct FleetItem {
    /// Its host.
    pub host: HostName,
    /// The kind of its list.
    pub kind: Box<str>,
    /// Its name.
    pub name: Box<str>,
    /// Its state as it holds now; absent for an item that only has numbers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<ItemState>,
    /// The state in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Box<str>>,
    /// Since when it has its state, by the host's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Why its list is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<UnknownReason>,
    /// Its known values, by column.
    pub values: Metrics,
    /// Texts that describe it.
    pub facts: BTreeMap<Box<str>, Box<str>>,
}

/// How many items of one kind the fleet has in each state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct KindCounts {
    /// The kind.
    pub kind: Box<str>,
    /// The title of the first list that has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Box<str>>,
    /// What one item is called, of the first list that says so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item_title: Option<Box<str>>,
    /// The columns of the first list that has any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub columns: Option<Vec<Column>>,
    /// The fact by which its items belong together, of the first list that names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Box<str>>,
    /// Failed items.
    pub failed: u64,
    /// Items with a warning.
    pub warning: u64,
    /// Items whose state is unknown.
    pub unknown: u64,
    /// Items that work.
    pub ok: u64,
    /// Items that only have numbers.
    pub none: u64,
    /// Items that were left out because their lists were too long.
    pub omitted: u64,
    /// Hosts with a list of this kind.
    pub lists: u64,
    /// Hosts whose list is unknown.
    pub unknown_lists: u64,
}

/// A list whose items are unknown.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct UnknownList {
    /// Its host.
    pub host: HostName,
    /// Its kind.
    pub kind: Box<str>,
    /// Why it is unknown.
    pub reason: UnknownReason,
    /// Its error, in the words of its host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<Box<str>>,
    /// When its sample was taken, by the host's clock.
    pub timestamp_ms: u64,
}
