//! The lengths of the units of time in milliseconds, in which all timestamps and periods are given.

/// One second.
pub const SECOND_MS: u64 = 1_000;
/// One minute.
pub const MINUTE_MS: u64 = 60 * SECOND_MS;
/// One hour.
pub const HOUR_MS: u64 = 60 * MINUTE_MS;
/// One day without a daylight saving change.
pub const DAY_MS: u64 = 24 * HOUR_MS;
