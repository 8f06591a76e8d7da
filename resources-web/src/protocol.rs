//! Defines the messages between the server and the dashboard, over the WebSocket and the HTTP API.
//!
//! The dashboard's TypeScript types are generated from these types. Tests and benchmarks read
//! messages with the same types.
//!
//! # The WebSocket
//! Both sides of `/ws` send text frames of JSON, distinguished by `type`: the server sends a
//! [`Message`], and the dashboard a [`DashboardMessage`]. Readers ignore unknown fields, and unknown
//! bits of a [`Row`], whose values come last. The bits are the [`Field`]s, from 0.
//!
//! - The first message is a [`Snapshot`], followed by all [`Alerts`]. A new snapshot is sent when
//!   the dashboard is more than 2 s behind.
//! - Messages to all dashboards are numbered consecutively. A dashboard that sees a gap, or no
//!   message for 15 s, reconnects. The server sends a heartbeat after 5 s without a message.
//! - An index stands for a host in one run of the server, until it is in [`Changes::gone`].
//! - Each newer sample has a row. `[index,0]` means that it arrived just now, one interval after
//!   the previous one, and that nothing else changed.
//! - Points and details are sent only for the hosts in the dashboard's last [`Look`], which the
//!   server applies every 200 ms. They have no number, and on a slow connection may be newer than
//!   the rows. A row that the dashboard begins to show gets at most 161 points, which cover at
//!   least two minutes.
//! - A [`Detail`] has only the lists that changed since the previous one, including those that
//!   became unknown.
//! - The response to a look with `metrics` is [`MetricColumns`]: first all hosts, then at most once
//!   a second those that changed. No other dashboard gets that message.
//!
//! `/ws?resume=SESSION.NUMBER` continues after that message with [`Resumed`], and the dashboard
//! sends its look again. It gets a snapshot instead after a restart of the server, when the missed
//! messages are no longer among the last 1,024 or 8 MiB, or when it does not read them within 5 s.
//! The alerts that follow a snapshot are not kept, so a dashboard that missed them must not resume.
//!
//! | code of a close | cause |
//! |---|---|
//! | 1001 | the server stops |
//! | 1008 | no response to two pings, 20 s apart; or a message that is not a look, or over 16 KiB |
//! | 4401 | the visitor has to sign in, was signed out, or has another role |
//! | none | sending one message took more than 10 s |

mod alerting;
mod alerts;
mod diagnosis;
mod enrollment;
mod host_metrics;
mod host_requests;
mod jobs;
mod lists;
mod login;
mod look;
mod metrics;
mod people;
mod replay;
mod row;
mod second_factor;
mod settings;
mod storage;
mod tracker;
mod uptime;

use std::sync::Arc;

