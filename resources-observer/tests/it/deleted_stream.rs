//! Tests that alerts wait while their stream is deleted.

use std::num::NonZeroU16;

use resources_core::bus::{Message, PublishError, Source, Start};
use resources_core::service::now_ms;
use resources_core::test_support::{VirtualHost, eventually, in_time, open_bus};
use resources_model::contract::{Alert, AlertKind, Topic, TraceParent};
use resources_observer::Location;
use resources_observer::alerts::{self, Rules};
use tokio_util::sync::CancellationToken;

const PREFETCH: NonZeroU16 = NonZeroU16::new(100).unwrap();

fn message(topic: &str, body: String) -> Message {
    Message {
        topic: Topic::new(topic).expect("a topic"),
        body: body.into(),
        timestamp_ms: now_ms(),
        trace: TraceParent::begin(),
    }
}

fn high(host: &str) -> Message {
    let high = serde_json::json!({
        "host": host, "timestamp_ms": now_ms(), "cpu_percentage": 99, "cpu_result": "HIGH",
        "level": "HIGH", "resources": [{"name": "cpu", "percentage": 99, "level": "HIGH"}],
    });
    message(&format!("{host}.analysis"), high.to_string())
}

#[tokio::test(flavor = "multi_thread")]
async fn alerts_wait_for_a_stream_that_was_deleted() {
    let broker = VirtualHost::new();
    let open = || open_bus(&broker.url(), "resources");
    let (bus, watching) = (open(), open());
    let stop = CancellationToken::new();
    let rules = Rules::parse("rules.toml", "default.cpu = { raise = 90, hold = \"0s\" }");
    let (rules, state) = (rules.expect("rules"), Location::Memory);
    let evaluating = alerts::run(rules, state, bus.clone(), bus.clone(), stop.clone());
    let evaluating = tokio::spawn(evaluating);
    let publisher = watching.publisher();
    let probe = message("probe.alert", "{}".to_owned());
    in_time("the stream is there", publisher.publish_until_confirmed(&probe)).await.expect("it is");

    in_time("both links", bus.subscribe(Source::Analyses(Start::Next), PREFETCH).ready()).await;
    in_time("the observer's publisher", bus.publisher().publish_until_confirmed(&probe))
        .await
        .expect("the stream is there");
    // Once the engine evaluates analyses, it has finished reading the stream of alerts.
    in_time("an analysis", publisher.publish_until_confirmed(&high("first")))
        .await
        .expect("a stream");
    let mut alerts = watching.subscribe(Source::Alerts(Start::First), PREFETCH);
    loop {
        let delivery = in_time("an alert", alerts.next()).await.expect("the bus is up");
        if &*delivery.topic == "first.alert" {
            break;
        }
    }
    drop(alerts);
    broker.ctl(&["delete_queue", "resources.alerts"]);
    eventually("no queue takes alerts", async || {
        matches!(publisher.publish(&probe).await, Err(PublishError::Unroutable(_)))
    })
    .await;
    in_time("an analysis", publisher.publish_until_confirmed(&high("web")))
        .await
        .expect("a stream");

    // A new link declares the missing stream.
    let reading = open();
    let mut alerts = reading.subscribe(Source::Alerts(Start::First), PREFETCH);
    // The first alert may come again before it, if its confirm was lost, or an alert about the
    // pause.
    let delivery = loop {
        let delivery = in_time("the alert", alerts.next()).await.expect("the bus is up");
        if &*delivery.topic == "web.alert" {
            break delivery;
        }
    };
    let alert = Alert::decode(&delivery.topic, &delivery.body).expect("an alert");
    assert_eq!((alert.host.as_str(), alert.kind), ("web", AlertKind::Level));
    stop.cancel();
    in_time("its end", evaluating).await.expect("no panic").expect("it was asked to stop");
    for bus in [bus, watching, reading] {
        bus.close().await;
    }
}
