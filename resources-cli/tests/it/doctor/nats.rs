//! Tests the findings of `resources doctor` for a misconfigured NATS server.

use std::num::NonZeroU16;

use resources_core::bus::Source;
use resources_core::bus::inspect::{Backlog, InspectError, Inspector};
use resources_core::test_support::{Nats, bus_config, eventually, in_time};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;

use super::{diagnose, diagnose_with, finding};
use crate::support::Broker;

/// Asserts that `check` has a `wrong` finding that contains all `words`, which cover its cause and
/// its remedy.
async fn is_wrong(broker: &Broker, check: &str, words: &[&str]) {
    let (code, report) = diagnose(broker).await;
    let (status, text) = finding(&report, check);
    assert_eq!((code, &*status), (Some(1), "wrong"), "{report}");
    assert!(words.iter().all(|word| text.contains(word)), "{words:?} in {text}");
}

/// Sends a request to JetStream, as an operator's tools do.
async fn request(broker: &Broker, request: &str, body: &Value) -> Value {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let client = broker.nats().client().await;
    let response = client.request(format!("$JS.API.{request}"), body.into()).await;
    let response: Value =
        serde_json::from_slice(&response.expect("an answer").payload).expect("JSON");
    assert!(response["error"].is_null(), "{response}");
    response
}

/// Creates the streams and the consumer of measures, as an analyzer does.
async fn declare(broker: &Broker) {
    let bus = broker.bus();
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    assert!(in_time("all is declared", measures.ready()).await);
    bus.close().await;
}

async fn declared() -> Broker {
    let broker = Broker::over(Nats::start());
    declare(&broker).await;
    broker
}

async fn edit_stream(broker: &Broker, name: &str, setting: &str, value: Value) {
    let mut found = request(broker, &format!("STREAM.INFO.{name}"), &Value::Null).await;
    found["config"][setting] = value;
    request(broker, &format!("STREAM.UPDATE.{name}"), &found["config"]).await;
}

/// A server whose store has this capacity.
fn with_store(size: &str) -> Broker {
    let config = format!("jetstream {{ store_dir: data, max_file_store: {size} }}");
    Broker::over(Nats::start_plain(&config))
}

#[tokio::test]
async fn a_server_without_jetstream_is_wrong() {
    let broker = Broker::over(Nats::start_plain(""));
    is_wrong(&broker, "broker", &["without JetStream", "start it with `-js`"]).await;
}

#[tokio::test]
async fn an_old_server_is_named_with_its_version() {
    // A fake server that greets like NATS 2.9, and accepts the credentials.
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("nats://{}", listener.local_addr().expect("a bound socket"));
    tokio::spawn(async move {
        let (client, _) = listener.accept().await?;
        let (reader, mut writer) = client.into_split();
        let info = json!({"version": "2.9.10", "jetstream": true, "max_payload": 1 << 20});
        writer.write_all(format!("INFO {info}\r\n").as_bytes()).await?;
        let mut lines = BufReader::new(reader).lines();
        while let Some(line) = lines.next_line().await? {
            if line == "PING" {
                writer.write_all(b"PONG\r\n").await?;
            }
        }
        std::io::Result::Ok(())
    });
    let broker = Broker { url, exchange: "resources".to_owned(), nats: None };
    is_wrong(&broker, "broker", &["2.9.10 is too old", "install 2.10 or newer"]).await;
}

#[tokio::test]
async fn a_store_without_space_for_the_streams_is_wrong() {
    // Each stream alone would fit.
    let broker = with_store("5GB");
    is_wrong(&broker, "topology", &["no space", "`resources_measures`", "raise max_file_store"])
        .await;
    let names = request(&broker, "STREAM.NAMES", &Value::Null).await;
    assert_eq!(names["total"], 0, "it creates nothing");

    let report = diagnose(&with_store("2GB")).await.1.to_string();
    assert_eq!(report.matches("no space").count(), 1, "{report}");
    assert!(!report.contains("accepts messages"), "{report}");
}

