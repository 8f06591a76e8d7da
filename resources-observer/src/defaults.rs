//! The defaults and limits of the observer that no rule sets. Times are in milliseconds.

pub(crate) use resources_rules::defaults::*;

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
/// Within that time, so many notifications about checks do not wait.
pub(crate) const PROMPT_NOTIFICATIONS: usize = 3;
pub(crate) const LONGEST_GROUP_MS: u64 = DAY_MS;
/// Alerts listed in one notification.
pub(crate) const LISTED: usize = 100;
/// Notifications in a minute, of a web hook or a program, and of e-mail. Presets have their service's rate.
pub(crate) const PER_MINUTE: usize = 60;
pub(crate) const EMAILS_PER_MINUTE: usize = 10;
/// How long a notification is retried.
pub(crate) const RETRY_MS: u64 = HOUR_MS;
pub(crate) const PROGRAM_RETRY_MS: u64 = MINUTE_MS;
pub(crate) const LONGEST_RETRY_MS: u64 = 7 * DAY_MS;

// Limits

/// Most hosts that are judged; analyses of further ones are dropped.
pub(crate) const MAX_HOSTS: usize = 100_000;

/// How long no web server may be heard while there are jobs, before that raises an alert.
pub(crate) const PINGS_UNHEARD_MS: u64 = 300 * SECOND_MS;
/// Runs of one job that are under way at a time. The oldest then counts as unfinished.
pub(crate) const MAX_OPEN_RUNS: usize = 16;
/// A job is down when this many outages of the hub have each hidden a run, with no ping between them.
pub(crate) const MAX_UNKNOWN_RUNS: usize = 3;
/// The last pings of a job whose times are kept, to recognise one that is delivered twice.
pub(crate) const KNOWN_PINGS: usize = 16;
/// How far the web server's clock may differ from ours.
pub(crate) const JOB_CLOCK_ERROR_MS: u64 = 60 * SECOND_MS;
