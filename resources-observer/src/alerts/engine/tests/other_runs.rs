//! Tests of other runs that send beside the tracker: by hand, or from a second host with the same
//! name.

use super::*;
use crate::alerts::engine::host::Arrival;

/// A sample from the simplest possible client, without a run, a sequence number or an interval.
fn plain(at_ms: u64, cpu: f64) -> Analysis {
    Analysis { run: None, sequence: None, interval_ms: None, ..sample("web", 0, at_ms, cpu) }
}

fn of_run(run: &str, second: u64) -> Analysis {
    Analysis { run: Some(run.into()), ..sample("web", second, second * SECOND_MS, 1.0) }
}

/// Simulates 200 s of a tracker that dies after 100 s. `strays` are further samples, each with its
/// arrival time in milliseconds.
fn play(strays: &[(u64, Analysis)]) -> Vec<(u64, AlertKind, bool)> {
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"0s\", clear_hold = \"0s\" }");
    let mut alerts = Vec::new();
    for second in 0..200 {
        let at_ms = second * SECOND_MS;
        stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
        if second <= 100 {
            stage.observe(&sample("web", second, at_ms, 1.0), at_ms);
        }
        for (stray_ms, stray) in strays {
            if (at_ms..at_ms + SECOND_MS).contains(stray_ms) {
                stage.observe(stray, *stray_ms);
            }
        }
        stage.tick(at_ms + 999);
        alerts.extend(stage.take().into_iter().map(|(_, kind, raised)| (second, kind, raised)));
    }
    alerts
}

#[test]
fn a_stray_sample_neither_hides_an_offline_host_nor_raises_an_alert() {
    let offline = [(115, AlertKind::Silent, true)];
    assert_eq!(play(&[]), offline);
    for at_ms in [0_u64, 1, 50_000, 50_999, 99_500, 100_000, 100_500, 104_000, 107_500, 114_000] {
        for ahead_ms in [0, 60_000, -10_000_i64] {
            let sampled_ms = at_ms.saturating_add_signed(ahead_ms);
            assert_eq!(play(&[(at_ms, plain(sampled_ms, 99.0))]), offline, "{at_ms} {ahead_ms}");
        }
    }
    // A stray sample does not end the offline alert either.
    assert_eq!(play(&[(50_500, plain(50_500, 1.0)), (150_000, plain(150_000, 1.0))]), offline);
}

#[test]
fn a_short_run_beside_a_live_tracker_changes_nothing() {
    for samples in [1, 2, 15] {
        let strays: Vec<_> = (50..50 + samples)
            .map(|second| (second * SECOND_MS + 500, of_run("short", second)))
            .collect();
        assert_eq!(play(&strays), [(115, AlertKind::Silent, true)], "{samples} samples");
    }
}

#[test]
fn a_plain_client_that_sends_on_replaces_a_dead_tracker() {
    let plain = |second: u64| {
        let cpu = if second < 150 { 1.0 } else { 99.0 };
        (second * SECOND_MS + 500, plain(second * SECOND_MS + 500, cpu))
    };
    // The client takes over before the tracker is offline.
    let each_second: Vec<_> = (20..200).map(plain).collect();
    assert_eq!(play(&each_second), [(150, AlertKind::Level, true)]);
    // Or it takes over after that.
    let now_and_then: Vec<_> = (25..200).step_by(25).map(plain).collect();
    assert_eq!(
        play(&now_and_then),
        [
            (115, AlertKind::Silent, true),
            (125, AlertKind::Silent, false),
            (150, AlertKind::Level, true)
        ]
    );
}

#[test]
fn a_tracker_replaces_a_plain_client_at_once() {
    let mut stage = Stage::new("");
    for second in 0..=60 {
        let at_ms = second * SECOND_MS;
        stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
        if second < 40 {
            stage.observe(&plain(at_ms, 1.0), at_ms);
        } else if second == 40 {
            stage.observe(&of_run("r", second), at_ms);
        }
        stage.tick(at_ms);
        let expected = if second == 55 { one(AlertKind::Silent, true) } else { Vec::new() };
        assert_eq!(stage.take(), expected, "after {second} s");
    }
}

