//! Measures what a fleet of the same size costs Prometheus.
//!
//! Prometheus scrapes each host once a second over loopback, with its default settings and without
//! rules or queries. This process serves the targets, uncompressed, and its CPU is not counted.

use std::future::IntoFuture as _;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use resources_core::service::now_ms;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpSocket;
use tokio::process::Command;
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;

use crate::context::WAIT_TIMEOUT;
use crate::http;
use crate::process::{Process, Program};
use crate::statistics::number;

/// The number of gauges per target: about as many values as the measure of a simulated host has.
const METRICS: usize = 40;

/// The number of responses that are generated in advance, so that serving them takes little CPU
/// from the measurement.
const RESPONSES: usize = 1_000;

/// Time for the first scrapes, which create the series.
const WARM_UP: Duration = Duration::from_secs(5);

/// Prometheus stores a scrape at most this long after it began.
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(1);

/// The CPU of Prometheus.
#[derive(Debug)]
pub(super) struct Scraping {
    pub(super) version: String,
    pub(super) cores: f64,
}

pub(super) async fn measure(hosts: usize, seconds: u64) -> anyhow::Result<Scraping> {
    let (targets, _serving) = serve_targets()?;
    let (dir, address) = (TempDir::new()?, http::free_address()?);
    // JSON is valid YAML.
    std::fs::write(dir.path().join("prometheus.yml"), config(targets, hosts).to_string())?;
    let mut command = Command::new("prometheus");
    command.current_dir(&dir).arg(format!("--web.listen-address={address}"));
    command.args(["--config.file=prometheus.yml", "--storage.tsdb.path=data", "--log.level=error"]);
    let program = Program::start("prometheus", command).context("run `make instruments`")?;
    http::ready(address, "/-/ready").await?;
    let begun = Instant::now();
    while query(address, "sum(up)", now_ms()).await? < number(hosts) {
        ensure!(begun.elapsed() < WAIT_TIMEOUT, "Prometheus lacks targets after {WAIT_TIMEOUT:?}");
        sleep(SCRAPE_TIMEOUT).await;
    }
    sleep(WARM_UP).await;

    let process = Process::new(program.id());
    let (before, begun) = (process.lifetime_cpu()?, Instant::now());
    sleep(Duration::from_secs(seconds)).await;
    let cores = (process.lifetime_cpu()? - before).div_duration_f64(begun.elapsed());
    let end_ms = now_ms();

    sleep(SCRAPE_TIMEOUT).await;
    let values = format!("sum(sum_over_time(scrape_samples_scraped[{seconds}s]))");
    let scraped = query(address, &values, end_ms).await? / number(hosts * METRICS) / seconds as f64;
    // The start and end of the measurement may cut off a few scrapes.
    ensure!(scraped >= 0.99, "Prometheus made only {:.1} % of its scrapes", scraped * 100.0);
    let build: Value = http::json(address, "/api/v1/status/buildinfo").await?;
    let version = build["data"]["version"].as_str().context("Prometheus has no version")?.into();
    Ok(Scraping { version, cores })
}

fn config(targets: SocketAddr, hosts: usize) -> Value {
    let target = |host| {
        let labels =
            json!({"instance": format!("sim-{host}"), "__metrics_path__": format!("/{host}")});
        json!({"targets": [targets.to_string()], "labels": labels})
    };
    let targets: Vec<_> = (0..hosts).map(target).collect();
    json!({
        "global": {"scrape_interval": "1s"},
        "scrape_configs": [{"job_name": "fleet", "static_configs": targets}],
    })
}

/// Evaluates the PromQL `expression` at `time_ms`. Returns its single value, or 0 if it has no
/// series.
async fn query(address: SocketAddr, expression: &str, time_ms: u64) -> anyhow::Result<f64> {
    let time = Duration::from_millis(time_ms).as_secs_f64();
    let path = format!("/api/v1/query?query={expression}&time={time}");
    let response: Value = http::json(address, &path).await?;
    Ok(response["data"]["result"][0]["value"][1].as_str().unwrap_or("0").parse()?)
}

/// Serves metrics at every path, until the handle is dropped.
fn serve_targets() -> anyhow::Result<(SocketAddr, AbortOnDropHandle<std::io::Result<()>>)> {
    let response = |_| {
        let line = |metric| {
            let value = f64::from(fastrand::u16(..1_000)) / 10.0;
            format!("node_metric_{}{{device=\"d{}\"}} {value}\n", metric / 4, metric % 4)
        };
        Bytes::from((0..METRICS).map(line).collect::<String>())
    };
    let responses: Arc<[Bytes]> = (0..RESPONSES).map(response).collect();
    let scrape = move || {
        let body = responses[fastrand::usize(..RESPONSES)].clone();
        std::future::ready(([("content-type", "text/plain; version=0.0.4")], body))
    };
    let socket = TcpSocket::new_v4()?;
    socket.bind((Ipv4Addr::LOCALHOST, 0).into())?;
    let listener = socket.listen(4_096)?;
    let address = listener.local_addr()?;
    let serving = axum::serve(listener, axum::Router::new().fallback(scrape)).into_future();
    Ok((address, AbortOnDropHandle::new(tokio::spawn(serving))))
}
