//! Tests which sample of a host counts as the newest, in whatever order they arrive.

use super::*;

#[test]
fn within_a_run_the_sequence_decides_whatever_the_clock_says() {
    let mut fleet = Fleet::new(1);
    assert_eq!(fleet.receive(sample("r", 1, 1_000), 0), Applied::Newest);
    assert_eq!(fleet.receive(sample("r", 3, 900), 0), Applied::Newest);
    assert_eq!(fleet.receive(sample("r", 2, 800), 0), LATE);
    assert_eq!(latest(&fleet), (900.into(), 3.into()));
    assert_eq!(
        fleet.table.get("a").unwrap().point_times(),
        [800, 900],
        "1,000 was before the clock was set"
    );
}

#[test]
fn between_runs_the_timestamp_decides() {
    let mut fleet = Fleet::new(1);
    assert_eq!(fleet.receive(sample("new", 0, 2_000), 0), Applied::Newest);
    assert_eq!(fleet.receive(sample("old", 99, 1_000), 0), LATE);
    assert_eq!(latest(&fleet), (2_000.into(), 0.into()));
}

#[test]
fn a_clock_set_back_freezes_a_host_for_a_minute_at_most() {
    let mut fleet = Fleet::new(1);
    fleet.receive(sample("old", 7, 9_000_000), 1_000);
    assert_eq!(fleet.receive(sample("new", 0, 500), 60_000), LATE);
    assert_eq!(fleet.receive(sample("new", 1, 600), 61_001), Applied::Newest);
    assert_eq!(latest(&fleet), (600.into(), 1.into()));
    assert_eq!(fleet.table.get("a").unwrap().point_times(), [500, 600]);
}

#[test]
fn a_duplicate_changes_nothing() {
    let mut fleet = Fleet::new(1);
    fleet.receive(sample("r", 1, 1_000), 0);
    fleet.receive(sample("r", 2, 2_000), 0);
    fleet.changes();
    assert_eq!(fleet.receive(sample("r", 2, 2_000), 5), Applied::Duplicate);
    assert_eq!(fleet.receive(sample("r", 1, 1_000), 5), Applied::Duplicate);
    assert!(!fleet.has_changes());
}

#[test]
fn samples_without_a_sequence_are_ordered_by_time() {
    let mut fleet = Fleet::new(1);
    assert_eq!(fleet.receive(analysis("a", 2_000, 20.0), 0), Applied::Newest);
    assert_eq!(fleet.receive(analysis("a", 1_000, 10.0), 0), LATE);
    assert_eq!(fleet.receive(analysis("a", 2_000, 20.0), 0), Applied::Duplicate);
    assert_eq!(hosts(&fleet)[0]["cpu_percentage"], 20.0);
}

#[test]
fn a_backlog_is_counted_and_leaves_the_latest_alone() {
    let mut fleet = Fleet::new(1);
    fleet.receive(sample("r", 1_000, 1_000_000), 1_000_000);
    fleet.changes();
    let apply = |fleet: &mut Fleet, sequence: u64, received_ms| {
        let applied = fleet.receive(sample("r", sequence, sequence * 1_000), received_ms);
        (applied, fleet.has_changes())
    };
    assert_eq!(apply(&mut fleet, 999, 1_000_001), (LATE, true), "overtaken, no backlog");
    assert_eq!(hosts(&fleet)[0].get("late_samples"), None);
    fleet.changes();

    // Enough samples to fill the sparkline, and then some that are too old to be kept at all.
    for sequence in (800..900).rev().chain(300..400) {
        assert_eq!(apply(&mut fleet, sequence, 1_002_000).0, LATE);
    }
    let host = &hosts(&fleet)[0];
    assert_eq!((&host["late_samples"], &host["late_ms"]), (&json!(200), &json!(1_002_000)));
    assert_eq!(latest(&fleet), (1_000_000.into(), 1_000.into()));
    assert_eq!(apply(&mut fleet, 850, 1_002_001).0, Applied::Duplicate, "a duplicate is not late");
    assert_eq!(apply(&mut fleet, 850, 1_002_001).0, Applied::Duplicate);

    fleet.receive(sample("r", 1_001, 1_001_000), 1_003_000);
    assert_eq!(hosts(&fleet)[0]["late_samples"], 200, "a newer sample keeps the count");
}
