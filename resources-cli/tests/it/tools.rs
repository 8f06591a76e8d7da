//! Tests `send`, `listen` and `simulate` with real brokers.

use std::collections::BTreeMap;
use std::process::Stdio;
use std::time::{Duration, Instant};

use futures_util::StreamExt as _;
use resources_core::test_support::{ExclusiveNode, Nats, in_time, shared_broker};
use serde_json::Value;
use tokio::io::AsyncWriteExt as _;

use crate::support::{Broker, Running, ended, errors, over_both_brokers, resources, run};

over_both_brokers! {
    a_listener_prints_messages_and_ends_with_its_count
    a_listener_prints_and_counts_only_messages_that_pass_its_filter
    a_listener_continues_stored_messages_with_new_ones_without_gap_or_repeat
    a_listener_runs_a_program_for_each_message_and_reports_failures
    a_listener_ends_without_an_error_when_stopped_or_no_longer_read
    a_message_without_a_queue_is_an_error
}

fn parsed(line: &str) -> Value {
    serde_json::from_str(line).expect("a line is JSON")
}

async fn a_listener_prints_messages_and_ends_with_its_count(broker: Broker) {
    let mut listener = broker.listen(&["#.measure", "terminator_detected", "--count", "4"]).await;
    broker.send(&["web-1.eu.measure", r#"{"cpu_percentage": 80.50}"#]).await;
    broker.send(&["terminator_detected", "Terminator just dropped from the sky"]).await;
    broker.send(&["terminator_detected"]).await;
    let mut child = resources(&broker.with(&["send", "terminator_detected", "-"]))
        .stdin(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut input = child.stdin.take().expect("piped");
    input.write_all(b"[1,\n 2]\n").await.expect("it reads");
    drop(input);
    assert!(ended(child).await.status.success());

    let first = listener.line().await;
    assert!(first.contains(r#"{"cpu_percentage": 80.50}"#), "as it came: {first}");
    let first = parsed(&first);
    assert_eq!(first["topic"], "web-1.eu.measure");
    assert!(first["timestamp_ms"].as_u64().expect("a time") > 1_700_000_000_000);
    assert_eq!(parsed(&listener.line().await)["body"], "Terminator just dropped from the sky");
    assert_eq!(parsed(&listener.line().await)["body"], serde_json::json!({}));
    assert_eq!(parsed(&listener.line().await)["body"], serde_json::json!([1, 2]));
    let (status, rest) = listener.ended().await;
    assert_eq!((status.code(), rest), (Some(0), Vec::new()));
}

async fn a_listener_prints_and_counts_only_messages_that_pass_its_filter(broker: Broker) {
    let arguments = ["#", "--where", "level=HIGH key=*.alert", "--count", "2", "--format", "text"];
    let mut listener = broker.listen(&arguments).await;
    for (key, body) in [
        ("web-1.alert", r#"{"level": "LOW", "host": "web-1"}"#),
        ("web-2.alert", r#"{"level": "HIGH", "host": "web-2"}"#),
        ("web-3.other", r#"{"level": "HIGH", "host": "web-3"}"#),
        ("web-4.alert", "just words"),
        ("web-5.alert", r#"{"level": "HIGH", "host": "web-5"}"#),
    ] {
        broker.send(&[key, body]).await;
    }
    for host in ["web-2", "web-5"] {
        let line = listener.line().await;
        assert!(line.ends_with(&format!("Z {host}.alert host={host} level=HIGH")), "{line}");
    }
    assert_eq!(listener.ended().await.0.code(), Some(0));
}

async fn a_listener_continues_stored_messages_with_new_ones_without_gap_or_repeat(broker: Broker) {
    // Declares the streams.
    let first = broker.listen(&["#.alert"]).await;
    assert_eq!(first.terminate().await.0.code(), Some(0));
    for number in 0..6 {
        let kind = ["alert", "analysis"][number % 2];
        broker.send(&[&format!("web.{kind}"), &number.to_string()]).await;
    }
    broker.send(&["db.alert", "other"]).await;
    let arguments = ["web.alert", "*.analysis", "web.#.alert", "--since", "1h", "--count", "10"];
    let mut listener = broker.listen(&arguments).await;
    for number in 6..10 {
        let kind = ["alert", "analysis"][number % 2];
        broker.send(&[&format!("web.{kind}"), &number.to_string()]).await;
    }
    let (mut alerts, mut analyses) = (Vec::new(), Vec::new());
    for _ in 0..10 {
        let message = parsed(&listener.line().await);
        let body = message["body"].as_u64().expect("a number");
        match message["topic"].as_str() {
            Some("web.alert") => alerts.push(body),
            _ => analyses.push(body),
        }
    }
    assert_eq!((alerts, analyses), (vec![0, 2, 4, 6, 8], vec![1, 3, 5, 7, 9]));
    assert_eq!(listener.ended().await.0.code(), Some(0));
}

async fn a_listener_runs_a_program_for_each_message_and_reports_failures(broker: Broker) {
    let script = r#"
        read -r event
        echo "$1 $RESOURCES_KEY host=$RESOURCES_HOST at $RESOURCES_TIMESTAMP_MS $event"
        [ ${#TRACEPARENT} = 55 ] && [ "$RESOURCES_KEY" != db.alert ]"#;
    let arguments =
        ["#.alert", "terminator_detected", "--where", "level!=LOW", "--exec", "sh", "--count", "3"];
    let broker_arguments = broker.with(&[]);
    let script = ["--", "-c", script, "page", "urgent; rm"];
    let arguments = [&["listen"], &arguments[..], &broker_arguments, &script].concat();
    let path = std::env::var("PATH").expect("a path");
    let mut command = resources(&arguments);
    let mut listener = Running::spawn(command.env("PATH", path).env("RESOURCES_HOST", "mine"));
    assert!(listener.error_line().await.starts_with("listening to "));
    broker.send(&["web.alert", r#"{"level": "LOW"}"#]).await;
    broker.send(&["web.eu.alert", r#"{"level": "HIGH"}"#]).await;
    broker.send(&["db.alert", "{}"]).await;
    broker.send(&["terminator_detected", "Terminator just dropped in our space-time"]).await;
    for (beginning, end) in [
        ("urgent; rm web.eu.alert host=web.eu at 1", r#""body":{"level": "HIGH"}}"#),
        ("urgent; rm db.alert host=db at 1", r#""body":{}}"#),
        (
            "urgent; rm terminator_detected host= at 1",
            r#""body":"Terminator just dropped in our space-time"}"#,
        ),
    ] {
        let line = listener.line().await;
        assert!(line.starts_with(beginning) && line.ends_with(end), "{line}");
    }
    let line = listener.error_line().await;
    assert!(line.ends_with(r#"/sh ended with exit status: 1 on "db.alert""#), "{line}");
    let line = listener.error_line().await;
    assert_eq!(line, "resources: 1 of 3 runs of sh failed");
    assert_eq!(listener.ended().await.0.code(), Some(1));
}

#[tokio::test]
async fn a_plain_client_of_nats_reaches_a_listener() {
    let broker = Broker::over(Nats::start());
    let mut listener = broker.listen(&["terminator_detected", "--count", "2"]).await;
    let client = broker.nats().client().await;
    for body in ["hi", r#"{"model": 800}"#] {
        client.publish("terminator_detected", body.into()).await.expect("a connection");
    }
    assert_eq!(listener.line().await, r#"{"topic":"terminator_detected","body":"hi"}"#);
    assert_eq!(listener.line().await, r#"{"topic":"terminator_detected","body":{"model": 800}}"#);
    assert_eq!(listener.ended().await.0.code(), Some(0));
}

#[tokio::test]
async fn a_sent_message_reaches_a_plain_client_of_nats() {
    let broker = Broker::over(Nats::start());
    let client = broker.nats().client().await;
    let mut events = client.subscribe("terminator_detected").await.expect("a connection");
    let mut measures = client.subscribe("resources.measure.>").await.expect("a connection");
    // A reply proves that the server has both subscriptions.
    client.request("$JS.API.INFO", "".into()).await.expect("an answer");
    for (subscriber, key, body, subject) in [
        (&mut events, "terminator_detected", r#"{"model": 800}"#, "terminator_detected"),
        (&mut measures, "db.eu.measure", r#"{"cpu_percentage": 80}"#, "resources.measure.db.eu"),
    ] {
        broker.send(&[key, body]).await;
        let message = in_time("it arrives", subscriber.next()).await.expect("a connection");
        assert_eq!((message.subject.as_str(), &*message.payload), (subject, body.as_bytes()));
    }
}

#[tokio::test]
async fn a_program_that_hangs_is_ended() {
    let broker = Broker::new();
    let arguments = ["hang", "--count", "1", "--exec", "/bin/sleep", "--exec-timeout", "200ms"];
    let arguments = [&["listen"], &arguments[..], &broker.with(&[]), &["--", "300"]].concat();
    let mut listener = Running::start(&arguments);
    assert!(listener.error_line().await.starts_with("listening to "));
    broker.send(&["hang"]).await;
    let line = listener.error_line().await;
    assert!(line.contains("/bin/sleep took longer than 200ms and was ended on \"hang\""), "{line}");
    assert!(listener.error_line().await.contains("1 of 1 runs of /bin/sleep failed"));
    assert_eq!(listener.ended().await.0.code(), Some(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_for_a_slow_program_outlast_the_time_limit_of_the_broker() {
    let broker = ExclusiveNode::acquire();
    // This timeout is shorter than all eight runs together, and far longer than one.
    let impatient = "application:set_env(rabbit, consumer_timeout, 12000), \
                     application:set_env(rabbit, channel_tick_interval, 500)";
    broker.evaluate(impatient);
    let url = broker.url();
    let script = "/bin/sleep 2; echo \"$RESOURCES_KEY\"";
    let arguments = ["listen", "job.*", "--broker-url", &url, "--count", "8", "--exec", "/bin/sh"];
    let mut listener = Running::start(&[&arguments[..], &["--", "-c", script]].concat());
    assert!(listener.error_line().await.starts_with("listening to "));
    for number in 0..8 {
        let key = format!("job.{number}");
        let sent = run(&["send", &key, "--broker-url", &url]).await;
        assert!(sent.status.success(), "{}", errors(&sent));
    }
    for number in 0..8 {
        assert_eq!(listener.line().await, format!("job.{number}"));
    }
    assert_eq!(listener.ended().await.0.code(), Some(0));
}

#[tokio::test]
async fn settings_of_a_listener_are_checked_before_it_listens() {
    for (arguments, words) in [
        (&["#", "--where", "level"][..], "`level`: no operator"),
        (&["#", "--where", "cpu>much"], "one number"),
        (&["terminator_detected", "--since", "1h"], "`terminator_detected`"),
        (&["#.alert", "#.measure", "--since", "1h"], "like one of #.analysis, #.alert"),
        (&["#", "--exec", "/nowhere/page.sh"], "cannot start /nowhere/page.sh"),
        (&["#", "--exec-timeout", "1s"], "--exec"),
        (&["#", "--exec", "/bin/true", "--exec-timeout", "15m"], "at most 14m"),
        (&["#", "--", "an argument"], "--exec"),
        (&["#", "--format", "xml"], "[possible values: json, text]"),
    ] {
        let output = run(&[&["listen"], arguments].concat()).await;
        let error = errors(&output);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}: {error}");
        assert!(error.contains(words) && error.lines().count() == 1, "{error}");
    }
}

#[tokio::test]
async fn a_listener_fails_when_fewer_messages_than_its_count_came() {
    let broker = Broker::new();
    // The time includes connecting and declaring, which are slow on a busy test host.
    let without = broker.listen(&["nothing", "--for", "20s"]).await;
    let mut with = broker.listen(&["nothing", "--for", "20s", "--count", "2"]).await;
    assert_eq!(without.ended().await.0.code(), Some(0));
    let line = with.error_line().await;
    assert!(line.contains("0 of 2 messages"), "{line}");
    assert_eq!(with.ended().await.0.code(), Some(1));
}

async fn a_listener_ends_without_an_error_when_stopped_or_no_longer_read(broker: Broker) {
    let listener = broker.listen(&["#"]).await;
    assert_eq!(listener.terminate().await.0.code(), Some(0));

    let listener = broker.listen(&["noise"]).await;
    let mut child = listener.drop_output();
    broker.send(&["noise"]).await;
    let status = in_time("it ends", child.wait()).await;
    assert_eq!(status.expect("it can be waited for").code(), Some(0));
}

async fn a_message_without_a_queue_is_an_error(broker: Broker) {
    let output = run(&broker.with(&["send", "no.queue", "{}"])).await;
    let error = errors(&output);
    assert_eq!(output.status.code(), Some(1), "{error}");
    let receiver = if broker.nats.is_some() { "subscriber or stream" } else { "queue" };
    assert!(error.contains(&format!("no {receiver} receives `no.queue`")), "{error}");
    assert!(error.contains("start a listener"), "{error}");
    assert_eq!(error.lines().count(), 1, "{error}");
}

#[tokio::test]
async fn credentials_that_rabbitmq_refuses_end_every_tool_with_one_line() {
    let url = shared_broker().replace("guest:guest@", "guest:hunter2@");
    assert!(url.contains("hunter2"), "the test broker's user is guest");
    every_tool_is_refused(&url).await;
}

#[tokio::test]
async fn credentials_that_nats_refuses_end_every_tool_with_one_line() {
    let nats = Nats::start_with("authorization { user: ada, password: secret }");
    every_tool_is_refused(&nats.url_of("ada", "hunter2")).await;
}

/// `url` has the wrong password `hunter2`.
async fn every_tool_is_refused(url: &str) {
    let simulate = ["simulate", "--hosts", "1"];
    for command in [&["send", "a"][..], &["listen", "#"], &simulate, &["rejected", "list"]] {
        let quiet = ["--broker-url", url, "--log", "off"];
        let output = run(&[command, &quiet].concat()).await;
        let error = errors(&output);
        assert_eq!(output.status.code(), Some(1), "{command:?}: {error}");
        let last = error.lines().last().expect("a line");
        assert!(last.contains("refused") && !error.contains("hunter2"), "{error}");
    }
}

#[tokio::test]
async fn an_unreachable_broker_is_reported_in_time() {
    let start = Instant::now();
    for command in [&["send", "a", "--timeout", "1s"][..], &["listen", "#", "--for", "1s"]] {
        let output = run(&[command, &["--broker-url", "amqp://127.0.0.1:1/"]].concat()).await;
        let error = errors(&output);
        assert_eq!(output.status.code(), Some(1), "{command:?}: {error}");
        let last = error.lines().last().expect("a line");
        assert!(
            last.contains("cannot reach the broker at amqp://guest:***@127.0.0.1:1/"),
            "{error}"
        );
    }
    assert!(start.elapsed() < Duration::from_secs(40));
}

#[tokio::test]
async fn a_simulation_sends_a_measure_of_each_host_per_interval() {
    let broker = Broker::new();
    let mut listener = broker.listen(&["#.measure"]).await;
    let arguments = ["simulate", "--hosts", "5", "--interval", "1s", "--for", "15s"];
    let output = run(&broker.with(&arguments)).await;
    let summary = errors(&output);
    assert_eq!(output.status.code(), Some(0), "{summary}");
    let last = summary.lines().last().expect("a summary");
    assert!(last.contains("of 5 hosts"), "{summary}");
    let sampled = last.strip_prefix("sampled ").and_then(|rest| rest.split(' ').next());
    let sampled: usize = sampled.and_then(|count| count.parse().ok()).expect(last);
    let mut sequences = BTreeMap::<String, Vec<u64>>::new();
    for _ in 0..sampled {
        let message = parsed(&listener.line().await);
        let host = message["body"]["host"].as_str().expect("a host").to_owned();
        assert_eq!(message["topic"], format!("{host}.measure"));
        assert_eq!(message["body"]["interval_ms"], 1_000);
        let sequence = message["body"]["sequence"].as_u64().expect("a number");
        sequences.entry(host).or_default().push(sequence);
    }
    let hosts = (1..=5).map(|number| format!("sim-000{number}"));
    assert!(sequences.keys().cloned().eq(hosts), "{sequences:?}");
    // Samples from before the link was up may arrive in any order.
    sequences.values_mut().for_each(|host_sequences| host_sequences.sort_unstable());
    let none_is_missing = |host_sequences: &Vec<u64>| {
        host_sequences.iter().copied().eq(0..host_sequences.len() as u64)
    };
    assert!(sequences.values().all(none_is_missing), "{sequences:?}");
    // There are 15 rounds, but a test host that stalls at the end misses some.
    let counts = || sequences.values().map(Vec::len);
    let (least, most) = (counts().min().expect("hosts"), counts().max().expect("hosts"));
    assert!(least >= 8 && most <= 16 && most - least <= 1, "{sequences:?}");
    let (status, rest) = listener.terminate().await;
    assert_eq!((status.code(), rest), (Some(0), Vec::new()));
}

#[tokio::test]
async fn the_ca_of_a_nats_server_suffices_if_those_of_the_system_are_unreadable() {
    let dir = tempfile::tempdir().expect("a folder");
    let write = |name: &str, pem: String| {
        let path = dir.path().join(name);
        std::fs::write(&path, pem).expect("a file");
        path.display().to_string()
    };
    let [own, other] = [(); 2]
        .map(|()| rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a key"));
    let (ca, key) = (write("ca", own.cert.pem()), write("key", own.signing_key.serialize_pem()));
    let server = Nats::start_with(&format!(
        "tls {{ cert_file: {ca:?}, key_file: {key:?}, ca_file: {ca:?}, verify: true, timeout: 60 }}"
    ));
    let url = format!("tls://127.0.0.1:{}", server.port());
    let identity = ["--broker-cert-file", &ca, "--broker-key-file", &key];
    let outcome_with = async |trusted: &[&str]| {
        let arguments =
            [&["listen", "#.analysis", "--broker-url", &url], &identity[..], trusted].concat();
        let mut command = resources(&arguments);
        let mut listener = Running::spawn(command.env("SSL_CERT_DIR", dir.path().join("missing")));
        loop {
            let line = listener.error_line().await;
            if line.starts_with("listening to ") || line.contains("cannot connect") {
                return line;
            }
        }
    };

    let start = outcome_with(&["--broker-ca-file", &ca]).await;
    assert!(start.starts_with("listening to "), "{start}");
    let other_ca = write("other", other.cert.pem());
    let refusal = outcome_with(&["--broker-ca-file", &other_ca]).await;
    assert!(refusal.contains("invalid peer certificate"), "{refusal}");
    let advice = outcome_with(&[]).await;
    assert!(advice.contains("missing") && advice.contains("correct SSL_CERT_DIR"), "{advice}");
}
