//! Tests that a NATS server which cannot keep our guarantees is reported in one line, with the
//! remedy.

use futures_util::StreamExt as _;
use resources_core::bus::{PublishError, Source};
use resources_core::contract::Rejection;
use resources_core::test_support::{Nats, in_time, open_bus};
use resources_model::contract::MAX_MESSAGE_BYTES;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;

use super::{bus, edit_stream, failure, operate, refusal};
use crate::bus_suite::{bodies, message, next, publish, subscribed};

#[tokio::test]
async fn a_server_without_jetstream_is_refused() {
    let server = Nats::start_plain("");
    assert!(refusal(bus(&server), "without JetStream").await.contains("`-js`"));
}

#[tokio::test]
async fn an_old_server_is_refused_with_its_version() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("nats://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((mut tcp, _)) = listener.accept().await {
            let (read, mut write) = tcp.split();
            let info = r#"INFO {"version":"2.9.10","jetstream":true,"max_payload":1048576}"#;
            write.write_all(format!("{info}\r\n").as_bytes()).await.unwrap();
            let mut lines = BufReader::new(read).lines();
            while let Ok(Some(line)) = lines.next_line().await {
                if line == "PING" {
                    write.write_all(b"PONG\r\n").await.ok();
                }
            }
        }
    });
    let reason = refusal(open_bus(&url, "resources"), "2.9.10 is too old").await;
    assert!(reason.contains("after a crash") && reason.contains("2.10 or newer"), "{reason}");
}

#[tokio::test]
async fn messages_wait_until_the_store_has_space_for_the_streams() {
    let store = |size| format!("jetstream {{ store_dir: data, max_file_store: {size} }}");
    let mut server = Nats::start_plain(&store("10M"));
    let bus = bus(&server);
    let repair = async {
        failure(&bus, "raise max_file_store").await;
        server.stop();
        server.configure(&store("10G"));
        server.start_again();
    };
    tokio::join!(publish(&bus, "web.measure", "1"), repair);
    assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 1).await, ["1"]);
    bus.close().await;
}

#[tokio::test]
async fn streams_are_created_within_the_limit_of_their_account() {
    let server = Nats::start_plain(
        "jetstream { store_dir: data, max_file_store: 10MB }
         accounts { A { jetstream: { disk_max_stream_bytes: 1MB }, users: [{user: a}] } }
         no_auth_user: a",
    );
    let bus = bus(&server);
    in_time("a confirm", publish(&bus, "web.measure", "1")).await;
    assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 1).await, ["1"]);
    bus.close().await;
}

#[tokio::test]
async fn a_full_queue_keeps_its_measures_and_accepts_more_once_they_are_read() {
    let server = Nats::start();
    let first = bus(&server);
    publish(&first, "web.measure", "1").await;
    first.close().await;
    edit_stream(&server, "resources_measures", "max_msgs", 1.into()).await;

    let bus = bus(&server);
    let outcome = bus.publisher().publish(&message("web.measure", "2")).await;
    assert!(matches!(outcome, Err(PublishError::NotAccepted)), "{outcome:?}");
    let mut measures = subscribed(&bus, Source::Measures).await;
    let ((), seen) = tokio::join!(publish(&bus, "web.measure", "2"), bodies(&mut measures, 2));
    assert_eq!(seen, ["1", "2"]);
    bus.close().await;
}

