//! Tests how checks and uptime get from the bus to the API, the WebSocket and `/metrics`.

use resources_core::bus::Message;
use resources_core::service::now_ms;
use resources_core::test_support::eventually;
use resources_model::contract::{Report, Topic, TraceParent};
use serde_json::{Value, json};

use crate::dashboard::Dashboard;

const MINUTE_MS: u64 = 60_000;

pub(crate) async fn publish(dashboard: &Dashboard, topic: &str, body: Value) {
    let topic = Topic::new(topic).unwrap();
    let message = Message::json(topic, &body, now_ms(), TraceParent::begin()).unwrap();
    dashboard.bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

/// Publishes a sample of a location that counts as late after three minutes. `list` has the fields
/// of its list of checks.
async fn publish_checks(dashboard: &Dashboard, host: &str, timestamp_ms: u64, mut list: Value) {
    (list["kind"], list["every_ms"]) = ("check".into(), MINUTE_MS.into());
    let body = json!({
        "host": host, "timestamp_ms": timestamp_ms, "cpu_percentage": 1, "cpu_result": "LOW",
        "level": "LOW", "interval_ms": MINUTE_MS, "lists": [list],
    });
    publish(dashboard, &format!("{host}.analysis"), body).await;
}

/// A list with the check `shop`, which fails if there is a `cause`.
fn shop(cause: Option<&str>, since_ms: u64) -> Value {
    let state = if cause.is_some() { "failed" } else { "ok" };
    json!({"items": [{"name": "shop", "state": state, "text": cause, "since_ms": since_ms}]})
}

async fn get(dashboard: &Dashboard, path: &str) -> Value {
    let response = dashboard.get(&format!("/api/v1/{path}")).await;
    serde_json::from_slice(&response.whole()).unwrap()
}

async fn until(dashboard: &Dashboard, path: &str, pointer: &str, expected: Value) {
    let is_so = async || get(dashboard, path).await.pointer(pointer) == Some(&expected);
    eventually(&format!("{path} has {expected} at {pointer}"), is_so).await;
}

#[tokio::test]
async fn locations_agree_and_an_offline_or_broken_one_has_no_vote() {
    let dashboard = Dashboard::start(&["--history", "off"]).await;
    let (mut browser, now) = (dashboard.connect().await, now_ms());
    publish_checks(&dashboard, "p", now, shop(Some("refused"), now - 9_000)).await;
    publish_checks(&dashboard, "q", now, shop(Some("timed out"), now - 5_000)).await;
    publish_checks(&dashboard, "r", now, shop(None, now - 99_000)).await;
    until(&dashboard, "checks/shop", "/places/2/vote", json!("up")).await;
    let check = get(&dashboard, "checks?period=24h").await["checks"][0].take();
    let found = json!([check["verdict"], check["cause"], check["since_ms"], check["uptime"]]);
    assert_eq!(found, json!(["down", "refused", now - 5_000, null]));
    assert_eq!(browser.next_of("checks").await["down"], 1);
    assert_eq!(browser.view.host("p").unwrap().1.info.items, None, "the place is not at fault");
    assert_eq!(dashboard.connect().await.next_of("snapshot").await["checks"]["down"], 1);
    let metrics = String::from_utf8(dashboard.get("/metrics").await.whole()).unwrap();
    assert!(metrics.contains("\nresources_check_verdict{check=\"shop\",verdict=\"down\"} 1\n"));

    publish_checks(&dashboard, "p", now + 1, json!({"error": "the checker does not run"})).await;
    until(&dashboard, "checks/shop", "/places/0/text", json!("the checker does not run")).await;
    while browser.next_of("checks").await["up"] != 1 {}
    assert_eq!(browser.view.host("p").unwrap().1.info.items.unwrap().unknown_lists, 1);
    let silent = json!({
        "id": "a", "host": "r", "state": "raised", "kind": "silent", "since_ms": now, "timestamp_ms": now,
    });
    crate::alerts::publish(&dashboard.bus, &silent).await;
    until(&dashboard, "checks/shop", "/places/2/text", json!("the location is offline")).await;
    assert_eq!(get(&dashboard, "checks/shop").await["verdict"], "down");
    assert_eq!(dashboard.get("/api/v1/checks/shop/uptime").await.status, 503);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_check_becomes_unknown_when_its_location_is_late() {
    let dashboard = Dashboard::start(&[]).await;
    let mut browser = dashboard.connect().await;
    // Its lateness allowance ends in a moment, long before its list is stale.
    let sampled_ms = now_ms() - 3 * MINUTE_MS + 1_500;
    publish_checks(&dashboard, "p", sampled_ms, shop(None, sampled_ms)).await;
    while browser.next_of("checks").await["unknown"] != 1 {}
    assert_eq!(get(&dashboard, "checks/shop").await["cause"], "the location's results are late");
    dashboard.stop().await;
}

#[tokio::test]
async fn one_failing_location_is_no_outage_while_the_others_are_only_late() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let (now, late_ms) = (now_ms(), now_ms() - 3 * MINUTE_MS + 1_500);
    publish_checks(&dashboard, "q", late_ms, shop(None, late_ms - 9_000)).await;
    publish_checks(&dashboard, "p", now, shop(Some("refused"), late_ms - 5_000)).await;
    until(&dashboard, "checks/shop", "/places/1/text", json!("the location's results are late"))
        .await;
    until(
        &dashboard,
        "checks/shop",
        "/cause",
        json!("refused, but results from other locations are late"),
    )
    .await;
    assert_eq!(get(&dashboard, "checks/shop").await["verdict"], "unknown");
    assert_eq!(get(&dashboard, "checks/shop/uptime").await["outages"], json!([]));
    dashboard.stop().await;
}

#[tokio::test]
async fn uptime_rules_and_absences_survive_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let first = Dashboard::start(&history).await;
    let now = now_ms();
    let ago = |minutes: u64| now - minutes * MINUTE_MS;
    // The live sample comes before the backlog.
    publish_checks(&first, "p", now, shop(None, ago(10))).await;
    publish_checks(&first, "p", ago(11), shop(Some("=1+1"), ago(12))).await;
    publish_checks(&first, "p", ago(13), shop(None, ago(30))).await;
    publish_checks(&first, "q", now, shop(None, ago(30))).await;
    let mut alert = json!({
        "id": "a", "host": "p", "state": "raised", "kind": "silent", "since_ms": ago(11),
        "timestamp_ms": ago(9),
    });
    crate::alerts::publish(&first.bus, &alert).await;
    (alert["state"], alert["timestamp_ms"]) = ("cleared".into(), now.into());
    crate::alerts::publish(&first.bus, &alert).await;
    until(&first, "hosts/p/uptime", "/periods/0/total/down_ms", json!(11 * MINUTE_MS)).await;
    assert_eq!(get(&first, "checks/shop/uptime").await["periods"][0]["total"]["percent"], 100.0);
    let sign = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0, "timestamp_ms": now,
        "sign_of_life": {"every_ms": 15_000, "check_rules": [{"checks": "s*", "places": 1}]},
    });
    publish(&first, Report::KEY, sign).await;
    until(&first, "checks/shop", "/places_needed", json!(1)).await;
    let bus = first.stop().await;

    // Hosts of the last minutes come back from the stream, and only those can be heard.
    let second = Dashboard::start_over(bus, &history).await;
    until(&second, "checks/shop?period=24h", "/uptime/bars/47/unknown_ms", json!(0)).await;
    // The failing list was stale before the next one came, so it vouches only for its own time.
    let outage = json!({"from_ms": ago(12), "until_ms": ago(11), "cause": "=1+1", "places": ["p"]});
    assert_eq!(get(&second, "checks/shop/uptime").await["outages"], json!([outage]));
    let csv = second.get("/api/v1/outages?format=csv").await.whole();
    let csv = String::from_utf8(csv).unwrap();
    let lines: Vec<_> = csv.split("\r\n").collect();
    assert!(lines[0].starts_with("\u{feff}kind,name,from_ms,until_ms,duration_ms,cause,places,"));
    let begin = format!("check,shop,{},{},60000,\"=\"\"=1+1\"\"\",p,", ago(12), ago(11));
    assert!(lines[1].starts_with(&begin), "{csv}");
    assert!(
        lines[2].starts_with("host,p,") && lines[2].contains(",660000,sends nothing,,"),
        "{csv}"
    );

    for host in ["p", "q"] {
        publish_checks(&second, host, now + 1, json!({"ended": true})).await;
    }
    until(&second, "checks", "/checks", json!([])).await;
    let rows = get(&second, "uptime?period=7d").await["rows"].take();
    assert_eq!([0, 1, 2].map(|at| &rows[at]["name"]), ["shop", "p", "q"]);
    assert_eq!(rows[0]["percent"], 96.666);
    for (path, status, words) in [
        ("checks/shop", 404, "no check shop"),
        ("checks/blog/uptime", 404, "no check blog"),
        ("hosts/x/uptime", 404, "no host x"),
        ("uptime?check=shop&host=x", 404, "no host x"),
        ("uptime?period=1y", 400, "24h, 7d, 30d or 365d"),
        ("outages?format=xlsx", 400, "json or csv"),
    ] {
        let response = second.get(&format!("/api/v1/{path}")).await;
        assert!(
            response.status == status && response.text().contains(words),
            "{}",
            response.text()
        );
    }
    second.stop().await;
}

