//! Tests the tracker, analyzer, observer and web server as separate programs with NATS.
//! `tests/chaos` runs them with both brokers, and for longer.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use resources_core::test_support::{Nats, eventually, free_port, in_time};
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::{Child, Command};

use crate::support::{Broker, Running, body, errors, get, must_fit_nats, run};

const HOST: &str = "db.example.com";

/// Every host gets a memory alert, which is published again as the event `paged`.
const RULES: &str = r#"
[default]
memory = { raise = 0.01, hold = "0s" }

[reaction.pager]
type = "publish"
key = "paged"

[[route]]
where = "resource=memory"
to = ["pager"]
group = "0s"
"#;

/// A running service. Dropping it kills it.
struct Service {
    program: PathBuf,
    child: Child,
    log: PathBuf,
    health_file: PathBuf,
    /// Where it serves its metrics.
    address: String,
}

impl Service {
    fn start(name: &str, arguments: &[&str], broker: &Broker, dir: &Path) -> Self {
        let program = Path::new(env!("CARGO_BIN_EXE_resources"));
        let program = program.with_file_name(format!("resources-{name}"));
        let [log, health_file] = ["log", "health"].map(|end| dir.join(format!("{name}.{end}")));
        let address = format!("127.0.0.1:{}", free_port());
        let listen = if name == "web" { "RESOURCES_LISTEN" } else { "RESOURCES_METRICS_LISTEN" };
        let child = Command::new(&program)
            .args(arguments)
            .current_dir(dir)
            .env_clear()
            .env("RESOURCES_BROKER_URL", &broker.url)
            .env("RESOURCES_HEALTH_FILE", &health_file)
            .env(listen, &address)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(File::create(&log).expect("a file"))
            .kill_on_drop(true)
            .spawn()
            .expect("all programs are built, as by `cargo build --workspace`");
        Self { program, child, log, health_file, address }
    }

    async fn is_healthy(&self) -> bool {
        if self.program.ends_with("resources-web") {
            return get(&self.address, "/readyz").await.is_some_and(|(status, _)| status == 200);
        }
        let mut check = Command::new(&self.program);
        check.arg("--health-check").arg("--health-file").arg(&self.health_file).env_clear();
        check.output().await.expect("the program starts").status.success()
    }

    /// The sum of the series that begin with `name`.
    async fn metric(&self, name: &str) -> u64 {
        let metrics = body(&self.address, "/metrics").await.expect("metrics");
        let series = metrics.lines().filter(|line| line.starts_with(name));
        series.filter_map(|line| line.rsplit(' ').next()?.parse::<u64>().ok()).sum()
    }

    async fn has_all_links_up(&self) -> bool {
        let links = self.metric("resources_links{").await;
        links > 0 && self.metric("resources_links_up{").await == links
    }

    /// Asks it to stop, and returns its log.
    async fn stop(mut self) -> String {
        let id = self.child.id().expect("it runs").to_string();
        Command::new("kill").args(["-TERM", &id]).status().await.expect("kill starts");
        let status = in_time("it stops", self.child.wait()).await.expect("it can be waited for");
        let log = std::fs::read_to_string(&self.log).expect("its log");
        assert!(status.success(), "{status}: {log}");
        log
    }
}

struct Installation {
    /// The first one is the web server.
    services: Vec<Service>,
    dir: TempDir,
}

impl Installation {
    /// Starts all services, and waits until each is healthy.
    async fn start(broker: &Broker) -> Self {
        let dir = tempfile::tempdir().expect("a folder");
        std::fs::write(dir.path().join("rules.toml"), RULES).expect("a file");
        let services = [
            ("web", &["--history", "history.sqlite"][..]),
            ("observer", &["--rules", "rules.toml"]),
            ("analyzer", &[]),
            ("tracker", &["--host", HOST, "--interval", "200ms", "--collectors-exclude=*"]),
        ];
        let start = |(name, arguments)| Service::start(name, arguments, broker, dir.path());
        let installation = Self { services: services.map(start).into(), dir };
        installation.until_healthy().await;
        installation
    }

    async fn until_healthy(&self) {
        for service in &self.services {
            let what = format!("{} is healthy", service.program.display());
            eventually(&what, async || service.is_healthy().await).await;
            eventually(&what, async || service.has_all_links_up().await).await;
        }
    }

    fn web(&self) -> &Service {
        &self.services[0]
    }

