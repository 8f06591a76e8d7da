//! Tests job pings with real programs, which are killed right after they have responded.

use std::path::Path;
use std::process::Stdio;

use resources_core::test_support::{eventually, free_port};
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::{Child, Command};

use crate::support::{Broker, NO_COLLECTORS, body, get, over_both_brokers};

const TOKEN: &str = "5f0c1a7e-93b4-4d62-8e15-7c2b9a4d6f30";

over_both_brokers!(no_confirmed_ping_is_lost_when_a_part_dies);

struct Hub {
    dir: TempDir,
    address: String,
    /// The address of `--status-listen`.
    public: String,
}

impl Hub {
    fn new() -> Self {
        let dir = tempfile::tempdir().expect("a directory");
        let rules = format!(
            "[job.backup]\ntoken = '{TOKEN}'\nevery = '1h'\n\
             [job.dead]\ntoken = 'never-sends'\nevery = '1s'\npost_only = true"
        );
        std::fs::write(dir.path().join("rules.toml"), rules).expect("a file");
        let [address, public] = [free_port(), free_port()].map(|port| format!("127.0.0.1:{port}"));
        Self { dir, address, public }
    }

    /// Starts a program, which is killed when the result is dropped.
    fn start(&self, program: &str, arguments: &[&str]) -> Child {
        let mut log = std::fs::File::options();
        let log = log.create(true).append(true).open(self.dir.path().join("log"));
        Command::new(Path::new(env!("CARGO_BIN_EXE_resources")).with_file_name(program))
            .args(arguments)
            .current_dir(&self.dir)
            .env_clear()
            .envs([NO_COLLECTORS, ("RESOURCES_LOG", "debug")])
            .stdout(Stdio::null())
            .stderr(log.expect("a file"))
            .kill_on_drop(true)
            .spawn()
            .expect("all programs are built, as by `cargo build --workspace`")
    }

    fn web_flags(&self) -> [&str; 6] {
        ["--history", "history.sqlite", "--listen", &self.address, "--status-listen", &self.public]
    }

    async fn json(&self, path: &str) -> Value {
        let text = body(&self.address, &format!("/api/v1/{path}")).await;
        text.map(|text| serde_json::from_str(&text).expect("JSON")).unwrap_or_default()
    }

    async fn until_verdict(&self, job: &str, verdict: &str) {
        let path = format!("checks/job:{job}");
        eventually(verdict, async || self.json(&path).await["verdict"] == verdict).await;
    }

    /// Repeats a ping until the response is 200.
    async fn ping(&self, end: &str) {
        let path = format!("/ping/{TOKEN}{end}");
        eventually("a ping is stored", async || body(&self.public, &path).await.is_some()).await;
    }

    async fn until_last_run(&self, outcome: &str) -> Value {
        let last = async || self.json("jobs/backup/runs").await["runs"][0].clone();
        eventually(outcome, async || last().await["outcome"] == outcome).await;
        last().await
    }

    async fn until_alert(&self, cause: &str) {
        eventually(cause, async || self.json("alerts").await.to_string().contains(cause)).await;
    }
}

async fn no_confirmed_ping_is_lost_when_a_part_dies(mut broker: Broker) {
    let hub = Hub::new();
    let web = |broker: &Broker| hub.start("resources-web", &broker.with(&hub.web_flags()));
    let observer =
        |broker: &Broker| hub.start("resources-observer", &broker.with(&["--rules", "rules.toml"]));
    let (mut server, mut first_observer) = (web(&broker), observer(&broker));
    hub.ping("").await;
    hub.until_verdict("backup", "up").await;
    hub.until_alert("no ping within").await;

    first_observer.kill().await.expect("it ends");
    hub.ping("/start").await;
    hub.ping("/3").await;
    server.kill().await.expect("it ends");
    if let Some(nats) = &mut broker.nats {
        nats.kill();
        nats.start_again();
    }
    let _running = (web(&broker), observer(&broker));
    let run = hub.until_last_run("failure").await;
    assert!(run["exit_status"] == 3 && run["duration_ms"].is_u64(), "{run}");
    hub.until_alert("failed with exit status 3").await;
}

#[tokio::test]
async fn a_hub_without_a_broker_has_stored_a_ping_when_it_responds() {
    let hub = Hub::new();
    let arguments = [&["up", "--rules", "rules.toml"], &hub.web_flags()[..]].concat();
    let mut up = hub.start("resources", &arguments);
    hub.until_verdict("backup", "unknown").await;
    let status = async |path: &str| get(&hub.public, path).await.expect("an answer").0;
    assert_eq!(status("/ping/never-sends").await, 405);
    assert_eq!(status("/ping/another-token").await, 404);
    assert_eq!(status("/api/v1/jobs/backup/runs").await, 404);
    hub.ping(&format!("/fail?msg=calling+{TOKEN}")).await;
    up.kill().await.expect("it ends");

    let _up = hub.start("resources", &arguments);
    assert_eq!(hub.until_last_run("failure").await["output"], format!("calling {:*<36}", ""));
    hub.until_verdict("backup", "down").await;
    let response = body(&hub.address, &format!("/api/push/{TOKEN}?status=up")).await;
    assert_eq!(response.as_deref(), Some(r#"{"ok":true}"#));
    let uptime = hub.json("checks/job:backup/uptime").await;
    assert_eq!(uptime["outages"][0]["cause"], "the run failed", "{uptime}");
    assert!(uptime["outages"][0]["until_ms"].is_u64(), "{uptime}");
    let settings = hub.json("settings/rules").await.to_string();
    let log = std::fs::read_to_string(hub.dir.path().join("log")).expect("its log");
    assert!(settings.contains("backup") && !settings.contains(TOKEN) && !log.contains(TOKEN));
}

#[tokio::test]
async fn a_job_on_another_hub_notices_when_the_heartbeat_stops() {
    let start = |hub: &Hub, rules: String| {
        std::fs::write(hub.dir.path().join("rules.toml"), rules).expect("a file");
        hub.start("resources", &[&["up", "--rules", "rules.toml"], &hub.web_flags()[..]].concat())
    };
    let (receiver, sender) = (Hub::new(), Hub::new());
    let _receiving =
        start(&receiver, format!("job.hub = {{ token = '{TOKEN}', every = '1s', grace = '2s' }}"));
    let url = format!("http://{}/ping/{TOKEN}", receiver.public);
    let mut sending = start(&sender, format!("heartbeat = {{ url = '{url}', every = '1s' }}"));
    receiver.until_verdict("hub", "up").await;

    sending.kill().await.expect("it ends");
    receiver.until_verdict("hub", "down").await;
    receiver.until_alert("no ping within").await;
}
