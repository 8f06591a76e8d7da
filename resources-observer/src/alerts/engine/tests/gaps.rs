//! Tests of gaps: jumps of a host's clock, suspends, and downtimes of the observer.

use serde_json::{Value, json};

use super::ends::{problems, usage};
use super::fields::{sample_with, script_sample};
use super::*;

const HOUR_MS: u64 = 60 * MINUTE_MS;

/// Observes `fields` in each of these seconds, with a host clock that is off by `step_ms`.
fn observe(stage: &mut Stage, seconds: Range<u64>, step_ms: i64, fields: &Value) {
    for second in seconds {
        let mut sample = sample_with(second, fields);
        sample.timestamp_ms = sample.timestamp_ms.saturating_add_signed(step_ms);
        stage.observe(&sample, second * SECOND_MS);
    }
}

#[test]
fn a_step_of_the_clock_changes_no_hold_and_no_clear_time() {
    let rules = ["cpu", "disk", "load", "iowait", "temperature", "network", "services"]
        .map(|rule| format!("default.{rule}.hold = '1m'\n"));
    let rules = rules.concat() + "default.network.raise = '1kB/s'\ndefault.clock.enabled = false";
    let healthy = json!({
        "resources": usage(&[("cpu", 1.0), ("disk:/mnt", 1.0)])["resources"],
        "load_average": [0, 0, 0], "temperatures": [{"label": "gpu", "celsius": 30}],
        "cpu_modes_percentage": {"user": 0, "system": 0, "steal": 0, "iowait": 0},
        "networks": [{"interface": "eth0", "received_bytes_per_second": 0,
            "transmitted_bytes_per_second": 0}],
    });
    for mut problem in problems().into_iter().chain([json!({"failed_services": [{"name": "a"}]})]) {
        for (step_ms, interval) in
            [(600_000, json!(1_000)), (-600_000, json!(1_000)), (600_000, Value::Null)]
        {
            let mut healthy = healthy.clone();
            (problem["interval_ms"], healthy["interval_ms"]) = (interval.clone(), interval);
            let mut stage = Stage::new(&rules);
            observe(&mut stage, 0..30, 0, &problem);
            observe(&mut stage, 30..58, step_ms, &problem);
            assert_eq!(stage.take_ends(), [], "{step_ms} {problem}");
            observe(&mut stage, 58..70, step_ms, &problem);
            observe(&mut stage, 70..100, step_ms, &healthy);
            observe(&mut stage, 100..128, 2 * step_ms, &healthy);
            assert_eq!(stage.take().len(), 1, "{step_ms} {problem}");
            observe(&mut stage, 128..135, 2 * step_ms, &healthy);
            assert_eq!(stage.take_ends()[0].1, Some(EndReason::Recovered), "{step_ms} {problem}");
        }
    }
}

#[test]
fn a_suspend_is_no_hold_time() {
    let mut stage = Stage::new("");
    stage.observe_all(0..3, &usage(&[("cpu", 99.0)]));
    stage.observe_all(3_600..3_890, &usage(&[("cpu", 99.0)]));
    assert_eq!(stage.take(), []);
    stage.observe_all(3_890..3_900, &usage(&[("cpu", 99.0)]));
    assert_eq!(stage.take(), one(AlertKind::Level, true));
}

#[test]
fn a_client_without_an_interval_may_send_seldom() {
    let mut stage = Stage::new("");
    for number in 0..3 {
        let at_ms = number * 10 * MINUTE_MS;
        stage.observe(&Analysis { interval_ms: None, ..sample("web", number, at_ms, 99.0) }, at_ms);
    }
    assert_eq!(stage.take(), one(AlertKind::Level, true));
}

#[test]
fn a_step_of_the_clock_of_a_script_is_no_hold_time() {
    let mut stage = Stage::new("default.figures.queue = { raise = 10, hold = '5m' }");
    stage.observe(&script_sample(0, 50.0), 0);
    stage.observe(&script_sample(3_601, 50.0), 1_000);
    stage.wait(1, 290);
    assert_eq!(stage.take(), []);
    stage.wait(290, 320);
    assert_eq!(stage.take(), one(AlertKind::Level, true));
}

