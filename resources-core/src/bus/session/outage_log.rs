//! Decides which connection failures deserve a warning. A service has several links (supervised
//! connections) to one broker, and each retries every few seconds, so warning about every failure
//! would flood the log.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

use resources_service::failure_key;
use tokio::time::Instant;

use crate::bus::lock;

/// For this long after the start of a service, an unreachable broker causes no warning. systemd may
/// have started both together, and the broker needs time before it listens.
const START_PATIENCE: Duration = Duration::from_secs(20);

/// After this time without a failure, the next failure begins a new outage. The time is longer than
/// the longest pause between two failures of one outage, which is the wait after a refusal plus the
/// timeout of the next attempt.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(120);

/// The maximum number of reasons that one outage warns about. Further ones are debug messages.
const MAX_REASONS: usize = 8;

/// The failures of all links of one bus.
#[derive(Debug)]
pub(super) struct OutageLog {
    /// Until this time, a broker that has never responded may be starting.
    patient_until: Instant,
    outage: Mutex<Outage>,
}

#[derive(Debug, Default)]
struct Outage {
    /// When each reason was logged, by its `failure_key`. Each node of a cluster may have a
    /// different reason.
    warned: BTreeMap<String, Instant>,
    last_failure: Option<Instant>,
}

impl OutageLog {
    /// With `is_patient`, the log allows the broker `START_PATIENCE` to start. Set it only for a
    /// service, because a person at a terminal wants to see a failure immediately.
    pub(super) fn new(is_patient: bool) -> Self {
        let patience = if is_patient { START_PATIENCE } else { Duration::ZERO };
        Self { patient_until: Instant::now() + patience, outage: Mutex::default() }
    }

    /// Whether a broker that has not responded yet may still be starting.
    pub(super) fn is_patient(&self) -> bool {
        Instant::now() < self.patient_until
    }

    /// Whether `reason` is new in this outage. If the link has just lost a healthy session (a
    /// connection that lasted), `healthy_for` is how long that session was up. Warnings from before
    /// that session belong to an earlier outage.
    pub(super) fn is_new(&self, reason: &str, healthy_for: Option<Duration>) -> bool {
        let (mut outage, now) = (lock(&self.outage), Instant::now());
        let was_over =
            outage.last_failure.replace(now).is_some_and(|at| now - at >= FORGOTTEN_AFTER);
        // Forget the warnings of the earlier outage, but not a very recent one: the links of a bus
        // fail moments apart, so another link may have just warned about the current outage. The
        // middle of the healthy session separates the two.
        let is_earlier = |at: Instant| healthy_for.is_some_and(|time| now - at > time / 2);
        outage.warned.retain(|_, at| !was_over && !is_earlier(*at));
        let key = failure_key(reason);
        let is_new = outage.warned.len() < MAX_REASONS && !outage.warned.contains_key(&key);
        outage.warned.extend(is_new.then_some((key, now)));
        is_new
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
    async fn a_reason_whose_text_changes_does_not_flood_the_log() {
        let with_time = |attempt: u32| format!("certificate expired {attempt} seconds ago");
        let with_letters = |attempt: u32| "x".repeat(attempt as usize);
        for (reason, expected) in [(with_time as fn(_) -> _, 1), (with_letters, MAX_REASONS)] {
            let (log, mut warnings) = (OutageLog::new(false), 0);
            for attempt in 0..1_000 {
                advance(Duration::from_secs(3)).await;
                warnings += usize::from(log.is_new(&reason(attempt), None));
            }
            assert_eq!(warnings, expected);
            advance(FORGOTTEN_AFTER).await;
            assert!(log.is_new(&reason(0), None), "this is another outage");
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
