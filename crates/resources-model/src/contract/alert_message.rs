//! Defines the complete alert message. It consists of [`Alert`], whose fields are fixed because it
//! is part of a released API, and the fields that were added later.

use std::ops::{Deref, DerefMut};

use serde::{Deserialize, Serialize};

use super::decode::{is_false, or_default};
use super::range::{time, written};
use super::{
    Alert, AlertItem, AlertProgress, AlertState, DisplayName, Labels, LogLines, Recurrence,
    Rejection, parse_object,
};

/// The whole message on `<host>.alert`. [`Alert`] reads the same bytes without the other fields.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AlertMessage {
    /// The condition that began or ended.
    #[serde(flatten)]
    pub alert: Alert,
    /// Why a cleared alert ended. Read it with [`end_reason`](Self::end_reason).
    ///
    /// The alert of a recurring problem stays open between episodes, so an episode ends with an
    /// update instead. Such an update has this field too, unless the episode ended with a recovery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<EndReason>,
    /// When the problem of a recovered alert ended, by the same clock as `since_ms`. Read it with
    /// [`end_ms`](Self::end_ms).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_ms: Option<u64>,
    /// The cause as text, for alerts that no metric explains.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
    /// The display name of the host, or of the check if the alert is about a check or its
    /// certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<DisplayName>,
    /// The host's labels, if it has any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Box<Labels>>,
    /// The collector's description of the item that the alert is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item: Option<Box<AlertItem>>,
    /// The item's last log lines. They may contain secrets.
    #[serde(default, skip_serializing_if = "LogLines::is_empty")]
    pub log_lines: LogLines,
    /// How the alert has changed or recurred. Read it with [`progress`](Self::progress).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub progress: Option<Box<AlertProgress>>,
    /// Whether this message only updates an open alert and notifies nobody. An update travels
    /// inside a [`ReportMessage`](super::ReportMessage), so subscribers of `#.alert` never act on
    /// it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub is_update: bool,
    /// Whether the value is between `clear` and `raise`.
    #[serde(default, skip_serializing_if = "is_false")]
    pub is_marginal: bool,
}

/// Why an alert was cleared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EndReason {
    /// The problem was observed to be over.
    Recovered,
    /// The problem continues under another alert of the same host.
    Replaced,
    /// A person removed the host.
    HostRemoved,
    /// A person deleted the rule or turned it off.
    RuleRemoved,
    /// The observer no longer knows the host or the alert.
    Forgotten,
    /// The host no longer reports the disk, sensor or metric.
    Gone,
    /// The item no longer fails, but it is not healthy: a warning remains.
    Improved,
    /// A reason that only a newer version knows.
    #[serde(other)]
    Unknown,
}

impl EndReason {
    /// Whether the problem is known to be over. Notifications and the dashboard present only this
    /// reason as good news.
    #[must_use]
    pub const fn is_recovery(self) -> bool {
        matches!(self, Self::Recovered)
    }

    /// Whether this reason may resolve an incident in a paging service: the failure is over, or a
    /// person ended the alert.
    #[must_use]
    pub const fn resolves_incident(self) -> bool {
        matches!(self, Self::Recovered | Self::Improved | Self::HostRemoved | Self::RuleRemoved)
    }
}

impl AlertMessage {
    /// The maximum length of [`note`](Self::note), in characters.
    pub const MAX_NOTE: usize = 500;

    /// The `resource` of the `failed` alert that is raised when two hosts use the same name.
    pub const SHARED_NAME: &str = "host-name";

    /// The `resource` prefix of the `failed` alert that is raised when a collector's data is stale
    /// or unreadable. The collector's kind follows, as in `list:container`.
    pub const UNKNOWN_LIST: &str = "list:";

    /// The `resource` prefix of the `failed` alert of [`Alert::PIPELINE`] about a notification
    /// channel that keeps failing. The channel's name follows.
    pub const FAILING_CHANNEL: &str = "notification:";
    /// The former name of [`FAILING_CHANNEL`](Self::FAILING_CHANNEL).
    pub const FAILING_REACTION: &str = Self::FAILING_CHANNEL;

    /// The `resource` of the `failed` alert of [`Alert::PIPELINE`] that is raised while the
    /// observer's disk is nearly full. The note says how much space is free.
    pub const HUB_DISK: &str = "hub-disk";

    /// The `resource` of the hub's alert while a file with the observer's state is damaged or
    /// cannot be written. The note names the file.
    pub const HUB_DATABASE: &str = "hub-database";

    /// The `resource` of the hub's alert while one of its certificates is about to expire or has
    /// expired. The note says when.
    pub const HUB_CERTIFICATE: &str = "hub-certificate";

    /// The `resource` of the hub's alert while jobs exist but no web server receives their pings.
    pub const HUB_PINGS: &str = "hub-pings";

    /// The `resource` of the hub's alert while several observers use one exchange. The note says
    /// where two of them run.
    pub const HUB_OBSERVERS: &str = "hub-observers";

