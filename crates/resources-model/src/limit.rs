//! Limits of metrics: their units, and when a value exceeds them. The observer judges samples by
//! them, and the web server replays them over history. No I/O.

mod units;

pub use units::{Conversion, Unit, read_amount};

/// How far below `raise` an alert is cleared when there is no `clear`, as a share of the limit…
const CLEAR_SHARE: f64 = 0.05;
/// … and in points for CPU, memory, swap and disks; at most half of the limit.
const CLEAR_POINTS: f64 = 5.0;

/// The value that raises an alert, and the one that counts from then on.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Bound {
    /// Counts until the limit is exceeded.
    pub raise: f64,
    /// Counts while it is exceeded.
    pub clear: f64,
}

/// The `clear` of an upper limit that names none. `has_level` is true for CPU, memory, swap and disks.
#[must_use]
pub fn default_clear(raise: f64, has_level: bool, lower: Option<Bound>) -> f64 {
    let clear = match has_level {
        true => (raise - CLEAR_POINTS).max(raise / 2.0),
        false => raise - raise.abs() * CLEAR_SHARE,
    };
    clear.max(lower.map_or(f64::MIN, |lower| lower.clear).midpoint(raise))
}

/// Whether `value` is at or above `upper`, or below `lower`. It stays so until the value that clears.
#[must_use]
pub fn is_exceeded(
    upper: Option<Bound>,
    lower: Option<Bound>,
    was_exceeded: bool,
    value: f64,
) -> bool {
    let at = |bound: Bound| if was_exceeded { bound.clear } else { bound.raise };
    upper.is_some_and(|upper| value >= at(upper)) || lower.is_some_and(|lower| value < at(lower))
}
