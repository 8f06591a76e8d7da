//! Tests that a host shows the unreadable sources of its tracker's newest sample.

use super::*;

fn receive(fleet: &mut Fleet, timestamp_ms: u64, coverage: &Value) {
    let analysis = analysis("a", timestamp_ms, 1.0);
    let mut body = serde_json::to_value(&analysis).unwrap();
    body["coverage"] = coverage.clone();
    fleet.apply_read(analysis, body.to_string().into(), ReceiveTime::at(timestamp_ms));
}

fn detail(fleet: &Fleet) -> Value {
    serde_json::to_value(fleet.detail("a", 0).unwrap().1).unwrap()
}

#[test]
fn an_unreadable_source_is_shown_with_its_remedy_until_it_is_read() {
    let mut fleet = Fleet::new(1);
    let source = json!({"code": "dbus_absent", "remedy": "of the host"});
    let limited = json!({"unreadable": [source], "shared_load": true});
    receive(&mut fleet, 1_000, &limited);
    let shown = detail(&fleet);
    assert_eq!(shown["shared_load"], true);
    assert_eq!(shown["unreadable"][0]["code"], "dbus_absent");
    assert!(shown["unreadable"][0]["remedy"].as_str().unwrap().contains("package dbus"));
    assert_eq!(hosts(&fleet)[0]["unreadable"], shown["unreadable"]);

    receive(&mut fleet, 3_000, &json!({}));
    receive(&mut fleet, 2_000, &limited);
    let shown = detail(&fleet);
    assert_eq!((shown.get("unreadable"), shown.get("shared_load")), (None, None));
    assert_eq!(hosts(&fleet)[0].get("unreadable"), None);
}
