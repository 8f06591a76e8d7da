//! Tests the real program with a real broker, while the program is killed or the broker fails.

use std::collections::BTreeMap;
use std::num::NonZeroU16;
use std::path::Path;
use std::process::{Child, Command};
use std::time::Duration;

use resources_core::bus::{Bus, Message, Publisher, Source, Start};
use resources_core::service::now_ms;
use resources_core::test_support::{
    ExclusiveNode, Mode, Proxy, eventually, in_time, open_bus, past_reports, shared_broker,
    unique_exchange,
};
use resources_model::contract::{Alert, AlertKind, AlertState, Topic, TraceParent};
use tokio::time::timeout;

const PREFETCH: NonZeroU16 = NonZeroU16::new(1_000).unwrap();

/// The alert about the pipeline comes later than the 15 s after which a host is offline. Its
/// notification creates a file.
const RULES: &str = r#"
[default]
cpu = { raise = 90, clear = 50, hold = "0s", clear_hold = "0s" }
flapping = { enabled = false }
clock = { enabled = false }

[pipeline]
after = "16s"

[reaction.note]
type = "exec"
command = ["/bin/touch", "FOLDER/notified"]

[[route]]
where = "kind=pipeline"
to = ["note"]
group = "0s"
"#;

/// The program under test.
struct Program(Child);

impl Program {
    fn start(dir: &Path, url: &str, exchange: &str) -> Self {
        let rules = RULES.replace("FOLDER", dir.to_str().expect("UTF-8"));
        std::fs::write(dir.join("rules.toml"), rules).expect("a file");
        let file = |name: &str| dir.join(name).display().to_string();
        let child = Command::new(env!("CARGO_BIN_EXE_resources-observer"))
            .args(["--broker-url", url, "--exchange", exchange])
            .args(["--rules", &file("rules.toml"), "--state", &file("state.sqlite")])
            .args(["--log", "warn"])
            .env_clear()
            .spawn()
            .expect("the program starts");
        Self(child)
    }

    /// Kills the program as `kill -9` does.
    fn kill(mut self) {
        self.0.kill().expect("it runs");
        self.0.wait().expect("it ends");
    }
}

async fn publish(publisher: &Publisher, host: &str, sequence: u64, cpu: u64) {
    let body = serde_json::json!({
        "cpu_result": "LOW", "level": "LOW", "cpu_percentage": cpu, "host": host, "run": "r",
        "sequence": sequence, "timestamp_ms": now_ms(), "interval_ms": 1000,
        "resources": [{"name": "cpu", "percentage": cpu, "level": "LOW"}],
    });
    let message = Message {
        topic: Topic::new(&format!("{host}.analysis")).expect("a topic"),
        body: body.to_string().into_bytes().into(),
        timestamp_ms: now_ms(),
        trace: TraceParent::begin(),
    };
    in_time("it is confirmed", publisher.publish_until_confirmed(&message)).await.expect("a queue");
}

/// Returns all threshold alerts until each of `hosts` was cleared often enough. Duplicates are
/// dropped, as any reader does.
async fn alerts(bus: &Bus, hosts: usize, episodes: usize) -> BTreeMap<String, Vec<Alert>> {
    let mut stream = bus.subscribe(Source::Alerts(Start::First), PREFETCH);
    let mut by_host: BTreeMap<String, Vec<Alert>> = BTreeMap::new();
    let whole = |by_host: &BTreeMap<String, Vec<Alert>>| {
        by_host.len() == hosts && by_host.values().all(|alerts| alerts.len() >= 2 * episodes)
    };
    while !whole(&by_host) {
        let delivery = in_time("an alert", past_reports(&mut stream)).await.expect("the bus is up");
        let alert = Alert::decode(&delivery.topic, &delivery.body).expect("an alert");
        stream.acknowledge_through(delivery.receipt).await;
        if alert.kind == AlertKind::Level {
            let known = by_host.entry(alert.host.to_string()).or_default();
            if !known.contains(&alert) {
                known.push(alert);
            }
        }
    }
    by_host
}

