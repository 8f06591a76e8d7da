//! Tests that the engine ignores links that are down, unless they are its own.

use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::{Bus, Link, LinkState, Message, Publisher, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_core::test_support::{VirtualHost, in_time, open_bus};
use resources_model::contract::{Alert, AlertKind, AlertState, Topic, TraceParent};
use resources_observer::Location;
use resources_observer::alerts::{self, Rules};
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

const PREFETCH: NonZeroU16 = NonZeroU16::new(100).unwrap();

/// With these rules, a pipeline alert would come before the alert about an offline host.
const RULES: &str = "[default]\n\
    cpu = { raise = 90, hold = \"0s\" }\nclock = { enabled = false }\n\
    silent = { intervals = 20, at_least = \"20s\" }\n[pipeline]\nafter = \"15s\"\n";

async fn publish(publisher: &Publisher, host: &str, sequence: u64, cpu: u64) {
    let body = serde_json::json!({
        "cpu_result": "LOW", "level": "LOW", "cpu_percentage": cpu, "host": host, "run": "r",
        "sequence": sequence, "timestamp_ms": now_ms(), "interval_ms": 1000,
        "resources": [{"name": "cpu", "percentage": cpu, "level": "LOW"}],
    });
    let message = Message {
        topic: Topic::new(&format!("{host}.analysis")).expect("a topic"),
        body: body.to_string().into_bytes().into(),
        timestamp_ms: now_ms(),
        trace: TraceParent::begin(),
    };
    in_time("it is confirmed", publisher.publish_until_confirmed(&message)).await.expect("a queue");
}

async fn next(alerts: &mut Subscription) -> Alert {
    let delivery = in_time("an alert", alerts.next()).await.expect("the bus is up");
    Alert::decode(&delivery.topic, &delivery.body).expect("an alert")
}

async fn until_down(mut link: watch::Receiver<Link>) {
    let is_down = |link: &Link| matches!(link.state, LinkState::Down { .. });
    in_time("the link is down", link.wait_for(is_down)).await.expect("a link");
}

/// Publishes samples of `host` until it is aborted.
async fn keep_publishing(host: &str, publisher: Publisher) {
    let mut ticks = interval(Duration::from_millis(500));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for sequence in 1..u64::MAX {
        ticks.tick().await;
        publish(&publisher, host, sequence, 1).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn other_links_that_are_down_change_no_alert() {
    let broker = VirtualHost::new();
    let open = || -> Bus { open_bus(&broker.url(), "resources") };
    let (trackers, bus) = (open(), open());
    let publisher = trackers.publisher();
    let stop = CancellationToken::new();
    let rules = Rules::parse("rules.toml", RULES).expect("rules");
    let evaluating =
        alerts::run(rules, Location::Memory, bus.clone(), trackers.clone(), stop.clone());
    let evaluating = tokio::spawn(evaluating);
    let mut alerts = trackers.subscribe(Source::Alerts(Start::First), PREFETCH);
    publish(&publisher, "db", 0, 1).await;
    publish(&publisher, "web", 0, 99).await;
    assert_eq!(next(&mut alerts).await.kind, AlertKind::Level, "hosts are judged");

    let db = tokio::spawn(keep_publishing("db", publisher.clone()));
    // Other links of the same bus are refused from now on.
    broker.ctl(&["set_vhost_limits", r#"{"max-connections": 0}"#]);
    let other_reader = bus.subscribe(Source::Measures, PREFETCH);
    until_down(other_reader.link()).await;
    until_down(bus.publisher().link()).await;
    let alert = next(&mut alerts).await;
    assert_eq!(
        (alert.kind, alert.state, alert.host.as_str()),
        (AlertKind::Silent, AlertState::Raised, "web")
    );
    db.abort();
    stop.cancel();
    in_time("its end", evaluating).await.expect("no panic").expect("it was asked to stop");
    trackers.close().await;
    bus.close().await;
}
