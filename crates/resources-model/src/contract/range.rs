//! Validates the numbers and texts in messages against their ranges. Each error names the field.

use std::fmt::Display;
use std::ops::RangeInclusive;

use super::{MAX_INTEGER, MAX_TIME_MS, Rejection, Thresholds};

/// How far a value may exceed a bound and still count as that bound. Senders that add values in
/// single precision are off by this much.
const ROUNDING_ERROR: f64 = 0.001;

/// The maximum length of a person's name.
pub(super) const MAX_BY_CHARACTERS: usize = 64;

pub(super) const PERCENTAGE: RangeInclusive<f64> = 0.0..=100.0;

pub(super) const NOT_NEGATIVE: RangeInclusive<f64> = 0.0..=f64::INFINITY;

/// Clamps each value that exceeds `bounds` only by a rounding error. Returns whether any value
/// changed.
pub(super) fn snap_to_bounds<'a>(
    values: impl IntoIterator<Item = &'a mut f64>,
    bounds: RangeInclusive<f64>,
) -> bool {
    let mut has_changed = false;
    values.into_iter().filter(|value| !bounds.contains(&**value)).for_each(|value| {
        let bound = value.clamp(*bounds.start(), *bounds.end());
        if (*value - bound).abs() <= ROUNDING_ERROR {
            *value = bound;
            has_changed = true;
        }
    });
    has_changed
}

/// Returns an error about `field` unless `is_allowed`. `allowed` describes the valid values.
pub(super) fn check(
    is_allowed: bool,
    field: impl Display,
    value: impl Display,
    allowed: &'static str,
) -> Result<(), Rejection> {
    if is_allowed { Ok(()) } else { out_of_range(&field, &value, allowed) }
}

/// This is separate from [`check`], so that checking a valid value is only a comparison.
#[cold]
fn out_of_range(
    field: &dyn Display,
    value: &dyn Display,
    allowed: &'static str,
) -> Result<(), Rejection> {
    Err(Rejection::OutOfRange { field: field.to_string(), value: value.to_string(), allowed })
}

pub(super) fn percentage(value: f64, field: impl Display) -> Result<(), Rejection> {
    check(PERCENTAGE.contains(&value), field, value, "a percentage, 0–100")
}

pub(super) fn thresholds(medium: f64, high: f64, field: impl Display) -> Result<(), Rejection> {
    let value = format_args!("medium {medium}, high {high}");
    check(Thresholds::new(medium, high).is_ok(), field, value, "0 ≤ medium ≤ high ≤ 100")
}

pub(super) fn not_negative(value: f64, field: impl Display) -> Result<(), Rejection> {
    check(value.is_finite() && value >= 0.0, field, value, "a finite number of at least 0")
}

pub(super) fn celsius(value: f64, field: impl Display) -> Result<(), Rejection> {
    let is_possible = (-273.15..=10_000.0).contains(&value);
    check(is_possible, field, value, "a temperature, −273.15 to 10,000 °C")
}

pub(super) fn integer(value: u64, field: impl Display) -> Result<(), Rejection> {
    check(value <= MAX_INTEGER, field, value, "an integer below 2^53")
}

/// Whether `time_ms` looks like seconds since the Unix epoch, as `date +%s` prints them. As
/// milliseconds it would be early in 1970. Messages with such a time are rejected.
#[must_use]
pub const fn is_in_seconds(time_ms: u64) -> bool {
    matches!(time_ms, 1_000_000_000..10_000_000_000)
}

pub(super) fn time(value: u64, field: impl Display) -> Result<(), Rejection> {
    let allowed = if is_in_seconds(value) {
        "a time in milliseconds: it looks like seconds, so multiply it by 1000"
    } else if value <= MAX_TIME_MS {
        return Ok(());
    } else if is_in_seconds(value / 1_000_000) {
        "a time in milliseconds: it looks like microseconds, so divide it by 1000"
    } else if is_in_seconds(value / 1_000_000_000) {
        "a time in milliseconds: it looks like nanoseconds, so divide it by 1000000"
    } else {
        "a time before the year 10000"
    };
    out_of_range(&field, &value, allowed)
}

/// Validates a time from a host's clock. A board without a real-time clock boots in 1970. After
/// twelve days its time in milliseconds has ten digits, which the function `time` would reject as a
/// time in seconds. So such a value is accepted here if it equals the time since boot, give or take
/// an hour. `uptime_seconds` has the lowest and the highest uptime that the host can have had at
/// the time `value`.
pub(super) fn time_of_host(
    value: u64,
    uptime_seconds: Option<RangeInclusive<u64>>,
    field: impl Display,
) -> Result<(), Rejection> {
    const SLACK_S: u64 = 3_600;
    let counts_from_boot = |uptime: RangeInclusive<u64>| {
        let (from, to) = uptime.into_inner();
        (from.saturating_sub(SLACK_S)..=to.saturating_add(SLACK_S)).contains(&(value / 1_000))
    };
    if is_in_seconds(value) && uptime_seconds.is_some_and(counts_from_boot) {
        return Ok(());
    }
    time(value, field)
}

pub(super) fn at_most(value: u64, total: u64, field: impl Display) -> Result<(), Rejection> {
    check(value <= total, field, value, "at most the total")
}

pub(super) fn text(
    value: &str,
    max_bytes: usize,
    allowed: &'static str,
    field: impl Display,
) -> Result<(), Rejection> {
    let bytes = value.len();
    check(bytes <= max_bytes, field, format_args!("a text of {bytes} bytes"), allowed)
}

/// Validates a text that a person wrote. Line breaks and tabs are its only allowed control
/// characters.
pub(super) fn written(
    value: &str,
    max_characters: usize,
    allowed: &'static str,
    field: impl Display,
) -> Result<(), Rejection> {
    let characters = value.chars().count();
    let length = format_args!("a text of {characters} characters");
    check(characters <= max_characters, &field, length, allowed)?;
    let is_shown = !value.contains(|c: char| c.is_control() && !matches!(c, '\n' | '\r' | '\t'));
    check(is_shown, field, "a text with control characters", "a text that can be shown")
}

/// Validates the field `by`: the name of the person who acknowledges or silences an alert.
pub(super) fn by(value: &str) -> Result<(), Rejection> {
    const ALLOWED: &str = "a name of 1–64 characters without control characters";
    let characters = value.chars().count();
    let length = format_args!("a text of {characters} characters");
    check(characters <= MAX_BY_CHARACTERS, "by", length, ALLOWED)?;
    let is_name = !value.trim().is_empty() && !value.contains(char::is_control);
    check(is_name, "by", format_args!("{value:?}"), ALLOWED)
}
