//! Tests the forecasts of disks, from stored hours to the API.

use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::Analysis;
use serde_json::{from_value, json};

use crate::archive::Archive;
use crate::dashboard::{Dashboard, analysis};

#[tokio::test]
async fn the_growing_disks_of_live_hosts_are_listed_soonest_first() {
    let archive = Archive::new();
    let hour_s = now_ms() / 3_600_000 * 3_600;
    // In hundredths of a percent per hour: 0.24 points a day for web-1, and 2.4 for web-2.
    archive.execute(&format!(
        "WITH RECURSIVE ago(hours) AS (VALUES (1) UNION SELECT hours + 1 FROM ago WHERE hours < 400),
             growth(host, rate) AS (VALUES (1, 1), (2, 10)),
             usage AS (SELECT host, hours, 6400 - hours * rate AS used FROM ago, growth)
         INSERT INTO rollup_1h SELECT host, 2, {hour_s} - hours * 3600, used, used, used, 1 FROM usage"
    ));
    let dashboard = Dashboard::start(&["--history", &archive.path()]).await;
    for host in ["web-1", "web-2", "new"] {
        let resources = json!([{"name": "disk:/a,b", "percentage": 64.0, "level": "LOW"}]);
        let (resources, timestamp_ms) = (from_value(resources).unwrap(), now_ms());
        dashboard.publish(&Analysis { resources, timestamp_ms, ..analysis(host, 0, 1.0) }).await;
    }
    let listed = async || dashboard.get("/api/v1/hosts").await.json();
    eventually("all are applied", async || listed().await["hosts"][2].is_object()).await;

    let forecasts = async |query: &str| {
        let body = dashboard.get(&format!("/api/v1/forecasts{query}")).await.json();
        let disks = body["disks"].as_array().unwrap().iter();
        json!(Vec::from_iter(disks.map(|it| [&it["host"], &it["mount_point"], &it["full_in"]])))
    };
    let [slow, fast] = [["web-1", "/a,b", "about 5 months"], ["web-2", "/a,b", "about 2 weeks"]];
    assert_eq!(forecasts("").await, json!([fast, slow]));
    assert_eq!(forecasts("?host=web-1").await, json!([slow]));
    assert_eq!(forecasts("?host=new").await, json!([]));
    dashboard.stop().await;
}