#[tokio::test]
async fn only_maintenance_is_left_out_of_uptime() {
    let dashboard = Dashboard::start(&["--history", "memory"]).await;
    let now = now_ms();
    let passed_ms = now - 61 * MINUTE_MS;
    publish_checks(&dashboard, "p", passed_ms, shop(None, passed_ms)).await;
    publish_checks(&dashboard, "p", now, shop(Some("refused"), now - 60 * MINUTE_MS)).await;
    for (id, host, resource, maintenance, minutes) in [
        ("muted", "resources.checks", None, false, 50),
        ("other", "resources.checks", Some("check:blog"), true, 40),
        ("place", "p", None, true, 30),
        ("shop", "resources.checks", Some("check:shop"), true, 20),
    ] {
        let silence = json!({
            "id": id, "host": host, "resource": resource, "maintenance": maintenance, "by": "Ada",
            "from_ms": now - minutes * MINUTE_MS, "until_ms": now + 60 * MINUTE_MS, "timestamp_ms": now,
        });
        publish(&dashboard, &format!("{host}.silence"), silence).await;
    }
    until(&dashboard, "checks/shop", "/in_maintenance", json!(true)).await;
    until(&dashboard, "uptime?check=shop", "/rows/0/down_ms", json!(40 * MINUTE_MS)).await;
    let rows = get(&dashboard, "uptime?check=shop&host=p").await["rows"].take();
    assert_eq!(rows[1]["maintenance_ms"].as_u64().unwrap() / MINUTE_MS, 30);
    dashboard.stop().await;
}

