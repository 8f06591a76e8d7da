//! Tests of conditions that change too often.

use super::*;

/// The alerts of one hour in which `web` flaps and two in which it does not. `step` returns its
/// sample for each second.
fn three_hours(
    rules: &str,
    step: impl Fn(u64, bool) -> Option<Analysis>,
) -> Vec<(String, AlertKind, bool)> {
    let mut stage = Stage::new(rules);
    let hour = 3_600;
    for second in 0..3 * hour + 700 {
        let at_ms = second * SECOND_MS;
        stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
        if let Some(analysis) = step(second, second < hour) {
            stage.observe(&analysis, at_ms);
        }
        stage.tick(at_ms);
    }
    stage.take()
}

/// An alert that is raised and cleared `count` times.
fn times(kind: AlertKind, count: usize) -> Vec<(String, AlertKind, bool)> {
    (0..2 * count).flat_map(|number| one(kind, number % 2 == 0)).collect()
}

#[test]
fn an_hour_of_changes_each_second_is_one_alert() {
    for (hold, clear_hold) in [("0s", "1m"), ("2m", "1m"), ("0s", "0s"), ("2m", "0s")] {
        let rules = format!(
            "default.cpu = {{ raise = 90, hold = \"{hold}\", clear_hold = \"{clear_hold}\" }}"
        );
        let alerts = three_hours(&rules, |second, flaps| {
            let cpu = if flaps && second % 2 == 0 { 99.0 } else { 1.0 };
            Some(sample("web", second, second * SECOND_MS, cpu))
        });
        let kind = if hold == "0s" { AlertKind::Level } else { AlertKind::Flapping };
        assert_eq!(alerts, times(kind, 1), "hold {hold}, clear_hold {clear_hold}");
    }
}

#[test]
fn slower_changes_are_alerts_until_there_are_too_many() {
    let rules = "default.cpu = { raise = 90, hold = \"0s\", clear_hold = \"0s\" }";
    let alerts = three_hours(rules, |second, flaps| {
        let cpu = if flaps && second / 10 % 2 == 0 { 99.0 } else { 1.0 };
        Some(sample("web", second, second * SECOND_MS, cpu))
    });
    // The sixth change in ten minutes is the third end, which is cleared once it no longer flaps.
    // That episode notifies once more, as it is far longer than the first two.
    let mut expected = times(AlertKind::Level, 3);
    expected.insert(5, one(AlertKind::Level, true).remove(0));
    assert_eq!(alerts, expected);
}

#[test]
fn an_alert_without_clear_hold_is_cleared_at_once() {
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"0s\", clear_hold = \"0s\" }");
    for second in 0..=6 {
        let cpu = if second < 6 { 99.0 } else { 1.0 };
        stage.observe(&sample("web", second, second * SECOND_MS, cpu), second * SECOND_MS);
    }
    assert_eq!(stage.take(), times(AlertKind::Level, 1));
}

#[test]
fn outages_of_a_host_on_a_bad_link_are_alerts_until_there_are_too_many() {
    let comes = |second: u64, flaps: bool| {
        let is_off = flaps && second % 30 >= 10;
        (!is_off).then(|| sample("web", second, second * SECOND_MS, 1.0))
    };
    assert_eq!(three_hours("", comes), times(AlertKind::Silent, 3));
    // The alert also stays while the host goes offline again within the clear hold.
    let alerts = three_hours("default.silent.clear_hold = \"30s\"", comes);
    assert_eq!(alerts, times(AlertKind::Silent, 1));
}

#[test]
fn a_crash_loop_is_not_an_alert_for_each_crash() {
    let loops = |second: u64, flaps: bool| {
        let life = if flaps { second / 20 } else { 180 };
        let run = Some(format!("run-{life}").into());
        Some(Analysis { run, ..sample("web", second, second * SECOND_MS, 1.0) })
    };
    assert_eq!(three_hours("", loops), times(AlertKind::Restarted, 1));
    let alerts = three_hours("default.restarted.clear_after = \"10s\"", loops);
    assert_eq!(alerts, times(AlertKind::Restarted, 3));
}

#[test]
fn jumps_of_a_clock_are_alerts_until_there_are_too_many() {
    let rules = "default.clock = { hold = \"0s\", clear_hold = \"0s\" }";
    let alerts = three_hours(rules, |second, flaps| {
        let ahead_ms = if flaps && second / 10 % 2 == 0 { 60_000 } else { 0 };
        Some(sample("web", second, second * SECOND_MS + ahead_ms, 1.0))
    });
    assert_eq!(alerts, times(AlertKind::Clock, 3));
}

#[test]
fn short_peaks_are_no_alert_while_they_do_not_add_up_to_the_hold() {
    for (peak_s, every_s) in [(20, 180), (5, 60), (100, 300)] {
        let alerts = three_hours("", |second, _| {
            let cpu = if second % every_s < peak_s { 99.0 } else { 1.0 };
            Some(sample("web", second, second * SECOND_MS, cpu))
        });
        assert_eq!(alerts, [], "{peak_s} s in {every_s}");
    }
    for rules in ["", "default.cpu.hold = '10m'", "default.cpu.hold = '30m'"] {
        let mostly_high = three_hours(rules, |second, flaps| {
            let cpu = if flaps && second % 60 < 50 { 99.0 } else { 1.0 };
            Some(sample("web", second, second * SECOND_MS, cpu))
        });
        assert_eq!(mostly_high, times(AlertKind::Flapping, 1), "{rules}");
    }
}
