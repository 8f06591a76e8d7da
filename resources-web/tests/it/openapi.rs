//! Checks the server's real responses against docs/reference/openapi.json.

mod schemas;

use std::collections::BTreeSet;

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::{Report, Topic, TraceParent};
use serde_json::{Value, json};

use crate::alerts::raise;
use crate::alerts::reports::report;
use crate::archive::{Archive, past_hour_s};
use crate::dashboard::{Dashboard, analysis};
use crate::status_page::{SHOP, StatusPageFile};
use schemas::Schemas;

/// Builds a URL from `path` and the examples of its parameters.
fn example(path: &str, description: &Value) -> String {
    let mut path = path.to_owned();
    let mut separator = '?';
    for parameter in description["parameters"].as_array().into_iter().flatten() {
        let name = parameter["name"].as_str().unwrap();
        let example = match &parameter["example"] {
            Value::String(text) => text.clone(),
            other => other.to_string(),
        };
        if parameter["in"] == "path" {
            path = path.replace(&format!("{{{name}}}"), &example);
        } else if name != "month" {
            // A month excludes `period`, and has tests of its own.
            path += &format!("{separator}{name}={}", example.replace('"', "%22"));
            separator = '&';
        }
    }
    path
}

#[tokio::test]
async fn every_route_responds_as_documented() {
    let archive = Archive::new();
    archive.fill(1, past_hour_s(), 100);
    let file = StatusPageFile::new(SHOP);
    let dashboard =
        Dashboard::start_personal(&["--history", &archive.path(), "--status-page", file.path()])
            .await;
    raise(&dashboard.bus, "c1d8a04e92b7", "web-1").await;
    crate::alerts::alerting::fail_target(&dashboard.bus, 15_000).await;
    report(&dashboard.bus, &["web-1"], "at 90 %", 1).await;
    let rules = async || dashboard.get("/api/v1/hosts/web-1/rules").await.json();
    eventually("its rules are stored", async || rules().await["rules"][0].is_object()).await;
    let mut sample = analysis("web-1", 3, 1.5);
    sample.timestamp_ms = now_ms();
    let mut body = json!(sample);
    body["lists"] = json!([
        {
            "kind": "service", "title": "Services", "every_ms": 3_600_000,
            "columns": [{"name": "memory", "unit": "B"}],
            "items": [{
                "name": "nginx.service", "state": "failed", "text": "exited", "values": [7],
                "facts": {"user": "www-data"},
            }],
        },
        {"kind": "backup", "every_ms": 3_600_000, "error": "the file is stale"},
        {
            "kind": "check", "every_ms": 3_600_000,
            "items": [{"name": "shop", "state": "failed", "since_ms": now_ms() - 9_000}],
        },
    ]);
    let topic = Topic::new("web-1.analysis").unwrap();
    let message = Message::json(topic, &body, sample.timestamp_ms, TraceParent::begin()).unwrap();
    dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
    let mut browser = dashboard.connect().await;
    browser.until("web-1", sample.timestamp_ms).await;
    assert_eq!(dashboard.get("/api/v1/items").await.json()["total"], 2);
    let (id, at_ms) = ("c1d8a04e92b7", now_ms());
    let alert = json!({
        "id": id, "host": "web-1", "kind": "clock", "state": "raised", "since_ms": at_ms,
        "timestamp_ms": at_ms,
    });
    let message =
        Message::json(Topic::new("web-1.alert").unwrap(), &alert, at_ms, TraceParent::begin())
            .unwrap();
    dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
    let is_known = async || dashboard.get(&format!("/api/v1/alerts/{id}")).await.status == 200;
    eventually("the alert is known", is_known).await;
    let job = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0, "timestamp_ms": at_ms,
        "jobs": {"job": {
            "status": {
                "name": "backup", "post_only": false, "schedule": "every 1 h", "is_paused": false,
                "verdict": "up", "since_ms": at_ms,
            },
            "runs": [{"at_ms": at_ms, "outcome": "success", "duration_ms": 5, "output": "done"}],
        }},
    });
    let topic = Topic::new(Report::KEY).unwrap();
    let message = Message::json(topic, &job, at_ms, TraceParent::begin()).unwrap();
    dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
    let runs = async || dashboard.get("/api/v1/jobs/backup/runs").await.json();
    eventually("its run is stored", async || runs().await["runs"][0].is_object()).await;
    let schemas = Schemas::load();
    for (path, item) in schemas.0["paths"].as_object().unwrap() {
        let Some(description) = item.get("get") else { continue };
        let responses = &description["responses"];
        for asked in
            [example(path, description), path.replace("{host}", "web-1").replace("{check}", "shop")]
        {
            if path.ends_with("/sso/callback")
                || path == "/ws"
                || path == "/relay"
                || path == "/resources-ca.crt"
                || path == "/status"
            {
                continue;
            }
            let asked = asked
                .replace("{entry}", "shop")
                .replace("{part}", "rules")
                .replace("{id}", id)
                .replace("{job}", "backup");
            let response = dashboard.get(&asked).await;
            assert_eq!(response.status, 200, "{asked}: {}", response.text());
            let kind = response.header("content-type").unwrap().split(';').next().unwrap();
            let content = &responses["200"]["content"][kind];
            assert!(content.is_object(), "{asked}: {kind} is not described");
            let schema = &content["schema"];
            match kind {
                "application/json" => schemas.check(schema, &response.json(), &asked),
                "application/jsonl" => {
                    for line in response
                        .whole()
                        .split(|byte| *byte == b'\n')
                        .filter(|line| !line.is_empty())
                    {
                        schemas.check(schema, &serde_json::from_slice(line).unwrap(), &asked);
                    }
                }
                _ => {}
            }
        }
        // Errors have the documented form.
        let asked = example(path, description);
        let foreign = dashboard.request("GET", &asked, &[("host", "evil.example.com")]).await;
        assert!(responses["421"].is_object(), "{path}");
        schemas.check(schemas.named("Error"), &foreign.json(), &asked);
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn acknowledgements_and_silences_are_as_documented() {
    let dashboard = Dashboard::start(&[]).await;
    raise(&dashboard.bus, "c1d8a04e92b7", "web-1").await;
    dashboard.connect().await.until_alerts(|alerts| alerts.total == 1).await;
    let schemas = Schemas::load();
    let request = async |method: &str, path: &str, asked: &str, body: Value| {
        let description = &schemas.0["paths"][path][method];
        let content = &description["requestBody"]["content"]["application/json"];
        if content.is_object() {
            schemas.check(&content["schema"], &body, path);
        }
        let method = method.to_uppercase();
        let response = dashboard.send(&method, asked, &[], &body.to_string()).await;
        let described = &description["responses"][response.status.to_string()];
        let schema = &described["content"]["application/json"]["schema"];
        assert!(schema.is_object() && response.status < 300, "{asked}: {}", response.text());
        schemas.check(schema, &response.json(), asked);
        // Errors have the documented form.
        for (headers, body) in [([("origin", "https://evil.example.com")], "{}")] {
            let refused = dashboard.send(&method, asked, &headers, body).await;
            let described = &description["responses"][refused.status.to_string()];
            assert!(described.is_object(), "{asked}: {}", refused.status);
            schemas.check(schemas.named("Error"), &refused.json(), asked);
        }
        response.json()
    };
    let path = "/api/v1/alerts/{id}/acknowledgement";
    let body = json!({"by": "Ada", "note": "I see."});
    request("post", path, &path.replace("{id}", "c1d8a04e92b7"), body).await;
    let path = "/api/v1/silences";
    let body = json!({
        "host": "web-1", "resource": "cpu", "kind": "level", "for_ms": 60_000, "by": "Ada",
        "reason": "The backup runs."
    });
    let silence = request("post", path, path, body).await;
    let running = async || dashboard.get(path).await.json()["silences"][0].clone();
    eventually("it holds", async || running().await == silence).await;
    let listed = dashboard.get(path).await.json();
    schemas.check(schemas.named("Silences"), &listed, path);
    let path = "/api/v1/silences/{id}";
    let asked = path.replace("{id}", silence["id"].as_str().unwrap());
    request("delete", path, &asked, json!({})).await;
    crate::alerts::labels::add_labelled(&dashboard, "db-1", "role=db").await;
    let path = "/api/v1/label-silences";
    request("post", path, path, json!({"label": "role=db", "for_ms": 60_000, "by": "Ada"})).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn every_websocket_message_is_as_documented() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let mut browser = dashboard.connect().await;
    let schemas = Schemas::load();
    let look = json!({"type": "look", "rows": [0], "detail": ["web-1", "web-9"]});
    schemas.check(schemas.named("PageMessage"), &look, "Look");
    // The last one is an hour late, as after an outage.
    for (sequence, age_ms) in [(9, 0), (8, 1_000), (2, 3_600_000)] {
        let mut sample = analysis("web-1", sequence, 1.5);
        sample.timestamp_ms = now_ms() - age_ms;
        dashboard.publish(&sample).await;
    }
    let (mut seen, mut has_looked, mut has_analysis) = (BTreeSet::new(), false, false);
    loop {
        let message = browser.next().await;
        let kind = message["type"].as_str().unwrap().to_owned();
        schemas.check(schemas.named("Message"), &message, &kind);
        seen.insert(kind);
        let host = browser.view.host("web-1");
        let (is_known, late) = (host.is_some(), host.and_then(|(_, host)| host.info.late_samples));
        if is_known && !has_looked {
            // Only a row that was known before the look has its points in a message of their own.
            browser.send(look.to_string()).await;
            has_looked = true;
        }
        // In any order.
        has_analysis |= message["analysis"].is_object();
        if late == Some(1) && seen.contains("points") && has_analysis {
            break;
        }
    }
    raise(&dashboard.bus, "c1d8a04e92b7", "web-1").await;
    let alerts = browser.until_alerts(|alerts| alerts.total == 1).await;
    schemas.check(schemas.named("Message"), &alerts, "AlertsMessage");
    let mut late = dashboard.connect().await;
    let alerts = late.until_alerts(|alerts| alerts.total == 1).await;
    schemas.check(schemas.named("Message"), &alerts, "AlertsMessage");
    let mut browser = dashboard.resume(browser.view).await;
    schemas.check(schemas.named("Message"), &browser.next().await, "Resumed");
    dashboard.stop().await;
}
