//! Defines the messages between the server and the dashboard, over the WebSocket and the HTTP API.
//!
//! The dashboard's TypeScript types are generated from these types. Tests and benchmarks read
//! messages with the same types.
//!
//! # The WebSocket
//! Both sides of `/ws` send text frames of JSON, distinguished by `type`: the server sends a
//! [`Message`], and the dashboard a [`DashboardMessage`]. Readers ignore unknown fields.
//!
//! A [`Row`] carries the metrics of one host for the host table, with a bit mask that says which
//! metrics are present. Bit 0 is the first [`Field`], and so on. Readers also ignore unknown bits,
//! whose values come last in the row.
//!
//! - The first message is a [`Snapshot`], followed by all [`Alerts`]. A new snapshot is sent when
//!   the dashboard is more than 2 s behind.
//! - Messages to all dashboards are numbered consecutively. A dashboard that sees a gap, or no
//!   message for 15 s, reconnects. The server sends a heartbeat after 5 s without a message.
//! - Messages identify a host by a numeric index. An index is valid for one run of the server,
//!   until it appears in [`Changes::gone`].
//! - Each new sample is sent as a row. The shortest row, `[index,0]`, means that the sample arrived
//!   just now, one interval after the previous sample, and that nothing else changed.
//! - The dashboard sends a [`Look`] to say which hosts it shows, and the server applies the latest
//!   look every 200 ms. Sparkline points and details are sent only for these hosts. Such messages
//!   are not numbered, and on a slow connection they may be newer than the rows. When the dashboard
//!   begins to show a host's row, it gets at most 161 points, which cover at least two minutes.
//! - A [`Detail`] contains only the lists (of containers, services and so on) that changed since
//!   the previous detail message, including lists that became unknown.
//! - The response to a look with `metrics` is [`MetricColumns`]: first all hosts, then, at most
//!   once a second, the hosts whose values changed. No other dashboard gets that message.
//!
//! A dashboard that reconnects with `/ws?resume=SESSION.NUMBER` gets [`Resumed`], followed by the
//! messages after `NUMBER`, and then sends its look again. It gets a snapshot instead if the server
//! has restarted, if the missed messages are no longer among the last 1,024 messages or 8 MiB, or
//! if it does not read them within 5 s. The server does not keep the alerts message that follows a
//! snapshot, so a dashboard that missed this message must not resume.
//!
//! | close code | cause |
//! |---|---|
//! | 1001 | the server stops |
//! | 1008 | no response to two pings, 20 s apart; or a message that is not a look, or over 16 KiB |
//! | 4401 | the visitor has to sign in, was signed out, or has another role |
//! | none | sending one message took more than 10 s |

mod alerting;
mod alerts;
mod counts;
mod diagnosis;
mod enrollment;
mod forecasts;
mod host_metrics;
mod host_requests;
mod host_status;
mod jobs;
mod lists;
mod login;
mod look;
mod metrics;
mod people;
mod replay;
mod routing;
mod row;
mod second_factor;
mod settings;
mod storage;
mod tracker;
mod uptime;

use std::sync::Arc;

use bytes::Bytes;
use resources_core::bus::Link;
use resources_model::contract::{
    Analysis, HostName, Labels, Process, ResourceThresholds, System, Unreadable, UnreadableCode,
};
use serde::{Deserialize, Serialize, Serializer};

