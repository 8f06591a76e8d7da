//! Tests `resources host` and `resources certificate` with a dedicated broker: a host is added,
//! renamed and removed.

mod adding;
mod nats;
mod record;
mod serving;
mod test_host;
mod upgrade;

use std::fs;
use std::num::NonZeroU16;
use std::process::Output;
use std::time::Duration;

use resources_analyzer::{LevelRules, Settings};
use resources_core::bus::{Bus, Message, PublishError, Publisher, Source, Subscription, TlsFiles};
use resources_core::test_support::{
    RabbitMq, ServerTls, bus_config, full_measure, in_time, open_bus,
};
use resources_model::contract::TraceParent;
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::{Child, Command};
use tokio_util::sync::CancellationToken;
use url::Url;

use self::test_host::TestHost;
use crate::support::{Running, ended, errors, resources, run};

/// The script that hosts get instead of a real tracker.
const TRACKER: &str = "#!/bin/sh\necho tracker\n";

/// The host that runs the broker.
struct Hub<B> {
    broker: B,
    /// Holds the hub's certificates and the tracker.
    dir: TempDir,
}

/// A broker that the hub's commands can manage.
trait Broker {
    /// The services' broker URL.
    fn services_url(&self) -> String;

    /// Adds any other environment variables that `resources host` needs.
    fn prepare(&self, _command: &mut Command) {}
}

impl Broker for RabbitMq {
    fn services_url(&self) -> String {
        self.url()
    }

    fn prepare(&self, command: &mut Command) {
        // Put RabbitMQ's plain scripts first, because the wrappers switch to another user.
        let path = std::env::var("PATH").expect("a path");
        let tls_port = Url::parse(&self.tls_url()).expect("a URL").port().expect("a port");
        command
            .env("RESOURCES_HUB_BROKER_PORT", tls_port.to_string())
            .env("PATH", format!("/usr/lib/rabbitmq/bin:/opt/rabbitmq/sbin:{path}"));
        self.environment(command.as_std_mut());
    }
}

impl Hub<RabbitMq> {
    async fn with_rabbitmq() -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        let tls = dir.path().join("tls");
        let made = run(&["certificate", "--folder", tls.to_str().expect("UTF-8"), "renew"]).await;
        let table = String::from_utf8_lossy(&made.stdout);
        assert!(table.contains("127.0.0.1") && table.contains("localhost"), "{}", errors(&made));
        let read = |name: &str| fs::read_to_string(tls.join(name)).expect("a PEM file");
        let broker = RabbitMq::start_with_tls(&ServerTls {
            authority: read("authority.pem"),
            chain: read("broker/certificate.pem"),
            key: read("broker/key.pem"),
        });
        Self::new(broker, dir)
    }
}

impl<B: Broker> Hub<B> {
    fn new(broker: B, dir: TempDir) -> Self {
        fs::write(dir.path().join("tracker"), TRACKER).expect("written");
        Self { broker, dir }
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).to_str().expect("UTF-8").to_owned()
    }

    /// Builds a `resources host` command that uses this certificates directory.
    fn command(&self, arguments: &[&str], tls_dir: &str) -> Command {
        let mut command = resources(&[&["host", "--certificates", tls_dir], arguments].concat());
        command
            .env("RESOURCES_BROKER_URL", self.broker.services_url())
            // Trust no system CA, to show that the hub's own is enough.
            .env("SSL_CERT_FILE", "/dev/null");
        self.broker.prepare(&mut command);
        command
    }

    async fn run(&self, arguments: &[&str]) -> String {
        printed(self.command(arguments, &self.path("tls"))).await
    }

    /// Like `command`, for adding or renaming a host.
    fn adding(&self, arguments: &[&str], tls_dir: &str) -> Command {
        let tracker = self.path("tracker");
        let options = ["--address", "127.0.0.1", "--port", "0", "--tracker", &tracker];
        self.command(&[arguments, &options].concat(), tls_dir)
    }

    /// Runs a command that must fail before it prints an install command, and returns its error.
    async fn rejection(&self, arguments: &[&str], tls_dir: &str) -> String {
        let mut command = self.adding(arguments, tls_dir);
        let output = ended(command.spawn().expect("the program starts")).await;
        assert!(!output.status.success() && output.stdout.is_empty(), "{output:?}");
        errors(&output)
    }

    /// Runs a command with `--print`, and returns the installer.
    async fn installer(&self, arguments: &[&str], tls_dir: &str) -> String {
        printed(self.adding(arguments, tls_dir)).await
    }

    /// Starts a command that waits for a host. Returns it with the install command.
    async fn start_adding(&self, arguments: &[&str]) -> (Running, String) {
        start_and_read_command(self.adding(arguments, &self.path("tls"))).await
    }

    /// Connects with the credentials in `script`, which work only if the hub's CA is trusted.
    async fn connect_as(&self, script: &str) -> Bus {
        let url = in_installer(script, r#"printf %s "$broker_url""#).await;
        let mut config = bus_config(&url, "resources");
        let authorities = Some(in_installer(script, "authority").await);
        config.tls = TlsFiles { authorities, identity: None };
        Bus::open(config)
    }
}

