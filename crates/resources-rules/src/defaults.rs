//! The default values of all rules, and the limits of the rules file.
//!
//! `rules.example.toml` shows the same defaults with their keys, and a test compares the two.
//!
//! A *hold time* is how long a problem must last before its alert is raised, and a *clear hold* is
//! how long it must be over before the alert is cleared. A *list* is what one collector reports,
//! such as all containers. It has *items*, and each *column* is a number that every item has. An
//! *episode* is one occurrence of a recurring problem. An *event* is a user's own message, such as
//! "the backup is done", which a rule can expect regularly.

pub use resources_model::millis::{DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS};

// Rules for metrics

/// The default rule of the metrics that match `pattern`.
#[derive(Debug)]
pub struct MetricDefault {
    pub pattern: &'static str,
    /// The values of `raise` and `clear`.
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
    // Network traffic has no default threshold, as interfaces differ in speed.
    MetricDefault { pattern: "network:*", threshold: None, hold_ms: 5 * MINUTE_MS },
];

/// The default rule of one column of a list.
#[derive(Debug)]
pub struct ColumnDefault {
    pub kind: &'static str,
    pub column: &'static str,
    /// The column's unit. If a user's script reports a column of the same name in another unit, the
    /// rule does not apply to it.
    pub unit: &'static str,
    /// The values of `raise` and `clear`.
    pub threshold: [f64; 2],
    pub hold_ms: u64,
    /// A note to add to the rule's alerts, if the metric's name alone does not explain the problem.
    pub note: Option<&'static str>,
}

impl ColumnDefault {
    pub fn pattern(&self) -> String {
        format!("{}:*:{}", self.kind, self.column)
    }
}

/// The default rules of columns. A ZFS pool needs no rule here, as the tracker also reports it as a
/// disk.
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
    /// Whether alerts about these items are sent at once, instead of waiting to be grouped with
    /// other alerts. This applies only on a route that does not set `group`.
    pub is_urgent: bool,
}

impl StateDefault {
    pub fn pattern(&self) -> String {
        format!("{}:*", self.kind)
    }
}

pub const STATES: &[StateDefault] = &[
    // The hold time is short, as the container engine has already waited before it reports a
    // container as unhealthy.
    StateDefault { kind: "container", hold_ms: 15 * SECOND_MS, is_urgent: false },
    // A file system that has stopped taking writes never recovers by itself.
    StateDefault { kind: "disk_state", hold_ms: 0, is_urgent: false },
    // A UPS notifies at once, as its battery lasts only minutes and may also power the hub.
    StateDefault { kind: "ups", hold_ms: 0, is_urgent: true },
];

/// Whether the failure of an item of this `kind` must notify without delay.
pub fn is_urgent(kind: &str) -> bool {
    STATES.iter().any(|state| state.is_urgent && state.kind == kind)
}

/// The hold time of all other metrics, of failed items and of unknown lists.
pub(crate) const HOLD_MS: u64 = MINUTE_MS;
/// The clear hold of all metrics, items and lists.
pub(crate) const CLEAR_HOLD_MS: u64 = MINUTE_MS;
/// If a list or item used to work and is now unknown, its alert is raised after this time, unless a
/// rule names the list.
pub(crate) const UNKNOWN_HOLD_MS: u64 = 10 * MINUTE_MS;
/// The names that the rules file uses under `lists` for file systems and sensors that have stopped
/// responding. No collector may use them as the kind of its list.
pub const UNREADABLE_KINDS: [&str; 2] = ["disk", "temperature"];
/// The kinds of lists whose items are the sources of other lists. For example, the item `smart` in
/// the list `inspector` produces the list `smart`.
pub const SOURCE_KINDS: [&str; 2] = ["exporter", "inspector"];
/// From this percentage on, a disk or memory counts as full. File systems refuse writes before the
/// last byte is used.
pub const FULL_PERCENTAGE: f64 = 99.0;
/// The hold time and clear hold of a custom metric. Its script may run only once a day, so one
/// value must suffice.
pub(crate) const CUSTOM_METRIC_HOLD_MS: u64 = 0;

/// Full swap only raises an alert while memory usage is at least this percentage.
pub(crate) const SWAP_MEMORY_ABOVE: u8 = 80;
/// The swap alert clears when memory usage is this many points below that percentage.
pub(crate) const SWAP_MEMORY_CLEARS_BELOW: u8 = 10;