    /// The `resource` of the hub's alert while the calls of its heartbeat URL keep failing. The note
    /// says why.
    pub const HUB_HEARTBEAT: &str = "hub-heartbeat";

    /// The `resource` prefix of the `failed` alert of [`Alert::CHECKS`] about a check that is down.
    /// The check's name follows.
    pub const CHECK: &str = "check:";

    /// The `resource` prefix of the alert about a check whose certificate expires soon.
    pub const CERTIFICATE: &str = "certificate:";

    /// The `resource` prefix of the alert about a check whose domain expires soon.
    pub const DOMAIN: &str = "domain:";

    /// The `resource` of the `failed` alert about a location whose checks all fail.
    pub const CUT_OFF: &str = "cut-off";

    /// The message that clears `alert` for `reason`.
    #[must_use]
    pub fn cleared(alert: Alert, reason: EndReason) -> Self {
        let alert = Alert { state: AlertState::Cleared, ..alert };
        Self { reason: Some(reason), ..alert.into() }
    }

    /// Why the alert ended; `None` while it is raised. A cleared alert without a reason counts as
    /// recovered.
    #[must_use]
    pub fn end_reason(&self) -> Option<EndReason> {
        (self.state == AlertState::Cleared).then(|| self.reason.unwrap_or(EndReason::Recovered))
    }

    /// How the alert has changed or recurred; the default if it has done neither.
    #[must_use]
    pub fn progress(&self) -> AlertProgress {
        self.progress.as_deref().copied().unwrap_or_default()
    }

    /// Whether this message is meant to notify people. Any other travels inside a report.
    #[doc(hidden)]
    #[must_use]
    pub fn notifies(&self) -> bool {
        !self.is_update && !self.progress().unannounced
    }

    /// Whether this is a *routine update*, which changes only the text or the value of an open alert
    /// and so need not be stored at once. An update that begins or ends an episode is not routine, as
    /// it may notify. `before` is the recurrence in the alert's previous message. Labels are not
    /// compared.
    #[must_use]
    pub fn is_routine_update(&self, before: Option<Recurrence>) -> bool {
        self.is_update && self.progress().recurrence == before
    }

    /// When the alert's latest episode began.
    #[must_use]
    pub fn episode_ms(&self) -> u64 {
        self.progress().recurrence.map_or(self.since_ms, |recurrence| recurrence.latest_ms)
    }

    /// When the latest episode ended, if this message reports an end. This can be earlier than
    /// `timestamp_ms`, because the observer creates the message only after the hold time for
    /// clearing, and may be working through a backlog of samples.
    #[must_use]
    pub fn end_ms(&self) -> u64 {
        let episode_end_ms = self.progress().recurrence.and_then(|recurrence| recurrence.ended_ms);
        episode_end_ms.or(self.ended_ms).unwrap_or(self.timestamp_ms)
    }

    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        #[derive(Deserialize)]
        struct OtherFields {
            reason: Option<EndReason>,
            #[serde(default, deserialize_with = "or_default")]
            ended_ms: Option<u64>,
            note: Option<Box<str>>,
            labels: Option<serde_json::Value>,
            #[serde(default, deserialize_with = "or_default")]
            display_name: Option<DisplayName>,
            #[serde(default, deserialize_with = "or_default")]
            item: Option<AlertItem>,
            #[serde(default, deserialize_with = "or_default")]
            log_lines: LogLines,
            #[serde(default, deserialize_with = "or_default")]
            progress: Option<AlertProgress>,
        }
        let alert = Alert::decode(key, body)?;
        // Other publishers may use these field names with other types. In that case ignore the
        // fields, rather than reject the alert.
        let Ok(OtherFields {
            reason,
            ended_ms,
            note,
            labels,
            display_name,
            item,
            log_lines,
            progress,
        }) = parse_object(body)
        else {
            return Ok(alert.into());
        };
        let ended_ms = ended_ms.filter(|ms| time(*ms, "ended_ms").is_ok());
        let note = note.filter(|note| written(note, Self::MAX_NOTE, "", "note").is_ok());
        let labels = labels.and_then(|labels| serde_json::from_value(labels).ok());
        let item = item.map(|item| Box::new(item.sanitized()));
        let progress = progress.filter(AlertProgress::is_valid).map(Box::new);
        Ok(Self {
            reason,
            ended_ms,
            note,
            display_name,
            labels,
            item,
            log_lines,
            progress,
            ..alert.into()
        })
    }
}

impl From<Alert> for AlertMessage {
    fn from(alert: Alert) -> Self {
        Self {
            alert,
            reason: None,
            ended_ms: None,
            note: None,
            display_name: None,
            labels: None,
            item: None,
            log_lines: LogLines::default(),
            progress: None,
            is_update: false,
            is_marginal: false,
        }
    }
}

impl Deref for AlertMessage {
    type Target = Alert;

    fn deref(&self) -> &Alert {
        &self.alert
    }
}

impl DerefMut for AlertMessage {
    fn deref_mut(&mut self) -> &mut Alert {
        &mut self.alert
    }
}
