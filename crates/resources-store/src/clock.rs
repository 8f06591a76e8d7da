//! A clock for retention, which protects stored data from a system clock that is set far ahead.
//!
//! The clock ignores any jump of the system clock of more than a day. If it is then behind the
//! system clock, it runs at twice the normal speed until it has caught up.

use serde::{Deserialize, Serialize};

/// The longest plausible time between two readings of the system clock. A longer one means that the
/// system clock jumped, or that the service was down.
const MAX_STEP_MS: u64 = 24 * 60 * 60 * 1_000;

/// Follows the system clock, but not its jumps, so a clock that is set years ahead expires no data.
///
/// A long downtime looks like a jump, so it is ignored too and leaves this clock behind. That is
/// why the clock runs at twice the speed until it has caught up.
///
/// Store the clock with the data, so that the protection survives a restart. The caller passes in
/// the system time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SteadyClock {
    /// The steady time; 0 before the first reading.
    steady_ms: u64,
    /// The last reading of the system clock.
    read_ms: u64,
}

impl SteadyClock {
    /// A clock that agrees with the system clock at `now_ms`.
    pub const fn at(now_ms: u64) -> Self {
        Self { steady_ms: now_ms, read_ms: now_ms }
    }

    /// Takes a reading of the system clock, and returns the steady time.
    pub fn advance(&mut self, now_ms: u64) -> u64 {
        let step_ms = now_ms.saturating_sub(std::mem::replace(&mut self.read_ms, now_ms));
        if self.steady_ms == 0 {
            self.steady_ms = now_ms;
        } else if step_ms <= MAX_STEP_MS {
            // Never follow the system clock backwards. A host without a clock battery boots in
            // 1970, and the steady time would need decades to catch up from there.
            self.steady_ms = self.steady_ms.max(now_ms.min(self.steady_ms + 2 * step_ms));
        }
        self.cap(now_ms)
    }

    /// `time_ms`, or the steady time if that is earlier.
    pub fn cap(&self, time_ms: u64) -> u64 {
        if self.steady_ms == 0 { time_ms } else { time_ms.min(self.steady_ms) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = MAX_STEP_MS;
    const NOW_MS: u64 = 20_000 * DAY_MS;

    #[test]
    fn a_jump_in_either_direction_and_its_correction_leave_no_trace() {
        for wrong_ms in [NOW_MS + 3_650 * DAY_MS, 5] {
            let mut clock = SteadyClock::at(NOW_MS);
            assert!(clock.advance(wrong_ms) <= NOW_MS);
            assert!(clock.advance(wrong_ms + 1_000) <= NOW_MS + 2_000);
            clock.advance(NOW_MS + 2_000);
            assert_eq!(clock.advance(NOW_MS + 9_000), NOW_MS + 9_000);
        }
    }

    #[test]
    fn catching_up_after_a_downtime_takes_as_long_as_the_downtime() {
        let mut clock = SteadyClock::at(NOW_MS);
        let days = (10..=21).map(|day| (clock.advance(NOW_MS + day * DAY_MS) - NOW_MS) / DAY_MS);
        assert!(days.eq([0, 2, 4, 6, 8, 10, 12, 14, 16, 18, 20, 21]));
    }
}
