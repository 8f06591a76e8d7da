//! Counts the alerts of one limit over one series. Pure.
//!
//! The observer sees every sample, and a step has only their lowest, average and highest value. A step
//! with values on both sides of the limit counts by its average.

use resources_core::limit::{Bound, is_exceeded};

/// The values of one metric in one step.
#[derive(Debug, Clone, Copy)]
pub(super) struct Step {
    pub(super) start_ms: u64,
    pub(super) lowest: f64,
    pub(super) average: f64,
    pub(super) highest: f64,
}

/// A limit in the unit of its metric.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Rule {
    pub(super) upper: Option<Bound>,
    pub(super) lower: Option<Bound>,
    pub(super) hold_ms: u64,
    pub(super) clear_hold_ms: u64,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Outcome {
    pub(super) alerts: u64,
    pub(super) raised_ms: u64,
    pub(super) brief_peaks: u64,
    /// The time that has values.
    pub(super) covered_ms: u64,
    /// When the last alert was raised.
    pub(super) last_ms: Option<u64>,
}

impl Rule {
    /// Whether any value of `step` exceeds the limit, and whether the step as a whole counts as such.
    fn judge(&self, was_exceeded: bool, step: &Step) -> (bool, bool) {
        let exceeds = |was, value| is_exceeded(self.upper, self.lower, was, value);
        let extremes = [step.lowest, step.highest];
        let touches = extremes.iter().any(|value| exceeds(was_exceeded, *value));
        // One sample beyond `raise` is enough while none returns to `clear`.
        let stays = extremes.iter().all(|value| exceeds(true, *value));
        let is_enough = stays || self.hold_ms == 0 || exceeds(was_exceeded, step.average);
        (touches, touches && is_enough)
    }
}

/// Replays `rule` over `steps`, which are in order. The metric has a value every `period_ms`.
///
/// As in the observer, only measured time counts: a gap of more than three periods counts as one.
pub(super) fn run(
    rule: &Rule,
    steps: &[Step],
    step_ms: u64,
    period_ms: u64,
    now_ms: u64,
) -> Outcome {
    let mut outcome = Outcome::default();
    let (mut holds, mut lasted_ms, mut is_raised, mut is_in_peak) = (false, 0, false, false);
    for (at, step) in steps.iter().enumerate() {
        let next_ms = steps.get(at + 1).map_or(now_ms, |next| next.start_ms);
        let mut length_ms = next_ms.saturating_sub(step.start_ms);
        if length_ms > period_ms.saturating_mul(3) {
            length_ms = period_ms.max(step_ms);
        }
        outcome.covered_ms += length_ms;
        let (touches, is_beyond) = rule.judge(holds || is_raised, step);
        if is_beyond != holds {
            (holds, lasted_ms) = (is_beyond, 0);
        }
        let needed_ms = if holds { rule.hold_ms } else { rule.clear_hold_ms };
        let wait_ms = needed_ms.saturating_sub(lasted_ms);
        lasted_ms += length_ms;
        if holds == is_raised || lasted_ms < needed_ms {
            outcome.raised_ms += if is_raised { length_ms } else { 0 };
        } else if holds {
            (is_raised, is_in_peak) = (true, false);
            outcome.alerts += 1;
            outcome.last_ms = Some(step.start_ms + wait_ms);
            outcome.raised_ms += length_ms - wait_ms;
        } else {
            is_raised = false;
            outcome.raised_ms += wait_ms;
        }
        outcome.brief_peaks += u64::from(is_in_peak && !touches);
        is_in_peak = touches && !is_raised;
    }
    outcome
}

#[cfg(test)]
mod tests;
