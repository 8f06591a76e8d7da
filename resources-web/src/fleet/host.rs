//! Holds the latest analysis of one host, in the form in which `/api/v1/hosts` returns it, and
//! decides which analysis is the latest.
//!
//! Within one run of a tracker (from its start to its stop), the highest sequence number wins, and
//! otherwise the highest timestamp. A late sample is only added to the charts, and a script's
//! sample never replaces a tracker's. If two hosts share a name, the one with the higher level is
//! shown. When a host's clock is set back, the chart points that are now in its future are dropped.

use std::sync::Arc;

use resources_history::lateness::{LATE_INTERVALS, LATE_MS, lateness_allowance_ms};
use resources_model::contract::{AnalysedSample, Analysis, HostName, Level, Memory, ResourceLevel};
use serde::Serialize;

use super::late::LateSamples;
use super::levels::{cpu_level, host_level};
use crate::protocol::{Tracker, UnreadableSource};

/// When a host's clock is set back and its tracker restarts, all samples of the new run have older
/// timestamps than the last one of the old run. They would all count as late, and the host's values
/// would freeze. So after this long without a newer sample, the next sample counts as the newest,
/// whatever its timestamp.
const CLOCK_PATIENCE_MS: u64 = 60_000;

/// Every host that the server knows.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct Hosts<'a> {
    /// When the response was made.
    pub(crate) server_time_ms: u64,
    /// Version of the server.
    pub(crate) server_version: &'a str,
    /// The command that adds a host; empty if there is none.
    pub(crate) add_host_command: &'a str,
    /// Sorted by name.
    pub(crate) hosts: Vec<HostWithStatus<'a>>,
}

/// The latest analysis of one host, and whether the host is offline.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Host"))]
pub(crate) struct HostWithStatus<'a> {
    #[serde(flatten)]
    pub(crate) host: &'a Host,
    /// The host's display name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) display_name: Option<&'a str>,
    /// `true` while the host is offline, which means that it has an alert of kind `silent` or
    /// `stopped`. The other fields are then the last known ones.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) silent: bool,
    /// `true` while a host that is often switched off (`expected_offline`) is late, although
    /// samples can reach the server. The other fields are then the last known ones.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) off: bool,
    /// Whether the host's tracker is up to date; absent while the tracker's version is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tracker: Option<Tracker>,
}

/// The latest analysis of one host.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(crate) struct Host {
    /// The name of the host.
    pub(super) host: HostName,
    /// The highest level of the host's resources; absent when it reports no resources.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) level: Option<Level>,
    /// The level of the CPU alone; absent when that is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    cpu_result: Option<Level>,
    /// CPU in use, all cores together; absent when that is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 0, max = 100)))]
    cpu_percentage: Option<f64>,
    /// The host's main memory; absent if it is unknown or its total is 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) memory: Option<Memory>,
    /// The load average over 1, 5 and 15 minutes.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(inner(range(min = 0))))]
    load_average: Option<[f64; 3]>,
    /// Each resource with its level.
    pub(super) resources: Vec<ResourceLevel>,
    /// Time since the host started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) uptime_seconds: Option<u64>,
    /// When the host took the sample, by its own clock.
    pub(super) timestamp_ms: u64,
    /// When the server received the sample. For a sample that the server read late, such as after a
    /// restart, this is estimated from `timestamp_ms`.
    pub(super) received_ms: u64,
    /// The maximum time between two messages, as stated by the tracker.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub(super) interval_ms: Option<u64>,
    /// The time between two samples. Present only if it is less than `interval_ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(range(min = 1)))]
    pub(super) sample_interval_ms: Option<u64>,
    /// Whether its tracker was asked to stop after this sample.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    stopping: bool,
    /// Identifies the run of the tracker, and changes when the tracker restarts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) run: Option<Box<str>>,
    /// The number of the sample in that run.
    #[serde(skip_serializing_if = "Option::is_none")]
    sequence: Option<u64>,
    /// The data sources, such as disks or sensors, that the tracker cannot read; absent if there
    /// are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, schemars(length(max = 16)))]
    pub(super) unreadable: Option<Arc<[UnreadableSource]>>,
    /// `true` when the host is a container, and its load average may be the load of the underlying
    /// host.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) shared_load: bool,
    #[serde(flatten, skip_serializing_if = "LateSamples::is_none")]
    #[cfg_attr(test, schemars(with = "Option<LateSamples>"))]
    pub(super) late: LateSamples,
}

