//! The default of every rule. Times are in milliseconds.
//!
//! `rules.example.toml` has the same defaults with their keys, and a test compares the two.

pub const SECOND_MS: u64 = 1_000;
pub const MINUTE_MS: u64 = 60 * SECOND_MS;
pub const HOUR_MS: u64 = 60 * MINUTE_MS;
pub const DAY_MS: u64 = 24 * HOUR_MS;

// Rules for metrics

/// The default rule of the metrics that match `pattern`.
#[derive(Debug)]
pub struct MetricDefault {
    pub pattern: &'static str,
    /// Raised from the first value on, and cleared below the second.
    pub threshold: Option<[f64; 2]>,
    pub hold_ms: u64,
}

pub(crate) const METRICS: &[MetricDefault] = &[
    MetricDefault { pattern: "cpu", threshold: Some([90.0, 80.0]), hold_ms: 5 * MINUTE_MS },
    MetricDefault { pattern: "memory", threshold: Some([90.0, 85.0]), hold_ms: 2 * MINUTE_MS },
    MetricDefault { pattern: "swap", threshold: Some([80.0, 70.0]), hold_ms: 5 * MINUTE_MS },
    MetricDefault { pattern: "disk:*", threshold: Some([90.0, 88.0]), hold_ms: MINUTE_MS },
    MetricDefault { pattern: "load", threshold: Some([2.0, 1.5]), hold_ms: 15 * MINUTE_MS },
    MetricDefault { pattern: "cpu_iowait", threshold: Some([50.0, 30.0]), hold_ms: 15 * MINUTE_MS },
    MetricDefault { pattern: "temperature", threshold: Some([90.0, 85.0]), hold_ms: 5 * MINUTE_MS },
    // Links differ in speed.
    MetricDefault { pattern: "network:*", threshold: None, hold_ms: 5 * MINUTE_MS },
];

/// The default rule of one column of a list.
#[derive(Debug)]
pub struct ColumnDefault {
    pub kind: &'static str,
    pub column: &'static str,
    /// The rule skips a script's column that has the same name and another unit.
    pub unit: &'static str,
    /// Raised from the first value on, and cleared below the second.
    pub threshold: [f64; 2],
    pub hold_ms: u64,
    /// The note of its alerts, where the metric's name does not explain them.
    pub note: Option<&'static str>,
}

impl ColumnDefault {
    pub fn pattern(&self) -> String {
        format!("{}:*:{}", self.kind, self.column)
    }
}

/// A ZFS pool needs none: its tracker also reports it as a disk.
pub const COLUMNS: &[ColumnDefault] = &[
    ColumnDefault {
        kind: "container",
        column: "memory_used",
        unit: "%",
        threshold: [90.0, 85.0],
        hold_ms: 2 * MINUTE_MS,
        note: Some("100% is its memory limit, at which it is killed"),
    },
    ColumnDefault {
        kind: "gpu",
        column: "temperature",
        unit: "°C",
        threshold: [90.0, 85.0],
        hold_ms: 5 * MINUTE_MS,
        note: None,
    },
];

/// The default rule for the states of the items of one kind.
#[derive(Debug)]
pub struct StateDefault {
    pub kind: &'static str,
    pub hold_ms: u64,
    /// Whether its alerts wait for no others, on a route that names no `group`.
    pub is_urgent: bool,
}

impl StateDefault {
    pub fn pattern(&self) -> String {
        format!("{}:*", self.kind)
    }
}

pub const STATES: &[StateDefault] = &[
    // The engine has already waited before it calls a container unhealthy.
    StateDefault { kind: "container", hold_ms: 15 * SECOND_MS, is_urgent: false },
    // A battery lasts minutes, and may also feed the hub.
    StateDefault { kind: "ups", hold_ms: 0, is_urgent: true },
];

/// Whether the failure of an item of this `kind` cannot wait.
pub fn is_urgent(kind: &str) -> bool {
    STATES.iter().any(|state| state.is_urgent && state.kind == kind)
}

