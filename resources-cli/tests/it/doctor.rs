//! Tests `resources doctor` with real brokers.

mod nats;

use std::num::NonZeroU16;
use std::time::Duration;

use clap::Parser;
use lapin::options::QueueDeclareOptions;
use lapin::types::FieldTable;
use lapin::{Connection, ConnectionProperties};
use resources_core::bus::{Message, Source};
use resources_core::test_support::{eventually, full_measure, in_time, shared_broker};
use resources_model::contract::{Report, TraceParent};
use resources_web::{Server, WebArgs};
use serde_json::Value;
use tokio_util::sync::CancellationToken;

use crate::support::{
    Broker, Running, ended, errors, must_fit_nats, over_both_brokers, redirecting_server,
    resources, run,
};

over_both_brokers! {
    an_installation_is_checked_from_its_first_start_on
    a_named_listener_is_checked
    an_analyzer_that_hangs_is_wrong
    alerting_is_checked_by_when_the_broker_got_the_last_heartbeat
}

/// Status and text of the first finding of `check`.
fn finding(report: &Value, check: &str) -> (String, String) {
    let checks = report["checks"].as_array().expect("checks");
    let found = checks.iter().find(|finding| finding["check"] == check);
    let found = found.unwrap_or_else(|| panic!("no {check} in {report}"));
    let text = |name: &str| found[name].as_str().unwrap_or_default().to_owned();
    (text("status"), format!("{} {}", text("text"), text("advice")))
}

async fn diagnose(broker: &Broker) -> (Option<i32>, Value) {
    diagnose_with(broker, &[]).await
}

/// Runs the doctor, and returns its exit code and report. With NATS, every report is also checked
/// for RabbitMQ's terms.
async fn diagnose_with(broker: &Broker, more: &[&str]) -> (Option<i32>, Value) {
    let output = run(&broker.with(&[&["doctor", "--json", "--watch", "1s"], more].concat())).await;
    if broker.url.starts_with("nats:") {
        must_fit_nats(&(String::from_utf8_lossy(&output.stdout) + &*errors(&output)));
    }
    let report = serde_json::from_slice(&output.stdout);
    (output.status.code(), report.unwrap_or_else(|_| panic!("{}", errors(&output))))
}

/// Repeats the doctor until `is_such` holds for its report. A busy test host may need more than one
/// run to show a change.
async fn diagnose_until(
    broker: &Broker,
    what: &str,
    is_such: impl Fn(Option<i32>, &Value) -> bool,
) -> Value {
    let diagnosing = async {
        loop {
            let (code, report) = diagnose(broker).await;
            if is_such(code, &report) {
                return report;
            }
        }
    };
    in_time(what, diagnosing).await
}

async fn an_installation_is_checked_from_its_first_start_on(broker: Broker) {
    for _ in 0..2 {
        let (code, report) = diagnose(&broker).await;
        assert_eq!((code, &report["healthy"]), (Some(1), &Value::Bool(false)));
        let (status, text) = finding(&report, "topology");
        assert!(
            status == "wrong" && text.contains("does not exist"),
            "{text}: it declares nothing"
        );
    }

    // Declares everything and receives measures, as an analyzer does.
    let bus = broker.bus();
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    assert!(measures.ready().await);
    let now_ms = resources_core::service::now_ms();
    let analysis = serde_json::json!({
        "host": "web", "timestamp_ms": now_ms, "cpu_percentage": 5.0, "cpu_result": "LOW",
        "level": "LOW", "resources": [{"name": "cpu", "percentage": 5.0, "level": "LOW"}],
    });
    broker.send(&["web.analysis", &analysis.to_string()]).await;
    let (product, own_checks) = match broker.nats {
        Some(_) => ("NATS 2.", &["store"][..]),
        None => ("RabbitMQ ", &["permissions", "alarm"][..]),
    };
    let checks = ["broker", "topology", "analyzers", "rejected", "flow", "clock"];
    let checks = [&checks[..], own_checks].concat();
    let report = diagnose_until(&broker, "all checks are ok", |code, report| {
        code == Some(0) && checks.iter().all(|check| finding(report, check).0 == "ok")
    })
    .await;
    assert!(finding(&report, "alerts").1.contains("none so far"), "{report}");
    assert!(finding(&report, "version").1.contains(product), "{report}");
    let alert = serde_json::json!({
        "id": "1", "host": "web", "state": "raised", "kind": "silent", "since_ms": now_ms,
        "timestamp_ms": now_ms,
    });
    broker.send(&["web.alert", &alert.to_string()]).await;
    diagnose_until(&broker, "the alert is shown", |_, report| {
        finding(report, "alerts").1.contains("web is offline")
    })
    .await;
    let silence = serde_json::json!({
        "id": "2", "host": "web", "from_ms": now_ms, "until_ms": now_ms + 60_000, "by": "Ada",
        "timestamp_ms": now_ms,
    });
    broker.send(&["web.silence", &silence.to_string()]).await;
    let (_, text) = finding(&diagnose(&broker).await.1, "alerts");
    assert!(text.contains("web is offline"), "a silence hides no alert: {text}");

    bus.close().await;
    diagnose_until(&broker, "no analyzer is left", |code, report| {
        let (status, text) = finding(report, "analyzers");
        code == Some(1) && status == "wrong" && text.contains("start resources-analyzer")
    })
    .await;
}

