//! Tests of when a host is offline, and of what ends that alert.

use super::*;

/// A sample as the tracker of `run` sends it.
fn sent(run: &str, second: u64, cpu: f64) -> Analysis {
    Analysis { run: Some(run.into()), ..sample("web", second, second * SECOND_MS, cpu) }
}

const AT_ONCE: &str = "default.cpu = { raise = 90, hold = \"0s\", clear_hold = \"0s\" }";

#[test]
fn expected_offline_ends_an_open_alert_at_once() {
    for (stopping, kind) in [(false, AlertKind::Silent), (true, AlertKind::Stopped)] {
        let mut stage = Stage::new("");
        stage.observe(&Analysis { stopping, ..sent("r", 0, 1.0) }, 0);
        stage.wait(0, 100);
        stage.engine.set_rules(Rules::parse("r.toml", "host.web.expected_offline = true").unwrap());
        stage.wait(100, 101);
        assert_eq!(stage.take_ends(), episode(kind, EndReason::RuleRemoved));
    }
}

#[test]
fn a_client_without_runs_may_replace_a_tracker() {
    let mut stage = Stage::new(AT_ONCE);
    for second in 0..100 {
        let at_ms = second * SECOND_MS;
        stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
        if second < 10 {
            stage.observe(&sent("r", second, 1.0), at_ms);
        } else {
            let smallest = Analysis {
                run: None,
                sequence: None,
                interval_ms: None,
                ..sample("web", 0, at_ms, if second < 50 { 99.0 } else { 1.0 })
            };
            stage.observe(&smallest, at_ms);
        }
        stage.tick(at_ms);
    }
    assert_eq!(stage.take(), [one(AlertKind::Level, true), one(AlertKind::Level, false)].concat());
}

#[test]
fn a_second_tracker_with_the_same_name_leaves_the_first_one_evaluated() {
    for stops_in_order in [true, false] {
        let mut stage = Stage::new(AT_ONCE);
        for second in 0..400 {
            let at_ms = second * SECOND_MS;
            stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
            if (100..160).contains(&second) {
                let stopping = stops_in_order && second == 159;
                stage.observe(&Analysis { stopping, ..sent("second", second, 1.0) }, at_ms);
            }
            stage.observe(&sent("first", second, if second < 300 { 1.0 } else { 99.0 }), at_ms);
            stage.tick(at_ms);
        }
        stage.alerts.retain(|alert| alert.resource.as_deref() != Some(AlertMessage::SHARED_NAME));
        assert_eq!(stage.take(), one(AlertKind::Level, true), "only the first is judged");
    }
}

#[test]
fn a_duplicate_does_not_end_an_offline_alert() {
    let mut stage = Stage::new("");
    stage.observe(&sent("first", 0, 1.0), 0);
    stage.observe(&sent("second", 1, 1.0), 1_000);
    stage.observe(&sent("first", 2, 1.0), 2_000);
    stage.wait(2, 60);
    stage.take();
    stage.observe(&sent("first", 2, 1.0), 60_500);
    assert_eq!(stage.take(), []);
    stage.observe(&sent("first", 61, 1.0), 61_000);
    assert_eq!(stage.take(), one(AlertKind::Silent, false));
}

#[test]
fn a_sample_taken_before_a_host_went_offline_does_not_end_the_alert() {
    for skew_ms in [0, -3_600_000, 3_600_000] {
        let mut stage = Stage::new("");
        let web = |second: u64| {
            sample("web", second, (second * SECOND_MS).saturating_add_signed(skew_ms), 1.0)
        };
        let at = 4_000;
        stage.tick((at - 1) * SECOND_MS);
        for second in at..at + 100 {
            let at_ms = second * SECOND_MS;
            stage.observe(&sample("witness", second, at_ms, 1.0), at_ms + 20);
            if second <= at + 10 {
                stage.observe(&web(second), at_ms + 20);
            }
            if second == at + 30 {
                // This sample was delayed on the way until now.
                (at + 11..=at + 15).for_each(|second| stage.observe(&web(second), at_ms + 20));
            }
            stage.tick(at_ms + 50);
        }
        let offline = |stage: &mut Stage| {
            let mut alerts = stage.take();
            alerts.retain(|(_, kind, _)| *kind == AlertKind::Silent);
            alerts
        };
        assert_eq!(offline(&mut stage), one(AlertKind::Silent, true), "{skew_ms}");
        stage.observe(&web(at + 100), (at + 100) * SECOND_MS + 20);
        assert_eq!(offline(&mut stage), one(AlertKind::Silent, false), "{skew_ms}");
    }
}

