//! Tests that the documented users have enough permissions. That includes RabbitMQ since 4.2.6,
//! which refuses them even a passive declare.

use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::inspect::{Glimpse, InspectError, Inspector, Permission, Presence};
use resources_core::bus::{Bus, LinkState, Message, Position, PublishError, Source, Start};
use resources_core::contract::{Topic, TraceParent};
use resources_core::test_support::{ExclusiveNode, RabbitMq, bus_config, in_time, open_bus};

use crate::frame_proxy::{self, Change};

const PREFETCH: NonZeroU16 = NonZeroU16::new(10).unwrap();

const TRACKER: &str = "tracker-web-01.example.com";

fn message(topic: &str) -> Message {
    Message {
        topic: Topic::new(topic).unwrap(),
        body: topic.to_owned().into(),
        timestamp_ms: 0,
        trace: TraceParent::begin(),
    }
}

async fn publish(bus: &Bus, topic: &str) {
    let publisher = bus.publisher();
    let message = message(topic);
    in_time(topic, publisher.publish_until_confirmed(&message)).await.unwrap();
}

/// The arguments of each `rabbitmqctl` command in the documentation.
fn documented_commands() -> Vec<Vec<String>> {
    let document = include_str!("../../../docs/internals/brokers.md");
    let commands = document.lines().filter_map(|line| line.strip_prefix("$ rabbitmqctl "));
    // Every second part is quoted, and is one argument.
    let words = |command: &str| -> Vec<String> {
        let parts = command.split('\'').enumerate();
        let words = parts.flat_map(|(number, part)| match number % 2 {
            0 => part.split_whitespace().map(str::to_owned).collect(),
            _ => vec![part.to_owned()],
        });
        words.collect()
    };
    commands.map(words).collect()
}

/// Creates the users and policies of the documentation.
fn configure(broker: &RabbitMq) {
    for user in [TRACKER, "resources", "observer", "page", "pager"] {
        broker.add_user(user, "secret");
    }
    for command in documented_commands() {
        if command[0].starts_with("set_") {
            let words: Vec<&str> = command.iter().map(String::as_str).collect();
            broker.ctl(&words);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_documented_users_and_policies_work_even_without_passive_declares() {
    let broker = ExclusiveNode::acquire();
    configure(&broker);
    let analyzer = open_bus(&broker.url_of("resources", "secret"), "resources");
    let refusing = frame_proxy::start(broker.port(), Change::RefusedLooks).await;
    let url = |port: u16, user: &str| format!("amqp://{user}:secret@127.0.0.1:{port}/%2f");

    a_tracker_waits_for_the_exchange_and_publishes(&analyzer, &url(refusing, TRACKER)).await;
    publish(&analyzer, "web.analysis").await;
    for port in [broker.port(), refusing] {
        an_observer_reads_its_streams_and_publishes_alerts(&url(port, "observer")).await;
        the_web_server_reads_alerts_and_publishes_silences(&url(port, "page")).await;
        a_named_listener_receives_its_events(&analyzer, &url(port, "pager")).await;
    }
    a_queue_that_cannot_be_inspected_is_not_reported_as_empty(&url(refusing, "observer")).await;
    let policies = broker.ctl(&["list_queues", "--no-table-headers", "name", "policy"]);
    for queue in ["measures", "analyses"] {
        let name = format!("resources.{queue}");
        let expected = [&*name, queue];
        let is_bounded = policies.lines().any(|line| line.split_whitespace().eq(expected));
        assert!(is_bounded, "{queue}: {policies}");
    }
    analyzer.close().await;
}

async fn a_tracker_waits_for_the_exchange_and_publishes(analyzer: &Bus, url: &str) {
    let tracker = open_bus(url, "resources");
    let publisher = tracker.publisher();
    let key = "web-01.example.com.measure";
    // The analyzer declares the exchange before the queue. A tracker tries again in between.
    let publishing = tokio::spawn(async move {
        loop {
            match publisher.publish_until_confirmed(&message(key)).await {
                Err(PublishError::Unroutable(_)) => {}
                outcome => return outcome,
            }
        }
    });
    let mut link = tracker.link();
    let is_missing = |state: &LinkState| matches!(state, LinkState::Down { reason } if reason.contains("start an analyzer"));
    in_time("the link says what is missing", link.wait_for(|link| is_missing(&link.state)))
        .await
        .unwrap();

    let mut measures = analyzer.subscribe(Source::Measures, PREFETCH);
    in_time("the confirm", publishing).await.unwrap().unwrap();
    let measure = in_time("the measure", measures.next()).await.unwrap();
    assert_eq!(measure.body, key);
    measures.acknowledge_through(measure.receipt).await;
    measures.flush().await;
    tracker.close().await;
}

async fn an_observer_reads_its_streams_and_publishes_alerts(url: &str) {
    let observer = open_bus(url, "resources");
    // A position beyond the end of a stream means that the stream was deleted and declared again.
    for start in [Start::First, Start::After(Position::of(100, b"of an earlier stream"))] {
        let mut analyses = observer.subscribe(Source::Analyses(start), PREFETCH);
        assert_eq!(in_time("the analysis", analyses.next()).await.unwrap().body, "web.analysis");
    }
    publish(&observer, "web.alert").await;
    observer.close().await;
}

async fn the_web_server_reads_alerts_and_publishes_silences(url: &str) {
    let web = open_bus(url, "resources");
    let mut alerts = web.subscribe(Source::Alerts(Start::First), PREFETCH);
    assert_eq!(in_time("the alert", alerts.next()).await.unwrap().body, "web.alert");
    publish(&web, "web.silence").await;
    web.close().await;
}

async fn a_named_listener_receives_its_events(analyzer: &Bus, url: &str) {
    let pager = open_bus(url, "resources");
    let patterns = vec!["pager.call".parse().unwrap()];
    let source = Source::Named { name: "pager".parse().unwrap(), patterns };
    let mut events = pager.subscribe(source, PREFETCH);
    assert!(in_time("the subscription", events.ready()).await);
    publish(analyzer, "pager.call").await;
    let event = in_time("the event", events.next()).await.unwrap();
    assert_eq!(event.body, "pager.call");
    assert!(events.acknowledge_one(event.receipt).await);
    pager.close().await;
}

async fn a_queue_that_cannot_be_inspected_is_not_reported_as_empty(url: &str) {
    let mut inspector = Inspector::connect(&bus_config(url, "resources")).await.unwrap();
    let mut parts = inspector.topology().await.unwrap();
    parts.push(inspector.named(&"pager".parse().unwrap()).await.unwrap());
    for part in parts {
        assert!(matches!(part.presence, Presence::Hidden(_)), "{part:?}");
    }
    let backlog = inspector.backlog().await;
    assert!(matches!(backlog, Err(InspectError::Refused(_))), "{backlog:?}");
    assert_eq!(inspector.may_publish().await.unwrap(), Permission::Granted);
    let glimpse = inspector.glimpse(Duration::from_secs(60), 1).await.unwrap();
    assert!(matches!(&glimpse, Glimpse::Seen(seen) if seen.len() == 1), "{glimpse:?}");
    inspector.close().await;
}
