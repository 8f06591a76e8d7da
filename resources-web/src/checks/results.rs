//! Keeps the latest results of each check, for the strip of recent results that the dashboard
//! shows. It does no I/O.
//!
//! History cannot provide these results. It stores a value for each report of each location, but no
//! verdicts, and it cannot tell a new attempt from a repeated report of the previous one.

use std::collections::{BTreeMap, VecDeque};

use resources_model::calendar::DAY_MS;
use resources_model::checks::{Verdict, Vote};
use serde::{Deserialize, Serialize};

use super::is_failure;
use crate::defaults::{MAX_CHECK_RESULTS, MAX_CHECKS_WITH_RESULTS};
use crate::protocol::{Check, CheckResult};

/// A gap in the results that is shorter than this, such as a restart of the hub or a checker,
/// leaves no "unknown" entry in the strip.
const MIN_GAP_MS: u64 = 15_000;

/// Locations report the same attempt repeatedly. An attempt whose time is at most this much before
/// the last recorded attempt counts as already recorded. An even earlier time counts as a new
/// attempt, because it must come from a different clock, such as another location's.
const REPEATS_WITHIN_MS: u64 = 120_000;

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct LatestResults(BTreeMap<Box<str>, Strip>);

/// The latest results of one check.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Strip {
    /// The oldest first.
    results: VecDeque<CheckResult>,
    /// When the newest recorded attempt began, by the clock of its location.
    attempt_ms: u64,
    /// When any location last reported the check, by the server's clock.
    listed_ms: u64,
}

impl LatestResults {
    /// Adds the new results of `checks`, and forgets checks that no location has reported for a
    /// day.
    pub(crate) fn record(&mut self, checks: &[Check], now_ms: u64) {
        self.0.retain(|_, strip| now_ms.saturating_sub(strip.listed_ms) < DAY_MS);
        for check in checks.iter().filter(|check| check.job.is_none()) {
            if self.0.len() < MAX_CHECKS_WITH_RESULTS || self.0.contains_key(&check.name) {
                self.0.entry(check.name.clone()).or_default().record(check, now_ms);
            }
        }
    }

    /// Marks the beginning of a time without results, because the server stops.
    pub(crate) fn interrupt(&mut self, at_ms: u64) {
        for strip in self.0.values_mut().filter(|strip| strip.verdict() != Verdict::Unknown) {
            strip.push(CheckResult { at_ms, verdict: Verdict::Unknown, duration_ms: None });
        }
    }

