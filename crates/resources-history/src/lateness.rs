//! Defines when a host counts as late, for both the live view and uptime.

use crate::defaults::{ASSUMED_INTERVAL_MS, MAX_ALLOWANCE_MS};

/// A host is late after this many intervals without a sample, but no sooner than [`LATE_MS`].
///
/// The same rule applies when two hosts send under one name. The dashboard and the observer each
/// follow only one of the two, and use this rule to decide when that one is late.
pub const LATE_INTERVALS: u64 = 3;
pub const LATE_MS: u64 = 5_000;

/// How long after its last sample a host with this interval counts as late.
pub fn lateness_allowance_ms(interval_ms: Option<u64>) -> u64 {
    let interval_ms = interval_ms.filter(|ms| *ms > 0).unwrap_or(ASSUMED_INTERVAL_MS);
    interval_ms.saturating_mul(LATE_INTERVALS).clamp(LATE_MS, MAX_ALLOWANCE_MS)
}
