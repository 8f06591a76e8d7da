//! Cuts the power of a hub while its hosts go on. No sample may be missing, and what got its success
//! a few seconds before a cut must survive it.

use std::path::Path;
use std::time::Duration;

use reqwest::Client;
use resources_core::bus::{MeasuresQueue, QueueType};
use resources_core::service::now_ms;
use resources_core::test_support::{Nats, RabbitMq, bus_config, eventually, free_port, skip};
use serde_json::{Value, json};
use tokio::task::block_in_place;

use super::disk::Disk;
use super::hook::Hook;
use super::ledger::audit;
use super::processes::Program;
use super::settings::{BrokerKind, broker_kind};
use super::{ALONE, pass};

const CUTS: u64 = 3;

/// The time from the last success to the cut.
const BEFORE_CUT: Duration = Duration::from_secs(3);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs root and loop devices; `make chaos` runs it"]
async fn a_power_cut_loses_no_sample_and_nothing_that_people_did() {
    let _alone = ALONE.lock().await;
    let dir = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a directory").keep();
    let Some(disk) = Disk::create(&dir) else { return skip("only root can cut a disk's power") };
    let mut broker = Broker::start(&disk).await;
    let (hook, url) = (Hook::listen().await, format!("--broker-url={}", broker.url()));
    let (mut hub, api) = start_hub(&dir, &disk, &url, &hook);
    let ledger = format!("--ledger={}", dir.join("ledger").display());
    let mut hosts =
        Program::start(&dir, "hosts", "resources", &["simulate", "--hosts=5", &ledger, &url]);
    let arguments = ["--host=real", "--collectors-exclude=*", &url];
    let _tracker = Program::start(&dir, "tracker", "resources-tracker", &arguments);
    api.wait_until_live().await;
    // RabbitMQ 3.10 cannot recover a stream that was written to disk before its first message.
    eventually("the first heartbeat", async || api.get("alerting").await["state"] == "on").await;
    broker.settle();

    for cut in 0..CUTS {
        disk.sync();
        pass(Duration::from_secs(10 * cut)).await;
        api.act(cut).await;
        pass(BEFORE_CUT).await;
        hub.signal("STOP").await;
        broker.kill();
        disk.cut_power();
        hub.kill().await;
        eventually("the disk is mounted again", async || disk.restore_power()).await;
        block_in_place(|| broker.start_again());
        hub.restart();
        api.wait_until_live().await;
        for earlier in 0..=cut {
            api.must_remember(earlier).await;
        }
        must_stay_silenced(&api, &hook, cut).await;
    }

    hosts.end().await;
    audit(&api.url, &[dir.join("ledger")], "1m").await;
    eventually("the real tracker's samples have no gap", async || {
        let ranges = api.get("hosts/real/runs").await["runs"][0]["sequences"].take();
        ranges[0][0] == 0 && ranges[1].is_null()
    })
    .await;
    hub.end().await;
    drop((broker, disk));
    std::fs::remove_dir_all(dir).expect("its own directory");
}

/// Starts the services. For each cut, their rules have one job to acknowledge, one to silence and one
/// that notifies.
fn start_hub(dir: &Path, disk: &Disk, broker_url: &str, hook: &Hook) -> (Program, Api) {
    let jobs = (0..CUTS).flat_map(|cut| ["known", "muted", "loud"].map(|it| format!("{it}{cut}")));
    let mut rules: Vec<_> = jobs
        .map(|job| format!("job.{job} = {{ token = 'token-of-job-{job}', every = '1d' }}"))
        .collect();
    rules.push(format!(
        "reaction.hook = {{ type = 'webhook', rate = 'off', url = '{}' }}",
        hook.url
    ));
    rules.push("route = [{ to = ['hook'], group = '0s' }]".to_owned());
    std::fs::write(dir.join("rules.toml"), rules.join("\n")).expect("a file");
    let listen = format!("127.0.0.1:{}", free_port());
    let files = ["history", "state", "settings-dir"].map(|flag| (flag, disk.path(flag)));
    let files = files.into_iter().chain([("rules", dir.join("rules.toml"))]);
    let files: Vec<_> = files.map(|(flag, path)| format!("--{flag}={}", path.display())).collect();
    let mut arguments =
        vec!["up", "--host=hub", "--collectors-exclude=*", "--listen", &listen, broker_url];
    arguments.extend(files.iter().map(String::as_str));
    // This fails only if a provider is already installed.
    resources_service::trust::crypto_provider().install_default().ok();
    let client = Client::builder().no_proxy().build().expect("a client");
    (
        Program::start(dir, "hub", "resources", &arguments),
        Api { url: format!("http://{listen}/"), client },
    )
}

