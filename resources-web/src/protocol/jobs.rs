//! The responses about jobs, which report their runs to a ping URL.

use resources_model::jobs::JobRun;
use serde::{Deserialize, Serialize};

/// What a job has beside the fields of any check.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema), ts(optional_fields))]
pub struct CheckJob {
    /// Its schedule and grace time in words.
    pub schedule: Box<str>,
    /// Whether its runs are only recorded.
    pub is_paused: bool,
    /// When its next run is expected; absent while it is down or paused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_ms: Option<u64>,
    /// When the run began that is under way.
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
    /// The newest first, with its pings to `/log`.
    pub runs: Vec<JobRun>,
}

/// The next times of a cron expression.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub struct NextRuns {
    /// The earliest first.
    pub times_ms: Vec<u64>,
}
