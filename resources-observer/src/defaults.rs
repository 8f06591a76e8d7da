//! The defaults and limits of the observer that no rule sets. Times are in milliseconds.

pub(crate) use resources_rules::defaults::*;

// Hosts

/// Items that are not urgent raise no alert for this long after a boot, as they are still starting.
pub(crate) const BOOT_WAIT_MS: u64 = 2 * MINUTE_MS;
/// How long the table of a renamed host applies under its new name, until that has one.
pub(crate) const RENAMED_RULES_MS: u64 = 10 * MINUTE_MS;
/// An unusual average counts for this long after the last unusual value, unless a hold time is running.
pub(crate) const UNUSUAL_ECHO_MS: u64 = HOUR_MS;
/// The shortest hold of `unusual` for a metric that has always had the same value.
pub(crate) const UNUSUAL_CONSTANT_HOLD_MS: u64 = 15 * MINUTE_MS;

// Checks and dependencies

/// How long other places are awaited when a check is new, or when one of several returns…
pub(crate) const PLACE_WAIT_MS: u64 = 30 * SECOND_MS;
/// … and at least after an outage of the broker or the observer.
pub(crate) const PLACE_RETURN_WAIT_MS: u64 = MINUTE_MS;
/// How long the next result of a check is awaited.
pub(crate) const CHECK_RESULT_WAIT_MS: u64 = 5 * MINUTE_MS;
/// The order of two times from different machines is only known if they differ by more than this.
pub(crate) const CLOCK_MARGIN_MS: u64 = SECOND_MS;

/// A dependent waits for this much longer than the alert of its parent host takes.
pub(crate) const PARENT_MARGIN_MS: u64 = 30 * SECOND_MS;
/// How long a host may stay away after its parent has returned.
pub(crate) const RECONNECT_WAIT_MS: u64 = 2 * MINUTE_MS;
/// How long a parent without an alert counts as down after its own parent has returned.
pub(crate) const CHAIN_RETURN_WAIT_MS: u64 = 10 * MINUTE_MS;

// Notifications

/// How long an alert waits for others.
pub(crate) const GROUP_MS: u64 = 30 * SECOND_MS;
/// A failed check waits for others only while another one is down that failed within this time.
pub(crate) const RELATED_CHECKS_MS: u64 = MINUTE_MS;
/// After a restart of a host, the checks that failed with it have this long to pass again…
pub(crate) const REBOOT_WAIT_MS: u64 = 3 * MINUTE_MS;
/// … which are those that failed at most this long before its return, or this long after it.
pub(crate) const MAX_REBOOT_MS: u64 = 10 * MINUTE_MS;
pub(crate) const AFTER_REBOOT_MS: u64 = 30 * SECOND_MS;
/// After the observer's start, the engine has this long to end an alert before it is escalated.
pub(crate) const ESCALATION_GRACE_MS: u64 = 30 * SECOND_MS;
pub(crate) const MAX_GROUP_MS: u64 = DAY_MS;
/// Alerts listed in one notification.
pub(crate) const DEFAULT_LISTED: usize = 100;
/// Notifications in a minute, of a web hook or a program, and of e-mail. Presets have their service's rate.
pub(crate) const PER_MINUTE: usize = 60;
pub(crate) const EMAILS_PER_MINUTE: usize = 10;
/// How long a notification is retried.
pub(crate) const RETRY_MS: u64 = HOUR_MS;
pub(crate) const PROGRAM_RETRY_MS: u64 = MINUTE_MS;
pub(crate) const MAX_RETRY_MS: u64 = 7 * DAY_MS;

// Limits

/// Most hosts that are judged; analyses of further ones are dropped.
pub(crate) const MAX_HOSTS: usize = 100_000;

/// How long no web server may be heard while there are jobs, before that raises an alert.
pub(crate) const PINGS_UNHEARD_MS: u64 = 300 * SECOND_MS;
/// Runs of one job that are under way at a time. The oldest then counts as unfinished.
pub(crate) const MAX_OPEN_RUNS: usize = 16;
/// A job is down when this many outages of the hub have each hidden a run, with no ping between them.
pub(crate) const MAX_UNKNOWN_RUNS: usize = 3;
/// An unconfirmed run raises no alert if the next one is expected within this time.
pub(crate) const NEXT_RUN_WAIT_MS: u64 = 10 * MINUTE_MS;
/// The last pings of a job whose times are kept, to recognise one that is delivered twice.
pub(crate) const KNOWN_PINGS: usize = 16;
/// How far the web server's clock may differ from ours.
pub(crate) const JOB_CLOCK_ERROR_MS: u64 = 60 * SECOND_MS;
