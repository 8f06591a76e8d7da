//! Tests how a host's alerts affect its entry in the list of hosts.

use resources_model::contract::{Analysis, Level};

use super::*;
use crate::dashboard::analysis;

async fn raise_of(bus: &Bus, host: &str, kind: &str, resource: Option<&str>) {
    let alert = json!({
        "id": host, "host": host, "state": "raised", "kind": kind, "resource": resource,
        "since_ms": now_ms(), "timestamp_ms": now_ms(),
    });
    publish(bus, &alert).await;
}

async fn hosts(dashboard: &Dashboard, field: &str) -> Vec<Value> {
    let response = dashboard.get("/api/v1/hosts").await.json();
    response["hosts"].as_array().unwrap().iter().map(|host| host[field].clone()).collect()
}

#[tokio::test]
async fn a_host_with_an_alert_is_shown_after_a_restart_however_long_it_is_offline() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let arguments = ["--history", file.to_str().unwrap(), "--forget-after", "1h"];
    let dashboard = Dashboard::start(&arguments).await;
    raise_of(&dashboard.bus, "dead", "silent", None).await;
    for host in ["dead", "later", "retired"] {
        let timestamp_ms = now_ms() - 7_200_000;
        dashboard.publish(&Analysis { timestamp_ms, ..analysis(host, 1, 5.0) }).await;
    }
    eventually("all is stored", async || {
        dashboard.get("/api/v1/history").await.json()["hosts"] == 3
            && dashboard.alerts("").await.alerts.len() == 1
    })
    .await;
    dashboard.stop().await;

    // Use another bus, so that only the file has the hosts.
    let dashboard = Dashboard::start(&arguments).await;
    eventually("it is shown", async || hosts(&dashboard, "host").await == ["dead"]).await;
    assert_eq!(hosts(&dashboard, "silent").await, [true]);
    raise_of(&dashboard.bus, "later", "stopped", None).await;
    eventually("a host returns with its alert", async || {
        hosts(&dashboard, "host").await == ["dead", "later"]
    })
    .await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_host_that_is_often_switched_off_is_shown_as_off_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let arguments = ["--history", file.to_str().unwrap(), "--forget-after", "1h"];
    let mark = async |dashboard: &Dashboard, host: &str| {
        let body = json!({
            "hosts": [host], "rules": [], "notifications": [], "known_since_ms": 0,
            "host_settings": {"expected_offline": true}, "timestamp_ms": now_ms(),
        });
        reports::publish_report(&dashboard.bus, &body).await;
    };
    let dashboard = Dashboard::start(&arguments).await;
    mark(&dashboard, "laptop").await;
    for host in ["laptop", "marked-later", "retired"] {
        let timestamp_ms = now_ms() - 7_200_000;
        dashboard.publish(&Analysis { timestamp_ms, ..analysis(host, 1, 5.0) }).await;
    }
    eventually("all is stored", async || {
        dashboard.get("/api/v1/history").await.json()["hosts"] == 3
            && dashboard.get("/api/v1/hosts/laptop/rules").await.json()["timestamp_ms"].is_u64()
    })
    .await;
    dashboard.stop().await;

    let dashboard = Dashboard::start(&arguments).await;
    eventually("it is shown as off", async || hosts(&dashboard, "off").await == [true]).await;
    mark(&dashboard, "marked-later").await;
    eventually("a host returns with its mark", async || {
        hosts(&dashboard, "host").await == ["laptop", "marked-later"]
    })
    .await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_healthy_host_does_not_hide_the_problem_of_one_with_the_same_name() {
    let dashboard = Dashboard::start(&[]).await;
    raise_of(&dashboard.bus, "web", "failed", Some("host-name")).await;
    dashboard.connect().await.until_alerts(|alerts| alerts.total == 1).await;
    for (host, run, level, timestamp_ms) in [
        ("web", "ill", Level::High, now_ms()),
        ("web", "well", Level::Low, now_ms() + 1),
        ("z-last", "other", Level::Low, now_ms()),
    ] {
        let (run, interval_ms) = (Some(run.into()), Some(60_000));
        let sample = Analysis { run, level, timestamp_ms, interval_ms, ..analysis(host, 1, 5.0) };
        dashboard.publish(&sample).await;
    }
    eventually("all are read", async || hosts(&dashboard, "host").await.len() == 2).await;
    assert_eq!(hosts(&dashboard, "level").await, ["HIGH", "LOW"]);
    dashboard.stop().await;
}