async fn alerting_is_checked_by_when_the_broker_got_the_last_heartbeat(broker: Broker) {
    let bus = broker.bus();
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    assert!(measures.ready().await);
    let (status, text) = finding(&diagnose(&broker).await.1, "alerting");
    assert!(status == "warning" && text.contains("is off"), "{text}");
    let sign = async |timestamp_ms: u64, every_ms: u64| {
        let target = serde_json::json!({
            "name": "phone", "kind": "ntfy", "last_failure": "401", "failing_since_ms": 1,
        });
        let body = serde_json::json!({
            "hosts": [], "rules": [], "notifications": [], "known_since_ms": 0,
            "timestamp_ms": timestamp_ms, "sign_of_life": {"every_ms": every_ms, "targets": [target]},
        });
        let topic = Report::KEY.parse().expect("a topic");
        let message = Message::json(topic, &body, timestamp_ms, TraceParent::begin());
        bus.publisher().publish_until_confirmed(&message.expect("JSON")).await.expect("a confirm");
    };
    let now_ms = resources_core::service::now_ms();
    sign(now_ms - 3_600_000, 15_000).await;
    let report =
        diagnose_until(&broker, "it is on", |_, report| finding(report, "alerting").0 == "ok")
            .await;
    let (status, text) = finding(&report, "notification");
    assert!(status == "wrong" && text.contains("phone") && text.contains("401"), "{text}");
    sign(now_ms + 3_600_000, 100).await;
    diagnose_until(&broker, "it is off", |_, report| finding(report, "alerting").0 == "wrong")
        .await;
    bus.close().await;
}

async fn a_named_listener_is_checked(broker: Broker) {
    let check =
        async || finding(&diagnose_with(&broker, &["--listener", "pager"]).await.1, "listeners");
    assert_eq!(check().await.0, "wrong");
    let bus = broker.bus();
    let patterns = vec!["ring".parse().expect("a pattern")];
    let source = Source::Named { name: "pager".parse().expect("a name"), patterns };
    let mut listener = bus.subscribe(source, NonZeroU16::MIN);
    assert!(listener.ready().await);
    let (status, text) = check().await;
    assert!(status == "ok" && text.contains(" 1; events waiting: 0"), "{text}");
    bus.close().await;
    broker.send(&["ring"]).await;
    eventually("no program listens, and one event waits", async || {
        let (status, text) = check().await;
        status == "wrong" && text.contains("pager`: 1")
    })
    .await;
}

#[tokio::test]
async fn a_queue_with_other_arguments_is_reported() {
    let broker = Broker::new();
    let connection = Connection::connect(shared_broker(), ConnectionProperties::default());
    let connection = connection.await.expect("the broker answers");
    let channel = connection.create_channel().await.expect("a channel");
    let (name, options) = (
        format!("{}.measures", broker.exchange),
        QueueDeclareOptions { durable: true, ..Default::default() },
    );
    let declared = channel.queue_declare(name.as_str().into(), options, FieldTable::default());
    declared.await.expect("a classic queue");
    let (_, report) = diagnose(&broker).await;
    let (status, text) = finding(&report, "topology");
    assert!(status == "wrong", "the exchange does not exist: {text}");
    let checks = report["checks"].as_array().expect("checks");
    let different = checks.iter().any(|finding| {
        let text = finding["text"].as_str().unwrap_or_default();
        text.contains(".measures`") && text.contains("declared with different arguments")
    });
    assert!(different, "{report}");
}

#[tokio::test]
async fn an_unreachable_broker_and_server_are_one_line_each() {
    let arguments =
        ["doctor", "--broker-url", "amqp://a:hunter2@127.0.0.1:1/", "--web", "http://127.0.0.1:1/"];
    let output = run(&arguments).await;
    let lines = String::from_utf8(output.stdout.clone()).expect("UTF-8");
    assert_eq!(output.status.code(), Some(1));
    assert!(errors(&output).contains("found 2 problems"), "{}", errors(&output));
    assert_eq!(lines.lines().count(), 2, "{lines}");
    assert!(lines.lines().all(|line| line.starts_with("wrong ")) && !lines.contains("hunter2"));
}

