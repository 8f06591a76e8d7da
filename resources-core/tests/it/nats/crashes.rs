//! Tests recovery from crashes and reloads of the NATS server.

use resources_core::bus::Source;
use resources_core::test_support::{Mode, Nats, Proxy, eventually, in_time, open_bus};
use serde_json::{Value, json};

use super::{bus, operate};
use crate::bus_suite::{bodies, named, next, publish, subscribed};

/// Tests with both fewer and more new measures than the consumer has acknowledged.
#[tokio::test]
async fn no_measure_is_skipped_after_the_server_forgot_its_sequence() {
    for new in [&["a"][..], &["a", "b", "c"]] {
        let mut server = Nats::start();
        let before = bus(&server);
        let mut measures = subscribed(&before, Source::Measures).await;
        for _ in 0..2 {
            publish(&before, "web.measure", "old").await;
            let receipt = next(&mut measures).await.receipt;
            measures.acknowledge_through(receipt).await;
        }
        eventually("both are acknowledged", async || {
            let info = operate(&server, "STREAM.INFO.resources_measures", Value::Null).await;
            info["state"]["messages"] == 0
        })
        .await;
        before.close().await;
        server.stop();
        // Imitate a kill between removing the last block of a queue and writing the next one.
        let blocks = server.dir().join("data/jetstream/$G/streams/resources_measures/msgs");
        std::fs::remove_dir_all(blocks).unwrap();
        server.start_again();

        let after = bus(&server);
        for body in new {
            publish(&after, "web.measure", body).await;
        }
        assert_eq!(bodies(&mut subscribed(&after, Source::Measures).await, new.len()).await, new);
        after.close().await;
    }
}

/// Tests with both fewer and more early events than the consumer has acknowledged, and after each
/// step at which another process can be with its own repair.
#[tokio::test]
async fn a_named_listener_gets_every_event_after_the_server_forgot_its_sequence() {
    let holder =
        json!({"name": "reader_1", "ack_policy": "none", "inactive_threshold": 60_000_000_000_u64});
    let holder = json!({"stream_name": "resources_events", "config": holder});
    let repair = [
        ("CONSUMER.CREATE.resources_events.reader_1", holder),
        ("CONSUMER.DELETE.resources_events.on_pager", Value::Null),
    ];
    let many = &["a", "b", "c"][..];
    for (early, steps) in [(&["a"][..], 0), (many, 0), (many, 1), (many, 2)] {
        let mut server = Nats::start();
        let before = bus(&server);
        let mut listener = subscribed(&before, named("pager", &["event"])).await;
        for _ in 0..2 {
            publish(&before, "event", "old").await;
        }
        bodies(&mut listener, 2).await;
        eventually("both are acknowledged", async || {
            let info = operate(&server, "STREAM.INFO.resources_events", Value::Null).await;
            info["state"]["messages"] == 0
        })
        .await;
        before.close().await;
        server.stop();
        let blocks = server.dir().join("data/jetstream/$G/streams/resources_events/msgs");
        std::fs::remove_dir_all(blocks).unwrap();
        server.start_again();

        let after = bus(&server);
        for body in early {
            publish(&after, "event", body).await;
        }
        for (request, body) in &repair[..steps] {
            operate(&server, request, body.clone()).await;
        }
        let mut listener = subscribed(&after, named("pager", &["event"])).await;
        publish(&after, "event", "later").await;
        for expected in [early, &["later"]].concat() {
            assert_eq!(bodies(&mut listener, 1).await, [expected]);
        }
        after.close().await;
    }
}

#[tokio::test]
async fn a_named_listener_gets_its_waiting_events_after_the_server_lost_its_consumer() {
    let mut server = Nats::start();
    let before = bus(&server);
    let _listener = subscribed(&before, named("pager", &["event"])).await;
    before.close().await;
    let sender = bus(&server);
    publish(&sender, "event", "waiting").await;
    sender.close().await;
    server.stop();
    let consumer = server.dir().join("data/jetstream/$G/streams/resources_events/obs/on_pager");
    std::fs::remove_dir_all(consumer).unwrap();
    server.start_again();

    let after = bus(&server);
    let mut listener = subscribed(&after, named("pager", &["event"])).await;
    publish(&after, "event", "later").await;
    for expected in ["waiting", "later"] {
        assert_eq!(bodies(&mut listener, 1).await, [expected]);
    }
    after.close().await;
}

#[tokio::test]
async fn a_login_outlasts_a_reload_of_the_server() {
    const LOGIN: &str = "authorization { user: web, password: secret, timeout: 60 }";
    let server = Nats::start_with(LOGIN);
    let proxy = Proxy::start(server.port()).await;
    proxy.set(Mode::Stall);
    let bus = open_bus(&format!("nats://web:secret@127.0.0.1:{}", proxy.port()), "resources");
    let _publisher = bus.publisher();
    eventually("the server refuses a login that is under way", async || {
        server.reload(LOGIN);
        server.log().contains("authentication error")
    })
    .await;
    proxy.set(Mode::Pass);
    in_time("the link is up", bus.link().wait_for(|link| link.state.is_up())).await.unwrap();
    bus.close().await;
}
