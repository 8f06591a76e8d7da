//! Tests changing the type of RabbitMQ's queue of measures.

use std::num::NonZeroU16;

use lapin::options::QueueDeclareOptions;
use lapin::types::FieldTable;
use lapin::{Connection, ConnectionProperties};
use resources_core::bus::inspect::{Declaration, Inspector, Presence};
use resources_core::bus::{Bus, MeasuresQueue, Message, QueueType, Source};
use resources_core::contract::TraceParent;
use resources_core::test_support::{
    ExclusiveNode, bus_config, eventually, in_time, shared_broker, unique_exchange,
};

async fn publish(bus: &Bus, number: u64) {
    let topic = "a.measure".parse().unwrap();
    let message = Message::json(topic, &number, 1_000, TraceParent::begin()).unwrap();
    bus.publisher().publish(&message).await.unwrap();
}

#[tokio::test]
async fn a_change_that_is_interrupted_loses_no_measure() {
    for is_replaced in [false, true] {
        let config = bus_config(shared_broker(), &unique_exchange());
        let bus = Bus::open(config.clone());
        bus.publisher().link().wait_for(|link| link.state.is_up()).await.unwrap();
        let queue = MeasuresQueue::connect(&config).await.unwrap();
        queue.hold().await.unwrap();
        futures_util::future::join_all((0..300).map(|number| publish(&bus, number))).await;
        if is_replaced {
            queue.replace(QueueType::Classic).await.unwrap();
        }
        queue.close().await;
        publish(&bus, 300).await;

        let queue = MeasuresQueue::connect(&config).await.unwrap();
        queue.release().await.unwrap();
        publish(&bus, 301).await;
        let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MAX);
        for number in 0..=301 {
            let delivery = in_time("a measure", measures.next()).await.unwrap();
            assert_eq!((&*delivery.topic, delivery.body), ("a.measure", number.to_string().into()));
        }
        assert_eq!(queue.is(QueueType::Classic).await, Ok(is_replaced));
        assert_eq!(queue.is(QueueType::Quorum).await, Ok(!is_replaced));
        for part in Inspector::connect(&config).await.unwrap().topology().await.unwrap() {
            let Presence::There { declaration, .. } = part.presence else { panic!("{part:?}") };
            assert_eq!(declaration, Declaration::Same, "{}", part.name);
        }
        bus.close().await;
    }
}

#[tokio::test]
async fn an_operators_queue_is_neither_of_ours() {
    let config = bus_config(shared_broker(), &unique_exchange());
    let operator = Connection::connect(shared_broker(), ConnectionProperties::default());
    let operator = operator.await.unwrap();
    let (channel, name) = (operator.create_channel().await.unwrap(), config.names.measures());
    let durable = QueueDeclareOptions { durable: true, ..Default::default() };
    channel.queue_declare(name.as_str().into(), durable, FieldTable::default()).await.unwrap();
    let queue = MeasuresQueue::connect(&config).await.unwrap();
    for kind in [QueueType::Classic, QueueType::Quorum] {
        queue.create(kind).await.unwrap();
        assert_eq!(queue.is(kind).await, Ok(false));
    }
}

#[tokio::test]
async fn connecting_does_not_wait_for_a_hubs_classic_queue_and_logs_no_error_about_it() {
    let node = ExclusiveNode::acquire();
    let config = bus_config(&node.url(), &unique_exchange());
    let queue = MeasuresQueue::connect(&config).await.unwrap();
    queue.create(QueueType::Classic).await.unwrap();
    let tell_queue = |action: &str| {
        let name = config.names.measures();
        node.evaluate(&format!(
            r#"{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"{name}">>)),
               sys:{action}(amqqueue:get_pid(Q))"#
        ))
    };
    tell_queue("suspend");
    let bus = Bus::open(config.clone());
    in_time("the link", bus.publisher().link().wait_for(|link| link.state.is_up())).await.unwrap();
    tell_queue("resume");
    publish(&bus, 0).await;
    bus.close().await;

    queue.release().await.unwrap();
    // A refused user's name in the log shows that all before it is written.
    let stranger = format!("stranger-{}", unique_exchange());
    let bus = Bus::open(bus_config(&node.url_of(&stranger, "none"), "resources"));
    let _publisher = bus.publisher();
    let file = node.dir().join(format!("log/{}.log", node.node()));
    let has_logged = |name: &str| std::fs::read_to_string(&file).unwrap().contains(name);
    let holding_queue = format!("{}.held", config.names.exchange());
    eventually("the log", || async { has_logged(&stranger) }).await;
    assert!(!has_logged(&config.names.measures()) && !has_logged(&holding_queue));
    bus.close().await;
}
