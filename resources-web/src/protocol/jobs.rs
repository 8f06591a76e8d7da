//! The responses about jobs, which report their runs to a ping URL.

use resources_model::jobs::JobRun;
use serde::{Deserialize, Serialize};

/// The fields that a job has in addition to the fields of a check.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct CheckJob {
    /// The job's schedule and grace time, as a human-readable text.
    pub schedule: Box<str>,
    /// Whether the job is paused. Its runs are then recorded, but raise no alerts.
    pub is_paused: bool,
    /// When its next run is expected; absent while it is down or paused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_ms: Option<u64>,
    /// When the current run began; absent while the job is not running.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub running_since_ms: Option<u64>,
    /// The time of its last ping.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pinged_ms: Option<u64>,
}

/// The last runs of a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct JobRuns {
    /// The runs, newest first. The job's pings to `/log` are listed among them.
    pub runs: Vec<JobRun>,
}

/// The next times of a cron expression.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct NextRuns {
    /// The earliest first.
    pub times_ms: Vec<u64>,
}
