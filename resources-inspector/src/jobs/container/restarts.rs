//! Decides whether a container's crashes are a restart loop. This module does no I/O and reads no
//! clock.

use std::collections::VecDeque;

/// This many crashes within [`LOOP_WINDOW_MS`] are a loop. It ends after a whole window without a
/// crash.
pub(super) const LOOP_RESTARTS: usize = 3;
pub(super) const LOOP_WINDOW_MS: u64 = 10 * 60_000;

/// If a container crashes again within this time of a loop's last crash, that is a *relapse*, and
/// the earlier loop continues. It then ends only after this long without a crash.
const RELAPSE_MS: u64 = 60 * 60_000;
/// Crashes that all fall within this time are a burst, and may only mean that the container is
/// waiting for a dependency, such as a starting database.
const BURST_MS: u64 = 60_000;
/// Such a burst is over once the container is healthy, or has run for this long.
pub(super) const STEADY_MS: u64 = 3_000;

#[derive(Debug, Clone, Default)]
pub(super) struct Restarts {
    /// The times of the last crashes, newest first; at most [`LOOP_RESTARTS`].
    times_ms: VecDeque<u64>,
    /// The time of the first crash after a whole window without one.
    first_ms: u64,
    is_loop: bool,
    has_relapsed: bool,
}

impl Restarts {
    /// Counts a crash, and starts a restart loop at the third crash in ten minutes.
    pub(super) fn add(&mut self, at_ms: u64) {
        let is_relapse = self.is_loop
            && self.times_ms.front().is_some_and(|last_ms| {
                last_ms.abs_diff(self.first_ms) >= BURST_MS && at_ms.abs_diff(*last_ms) < RELAPSE_MS
            });
        self.times_ms.retain(|ms| is_in_window(*ms, at_ms));
        if self.times_ms.is_empty() {
            self.first_ms = if is_relapse { self.first_ms } else { at_ms };
            (self.is_loop, self.has_relapsed) = (is_relapse, is_relapse);
        }
        self.times_ms.truncate(LOOP_RESTARTS - 1);
        self.times_ms.push_front(at_ms);
        self.is_loop |= self.times_ms.len() == LOOP_RESTARTS;
    }

    /// Treats the crashes so far as part of a loop whose start is unknown.
    pub(super) const fn continue_loop(&mut self) {
        (self.first_ms, self.is_loop) = (0, true);
    }

    /// Whether the container is in a restart loop at `now_ms`. `is_steady` means that it is
    /// running, and is healthy or has run for `STEADY_MS`.
    pub(super) fn is_looping(&self, is_steady: bool, now_ms: u64) -> bool {
        self.times_ms.front().is_some_and(|last_ms| {
            let was_burst = is_steady && last_ms.abs_diff(self.first_ms) < BURST_MS;
            let calm_ms = if self.has_relapsed { RELAPSE_MS } else { LOOP_WINDOW_MS };
            self.is_loop && now_ms.abs_diff(*last_ms) < calm_ms && !was_burst
        })
    }
}

pub(super) const fn is_in_window(at_ms: u64, now_ms: u64) -> bool {
    now_ms.abs_diff(at_ms) < LOOP_WINDOW_MS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loop_that_returns_each_quarter_of_an_hour_ends_only_once_in_between() {
        let mut restarts = Restarts::default();
        let looping = [0, 1, 2, 3, 9].map(|round| {
            [0, 30_000, 70_000].into_iter().for_each(|ms| restarts.add(round * 900_000 + ms));
            restarts.is_looping(true, round * 900_000 + 899_000)
        });
        assert_eq!(looping, [false, true, true, true, false]);
    }
}
