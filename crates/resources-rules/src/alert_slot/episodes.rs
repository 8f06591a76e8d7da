//! One alert for a problem that keeps returning.
//!
//! The first episodes each have an alert. That of the third stays open and counts the following ones, until
//! the problem has been absent for long. Times named `at_ms` are by the clock that times the condition.

use serde::{Deserialize, Serialize};

use super::rule::ConditionRule;
use crate::defaults::{
    OUTAGE_MS, OUTLIER_FACTOR, RECURRING_CALM_GAPS, RECURRING_EPISODES, RECURRING_METRIC_MEMORIES,
    RECURRING_MIN_CALM_MS, USUAL_EPISODE_MEMORY_MS, USUAL_EPISODES,
};

/// What is remembered of a problem from one alert to the next.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Episodes {
    pub(super) count: u32,
    pub(super) first_ms: u64,
    /// When the latest episode was noticed, and when the problem was last present.
    pub(super) began_ms: u64,
    pub(super) seen_ms: u64,
    pub(super) longest_gap_ms: u64,
    /// The lengths of its longest recent episodes, longest first, each with a time in it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) longest: Vec<(u64, u64)>,
    /// The length of a long but usual episode, by those.
    #[serde(rename = "longest_ms")]
    pub(super) usual_ms: u64,
    /// The longest time that it was present without a break in this episode.
    pub(super) current_ms: u64,
    /// Whether the previous episode was a long outage. The next failure then has an ordinary alert.
    pub(super) follows_outage: bool,
    /// Whether the problem has been absent since this alert was raised.
    pub(super) has_paused: bool,
    /// Whether people were told that this episode stands out. They are then told its end, too.
    pub(super) stands_out: bool,
}

impl Episodes {
    pub(super) fn is_recurring(&self, rule: &ConditionRule<'_>) -> bool {
        self.count >= RECURRING_EPISODES && rule.memory_ms() > 0 && !self.follows_outage
    }

    pub(super) fn is_forgotten(&self, at_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let times = if self.is_recurring(rule) && !rule.is_outage() {
            RECURRING_METRIC_MEMORIES
        } else {
            1
        };
        at_ms.saturating_sub(self.seen_ms) >= rule.memory_ms().saturating_mul(times)
    }

    pub(super) fn is_calm(&self, at_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let calm_ms =
            self.longest_gap_ms.saturating_mul(RECURRING_CALM_GAPS).max(RECURRING_MIN_CALM_MS);
        !self.is_recurring(rule)
            || at_ms.saturating_sub(self.seen_ms) >= calm_ms.min(rule.memory_ms())
    }

    pub(super) fn add(&mut self, since_ms: u64, at_ms: u64) {
        self.began_ms = at_ms;
        match self.count {
            0 => self.first_ms = since_ms,
            _ => self.longest_gap_ms = self.longest_gap_ms.max(at_ms.saturating_sub(self.seen_ms)),
        }
        self.learn_length(at_ms);
        (self.count, self.seen_ms, self.stands_out) = (self.count.saturating_add(1), at_ms, false);
    }

    /// Takes the length of the episode that has ended. One incident of the past is no measure of what is
    /// usual, so the longest episode counts only as far as the second longest supports it.
    fn learn_length(&mut self, at_ms: u64) {
        // An earlier version stored only the result.
        if self.longest.is_empty() {
            self.longest.push((self.usual_ms, at_ms));
        }
        self.longest.push((std::mem::take(&mut self.current_ms), at_ms));
        let is_recent = |seen_ms: u64| at_ms.abs_diff(seen_ms) < USUAL_EPISODE_MEMORY_MS;
        self.longest.retain(|(length_ms, seen_ms)| *length_ms > 0 && is_recent(*seen_ms));
        self.longest.sort_unstable_by(|one, other| other.cmp(one));
        self.longest.truncate(USUAL_EPISODES);
        self.usual_ms = match *self.longest {
            [] => 0,
            [(only_ms, _)] => only_ms,
            [(first_ms, _), (second_ms, _), ..] => {
                first_ms.min(second_ms.saturating_mul(OUTLIER_FACTOR))
            }
        };
    }

    pub(super) fn is_long_outage(&self, rule: &ConditionRule<'_>) -> bool {
        rule.is_outage() && self.current_ms >= self.long_ms(rule)
    }

    /// How long an episode of a recurring problem must last to notify.
    pub(super) fn long_ms(&self, rule: &ConditionRule<'_>) -> u64 {
        let is_full_disk = rule.subject.severity >= crate::severity::FULL
            && rule.kind_of_resource() == Some("disk");
        if rule.is_outage() || is_full_disk {
            return rule.outage_ms();
        }
        self.usual_ms.saturating_mul(2).saturating_add(1).min(rule.memory_ms()).max(OUTAGE_MS)
    }
}
