//! Words the error for a setting that is too long or too deeply nested, and recognises it.
//!
//! Such a setting may have been valid in an earlier version, so it must not stop a service from
//! starting, as other errors do. serde passes on only the text of an error, so this module owns both
//! the wording and its recognition.

const OVER_THE_LIMIT: &str = " is over the limit of ";

/// The error for `subject`, such as `the pattern`, which has more than `max` of `unit`.
pub fn exceeded(subject: &str, max: usize, unit: &str, remedy: &str) -> String {
    format!("{subject}{OVER_THE_LIMIT}{max} {unit}; {remedy}")
}

/// Whether `reason` contains an error from [`exceeded`].
pub fn is_exceeded(reason: &str) -> bool {
    reason.contains(OVER_THE_LIMIT)
}
