//! Defines the complete report message. Beside a [`Report`] it can carry the observer's heartbeat,
//! an alert update, an applied removal, or an analyzer's configuration errors.

use std::num::NonZeroU16;

use serde::{Deserialize, Serialize};

use super::range::time;
use super::{AlertDelivery, AlertMessage, AlertState, Rejection, Removal, Report, parse_object};

/// The whole message on [`Report::KEY`]. [`Report`] reads the same bytes without the other fields.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReportMessage {
    /// The rules of some hosts. A report that carries a heartbeat has no hosts.
    #[serde(flatten)]
    pub report: Report,
    /// The heartbeat, in the reports that the observer publishes regularly.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_of_life: Option<SignOfLife>,
    /// The errors in an analyzer's settings files; empty once they are fixed. A report with this
    /// field has nothing else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub analyzer_mistakes: Option<Vec<FileMistake>>,
    /// The current state of an open alert. A report with this field has nothing else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alert_update: Option<Box<AlertMessage>>,
    /// A removal that the observer has applied. From now on, the open alerts of a renamed host
    /// belong to its successor. A report with this field has nothing else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub removal: Option<Removal>,
}

/// The observer's heartbeat. It shows that samples are being evaluated and notifications sent.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SignOfLife {
    /// The longest time until the next heartbeat.
    pub every_ms: u64,
    /// The status of each notification channel.
    #[serde(default)]
    pub targets: Vec<TargetStatus>,
    /// The current errors in the settings files of the observer's process.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mistakes: Vec<FileMistake>,
    /// How many locations must agree on a check's failure. The last matching rule wins.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub check_rules: Vec<CheckRule>,
    /// The deliveries that ended since the previous heartbeat.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deliveries: Vec<AlertDelivery>,
}

/// A rule that says how many locations must agree that a check is down, and for how long.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CheckRule {
    /// A pattern of check names.
    pub checks: Box<str>,
    /// The number of locations; absent for a majority of the locations that report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub places: Option<NonZeroU16>,
    /// How long a check must be down before its alert is raised; absent if earlier rules decide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold_ms: Option<u64>,
    /// Whether the rule sets only the hold time, so that earlier rules decide `places`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_hold: bool,
}

impl CheckRule {
    /// The rule for the pattern `checks`.
    #[must_use]
    pub fn new(checks: &str, places: Option<NonZeroU16>) -> Self {
        Self { checks: checks.into(), places, hold_ms: None, only_hold: false }
    }
}

/// An error in a settings file. The service keeps running despite it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct FileMistake {
    /// Which settings the file contains: `rules` or `thresholds`.
    pub settings: Box<str>,
    /// The file, the line and what is wrong there, without secrets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<Box<str>>,
    /// Which settings are active until the error is fixed, as a sentence without a full stop.
    pub effect: Box<str>,
}

impl FileMistake {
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
pub struct TargetStatus {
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

impl ReportMessage {
    /// A message with `report` and, optionally, a heartbeat.
    #[must_use]
    pub const fn new(report: Report, sign_of_life: Option<SignOfLife>) -> Self {
        Self { report, sign_of_life, analyzer_mistakes: None, alert_update: None, removal: None }
    }

    /// The report that carries `update`.
    #[must_use]
    pub fn of_update(update: AlertMessage) -> Self {
        let empty = Self::empty(update.timestamp_ms);
        Self { alert_update: Some(update.into()), ..empty }
    }

    /// The report that carries `removal`.
    #[must_use]
    pub fn of_removal(removal: Removal, timestamp_ms: u64) -> Self {
        Self { removal: Some(removal), ..Self::empty(timestamp_ms) }
    }

    fn empty(timestamp_ms: u64) -> Self {
        let (hosts, rules, notifications) = Default::default();
        Self::new(Report { hosts, rules, notifications, known_since_ms: 0, timestamp_ms }, None)
    }

    /// Reads and checks a message received on [`Report::KEY`].
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(body: &[u8]) -> Result<Self, Rejection> {
        #[derive(Deserialize)]
        struct OtherFields {
            sign_of_life: Option<SignOfLife>,
            analyzer_mistakes: Option<Vec<FileMistake>>,
            alert_update: Option<serde_json::Value>,
            removal: Option<Removal>,
        }
        let report = Report::decode(body)?;
        let OtherFields { sign_of_life, analyzer_mistakes, alert_update, removal } =
            parse_object(body)?;
        removal.as_ref().map_or(Ok(()), Removal::validate)?;
        for (i, target) in sign_of_life.iter().flat_map(|sign| &sign.targets).enumerate() {
            for (name, value) in [
                ("last_success_ms", target.last_success_ms),
                ("last_failure_ms", target.last_failure_ms),
                ("failing_since_ms", target.failing_since_ms),
            ] {
                time(value.unwrap_or_default(), format_args!("sign_of_life.targets[{i}].{name}"))?;
            }
        }
        for delivery in sign_of_life.iter().flat_map(|sign| &sign.deliveries) {
            time(delivery.at_ms, "sign_of_life.deliveries.at_ms")?;
            super::range::integer(delivery.repeat, "sign_of_life.deliveries.repeat")?;
            let waited_ms = delivery.unacknowledged_ms.unwrap_or(0);
            super::range::integer(waited_ms, "sign_of_life.deliveries.unacknowledged_ms")?;
        }
        let alert_update = alert_update.as_ref().map(decode_update).transpose()?.map(Box::new);
        Ok(Self { report, sign_of_life, analyzer_mistakes, alert_update, removal })
    }
}

/// Decodes an alert update. It is validated like any alert, and can never clear one.
fn decode_update(update: &serde_json::Value) -> Result<AlertMessage, Rejection> {
    let key = format!("{}.alert", update["host"].as_str().unwrap_or_default());
    let mut update = AlertMessage::decode(&key, update.to_string().as_bytes())?;
    (update.state, update.is_update) = (AlertState::Raised, true);
    Ok(update)
}

impl SignOfLife {
    /// The maximum period. A longer `every_ms` is treated as this value.
    pub const EVERY_MS: u64 = 15_000;

    /// The heartbeat of an observer that publishes one every `every_ms`.
    #[must_use]
    pub const fn new(every_ms: u64, targets: Vec<TargetStatus>) -> Self {
        Self {
            every_ms,
            targets,
            mistakes: Vec::new(),
            check_rules: Vec::new(),
            deliveries: Vec::new(),
        }
    }

    /// How long this heartbeat is valid. If no other follows in that time, alerting counts as down.
    #[must_use]
    pub fn valid_for_ms(&self) -> u64 {
        3 * self.every_ms.min(Self::EVERY_MS)
    }
}

impl TargetStatus {
    /// The status of a channel that has not sent anything yet.
    pub fn new(name: impl Into<Box<str>>, kind: impl Into<Box<str>>) -> Self {
        Self { name: name.into(), kind: kind.into(), ..Self::default() }
    }
}