use bytes::Bytes;
use resources_core::bus::Link;
use resources_core::contract::{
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
pub use diagnosis::{AlertReport, HostChanges};
pub use enrollment::{
    EnrolledHost, EnrolledHosts, EnrollmentChange, EnrollmentChanges, InstallCommand,
    InstallCommandLines, InstallStage, NewInstallCommand, NewRemoval, RemovedHost,
};
pub use host_metrics::{Field, HostMetrics};
pub use host_requests::{HostMove, HostRequest, HostRequestError};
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
pub use row::{DEFAULT_INTERVAL_MS, Row};
pub(crate) use second_factor::{NewTotpKey, RecoveryCodes, SecondFactorStatus};
pub use settings::{
    CheckImport, Editing, ImportedEntry, NewChange, NewTrial, PartSettings, SettingsChanges,
    SettingsOverview, TrialResult,
};
pub use storage::{StorageProblem, StorageProblemKind};
pub(crate) use tracker::SERVER_VERSION;
pub use tracker::Tracker;
pub use uptime::{Check, CheckCounts, CheckLocation, CheckResult, Checks, Outage, Uptime};

/// How many sparkline points are kept for each host. They cover at least two minutes, because any
/// two points with one between them are at least [`CLOSEST_MS`] apart.
pub(crate) const POINTS_KEPT: usize = 161;

/// A point is dropped when its neighbours are less than this apart. Otherwise the points of a host
/// that samples ten times a second would cover a few seconds only.
pub(crate) const CLOSEST_MS: u64 = 1_500;

/// The version of the protocol. It changes when an older dashboard could not read the messages.
pub const PROTOCOL: u32 = 2;

/// One text frame to the dashboard. `A` is an analysis as it arrived over the bus.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(concrete(A = Analysis)))]
pub enum Message<A = Analysis> {
    /// The whole state; replaces what the dashboard had.
    Snapshot(Snapshot),
    /// The messages that the dashboard missed follow; it keeps what it has.
    Resumed(Resumed),
    /// Changes of hosts since the message before.
    Changes(Changes),
    /// The state of the link to the broker changed.
    Link {
        /// One more than that of the message before.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When it was sent.
        server_time_ms: u64,
        /// The new state.
        link: Link,
    },
    /// The state of history changed.
    History {
        /// One more than that of the message before.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When it was sent.
        server_time_ms: u64,
        /// The new state.
        history: HistoryState,
    },
    /// The state of the pipeline changed.
    Pipeline {
        /// One more than that of the message before.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When it was sent.
        server_time_ms: u64,
        /// The new state.
        pipeline: Pipeline,
    },
    /// A vote on a check changed. At most one a second.
    Checks {
        /// One more than that of the message before.
        #[cfg_attr(test, schemars(range(min = 1)))]
        number: u64,
        /// When it was sent.
        server_time_ms: u64,
        /// The new counts.
        #[serde(flatten)]
        checks: CheckCounts,
    },
    /// Alerts changed. After a snapshot this message has all alerts.
    Alerts(Alerts),
    /// Nothing changed, and the connection works.
    Heartbeat {
        /// When it was sent.
        server_time_ms: u64,
    },
    /// The points of hosts that the dashboard began to show.
    Points {
        /// When it was sent.
        server_time_ms: u64,
        /// For each host its index and its points.
        hosts: Vec<(u32, Series)>,
    },
    /// Everything about one host that the dashboard shows alone.
    Detail(Detail<A>),
    /// The metrics that the dashboard named in its `look`, of all hosts.
    Metrics(MetricColumns),
}

impl<A> Message<A> {
    /// When it was sent, by the server's clock.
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
    /// [`PROTOCOL`].
    #[cfg_attr(test, schemars(range(min = PROTOCOL, max = PROTOCOL)))]
    pub protocol: u32,
    /// Identifies this run of the server. Numbers of messages and indices of hosts belong to it.
    pub session: Box<str>,
    /// Number of the last message whose changes it has.
    pub number: u64,
    /// Version of the server.
    pub server_version: Box<str>,
    /// When it was made.
    pub server_time_ms: u64,
    /// Least time between two `changes`, in milliseconds; 0 if each change is sent at once.
    pub push_interval_ms: u64,
    /// The command that adds a host, to be followed by its name; empty if there is none.
    pub add_host_command: Box<str>,
    /// State of the link to the broker.
    pub link: Link,
    /// State of history.
    pub history: HistoryState,
    /// State of the way from trackers to this server.
    pub pipeline: Pipeline,
    /// How many checks have each verdict.
    #[serde(default)]
    pub checks: CheckCounts,
    /// Every host with its index.
    pub hosts: Vec<(u32, Info)>,
    /// All metrics of each host's row.
    pub rows: Vec<Row>,
}

/// The response to a dashboard that was briefly disconnected and has the messages up to `number`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Resumed {
    /// [`PROTOCOL`].
    #[cfg_attr(test, schemars(range(min = PROTOCOL, max = PROTOCOL)))]
    pub protocol: u32,
    /// This run of the server, as the dashboard named it.
    pub session: Box<str>,
    /// Number of the last message that the dashboard has.
    pub number: u64,
    /// When it was made.
    pub server_time_ms: u64,
    /// State of the link to the broker now.
    pub link: Link,
    /// State of history now.
    pub history: HistoryState,
    /// State of the way from trackers to this server now.
    pub pipeline: Pipeline,
    /// How many checks have each verdict now.
    #[serde(default)]
    pub checks: CheckCounts,
}

/// Changes of hosts, to be applied in the order of the fields. Empty lists are left out.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct Changes {
    /// One more than that of the message before.
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub number: u64,
    /// When it was sent.
    pub server_time_ms: u64,
    /// Hosts that were forgotten. From here on their indices may stand for others.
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
    /// Samples without a row, because a newer one arrived before the batch was sent: index,
    /// timestamp and tenths of a percent of CPU.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<(u32, u64, u16)>>", optional))]
    pub points: Vec<(u32, u64, u16)>,
    /// `true` when an item of any host came, went or got another state or text. Values do not
    /// count.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(test, ts(as = "Option<bool>", optional))]
    pub items_changed: bool,
}

