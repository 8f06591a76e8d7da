//! Tests the basics of the API: the list of hosts, the health probes and the form of errors.

use resources_core::test_support::{eventually, free_port, in_time, open_bus, unique_exchange};
use serde_json::json;

use crate::dashboard::{Dashboard, analysis};

#[tokio::test]
async fn hosts_are_listed_by_name_without_points() {
    let dashboard = Dashboard::start(&[]).await;
    dashboard.publish(&analysis("web-2", 0, 20.0)).await;
    dashboard.publish(&analysis("web-1", 0, 10.0)).await;
    let listed = async || dashboard.get("/api/v1/hosts").await.json();
    eventually("both hosts are listed", async || listed().await["hosts"][1].is_object()).await;
    let body = listed().await;
    assert!(body["server_time_ms"].as_u64().unwrap() > 0);
    let names = [&body["hosts"][0]["host"], &body["hosts"][1]["host"]];
    assert_eq!(names, ["web-1", "web-2"]);
    assert_eq!(body["hosts"][0]["cpu_percentage"], 10.0);
    assert_eq!(body["hosts"][0].get("points"), None);
    let response = dashboard.get("/api/v1/hosts").await;
    assert_eq!(response.header("content-type"), Some("application/json"));
    assert_eq!(response.header("cache-control"), Some("no-store"));
    dashboard.stop().await;
}

#[tokio::test]
async fn a_process_that_serves_is_alive_and_with_a_link_it_is_ready() {
    let dashboard = Dashboard::start(&[]).await;
    let health = dashboard.get("/healthz").await;
    assert_eq!((health.status, health.json()), (200, json!({"status": "ok"})));
    let ready = dashboard.get("/readyz").await;
    assert_eq!((ready.status, &ready.json()["status"]), (200, &json!("ready")));
    assert_eq!(ready.json()["link"]["state"], "up");
    dashboard.stop().await;
}

#[tokio::test]
async fn without_a_broker_it_is_alive_but_not_ready_and_says_why() {
    // Nothing listens on this port.
    let url = format!("amqp://me:hunter2@127.0.0.1:{}/%2f", free_port());
    let bus = open_bus(&url, &unique_exchange());
    let dashboard = Dashboard::start_over(bus, &[]).await;
    let down = async || dashboard.get("/readyz").await.json()["link"]["state"] == "down";
    eventually("the link is seen to be down", down).await;
    let ready = dashboard.get("/readyz").await;
    assert_eq!((ready.status, &ready.json()["status"]), (503, &json!("not ready")));
    assert!(ready.json()["reason"].as_str().unwrap().contains("down"), "{}", ready.text());
    assert!(!ready.text().contains("hunter2"));
    assert_eq!(dashboard.get("/healthz").await.status, 200);
    let mut browser = dashboard.connect().await;
    assert_eq!(browser.next().await["link"]["state"], "down");
    let bus = dashboard.stop().await;
    in_time("the bus closes", bus.close()).await;
}

#[tokio::test]
async fn errors_are_json_of_one_sentence() {
    let dashboard = Dashboard::start(&[]).await;
    let missing = dashboard.get("/api/v2/nothing").await;
    assert_eq!(missing.status, 404);
    assert_eq!(missing.json(), json!({"error": "there is nothing at /api/v2/nothing"}));
    for (method, path) in [("POST", "/api/v1/hosts"), ("DELETE", "/"), ("POST", "/ws")] {
        let response = dashboard.request(method, path, &[]).await;
        assert_eq!(response.status, 405, "{method} {path}");
        assert!(response.json()["error"].is_string(), "{method} {path}");
        assert!(response.header("allow").unwrap().contains("GET"), "{method} {path}");
    }
    let large = dashboard.request("GET", "/healthz", &[("content-length", "2097153")]).await;
    assert_eq!((large.status, large.json()["error"].is_string()), (413, true));
    let no_socket = dashboard.get("/ws").await;
    assert!(no_socket.status == 400 && no_socket.json()["error"].is_string(), "{no_socket:?}");
    dashboard.stop().await;
}

#[tokio::test]
async fn a_route_without_parameters_says_that_it_takes_none() {
    let dashboard = Dashboard::start(&[]).await;
    let error = "there is no parameter \"x\" here; this route takes no parameters";
    for route in ["alerting", "history", "session", "silences"] {
        let response = dashboard.get(&format!("/api/v1/{route}?x=1")).await;
        assert_eq!((response.status, response.json()), (400, json!({"error": error})), "{route}");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_change_without_its_service_comes_back_as_toml_unless_it_keeps_a_secret() {
    let dashboard = Dashboard::start_personal(&[]).await;
    for (value, has_toml) in [
        (json!({"type": "ntfy", "url": {"hidden": true}}), false),
        (json!({"type": "email", "to": [{"hidden": true, "hint": "a…"}]}), false),
        (json!({"type": "ntfy", "url": "https://example.com/hidden = true"}), true),
    ] {
        let body = json!({"edits": [{"path": ["reaction", "phone"], "value": value}]}).to_string();
        let response = dashboard.send("POST", "/api/v1/settings/rules/changes", &[], &body).await;
        let text = response.json()["text"].clone();
        assert_eq!((response.status, text.is_string()), (503, has_toml), "{body}");
    }
    dashboard.stop().await;
}
