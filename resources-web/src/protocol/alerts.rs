//! The messages about alerts and silences that the dashboard receives and sends.

use std::ops::Range;

use resources_history::alerts::AlertEntry;
use resources_model::contract::{self, AlertKind, EndReason, HostName, Repeat, SilenceMessage};
use serde::{Deserialize, Serialize};

use super::{Alerting, HostStatus, StorageProblem};

/// The maximum number of active alerts that a dashboard is sent. It gets the newest.
pub const MAX_ACTIVE: usize = 1_000;

/// `{"type":"alerts"}`: how many alerts are active, and the newest of them.
///
/// After a snapshot this message has no number, and `active` replaces all alerts that the dashboard
/// had. Otherwise the message has a number, and contains the changes since the previous `alerts`
/// message. The dashboard keeps the newest [`MAX_ACTIVE`] alerts, ordered by `since_ms` and then by
/// `id`. It also keeps the number of active alerts of every host.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
#[cfg_attr(test, schemars(rename = "AlertsMessage"))]
pub struct Alerts {
    /// The message number, which is the previous number plus one; absent after a snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub number: Option<u64>,
    /// When the message was sent.
    pub server_time_ms: u64,
    /// Whether the server knows all alerts, and can store them.
    pub status: AlertsStatus,
    /// Whether new alerts would be raised.
    #[serde(default)]
    pub alerting: Alerting,
    /// What is wrong with the server's own disk and files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<StorageProblem>>", optional))]
    pub storage: Vec<StorageProblem>,
    /// The number of active alerts that are neither acknowledged nor silenced.
    pub count: u64,
    /// The number of all active alerts, including acknowledged and silenced ones.
    pub total: u64,
    /// The newest active alerts, newest first. They replace all alerts that the dashboard had.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = MAX_ACTIVE)))]
    pub active: Option<Vec<AlertEntry>>,
    /// The active alerts that changed, or that were not among the newest before.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<AlertEntry>>", optional))]
    pub changed: Vec<AlertEntry>,
    /// The `id`s of the alerts that cleared.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Box<str>>>", optional))]
    pub cleared: Vec<Box<str>>,
    /// Why each alert in `cleared` ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(Box<str>, EndReason)>>", optional))]
    pub reasons: Vec<(Box<str>, EndReason)>,
    /// The number of active alerts of each host. After a snapshot, this lists every host that has
    /// alerts. Otherwise it lists the hosts whose number may have changed, including changes to 0.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, u32)>>", optional))]
    pub hosts: Vec<(HostName, u32)>,
    /// The hosts in `hosts` that have an active alert of kind `silent` or `stopped`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<HostName>>", optional))]
    pub silent: Vec<HostName>,
    /// The status of the hosts in `hosts`. A host is left out if none of its alerts is failing now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, HostStatus)>>", optional))]
    pub statuses: Vec<(HostName, HostStatus)>,
    /// All paused hosts, about which no alert is raised. After a snapshot, this field is present if
    /// any host is paused. Otherwise it is present if the paused hosts have changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub paused: Option<Vec<HostName>>,
    /// The current silences of each host. After a snapshot, this lists every host that has
    /// silences. Otherwise it lists the hosts whose silences may have changed, including hosts that
    /// now have none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, Vec<Silence>)>>", optional))]
    pub silences: Vec<(HostName, Vec<Silence>)>,
    /// The planned silences, whose next occurrence has not begun. After a snapshot, this lists
    /// every host that has planned silences. Otherwise it lists only hosts that are also in
    /// `silences`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(HostName, Vec<Silence>)>>", optional))]
    pub planned: Vec<(HostName, Vec<Silence>)>,
}

impl Alerts {
    /// Removes the causes of failed notifications. For a visitor with an access link (`is_link`),
    /// it also removes the details of storage problems.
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

/// Whether the server knows all alerts, and can store them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum AlertsStatus {
    /// The server knows and stores all alerts.
    #[default]
    On,
    /// The server is still reading the alerts from before its start, which takes at most 30 s. It
    /// sends no alerts until it has finished. Without a history file, this happens at each start.
    Reading,
    /// Alerts cannot be stored now. The dashboard still gets them, and the broker keeps them.
    Lagging {
        /// Why alerts cannot be stored, as a human-readable text.
        reason: Box<str>,
    },
    /// 10,000 alerts are waiting to be stored, so the server has stopped reading alerts from the
    /// broker. Later alerts are missing until it can store alerts again.
    Halted {
        /// Why alerts cannot be stored, as a human-readable text.
        reason: Box<str>,
        /// The publication time of the last alert that the server has read.
        after_ms: u64,
    },
}

/// `GET /api/v1/alerts`.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct AlertList {
    /// Whether the server knows all alerts, and can store them.
    pub status: AlertsStatus,
    /// Whether new alerts would be raised.
    #[serde(default)]
    pub alerting: Alerting,
    /// First the active alerts, sorted by when they began, and then the cleared alerts, sorted by
    /// when they cleared. Both groups have the newest first.
    #[cfg_attr(test, schemars(length(max = 1000)))]
    pub alerts: Vec<AlertEntry>,
    /// Pass this as the parameter `before` to get the next page; absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Box<str>>,
}

