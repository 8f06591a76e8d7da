//! Tests the cause of an alert and the rules of each host, as the observer reports them.

use resources_model::contract::Report;

use super::*;

pub(crate) async fn report(bus: &Bus, hosts: &[&str], rule: &str, known_since_ms: u64) {
    let body = json!({
        "hosts": hosts, "rules": [{"name": "cpu", "text": rule}],
        "notifications": [{"name": "level", "text": "phone"}],
        "known_since_ms": known_since_ms, "timestamp_ms": now_ms(),
    });
    publish_report(bus, &body).await;
}

pub(super) async fn publish_report(bus: &Bus, body: &Value) {
    let topic = Topic::new(Report::KEY).unwrap();
    let message = Message::json(topic, body, now_ms(), TraceParent::begin()).unwrap();
    in_time("a confirm", bus.publisher().publish_until_confirmed(&message)).await.unwrap();
}

#[tokio::test]
async fn the_rules_of_a_host_are_those_of_its_last_report() {
    for history in ["off", "memory"] {
        let dashboard = Dashboard::start(&["--history", history]).await;
        let rules = async |host: &str| dashboard.get(&format!("/api/v1/hosts/{host}/rules")).await;
        let cpu = async |host: &str| rules(host).await.json()["rules"][0]["text"].clone();
        assert_eq!(rules("db").await.json(), json!({"rules": [], "notifications": []}));
        report(&dashboard.bus, &["db", "web"], "at 90 %", 1).await;
        report(&dashboard.bus, &["db"], "at 50 %", 1).await;
        eventually("the newer rule is shown", async || cpu("db").await == "at 50 %").await;
        assert_eq!(cpu("web").await, "at 90 %");
        assert_eq!(rules("db").await.json()["notifications"][0]["text"], "phone");
        dashboard.stop().await;
    }
}

#[tokio::test]
async fn alerts_that_the_observer_forgot_end_and_those_of_others_stay() {
    let dashboard = Dashboard::start(&[]).await;
    let mut browser = dashboard.connect().await;
    let forgotten = raise(&dashboard.bus, "00000000000000aa", "web-1").await;
    raise(&dashboard.bus, "of-a-script", "web-2").await;
    let raised_ms = forgotten["timestamp_ms"].as_u64().unwrap();
    report(&dashboard.bus, &[], "", raised_ms).await;
    raise(&dashboard.bus, "later", "web-3").await;
    browser.until_alerts(|alerts| alerts.count == 3).await;

    report(&dashboard.bus, &[], "", now_ms() + 1).await;
    browser.until_alerts(|alerts| alerts.count == 2).await;
    assert_eq!(ids(&dashboard.alerts("state=cleared").await.alerts), ["00000000000000aa"]);
    dashboard.stop().await;
}

#[tokio::test]
async fn the_cause_stays_with_an_alert_that_has_ended() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let process = json!({"pid": 7, "name": "ffmpeg", "cpu_percentage": 81.0, "memory_bytes": 1});
    let details = json!({"processes": [process]});
    let mut alert = json!({
        "id": "a", "host": "db", "resource": "cpu", "state": "raised", "kind": "level",
        "details": details, "since_ms": now_ms(), "timestamp_ms": now_ms(),
    });
    publish(&dashboard.bus, &alert).await;
    alert["details"].take();
    clear(&dashboard.bus, &alert).await;
    let ended = async || dashboard.get("/api/v1/alerts?state=cleared").await.json();
    eventually("it has ended", async || ended().await["alerts"][0].is_object()).await;
    assert_eq!(ended().await["alerts"][0]["details"], details);
    dashboard.stop().await;
}

#[tokio::test]
async fn the_settings_in_a_report_count_whatever_its_lines_say() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let mut browser = dashboard.connect().await;
    for (host, line, settings) in
        [("web", "paused", json!({})), ("db", "on hold", json!({"paused": true}))]
    {
        let body = json!({
            "hosts": [host], "rules": [{"name": line, "text": ""}], "notifications": [],
            "host_settings": settings, "known_since_ms": 0, "timestamp_ms": now_ms(),
        });
        publish_report(&dashboard.bus, &body).await;
    }
    let paused = loop {
        let message = browser.until_alerts(|_| true).await;
        if message["paused"].is_array() {
            break message["paused"].clone();
        }
    };
    assert_eq!(paused, json!(["db"]));
    let rules = async |host: &str| dashboard.get(&format!("/api/v1/hosts/{host}/rules")).await;
    eventually("the pause is stored", async || rules("db").await.json()["paused"] == true).await;
    assert!(rules("web").await.json()["paused"].is_null());
    dashboard.stop().await;
}
