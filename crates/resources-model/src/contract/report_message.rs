//! Defines the complete report message. Besides a [`Report`] it can carry the settings of its
//! hosts, the observer's heartbeat, an alert update, an applied removal, or an analyzer's
//! configuration errors.

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::decode::is_false;
use super::{
    AlertMessage, AlertState, ConfigError, DisplayName, Heartbeat, Rejection, Removal, Report,
    parse_object,
};

/// The whole message on [`Report::KEY`]. [`Report`] reads the same bytes without the other fields.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReportMessage {
    /// The rules of some hosts. A report that carries a heartbeat has no hosts.
    #[serde(flatten)]
    pub report: Report,
    /// The settings of the report's hosts. An older observer leaves this out, and sends these
    /// settings only as entries of [`Report::rules`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host_settings: Option<HostSettings>,
    /// The heartbeat, in the reports that the observer publishes regularly.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sign_of_life: Option<Heartbeat>,
    /// The errors in an analyzer's settings files; empty once they are fixed. A report with this
    /// field has nothing else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub analyzer_mistakes: Option<Vec<ConfigError>>,
    /// The current state of an open alert. A report with this field has nothing else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alert_update: Option<Box<AlertMessage>>,
    /// A removal that the observer has applied. From now on, the open alerts of a renamed host
    /// belong to its new name. A report with this field has nothing else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub removal: Option<Removal>,
}

/// The settings of a host that are in the rules file, and that the web server also applies.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct HostSettings {
    /// Whether the host is paused, so that it raises no alert.
    #[serde(default, skip_serializing_if = "is_false")]
    pub paused: bool,
    /// Whether the host is often switched off, so that no alert is raised when it is offline.
    #[serde(default, skip_serializing_if = "is_false")]
    pub expected_offline: bool,
    /// The name under which people see the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<DisplayName>,
    /// The `<kind>:<item>` of each container, drive or other item that is missing on purpose.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dismissed: Vec<Box<str>>,
}

impl ReportMessage {
    /// A message with `report` and, optionally, a heartbeat.
    #[must_use]
    pub const fn new(report: Report, sign_of_life: Option<Heartbeat>) -> Self {
        Self {
            report,
            host_settings: None,
            sign_of_life,
            analyzer_mistakes: None,
            alert_update: None,
            removal: None,
        }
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
        let report = Report::decode(body)?;
        let (fields, alert_update) = OtherFields::decode(body)?;
        let OtherFields { host_settings, sign_of_life, analyzer_mistakes, removal, .. } = fields;
        Ok(Self { report, host_settings, sign_of_life, analyzer_mistakes, alert_update, removal })
    }
}

/// The fields of a report's body that [`Report`] lacks.
#[derive(Default, Deserialize)]
pub(crate) struct OtherFields {
    pub(crate) host_settings: Option<HostSettings>,
    pub(crate) sign_of_life: Option<Heartbeat>,
    pub(crate) analyzer_mistakes: Option<Vec<ConfigError>>,
    alert_update: Option<serde_json::Value>,
    pub(crate) removal: Option<Removal>,
    pub(crate) jobs: Option<Box<RawValue>>,
}

impl OtherFields {
    /// Reads and checks the fields. The alert update is returned beside them.
    pub(crate) fn decode(body: &[u8]) -> Result<(Self, Option<Box<AlertMessage>>), Rejection> {
        let fields: Self = parse_object(body)?;
        fields.removal.as_ref().map_or(Ok(()), Removal::validate)?;
        fields.sign_of_life.as_ref().map_or(Ok(()), Heartbeat::validate)?;
        let update = fields.alert_update.as_ref().map(decode_update).transpose()?;
        Ok((fields, update.map(Box::new)))
    }
}

/// Decodes an alert update. It is validated like any alert. Its state is forced to `raised`, so
/// that an update can never clear an alert. All messages of an unannounced alert travel this way,
/// so they say themselves whether they are updates.
fn decode_update(update: &serde_json::Value) -> Result<AlertMessage, Rejection> {
    let key = format!("{}.alert", update["host"].as_str().unwrap_or_default());
    let mut message = AlertMessage::decode(&key, update.to_string().as_bytes())?;
    if !message.progress().unannounced || update["is_update"] == true {
        (message.state, message.is_update) = (AlertState::Raised, true);
    }
    Ok(message)
}
