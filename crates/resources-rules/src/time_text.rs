//! Formats the durations in the descriptions of rules.

use std::time::Duration;

/// `, repeated every 4 h`, or nothing.
pub(super) fn repeat_text(repeat_ms: Option<u64>) -> String {
    repeat_ms.map_or_else(String::new, |ms| format!(", repeated every {}", duration_text(ms)))
}

/// `for 5 min`, or `at once`.
pub(super) fn hold_text(hold_ms: u64) -> String {
    if hold_ms == 0 { "at once".to_owned() } else { format!("for {}", duration_text(hold_ms)) }
}

/// The duration in the largest unit that gives a whole number.
pub(super) fn duration_text(ms: u64) -> String {
    let (number, unit) = match ms {
        0 => (0, "s"),
        _ if ms.is_multiple_of(3_600_000) => (ms / 3_600_000, "h"),
        _ if ms.is_multiple_of(60_000) => (ms / 60_000, "min"),
        _ if ms.is_multiple_of(1000) => (ms / 1000, "s"),
        _ => return format!("{:?}", Duration::from_millis(ms)),
    };
    format!("{number} {unit}")
}
