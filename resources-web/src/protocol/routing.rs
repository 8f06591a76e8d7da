//! Defines the responses that say whose alerts go where.

use resources_model::contract::HostName;
use serde::Serialize;

/// `GET /api/v1/matches`.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema, ts_rs::TS))]
pub(crate) struct Matches {
    /// The first matching hosts, by name. `resources.pipeline` stands for the hub.
    pub(crate) hosts: Vec<HostName>,
    /// The first matching checks and jobs, by name.
    pub(crate) checks: Vec<Box<str>>,
    /// How many hosts, checks and jobs match in all.
    pub(crate) total: usize,
}

/// `GET /api/v1/checks/{check}/channels`.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema, ts_rs::TS))]
pub(crate) struct CheckChannels {
    /// The channels, soonest first.
    pub(crate) channels: Vec<CheckChannel>,
}

/// A channel that is notified when a check fails.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema, ts_rs::TS))]
pub(crate) struct CheckChannel {
    /// The channel's name.
    pub(crate) name: Box<str>,
    /// How long the alert must stay unacknowledged first.
    pub(crate) after_ms: u64,
}
