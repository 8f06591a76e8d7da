//! Tests of lists that come late, from other senders, or beside other sources of the same state.

use resources_model::contract::EndReason::{Gone, Recovered, Replaced};
use resources_model::contract::ItemState::{Failed, Ok as Healthy, Unknown, Warning};
use resources_model::contract::{Item, ItemState, Unreadable};
use resources_model::metric::MetricName;
use serde_json::{Value, json};

use super::fields::{sample_with, script_sample};
use super::lists::list;
use super::*;

const FAILED: AlertKind = AlertKind::Failed;

fn items(kind: &str, states: &[(&str, ItemState)]) -> List {
    list(kind, states.iter().map(|(name, state)| Item::new(name).with_state(*state)))
}

/// Sends samples with these fields. Every tenth has the `lists`.
fn send(stage: &mut Stage, seconds: Range<u64>, fields: &Value, lists: &[List]) {
    let blank = sample_with(0, fields);
    for second in seconds {
        let (sequence, timestamp_ms) = (Some(second), START_MS + second * SECOND_MS);
        let analysis = Analysis { sequence, timestamp_ms, ..blank.clone() };
        stage.observe_lists(&analysis, if second % 10 == 0 { lists } else { &[] }, second);
    }
}

/// Each notification since the last call: its second, and its end reason.
fn take_times(stage: &mut Stage) -> Vec<(u64, Option<EndReason>)> {
    let notified = stage.alerts.drain(..).filter(|it| !it.is_update);
    notified.map(|it| ((it.timestamp_ms - START_MS) / SECOND_MS, it.reason)).collect()
}

#[test]
fn an_item_may_fail_for_two_minutes_after_a_boot_unless_it_is_a_ups() {
    for (kind, raised_s) in [("container", 120), ("ups", 0)] {
        let mut stage = Stage::new("");
        for second in 0..200 {
            let analysis = Analysis {
                uptime_seconds: Some(second),
                ..sample("web", second, second * SECOND_MS, 1.0)
            };
            stage.observe_lists(&analysis, &[items(kind, &[("a", Failed)])], second);
        }
        assert_eq!(take_times(&mut stage), [(raised_s, None)], "{kind}");
    }
}

#[test]
fn a_warning_and_a_failure_replace_each_other_after_their_holds() {
    let mut stage =
        Stage::new("default.states.pool = { raise = 'warning', hold = '20s', clear_hold = '40s' }");
    for (seconds, state) in [(0..100, Warning), (100..200, Failed), (200..300, Warning)] {
        stage.send(seconds, &[items("pool", &[("tank", state)])]);
    }
    let replaced = Some(Replaced);
    assert_eq!(
        take_times(&mut stage),
        [(20, None), (120, replaced), (120, None), (240, replaced), (240, None)]
    );
}

#[test]
fn a_recurring_failure_covers_a_warning_for_four_and_a_half_minutes() {
    let mut stage =
        Stage::new("default.states.pool = { raise = 'warning', hold = '0s', clear_hold = '0s' }");
    for (step, state) in (0..).zip([Failed, Healthy, Failed, Healthy, Failed]) {
        stage.send(step * 200..step * 200 + 200, &[items("pool", &[("tank", state)])]);
    }
    stage.take();
    stage.send(1_000..1_400, &[items("pool", &[("tank", Warning)])]);
    assert_eq!(take_times(&mut stage)[0], (1_270, Some(Replaced)));
}

#[test]
fn each_further_unknown_item_notifies_and_so_does_the_whole_list() {
    let mut stage = Stage::new("default.lists.ups = { hold = '20s', clear_hold = '20s' }");
    let ups = |a, b| [items("ups", &[("a", a), ("b", b), ("never", Unknown)])];
    stage.send(0..10, &ups(Healthy, Healthy));
    stage.send(10..100, &ups(Healthy, Unknown));
    stage.send(100..200, &ups(Unknown, Unknown));
    assert_eq!(
        stage.alerts.last().unwrap().note.as_deref(),
        Some("its state is unknown; also unknown: b")
    );
    stage.send(200..300, &[list("ups", []).with_error("refused")]);
    stage.send(300..400, &ups(Healthy, Healthy));
    assert_eq!(
        take_times(&mut stage),
        [(30, None), (120, None), (220, None), (320, Some(Recovered))]
    );
}

