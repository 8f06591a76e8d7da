//! Defines the observer's heartbeat. It tells the dashboard that alerting works, and carries the
//! status of the notification channels, the rules for checks, and errors in settings files.

use std::num::NonZeroU16;

use serde::{Deserialize, Serialize};

use super::range::{integer, time};
use super::{AlertDelivery, HostName, Rejection};

/// The observer's heartbeat. It shows that samples are being evaluated and notifications sent.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Heartbeat {
    /// The longest time until the next heartbeat.
    pub every_ms: u64,
    /// The status of each notification channel.
    #[serde(default)]
    pub targets: Vec<ChannelStatus>,
    /// The current errors in the settings files of the observer's process.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mistakes: Vec<ConfigError>,
    /// The rules for checks that the web server applies too. The last matching rule wins.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub check_rules: Vec<CheckRule>,
    /// The zone of the rules, in which months of uptime begin. Older observers leave this out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<Box<str>>,
    /// The notification deliveries that ended since the previous heartbeat.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deliveries: Vec<AlertDelivery>,
    /// The next alerts about usage whose hold time is running.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<PendingAlert>,
    /// The start and end of each period for whose uptime a summary is waiting.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub uptime_requests: Vec<[u64; 2]>,
    /// The process that sent it. Older observers leave this out.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instance: Option<Box<Instance>>,
    /// The time up to which it has evaluated the samples, and the broker has all their alerts.
    /// Absent while an alert is on its way.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub evaluated_ms: Option<u64>,
}

/// One observer process.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Instance {
    /// The hostname of its host or container.
    pub host: Box<str>,
    /// Its process id.
    pub pid: u32,
    /// When it started.
    pub started_ms: u64,
}

/// An alert that will be raised if a resource stays beyond its threshold.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct PendingAlert {
    /// When the hold time is over, by the observer's clock.
    pub due_ms: u64,
    /// The name of the host.
    pub host: HostName,
    /// The resource, such as `cpu`, `disk:/var` or `temperature`.
    pub resource: Box<str>,
}

impl Heartbeat {
    /// The maximum period. A longer `every_ms` is treated as this value.
    pub const EVERY_MS: u64 = 15_000;

    /// The heartbeat of an observer that publishes one every `every_ms`.
    #[must_use]
    pub const fn new(every_ms: u64, targets: Vec<ChannelStatus>) -> Self {
        Self {
            every_ms,
            targets,
            mistakes: Vec::new(),
            check_rules: Vec::new(),
            time_zone: None,
            deliveries: Vec::new(),
            pending: Vec::new(),
            uptime_requests: Vec::new(),
            instance: None,
            evaluated_ms: None,
        }
    }

    /// How long this heartbeat is valid. If no other follows in that time, alerting counts as down.
    #[must_use]
    pub fn valid_for_ms(&self) -> u64 {
        3 * self.every_ms.min(Self::EVERY_MS)
    }

    pub(super) fn validate(&self) -> Result<(), Rejection> {
        for (i, target) in self.targets.iter().enumerate() {
            for (name, value) in [
                ("last_success_ms", target.last_success_ms),
                ("last_failure_ms", target.last_failure_ms),
                ("failing_since_ms", target.failing_since_ms),
            ] {
                time(value.unwrap_or_default(), format_args!("sign_of_life.targets[{i}].{name}"))?;
            }
        }
        for delivery in &self.deliveries {
            time(delivery.at_ms, "sign_of_life.deliveries.at_ms")?;
            integer(delivery.episode_ms.unwrap_or(0), "sign_of_life.deliveries.episode_ms")?;
            integer(delivery.repeat, "sign_of_life.deliveries.repeat")?;
            let waited_ms = delivery.unacknowledged_ms.unwrap_or(0);
            integer(waited_ms, "sign_of_life.deliveries.unacknowledged_ms")?;
        }
        self.pending.iter().try_for_each(|it| time(it.due_ms, "sign_of_life.pending.due_ms"))
    }
}

/// A rule that says how many locations must agree that a check is down and for how long, and when
/// its certificate needs renewal.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CheckRule {
    /// A pattern of check names.
    pub checks: Box<str>,
    /// How many locations must agree. If absent, a majority of the reporting locations must agree.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub places: Option<NonZeroU16>,
    /// How long a check must be down before its alert is raised; absent if earlier rules decide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold_ms: Option<u64>,
    /// Whether this rule says nothing about `places`, so that earlier rules decide it. Despite the
    /// field's name, such a rule may set the certificate threshold as well as the hold time.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_hold: bool,
    /// A certificate needs renewal when less than this percentage of its lifetime is left. Absent
    /// if earlier rules decide, or if `certificate_off` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_percent: Option<f64>,
    /// Whether the rule turns the certificate alert off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub certificate_off: bool,
}

// The percentage is never NaN: the rules file rejects that, and JSON cannot express it.
impl Eq for CheckRule {}

impl CheckRule {
    /// The rule for the pattern `checks`.
    #[must_use]
    pub fn new(checks: &str, locations: Option<NonZeroU16>) -> Self {
        Self {
            checks: checks.into(),
            places: locations,
            hold_ms: None,
            only_hold: false,
            certificate_percent: None,
            certificate_off: false,
        }
    }
}

/// An error in a settings file. The service keeps running despite it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[cfg_attr(feature = "json-schema", schemars(rename = "FileMistake"))]
pub struct ConfigError {
    /// Which settings the file contains, such as `rules` or `thresholds`.
    pub settings: Box<str>,
    /// The file, the line and what is wrong there, without secrets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Box<str>>,
    /// Which settings are active until the error is fixed, as a sentence without a full stop.
    pub effect: Box<str>,
}

impl ConfigError {
    /// The maximum length of a cause in characters, because it may quote a value of any length.
    const MAX_CAUSE: usize = 1_000;

    /// An error in the file with `settings`.
    #[must_use]
    pub fn new(settings: &str, cause: &str, effect: &str) -> Self {
        let cause = Some(cause.chars().take(Self::MAX_CAUSE).collect());
        Self { settings: settings.into(), cause, effect: effect.into() }
    }
}

/// The delivery status of one notification channel. Times are milliseconds since the Unix epoch.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
#[cfg_attr(feature = "json-schema", schemars(rename = "TargetStatus"))]
pub struct ChannelStatus {
    /// The channel's name in the rules file.
    pub name: Box<str>,
    /// The channel's type, such as `ntfy`.
    pub kind: Box<str>,
    /// When a notification was last delivered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_success_ms: Option<u64>,
    /// When an attempt last failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_failure_ms: Option<u64>,
    /// The cause of that failure, without secrets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_failure: Option<Box<str>>,
    /// Since when the channel has kept failing; absent while it works, and after a transient
    /// failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failing_since_ms: Option<u64>,
}

impl ChannelStatus {
    /// The status of a channel that has not sent anything yet.
    pub fn new(name: impl Into<Box<str>>, kind: impl Into<Box<str>>) -> Self {
        Self { name: name.into(), kind: kind.into(), ..Self::default() }
    }
}
