//! Decides which failure of a link is worth a warning. A service has several links to one broker, and
//! each tries again every few seconds.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::bus::lock;

/// How long a broker may take to listen when systemd starts it together with this service.
const START_PATIENCE: Duration = Duration::from_secs(20);

/// A reason that no link has met for this long begins a new outage. Longer than the wait of a link
/// that is refused, and the time limit of its next attempt.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(120);

/// Reasons that are remembered. When there are more, they begin again.
const MAX_REASONS: usize = 16;

/// The failures of all links of one bus.
#[derive(Debug)]
pub(super) struct OutageLog {
    /// Until then a broker that never answered may be starting.
    patient_until: Instant,
    /// Several, as each node of a cluster may have another one.
    reasons: Mutex<BTreeMap<String, Warned>>,
}

#[derive(Debug)]
struct Warned {
    at: Instant,
    last_met: Instant,
}

impl OutageLog {
    /// A person at a terminal wants to know at once, so only a service `is_patient`.
    pub(super) fn new(is_patient: bool) -> Self {
        let patience = if is_patient { START_PATIENCE } else { Duration::ZERO };
        Self { patient_until: Instant::now() + patience, reasons: Mutex::default() }
    }

    /// Whether a broker that has not answered yet may still be starting.
    pub(super) fn is_patient(&self) -> bool {
        Instant::now() < self.patient_until
    }

    /// Whether `reason` is new in this outage. A link that was `healthy_for` a time has just lost its
    /// session, so warnings from before that session belong to an earlier outage.
    pub(super) fn is_new(&self, reason: &str, healthy_for: Option<Duration>) -> bool {
        let (mut reasons, now) = (lock(&self.reasons), Instant::now());
        reasons.retain(|_, warned| {
            // Half of it, as the links of one outage fail moments apart.
            let is_earlier = healthy_for.is_some_and(|time| now - warned.at > time / 2);
            !is_earlier && now - warned.last_met < FORGOTTEN_AFTER
        });
        if let Some(warned) = reasons.get_mut(reason) {
            warned.last_met = now;
            return false;
        }
        if reasons.len() == MAX_REASONS {
            reasons.clear();
        }
        reasons.insert(reason.to_owned(), Warned { at: now, last_met: now });
        true
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn all_links_together_warn_once_of_each_reason_of_an_outage() {
        let (log, minute) = (OutageLog::new(false), Duration::from_secs(60));
        for _outage in 0..2 {
            advance(minute).await;
            assert_eq!([0; 3].map(|_| log.is_new("closed", Some(minute))), [true, false, false]);
            assert!(log.is_new("refused", None));
            for _attempt in 0..100 {
                advance(Duration::from_secs(3)).await;
                assert!(!log.is_new("refused", None));
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_service_waits_for_a_broker_that_starts() {
        assert!(!OutageLog::new(false).is_patient());
        let log = OutageLog::new(true);
        assert!(log.is_patient());
        advance(START_PATIENCE).await;
        assert!(!log.is_patient());
    }
}
