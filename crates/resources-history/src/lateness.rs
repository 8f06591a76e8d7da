//! From when a host is late, in the live view and in uptime.

use crate::defaults::{ASSUMED_INTERVAL_MS, LONGEST_ALLOWANCE_MS};

/// Of two machines with one name, the shown one is late after this many intervals without a sample,
/// and at least [`LATE_MS`]. The observer has the same rule for the run that it judges.
pub const LATE_INTERVALS: u64 = 3;
pub const LATE_MS: u64 = 5_000;

/// How long after a sample a host with this interval is late.
pub fn lateness_allowance_ms(interval_ms: Option<u64>) -> u64 {
    let interval_ms = interval_ms.filter(|ms| *ms > 0).unwrap_or(ASSUMED_INTERVAL_MS);
    interval_ms.saturating_mul(LATE_INTERVALS).clamp(LATE_MS, LONGEST_ALLOWANCE_MS)
}
