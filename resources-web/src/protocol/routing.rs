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
    /// The positions of the filters that match nothing, from 0.
    pub(crate) unmatched: Vec<usize>,
}

/// `GET /api/v1/checks/{check}/channels`.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema, ts_rs::TS))]
pub(crate) struct CheckChannels {
    /// The channels, soonest first. They are `null`, for unknown, unless the observer shares a
    /// settings directory with the web server.
    pub(crate) channels: Option<Vec<CheckChannel>>,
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
