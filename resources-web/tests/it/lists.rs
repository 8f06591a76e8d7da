//! Tests how lists of items get from the bus to the API, the WebSocket and history.

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::{Topic, TraceParent};
use serde_json::{Value, json};

use crate::dashboard::Dashboard;

async fn publish(dashboard: &Dashboard, timestamp_ms: u64, lists: Value) {
    let body = json!({
        "host": "db", "timestamp_ms": timestamp_ms, "cpu_percentage": 1, "cpu_result": "LOW",
        "level": "LOW", "lists": lists,
    });
    let topic = Topic::new("db.analysis").unwrap();
    let message = Message::json(topic, &body, timestamp_ms, TraceParent::begin()).unwrap();
    dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

fn backups(every_ms: u64) -> Value {
    json!([{
        "kind": "backup", "every_ms": every_ms, "columns": [{"name": "size", "unit": "B"}],
        "items": [{"name": "a,b", "state": "failed", "values": [7]}],
    }])
}

#[tokio::test]
async fn an_hourly_list_is_everywhere_also_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let first = Dashboard::start(&history).await;
    let sampled_ms = now_ms() - 1_800_000;
    publish(&first, sampled_ms, backups(3_600_000)).await;
    publish(&first, sampled_ms + 1, json!([])).await;
    eventually("both samples are stored", async || {
        first.get("/api/v1/hosts/db/runs").await.json()["counted"] == 2
    })
    .await;
    first.stop().await;

    let second = Dashboard::start(&history).await;
    let get = async |path: &str| second.get(&format!("/api/v1/{path}")).await.json();
    eventually("it is back", async || get("items?state=failed").await["hosts"] == json!(["db"]))
        .await;
    let size = json!({"value": 7.0, "unit": "B"});
    assert_eq!(get("hosts/db").await["lists"][0]["metrics"]["backup:a,b:size"], size);
    assert_eq!(get("metrics?text=size").await["metrics"][0]["unit"], "B");
    let series = get("hosts/db/series").await["series"][0].take();
    assert_eq!(series["every_ms"], 3_600_000);
    assert!(now_ms() - series["last_hour_ms"].as_u64().unwrap() < 7_200_000);
    let stored = get("hosts/db/history?points=1&metric=backup:a,b:size").await["series"][0].take();
    assert_eq!(json!({"value": stored["average"][0], "unit": stored["unit"]}), size);
    let row = second.get("/api/v1/export?format=jsonl&metric=backup:a,b:size").await.whole();
    assert_eq!(serde_json::from_slice::<Value>(&row).unwrap()["unit"], "B");
    let mut browser = second.connect().await;
    let look = json!({"type": "look", "rows": [], "detail": [], "metrics": ["backup:*:size"]});
    browser.send(look.to_string()).await;
    assert_eq!(browser.next_of("metrics").await["hosts"], json!([["db", [7.0]]]));
    second.stop().await;
}

#[tokio::test]
async fn items_become_unknown_when_their_list_is_stale_or_their_host_offline() {
    let dashboard = Dashboard::start(&[]).await;
    let reason = async || dashboard.get("/api/v1/items").await.json()["items"][0]["unknown"].take();
    publish(&dashboard, now_ms() - 4_000, backups(1)).await;
    eventually("it is stale without a further sample", async || reason().await == "stale").await;
    let alert = json!({
        "id": "a", "host": "db", "state": "raised", "kind": "silent",
        "since_ms": now_ms(), "timestamp_ms": now_ms(),
    });
    crate::alerts::publish(&dashboard.bus, &alert).await;
    eventually("its host is silent", async || reason().await == "silent").await;
    dashboard.stop().await;
}
