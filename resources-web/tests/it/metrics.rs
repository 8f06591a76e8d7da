//! Tests `/metrics`, to which the access rules of the API apply too.

use resources_core::test_support::eventually;

use crate::dashboard::{Dashboard, analysis};

async fn scrape(dashboard: &Dashboard) -> prometheus_parse::Scrape {
    let response = dashboard.get("/metrics").await;
    assert_eq!(response.status, 200);
    let body = String::from_utf8(response.whole()).unwrap();
    prometheus_parse::Scrape::parse(body.lines().map(|line| Ok(line.to_owned()))).unwrap()
}

/// The hosts whose CPU usage is in the scrape.
async fn hosts(dashboard: &Dashboard) -> Vec<String> {
    let scrape = scrape(dashboard).await;
    let cpu = scrape.samples.iter().filter(|one| one.metric == "resources_host_cpu_ratio");
    cpu.map(|sample| sample.labels.get("host").unwrap().to_owned()).collect()
}

#[tokio::test]
async fn every_host_is_exported_sorted_by_name() {
    let dashboard = Dashboard::start(&[]).await;
    // More hosts than are read at a time.
    let names: Vec<String> = (0..200).map(|number| format!("web-{number:03}")).collect();
    for name in names.iter().rev() {
        dashboard.publish(&analysis(name, 1, 50.0)).await;
    }
    eventually("every host is there", || async { hosts(&dashboard).await == names }).await;
    let known = scrape(&dashboard).await.samples.into_iter();
    let mut known = known.filter(|sample| sample.metric == "resources_web_hosts");
    assert!(known.next().is_some());
    dashboard.stop().await;
}

#[tokio::test]
async fn hosts_are_left_out_without_host_metrics() {
    let dashboard = Dashboard::start(&["--host-metrics", "false"]).await;
    dashboard.publish(&analysis("secret", 1, 50.0)).await;
    eventually("the host is known", || async {
        dashboard.get("/api/v1/hosts").await.text().contains("secret")
    })
    .await;
    let response = dashboard.get("/metrics").await.whole();
    let response = String::from_utf8(response).unwrap();
    assert!(response.contains("resources_web_hosts") && !response.contains("secret"), "{response}");
    dashboard.stop().await;
}

#[tokio::test]
async fn the_rules_of_the_api_hold_for_metrics() {
    let dashboard = Dashboard::start(&["--base-path", "/monitor"]).await;
    assert_eq!(dashboard.get("/monitor/metrics").await.status, 200);
    assert_eq!(dashboard.get("/metrics").await.status, 404);
    let foreign = [("host", "evil.example.com")];
    assert_eq!(dashboard.request("GET", "/monitor/metrics", &foreign).await.status, 421);
    assert_eq!(dashboard.request("POST", "/monitor/metrics", &[]).await.status, 405);
    dashboard.stop().await;
}

/// The names of the gauges of `host`, without their common prefix.
async fn names(dashboard: &Dashboard, host: &str) -> String {
    let mut samples = scrape(dashboard).await.samples;
    samples.retain(|sample| sample.labels.get("host") == Some(host));
    let names = samples.iter().map(|sample| sample.metric.trim_start_matches("resources_host_"));
    names.collect::<Vec<_>>().join(" ")
}

/// Whether the scrape has nothing about `host` but its info, its last-seen time and this value of `silent`.
async fn has_no_values(dashboard: &Dashboard, host: &str, silent: f64) -> bool {
    let mut samples = scrape(dashboard).await.samples;
    samples.retain(|sample| sample.labels.get("host") == Some(host));
    let names = [
        "resources_host_info",
        "resources_host_silent",
        "resources_host_last_seen_timestamp_seconds",
    ];
    samples.iter().map(|sample| &sample.metric).eq(names)
        && samples[1].value == prometheus_parse::Value::Gauge(silent)
}

#[tokio::test]
async fn an_offline_host_has_no_level_and_no_values() {
    let dashboard = Dashboard::start(&[]).await;
    dashboard.publish(&analysis("nas", 1, 5.0)).await;
    eventually("it is there", async || hosts(&dashboard).await == ["nas"]).await;
    let now_ms = resources_core::service::now_ms();
    let mut alert = serde_json::json!({
        "id": "a", "host": "nas", "state": "raised", "kind": "silent",
        "since_ms": now_ms, "timestamp_ms": now_ms,
    });
    crate::alerts::publish(&dashboard.bus, &alert).await;
    eventually("it is silent", async || has_no_values(&dashboard, "nas", 1.0).await).await;
    alert["state"] = "cleared".into();
    alert["timestamp_ms"] = (now_ms + 1).into();
    crate::alerts::publish(&dashboard.bus, &alert).await;
    eventually("it is back", async || hosts(&dashboard).await == ["nas"]).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn a_host_with_only_custom_metrics_has_no_level_and_no_cpu() {
    let dashboard = Dashboard::start(&[]).await;
    let body = r#"{"cpu_result":"LOW","figures":[{"name":"queue","value":3}]}"#;
    crate::dashboard::publish_raw(&dashboard.bus, "script.analysis", body).await;
    let expected = "figure info silent last_seen_timestamp_seconds";
    eventually("it is there", async || names(&dashboard, "script").await == expected).await;
    dashboard.stop().await;
}
