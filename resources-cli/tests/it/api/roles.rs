//! Tests what each role may see and change.

use axum::Router;
use futures_util::StreamExt as _;
use resources_core::test_support::{Nats, in_time};
use tokio::net::TcpListener;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;

use super::*;
use crate::support::Broker;

const FORBIDDEN: u16 = 403;

const OWN_CHANNELS: &str = r#"
    reaction.journal = { type = "log" }
    reaction.script = { type = "exec", command = ["/bin/sh", "-c", ": key-of-the-script"] }
    route = [{ to = ["journal"] }]
"#;

#[tokio::test]
async fn viewers_change_nothing_and_operators_only_what_calls_no_address() {
    let hub = Hub::start("", &[]).await;
    for (part, path, value) in [
        ("rules", &["default", "cpu"][..], json!({"raise": 50})),
        ("rules", &["host", "hub", "paused"], json!(true)),
        ("levels", &["default", "cpu"], json!({"medium": 1, "high": 2})),
        ("hosts", &["host", "hub", "note"], json!("mine")),
        ("status", &["note"], Value::Null),
        ("status", &["withdrawn"], Value::Null),
    ] {
        let before = hub.admin.stored(part).await;
        for session in hub.viewers() {
            let response = session.change(part, path, value.clone()).await;
            assert_eq!(response.status, FORBIDDEN, "{part} {path:?}");
        }
        assert_eq!(hub.admin.stored(part).await, before);
        hub.operator.set(part, path, value).await;
    }
    for (part, path, value) in [
        ("checks", &["check", "api"][..], json!({"url": "tcp://127.0.0.1:9"})),
        ("checks", &["check", "api", "enabled"], json!(false)),
        ("status", &["show"], json!([{"host": "hub", "name": "Mine"}])),
        ("rules", &["reaction", "phone"], phone()),
        ("rules", &["route"], Value::Null),
    ] {
        let before = hub.admin.stored(part).await;
        for session in hub.all_but_the_admin() {
            let response = session.change(part, path, value.clone()).await;
            assert_eq!(response.status, FORBIDDEN, "{part} {path:?}");
        }
        assert_eq!(hub.admin.stored(part).await, before);
        hub.admin.set(part, path, value).await;
    }
    for session in hub.viewers() {
        let silence = json!({"host": "hub", "for_ms": 60_000});
        assert_eq!(session.post("silences", silence).await.status, FORBIDDEN);
    }
}

#[tokio::test]
async fn viewers_read_thresholds_and_notes() {
    let hub = Hub::start("host.web-2.cpu.raise = 98", &[]).await;
    hub.operator.set("hosts", &["host", "hub", "note"], json!("Rack 2")).await;
    for session in hub.viewers() {
        assert!(session.get("settings/rules/thresholds").await.text.contains("web-2"));
        assert_eq!(session.stored("hosts").await["host"]["hub"]["note"], "Rack 2");
    }
}

#[tokio::test]
async fn only_admins_manage_hosts_and_import_checks() {
    let hub = Hub::start("", &[]).await;
    for (method, path, body) in [
        (Method::GET, "machines", Value::Null),
        (Method::GET, "machines/changes", Value::Null),
        (Method::POST, "machines/offers", json!({})),
        (Method::DELETE, "machines/offers/1", Value::Null),
        (Method::POST, "machines/removals", json!({"host": "hub"})),
        (Method::POST, "machines/changes/3/undo", Value::Null),
        (Method::POST, "check-import", json!({"checks": []})),
    ] {
        for session in hub.all_but_the_admin() {
            assert_eq!(session.send(method.clone(), path, &body).await.status, FORBIDDEN, "{path}");
        }
    }
    assert_eq!(hub.admin.post("check-import", json!({"checks": []})).await.status, 200);
}

#[tokio::test]
async fn only_admins_see_channels_and_undo_their_changes() {
    let hub = Hub::start(OWN_CHANNELS, &[]).await;
    let change = hub.admin.set("rules", &["reaction", "phone"], phone()).await;
    let has_a_channel = |response: Response| {
        assert_eq!(response.status, 200, "{response:?}");
        ["ntfy", "journal"].iter().any(|word| response.text.contains(word))
    };
    for path in ["settings/rules", "settings/rules/text"] {
        assert!(has_a_channel(hub.admin.get(path).await), "{path}");
        for session in hub.all_but_the_admin() {
            assert!(!has_a_channel(session.get(path).await), "{path}");
        }
    }
    assert!(has_a_channel(hub.admin.get("settings/rules/changes").await));
    assert!(!has_a_channel(hub.operator.get("settings/rules/changes").await));
    assert_eq!(hub.viewer.get("settings/rules/changes").await.status, FORBIDDEN);
    for session in hub.all_but_the_admin() {
        let undo = format!("settings/rules/changes/{}/undo", change["id"]);
        assert_eq!(session.post(&undo, Value::Null).await.status, FORBIDDEN);
    }
}

