//! Defines uptime as the API, the status pages and summaries report it.

use std::num::NonZeroU16;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::checks::{Verdict, Vote, agree};
use crate::contract::HostName;
use crate::forecast::DiskForecast;
use crate::millis::DAY_MS;

/// The number of whole months whose uptime is kept, beside the running month.
pub const KEPT_MONTHS: usize = 13;

/// The retention of everything that uptime is computed from.
pub const KEPT_MS: u64 = (KEPT_MONTHS as u64 + 1) * 31 * DAY_MS;

/// A period over which uptime is reported. It ends at the current time, and is divided into bars of
/// equal length for a chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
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
    /// All periods, shortest first.
    pub const ALL: [Self; 4] = [Self::Day, Self::Week, Self::Month, Self::Year];

    /// The period's name in the API.
    pub const fn name(self) -> &'static str {
        ["24h", "7d", "30d", "365d"][self as usize]
    }

    /// The length of the period.
    pub const fn length_ms(self) -> u64 {
        [1, 7, 30, 365][self as usize] * 24 * 3_600_000
    }

    /// The number of bars into which the period is divided.
    pub const fn bars(self) -> u64 {
        [48, 42, 30, 73][self as usize]
    }

    /// When the period begins, if it ends at `now_ms`.
    pub const fn start_ms(self, now_ms: u64) -> u64 {
        now_ms.saturating_sub(self.length_ms())
    }

    /// The period that ends at `now_ms`.
    pub const fn until(self, now_ms: u64) -> Range<u64> {
        self.start_ms(now_ms)..now_ms
    }
}

/// The uptime in one period.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct PeriodUptime {
    /// The period that these numbers cover.
    pub period: Period,
    /// When the period and its first bar begin.
    pub from_ms: u64,
    /// The length of each bar.
    pub step_ms: u64,
    /// The time spent in each state over the whole period.
    pub total: Times,
    /// The time spent in each state during each bar, oldest first.
    pub bars: Vec<Times>,
}

/// How much of a time span was up, down, unknown or in maintenance.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Times {
    /// Time up, outside maintenance.
    pub up_ms: u64,
    /// Time down, outside maintenance.
    pub down_ms: u64,
    /// Time without a known state, including the time before the first result.
    pub unknown_ms: u64,
    /// Time in maintenance.
    pub maintenance_ms: u64,
    /// `up_ms` as a percentage of `up_ms` plus `down_ms`, rounded down to three decimals; absent if
    /// both are zero.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent: Option<f64>,
}

impl Times {
    /// Whether more than 1 % of the time is unknown.
    pub const fn is_incomplete(&self) -> bool {
        self.unknown_ms
            > self.up_ms.saturating_add(self.down_ms).saturating_add(self.maintenance_ms) / 99
    }

    /// The percentage for people, rounded down. It gains a decimal with 1, 10 and 100 hours of
    /// data, so that its last digit stands for at most 36 seconds of a short period.
    pub fn rounded_percent(&self) -> Option<f64> {
        let step = match self.up_ms.saturating_add(self.down_ms) / 3_600_000 {
            0 => 1_000.0,
            1..10 => 100.0,
            10..100 => 10.0,
            _ => 1.0,
        };
        let thousandths = (self.percent? * 1_000.0).round();
        Some((thousandths - thousandths % step) / 1_000.0)
    }
}

/// The uptime in one calendar month.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct MonthUptime {
    /// The month, such as `2026-03`.
    pub month: String,
    /// When the month begins.
    pub from_ms: u64,
    /// When the month ends, or the current time while it is running.
    pub until_ms: u64,
    /// The time spent in each state.
    pub total: Times,
    /// The number of outages. One that spans the end of a month counts in both months.
    pub outages: usize,
    /// Whether the month has not ended yet.
    pub is_running: bool,
    /// Whether more than 1 % of the time is unknown.
    pub is_incomplete: bool,
}

/// The uptime of all checks and hosts in the period of a summary. The observer requests it in its
/// heartbeat, and the web server, which has history, sends it with a heartbeat of its own.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct UptimeDigest {
    /// The requested start and end.
    pub period_ms: [u64; 2],
    /// The checks and hosts with downtime or incomplete data, longest downtime first.
    pub rows: Vec<DigestRow>,
    /// How many further rows did not fit into the message.
    pub omitted: u32,
    /// The disks that will be full soon, the soonest first. These need history too.
    #[serde(default)]
    pub disks: Vec<DiskForecast>,
    /// How many further disks did not fit into the message.
    #[serde(default)]
    pub omitted_disks: u32,
}

impl UptimeDigest {
    /// The most periods that are handled at a time. Others are requested again.
    pub const MAX_REQUESTS: usize = 16;
}

/// One check or host in an [`UptimeDigest`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct DigestRow {
    /// The display name.
    pub title: Box<str>,
    /// The host's name; `None` for a check.
    pub host: Option<HostName>,
    /// The time spent in each state.
    pub total: Times,
}

/// The state of a check or host at one moment, as [`Times`] counts it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of `Times` describe them")]
pub enum Availability {
    Up,
    Down,
    Unknown,
    Maintenance,
}

impl Availability {
    /// The state of a service of which `needed` checks must be up. The checks vote as the locations
    /// of one check do, but the service is up only if enough of them are known to be.
    pub fn at_least(needed: usize, checks: impl Iterator<Item = Self> + Clone) -> Self {
        let count = |state| checks.clone().filter(|it| *it == state).count();
        let fatal = (checks.clone().count() + 1).saturating_sub(needed);
        let votes = checks.clone().map(|state| match state {
            Self::Up => Vote::Up,
            Self::Down => Vote::Down,
            Self::Unknown | Self::Maintenance => Vote::Unknown,
        });
        match agree(votes, fatal.try_into().ok().and_then(NonZeroU16::new)) {
            Verdict::Down => Self::Down,
            _ if count(Self::Up) >= needed => Self::Up,
            _ if count(Self::Up) + count(Self::Maintenance) >= needed => Self::Maintenance,
            _ => Self::Unknown,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Availability::{Down, Maintenance, Unknown, Up};
    use super::*;

    #[test]
    fn a_service_is_up_only_with_enough_checks_that_are_known_to_be() {
        for (checks, expected) in [
            ([Up, Up, Down], [Up, Up, Down]),
            ([Up, Unknown, Down], [Up, Unknown, Down]),
            ([Up, Maintenance, Unknown], [Up, Maintenance, Unknown]),
            ([Maintenance, Down, Down], [Maintenance, Down, Down]),
        ] {
            assert_eq!(
                [1, 2, 3].map(|it| Availability::at_least(it, checks.into_iter())),
                expected
            );
        }
    }

    #[test]
    fn uptime_has_the_same_decimals_as_in_the_dashboard() {
        let cases = include_str!("../../../static/src/lib/cases/uptimes.json");
        for (up_ms, percent, text) in serde_json::from_str::<Vec<_>>(cases).unwrap() {
            let times = Times { up_ms, percent, ..Times::default() };
            assert_eq!(times.rounded_percent().map(|it| format!("{it}%")), text);
        }
    }
}
