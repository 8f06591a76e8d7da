//! Defines a [`Check`]: its target, its timing, and what it expects.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use resources_model::checks::Expiry;
use resources_model::contract::DisplayName;

use crate::outcome::{Cause, CauseKind, Outcome, Status};
use crate::probe::Probe;
use crate::probe::budget::BUDGET;
use crate::protocol::domain::Domain;

/// One check from the checks file. Two checks are equal if their settings, including the contents
/// of the files that they name, are equal.
#[derive(Debug, Clone, PartialEq)]
pub struct Check {
    /// The check's identity, which joins its results across locations.
    pub name: Box<str>,
    /// The name that is shown to people.
    pub display_name: Option<DisplayName>,
    /// The heading under which the dashboard lists the check.
    pub group: Option<DisplayName>,
    /// The scheme, host and port, and for a DNS check the queried name. It contains no secret.
    pub target: Box<str>,
    /// The time between two attempts.
    pub every: Duration,
    /// The deadline of one attempt.
    pub timeout: Duration,
    /// The time within which a first failure is confirmed by a retry and reported; `None` if a
    /// first failure counts immediately. The module `schedule` decides when the retry runs.
    pub retry: Option<Duration>,
    /// The response time above which a passing check is a warning.
    pub slow: Option<Duration>,
    /// How many consecutive failures raise the alert.
    pub failures: u8,
    pub(crate) probe: Arc<Probe>,
    /// When it replaced a check of its name with other settings, on the schedule's clock.
    pub(crate) edited_ms: Option<u64>,
}

impl Check {
    /// Whether `other` differs only in its display name and group, if at all.
    pub(crate) fn runs_like(&self, other: &Self) -> bool {
        let (display_name, group) = (self.display_name.clone(), self.group.clone());
        self.name == other.name && *self == Self { display_name, group, ..other.clone() }
    }

    /// Makes one attempt, which ends within the timeout. Before that, it may wait for memory for an
    /// interval, or for the timeout if that is longer. A panic makes only this check unknown.
    pub async fn attempt(&self) -> Outcome {
        let max_wait = self.every.max(self.timeout);
        let attempt = Box::pin(self.probe.attempt(self.timeout, max_wait, &BUDGET));
        let mut outcome = AssertUnwindSafe(attempt).catch_unwind().await.unwrap_or_else(|_| {
            Status::Unknown("an internal error ended the attempt; see the checker's log".into())
                .into()
        });
        self.mark_slow(&mut outcome);
        outcome
    }

    /// Marks a passed attempt as slow, with a warning, if it exceeds the slow response threshold.
    fn mark_slow(&self, outcome: &mut Outcome) {
        let Some(slow) = self.slow.filter(|slow| outcome.duration > Some(*slow)) else { return };
        let warning = format!("slower than {}", humantime::format_duration(slow));
        let text = match &outcome.status {
            Status::Passed => warning,
            Status::Degraded(other_warning) => format!("{warning}; {other_warning}"),
            Status::Failed(_) | Status::Unknown(_) => return,
        };
        outcome.status = Status::Degraded(Cause::new(CauseKind::Slow, text));
    }

    /// The client of a domain check.
    pub(crate) fn domain(&self) -> Option<&Domain> {
        self.probe.client_as()
    }

    /// The remaining lifetime of the certificate in `outcome` at `now_ms`.
    pub fn expiry(&self, outcome: &Outcome, now_ms: u64) -> Option<Expiry> {
        Some(outcome.certificate?.expiry(self.probe.certificate_days, now_ms))
    }

    /// Describes what the check does and expects, such as `GET, expects status 200-299`. The text
    /// contains no secret.
    pub fn describe(&self) -> String {
        self.probe.describe()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn an_attempt_that_panics_is_unknown() {
        // No file can set this timeout, which overflows the clock.
        let check = Check { timeout: Duration::MAX, ..Check::from_url("tcp://[::1]:1").unwrap() };
        let status = check.attempt().await.status;
        assert!(matches!(status, Status::Unknown(it) if it.as_str().contains("internal error")));
    }

    #[test]
    fn only_a_pass_above_the_threshold_is_slow() {
        let slow = Some(Duration::from_millis(500));
        let check = Check { slow, ..Check::from_url("ping://h").unwrap() };
        let (warning, failure) =
            (|it: &str| Status::Degraded(it.into()), Status::Failed("x".into()));
        for (status, ms, expected) in [
            (Status::Passed, 500, Status::Passed),
            (Status::Passed, 501, warning("slower than 500ms")),
            (warning("1 lost"), 501, warning("slower than 500ms; 1 lost")),
            (failure.clone(), 501, failure),
        ] {
            let mut outcome =
                Outcome { duration: Some(Duration::from_millis(ms)), ..status.into() };
            check.mark_slow(&mut outcome);
            assert_eq!(outcome.status, expected);
            let is_slow = outcome.status.kind() == Some(CauseKind::Slow);
            assert_eq!(is_slow, matches!(expected, Status::Degraded(_)));
        }
    }
}
