//! Tests of the reasons for which alerts end, and of missing values.

use serde_json::{Value, json};

use super::*;

const QUICK: &str = "[default]\n\
    cpu = { hold = '10s', clear_hold = '10s' }\ndisk = { hold = '10s', clear_hold = '10s' }\n\
    load = { hold = '10s', clear_hold = '10s' }\niowait = { hold = '10s', clear_hold = '10s' }\n\
    temperature = { hold = '10s', clear_hold = '10s' }\n\
    network = { raise = '1kB/s', hold = '10s', clear_hold = '10s' }\n\
    services = { hold = '10s', clear_hold = '10s' }\n";

pub(super) fn usage(resources: &[(&str, f64)]) -> Value {
    let usage =
        |(name, used): &(&str, f64)| json!({"name": name, "percentage": used, "level": "LOW"});
    json!({"resources": resources.iter().map(usage).collect::<Value>()})
}

/// The fields of a problem for each rule in `QUICK`, except that of services.
pub(super) fn problems() -> [Value; 6] {
    [
        usage(&[("cpu", 99.0)]),
        usage(&[("disk:/mnt", 99.0)]),
        json!({"cores_percentage": [1], "load_average": [9, 0, 0]}),
        json!({"cpu_modes_percentage": {"user": 0, "system": 0, "steal": 0, "iowait": 90}}),
        json!({"temperatures": [{"label": "gpu", "celsius": 99}, {"label": "case", "celsius": 30}]}),
        json!({"networks": [{"interface": "eth0", "received_bytes_per_second": 1e6,
            "transmitted_bytes_per_second": 0}]}),
    ]
}

/// Fields that lack all values of the `problems`.
fn without_them() -> Value {
    json!({"resources": [], "temperatures": [{"label": "case", "celsius": 30}]})
}

#[test]
fn a_value_that_stays_missing_is_gone_and_raised_again_when_it_returns_bad() {
    for problem in problems() {
        let mut stage = Stage::new(QUICK);
        stage.observe_all(0..20, &problem);
        stage.observe_all(20..29, &without_them());
        stage.observe_all(29..40, &problem);
        assert_eq!(stage.take_ends(), [(AlertKind::Level, None)], "{problem}");
        stage.observe_all(40..60, &without_them());
        assert_eq!(stage.take_ends(), [(AlertKind::Level, Some(EndReason::Gone))], "{problem}");
        stage.observe_all(60..80, &problem);
        assert_eq!(stage.take_ends(), [(AlertKind::Level, None)], "{problem}");
    }
}

#[test]
fn a_missing_value_neither_resets_a_hold_nor_counts_for_it() {
    for problem in problems() {
        let mut stage = Stage::new(QUICK);
        stage.observe_all(0..6, &problem);
        stage.observe_all(6..12, &without_them());
        stage.observe_all(12..16, &problem);
        assert_eq!(stage.take_ends(), [], "{problem}");
        stage.observe_all(16..17, &problem);
        assert_eq!(stage.take_ends(), [(AlertKind::Level, None)], "{problem}");
    }
}

#[test]
fn a_value_that_returns_healthy_before_it_is_gone_has_recovered() {
    let mut stage = Stage::new(QUICK);
    stage.observe_all(0..20, &usage(&[("disk:/mnt", 99.0)]));
    stage.observe_all(20..25, &without_them());
    stage.observe_all(25..40, &usage(&[("disk:/mnt", 5.0)]));
    assert_eq!(stage.take_ends(), episode(AlertKind::Level, EndReason::Recovered));
}

#[test]
fn a_new_tracker_that_lists_no_service_shows_no_recovery_unless_the_host_booted() {
    for (after, reason) in [
        (json!({"run": "r", "uptime_seconds": 990}), EndReason::Recovered),
        (json!({"run": "s", "uptime_seconds": 990}), EndReason::Gone),
        (json!({"run": "s", "uptime_seconds": 9}), EndReason::Recovered),
        (json!({"run": "s", "failed_services": [{"name": "other"}]}), EndReason::Recovered),
    ] {
        let mut stage = Stage::new(QUICK);
        stage.observe_all(
            0..20,
            &json!({"uptime_seconds": 900, "failed_services": [{"name": "a"}]}),
        );
        stage.observe_all(20..60, &after);
        stage.alerts.retain(|alert| alert.resource.as_deref() == Some("service:a"));
        assert_eq!(stage.take_ends(), episode(AlertKind::Failed, reason), "{after}");
    }
}

