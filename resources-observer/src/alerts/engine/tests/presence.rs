//! Tests of hosts that stop, restart, change their clock or their name, and are forgotten.

use resources_model::contract::EndReason::{Recovered, Replaced};
use serde_json::json;

use super::fields::script_sample;
use super::world::World;
use super::*;

const WEEK_S: u64 = WEEK_MS / SECOND_MS;

fn stop(stage: &mut Stage, second: u64) {
    let last = Analysis { stopping: true, ..sample("web", second, second * SECOND_MS, 1.0) };
    stage.observe(&last, second * SECOND_MS);
}

fn of_run(run: &str, sequence: u64, second: u64) -> Analysis {
    Analysis { run: Some(run.into()), ..sample("web", sequence, second * SECOND_MS, 1.0) }
}

#[test]
fn a_host_whose_return_waited_in_a_backlog_was_back_when_it_sent() {
    for is_stopping in [false, true] {
        let mut world = World::new("", &["web", "other"]);
        (world.at("web").is_stopping, world.at("web").is_away) = (is_stopping, !is_stopping);
        assert_eq!(world.run(100).len(), 1);
        world.stream = Some(Vec::new());
        world.run(50);
        let back_ms = world.now_ms() + SECOND_MS;
        world.set_away("web", false);
        world.run(200);
        world.restart();
        assert_eq!(world.catch_up(10_000).len(), 1);
        assert_eq!(world.published.last().unwrap().ended_ms, Some(back_ms), "{is_stopping}");
    }
}

#[test]
fn a_stopped_host_that_starts_with_another_clock_was_last_seen_by_ours() {
    let mut stage = Stage::new("default.clock.enabled = false");
    stage.send(0..59, &[]);
    stage.wait(58, 59);
    stop(&mut stage, 59);
    stage.wait(59, 70);
    stage.observe(&of_run("s", 0, 3_670), 70 * SECOND_MS);
    stage.wait(70, 100);
    let alerts: Vec<_> = stage.alerts.iter().map(|it| (it.kind, it.since_ms)).collect();
    assert_eq!(alerts, [(AlertKind::Silent, START_MS + 70 * SECOND_MS)]);
}

#[test]
fn a_stopped_host_that_starts_and_fails_again_is_offline() {
    let mut stage = Stage::new("");
    stop(&mut stage, 0);
    stage.wait(0, 100);
    stage.observe(&of_run("s", 0, 100), 100 * SECOND_MS);
    stage.wait(100, 200);
    let (stopped, silent) = (AlertKind::Stopped, AlertKind::Silent);
    assert_eq!(stage.take_ends(), [(stopped, None), (stopped, Some(Recovered)), (silent, None)]);
}

#[test]
fn an_offline_host_that_turns_out_to_be_stopped_has_that_alert_at_once() {
    let mut stage = Stage::new("");
    stage.send(0..5, &[]);
    stage.wait(5, 30);
    stage.take();
    stage.observe(&Analysis { stopping: true, ..sample("web", 5, 5_000, 1.0) }, 30 * SECOND_MS);
    stage.wait(30, 31);
    assert_eq!(
        stage.take_ends(),
        [(AlertKind::Silent, Some(Replaced)), (AlertKind::Stopped, None)]
    );
}

#[test]
fn an_unchanged_uptime_is_no_restart() {
    let mut stage = Stage::new("");
    for sequence in 0..2 {
        let analysis = sample("web", sequence, sequence * 500, 1.0);
        stage.observe(&Analysis { uptime_seconds: Some(9), ..analysis }, sequence * 500);
    }
    assert_eq!(stage.take(), []);
}

#[test]
fn a_host_that_is_often_off_may_boot_at_once_or_start_its_tracker_much_later() {
    for (uptime_s, second) in [(1, 10), (10_000, 9_000)] {
        let mut stage = Stage::new("host.web.expected_offline = true");
        stage.observe(&Analysis { uptime_seconds: Some(1_000), ..of_run("r", 0, 0) }, 0);
        stage.wait(0, 10);
        let next = Analysis { uptime_seconds: Some(uptime_s), ..of_run("s", 0, second) };
        stage.observe(&next, second * SECOND_MS);
        assert_eq!(stage.take(), [], "{uptime_s}");
    }
}

