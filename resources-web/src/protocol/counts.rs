//! Defines the response of `/api/v1/counts`. Each object has every state, also with a count of 0.

use serde::Serialize;

use super::AlertingState;

/// How many hosts, checks and alerts are in each state.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct Counts {
    /// The hosts, by the status that the dashboard shows.
    pub(crate) hosts: HostsByState,
    /// The checks and jobs.
    pub(crate) checks: ChecksByState,
    /// The active alerts.
    pub(crate) alerts: AlertsByState,
    /// Unless this is `on`, no new alert may be raised, so their counts prove nothing.
    pub(crate) alerting: AlertingState,
}

/// How many hosts have each status.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct HostsByState {
    /// All hosts.
    pub(crate) total: usize,
    /// Hosts that are known to be healthy.
    pub(crate) ok: usize,
    /// Hosts on which something needs attention, but works.
    pub(crate) warning: usize,
    /// Hosts on which something has failed, or is beyond its threshold.
    pub(crate) critical: usize,
    /// Hosts with an offline alert.
    pub(crate) offline: usize,
    /// Hosts whose samples are late, or cannot be evaluated.
    pub(crate) unknown: usize,
    /// Hosts whose alerts are paused.
    pub(crate) paused: usize,
    /// Hosts that are often switched off, and are off now.
    pub(crate) off: usize,
}

/// How many checks and jobs are in each state.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct ChecksByState {
    /// All checks and jobs.
    pub(crate) total: usize,
    /// Those that pass.
    pub(crate) up: usize,
    /// Those that fail, also during maintenance.
    pub(crate) down: usize,
    /// Those without a current result, including jobs that have not run yet.
    pub(crate) unknown: usize,
    /// Those that are paused.
    pub(crate) paused: usize,
}

/// How many active alerts are in each state.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct AlertsByState {
    /// All active alerts.
    pub(crate) total: usize,
    /// Alerts about a failure, an outage or a crossed threshold, which nobody has handled.
    pub(crate) critical: usize,
    /// Warnings that nobody has handled.
    pub(crate) warning: usize,
    /// Alerts that are acknowledged or silenced.
    pub(crate) handled: usize,
    /// Alerts whose recurring problem is absent for now.
    pub(crate) dormant: usize,
}
