//! Describes why a step of a trace failed.

/// Why a step failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StepError<'a> {
    /// The kind of failure, from a small set of words. It becomes the attribute `error.type`.
    pub class: &'a str,
    /// What happened, without any secret. It becomes the description of the span's status.
    pub cause: &'a str,
}

impl<'a> From<&'a str> for StepError<'a> {
    /// A failure without further details.
    fn from(class: &'a str) -> Self {
        Self { class, cause: class }
    }
}
