//! Tests changes of settings: conflicts, the lock, secrets, and the services that read the result.

use std::time::{Duration, Instant};

use axum::Router;
use axum::http::StatusCode;
use tokio::net::TcpListener;

use super::*;
use crate::support::run;

/// The URL of a server that responds to everything with `status`.
async fn server(status: StatusCode) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}/", listener.local_addr().expect("a bound socket"));
    tokio::spawn(axum::serve(listener, Router::new().fallback(status)).into_future());
    url
}

#[tokio::test]
async fn the_later_of_two_changes_that_began_at_once_is_refused() {
    let hub = Hub::start("", &[]).await;
    let seen = hub.admin.get("settings/rules").await.json()["revision"].take();
    let save = async |session: &Session, raise: u8| {
        let edits = json!([{"path": ["default", "disk"], "value": {"raise": raise}}]);
        session.post("settings/rules/changes", json!({"seen": seen, "edits": edits})).await.status
    };
    let statuses = tokio::join!(save(&hub.admin, 60), save(&hub.operator, 65));
    assert!(matches!(statuses, (200, 409) | (409, 200)), "{statuses:?}");
}

#[tokio::test]
async fn editing_can_be_locked() {
    let hub = Hub::start("", &["--editing=off"]).await;
    let response = hub.admin.change("rules", &["default", "cpu"], json!({"raise": 50})).await;
    assert_eq!(response.status, 423);
    assert_eq!(hub.admin.get("settings").await.json()["editing"], "locked");
    assert_eq!(hub.admin.get("settings/rules").await.json()["editing"], "locked");
}

#[tokio::test]
async fn a_change_for_a_service_elsewhere_comes_back_as_text() {
    let hub = Hub::start("", &["--no-observer"]).await;
    let response = hub.admin.change("rules", &["default", "cpu"], json!({"raise": 50})).await;
    assert_eq!(response.status, 503);
    assert_eq!(response.json()["text"], "[default.cpu]\nraise = 50\n");
    assert_eq!(hub.admin.get("settings/rules").await.json()["is_present"], false);
}

#[tokio::test]
async fn a_secret_is_stored_and_never_returned() {
    let hub = Hub::start("", &[]).await;
    hub.admin.set("rules", &["reaction", "phone"], phone()).await;
    for path in ["settings/rules", "settings/rules/changes", "settings/rules/text"] {
        let text = hub.admin.get(path).await.text;
        assert!(text.contains("ntfy") && !text.contains("a-secret-topic"), "{path}: {text}");
    }
    let file = std::fs::read_to_string(hub.path("settings/rules/rules.toml")).expect("a file");
    assert!(file.contains("a-secret-topic"), "{file}");
}

#[tokio::test]
async fn a_threshold_that_can_never_match_has_a_warning() {
    let hub = Hub::start("", &[]).await;
    hub.operator.set("rules", &["default", "metrics", "Memory"], json!({"raise": 5})).await;
    let warnings = hub.operator.get("settings/rules").await.json()["warnings"].to_string();
    assert!(warnings.contains("Memory can never match"), "{warnings}");
}

#[tokio::test]
async fn a_host_gets_new_labels_with_its_next_sample() {
    let hub = Hub::start("", &["--interval=100ms"]).await;
    let path = ["host", "hub", "labels"];
    assert_eq!(hub.operator.change("hosts", &path, json!({"a b": ""})).await.status, 400);
    for labels in [json!({"rack": "4"}), Value::Null] {
        let begun = Instant::now();
        hub.operator.set("hosts", &path, labels.clone()).await;
        let rack = async || hub.viewer.get("hosts/hub").await.json()["labels"].get("rack").cloned();
        eventually("the label", async || rack().await.as_ref() == labels.get("rack")).await;
        assert!(begun.elapsed() < Duration::from_secs(20), "it waited for the next minute's facts");
    }
}

#[tokio::test]
async fn the_commands_of_the_hub_have_its_checks_and_channels() {
    let hub = Hub::start("", &[]).await;
    let check = json!({"url": server(StatusCode::SERVICE_UNAVAILABLE).await, "retry": "off"});
    hub.admin.set("checks", &["check", "api"], check).await;
    let channel = json!({"type": "slack", "url": server(StatusCode::OK).await});
    hub.admin.set("rules", &["reaction", "chat"], channel).await;

    let [checks, settings] = ["checks.toml", "settings"].map(|name| hub.path(name));
    let [checks, settings] = [&checks, &settings].map(|path| path.to_str().expect("UTF-8"));
    for (arguments, words) in [
        (&["check", checks, "api"][..], ["api ", "status 503"]),
        (&["observer", "check"], ["chat ", "created in the dashboard"]),
        (&["observer", "test-reaction", "chat"], ["chat", "answered 200"]),
    ] {
        let output = run(&[arguments, &["--settings-dir", settings]].concat()).await;
        let text = String::from_utf8_lossy(&output.stdout);
        let has_words = |line: &str| words.iter().all(|word| line.contains(word));
        assert!(text.lines().any(has_words), "{arguments:?}: {output:?}");
    }
}