pub use crate::error::ApiErrorCode;
pub use crate::pipeline::{Pipeline, PipelineState};
pub use alerting::{Alerting, AlertingState};
pub use alerts::{
    AlertList, Alerts, AlertsStatus, MAX_ACTIVE, NewAcknowledgement, NewLabelSilence, NewSilence,
    Silence, Silences,
};
pub(crate) use counts::{AlertsByState, ChecksByState, Counts, HostsByState};
pub use diagnosis::{AlertReport, HostChanges};
pub use enrollment::{
    EnrolledHost, EnrolledHosts, EnrollmentChange, EnrollmentChanges, InstallCommand,
    InstallCommandLines, InstallStage, NewInstallCommand, NewRemoval, RemovedHost,
};
pub use forecasts::Forecasts;
pub use host_metrics::{Field, HostMetrics};
pub use host_requests::{HostMove, HostRequest, HostRequestError};
pub use host_status::HostStatus;
pub(crate) use host_status::{HostFacts, HostState};
pub use jobs::{CheckJob, JobRuns, NextRuns};
pub use lists::{
    FleetItem, FleetItems, HostList, ItemCounts, ItemGroup, KindCounts, UnknownList, UnknownReason,
};
pub use login::{Lack, Login, LoginState, Remedy};
pub use look::{DashboardMessage, Look, LookError, MAX_LOOK_BYTES};
pub use metrics::{FleetMetric, FleetMetrics, MetricColumns, MetricValue, Metrics, SampleValues};
pub use people::{AccountChanges, AccountEdited, FirstAdmin, FirstAdminState, People, Person};
pub use replay::{ReplayedMetric, ThresholdReplay};
pub use resources_history::alerts::{Acknowledged, AlertEntry, HostRules};
pub use resources_history::{
    HistoryExtent, HistoryState, LatestCustomMetric, LeftOut, LeftOutReason, TierExtent,
};
pub use resources_history::{HostSeries, SkippedValues, StoredSeries};
pub use resources_model::uptime::{Period, PeriodUptime, Times};
pub(crate) use routing::{CheckChannel, CheckChannels, Matches};
pub use row::{DEFAULT_INTERVAL_MS, Row};
pub(crate) use second_factor::{NewTotpKey, RecoveryCodes, SecondFactorStatus};
pub use settings::{
    CheckImport, Editing, ImportedEntry, ImportedPage, NewChange, NewTrial, PartSettings,
    SettingsChanges, SettingsOverview, TrialResult,
};
pub use storage::{StorageProblem, StorageProblemKind};
pub(crate) use tracker::SERVER_VERSION;
pub use tracker::Tracker;
pub use uptime::{
    Check, CheckCounts, CheckDomain, CheckLocation, CheckResult, Checks, Outage, Uptime,
};

/// How many sparkline points are kept for each host. They cover at least two minutes, because the
/// two neighbours of any point are at least [`CLOSEST_MS`] apart.
pub(crate) const POINTS_KEPT: usize = 161;

/// A point is dropped when its neighbours are less than this apart. Otherwise the points of a host
/// that samples ten times a second would cover a few seconds only.
pub(crate) const CLOSEST_MS: u64 = 1_500;

/// The version of the protocol. It changes when an older dashboard could not read the messages.
pub const PROTOCOL: u32 = 2;

/// One text frame from the server to the dashboard. `A` is the type of the analysis in a `detail`
/// message.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(concrete(A = Analysis)))]
pub enum Message<A = Analysis> {
    /// The whole state, which replaces the dashboard's state.
    Snapshot(Snapshot),
    /// The dashboard keeps its state, and the messages that it missed follow.
    Resumed(Resumed),
    /// The changes of hosts since the previous message.
    Changes(Changes),
    /// The state of the server's connection to the broker changed.
    Link {
        /// The message number, which is the previous number plus one.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When the message was sent.
        server_time_ms: u64,
        /// The new state.
        link: Link,
    },
    /// The state of history changed.
    History {
        /// The message number, which is the previous number plus one.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When the message was sent.
        server_time_ms: u64,
        /// The new state.
        history: HistoryState,
    },
    /// The state of the pipeline, the path of samples from the trackers to this server, changed.
    Pipeline {
        /// The message number, which is the previous number plus one.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When the message was sent.
        server_time_ms: u64,
        /// The new state.
        pipeline: Pipeline,
    },
    /// A location's vote on a check changed. Sent at most once a second.
    Checks {
        /// The message number, which is the previous number plus one.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When the message was sent.
        server_time_ms: u64,
        /// How many checks now have each verdict.
        #[serde(flatten)]
        checks: CheckCounts,
    },
    /// Alerts changed. After a snapshot this message has all alerts.
    Alerts(Alerts),
    /// Nothing changed, and the connection works.
    Heartbeat {
        /// When the message was sent.
        server_time_ms: u64,
    },
    /// The sparkline points of the hosts that the dashboard has begun to show.
    Points {
        /// When the message was sent.
        server_time_ms: u64,
        /// The index and the points of each host.
        hosts: Vec<(u32, Series)>,
    },
    /// Everything about one host that the dashboard shows in detail.
    Detail(Detail<A>),
    /// Every host's values of the metrics that the dashboard requested in its `look` message.
    Metrics(MetricColumns),
}

impl<A> Message<A> {
    /// When the message was sent, by the server's clock.
    pub const fn server_time_ms(&self) -> u64 {
        match self {
            Self::Snapshot(snapshot) => snapshot.server_time_ms,
            Self::Resumed(resumed) => resumed.server_time_ms,
            Self::Changes(changes) => changes.server_time_ms,
            Self::Detail(detail) => detail.server_time_ms,
            Self::Metrics(columns) => columns.server_time_ms,
            Self::Alerts(alerts) => alerts.server_time_ms,
            Self::Link { server_time_ms, .. }
            | Self::History { server_time_ms, .. }
            | Self::Pipeline { server_time_ms, .. }
            | Self::Checks { server_time_ms, .. }
            | Self::Heartbeat { server_time_ms }
            | Self::Points { server_time_ms, .. } => *server_time_ms,
        }
    }
}

