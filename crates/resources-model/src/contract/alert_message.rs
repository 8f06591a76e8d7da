//! An alert as it is published: with the reason of its end, and a note.

use std::ops::{Deref, DerefMut};

use serde::{Deserialize, Serialize};

use super::decode::{is_false, or_default};
use super::range::{time, written};
use super::{
    Alert, AlertItem, AlertProgress, AlertState, DisplayName, Labels, LogLines, Rejection,
    parse_object,
};

/// The whole message on `<host>.alert`. [`Alert`] reads the same bytes without the other fields.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AlertMessage {
    /// The condition that began or ended.
    #[serde(flatten)]
    pub alert: Alert,
    /// Why a cleared alert ended. Read it with [`end_reason`](Self::end_reason). The update that makes an
    /// alert dormant has one only if its episode ended without a recovery.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<EndReason>,
    /// When the problem of a recovered alert ended, by the clock of `since_ms`. Read it with
    /// [`end_ms`](Self::end_ms).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_ms: Option<u64>,
    /// The cause in words, where no metric explains the alert.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
    /// The display name of its host; for an alert about a check or a certificate, that of the check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<DisplayName>,
    /// The labels of its host, if that has any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Box<Labels>>,
    /// The collector's description of the item that it is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub item: Option<Box<AlertItem>>,
    /// That item's last output. It may hold secrets.
    #[serde(default, skip_serializing_if = "LogLines::is_empty")]
    pub log_lines: LogLines,
    /// How it has changed or recurred. Read it with [`progress`](Self::progress).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub progress: Option<Box<AlertProgress>>,
    /// Whether it only updates an open alert, and notifies nobody. Such a message travels in a
    /// [`ReportMessage`](super::ReportMessage), so subscribers of `#.alert` never act on it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub is_update: bool,
}

/// Why an alert was cleared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EndReason {
    /// The problem was seen to be over.
    Recovered,
    /// The problem goes on under another alert of the same host.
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
    /// A reason of a newer publisher.
    #[serde(other)]
    Unknown,
}

impl EndReason {
    /// Whether the end is good news. No other end is worded or coloured as one.
    #[must_use]
    pub const fn is_recovery(self) -> bool {
        matches!(self, Self::Recovered)
    }

    /// Whether the end may resolve an incident: the failure is over, or it is the act of a person.
    #[must_use]
    pub const fn resolves_incident(self) -> bool {
        matches!(self, Self::Recovered | Self::Improved | Self::HostRemoved | Self::RuleRemoved)
    }
}

impl AlertMessage {
    /// Longest [`note`](Self::note), in characters.
    pub const MAX_NOTE: usize = 500;

    /// The `resource` of the `failed` alert of a host whose name two machines use.
    pub const SHARED_NAME: &str = "host-name";

    /// How the `resource` of the `failed` alert about a list begins that is stale or cannot be read. The
    /// kind of the list follows.
    pub const UNKNOWN_LIST: &str = "list:";

    /// How the `resource` of the `failed` alert of [`Alert::PIPELINE`] begins that is raised for a
    /// reaction whose notifications keep failing. The name of the reaction follows.
    pub const FAILING_REACTION: &str = "notification:";

    /// The `resource` of the `failed` alert of [`Alert::PIPELINE`] that is raised while the
    /// observer's own disk is nearly full. The note says how much is free.
    pub const HUB_DISK: &str = "hub-disk";

    /// The same while a file with the observer's state is damaged, or cannot be written. The note names the file.
    pub const HUB_DATABASE: &str = "hub-database";

    /// The same while a certificate of the hub is about to expire, or has expired. The note says when.
    pub const HUB_CERTIFICATE: &str = "hub-certificate";

    /// The same while there are jobs, and no web server receives their pings.
    pub const HUB_PINGS: &str = "hub-pings";

    /// How the `resource` of the `failed` alert of [`Alert::CHECKS`] begins that is raised for a check
    /// that is down. The name of the check follows.
    pub const CHECK: &str = "check:";

    /// The same for a check whose certificate ends soon.
    pub const CERTIFICATE: &str = "certificate:";

    /// The `resource` of the `failed` alert of a place whose checks all fail.
    pub const CUT_OFF: &str = "cut-off";

    /// The message that clears `alert` for `reason`.
    #[must_use]
    pub fn cleared(alert: Alert, reason: EndReason) -> Self {
        let alert = Alert { state: AlertState::Cleared, ..alert };
        Self { reason: Some(reason), ..alert.into() }
    }

    /// Why the alert ended; `None` while it is raised. A publisher that names no reason reports a
    /// recovery.
    #[must_use]
    pub fn end_reason(&self) -> Option<EndReason> {
        (self.state == AlertState::Cleared).then(|| self.reason.unwrap_or(EndReason::Recovered))
    }

    /// How it has changed or recurred; the default if it has done neither.
    #[must_use]
    pub fn progress(&self) -> AlertProgress {
        self.progress.as_deref().copied().unwrap_or_default()
    }

    /// When its latest episode began.
    #[must_use]
    pub fn episode_ms(&self) -> u64 {
        self.progress().recurrence.map_or(self.since_ms, |recurrence| recurrence.latest_ms)
    }

    /// When its latest episode ended, for a message that says so. The message comes later by the clear
    /// hold, and by the age of a backlog.
    #[must_use]
    pub fn end_ms(&self) -> u64 {
        let of_episode = self.progress().recurrence.and_then(|recurrence| recurrence.ended_ms);
        of_episode.or(self.ended_ms).unwrap_or(self.timestamp_ms)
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
        // Other publishers may use these names for fields of their own, which must not cost the alert.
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