#[test]
fn unknown_items_have_no_alert_while_a_failed_source_names_their_cause() {
    let unknown = |name, text| Item::new(name).with_state(Unknown).with_text(text);
    for (source_text, second_text, count) in
        [("no socket", "no socket", 1), ("no socket", "other", 2), ("other", "no socket", 2)]
    {
        let mut stage = Stage::new("");
        stage.send(0..10, &[items("container", &[("a", Healthy), ("b", Healthy)])]);
        let source =
            list("inspector", [Item::new("docker").with_state(Failed).with_text(source_text)]);
        let containers = list("container", [unknown("a", "no socket"), unknown("b", second_text)]);
        stage.send(10..800, &[source, containers]);
        assert_eq!(stage.take().len(), count, "{source_text}, {second_text}");
    }
}

#[test]
fn a_list_that_stops_arriving_is_a_failure_and_one_that_ends_is_gone() {
    let mut stage = Stage::new("default.lists.ups.hold = '0s'");
    stage.send(0..10, &[items("ups", &[("a", Healthy)])]);
    stage.send(10..100, &[]);
    assert_eq!((stage.alerts[0].level, stage.alerts[0].timestamp_ms), (None, START_MS + 41_000));
    let mut ended = items("ups", &[("a", Failed)]);
    ended.ended = true;
    stage.send(100..110, &[ended]);
    stage.send(110..400, &[]);
    assert_eq!(stage.take_ends(), episode(FAILED, Gone));
}

