//! The result of one attempt.

use std::time::Duration;

use resources_model::checks::{Expiry, REFUSED};

/// The result of one attempt.
#[derive(Debug, Clone, PartialEq)]
pub struct Outcome {
    /// Whether it passed.
    pub status: Status,
    /// The time without the lookup; for ping the mean round trip. Absent when nothing answered.
    pub duration: Option<Duration>,
    /// The phases that were completed.
    pub phases: Phases,
    /// Of all certificates on the way, the one that is closest to its alert. Also known when
    /// verification fails.
    pub certificate: Option<Certificate>,
    /// The percentage of pings without a reply.
    pub loss: Option<f64>,
    /// What happened, step by step, for `resources check`. Has no secret and no part of a body.
    pub steps: Vec<String>,
}

/// Whether an attempt passed. The texts are causes in plain words, without secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Status {
    /// The target answered as expected.
    Passed,
    /// It passed with a flaw, such as lost pings.
    Degraded(String),
    /// The target, or the way to it, does not work.
    Failed(String),
    /// This machine cannot make the check.
    Unknown(String),
}

/// The time of each phase, summed over redirects.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Phases {
    /// Looking up the name.
    pub lookup: Option<Duration>,
    /// Connecting.
    pub connect: Option<Duration>,
    /// The handshake of TLS.
    pub tls: Option<Duration>,
    /// From the request to the beginning of the answer.
    pub answer: Option<Duration>,
    /// Reading the body.
    pub transfer: Option<Duration>,
}

/// When a certificate is valid, in milliseconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Certificate {
    /// Its first moment.
    pub from_ms: u64,
    /// Its last moment.
    pub until_ms: u64,
}

impl Certificate {
    /// The percentage of its lifetime that is left at `now_ms`; negative once it has expired.
    #[must_use]
    pub fn percent_left(&self, now_ms: u64) -> f64 {
        let lifetime_ms = self.until_ms.saturating_sub(self.from_ms).max(1);
        (100.0 * self.left_ms(now_ms) / lifetime_ms as f64).clamp(-100.0, 100.0)
    }

    /// The days that are left at `now_ms`; negative once it has expired.
    #[must_use]
    pub fn days_left(&self, now_ms: u64) -> f64 {
        self.left_ms(now_ms) / 86_400_000.0
    }

    /// `days` is the check's threshold. A certificate that never had so many left would always alert.
    pub(crate) fn expiry(&self, days: Option<u16>, now_ms: u64) -> Expiry {
        // Issuers backdate certificates by up to an hour.
        let usable_days = self.days_left(self.from_ms.saturating_add(3_600_000));
        Expiry {
            percent_left: self.percent_left(now_ms),
            days_left: Some(self.days_left(now_ms)),
            renew_days: days.map(f64::from).filter(|days| *days < usable_days),
        }
    }

    fn left_ms(&self, now_ms: u64) -> f64 {
        self.until_ms as f64 - now_ms as f64
    }
}

impl Outcome {
    /// Whether the target answered, as [`Reach`](resources_model::checks::Reach) reads it from the list;
    /// `None` if the check cannot be made.
    pub(crate) fn reaches(&self) -> Option<bool> {
        let Phases { connect, answer, .. } = self.phases;
        match &self.status {
            Status::Passed | Status::Degraded(_) => Some(true),
            Status::Failed(cause) => Some(connect.or(answer).is_some() || cause == REFUSED),
            Status::Unknown(_) => None,
        }
    }
}

impl From<Status> for Outcome {
    fn from(status: Status) -> Self {
        let phases = Phases::default();
        Self { status, duration: None, phases, certificate: None, loss: None, steps: Vec::new() }
    }
}
