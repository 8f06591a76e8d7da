//! The defaults and limits of the server that an operator may meet. Numbers that only tune one
//! module, such as the size of a batch, stay in that module.
//!
//! The server has no rule for when a host is offline. Only the observer decides that, with the
//! defaults in `crates/resources-rules/src/defaults.rs`. Before that, the dashboard shows the host
//! as late, by its own rule. The limits of a message are in `resources_core::contract`, and those
//! of the WebSocket in [`protocol`](crate::protocol).

use std::time::Duration;

// Signing in

/// How long a browser stays signed in with a password.
pub(crate) const SESSION_LENGTH: Duration = Duration::from_secs(30 * 24 * 3_600);

/// A rate limit for sign-in attempts: the burst, and the time after which one more attempt is
/// allowed.
pub(crate) type AttemptLimit = (u32, Duration);

/// Attempts through one TCP peer, which may be a reverse proxy.
pub(crate) const ATTEMPTS_PER_PEER: AttemptLimit = (1_000, Duration::from_secs(10));

/// Attempts from one client address.
pub(crate) const ATTEMPTS_PER_ADDRESS: AttemptLimit = (100, Duration::from_secs(15));

/// Attempts from one address at names that it has not tried before.
pub(crate) const NEW_NAMES_PER_ADDRESS: AttemptLimit = (20, Duration::from_secs(15));

/// Attempts at one name from one address, before they count against the name itself.
pub(crate) const ATTEMPTS_PER_NAME_AND_ADDRESS: AttemptLimit = (5, Duration::from_secs(5 * 3_600));

/// Attempts at one name from all addresses.
pub(crate) const ATTEMPTS_PER_NAME: AttemptLimit = (10, Duration::from_secs(30));

/// Attempts at one user's two-factor code from all addresses. Only somebody with the password can
/// use them up.
pub(crate) const CODES_PER_USER: AttemptLimit = (10, Duration::from_secs(15 * 60));

/// How long a browser stays signed in through single sign-on. This is short, because the server
/// learns that a person has left the company or a group only at their next sign-in.
pub(crate) const SSO_SESSION_LENGTH: Duration = Duration::from_secs(24 * 3_600);

/// How long a sign-in at the identity provider may take.
pub(crate) const SSO_PENDING_LENGTH: Duration = Duration::from_secs(15 * 60);

// Connections

/// `--listen`: only this host reaches the dashboard.
pub(crate) const LISTEN: &str = "127.0.0.1:8888";

/// `--max-connections`: the maximum number of concurrent WebSockets.
pub(crate) const MAX_SOCKETS: u32 = 1000;

/// `--push-interval`: the minimum time between two batches of changes.
pub(crate) const PUSH_INTERVAL: &str = "80ms";

/// The maximum of `--push-interval`. With a longer interval, a browser would consider the
/// connection lost between two batches.
pub(crate) const MAX_PUSH_INTERVAL: Duration = Duration::from_secs(5);

/// The maximum number of concurrent connections, not counting WebSockets. Further ones wait to be
/// accepted.
pub(crate) const MAX_CONNECTIONS: usize = 256;

/// How long a client may take to send the head of a request, including each further request on the
/// same connection.
pub(crate) const HEAD_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a connection may last, so that a client that reads its response byte by byte eventually
/// loses its slot. A WebSocket may last longer.
pub(crate) const CONNECTION_LIFETIME: Duration = Duration::from_secs(120);

/// The maximum size of a request that changes settings: the largest settings file, as JSON.
pub(crate) const MAX_BODY_BYTES: usize = 2 << 20;

/// `--relay-max-connections`: the maximum number of concurrent tracker connections.
pub(crate) const MAX_RELAYED: u32 = 5000;

/// `--relay-max-per-address`: the maximum number of tracker connections from one address.
pub(crate) const MAX_RELAYED_PER_ADDRESS: u32 = 250;

// Hosts

/// `--forget-after`: a host that sent nothing for this long leaves the dashboard, unless it has an
/// alert.
pub(crate) const FORGET_AFTER: &str = "24h";

/// The minimum of `--forget-after`. With a shorter time, a host would be forgotten between two of
/// its samples.
pub(crate) const MIN_FORGET_AFTER: Duration = Duration::from_secs(10);

// Alerts

/// How far a silence may begin in the past, as the clock of a browser may be behind. It then begins
/// now.
pub(crate) const SILENCE_CLOCK_SLACK_MS: u64 = 5 * 60 * 1_000;

/// How far ahead a silence may begin.
pub(crate) const MAX_PLANNED_AHEAD_MS: u64 = 2 * 366 * 24 * 60 * 60 * 1_000;

// Lists

/// A list (a host's containers, services or other items) that is no longer updated is forgotten
/// after a week. The observer forgets the list's alerts after the same time.
pub(crate) const UNKNOWN_LIST_KEPT_MS: u64 = 7 * 24 * 3_600_000;

/// The memory for the lists of all hosts. A list that does not fit is shortened, and marked as
/// such.
pub(crate) const MAX_FLEET_LIST_BYTES: usize = 256 << 20;

/// The memory for the lists of one host.
pub(crate) const MAX_HOST_LIST_BYTES: usize = 4 << 20;

/// The memory that a list always gets, so that it keeps its worst items when the other limits are
/// reached.
pub(crate) const MIN_LIST_BYTES: usize = 2 << 10;

// The status page

