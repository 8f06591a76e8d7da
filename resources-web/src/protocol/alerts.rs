//! The messages about alerts and silences that the dashboard receives and sends.

use std::ops::Range;

use resources_core::contract::{self, AlertKind, EndReason, HostName, Repeat, SilenceMessage};
use resources_history::alerts::AlertEntry;
use serde::{Deserialize, Serialize};

use super::{Alerting, StorageProblem};

/// The maximum number of active alerts that a dashboard is sent. It gets the newest.
pub const MAX_ACTIVE: usize = 1_000;

/// `{"type":"alerts"}`: how many alerts are active, and the newest of them.
///
/// After a snapshot this message has no number, and `active` replaces all alerts that the dashboard
/// had. Otherwise it has a number, and the changes since the previous one. The dashboard keeps the
/// newest [`MAX_ACTIVE`], by `since_ms` and then by `id`, and for every host the number of its
/// active alerts.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "AlertsMessage"))]
pub struct Alerts {
    /// One more than that of the message before; absent after a snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub number: Option<u64>,
    /// When it was sent.
    pub server_time_ms: u64,
    /// Whether the alerts are complete.
    pub status: AlertsStatus,
    /// Whether new alerts would be raised.
    #[serde(default)]
    pub alerting: Alerting,
    /// What is wrong with the server's own disk and files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<StorageProblem>>", optional))]
    pub storage: Vec<StorageProblem>,
    /// Active alerts that are neither acknowledged nor silenced.
    pub count: u64,
    /// All active alerts, including acknowledged and silenced ones.
    pub total: u64,
    /// The newest active ones, newest first; replaces those that the dashboard had.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = MAX_ACTIVE)))]
    pub active: Option<Vec<AlertEntry>>,
    /// Active ones that changed, or that are new among the newest.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<AlertEntry>>", optional))]
    pub changed: Vec<AlertEntry>,
    /// The `id`s of those that cleared.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Box<str>>>", optional))]
    pub cleared: Vec<Box<str>>,
    /// Why each of `cleared` ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(Box<str>, EndReason)>>", optional))]
    pub reasons: Vec<(Box<str>, EndReason)>,
    /// The number of active alerts of each host. After a snapshot it lists every host with any;
    /// otherwise the hosts whose number may have changed, also to 0.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, u32)>>", optional))]
    pub hosts: Vec<(HostName, u32)>,
    /// The hosts in `hosts` that have an active alert of kind `silent` or `stopped`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<HostName>>", optional))]
    pub silent: Vec<HostName>,
    /// All paused hosts, about which no alert is raised. After a snapshot it is present if there
    /// are any; otherwise when they changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paused: Option<Vec<HostName>>,
    /// The current silences of each host. After a snapshot it lists every host with any; otherwise
    /// the hosts whose silences may have changed, also to none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, Vec<Silence>)>>", optional))]
    pub silences: Vec<(HostName, Vec<Silence>)>,
    /// The silences that wait for an occurrence. After a snapshot it lists every host with any;
    /// otherwise the hosts in `silences` that have any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, Vec<Silence>)>>", optional))]
    pub planned: Vec<(HostName, Vec<Silence>)>,
}

impl Alerts {
    /// Removes why notifications failed, and for an access link also what is wrong with the disk.
    pub(crate) fn hide_causes(&mut self, is_link: bool) {
        self.alerting.hide_causes();
        self.storage.iter_mut().filter(|_| is_link).for_each(StorageProblem::hide_cause);
        self.active
            .iter_mut()
            .flatten()
            .chain(&mut self.changed)
            .for_each(|entry| entry.hide_cause(is_link));
    }
}

/// Whether the alerts are complete.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum AlertsStatus {
    /// They are complete.
    #[default]
    On,
    /// The server still reads alerts from before its start, for at most 30 s, and sends none until
    /// then. Without a file of history this happens at each start.
    Reading,
    /// They cannot be stored now. The dashboard still gets them, and the stream keeps them.
    Lagging {
        /// Why, for people.
        reason: Box<str>,
    },
    /// 10,000 could not be stored, so the server reads no more: later alerts are missing until it
    /// can store them.
    Halted {
        /// Why, for people.
        reason: Box<str>,
        /// When the last alert that the server has read was published.
        after_ms: u64,
    },
}

/// `GET /api/v1/alerts`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct AlertList {
    /// Whether the alerts are complete.
    pub status: AlertsStatus,
    /// Whether new alerts would be raised.
    #[serde(default)]
    pub alerting: Alerting,
    /// Active ones first, by when they began; then cleared ones, by when they cleared. Both newest
    /// first.
    #[cfg_attr(test, schemars(length(max = 1000)))]
    pub alerts: Vec<AlertEntry>,
    /// The parameter `before` of the next request; absent when there are no more.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Box<str>>,
}

