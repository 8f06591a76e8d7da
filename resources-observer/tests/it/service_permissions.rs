//! Tests the program with credentials that have only the permissions that
//! `docs/internals/brokers.md` gives it.

use std::num::NonZeroU16;
use std::path::Path;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use resources_core::bus::{Delivery, Message, Publisher, Source, Start, Subscription};
use resources_core::service::now_ms;
use resources_core::test_support::{VirtualHost, in_time, open_bus, past_reports};
use resources_model::contract::{Alert, Topic, TraceParent};

const PREFETCH: NonZeroU16 = NonZeroU16::new(100).unwrap();

/// An alert that takes longer than this was held up, even on a busy host.
const HELD_UP: Duration = Duration::from_secs(20);

/// The permissions to configure, write and read, as in `docs/internals/brokers.md`.
const PERMISSIONS: [&str; 3] =
    ["^$", r"^resources(\.rejected)?$", r"^resources\.(analyses|alerts)$"];

/// The permissions do not cover the routing key of this channel.
const RULES: &str = r#"
default.cpu = { raise = 90, hold = "0s" }
# Each host sends once, however long the test takes.
default.silent.enabled = false
pipeline.enabled = false
[reaction.chat]
type = "publish"
key = "chat.alerts"
[[route]]
to = ["chat"]
group = "0s"
"#;

struct Program(Child);

impl Drop for Program {
    fn drop(&mut self) {
        self.0.kill().ok();
        self.0.wait().ok();
    }
}

fn start(dir: &Path, url: &str) -> Program {
    let rules = dir.join("rules.toml");
    std::fs::write(&rules, RULES).expect("a file");
    let child = Command::new(env!("CARGO_BIN_EXE_resources-observer"))
        .args(["--broker-url", url, "--state", "memory", "--log", "warn", "--rules"])
        .arg(rules)
        .env_clear()
        .spawn();
    Program(child.expect("the program starts"))
}

fn message(topic: &str) -> Message {
    let (host, _) = topic.rsplit_once('.').expect("a host");
    let body = serde_json::json!({
        "host": host, "timestamp_ms": now_ms(), "cpu_percentage": 99, "cpu_result": "HIGH",
        "level": "HIGH", "resources": [{"name": "cpu", "percentage": 99, "level": "HIGH"}],
    });
    Message {
        topic: Topic::new(topic).expect("a topic"),
        body: body.to_string().into(),
        timestamp_ms: now_ms(),
        trace: TraceParent::begin(),
    }
}

async fn publish(publisher: &Publisher, topic: &str) {
    let message = message(topic);
    in_time(topic, publisher.publish_until_confirmed(&message)).await.expect("a queue");
}

/// Returns the next alert about a host, and skips the alert about the failing channel.
async fn alert_of_host(alerts: &mut Subscription) -> Delivery {
    loop {
        let delivery = in_time("an alert", past_reports(alerts)).await.expect("the bus is up");
        if !delivery.topic.starts_with(Alert::PIPELINE) {
            return delivery;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_observer_may_read_analyses_and_publish_alerts_and_nothing_else() {
    let broker = VirtualHost::new();
    // The analyzer has the permission to declare the streams.
    let analyzer = open_bus(&broker.url(), "resources");
    publish(&analyzer.publisher(), "web.analysis").await;
    let user = broker.add_user(PERMISSIONS);
    broker.ctl(&["set_topic_permissions", &user, "resources", r"\.alert$", "^$"]);
    let dir = tempfile::tempdir().expect("a folder");
    let url = broker.url_of(&user, "secret");
    let program = start(dir.path(), &url);
    let mut alerts = analyzer.subscribe(Source::Alerts(Start::First), PREFETCH);
    let delivery = alert_of_host(&mut alerts).await;
    assert!(Alert::decode(&delivery.topic, &delivery.body).is_ok(), "{delivery:?}");

    // A channel that may not publish to its key fails at once, and holds up no alert.
    let mut rejected = analyzer.subscribe(Source::Rejected, PREFETCH);
    for host in ["db", "mail", "cache"] {
        let begun = Instant::now();
        let rejection = in_time("a notification", rejected.next()).await.expect("the bus is up");
        assert!(begun.elapsed() < HELD_UP, "{:?}", begun.elapsed());
        assert_eq!(&*rejection.topic, "chat.notification");
        let reason = rejection.rejection.expect("a reason");
        // The refused heartbeat shares the link, and may break it during a try.
        assert!(reason.contains("refused: ACCESS_REFUSED"), "{reason}");
        assert!(reason.contains("chat.alerts"), "{reason}");
        rejected.acknowledge_through(rejection.receipt).await;
        let begun = Instant::now();
        publish(&analyzer.publisher(), &format!("{host}.analysis")).await;
        let delivery = alert_of_host(&mut alerts).await;
        assert_eq!(&*delivery.topic, format!("{host}.alert"));
        assert!(begun.elapsed() < HELD_UP, "{:?}", begun.elapsed());
    }
    drop(rejected);

    // A notification that cannot even be rejected holds up no alert either.
    broker.ctl(&["set_permissions", &user, "^$", "^resources$", PERMISSIONS[2]]);
    for host in ["proxy", "store", "queue"] {
        let begun = Instant::now();
        publish(&analyzer.publisher(), &format!("{host}.analysis")).await;
        let delivery = alert_of_host(&mut alerts).await;
        assert_eq!(&*delivery.topic, format!("{host}.alert"));
        assert!(begun.elapsed() < HELD_UP, "{:?}", begun.elapsed());
    }
    drop(program);

    for topic in ["web.measure", "web.analysis"] {
        let observer = open_bus(&url, "resources");
        publish(&observer.publisher(), "web.alert").await;
        let refused = in_time(topic, observer.publisher().publish(&message(topic))).await;
        assert!(refused.is_err(), "{topic} must be refused");
        observer.close().await;
    }
    let observer = open_bus(&url, "resources");
    let mut measures = observer.subscribe(Source::Measures, PREFETCH);
    tokio::select! {
        reason = in_time("the refusal", observer.refused()) => {
            assert!(reason.contains("access to queue"), "{reason}");
        }
        delivery = measures.next() => panic!("it read {delivery:?}"),
    }
    drop(measures);
    observer.close().await;
    analyzer.close().await;
}
