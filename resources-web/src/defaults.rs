//! The defaults and limits of the server that an operator may meet. Numbers that only tune one module,
//! such as the size of a batch, stay in that module.
//!
//! The server has no rule for the silence of a host: only the observer calls a host silent, by
//! `resources-observer/src/defaults.rs`. The page calls it late before that, by
//! `static/src/lib/judgement.ts`. The limits of a message are in `resources_core::contract`, and those
//! of the WebSocket in [`protocol`](crate::protocol).

use std::time::Duration;

// Signing in

/// The length of a login: how long a browser stays signed in with a password.
pub(crate) const LOGIN_LENGTH: Duration = Duration::from_secs(30 * 24 * 3_600);

/// Most browsers that are signed in as one account. The one that signed in first makes room.
pub(crate) const MAX_BROWSERS: u32 = 1_000;

/// Most entries in the log of changes to accounts. The oldest one makes room.
pub(crate) const MAX_ACCOUNT_CHANGES: u64 = 1_000;

/// How long a change to an account can be undone.
pub(crate) const UNDO_ACCOUNT_CHANGE_MS: u64 = 7 * 24 * 3_600_000;

/// Shortest password.
pub(crate) const MIN_PASSWORD_CHARACTERS: usize = 8;

/// How many attempts to sign in there may be at once, and after how long there may be another one.
pub(crate) type AttemptLimit = (u32, Duration);

/// Over one peer, which may be a proxy.
pub(crate) const ATTEMPTS_OF_PEER: AttemptLimit = (1_000, Duration::from_secs(10));

/// From one address.
pub(crate) const ATTEMPTS_OF_ADDRESS: AttemptLimit = (100, Duration::from_secs(15));

/// At further names from one address.
pub(crate) const NEW_NAMES_OF_ADDRESS: AttemptLimit = (20, Duration::from_secs(15));

/// At one name from one address, before they count for the name itself.
pub(crate) const ATTEMPTS_OF_NAME_AND_ADDRESS: AttemptLimit = (5, Duration::from_secs(5 * 3_600));

/// At one name from all addresses.
pub(crate) const ATTEMPTS_OF_NAME: AttemptLimit = (10, Duration::from_secs(30));

/// Codes of one user's app from all addresses. Only somebody with the password can use them up.
pub(crate) const CODES_OF_USER: AttemptLimit = (10, Duration::from_secs(15 * 60));

/// Recovery codes of a new second factor.
pub(crate) const RECOVERY_CODES: usize = 10;

/// How long a browser stays signed in by the provider. Only a new sign-in shows that a person has
/// left the company or a group.
pub(crate) const SSO_LOGIN_LENGTH: Duration = Duration::from_secs(24 * 3_600);

/// How long a browser may stay at the provider.
pub(crate) const SSO_PENDING_LENGTH: Duration = Duration::from_secs(15 * 60);

/// How long the provider may take for one answer.
pub(crate) const PROVIDER_TIMEOUT: Duration = Duration::from_secs(10);

/// How long the provider's endpoints and keys are used before they are requested again.
pub(crate) const PROVIDER_CACHE: Duration = Duration::from_secs(5 * 60);

/// How long a failed discovery is not repeated, as anybody can begin a sign-in.
pub(crate) const PROVIDER_FAILURE_CACHE: Duration = Duration::from_secs(5);

/// Largest answer of the provider.
pub(crate) const MAX_PROVIDER_BYTES: usize = 1 << 20;

/// Most requests to the provider at a time. Further sign-ins fail at once.
pub(crate) const MAX_PROVIDER_REQUESTS: usize = 32;

// Connections

/// `--listen`: only this machine reaches the page.
pub(crate) const LISTEN: &str = "127.0.0.1:8888";

/// `--max-connections`: WebSockets at a time.
pub(crate) const MAX_SOCKETS: u32 = 1000;

/// `--push-interval`: least time between two batches of changes.
pub(crate) const PUSH_INTERVAL: &str = "80ms";

/// With a longer interval a browser would take the connection for lost between two batches.
pub(crate) const MAX_PUSH_INTERVAL: Duration = Duration::from_secs(5);

/// Connections at a time, WebSockets not counted; further ones wait to be accepted.
pub(crate) const MAX_CONNECTIONS: usize = 256;

/// How long a client may take to send the head of a request, also of the next one on the same
/// connection.
pub(crate) const HEAD_LIMIT: Duration = Duration::from_secs(10);

/// How long a connection may last, so that a client that reads its answer byte by byte loses its place
/// in the end. A WebSocket may last longer.
pub(crate) const CONNECTION_LIFETIME: Duration = Duration::from_secs(120);

