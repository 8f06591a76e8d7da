//! Limits how fast the outbox publishes its backlog, the samples that were buffered during an
//! outage.

use std::num::NonZeroU32;
use std::time::Duration;

use tokio::time::Instant;

/// How far the backlog may run ahead of its pace, as timers have only millisecond resolution.
const AHEAD: Duration = Duration::from_millis(10);

/// A rate limiter that lets samples pass at even intervals. Unused time does not accumulate.
#[derive(Debug)]
pub(super) struct Pace {
    gap: Duration,
    /// When the next sample is due; it may pass up to [`AHEAD`] earlier.
    due: Option<Instant>,
}

impl Pace {
    pub(super) fn new(per_second: NonZeroU32) -> Self {
        Self { gap: Duration::from_secs(1) / per_second.get(), due: None }
    }

    /// The earliest time at which the next sample may pass; `None` means immediately.
    pub(super) fn next_at(&self) -> Option<Instant> {
        // An `Instant` counts from the host's boot, so the subtraction can underflow just after it.
        // There is then nothing to wait for.
        self.due.and_then(|due| due.checked_sub(AHEAD))
    }

    /// Whether a sample may pass at `now`.
    pub(super) fn allows(&self, now: Instant) -> bool {
        self.next_at().is_none_or(|at| at <= now)
    }

    /// Counts a sample that passes at `now`.
    pub(super) fn pass(&mut self, now: Instant) {
        self.due = Some(self.due.map_or(now, |due| due.max(now)) + self.gap);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        /// However often the limiter is polled, no more samples pass than the rate and [`AHEAD`]
        /// allow. If it is polled often enough, no fewer pass.
        #[test]
        fn as_many_pass_as_the_rate_says(
            rate in 1u32..=10_000, waits_us in prop::collection::vec(1u64..5_000, 1..400),
        ) {
            let begun = Instant::now();
            let mut pace = Pace::new(NonZeroU32::new(rate).unwrap());
            let (mut now, mut passed) = (begun, 0u32);
            for wait_us in waits_us {
                while pace.allows(now) {
                    pace.pass(now);
                    passed += 1;
                }
                now += Duration::from_micros(wait_us);
            }
            let seconds = (now - begun).as_secs_f64();
            let fair = seconds * f64::from(rate);
            prop_assert!(f64::from(passed) <= fair + 0.010 * f64::from(rate) + 2.0);
            prop_assert!(f64::from(passed) >= (fair - 0.005 * f64::from(rate)).floor() * 0.99);
        }
    }

    #[test]
    fn unused_time_is_not_saved_up() {
        let mut pace = Pace::new(NonZeroU32::new(10).unwrap());
        let begun = Instant::now();
        pace.pass(begun);
        let later = begun + Duration::from_secs(60);
        assert!(pace.allows(later));
        pace.pass(later);
        assert!(!pace.allows(later + Duration::from_millis(50)));
        assert!(pace.allows(later + Duration::from_millis(100)));
    }
}