#[test]
fn the_value_of_a_script_is_gone_after_a_week() {
    let mut stage = Stage::new("default.figures.queue.raise = 10");
    stage.observe(&fields::script_sample(0, 50.0), 0);
    (0..=WEEK_MS + MINUTE_MS).step_by(2_000).for_each(|at_ms| stage.tick(at_ms));
    assert_eq!(stage.take_ends(), episode(AlertKind::Level, EndReason::Gone));
}

#[test]
fn alerts_of_a_dead_host_end_with_their_rules_at_a_restart() {
    let rules = format!("{QUICK}figures.queue.raise = 1\nevents.done.every = '1s'\n");
    let mut stage = Stage::new(&rules);
    stage.engine.set_events_link(true, START_MS);
    let mut fields =
        json!({"failed_services": [{"name": "a"}], "figures": [{"name": "queue", "value": 5}]});
    for problem in problems().into_iter().skip(1) {
        fields.as_object_mut().unwrap().extend(problem.as_object().unwrap().clone());
    }
    for second in 0..100 {
        let ahead = fields::sample_with(second + 100, &fields);
        stage.observe(&ahead, second * SECOND_MS);
        stage.tick(second * SECOND_MS);
    }
    stage.wait(99, 130);
    assert_eq!(stage.take().len(), 10);
    let off = ["disk", "load", "iowait", "temperature", "services", "silent", "clock"]
        .map(|rule| format!("default.{rule}.enabled = false\n"));
    stage.engine = properties::restored(&stage.engine, &off.concat());
    stage.wait(130, 132);
    let reasons: Vec<_> = stage.take_ends().into_iter().map(|(_, reason)| reason).collect();
    assert_eq!(reasons, [Some(EndReason::RuleRemoved); 10]);
}

#[test]
fn a_rule_that_labels_may_turn_on_is_not_called_removed_before_they_are_known() {
    let rules =
        "default.cpu.enabled = false\n[[group]]\nlabels.role = 'db'\nrules.cpu.enabled = true";
    let mut lost = Stage::new(QUICK);
    lost.observe_all(0..20, &usage(&[("cpu", 99.0)]));
    let mut stage = Stage::new(rules);
    stage.adopt(&[lost.alerts.remove(0).alert], 0);
    stage.wait(0, 20);
    assert_eq!(stage.take_ends(), []);
    stage.observe_all(20..21, &usage(&[("cpu", 99.0)]));
    assert_eq!(stage.take_ends(), [(AlertKind::Level, Some(EndReason::Forgotten))]);
}

#[test]
fn flapping_that_settles_too_high_is_replaced_by_a_level_alert() {
    let mut stage = Stage::new("default = { cpu.hold = '2m', flapping.calm = '30s' }");
    for second in 0..1_000 {
        let cpu = if second < 600 && second % 10 == 0 { 1.0 } else { 99.0 };
        stage.observe(&sample("web", second, second * SECOND_MS, cpu), second * SECOND_MS);
    }
    assert_eq!(stage.alerts[1].timestamp_ms, stage.alerts[2].timestamp_ms);
    let mut expected = episode(AlertKind::Flapping, EndReason::Replaced);
    expected.push((AlertKind::Level, None));
    assert_eq!(stage.take_ends(), expected);
}

#[test]
fn a_host_that_died_after_its_restart_has_not_recovered_from_it() {
    let mut stage = Stage::new("");
    stage.observe_all(0..5, &json!({"uptime_seconds": 900}));
    stage.observe_all(5..10, &json!({"uptime_seconds": 9}));
    stage.wait(9, 400);
    stage.alerts.retain(|alert| alert.kind == AlertKind::Restarted);
    assert_eq!(stage.take_ends(), episode(AlertKind::Restarted, EndReason::Replaced));
}

