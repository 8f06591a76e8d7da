//! Tests messages that are too large or too deep, over a RabbitMQ that lets them through.

use lapin::options::{BasicPublishOptions, ConfirmSelectOptions};
use lapin::types::{AMQPValue, FieldArray, FieldTable};
use lapin::{BasicProperties, Connection, ConnectionProperties};
use resources_core::bus::{PublishError, Source};
use resources_core::contract::Rejection;
use resources_core::test_support::{open_bus, shared_broker, unique_exchange};
use resources_model::contract::MAX_MESSAGE_BYTES;

use crate::bus_suite::{message, next, publish, subscribed};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reader_holds_only_the_beginning_of_a_large_body_and_can_reject_it() {
    let exchange = unique_exchange();
    let bus = open_bus(shared_broker(), &exchange);
    let mut measures = subscribed(&bus, Source::Measures).await;
    let connection = Connection::connect(shared_broker(), ConnectionProperties::default());
    let connection = connection.await.unwrap();
    let sender = connection.create_channel().await.unwrap();
    sender.confirm_select(ConfirmSelectOptions::default()).await.unwrap();
    let nested = (0..20).fold(AMQPValue::Void, |inner, _| FieldArray::from(vec![inner]).into());
    let mut headers = FieldTable::default();
    headers.insert("nested".into(), nested);
    let (body, options) = (vec![b'x'; 15 << 20], BasicPublishOptions::default());
    let properties = BasicProperties::default().with_headers(headers).with_timestamp(7);
    let (name, key) = (exchange.as_str().into(), "web.measure".into());
    sender.basic_publish(name, key, options, &body, properties).await.unwrap().await.unwrap();
    publish(&bus, "web.measure", "next").await;

    let large = next(&mut measures).await;
    assert_eq!((large.body.len(), large.timestamp_ms), (MAX_MESSAGE_BYTES, Some(7_000)));
    assert_eq!(next(&mut measures).await.body, "next");
    // A reason of this length would not fit into a frame.
    bus.publisher().reject(&large, &Rejection::Unhandled("y".repeat(200_000))).await.unwrap();
    let rejected = next(&mut subscribed(&bus, Source::Rejected).await).await;
    assert_eq!(
        (rejected.body.len(), rejected.rejection.unwrap().len()),
        (MAX_MESSAGE_BYTES, 2_000)
    );
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_is_too_large_is_refused_and_holds_up_no_other() {
    let bus = open_bus(shared_broker(), &unique_exchange());
    let large = message("web.measure", &"x".repeat(MAX_MESSAGE_BYTES + 1));
    let outcome = bus.publisher().publish_until_confirmed(&large).await;
    assert!(matches!(outcome, Err(PublishError::Refused(_))), "{outcome:?}");
    publish(&bus, "web.measure", "small").await;
    bus.close().await;
}
