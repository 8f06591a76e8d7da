//! Reads the wall clock. The rest of this crate takes times as arguments.

use std::time::{SystemTime, UNIX_EPOCH};

/// The current time in milliseconds since the Unix epoch.
#[must_use]
pub fn now_ms() -> u64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX)
}

/// The latest time that a message may contain, in milliseconds since the Unix epoch: the end of the
/// year 9999. Many readers, including browsers, treat a later time as an invalid date.
pub const MAX_TIME_MS: u64 = 253_402_300_799_999;