/// How long any other metric must be beyond its limit, an item failed, or a list unknown…
pub(crate) const HOLD_MS: u64 = MINUTE_MS;
/// … and how long each of them must be over.
pub(crate) const CLEAR_HOLD_MS: u64 = MINUTE_MS;
/// How long something that was monitored may stay unknown, unless a rule names its list.
pub(crate) const UNKNOWN_HOLD_MS: u64 = 10 * MINUTE_MS;
/// The kinds under `lists` for file systems and sensors that stop responding. No real list may have them.
pub const UNREADABLE_KINDS: [&str; 2] = ["disk", "temperature"];
/// The kinds whose items are the sources of other lists, and are named after them.
pub const SOURCE_KINDS: [&str; 2] = ["exporter", "inspector"];
/// From this percentage on a disk or memory is full. File systems refuse writes before the last byte.
pub const FULL_PERCENTAGE: f64 = 99.0;
/// Both times for a figure. Its script may run once a day, so one value suffices.
pub(crate) const CUSTOM_METRIC_HOLD_MS: u64 = 0;

/// A full swap counts while memory is used to this percentage…
pub(crate) const SWAP_MEMORY_ABOVE: u8 = 80;
/// … until that is lower by so many points.
pub(crate) const SWAP_MEMORY_CLEARS_BELOW: u8 = 10;

/// An alert about CPU or memory names at most so many items…
pub const CAUSE_ITEMS: usize = 3;
/// … that each use at least this percentage of what the host has.
pub const CAUSE_MIN_PERCENTAGE: f64 = 10.0;

// Rules for trends

pub(crate) const FILLING_WITHIN_MS: u64 = 8 * HOUR_MS;
pub(crate) const FILLING_ABOVE_PERCENTAGE: usize = 70;
pub(crate) const FILLING_HOLD_MS: u64 = 30 * MINUTE_MS;
pub(crate) const FILLING_CLEAR_HOLD_MS: u64 = 30 * MINUTE_MS;

pub(crate) const UNUSUAL_METRICS: [&str; 2] = ["cpu", "memory"];
pub(crate) const UNUSUAL_HOLD_MS: u64 = 0;
/// A metric raises at most one such alert in this time.
pub const UNUSUAL_PAUSE_MS: u64 = DAY_MS;
pub(crate) const UNUSUAL_CLEAR_HOLD_MS: u64 = 15 * MINUTE_MS;

pub(crate) const FLAPPING_CHANGES: usize = 6;
pub(crate) const FLAPPING_WINDOW_MS: u64 = 10 * MINUTE_MS;
pub(crate) const FLAPPING_CALM_MS: u64 = 10 * MINUTE_MS;

// Problems that keep returning

/// Episodes that are less than this apart are one problem. A daily job may begin late.
pub(crate) const RECURRING_MEMORY_MS: u64 = 26 * HOUR_MS;
/// The alert of this episode stays open for the following ones.
pub(crate) const RECURRING_EPISODES: u32 = 3;
/// A metric that is known to recur is remembered for so many times as long: jobs pause at weekends.
pub(crate) const RECURRING_METRIC_MEMORIES: u64 = 7;
/// The alert ends after so many times the longest gap between its episodes…
pub(crate) const RECURRING_CALM_GAPS: u64 = 4;
/// … and not before this time.
pub(crate) const RECURRING_MIN_CALM_MS: u64 = 2 * HOUR_MS;
/// The usual length of a metric's episodes follows from so many of the longest in this time…
pub(crate) const USUAL_EPISODES: usize = 4;
pub(crate) const USUAL_EPISODE_MEMORY_MS: u64 = 28 * DAY_MS;
/// … of which the first counts for at most so many times the second.
pub(crate) const OUTLIER_FACTOR: u64 = 4;
/// An outage of ten minutes always notifies. Noticing it may have taken one of them.
pub const OUTAGE_MS: u64 = 9 * MINUTE_MS;
/// That minute, with room for a late result. What is tested more rarely notifies earlier by the difference.
pub(crate) const OUTAGE_NOTICE_MS: u64 = 75 * SECOND_MS;
/// The length of an outage for an urgent kind of item…
pub(crate) const URGENT_OUTAGE_MS: u64 = 30 * SECOND_MS;
/// … and for an episode with breaks that are too short, or too uncertain, to end it.
pub(crate) const BROKEN_OUTAGE_MS: u64 = 30 * MINUTE_MS;
/// A metric that was a step better for this long notifies when it gets worse again…
pub(crate) const EASED_MS: u64 = HOUR_MS;
/// … until its alert has done that so often. It must then be better for [`RECURRING_MEMORY_MS`].
pub(crate) const PROMPT_WORSENINGS: u8 = 4;

