//! Defines the messages about jobs that the web server and the observer exchange. A job is a cron
//! job or a backup that reports its runs to a ping URL.
//!
//! The web server publishes each ping as an event. Between pings it publishes heartbeats, which say
//! that it was able to receive pings. The observer decides from these messages alone, and reports
//! the status of each job. Wherever checks are named, a job is the check `job:NAME`.
//!
//! A job's schedule and grace time are read in `job.rs` and `event.rs` of `resources-rules`. Its
//! state is decided in the observer's `alerts/engine/jobs`.

use std::fmt;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::checks::Verdict;
use crate::contract::{DisplayName, MAX_TIME_MS, Report};
use crate::forecast::DiskForecast;
use crate::uptime::UptimeDigest;

/// The prefix that turns a job's name into a check name. Other check names contain no colon.
pub const PREFIX: &str = "job:";

/// The routing key of [`PingMessage`].
pub const PING_KEY: &str = "resources.checks.ping";

/// The routing key of a [`PingMessage`] on a hub without jobs. It is not [`PING_KEY`], as the queue
/// of a hub that once had jobs may still be bound to that, and nobody would empty it.
pub const WEB_HEARTBEAT_KEY: &str = "resources.web.heartbeat";

/// Whether a message with the routing `key` is a [`PingMessage`].
pub fn is_ping_key(key: &str) -> bool {
    key == PING_KEY || key == WEB_HEARTBEAT_KEY
}

/// How often a web server with jobs publishes a heartbeat.
pub const HEARTBEAT_MS: u64 = 5_000;

/// How many bytes from the end of a ping's body are kept.
pub const MAX_OUTPUT_BYTES: usize = 10_000;

/// The maximum length of a run id, in bytes.
pub const MAX_RUN_ID: usize = 64;

/// The valid lengths of a job's token, the secret part of its ping URL. Uptime Kuma's shortest
/// tokens have ten characters.
pub const TOKEN_LENGTH: std::ops::RangeInclusive<usize> = 10..=64;

/// The SHA-256 digest of a token.
pub type TokenDigest = [u8; 32];

/// A ping, or a heartbeat of the web server. Times are by that server's clock.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PingMessage {
    /// When the ping was received, or when the heartbeat was made. No two pings of a job have the
    /// same time.
    pub at_ms: u64,
    /// Since when the web server has been receiving pings without a break. Every ping between this
    /// time and `at_ms` was published before this message.
    pub receiving_since_ms: u64,
    /// The ping; absent in a heartbeat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ping: Option<Ping>,
    /// The maintenance of checks and jobs that is running.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub maintenance: MaintenanceEnds,
    /// The uptime that the observer has requested for a summary.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uptime: Option<UptimeDigest>,
    /// All disks that will be full soon enough for a warning to stay, at most
    /// [`MAX_FORECASTS`]. Only some heartbeats have this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub forecasts: Option<Vec<DiskForecast>>,
}

/// The most disks in a [`PingMessage`], so that they fit into it. Those that are full later get
/// their warning later.
pub const MAX_FORECASTS: usize = 200;

/// When maintenance ends, by the resource that it covers, such as `check:shop`.
pub type MaintenanceEnds = BTreeMap<Box<str>, u64>;

/// The key in [`MaintenanceEnds`] for the maintenance of all checks and jobs.
pub const EVERY_CHECK: &str = "*";

/// The most windows in [`MaintenanceEnds`], so that they fit into a message. The checks of further
/// ones are muted as by a silence, but get no time for a new result afterwards.
pub const MAX_MAINTAINED: usize = 500;

impl PingMessage {
    /// Whether the times and sizes are within their limits. Any program may publish an event, so
    /// readers must check.
    pub fn is_valid(&self) -> bool {
        let fits = |ping: &Ping| {
            ping.run_id.as_ref().is_none_or(|id| id.len() <= MAX_RUN_ID)
                && ping.output.as_ref().is_none_or(|output| output.0.len() <= MAX_OUTPUT_BYTES)
                && ping.duration_ms.is_none_or(|duration_ms| duration_ms <= MAX_TIME_MS)
        };
        let forecasts = self.forecasts.as_deref().unwrap_or_default();
        (self.receiving_since_ms..=MAX_TIME_MS).contains(&self.at_ms)
            && forecasts.len() <= MAX_FORECASTS
            && self.maintenance.values().all(|end_ms| *end_ms <= MAX_TIME_MS)
            && self.ping.as_ref().is_none_or(fits)
    }
}

/// One request to the URL of a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ping {
    /// The name of the job.
    pub job: Box<str>,
    /// What the ping reports.
    pub signal: Signal,
    /// The id that pairs a run's start ping with its end ping.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run_id: Option<Box<str>>,
    /// How long the run took, if the job reports that itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
    /// The end of the request's body.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Output>,
}

