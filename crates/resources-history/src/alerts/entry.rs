//! Defines an alert as the database stores it and as the API returns it.

use resources_model::alert_subject::AlertSubject;
use resources_model::alert_text::AlertText;
use resources_model::contract::{
    Alert, AlertDetails, AlertItem, AlertKind, AlertMessage, AlertProgress, AlertState, EndReason,
    HostName, Level, LogLines,
};
use serde::{Deserialize, Serialize};

/// An alert, from raised to cleared.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct AlertEntry {
    /// Identifies the alert.
    pub id: Box<str>,
    /// The host that the alert is about. It is `resources.pipeline` for the kind `pipeline` and for
    /// a notification channel that keeps failing, and `resources.checks` for a check or its
    /// certificate.
    pub host: HostName,
    /// What the alert is about, such as `cpu`, `disk:/var` or `service:nginx.service`. Absent for
    /// an alert about the whole host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of condition.
    pub kind: AlertKind,
    /// The last level while the alert was active, if the condition has a level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    /// The last usage while the alert was active, 0–100, if the condition is about a usage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(min = 0, max = 100)))]
    pub percentage: Option<f64>,
    /// The last values that explained the alert while it was active, and its cause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub details: Option<Box<AlertDetails>>,
    /// The alert's cause in words, where no metric explains it. For a failing notification channel,
    /// only admins get this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
    /// The collector's description of the container, service, drive or other item that the alert is
    /// about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item: Option<Box<AlertItem>>,
    /// How the alert has changed or recurred.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub progress: Option<AlertProgress>,
    /// The last log lines of a failed service or container. They are never serialised with the
    /// entry: the API returns them only in the diagnosis of a single alert, and only to operators
    /// and admins.
    #[serde(skip)]
    pub log_lines: LogLines,
    /// The alert in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<AlertText>,
    /// When the condition began.
    pub since_ms: u64,
    /// When the alert's last event was published.
    pub timestamp_ms: u64,
    /// When the alert cleared; absent while it is active.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cleared_ms: Option<u64>,
    /// Why the alert cleared; only `recovered` means that the problem is over. Absent while it is
    /// active, and in entries stored without a reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<EndReason>,
    /// How many reminders there were.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub repeat: Option<u64>,
    /// Who acknowledged the alert, and when.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acknowledged: Option<Acknowledged>,
    /// When the alert's silence ends; absent when the alert is not silenced now.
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
        (message.note, message.item, message.reason) = (note, self.item.clone(), self.reason);
        Self { text: Some(AlertText::worded(&message, self.cleared_ms.is_some())), ..self }
    }

    /// Removes details that only admins may see: the note that says why a notification channel
    /// or the heartbeat fails. For a visitor with an access link (`is_link`), it also removes notes about the hub's
    /// disk and files.
    pub fn hide_cause(&mut self, is_link: bool) {
        let is_hidden = match self.subject() {
            AlertSubject::Channel(_) | AlertSubject::HubHeartbeat => true,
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
    /// When the user acknowledged the alert.
    pub at_ms: u64,
    /// The user's note.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
}

/// One occurrence of an alert's problem.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(ts_rs::TS, schemars::JsonSchema))]
pub struct AlertEpisode {
    /// The id of the alert.
    pub id: Box<str>,
    /// When the episode began.
    pub from_ms: u64,
    /// When the episode ended.
    pub until_ms: u64,
}