#[tokio::test]
async fn only_admins_test_a_channel_and_never_one_that_runs_a_program() {
    let hub = Hub::start(OWN_CHANNELS, &[]).await;
    let (calls, mut received) = tokio::sync::mpsc::channel(8);
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}/topic", listener.local_addr().expect("a bound socket"));
    let record_call = async move || calls.send(()).await.expect("the test runs");
    tokio::spawn(axum::serve(listener, Router::new().fallback(record_call)).into_future());

    let edits = json!([{"path": ["reaction", "new"], "value": {"type": "ntfy", "url": url}}]);
    let unsaved = json!({"name": "new", "edits": edits});
    let existing = |name: &str| json!({"name": name, "edits": []});
    let test =
        async |session: &Session, body: Value| session.post("settings/rules/trial", body).await;
    for session in hub.all_but_the_admin() {
        for body in [unsaved.clone(), existing("journal")] {
            assert_eq!(test(session, body).await.status, FORBIDDEN);
        }
    }
    assert!(received.try_recv().is_err());
    assert_eq!(test(&hub.admin, unsaved).await.json()["ok"], true);
    assert!(received.try_recv().is_ok());
    let logged = test(&hub.admin, existing("journal")).await.json();
    assert_eq!(logged, json!({"ok": true, "text": "it is in the log"}));
    assert_eq!(test(&hub.admin, existing("script")).await.status, 400);
}

#[tokio::test]
async fn a_download_needs_sign_in() {
    let Hub { viewer, _program, directory: _directory, .. } = Hub::start("", &[]).await;
    assert_eq!(viewer.get("hosts?format=csv").await.status, 200);
    let stranger = Session { cookie: String::new(), ..viewer };
    assert_eq!(stranger.get("hosts?format=csv").await.status, 401);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn viewers_get_no_log_line_from_any_route_or_the_websocket() {
    const SECRET: &str = "password=swordfish";
    let broker = Broker::over(Nats::start());
    let rules = "default.states.container.hold = '0s'";
    let hub = Hub::start(rules, &broker.with(&["--state=memory"])).await;
    let crash = async |text: &str| {
        let item = json!({"name": "app", "state": "failed", "text": text, "log_lines": [SECRET]});
        let lists = json!([{"kind": "container", "every_ms": 3_600_000, "items": [item]}]);
        let measure = json!({"cpu_percentage": 5, "interval_ms": 3_600_000, "lists": lists});
        broker.send(&["web-1.measure", &measure.to_string()]).await;
    };
    crash("exited").await;
    let id = async || hub.admin.get("alerts?host=web-1").await.json()["alerts"][0]["id"].clone();
    eventually("the alert", async || id().await.is_string()).await;
    let alert = format!("alerts/{}", id().await.as_str().expect("an id"));
    assert_eq!(hub.operator.get(&alert).await.json()["log_lines"], json!([SECRET]));

    let tables = ["hosts", "hosts/web-1", "items", "alerts", "export"];
    let mut paths = vec![alert];
    paths.extend(tables.iter().flat_map(|path| [path.to_string(), format!("{path}?format=csv")]));
    paths.extend(
        ["changes", "series", "rules", "processes"].map(|part| format!("hosts/web-1/{part}")),
    );
    paths.extend(["alerts?state=all", "alerting", "outages", "../../metrics"].map(str::to_owned));
    for (number, session) in hub.viewers().into_iter().enumerate() {
        let address = format!("{}ws", session.url.replacen("http", "ws", 1));
        let mut request = address.into_client_request().expect("a URL");
        request.headers_mut().insert("cookie", session.cookie.parse().expect("ASCII"));
        let (mut socket, _) = tokio_tungstenite::connect_async(request).await.expect("a WebSocket");
        let look = json!({"type": "look", "rows": [], "detail": ["web-1"]});
        futures_util::SinkExt::send(&mut socket, look.to_string().into())
            .await
            .expect("it is open");
        let text = format!("exited again {number}");
        crash(&text).await;
        let mut frame = String::new();
        while !frame.contains(&text) {
            frame = in_time("a frame", socket.next())
                .await
                .expect("open")
                .expect("a frame")
                .to_string();
            assert!(!frame.contains(SECRET), "{frame}");
        }
        for path in &paths {
            // History gets a new host a moment after the live view.
            eventually(path, async || session.get(path).await.status == 200).await;
            assert!(!session.get(path).await.text.contains(SECRET), "{path}");
        }
    }
}