#[tokio::test]
async fn a_stream_that_would_lose_messages_is_refused_and_left_alone() {
    let server = Nats::start();
    let name = "resources_measures";
    for (setting, value, words) in [
        ("retention", json!("interest"), r#"retention "interest" instead of "workqueue""#),
        ("storage", json!("memory"), r#"storage "memory" instead of "file""#),
        ("discard", json!("old"), "nats stream edit"),
        ("max_age", json!(3_600_000_000_000_u64), "max_age 3600000000000 instead of 0"),
        (
            "subjects",
            json!(["resources.measure.*"]),
            "does not take the subject `resources.measure.>`",
        ),
    ] {
        let subjects = ["resources.measure.>"];
        let mut config = json!({ "name": name, "subjects": subjects, "retention": "workqueue", "discard": "new" });
        config[setting] = value.clone();
        operate(&server, &format!("STREAM.CREATE.{name}"), config).await;
        assert!(refusal(bus(&server), words).await.contains(name));
        let found = operate(&server, &format!("STREAM.INFO.{name}"), Value::Null).await;
        assert_eq!(found["config"][setting], value);
        operate(&server, &format!("STREAM.DELETE.{name}"), Value::Null).await;
    }
    let other = json!({ "name": "ALL", "subjects": ["resources.measure.web"] });
    operate(&server, "STREAM.CREATE.ALL", other).await;
    refusal(bus(&server), "another stream takes").await;
}

#[tokio::test]
async fn a_consumer_with_a_delivery_limit_is_refused() {
    let server = Nats::start();
    let first = bus(&server);
    publish(&first, "web.measure", "1").await;
    first.close().await;
    let config = json!({ "durable_name": "analyzers", "ack_policy": "explicit", "max_deliver": 3 });
    let request = json!({ "stream_name": "resources_measures", "config": config });
    operate(&server, "CONSUMER.CREATE.resources_measures.analyzers", request).await;
    let bus = bus(&server);
    let _measures = bus.subscribe(Source::Measures, 10.try_into().unwrap());
    assert!(in_time("the refusal", bus.refused()).await.contains("max_deliver"));
    bus.close().await;
}

#[tokio::test]
async fn a_server_for_small_messages_is_refused() {
    refusal(bus(&Nats::start_with("max_payload: 65536")), "raise its max_payload").await;
}

#[tokio::test]
async fn the_reply_of_a_subscriber_is_not_a_confirm() {
    let server = Nats::start();
    let (bus, client) = (bus(&server), server.client().await);
    publish(&bus, "web.measure", "1").await;
    let mut asked = client.subscribe("resources.measure.>").await.unwrap();
    client.request("$JS.API.STREAM.DELETE.resources_measures", "".into()).await.unwrap();
    let responder = async {
        let reply = asked.next().await.unwrap().reply.unwrap();
        client.publish(reply.clone(), "ok".into()).await.unwrap();
        client
            .publish(reply, r#"{"error":{"err_code":10077},"stream":"S","seq":0}"#.into())
            .await
            .unwrap();
    };
    let (publisher, sent) = (bus.publisher(), message("web.measure", "2"));
    let (outcome, ()) = tokio::join!(publisher.publish(&sent), responder);
    assert!(outcome.is_err());
    bus.close().await;
}

#[tokio::test]
async fn a_reader_holds_only_the_beginning_of_a_large_body() {
    let server = Nats::start();
    let bus = bus(&server);
    let mut measures = subscribed(&bus, Source::Measures).await;
    let client = server.client().await;
    client.request("resources.measure.web", vec![b'x'; 1 << 20].into()).await.unwrap();
    assert_eq!(next(&mut measures).await.body.len(), MAX_MESSAGE_BYTES);
    bus.close().await;
}

#[tokio::test]
async fn the_largest_message_of_the_server_can_be_rejected() {
    let server = Nats::start_with(&format!("max_payload: {MAX_MESSAGE_BYTES}"));
    let (bus, max_bytes) = (bus(&server), MAX_MESSAGE_BYTES);
    let outcome = bus.publisher().publish(&message("web.measure", &"x".repeat(max_bytes))).await;
    assert!(matches!(&outcome, Err(PublishError::Refused(words)) if words.contains("max_payload")));
    let client = server.client().await;
    client.request("resources.measure.web", vec![b'x'; max_bytes].into()).await.unwrap();
    let large = next(&mut subscribed(&bus, Source::Measures).await).await;
    bus.publisher().reject(&large, &Rejection::Malformed("two\nlines".into())).await.unwrap();
    let reason = next(&mut subscribed(&bus, Source::Rejected).await).await.rejection.unwrap();
    assert!(reason.contains("two lines; only its first"), "{reason}");
    bus.close().await;
}