#[test]
fn a_clock_set_back_while_a_host_is_offline_hides_no_return() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 7_200_000, 1.0), 0);
    stage.wait(0, 60);
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
    stage.observe(&sample("web", 1, 61_000, 1.0), 61_000);
    assert_eq!(stage.take(), one(AlertKind::Silent, false));
}

#[test]
fn a_late_stop_message_replaces_offline_by_stopped() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 60);
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
    stage.observe(&Analysis { stopping: true, ..sample("web", 1, 500, 1.0) }, 60_500);
    stage.wait(60, 61);
    let replaced = (AlertKind::Silent, Some(EndReason::Replaced));
    assert_eq!(stage.take_ends(), [replaced, (AlertKind::Stopped, None)]);
}

#[test]
fn no_alert_is_repeated_while_the_link_is_down() {
    let mut stage = Stage::new("default.repeat = \"1m\"");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 20);
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
    stage.engine.link(false, START_MS + 20_500);
    stage.wait(20, 3_600);
    stage.alerts.retain(|alert| alert.kind == AlertKind::Silent);
    assert_eq!(stage.take(), []);
    stage.engine.link(true, START_MS + 3_600_500);
    stage.wait(3_600, 3_620);
    let repeats: Vec<_> = stage.alerts.iter().filter_map(|alert| alert.repeat).collect();
    assert_eq!(repeats, [1]);
}

/// Twenty hosts that send each second. From 100 s to 140 s only a tenth of the samples of one half
/// arrives, and those of the other half wait behind them.
fn slow_line(sample_of: impl Fn(usize, u64) -> Option<Analysis>) {
    let mut stage = Stage::new("");
    let mut alerts = Vec::new();
    for second in 0..200_u64 {
        let at_ms = second * SECOND_MS;
        let arrived = |second: u64| match second {
            0..100 => second,
            100..140 => 100 + (second - 100) / 10,
            _ => second,
        };
        let from = second.checked_sub(1).map_or(0, |before| arrived(before) + 1);
        for number in 0..20 {
            let from = match second {
                100..140 if number >= 10 => continue,
                140 if number >= 10 => 100,
                _ => from,
            };
            let samples = (from..=arrived(second)).filter_map(|sent| sample_of(number, sent));
            samples.for_each(|sample| stage.observe(&sample, at_ms));
        }
        stage.tick(at_ms);
        alerts.extend(stage.take().into_iter().filter(|(_, kind, _)| *kind == AlertKind::Silent));
    }
    assert_eq!(alerts, []);
}

fn of_number(number: usize, second: u64) -> Analysis {
    sample(&format!("host-{number}"), second, second * SECOND_MS, 1.0)
}

#[test]
fn a_host_whose_samples_wait_behind_others_is_not_offline() {
    slow_line(|number, second| Some(of_number(number, second)));
}

#[test]
fn a_host_that_starts_while_samples_are_delayed_makes_no_other_offline() {
    let starts = |number: usize, second: u64| number == 0 && second >= 102;
    slow_line(|number, second| {
        let run = if starts(number, second) { "s" } else { "r" };
        Some(Analysis { run: Some(run.into()), ..of_number(number, second) })
    });
    slow_line(|number, second| {
        let uptime_seconds = if starts(number, second) { 1 } else { 1_000 };
        Some(Analysis { uptime_seconds: Some(uptime_seconds), ..of_number(number, second) })
    });
    slow_line(|number, second| (number != 0 || second >= 102).then(|| of_number(number, second)));
}

