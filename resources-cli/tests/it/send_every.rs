//! The tracker has its own copy of the default rules' thresholds and hold times. This test keeps
//! the two in step.

use std::time::Duration;

use resources_analyzer::{LevelRules, classify};
use resources_model::contract::{
    AlertState, AnalysisMessage, Column, Coverage, Earlier, Item, ItemState, List, MeasureMessage,
    ReceivedMeasure,
};
use resources_observer::alerts::{Engine, Rules};
use resources_tracker::{SendEvery, SendSchedule};
use serde_json::json;

const START_MS: u64 = 1_800_000_000_000;
const INTERVAL_MS: u64 = 10_000;

/// Each problem, and the seconds that it lasts: a little longer than its hold.
const PROBLEMS: [(&str, u64); 12] = [
    ("cpu", 310),
    ("memory", 130),
    ("swap", 310),
    ("disk:/", 70),
    ("load", 910),
    ("iowait", 910),
    ("temperature", 310),
    ("service:a.service", 70),
    ("container:db", 70),
    ("ups:main", 10),
    ("container:db:memory_used", 130),
    ("gpu:0:temperature", 310),
];

/// A host whose `problem` is first exactly at the raise threshold, then at the clear threshold,
/// then below it.
fn sample(sequence: u64, (problem, lasts_s): (&str, u64)) -> MeasureMessage {
    let second = sequence * INTERVAL_MS / 1_000;
    let is_on = |name: &str| name == problem && (20..20 + lasts_s + 10).contains(&second);
    let value = |name: &str, raise: f64, clear: f64| match second {
        _ if !is_on(name) => clear - 0.1,
        _ if second < 20 + lasts_s => raise,
        _ => clear,
    };
    let usage = |name, raise, clear| json!({"total_bytes": 1_000, "used_bytes": (value(name, raise, clear) * 10.0).round() as u64});
    let mut disk = usage("disk:/", 90.0, 88.0);
    disk["mount_point"] = "/".into();
    let failed = is_on("service:a.service").then(|| json!({"name": "a.service"}));
    let measure = json!({
        "host": "web", "run": "a", "sequence": sequence,
        "timestamp_ms": START_MS + sequence * INTERVAL_MS,
        "cpu_percentage": value("cpu", 90.0, 80.0), "cores_percentage": [1],
        "memory": usage("memory", 90.0, 85.0), "swap": usage("swap", 80.0, 70.0), "disks": [disk],
        "load_average": [value("load", 2.0, 1.5), 0, 0],
        "cpu_modes_percentage":
            {"user": 0, "system": 0, "steal": 0, "iowait": value("iowait", 50.0, 30.0)},
        "temperatures": [{"label": "a", "celsius": value("temperature", 90.0, 85.0)}],
        "failed_services": Vec::from_iter(failed),
    });
    let mut sample = MeasureMessage::new(
        serde_json::from_value(measure).expect("a measure"),
        Coverage::default(),
    );
    for (kind, item, column, unit, clear) in [
        ("container", "db", "memory_used", "%", 85.0),
        ("gpu", "0", "temperature", "°C", 85.0),
        ("ups", "main", "load", "%", 85.0),
    ] {
        let mut list = List::new(kind, INTERVAL_MS);
        let state =
            if is_on(&format!("{kind}:{item}")) { ItemState::Failed } else { ItemState::Ok };
        let value = value(&format!("{kind}:{item}:{column}"), 90.0, clear);
        list.columns.push(Column::new(column, unit));
        list.items.push(Item::new(item).with_state(state).with_value(value));
        sample.lists.push(list);
    }
    sample
}

/// The alerts with their times, and how many samples have waited.
fn alerts(problem: (&str, u64), send_every: Duration) -> (Vec<(String, AlertState, u64)>, usize) {
    let mut schedule = SendSchedule::new(INTERVAL_MS, SendEvery::Fixed(send_every), 0);
    let mut engine = Engine::new(Rules::default());
    let (mut bodies, mut alerts, mut waited) = (Vec::new(), Vec::new(), 0);
    for sequence in 0..(problem.1 + 150) * 1_000 / INTERVAL_MS {
        let mut sample = sample(sequence, problem);
        let now_ms = sample.measure.timestamp_ms;
        schedule.promise(&mut sample);
        bodies.push(serde_json::to_vec(&sample).expect("JSON"));
        if schedule.can_wait(&sample) {
            waited += 1;
        } else {
            let body = Earlier::join(&std::mem::take(&mut bodies));
            let received =
                ReceivedMeasure::decode("web.measure", &body, now_ms).expect("a measure");
            let levels = classify(received.measure(), &LevelRules::default());
            let body = received.analysis(&levels).expect("it has room");
            let message = AnalysisMessage::decode("web.analysis", &body).expect("an analysis");
            engine.observe_message(message, now_ms, &mut alerts);
        }
        engine.tick(now_ms, &mut alerts);
    }
    let alerts = alerts.into_iter();
    let alerts =
        alerts.map(|it| (it.resource.unwrap_or_default().into(), it.state, it.timestamp_ms));
    (alerts.collect(), waited)
}

#[test]
fn alerts_of_the_default_rules_are_raised_and_cleared_as_early_as_without_waiting() {
    for problem in PROBLEMS {
        let (expected, _) = alerts(problem, Duration::ZERO);
        let states: Vec<_> = expected.iter().map(|(name, state, _)| (&**name, *state)).collect();
        assert_eq!(states, [AlertState::Raised, AlertState::Cleared].map(|it| (problem.0, it)));
        let (found, waited) = alerts(problem, Duration::from_secs(60));
        assert_eq!(found, expected);
        assert!(waited >= 8, "only {waited} samples waited with {problem:?}");
    }
}