#[test]
fn an_error_of_a_list_keeps_the_alerts_of_its_items() {
    let mut stage = Stage::new("default.lists.'*'.enabled = false");
    stage.send(0..30, &[items("container", &[("db", Failed)])]);
    stage.send(30..300, &[items("container", &[("web", Failed)]).with_error("refused")]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
}

#[test]
fn a_file_system_that_hangs_has_an_alert_until_it_is_read_or_unmounted() {
    let disk = |at| json!({"disks": [{"mount_point": at, "total_bytes": 100, "used_bytes": 1}]});
    for (mount_point, reason) in [("/db", Recovered), ("/other", Gone)] {
        let mut stage = Stage::new("default.lists.disk.hold = '0s'");
        let hangs = json!({"coverage": {"unreadable": [{"code": "disk_hangs", "name": "/db"}]}});
        for second in 0..200 {
            let mut body = json!(sample("web", second, second * SECOND_MS, 1.0));
            let more = if second < 20 { hangs.clone() } else { disk(mount_point) };
            body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            let message = AnalysisMessage::decode("web.analysis", body.to_string().as_bytes());
            stage.engine.evaluate_message(
                message.unwrap(),
                START_MS + second * SECOND_MS,
                &mut stage.alerts,
            );
        }
        assert_eq!(stage.take_ends(), episode(FAILED, reason));
    }
}

#[test]
fn a_gap_explains_only_the_metrics_of_its_own_field() {
    for (gaps, metric, is_explained) in [
        (&[("omitted", "networks")][..], "network:eth0", true),
        (&[("omitted", "block_devices")], "busy:sda", true),
        (&[("omitted", "disks")], "inodes:/", true),
        (&[("omitted", "disks")], "process:nginx", false),
        (&[("omitted", "unreadable")], "disk:/", true),
        (&[("omitted", "unreadable")], "network:eth0", false),
        (&[("omitted", "unreadable"), ("sensor_failed", "cpu")], "disk:/", false),
    ] {
        let gap = |(code, name): &(&str, &str)| json!({"code": code, "name": name});
        let gaps: Vec<Unreadable> = serde_json::from_value(gaps.iter().map(gap).collect()).unwrap();
        let name = MetricName::of_resource(metric);
        assert_eq!(unreadable::is_in_gap(&gaps, name, None), is_explained, "{gaps:?} {metric}");
    }
}

#[test]
fn a_unit_that_leaves_the_failed_services_has_the_state_that_its_list_gives() {
    let mut omitted = list("service", []);
    omitted.omitted = 1;
    for (afterwards, end) in [
        (list("service", []), Some(Recovered)),
        (omitted, Some(Recovered)),
        (items("service", &[("a.service", Failed)]), None),
        (items("service", &[("a.service", Unknown)]), None),
        (list("service", []).with_error("no bus"), None),
    ] {
        let mut stage = Stage::new("default.lists.'*'.enabled = false");
        let failed = json!({"failed_services": [{"name": "a.service"}]});
        send(&mut stage, 0..100, &failed, &[items("service", &[("a.service", Failed)])]);
        assert_eq!(stage.take_ends(), [(FAILED, None)]);
        send(&mut stage, 100..300, &json!({}), std::slice::from_ref(&afterwards));
        assert_eq!(stage.take_ends().pop().and_then(|it| it.1), end, "{afterwards:?}");
    }
}

#[test]
fn a_new_tracker_that_lists_no_failed_service_proves_a_recovery_only_after_a_boot() {
    for (run, uptime_s, end) in [("r", 1_100, Recovered), ("s", 1_100, Gone), ("s", 5, Recovered)] {
        let mut stage = Stage::new("default.restarted.enabled = false");
        let failed = json!({"failed_services": [{"name": "a.service"}], "uptime_seconds": 1_000});
        send(&mut stage, 0..100, &failed, &[]);
        send(&mut stage, 120..300, &json!({"run": run, "uptime_seconds": uptime_s}), &[]);
        assert_eq!(stage.take_ends(), episode(FAILED, end), "{run} {uptime_s}");
    }
}

#[test]
fn a_late_list_counts_unless_it_is_stale_or_from_before_the_clock_was_set_back() {
    for (sampled_s, is_raised) in [(1_000, true), (1_001, false), (990, true), (900, false)] {
        let mut stage = Stage::new("default.lists.'*'.enabled = false");
        stage.send(999..1_001, &[]);
        let late = sample("web", 1, sampled_s * SECOND_MS, 1.0);
        stage.observe_lists(&late, &[items("ups", &[("a", Failed)])], 1_001);
        stage.send(1_001..1_005, &[]);
        assert_eq!(stage.take().len(), usize::from(is_raised), "{sampled_s}");
    }
}

#[test]
fn the_lists_of_a_tracker_age_by_its_own_clock() {
    let mut stage = Stage::new("default = { lists.ups.hold = '0s', clock.enabled = false }");
    for second in 0..30 {
        let ahead = sample("web", second, (3_600 + second) * SECOND_MS, 1.0);
        stage.observe_lists(&ahead, &[items("ups", &[("a", Healthy)])], second);
    }
    assert_eq!(stage.take(), []);
}

#[test]
fn a_new_kind_of_list_takes_the_place_of_an_ended_or_stale_one() {
    for (is_ended, at_s, has_place) in [(false, 40, false), (false, 41, true), (true, 1, true)] {
        let mut stage = Stage::new("");
        let mut lists: Vec<List> =
            (0..List::MAX_LISTS).map(|it| list(&format!("k{it}"), [])).collect();
        lists[3].ended = is_ended;
        stage.send(0..at_s, &[]);
        stage.observe_lists(&sample("web", 0, 0, 1.0), &lists, at_s);
        let new = sample("web", at_s, at_s * SECOND_MS, 1.0);
        stage.observe_lists(&new, &[items("ups", &[("a", Failed)])], at_s);
        assert_eq!(stage.take().len(), usize::from(has_place), "{is_ended} {at_s}");
    }
}

#[test]
fn the_adopted_alert_of_an_item_is_gone_after_a_week_without_its_list() {
    let mut lost = Stage::new("");
    lost.send(0..1, &[items("ups", &[("a", Failed)])]);
    let mut stage = Stage::new("");
    stage.adopt(&[lost.alerts.remove(0).alert], 0);
    for hour in 0..7 * 24 + 3 {
        assert_eq!(stage.alerts.is_empty(), hour <= 7 * 24, "{hour}");
        let analysis = sample("web", hour, hour * 60 * MINUTE_MS, 1.0);
        stage.observe(
            &Analysis { interval_ms: Some(60 * MINUTE_MS), ..analysis },
            hour * 60 * MINUTE_MS,
        );
    }
    assert_eq!(stage.take_ends(), [(FAILED, Some(Gone))]);
}

#[test]
fn a_downtime_of_the_observer_does_not_count_towards_the_hold_of_a_custom_metric() {
    let mut stage = Stage::new("default.metrics.'figure:queue' = { raise = 50, hold = '1m' }");
    stage.observe(&script_sample(0, 99.0), 0);
    stage.wait(0, 20);
    stage.wait(999, 1_100);
    assert_eq!(take_times(&mut stage), [(1_040, None)]);
}

#[test]
fn a_failed_item_has_its_log_lines_and_a_metric_that_triples_is_worse() {
    let mut stage = Stage::new("default.metrics.'figure:queue'.raise = 50");
    let failed = json!({"name": "a", "state": "failed", "log_lines": ["no power"]});
    stage.send(0..1, &[list("ups", [serde_json::from_value(failed).unwrap()])]);
    assert_eq!(stage.alerts.pop().unwrap().log_lines.lines(), ["no power".into()]);

    let mut stage = Stage::new("default.metrics.'figure:queue'.raise = 50");
    stage.observe(&script_sample(0, 50.0), 0);
    stage.observe(&script_sample(1, 500.0), SECOND_MS);
    assert!(stage.alerts[1].progress().worse_revision.is_some());
}

#[test]
fn an_unknown_list_stays_watched_under_a_new_name() {
    let mut stage = Stage::new("default.lists.ups.hold = '0s'");
    stage.send(0..10, &[items("ups", &[("a", Healthy)])]);
    stage.send(10..20, &[items("ups", &[("a", Unknown)])]);
    let send = |stage: &mut Stage, seconds: Range<u64>| {
        for second in seconds {
            let lists = [items("pool", &[("a", Unknown)]), items("ups", &[("a", Unknown)])];
            stage.observe_lists(&sample("shop", second, second * SECOND_MS, 1.0), &lists, second);
        }
    };
    send(&mut stage, 20..22);
    let (host, successor, timestamp_ms) =
        ("web".parse().unwrap(), "shop".parse().ok(), START_MS + 20_000);
    stage.engine.evaluate_removal(
        &Removal { host, successor, timestamp_ms },
        timestamp_ms + 2_000,
        &mut stage.alerts,
    );
    send(&mut stage, 22..800);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
}

#[test]
fn an_item_that_stays_unknown_is_not_counted_again() {
    let mut stage = Stage::new("default.lists.ups.hold = '0s'");
    let ups = |a, b| [items("ups", &[("a", a), ("b", b)])];
    stage.send(0..10, &ups(Healthy, Healthy));
    stage.send(10..1_000, &ups(Unknown, Healthy));
    stage.send(1_000..1_010, &ups(Unknown, Unknown));
    assert_eq!(take_times(&mut stage), [(10, None), (1_000, None)]);
}

#[test]
fn a_problem_that_is_over_makes_room_for_a_new_one() {
    use crate::defaults::MAX_PROBLEMS;
    for (state, count) in [(Healthy, 1), (Failed, 0)] {
        let mut stage = Stage::new("default.states.ups.clear_hold = '0s'");
        let all = |state| {
            list("ups", (0..MAX_PROBLEMS).map(|it| Item::new(&it.to_string()).with_state(state)))
        };
        stage.send(0..1, &[all(Failed)]);
        stage.send(10..11, &[all(state)]);
        stage.take();
        stage.send(11..21, &[items("disk_state", &[("new", Failed)])]);
        assert_eq!(stage.take().len(), count);
    }
}

#[test]
fn the_alert_of_a_metric_has_its_level_and_the_processes_of_an_earlier_sample() {
    let mut stage = Stage::new("default.memory.hold = '10s'");
    let process = |name, bytes: u64| json!({"pid": bytes, "name": name, "cpu_percentage": 0, "memory_bytes": bytes});
    let mut fields = json!({
        "resources": [{"name": "memory", "percentage": 99, "level": "HIGH"}],
        "memory": {"total_bytes": 1_000_000, "used_bytes": 990_000},
        "processes": [process("large", 500_000), process("tiny", 1)],
    });
    send(&mut stage, 0..2, &fields, &[]);
    fields["processes"] = json!([]);
    send(&mut stage, 2..20, &fields, &[]);
    let names = stage.alerts[0].details.as_ref().unwrap().processes.iter().map(|it| &*it.name);
    assert_eq!((stage.alerts[0].level, Vec::from_iter(names)), (Some(Level::High), vec!["large"]));
}

#[test]
fn a_metric_of_a_list_that_triples_is_worse() {
    let mut stage = Stage::new("default.metrics.'pool:*:errors' = { raise = 10, hold = '0s' }");
    for (second, errors) in [(0, 10.0), (10, 100.0)] {
        let mut pools = list("pool", [Item::new("tank").with_value(Some(errors))]);
        pools.columns.push(resources_model::contract::Column::new("errors", ""));
        stage.send(second..second + 1, &[pools]);
    }
    assert!(stage.alerts[1].progress().worse_revision.is_some());
}

#[test]
fn the_alert_about_the_hottest_sensor_names_it() {
    let mut stage = Stage::new("default.temperature.hold = '0s'");
    let sensors = ["first", "second"].map(|label| json!({"label": label, "celsius": 99}));
    send(&mut stage, 0..1, &json!({"temperatures": sensors}), &[]);
    assert_eq!(stage.alerts[0].details.as_ref().unwrap().sensor.as_deref(), Some("first"));
}

#[test]
fn a_pattern_matches_the_processes_that_only_some_samples_have() {
    let process = json!({"pid": 1, "name": "db", "cpu_percentage": 1, "memory_bytes": 1});
    for (pattern, matches) in [("process:d*:cpu", true), ("process:x*:cpu", false)] {
        let mut stage = Stage::new(&format!("default.metrics.'{pattern}'.raise = 50"));
        stage.send(0..30, &[]);
        send(&mut stage, 30..31, &json!({"processes": [process]}), &[]);
        stage.send(31..130, &[]);
        let Reported { rules, findings, .. } = stage.engine.take_unreported(1).remove(0);
        let lines = rules.lines(&findings);
        assert_eq!(
            lines.iter().any(|it| it.text.contains("matches nothing")),
            !matches,
            "{lines:?}"
        );
    }
}

#[test]
fn the_report_says_for_an_hour_that_there_were_too_many_lists() {
    let mut stage = Stage::new("");
    let lists: Vec<List> = (0..=List::MAX_LISTS).map(|it| list(&format!("k{it}"), [])).collect();
    stage.send(0..1, &lists);
    assert_ne!(stage.reported("too many").unwrap(), "");
    stage.observe(&sample("web", 1, 59 * MINUTE_MS, 1.0), 59 * MINUTE_MS);
    assert_ne!(stage.reported("too many").as_deref(), Some(""));
    stage.observe(&sample("web", 2, 60 * MINUTE_MS, 1.0), 60 * MINUTE_MS);
    assert_eq!(stage.reported("too many").as_deref(), Some(""));
}

#[test]
fn a_unit_beyond_the_limit_of_failed_services_keeps_its_alert() {
    use resources_model::contract::FailedService;
    let mut stage = Stage::new("default.services.ignore = ['a*']");
    send(&mut stage, 0..100, &json!({"failed_services": [{"name": "z.service"}]}), &[]);
    let earlier =
        (0..FailedService::MAX_COUNT).map(|it| json!({"name": format!("a{it:03}.service")}));
    let mut omitted = list("service", []);
    omitted.omitted = 1;
    send(&mut stage, 100..300, &json!({"failed_services": Vec::from_iter(earlier)}), &[omitted]);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
}

#[test]
fn a_list_that_is_forgotten_ends_only_its_own_alerts() {
    let mut stage = Stage::new("default.lists.'*'.enabled = false");
    let mut hourly = items("disk_state", &[("sda", Failed)]);
    hourly.every_ms = 60 * MINUTE_MS;
    for hour in 0..8 * 24 {
        let analysis = Analysis {
            interval_ms: Some(60 * MINUTE_MS),
            ..sample("web", hour, hour * 60 * MINUTE_MS, 1.0)
        };
        let lists = [hourly.clone(), items("ups", &[("a", Failed)])];
        stage.observe_lists(&analysis, &lists[..if hour == 0 { 2 } else { 1 }], hour * 3_600);
    }
    let ends =
        stage.alerts.iter().filter(|it| it.reason.is_some()).map(|it| it.resource.as_deref());
    assert_eq!(Vec::from_iter(ends), [Some("ups:a")]);
}

#[test]
fn a_scripts_list_ages_by_our_clock_also_after_that_is_set_back() {
    let mut stage = Stage::new("default.lists.ups.hold = '0s'");
    stage.wait(0, 100);
    stage.observe_lists(&script_sample(100, 1.0), &[items("ups", &[("a", Healthy)])], 100);
    stage.wait(0, 230);
    assert_eq!(stage.take_ends(), [(FAILED, None)]);
}
