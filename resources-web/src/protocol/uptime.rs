//! The responses about checks, with the verdict of their locations, and about the uptime of checks
//! and hosts.

use resources_core::checks::{CauseCode, Verdict, Vote};
use resources_core::contract::HostName;
use resources_model::uptime::PeriodUptime;
use serde::{Deserialize, Serialize};

/// All checks.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Checks {
    /// Sorted by name.
    pub checks: Vec<Check>,
}

/// How many checks have each verdict.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct CheckCounts {
    /// Changes with each vote, so that the dashboard knows when to request the checks again.
    pub revision: u64,
    /// Checks that are up.
    pub up: u32,
    /// Checks that are down.
    pub down: u32,
    /// Checks that are unknown.
    pub unknown: u32,
    /// Changes with the display names of checks; absent when no check has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub names: Option<u32>,
}

/// One check, joined across its locations.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Check {
    /// Its name in the files of its locations.
    pub name: Box<str>,
    /// What people call it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<Box<str>>,
    /// The heading under which it is listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<Box<str>>,
    /// What its locations agree on now.
    pub verdict: Verdict,
    /// Since when, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Why it is not up, such as `status 503`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Box<str>>,
    /// Whether it is in maintenance now.
    pub in_maintenance: bool,
    /// How many locations must agree that it is down; absent when a majority of the reporting
    /// locations decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub places_needed: Option<u16>,
    /// Sorted by host.
    pub places: Vec<CheckLocation>,
    /// Its uptime in the period that was asked for; absent without `period` or history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uptime: Option<PeriodUptime>,
    /// Its latest results, the oldest first; absent without the parameter `results`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub results: Option<Vec<CheckResult>>,
    /// Present if it is a job. Its name then begins with `job:`, and it has no locations.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub job: Option<super::CheckJob>,
}

/// One attempt of a check, or a change of its verdict. With several locations, one round of
/// attempts.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct CheckResult {
    /// When the attempt began, or the verdict changed.
    pub at_ms: u64,
    /// What the locations agreed on.
    pub verdict: Verdict,
    /// The median response time of the locations that agreed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<f64>,
}

/// The last result of a check at one location.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "CheckPlace"))]
pub struct CheckLocation {
    /// The location. Its metrics `check:<name>:<column>` have the history of the numbers.
    pub host: HostName,
    /// What it says.
    pub vote: Vote,
    /// The cause of a failure or a warning, or why the location has no vote.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Box<str>>,
    /// The cause in `text` as a code for programs; absent for a cause that has no code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause_code: Option<CauseCode>,
    /// The scheme, host and port that it calls.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub target: Option<Box<str>>,
    /// Since when the check has its state there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// When the last attempt began, by the clock of its location.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt_ms: Option<u64>,
    /// How long the last attempt took.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<f64>,
    /// The percentage of pings without a reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<f64>,
    /// The percentage of its lifetime that the certificate has left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_left: Option<f64>,
    /// Whether that is too little, by the rule `certificate` of the check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needs_renewal: Option<bool>,
    /// The days until the certificate expires; negative afterwards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<f64>,
}

/// The uptime of one check or host.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Uptime {
    /// Its first result within the longest period; absent without any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_ms: Option<u64>,
    /// One for each period, the shortest first.
    pub periods: Vec<PeriodUptime>,
    /// The outages of the longest period, the newest first.
    pub outages: Vec<Outage>,
    /// How many older outages of that period are left out.
    pub omitted_outages: u32,
}

/// A time in which a check or host was down, outside maintenance.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Outage {
    /// When it began.
    pub from_ms: u64,
    /// When it ended or became unknown; absent while it lasts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until_ms: Option<u64>,
    /// Its first cause, such as `timed out` or `restarted`.
    pub cause: Box<str>,
    /// The locations at which the check failed; none for a host.
    pub places: Vec<HostName>,
}