#[tokio::test]
async fn a_check_has_its_names_and_keeps_its_latest_results_over_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let first = Dashboard::start(&history).await;
    let (mut browser, now) = (first.connect().await, now_ms());
    publish_checks(&first, "p", now - 1_000, shop(Some("refused"), now - 9_000)).await;
    assert_eq!(browser.next_of("checks").await["names"], Value::Null);
    let mut named = shop(None, now);
    named["items"][0]["facts"] = json!({"display_name": "My Shop", "group": "Büro"});
    publish_checks(&first, "p", now, named).await;
    assert!(browser.next_of("checks").await["names"].is_u64());
    let csv = String::from_utf8(first.get("/api/v1/checks?format=csv").await.whole()).unwrap();
    assert!(csv.ends_with(",My Shop,Büro\r\n"), "{csv}");
    assert_eq!(get(&first, "checks/shop").await["results"], Value::Null);
    assert_eq!(get(&first, "checks?only=blog").await["checks"], json!([]));
    assert_eq!(get(&first, "checks/shop/uptime").await["first_ms"], now, "its first success");
    assert_eq!(first.get("/api/v1/checks?results=51").await.status, 400);

    let second = Dashboard::start_over(first.stop().await, &history).await;
    let results =
        json!([{"at_ms": now - 1_000, "verdict": "down"}, {"at_ms": now, "verdict": "up"}]);
    until(&second, "checks?results=50", "/checks/0/results", results).await;
    second.stop().await;
}