    /// Waits until the dashboard has a sample of [`HOST`] that was taken after this call.
    async fn until_a_sample_arrives(&self) {
        let now_ms = resources_core::service::now_ms();
        let is_new = async || self.first_of("hosts").await["timestamp_ms"].as_u64() > Some(now_ms);
        eventually("a new sample is on the page", is_new).await;
    }

    /// The first entry of [`HOST`] in a list of the API.
    async fn first_of(&self, list: &str) -> Value {
        let response = body(&self.web().address, &format!("/api/v1/{list}")).await.expect("a list");
        let response: Value = serde_json::from_str(&response).expect("JSON");
        let mut entries = response[list].as_array().expect("a list").iter();
        entries.find(|entry| entry["host"] == HOST).cloned().unwrap_or_default()
    }

    async fn stop(self) {
        for service in self.services.into_iter().rev() {
            must_fit_nats(&service.stop().await);
        }
    }
}

#[tokio::test]
async fn a_sample_leads_to_the_dashboard_an_alert_and_its_channel() {
    let broker = Broker::over(Nats::start());
    let mut pager = broker.listen(&["paged", "--count", "1"]).await;
    let installation = Installation::start(&broker).await;
    installation.until_a_sample_arrives().await;
    let notification = pager.line().await;
    assert!(notification.contains(HOST) && notification.contains("memory"), "{notification}");
    let is_shown = async || !installation.first_of("alerts").await.is_null();
    eventually("the alert is on the page", is_shown).await;

    let [web, observer, analyzer, tracker] = &installation.services[..] else { unreachable!() };
    for (service, counted, kind) in [
        (tracker, "published", "measure"),
        (analyzer, "received", "measure"),
        (analyzer, "published", "analysis"),
        (observer, "received", "analysis"),
        (observer, "published", "alert"),
        (web, "received", "analysis"),
    ] {
        let name = format!("resources_messages_{counted}_total{{kind=\"{kind}\"}}");
        eventually(&name, async || service.metric(&name).await > 0).await;
    }

    let dashboard = format!("http://{}/", web.address);
    let health_file = observer.health_file.to_str().expect("UTF-8");
    let doctor = ["doctor", "--watch", "1s", "--web", &dashboard, "--health-file", health_file];
    eventually("the doctor finds nothing", async || {
        let lines = String::from_utf8(run(&broker.with(&doctor)).await.stdout).expect("UTF-8");
        must_fit_nats(&lines);
        // Shown when the test fails.
        eprintln!("{lines}");
        lines.contains("new measures are being analysed")
            && lines.lines().all(|line| line.starts_with("ok "))
    })
    .await;
    installation.stop().await;
}

#[tokio::test]
async fn services_show_an_outage_and_lose_no_sample_in_it() {
    let mut broker = Broker::over(Nats::start());
    let installation = Installation::start(&broker).await;
    let ledger = installation.dir.path().join("ledger");
    let sampled = || std::fs::read_to_string(&ledger).unwrap_or_default().lines().count();
    let ledger = ledger.to_str().expect("UTF-8");
    let simulate = ["simulate", "--hosts", "5", "--interval", "200ms", "--drain", "2m"];
    let simulate = broker.with(&[&simulate[..], &["--log", "off", "--ledger", ledger]].concat());
    let simulation = Running::start(&simulate);
    let is_stored = async || installation.web().metric("resources_web_hosts").await == 6;
    eventually("the simulated hosts are on the page", is_stored).await;

    broker.nats.as_mut().expect("NATS").stop();
    for service in &installation.services {
        let what = format!("{} shows the outage", service.program.display());
        eventually(&what, async || !service.is_healthy().await).await;
        eventually(&what, async || service.metric("resources_links_up{").await == 0).await;
    }
    let before = sampled();
    eventually("samples are taken meanwhile", async || sampled() > before + 10).await;
    broker.nats.as_mut().expect("NATS").start_again();
    installation.until_healthy().await;
    installation.until_a_sample_arrives().await;
    for service in &installation.services {
        assert!(service.metric("resources_reconnects_total{").await > 0);
    }

    assert_eq!(simulation.terminate().await.0.code(), Some(0), "all are confirmed");
    let dashboard = format!("http://{}/", installation.web().address);
    let audit = run(&["audit", "--within", "2m", "--web", &dashboard, ledger]).await;
    assert!(audit.status.success(), "{}", errors(&audit));
    installation.stop().await;
}
