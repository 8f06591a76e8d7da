//! Time between samples in which nobody looked: a step of a clock, a suspend, an outage. It counts
//! towards no hold, clear time, window or trend.

use resources_rules::condition::longest_pause_ms;

use super::Host;
use crate::defaults::ASSUMED_INTERVAL_MS;

impl Host {
    /// The usual time between its samples: the promised one, or else the recent one.
    const fn pace_ms(&self) -> u64 {
        match (self.interval_ms, self.recent_pace_ms) {
            (Some(interval_ms), _) => interval_ms.get(),
            (None, 0) => ASSUMED_INTERVAL_MS,
            (None, recent_ms) => recent_ms as u64,
        }
    }

    /// The longest time between two samples that is no gap.
    pub(super) fn longest_pause_ms(&self) -> u64 {
        longest_pause_ms(self.pace_ms())
    }

    /// Moves what the clock of the host times over the gap before the sample of `sampled_ms`, if
    /// there is one. A gap counts as one interval.
    pub(super) fn skip_gap(&mut self, sampled_ms: u64) {
        if self.timestamp_ms == 0 {
            return;
        }
        let (passed_ms, pace_ms) = (sampled_ms.saturating_sub(self.timestamp_ms), self.pace_ms());
        let is_gap = sampled_ms < self.timestamp_ms || passed_ms > self.longest_pause_ms();
        if self.interval_ms.is_none() {
            self.recent_pace_ms = u32::try_from(passed_ms.max(pace_ms / 2)).unwrap_or(u32::MAX);
        }
        if !is_gap {
            return;
        }
        let by_ms = sampled_ms.cast_signed()
            - self.timestamp_ms.cast_signed()
            - pace_ms.min(passed_ms).cast_signed();
        self.resources.iter_mut().for_each(|resource| resource.shift(by_ms));
        self.problems.shift(by_ms);
        self.lists.shift(by_ms);
        self.unusual.shift(by_ms);
    }

    /// This program was away for `away_ms`, or our clock was set forward by as much.
    pub(in super::super) fn resume(&mut self, away_ms: u64, now_ms: u64) {
        self.problems.resume(away_ms, now_ms);
        self.shift_lists_of_scripts(away_ms.cast_signed());
        // While the host is silent its delay stays: both are by the clock as it was.
        if !self.silent.holds {
            self.delay_ms = None;
            self.silent.shift(away_ms.cast_signed());
            self.silent.timing_set_back(now_ms);
        }
    }
}
