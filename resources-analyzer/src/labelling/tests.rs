use serde_json::{Value, json};

use super::*;

fn hosts(labels: &str) -> Hosts {
    Hosts::parse("hosts.toml", &format!("[host.web]\nlabels = {{ {labels} }}")).unwrap()
}

fn sample(timestamp_ms: u64) -> Value {
    json!({"host": "web", "run": "r", "timestamp_ms": timestamp_ms, "cpu_percentage": 1.5})
}

fn with_facts(timestamp_ms: u64, labels: &Value) -> Value {
    let mut sample = sample(timestamp_ms);
    sample["system"] = json!({"os": "Debian"});
    sample["labels"] = labels.clone();
    sample
}

fn label(labeller: &mut Labeller, sample: &Value) -> Option<Value> {
    let body = serde_json::to_vec(sample).unwrap();
    let received = ReceivedMeasure::decode("web.measure", &body, 10_000).unwrap();
    labeller.label(&received, &body).map(|body| serde_json::from_slice(&body).unwrap())
}

#[test]
fn the_labels_of_the_hub_win_and_other_fields_stay() {
    let mut labeller = Labeller::new(hosts("role = 'db', rack = '4'"), false);
    let mut sent = with_facts(1, &json!({"role": "web", "zone": "eu"}));
    sent["of_a_newer_tracker"] = json!([1]);
    let labelled = label(&mut labeller, &sent).unwrap();
    sent["labels"] = json!({"rack": "4", "role": "db", "zone": "eu"});
    assert_eq!(labelled, sent);
    assert_eq!(label(&mut labeller, &sample(2)), None);
}

#[test]
fn a_host_without_labels_keeps_its_bytes() {
    let mut labeller = Labeller::new(Hosts::default(), true);
    assert_eq!(label(&mut labeller, &with_facts(1, &json!({"role": "web"}))), None);
    labeller.set_hosts(Hosts::parse("hosts.toml", "[host.db]\nlabels.a = 'b'").unwrap());
    assert_eq!(label(&mut labeller, &sample(2)), None);
}

#[test]
fn labels_of_the_tracker_are_dropped_at_the_limit() {
    let tracker_labels: Value = (10..26).map(|i| (format!("l{i}"), json!(""))).collect();
    let labelled =
        label(&mut Labeller::new(hosts("z = 'last'"), false), &with_facts(1, &tracker_labels));
    let labels = &labelled.unwrap()["labels"];
    assert_eq!((labels.as_object().unwrap().len(), &labels["z"]), (16, &json!("last")));
}

#[test]
fn a_change_reaches_the_next_sample_once() {
    let mut labeller = Labeller::new(Hosts::default(), true);
    let tracker_labels = json!({"role": "web"});
    label(&mut labeller, &with_facts(5, &tracker_labels));
    labeller.set_hosts(hosts("role = 'db'"));
    assert_eq!(label(&mut labeller, &sample(6)), Some(with_facts(6, &json!({"role": "db"}))));
    assert_eq!(label(&mut labeller, &sample(7)), None);
    labeller.set_hosts(Hosts::default());
    assert_eq!(label(&mut labeller, &sample(8)), Some(with_facts(8, &tracker_labels)));
    labeller.repeat_all();
    assert_eq!(label(&mut labeller, &sample(9)), Some(with_facts(9, &tracker_labels)));
}

#[test]
fn facts_are_not_repeated_in_a_late_sample_or_in_another_run() {
    let mut labeller = Labeller::new(Hosts::default(), true);
    label(&mut labeller, &with_facts(5, &json!({"age": "new"})));
    label(&mut labeller, &with_facts(3, &json!({"age": "old"})));
    labeller.repeat_all();
    let mut restarted = sample(6);
    restarted["run"] = json!("another");
    assert_eq!(label(&mut labeller, &sample(4)), None);
    assert_eq!(label(&mut labeller, &restarted), None);
    assert_eq!(label(&mut labeller, &sample(7)).unwrap()["labels"], json!({"age": "new"}));
}

#[test]
fn earlier_samples_with_facts_get_the_labels_and_wrong_ones_stay() {
    let mut sent = sample(4);
    sent["earlier"] = json!([sample(1), with_facts(2, &json!({})), "system"]);
    let labelled = label(&mut Labeller::new(hosts("role = 'db'"), false), &sent).unwrap();
    sent["earlier"][1]["labels"] = json!({"role": "db"});
    assert_eq!(labelled, sent);
}