#[test]
fn a_new_run_is_a_restart_once_the_old_one_is_late() {
    let mut stage = Stage::new("");
    for second in 0..60 {
        let at_ms = second * SECOND_MS;
        stage.observe(&of_run(if second < 50 { "old" } else { "new" }, second), at_ms);
        stage.tick(at_ms);
        assert_eq!(stage.alerts.len(), usize::from(second >= 54), "after {second} s");
    }
    let restarted = &stage.alerts[0];
    assert_eq!(restarted.kind, AlertKind::Restarted);
    assert_eq!(restarted.since_ms, START_MS + 50 * SECOND_MS);
}

#[test]
fn the_spool_of_an_ended_run_is_not_evaluated_after_an_outage() {
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"0s\", clear_hold = \"0s\" }");
    let both = |stage: &mut Stage, run: &str, second: u64| {
        stage.observe(&sample("witness", second, second * SECOND_MS, 1.0), second * SECOND_MS);
        stage.observe(&of_run(run, second), second * SECOND_MS);
    };
    (0..10).for_each(|second| both(&mut stage, "old", second));
    stage.engine.link(false, START_MS + 10 * SECOND_MS);
    stage.wait(10, 3_600);
    stage.engine.link(true, START_MS + 3_600 * SECOND_MS);
    stage.take();
    both(&mut stage, "new", 3_601);
    stage.tick(3_601_000);
    let restarted = ("web".to_owned(), AlertKind::Restarted, true);
    assert!(stage.take().contains(&restarted));
    for second in 3_602..3_700 {
        both(&mut stage, "new", second);
        for stored in (second - 3_602) * 10..(second - 3_601) * 10 {
            let busy = sample("web", 10 + stored, (10 + stored) * SECOND_MS, 99.0);
            stage.observe(&Analysis { run: Some("old".into()), ..busy }, second * SECOND_MS);
        }
        stage.tick(second * SECOND_MS);
        assert!(stage.take().iter().all(|(_, kind, _)| *kind != AlertKind::Level));
    }
}

#[test]
fn a_tracker_that_has_long_been_running_is_not_the_restart_of_one_that_sent_once() {
    for (sequence, alerts) in [(100, Vec::new()), (0, one(AlertKind::Restarted, true))] {
        let mut stage = Stage::new("");
        stage.observe(&sample("web", 0, 0, 1.0), 0);
        let other = Analysis { run: Some("other".into()), ..sample("web", sequence, 1_500, 1.0) };
        stage.observe(&other, 1_500);
        assert_eq!(stage.take(), alerts);
    }
}

#[test]
fn a_twins_sample_that_is_read_again_after_a_restore_does_not_replace_an_offline_run() {
    for was_evaluated in [false, true] {
        let mut stage = Stage::new("");
        for (second, run) in (0..).zip(["a", "a", "b", "a"]) {
            stage.observe(&of_run(run, second), second * SECOND_MS);
        }
        stage.wait(3, 60);
        assert_eq!(stage.take(), one(AlertKind::Silent, true));
        stage.tick(200 * SECOND_MS);

        let analysis = of_run("b", 100);
        let sample = ReceivedSample { was_evaluated, ..ReceivedSample::alone(&analysis, &[]) };
        let Stage { engine: Engine { rules, fleet, hosts, .. }, alerts, .. } = &mut stage;
        let step = &mut Step { rules, fleet, now_ms: START_MS + 200 * SECOND_MS, alerts };
        let arrival = hosts.by_name.values_mut().next().unwrap().receive(&sample, step);
        assert_eq!(matches!(arrival, Arrival::OtherRun { .. }), was_evaluated, "{arrival:?}");
    }
}