#[tokio::test]
async fn a_display_name_reaches_browsers_without_a_sample_and_survives_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let history = ["--history", file.to_str().unwrap()];
    let report = |rules: Value| {
        json!({
            "hosts": ["nas"], "rules": rules, "notifications": [], "known_since_ms": 0,
            "timestamp_ms": now_ms(),
        })
    };
    let first = Dashboard::start(&history).await;
    let mut browser = first.connect().await;
    publish_checks(&first, "nas", now_ms(), json!({})).await;
    browser.next_of("changes").await;
    publish(&first, Report::KEY, report(json!([{"name": "display_name", "text": "Büro NAS"}])))
        .await;
    while browser.next_of("changes").await["hosts"][0][1]["display_name"] != "Büro NAS" {}

    let second = Dashboard::start_over(first.stop().await, &history).await;
    until(&second, "hosts", "/hosts/0/display_name", json!("Büro NAS")).await;
    assert_eq!(get(&second, "hosts/nas/rules").await["rules"], json!([]));
    publish(&second, Report::KEY, report(json!([]))).await;
    let is_unnamed = async || get(&second, "hosts").await["hosts"][0]["display_name"].is_null();
    eventually("the display name is gone", is_unnamed).await;
    second.stop().await;
}

#[tokio::test]
async fn a_location_has_the_command_of_its_result() {
    let dashboard = Dashboard::start(&["--history", "off"]).await;
    let item = json!({"name": "router", "state": "unknown", "investigate": "sysctl -p"});
    publish_checks(&dashboard, "p", now_ms(), json!({"items": [item]})).await;
    until(&dashboard, "checks/router", "/places/0/command", json!("sysctl -p")).await;
}

#[tokio::test]
async fn a_location_has_its_cause_code_from_the_fact_or_else_from_a_released_text() {
    let dashboard = Dashboard::start(&["--history", "off"]).await;
    for (host, state, text, facts) in [
        ("p", "unknown", "the cable is unplugged", json!({"cause_code": "disconnected"})),
        ("q", "unknown", "this host has no network connection", json!({})),
        ("r", "warning", "it takes its time", json!({"cause_code": "slow"})),
        ("s", "warning", "slower than 500ms", json!({})),
    ] {
        let item = json!({"name": "shop", "state": state, "text": text, "facts": facts});
        publish_checks(&dashboard, host, now_ms(), json!({"items": [item]})).await;
    }
    let (cut_off, slow) = (("cut_off", "disconnected"), ("up", "slow"));
    until(&dashboard, "checks/shop", "/places/3/host", json!("s")).await;
    let check = get(&dashboard, "checks/shop").await;
    for (at, (vote, code)) in [cut_off, cut_off, slow, slow].into_iter().enumerate() {
        let location = &check["places"][at];
        assert_eq!(json!([location["vote"], location["cause_code"]]), json!([vote, code]));
    }
}

#[tokio::test]
async fn a_certificate_needs_renewal_by_the_threshold_in_the_heartbeat() {
    let dashboard = Dashboard::start(&["--history", "off"]).await;
    let list = json!({
        "columns": [{"name": "certificate_left", "unit": "%"}],
        "items": [{"name": "shop", "state": "ok", "values": [30]}],
    });
    publish_checks(&dashboard, "p", now_ms(), list).await;
    until(&dashboard, "checks/shop", "/places/0/needs_renewal", json!(false)).await;
    let rule = json!({"checks": "s*", "only_hold": true, "certificate_percent": 50});
    let report = json!({
        "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0,
        "timestamp_ms": now_ms(), "sign_of_life": {"every_ms": 15_000, "check_rules": [rule]},
    });
    publish(&dashboard, Report::KEY, report).await;
    until(&dashboard, "checks/shop", "/places/0/needs_renewal", json!(true)).await;
}
