//! Defines an alert as the database stores it and as the API returns it.

use resources_core::contract::{
    Alert, AlertDetails, AlertItem, AlertKind, AlertMessage, AlertProgress, AlertState, EndReason,
    HostName, Level, LogLines,
};
use resources_model::alert_subject::AlertSubject;
use resources_model::alert_text::AlertText;
use serde::{Deserialize, Serialize};

/// An alert, from raised to cleared.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct AlertEntry {
    /// Identifies the alert.
    pub id: Box<str>,
    /// The host; `resources.pipeline` for the kind `pipeline`, and for a notification target that
    /// keeps failing; `resources.checks` for a check and its certificate.
    pub host: HostName,
    /// Such as `cpu`, `disk:/var` or `service:nginx.service`; absent for the whole host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of condition.
    pub kind: AlertKind,
    /// The last level while it was raised, if the condition has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    /// Usage at that moment, 0–100, if the condition has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(min = 0, max = 100)))]
    pub percentage: Option<f64>,
    /// The values that explain it, and its cause, at that moment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub details: Option<Box<AlertDetails>>,
    /// Its cause in words, where no metric explains it. Only admins get that of a
    /// notification target.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
    /// The collector's description of its item.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item: Option<Box<AlertItem>>,
    /// How it has changed or recurred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub progress: Option<AlertProgress>,
    /// Never serialised: only the route of a single alert has them, and only for operators.
    #[serde(skip)]
    pub log_lines: LogLines,
    /// The alert in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<AlertText>,
    /// When the condition began.
    pub since_ms: u64,
    /// When its last event was published.
    pub timestamp_ms: u64,
    /// When it cleared; absent while it is active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cleared_ms: Option<u64>,
    /// Why it cleared; only `recovered` means that the problem is over. Absent while it is active,
    /// and in entries stored without a reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<EndReason>,
    /// How many reminders there were.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub repeat: Option<u64>,
    /// Who acknowledged it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acknowledged: Option<Acknowledged>,
    /// When its silence ends; absent when it is not silenced now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub silenced_until_ms: Option<u64>,
}

impl AlertEntry {
    pub fn subject(&self) -> AlertSubject<'_> {
        AlertSubject::new(self.host.as_str(), self.kind, self.resource.as_deref())
    }

    /// Whether the alert is open between two episodes: its problem is absent, but expected to
    /// return.
    pub fn is_dormant(&self) -> bool {
        self.progress.is_some_and(|progress| progress.is_dormant())
    }

    pub(super) fn ended_episode(&self) -> Option<AlertEpisode> {
        let recurrence = self.progress.and_then(|progress| progress.recurrence);
        Some(AlertEpisode {
            id: self.id.clone(),
            from_ms: recurrence.map_or(self.since_ms, |it| it.latest_ms),
            until_ms: recurrence.and_then(|it| it.ended_ms).or(self.cleared_ms)?,
        })
    }

    /// Sets `text` from the other fields.
    #[must_use]
    pub fn worded(self) -> Self {
        let Self { id, host, resource, kind, level, percentage, details, note, .. } = self.clone();
        let mut message = AlertMessage::from(Alert {
            id,
            host,
            resource,
            kind,
            level,
            percentage,
            details,
            state: AlertState::Raised,
            repeat: None,
            since_ms: self.since_ms,
            timestamp_ms: self.timestamp_ms,
        });
        (message.note, message.item) = (note, self.item.clone());
        Self { text: Some(AlertText::of(&message)), ..self }
    }

    /// Removes the note that says why a notification failed. For an access link it also removes
    /// notes about the hub's disk and files.
    pub fn hide_cause(&mut self, is_link: bool) {
        let is_hidden = match self.subject() {
            AlertSubject::Channel(_) => true,
            AlertSubject::HubDisk | AlertSubject::HubDatabase => is_link,
            _ => false,
        };
        if is_hidden {
            *self = Self { note: None, ..self.clone() }.worded();
        }
    }
}

/// The acknowledgement of an alert.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Acknowledged {
    /// The name of the user.
    pub by: Box<str>,
    /// When.
    pub at_ms: u64,
    /// The note of the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
}

/// A time in which a problem was present.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct AlertEpisode {
    /// The id of its alert.
    pub id: Box<str>,
    /// When it began.
    pub from_ms: u64,
    /// When it ended.
    pub until_ms: u64,
}
