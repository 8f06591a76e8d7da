//! Tests the custom metrics of users' scripts, and the usual range of a metric.

use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::Analysis;
use resources_model::usual::HOUR_MS;
use serde_json::{Value, json};

use crate::dashboard::{Dashboard, analysis};

/// The analysis of a measure that has only one custom metric.
fn custom_metric(host: &str, timestamp_ms: u64, value: f64) -> Analysis {
    let body = json!({
        "host": host, "timestamp_ms": timestamp_ms, "cpu_result": "LOW", "level": "LOW",
        "figures": [{"name": "queue", "value": value, "unit": "jobs"}],
    });
    Analysis::decode(&format!("{host}.analysis"), body.to_string().as_bytes()).unwrap()
}

async fn detail(dashboard: &Dashboard, host: &str) -> Value {
    let mut browser = dashboard.connect().await;
    browser.look(&[], &[host]).await;
    browser.next_of("detail").await
}

#[tokio::test]
async fn a_custom_metric_is_shown_beside_the_trackers_sample_also_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let shows_both = async |dashboard: &Dashboard| {
        let detail = detail(dashboard, "db").await;
        detail["figures"][0]["value"] == -2.5 && detail["analysis"]["cpu_percentage"] == 41.5
    };
    let first = Dashboard::start(&history).await;
    let sampled_ms = now_ms() - HOUR_MS / 2;
    first.publish(&Analysis { timestamp_ms: sampled_ms, ..analysis("db", 0, 41.5) }).await;
    first.publish(&custom_metric("no-tracker", sampled_ms, 7.0)).await;
    first.publish(&custom_metric("db", sampled_ms + 1, -2.5)).await;
    eventually("both are shown", async || shows_both(&first).await).await;
    let stored = async || {
        let path = "/api/v1/hosts/db/history?points=1&resource=figure:queue,cpu";
        let series = first.get(path).await.json()["series"].take();
        [0, 1].map(|at| series[at]["minimum"][0].as_f64())
    };
    eventually("both are stored", async || stored().await == [Some(-2.5), Some(41.5)]).await;
    first.stop().await;

    let second = Dashboard::start(&history).await;
    eventually("both are shown again", async || shows_both(&second).await).await;
    assert_eq!(detail(&second, "db").await["figures"][0]["unit"], "jobs");
    let alone = async || detail(&second, "no-tracker").await["figures"][0]["value"] == 7.0;
    eventually("a host without a tracker is shown again", alone).await;
    second.stop().await;
}

#[tokio::test]
async fn the_usual_range_is_known_for_hours_with_two_days_before_them() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let hour_ms = now_ms() / HOUR_MS * HOUR_MS;
    for hour in 0..48 {
        let timestamp_ms = hour_ms - (48 - hour) * HOUR_MS;
        dashboard.publish(&Analysis { timestamp_ms, ..analysis("db", hour, 40.0) }).await;
    }
    let request =
        async |query: &str| dashboard.get(&format!("/api/v1/hosts/db/usual?{query}")).await;
    let around = format!("from={}&to={}", hour_ms - HOUR_MS, hour_ms + HOUR_MS);
    let expected = json!([{"timestamp_ms": hour_ms, "low": 39.0, "high": 41.0}]);
    eventually("one hour has a range", async || request(&around).await.json()["hours"] == expected)
        .await;
    assert_eq!(request("resource=memory").await.json()["hours"], json!([]));
    for (query, words) in [("from=0", "at most 32 days"), ("resource=cpu,swap", "one name")] {
        let response = request(query).await;
        assert!(response.status == 400 && response.text().contains(words), "{}", response.text());
    }
    assert_eq!(dashboard.get("/api/v1/hosts/web/usual").await.json()["hours"], json!([]));
    dashboard.stop().await;
}
