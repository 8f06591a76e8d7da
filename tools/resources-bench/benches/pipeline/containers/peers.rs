//! Starts the containers, and measures Docker's own processes and the two programs that ours are
//! compared with: `docker stats` and netdata.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use tokio::io::AsyncReadExt as _;
use tokio::process::Command;
use tokio::time::{sleep, sleep_until};

use crate::context::WAIT_TIMEOUT;
use crate::process::family::{Family, Stat, all_processes};
use crate::process::{Process, Program};

const NAME: &str = "resources-bench";

/// The base of the project's own images.
const IMAGE: &str = "debian:bookworm-slim";

/// The other programs read the containers as often as the tracker does.
const PERIOD: Duration = Duration::from_secs(5);

#[derive(Debug)]
pub(super) struct Cost {
    pub(super) cores: f64,
    pub(super) memory_bytes: u64,
}

pub(super) async fn are_installed() -> bool {
    output("docker", &["version"]).await.is_ok()
        && output("unshare", &["--net", "netdata", "-v"]).await.is_ok()
}

/// Idle containers, which are removed when this is dropped.
pub(super) struct Containers(Vec<String>);

impl Containers {
    pub(super) async fn start(count: usize) -> anyhow::Result<Self> {
        let mut all = Self(Vec::new());
        for number in 0..count {
            let name = format!("{NAME}-{number}");
            output(
                "docker",
                &["run", "-d", "--name", &name, "--memory=64m", IMAGE, "sleep", "3600"],
            )
            .await?;
            all.0.push(name);
        }
        Ok(all)
    }
}

impl Drop for Containers {
    fn drop(&mut self) {
        std::process::Command::new("docker").args(["rm", "-f"]).args(&self.0).output().ok();
    }
}

/// The processes of the container engine: `dockerd`, containerd and its shims.
pub(super) struct Engine {
    processes: Vec<Process>,
    idle_cores: f64,
    begun: (Instant, Duration),
}

impl Engine {
    /// Finds the engine's processes, and measures their idle CPU use for `time`.
    pub(super) async fn find(time: Duration) -> anyhow::Result<Self> {
        let is_engine = |it: &Stat| it.name == "dockerd" || it.name.starts_with("containerd");
        let processes =
            all_processes()?.into_iter().filter(is_engine).map(|it| Process::new(it.id)).collect();
        let mut engine =
            Self { processes, idle_cores: 0.0, begun: (Instant::now(), Duration::ZERO) };
        // The start of the containers still causes work.
        sleep(time).await;
        engine.begin()?;
        sleep(time).await;
        engine.idle_cores = engine.extra_cores()?;
        Ok(engine)
    }

    pub(super) fn begin(&mut self) -> anyhow::Result<()> {
        self.begun = (Instant::now(), self.cpu()?);
        Ok(())
    }

    /// The cores that the engine has used since [`begin`](Self::begin), beyond its idle use.
    pub(super) fn extra_cores(&mut self) -> anyhow::Result<f64> {
        let cores =
            (self.cpu()? - self.begun.1).as_secs_f64() / self.begun.0.elapsed().as_secs_f64();
        Ok((cores - self.idle_cores).max(0.0))
    }

    fn cpu(&mut self) -> anyhow::Result<Duration> {
        self.processes.iter_mut().map(Process::cpu).sum()
    }
}

/// Measures `docker stats --no-stream`, run once per period. The memory is the peak of the client
/// alone.
pub(super) async fn docker_stats(
    engine: &mut Engine,
    count: usize,
    time: Duration,
) -> anyhow::Result<Cost> {
    let children = || Stat::of(std::process::id()).map(|own| own.children).context("no stat");
    let (begun, before, mut memory_bytes) = (Instant::now(), children()?, 0);
    engine.begin()?;
    while begun.elapsed() < time {
        let next = Instant::now() + PERIOD;
        let mut command = Command::new("docker");
        command.args(["stats", "--no-stream"]);
        let mut client = Program::start("docker stats", command)?;
        let (mut table, mut text) = (client.output()?, String::new());
        while let Ok(memory) = client.memory() {
            memory_bytes = memory_bytes.max(memory.peak_bytes);
            sleep(Duration::from_millis(50)).await;
        }
        table.read_to_string(&mut text).await?;
        client.wait(WAIT_TIMEOUT).await?;
        ensure!(text.matches(NAME).count() == count, "`docker stats` lacks containers: {text}");
        sleep_until(next.into()).await;
    }
    let own = (children()? - before).as_secs_f64() / begun.elapsed().as_secs_f64();
    Ok(Cost { cores: own + engine.extra_cores()?, memory_bytes })
}

/// Measures netdata with Debian's defaults. It runs in its own network namespace, so that it cannot
/// contact anybody.
pub(super) async fn netdata(
    engine: &mut Engine,
    count: usize,
    time: Duration,
) -> anyhow::Result<Cost> {
    let dir = tempfile::tempdir()?;
    let path = dir.path().display();
    let config = format!(
        "[global]\nrun as user = root\n[directories]\ncache = {path}\nlib = {path}\nlog = {path}\n\
         [web]\nbind to = unix:{path}/socket\n[plugin:cgroups]\nupdate every = {}\n",
        PERIOD.as_secs()
    );
    fs::write(dir.path().join("netdata.conf"), config)?;
    let mut command = Command::new("unshare");
    command.args(["--net", "netdata", "-D", "-c"]).arg(dir.path().join("netdata.conf"));
    command.env("DO_NOT_TRACK", "1");
    let program = Program::start("netdata", command)?;
    let begun = Instant::now();
    while charted(&dir.path().join("socket")).await < count {
        ensure!(begun.elapsed() < 6 * WAIT_TIMEOUT, "netdata does not chart all containers");
        sleep(Duration::from_secs(2)).await;
    }
    sleep(time / 2).await;
    let family = || Family::each([&[program.id()]]);
    let (begun, [before]) = (Instant::now(), family()?);
    engine.begin()?;
    sleep(time).await;
    let [after] = family()?;
    let own = after.cpu.saturating_sub(before.cpu).div_duration_f64(begun.elapsed());
    let cost = Cost { cores: own + engine.extra_cores()?, memory_bytes: after.resident_bytes };
    program.end().await?;
    Ok(cost)
}

/// The number of containers for which netdata has a CPU chart.
async fn charted(socket: &Path) -> usize {
    let socket = socket.to_string_lossy();
    let charts =
        output("curl", &["-s", "--unix-socket", &socket, "http://localhost/api/v1/charts"]).await;
    let charts: serde_json::Value =
        serde_json::from_str(&charts.unwrap_or_default()).unwrap_or_default();
    let names = charts["charts"].as_object().into_iter().flat_map(|charts| charts.keys());
    names.filter(|name| name.contains(NAME) && name.ends_with(".cpu")).count()
}

async fn output(program: &str, arguments: &[&str]) -> anyhow::Result<String> {
    let output = Command::new(program).args(arguments).output().await?;
    ensure!(output.status.success(), "{program}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}
