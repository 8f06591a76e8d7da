//! Tests how the server reports whether the observer runs, and whether its notifications fail.

use resources_model::contract::{EndReason, Report};
use resources_web::protocol::AlertingState;

use super::*;

/// Why the notification channel `phone` fails.
pub(crate) const CAUSE: &str = "push.internal answered 401";

/// Publishes a heartbeat with a failing channel, and the alert about that channel.
pub(crate) async fn fail_target(bus: &Bus, every_ms: u64) -> Value {
    let target = json!({
        "name": "phone", "kind": "ntfy", "last_success_ms": 1, "last_failure_ms": 3,
        "last_failure": CAUSE, "failing_since_ms": 2,
    });
    let body = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0,
        "timestamp_ms": now_ms(), "sign_of_life": {"every_ms": every_ms, "targets": [target]},
    });
    let topic = Topic::new(Report::KEY).unwrap();
    let message = Message::json(topic, &body, now_ms(), TraceParent::begin()).unwrap();
    in_time("a confirm", bus.publisher().publish_until_confirmed(&message)).await.unwrap();
    let alert = json!({
        "id": "failing", "host": "resources.pipeline", "resource": "notification:phone",
        "state": "raised", "kind": "failed", "note": CAUSE, "since_ms": now_ms(),
        "timestamp_ms": now_ms(),
    });
    publish(bus, &alert).await;
    alert
}

#[tokio::test]
async fn websocket_api_and_metrics_report_whether_alerting_is_on_and_the_server_stays_ready() {
    let dashboard = Dashboard::start(&[]).await;
    let mut browser = dashboard.connect().await;
    let is_shown = async |state: &str, metric: u8| {
        assert_eq!(dashboard.get("/api/v1/alerting").await.json()["state"], state);
        assert_eq!(dashboard.get("/api/v1/alerts").await.json()["alerting"]["state"], state);
        let ready = dashboard.get("/readyz").await;
        assert_eq!((ready.status, &ready.json()["alerting"]), (200, &json!({"state": state})));
        let line = format!("\nresources_web_alerting_on {metric}\n");
        // Other servers of this process set the same gauge.
        eventually("the metric says so", async || {
            String::from_utf8(dashboard.get("/metrics").await.whole()).unwrap().contains(&line)
        })
        .await;
    };
    is_shown("unknown", 0).await;
    fail_target(&dashboard.bus, 15_000).await;
    let on = browser.until_alerts(|alerts| alerts.alerting.state == AlertingState::On).await;
    assert_eq!(on["alerting"]["targets"][0]["last_failure"], CAUSE);
    is_shown("on", 1).await;
    fail_target(&dashboard.bus, 1).await;
    let off = browser.until_alerts(|alerts| alerts.alerting.state == AlertingState::Off).await;
    assert!(off["alerting"]["last_sign_ms"].is_u64());
    is_shown("off", 0).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn the_note_and_the_reason_of_an_end_are_stored() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let arguments = ["--history", file.to_str().unwrap()];
    let dashboard = Dashboard::start(&arguments).await;
    let mut browser = dashboard.connect().await;
    let mut alert = fail_target(&dashboard.bus, 15_000).await;
    browser.until_alerts(|alerts| alerts.total == 1).await;
    alert["note"].take();
    alert["reason"] = "rule_removed".into();
    clear(&dashboard.bus, &alert).await;
    let ended = browser.until_alerts(|alerts| alerts.total == 0).await;
    assert_eq!(ended["reasons"], json!([["failing", "rule_removed"]]));
    dashboard.stop().await;

    // Use another bus, so that only the file has the alert.
    let dashboard = Dashboard::start(&arguments).await;
    let stored = dashboard.alerts("state=cleared").await.alerts.remove(0);
    assert_eq!(
        (stored.reason, stored.note.as_deref()),
        (Some(EndReason::RuleRemoved), Some(CAUSE))
    );
    dashboard.stop().await;
}

#[tokio::test]
async fn an_alert_of_the_hub_is_found_by_its_id_with_the_reason_of_its_end() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    assert_eq!(dashboard.get("/api/v1/alerts/failing").await.status, 404);
    let mut alert = fail_target(&dashboard.bus, 15_000).await;
    alert["reason"] = "improved".into();
    clear(&dashboard.bus, &alert).await;
    let found = async || dashboard.get("/api/v1/alerts/failing").await.json()["alert"].clone();
    eventually("it has ended", async || found().await["reason"] == "improved").await;
    assert_eq!(found().await["host"], "resources.pipeline");
    dashboard.stop().await;
}
