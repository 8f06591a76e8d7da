mod old_samples;

use std::path::Path;

use resources_core::bus::Message;
use resources_model::contract::TraceParent;
use serde_json::json;

use super::*;

/// Whether a load of 40 on one core raises an alert within 20 minutes.
fn raises_load(shared_load: bool) -> bool {
    let mut persistent = PersistentEngine::open(Rules::default(), &Location::Memory).unwrap();
    for sequence in 0..120 {
        let now_ms = 1_800_000_000_000_u64 + sequence * 10_000;
        let body = json!({
            "host": "guest", "run": "a", "sequence": sequence, "timestamp_ms": now_ms,
            "interval_ms": 10_000, "cpu_percentage": 1, "cores_percentage": [1],
            "load_average": [40, 40, 40], "cpu_result": "LOW", "level": "LOW",
            "coverage": { "shared_load": shared_load },
        });
        let topic = "guest.analysis".parse().unwrap();
        let message = Message::json(topic, &body, now_ms, TraceParent::begin()).unwrap();
        persistent.evaluate(&Delivery::from(&message), now_ms);
    }
    persistent.alerts.iter().any(|(alert, _)| alert.resource.as_deref() == Some("load"))
}

#[test]
fn the_lists_in_the_body_of_an_analysis_are_evaluated() {
    let rules = Rules::parse("r.toml", "default.states.container.hold = '0s'").unwrap();
    let mut persistent = PersistentEngine::open(rules, &Location::Memory).unwrap();
    let now_ms = 1_800_000_000_000_u64;
    let body = json!({
        "host": "web", "timestamp_ms": now_ms, "cpu_percentage": 1, "cpu_result": "LOW", "level": "LOW",
        "lists": [7, {"kind": "container", "every_ms": 1_000, "items": [{"name": "db", "state": "failed"}]}],
    });
    let message =
        Message::json("web.analysis".parse().unwrap(), &body, now_ms, TraceParent::begin());
    persistent.evaluate(&Delivery::from(&message.unwrap()), now_ms);
    assert_eq!(persistent.alerts[0].0.resource.as_deref(), Some("container:db"));
}

#[test]
fn alerts_carry_the_display_name_of_their_host_or_check() {
    let rules = "default.states.container.hold = '0s'\nhost.web.display_name = 'Büro'\n\
                 host.'resources.checks'.display_name = 'Not a host'";
    let mut persistent =
        PersistentEngine::open(Rules::parse("r.toml", rules).unwrap(), &Location::Memory).unwrap();
    for second in 0..60 {
        let now_ms = 1_800_000_000_000_u64 + second * 1_000;
        let item = json!({"name": "db", "state": "failed", "facts": {"display_name": "My Shop"}});
        let lists = ["container", "check"]
            .map(|kind| json!({"kind": kind, "every_ms": 1_000, "items": [item]}));
        let body = json!({
            "host": "web", "timestamp_ms": now_ms, "cpu_percentage": 1, "cpu_result": "LOW",
            "level": "LOW", "lists": lists,
        });
        let message =
            Message::json("web.analysis".parse().unwrap(), &body, now_ms, TraceParent::begin());
        persistent.evaluate(&Delivery::from(&message.unwrap()), now_ms);
        persistent.tick(now_ms);
    }
    let titles =
        persistent.alerts.iter().map(|(alert, _)| resources_model::alert_text::title(alert));
    assert_eq!(titles.collect::<Vec<_>>(), ["Container db failed on Büro", "My Shop is down"]);
    assert_eq!(persistent.alerts[1].0.note.as_deref(), Some("failed (checked from Büro)"));
}

#[test]
fn earlier_samples_are_evaluated_and_wrong_ones_are_counted() {
    let rules = Rules::parse("r.toml", "default.cpu.hold = '2s'").unwrap();
    let mut persistent = PersistentEngine::open(rules, &Location::Memory).unwrap();
    let now_ms = 1_800_000_000_000_u64;
    let busy = |ago_ms: u64| json!({"timestamp_ms": now_ms - ago_ms, "cpu_percentage": 99});
    let body = json!({
        "host": "web", "timestamp_ms": now_ms, "cpu_percentage": 1, "cpu_result": "LOW",
        "level": "LOW", "earlier": [busy(3_000), 7, busy(1_000), {}],
    });
    let message =
        Message::json("web.analysis".parse().unwrap(), &body, now_ms, TraceParent::begin());
    persistent.evaluate(&Delivery::from(&message.unwrap()), now_ms);
    assert_eq!(persistent.alerts[0].0.since_ms, now_ms - 3_000);
    assert_eq!(persistent.skipped.unwrap().0.count, 2);
}

