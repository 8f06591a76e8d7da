//! Tests publishing to routing keys that the broker refuses, mixed with keys that it accepts.

use std::num::NonZeroU16;

use futures_util::future::join_all;
use resources_core::bus::{LinkState, Message, Pattern, PublishError, Source, Start};
use resources_core::contract::{Topic, TraceParent};
use resources_core::test_support::{VirtualHost, in_time, open_bus};

const PREFETCH: NonZeroU16 = NonZeroU16::new(1_000).unwrap();

fn message(topic: &str) -> Message {
    Message {
        topic: Topic::new(topic).unwrap(),
        body: topic.to_owned().into(),
        timestamp_ms: 0,
        trace: TraceParent::begin(),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_refusal_reaches_its_publisher_and_the_link_stays_up() {
    let broker = VirtualHost::new();
    let guest = open_bus(&broker.url(), "resources");
    let pattern: Pattern = "#".parse().unwrap();
    let mut all = guest.subscribe(Source::Patterns(vec![pattern]), PREFETCH);
    assert!(in_time("the subscription", all.ready()).await);
    let user = broker.add_user(["^$", "^resources$", "^$"]);
    broker.ctl(&["set_topic_permissions", &user, "resources", r"^good\.", "^$"]);
    let bus = open_bus(&broker.url_of(&user, "secret"), "resources");
    let publisher = bus.isolated_publisher();
    let mut link = publisher.link();
    in_time("the link", link.wait_for(|link| link.state == LinkState::Up)).await.unwrap();
    let since_ms = link.borrow().since_ms;
    let one_by_one = async {
        for number in 0..3 {
            let refused =
                publisher.publish_until_confirmed(&message(&format!("bad.{number}"))).await;
            assert!(matches!(refused, Err(PublishError::Refused(_))), "{refused:?}");
            publisher.publish_until_confirmed(&message("good.again")).await.unwrap();
        }
    };
    in_time("all are settled", one_by_one).await;
    assert_eq!(link.borrow().since_ms, since_ms, "it never broke");

    // A message that is published while the broker closes the channel can arrive afterwards, and
    // the broker then closes the connection too. That loses no message. No other break is allowed.
    let breaks = tokio::spawn(async move {
        let mut reasons = Vec::new();
        while link.changed().await.is_ok() {
            if let LinkState::Down { reason } = &link.borrow_and_update().state {
                reasons.push(reason.clone());
            }
        }
        reasons
    });
    let key = |number: u32| {
        let word = if number % 30 == 7 { "bad" } else { "good" };
        format!("{word}.{number}")
    };
    let sent = (0..120).map(|number| {
        let publisher = &publisher;
        async move { publisher.publish_until_confirmed(&message(&key(number))).await }
    });
    let outcomes = in_time("all are settled", join_all(sent)).await;
    for (number, outcome) in (0..).zip(outcomes) {
        match outcome {
            Ok(()) => assert!(key(number).starts_with("good")),
            Err(PublishError::Refused(words)) => {
                assert!(key(number).starts_with("bad"), "{number}: {words}");
                assert!(
                    words.contains("ACCESS_REFUSED") && words.contains(&key(number)),
                    "{words}"
                );
            }
            Err(error) => panic!("{number}: {error}"),
        }
    }
    let mut missing: Vec<_> = (0..120).map(key).filter(|key| key.starts_with("good")).collect();
    while !missing.is_empty() {
        // Some may arrive twice.
        let delivery = in_time("a message", all.next()).await.unwrap();
        missing.retain(|key| *key != *delivery.topic);
    }
    bus.close().await;
    drop((publisher, bus));
    let breaks = in_time("the link is gone", breaks).await.unwrap();
    assert!(breaks.iter().all(|reason| reason.starts_with("CHANNEL_ERROR")), "{breaks:?}");
    guest.close().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_user_without_permission_to_bind_removals_declares_everything_else() {
    let broker = VirtualHost::new();
    let user = broker.add_user([".*"; 3]);
    let others = r"\.(measure|analysis|alert|acknowledgement|silence)$";
    broker.ctl(&["set_topic_permissions", &user, "resources", ".*", others]);
    let older = open_bus(&broker.url_of(&user, "secret"), "resources");
    for (source, key) in [
        (Source::Analyses(Start::First), "web.analysis"),
        (Source::Alerts(Start::First), "web.silence"),
    ] {
        let published = older.publisher().publish_until_confirmed(&message(key)).await;
        published.unwrap_or_else(|error| panic!("{key}: {error}"));
        let mut stream = older.subscribe(source, PREFETCH);
        assert_eq!(in_time(key, stream.next()).await.unwrap().body, key);
    }
    let removal = older.publisher().publish_until_confirmed(&message("web.removal")).await;
    assert!(matches!(removal, Err(PublishError::Unroutable(_))), "{removal:?}");

    // A user with the permission adds the binding to the existing stream.
    let guest = open_bus(&broker.url(), "resources");
    guest.publisher().publish_until_confirmed(&message("web.removal")).await.unwrap();
    older.close().await;
    guest.close().await;
}
