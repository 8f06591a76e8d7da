use proptest::prelude::*;

use super::*;

const NOW_MS: u64 = 1_790_000_123_456;
const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

fn last(length_ms: u64) -> Range {
    Range { from_ms: NOW_MS - length_ms, to_ms: NOW_MS }
}

fn planned(range: Range, points: usize) -> (&'static str, u64) {
    let plan = Plan::new(range, points, &Retention::default(), Samples::default(), NOW_MS);
    (plan.tier.name(), plan.grid.step_ms)
}

#[test]
fn the_tier_follows_from_range_and_points() {
    for (range, points, expected) in [
        (last(2 * MINUTE_MS), 1000, ("raw", 1_000)),
        (last(5 * MINUTE_MS), 100, ("raw", 4_000)),
        (last(5 * MINUTE_MS), 10, ("10s", 40_000)),
        (last(HOUR_MS), 1000, ("raw", 4_000)),
        (last(3 * HOUR_MS), 1000, ("10s", 20_000)),
        (last(DAY_MS), 1000, ("1m", 120_000)),
        (last(DAY_MS), 2000, ("10s", 50_000)),
        (last(14 * DAY_MS), 1000, ("1m", 21 * MINUTE_MS)),
        (last(15 * DAY_MS), 1000, ("1h", HOUR_MS)),
        (last(730 * DAY_MS), 1000, ("1h", 18 * HOUR_MS)),
    ] {
        assert_eq!(planned(range, points), expected, "{range:?} in {points}");
    }
}

#[test]
fn an_old_short_range_is_read_from_a_tier_that_still_has_it() {
    for (days, expected) in [(0, "raw"), (2, "raw"), (3, "1m"), (30, "1h"), (3000, "1h")] {
        let to_ms = NOW_MS - days * DAY_MS - 10 * MINUTE_MS;
        let range = Range { from_ms: to_ms - 10 * MINUTE_MS, to_ms };
        assert_eq!(planned(range, 1000).0, expected, "{days} days ago");
    }
}

#[test]
fn single_samples_have_columns_of_their_interval() {
    for (interval_ms, step_ms) in
        [(None, 1_000), (Some(100), 100), (Some(333), 400), (Some(5_000), 5_000)]
    {
        let samples = Samples { interval_ms, ..Samples::default() };
        let plan = Plan::new(last(MINUTE_MS), 1000, &Retention::default(), samples, NOW_MS);
        assert_eq!((plan.tier, plan.grid.step_ms), (Tier::Raw, step_ms));
    }
}

#[test]
fn the_minutes_of_an_old_alert_have_single_samples() {
    let range = Range { from_ms: NOW_MS - 99 * DAY_MS, to_ms: NOW_MS - 99 * DAY_MS + MINUTE_MS };
    let samples = Samples { is_kept_for_alert: true, ..Samples::default() };
    assert_eq!(Plan::new(range, 1000, &Retention::default(), samples, NOW_MS).tier, Tier::Raw);
}

#[test]
fn an_instant_is_in_the_column_that_starts_before_it() {
    let grid = Grid { start_ms: 1_000, step_ms: 10, columns: 3 };
    let columns = [999, 1_000, 1_009, 1_010, 1_029, 1_030].map(|ms| grid.column(ms));
    assert_eq!(columns, [None, Some(0), Some(0), Some(1), Some(2), None]);
    assert_eq!(grid.starts_ms().collect::<Vec<_>>(), [1_000, 1_010, 1_020]);
}

proptest! {
    #[test]
    fn a_grid_covers_its_range_in_at_most_the_requested_columns(
        from_ms in 0_u64..2_000_000_000_000,
        length_ms in 1_u64..200_000_000_000,
        points in 1_usize..=10_000,
        unit_ms in prop::sample::select(&[1_u64, 333, 1_000, 10_000, 60_000, 3_600_000]),
    ) {
        let range = Range { from_ms, to_ms: from_ms + length_ms };
        let grid = Grid::over(range, points, unit_ms);
        prop_assert!((1..=points).contains(&grid.columns), "{grid:?}");
        prop_assert_eq!(grid.step_ms % unit_ms, 0);
        prop_assert_eq!(grid.start_ms % unit_ms, 0);
        prop_assert!(grid.start_ms <= from_ms && grid.end_ms() >= range.to_ms, "{grid:?}");
        prop_assert!(grid.end_ms() - range.to_ms < grid.step_ms, "a column too many: {grid:?}");
        // As narrow as the points allow, but for one column that alignment may cost.
        let narrow = length_ms / (points.max(2) as u64 - 1) + unit_ms * 2;
        prop_assert!(grid.step_ms <= narrow, "{grid:?}");
    }

    #[test]
    fn a_plan_has_the_requested_resolution_when_any_tier_has_it(
        ago_ms in 0_u64..1000 * DAY_MS,
        length_ms in 1_u64..1000 * DAY_MS,
        points in 1_usize..=10_000,
    ) {
        let to_ms = NOW_MS - ago_ms;
        let range = Range { from_ms: to_ms - length_ms, to_ms };
        let plan = Plan::new(range, points, &Retention::default(), Samples::default(), NOW_MS);
        let tier = plan.tier;
        let wanted_ms = length_ms / points as u64;
        let oldest_s = |tier| Retention::default().oldest_s(tier, NOW_MS);
        let covers = |tier| range.from_ms + SLACK_MS >= oldest_s(tier) * 1000;
        for finer in Tier::ALL.into_iter().filter(|finer| *finer < tier) {
            prop_assert!(tier.width_ms() <= wanted_ms || !covers(finer), "{plan:?}");
        }
        prop_assert!(covers(tier) || tier == Tier::Hour);
    }
}
