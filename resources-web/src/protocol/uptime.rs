//! Checks as their places agree on them, and the uptime of checks and hosts.

use resources_core::checks::{Verdict, Vote};
use resources_core::contract::HostName;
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
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct CheckCounts {
    /// Changes with each vote, so that a page knows when to request the checks again.
    pub revision: u64,
    /// Checks that are up.
    pub up: u32,
    /// Checks that are down.
    pub down: u32,
    /// Checks that are unknown.
    pub unknown: u32,
}

/// One check, joined across its places.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Check {
    /// Its name in the files of its places.
    pub name: Box<str>,
    /// What its places agree on now.
    pub verdict: Verdict,
    /// Since when, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// Why it is not up, such as `status 503`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Box<str>>,
    /// Whether it is in maintenance now.
    pub in_maintenance: bool,
    /// How many places must agree that it is down; absent for most of those that are heard.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub places_needed: Option<u16>,
    /// Sorted by host.
    pub places: Vec<CheckPlace>,
    /// Its uptime in the period that was asked for; absent without `period` or history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uptime: Option<PeriodUptime>,
}

/// The last result of a check at one place.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct CheckPlace {
    /// The place. Its metrics `check:<name>:<column>` have the history of the numbers.
    pub host: HostName,
    /// What it says.
    pub vote: Vote,
    /// The cause of a failure or a warning, or why the place has no vote.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<Box<str>>,
    /// The scheme, host and port that it calls.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub target: Option<Box<str>>,
    /// Since when the check has its state there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
    /// How long the last attempt took.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<f64>,
    /// The percentage of pings without a reply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<f64>,
    /// The percentage of its lifetime that the certificate has left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_left: Option<f64>,
    /// The days until the certificate expires; negative afterwards.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_days: Option<f64>,
}

/// The uptime of one check or host.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Uptime {
    /// One for each period, the shortest first.
    pub periods: Vec<PeriodUptime>,
    /// The outages of the longest period, the newest first.
    pub outages: Vec<Outage>,
    /// How many older outages of that period are left out.
    pub omitted_outages: u32,
}

/// A time that ends now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum Period {
    /// 24 hours, in 48 bars.
    #[serde(rename = "24h")]
    Day,
    /// 7 days, in 42 bars.
    #[serde(rename = "7d")]
    Week,
    /// 30 days, in 30 bars.
    #[serde(rename = "30d")]
    Month,
    /// 365 days, in 73 bars.
    #[serde(rename = "365d")]
    Year,
}

impl Period {
    /// The shortest first.
    pub const ALL: [Self; 4] = [Self::Day, Self::Week, Self::Month, Self::Year];

    /// Its word in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        ["24h", "7d", "30d", "365d"][self as usize]
    }

    pub(crate) const fn length_ms(self) -> u64 {
        [1, 7, 30, 365][self as usize] * 24 * 3_600_000
    }

    pub(crate) const fn bars(self) -> u64 {
        [48, 42, 30, 73][self as usize]
    }

    pub(crate) const fn start_ms(self, now_ms: u64) -> u64 {
        now_ms.saturating_sub(self.length_ms())
    }
}

/// The uptime in one period.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct PeriodUptime {
    /// Which period.
    pub period: Period,
    /// When the period and its first bar begin.
    pub from_ms: u64,
    /// The length of each bar.
    pub step_ms: u64,
    /// The whole period.
    pub total: Times,
    /// Its parts, the oldest first.
    pub bars: Vec<Times>,
}

/// How a time divides.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Times {
    /// Up, outside maintenance.
    pub up_ms: u64,
    /// Down, outside maintenance.
    pub down_ms: u64,
    /// Nobody knows, also before the first result.
    pub unknown_ms: u64,
    /// In maintenance.
    pub maintenance_ms: u64,
    /// Up of up and down, rounded down to three decimals; absent when both are zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent: Option<f64>,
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
    /// The places at which the check failed; none for a host.
    pub places: Vec<HostName>,
}