/// An alert about CPU or memory names at most this many items as its cause.
pub const CAUSE_ITEMS: usize = 3;
/// An item is only named as a cause if it uses at least this percentage of the host's total.
pub const CAUSE_MIN_PERCENTAGE: f64 = 10.0;

// Rules for trends

pub(crate) const FILLING_WITHIN_MS: u64 = 8 * HOUR_MS;
pub(crate) const FILLING_ABOVE_PERCENTAGE: usize = 70;
pub(crate) const FILLING_HOLD_MS: u64 = 30 * MINUTE_MS;
pub(crate) const FILLING_CLEAR_HOLD_MS: u64 = 30 * MINUTE_MS;

pub(crate) const UNUSUAL_METRICS: [&str; 2] = ["cpu", "memory"];
pub(crate) const UNUSUAL_HOLD_MS: u64 = 0;
/// A metric raises at most one `unusual` alert in this time, unless its daily peak is missing.
pub const UNUSUAL_PAUSE_MS: u64 = DAY_MS;
pub(crate) const UNUSUAL_CLEAR_HOLD_MS: u64 = 15 * MINUTE_MS;

pub(crate) const FLAPPING_CHANGES: usize = 6;
pub(crate) const FLAPPING_WINDOW_MS: u64 = 10 * MINUTE_MS;
pub(crate) const FLAPPING_CALM_MS: u64 = 10 * MINUTE_MS;

// Rules for recurring problems

/// Episodes that are less than this apart are one problem. It is over a day, as a daily job may
/// start late.
pub(crate) const RECURRING_MEMORY_MS: u64 = 26 * HOUR_MS;
/// The alert of the episode with this number stays open for the following episodes.
pub(crate) const RECURRING_EPISODES: u32 = 3;
/// Once a metric's problem counts as recurring, its episodes are remembered this many times as long
/// as usual. Scheduled jobs often cause such episodes, and a weekend without the job must not make
/// the problem look new.
pub(crate) const RECURRING_METRIC_MEMORIES: u64 = 7;
/// A recurring alert ends once its problem has been absent for this many times the longest gap
/// between its episodes.
pub(crate) const RECURRING_CALM_GAPS: u64 = 4;
/// A recurring alert does not end before its problem has been absent for this long. An outage that
/// has stayed away for this long between two episodes counts as rare.
pub(crate) const RECURRING_MIN_CALM_MS: u64 = 2 * HOUR_MS;
/// How many of the longest episodes within [`USUAL_EPISODE_MEMORY_MS`] are kept, to derive the
/// usual length of an episode.
pub(crate) const USUAL_EPISODES: usize = 4;
/// The episodes of CPU and memory usage are also remembered for this long.
pub(crate) const USUAL_EPISODE_MEMORY_MS: u64 = 28 * DAY_MS;
/// An episode of CPU or memory usage notifies after this time, however usual it is.
pub(crate) const WORKLOAD_LONG_MS: u64 = 12 * HOUR_MS;
/// When the usual length is derived, the longest episode counts for at most this many times the
/// second longest.
pub(crate) const OUTLIER_FACTOR: u64 = 4;
/// How long an outage must last to cause a notification even if the problem keeps recurring. The
/// goal is ten minutes, of which one is allowed for noticing the outage.
pub const OUTAGE_MS: u64 = 9 * MINUTE_MS;
/// The time that may pass before an outage is noticed: the minute that [`OUTAGE_MS`] allows, plus a
/// margin for a late result. If a check's period is longer than this, [`OUTAGE_MS`] is shortened by
/// the difference.
pub(crate) const OUTAGE_NOTICE_MS: u64 = 75 * SECOND_MS;
/// Replaces [`OUTAGE_MS`] for an urgent kind of item.
pub(crate) const URGENT_OUTAGE_MS: u64 = 30 * SECOND_MS;
/// Some outages never last [`OUTAGE_MS`] in one piece, because they have breaks that are too short
/// or too uncertain to end the episode. Such an outage notifies once the episode, breaks included,
/// has lasted this long.
pub(crate) const BROKEN_OUTAGE_MS: u64 = 30 * MINUTE_MS;
/// Once a metric's problem has been clearly less severe for this long, it notifies again when it
/// gets worse. "Clearly" means by one step, as `severity.rs` defines it.
pub(crate) const EASED_MS: u64 = HOUR_MS;
/// Once an alert has caused this many notifications by getting worse, [`RECURRING_MEMORY_MS`]
/// replaces [`EASED_MS`] for it. So a value that keeps swinging does not notify every hour.
pub(crate) const PROMPT_WORSENINGS: u8 = 4;