#[tokio::test]
async fn in_compose_the_web_server_is_checked_through_its_socket_or_named_as_unchecked() {
    let dir = tempfile::tempdir().expect("a directory");
    let socket = dir.path().join("api");
    let socket = socket.to_str().expect("UTF-8");
    let shared = [("RESOURCES_LOCAL_SOCKET", socket), ("RESOURCES_BASE_PATH", "/monitor")];
    let compose = [&shared[..], &[("RESOURCES_HUB_IN_COMPOSE", "true")]].concat();
    let diagnose = async |variables: &[(&str, &str)]| -> Value {
        let mut doctor = resources(&["doctor", "--json", "--broker-url", "amqp://127.0.0.1:1/"]);
        let output = ended(doctor.envs(variables.to_vec()).spawn().expect("it starts")).await;
        serde_json::from_slice(&output.stdout).expect("a report")
    };
    for (variables, advice) in [(&[][..], "--web"), (&compose[2..], "broker's container")] {
        let (status, text) = finding(&diagnose(variables).await, "hosts");
        assert!(
            status == "warning" && text.contains("not checked") && text.contains(advice),
            "{text}"
        );
    }
    assert_eq!(finding(&diagnose(&compose).await, "web").0, "wrong");

    // The hub has been opened to the network, and waits for its first admin.
    let mut up = resources(&["up", "--listen=127.0.0.1:0", "--login=required", "--users"]);
    let hub = Running::spawn(up.arg(dir.path().join("users.sqlite")).envs(shared));
    eventually("the web server and its host are seen", async || {
        let report = diagnose(&compose).await;
        finding(&report, "web").0 == "ok"
            && finding(&report, "hosts").1.contains("1 host is online")
    })
    .await;
    let (status, text) = finding(&diagnose(&compose).await, "sign-in");
    assert!(status == "wrong" && text.contains("create the first admin"), "{text}");
    hub.terminate().await;
}

#[tokio::test]
async fn an_address_without_https_is_reported_with_the_right_one() {
    let web = redirecting_server().await;
    let output =
        run(&["doctor", "--json", "--broker-url", "amqp://127.0.0.1:1/", "--web", &web]).await;
    let report = serde_json::from_slice(&output.stdout).expect("a report");
    let (status, text) = finding(&report, "web");
    assert!(status == "wrong" && text.contains("--web https://hub.example.com/monitor/"), "{text}");
}

async fn an_analyzer_that_hangs_is_wrong(broker: Broker) {
    let bus = broker.bus();
    let mut hanging = bus.subscribe(Source::Measures, NonZeroU16::MAX);
    assert!(hanging.ready().await);
    let tracker = bus.publisher();
    let publishing = tokio::spawn(async move {
        for sequence in 0..u64::MAX {
            let topic = "web.measure".parse().expect("a topic");
            let measure = full_measure("web", sequence);
            let message = Message::json(topic, &measure, 7, TraceParent::begin());
            let confirm = tracker.publish_until_confirmed(&message.expect("JSON")).await;
            confirm.expect("a confirm");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    });
    let report = diagnose_until(&broker, "measures are published", |_, report| {
        report.to_string().contains("nothing was analysed")
    })
    .await;
    assert_eq!(finding(&report, "measures").0, "wrong");
    assert_eq!(finding(&report, "analyzers").0, "ok", "the queue does not show it");
    publishing.abort();
    bus.close().await;
}

#[derive(Parser)]
struct Web {
    #[command(flatten)]
    web: WebArgs,
}

#[tokio::test]
async fn offline_hosts_and_shared_names_are_listed_and_a_missing_base_path_is_named() {
    let broker = Broker::new();
    let bus = broker.bus();
    let arguments = ["test", "--listen=127.0.0.1:0", "--history=memory", "--base-path=/monitor"];
    let settings = Web::parse_from(arguments).web.settings().expect("settings");
    let server = Server::bind(settings, bus.clone()).await.expect("a free port");
    let address = server.address();
    let stop = CancellationToken::new();
    let serving = tokio::spawn(server.run(stop.clone()));

    let now_ms = resources_core::service::now_ms();
    for (host, ago_ms, more) in [
        ("web", 0, r#""interval_ms":3600000"#),
        ("db", 120_000, r#""interval_ms":1000,"stopping":true"#),
    ] {
        let timestamp_ms = now_ms - ago_ms;
        let analysis = format!(
            r#"{{"host":"{host}","timestamp_ms":{timestamp_ms},"cpu_percentage":5,
            "cpu_result":"LOW","level":"LOW",{more}}}"#
        );
        broker.send(&[&format!("{host}.analysis"), &analysis]).await;
    }
    for (host, kind, resource) in [("db", "stopped", None), ("web", "failed", Some("host-name"))] {
        let alert = serde_json::json!({
            "id": host, "host": host, "state": "raised", "kind": kind, "resource": resource,
            "since_ms": now_ms, "timestamp_ms": now_ms,
        });
        broker.send(&[&format!("{host}.alert"), &alert.to_string()]).await;
    }
    let check = async |path: &str, check: &str| {
        let url = format!("http://{address}{path}");
        let arguments = broker.with(&["doctor", "--json", "--watch", "1s", "--web", &url]);
        let report = serde_json::from_slice(&run(&arguments).await.stdout).expect("a report");
        finding(&report, check)
    };
    let (status, text) = check("/", "web").await;
    assert!(status == "wrong" && text.contains(&format!("http://{address}/monitor/")), "{text}");
    eventually("the silent host is listed", async || {
        let (status, text) = check("/monitor", "hosts").await;
        status == "warning" && text.contains("db is offline") && text.contains("was stopped")
    })
    .await;
    assert!(check("/monitor", "names").await.1.contains("two hosts use the name web"));
    stop.cancel();
    in_time("the server stops", serving).await.expect("no panic").expect("no error");
    bus.close().await;
}