#[test]
fn one_other_host_that_keeps_crashing_is_enough_to_notice_an_offline_host() {
    let mut stage = Stage::new("");
    for second in 0..200 {
        let at_ms = second * SECOND_MS;
        let run = format!("run-{}", second / 10);
        let witness = sample("witness", second, at_ms, 1.0);
        stage.observe(&Analysis { run: Some(run.into()), ..witness }, at_ms);
        if second <= 100 {
            stage.observe(&sent("r", second, 1.0), at_ms);
        }
        stage.tick(at_ms);
    }
    let alerts = stage.take().into_iter().filter(|(_, kind, _)| *kind == AlertKind::Silent);
    assert_eq!(alerts.collect::<Vec<_>>(), one(AlertKind::Silent, true));
}

#[test]
fn other_hosts_without_interval_may_set_their_clocks_back() {
    let mut stage = Stage::new("");
    for second in 0..500 {
        let at_ms = second * SECOND_MS;
        let sampled_ms = at_ms.saturating_sub(if second < 100 { 0 } else { 15 * SECOND_MS });
        let witness = sample(&format!("witness-{}", second % 20), second, sampled_ms, 1.0);
        stage.observe(&Analysis { interval_ms: None, ..witness }, at_ms);
        if second <= 400 {
            stage.observe(&sent("r", second, 1.0), at_ms);
        }
        stage.tick(at_ms);
        let expected = if second == 415 { one(AlertKind::Silent, true) } else { Vec::new() };
        assert_eq!(stage.take(), expected, "after {second} s");
    }
}

#[test]
fn the_only_host_is_offline_however_old_its_last_samples_were() {
    let mut stage = Stage::new("");
    (0..100).for_each(|second| stage.observe(&sent("r", second, 1.0), second * SECOND_MS));
    stage.engine.link(false, START_MS + 100_000);
    stage.wait(99, 30_000);
    stage.engine.link(true, START_MS + 30_000_000);
    (100..2_000).for_each(|second| stage.observe(&sent("r", second, 1.0), 30_000_500));
    stage.wait(30_000, 30_020);
    assert_eq!(
        stage.take(),
        [pipeline(true), pipeline(false), one(AlertKind::Silent, true).remove(0)]
    );
}

/// The alerts about one host that sends until second 10 and again from `back`. The broker fails in
/// the seconds that `fails`, which the observer learns only after it has asked for a probe.
fn alone(
    rules: &str,
    fails: impl Fn(u64) -> bool,
    back: u64,
) -> Vec<(AlertKind, Option<EndReason>)> {
    let (mut stage, mut has_probed) = (Stage::new(rules), false);
    for second in 0..200 {
        let at_ms = second * SECOND_MS;
        if second <= 10 || second >= back {
            stage.observe(&sent("r", second, 1.0), at_ms);
        }
        stage.engine.set_broker_failing(has_probed && fails(second), START_MS + at_ms);
        stage.tick(at_ms);
        has_probed |= stage.engine.suspects_broker(START_MS + at_ms);
    }
    stage.take_ends()
}

#[test]
fn the_only_host_is_not_offline_while_the_broker_blocks() {
    for rules in
        ["", "pipeline.after = '1m'", "default.silent = { intervals = 4, at_least = '5s' }"]
    {
        let alerts = alone(rules, |second| second < 100, 102);
        assert_eq!(alerts, episode(AlertKind::Pipeline, EndReason::Recovered), "{rules}");
    }
    assert_eq!(alone("", |second| second < 24, 28), [], "its samples follow a short block");
}

#[test]
fn the_only_host_is_offline_when_it_sends_nothing_to_a_broker_that_works_again() {
    let offline = (AlertKind::Silent, None);
    let replaced = episode(AlertKind::Pipeline, EndReason::Replaced);
    assert_eq!(alone("", |second| second < 100, u64::MAX), [replaced, vec![offline]].concat());
    assert_eq!(alone("", |second| second % 7 == 0, u64::MAX), [offline], "short failures");
}

#[test]
fn hosts_that_may_be_off_do_not_count_for_the_pipeline() {
    let all_day = "quiet = [{ from = \"00:00\", to = \"00:00\" }]";
    for (rule, expected) in [("", 1), ("expected_offline = true", 0), (all_day, 0)] {
        let mut stage = Stage::new(&format!("[default]\n{rule}"));
        for host in ["a", "b", "c"] {
            stage.observe(&sample(host, 0, 0, 1.0), 0);
        }
        stage.wait(0, 60);
        assert_eq!(stage.take().len(), expected, "{rule}");
    }
}