#[test]
fn a_restart_has_not_recovered_when_its_host_died_without_an_alert() {
    let died = |rules: &str, has_link: bool| {
        let mut stage = Stage::new(rules);
        stage.observe_all(0..5, &json!({"uptime_seconds": 900}));
        stage.observe_all(5..10, &json!({"uptime_seconds": 9}));
        stage.engine.link(has_link, START_MS + 10_000);
        stage.wait(9, 400);
        stage
    };
    let ends = |mut stage: Stage| {
        stage.alerts.retain(|alert| alert.kind == AlertKind::Restarted);
        stage.take_ends()
    };
    let expected = episode(AlertKind::Restarted, EndReason::Forgotten);
    assert_eq!(ends(died("default.silent.enabled = false", true)), expected);
    for (is_back, reason) in [(true, EndReason::Recovered), (false, EndReason::Replaced)] {
        let mut stage = died("", false);
        assert!(stage.alerts.iter().all(|alert| alert.state == AlertState::Raised));
        stage.engine.link(true, START_MS + 400_000);
        if is_back {
            stage.observe_all(400..401, &json!({"uptime_seconds": 404}));
        }
        stage.wait(400, 440);
        assert_eq!(ends(stage), episode(AlertKind::Restarted, reason));
    }
}

#[test]
fn a_restart_alert_stays_while_quiet_hours_suppress_the_offline_alert() {
    let mut stage = Stage::new("default.quiet = [{ from = '08:01', to = '08:10' }]");
    stage.observe_all(0..5, &json!({"uptime_seconds": 900}));
    stage.observe_all(5..70, &json!({"uptime_seconds": 9}));
    stage.wait(69, 599);
    assert_eq!(stage.take_ends(), [(AlertKind::Restarted, None)]);
    stage.wait(599, 630);
    let replaced = (AlertKind::Restarted, Some(EndReason::Replaced));
    assert_eq!(stage.take_ends(), [(AlertKind::Silent, None), replaced]);
}

#[test]
fn the_clear_hold_of_an_offline_alert_does_not_end_without_samples() {
    let mut stage = Stage::new("default.silent.clear_hold = '5s'");
    stage.observe_all(0..1, &json!({}));
    stage.wait(0, 30);
    stage.observe_all(30..31, &json!({}));
    stage.wait(30, 100);
    assert_eq!(stage.take_ends(), [(AlertKind::Silent, None)]);
}

#[test]
fn a_full_swap_is_an_alert_only_while_memory_is_short_or_unknown() {
    let swap = |memory| usage(&[("memory", memory), ("swap", 100.0)]);
    let mut stage = Stage::new("");
    stage.observe_all(0..400, &swap(30.0));
    assert_eq!(stage.take_ends(), []);
    stage.observe_all(400..800, &swap(85.0));
    stage.observe_all(800..900, &swap(75.0));
    assert_eq!(stage.take_resources(), fields::about("swap", true));
    stage.observe_all(900..1_000, &swap(30.0));
    assert_eq!(stage.alerts[0].note.as_deref(), Some("enough memory is available again"));

    for (rules, fields) in
        [("", usage(&[("swap", 100.0)])), ("default.swap.memory_above = 0", swap(30.0))]
    {
        let mut stage = Stage::new(rules);
        stage.observe_all(0..400, &fields);
        assert_eq!(stage.take_resources(), fields::about("swap", true), "{rules}");
    }
}

#[test]
fn an_alert_of_a_clock_in_1970_can_be_read() {
    let mut stage = Stage::new("default.cpu.hold = '0s'");
    stage.observe(&Analysis { timestamp_ms: 1_700_000_000, ..sample("web", 0, 0, 99.0) }, 0);
    AlertMessage::decode("web.alert", &serde_json::to_vec(&stage.alerts[0]).unwrap()).unwrap();
}
