//! Defines the types that the text conditions in `content` and the JSON conditions in `json` share.

use regex_lite::{Regex, RegexBuilder};
use resources_model::text::plain_line;

use super::budget::Lease;
use super::trace::{Trace, failed, unknown};
use crate::outcome::Status;

/// The length limit of a regular expression. The library limits its depth to 50.
const MAX_PATTERN_BYTES: usize = 16 << 10;

/// The library does not tell the size of a compiled expression, so these limits are tried in turn.
const COMPILED_BYTES: [usize; 4] = [4 << 10, 32 << 10, 256 << 10, 1 << 20];

/// The memory limit of one search.
const MAX_SEARCH_BYTES: usize = 16 << 20;

/// An expectation that a body does not meet.
#[derive(Debug, PartialEq)]
pub(crate) struct Mismatch {
    /// The short reason that is reported with the check's state.
    pub(crate) cause: String,
    /// The longer explanation, which `resources check` shows among the attempt's steps.
    pub(crate) step: String,
    /// Whether the result is final, so that reading more of the body cannot change it.
    pub(crate) is_final: bool,
}

impl Mismatch {
    pub(crate) fn report(self, trace: &mut Trace) -> Status {
        trace.step(self.step);
        failed(self.cause)
    }
}

/// Quotes an expected text for a cause, which must fit into a notification.
pub(crate) fn quoted(text: &str) -> String {
    const MAX_CHARS: usize = 60;
    let more = if text.chars().count() > MAX_CHARS { "…" } else { "" };
    plain_line(&format!("\"{text:.MAX_CHARS$}{more}\""))
}

/// The text of a regular expression. Ten characters can compile to megabytes, so it is compiled for
/// each search, within the attempt's lease.
#[derive(PartialEq)]
pub(crate) struct Pattern(pub(crate) Box<str>);

impl Pattern {
    /// Checks only the syntax. An expression beyond the limits makes its check unknown, and does
    /// not invalidate the file with all other checks.
    pub(crate) fn new(text: &str) -> Result<Self, String> {
        // With a size limit of zero, a valid expression gets the same error as an empty one.
        if text.len() <= MAX_PATTERN_BYTES
            && let Err(error) = compile(text, 0)
            && compile("", 0).err().as_ref() != Some(&error)
        {
            return Err(format!(
                "{error}; correct the regular expression, or use `contains` for plain text"
            ));
        }
        Ok(Self(text.into()))
    }

    pub(crate) fn is_match(&self, text: &str, lease: &Lease) -> Result<bool, Status> {
        for size in COMPILED_BYTES.into_iter().filter(|_| self.0.len() <= MAX_PATTERN_BYTES) {
            let Ok(regex) = lease.during(2 * size, || compile(&self.0, size))? else { continue };
            // A search has a slot for each group in each state.
            let bytes = size * (regex.captures_len() + 3);
            if bytes <= MAX_SEARCH_BYTES {
                return lease.during(bytes, || regex.is_match(text));
            }
        }
        Err(unknown(
            "a regular expression in `matches` is too large; shorten it, lower its counts in {}, \
             or write its groups as (?:…)",
        ))
    }
}

fn compile(pattern: &str, max_bytes: usize) -> Result<Regex, regex_lite::Error> {
    RegexBuilder::new(pattern).size_limit(max_bytes).build()
}
