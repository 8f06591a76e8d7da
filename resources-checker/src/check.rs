//! One check: what it calls, how often, and what it expects.

use std::time::Duration;

use crate::outcome::{Outcome, Status};

/// One check. Two are equal when the file says the same of them.
#[derive(Debug, Clone, PartialEq)]
pub struct Check {
    /// Joins its results across places.
    pub name: Box<str>,
    /// The scheme, host and port, and the name of a DNS check. Has no secret.
    pub target: Box<str>,
    /// The time between two attempts.
    pub every: Duration,
    /// The deadline of one attempt.
    pub timeout: Duration,
    /// The time in which a first failure is confirmed and reported; `None` if it counts at once.
    pub retry: Option<Duration>,
}

impl Check {
    /// A check of `url` with all defaults.
    ///
    /// # Errors
    /// Says what is wrong with the URL.
    pub fn of_url(_url: &str) -> Result<Self, String> {
        Err("FRAME".into())
    }

    /// Makes one attempt, which ends within the timeout.
    pub async fn attempt(&self) -> Outcome {
        Status::Unknown("FRAME".into()).into()
    }
}
