//! Tests of the engine's public methods, and of what it tells the rest of the observer.

use resources_model::contract::{Item, ItemState};
use serde_json::json;

use super::lists::list;
use super::*;
use crate::defaults::{DAY_MS, MAX_HOSTS};

fn brief(alerts: &mut Vec<Alert>) -> Vec<(AlertKind, AlertState)> {
    alerts.drain(..).map(|alert| (alert.kind, alert.state)).collect()
}

#[test]
fn the_public_methods_return_the_alerts_that_notify() {
    use AlertState::{Cleared, Raised};
    let rules = "[default]\ncpu = { hold = '0s', clear_hold = '0s' }\nstates.container.hold = '0s'\n\
                 flapping.enabled = false";
    let (mut engine, alerts) =
        (Engine::new(Rules::parse("r.toml", rules).unwrap()), &mut Vec::new());
    engine.observe(&sample("web", 0, 0, 99.0), START_MS, alerts);
    assert_eq!(brief(alerts), [(AlertKind::Level, Raised)]);
    let body = json!(sample("web", 1, 1, 1.0)).to_string();
    let message = AnalysisMessage::decode("web.analysis", body.as_bytes()).unwrap();
    engine.observe_message(message, START_MS + 1, alerts);
    assert_eq!(brief(alerts), [(AlertKind::Level, Cleared)]);
    for (sequence, text) in [(2, "exited"), (3, "a new text is only an update")] {
        let failed =
            list("container", [Item::new("db").with_state(ItemState::Failed).with_text(text)]);
        engine.observe_with_lists(
            &sample("web", sequence, sequence, 1.0),
            &[failed],
            START_MS + sequence,
            alerts,
        );
    }
    assert_eq!(brief(alerts), [(AlertKind::Failed, Raised)]);
    (0..20).for_each(|second| engine.tick(START_MS + second * SECOND_MS, alerts));
    assert_eq!(brief(alerts), [(AlertKind::Silent, Raised)]);
    let timestamp_ms = START_MS + MINUTE_MS;
    let removal = Removal { host: "web".parse().unwrap(), successor: None, timestamp_ms };
    engine.remove(&removal, timestamp_ms, alerts);
    assert_eq!(brief(alerts), [(AlertKind::Silent, Cleared), (AlertKind::Failed, Cleared)]);
    assert!(!engine.evaluate_removal(&removal, timestamp_ms, &mut Vec::new()), "it is a duplicate");
}

#[test]
#[expect(deprecated, reason = "the former name must keep working")]
fn samples_of_hosts_beyond_the_limit_are_dropped_and_counted() {
    let mut stage = Stage::new("");
    stage.observe(&sample(Alert::CHECKS, 0, 0, 1.0), 0);
    assert_eq!((stage.engine.host_count(), stage.engine.take_dropped()), (0, 0));
    let Engine { hosts, rules, .. } = &mut stage.engine;
    (1..MAX_HOSTS)
        .for_each(|number| _ = hosts.update(&format!("h{number}").parse().unwrap(), rules));
    for name in ["last", "one", "two"] {
        stage.observe(&sample(name, 0, 0, 1.0), 0);
    }
    assert_eq!((stage.engine.take_left_out(), stage.engine.take_dropped()), (2, 0));
    assert_eq!(stage.engine.host_count(), MAX_HOSTS);
    assert!(!stage.engine.take_capacity_warning(), "that is about checks");
}

#[test]
fn a_pause_of_over_ten_seconds_is_a_downtime() {
    assert_eq!(Engine::new(Rules::default()).absence_ms(START_MS), None);
    for (paused_ms, expected) in [(10_000, None), (10_001, Some(10_001))] {
        let mut stage = Stage::new("");
        assert_eq!(stage.engine.absence_ms(START_MS + paused_ms), expected);
        stage.tick(paused_ms);
        assert_eq!(stage.engine.fleet.listening_since_ms > START_MS, expected.is_some());
    }
}

