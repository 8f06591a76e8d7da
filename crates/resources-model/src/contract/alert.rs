//! Defines [`Alert`], the message that says that a problem began or ended. The type is part of a
//! released API and cannot gain fields, so newer fields are in `AlertMessage`.

use serde::{Deserialize, Serialize};

use super::custom_metric::validate_unit;
use super::range::{PERCENTAGE, integer, percentage, snap_to_bounds, text, time};
use super::{HostName, Kind, Level, Process, Rejection, decode};

/// States that a condition of a host or of one of its resources began or ended. It is published to
/// `<host>.alert`.
///
/// Apart from reminders, `raised` and `cleared` strictly alternate for one host, resource and kind.
/// Some kinds exclude each other: see [`AlertKind::slot`]. An observer whose state was restored
/// from an older copy may raise an alert a second time, with another `id`. Readers must then treat
/// the first alert as ended.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Alert {
    /// Identifies the alert: the messages that raise and clear it have the same id.
    pub id: Box<str>,
    /// The host that the alert is about.
    pub host: HostName,
    /// The resource that the alert is about, named as in an analysis; absent for the whole host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// Whether the condition began or ended.
    pub state: AlertState,
    /// The kind of condition.
    pub kind: AlertKind,
    /// The level at the time of the message, if the condition has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    /// The usage at the time of the message, 0–100, if the condition has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percentage: Option<f64>,
    /// Metrics that explain the alert, and its likely cause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub details: Option<Box<AlertDetails>>,
    /// Number of this reminder, from 1; absent in the message that raises the alert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<u64>,
    /// When the condition began, in milliseconds since the Unix epoch.
    pub since_ms: u64,
    /// When this message was created, in milliseconds since the Unix epoch.
    pub timestamp_ms: u64,
}

/// Metrics that explain an alert, as far as they are known.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct AlertDetails {
    /// The metric's value at the time of the alert, unless the alert has a `percentage` instead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<f64>,
    /// The unit of `value` and `usual`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<Box<str>>,
    /// The label of the hottest sensor.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sensor: Option<Box<str>>,
    /// The lower and the upper bound of the metric's usual range.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub usual: Option<[f64; 2]>,
    /// The processes that use most of the resource, in descending order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub processes: Vec<Process>,
    /// How fast the used space of a disk grows; negative when it shrinks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub growth_bytes_per_hour: Option<f64>,
    /// The time until the disk is full at that rate.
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
    /// The condition began.
    Raised,
    /// The condition ended.
    Cleared,
}

/// What kind of condition an alert is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum AlertKind {
    /// A resource reached a level, or another metric crossed its threshold.
    Level,
    /// The host is offline: it sends no samples.
    Silent,
    /// A resource keeps changing its level. One alert stands for all changes until it is stable.
    Flapping,
    /// The host's tracker was asked to stop, and said so in its last sample.
    Stopped,
    /// The host restarted, or its tracker restarted without announcing that it would stop.
    Restarted,
    /// The host's clock is wrong.
    Clock,
    /// No analysis arrives from any host, because the broker or the analyzers are down. The alert's
    /// host is [`Alert::PIPELINE`].
    Pipeline,
    /// A disk will be full soon at its current rate of growth.
    Filling,
    /// A metric is outside its usual range of the last four weeks, or lacks its daily peak.
    Unusual,
    /// An event that is expected regularly did not arrive.
    Missing,
    /// A service, another list item, a check or a part of the hub failed.
    Failed,
}

impl AlertKind {
    /// Kinds that exclude each other share a *slot*, and this returns the one kind that stands for
    /// the slot. For example, a resource never has both `level` and `flapping`, and a host never
    /// both `silent` and `stopped`.
    #[must_use]
    pub const fn slot(self) -> Self {
        match self {
            Self::Flapping => Self::Level,
            Self::Stopped => Self::Silent,
            other => other,
        }
    }
}

impl Alert {
    /// The reserved `host` of alerts about the hub, including the path from trackers to the
    /// observer.
    pub const PIPELINE: &str = "resources.pipeline";

    /// The reserved `host` of alerts about checks, which belong to no single location.
    pub const CHECKS: &str = "resources.checks";

    /// Whether `host` is [`PIPELINE`](Self::PIPELINE) or [`CHECKS`](Self::CHECKS), and so no real
    /// host.
    #[must_use]
    pub fn is_reserved_host(host: &str) -> bool {
        host == Self::PIPELINE || host == Self::CHECKS
    }

    /// Whether `id` has the form of the observer's alert ids: 16 hexadecimal digits.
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