#[test]
fn a_host_without_alerts_is_forgotten_after_exactly_a_week() {
    for (rules, is_stopped) in [
        ("default.silent.enabled = false", false),
        ("default.stopped.enabled = false", true),
        ("default.quiet = [{ from = '07:00', to = '09:00' }]", true),
    ] {
        let mut stage = Stage::new(rules);
        stage.observe(&Analysis { stopping: is_stopped, ..sample("web", 0, 0, 1.0) }, 0);
        stage.wait(WEEK_S - 60, WEEK_S - 1);
        assert_eq!(stage.engine.host_count(), 1, "{rules}");
        stage.wait(WEEK_S - 1, WEEK_S + 10);
        assert_eq!((stage.engine.host_count(), stage.take()), (0, vec![]), "{rules}");
    }
}

#[test]
fn no_host_is_forgotten_before_the_backlog_is_read_or_because_the_clock_jumps() {
    for has_jumped in [false, true] {
        let mut stage = Stage::new("default.silent.enabled = false");
        stage.observe(&sample("web", 0, 0, 1.0), 0);
        if has_jumped {
            stage.engine.record_system_time(START_MS);
            stage.engine.record_system_time(START_MS + 2 * WEEK_MS);
        }
        stage.wait(2 * WEEK_S, 2 * WEEK_S + 5);
        assert_eq!(stage.engine.host_count(), 1);
        stage.wait(2 * WEEK_S + 5, 2 * WEEK_S + 30);
        assert_eq!(stage.engine.host_count(), usize::from(has_jumped));
    }
}

#[test]
fn a_host_whose_tracker_is_forgotten_must_still_send_its_events() {
    let mut stage = Stage::new("[host.web]\nsilent.enabled = false\nevents.done.every = '30d'");
    stage.engine.set_events_link(true, START_MS);
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(WEEK_S, WEEK_S + 30);
    assert!(stage.engine.hosts.values().map(Host::has_tracker).eq([false]));
    stage.wait(5 * WEEK_S, 5 * WEEK_S + 30);
    assert_eq!(stage.alerts[0].since_ms, START_MS);
    assert_eq!(stage.take(), one(AlertKind::Missing, true));
}

#[test]
fn a_renamed_host_keeps_its_rules_for_ten_minutes_or_until_it_has_its_own() {
    for has_own_table in [false, true] {
        let former = "host.web.cpu = { raise = 50, hold = '0s' }\n";
        let mut stage = Stage::new(former);
        stage.observe(&sample("web", 0, 0, 60.0), 0);
        let (host, successor) = ("web".parse().unwrap(), "shop".parse().ok());
        let removal = Removal { host, successor, timestamp_ms: START_MS };
        stage.engine.evaluate_removal(&removal, START_MS, &mut stage.alerts);
        for second in 1..700 {
            if has_own_table && second == 100 {
                let both = format!("{former}host.shop.cpu.raise = 95");
                stage.engine.set_rules(Rules::parse("r.toml", &both).unwrap());
            }
            stage.observe(&sample("shop", second, second * SECOND_MS, 60.0), second * SECOND_MS);
            stage.tick(second * SECOND_MS);
        }
        let ended_s = (stage.alerts[1].end_ms() - START_MS) / SECOND_MS;
        assert_eq!(ended_s, if has_own_table { 109 } else { 610 });
        assert!(stage.engine.fleet.former_names.is_empty());
    }
}

