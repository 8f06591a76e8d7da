//! Measures the hub that users install, with real trackers over TLS, beside Prometheus.
//!
//! Each measurement runs on a *machine* of its own: this executable starts itself again in new
//! namespaces, which `machine.sh` prepares. There `resources hub run` configures the broker as in
//! Compose, and the hub has a disk that counts its writes.

mod installation;
mod programs;
mod prometheus;
mod usage;

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context as _, ensure};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tempfile::TempDir;
use tokio::process::Command;

use self::installation::HubCost;
use self::prometheus::Scraping;
use self::usage::Usage;
use crate::context::Context;
use crate::fleet::Transport;
use crate::report::{Report, Row, say};
use crate::statistics::{mebibytes, number};

const BROKERS: [Transport; 2] = [Transport::RabbitMq, Transport::Nats];

/// The options of the benchmark `hub`.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Hub")]
pub(crate) struct HubArgs {
    /// A directory with the programs of an older build, which are then measured too.
    #[arg(long, value_name = "DIR")]
    before: Option<PathBuf>,
}

/// The size of a fleet, and how long it is measured.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Fleet {
    /// Without the hub's own host.
    hosts: usize,
    checks: usize,
    warm_up_seconds: u64,
    seconds: u64,
}

/// What a machine measures. It prints the result as JSON.
#[derive(Debug, Serialize, Deserialize)]
enum Task {
    Hub { fleet: Fleet, transport: Transport, programs: PathBuf },
    Prometheus { fleet: Fleet, series: usize },
}

/// Measures both fleets. `packing_us` is the CPU that packing adds to each sample, if the benchmark
/// `history` has measured it.
pub(crate) async fn measure(
    context: &Context,
    args: &HubArgs,
    packing_us: Option<f64>,
    report: &mut Report,
) -> anyhow::Result<()> {
    let can_unshare = Command::new("unshare").args(["--net", "/usr/sbin/nginx", "-v"]).output();
    if !can_unshare.await.is_ok_and(|output| output.status.success()) {
        say("  skipped: this needs root and Debian's nginx");
        return Ok(());
    }
    let warm_up_seconds = context.seconds(30, 5);
    // The web server and the observer commit every 30 s, so disk writes need several of those.
    let small = Fleet { hosts: 5, checks: 20, warm_up_seconds, seconds: context.seconds(120, 5) };
    let hosts = context.count(1_000, 20);
    let large = Fleet { hosts, checks: 0, warm_up_seconds, seconds: context.seconds(30, 5) };
    // Small hubs leave the cores idle, so they can run side by side.
    for (fleet, at_once) in [(small, usize::MAX), (large, 1)] {
        let builds = [Some(&context.programs), args.before.as_ref()].into_iter().flatten();
        let tasks = builds.flat_map(|programs| {
            let task = |&transport| Task::Hub { fleet, transport, programs: programs.clone() };
            BROKERS.iter().map(task)
        });
        let hubs: Vec<HubCost> =
            stream::iter(tasks).map(on_a_machine).buffered(at_once).try_collect().await?;
        let peer = on_a_machine(Task::Prometheus { fleet, series: hubs[0].series }).await?;
        let (ours, older) = hubs.split_at(BROKERS.len());
        for hub in ours {
            add_comparison(fleet, hub, &peer, packing_us, report);
            add_usage(&fleet.label(hub.transport), hub.total(), report);
            add_parts(fleet, hub, report);
        }
        let label = format!("{} hosts in Prometheus, {} series each", fleet.hosts, peer.series);
        add_usage(&label, peer.usage, report);
        for hub in older {
            let label = fleet.label(hub.transport);
            say(&format!("  the older build, {label}: {:.4?} {:.4?}", hub.total(), hub.parts));
        }
    }
    Ok(())
}

impl Fleet {
    fn label(self, transport: Transport) -> String {
        match self.checks {
            0 => format!("{} hosts over {transport}", self.hosts),
            checks => format!("{} hosts and {checks} checks over {transport}", self.hosts),
        }
    }
}

async fn on_a_machine<T: DeserializeOwned>(task: Task) -> anyhow::Result<T> {
    let scratch = TempDir::new()?;
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("benches/pipeline/hub/machine.sh");
    let mut command = Command::new(script);
    command.arg(scratch.path()).arg(std::env::current_exe()?);
    command.arg("machine").arg(serde_json::to_string(&task)?);
    command.stdout(Stdio::piped()).kill_on_drop(true);
    let output = command.spawn()?.wait_with_output().await?;
    ensure!(output.status.success(), "{task:?} has failed");
    serde_json::from_slice(&output.stdout).context("the machine printed no result")
}

/// Does the `task` of [`on_a_machine`], and prints its result.
pub(crate) async fn run_task(task: &str) -> anyhow::Result<()> {
    let result = match serde_json::from_str(task)? {
        Task::Hub { fleet, transport, programs } => {
            serde_json::to_string(&installation::run(fleet, transport, &programs).await?)?
        }
        Task::Prometheus { fleet, series } => {
            serde_json::to_string(&prometheus::run(fleet, series).await?)?
        }
    };
    Ok(writeln!(std::io::stdout(), "{result}")?)
}

fn add_comparison(
    fleet: Fleet,
    hub: &HubCost,
    peer: &Scraping,
    packing_us: Option<f64>,
    report: &mut Report,
) {
    let (ours, theirs, label) = (hub.total(), peer.usage, fleet.label(hub.transport));
    let cores = ours.cores + packing_us.unwrap_or(0.0) * number(fleet.hosts + 1) / 1e6;
    if fleet.checks == 0 {
        let (target, ratio) = match hub.transport {
            Transport::RabbitMq => ("ratio ≤ 1", 1.0),
            Transport::Nats => ("ratio ≤ 0.5", 0.5),
        };
        report.check(&label, Some((target, cores <= ratio * theirs.cores)));
    }
    let cpu = if packing_us.is_some() { "CPU" } else { "CPU without packing" };
    let memory = [ours, theirs].map(|usage| mebibytes(usage.resident_bytes));
    for row in [
        Row::compare(format!("{label}: {cpu}"), [cores, theirs.cores], 3, "cores"),
        Row::compare(format!("{label}: memory"), memory, 0, "MiB"),
    ] {
        report.add_headline(&format!("Prometheus {}", peer.version), row);
    }
}

fn add_usage(label: &str, usage: Usage, report: &mut Report) {
    let cells = [
        label.to_owned(),
        format!("{:.4} cores", usage.cores),
        format!("{:.0} MiB", mebibytes(usage.resident_bytes)),
        format!("{:.1} GB", usage.written_bytes_per_second * 86_400.0 / 1e9),
    ];
    report.add_cells("hub", ["Fleet", "CPU", "Memory", "Disk writes a day"], cells);
}

fn add_parts(fleet: Fleet, hub: &HubCost, report: &mut Report) {
    let [broker, analyzer, observer, web, own_host] = hub.parts.map(|part| {
        format!("{:.1} ms, {:.0} MiB", part.cores * 1e3, mebibytes(part.resident_bytes))
    });
    report.add_cells(
        "hub-parts",
        [
            "CPU a second, memory",
            "Broker",
            "Analyzer",
            "Observer",
            "Web server",
            "Tracker, checker",
        ],
        [fleet.label(hub.transport), broker, analyzer, observer, web, own_host],
    );
}
