//! The defaults and limits of history.

use std::time::Duration;

/// `--max-hosts`, on the page and in history.
pub const MAX_HOSTS: u32 = 20_000;

/// A figure without a value for this long is no longer shown.
pub(crate) const FIGURE_SHOWN_MS: u64 = 7 * 24 * 3_600_000;

/// How long a cleared alert stays: a year.
pub(crate) const CLEARED_RETENTION_MS: u64 = 365 * 24 * 60 * 60 * 1_000;

/// Most cleared alerts in a file.
pub(crate) const MAX_CLEARED: u32 = 100_000;

/// Most cleared alerts in memory.
pub(crate) const MAX_CLEARED_IN_MEMORY: u32 = 10_000;

/// How long maintenance stays after its end: longer than the longest period of uptime.
pub(crate) const MAINTENANCE_RETENTION_MS: u64 = 400 * 24 * 60 * 60 * 1_000;

/// Most silences for maintenance that stay after their end; the oldest make room.
pub(crate) const MAX_PAST_MAINTENANCE: u64 = 100_000;

/// How long a list may be on its way, in milliseconds. It is stale this long after three of its periods
/// and one interval of its host.
pub const LIST_DELAY_MS: u64 = 5_000;

/// `--history-keep-raw`, `-10s`, `-1m` and `-1h`: for how many days each tier is kept.
pub(crate) const HISTORY_DAYS: [u64; 4] = [3, 1, 14, 730];

/// An alert keeps the samples that concern it from this long before its start until this long after it.
pub const ALERT_MINUTES_MS: u64 = 600_000;

/// Only this many alerts about one resource keep their samples each day.
pub(crate) const ALERTS_WITH_MINUTES_PER_DAY: u32 = 4;

/// Shortest time a tier may be kept.
pub const LEAST_KEPT: Duration = Duration::from_secs(3_600);

/// Most values of a sample, apart from figures and lists. Interfaces get the room that is left.
pub(crate) const MAX_SERIES: usize = 256;

/// Most values of one list: 256 items, each with a state and 11 numbers.
pub(crate) const MAX_LIST_SERIES: usize = 3_072;

/// The same of the list of checks: 1,000 items, each with a state and 9 numbers.
pub(crate) const MAX_CHECK_SERIES: usize = 10_000;

/// A host gives up its room in history after three intervals without a sample, and at least this long.
pub(crate) const HOST_GONE_MS: u64 = 60_000;

/// What history left out is named for this long.
pub(crate) const LEFT_OUT_NAMED_MS: u64 = 3_600_000;

/// Most hosts that are named for whole samples, and for single values.
pub(crate) const MAX_LEFT_OUT: usize = 20;

/// Longest name of a series, in bytes.
pub(crate) const MAX_SERIES_NAME_BYTES: usize = 1_024;

/// How long the spans of uptime are kept, whatever the tiers keep.
pub(crate) const UPTIME_KEPT_MS: u64 = 370 * 24 * 3_600_000;

/// Most checks of one place that have spans. Those that it listed longest ago make room.
pub(crate) const MAX_CHECKS_WITH_SPANS: usize = 5_000;

/// Most spans of one host, and of one check at one place. The oldest ones make room.
pub(crate) const MAX_SPANS: usize = 5_000;

/// The interval of a host that promises none, as the observer assumes it.
pub const ASSUMED_INTERVAL_MS: u64 = 60_000;

/// No longer gap between two samples counts as up, whatever interval a host promises.
pub const LONGEST_ALLOWANCE_MS: u64 = 3 * 24 * 3_600_000;

/// Items that a stack names; the others are one sum. The page draws fewer, and chooses among these.
pub const ITEMS_IN_STACK: usize = 10;

/// Most names of metrics or of series in an answer.
pub const MAX_METRIC_NAMES_IN_ANSWER: usize = 10_000;

/// The newest runs that are kept of each job. As many of its pings to `/log` are.
pub const MAX_JOB_RUNS: usize = 50;
/// The runs of a job that was removed are deleted at this age. Until then an undo brings them back.
pub const REMOVED_JOB_RUNS_KEPT_MS: u64 = 7 * 24 * 3_600_000;