#[tokio::test]
async fn a_store_that_others_have_filled_is_wrong() {
    let broker = with_store("1MB");
    let events = json!({
        "name": "resources_events", "subjects": ["resources.on.>"], "retention": "interest",
        "discard": "new",
    });
    request(&broker, "STREAM.CREATE.resources_events", &events).await;
    assert_eq!(finding(&diagnose(&broker).await.1, "store").0, "ok");
    let found = request(&broker, "STREAM.INFO.resources_events", &Value::Null).await;
    assert_eq!(found["state"]["messages"], 0, "the probe is not stored");

    request(&broker, "STREAM.CREATE.films", &json!({"name": "films"})).await;
    let client = broker.nats().client().await;
    for _ in 0..2 {
        client.request("films", vec![0; 600_000].into()).await.expect("a confirm");
    }
    is_wrong(&broker, "store", &["refuses messages", "raise max_file_store"]).await;
}

#[tokio::test]
async fn a_full_stream_of_measures_is_wrong() {
    let broker = declared().await;
    edit_stream(&broker, "resources_measures", "max_bytes", 20_000.into()).await;
    let (_, report) = diagnose(&broker).await;
    assert_eq!(finding(&report, "store").0, "ok");
    let (status, text) = finding(&report, "topology");
    assert!(status == "warning" && text.contains("max_bytes 20000 instead of"), "{text}");

    broker.send(&["web.measure", &"x".repeat(19_000)]).await;
    is_wrong(&broker, "store", &["`resources_measures` is full", "raise its max_bytes"]).await;
    edit_stream(&broker, "resources_measures", "max_bytes", (-1).into()).await;
    edit_stream(&broker, "resources_measures", "max_msgs", 1.into()).await;
    is_wrong(&broker, "store", &["`resources_measures` is full", "raise its max_msgs"]).await;
}

#[tokio::test]
async fn a_stream_that_loses_messages_is_wrong() {
    let broker = declared().await;
    edit_stream(&broker, "resources_measures", "discard", "old".into()).await;
    let words = ["`resources_measures` has discard \"old\"", "nats stream edit"];
    is_wrong(&broker, "topology", &words).await;
}

#[tokio::test]
async fn a_consumer_that_loses_messages_is_wrong() {
    let broker = declared().await;
    let name = "resources_measures.analyzers";
    let mut found = request(&broker, &format!("CONSUMER.INFO.{name}"), &Value::Null).await;
    found["config"]["max_deliver"] = 3.into();
    let change = json!({"stream_name": "resources_measures", "config": found["config"]});
    request(&broker, &format!("CONSUMER.CREATE.{name}"), &change).await;
    is_wrong(&broker, "topology", &["`analyzers`", "max_deliver", "nats consumer edit"]).await;
}

#[tokio::test]
async fn fewer_replicas_than_the_url_asks_for_are_a_warning() {
    let mut broker = declared().await;
    broker.url += "?replicas=3";
    let (status, text) = finding(&diagnose(&broker).await.1, "topology");
    assert!(status == "warning" && text.contains("num_replicas 1 instead of 3"), "{text}");
}

#[tokio::test]
async fn a_subject_that_no_stream_takes_is_wrong() {
    let broker = declared().await;
    edit_stream(&broker, "resources_measures", "subjects", json!(["resources.measure.*"])).await;
    let words = ["does not take the subject `resources.measure.>`", "add it to its subjects"];
    is_wrong(&broker, "topology", &words).await;

    request(&broker, "STREAM.DELETE.resources_measures", &Value::Null).await;
    for _ in 0..2 {
        let words = ["`resources_measures` does not exist", "start an analyzer"];
        is_wrong(&broker, "topology", &words).await;
    }

    let other = json!({"name": "archive", "subjects": ["resources.measure.web"]});
    request(&broker, "STREAM.CREATE.archive", &other).await;
    is_wrong(&broker, "topology", &["the stream `archive` takes", "another --exchange"]).await;
}

