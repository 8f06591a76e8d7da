//! Tests that a level for which nothing was measured is absent, not LOW.

use super::*;
use crate::protocol::Field;

/// The levels of host and CPU in the list of hosts. It asserts that the row agrees.
fn levels(more: Value) -> Value {
    let Value::Object(mut body) = more else { panic!("no object") };
    body.insert("cpu_result".into(), "LOW".into());
    let body = serde_json::to_vec(&body).unwrap().into();
    let (analysis, body) = Analysis::decode_received("a.analysis", &body, 5).unwrap();
    let mut fleet = Fleet::new(1);
    fleet.apply_read(analysis, body, ReceiveTime::at(5));
    let (host, row) = (&hosts(&fleet)[0], fleet.table.get("a").unwrap().metrics());
    assert_eq!(row.get(Field::Level).is_some(), host.get("level").is_some());
    assert_eq!(row.get(Field::CpuLevel).is_some(), host.get("cpu_result").is_some());
    json!([host["level"], host["cpu_result"]])
}

#[test]
fn a_host_with_only_custom_metrics_has_no_level() {
    assert_eq!(levels(json!({"figures": [{"name": "queue", "value": 3}]})), json!([null, null]));
    assert_eq!(levels(json!({"load_average": [1, 1, 1]})), json!([null, null]));
}

#[test]
fn a_host_without_cpu_has_the_level_of_its_other_resources() {
    let memory = json!({"resources": [{"name": "memory", "percentage": 3, "level": "LOW"}]});
    assert_eq!(levels(memory), json!(["LOW", null]));
}

#[test]
fn a_level_that_was_measured_or_sent_alone_is_known() {
    assert_eq!(levels(json!({"cpu_percentage": 0})), json!(["LOW", "LOW"]));
    assert_eq!(levels(json!({})), json!(["LOW", "LOW"]));
}
