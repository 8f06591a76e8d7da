//! Tests that nothing is lost when the server, a stream or a reader goes away.

use futures_util::StreamExt as _;
use resources_core::bus::{Position, Source, Start};
use resources_core::test_support::{Nats, eventually, in_time};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpStream;

use super::{bus, operate};
use crate::bus_suite::{bodies, next, publish, subscribed};

#[tokio::test]
async fn readers_go_on_after_the_server_was_killed_or_stopped() {
    let mut server = Nats::start();
    let bus = bus(&server);
    let mut read = subscribed(&bus, Source::Analyses(Start::First)).await;
    let mut unread = subscribed(&bus, Source::Analyses(Start::Next)).await;
    for (end, body) in [(Nats::kill as fn(&mut Nats), "1"), (Nats::stop, "2")] {
        publish(&bus, "web.measure", body).await;
        publish(&bus, "web.analysis", body).await;
        assert_eq!(bodies(&mut read, 1).await, [body]);
        end(&mut server);
        in_time("the link is down", unread.link().wait_for(|link| !link.state.is_up()))
            .await
            .unwrap();
        server.start_again();
    }
    publish(&bus, "web.analysis", "3").await;
    assert_eq!(bodies(&mut read, 1).await, ["3"]);
    assert_eq!(bodies(&mut unread, 3).await, ["1", "2", "3"]);
    assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 2).await, ["1", "2"]);
    bus.close().await;
}

#[tokio::test]
async fn deleted_streams_are_created_again() {
    let server = Nats::start();
    let bus = bus(&server);
    let mut measures = subscribed(&bus, Source::Measures).await;
    let mut analyses = subscribed(&bus, Source::Analyses(Start::First)).await;
    for (topic, stream, reader) in
        [("web.measure", "measures", &mut measures), ("web.analysis", "analyses", &mut analyses)]
    {
        publish(&bus, topic, "old").await;
        next(reader).await;
        operate(&server, &format!("STREAM.DELETE.resources_{stream}"), Value::Null).await;
        publish(&bus, topic, "new").await;
        assert_eq!(bodies(reader, 1).await, ["new"]);
    }
    bus.close().await;
}

#[tokio::test]
async fn a_position_that_has_left_the_stream_goes_on_with_the_oldest_message() {
    let server = Nats::start();
    let bus = bus(&server);
    for body in ["0", "1", "2", "3"] {
        publish(&bus, "web.analysis", body).await;
    }
    operate(&server, "STREAM.PURGE.resources_analyses", json!({ "keep": 1 })).await;
    let mut reader = subscribed(&bus, Source::Analyses(Start::After(Position::of(0, b"0")))).await;
    assert_eq!(next(&mut reader).await.position(), Some(Position::of(3, b"3")));
    bus.close().await;
}

#[tokio::test]
async fn a_message_that_no_reader_finishes_is_rejected() {
    let server = Nats::start();
    let publishing = bus(&server);
    publish(&publishing, "web.measure", "fatal").await;
    for delivery in 1..=20 {
        let bus = bus(&server);
        let mut measures = subscribed(&bus, Source::Measures).await;
        tokio::select! {
            measure = next(&mut measures) => assert_eq!(measure.redelivered, delivery > 1),
            // On a stalled host one reader may get a message twice.
            () = is_rejected(&server) => assert!(delivery > 10, "after {delivery} deliveries"),
        }
        bus.close().await;
    }
    let _measures = subscribed(&publishing, Source::Measures).await;
    let rejected = next(&mut subscribed(&publishing, Source::Rejected).await).await;
    assert_eq!((&*rejected.topic, &*rejected.body), ("web.measure", &b"fatal"[..]));
    assert!(rejected.rejection.unwrap().contains("too often"));
    eventually("it leaves the queue", async || count(&server, "measures").await == 0).await;
    publishing.close().await;
}

async fn count(server: &Nats, stream: &str) -> Value {
    operate(server, &format!("STREAM.INFO.resources_{stream}"), Value::Null).await["state"]["messages"].take()
}

async fn is_rejected(server: &Nats) {
    eventually("a rejection", async || count(server, "rejected").await == 1).await;
}

#[tokio::test]
async fn a_slow_readers_messages_are_reported_as_in_progress() {
    let server = Nats::start();
    let (bus, client) = (bus(&server), server.client().await);
    let mut replies = client.subscribe("$JS.ACK.>").await.unwrap();
    publish(&bus, "web.measure", "{}").await;
    let mut measures = subscribed(&bus, Source::Measures).await;
    next(&mut measures).await;
    assert_eq!(in_time("a sign of life", replies.next()).await.unwrap().payload, "+WPI");
    bus.close().await;
}

#[tokio::test]
async fn a_measure_with_broken_headers_stops_no_analyzer() {
    let server = Nats::start();
    let bus = bus(&server);
    let mut rejected = subscribed(&bus, Source::Rejected).await;
    let mut tcp = BufReader::new(TcpStream::connect(("127.0.0.1", server.port())).await.unwrap());
    let sent = b"CONNECT {\"headers\":true}\r\nHPUB resources.measure.web 15 17\r\nNATS/1.0\r\n\xff\r\n\r\n{}\r\n";
    tcp.read_line(&mut String::new()).await.unwrap();
    tcp.write_all(sent).await.unwrap();
    tcp.write_all("HPUB resources.measure.a\u{a0}b 12 12\r\nNATS/1.0\r\n\r\n\r\n".as_bytes())
        .await
        .unwrap();
    eventually("they are stored", async || count(&server, "measures").await == 2).await;
    publish(&bus, "web.measure", "good").await;

    assert_eq!(bodies(&mut subscribed(&bus, Source::Measures).await, 1).await, ["good"]);
    let broken = next(&mut rejected).await;
    assert_eq!(
        (&*broken.topic, broken.rejection.as_deref()),
        ("web.measure", Some("its headers or its subject cannot be read"))
    );
    assert_eq!(&*next(&mut rejected).await.topic, "a_b.measure");
    bus.close().await;
}