#[test]
fn a_clock_is_wrong_beyond_its_tolerance_and_a_shared_delay_does_not_count() {
    let rules = "[[group]]\nhosts = ['*']\nrules.clock.enabled = true";
    for (shared_ms, own_ms, is_wrong) in
        [(0, 30_000, false), (0, 30_001, true), (-25_000, -30_000, false), (-25_000, -30_001, true)]
    {
        let mut world = World::at_start(rules, &["a", "b"]);
        (world.at("a").clock_ms, world.at("b").clock_ms) = (shared_ms, shared_ms + own_ms);
        assert_eq!(world.run(100).len(), usize::from(is_wrong), "{shared_ms} {own_ms}");
    }
}

#[test]
fn the_shared_delay_is_the_shortest_of_the_last_two_windows() {
    let mut fleet = Fleet::default();
    let delays = [(0, 500), (9, 700), (10, 900), (19, 800), (20, 1_000), (40, 2_000)];
    let shared = delays.map(|(second, ms)| fleet.usual_delay_ms(ms, START_MS + second * SECOND_MS));
    assert_eq!(shared, [500, 500, 500, 500, 800, 2_000]);
}

#[test]
fn hosts_agree_on_a_time_as_a_majority_and_keep_it_as_a_half() {
    let agreed = |hours: &[i64], known_ms| {
        let mut stage = Stage::new("");
        for (number, hours) in hours.iter().enumerate() {
            let mut analysis = sample(&format!("h{number}"), 0, 0, 1.0);
            analysis.timestamp_ms = START_MS.saturating_add_signed(-hours * 3_600_000);
            stage.observe(&analysis, 0);
        }
        stage.engine.fleet.agreed_delay_ms = known_ms;
        stage.tick(0);
        stage.engine.fleet.agreed_delay_ms.map(|ms| ms / 3_600_000)
    };
    assert_eq!(agreed(&[1], None), None);
    assert_eq!(agreed(&[1, 1, 0, 0], None), None);
    assert_eq!(agreed(&[1, 1, 1, 0, 0], None), Some(1));
    assert_eq!(agreed(&[-2, -1, 1, 1, 1], None), Some(1));
    assert_eq!(agreed(&[1, 1, 1, 0, 0, 0], Some(3_600_000)), Some(1));
    assert_eq!(agreed(&[1, 0, 0], Some(3_600_000)), None);
    assert_eq!(agreed(&[1, 1, 0, 0], Some(7_200_000)), None);
}

#[test]
fn a_hub_whose_ticks_are_all_late_still_notices_an_offline_host() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    (1..10).for_each(|step| stage.tick(step * 3_000));
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
}

#[test]
fn the_only_host_is_not_blamed_while_the_broker_refuses_messages() {
    let mut stage = Stage::new("pipeline.after = '1m'");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.engine.set_broker_failing(true, START_MS);
    stage.wait(0, 100);
    assert_eq!(stage.take(), [pipeline(true)]);
    stage.engine.set_broker_failing(false, START_MS + 100 * SECOND_MS);
    stage.wait(100, 159);
    assert_eq!(stage.take(), [], "the host gets time to send again");
    stage.wait(159, 161);
    assert_eq!(stage.take(), [vec![pipeline(false)], one(AlertKind::Silent, true)].concat());
}

#[test]
fn half_of_the_hosts_must_be_late_for_the_pipeline_alert() {
    for (rare_hosts, expected) in [(3, vec![pipeline(true)]), (4, vec![])] {
        let mut stage = Stage::new("");
        for number in 0..3 + rare_hosts {
            let interval_ms = Some(if number < 3 { SECOND_MS } else { 60 * MINUTE_MS });
            stage.observe(&Analysis { interval_ms, ..sample(&format!("h{number}"), 0, 0, 1.0) }, 0);
        }
        stage.wait(0, 30);
        assert_eq!(stage.take(), expected);
    }
}

#[test]
fn a_scripts_sample_ends_the_pipeline_alert_only_on_a_hub_without_trackers() {
    for has_tracker in [false, true] {
        let mut stage = Stage::new("");
        stage.observe(&script_sample(0, 1.0), 0);
        if has_tracker {
            stage.observe(&sample("other", 0, 0, 1.0), 0);
        }
        stage.engine.link(false, START_MS);
        stage.wait(0, 30);
        stage.engine.link(true, START_MS + 30 * SECOND_MS);
        assert_eq!(stage.take(), [pipeline(true)]);
        stage.observe(&script_sample(30, 1.0), 30 * SECOND_MS);
        assert_eq!(stage.take().len(), usize::from(!has_tracker));
    }
}

