//! Tests which times the lists of check locations cover.

use super::*;

#[test]
fn a_failure_includes_the_time_of_its_retry() {
    let mut stored = Stored::new(100);
    stored.write([
        listing("p", 22, &[("shop", "ok", 0)]),
        listing("p", 23, &[("shop", "answered", 20)]),
        listing("p", 40, &[("shop", "failed", 20)]),
        listing("p", 60, &[("shop", "ok", 50)]),
    ]);
    assert_eq!(stored.check("shop"), (30, 30, "20-50 status 503 @p".into()));
}

#[test]
fn failures_are_an_outage_only_after_the_first_success() {
    let mut stored = Stored::new(3 * DAY_S);
    stored.write([listing("p", 30, &[("shop", "failed", 0)])]);
    assert_eq!(stored.check("shop"), (0, 0, String::new()));
    stored.write([
        listing("p", 50, &[("shop", "ok", 40)]),
        listing("p", 70, &[("shop", "failed", 60)]),
    ]);
    assert_eq!(stored.check("shop"), (20, 10, "60-70 timed out @p".into()));
    // So many restarts of the checker that the success is not among the spans of the last day.
    stored.write((1..30).map(|at| listing("p", at * 100 + 5, &[("shop", "failed", at * 100)])));
    stored.write([listing("p", 3 * DAY_S, &[("shop", "failed", DAY_S)])]);
    let (day, _) =
        stored.read(SubjectInput::new(Subject::Check("shop".into())), Period::Day).unwrap();
    assert_eq!(day.down_ms, DAY_S * 1_000);
}

#[test]
fn a_late_location_corrects_the_past() {
    let mut stored = Stored::new(100);
    stored.write([passed_once("shop"), listing("p", 90, &[("shop", "failed", 10)])]);
    assert_eq!(stored.check("shop"), (0, 80, "10-90 timed out @p".into()));
    stored.write([listing("q", 50, &[("shop", "ok", 0)])]);
    assert_eq!(stored.check("shop"), (50, 40, "50-90 timed out @p".into()));
}

#[test]
fn targets_that_fail_together_are_down_unless_another_location_reaches_them() {
    let mut stored = Stored::new(200);
    let cut_off = [("a", "failed", 25), ("b", "failed", 45)];
    stored.write([
        listing("p", 20, &[("a", "ok", 0), ("b", "ok", 0)]),
        listing("p", 48, &cut_off),
        listing("p", 98, &cut_off),
        listing("p", 120, &[("a", "ok", 100), ("b", "ok", 110)]),
    ]);
    assert_eq!(stored.check("a"), (45, 75, "25-100 timed out @p".into()));
    stored.write([listing("q", 120, &[("b", "ok", 0)])]);
    assert_eq!(stored.check("b"), (120, 0, String::new()));
    // Store the span as an earlier version did.
    stored.connect().execute("UPDATE check_span SET cause = NULL WHERE name = ''", []).unwrap();
    assert_eq!(stored.check("a"), (45, 0, String::new()));
}

#[test]
fn being_cut_off_does_not_hide_an_earlier_outage() {
    let mut stored = Stored::new(200);
    stored.write([
        passed_once("a"),
        listing("p", 10, &[("a", "failed", 0), ("b", "ok", 0)]),
        listing("p", 60, &[("a", "failed", 0), ("b", "failed", 50)]),
        listing("p", 70, &[("a", "failed", 0), ("b", "failed", 50)]),
        listing("p", 90, &[("a", "failed", 0), ("b", "ok", 70)]),
    ]);
    assert_eq!(stored.check("a"), (0, 90, "0-90 timed out @p".into()));
    stored.connect().execute("UPDATE check_span SET cause = NULL WHERE name = ''", []).unwrap();
    assert_eq!(stored.check("a"), (0, 70, "0-90 timed out @p".into()));
}

#[test]
fn being_cut_off_counts_from_the_first_list_that_reports_it() {
    let mut stored = Stored::new(200);
    stored.write([
        passed_once("a"),
        listing("p", 10, &[("a", "answered", 0), ("b", "failed", 0)]),
        listing("p", 40, &[("a", "failed", 0), ("b", "failed", 0)]),
        listing("p", 90, &[("a", "failed", 0), ("b", "failed", 0)]),
    ]);
    assert_eq!(stored.check("a"), (0, 90, "0-90 status 503 @p".into()));
    stored.connect().execute("UPDATE check_span SET cause = NULL WHERE name = ''", []).unwrap();
    assert_eq!(stored.check("a"), (0, 40, "0-40 status 503 @p".into()));
}

#[test]
fn no_list_covers_the_time_before_its_host_started() {
    let mut stored = Stored::new(100 * DAY_S);
    let mut body = listing("p", 100 * DAY_S, &[("shop", "ok", 0)]);
    body["uptime_seconds"] = 60.into();
    stored.write([body]);
    assert_eq!(stored.check("shop").0, 60);
}

#[test]
fn results_of_a_clock_that_was_ahead_are_replaced_by_later_ones() {
    let mut stored = Stored::new(0);
    stored.write([listing("p", 3_700, &[("shop", "failed", 3_600)])]);
    stored.now_s = 3 * DAY_S;
    stored.write([listing("p", 3 * DAY_S, &[("shop", "ok", 200)])]);
    assert_eq!(stored.check("shop"), (3 * DAY_S - 200, 0, String::new()));
    let (day, _) =
        stored.read(SubjectInput::new(Subject::Check("shop".into())), Period::Day).unwrap();
    assert_eq!(day.up_ms, DAY_S * 1_000);
}

#[test]
fn maintenance_covers_a_failure_until_the_next_result_and_no_longer() {
    use crate::uptime::timeline::{Downtime, Segment};
    let cases =
        [(150_000..230_000, 230_000), (150_000..300_000, 200_000), (50_000..230_000, 200_000)];
    for (failed, end_ms) in cases {
        let failure = Some(Downtime { cause: "refused".into(), locations: Vec::new() });
        let next = Segment { time: failed.end..400_000, failure: None };
        let mut windows = vec![155_000..200_000, 100_000..160_000];
        let segments = [Segment { time: failed, failure }, next];
        crate::uptime::check::extend_to_next_result(&mut windows, &segments);
        assert_eq!(windows, std::slice::from_ref(&(100_000..end_ms)));
    }
}

#[test]
fn a_verdict_holds_through_a_short_unknown_time() {
    let before = [segment(0..10, Some("")), segment(10..20, None), segment(400..500, None)];
    for (last, expected) in [
        (segment(510..900, None), Some(400)),
        (segment(801..900, None), Some(801)),
        (segment(510..900, Some("")), Some(510)),
        (segment(510..899, None), None),
    ] {
        let found = crate::uptime::check::verdict_since(&[&before[..], &[last]].concat(), at(900));
        assert_eq!(found.map(|(_, since_ms)| since_ms), expected.map(at));
    }
}