/// What a ping reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Signal {
    /// A run has begun.
    Start,
    /// A run has succeeded.
    Success,
    /// A run has failed, perhaps with this exit status.
    Failure(Option<u8>),
    /// The ping only carries output.
    Log,
}

/// Lines that a job wrote. They may contain secrets, so `Debug` shows only their size.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(rename = "JobOutput"))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema), schemars(rename = "JobOutput"))]
pub struct Output(pub Box<str>);

impl fmt::Debug for Output {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes of output", self.0.len())
    }
}

/// A report of the observer about jobs, on [`Report::KEY`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct JobsMessage {
    /// An empty report, so that readers which know only [`Report`] accept the message.
    #[serde(flatten)]
    pub report: Report,
    /// The update about jobs.
    pub jobs: JobUpdate,
}

impl JobsMessage {
    /// The message that carries `jobs`.
    pub fn new(jobs: JobUpdate, timestamp_ms: u64) -> Self {
        let (hosts, rules, notifications) = (Vec::new(), Vec::new(), Vec::new());
        Self {
            report: Report { hosts, rules, notifications, known_since_ms: 0, timestamp_ms },
            jobs,
        }
    }
}

/// What the observer reports about jobs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JobUpdate {
    /// The names of all jobs. A job that is not listed was removed.
    Names(Vec<Box<str>>),
    /// An update of one job.
    Job {
        /// The job's current status.
        status: Box<JobStatus>,
        /// The runs that are new or have changed.
        runs: Vec<JobRun>,
        /// The time from which the next run is expected, or 0 if that is not reported.
        #[serde(default)]
        planned_ms: u64,
        /// Whether maintenance has postponed the job since a run last ended.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        was_postponed: bool,
    },
    /// The windows of maintenance that have begun, or whose end has moved. An observer whose state
    /// is outdated learns from it of those that have ended since.
    Maintenance(MaintenanceEnds),
}

/// The settings and the state of one job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobStatus {
    /// The job's name in the rules.
    pub name: Box<str>,
    /// The name that people see.
    pub display_name: Option<DisplayName>,
    /// The heading under which the job is listed.
    pub group: Option<DisplayName>,
    /// The digest of the job's token; absent while the observer cannot read the token.
    pub token: Option<TokenDigest>,
    /// Whether pings must use the method POST.
    pub post_only: bool,
    /// A description of the schedule and the grace time.
    pub schedule: Box<str>,
    /// Whether the job is paused: its runs are recorded, but raise no alerts.
    pub is_paused: bool,
    /// Up while the last run succeeded and the next one is not overdue.
    pub verdict: Verdict,
    /// Since when the job has had that verdict.
    pub since_ms: u64,
    /// Why the job is not up.
    pub cause: Option<Box<str>>,
    /// When the next run is expected; absent while the job is down or paused.
    pub next_ms: Option<u64>,
    /// When the job goes down unless a ping arrives; absent while it is down or paused.
    pub due_ms: Option<u64>,
    /// When the current run began, if one is in progress.
    pub running_since_ms: Option<u64>,
    /// The time of the last ping.
    pub pinged_ms: Option<u64>,
}

impl JobStatus {
    /// Until when the verdict is valid if the observer sends no further report: a little after
    /// `due_ms`, by when the observer should have reported a ping or a missed run. `None` if there
    /// is no such limit.
    pub fn valid_until_ms(&self) -> Option<u64> {
        self.due_ms.map(|due_ms| due_ms.saturating_add(6 * HEARTBEAT_MS))
    }
}

/// One run of a job, or the output of a ping to `/log`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct JobRun {
    /// The time of the run's first ping, or when the run was expected. It identifies the run.
    pub at_ms: u64,
    /// The result of the run.
    pub outcome: RunOutcome,
    /// The time from the run's start to its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
    /// The exit status of a failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exit_status: Option<u8>,
    /// The end of the run's output. Only users with at least the role operator receive it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Output>,
}

impl JobRun {
    /// A run with only a time and an outcome.
    pub const fn new(at_ms: u64, outcome: RunOutcome) -> Self {
        Self { at_ms, outcome, duration_ms: None, exit_status: None, output: None }
    }
}

/// The result of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RunOutcome {
    /// The run has started, and still has time to finish.
    Running,
    /// The run reported a success.
    Success,
    /// The run reported a failure.
    Failure,
    /// The run started, but did not report its end in time.
    Unfinished,
    /// The run was expected, but sent no ping.
    Missed,
    /// The run was due while the hub could not receive pings.
    Unknown,
    /// The entry is not a run, only output.
    Log,
}
