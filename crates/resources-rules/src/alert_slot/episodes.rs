//! Groups the episodes of a recurring problem into one alert.
//!
//! An episode is one occurrence of the problem. The first two episodes each get their own alert.
//! The third episode's alert stays open and counts further episodes, until the problem has been
//! absent for a long time. A *workload*, which is CPU or memory usage, is remembered for four weeks.
//!
//! An *outage* is a problem in which something is down, rather than a value being too high or low.
//! All times are by the host's clock for anything that the host measures, and otherwise by the
//! observer's.

use serde::{Deserialize, Serialize};

use super::is_default;
use super::rule::ConditionRule;
use crate::defaults::{
    MINUTE_MS, OUTAGE_MS, OUTLIER_FACTOR, RECURRING_CALM_GAPS, RECURRING_EPISODES,
    RECURRING_MEMORY_MS, RECURRING_METRIC_MEMORIES, RECURRING_MIN_CALM_MS, USUAL_EPISODE_MEMORY_MS,
    USUAL_EPISODES, WORKLOAD_LONG_MS,
};

/// The history of a problem, which is kept from one alert to the next.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Episodes {
    pub(super) count: u32,
    /// When the first episode began.
    pub(super) first_ms: u64,
    /// When the latest episode was noticed.
    pub(super) began_ms: u64,
    /// When the problem was last present; 0 for an adopted alert whose problem was not seen yet.
    pub(super) seen_ms: u64,
    /// The longest time between two episodes.
    pub(super) longest_gap_ms: u64,
    /// The longest recent episodes, longest first. Each has its length, and the time at which it
    /// was recorded.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) longest: Vec<(u64, u64)>,
    /// The longest length that is still usual for an episode. It is derived from `longest`.
    #[serde(rename = "longest_ms")]
    pub(super) usual_ms: u64,
    /// The length of the current episode; see [`extend`](Self::extend).
    pub(super) current_ms: u64,
    /// Whether the previous episode was a long outage. If so, the current episode gets an ordinary
    /// alert instead of counting as recurring.
    pub(super) follows_outage: bool,
    /// Whether the problem has been absent at any moment since this alert was raised.
    pub(super) has_paused: bool,
    /// Whether people were notified that this episode is unusually long or severe. They are then
    /// notified of its end, too.
    pub(super) stands_out: bool,
    /// Whether the current episode is a workload that has returned as before, so that nobody has
    /// been notified of it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_usual: bool,
    /// For a workload: the highest severity of which people were notified, and when.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) worst: Option<(i64, u64)>,
}

impl Episodes {
    pub(super) fn is_recurring(&self, rule: &ConditionRule<'_>) -> bool {
        self.count >= RECURRING_EPISODES && rule.memory_ms() > 0 && !self.follows_outage
    }

    /// Whether the problem has been absent for so long that the next episode counts as the first.
    pub(super) fn is_forgotten(&self, at_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let times = if self.is_recurring(rule) && !rule.is_outage() {
            RECURRING_METRIC_MEMORIES
        } else {
            1
        };
        // A rule that shortens the memory also applies to workloads.
        let is_workload = rule.is_workload() && rule.memory_ms() >= RECURRING_MEMORY_MS;
        let least_ms = if is_workload { USUAL_EPISODE_MEMORY_MS } else { 0 };
        at_ms.saturating_sub(self.seen_ms) >= rule.memory_ms().saturating_mul(times).max(least_ms)
    }

    /// Whether the problem has been absent for long enough to clear its alert.
    pub(super) fn is_calm(&self, at_ms: u64, rule: &ConditionRule<'_>) -> bool {
        let calm_ms =
            self.longest_gap_ms.saturating_mul(RECURRING_CALM_GAPS).max(RECURRING_MIN_CALM_MS);
        !self.is_recurring(rule)
            || at_ms.saturating_sub(self.seen_ms) >= calm_ms.min(rule.memory_ms())
    }

    /// Counts an episode that began at `since_ms` and was noticed at `at_ms`.
    pub(super) fn add(&mut self, since_ms: u64, at_ms: u64) {
        self.began_ms = at_ms;
        match self.count {
            0 => self.first_ms = since_ms,
            _ => self.longest_gap_ms = self.longest_gap_ms.max(at_ms.saturating_sub(self.seen_ms)),
        }
        self.learn_length(at_ms);
        (self.count, self.seen_ms, self.stands_out) = (self.count.saturating_add(1), at_ms, false);
        self.is_usual = false;
    }

    /// Records that the problem is present at `at_ms`, and has been for `lasted_ms` without a break.
    /// Returns the length by which the episode is compared with earlier ones. For a workload that
    /// includes breaks, as hardly any job runs for hours without one.
    pub(super) fn extend(&mut self, at_ms: u64, lasted_ms: u64, rule: &ConditionRule<'_>) -> u64 {
        let seen_ms = std::mem::replace(&mut self.seen_ms, at_ms);
        let passed_ms = if seen_ms == 0 { 0 } else { at_ms.saturating_sub(seen_ms) };
        let whole_ms = self.current_ms.saturating_add(passed_ms);
        let lasted_ms = if rule.is_workload() { whole_ms.max(lasted_ms) } else { lasted_ms };
        self.current_ms = self.current_ms.max(lasted_ms);
        lasted_ms
    }

    /// Updates the usual length with the episode that has ended. The usual length is that of the
    /// longest recent episode, but at most [`OUTLIER_FACTOR`] times that of the second longest, so
    /// that a single long incident does not define what is usual.
    fn learn_length(&mut self, at_ms: u64) {
        // A state from an earlier version has `usual_ms` but no `longest`, so count that length as
        // one episode.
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

    /// The longest brief episode of an outage that recurs only rarely, as with a nightly update.
    /// Long outages are left out, so that one of them does not delay the next.
    fn rare_outage_ms(&self) -> Option<u64> {
        let is_rare =
            self.count >= RECURRING_EPISODES && self.longest_gap_ms >= RECURRING_MIN_CALM_MS;
        self.longest.iter().map(|(length_ms, _)| *length_ms).find(|ms| is_rare && *ms < OUTAGE_MS)
    }

    pub(super) fn is_long_outage(&self, rule: &ConditionRule<'_>) -> bool {
        rule.is_outage() && self.current_ms >= self.long_ms(rule)
    }

    /// How long an episode of a recurring problem must last to cause a notification. It must last
    /// more than twice the usual length, within fixed bounds. For a full disk, and for an outage
    /// that is not rare, it is a fixed time.
    pub(super) fn long_ms(&self, rule: &ConditionRule<'_>) -> u64 {
        let is_full_disk = rule.subject.severity >= crate::severity::FULL
            && rule.kind_of_resource() == Some("disk");
        if rule.is_outage() || is_full_disk {
            let brief_ms = self.rare_outage_ms().filter(|_| rule.is_outage());
            let long_ms = brief_ms.map_or(u64::MAX, |ms| (2 * ms + 1).max(MINUTE_MS));
            return long_ms.min(rule.outage_ms());
        }
        let most_ms =
            rule.memory_ms().min(if rule.is_workload() { WORKLOAD_LONG_MS } else { u64::MAX });
        self.usual_ms.saturating_mul(2).saturating_add(1).min(most_ms).max(OUTAGE_MS)
    }
}