/// Starts `command`, and returns it with the first install command that it prints.
async fn start_and_read_command(mut command: Command) -> (Running, String) {
    let mut running = Running::spawn(&mut command);
    loop {
        let line = running.line().await;
        if line.starts_with("    curl ") {
            return (running, line.trim().to_owned());
        }
    }
}

/// What `command` prints when it succeeds.
async fn printed(mut command: Command) -> String {
    let output = ended(command.spawn().expect("the program starts")).await;
    assert!(output.status.success(), "{command:?}: {}", errors(&output));
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Runs the part of `line` that downloads the installer, on a host with the hostname `name`.
async fn fetch(line: &str, name: &str) -> Output {
    let curl = line.strip_suffix(" | sudo sh").expect("it is piped to a shell");
    let curl = curl.replace("$(uname -n)", name);
    Command::new("sh").args(["-c", &curl]).output().await.expect("sh runs")
}

async fn fetched(line: &str, name: &str) -> String {
    let output = fetch(line, name).await;
    assert!(output.status.success(), "{}", errors(&output));
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Runs `commands` with an installer's functions, and returns their output. The installer's lines
/// that check and change the host are left out.
async fn in_installer(script: &str, commands: &str) -> String {
    let functions = script.strip_suffix("\nmain\n").expect("the last line starts it");
    let functions = functions.replace("\ncheck_machine\n", "\n");
    let script = format!("{functions}\n{commands}");
    let output = Command::new("sh").args(["-c", &script]).output().await.expect("sh runs");
    assert!(output.status.success(), "{}", errors(&output));
    String::from_utf8(output.stdout).expect("UTF-8")
}

async fn publish(publisher: &Publisher, host: &str, sequence: u64) -> Result<(), PublishError> {
    let topic = format!("{host}.measure").parse().expect("a topic");
    let message = Message::json(topic, &full_measure(host, sequence), 0, TraceParent::begin());
    publisher.publish_until_confirmed(&message.expect("JSON")).await
}

/// Sends samples of `host` until `command` and its `installer` report that it is live.
async fn send_until_live(command: Running, installer: Child, bus: &Bus, host: &str) {
    send_until_ended(command, bus, host).await;
    let output = ended(installer).await;
    assert!(output.status.success() && output.stdout.ends_with(b" is live\n"), "{output:?}");
}

async fn send_until_ended(command: Running, bus: &Bus, host: &str) {
    tokio::select! {
        (status, rest) = command.ended() => {
            assert!(status.success(), "{rest:?}");
            assert_eq!(rest.last(), Some(&format!("waiting … {host} is live")));
        }
        () = keep_sending(bus, host) => panic!("it sends without an end"),
    }
}

async fn keep_sending(bus: &Bus, host: &str) {
    let publisher = bus.publisher();
    for sequence in 0.. {
        // NATS can briefly have no route while the command changes its accounts. A tracker then
        // tries again too, and the command ends only once a sample has arrived.
        let published = publish(&publisher, host, sequence).await;
        assert!(matches!(published, Ok(()) | Err(PublishError::Unroutable(_))), "{published:?}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

async fn is_refused(bus: &Bus, host: &str) -> bool {
    let publisher = bus.isolated_publisher();
    let published = in_time("an answer", publish(&publisher, host, 0)).await;
    matches!(published, Err(PublishError::Refused(_)))
}

/// The new name in the next removal.
async fn successor(removals: &mut Subscription) -> Value {
    let removal = in_time("the removal", removals.next()).await.expect("the bus is open");
    let removal: Value = serde_json::from_slice(&removal.body).expect("JSON");
    removal["successor"].clone()
}

async fn add_rename_and_remove(hub: &Hub<impl Broker>) {
    let services = open_bus(&hub.broker.services_url(), "resources");
    let patterns = vec!["*.removal".parse().expect("a pattern")];
    let mut removals = services.subscribe(Source::Patterns(patterns), NonZeroU16::MAX);
    assert!(in_time("the subscription", removals.ready()).await);
    let stop = CancellationToken::new();
    let settings = Settings::new(LevelRules::default());
    let analyzer = tokio::spawn(resources_analyzer::run(settings, services.clone(), stop.clone()));

    let (add, line) = hub.start_adding(&["add", "web-01"]).await;
    let pin = line.split('\'').find(|part| part.starts_with("sha256//")).expect("a pin");
    let other_pin = format!("sha256//{}=", "A".repeat(43));
    let output = fetch(&line.replace(pin, &other_pin), "web-01").await;
    assert!(!output.status.success() && output.stdout.is_empty(), "the key of another hub");
    let other_code = line.replace("/$(uname -n)", "0/$(uname -n)");
    for (line, name, reason) in [
        (&other_code, "web-01", "does not know this install command"),
        (&line, "db-01", "this host calls itself db-01, but the command is for web-01"),
    ] {
        let script = fetched(line, name).await;
        assert!(script.contains(reason) && !script.contains("broker_url"), "{script}");
    }
    let script = fetched(&line, "web-01").await;
    assert_eq!(in_installer(&script, "program resources-tracker").await, TRACKER);
    // A missing prerequisite is reported before the program has been downloaded.
    let (beginning, _) = script.split_once("\nprogram() {").expect("it has the program");
    let beginning = format!("id() {{ echo 1000; }}\n{beginning}");
    let output = Command::new("sh").args(["-c", &beginning]).output().await.expect("sh runs");
    assert!(errors(&output).contains("only root can install the tracker"), "{output:?}");
    let test_host = TestHost::new();
    let installer = test_host.install(&script).await;
    let again = fetched(&line, "web-01").await;
    assert!(again.contains("already used") && !again.contains("broker_url"), "{again}");
    let tracker = test_host.tracker();
    send_until_live(add, installer, &tracker, "web-01").await;
    assert!(is_refused(&tracker, "db-01").await);
    let list: Value = serde_json::from_str(&hub.run(&["list", "--json"]).await).expect("one line");
    assert_eq!(list, serde_json::json!({ "host": "web-01", "connected_from": "127.0.0.1" }));
    tracker.close().await;

    let (rename, line) = hub.start_adding(&["rename", "web-01", "store-01"]).await;
    let installer = test_host.install(&fetched(&line, "web-01").await).await;
    let tracker = test_host.tracker();
    send_until_live(rename, installer, &tracker, "store-01").await;
    assert_eq!(successor(&mut removals).await, "store-01");
    assert!(is_refused(&tracker, "web-01").await);

    let tls_dir = hub.path("tls");
    let rename = ["rename", "store-01", "mail-01"];
    let merge = [&rename[..], &["--merge"]].concat();
    // This is the state after a rename that was interrupted once the host was live.
    let script = hub.installer(&["add", "mail-01", "--print"], &tls_dir).await;
    for (arguments, reason) in [(&rename[..], "--merge"), (&merge[..], "still connected")] {
        let rejection = hub.rejection(arguments, &tls_dir).await;
        assert!(rejection.contains(reason), "{rejection}");
    }
    tracker.close().await;
    let tracker = hub.connect_as(&script).await;
    let merging = Running::spawn(&mut hub.adding(&merge, &tls_dir));
    send_until_ended(merging, &tracker, "mail-01").await;
    assert_eq!(successor(&mut removals).await, "mail-01");

    // Send with the services' credentials, as the hub's own tracker does.
    let analyses = vec!["nas.analysis".parse().expect("a pattern")];
    let mut analyses = services.subscribe(Source::Patterns(analyses), NonZeroU16::MIN);
    assert!(in_time("the subscription", analyses.ready()).await);
    publish(&services.publisher(), "nas", 0).await.expect("a confirm");
    in_time("its analysis", analyses.next()).await;
    for arguments in [&["add", "nas", "--print"][..], &["rename", "mail-01", "NAS"]] {
        // Keep sending, because only recent senders count and a busy test host starts the command
        // slowly.
        let rejection = tokio::select! {
            rejection = hub.rejection(arguments, &tls_dir) => rejection,
            () = keep_sending(&services, "nas") => panic!("it sends without an end"),
        };
        assert!(rejection.contains("a host called nas has reported to this hub"), "{rejection}");
    }

    let missing = hub.run(&["remove", "mial-01"]).await;
    assert!(missing.contains("no host called mial-01 has credentials"), "{missing}");
    let removed = hub.run(&["remove", "mail-01"]).await;
    assert!(removed.contains("can no longer connect"), "{removed}");
    let mut link = tracker.link();
    in_time("its connection ends", link.wait_for(|link| !link.state.is_up()))
        .await
        .expect("a link");
    assert!(hub.run(&["list"]).await.contains("no other host"));
    tracker.close().await;
    stop.cancel();
    in_time("the analyzer stops", analyzer).await.expect("no panic").expect("no error");
    services.close().await;
}

/// Needs the queue or stream of measures.
async fn a_cluster_publishes_only_its_own_nodes(hub: &Hub<impl Broker>) {
    let add = ["add", "prod", "--kubernetes", "--address", "127.0.0.1"];
    let secret: Value = serde_json::from_str(&hub.run(&add).await).expect("JSON");
    let file = |name: &str| secret["stringData"][name].as_str().expect("a text").to_owned();
    let mut config = bus_config(&file("tracker-broker-url"), "resources");
    config.tls = TlsFiles { authorities: Some(file("hub-ca.pem")), identity: None };
    let nodes = Bus::open(config);
    for host in ["prod.node-1", "prod.ip-10-0-0-1.ec2.internal"] {
        in_time(host, publish(&nodes.publisher(), host, 0)).await.expect("a confirm");
    }
    for host in ["prod", "web-01", "production.node-1", "eu.prod.node-1"] {
        assert!(is_refused(&nodes, host).await, "{host}");
    }
    let alert = "prod.node-1.alert".parse().expect("a topic");
    let alert = Message::json(alert, &"", 0, TraceParent::begin()).expect("JSON");
    let published =
        in_time("an answer", nodes.isolated_publisher().publish_until_confirmed(&alert)).await;
    assert!(matches!(published, Err(PublishError::Refused(_))), "{published:?}");
    nodes.close().await;

    let again = ended(hub.command(&add, &hub.path("tls")).spawn().expect("it starts")).await;
    assert!(errors(&again).contains("prod was added before"), "{again:?}");
    assert!(hub.run(&["remove", "prod"]).await.contains("the credentials of the cluster prod"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_host_is_added_renamed_and_removed() {
    let hub = Hub::with_rabbitmq().await;
    add_rename_and_remove(&hub).await;
    a_cluster_publishes_only_its_own_nodes(&hub).await;
    record::the_broker_is_synchronized_with_the_record(&hub).await;
}

// This test has its own broker, because all these `rabbitmqctl` calls in one sequence would outlast
// all other tests.
#[tokio::test(flavor = "multi_thread")]
async fn a_host_is_added_for_the_dashboard_and_only_at_a_broker_that_it_can_use() {
    let hub = Hub::with_rabbitmq().await;
    serving::a_host_is_added_and_removed_while_an_install_command_waits(&hub).await;

    let tls_dir = hub.path("tls");
    let print = ["add", "db-01", "--print"];
    let elsewhere = [&print[..], &["--broker-url", "amqp://services@127.0.0.1"]].concat();
    let rejection = hub.rejection(&elsewhere, &tls_dir).await;
    assert!(rejection.contains("has no user services"), "{rejection}");

    // The broker's certificate is not from this hub's CA.
    let other = hub.path("other");
    let rejection = hub.rejection(&["add", "db-01"], &other).await;
    assert!(rejection.contains("other hosts could not use the broker"), "{rejection}");
    let authority = hub.path("tls/authority.pem");
    let trusting = [&print[..], &["--broker-ca-file", &authority]].concat();
    let db = hub.connect_as(&hub.installer(&trusting, &other).await).await;
    assert!(is_refused(&db, "web-01").await, "it is connected");
    db.close().await;
    // Give the broker a certificate from this hub, which it would otherwise load only within two
    // minutes.
    for (new, file) in [("certificate.pem", "certfile"), ("key.pem", "keyfile")] {
        let new = fs::read(hub.path("other/broker/") + new).expect("a PEM file");
        fs::write(hub.broker.dir().join(file), new).expect("written");
    }
    hub.installer(&print, &other).await;

    fs::remove_file(hub.path("tracker")).expect("it is there");
    let rejection = hub.rejection(&["add", "db-01"], &tls_dir).await;
    assert!(rejection.contains("the tracker for other hosts"), "{rejection}");
}