/// A NATS user that may publish the measures of `web`, and subscribe to `inbox`.
fn tracker_user(inbox: &str) -> String {
    format!(
        r#"authorization {{ users: [{{ user: tracker-web, password: secret, permissions: {{
            publish: ["resources.measure.web"], subscribe: ["{inbox}"] }} }}] }}"#
    )
}

fn as_tracker(nats: Nats, password: &str) -> Broker {
    Broker { url: nats.url_of("tracker-web", password), ..Broker::over(nats) }
}

#[tokio::test]
async fn a_credential_without_the_permission_for_its_inbox_is_wrong() {
    let broker = as_tracker(Nats::start_with(&tracker_user("_INBOX.>")), "secret");
    let words = ["no permission for its inbox", "subscribe to `_INBOX_tracker-web.>`"];
    is_wrong(&broker, "broker", &words).await;
}

#[tokio::test]
async fn a_wrong_password_is_not_shown() {
    let broker = as_tracker(Nats::start_with(&tracker_user(">")), "hunter2");
    is_wrong(&broker, "broker", &["does not accept this login", "check the user"]).await;
    assert!(!diagnose(&broker).await.1.to_string().contains("hunter2"));
}

#[tokio::test]
async fn the_credential_of_a_tracker_gets_warnings_only() {
    let broker = as_tracker(Nats::start_with(&tracker_user("_INBOX_tracker-web.>")), "secret");
    let (code, report) = diagnose(&broker).await;
    assert_eq!(code, Some(0), "{report}");
    for check in ["login", "permissions", "analyzers", "rejected", "reading", "alerts", "store"] {
        assert_eq!(finding(&report, check).0, "warning", "{check} in {report}");
    }
    assert!(!report.to_string().contains("add it to its permissions"), "{report}");

    let broker = as_tracker(Nats::start_plain(&tracker_user("_INBOX_tracker-web.>")), "secret");
    is_wrong(&broker, "broker", &["without JetStream"]).await;
}

#[tokio::test]
async fn the_certificate_of_a_server_that_demands_tls_is_checked() {
    let dir = tempfile::tempdir().expect("a folder");
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
    let files = [("certificate", made.cert.pem()), ("key", made.signing_key.serialize_pem())];
    let [certificate, key] = files.map(|(name, pem)| {
        let path = dir.path().join(name);
        std::fs::write(&path, pem).expect("a file");
        path.display().to_string()
    });
    let config = format!("tls {{ cert_file: {certificate:?}, key_file: {key:?} }}");
    let broker = Broker::over(Nats::start_with(&config));
    is_wrong(&broker, "broker", &["--broker-ca-file"]).await;
    let (_, report) = diagnose_with(&broker, &["--broker-ca-file", &certificate]).await;
    let (status, text) = finding(&report, "certificate");
    assert!(status == "ok" && text.contains("the broker's certificate is valid for"), "{text}");
}

#[tokio::test]
async fn one_permission_shows_the_dashboard_how_many_measures_wait() {
    let broker = Broker::over(Nats::start_with(
        r#"no_auth_user: hub
        authorization { users: [
            { user: hub, password: secret }
            { user: web, password: secret, permissions: {
                publish: "$JS.API.CONSUMER.INFO.resources_measures.analyzers" } }
            { user: guest, password: secret, permissions: { publish: "ring" } }
        ] }"#,
    ));
    declare(&broker).await;
    broker.send(&["web.measure"]).await;
    let backlog = async |user| {
        let config = bus_config(&broker.nats().url_of(user, "secret"), &broker.exchange);
        Inspector::connect(&config).await.expect("a login").backlog().await
    };
    let is_seen = async || backlog("web").await == Ok(Some(Backlog { measures: 1, consumers: 0 }));
    eventually("one measure waits without an analyzer", is_seen).await;
    assert!(matches!(backlog("guest").await, Err(InspectError::Refused(_))));
}