/// Most bytes of the body of a request.
pub(crate) const MAX_BODY_BYTES: usize = 64 * 1024;

/// `--relay-max-connections`: connections of trackers at a time.
pub(crate) const MAX_RELAYED: u32 = 5000;

/// `--relay-max-per-address`.
pub(crate) const MAX_RELAYED_PER_ADDRESS: u32 = 250;

// Hosts

/// `--max-hosts`, on the page and in history.
pub(crate) const MAX_HOSTS: u32 = 20_000;

/// `--forget-after`: a host that sent nothing for this long leaves the page, unless it has an alert.
pub(crate) const FORGET_AFTER: &str = "24h";

/// With a shorter time a host would be forgotten between two of its samples.
pub(crate) const MIN_FORGET_AFTER: Duration = Duration::from_secs(10);

/// A figure without a value for this long is no longer shown.
pub(crate) const FIGURE_SHOWN_MS: u64 = 7 * 24 * 3_600_000;

// Alerts

/// How long a cleared alert stays: a year.
pub(crate) const CLEARED_RETENTION_MS: u64 = 365 * 24 * 60 * 60 * 1_000;

/// Most cleared alerts in a file.
pub(crate) const MAX_CLEARED: u32 = 100_000;

/// Most cleared alerts in memory.
pub(crate) const MAX_CLEARED_IN_MEMORY: u32 = 10_000;

/// Most silences known at a time; further ones are dropped and counted.
pub(crate) const MAX_SILENCES: usize = 10_000;

/// How long maintenance stays after its end: longer than the longest period of uptime.
pub(crate) const MAINTENANCE_RETENTION_MS: u64 = 400 * 24 * 60 * 60 * 1_000;

/// Most silences for maintenance that stay after their end; the oldest make room.
pub(crate) const MAX_PAST_MAINTENANCE: u64 = 100_000;

/// How far a silence may begin in the past, as the clock of a browser may be behind. It then begins
/// now.
pub(crate) const SILENCE_CLOCK_SLACK_MS: u64 = 5 * 60 * 1_000;

/// How far ahead a silence may begin.
pub(crate) const MAX_PLANNED_AHEAD_MS: u64 = 2 * 366 * 24 * 60 * 60 * 1_000;

// Lists

/// How long a list may be on its way, in milliseconds. It is stale this long after three of its periods
/// and one interval of its host.
pub(crate) const LIST_DELAY_MS: u64 = 5_000;

/// A stale list is forgotten after a week, as the observer forgets its alerts.
pub(crate) const UNKNOWN_LIST_KEPT_MS: u64 = 7 * 24 * 3_600_000;

/// Memory for the lists of all hosts. A list that does not fit is shortened, and says so.
pub(crate) const LIST_BYTES_OF_FLEET: usize = 256 << 20;

/// Memory for the lists of one host.
pub(crate) const LIST_BYTES_OF_HOST: usize = 4 << 20;

/// Memory that a list gets even without room, for its worst items.
pub(crate) const LIST_BYTES_WITHOUT_ROOM: usize = 2 << 10;

// The status page

/// Most entries.
pub(crate) const MAX_STATUS_ENTRIES: usize = 200;

/// Most notes in the file.
pub(crate) const MAX_STATUS_NOTES: usize = 1_000;

/// Most past incidents that are shown; likewise past announcements, and maintenance.
pub(crate) const MAX_STATUS_EVENTS: usize = 50;

/// Incidents and announcements are shown for this long after their end.
pub(crate) const STATUS_PAST_MS: u64 = 90 * 24 * 3_600_000;

/// Maintenance is shown from this long before it begins.
pub(crate) const STATUS_PLANNED_MS: u64 = 30 * 24 * 3_600_000;

/// An announcement without `until` stands above the entries for this long.
pub(crate) const STATUS_NOTE_ON_TOP_MS: u64 = 7 * 24 * 3_600_000;

/// Least time between two renderings.
pub(crate) const STATUS_DISTANCE: Duration = Duration::from_secs(1);

/// Most time between two renderings.
pub(crate) const STATUS_EVERY: Duration = Duration::from_secs(30);

/// A rendering of this age shows no state any more.
pub(crate) const STATUS_OUTDATED_AFTER: Duration = Duration::from_secs(90);

// History

/// `--history-keep-raw`, `-10s`, `-1m` and `-1h`: for how many days each tier is kept.
pub(crate) const HISTORY_DAYS: [u64; 4] = [3, 1, 14, 730];

/// An alert keeps the samples that concern it from this long before its start until this long after it.
pub(crate) const ALERT_MINUTES_MS: u64 = 600_000;

