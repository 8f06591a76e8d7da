//! Lists the observer's defaults and limits that no rule can change. Times are in milliseconds.

pub(crate) use resources_rules::defaults::*;

// Hosts

/// Items that are not urgent raise no alert for this long after a boot, as they are still starting.
pub(crate) const BOOT_WAIT_MS: u64 = 2 * MINUTE_MS;
/// How long a renamed host keeps the rules of its former name, unless the new name gets rules of
/// its own before that.
pub(crate) const RENAMED_RULES_MS: u64 = 10 * MINUTE_MS;
/// An average counts as unusual for this long after the last unusual value, once its alert is open
/// or if the rule has no hold time.
pub(crate) const UNUSUAL_ECHO_MS: u64 = HOUR_MS;
/// The shortest hold time of `unusual` for a metric that has always had the same value.
pub(crate) const UNUSUAL_CONSTANT_HOLD_MS: u64 = 15 * MINUTE_MS;

// Checks and dependencies

/// How long to wait for the other locations when a check is new, or when one of several locations
/// returns.
pub(crate) const LOCATION_WAIT_MS: u64 = 30 * SECOND_MS;
/// The shortest wait for a location after an outage of the broker or the observer.
pub(crate) const LOCATION_RETURN_WAIT_MS: u64 = MINUTE_MS;
/// How long to wait for the next result of a check.
pub(crate) const CHECK_RESULT_WAIT_MS: u64 = 5 * MINUTE_MS;
/// The order of two times from different hosts is only known if they differ by more than this.
pub(crate) const CLOCK_MARGIN_MS: u64 = SECOND_MS;

/// A dependent waits this much longer than its parent host needs to raise an alert.
pub(crate) const PARENT_MARGIN_MS: u64 = 30 * SECOND_MS;
/// How long a host may stay offline after its parent has returned.
pub(crate) const RECONNECT_WAIT_MS: u64 = 2 * MINUTE_MS;
/// How long a parent without an alert counts as down after its own parent has returned.
pub(crate) const CHAIN_RETURN_WAIT_MS: u64 = 10 * MINUTE_MS;

// Notifications

/// How long an alert waits for others to share its notification.
pub(crate) const GROUP_MS: u64 = 30 * SECOND_MS;
/// A failed check waits for other alerts only if another check failed within this time, and is
/// still down.
pub(crate) const RELATED_CHECKS_MS: u64 = MINUTE_MS;
/// After a host has restarted, the checks that failed with it have this long to pass again.
pub(crate) const REBOOT_WAIT_MS: u64 = 3 * MINUTE_MS;
/// A check has failed with a reboot if it failed at most this long before the host's return.
pub(crate) const MAX_REBOOT_MS: u64 = 10 * MINUTE_MS;
/// A check has also failed with a reboot if it failed at most this long after the host's return.
pub(crate) const AFTER_REBOOT_MS: u64 = 30 * SECOND_MS;
/// After the observer's start, the engine has this long to end an alert before it is escalated.
pub(crate) const ESCALATION_GRACE_MS: u64 = 30 * SECOND_MS;
/// The longest `group` of a route.
pub(crate) const MAX_GROUP_MS: u64 = DAY_MS;
/// How many alerts one notification lists.
pub(crate) const DEFAULT_LISTED: usize = 100;
/// The default rate of a webhook or a program. A preset has the rate of its service.
pub(crate) const PER_MINUTE: usize = 60;
pub(crate) const EMAILS_PER_MINUTE: usize = 10;
/// How long a notification is retried by default.
pub(crate) const RETRY_MS: u64 = HOUR_MS;
pub(crate) const PROGRAM_RETRY_MS: u64 = MINUTE_MS;
/// The longest `retry_for` of a channel, and the longest `after` of a route.
pub(crate) const MAX_RETRY_MS: u64 = 7 * DAY_MS;

// Limits

/// The most hosts that are evaluated. The analyses of further hosts are dropped.
pub(crate) const MAX_HOSTS: usize = 100_000;

/// If there are jobs and no web server sends a heartbeat for this long, that raises an alert.
pub(crate) const WEB_HEARTBEAT_TIMEOUT_MS: u64 = 300 * SECOND_MS;
/// The most runs of one job in progress at a time. With one more, the oldest counts as unfinished.
pub(crate) const MAX_OPEN_RUNS: usize = 16;
/// A job is down when this many outages of the hub have each hidden a run, with no ping between
/// them.
pub(crate) const MAX_UNKNOWN_RUNS: usize = 3;
/// An unconfirmed run raises no alert if the next one is expected within this time.
pub(crate) const NEXT_RUN_WAIT_MS: u64 = 10 * MINUTE_MS;
/// How many of a job's latest pings are remembered, to recognize one that is delivered twice.
pub(crate) const KNOWN_PINGS: usize = 16;
/// How far the web server's clock may differ from ours.
pub(crate) const JOB_CLOCK_ERROR_MS: u64 = 60 * SECOND_MS;
