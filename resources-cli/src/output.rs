//! Prints the output of commands, and escapes characters that could control the terminal.

use std::io::{ErrorKind, Write as _};
use std::time::{Duration, UNIX_EPOCH};

use resources_core::service::Failure;
use resources_model::contract::MAX_TIME_MS;
use resources_model::text::{escape_direction_marks, is_direction_mark};
use serde::Serialize;

/// Prints `text` to standard output, and escapes characters that change the text direction. A
/// closed pipe is not an error.
pub(crate) fn print(text: &str) -> Result<(), Failure> {
    let text = escape_direction_marks(text);
    let mut output = std::io::stdout().lock();
    match output.write_all(text.as_bytes()).and_then(|()| output.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        printed => printed.map_err(|error| failure!("cannot print: {error}")),
    }
}

/// Prints to standard error, for commands whose standard output carries data such as a backup.
pub(crate) fn say(text: &str) {
    // Standard error may be closed.
    std::io::stderr().write_all(text.as_bytes()).ok();
}

/// Serializes `value` as one line of JSON, including the newline.
pub(crate) fn json_line(value: &impl Serialize) -> String {
    // Serialization could fail only for a map whose keys are not strings.
    escape_direction_marks(&serde_json::to_string(value).unwrap_or_default()).into_owned() + "\n"
}

/// Escapes control characters and direction marks, so that a received message cannot control the
/// terminal.
pub(crate) fn printable(text: &str) -> String {
    let mut printable = String::with_capacity(text.len());
    for character in text.chars() {
        if character.is_control() || is_direction_mark(character) {
            printable.extend(character.escape_default());
        } else {
            printable.push(character);
        }
    }
    printable
}

/// Formats a timestamp as RFC 3339 in UTC, to the second. A missing or invalid one becomes `-`.
pub(crate) fn time(timestamp_ms: Option<u64>) -> String {
    match timestamp_ms {
        Some(ms) if ms <= MAX_TIME_MS => {
            humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_millis(ms)).to_string()
        }
        _ => "-".to_owned(),
    }
}

/// The subject of a sentence with its verb: `1 message was`, `2 messages were`.
pub(crate) fn were(count: impl ToString + Copy, noun: &str) -> String {
    let subject = resources_model::quantity::counted(count, noun);
    format!("{subject} {}", if subject.starts_with("1 ") { "was" } else { "were" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn direction_marks_are_escaped_in_text_and_in_json() {
        assert_eq!(printable("a\u{61c}\u{202e}ש"), "a\\u{61c}\\u{202e}ש");
        assert_eq!(json_line(&"a\u{202e}"), "\"a\\u202e\"\n");
    }
}