#[test]
fn a_sample_that_comes_twice_is_evaluated_once_whichever_run_it_is_from() {
    let mut stage = Stage::new("");
    stage.send(0..10, &[]);
    let mut arrival = |analysis: &Analysis| {
        let Engine { rules, fleet, hosts, .. } = &mut stage.engine;
        let step = &mut Step { rules, fleet, now_ms: START_MS + 10_000, alerts: &mut Vec::new() };
        hosts.evaluate_sample(&ReceivedSample::alone(analysis, &[]), &mut Vec::new(), step)
    };
    let (own, other) = (of_run("r", 10, 10), of_run("by-hand", 0, 11));
    let tracker = Some(Source::Tracker { has_new_labels: false });
    assert_eq!([&own, &own].map(&mut arrival), [tracker, None]);
    assert_eq!([&other, &other].map(&mut arrival), [Some(Source::OtherRun), None]);
    assert_eq!(arrival(&of_run("earlier", 0, 10)), None);
}

#[test]
fn twins_are_told_apart_by_their_memory_if_they_send_at_the_pace_of_the_clock() {
    const MIB: u64 = 1 << 20;
    for (more_bytes, pace_ms, are_twins) in [
        (64 * MIB, 1_000, false),
        (65 * MIB, 1_000, true),
        (65 * MIB, 800, true),
        (65 * MIB, 700, false),
    ] {
        let mut stage = Stage::new("default.clock.enabled = false");
        let memory = |bytes: u64| {
            serde_json::from_value(json!({"total_bytes": bytes, "used_bytes": 1})).ok()
        };
        for second in 0..30 {
            let current = of_run("new", second, 3_600 + second);
            stage.observe(&Analysis { memory: memory(1_024 * MIB), ..current }, second * SECOND_MS);
            let other = Analysis {
                timestamp_ms: START_MS + second * pace_ms,
                memory: memory(1_024 * MIB + more_bytes),
                uptime_seconds: Some(600),
                ..of_run("old", second, 0)
            };
            stage.observe(&other, second * SECOND_MS + 1);
        }
        let has_note = |it: &AlertMessage| it.note.as_ref().unwrap().contains("uptime of 10 min");
        assert_eq!(stage.alerts.iter().any(has_note), are_twins, "{more_bytes} {pace_ms}");
    }
}

#[test]
fn a_script_that_keeps_sending_does_not_hold_back_the_reminder_of_an_offline_host() {
    let mut stage = Stage::new("default.repeat = '1m'");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    for second in 1..100 {
        stage.observe(&script_sample(second, 1.0), second * SECOND_MS);
        stage.tick(second * SECOND_MS);
    }
    assert_eq!(Vec::from_iter(stage.alerts.iter().map(|it| it.repeat)), [None, Some(1)]);
}

#[test]
fn a_stopped_host_is_not_repeated_in_quiet_hours() {
    let mut stage =
        Stage::new("default = { repeat = '1m', quiet = [{ from = '08:02', to = '08:05' }] }");
    stop(&mut stage, 0);
    stage.wait(0, 310);
    assert_eq!(
        Vec::from_iter(stage.alerts.iter().map(|it| it.timestamp_ms - START_MS)),
        [60_000, 300_000]
    );
}

#[test]
fn a_healthy_host_needs_no_tick_until_it_would_be_offline_or_forgotten() {
    for (rules, due_ms) in [("", 15 * SECOND_MS), ("default.silent.enabled = false", WEEK_MS)] {
        let mut stage = Stage::new(rules);
        stage.observe(&sample("web", 0, 0, 1.0), 0);
        stage.tick(SECOND_MS);
        assert_eq!(
            [due_ms - 1, due_ms].map(|ms| stage.engine.hosts.due(START_MS + ms).len()),
            [0, 1]
        );
    }
}

