//! Tests a whole observer over a real broker: awaited events, its heartbeat URL and its reports.

use std::num::NonZeroU16;

use resources_core::bus::{Bus, BusConfig, Message, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_core::test_support::{in_time, open_bus, shared_broker, unique_exchange};
use resources_model::contract::{Alert, AlertKind, AlertState, Report, Topic, TraceParent};
use resources_observer::alerts::Rules;
use resources_observer::notifications::Channels;
use resources_observer::{Location, ObserverArgs, Settings};
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use crate::receivers::Web;

async fn send(bus: &Bus, key: &str, body: &Value) {
    let message =
        Message::json(Topic::new(key).expect("a key"), body, now_ms(), TraceParent::begin());
    let publisher = bus.publisher();
    in_time("it is sent", publisher.publish_until_confirmed(&message.expect("JSON")))
        .await
        .expect("a queue");
}

/// The next alert; reports before it are added to `reports`.
async fn next(stream: &mut Subscription, reports: &mut Vec<Report>) -> (AlertKind, AlertState) {
    loop {
        let delivery = in_time("an alert comes", stream.next()).await.expect("the bus is up");
        stream.acknowledge_through(delivery.receipt).await;
        match Alert::decode(&delivery.topic, &delivery.body) {
            Ok(alert) => return (alert.kind, alert.state),
            Err(_) => reports.push(Report::decode(&delivery.body).expect("a report")),
        }
    }
}

#[tokio::test]
async fn a_missing_backup_is_raised_and_cleared_while_the_heartbeat_beats() {
    let mut web = Web::start().await;
    let file = format!(
        "[heartbeat]\nurl = 'http://{}/beat'\nevery = '1s'\n\
         [pipeline]\nenabled = false\n\
         [host.db-1.events.'backup.done']\nevery = '8s'\n\
         [reaction.log]\ntype = 'log'\n[[route]]\nwhere = 'kind=missing'\nto = ['log']",
        web.address
    );
    let (url, exchange) = (shared_broker(), unique_exchange());
    let (bus, observer_bus) = (open_bus(url, &exchange), open_bus(url, &exchange));
    let mut stream = bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
    let settings = Settings {
        rules: Rules::parse("r.toml", &file).expect("rules"),
        reactions: Channels::parse("r.toml", &file).expect("reactions"),
        state: Location::Memory,
        dry_run: false,
    };
    let stop = CancellationToken::new();
    let observer = tokio::spawn(resources_observer::run(settings, observer_bus, stop.clone()));

    let mut reports = Vec::new();
    for (key, body) in [("db-1.backup.done", json!("ok")), ("backup.done", json!({"host": "db-1"}))]
    {
        assert_eq!(next(&mut stream, &mut reports).await, (AlertKind::Missing, AlertState::Raised));
        send(&bus, key, &body).await;
        assert_eq!(
            next(&mut stream, &mut reports).await,
            (AlertKind::Missing, AlertState::Cleared)
        );
    }
    let report = reports.iter().find(|report| report.hosts == ["db-1".parse().expect("a host")]);
    let Report { rules, notifications, .. } = report.expect("its rules are reported");
    assert!(rules.iter().any(|rule| rule.text.contains("does not arrive within 8 s")), "{rules:?}");
    let last = notifications.last().expect("a line");
    assert_eq!((&*last.name, &*last.text), ("event backup.done", "log, grouped for 30s"));
    for _ in 0..2 {
        let beat = web.next().await;
        assert_eq!((beat.method.as_str(), &*beat.path), ("GET", "/beat"));
    }
    stop.cancel();
    in_time("it stops", observer).await.expect("no panic").expect("no failure");
}

#[tokio::test]
async fn a_default_file_that_appears_brings_its_events_and_its_heartbeat() {
    let (mut web, dir) = (Web::start().await, tempfile::tempdir().expect("a folder"));
    let file = dir.path().join("rules.toml");
    let bus = Bus::open(BusConfig::in_memory("test"));
    let mut stream = bus.subscribe(Source::Alerts(Start::First), NonZeroU16::MAX);
    let args = ObserverArgs { rules: None, state: "memory".into(), dry_run: false };
    let (settings, stop) =
        (args.reloading(Some(&file)).expect("settings"), CancellationToken::new());
    let observer =
        tokio::spawn(resources_observer::run_reloading(settings, bus.clone(), stop.clone()));
    in_time("a sign of life shows that it runs", stream.next()).await.expect("the bus is up");

    let rules = format!(
        "heartbeat.url = 'http://{}/beat'\npipeline.enabled = false\nhost.db-1.events.done.every = '3s'",
        web.address
    );
    std::fs::write(&file, rules).expect("a file");
    assert_eq!(&*web.next().await.path, "/beat");
    assert_eq!(next(&mut stream, &mut Vec::new()).await, (AlertKind::Missing, AlertState::Raised));
    send(&bus, "db-1.done", &json!("ok")).await;
    assert_eq!(next(&mut stream, &mut Vec::new()).await, (AlertKind::Missing, AlertState::Cleared));
    stop.cancel();
    in_time("it stops", observer).await.expect("no panic").expect("no failure");
}
