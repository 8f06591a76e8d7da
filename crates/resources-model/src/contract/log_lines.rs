//! Carries the last log lines of a failed service or container.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::text::plain_line;

/// At most 10 lines of 200 characters, oldest first, without control characters.
///
/// The lines may contain secrets, so `Debug` shows only their number.
#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "Vec<String>")]
pub struct LogLines(Box<[Box<str>]>);

impl LogLines {
    /// The maximum number of lines.
    pub const MAX_COUNT: usize = 10;
    /// The former name of [`MAX_COUNT`](Self::MAX_COUNT).
    pub const MOST: usize = Self::MAX_COUNT;
    /// The maximum length of a line, in characters.
    pub const MAX_LINE: usize = 200;

    /// The last lines of `text` that are not blank.
    #[must_use]
    pub fn tail(text: &str) -> Self {
        let cut = |line: &str| plain_line(&line.chars().take(Self::MAX_LINE).collect::<String>());
        let newest = text.lines().rev().map(cut).filter(|line| !line.trim().is_empty());
        let mut lines: Box<[_]> = newest.take(Self::MAX_COUNT).map(Box::from).collect();
        lines.reverse();
        Self(lines)
    }

    /// The lines, oldest first.
    #[must_use]
    pub fn lines(&self) -> &[Box<str>] {
        &self.0
    }

    /// Whether there is no line.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl From<Vec<String>> for LogLines {
    fn from(lines: Vec<String>) -> Self {
        Self::tail(&lines.join("\n"))
    }
}

impl fmt::Debug for LogLines {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} log lines", self.0.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn received_lines_are_bounded_plain_and_hidden_from_debug_output() {
        let mut sent = vec!["é".repeat(5_000); 30];
        sent.extend(["password\u{1b}x".to_owned(), " ".to_owned()]);
        let log: LogLines = serde_json::from_value(sent.into()).unwrap();
        assert_eq!(log.lines()[0].chars().count(), LogLines::MAX_LINE);
        assert!(log.lines()[9].starts_with("password") && !log.lines()[9].contains('\u{1b}'));
        assert_eq!(format!("{log:?}"), "10 log lines");
    }
}