#[test]
fn an_alert_that_a_tick_raises_is_stored() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 14);
    stage.engine.stored();
    stage.wait(14, 15);
    assert_eq!((stage.take().len(), stage.engine.stored_hosts().count()), (1, 1));
}

#[test]
fn a_restore_compares_the_samples_of_a_wrong_clock_by_its_known_offset() {
    let mut world =
        World::at_start("[[group]]\nhosts = ['*']\nrules.clock.enabled = true", &["web", "other"]);
    world.at("web").clock_ms = 7_200_000;
    assert_eq!(world.run(100), ["+web clock"]);
    let last_alert_ms = world.now_ms() + 10 * SECOND_MS;
    let later =
        LaterMessages { ids: ["other".into()].into(), last_alert_ms, ..LaterMessages::default() };
    later.apply_to(&mut world.stage.engine, &[], last_alert_ms, &mut Vec::new());
    let was_evaluated = |late_ms| {
        let at_ms = last_alert_ms - START_MS + 7_200_000 + late_ms;
        world.stage.engine.fleet.was_evaluated(&sample("web", 0, at_ms, 1.0))
    };
    assert_eq!([0, 1].map(was_evaluated), [true, false]);
}

#[test]
fn an_outdated_state_skips_only_the_samples_that_its_successor_has_evaluated() {
    for (has_same_past, expected) in [(true, [true, false]), (false, [false, false])] {
        let mut world = World::at_start(
            "[[group]]\nhosts = ['*']\nrules.clock.enabled = false",
            &["web", "other"],
        );
        world.at("web").clock_ms = -3_600_000;
        assert_eq!(world.run(100), [""; 0]);
        let (evaluated_ms, engine) = (world.now_ms() + 300 * SECOND_MS, &mut world.stage.engine);
        engine.set_stored_ms(evaluated_ms - 300 * SECOND_MS);
        let known_since_ms = if has_same_past { engine.known_since_ms() } else { evaluated_ms };
        let later = LaterMessages {
            evaluated_ms,
            last_ms: evaluated_ms,
            known_since_ms,
            ..LaterMessages::default()
        };
        // The service ticks before it has read the stream of alerts.
        engine.evaluate_time(evaluated_ms + 60 * SECOND_MS, &mut Vec::new());
        later.apply_to(engine, &[], evaluated_ms + 60 * SECOND_MS, &mut Vec::new());
        let was_evaluated = |late_ms| {
            let mut sample = sample("web", 0, 0, 1.0);
            sample.timestamp_ms = evaluated_ms - 3_600_000 + late_ms;
            engine.fleet.was_evaluated(&sample)
        };
        assert_eq!([0, 1].map(was_evaluated), expected);
    }
}

#[test]
fn a_restore_forgets_a_stop_that_has_no_alert_yet() {
    let mut stage = Stage::new("default.silent.enabled = false");
    stop(&mut stage, 0);
    let later = LaterMessages { ids: ["other".into()].into(), ..LaterMessages::default() };
    later.apply_to(&mut stage.engine, &[], START_MS, &mut stage.alerts);
    stage.wait(0, 100);
    assert_eq!(stage.take(), []);
}

#[test]
fn a_host_was_last_seen_by_our_clock_if_its_own_is_wrong_from_the_start() {
    let mut stage = Stage::new("default.clock.enabled = false");
    stage.wait(0, 100);
    stage.observe(&sample("web", 0, 10 * SECOND_MS, 1.0), 100 * SECOND_MS);
    stage.wait(100, 120);
    assert_eq!(stage.alerts[0].since_ms, START_MS + 100 * SECOND_MS);
}

