//! The clock, for everything that reads it.

use std::time::{SystemTime, UNIX_EPOCH};

/// The time now: milliseconds since the Unix epoch, UTC.
#[must_use]
pub fn now_ms() -> u64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX)
}

/// Latest time in a message, in milliseconds since the Unix epoch: the end of the year 9999. Many
/// readers, browsers among them, take a later one for no date.
pub const MAX_TIME_MS: u64 = 253_402_300_799_999;
