//! Tests silences for all hosts with a label.

use resources_core::test_support::eventually;
use resources_model::contract::{Analysis, Labels, System};
use serde_json::json;

use crate::dashboard::{Dashboard, analysis};

pub(crate) async fn add_labelled(dashboard: &Dashboard, host: &str, label: &str) {
    let system: System = serde_json::from_value(json!({})).unwrap();
    let labels = Labels::parse([label]).unwrap();
    dashboard.publish(&Analysis { system: Some(system), labels, ..analysis(host, 0, 1.0) }).await;
    let path = format!("/api/v1/hosts/{host}");
    eventually("it is known", async || dashboard.get(&path).await.status == 200).await;
}

#[tokio::test]
async fn each_host_with_the_label_gets_a_silence_of_the_same_times() {
    let dashboard = Dashboard::start(&[]).await;
    for (host, label) in [("db-2", "role=db"), ("web", "role=web"), ("db-1", "role=db")] {
        add_labelled(&dashboard, host, label).await;
    }
    let asked = json!({"label": "role=db", "for_ms": 3_600_000, "by": "Ada", "reason": "Upgrade"});
    let response = dashboard.post("label-silences", &asked).await;
    assert_eq!(response.status, 201, "{}", response.text());
    let [first, second] =
        response.json()["silences"].as_array().unwrap().clone().try_into().unwrap();
    assert_eq!((&first["host"], &second["host"]), (&json!("db-1"), &json!("db-2")));
    assert_ne!(first["id"], second["id"]);
    for field in ["from_ms", "until_ms", "by", "reason"] {
        assert!(!first[field].is_null() && first[field] == second[field], "{field}");
    }
    let both_hold = async || {
        let running = dashboard.get("/api/v1/silences").await.json();
        let running = running["silences"].as_array().unwrap();
        running.len() == 2 && running.contains(&first) && running.contains(&second)
    };
    eventually("both hold", both_hold).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_label_that_no_host_has_is_rejected() {
    let dashboard = Dashboard::start(&[]).await;
    add_labelled(&dashboard, "db-1", "role=db").await;
    for (label, for_ms, status, words) in [
        ("role=bd", 1, 404, "no host has the label role=bd"),
        ("prod", 1, 404, "no host has the label prod\""),
        ("role:db", 1, 400, "role=web"),
        (" ", 1, 400, "role=web"),
        ("role=db", 0, 400, "30 days"),
    ] {
        let asked = json!({"label": label, "for_ms": for_ms, "by": "Ada"});
        let response = dashboard.post("label-silences", &asked).await;
        assert_eq!(response.status, status, "{label}");
        assert!(response.text().contains(words), "{}", response.text());
    }
    dashboard.stop().await;
}
