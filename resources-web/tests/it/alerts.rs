//! Tests alerts, acknowledgements and silences, in the API and on the WebSocket.

pub(crate) mod alerting;
mod broker;
mod hosts;
pub(crate) mod labels;
mod pending_writes;
mod planned;
pub(crate) mod reports;

use std::num::NonZeroU16;

use resources_core::bus::{Bus, BusConfig, Message, Source, Start};
use resources_core::service::now_ms;
use resources_core::test_support::{eventually, in_time};
use resources_model::contract::{Topic, TraceParent};
use resources_web::protocol::{AlertEntry, AlertList, Alerts, AlertsStatus};
use serde_json::{Value, json};

use crate::dashboard::{Dashboard, HttpResponse, publish_raw};

/// Publishes a raised alert of `host`, and returns it.
pub(crate) async fn raise(bus: &Bus, id: &str, host: &str) -> Value {
    let now_ms = now_ms();
    let alert = json!({
        "id": id, "host": host, "resource": "cpu", "state": "raised", "kind": "level",
        "level": "HIGH", "percentage": 97.5, "since_ms": now_ms, "timestamp_ms": now_ms,
    });
    publish(bus, &alert).await;
    alert
}

/// Publishes that `raised` has cleared.
async fn clear(bus: &Bus, raised: &Value) {
    let mut alert = raised.clone();
    alert["state"] = "cleared".into();
    alert["level"] = "LOW".into();
    alert["timestamp_ms"] = (raised["timestamp_ms"].as_u64().unwrap() + 1).into();
    publish(bus, &alert).await;
}

pub(crate) async fn publish(bus: &Bus, alert: &Value) {
    let topic = Topic::new(&format!("{}.alert", alert["host"].as_str().unwrap())).unwrap();
    let timestamp_ms = alert["timestamp_ms"].as_u64().unwrap();
    let message = Message::json(topic, alert, timestamp_ms, TraceParent::begin()).unwrap();
    in_time("a confirm", bus.publisher().publish_until_confirmed(&message)).await.unwrap();
}

fn ids(alerts: &[AlertEntry]) -> Vec<&str> {
    alerts.iter().map(|entry| &*entry.id).collect()
}

fn active(alerts: &Alerts) -> Vec<&str> {
    alerts.active.as_deref().map(ids).unwrap_or_default()
}

impl Dashboard {
    async fn alerts(&self, query: &str) -> AlertList {
        let response = self.get(&format!("/api/v1/alerts?{query}")).await;
        assert_eq!(response.status, 200, "{query}: {}", response.text());
        serde_json::from_slice(&response.body).unwrap()
    }

    async fn post(&self, path: &str, body: &Value) -> HttpResponse {
        self.send("POST", &format!("/api/v1/{path}"), &[], &body.to_string()).await
    }
}