/// The whole state.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Snapshot {
    /// The version of the protocol, [`PROTOCOL`].
    #[cfg_attr(test, schemars(range(min = PROTOCOL, max = PROTOCOL)))]
    pub protocol: u32,
    /// Identifies this run of the server. Message numbers and host indices are valid only within
    /// one run.
    pub session: Box<str>,
    /// The number of the last message whose changes this snapshot includes.
    pub number: u64,
    /// Version of the server.
    pub server_version: Box<str>,
    /// When the message was created.
    pub server_time_ms: u64,
    /// The minimum time between two `changes` messages, in milliseconds; 0 if each change is sent
    /// at once.
    pub push_interval_ms: u64,
    /// The command that adds a host, to be followed by the host's name; empty if there is none.
    pub add_host_command: Box<str>,
    /// The state of the server's connection to the broker.
    pub link: Link,
    /// State of history.
    pub history: HistoryState,
    /// Whether samples from the trackers reach this server.
    pub pipeline: Pipeline,
    /// How many checks have each verdict.
    #[serde(default)]
    pub checks: CheckCounts,
    /// Every host with its index.
    pub hosts: Vec<(u32, Info)>,
    /// A complete row of metrics for each host.
    pub rows: Vec<Row>,
}

/// The response to a dashboard that was briefly disconnected and has the messages up to `number`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Resumed {
    /// The version of the protocol, [`PROTOCOL`].
    #[cfg_attr(test, schemars(range(min = PROTOCOL, max = PROTOCOL)))]
    pub protocol: u32,
    /// Identifies this run of the server. It is the same as in the dashboard's `resume` parameter.
    pub session: Box<str>,
    /// Number of the last message that the dashboard has.
    pub number: u64,
    /// When the message was created.
    pub server_time_ms: u64,
    /// The current state of the server's connection to the broker.
    pub link: Link,
    /// The current state of history.
    pub history: HistoryState,
    /// Whether samples from the trackers currently reach this server.
    pub pipeline: Pipeline,
    /// How many checks have each verdict now.
    #[serde(default)]
    pub checks: CheckCounts,
}

/// Changes of hosts, to be applied in the order of the fields. Empty lists are left out.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Changes {
    /// The message number, which is the previous number plus one.
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub number: u64,
    /// When the message was sent.
    pub server_time_ms: u64,
    /// The indices of the hosts that the server has forgotten. From now on they may be reused for
    /// other hosts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<u32>>", optional))]
    #[cfg_attr(test, schemars(length(min = 1)))]
    pub gone: Vec<u32>,
    /// Hosts that are new, or whose `Info` changed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(u32, Info)>>", optional))]
    pub hosts: Vec<(u32, Info)>,
    /// A row for each host with a newer sample, with the metrics that changed since its last row.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Row>>", optional))]
    pub rows: Vec<Row>,
    /// The sparkline points of samples that got no row, because a newer sample arrived before this
    /// message was sent. Each is the host's index, the timestamp, and the CPU usage in tenths of a
    /// percent.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(u32, u64, u16)>>", optional))]
    pub points: Vec<(u32, u64, u16)>,
    /// `true` when a container, service or other item of any host appeared, disappeared, or changed
    /// its state or text. A change of its metrics does not count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub items_changed: bool,
}

/// The data of a host that seldom changes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Info {
    /// The name of the host.
    pub host: HostName,
    /// The host's display name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<Box<str>>,
    /// Whether the host is often switched off. While it is late, it then counts as off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<_>", optional))]
    pub expected_offline: bool,
    /// The percentages from which the CPU, memory and the fullest disk raise an alert, or `null`
    /// for one that raises none. Absent until the observer has reported the host's rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub thresholds: Option<[Option<f64>; 3]>,
    /// The maximum time between two messages, as stated by the tracker. If it is absent, assume
    /// 1000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub interval_ms: Option<u64>,
    /// The time between two samples. Present only if it is less than `interval_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub sample_interval_ms: Option<u64>,
    /// The host's labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Arc<Labels>>,
    /// Main memory, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub memory_total_bytes: Option<u64>,
    /// When the host booted, by its own clock, to within 5 s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub booted_ms: Option<u64>,
    /// The resources that cause the host's level; absent when the level is LOW, or caused only by
    /// the CPU.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Box<str>>>", optional))]
    #[cfg_attr(test, schemars(length(min = 1)))]
    pub causes: Vec<Box<str>>,
    /// How many samples were late, which means that they arrived after a sample at least 2 s newer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub late_samples: Option<u64>,
    /// When the last late sample arrived, by the server's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_ms: Option<u64>,
    /// How many samples the tracker has dropped since the server first saw the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub dropped_samples: Option<u64>,
    /// How many of the host's items (such as containers) and lists need attention; absent if none
    /// does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub items: Option<ItemCounts>,
    /// Whether the host's tracker is up to date; absent while the tracker's version is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tracker: Option<Tracker>,
}