#[test]
fn the_fuller_disk_of_two_twins_is_the_one_that_fills() {
    let mut stage = Stage::new("default = { clock.enabled = false, shared_name.enabled = false }");
    for second in 0..120 {
        for (run, used_bytes) in [("a", 10), ("b", 75 + second / 10)] {
            let fields = json!({
                "run": run,
                "resources": [{"name": "disk:/", "percentage": used_bytes, "level": "LOW"}],
                "disks": [{"mount_point": "/", "total_bytes": 100, "used_bytes": used_bytes}],
                "timestamp_ms": START_MS + second * 60 * SECOND_MS,
                "interval_ms": MINUTE_MS,
            });
            stage.observe(&fields::sample_with(second, &fields), second * MINUTE_MS + used_bytes);
        }
    }
    assert_eq!(stage.take_ends(), [(AlertKind::Filling, None)]);
}

#[test]
fn only_a_pause_of_over_ten_seconds_is_a_gap() {
    for (pause_ms, raised_after) in [(10_000, 1), (10_001, 10)] {
        let mut stage = Stage::new("default.cpu.hold = '10s'");
        stage.observe(&sample("web", 0, 0, 99.0), 0);
        let is_raised = |sequence: &u64| {
            let at_ms = pause_ms + (sequence - 1) * SECOND_MS;
            stage.observe(&sample("web", *sequence, at_ms, 99.0), at_ms);
            !stage.alerts.is_empty()
        };
        assert_eq!((1..20).find(is_raised), Some(raised_after));
    }
}

#[test]
fn a_delay_of_its_samples_barely_moves_the_time_at_which_a_host_was_last_seen() {
    let mut stage = Stage::new("");
    for second in 0..=60 {
        stage.observe(&sample("web", second, second * SECOND_MS, 1.0), second * SECOND_MS);
        stage.tick(second * SECOND_MS);
    }
    stage.wait(60, 69);
    stage.observe(&sample("web", 61, 61 * SECOND_MS, 1.0), 69 * SECOND_MS);
    stage.wait(69, 100);
    // The known delay grows by a sixteenth of two intervals.
    assert_eq!(stage.alerts[0].since_ms, START_MS + 61_125);
}

#[test]
fn the_agreed_time_survives_a_quick_restart_and_a_late_host_has_no_say_in_it() {
    let mut world = World::at_start("", &["a", "b", "c"]);
    ["a", "b"].into_iter().for_each(|host| world.at(host).clock_ms = 3_600_000);
    world.run(5);
    world.restart();
    assert!(world.stage.engine.fleet.agreed_delay_ms.is_some());
    world.set_away("a b", true);
    world.run(6);
    assert_eq!(world.stage.engine.fleet.agreed_delay_ms, None);
}

#[test]
fn the_episodes_of_an_offline_host_are_forgotten_after_26_hours() {
    let mut stage = Stage::new("");
    let hourly = |hour: u64| {
        let analysis = sample("web", hour + 1, (60 + hour * 3_600) * SECOND_MS, 1.0);
        Analysis { interval_ms: Some(60 * MINUTE_MS), ..analysis }
    };
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 60);
    let has_episodes = (0..28).map(|hour| {
        stage.observe(&hourly(hour), (60 + hour * 3_600) * SECOND_MS);
        json!(stage.engine.hosts.values().next().unwrap())["silent"].is_object()
    });
    assert_eq!(has_episodes.filter(|it| *it).count(), 26);
}

#[test]
fn a_list_may_be_as_late_as_a_gap_is_long() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    assert_eq!(stage.engine.hosts.values().next().unwrap().list_slack_ms(), 10 * SECOND_MS);
}

#[test]
fn the_time_until_an_alert_about_an_absence_follows_the_rule_that_applies() {
    for (rules, is_stopping, expected_s) in [
        ("", false, 45),
        ("", true, 90),
        ("default.stopped.enabled = false", true, 0),
        ("default.expected_offline = true", true, 0),
        ("default.silent.enabled = false", false, 0),
    ] {
        let mut stage = Stage::new(rules);
        stage.observe(&Analysis { stopping: is_stopping, ..sample("web", 0, 0, 1.0) }, 0);
        let host = stage.engine.hosts.values().next().unwrap();
        assert_eq!(host.absence_alert_within_ms(), expected_s * SECOND_MS, "{rules}");
    }
}

