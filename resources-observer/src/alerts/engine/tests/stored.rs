//! Tests that the stored states of earlier versions can still be read.

use serde_json::json;

use super::*;

const FLEET: &str = r#"{
    "ticked_ms": 1800000000000, "heard_ms": 1799999980000, "known_until_ms": 1799999980000,
    "listening_since_ms": 1799999000000, "link_down_ms": null,
    "pipeline": {"id": 10, "kind": "pipeline", "since_ms": 1799999980000, "told_ms": 1800000000000},
    "is_pipeline_told": true, "adopted_ms": 0,
    "delays": {"window": 179999998, "now_ms": 5, "before_ms": null}
}"#;

const HOST: &str = r#"{
    "labels": "{\"role\":\"db\"}", "run": 77, "earlier_runs": [1, 0, 0],
    "earlier_ms": 1799999000000, "sequence": 7, "timestamp_ms": 1799999980000,
    "received_ms": 1799999980000, "delay_ms": 5, "delay_since_ms": 1799999000000,
    "interval_ms": 1000, "uptime_seconds": 900, "stopped_ms": null,
    "resources": [{"name": "cpu", "above": {
        "since_ms": 1799999000000, "holds": true, "flapping": false, "changes": [1799999000000],
        "raised": {"id": 11, "kind": "level", "since_ms": 1799999000000, "told_ms": 1799999300000,
            "repeats": 2}
    }}],
    "silent": {"since_ms": 1799999995000, "holds": true, "flapping": false,
        "changes": [1799999995000],
        "raised": {"id": 12, "kind": "silent", "since_ms": 1799999980000,
            "told_ms": 1799999995000}},
    "stopped": null, "restarted_until_ms": 0
}"#;

#[test]
fn alerts_of_a_state_of_version_0_1_are_cleared() {
    let mut stage = Stage::new(
        "default = { restarted.enabled = false, cpu = { raise = 90, clear_hold = \"0s\" } }",
    );
    stage.engine.restore_fleet(serde_json::from_str(FLEET).unwrap());
    let host = serde_json::from_str(HOST).unwrap();
    stage.engine.restore_host(HostName::new("web").unwrap(), host);
    stage.observe(&sample("web", 8, 10_000, 1.0), 10_000);
    let cleared: Vec<_> = stage.alerts.iter().map(|alert| (&*alert.id, alert.state)).collect();
    assert_eq!(
        cleared,
        ["000000000000000c", "000000000000000b", "000000000000000a"]
            .map(|id| (id, AlertState::Cleared))
    );
}

/// A host in format 3, before there were lists.
const HOST_WITHOUT_LISTS: &str = r#"{
    "cores": 2, "run": 77, "sequence": 7, "timestamp_ms": 1799999999000, "received_ms": 1799999999000,
    "interval_ms": 1000, "resources": [],
    "limits": [
        {"name": "iowait", "sampled_ms": 1799999999000, "condition": RAISED(1, "level")},
        {"name": "temperature", "sampled_ms": 1799999999000, "condition": RAISED(2, "level"), "sensor": "a"},
        {"name": "network:eth0", "sampled_ms": 1799999999000, "condition": RAISED(3, "level")},
        {"name": "service:a:b.service", "sampled_ms": 1799999999000, "condition": RAISED(4, "failed")},
        {"name": "figure:queue", "sampled_ms": 1799999999000, "condition": RAISED(5, "level"),
            "last": {"value": 99.0, "unit": null, "received_ms": 1799999999000}}
    ],
    "unusual": [{"name": "load", "sampled_ms": 1799999999000, "mean": 3.0, "count": 360, "smoothed": 3.0}]
}"#;

#[test]
fn alerts_and_hours_of_a_state_without_lists_go_on() {
    let mut json = HOST_WITHOUT_LISTS.replace(')', r#", "since_ms": 5, "told_ms": 5}}"#);
    for id in 1..=5 {
        let raised = format!(
            r#"{{"since_ms": 1799999000000, "holds": true, "raised": {{"id": {id}, "kind": "#
        );
        json = json.replace(&format!("RAISED({id}, "), &raised);
    }
    let mut stage = Stage::new(
        "[default]\nrestarted.enabled = false\nnetwork.raise = '50B/s'\nfigures.queue.raise = 50\n\
         unusual = { enabled = true, figures = ['load'] }",
    );
    stage.engine.restore_host("web".parse().unwrap(), serde_json::from_str(&json).unwrap());
    let fields = |value: u8, failed: usize| {
        json!({
            "cpu_modes_percentage": {"user": 0, "system": 0, "steal": 0, "iowait": value},
            "temperatures": [{"label": "a", "celsius": value}], "load_average": [1, 1, 1],
            "networks": [{"interface": "eth0", "received_bytes_per_second": value, "transmitted_bytes_per_second": 0}],
            "failed_services": vec![json!({"name": "a:b.service"}); failed],
            "figures": [{"name": "queue", "value": value}],
        })
    };
    stage.observe_all(0..1_000, &fields(99, 1));
    assert_eq!(stage.take(), []);
    let hour = &stage.engine.hours.waiting[0];
    assert_eq!((&*hour.metric, hour.ended), ("load", Some((499_999, [3.0; 3]))));
    stage.observe_all(1_000..1_100, &fields(1, 0));
    let mut ends: Vec<_> =
        stage.alerts.iter().map(|alert| (alert.id.parse().unwrap(), alert.reason)).collect();
    ends.sort_by_key(|(id, _): &(u8, _)| *id);
    assert_eq!(ends, [1, 2, 3, 4, 5].map(|id| (id, Some(EndReason::Recovered))));
}
