//! Tests that plain events use plain NATS subjects, and that they reach named listeners.

use futures_util::StreamExt as _;
use resources_core::bus::{Pattern, PublishError, Source};
use resources_core::test_support::{Nats, eventually, in_time, open_bus};
use serde_json::{Value, json};

use super::{bus, edit_stream, operate};
use crate::bus_suite::{bodies, message, named, next, publish, subscribed};

fn unnamed(patterns: &[&str]) -> Source {
    Source::Patterns(patterns.iter().map(|text| Pattern::new(text).unwrap()).collect())
}

#[tokio::test]
async fn any_client_sends_and_reads_an_event() {
    let server = Nats::start();
    let (bus, client) = (bus(&server), server.client().await);
    let event = "terminator_detected";
    let mut listeners = [
        subscribed(&bus, unnamed(&[event])).await,
        subscribed(&bus, named("sarah", &[event])).await,
    ];
    for body in ["hi", "", r#"{"model":800}"#] {
        client.publish(event, body.into()).await.unwrap();
    }
    for listener in &mut listeners {
        assert_eq!(bodies(listener, 3).await, [r#""hi""#, "{}", r#"{"model":800}"#]);
    }

    let mut others = client.subscribe("other.event").await.unwrap();
    let (publisher, sent) = (bus.publisher(), message("other.event", "7"));
    eventually("the client subscribes", async || publisher.publish(&sent).await.is_ok()).await;
    assert_eq!(in_time("the event", others.next()).await.unwrap().payload, "7");
    bus.close().await;
}

#[tokio::test]
async fn a_listener_gets_each_message_once() {
    let server = Nats::start();
    let bus = bus(&server);
    let mut everything = subscribed(&bus, unnamed(&["#"])).await;
    let mut overlapping = subscribed(&bus, unnamed(&["db.*", "#.done", "*.done"])).await;
    let mut measures = subscribed(&bus, Source::Measures).await;
    publish(&bus, "web.measure", "1").await;
    // Delivering the measure puts it on the server's wire a second time.
    next(&mut measures).await;
    for body in ["2", "3"] {
        publish(&bus, "db.done", body).await;
    }
    assert_eq!(bodies(&mut everything, 3).await, ["1", "2", "3"]);
    let mut seen = bodies(&mut overlapping, 2).await;
    seen.sort();
    assert_eq!(seen, ["2", "3"]);
    bus.close().await;
}

#[tokio::test]
async fn events_of_any_host_wait_for_a_named_listener() {
    let server = Nats::start();
    let (first, source) = (bus(&server), named("observer", &["#.backup.done", "db.backup.done"]));
    drop(subscribed(&first, source.clone()).await);
    first.close().await;

    let bus = bus(&server);
    publish(&bus, "web.example.com.backup.done", "1").await;
    let mut listener = subscribed(&bus, source).await;
    publish(&bus, "db.backup.done", "2").await;
    publish(&bus, "web.backup.done", "3").await;
    let client = server.client().await;
    client.publish("db.backup.done", "4".into()).await.unwrap();
    assert_eq!(bodies(&mut listener, 4).await, ["1", "2", "3", "4"]);
    client.publish("web.backup.done", "5".into()).await.unwrap();
    let foreign = next(&mut listener).await;
    assert_eq!((&*foreign.topic, &*foreign.body), ("web.backup.done", &b"5"[..]));
    let unheard = bus.publisher().publish(&message("web.restore.done", "{}")).await;
    assert!(matches!(unheard, Err(PublishError::Unroutable(_))), "{unheard:?}");
    bus.close().await;
}

#[tokio::test]
async fn a_named_listener_takes_nothing_from_analyzers_or_other_streams() {
    let server = Nats::start();
    operate(&server, "STREAM.CREATE.ORDERS", json!({ "name": "ORDERS", "subjects": ["orders.>"] }))
        .await;
    let bus = bus(&server);
    let mut listener = subscribed(&bus, named("audit", &["#.measure", "orders.created"])).await;
    for (topic, body) in [("web.measure", "1"), ("orders.created", "2")] {
        publish(&bus, topic, body).await;
        assert_eq!(bodies(&mut listener, 1).await, [body]);
    }
    assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 1).await, ["1"]);
    assert_eq!(operate(&server, "STREAM.INFO.ORDERS", Value::Null).await["state"]["messages"], 1);
    bus.close().await;
}

#[tokio::test]
async fn a_new_pattern_neither_loses_nor_repeats_messages() {
    let server = Nats::start();
    let first = bus(&server);
    let mut listener = subscribed(&first, named("pager", &["a.#.b", "db.alert"])).await;
    for topic in ["a.b", "db.alert"] {
        publish(&first, topic, "read").await;
    }
    bodies(&mut listener, 2).await;
    first.close().await;

    let bus = bus(&server);
    for (topic, body) in [("a.x.c", "unwanted"), ("a.x.b", "1"), ("db.alert", "2")] {
        publish(&bus, topic, body).await;
    }
    let mut listener = subscribed(&bus, named("pager", &["c", "web.alert"])).await;
    publish(&bus, "c", "3").await;
    publish(&bus, "web.alert", "4").await;
    let mut seen = bodies(&mut listener, 4).await;
    seen.sort();
    assert_eq!(seen, ["1", "2", "3", "4"]);
    bus.close().await;
}

#[tokio::test]
async fn an_event_for_a_full_listener_is_not_accepted() {
    let server = Nats::start();
    let bus = bus(&server);
    let _listener = subscribed(&bus, named("pager", &["event", "*.done"])).await;
    edit_stream(&server, "resources_events", "max_msgs", 1.into()).await;
    publish(&bus, "event", "1").await;
    for topic in ["event", "backup.done"] {
        let outcome = bus.publisher().publish(&message(topic, "2")).await;
        assert!(matches!(outcome, Err(PublishError::NotAccepted)), "{topic}: {outcome:?}");
    }
    bus.close().await;
}

#[tokio::test]
async fn a_key_is_no_request_to_the_server() {
    let server = Nats::start();
    let bus = bus(&server);
    publish(&bus, "web.measure", "1").await;
    let outcome =
        bus.publisher().publish(&message("$JS.API.STREAM.PURGE.resources_measures", "{}")).await;
    assert!(matches!(&outcome, Err(PublishError::Refused(words)) if words.contains("reserved")));
    assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 1).await, ["1"]);
    bus.close().await;
}

#[tokio::test]
async fn listeners_of_every_exchange_get_a_plain_event() {
    let server = Nats::start();
    let buses = [bus(&server), open_bus(&server.url(), "other")];
    let mut listeners = Vec::new();
    for bus in &buses {
        listeners.push(subscribed(bus, named("pager", &["event", "#.done"])).await);
    }
    for key in ["event", "db.done"] {
        publish(&buses[0], key, "{}").await;
        for listener in &mut listeners {
            assert_eq!(&*next(listener).await.topic, key);
        }
    }
    tokio::join!(buses[0].close(), buses[1].close());
}

#[tokio::test]
async fn listeners_whose_subjects_together_overlap_another_stream_both_work() {
    let server = Nats::start();
    operate(&server, "STREAM.CREATE.APP", json!({ "name": "APP", "subjects": ["app.q.r"] })).await;
    let bus = bus(&server);
    let mut first = subscribed(&bus, named("first", &["app.*.c"])).await;
    let mut second = subscribed(&bus, named("second", &["app.b.*"])).await;
    publish(&bus, "app.b.c", "1").await;
    assert_eq!([bodies(&mut first, 1).await, bodies(&mut second, 1).await], [["1"], ["1"]]);
    bus.close().await;
}