/// Only this many alerts about one resource keep their samples each day.
pub(crate) const ALERTS_WITH_MINUTES_PER_DAY: u32 = 4;

/// Smallest `--history-max-size`.
pub(crate) const LEAST_HISTORY_BYTES: u64 = 10_000_000;

/// Shortest time a tier may be kept.
pub(crate) const LEAST_KEPT: Duration = Duration::from_secs(3_600);

/// Longest time a tier may be kept: 100 years.
pub(crate) const MOST_KEPT: Duration = Duration::from_secs(36_525 * 24 * 3_600);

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

// Uptime

/// How long the spans of uptime are kept, whatever the tiers keep.
pub(crate) const UPTIME_KEPT_MS: u64 = 370 * 24 * 3_600_000;

/// How long a late place keeps a check from being down, if its vote could change that.
pub(crate) const PLACE_WAIT_MS: u64 = 60_000;

/// Most checks of one place that have spans. Those that it listed longest ago make room.
pub(crate) const MAX_CHECKS_WITH_SPANS: usize = 5_000;

/// Most spans of one host, and of one check at one place. The oldest ones make room.
pub(crate) const MAX_SPANS: usize = 5_000;

/// The interval of a host that promises none, as the observer assumes it.
pub(crate) const ASSUMED_INTERVAL_MS: u64 = 60_000;

/// No longer gap between two samples counts as up, whatever interval a host promises.
pub(crate) const LONGEST_ALLOWANCE_MS: u64 = 3 * 24 * 3_600_000;

/// An unknown time up to this long, such as a restart of a checker, does not split an outage.
pub(crate) const OUTAGE_BRIDGE_MS: u64 = 300_000;

/// Outages in the answer about one check or host.
pub(crate) const OUTAGES_OF_REPORT: usize = 200;

/// Most rows in a table of uptime or outages.
pub(crate) const MAX_UPTIME_ROWS: usize = 100_000;

// Answers of the API

/// The range of a request for history or processes without `from`.
pub(crate) const DEFAULT_RANGE_MS: u64 = 3_600_000;

/// Columns of history without `points`.
pub(crate) const DEFAULT_POINTS: u64 = 1_000;

/// Most columns of history.
pub(crate) const MAX_POINTS: u64 = 10_000;

/// Most columns of all resources together: a few megabytes of text.
pub(crate) const MAX_FIGURES: usize = 100_000;

/// Most resources or hosts in one request.
pub(crate) const MAX_NAMES: usize = 64;

/// Items that a stack names; the others are one sum. The page draws fewer, and chooses among these.
pub(crate) const ITEMS_IN_STACK: usize = 10;

/// How many days back a limit is replayed.
pub(crate) const REPLAYED_DAYS: u64 = 7;

/// Most hosts for which one request replays a limit. Of more hosts it takes an even sample.
pub(crate) const MAX_REPLAYED_HOSTS: usize = 50;

/// Most series of history that such a request reads.
pub(crate) const MAX_REPLAYED_SERIES: usize = 200;

/// Longest range of a request for the usual range.
pub(crate) const MAX_USUAL_DAYS: u64 = 32;

/// Longest range of a request for processes: at five minutes each, less than a thousand lists.
pub(crate) const MAX_PROCESSES_DAYS: u64 = 3;

/// Alerts in an answer without `limit`.
pub(crate) const ALERTS_IN_ANSWER: usize = 100;

/// Most alerts in one answer.
pub(crate) const MAX_ALERTS_IN_ANSWER: u64 = 1_000;

/// Items in an answer without `limit`.
pub(crate) const ITEMS_IN_ANSWER: usize = 500;

/// Most items in an answer.
pub(crate) const MAX_ITEMS_IN_ANSWER: usize = 10_000;

/// Names of metrics in an answer without `limit`.
pub(crate) const METRIC_NAMES_IN_ANSWER: usize = 1_000;

/// Most names of metrics or of series in an answer.
pub(crate) const MAX_METRIC_NAMES_IN_ANSWER: usize = 10_000;

/// Most words in a search.
pub(crate) const MAX_SEARCH_WORDS: usize = 8;

/// Searches for items or for names of metrics at a time; further ones wait. Each reads all hosts.
pub(crate) const MAX_SEARCHES: usize = 2;

/// Longest pattern of a column, in bytes. A longer text only matches the metric of that name.
pub(crate) const MAX_PATTERN_BYTES: usize = 256;

/// Most of `*`, `?`, `[` and `{` in such a pattern, likewise.
pub(crate) const MAX_WILDCARDS: usize = 8;