// Rules for a host as a whole

/// A host is offline after this many of its intervals without a sample.
pub(crate) const OFFLINE_INTERVALS: usize = 10;
/// A host is never offline before this time has passed.
pub(crate) const OFFLINE_AT_LEAST_MS: u64 = 15 * SECOND_MS;
pub(crate) const OFFLINE_CLEAR_HOLD_MS: u64 = 0;
/// The interval that is assumed for a host whose samples state none.
pub const ASSUMED_INTERVAL_MS: u64 = MINUTE_MS;

pub(crate) const STOPPED_HOLD_MS: u64 = MINUTE_MS;
pub(crate) const RESTARTED_CLEAR_AFTER_MS: u64 = 5 * MINUTE_MS;

pub const CLOCK_TOLERANCE_MS: u64 = 30 * SECOND_MS;
pub(crate) const CLOCK_HOLD_MS: u64 = MINUTE_MS;
pub(crate) const CLOCK_CLEAR_HOLD_MS: u64 = MINUTE_MS;

pub(crate) const EVENT_EVERY_MS: u64 = DAY_MS;
/// How late an event with a schedule may be by default, and how long a run of a job may take.
pub(crate) const DEFAULT_GRACE_MS: u64 = HOUR_MS;
/// By default an event may be late by a tenth of its period, but at most by this time. It has an
/// hour more for a daily job, as the day on which daylight saving time ends has 25 hours.
pub(crate) const MAX_PERIOD_GRACE_MS: u64 = DEFAULT_GRACE_MS + HOUR_MS;
/// An event counts for a scheduled time if it is at most this early.
pub(crate) const EVENT_MAX_EARLY_MS: u64 = HOUR_MS;
/// The maximum number of times of day in a schedule: one for each quarter of an hour.
pub(crate) const MAX_SCHEDULE_TIMES: usize = 96;
/// The maximum number of `[job.NAME]` tables. All their names must fit into one message.
pub(crate) const MAX_JOBS: usize = 1_000;

/// The pipeline alert is raised after this time without a sample from any host.
pub(crate) const PIPELINE_AFTER_MS: u64 = 15 * SECOND_MS;
/// A shorter `pipeline.after` is raised to this time.
pub(crate) const PIPELINE_MIN_MS: u64 = 5 * SECOND_MS;

// Rules for checks and dependencies

/// A check has no hold time, as the checker has already retried the failure.
pub(crate) const CHECK_HOLD_MS: u64 = 0;
pub(crate) const CHECK_CLEAR_HOLD_MS: u64 = 0;
/// The clear hold of a certificate is long, as old and new certificates alternate during a
/// roll-out.
pub(crate) const CERTIFICATE_CLEAR_HOLD_MS: u64 = HOUR_MS;

// Limits

/// The longest duration in a rule.
pub(crate) const MAX_DURATION_MS: u64 = 366 * DAY_MS;

/// After this time without new data, the observer forgets a host that has no alert, the last value
/// of a custom metric, and a stale list.
pub const FORGET_AFTER_MS: u64 = 7 * DAY_MS;

/// The maximum number of `[check.NAME]` tables. All of them must fit into the observer's heartbeat
/// message.
pub(crate) const MAX_CHECK_RULES: usize = 1_000;

/// The longest pattern of such a table, in bytes.
pub(crate) const MAX_CHECK_PATTERN: usize = 128;

/// The most metrics and items of one host that can have a problem at a time. Further ones raise no
/// alert. A warning then appears in the log, and among the host's rules in the dashboard.
pub const MAX_PROBLEMS: usize = 512;

/// For each host, the observer tells the dashboard which metrics the patterns in the rules match.
/// It names at most this many, and the dashboard draws no threshold for further metrics.
pub(crate) const MAX_REPORTED_METRICS: usize = 128;
/// The maximum number of locations. Further locations raise no alert, and the log says so.
pub const MAX_LOCATIONS: usize = 256;
/// The maximum number of checks, over all locations. Further checks raise no alert either.
pub const MAX_CHECKS: usize = 10_000;
