//! Defines the thresholds of metrics: their units, and when a value exceeds them. The observer
//! evaluates samples with these functions, and the web server uses them to preview which alerts a
//! threshold would have raised in the past.

mod units;

pub use units::{Conversion, Unit, read_amount};

/// By default, an alert is cleared this far below the value that raises it, as a share of that
/// value.
const CLEAR_SHARE: f64 = 0.05;
/// The same distance for CPU, memory, swap and disks, in percentage points. It is capped at half of
/// the value that raises the alert.
const CLEAR_POINTS: f64 = 5.0;

/// A threshold with hysteresis: one value raises the alert, and another clears it.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Bound {
    /// The value at which the alert is raised.
    pub raise: f64,
    /// The value at which a raised alert is cleared again.
    pub clear: f64,
}

/// The default `clear` of an upper threshold. `has_level` is true for CPU, memory, swap and disks.
/// If the metric also has a `lower` threshold, the result is at least halfway from `lower.clear` to
/// `raise`, so that a range remains in which both alerts are cleared.
pub fn default_clear(raise: f64, has_level: bool, lower: Option<Bound>) -> f64 {
    let clear = match has_level {
        true => (raise - CLEAR_POINTS).max(raise / 2.0),
        false => raise - raise.abs() * CLEAR_SHARE,
    };
    clear.max(lower.map_or(f64::MIN, |lower| lower.clear).midpoint(raise))
}

/// Whether `value` is at or above `upper`, or below `lower`. If the threshold `was_exceeded`, the
/// `clear` values apply instead of the `raise` values.
pub fn is_exceeded(
    upper: Option<Bound>,
    lower: Option<Bound>,
    was_exceeded: bool,
    value: f64,
) -> bool {
    let at = |bound: Bound| if was_exceeded { bound.clear } else { bound.raise };
    upper.is_some_and(|upper| value >= at(upper)) || lower.is_some_and(|lower| value < at(lower))
}
