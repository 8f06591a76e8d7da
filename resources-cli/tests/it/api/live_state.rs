//! Tests what the dashboard learns from the observer and the checker besides alerts and results.

use super::*;

#[tokio::test]
async fn an_alert_is_pending_then_raised_and_its_acknowledgement_can_be_taken_back() {
    let hub = Hub::start("host.hub.memory = { raise = 0.2, clear = 0.1, hold = '1h' }", &[]).await;
    let due_ms = async || {
        let pending = hub.viewer.get("alerting").await.json()["pending"].take();
        pending.as_array()?.iter().find(|it| it["resource"] == "memory")?["due_ms"].as_u64()
    };
    eventually("it is pending", async || due_ms().await > Some(now_ms() + 3_000_000)).await;

    hub.admin.set("rules", &["host", "hub", "memory", "hold"], json!("0s")).await;
    let alert = async || hub.viewer.get("alerts?resource=memory").await.json()["alerts"][0].clone();
    eventually("it is raised", async || alert().await.is_object()).await;
    let path = format!("alerts/{}/acknowledgement", alert().await["id"].as_str().expect("an id"));
    hub.operator.post(&path, json!({})).await;
    eventually("it is acknowledged", async || alert().await["acknowledged"].is_object()).await;
    assert_eq!(hub.viewer.send(Method::DELETE, &path, &Value::Null).await.status, 403);
    assert_eq!(hub.operator.send(Method::DELETE, &path, &Value::Null).await.status, 200);
    eventually("it is open", async || alert().await["acknowledged"].is_null()).await;
}

#[tokio::test]
async fn a_paused_check_is_listed_for_everybody_without_its_secrets() {
    let hub = Hub::start("", &["--collectors-include=check", "--collectors-exclude="]).await;
    let table = json!({"url": "http://127.0.0.1:9/hunter2", "every": "2m", "display_name": "Shop"});
    hub.admin.set("checks", &["check", "shop"], table).await;
    let check = async || hub.link.get("checks").await.json()["checks"][0].clone();
    eventually("it has its interval", async || check().await["every_ms"] == 120_000).await;

    hub.admin.set("checks", &["check", "shop", "enabled"], json!(false)).await;
    eventually("it is paused", async || check().await["is_paused"] == true).await;
    assert!(!check().await.to_string().contains("hunter2"));
    assert!(hub.link.get("checks?format=csv").await.text.contains(",Shop,"));

    hub.admin.set("checks", &["check", "shop"], Value::Null).await;
    eventually("it is gone", async || check().await.is_null()).await;
}
