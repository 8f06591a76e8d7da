//! Tests behaviour of newer and clustered RabbitMQ brokers that the test broker does not have.

use std::net::Ipv4Addr;
use std::num::NonZeroU16;

use resources_core::bus::inspect::Inspector;
use resources_core::bus::{LinkState, Message, Source};
use resources_core::contract::{Topic, TraceParent};
use resources_core::test_support::{
    VirtualHost, bus_config, free_port, in_time, open_bus, shared_broker_port, unique_exchange,
};
use tokio::net::TcpListener;

use crate::frame_proxy::{self, Change};

const PREFETCH: NonZeroU16 = NonZeroU16::new(10).unwrap();

fn measure() -> Message {
    Message {
        topic: Topic::new("web.measure").unwrap(),
        body: "{}".into(),
        timestamp_ms: 0,
        trace: TraceParent::begin(),
    }
}

/// A broker URL with these ports on the loopback address.
fn url(ports: &[u16]) -> String {
    let hosts: Vec<String> = ports.iter().map(|port| format!("127.0.0.1:{port}")).collect();
    format!("amqp://guest:guest@{}/%2f", hosts.join(","))
}

async fn broker_port() -> u16 {
    tokio::task::spawn_blocking(shared_broker_port).await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_one_channel_refuses_for_long_is_accepted_on_another() {
    let port = frame_proxy::start(broker_port().await, Change::DeafFirstChannel).await;
    let bus = open_bus(&url(&[port]), &unique_exchange());
    let publisher = bus.publisher();
    let mut link = publisher.link();
    in_time("the link", link.wait_for(|link| link.state.is_up())).await.unwrap();
    let since_ms = link.borrow().since_ms;
    in_time("the confirm", publisher.publish_until_confirmed(&measure())).await.unwrap();
    assert_eq!(link.borrow().since_ms, since_ms, "the link never broke");
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_ended_consumer_does_not_mean_that_its_queue_was_deleted() {
    let port = frame_proxy::start(broker_port().await, Change::EndedConsumers).await;
    let bus = open_bus(&url(&[port]), &unique_exchange());
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut link = measures.link();
    let has_ended = |state: &LinkState| {
        let LinkState::Down { reason } = state else { return false };
        reason.contains("ended the consumer") && reason.contains("not acknowledged in time")
    };
    in_time("the link says that the consumer ended", async {
        tokio::select! {
            delivery = measures.next() => panic!("{delivery:?}"),
            ended = link.wait_for(|link| has_ended(&link.state)) => drop(ended.unwrap()),
        }
    })
    .await;
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_moves_on_to_the_host_that_works() {
    let mute = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let mute_port = mute.local_addr().unwrap().port();
    // Accept connections and close them, as a load balancer without a backend does.
    tokio::spawn(async move { while mute.accept().await.is_ok() {} });
    let stopped_port = free_port();
    let url = url(&[stopped_port, mute_port, broker_port().await]);

    let config = bus_config(&url, &unique_exchange());
    let silent = in_time("each host is tried", Inspector::unreachable_hosts(&config)).await;
    let hosts: Vec<&str> = silent.iter().map(|(host, _)| host.as_str()).collect();
    let expected = [stopped_port, mute_port].map(|port| format!("127.0.0.1:{port}"));
    assert_eq!(hosts, expected, "{silent:?}");
    assert!(silent[0].1.contains("refused"), "{silent:?}");

    // Each bus begins with a random host.
    for _ in 0..5 {
        let bus = open_bus(&url, &unique_exchange());
        let confirmed = async { bus.publisher().publish_until_confirmed(&measure()).await };
        in_time("the confirm", confirmed).await.unwrap();
        bus.close().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_limit_on_queues_is_named_and_counts_as_no_existing_queue() {
    let broker = tokio::task::spawn_blocking(VirtualHost::new).await.unwrap();
    broker.ctl(&["set_vhost_limits", r#"{"max-queues": 1}"#]);
    let bus = open_bus(&broker.url(), "resources");
    let publisher = bus.publisher();
    let mut link = bus.link();
    let has_reason = |state: &LinkState| {
        let LinkState::Down { reason } = state else { return false };
        reason.contains("queue limit") && reason.contains("rabbitmqctl set_vhost_limits")
    };
    in_time("the limit is named", link.wait_for(|link| has_reason(&link.state))).await.unwrap();
    broker.ctl(&["clear_vhost_limits"]);
    in_time("the confirm", publisher.publish_until_confirmed(&measure())).await.unwrap();
    bus.close().await;
}
