//! Tests of two hosts that send under one name.

use serde_json::{Value, json};

use super::ends::{problems, usage};
use super::fields::sample_with;
use super::*;

const QUICK: &str = "[default]\nclock.enabled = false\nnetwork.raise = '1kB/s'\ncpu.hold = '30s'\n\
                     cpu.clear_hold = '0s'\n";

/// The sample that `run` takes in this second, with a clock that is off by `skew_s`.
fn of_run(run: &str, second: u64, skew_s: i64, uptime_s: u64, fields: &Value) -> Analysis {
    let sample = sample_with(second, fields);
    Analysis {
        run: Some(run.into()),
        timestamp_ms: sample.timestamp_ms.saturating_add_signed(skew_s * 1_000),
        uptime_seconds: Some(uptime_s + second),
        ..sample
    }
}

/// Observes the samples that `sent` gives for each of these seconds.
fn play(stage: &mut Stage, seconds: Range<u64>, sent: impl Fn(u64) -> Vec<Analysis>) {
    for second in seconds {
        for (late_ms, sample) in (0..).zip(sent(second)) {
            stage.observe(&sample, second * SECOND_MS + late_ms);
        }
        stage.tick(second * SECOND_MS + 900);
    }
}

#[test]
fn twins_are_one_alert_until_either_stops_whatever_their_clocks_say() {
    for (skew_s, remains) in [(0, 0), (0, 1), (3_600, 0), (3_600, 1), (-3_600, 0), (-3_600, 1)] {
        let both = |second| {
            vec![
                of_run("a1", second, 0, 900_000, &json!({})),
                of_run("b2", second, skew_s, 9_000, &json!({})),
            ]
        };
        let mut stage = Stage::new(QUICK);
        play(&mut stage, 0..30, both);
        assert_eq!(stage.alerts[0].resource.as_deref(), Some(AlertMessage::SHARED_NAME));
        let note = stage.alerts[0].note.clone().unwrap();
        for words in ["uptime of 10 d, the run a1", "uptime of 2 h, the run b2", "--host"] {
            assert!(note.contains(words), "{note}");
        }
        play(&mut stage, 30..300, both);
        play(&mut stage, 300..360, |second| vec![both(second).remove(remains)]);
        let expected = episode(AlertKind::Failed, EndReason::Recovered);
        assert_eq!(stage.take_ends(), expected, "{skew_s} {remains}");
        assert!(stage.engine.hosts.values().all(|host| !host.has_several_runs()));
    }
}

#[test]
fn a_healthy_twin_hides_no_problem_and_ends_none_as_recovered() {
    let failed = json!({"failed_services": [{"name": "a"}]});
    for problem in problems().into_iter().chain([failed]) {
        for sick in [0, 1] {
            let both = |second| {
                let fields = |number| if number == sick { problem.clone() } else { json!({}) };
                vec![
                    of_run("a", second, 0, 90_000, &fields(0)),
                    of_run("b", second, 0, 300, &fields(1)),
                ]
            };
            let mut stage = Stage::new(QUICK);
            play(&mut stage, 0..500, both);
            stage.engine = properties::restored(&stage.engine, QUICK);
            play(&mut stage, 500..1_000, both);
            play(&mut stage, 1_000..1_100, |second| vec![both(second).remove(1 - sick)]);
            stage
                .alerts
                .retain(|alert| alert.resource.as_deref() != Some(AlertMessage::SHARED_NAME));
            let ends: Vec<_> = stage.take_ends().into_iter().map(|(_, reason)| reason).collect();
            assert_eq!(ends, [None, Some(EndReason::Gone)], "{sick} {problem}");
        }
    }
}

#[test]
fn the_failed_service_of_a_twin_that_left_is_gone_although_the_other_lists_one() {
    for remains in [0, 1] {
        let both = |second| {
            let failed = |name| json!({"failed_services": [{"name": name}]});
            vec![
                of_run("a", second, 0, 90_000, &failed("0")),
                of_run("b", second, 0, 300, &failed("1")),
            ]
        };
        let mut stage = Stage::new(QUICK);
        play(&mut stage, 0..200, both);
        play(&mut stage, 200..230, |second| vec![both(second).remove(remains)]);
        stage.engine = properties::restored(&stage.engine, QUICK);
        play(&mut stage, 230..300, |second| vec![both(second).remove(remains)]);
        let left = format!("service:{}", 1 - remains);
        stage.alerts.retain(|alert| alert.resource.as_deref() == Some(&left));
        assert_eq!(stage.take_ends(), episode(AlertKind::Failed, EndReason::Gone), "{remains}");
    }
}

