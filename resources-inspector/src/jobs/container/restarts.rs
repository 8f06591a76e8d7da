//! Decides whether the crashes of a container are a restart loop. No I/O, no clock.

use std::collections::VecDeque;

/// So many crashes within the window are a loop. It ends after a whole window without one.
pub(super) const LOOP_RESTARTS: usize = 3;
pub(super) const LOOP_WINDOW_MS: u64 = 10 * 60_000;

/// Crashes within this time may be a wait for a dependency, such as a database that is starting…
const BURST_MS: u64 = 60_000;
/// … which is over once the container is healthy, or has run for this long.
pub(super) const STEADY_MS: u64 = 3_000;

#[derive(Debug, Clone, Default)]
pub(super) struct Restarts {
    /// The last crashes; at most [`LOOP_RESTARTS`].
    times_ms: VecDeque<u64>,
    /// The first crash after a whole window without one.
    first_ms: u64,
    is_loop: bool,
}

impl Restarts {
    pub(super) fn add(&mut self, at_ms: u64) {
        self.times_ms.retain(|ms| is_in_window(*ms, at_ms));
        if self.times_ms.is_empty() {
            (self.first_ms, self.is_loop) = (at_ms, false);
        }
        self.times_ms.truncate(LOOP_RESTARTS - 1);
        self.times_ms.push_front(at_ms);
        self.is_loop |= self.times_ms.len() == LOOP_RESTARTS;
    }

    /// The crashes so far continue a loop whose start is unknown.
    pub(super) const fn continue_loop(&mut self) {
        (self.first_ms, self.is_loop) = (0, true);
    }

    pub(super) fn is_looping(&self, is_steady: bool, now_ms: u64) -> bool {
        self.times_ms.front().is_some_and(|last_ms| {
            let was_burst = is_steady && last_ms.abs_diff(self.first_ms) < BURST_MS;
            self.is_loop && is_in_window(*last_ms, now_ms) && !was_burst
        })
    }
}

pub(super) const fn is_in_window(at_ms: u64, now_ms: u64) -> bool {
    now_ms.abs_diff(at_ms) < LOOP_WINDOW_MS
}