/// Checks that the observer, too, still knows the silence.
async fn must_stay_silenced(api: &Api, hook: &Hook, cut: u64) {
    let [muted, loud] = ["muted", "loud"].map(|job| format!("{job}{cut}"));
    let is_notified = |job: &str| {
        let resource = Some(format!("check:job:{job}").into());
        hook.look(|received| received.alerts().values().any(|alert| alert.resource == resource))
    };
    api.fail(&muted).await;
    api.fail(&loud).await;
    eventually("a job without a silence notifies", async || is_notified(&loud)).await;
    assert!(!is_notified(&muted));
}

struct Api {
    url: String,
    client: Client,
}

impl Api {
    /// The JSON at `path`; `null` while the hub does not respond.
    async fn get(&self, path: &str) -> Value {
        let response = self.client.get(format!("{}api/v1/{path}", self.url)).send();
        let text = async { response.await?.text().await }.await.unwrap_or_default();
        serde_json::from_str(&text).unwrap_or_default()
    }

    async fn post(&self, path: &str, body: Value) {
        let request = self.client.post(format!("{}api/v1/{path}", self.url)).body(body.to_string());
        let response = request.header("content-type", "application/json").send().await;
        let response = response.expect("a response");
        assert!(response.status().is_success(), "{path}: {:?}", response.text().await);
    }

    async fn wait_until_live(&self) {
        let since_ms = Some(now_ms());
        eventually("all hosts are live", async || {
            let fleet = self.get("hosts").await;
            let hosts = fleet["hosts"].as_array().into_iter().flatten();
            hosts.filter(|host| host["timestamp_ms"].as_u64() > since_ms).count() == 7
        })
        .await;
    }

    /// Reports a failure of `job`, and waits for its alert.
    async fn fail(&self, job: &str) {
        let ping = || self.client.get(format!("{}ping/token-of-job-{job}/fail", self.url)).send();
        eventually("a ping is stored", async || ping().await.is_ok_and(|it| it.status() == 200))
            .await;
        eventually("its alert", async || self.alert_of(job).await.is_object()).await;
    }

    async fn alert_of(&self, job: &str) -> Value {
        self.get(&format!("alerts?resource=check:job:{job}")).await["alerts"][0].clone()
    }

    /// Sends a ping, acknowledges its alert, adds a silence and saves a setting.
    async fn act(&self, cut: u64) {
        let job = format!("known{cut}");
        self.fail(&job).await;
        let alert = self.alert_of(&job).await;
        let id = alert["id"].as_str().expect("an id");
        self.post(&format!("alerts/{id}/acknowledgement"), json!({"by": "test"})).await;
        let resource = format!("check:job:muted{cut}");
        let silence =
            json!({"host": alert["host"], "resource": resource, "for_ms": 3_600_000, "by": "test"});
        self.post("silences", silence).await;
        let edit = json!({"path": ["host", format!("db{cut}"), "disk"], "value": {"raise": 77}});
        self.post("settings/rules/changes", json!({"edits": [edit]})).await;
    }

    async fn must_remember(&self, cut: u64) {
        let job = format!("known{cut}");
        let runs = self.get(&format!("jobs/{job}/runs")).await;
        assert_eq!(runs["runs"][0]["outcome"], "failure", "{runs}");
        let alert = self.alert_of(&job).await;
        assert!(alert["acknowledged"].is_object(), "{alert}");
        let silences = self.get("silences").await.to_string();
        assert!(silences.contains(&format!("muted{cut}")), "{silences}");
        let rules = self.get("settings/rules").await;
        assert_eq!(rules["page"]["host"][format!("db{cut}")]["disk"]["raise"], 77, "{rules}");
    }
}

/// A broker as a hub sets it up, with its data on the disk.
enum Broker {
    RabbitMq(RabbitMq),
    Nats(Nats),
}

impl Broker {
    async fn start(disk: &Disk) -> Self {
        let data = disk.path("broker");
        if broker_kind() == BrokerKind::Nats {
            let store = format!("store_dir: {data:?}, max_file_store: 8G, sync_interval: 1s");
            return Self::Nats(Nats::start_plain(&format!("jetstream {{ {store} }}")));
        }
        let mut node = RabbitMq::not_started();
        std::fs::create_dir(&data).expect("a directory");
        std::os::unix::fs::symlink(data, node.dir().join("data")).expect("a link");
        block_in_place(|| node.start_again());
        let queue = MeasuresQueue::connect(&bus_config(&node.url(), "resources")).await;
        queue.expect("a connection").create(QueueType::Classic).await.expect("a queue");
        Self::RabbitMq(node)
    }

    fn url(&self) -> String {
        match self {
            Self::RabbitMq(node) => node.url(),
            Self::Nats(server) => server.url(),
        }
    }

    fn settle(&self) {
        if let Self::RabbitMq(node) = self {
            node.settle();
        }
    }

    fn kill(&mut self) {
        match self {
            Self::RabbitMq(node) => node.kill(),
            Self::Nats(server) => server.kill(),
        }
    }

    fn start_again(&mut self) {
        match self {
            Self::RabbitMq(node) => node.start_again(),
            Self::Nats(server) => server.start_again(),
        }
    }
}