#[test]
fn the_time_of_storing_survives_a_clock_that_is_set_back_by_up_to_a_day() {
    let mut engine = Stage::new("").engine;
    assert_eq!(engine.stored_ms(), START_MS, "an earlier version stored only its last tick");
    let first_ms = START_MS + 2 * DAY_MS;
    for (stored_ms, expected_ms) in [
        (first_ms, first_ms),
        (first_ms - 1, first_ms),
        (first_ms - DAY_MS, first_ms),
        (START_MS + 1, START_MS + 1),
    ] {
        engine.set_stored_ms(stored_ms);
        assert_eq!(engine.stored_ms(), expected_ms);
    }
}

#[test]
fn the_newest_starts_without_a_broker_are_remembered_until_the_stream_is_read() {
    let mut engine = Engine::new(Rules::default());
    for (started_ms, now_ms) in [(10, 11), (20, 21), (20, 25)] {
        engine.add_unconnected(started_ms, now_ms);
    }
    assert_eq!(engine.unconnected(), [20..26, 10..12]);
    (100..200).for_each(|ms| engine.add_unconnected(ms, ms));
    assert_eq!((engine.unconnected().len(), engine.unconnected()[0].start), (64, 199));
    engine.set_stored_ms(START_MS);
    assert_eq!(engine.unconnected(), []);
}

#[test]
fn a_time_near_1970_does_not_count_as_the_start_of_what_is_known() {
    let mut engine = Engine::new(Rules::default());
    for (since_ms, expected_ms) in [(START_MS, START_MS), (START_MS / 1_000, 0)] {
        engine.set_known_since_ms(since_ms);
        assert_eq!(engine.known_since_ms(), expected_ms);
    }
}

#[test]
fn a_summary_counts_the_hosts_that_can_be_offline() {
    let mut stage =
        Stage::new("host.laptop.expected_offline = true\nhost.cron.events.done.every = '1h'");
    stage.observe(&sample("laptop", 0, 0, 1.0), 0);
    trends::fill(&mut stage, 0..1, |_| 25.0);
    assert_eq!(stage.engine.summary_input(Vec::new()).hosts, 1);
}

#[test]
fn the_broker_is_suspected_while_a_host_is_late_and_no_other_one_sends() {
    let mut stage = Stage::new("");
    stage.observe(&Analysis { stopping: true, ..sample("stopped", 0, 0, 1.0) }, 0);
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    let suspects =
        |stage: &Stage| [4_999, 5_000].map(|ms| stage.engine.suspects_broker(START_MS + ms));
    assert_eq!(suspects(&stage), [false, true]);
    stage.observe(&sample("other", 0, 4_000, 1.0), 4_000);
    assert_eq!(suspects(&stage), [false, false]);
    assert!(!stage.engine.has_pipeline_alert());
    stage.wait(4, 30);
    assert!(stage.engine.has_pipeline_alert());
}

#[test]
fn rules_are_reported_for_each_new_host_in_batches() {
    let mut stage = Stage::new("");
    assert!(stage.engine.take_unreported(2).is_empty());
    for name in ["a", "b", "c"] {
        stage.observe(&sample(name, 0, 0, 1.0), 0);
    }
    assert_eq!([(); 3].map(|()| stage.engine.take_unreported(2).len()), [2, 1, 0]);
}

#[test]
fn only_the_offline_alert_says_that_its_host_was_marked_as_often_off() {
    let mut stage = Stage::new("default.cpu.hold = '0s'");
    stage.observe(&sample("web", 0, 0, 99.0), 0);
    let rules = "host.web = { expected_offline = true, cpu.enabled = false }";
    stage.engine.set_rules(Rules::parse("r.toml", rules).unwrap());
    stage.tick(SECOND_MS);
    let mut end = stage.alerts.pop().unwrap();
    stage.engine.annotate(&mut end);
    assert_eq!(
        (end.reason, end.progress().expected_offline),
        (Some(EndReason::RuleRemoved), false)
    );
}
