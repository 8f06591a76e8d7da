//! The messages about the lists of one host, and about the items of all hosts.
//!
//! A *list* is the report of one collector, such as all containers of a host, and an *item* is one
//! entry in it. The *facts* of an item are named texts, such as a container's image.

use std::collections::BTreeMap;
use std::sync::Arc;

use resources_model::contract::{Column, HostName, ItemState, List};
use serde::{Deserialize, Serialize};

use super::metrics::Metrics;

/// A host's newest list of one kind, such as its containers.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "HeldList"))]
pub struct HostList {
    /// The list in its current state. The items of an unknown list, and those that a shortened list
    /// left out, have no values and the state `unknown`.
    pub list: Arc<List>,
    /// When the sample with this list was taken, by the host's clock.
    pub timestamp_ms: u64,
    /// Why its items are unknown; absent while they are known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<UnknownReason>,
    /// How many of the items that the list omits have an unknown state. The others are stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown_omitted: Option<u32>,
    /// `true` when the server derived this list from a sample's `failed_services`, because the host
    /// sends no list of services. History stores the items of such a list as the metrics
    /// `failed:<unit>`.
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
    /// The observer reports the list's host as offline or stopped.
    Silent,
    /// The list has not been updated for three of its reporting periods.
    Stale,
    /// The list has an `error`.
    Error,
}

/// How many items and lists of one host need attention. The checks that the host runs are not
/// counted as items, but an unknown list of checks is counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct ItemCounts {
    /// Failed items.
    pub failed: u32,
    /// Items with a warning.
    pub warning: u32,
    /// Items whose state is unknown, including the items of unknown lists.
    pub unknown: u32,
    /// Unknown lists.
    pub unknown_lists: u32,
}

/// The items of all hosts that match a request.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct FleetItems {
    /// When the response was created.
    pub server_time_ms: u64,
    /// How many items match, regardless of `limit`.
    pub total: usize,
    /// The matching items, up to `limit`, ordered by `sort`. Ties are ordered by state (failed,
    /// warning, unknown, ok, none), and then by kind, host and name. If the request has `group`,
    /// the items are listed group by group.
    pub items: Vec<FleetItem>,
    /// The groups of `items`, if the request has `group`. They are ordered by the state of their
    /// worst item, worst first, and then by name.
    #[serde(default)]
    pub groups: Vec<ItemGroup>,
    /// Every host with a matching item, regardless of `limit`; sorted by name.
    pub hosts: Vec<HostName>,
    /// Counts for each kind, sorted by kind. The parameters `kind` and `state` do not affect them.
    pub kinds: Vec<KindCounts>,
    /// The unknown lists of the requested kinds and hosts, up to `limit`.
    pub unknown_lists: Vec<UnknownList>,
}

/// A group of matching items that have the same value of the fact in the parameter `group`. The
/// counts disregard `limit`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct ItemGroup {
    /// The value of the fact; absent for the group of items that lack the fact.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<str>>,
    /// How many items the group has.
    pub total: usize,
    /// How many hosts have items in the group.
    pub hosts: usize,
}

/// One item of one host.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct FleetItem {
    /// The name of the host.
    pub host: HostName,
    /// The kind of the item's list, such as `container`.
    pub kind: Box<str>,
    /// The name of the item.
    pub name: Box<str>,
    /// The item's current state; absent for an item that has only metrics.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<ItemState>,
    /// The state in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Box<str>>,
    /// When the item entered its current state, by the host's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Why the item's list is unknown; absent while it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<UnknownReason>,
    /// The item's known metrics, by column name.
    pub values: Metrics,
    /// Named texts that describe the item, such as a container's image.
    pub facts: BTreeMap<Box<str>, Box<str>>,
}

/// How many items of one kind the fleet has in each state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct KindCounts {
    /// The kind.
    pub kind: Box<str>,
    /// The title of this kind, taken from the first list that has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<Box<str>>,
    /// The term for a single item, taken from the first list that has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item_title: Option<Box<str>>,
    /// The metrics that each item has, taken from the first list that has columns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub columns: Option<Vec<Column>>,
    /// The fact by which the items are grouped, taken from the first list that names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_by: Option<Box<str>>,
    /// Failed items.
    pub failed: u64,
    /// Items with a warning.
    pub warning: u64,
    /// Items whose state is unknown.
    pub unknown: u64,
    /// Items whose state is ok.
    pub ok: u64,
    /// Items that have only metrics, and no state.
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
    /// The name of the host.
    pub host: HostName,
    /// The kind of the list.
    pub kind: Box<str>,
    /// Why the list is unknown.
    pub reason: UnknownReason,
    /// The error message that the host reported for this list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<Box<str>>,
    /// When the sample with this list was taken, by the host's clock.
    pub timestamp_ms: u64,
}
