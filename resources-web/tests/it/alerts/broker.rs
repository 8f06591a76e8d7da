//! Tests alerts over a real RabbitMQ.

use std::num::NonZeroU16;
use std::path::Path;

use resources_core::bus::{Message, Pattern, Source};
use resources_core::test_support::{
    Mode, Proxy, VirtualHost, eventually, in_time, open_bus, shared_broker, unique_exchange,
};
use resources_model::contract::{Acknowledgement, Silence, Topic, TraceParent};
use resources_web::protocol::AlertEntry;
use serde_json::json;

use super::{clear, publish, raise};
use crate::dashboard::Dashboard;
use crate::program::Program;

/// Connects the publisher in advance. Otherwise the first request would have to connect and declare
/// within its confirm timeout.
async fn connect_publisher(dashboard: &Dashboard) {
    let mut link = dashboard.bus.publisher().link();
    in_time("the link is up", link.wait_for(|link| link.state.is_up())).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn acknowledgements_and_silences_reach_all_servers_and_the_bus() {
    let exchange = unique_exchange();
    let url = tokio::task::spawn_blocking(shared_broker).await.unwrap();
    let others = open_bus(url, &exchange);
    let prefetch = NonZeroU16::new(10).unwrap();
    let patterns = ["#.acknowledgement", "#.silence"].map(|pattern| Pattern::new(pattern).unwrap());
    let mut events = others.subscribe(Source::Patterns(patterns.into()), prefetch);
    assert!(in_time("it listens", events.ready()).await);
    let one = Dashboard::start_over(open_bus(url, &exchange), &[]).await;
    let two = Dashboard::start_over(open_bus(url, &exchange), &[]).await;
    raise(&others, "a", "web").await;
    connect_publisher(&one).await;
    connect_publisher(&two).await;
    let (mut on_one, mut on_two) = (one.connect().await, two.connect().await);
    on_one.until_alerts(|alerts| alerts.count == 1).await;
    on_two.until_alerts(|alerts| alerts.count == 1).await;

    let body = json!({"by": "Ada", "note": "I see."});
    let response = one.post("alerts/a/acknowledgement", &body).await;
    assert_eq!(response.status, 200, "{}", response.text());
    let entry: AlertEntry = serde_json::from_slice(&response.body).unwrap();
    let event = in_time("the event", events.next()).await.unwrap();
    let event = Acknowledgement::decode(&event.topic, &event.body).unwrap();
    assert_eq!((&*event.id, &*event.by, event.note.as_deref()), ("a", "Ada", Some("I see.")));
    for browser in [&mut on_one, &mut on_two] {
        browser.until_alerts(|alerts| alerts.count == 0 && alerts.total == 1).await;
        assert_eq!(browser.view.alerts().active, Some(vec![entry.clone()]));
    }

    raise(&others, "b", "db").await;
    on_two.until_alerts(|alerts| alerts.count == 1).await;
    let asked = json!({"host": "db", "for_ms": 600_000, "by": "Ada"});
    let silence = one.post("silences", &asked).await.json();
    on_two.until_alerts(|alerts| alerts.count == 0).await;
    assert_eq!(two.get("/api/v1/silences").await.json()["silences"], json!([silence]));
    let path = format!("/api/v1/silences/{}", silence["id"].as_str().unwrap());
    let ended = two.request("DELETE", &format!("{path}?by=Gr%C3%A4fin"), &[]).await;
    assert_eq!(ended.status, 200, "{}", ended.text());
    assert_eq!(ended.json()["by"], "Gräfin");
    on_one.until_alerts(|alerts| alerts.count == 1).await;
    for by in ["Ada", "Gräfin"] {
        let event = in_time("the event", events.next()).await.unwrap();
        let event = Silence::decode(&event.topic, &event.body).unwrap();
        assert_eq!(&*event.by, by);
    }
    for bus in [one.stop().await, two.stop().await, others] {
        in_time("the bus closes", bus.close()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_broker_an_acknowledgement_gets_503() {
    let proxy = Proxy::of_shared_broker().await;
    let dashboard = Dashboard::start_over(open_bus(&proxy.url(""), &unique_exchange()), &[]).await;
    raise(&dashboard.bus, "a", "web").await;
    let mut browser = dashboard.connect().await;
    browser.until_alerts(|alerts| alerts.count == 1).await;
    proxy.set(Mode::Cut);
    eventually("the link is down", async || dashboard.get("/readyz").await.status == 503).await;
    let response = dashboard.post("alerts/a/acknowledgement", &json!({"by": "Ada"})).await;
    assert_eq!(response.status, 503, "{}", response.text());
    assert!(response.text().contains("try again"), "{}", response.text());
    // Known alerts are still listed.
    assert_eq!(dashboard.alerts("").await.alerts[0].acknowledged, None);
    proxy.set(Mode::Pass);
    eventually("the link is up", async || dashboard.get("/readyz").await.status == 200).await;
    let acknowledged = async || {
        dashboard.post("alerts/a/acknowledgement", &json!({"by": "Ada"})).await.status == 200
    };
    eventually("the broker is back", acknowledged).await;
    // A new browser, as the first one read nothing meanwhile and may be disconnected.
    dashboard.connect().await.until_alerts(|alerts| alerts.total == 1 && alerts.count == 0).await;
    let bus = dashboard.stop().await;
    in_time("the bus closes", bus.close()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_documented_broker_permissions_are_enough_and_allow_no_forged_alert() {
    // The permissions that docs/internals/brokers.md gives.
    let permissions =
        r"'^$' '^resources(\.(measures|rejected))?$' '^resources\.(analyses|alerts)$'";
    let topics = r"'\.(acknowledgement|silence)$|^resources\.(checks\.ping|web\.heartbeat)$' '^$'";
    let document = include_str!("../../../../docs/internals/brokers.md");
    let words = |permissions: &'static str| -> Vec<&str> {
        assert!(document.contains(permissions), "{permissions}");
        permissions.split(' ').map(|each| each.trim_matches('\'')).collect()
    };
    let broker = tokio::task::spawn_blocking(VirtualHost::new).await.unwrap();
    let others = open_bus(&broker.url(), "resources");
    raise(&others, "a", "web").await;
    let web_user = broker.add_user(words(permissions).try_into().unwrap());
    broker.ctl(&[&["set_topic_permissions", &web_user, "resources"][..], &words(topics)].concat());
    let bus = open_bus(&broker.url_of(&web_user, "secret"), "resources");
    let dashboard = Dashboard::start_over(bus, &[]).await;
    connect_publisher(&dashboard).await;
    let mut browser = dashboard.connect().await;
    browser.until_alerts(|alerts| alerts.count == 1).await;
    let response = dashboard.post("alerts/a/acknowledgement", &json!({"by": "Ada"})).await;
    assert_eq!(response.status, 200, "{}", response.text());
    browser.until_alerts(|alerts| alerts.count == 0).await;
    let topic = Topic::new("web.alert").unwrap();
    let forged = Message::json(topic, &json!({}), 1, TraceParent::begin()).unwrap();
    assert!(dashboard.bus.publisher().publish(&forged).await.is_err());
    let topic = Topic::new("web.measure").unwrap();
    let measure = Message::json(topic, &json!({}), 1, TraceParent::begin()).unwrap();
    others.publisher().publish_until_confirmed(&measure).await.unwrap();
    let sees_queue = async || {
        let snapshot = dashboard.connect().await.next().await;
        snapshot["pipeline"]["state"] == "no_analyzer"
    };
    eventually("it sees that no analyzer runs", sees_queue).await;
    let bus = dashboard.stop().await;
    in_time("the buses close", async { tokio::join!(bus.close(), others.close()) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_killed_repeatedly_stores_every_alert_once() {
    const KILLS: usize = 3;
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("history.sqlite");
    let url = tokio::task::spawn_blocking(shared_broker).await.unwrap();
    let exchange = unique_exchange();
    let bus = open_bus(url, &exchange);
    let (mut open, mut over) = (Vec::new(), Vec::new());
    for round in 0..KILLS {
        let program = Program::start(url, &exchange, &file);
        for number in 0..20 {
            let id = format!("{round}-{number:02}");
            let raised = raise(&bus, &id, &format!("web-{id}")).await;
            if number % 2 == 0 {
                clear(&bus, &raised).await;
                // As when a confirm was lost: the same messages again.
                publish(&bus, &raised).await;
                clear(&bus, &raised).await;
                over.push(id);
            } else {
                open.push(id);
            }
        }
        eventually("some are written", async || written(&file) >= round * 20 + 5).await;
        drop(program);
        // These are published while no server runs.
        raise(&bus, &format!("{round}-away"), &format!("away-{round}")).await;
        open.push(format!("{round}-away"));
    }
    let history = ["--history", file.to_str().unwrap()];
    let dashboard = Dashboard::start_over(open_bus(url, &exchange), &history).await;
    connect_publisher(&dashboard).await;
    let mut browser = dashboard.connect().await;
    let total = open.len() as u64;
    browser.until_alerts(|alerts| alerts.total == total).await;
    let acknowledge = format!("alerts/{}/acknowledgement", open[0]);
    assert_eq!(dashboard.post(&acknowledge, &json!({"by": "Ada"})).await.status, 200);
    browser.until_alerts(|alerts| alerts.count == total - 1).await;
    let sorted = async |dashboard: &Dashboard, state: &str| {
        let listed = dashboard.alerts(&format!("state={state}&limit=1000")).await.alerts;
        let mut ids: Vec<String> = listed.iter().map(|entry| entry.id.to_string()).collect();
        ids.sort();
        ids
    };
    open.sort();
    over.sort();
    assert_eq!(sorted(&dashboard, "active").await, open);
    assert_eq!(sorted(&dashboard, "cleared").await, over);
    eventually("all is written", async || written(&file) == open.len() + over.len()).await;
    in_time("the bus closes", dashboard.stop().await.close()).await;
    // The database has all alerts, also without the stream.
    let elsewhere = open_bus(url, &unique_exchange());
    let dashboard = Dashboard::start_over(elsewhere, &history).await;
    assert_eq!(sorted(&dashboard, "active").await, open);
    let entry = &dashboard.alerts(&format!("host=web-{}", open[0])).await.alerts[0];
    assert_eq!(&*entry.acknowledged.as_ref().unwrap().by, "Ada");
    in_time("the bus closes", dashboard.stop().await.close()).await;
    in_time("the bus closes", bus.close()).await;
}

/// How many alerts are in the database; none before there are tables.
fn written(file: &Path) -> usize {
    rusqlite::Connection::open_with_flags(file, rusqlite::OpenFlags::SQLITE_OPEN_READ_WRITE)
        .and_then(|connection| {
            connection.query_row("SELECT count(*) FROM alert", [], |row| row.get(0))
        })
        .unwrap_or(0)
}