#[test]
fn a_twin_that_becomes_healthy_has_recovered() {
    let mut stage = Stage::new(QUICK);
    play(&mut stage, 0..120, |second| {
        let cpu = usage(&[("cpu", if second < 100 { 99.0 } else { 1.0 })]);
        vec![of_run("a", second, 0, 90_000, &json!({})), of_run("b", second, 0, 300, &cpu)]
    });
    assert_eq!(stage.take_ends()[1..], episode(AlertKind::Level, EndReason::Recovered));
}

#[test]
fn a_replayed_spool_and_custom_metrics_are_no_twin() {
    for per_second in [1, 2, 20] {
        let mut stage = Stage::new(QUICK);
        play(&mut stage, 0..10, |second| vec![of_run("old", second, 0, 900, &json!({}))]);
        play(&mut stage, 9_000..9_200, |second| {
            let number = second - 9_000;
            let live =
                Analysis { sequence: Some(number), ..of_run("new", second, 0, 900, &json!({})) };
            let script =
                Analysis { run: Some("script".into()), ..fields::script_sample(second, 1.0) };
            let stored = (number * per_second..(number + 1) * per_second)
                .map(|number| of_run("old", 10 + number, 0, 900, &json!({})));
            [live, script].into_iter().chain(stored).collect()
        });
        assert_eq!(stage.take(), one(AlertKind::Restarted, true), "{per_second}");
    }
}

#[test]
fn an_adopted_alert_about_twins_stays_while_they_send() {
    let both = |second| {
        vec![of_run("a", second, 0, 90_000, &json!({})), of_run("b", second, 0, 300, &json!({}))]
    };
    let mut lost = Stage::new(QUICK);
    play(&mut lost, 0..30, both);
    let mut stage = Stage::new(QUICK);
    stage.adopt(&[lost.alerts.remove(0).alert], 30 * SECOND_MS);
    play(&mut stage, 30..200, both);
    assert_eq!(stage.take_ends(), []);
    stage.engine = properties::restored(&stage.engine, "default.shared_name.enabled = false");
    play(&mut stage, 200..230, both);
    assert_eq!(stage.take_ends(), [(AlertKind::Failed, Some(EndReason::RuleRemoved))]);
}

#[test]
fn an_adopted_alert_stays_until_twins_that_send_rarely_are_found_again() {
    let send = |stage: &mut Stage, minutes: Range<u64>| {
        for (minute, (late_ms, run)) in minutes.flat_map(|it| [(it, (0, "a")), (it, (1, "b"))]) {
            let sample = of_run(run, minute * 60, 0, 9_000, &json!({"interval_ms": MINUTE_MS}));
            stage.observe(&sample, minute * MINUTE_MS + late_ms);
        }
    };
    let (mut lost, mut stage) = (Stage::new(QUICK), Stage::new(QUICK));
    send(&mut lost, 0..5);
    assert_eq!(lost.alerts[0].resource.as_deref(), Some(AlertMessage::SHARED_NAME));
    stage.adopt(&[lost.alerts.remove(0).alert], 5 * MINUTE_MS);
    send(&mut stage, 5..20);
    assert_eq!(stage.take(), []);
}

#[test]
fn a_disk_alert_has_the_growth_of_a_twins_disk_only_if_that_is_fuller() {
    let growth = |twin_percentage: u32| {
        let mut stage = Stage::new("default.disk = { raise = 90, hold = '5s' }");
        play(&mut stage, 0..40, |second| {
            let with_disk = |run, total_bytes: u32, percentage: u32| {
                let percentage = if second < 30 { 80 } else { percentage };
                let used_bytes = total_bytes / 100 * percentage;
                let mut fields = usage(&[("disk:/", percentage.into())]);
                fields["disks"] = json!([
                    {"mount_point": "/", "total_bytes": total_bytes, "used_bytes": used_bytes},
                ]);
                of_run(run, second, 0, 900, &fields)
            };
            vec![with_disk("a", 1_000_000_000, 95), with_disk("b", 2_000_000_000, twin_percentage)]
        });
        let alert = stage.alerts.iter().find(|alert| alert.kind == AlertKind::Level).unwrap();
        alert.details.as_ref().unwrap().growth_bytes_per_hour.unwrap()
    };
    let [emptier, equal, fuller] = [94, 95, 96].map(growth);
    assert_eq!(equal, emptier);
    assert!(fuller > 2.0 * equal, "{fuller} {equal}");
}
