//! Defines the types that the text conditions in `content` and the JSON conditions in `json` share.

use regex_lite::Regex;

use super::trace::{Trace, failed};
use crate::outcome::Status;

/// An expectation that a body does not meet.
#[derive(Debug, PartialEq)]
pub(super) struct Mismatch {
    /// The short reason that is reported with the check's state.
    pub(super) cause: String,
    /// The longer explanation, which `resources check` shows among the attempt's steps.
    pub(super) step: String,
    /// Whether the result is final, so that reading more of the body cannot change it.
    pub(super) is_final: bool,
}

impl Mismatch {
    pub(super) fn report(self, trace: &mut Trace) -> Status {
        trace.step(self.step);
        failed(self.cause)
    }
}

/// A regular expression.
pub(crate) struct Pattern(pub(super) Regex);

impl Pattern {
    pub(crate) fn new(text: &str) -> Result<Self, String> {
        Regex::new(text).map(Self).map_err(|error| {
            format!("{error}; correct the regular expression, or use `contains` for plain text")
        })
    }
}

impl PartialEq for Pattern {
    fn eq(&self, other: &Self) -> bool {
        self.0.as_str() == other.0.as_str()
    }
}
