//! Tests an engine that reads samples which were evaluated before: without its state, or after a
//! power cut has shortened the stream.

use resources_model::contract::AlertKind;

use super::*;

const fn at(second: u64) -> u64 {
    HOUR_START_MS + second * 1_000
}

fn open() -> PersistentEngine {
    let rules = Rules::parse("r.toml", "default.cpu.hold = '5s'").unwrap();
    PersistentEngine::open(rules, &Location::Memory).unwrap()
}

fn sample(host: &str, run: u64, second: u64, cpu: u8) -> Delivery {
    let body = json!({
        "host": host, "run": format!("r{run}"), "sequence": second, "timestamp_ms": at(second),
        "interval_ms": 1_000, "cpu_percentage": cpu, "cpu_result": "LOW", "level": "LOW",
        "resources": [{"name": "cpu", "percentage": cpu, "level": "LOW"}],
    });
    let topic = format!("{host}.analysis").parse().unwrap();
    Delivery::from(&Message::json(topic, &body, at(second), TraceParent::begin()).unwrap())
}

fn alerts(persistent: &PersistentEngine) -> Vec<(&str, AlertKind, u64)> {
    persistent.alerts.iter().map(|(it, _)| (it.host.as_str(), it.kind, it.since_ms)).collect()
}

#[test]
fn a_new_state_finds_a_host_that_died_with_its_predecessor_and_no_problem_that_is_over() {
    let (mut persistent, mut past) = (open(), PastAlerts::default());
    past.later.last_ms = at(300);
    persistent.catch_up(&past, at(3_600));
    assert_eq!(persistent.start(at(3_600)), Start::Ago(Duration::from_hours(1)));
    for second in 0..3_650 {
        let now_ms = at(second.max(3_600));
        persistent.tick(now_ms);
        persistent.evaluate(&sample("web", 1, second, if second < 900 { 99 } else { 1 }), now_ms);
        if second <= 295 {
            persistent.evaluate(&sample("db", 1, second, 1), now_ms);
        }
    }
    assert_eq!(alerts(&persistent), [("db", AlertKind::Silent, at(295))]);
}

#[test]
fn a_new_state_keeps_the_alert_of_a_host_whose_clock_is_ahead() {
    for ahead_s in [200, 600, 7_200] {
        let stored = |second| sample("web", 1, second + ahead_s, if second < 200 { 1 } else { 99 });
        let (mut predecessor, mut past) = (open(), PastAlerts::default());
        for second in 0..300 {
            predecessor.tick(at(second));
            predecessor.evaluate(&stored(second), at(second));
        }
        for (alert, _) in &predecessor.alerts {
            let message =
                Message::json("web.alert".parse().unwrap(), alert, 0, TraceParent::begin());
            past.receive(&Delivery::from(&message.unwrap()));
        }
        assert_eq!(past.active().len(), 2, "clock and CPU");
        let mut persistent = open();
        persistent.catch_up(&past, at(300));
        for second in 0..400 {
            persistent.tick(at(second.max(300)));
            persistent.evaluate(&stored(second), at(second.max(300)));
        }
        assert!(persistent.alerts.iter().all(|(it, _)| it.is_update), "{:?}", persistent.alerts);
        for second in 400..800 {
            persistent.tick(at(second));
            persistent.evaluate(&sample("web", 1, second + ahead_s, 1), at(second));
        }
        assert!(persistent.alerts.iter().any(|(it, _)| it.state == AlertState::Cleared));
    }
}

#[test]
fn a_stream_that_takes_minutes_to_read_again_raises_no_old_alert() {
    let mut persistent = open();
    let stored = |second| {
        let cpu = if (19_000..19_100).contains(&second) { 99 } else { 1 };
        Delivery { offset: Some(second), ..sample("web", second / 10_000, second, cpu) }
    };
    (20_000..20_100).for_each(|second| persistent.evaluate(&stored(second), at(second)));
    (0..20_050).for_each(|second| persistent.evaluate(&stored(second), at(20_200) + second * 10));
    assert_eq!(alerts(&persistent), []);
}

#[test]
fn a_stream_that_is_read_again_after_a_power_cut_raises_no_old_alert() {
    let mut persistent = open();
    let stored = |second| {
        let cpu = if (20..40).contains(&second) || second > 900 { 99 } else { 1 };
        Delivery { offset: Some(second), ..sample("web", (second / 60).min(9), second, cpu) }
    };
    (0..800).for_each(|second| persistent.evaluate(&stored(second), at(second)));
    persistent.alerts.clear();
    (0..780).for_each(|second| persistent.evaluate(&stored(second), at(830)));
    assert_eq!(alerts(&persistent), []);
    (830..910).for_each(|second| persistent.evaluate(&stored(second), at(second)));
    assert!(alerts(&persistent).iter().any(|(_, kind, _)| *kind == AlertKind::Level));
}
