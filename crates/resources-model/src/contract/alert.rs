//! An alert: a condition that began or ended.

use serde::{Deserialize, Serialize};

use super::figure::validate_unit;
use super::range::{PERCENTAGE, integer, percentage, snap_to_bounds, text, time};
use super::{HostName, Kind, Level, Process, Rejection, decode};

/// A condition of one resource of one host that began or ended, published to `<host>.alert`.
///
/// Reminders aside, raised and cleared strictly alternate for one host, resource and kind. Some
/// kinds exclude each other: see [`AlertKind::slot`]. An observer that runs with an older copy of
/// its state may raise an alert a second time, with another `id`: then the first episode has ended.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Alert {
    /// Identifies the episode: the same for its raised and its cleared message.
    pub id: Box<str>,
    /// The host it is about.
    pub host: HostName,
    /// The resource it is about, named as in an analysis; absent when it is the whole host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// Whether it began or ended.
    pub state: AlertState,
    /// What kind of condition it is.
    pub kind: AlertKind,
    /// Level at that moment, where the condition has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    /// Usage at that moment, 0–100, where the condition has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percentage: Option<f64>,
    /// Figures that explain it, and its cause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub details: Option<Box<AlertDetails>>,
    /// Number of this reminder, from 1; absent in the message that raises the alert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<u64>,
    /// When the condition began: milliseconds since the Unix epoch, UTC.
    pub since_ms: u64,
    /// When this message was made: milliseconds since the Unix epoch, UTC.
    pub timestamp_ms: u64,
}

/// What explains an alert, as far as it is known.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct AlertDetails {
    /// The figure at that moment, where it is not the usage of a resource.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<f64>,
    /// The unit of `value` and `usual`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// The sensor that is hottest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sensor: Option<Box<str>>,
    /// The lowest and the highest value that is usual in this hour of the week.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub usual: Option<[f64; 2]>,
    /// The processes that use most of the resource, the first one most.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub processes: Vec<Process>,
    /// How fast the used space of a disk grows; negative when it shrinks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub growth_bytes_per_hour: Option<f64>,
    /// In how long the disk is full at that pace.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub full_in_ms: Option<u64>,
}

impl AlertDetails {
    fn validate(&self) -> Result<(), Rejection> {
        self.unit.as_deref().map_or(Ok(()), |unit| validate_unit(unit, "details.unit"))?;
        for (i, process) in self.processes.iter().enumerate() {
            process.validate(format_args!("details.processes[{i}]"))?;
        }
        integer(self.full_in_ms.unwrap_or_default(), "details.full_in_ms")
    }
}

/// Whether a condition began or ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum AlertState {
    /// It began.
    Raised,
    /// It ended.
    Cleared,
}

/// What kind of condition an alert is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum AlertKind {
    /// A resource reached a level, or another figure its limit.
    Level,
    /// The host sends nothing.
    Silent,
    /// A resource keeps changing its level: one alert instead of many, until it is calm.
    Flapping,
    /// The host's tracker was asked to stop, and its last measure says so.
    Stopped,
    /// The host restarted, or its tracker did without a last measure that says it stops.
    Restarted,
    /// The host's clock is off.
    Clock,
    /// No analysis arrives from any host, because the broker or the analyzers are away. Its host is
    /// [`Alert::PIPELINE`].
    Pipeline,
    /// A disk will be full soon at its present pace.
    Filling,
    /// A figure is far from what it was in the same hour of the last weeks.
    Unusual,
    /// An event that must come regularly did not.
    Missing,
    /// A service failed.
    Failed,
}

impl AlertKind {
    /// Kinds with the same slot exclude each other: a resource has an alert of `level` or
    /// `flapping`, a host one of `silent` or `stopped`, never both.
    #[must_use]
    pub const fn slot(self) -> Self {
        match self {
            Self::Flapping => Self::Level,
            Self::Stopped => Self::Silent,
            own => own,
        }
    }
}

impl Alert {
    /// The host name of alerts about the way from trackers to the observer. No machine has it.
    pub const PIPELINE: &str = "resources.pipeline";

    /// The host name of alerts about checks, which belong to no single place. No machine has it.
    pub const CHECKS: &str = "resources.checks";

    /// Whether `host` is one of these two names, and so no machine.
    #[must_use]
    pub fn is_reserved_host(host: &str) -> bool {
        host == Self::PIPELINE || host == Self::CHECKS
    }

    /// Whether an observer may have made this id: 16 hexadecimal digits.
    #[must_use]
    pub fn is_id_of_observer(id: &str) -> bool {
        id.len() == 16 && id.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
    }

    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        let mut alert: Self = decode::message(Kind::Alert, key, body, |alert: &Self| &alert.host)?;
        snap_to_bounds(&mut alert.percentage, PERCENTAGE);
        text(&alert.id, 64, "at most 64 bytes", "id")?;
        if let Some(value) = alert.percentage {
            percentage(value, "percentage")?;
        }
        alert.details.as_deref().map_or(Ok(()), AlertDetails::validate)?;
        if let Some(repeat) = alert.repeat {
            integer(repeat, "repeat")?;
        }
        time(alert.since_ms, "since_ms")?;
        time(alert.timestamp_ms, "timestamp_ms")?;
        Ok(alert)
    }
}
