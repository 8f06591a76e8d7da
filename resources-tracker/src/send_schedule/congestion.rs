//! Chooses the period for `--send-every auto` from the time that the broker takes to confirm a
//! message.
//!
//! The period grows within seconds and shrinks within minutes. Three things keep a fleet from
//! oscillating: a range of delays in which nothing changes, a random wait before each step down to
//! a shorter period, and doubling that wait whenever a step down had to be reversed.

use std::time::Duration;

/// The periods to choose from.
const PERIODS_MS: [u64; 4] = [0, 2_000, 5_000, MAX_PERIOD_MS];
pub(super) const MAX_PERIOD_MS: u64 = 10_000;

/// The broker counts as slow above `SLOW` and as prompt below `PROMPT`. Both are delays on top of
/// the network's round trip.
const SLOW: Duration = Duration::from_millis(500);
const PROMPT: Duration = Duration::from_millis(200);

/// Above this delay, jump straight to the longest period. The broker's backlog would grow too much
/// if the period rose one step at a time.
const OVERLOADED: Duration = Duration::from_secs(2);

/// The round trip is estimated as the shortest delay so far, but at most this. The cap matters for
/// a tracker that starts while the broker is slow.
const MAX_ROUND_TRIP: Duration = Duration::from_millis(500);

/// How long the broker must stay slow before the period grows. A single disk stall changes nothing.
const SLOW_FOR_MS: u64 = 3_000;

/// How long the broker must stay prompt before the period shrinks, initially and at most. Each
/// actual wait is a random multiple of that, between 1 and 3.
const FIRST_WAIT_MS: u64 = 60_000;
const MAX_WAIT_MS: u64 = 32 * FIRST_WAIT_MS;

#[derive(Debug)]
pub(super) struct Congestion {
    /// The index of the current period in [`PERIODS_MS`].
    level: usize,
    round_trip: Duration,
    /// Since when the broker has been slow, counted anew after each step up.
    slow_since_ms: Option<u64>,
    /// When the next step down is due.
    step_down_ms: Option<u64>,
    /// When the last step was taken, if it was a step down.
    stepped_down_ms: Option<u64>,
    /// The current base of the random wait before a step down.
    wait_ms: u64,
    random: fastrand::Rng,
}

impl Congestion {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            level: 0,
            round_trip: MAX_ROUND_TRIP,
            slow_since_ms: None,
            step_down_ms: None,
            stepped_down_ms: None,
            wait_ms: FIRST_WAIT_MS,
            random: fastrand::Rng::with_seed(seed),
        }
    }

    /// Takes the latest confirm delay, once in each period, and returns the next period.
    pub(super) fn period_ms(&mut self, delay: Option<Duration>, now_ms: u64) -> u64 {
        self.round_trip = self.round_trip.min(delay.unwrap_or(Duration::MAX));
        match delay.map(|delay| delay - self.round_trip) {
            Some(queued) if queued > SLOW => self.on_slow_confirm(queued, now_ms),
            Some(queued) if queued < PROMPT => self.on_prompt_confirm(now_ms),
            _ => self.slow_since_ms = None,
        }
        // If the wait for a step down ends while the broker is not prompt, discard it and draw a
        // new one later. Otherwise all trackers would step down together once the broker recovers.
        self.step_down_ms.take_if(|due_ms| *due_ms <= now_ms);
        PERIODS_MS[self.level]
    }

    fn on_slow_confirm(&mut self, queued: Duration, now_ms: u64) {
        if now_ms - *self.slow_since_ms.get_or_insert(now_ms) < SLOW_FOR_MS {
            return;
        }
        let highest = PERIODS_MS.len() - 1;
        self.level = if queued > OVERLOADED { highest } else { highest.min(self.level + 1) };
        (self.slow_since_ms, self.step_down_ms) = (Some(now_ms), None);
        if let Some(down_ms) = self.stepped_down_ms.take() {
            let was_too_early = now_ms - down_ms < 3 * MAX_WAIT_MS;
            self.wait_ms =
                if was_too_early { (2 * self.wait_ms).min(MAX_WAIT_MS) } else { FIRST_WAIT_MS };
        }
    }

    fn on_prompt_confirm(&mut self, now_ms: u64) {
        self.slow_since_ms = None;
        if self.level == 0 {
            return;
        }
        let due_ms = || now_ms + self.random.u64(self.wait_ms..3 * self.wait_ms);
        if now_ms >= *self.step_down_ms.get_or_insert_with(due_ms) {
            self.level -= 1;
            (self.step_down_ms, self.stepped_down_ms) = (None, Some(now_ms));
        }
    }
}