/// `POST /api/v1/alerts/{id}/acknowledgement`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct NewAcknowledgement {
    /// The name of the user, 1–64 characters. Ignored if the user is signed in, or is named by a
    /// reverse proxy.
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
    /// The silenced resource, such as `cpu`. If absent, the silence covers every resource and the
    /// host itself. For the host `resources.checks`, `group:NAME` covers the checks and jobs in that
    /// group, also those that join it later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of alert that is silenced. If absent, all kinds are silenced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// The duration of the silence, at most 30 days.
    #[cfg_attr(test, schemars(range(min = 1, max = contract::Silence::MAX_LENGTH_MS)))]
    pub for_ms: u64,
    /// The name of the user, 1–64 characters. Ignored if the user is signed in, or is named by a
    /// reverse proxy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<Box<str>>,
    /// The reason for the silence, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// When the silence begins; by default now. It must not be in the past, or more than two years
    /// ahead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_ms: Option<u64>,
    /// The days on which the silence recurs, starting at `from_ms`. Each occurrence begins at the
    /// same local time of day.
    #[serde(default, deserialize_with = "strict_repeat", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(as = "Option<Repeat>", optional))]
    pub repeat: Option<Repeat>,
    /// Whether the silence is maintenance, which does not count against uptime. Allowed only for a
    /// whole host, or for checks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub maintenance: bool,
    /// What the public status page says about the maintenance, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
    /// The name of the only status page that shows the notice; `default` is the main page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_page: Option<Box<str>>,
    /// Any id of at most 64 bytes. The dashboard lists and ends silences with the same one together.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch: Option<Box<str>>,
}

/// `POST /api/v1/label-silences`: a [`NewSilence`] for each host with a label.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct NewLabelSilence {
    /// The label, such as `role=db`, or a tag, such as `prod`; `*` for all hosts.
    pub label: Box<str>,
    /// The silenced resource, such as `cpu`. If absent, the silences cover every resource and the
    /// hosts themselves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of alert that is silenced. If absent, all kinds are silenced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// The duration of the silence, at most 30 days.
    #[cfg_attr(test, schemars(range(min = 1, max = contract::Silence::MAX_LENGTH_MS)))]
    pub for_ms: u64,
    /// The name of the user, 1–64 characters. Ignored if the user is signed in, or is named by a
    /// reverse proxy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<Box<str>>,
    /// The reason for the silence, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// When the silence begins; by default now. It must not be in the past, or more than two years
    /// ahead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_ms: Option<u64>,
    /// The days on which the silence recurs, starting at `from_ms`. Each occurrence begins at the
    /// same local time of day.
    #[serde(default, deserialize_with = "strict_repeat", skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(as = "Option<Repeat>", optional))]
    pub repeat: Option<Repeat>,
    /// Whether the silence is maintenance, which does not count against uptime. Allowed only for a
    /// whole host, or for checks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub maintenance: bool,
    /// What the public status page says about the maintenance, at most 500 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
    /// The name of the only status page that shows the notice; `default` is the main page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_page: Option<Box<str>>,
    /// Any id of at most 64 bytes. The dashboard lists and ends silences with the same one together.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch: Option<Box<str>>,
}

/// `GET /api/v1/silences`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Silences {
    /// The current silences, sorted by their end, earliest first.
    pub silences: Vec<Silence>,
    /// The silences whose next occurrence has not begun, sorted by its start, earliest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Silence>>", optional))]
    pub planned: Vec<Silence>,
}

/// A period without notifications about a host, or about one of its resources.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Silence {
    /// Identifies the silence.
    pub id: Box<str>,
    /// The host.
    pub host: HostName,
    /// The silenced resource, such as `cpu`. If absent, the silence covers every resource and the
    /// host itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<Box<str>>,
    /// The kind of alert that is silenced. If absent, all kinds are silenced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<AlertKind>,
    /// When the silence began or begins. For a recurring silence, this is the start of the running
    /// occurrence, or of the first occurrence if none is running.
    pub from_ms: u64,
    /// When that occurrence ends.
    pub until_ms: u64,
    /// The name of the user.
    pub by: Box<str>,
    /// The reason for the silence.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Box<str>>,
    /// The days on which the silence recurs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<Repeat>,
    /// Whether the silence is maintenance, which does not count against uptime.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub maintenance: bool,
    /// What the public status page says about the maintenance.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
    /// The name of the only status page that shows the notice; `default` is the main page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_page: Option<Box<str>>,
    /// Identifies the silences that were created together.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch: Option<Box<str>>,
    /// The id of the silence of a group of checks, if this is its copy for one of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copy_of: Option<Box<str>>,
    /// When the running or next occurrence begins. Only for a silence that repeats or has not
    /// begun.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_from_ms: Option<u64>,
    /// When that occurrence ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_until_ms: Option<u64>,
    /// Only in the response that creates the silence: says if no status page shows its notice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<Box<str>>,
}

impl Silence {
    /// `next` is the occurrence that is running at `now_ms`, or else the next one.
    pub(crate) fn new(message: SilenceMessage, next: Option<Range<u64>>, now_ms: u64) -> Self {
        let SilenceMessage {
            silence,
            repeat,
            maintenance,
            notice,
            status_page,
            batch,
            copy_of,
            ..
        } = message;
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
            status_page,
            batch,
            copy_of,
            warning: None,
            next_from_ms,
            next_until_ms,
        }
    }
}

/// Deserializes a `Repeat`, but rejects unknown fields. `Repeat` itself ignores them, because
/// messages on the bus may have them. In a request that would be dangerous: a misspelt `until_ms`
/// would make the silence recur forever.
fn strict_repeat<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Option<Repeat>, D::Error> {
    use serde::de::Error as _;
    const FIELDS: &[&str] = &["days", "day_of_month", "zone", "time_of_day_ms", "until_ms"];
    let Some(fields) = Option::<serde_json::Map<_, _>>::deserialize(from)? else { return Ok(None) };
    if let Some(unknown) = fields.keys().find(|name| !FIELDS.contains(&name.as_str())) {
        return Err(D::Error::unknown_field(unknown, FIELDS));
    }
    Repeat::deserialize(serde_json::Value::Object(fields)).map(Some).map_err(D::Error::custom)
}
