//! Tests messages that carry several samples.

use resources_model::contract::Earlier;

use super::*;

/// The sample of one second, from a host that sends every five seconds.
fn sample(second: u64) -> Value {
    json!({
        "host": "a", "run": "r", "sequence": second, "timestamp_ms": second * 1_000,
        "interval_ms": 5_000, "sample_interval_ms": 1_000, "cpu_percentage": second % 100,
        "load_average": [second, 0, 0],
    })
}

fn send(live: &Live, samples: impl IntoIterator<Item = Value>) {
    let mut samples: Vec<Value> = samples.into_iter().collect();
    let newest = samples.last_mut().unwrap();
    (newest["cpu_result"], newest["level"]) = (json!("LOW"), json!("LOW"));
    let received_ms = newest["timestamp_ms"].as_u64().unwrap();
    let bodies: Vec<String> = samples.iter().map(Value::to_string).collect();
    live.receive_body("a", Earlier::join(&bodies), received_ms);
}

#[test]
fn every_sample_is_kept_and_browsers_get_one_row_without_the_earlier_bytes() {
    let live = live(Duration::ZERO);
    let mut samples: Vec<Value> = (1..=5).map(sample).collect();
    samples[1]["lists"] = json!([{"kind": "job", "every_ms": 60_000, "items": [{"name": "x"}]}]);
    samples[2]["system"] = json!({"os": "Debian"});
    samples[2]["labels"] = json!({"role": "db"});
    samples[3]["dropped"] = json!(7);
    send(&live, samples.clone());
    send(&live, samples);

    let recent = live.fleet(|fleet| fleet.recent("a", 0, u64::MAX)).unwrap();
    assert_eq!((recent.samples.len(), recent.interval_ms), (5, Some(1_000)));
    let changes = live.state().fleet.take_changes(1, 5_000);
    assert_eq!((changes.rows.len(), changes.points.len()), (1, 4));
    let (_, info) = &changes.hosts[0];
    assert_eq!((info.interval_ms, info.sample_interval_ms), (Some(5_000), Some(1_000)));
    assert_eq!((info.late_samples, info.dropped_samples), (None, Some(7)));
    assert_eq!(info.labels.as_ref().unwrap().get("role"), Some("db"));
    let (_, detail) = live.detail("a", None, 5_000).unwrap();
    assert_eq!(detail.list_kinds, Some(vec!["job".into()]));
    let kept: Value = serde_json::from_slice(&detail.analysis.unwrap().0).unwrap();
    assert_eq!((&kept["sequence"], kept.get("earlier")), (&json!(5), None));
}

#[test]
fn only_a_dashboard_that_shows_a_host_gets_the_values_between_its_details() {
    let live = live(Duration::ZERO);
    let loads = |known, now_ms| {
        let (revision, detail) = live.detail_on_screen("a", known, now_ms).unwrap();
        let between = detail.between.unwrap_or_default();
        (Some(revision), between.iter().map(|one| one.values["load_1m"]).collect::<Vec<_>>())
    };
    send(&live, (1..=5).map(sample));
    assert!(live.fleet(|fleet| fleet.samples_after("a", 0)).is_empty(), "no page shows it");
    let (known, _) = loads(None, 5_000);
    send(&live, (6..=8).map(sample));
    send(&live, (9..=10).map(sample));
    let (known, between) = loads(known, 10_000);
    assert_eq!(between, [6.0, 7.0, 8.0, 9.0]);
    send(&live, (11..=13).map(sample));
    assert_eq!(loads(known, 13_000).1, [11.0, 12.0]);
    send(&live, (26..=30).map(sample));
    assert!(live.fleet(|fleet| fleet.samples_after("a", 0)).is_empty(), "the page is gone");
}
