//! The responses about checks, and about the uptime of checks and hosts.
//!
//! Each location that runs a check has a *vote*, which is its own result. The check's *verdict* is
//! the state that these votes agree on.

use resources_model::checks::{CauseCode, Verdict, Vote};
use resources_model::contract::HostName;
use resources_model::uptime::{MonthUptime, PeriodUptime};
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
    /// Changes whenever a location's vote on a check changes, so that the dashboard knows when to
    /// request the checks again.
    pub revision: u64,
    /// Checks that are up.
    pub up: u32,
    /// Checks that are down.
    pub down: u32,
    /// Checks that are unknown.
    pub unknown: u32,
    /// A hash of the checks' display names, which changes when one of them does; absent when no
    /// check has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub names: Option<u32>,
}

/// One check, with the combined results of all its locations.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Check {
    /// The check's name, as written in the checks file of each location.
    pub name: Box<str>,
    /// The check's display name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<Box<str>>,
    /// The heading under which the check is listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<Box<str>>,
    /// The state that the check's locations currently agree on.
    pub verdict: Verdict,
    /// When the current verdict began; absent if that is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Why the check is not up, such as `status 503`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Box<str>>,
    /// Whether the check or job is paused. Its verdict is then unknown.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<_>", optional))]
    pub is_paused: bool,
    /// Whether the check has had results, but no success yet. That time is no outage.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<_>", optional))]
    pub has_never_passed: bool,
    /// The shortest time between two attempts at any location; absent if none reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every_ms: Option<u64>,
    /// Whether the check is in maintenance now.
    pub in_maintenance: bool,
    /// How many locations must agree that the check is down; absent when a majority of the
    /// reporting locations decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub places_needed: Option<u16>,
    /// The last result at each location, sorted by host name.
    pub places: Vec<CheckLocation>,
    /// The uptime in the requested period; absent without the parameter `period`, and when history
    /// is off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uptime: Option<PeriodUptime>,
    /// The latest results, oldest first; absent without the parameter `results`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub results: Option<Vec<CheckResult>>,
    /// Present if this check watches a domain's registration. It then has no uptime.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain: Option<CheckDomain>,
    /// Present if this check is a job. Then `name` begins with `job:`, and `places` is empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub job: Option<super::CheckJob>,
}

/// The registration of a domain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct CheckDomain {
    /// The latest expiry that any location knows; absent if none knows one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
    /// Whether fewer than the check's `domain_days` are left.
    pub needs_renewal: bool,
}

/// One attempt of a check, or a change of its verdict. If several locations run the check, one
/// result covers one attempt at each of them.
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
    /// The name of the location. History stores the response time and the other numbers as this
    /// host's metrics `check:<name>:<column>`.
    pub host: HostName,
    /// The check's result at this location.
    pub vote: Vote,
    /// The cause of a failure or a warning, or why the location has no vote.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Box<str>>,
    /// The cause in `text` as a code for programs; absent for a cause that has no code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause_code: Option<CauseCode>,
    /// A command to run at this location, such as the one that allows ping. `text` may end with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<Box<str>>,
    /// The scheme, host and port that the check connects to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub target: Option<Box<str>>,
    /// When the check entered its current state at this location.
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
    /// Whether the certificate expires too soon, according to the check's `certificate` rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub needs_renewal: Option<bool>,
    /// The days until the certificate expires; negative once it has expired.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<f64>,
}

/// The uptime of one check or host.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Uptime {
    /// The time of the first result within the last 365 days; absent if there is no result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_ms: Option<u64>,
    /// The uptime in the last 24 hours, 7 days, 30 days and 365 days, in this order.
    pub periods: Vec<PeriodUptime>,
    /// The uptime in the running month and in up to 13 earlier ones, newest first. Months before
    /// the first result are left out.
    pub months: Vec<MonthUptime>,
    /// The time zone in which months are cut now. Earlier months keep the times that they had.
    pub time_zone: Box<str>,
    /// The outages of the last 365 days, newest first.
    pub outages: Vec<Outage>,
    /// How many older outages of the last 365 days are left out of `outages`.
    pub omitted_outages: u32,
}

/// A period in which a check or host was down, and not in maintenance.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Outage {
    /// When the outage began.
    pub from_ms: u64,
    /// When the outage ended, or the state became unknown; absent while the outage lasts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until_ms: Option<u64>,
    /// The cause at the start of the outage, such as `timed out` or `restarted`.
    pub cause: Box<str>,
    /// The locations at which the check failed; empty for the outage of a host.
    pub places: Vec<HostName>,
}
