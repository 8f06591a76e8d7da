use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

const MINUTE_MS: u64 = 60_000;

/// From 90, cleared below 80, with these holds in minutes.
fn rule(hold: u64, clear_hold: u64) -> Rule {
    Rule {
        upper: Some(Bound { raise: 90.0, clear: 80.0 }),
        lower: None,
        hold_ms: hold * MINUTE_MS,
        clear_hold_ms: clear_hold * MINUTE_MS,
    }
}

fn step(minute: u64, [lowest, average, highest]: [u8; 3]) -> Step {
    let [lowest, average, highest] = [lowest, average, highest].map(f64::from);
    Step { start_ms: minute * MINUTE_MS, lowest, average, highest }
}

fn of_steps(rule: &Rule, steps: &[Step], period_minutes: u64) -> Outcome {
    let now_ms = steps.last().map_or(0, |last| last.start_ms + MINUTE_MS);
    run(rule, steps, MINUTE_MS, period_minutes * MINUTE_MS, now_ms)
}

/// One value for each minute.
fn of(rule: &Rule, values: &[u8]) -> Outcome {
    let steps: Vec<_> =
        (0..).zip(values).map(|(minute, value)| step(minute, [*value; 3])).collect();
    of_steps(rule, &steps, 1)
}

#[test]
fn an_alert_is_raised_after_its_hold_and_cleared_after_its_clear_hold() {
    let outcome = of(&rule(3, 2), &[10, 95, 95, 10, 95, 95, 95, 95, 10, 10, 10]);
    let expected = Outcome {
        alerts: 1,
        raised_ms: 3 * MINUTE_MS,
        brief_peaks: 1,
        covered_ms: 11 * MINUTE_MS,
        last_ms: Some(7 * MINUTE_MS),
    };
    assert_eq!(outcome, expected);
}

#[test]
fn values_between_clear_and_raise_neither_raise_nor_clear() {
    assert_eq!(of(&rule(2, 1), &[85, 85, 85]).alerts, 0);
    assert_eq!(of(&rule(2, 1), &[90, 85, 80, 85, 95, 95]).alerts, 1);
    assert_eq!(of(&rule(2, 1), &[90, 85, 79, 85, 95, 95]).alerts, 2);
}

#[test]
fn a_dip_shorter_than_the_clear_hold_is_one_alert() {
    let values = [95, 10, 10, 95];
    assert_eq!([2, 3].map(|clear_hold| of(&rule(1, clear_hold), &values).alerts), [2, 1]);
}

#[test]
fn a_lower_limit_is_raised_below_its_value() {
    let lower = Some(Bound { raise: 10.0, clear: 20.0 });
    let rule = Rule { upper: None, lower, ..rule(1, 1) };
    assert_eq!(of(&rule, &[10, 9, 15, 9, 20, 9]).alerts, 2);
}

#[test]
fn a_peak_within_a_minute_raises_an_alert_only_without_a_hold() {
    let steps = [step(0, [5, 10, 99]), step(1, [5; 3])];
    let outcomes = [0, 1].map(|hold| of_steps(&rule(hold, 1), &steps, 1));
    assert_eq!(outcomes.map(|it| (it.alerts, it.brief_peaks)), [(1, 0), (0, 1)]);
}

#[test]
fn one_high_sample_counts_while_no_other_returns_to_clear() {
    assert_eq!(of_steps(&rule(1, 1), &[step(0, [81, 82, 91])], 1).alerts, 1);
    assert_eq!(of_steps(&rule(1, 1), &[step(0, [79, 82, 91])], 1).alerts, 0);
}

#[test]
fn a_gap_counts_as_one_period() {
    let steps = [step(0, [95; 3]), step(10, [95; 3])];
    let outcomes = [1, 10].map(|period| of_steps(&rule(5, 1), &steps, period));
    assert_eq!(outcomes.map(|it| (it.alerts, it.covered_ms / MINUTE_MS)), [(0, 2), (1, 11)]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn without_holds_each_rise_to_the_limit_is_one_alert(
        highs in prop::collection::vec(any::<bool>(), 0..50),
    ) {
        let values: Vec<u8> = highs.iter().map(|is_high| if *is_high { 90 } else { 0 }).collect();
        let outcome = of(&rule(0, 0), &values);
        let rises = highs.split(|is_high| !is_high).filter(|run| !run.is_empty()).count();
        let minutes = highs.iter().filter(|is_high| **is_high).count();
        prop_assert_eq!((outcome.alerts, outcome.raised_ms / MINUTE_MS), (rises as u64, minutes as u64));
    }
}
