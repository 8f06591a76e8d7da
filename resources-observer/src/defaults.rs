//! Lists the observer's defaults and limits that no rule can change. Times are in milliseconds.

pub(crate) use resources_rules::defaults::*;

// Hosts

/// For this long after a boot, failed containers, services and other items raise no alert, as they
/// are still starting. Urgent items, such as a UPS, do.
pub(crate) const BOOT_WAIT_MS: u64 = 2 * MINUTE_MS;
/// How long a renamed host keeps the rules of its former name, unless the new name gets rules of
/// its own before that.
pub(crate) const RENAMED_RULES_MS: u64 = 10 * MINUTE_MS;
/// For the rule `unusual`: a metric's average only counts as unusual for this long after its last
/// unusual raw value. This applies while the alert is open, or if the rule has no hold time.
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

/// A host or check that depends on another host (its *parent*) delays its alert until the parent
/// has had time to raise its own, plus this margin.
pub(crate) const PARENT_MARGIN_MS: u64 = 30 * SECOND_MS;
/// How long a host may stay offline after its parent has returned.
pub(crate) const RECONNECT_WAIT_MS: u64 = 2 * MINUTE_MS;
/// In a chain of dependencies, only the topmost parent raises an alert. A parent below it that is
/// still failing counts as down for this long after that alert has ended.
pub(crate) const CHAIN_RETURN_WAIT_MS: u64 = 10 * MINUTE_MS;

// Notifications

/// How long an alert waits for others to share its notification.
pub(crate) const GROUP_MS: u64 = 30 * SECOND_MS;
/// A failed check waits for other alerts only if another check failed within this time, and is
/// still down.
pub(crate) const RELATED_CHECKS_MS: u64 = MINUTE_MS;
/// After a host has rebooted, notifications wait for up to this long, so that the checks that
/// failed with it can pass again.
pub(crate) const REBOOT_WAIT_MS: u64 = 3 * MINUTE_MS;
/// A check's failure is attributed to a reboot if it began at most this long before the host's
/// return.
pub(crate) const MAX_REBOOT_MS: u64 = 10 * MINUTE_MS;
/// It is also attributed to the reboot if it began at most this long after the host's return.
pub(crate) const AFTER_REBOOT_MS: u64 = 30 * SECOND_MS;
/// After the observer's start, the engine has this long to end an alert before it is escalated.
pub(crate) const ESCALATION_GRACE_MS: u64 = 30 * SECOND_MS;
/// The longest grouping delay that a route can set with `group`.
pub(crate) const MAX_GROUP_MS: u64 = DAY_MS;
/// How many alerts one notification lists.
pub(crate) const DEFAULT_LISTED: usize = 100;
/// The default rate limit of a webhook or a program, in notifications per minute. Channels for
/// services such as ntfy have that service's own limit.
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

/// If the hub's web server sends no heartbeat for this long, that raises an alert.
pub(crate) const WEB_HEARTBEAT_TIMEOUT_MS: u64 = 300 * SECOND_MS;
/// The most runs of one job in progress at a time. With one more, the oldest counts as unfinished.
pub(crate) const MAX_OPEN_RUNS: usize = 16;
/// If a job's run is due while the hub is down, its ping may have been missed, so the job is only
/// unknown. After this many such outages without a ping in between, it counts as down.
pub(crate) const MAX_UNKNOWN_RUNS: usize = 3;
/// A run that was due while the hub could not receive pings raises no alert if the next run is
/// expected within this time.
pub(crate) const NEXT_RUN_WAIT_MS: u64 = 10 * MINUTE_MS;
/// The longest wait after maintenance for a check's next result, or for a job's next scheduled run.
pub(crate) const AFTER_MAINTENANCE_MS: u64 = HOUR_MS;
/// How many of a job's latest pings are remembered, to recognize one that is delivered twice.
pub(crate) const KNOWN_PINGS: usize = 16;
/// How far the web server's clock may differ from ours.
pub(crate) const JOB_CLOCK_ERROR_MS: u64 = 60 * SECOND_MS;

/// The maximum number of pending alerts in a heartbeat, which the broker keeps for a week.
pub(crate) const MAX_PENDING: usize = 32;