/// Maintenance is shown from this long before it begins.
pub(crate) const STATUS_PLANNED_MS: u64 = 30 * 24 * 3_600_000;

/// The minimum time between two renderings.
pub(crate) const MIN_RENDER_INTERVAL: Duration = Duration::from_secs(1);

/// The maximum time between two renderings.
pub(crate) const MAX_RENDER_INTERVAL: Duration = Duration::from_secs(30);

// History

/// The minimum of `--history-max-size`.
pub(crate) const MIN_HISTORY_BYTES: u64 = 10_000_000;

/// The maximum retention of a tier: 100 years.
pub(crate) const MAX_RETENTION: Duration = Duration::from_secs(36_525 * 24 * 3_600);

// Uptime

/// For how long a check is shown as unknown instead of down, while the missing vote of a late
/// location could still change its verdict.
pub(crate) const LOCATION_WAIT_MS: u64 = 60_000;

/// A period of unknown state up to this long, such as a restart of a checker, does not split an
/// outage.
pub(crate) const OUTAGE_BRIDGE_MS: u64 = 300_000;

/// The maximum number of outages in the report on one check or host.
pub(crate) const MAX_REPORTED_OUTAGES: usize = 200;

/// The maximum number of rows in a table of uptime or outages.
pub(crate) const MAX_UPTIME_ROWS: usize = 100_000;

// Responses of the API

/// The range of a request for history or processes without `from`.
pub(crate) const DEFAULT_RANGE_MS: u64 = 3_600_000;

/// The number of columns (time steps) in a history request without `points`.
pub(crate) const DEFAULT_POINTS: u64 = 1_000;

/// The maximum number of history columns.
pub(crate) const MAX_POINTS: u64 = 10_000;

/// The maximum number of values in a history response, which is its columns multiplied by its
/// metrics. That many are a few megabytes of text.
pub(crate) const MAX_HISTORY_VALUES: usize = 100_000;

/// The maximum number of resources or hosts in one request.
pub(crate) const MAX_NAMES: usize = 64;

/// How many days of history are *replayed* against a threshold, to preview how often it would have
/// raised an alert.
pub(crate) const REPLAYED_DAYS: u64 = 7;

/// The maximum number of hosts for which one request replays a threshold. From more hosts it takes
/// an even sample.
pub(crate) const MAX_REPLAYED_HOSTS: usize = 50;

/// The maximum number of history series that a replay reads.
pub(crate) const MAX_REPLAYED_SERIES: usize = 200;

/// A replay reads history by the minute, and reads an hour of a series again at a finer resolution
/// if its values are near the threshold. This is the maximum number of such hours in one request,
/// over all series.
pub(crate) const MAX_REFINED_HOURS: usize = 600;

/// The longest time range in a request for a metric's usual range.
pub(crate) const MAX_USUAL_DAYS: u64 = 32;

/// The longest time range in a request for processes. With one process list every five minutes, a
/// response has fewer than a thousand lists.
pub(crate) const MAX_PROCESSES_DAYS: u64 = 3;

/// The number of alerts in a response without `limit`.
pub(crate) const DEFAULT_ALERTS_IN_RESPONSE: usize = 100;

/// The maximum number of alerts in a response.
pub(crate) const MAX_ALERTS_IN_RESPONSE: u64 = 1_000;

/// The number of items in a response without `limit`.
pub(crate) const DEFAULT_ITEMS_IN_RESPONSE: usize = 500;

/// The maximum number of items in a response.
pub(crate) const MAX_ITEMS_IN_RESPONSE: usize = 10_000;

/// The number of metric names in a response without `limit`.
pub(crate) const DEFAULT_METRIC_NAMES_IN_RESPONSE: usize = 1_000;

/// The maximum number of words in a search.
pub(crate) const MAX_SEARCH_WORDS: usize = 8;

/// The maximum number of concurrent searches for items or metric names. Each reads all hosts, so
/// further ones wait.
pub(crate) const MAX_SEARCHES: usize = 2;

/// The maximum length of the metric pattern for a column of the host table. A longer text matches
/// only the metric of exactly that name.
pub(crate) const MAX_PATTERN_BYTES: usize = 256;

/// The maximum number of `*`, `?`, `[` and `{` in a column's pattern. A text with more is also
/// taken as a plain name.
pub(crate) const MAX_WILDCARDS: usize = 8;

/// How many of its latest results each check keeps.
pub(crate) const MAX_CHECK_RESULTS: usize = 50;

/// The maximum number of checks that keep their latest results. Further checks have none.
pub(crate) const MAX_CHECKS_WITH_RESULTS: usize = 10_000;

/// A job may send this many pings at once, and then one in each `PING_PERIOD`.
pub(crate) const PING_BURST: u32 = 60;
pub(crate) const PING_PERIOD: Duration = Duration::from_secs(1);
/// A job may send this much output at once, and then 10 kB a minute.
pub(crate) const OUTPUT_BURST_BYTES: u32 = 1_000_000;
pub(crate) const OUTPUT_TIME_PER_BYTE: Duration = Duration::from_millis(6);
/// How much of a ping's body is read, and for how long.
pub(crate) const MAX_PING_BYTES: usize = 16 << 20;
pub(crate) const PING_BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// How long storing a ping may take. The ping client runitor gives up after 5 s.
pub(crate) const PING_STORE_TIMEOUT: Duration = Duration::from_secs(4);
