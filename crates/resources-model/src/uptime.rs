//! Defines the periods over which the API and the status page report uptime.

use serde::{Deserialize, Serialize};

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