#[tokio::test]
async fn an_alert_is_shown_until_it_clears_and_listed_afterwards() {
    for history in ["off", "memory"] {
        let dashboard = Dashboard::start(&["--history", history]).await;
        let mut early = dashboard.connect().await;
        early.until_alerts(|alerts| alerts.total == 0).await;
        let first = raise(&dashboard.bus, "a", "web-1").await;
        early.until_alerts(|alerts| active(alerts) == ["a"]).await;
        raise(&dashboard.bus, "b", "web-2").await;
        early.until_alerts(|alerts| alerts.count == 2).await;
        let mut late = dashboard.connect().await;
        late.until_alerts(|alerts| alerts.total == 2).await;
        assert_eq!(late.view.alerts().active, early.view.alerts().active);

        clear(&dashboard.bus, &first).await;
        late.until_alerts(|alerts| active(alerts) == ["b"]).await;
        assert_eq!(ids(&dashboard.alerts("").await.alerts), ["b"]);
        assert_eq!(ids(&dashboard.alerts("state=cleared").await.alerts), ["a"]);
        let all = dashboard.alerts("state=all").await.alerts;
        assert_eq!(ids(&all), ["b", "a"]);
        assert_eq!(all[1].percentage, Some(97.5));
        assert!(all[1].cleared_ms.is_some());
        for (query, expected) in [
            ("state=all&host=web-1", &["a"][..]),
            ("state=all&resource=memory", &[]),
            ("state=all&kind=silent", &[]),
            ("state=all&kind=level&resource=cpu", &["b", "a"]),
            ("state=all&to=1000", &[]),
            ("state=all&from=4102444800000", &["b"]),
        ] {
            assert_eq!(ids(&dashboard.alerts(query).await.alerts), expected, "{query}");
        }
        let page = dashboard.alerts("state=all&limit=1").await;
        assert_eq!((page.status, ids(&page.alerts)), (AlertsStatus::On, vec!["b"]));
        let next = page.next.unwrap();
        let page = dashboard.alerts(&format!("state=all&limit=1&before={next}")).await;
        assert_eq!((ids(&page.alerts), page.next), (vec!["a"], None));
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn a_browser_that_resumes_gets_the_alerts_it_missed() {
    let dashboard = Dashboard::start(&[]).await;
    let raised = raise(&dashboard.bus, "a", "web").await;
    let mut browser = dashboard.connect().await;
    browser.until_alerts(|alerts| alerts.total == 1).await;
    let view = std::mem::take(&mut browser.view);
    drop(browser);
    clear(&dashboard.bus, &raised).await;
    raise(&dashboard.bus, "b", "web").await;
    eventually("it is known", async || ids(&dashboard.alerts("").await.alerts) == ["b"]).await;
    let mut browser = dashboard.resume(view).await;
    assert_eq!(browser.next().await["type"], "resumed");
    browser.until_alerts(|alerts| active(alerts) == ["b"]).await;
    dashboard.stop().await;
}

#[tokio::test]
async fn dashboards_are_sent_the_end_of_a_silence() {
    let dashboard = Dashboard::start(&[]).await;
    raise(&dashboard.bus, "a", "web").await;
    let mut browser = dashboard.connect().await;
    browser.until_alerts(|alerts| alerts.count == 1).await;
    // The silence is long enough for its start to be sent before its end, even on a host that
    // stalls.
    let asked = json!({"host": "web", "for_ms": 8_000, "by": "Ada"});
    assert_eq!(dashboard.post("silences", &asked).await.status, 201);
    let begun = browser.until_alerts(|alerts| alerts.count == 0).await;
    let until_ms = begun["changed"][0]["silenced_until_ms"].as_u64().unwrap();
    let ended = browser.until_alerts(|alerts| alerts.count == 1).await;
    assert!(ended["server_time_ms"].as_u64().unwrap() >= until_ms);
    assert_eq!(dashboard.get("/api/v1/silences").await.json(), json!({"silences": []}));
    dashboard.stop().await;
}

#[tokio::test]
async fn an_invalid_request_gets_its_reason() {
    let dashboard = Dashboard::start(&[]).await;
    raise(&dashboard.bus, "a", "web").await;
    dashboard.connect().await.until_alerts(|alerts| alerts.total == 1).await;
    let acknowledge = "alerts/a/acknowledgement";
    let long = "x".repeat(65);
    for (path, body, status, word) in [
        (acknowledge, "", 400, "does not parse"),
        (acknowledge, "[]", 400, "does not parse"),
        (acknowledge, "{}", 400, "by is missing"),
        (acknowledge, r#"{"by":" "}"#, 400, "by"),
        (acknowledge, &format!(r#"{{"by":"{long}"}}"#), 400, "1–64 characters"),
        (acknowledge, r#"{"by":"Ada","note":1}"#, 400, "does not parse"),
        (acknowledge, r#"{"by":"Ada","notes":"x"}"#, 400, "unknown field"),
        (acknowledge, &format!(r#"{{"by":"{}"}}"#, "x".repeat(20_000)), 413, "16384 bytes"),
        ("alerts/b/acknowledgement", r#"{"by":"Ada"}"#, 404, "no alert"),
        ("silences", r#"{"host":"web","by":"Ada"}"#, 400, "for_ms"),
        ("silences", r#"{"host":"web","by":"Ada","for_ms":0}"#, 400, "30 days"),
        ("silences", r#"{"host":"web","by":"Ada","for_ms":2592000001}"#, 400, "30 days"),
        ("silences", r#"{"host":"w b","by":"Ada","for_ms":1}"#, 400, "host name"),
        ("silences", r#"{"host":"web","by":"Ada","for_ms":1,"kind":"loud"}"#, 400, "loud"),
        ("silences", r#"{"host":"web","for_ms":1}"#, 400, "by is missing"),
    ] {
        let response = dashboard.send("POST", &format!("/api/v1/{path}"), &[], body).await;
        assert_eq!(response.status, status, "{body}");
        let error = response.json()["error"].as_str().unwrap().to_owned();
        assert!(error.contains(word), "{error}");
    }
    for (query, word) in [
        ("state=gone", "active, cleared or all"),
        ("kind=loud", "kind must be"),
        ("before=x", "next"),
        ("before=active.x.a", "next"),
        ("limit=0", "from 1 to 1000"),
        ("host=a..b", "host name"),
        ("hosts=a", "known are"),
    ] {
        let response = dashboard.get(&format!("/api/v1/alerts?{query}")).await;
        assert_eq!(response.status, 400, "{query}");
        assert!(response.text().contains(word), "{}", response.text());
    }
    assert_eq!(dashboard.request("DELETE", "/api/v1/silences/a", &[]).await.status, 404);
    assert_eq!(dashboard.request("PUT", "/api/v1/silences", &[]).await.status, 405);
    // Foreign origins are rejected before anything else is checked.
    let foreign = [("origin", "https://evil.example.com")];
    for (method, path) in [("POST", acknowledge), ("POST", "silences"), ("DELETE", "silences/a")] {
        let path = format!("/api/v1/{path}");
        let response = dashboard.send(method, &path, &foreign, r#"{"by":"Eve"}"#).await;
        assert_eq!(response.status, 403, "{method} {path}");
    }
    let own = format!("http://{}", dashboard.address);
    let path = format!("/api/v1/{acknowledge}");
    let response = dashboard.send("POST", &path, &[("origin", &own)], r#"{"by":"Ada"}"#).await;
    assert_eq!(response.status, 200);
    assert_eq!(response.json()["acknowledged"]["by"], "Ada");
    dashboard.stop().await;
}

#[tokio::test]
async fn malformed_events_are_rejected_with_a_reason_and_the_others_count() {
    let dashboard = Dashboard::start(&[]).await;
    let bus = dashboard.bus.clone();
    // Once the server shows this alert, it has read the earlier messages.
    raise(&bus, "a", "web").await;
    let mut browser = dashboard.connect().await;
    browser.until_alerts(|alerts| alerts.total == 1).await;
    for kind in ["alert", "acknowledgement", "silence"] {
        publish_raw(&bus, &format!("web.{kind}"), "{").await;
    }
    raise(&bus, "b", "db").await;
    browser.until_alerts(|alerts| alerts.total == 2).await;
    let mut rejected = bus.subscribe(Source::Rejected, NonZeroU16::new(10).unwrap());
    for kind in ["alert", "acknowledgement", "silence"] {
        let delivery = in_time("a rejected message", rejected.next()).await.unwrap();
        assert_eq!(&*delivery.topic, format!("web.{kind}"));
        let reason = delivery.rejection.unwrap();
        assert!(reason.contains("does not parse"), "{reason}");
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_server_without_history_shows_only_the_active_alerts_of_the_past() {
    const PAST: usize = 1_000;
    let bus = Bus::open(BusConfig::in_memory("test"));
    for number in 0..PAST {
        let mut alert = json!({
            "id": number.to_string(), "host": "web", "resource": "cpu", "state": "raised",
            "kind": "level", "level": "HIGH", "percentage": 97.5, "since_ms": number,
            "timestamp_ms": number,
        });
        publish(&bus, &alert).await;
        if number < PAST - 1 {
            alert["state"] = "cleared".into();
            publish(&bus, &alert).await;
        }
    }
    let dashboard = Dashboard::start_over(bus, &[]).await;
    let mut browser = dashboard.connect().await;
    let message = browser.until_alerts(|alerts| alerts.total > 0).await;
    assert_eq!(message["changed"].as_array().unwrap().len(), 1, "{message}");
    let last = (PAST - 1).to_string();
    assert_eq!(active(browser.view.alerts()), [&*last]);
    dashboard.stop().await;
}

#[tokio::test]
async fn the_user_that_the_proxy_names_counts() {
    let dashboard =
        Dashboard::start(&["--user-header", "X-Forwarded-User", "--login", "optional"]).await;
    raise(&dashboard.bus, "a", "web").await;
    dashboard.connect().await.until_alerts(|alerts| alerts.total == 1).await;
    let path = "/api/v1/alerts/a/acknowledgement";
    let ada = [("x-forwarded-user", "Ada")];
    for body in ["{}", r#"{"by":"Eve"}"#] {
        let response = dashboard.send("POST", path, &ada, body).await;
        assert_eq!(response.json()["acknowledged"]["by"], "Ada", "{}", response.text());
    }
    let asked = json!({"host": "web", "for_ms": 600_000}).to_string();
    let silence = dashboard.send("POST", "/api/v1/silences", &ada, &asked).await.json();
    let running = async || dashboard.get("/api/v1/silences").await.json()["silences"].take();
    eventually("it holds", async || running().await[0] == silence).await;
    let end = format!("/api/v1/silences/{}", silence["id"].as_str().unwrap());
    let grace = [("x-forwarded-user", "Grace")];
    let ended = dashboard.request("DELETE", &format!("{end}?by=Eve"), &grace).await;
    assert_eq!(ended.json()["by"], "Grace", "{}", ended.text());
    for headers in [&[][..], &[("x-forwarded-user", "")], &[ada[0], ("x-forwarded-user", "Eve")]] {
        let response = dashboard.send("POST", path, headers, r#"{"by":"Eve"}"#).await;
        assert_eq!(response.status, 403);
    }
    dashboard.stop().await;
}

/// They are in the stream so that a server without a stored position can read them again.
#[tokio::test]
async fn acknowledgements_and_silences_are_in_the_stream_of_alerts() {
    let dashboard = Dashboard::start(&[]).await;
    raise(&dashboard.bus, "a", "web").await;
    dashboard.connect().await.until_alerts(|alerts| alerts.total == 1).await;
    dashboard.post("alerts/a/acknowledgement", &json!({"by": "Ada"})).await;
    dashboard.post("silences", &json!({"host": "web", "for_ms": 1_000, "by": "Ada"})).await;
    let prefetch = NonZeroU16::new(10).unwrap();
    let mut stream = dashboard.bus.subscribe(Source::Alerts(Start::First), prefetch);
    for kind in ["alert", "acknowledgement", "silence"] {
        let delivery = in_time("a message", stream.next()).await.unwrap();
        assert_eq!(&*delivery.topic, format!("web.{kind}"));
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn a_silence_that_can_never_match_is_rejected() {
    let dashboard = Dashboard::start(&[]).await;
    let mut browser = dashboard.connect().await;
    dashboard.publish(&crate::dashboard::analysis("web", 1, 1.0)).await;
    browser.until("web", crate::dashboard::sampled_ms(1)).await;
    for (host, resource, status, words) in [
        ("web", "mem", 400, "write one of cpu, memory"),
        ("Web", "memory", 400, "write web"),
        ("not-yet-added", "memory", 201, "until_ms"),
    ] {
        let body = json!({"host": host, "resource": resource, "for_ms": 60_000, "by": "Ada"});
        let response = dashboard.send("POST", "/api/v1/silences", &[], &body.to_string()).await;
        assert!(
            response.status == status && response.text().contains(words),
            "{}",
            response.text()
        );
    }
    dashboard.stop().await;
}

#[tokio::test]
async fn silences_are_published_again_when_the_broker_has_lost_their_stream() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let first = Dashboard::start(&history).await;
    let asked = json!({"host": "db", "for_ms": 600_000, "by": "Ada"});
    let silence = first.post("silences", &asked).await.json();
    eventually("it is read back", async || {
        first.get("/api/v1/silences").await.json()["silences"] == json!([silence])
    })
    .await;
    first.stop().await;

    let second = Dashboard::start(&history).await;
    let mut stream = second.bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
    raise(&second.bus, "a", "web").await;
    in_time("the alert", stream.next()).await.unwrap();
    let again = in_time("the silence", stream.next()).await.unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&again.body).unwrap()["id"], silence["id"]);
    second.stop().await;
}
