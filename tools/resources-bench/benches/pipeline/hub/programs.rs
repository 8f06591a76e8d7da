//! Starts the programs of a hub with the settings of Compose, and trackers with those of the
//! install command.

use std::fmt::Write as _;
use std::fs;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde_json::Value;
use tokio::process::Command;
use tokio::time::sleep;

use super::usage::DISK;
use crate::checks::Targets;
use crate::fleet::Transport;
use crate::process::Program;

pub(super) const WEB: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8888);
pub(super) const OBSERVER: SocketAddr = SocketAddr::new(WEB.ip(), 9464);

const RECORD: &str = "/etc/resources/hub/hub.json";
const CHECKER_DIR: &str = "/run/checker";

/// How long a step of the start may take.
pub(super) const START_TIMEOUT: Duration = Duration::from_secs(90);

pub(super) struct Hub<'a> {
    pub(super) transport: Transport,
    pub(super) programs: &'a Path,
}

impl Hub<'_> {
    /// Gives `hosts` credentials from the broker's next start, and returns the URL of the first.
    ///
    /// Adding a thousand hosts one by one would take half an hour. So the others get copies of the
    /// first one's credentials, under their own names.
    pub(super) async fn add_hosts(&self, hosts: &[String]) -> anyhow::Result<String> {
        let (broker, first) = (self.start_broker().await?, &hosts[0]);
        let add = async || self.output(&["host", "add", first, "--print"]).await;
        let installer = until("a host is added", START_TIMEOUT, add).await?;
        broker.terminate().await?;

        let mut record: Value = serde_json::from_slice(&fs::read(RECORD)?)?;
        let credentials = record["logins"][first].to_string();
        for host in hosts {
            record["logins"][host] = serde_json::from_str(&credentials.replace(first, host))?;
        }
        fs::write(RECORD, record.to_string())?;
        let url = installer.lines().find_map(|line| line.strip_prefix("broker_url="));
        Ok(url.context("the installer has no URL")?.trim_matches('\'').to_owned())
    }

    /// Starts the broker as its container does, and waits until it accepts connections.
    pub(super) async fn start_broker(&self) -> anyhow::Result<Program> {
        let (arguments, port) = match self.transport {
            Transport::RabbitMq => ("rabbitmq-server", 5671),
            Transport::Nats => ("nats-server -c /etc/resources/nats/server.conf", 4222),
        };
        let mut command = self.command("resources");
        command.args(["hub", "run", "--"]).args(arguments.split(' '));
        command.env("RESOURCES_SETTINGS_DIR", "/etc/resources/settings");
        let log = fs::File::create("/run/broker.log")?;
        command.stdout(log.try_clone()?).stderr(log);
        let broker = Program::start_with_output("the broker", command)?;
        let connect = async || Ok(tokio::net::TcpStream::connect((WEB.ip(), port)).await?);
        let log = || fs::read_to_string("/run/broker.log").unwrap_or_default();
        until("the broker listens", START_TIMEOUT, connect).await.with_context(log)?;
        Ok(broker)
    }

    /// Starts the analyzer, the observer, the web server, and the hub's own tracker and checker.
    pub(super) fn start_services(
        &self,
        targets: &Targets,
        checks: usize,
    ) -> anyhow::Result<Vec<Program>> {
        let mut text = format!("[default]\nevery = '10s'\nauthority = {:?}\n", targets.ca_file());
        for number in 0..u32::try_from(checks)? {
            writeln!(text, "[check.site-{number}]\nurl = {:?}", targets.url("ours", number))?;
        }
        fs::write("/etc/resources/checks.toml", text)?;
        fs::create_dir(CHECKER_DIR)?;
        let state = format!("{DISK}/resources");
        fs::create_dir(format!("{state}/spool"))?;
        let services = [
            ("analyzer", String::new()),
            ("observer", format!("--state={state}/alerts.sqlite --metrics-listen={OBSERVER}")),
            ("web", format!("--history={state}/history.sqlite --listen={WEB}")),
            ("tracker", format!("--spool-dir={state}/spool --checker-dir={CHECKER_DIR}")),
            ("checker", format!("--output-dir={CHECKER_DIR}")),
        ];
        let start = |(name, arguments): (&str, String)| {
            let mut command = self.command(&format!("resources-{name}"));
            command.args(arguments.split_whitespace());
            Program::start(name, command)
        };
        services.into_iter().map(start).collect()
    }

    /// Starts a tracker that sees no other process. It would read those of all the others.
    pub(super) fn start_tracker(&self, host: &str, url: &str) -> anyhow::Result<Program> {
        let spool = format!("/run/{host}");
        fs::create_dir_all(&spool)?;
        let mut command = Command::new("unshare");
        command.args(["--pid", "--mount-proc", "--kill-child"]);
        command.arg(self.programs.join("resources-tracker")).env_clear().envs([
            ("RESOURCES_HOST", host),
            ("RESOURCES_BROKER_URL", url),
            ("RESOURCES_BROKER_CA_FILE", "/etc/resources/tls/authority.pem"),
            ("RESOURCES_SEND_EVERY", "auto"),
            ("RESOURCES_SPOOL_DIR", &spool),
            ("RESOURCES_CHECKER_DIR", "off"),
            ("RESOURCES_LOG", "error"),
        ]);
        Program::start(host, command)
    }

    /// Runs `resources` on the hub, and returns what it prints.
    pub(super) async fn output(&self, arguments: &[&str]) -> anyhow::Result<String> {
        let output = self.command("resources").args(arguments).output().await?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.programs.join(program));
        command.envs([
            ("RESOURCES_HUB_IN_COMPOSE", "true"),
            ("RESOURCES_HUB_ADDRESS", "hub"),
            ("RESOURCES_LOG", "error"),
            // The release that `BEFORE` names reads the second of these.
            ("RABBITMQ_PASSWORD", "benchmark"),
            ("RABBITMQ_DEFAULT_PASS", "benchmark"),
            match self.transport {
                Transport::RabbitMq => ("RESOURCES_BROKER_URL", "amqp://guest:benchmark@hub/%2f"),
                Transport::Nats => {
                    ("RESOURCES_BROKER_URL_FILE", "/etc/resources/nats/services-url")
                }
            },
        ]);
        command
    }
}

/// Repeats `attempt` until it succeeds, as no event says when the `goal` is reached.
pub(super) async fn until<T>(
    goal: &str,
    max_wait: Duration,
    attempt: impl AsyncFn() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let begun = Instant::now();
    loop {
        match attempt().await {
            Err(_) if begun.elapsed() < max_wait => sleep(Duration::from_secs(1)).await,
            outcome => return outcome.with_context(|| format!("cannot wait until {goal}")),
        }
    }
}
