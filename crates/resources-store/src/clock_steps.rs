//! Notices that the system clock was set, by comparing it with the monotonic clock.

use std::ops::RangeInclusive;
use std::time::Instant;

/// If the two clocks drift apart by more than this between two readings, the system clock was set.
const MIN_STEP_MS: u64 = 2_000;

/// The readings of both clocks. The caller passes them in.
#[derive(Debug, Default)]
pub struct ClockSteps {
    last: Option<(u64, Instant)>,
    /// The time of the first reading, by the system clock as it is set now.
    first_ms: u64,
}

/// A change of the system clock.
#[derive(Debug, PartialEq, Eq)]
pub struct ClockStep {
    /// How far it was set forward; negative if it was set back.
    pub by_ms: i64,
    /// The time from the first reading until now, by the clock as it was before.
    pub before: RangeInclusive<u64>,
}

impl ClockSteps {
    /// Takes a reading of both clocks. Returns the step since the previous one, if there was any.
    pub fn read(&mut self, now_ms: u64, instant: Instant) -> Option<ClockStep> {
        let Some((last_ms, last)) = self.last.replace((now_ms, instant)) else {
            self.first_ms = now_ms;
            return None;
        };
        let expected_ms = last_ms.saturating_add((instant - last).as_millis() as u64);
        if now_ms.abs_diff(expected_ms) <= MIN_STEP_MS {
            return None;
        }
        let by_ms = now_ms.cast_signed() - expected_ms.cast_signed();
        let before = self.first_ms..=expected_ms;
        self.first_ms = self.first_ms.saturating_add_signed(by_ms);
        Some(ClockStep { by_ms, before })
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn only_a_difference_between_the_clocks_is_a_step() {
        let (mut clock, start) = (ClockSteps::default(), Instant::now());
        let mut read = |now_ms, seconds| clock.read(now_ms, start + Duration::from_secs(seconds));
        assert_eq!(read(100_000, 0), None);
        assert_eq!(read(112_000, 10), None);
        assert_eq!(read(173_000, 11), Some(ClockStep { by_ms: 60_000, before: 100_000..=113_000 }));
        assert_eq!(read(171_000, 12), Some(ClockStep { by_ms: -3_000, before: 160_000..=174_000 }));
    }
}
