//! Describes what has happened to an alert since it was raised: changes, episodes and deliveries.

use serde::{Deserialize, Serialize};

use super::decode::is_false;
use super::{AlertState, MAX_TIME_MS};

/// How an alert has changed or recurred. Times are milliseconds since the Unix epoch.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AlertProgress {
    /// Orders the messages of one alert: a later message has a higher revision.
    pub revision: u64,
    /// The latest revision for which another notification was sent because the problem had become
    /// worse, or had lasted a long time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub worse_revision: Option<u64>,
    /// If the notification of `worse_revision` was sent because of the problem's duration, how long
    /// the current episode had lasted by then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lasted_ms: Option<u64>,
    /// The problem's episodes. Present only once the problem keeps returning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recurrence: Option<Recurrence>,
    /// Whether the alert ended because its host, check or job was paused. The `reason` is then
    /// `rule_removed`.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub paused: bool,
    /// Whether the alert ended because its host was marked as often switched off. The `reason` is
    /// then `rule_removed`.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub expected_offline: bool,
    /// The change of settings that ended the alert. The `reason` is then `rule_removed`, or
    /// `recovered` for a check that passes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edit: Option<AlertEdit>,
    /// Whether nobody has been notified of the alert, because its problem has only returned as
    /// before. Its messages travel inside reports, so subscribers of `#.alert` do not see them.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub unannounced: bool,
}

/// A change of settings that ends an alert.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum AlertEdit {
    /// The value is within the new threshold.
    Threshold,
    /// The problem has not yet lasted for the new hold time or delay.
    Delay,
    /// The job or event is not overdue by its new schedule, grace time or timeout.
    Schedule,
    /// The check passes with its new settings.
    Check,
    /// The check, job or heartbeat was removed.
    Removal,
    /// The notification channel was removed, or has no route left.
    Route,
    /// A change that only a newer version knows.
    #[serde(other)]
    Unknown,
}

/// The episodes of a problem that keeps returning.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Recurrence {
    /// How many episodes there were, including those that had an alert of their own.
    pub episodes: u32,
    /// When the first episode began.
    pub first_ms: u64,
    /// When the latest episode began.
    pub latest_ms: u64,
    /// When the latest episode ended; absent while the problem is present.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended_ms: Option<u64>,
}

impl AlertProgress {
    /// Whether the problem is absent for now, while its alert stays open for the next episode.
    #[must_use]
    pub fn is_dormant(&self) -> bool {
        self.recurrence.is_some_and(|recurrence| recurrence.ended_ms.is_some())
    }

    /// Whether this revision reports that the problem became worse.
    #[must_use]
    pub fn is_worse(&self) -> bool {
        self.worse_revision == Some(self.revision)
    }

    pub(super) fn is_valid(&self) -> bool {
        let Recurrence { first_ms, latest_ms, ended_ms, .. } = self.recurrence.unwrap_or_default();
        let optional = [ended_ms, self.worse_revision, self.lasted_ms].into_iter().flatten();
        optional.chain([self.revision, first_ms, latest_ms]).all(|ms| ms <= MAX_TIME_MS)
    }
}

/// The outcome of sending one alert message to one notification channel: accepted, or finally
/// failed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AlertDelivery {
    /// The alert's id.
    pub id: Box<str>,
    /// The channel's name.
    pub channel: Box<str>,
    /// When the delivery ended.
    pub at_ms: u64,
    /// The number of the reminder; 0 for the messages that raise and clear the alert.
    pub repeat: u64,
    /// If the message was an escalation, how long the alert had to stay unacknowledged for it. This
    /// is the route's `after` setting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unacknowledged_ms: Option<u64>,
    /// If the problem recurs, when the episode began that the message was about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub episode_ms: Option<u64>,
    /// Whether the message cleared the alert.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub cleared: bool,
    /// Whether the message could not be delivered.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub failed: bool,
}

impl AlertDelivery {
    /// The delivery of `alert` to `channel`, which ended at `at_ms`.
    #[must_use]
    pub fn new(alert: &super::Alert, channel: &str, at_ms: u64, failed: bool) -> Self {
        let (repeat, cleared) = (alert.repeat.unwrap_or(0), alert.state == AlertState::Cleared);
        let (id, channel) = (alert.id.clone(), channel.into());
        Self {
            id,
            channel,
            at_ms,
            repeat,
            unacknowledged_ms: None,
            episode_ms: None,
            cleared,
            failed,
        }
    }
}