#[test]
fn a_load_that_a_container_shares_with_its_host_raises_no_alert() {
    assert!(raises_load(false));
    assert!(!raises_load(true));
}

/// The start of an hour.
const HOUR_START_MS: u64 = 1_800_000_000_000;

fn send(persistent: &mut PersistentEngine, topic: &str, body: &serde_json::Value, now_ms: u64) {
    let message = Message::json(topic.parse().unwrap(), body, now_ms, TraceParent::begin());
    persistent.evaluate(&Delivery::from(&message.unwrap()), now_ms);
}

/// Sends a sample of the host `web`, whose container has the `state`.
fn send_sample(persistent: &mut PersistentEngine, state: &str, now_ms: u64) {
    let body = json!({
        "host": "web", "timestamp_ms": now_ms, "cpu_percentage": 1, "cpu_result": "LOW", "level": "LOW",
        "lists": [{"kind": "container", "every_ms": 1_000, "items": [{"name": "db", "state": state}]}],
    });
    send(persistent, "web.analysis", &body, now_ms);
}

#[test]
fn the_removal_of_the_last_label_is_urgent_even_after_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let location = Location::File(directory.path().join("state.sqlite"));
    for (second, labels) in [(0, json!({"role": "db"})), (1, json!({}))] {
        let rules = Rules::parse("r.toml", "default.states.container.hold = '0s'").unwrap();
        let mut persistent = PersistentEngine::open(rules, &location).unwrap();
        let now_ms = HOUR_START_MS + second * 1_000;
        let body = json!({
            "host": "web", "timestamp_ms": now_ms, "cpu_percentage": 1, "cpu_result": "LOW",
            "level": "LOW", "system": {}, "labels": labels,
            "lists": [{"kind": "container", "every_ms": 1_000, "items": [{"name": "db", "state": "failed"}]}],
        });
        send(&mut persistent, "web.analysis", &body, now_ms);
        assert_eq!(persistent.alerts[0].0.is_update, second == 1);
        assert!(persistent.has_urgent_alerts(), "{labels}");
        persistent.store().unwrap();
    }
}

/// The host `web` has just ended its first hour, which is not stored yet.
fn in_new_hour(location: &Location) -> PersistentEngine {
    let rules = "default = { unusual.enabled = true, states.container.hold = '0s' }";
    let mut persistent =
        PersistentEngine::open(Rules::parse("r.toml", rules).unwrap(), location).unwrap();
    for now_ms in [HOUR_START_MS - 30_000, HOUR_START_MS] {
        persistent.store().unwrap();
        persistent.tick(now_ms);
        send_sample(&mut persistent, "ok", now_ms);
    }
    persistent
}

/// Makes a write, and returns the hosts that have stored hours after it.
fn store_hours(persistent: &mut PersistentEngine, file: &Path) -> Option<String> {
    persistent.store().unwrap();
    let query = "SELECT group_concat(host) FROM hours";
    rusqlite::Connection::open(file).unwrap().query_one(query, [], |row| row.get(0)).unwrap()
}

#[test]
fn an_ended_hour_waits_for_a_write_without_an_alert_even_across_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("state.sqlite");
    let location = Location::File(file.clone());
    let mut persistent = in_new_hour(&location);
    send_sample(&mut persistent, "failed", HOUR_START_MS + 1_000);
    assert!(persistent.has_urgent_alerts());
    assert_eq!(store_hours(&mut persistent, &file), None);

    drop(persistent);
    let rules = Rules::parse("r.toml", "default.unusual.enabled = true").unwrap();
    let mut restarted = PersistentEngine::open(rules, &location).unwrap();
    assert!(restarted.has_pressing_changes());
    assert_eq!(store_hours(&mut restarted, &file).as_deref(), Some("web"));
}

#[test]
fn a_host_that_is_renamed_and_renamed_back_keeps_its_hours() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("state.sqlite");
    let mut persistent = in_new_hour(&Location::File(file.clone()));
    assert_eq!(store_hours(&mut persistent, &file).as_deref(), Some("web"));
    for (host, successor, after_ms) in
        [("web", Some("shop"), 1_000), ("shop", Some("web"), 2_000), ("web", None, 3_000)]
    {
        let now_ms = HOUR_START_MS + after_ms;
        let body = json!({"host": host, "successor": successor, "timestamp_ms": now_ms});
        send(&mut persistent, &format!("{host}.removal"), &body, now_ms);
        assert_eq!(store_hours(&mut persistent, &file).as_deref(), successor);
    }
}