#[tokio::test(flavor = "multi_thread")]
async fn an_observer_killed_at_any_time_raises_each_alert_once() {
    const HOSTS: usize = 20;
    const EPISODES: usize = 12;
    let (url, exchange) = (shared_broker(), unique_exchange());
    let bus = open_bus(url, &exchange);
    let publisher = bus.publisher();
    let dir = tempfile::tempdir().expect("a folder");
    let mut program = Program::start(dir.path(), url, &exchange);
    let mut sequence = 0;
    for episode in 0..EPISODES {
        for cpu in [99, 99, 1, 1] {
            for host in 0..HOSTS {
                publish(&publisher, &format!("host-{host}"), sequence, cpu).await;
            }
            sequence += 1;
        }
        if episode == 0 {
            // An observer that has never stored anything would first read the active alerts from
            // the stream.
            alerts_until(&bus, 1).await;
        }
        // Kill it at another moment each time: before it reads, while it stores, after it
        // published.
        tokio::time::sleep(Duration::from_millis(17 * episode as u64 * 3)).await;
        program.kill();
        program = Program::start(dir.path(), url, &exchange);
    }
    for (host, alerts) in alerts(&bus, HOSTS, EPISODES).await {
        let states: Vec<_> = alerts.iter().map(|alert| alert.state).collect();
        let expected = [AlertState::Raised, AlertState::Cleared].repeat(EPISODES);
        assert_eq!(states, expected, "{host}");
        for episode in alerts.chunks(2) {
            assert_eq!(episode[0].id, episode[1].id);
        }
    }
    program.kill();
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_broker_outage_is_one_alert_and_no_host_is_offline() {
    let (proxy, exchange) = (Proxy::of_shared_broker().await, unique_exchange());
    let bus = open_bus(shared_broker(), &exchange);
    let publisher = bus.publisher();
    let dir = tempfile::tempdir().expect("a folder");
    let program = Program::start(dir.path(), &proxy.url(""), &exchange);
    for host in ["a", "b", "c"] {
        publish(&publisher, host, 0, 99).await;
    }
    assert_eq!(alerts_until(&bus, 3).await.len(), 3, "they are judged");
    proxy.set(Mode::Cut);
    let notified = dir.path().join("notified");
    eventually("people are notified without the broker", async || notified.exists()).await;
    proxy.set(Mode::Pass);
    for sequence in 1..=30 {
        for host in ["a", "b", "c"] {
            publish(&publisher, host, sequence, 99).await;
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    let alerts = alerts_until(&bus, 5).await;
    let others: Vec<_> = alerts
        .iter()
        .filter(|alert| alert.kind != AlertKind::Level)
        .map(|alert| (alert.kind, alert.state))
        .collect();
    let expected =
        [AlertState::Raised, AlertState::Cleared].map(|state| (AlertKind::Pipeline, state));
    assert_eq!(others, expected);
    program.kill();
    bus.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_only_host_is_not_reported_offline_while_the_broker_blocks() {
    let broker = ExclusiveNode::acquire();
    let bus = open_bus(&broker.url(), "resources");
    let publisher = bus.publisher();
    let dir = tempfile::tempdir().expect("a folder");
    let program = Program::start(dir.path(), &broker.url(), "resources");
    publish(&publisher, "only", 0, 99).await;
    alerts_until(&bus, 1).await;
    publish(&publisher, "only", 1, 99).await;
    broker.set_memory_alarm(true);
    let notified = dir.path().join("notified");
    eventually("people are notified without the broker", async || notified.exists()).await;
    broker.set_memory_alarm(false);
    let kinds: Vec<_> = alerts_until(&bus, 2).await.iter().map(|alert| alert.kind).collect();
    // The host sends nothing more, so it is reported as offline later.
    let mut before_it = kinds.iter().take_while(|kind| **kind != AlertKind::Silent);
    assert!(before_it.any(|kind| *kind == AlertKind::Pipeline), "{kinds:?}");
    program.kill();
    bus.close().await;
}

/// Returns the first `count` alerts, and any that follow within a moment. Reminders, which correct
/// the cause of an outage, are left out.
async fn alerts_until(bus: &Bus, count: usize) -> Vec<Alert> {
    let mut stream = bus.subscribe(Source::Alerts(Start::First), PREFETCH);
    let mut alerts: Vec<Alert> = Vec::new();
    while alerts.len() < count {
        let delivery = in_time("an alert", past_reports(&mut stream)).await.expect("the bus is up");
        let alert = Alert::decode(&delivery.topic, &delivery.body).expect("an alert");
        stream.acknowledge_through(delivery.receipt).await;
        if alert.repeat.is_none() && !alerts.contains(&alert) {
            alerts.push(alert);
        }
    }
    // Any surplus alert would follow at once.
    while let Ok(Some(delivery)) = timeout(Duration::from_secs(2), past_reports(&mut stream)).await
    {
        let alert = Alert::decode(&delivery.topic, &delivery.body).expect("an alert");
        if alert.repeat.is_none() && !alerts.contains(&alert) {
            alerts.push(alert);
        }
    }
    alerts
}