/// `POST /api/v1/alerts/{id}/acknowledgement`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct NewAcknowledgement {
    /// The name of the user, 1–64 characters; ignored if a login or a proxy names the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<Box<str>>,
    /// A note, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<Box<str>>,
}

/// `POST /api/v1/silences`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct NewSilence {
    /// The host.
    pub host: HostName,
    /// The resource; when absent, every resource and the host itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of condition; every one when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// Its length, at most 30 days.
    #[cfg_attr(test, schemars(range(min = 1, max = contract::Silence::MAX_LENGTH_MS)))]
    pub for_ms: u64,
    /// The name of the user, 1–64 characters; ignored if a login or a proxy names the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<Box<str>>,
    /// Why, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// When it begins: not in the past, and at most two years ahead; by default now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_ms: Option<u64>,
    /// The days on which it occurs, from `from_ms` on and at its local time.
    #[serde(default, deserialize_with = "strict_repeat", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(as = "Option<Repeat>", optional))]
    pub repeat: Option<Repeat>,
    /// Whether its time is left out of uptime. Only for a whole host, or for checks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub maintenance: bool,
    /// What the public status page says about the maintenance, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
}

/// `POST /api/v1/label-silences`: a [`NewSilence`] for each host with a label.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct NewLabelSilence {
    /// The label, such as `role=db`, or a tag, such as `prod`.
    pub label: Box<str>,
    /// The resource; when absent, every resource and the hosts themselves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of condition; every one when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// Its length, at most 30 days.
    #[cfg_attr(test, schemars(range(min = 1, max = contract::Silence::MAX_LENGTH_MS)))]
    pub for_ms: u64,
    /// The name of the user, 1–64 characters; ignored if a login or a proxy names the user.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<Box<str>>,
    /// Why, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// When it begins: not in the past, and at most two years ahead; by default now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_ms: Option<u64>,
    /// The days on which it occurs, from `from_ms` on and at its local time.
    #[serde(default, deserialize_with = "strict_repeat", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(as = "Option<Repeat>", optional))]
    pub repeat: Option<Repeat>,
    /// Whether its time is left out of uptime. Only for a whole host, or for checks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub maintenance: bool,
    /// What the public status page says about the maintenance, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
}

/// `GET /api/v1/silences`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Silences {
    /// The current ones; the one that ends first comes first.
    pub silences: Vec<Silence>,
    /// Those that wait for an occurrence; the one that begins first comes first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Silence>>", optional))]
    pub planned: Vec<Silence>,
}

/// A time without notifications about a host, or a part of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Silence {
    /// Identifies the silence.
    pub id: Box<str>,
    /// The host.
    pub host: HostName,
    /// The resource; when absent, every resource and the host itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of condition; every one when absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// When it began or begins. For a series: the running occurrence, or else the first.
    pub from_ms: u64,
    /// When that occurrence ends.
    pub until_ms: u64,
    /// The name of the user.
    pub by: Box<str>,
    /// Why.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// The days on which it occurs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<Repeat>,
    /// Whether its time is left out of uptime.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub maintenance: bool,
    /// What the public status page says about the maintenance.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
    /// When the running or next occurrence begins. Only for a silence that repeats or has not
    /// begun.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_from_ms: Option<u64>,
    /// When that occurrence ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_until_ms: Option<u64>,
}

impl Silence {
    /// `next` is the occurrence that is running at `now_ms`, or else the next one.
    pub(crate) fn new(message: SilenceMessage, next: Option<Range<u64>>, now_ms: u64) -> Self {
        let SilenceMessage { silence, repeat, maintenance, notice, .. } = message;
        let contract::Silence { id, host, resource, kind, from_ms, until_ms, by, reason, .. } =
            silence;
        let running = next.clone().filter(|next| next.contains(&now_ms));
        let next = next.filter(|_| repeat.is_some() || running.is_none());
        let Range { start: from_ms, end: until_ms } = running.unwrap_or(from_ms..until_ms);
        let (next_from_ms, next_until_ms) = next.map(|next| (next.start, next.end)).unzip();
        Self {
            id,
            host,
            resource,
            kind,
            from_ms,
            until_ms,
            by,
            reason,
            repeat,
            maintenance,
            notice,
            next_from_ms,
            next_until_ms,
        }
    }
}

/// Rejects unknown fields, which messages may have but requests may not: a misspelt `until_ms`
/// would make a series endless.
fn strict_repeat<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Option<Repeat>, D::Error> {
    use serde::de::Error as _;
    const FIELDS: &[&str] = &["days", "day_of_month", "zone", "time_of_day_ms", "until_ms"];
    let Some(fields) = Option::<serde_json::Map<_, _>>::deserialize(from)? else { return Ok(None) };
    if let Some(unknown) = fields.keys().find(|name| !FIELDS.contains(&name.as_str())) {
        return Err(D::Error::unknown_field(unknown, FIELDS));
    }
    Repeat::deserialize(serde_json::Value::Object(fields)).map(Some).map_err(D::Error::custom)
}
