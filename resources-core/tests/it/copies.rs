//! Tests messages that their sender has copied to other routing keys with the header CC.

use std::num::NonZeroU16;

use lapin::options::{BasicPublishOptions, ConfirmSelectOptions};
use lapin::types::{AMQPValue, FieldArray, FieldTable};
use lapin::{BasicProperties, Channel, Connection, ConnectionProperties};
use resources_core::bus::{Bus, Message, Source, Subscription};
use resources_core::contract::{Topic, TraceParent};
use resources_core::test_support::{in_time, open_bus, shared_broker, unique_exchange};

/// Publishes to `web.measure`, with a copy for every queue that is bound to `deploy.start`.
async fn publish_copied(channel: &Channel, exchange: &str) {
    let copies = FieldArray::from(vec![AMQPValue::LongString("deploy.start".into())]);
    let mut headers = FieldTable::default();
    headers.insert("CC".into(), copies.into());
    // Forge the header that a broker adds to the messages of a stream.
    headers.insert("x-stream-offset".into(), AMQPValue::LongLongInt(7));
    let confirm = channel.basic_publish(
        exchange.into(),
        "web.measure".into(),
        BasicPublishOptions::default(),
        b"{}",
        BasicProperties::default().with_headers(headers),
    );
    confirm.await.unwrap().await.unwrap();
}

async fn listener(bus: &Bus, prefetch: u16) -> Subscription {
    let source = Source::Patterns(vec!["deploy.*".parse().unwrap()]);
    let mut listener = bus.subscribe(source, NonZeroU16::new(prefetch).unwrap());
    assert!(in_time("the subscription", listener.ready()).await);
    listener
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_listener_skips_what_was_copied_to_its_key() {
    let exchange = unique_exchange();
    let bus = open_bus(shared_broker(), &exchange);
    // One listener acknowledges single messages, and the other batches. With a small prefetch, a
    // skipped message that is not acknowledged would block the rest.
    let (mut each, mut batches) = (listener(&bus, 1).await, listener(&bus, 100).await);
    let links = [each.link(), batches.link()];
    let since_ms = links.each_ref().map(|link| link.borrow().since_ms);
    let connection = Connection::connect(shared_broker(), ConnectionProperties::default());
    let connection = connection.await.unwrap();
    let sender = connection.create_channel().await.unwrap();
    sender.confirm_select(ConfirmSelectOptions::default()).await.unwrap();

    for number in 0..50 {
        publish_copied(&sender, &exchange).await;
        let message = Message {
            topic: Topic::new("deploy.end").unwrap(),
            body: number.to_string().into(),
            timestamp_ms: 0,
            trace: TraceParent::begin(),
        };
        bus.publisher().publish_until_confirmed(&message).await.unwrap();
        publish_copied(&sender, &exchange).await;
    }
    for number in 0..50 {
        let delivery = in_time("a message", each.next()).await.unwrap();
        assert_eq!(
            (&*delivery.topic, &*delivery.body),
            ("deploy.end", number.to_string().as_bytes())
        );
        assert!(each.acknowledge_one(delivery.receipt).await);
    }
    let mut received = 0;
    while received < 50 {
        let chunk = in_time("messages", batches.next_chunk()).await.unwrap();
        assert!(chunk.iter().all(|delivery| &*delivery.topic == "deploy.end"), "{chunk:?}");
        received += chunk.len();
        batches.acknowledge_through(chunk.last().unwrap().receipt).await;
    }
    // The broker closes a channel that acknowledges a message twice.
    assert_eq!(links.each_ref().map(|link| link.borrow().since_ms), since_ms);
    connection.close(200, "OK".into()).await.unwrap();
    bus.close().await;
}
