//! The defaults and limits of the server that an operator may meet. Numbers that only tune one module,
//! such as the size of a batch, stay in that module.
//!
//! The server has no rule for the silence of a host: only the observer calls a host silent, by
//! `crates/resources-rules/src/defaults.rs`. The page calls it late before that, by
//! `static/src/lib/judgement.ts`. The limits of a message are in `resources_core::contract`, and those
//! of the WebSocket in [`protocol`](crate::protocol).

use std::time::Duration;

// Signing in

/// The length of a login: how long a browser stays signed in with a password.
pub(crate) const LOGIN_LENGTH: Duration = Duration::from_secs(30 * 24 * 3_600);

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

/// How long a browser stays signed in by the provider. Only a new sign-in shows that a person has
/// left the company or a group.
pub(crate) const SSO_LOGIN_LENGTH: Duration = Duration::from_secs(24 * 3_600);

/// How long a browser may stay at the provider.
pub(crate) const SSO_PENDING_LENGTH: Duration = Duration::from_secs(15 * 60);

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

/// Most bytes of a request that changes settings: their largest file, as JSON.
pub(crate) const MAX_BODY_BYTES: usize = 2 << 20;

/// `--relay-max-connections`: connections of trackers at a time.
pub(crate) const MAX_RELAYED: u32 = 5000;

/// `--relay-max-per-address`.
pub(crate) const MAX_RELAYED_PER_ADDRESS: u32 = 250;

// Hosts

/// `--forget-after`: a host that sent nothing for this long leaves the page, unless it has an alert.
pub(crate) const FORGET_AFTER: &str = "24h";

/// With a shorter time a host would be forgotten between two of its samples.
pub(crate) const MIN_FORGET_AFTER: Duration = Duration::from_secs(10);

// Alerts

/// Most silences known at a time; further ones are dropped and counted.
pub(crate) const MAX_SILENCES: usize = 10_000;

/// How far a silence may begin in the past, as the clock of a browser may be behind. It then begins
/// now.
pub(crate) const SILENCE_CLOCK_SLACK_MS: u64 = 5 * 60 * 1_000;

/// How far ahead a silence may begin.
pub(crate) const MAX_PLANNED_AHEAD_MS: u64 = 2 * 366 * 24 * 60 * 60 * 1_000;

// Lists

/// A stale list is forgotten after a week, as the observer forgets its alerts.
pub(crate) const UNKNOWN_LIST_KEPT_MS: u64 = 7 * 24 * 3_600_000;

/// Memory for the lists of all hosts. A list that does not fit is shortened, and says so.
pub(crate) const LIST_BYTES_OF_FLEET: usize = 256 << 20;

/// Memory for the lists of one host.
pub(crate) const LIST_BYTES_OF_HOST: usize = 4 << 20;

/// Memory that a list gets even without room, for its worst items.
pub(crate) const LIST_BYTES_WITHOUT_ROOM: usize = 2 << 10;

// The status page

/// Maintenance is shown from this long before it begins.
pub(crate) const STATUS_PLANNED_MS: u64 = 30 * 24 * 3_600_000;

/// Least time between two renderings.
pub(crate) const STATUS_DISTANCE: Duration = Duration::from_secs(1);

/// Most time between two renderings.
pub(crate) const STATUS_EVERY: Duration = Duration::from_secs(30);

// History

/// Smallest `--history-max-size`.
pub(crate) const LEAST_HISTORY_BYTES: u64 = 10_000_000;

/// Longest time a tier may be kept: 100 years.
pub(crate) const MOST_KEPT: Duration = Duration::from_secs(36_525 * 24 * 3_600);

// Uptime

/// How long a late place keeps a check from being down, if its vote could change that.
pub(crate) const PLACE_WAIT_MS: u64 = 60_000;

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

/// How many days back a limit is replayed.
pub(crate) const REPLAYED_DAYS: u64 = 7;

/// Most hosts for which one request replays a limit. Of more hosts it takes an even sample.
pub(crate) const MAX_REPLAYED_HOSTS: usize = 50;

/// Most series of history that such a request reads.
pub(crate) const MAX_REPLAYED_SERIES: usize = 200;

/// Most hours of single series that it reads more finely than by the minute.
pub(crate) const MAX_REFINED_HOURS: usize = 600;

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

/// Most words in a search.
pub(crate) const MAX_SEARCH_WORDS: usize = 8;

/// Searches for items or for names of metrics at a time; further ones wait. Each reads all hosts.
pub(crate) const MAX_SEARCHES: usize = 2;

/// Longest pattern of a column, in bytes. A longer text only matches the metric of that name.
pub(crate) const MAX_PATTERN_BYTES: usize = 256;

/// Most of `*`, `?`, `[` and `{` in such a pattern, likewise.
pub(crate) const MAX_WILDCARDS: usize = 8;

/// How many of its latest results each check keeps.
pub(crate) const MAX_CHECK_RESULTS: usize = 50;

/// Most checks that keep their latest results; further checks have none.
pub(crate) const MAX_CHECKS_WITH_RESULTS: usize = 10_000;

/// A job may send this many pings at once, and then one in each period.
pub(crate) const PING_BURST: u32 = 60;
pub(crate) const PING_PERIOD: Duration = Duration::from_secs(1);
/// A job may send this much output at once, and then 10 kB a minute.
pub(crate) const OUTPUT_BURST_BYTES: u32 = 1_000_000;
pub(crate) const OUTPUT_TIME_PER_BYTE: Duration = Duration::from_millis(6);
/// How much of a ping's body is read, and for how long.
pub(crate) const MAX_PING_BYTES: usize = 16 << 20;
pub(crate) const PING_BODY_LIMIT: Duration = Duration::from_secs(10);
/// How long storing a ping may take. runitor gives up after 5 s.
pub(crate) const PING_STORE_LIMIT: Duration = Duration::from_secs(4);
