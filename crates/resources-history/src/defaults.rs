//! The defaults and limits of history that matter to an operator.
//!
//! A *list* is a collector's report of all things of one kind, such as containers, and each of
//! these things is an *item*. A *span* is a period in which the state of a host or check did not
//! change; uptime is computed from spans.

use std::time::Duration;

/// `--max-hosts`, which applies to the dashboard and to history.
pub const MAX_HOSTS: u32 = 20_000;

/// A custom metric without a new value for this long is no longer shown.
pub(crate) const CUSTOM_METRIC_SHOWN_MS: u64 = 7 * 24 * 3_600_000;

/// How long a cleared alert is kept: a year.
pub(crate) const CLEARED_RETENTION_MS: u64 = 365 * 24 * 60 * 60 * 1_000;

/// The maximum number of cleared alerts in a file.
pub(crate) const MAX_CLEARED: u32 = 100_000;

/// The maximum number of cleared alerts in an in-memory database.
pub(crate) const MAX_CLEARED_IN_MEMORY: u32 = 10_000;

/// The maximum number of ended maintenance silences. The oldest are deleted.
pub(crate) const MAX_PAST_MAINTENANCE: u64 = 100_000;

/// How long a list may take to arrive. A list becomes stale after three times its collector's
/// reporting interval, plus one sampling interval of its host, plus this delay.
pub const LIST_DELAY_MS: u64 = 5_000;

/// `--history-keep-raw`, `-10s`, `-1m` and `-1h`: for how many days each tier is kept.
pub(crate) const HISTORY_DAYS: [u64; 4] = [3, 1, 14, 730];

/// The raw samples that concern an alert are kept as long as the alert, from this long before its
/// start until this long after its start.
pub const ALERT_MINUTES_MS: u64 = 600_000;

/// Of the alerts about one resource, only this many a day have their raw samples kept.
pub(crate) const ALERTS_WITH_MINUTES_PER_DAY: u32 = 4;

/// The shortest retention that a tier may have.
pub const MIN_RETENTION: Duration = Duration::from_secs(3_600);

/// The maximum number of values of one sample, not counting custom metrics and lists. The values of
/// network interfaces are counted last, so they are the first to be left out.
pub(crate) const MAX_SERIES: usize = 256;

/// The maximum number of values of one list: 256 items, each with a state and 11 numbers.
pub(crate) const MAX_LIST_SERIES: usize = 3_072;

/// The maximum number of values of the list of checks: 1,000 items, each with a state and 9
/// numbers.
pub(crate) const MAX_CHECK_SERIES: usize = 10_000;

/// A host stops counting towards `--max-hosts` after three intervals without a sample, but no
/// sooner than this.
pub(crate) const HOST_GONE_MS: u64 = 60_000;

/// For how long the API reports samples and values that history left out.
pub(crate) const LEFT_OUT_NAMED_MS: u64 = 3_600_000;

/// The maximum number of hosts that the API names in that report. It applies separately to hosts
/// that lost whole samples and to hosts that lost single values.
pub(crate) const MAX_LEFT_OUT: usize = 20;

/// The maximum length of a series name.
pub(crate) const MAX_SERIES_NAME_BYTES: usize = 1_024;

/// How long the spans of uptime and past maintenance are kept, whatever the retention of the tiers.
pub(crate) const UPTIME_KEPT_MS: u64 = resources_model::uptime::KEPT_MS;

/// The maximum number of checks with spans at one location. Beyond that, the spans of the checks
/// that the location reported longest ago are deleted.
pub(crate) const MAX_CHECKS_WITH_SPANS: usize = 5_000;

/// The maximum number of spans of one host, and of one check at one location. The oldest are
/// deleted.
pub const MAX_SPANS: usize = 5_000;

/// The interval of a host whose samples state none. The observer assumes the same.
pub const ASSUMED_INTERVAL_MS: u64 = 60_000;

/// A longer gap between two samples never counts as up, whatever interval the host states.
pub const MAX_ALLOWANCE_MS: u64 = 3 * 24 * 3_600_000;

/// How many items a stacked chart gets as series of their own; the others are summed. The dashboard
/// draws only some of these.
pub const ITEMS_IN_STACK: usize = 10;

/// The maximum number of names of metrics or series in a response.
pub const MAX_METRIC_NAMES_IN_RESPONSE: usize = 10_000;

/// How many of its newest runs each job keeps. The same limit applies separately to its pings to
/// `/log`.
pub const MAX_JOB_RUNS: usize = 50;
/// The runs of a job that was removed are deleted at this age. Until then an undo brings them back.
pub const REMOVED_JOB_RUNS_KEPT_MS: u64 = 7 * 24 * 3_600_000;