#[test]
fn a_former_run_does_not_come_back_with_an_old_sample() {
    let mut stage = Stage::new("");
    stage.observe(&of_run("old", 0, 0), 0);
    stage.observe(&of_run("new", 0, 5), 5 * SECOND_MS);
    stage.wait(5, 60);
    stage.take();
    stage.observe(&of_run("old", 1, 1), 60 * SECOND_MS);
    stage.wait(60, 70);
    assert_eq!(stage.take(), []);
}

#[test]
fn a_restore_drops_the_last_value_of_a_custom_metric_whose_alert_has_changed() {
    for has_changed in [false, true] {
        let mut stage =
            Stage::new("default = { repeat = '1m', metrics.'figure:queue'.raise = 50 }");
        stage.observe(&script_sample(0, 99.0), 0);
        let id = if has_changed { stage.alerts[0].id.clone() } else { "other".into() };
        stage.take();
        let later = LaterMessages { ids: [id].into(), ..LaterMessages::default() };
        later.apply_to(&mut stage.engine, &[], START_MS, &mut stage.alerts);
        stage.wait(0, 70);
        assert_eq!(stage.take().len(), usize::from(!has_changed));
    }
}

#[test]
fn a_restore_raises_an_alert_again_that_a_newer_state_has_made_readers_end() {
    for (known_since_ms, raised) in [(START_MS - 9, 0), (START_MS - 1, 1), (START_MS + 500, 1)] {
        let mut stage = Stage::new("default.metrics.'figure:queue' = { raise = 50, hold = '0s' }");
        stage.observe(&script_sample(0, 99.0), 0);
        assert_eq!(stage.take().len(), 1);
        stage.engine.set_known_since_ms(START_MS - 9);
        stage.engine.set_stored_ms(START_MS + 100);
        let later = LaterMessages { known_since_ms, ..LaterMessages::default() };
        later.apply_to(&mut stage.engine, &[], START_MS + 1_000, &mut stage.alerts);
        stage.observe(&script_sample(1, 99.0), 1_000);
        assert_eq!(stage.take().len(), raised);
        assert_eq!(
            stage.engine.known_since_ms() > START_MS,
            raised == 1,
            "readers end the old one"
        );
    }
}

#[test]
fn a_move_skips_all_samples_that_another_state_has_evaluated() {
    let mut stage = Stage::new("");
    stage.engine.set_stored_ms(START_MS);
    let later = LaterMessages { has_foreign_past: true, ..LaterMessages::default() };
    later.apply_to(&mut stage.engine, &[], START_MS + 1_000, &mut stage.alerts);
    assert_eq!(stage.engine.fleet.evaluated, 0..START_MS + 1);
    assert_eq!(stage.engine.known_since_ms(), START_MS + 1);
}

#[test]
fn a_restore_skips_the_samples_from_an_hour_before_the_last_one_that_was_read() {
    for (known_ms, first_ms) in [(0, START_MS), (START_MS - 5, START_MS - 5)] {
        let mut engine = Stage::new("").engine;
        engine.fleet.known_until_ms = known_ms;
        let later = LaterMessages {
            ids: ["a".into()].into(),
            last_alert_ms: START_MS,
            ..LaterMessages::default()
        };
        later.apply_to(&mut engine, &[], START_MS, &mut Vec::new());
        assert_eq!(engine.fleet.evaluated, first_ms - 60 * MINUTE_MS..START_MS + 1);
    }
}

#[test]
fn a_removed_host_is_stored_once_and_kept_for_a_week() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    let removal = Removal { host: "web".parse().unwrap(), successor: None, timestamp_ms: START_MS };
    stage.engine.evaluate_removal(&removal, START_MS, &mut stage.alerts);
    stage.wait(0, 30);
    assert_eq!(
        stage.engine.stored_hosts().map(|(_, host)| host.is_some()).collect::<Vec<_>>(),
        [true]
    );
}
