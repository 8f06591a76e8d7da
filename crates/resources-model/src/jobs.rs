//! Jobs, which report their runs to a URL: what the web server and the observer tell each other.
//!
//! The web server publishes each ping as an event, and between them that it could have received one. The
//! observer decides from those messages alone, and reports each job. Wherever checks are named, a job is the
//! check `job:NAME`.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::checks::Verdict;
use crate::contract::{DisplayName, MAX_TIME_MS, Report};

/// What the name of a job's check has before that of the job. No location's check has a colon.
pub const PREFIX: &str = "job:";

/// The routing key of [`PingMessage`].
pub const PING_KEY: &str = "resources.checks.ping";

/// How often a web server with jobs says that it receives pings.
pub const HEARTBEAT_MS: u64 = 5_000;

/// How much of the end of a ping's body is kept.
pub const MAX_OUTPUT_BYTES: usize = 10_000;

/// Longest id of a run.
pub const MAX_RUN_ID: usize = 64;

/// The lengths of a token. Uptime Kuma's shortest have ten characters.
pub const TOKEN_LENGTH: std::ops::RangeInclusive<usize> = 10..=64;

/// The SHA-256 digest of a token.
pub type TokenDigest = [u8; 32];

/// A ping, or a heartbeat of the web server. Times are by that server's clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PingMessage {
    /// When it was received. No two pings of a job have the same time.
    pub at_ms: u64,
    /// Every ping from then until `at_ms` was published before this message.
    pub receiving_since_ms: u64,
    /// Absent in a heartbeat.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ping: Option<Ping>,
}

impl PingMessage {
    /// Whether its times and sizes are within the limits. Any program may publish an event.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        let fits = |ping: &Ping| {
            ping.run_id.as_ref().is_none_or(|id| id.len() <= MAX_RUN_ID)
                && ping.output.as_ref().is_none_or(|output| output.0.len() <= MAX_OUTPUT_BYTES)
                && ping.duration_ms.is_none_or(|duration_ms| duration_ms <= MAX_TIME_MS)
        };
        (self.receiving_since_ms..=MAX_TIME_MS).contains(&self.at_ms)
            && self.ping.as_ref().is_none_or(fits)
    }
}

/// One request to the URL of a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ping {
    /// The name of the job.
    pub job: Box<str>,
    /// What it says.
    pub signal: Signal,
    /// Pairs a start with its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run_id: Option<Box<str>>,
    /// How long the run took, if the job says so itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
    /// The end of its body.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Output>,
}

/// What a ping says.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Signal {
    /// A run has begun.
    Start,
    /// A run has succeeded.
    Success,
    /// A run has failed, perhaps with this exit status.
    Failure(Option<u8>),
    /// Nothing but its output.
    Log,
}

/// Lines that a job wrote. They may hold secrets, so `Debug` shows only their size.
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
    /// Empty, for readers that know only reports.
    #[serde(flatten)]
    pub report: Report,
    /// What is new.
    pub jobs: JobNews,
}

impl JobsMessage {
    /// The report of `jobs`.
    #[must_use]
    pub fn new(jobs: JobNews, timestamp_ms: u64) -> Self {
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
pub enum JobNews {
    /// The names of all jobs. Any other one was removed.
    Names(Vec<Box<str>>),
    /// One job.
    Job {
        /// How it is now.
        status: Box<JobStatus>,
        /// Its runs that are new or have changed.
        runs: Vec<JobRun>,
    },
}

/// The settings and the state of one job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobStatus {
    /// Its name in the rules.
    pub name: Box<str>,
    /// What people call it.
    pub display_name: Option<DisplayName>,
    /// The heading under which it is listed.
    pub group: Option<DisplayName>,
    /// Absent while the observer cannot read the token.
    pub token: Option<TokenDigest>,
    /// Whether other methods than POST are refused.
    pub post_only: bool,
    /// Its schedule and grace time in words.
    pub schedule: Box<str>,
    /// Whether its runs are only recorded.
    pub is_paused: bool,
    /// Up while its last run has succeeded and the next is not overdue.
    pub verdict: Verdict,
    /// Since when it has that verdict.
    pub since_ms: u64,
    /// Why it is not up.
    pub cause: Option<Box<str>>,
    /// When its next run is expected; absent while it is down or paused.
    pub next_ms: Option<u64>,
    /// When it is down unless a ping arrives; absent likewise.
    pub due_ms: Option<u64>,
    /// When the run began that is under way.
    pub running_since_ms: Option<u64>,
    /// The time of its last ping.
    pub pinged_ms: Option<u64>,
}

impl JobStatus {
    /// Until when the verdict holds without a further report.
    #[must_use]
    pub fn valid_until_ms(&self) -> Option<u64> {
        self.due_ms.map(|due_ms| due_ms.saturating_add(6 * HEARTBEAT_MS))
    }
}

/// One run of a job, or the output of a ping to `/log`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct JobRun {
    /// The time of its first ping, or when it was expected. It identifies the run.
    pub at_ms: u64,
    /// What became of it.
    pub outcome: RunOutcome,
    /// From its start to its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
    /// The exit status of a failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exit_status: Option<u8>,
    /// The end of its output. Only operators get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Output>,
}

impl JobRun {
    /// A run of which nothing else is known.
    #[must_use]
    pub const fn new(at_ms: u64, outcome: RunOutcome) -> Self {
        Self { at_ms, outcome, duration_ms: None, exit_status: None, output: None }
    }
}

/// What became of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RunOutcome {
    /// It has started, and has time left.
    Running,
    /// It reported a success.
    Success,
    /// It reported a failure.
    Failure,
    /// It started, and did not report its end in time.
    Unfinished,
    /// It was expected, and sent no ping.
    Missed,
    /// It was due while the hub could not receive pings.
    Unknown,
    /// This is no run, only output.
    Log,
}