/// The sparkline points of one host as pairs of numbers, oldest first. The first pair is a
/// timestamp and the CPU usage in tenths of a percent. Each further pair is the milliseconds since
/// the previous point and the CPU usage.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "PointSeries"))]
pub struct Series(#[cfg_attr(test, schemars(length(max = 2 * POINTS_KEPT)))] pub Vec<u64>);

/// Everything about one host.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields, concrete(A = Analysis)))]
pub struct Detail<A = Analysis> {
    /// When the message was sent.
    pub server_time_ms: u64,
    /// The name that the dashboard asked for.
    pub host: Box<str>,
    /// The host's newest analysis as it arrived from the broker, without the field `earlier`. For
    /// an unknown host it is `null`, and all optional fields are absent.
    #[cfg_attr(test, ts(as = "Option<Analysis>", optional = false))]
    pub analysis: Option<A>,
    /// When the server received `analysis`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received_ms: Option<u64>,
    /// The time between two samples. Present only if it is less than the `interval_ms` in
    /// `analysis`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sample_interval_ms: Option<u64>,
    /// The samples between the previous `detail` message about this host and `analysis`, oldest
    /// first. Present only together with `sample_interval_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub between: Option<Vec<SampleValues>>,
    /// The facts about the host's system, which the tracker sends about once a minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub system: Option<Arc<System>>,
    /// The host's labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Arc<Labels>>,
    /// The thresholds from which the analyzer derives the host's levels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub thresholds: Option<Arc<[ResourceThresholds]>>,
    /// The host's busiest processes, which the tracker sends about every ten seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub processes: Option<Arc<[Process]>>,
    /// The latest value of each custom metric that the host's scripts sent in the last week, sorted
    /// by name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = 64)))]
    pub figures: Option<Vec<LatestCustomMetric>>,
    /// The host's clock minus the server's, estimated from the least delayed sample of the last
    /// minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock_offset_ms: Option<i64>,
    /// How many samples were late, which means that they arrived after a sample at least 2 s newer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_samples: Option<u64>,
    /// How many samples the tracker has dropped since the server first saw the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dropped_samples: Option<u64>,
    /// The data sources, such as disks or sensors, that the host's tracker cannot read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = 16)))]
    pub unreadable: Option<Arc<[UnreadableSource]>>,
    /// `true` when the host is a container, and its load average may be the load of the underlying
    /// host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shared_load: Option<bool>,
    /// The metrics of `analysis`, `processes` and `figures`. The metrics of items are in `lists`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<Metrics>,
    /// The kinds of all the host's lists, such as `container`, sorted; absent if it has no lists.
    /// The dashboard drops the lists of other kinds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub list_kinds: Option<Vec<Box<str>>>,
    /// The lists that changed since the previous `detail` message about this host. The first such
    /// message contains all lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lists: Option<Vec<HostList>>,
}

/// A data source that a tracker cannot read, with the server's explanation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct UnreadableSource {
    /// Identifies the source and the cause; `unknown` if a newer tracker sent a code that this
    /// server does not know.
    #[cfg_attr(test, ts(type = "string"))]
    #[cfg_attr(test, schemars(with = "String"))]
    pub code: UnreadableCode,
    /// The mount point of a disk, or the directory of a sensor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<Box<str>>,
    /// What the samples lack, and why.
    pub problem: String,
    /// What to do about it on that host.
    pub remedy: String,
}

impl From<Unreadable> for UnreadableSource {
    fn from(source: Unreadable) -> Self {
        let (problem, remedy) = (source.problem(), source.remedy().to_owned());
        Self { code: source.code, name: source.name, problem, remedy }
    }
}

/// An analysis in the bytes in which it arrived. The bytes are not passed on as they are, because a
/// sender may have written `null` for an absent field. They are parsed and serialised again when a
/// dashboard needs them, which gives the form that docs/reference/messages.md describes.
#[derive(Debug, Clone, Default)]
pub(crate) struct RawAnalysis(pub(crate) Bytes);

impl Serialize for RawAnalysis {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serde_json::from_slice::<Analysis>(&self.0).ok().serialize(serializer)
    }
}

#[cfg(test)]
mod types;