#[test]
fn an_absence_of_the_observer_raises_no_alert() {
    let rules = "[default]\nsilent = { intervals = 4, at_least = '5s' }\n\
                 events.done = { every = '5s', grace = '0s' }\n[pipeline]\nafter = '5s'";
    for (hosts, away_s) in [(1, 8), (1, 600), (3, 8), (3, 600)] {
        let mut stage = Stage::new(rules);
        stage.engine.set_events_link(true, START_MS);
        let send = |stage: &mut Stage, second: u64, at_ms: u64| {
            for name in ["a", "b", "c"].into_iter().take(hosts) {
                stage.observe(&sample(name, second, second * SECOND_MS, 1.0), at_ms);
                let (host, sent_ms) = (name.parse().unwrap(), START_MS + second * SECOND_MS);
                stage.engine.receive_event(
                    &host,
                    "done",
                    sent_ms,
                    START_MS + at_ms,
                    &mut stage.alerts,
                );
            }
        };
        for second in 0..=60 {
            send(&mut stage, second, second * SECOND_MS);
            stage.tick(second * SECOND_MS);
        }
        // After the downtime, the observer ticks before it reads the backlog.
        let back_s = 60 + away_s;
        stage.tick(back_s * SECOND_MS);
        for second in 61..back_s + 100 {
            let at_ms = second.max(back_s) * SECOND_MS;
            send(&mut stage, second, at_ms);
            if second > back_s {
                stage.tick(at_ms);
            }
        }
        assert_eq!(stage.take(), [], "{hosts} hosts, {away_s} s");
    }
}

#[test]
fn a_tracker_that_started_again_while_the_observer_was_down_is_not_stopped() {
    let mut stage = Stage::new("");
    stage.observe(&Analysis { stopping: true, ..sample("web", 0, 0, 1.0) }, 0);
    stage.wait(0, 5);
    stage.wait(3_599, 3_602);
    stage.observe(
        &Analysis { run: Some("s".into()), ..sample("web", 0, 9_000, 1.0) },
        HOUR_MS + 2_000,
    );
    assert_eq!(stage.take(), []);
}

#[test]
fn the_alert_about_a_lost_link_is_replaced_by_that_of_the_only_host() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.engine.link(false, START_MS + 500);
    stage.wait(0, 60);
    assert_eq!(stage.alerts[0].note.as_deref(), Some("alerting lost its connection to the broker"));
    stage.engine.link(true, START_MS + 60_000);
    stage.wait(60, 100);
    assert_eq!(stage.alerts[1].timestamp_ms, stage.alerts[2].timestamp_ms);
    let mut expected = episode(AlertKind::Pipeline, EndReason::Replaced);
    expected.push((AlertKind::Silent, None));
    assert_eq!(stage.take_ends(), expected);
}

#[test]
fn a_stall_that_turns_out_to_be_a_lost_link_is_corrected_once() {
    let mut stage = Stage::new("");
    for host in ["a", "b"] {
        stage.observe(&sample(host, 0, 0, 1.0), 0);
    }
    stage.wait(0, 20);
    stage.engine.link(false, START_MS + 20_000);
    stage.wait(20, 100);
    stage.engine.link(true, START_MS + 100_000);
    stage.observe(&sample("a", 1, 1_000, 1.0), 100_000);
    let seen: Vec<_> = stage
        .alerts
        .iter()
        .map(|alert| (alert.repeat, alert.note.is_some(), alert.reason))
        .collect();
    assert_eq!(
        seen,
        [(None, false, None), (Some(1), true, None), (None, true, Some(EndReason::Recovered))]
    );
}

#[test]
fn a_stall_that_outlasts_a_lost_link_is_corrected_once() {
    let mut stage = Stage::new("");
    for host in ["a", "b"] {
        stage.observe(&sample(host, 0, 0, 1.0), 0);
    }
    stage.engine.link(false, START_MS + 500);
    stage.wait(0, 60);
    stage.engine.link(true, START_MS + 60_000);
    stage.wait(60, 200);
    stage.observe(&sample("a", 200, 200_000, 1.0), 200_000);
    let seen: Vec<_> = stage
        .alerts
        .iter()
        .map(|alert| (alert.repeat, alert.note.is_some(), alert.reason))
        .collect();
    assert_eq!(
        seen,
        [(None, true, None), (Some(1), false, None), (None, false, Some(EndReason::Recovered))]
    );
    assert_eq!(stage.alerts[1].timestamp_ms, START_MS + 75_000);
}

#[test]
fn a_stalled_pipeline_ends_with_its_rule_and_not_with_quiet_hours() {
    let mut stage = Stage::new("default.quiet = [{ from = '08:01', to = '09:00' }]");
    for host in ["a", "b"] {
        stage.observe(&sample(host, 0, 0, 1.0), 0);
    }
    stage.wait(0, 200);
    assert_eq!(stage.alerts[0].note, None);
    assert_eq!(stage.take_ends(), [(AlertKind::Pipeline, None)]);
    stage.engine = properties::restored(&stage.engine, "pipeline.enabled = false");
    stage.wait(200, 300);
    assert_eq!(stage.take_ends(), [(AlertKind::Pipeline, Some(EndReason::RuleRemoved))]);
}