    /// The last `count` results of `check`, the oldest first.
    pub(crate) fn of(&self, check: &str, count: usize) -> Vec<CheckResult> {
        let Some(Strip { results, .. }) = self.0.get(check) else { return Vec::new() };
        results.range(results.len().saturating_sub(count)..).copied().collect()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Strip {
    fn verdict(&self) -> Verdict {
        self.results.back().map_or(Verdict::Unknown, |last| last.verdict)
    }

    fn push(&mut self, result: CheckResult) {
        if self.results.len() >= MAX_CHECK_RESULTS {
            self.results.pop_front();
        }
        self.results.push_back(result);
    }

    fn record(&mut self, check: &Check, now_ms: u64) {
        self.listed_ms = now_ms;
        let (verdict, results) = (check.verdict, &mut self.results);
        let is_short_gap = |last: &CheckResult| {
            last.verdict == Verdict::Unknown && now_ms.saturating_sub(last.at_ms) < MIN_GAP_MS
        };
        if verdict != Verdict::Unknown && results.back().is_some_and(is_short_gap) {
            results.pop_back();
        }
        // Each location makes its own attempts, but the strip shows one entry for each round. So
        // only the attempts of the first location that has any add an entry.
        let repeats = self.attempt_ms.saturating_sub(REPEATS_WITHIN_MS)..=self.attempt_ms;
        let attempt_ms = check.places.iter().find_map(|location| location.attempt_ms);
        let attempt_ms = attempt_ms.filter(|attempt_ms| !repeats.contains(attempt_ms));
        let last_ms = results.back().map_or(0, |last| last.at_ms);
        if attempt_ms.is_none() && verdict == self.verdict() {
            return;
        }
        self.attempt_ms = attempt_ms.unwrap_or(self.attempt_ms);
        let at_ms = attempt_ms.unwrap_or(now_ms).max(last_ms).min(now_ms);
        self.push(CheckResult { at_ms, verdict, duration_ms: median_duration_ms(check) });
    }
}

fn median_duration_ms(check: &Check) -> Option<f64> {
    let agreeing = check.places.iter().filter(|location| match check.verdict {
        Verdict::Up => location.vote == Vote::Up,
        verdict => verdict == Verdict::Down && is_failure(location.vote),
    });
    let mut times: Vec<f64> = agreeing.filter_map(|location| location.duration_ms).collect();
    times.sort_by(f64::total_cmp);
    let upper = *times.get(times.len() / 2)?;
    Some(upper.midpoint(times[(times.len() - 1) / 2]))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Records `shop` at `now_s`. Each location has a vote, and the second in which its attempt
    /// began.
    fn record(results: &mut LatestResults, now_s: u64, verdict: &str, votes: &[(&str, u64)]) {
        let locations = votes.iter().zip(1..).map(|((vote, attempt_s), number)| {
            let attempt_ms = (*vote != "unknown").then_some(attempt_s * 1_000);
            json!({"host": "a", "vote": vote, "attempt_ms": attempt_ms, "duration_ms": number * 10})
        });
        let locations: Vec<_> = locations.collect();
        let check = json!({"name": "shop", "verdict": verdict, "in_maintenance": false, "places": locations});
        results.record(&[serde_json::from_value(check).unwrap()], now_s * 1_000);
    }

    fn strip(results: &LatestResults) -> String {
        let describe = |it: CheckResult| format!("{} {:?}", it.at_ms / 1_000, it.verdict);
        results.of("shop", 50).into_iter().map(describe).collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn a_round_of_several_locations_is_one_result_with_their_verdict() {
        let results = &mut LatestResults::default();
        record(results, 1, "unknown", &[("unknown", 0)]);
        record(results, 12, "up", &[("up", 10), ("up", 5), ("down", 7)]);
        record(results, 36, "up", &[("up", 10), ("up", 35), ("down", 7)]);
        record(results, 42, "up", &[("up", 40), ("up", 35), ("down", 37)]);
        record(results, 66, "down", &[("up", 40), ("down", 65), ("down", 37)]);
        assert_eq!(strip(results), "10 Up, 40 Up, 66 Down");
        let times: Vec<_> = results.of("shop", 2).iter().map(|it| it.duration_ms).collect();
        assert_eq!(times, [Some(15.0), Some(25.0)]);
    }

    #[test]
    fn a_time_without_results_is_one_unknown_entry_unless_it_is_short() {
        let results = &mut LatestResults::default();
        record(results, 10, "up", &[("up", 10)]);
        record(results, 11, "unknown", &[("unknown", 0)]);
        assert_eq!(strip(results), "10 Up, 11 Unknown");
        record(results, 14, "up", &[("up", 10)]);
        assert_eq!(strip(results), "10 Up");
        record(results, 20, "unknown", &[("unknown", 0)]);
        record(results, 60, "unknown", &[("unknown", 0)]);
        record(results, 100, "up", &[("up", 99)]);
        assert_eq!(strip(results), "10 Up, 20 Unknown, 99 Up");
        results.interrupt(105_000);
        record(results, 900, "up", &[("up", 899)]);
        assert!(strip(results).ends_with("99 Up, 105 Unknown, 899 Up"));
    }

    #[test]
    fn old_results_and_removed_checks_are_forgotten() {
        let results = &mut LatestResults::default();
        (1..=60).for_each(|second| record(results, second, "up", &[("up", second)]));
        assert_eq!(results.of("shop", 99).first().unwrap().at_ms, 11_000);
        results.record(&[], 60_000 + DAY_MS);
        assert!(results.is_empty());
    }
}
