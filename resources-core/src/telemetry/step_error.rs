//! Why a step of a trace failed.

/// Why a step failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StepError<'a> {
    /// The kind of failure, one of few words: `error.type`.
    pub class: &'a str,
    /// What happened, without any secret: the description of the status.
    pub cause: &'a str,
}

impl<'a> From<&'a str> for StepError<'a> {
    /// A failure without further details.
    fn from(class: &'a str) -> Self {
        Self { class, cause: class }
    }
}