/// The newest sample of a host's tracker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LastSample {
    /// By the host's clock.
    pub(crate) timestamp_ms: u64,
    pub(crate) interval_ms: Option<u64>,
    pub(crate) uptime_seconds: Option<u64>,
    /// When the host counts as late, by the server's clock.
    pub(crate) late_ms: u64,
}

/// The age of an analysis compared with the latest one of its host.
pub(super) enum Age {
    Newer,
    Same,
    Older,
}

impl Host {
    pub(super) fn new(sample: &AnalysedSample, received_ms: u64) -> Self {
        let AnalysedSample { analysis, coverage, .. } = sample;
        let unreadable = Some(&coverage.unreadable).filter(|sources| !sources.is_empty());
        Self {
            level: host_level(analysis),
            cpu_result: cpu_level(analysis),
            host: analysis.host.clone(),
            cpu_percentage: Some(analysis.cpu_percentage).filter(|cpu| !cpu.is_nan()),
            // Ignore a total of 0 bytes, from which no percentage can be computed.
            memory: analysis.memory.filter(|memory| memory.total_bytes > 0),
            load_average: analysis.load_average,
            resources: analysis.resources.clone(),
            uptime_seconds: analysis.uptime_seconds,
            timestamp_ms: analysis.timestamp_ms,
            received_ms,
            interval_ms: analysis.interval_ms.filter(|interval| *interval > 0),
            sample_interval_ms: sample
                .sample_interval_ms
                .filter(|ms| Some(*ms) != analysis.interval_ms),
            stopping: analysis.stopping,
            run: analysis.run.clone(),
            sequence: analysis.sequence,
            unreadable: unreadable.map(|sources| sources.iter().cloned().map(Into::into).collect()),
            shared_load: coverage.shared_load,
            late: LateSamples::default(),
        }
    }

    pub(crate) const fn name(&self) -> &HostName {
        &self.host
    }

    pub(super) fn last_sample(&self) -> LastSample {
        LastSample {
            timestamp_ms: self.timestamp_ms,
            interval_ms: self.interval_ms,
            uptime_seconds: self.uptime_seconds,
            late_ms: self.received_ms.saturating_add(lateness_allowance_ms(self.interval_ms)),
        }
    }

    /// Whether the host's tracker would notice a failed service.
    pub(super) fn can_read_services(&self) -> bool {
        use resources_model::contract::UnreadableCode::{DbusAbsent, DbusFailed, DbusRefused};
        let mut sources = self.unreadable.as_deref().unwrap_or_default().iter();
        !sources.any(|source| matches!(source.code, DbusAbsent | DbusRefused | DbusFailed))
    }

    /// Whether `analysis`, from another host with the same name, should be shown instead.
    pub(super) fn yields_to(&self, analysis: &Analysis, received_ms: u64) -> bool {
        let late_ms = LATE_MS.max(self.interval_ms.unwrap_or(0).saturating_mul(LATE_INTERVALS));
        let is_late = received_ms.saturating_sub(self.received_ms) > late_ms;
        host_level(analysis) > self.level || self.stopping || is_late
    }

    /// Takes the values of a newer analysis of the same host.
    pub(super) fn replace(&mut self, sample: &AnalysedSample, received_ms: u64) {
        *self = Self { late: self.late, ..Self::new(sample, received_ms) };
    }

    /// Counts a sample that is older than this one. It was taken at `timestamp_ms` by the host's
    /// clock, and arrived at `received_ms` by the server's.
    pub(super) fn count_late(&mut self, timestamp_ms: u64, received_ms: u64) {
        let behind_ms = self.timestamp_ms.saturating_sub(timestamp_ms);
        self.late.record(behind_ms, received_ms);
    }

    /// Compares the age of `analysis` with this one. Within one run the sequence number decides,
    /// and otherwise the timestamp.
    pub(super) fn age_of(&self, analysis: &Analysis, received_ms: u64) -> Age {
        let same_run = self.run.is_some() && self.run == analysis.run;
        let order = match (self.sequence, analysis.sequence) {
            (Some(latest), Some(new)) if same_run => new.cmp(&latest),
            _ => {
                let order = analysis.timestamp_ms.cmp(&self.timestamp_ms);
                let waited_ms = received_ms.saturating_sub(self.received_ms);
                if order.is_lt() && waited_ms > CLOCK_PATIENCE_MS {
                    return Age::Newer;
                }
                order
            }
        };
        match order {
            std::cmp::Ordering::Less => Age::Older,
            std::cmp::Ordering::Equal => Age::Same,
            std::cmp::Ordering::Greater => Age::Newer,
        }
    }
}