/// The data of a host that seldom changes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct Info {
    /// Its name.
    pub host: HostName,
    /// What people call it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<Box<str>>,
    /// Longest time between two messages, as the tracker promises it; 1000 applies when it is
    /// absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub interval_ms: Option<u64>,
    /// Time between samples; absent unless that is less than `interval_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub sample_interval_ms: Option<u64>,
    /// Its labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Arc<Labels>>,
    /// Main memory, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub memory_total_bytes: Option<u64>,
    /// When it started, by its own clock, to within 5 s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub booted_ms: Option<u64>,
    /// The resources that cause the host's level; absent when the level is LOW, or caused only by
    /// the CPU.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(test, ts(as = "Option<Vec<Box<str>>>", optional))]
    #[cfg_attr(test, schemars(length(min = 1)))]
    pub causes: Vec<Box<str>>,
    /// How many samples arrived after one that was at least 2 s newer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub late_samples: Option<u64>,
    /// When the last of them arrived, by the server's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_ms: Option<u64>,
    /// Samples its tracker dropped since the server first saw the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub dropped_samples: Option<u64>,
    /// Its items and lists that need attention; absent when none does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub items: Option<ItemCounts>,
    /// Its tracker; absent while its version is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tracker: Option<Tracker>,
}

/// Points of one host, oldest first: a timestamp and tenths of a percent of CPU, then for each
/// further point the milliseconds since the one before and its CPU.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
#[cfg_attr(test, schemars(rename = "PointSeries"))]
pub struct Series(#[cfg_attr(test, schemars(length(max = 2 * POINTS_KEPT)))] pub Vec<u64>);

/// Everything about one host.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields, concrete(A = Analysis)))]
pub struct Detail<A = Analysis> {
    /// When it was sent.
    pub server_time_ms: u64,
    /// The name that the dashboard asked for.
    pub host: Box<str>,
    /// Its newest analysis as it arrived over the bus, without `earlier`; `null` for an unknown
    /// host, without any further field.
    #[cfg_attr(test, ts(as = "Option<Analysis>", optional = false))]
    pub analysis: Option<A>,
    /// When the server received that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received_ms: Option<u64>,
    /// Time between samples; absent unless that is less than `interval_ms` of `analysis`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sample_interval_ms: Option<u64>,
    /// With `sample_interval_ms`: the samples between the last `detail` of this host and
    /// `analysis`, oldest first.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub between: Option<Vec<SampleValues>>,
    /// Its system; the tracker sends it about once a minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub system: Option<Arc<System>>,
    /// Its labels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<Arc<Labels>>,
    /// The thresholds of its analyzer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub thresholds: Option<Arc<[ResourceThresholds]>>,
    /// Its busiest processes; the tracker sends them about every ten seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub processes: Option<Arc<[Process]>>,
    /// The last value in the last week of each custom metric from its scripts, by name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = 64)))]
    pub figures: Option<Vec<LatestCustomMetric>>,
    /// The host's clock minus the server's, by the sample of the last minute that was delayed
    /// least.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock_offset_ms: Option<i64>,
    /// How many samples arrived after one that was at least 2 s newer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_samples: Option<u64>,
    /// Samples its tracker dropped since the server first saw the host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dropped_samples: Option<u64>,
    /// The sources that its tracker cannot read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = 16)))]
    pub unreadable: Option<Arc<[UnreadableSource]>>,
    /// `true` when its load may be that of the host on which its container runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shared_load: Option<bool>,
    /// The metrics of `analysis`, `processes` and `figures`. Those of a list are with the list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metrics: Option<Metrics>,
    /// The kinds of all its lists, sorted; absent without any. The dashboard drops the lists of
    /// other kinds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub list_kinds: Option<Vec<Box<str>>>,
    /// Its lists that changed since the last `detail` of this host. The first one has them all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lists: Option<Vec<HostList>>,
}

/// A source that a tracker cannot read, in the words of this server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct UnreadableSource {
    /// The source and the cause; `unknown` for the code of a newer tracker.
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

/// An analysis in the bytes in which it arrived. It is parsed again when a dashboard needs it, so
/// that every dashboard gets it as docs/reference/messages.md describes it, without `null`.
#[derive(Debug, Clone, Default)]
pub(crate) struct RawAnalysis(pub(crate) Bytes);

impl Serialize for RawAnalysis {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serde_json::from_slice::<Analysis>(&self.0).ok().serialize(serializer)
    }
}

#[cfg(test)]
mod types;