// Rules for a host as a whole

/// A host is silent after so many of its intervals without a sample…
pub(crate) const OFFLINE_INTERVALS: usize = 10;
/// … and never before this time.
pub(crate) const OFFLINE_AT_LEAST_MS: u64 = 15 * SECOND_MS;
pub(crate) const OFFLINE_CLEAR_HOLD_MS: u64 = 0;
/// The interval of a host that promises none.
pub const ASSUMED_INTERVAL_MS: u64 = MINUTE_MS;

pub(crate) const STOPPED_HOLD_MS: u64 = MINUTE_MS;
pub(crate) const RESTARTED_CLEAR_AFTER_MS: u64 = 5 * MINUTE_MS;

pub(crate) const CLOCK_TOLERANCE_MS: u64 = 30 * SECOND_MS;
pub(crate) const CLOCK_HOLD_MS: u64 = MINUTE_MS;
pub(crate) const CLOCK_CLEAR_HOLD_MS: u64 = MINUTE_MS;

pub(crate) const EVENT_EVERY_MS: u64 = DAY_MS;
/// An event may be late by a tenth of its period, and at most by this time.
pub(crate) const MAX_DEFAULT_GRACE_MS: u64 = HOUR_MS;
/// An event counts for a time of its schedule when it is at most this early.
pub(crate) const EVENT_MAX_EARLY_MS: u64 = HOUR_MS;
/// Most times of day in a schedule: one for each quarter of an hour.
pub(crate) const MAX_SCHEDULE_TIMES: usize = 96;
/// Most tables `[job.NAME]`. Their names have room in one message.
pub(crate) const MAX_JOBS: usize = 1_000;

/// No sample from any host for this long is one alert. A shorter time in a file counts as the least.
pub(crate) const PIPELINE_AFTER_MS: u64 = 15 * SECOND_MS;
pub(crate) const PIPELINE_MIN_MS: u64 = 5 * SECOND_MS;

// Rules for checks and dependencies

/// The checker has already retried a failure.
pub(crate) const CHECK_HOLD_MS: u64 = 0;
pub(crate) const CHECK_CLEAR_HOLD_MS: u64 = 0;
/// Old and new certificates alternate during a roll-out.
pub(crate) const CERTIFICATE_CLEAR_HOLD_MS: u64 = HOUR_MS;

// Limits

/// Longest time in a rule.
pub(crate) const MAX_DURATION_MS: u64 = 366 * DAY_MS;

/// A host without an alert, the value of a script and a stale list are forgotten after this time.
pub const FORGET_AFTER_MS: u64 = 7 * DAY_MS;

/// Most tables for checks in a rules file, and the longest pattern of one. A heartbeat has room for all.
pub(crate) const MAX_CHECK_RULES: usize = 1_000;

pub(crate) const MAX_CHECK_PATTERN: usize = 128;

/// Most metrics and items of one host that have a problem at a time. Further ones raise no alert, which
/// the log and the host's report say.
pub const MAX_PROBLEMS: usize = 512;

/// Most metrics that match a pattern and are named in the report of one host. The page draws no limit
/// for further ones.
pub(crate) const MAX_REPORTED_METRICS: usize = 128;
/// Most places, and most checks of all places together. Further ones raise no alert, which the log says.
pub const MAX_LOCATIONS: usize = 256;
pub const MAX_CHECKS: usize = 10_000;
