//! Runs a fleet with all services, or with a bare pipeline, and measures each process.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::num::NonZeroU16;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use futures_util::future::try_join_all;
use resources_core::bus::{Bus, Source, Start};
use resources_core::test_support::{RabbitMq, unique_exchange};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use super::page_age;
use crate::amqp;
use crate::analyzer::{Worker, bytes_an_analysis_adds};
use crate::broker::Broker;
use crate::context::{Context, PATIENCE};
use crate::dashboard::Dashboard;
use crate::process::{Process, Program};
use crate::statistics::number;

/// Readers of the stream of analyses: the live view, history and the observer.
const READERS: usize = 3;

/// A fleet.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) hosts: usize,
    pub(super) senders: Senders,
    pub(super) interval_seconds: u64,
    /// The hosts are divided among this many exchanges, each with its queue, stream and services.
    pub(super) partitions: usize,
    pub(super) warm_up_seconds: u64,
}

/// The programs that publish the measures.
#[derive(Debug, Clone, Copy)]
pub(super) enum Senders {
    /// One simulation, whose hosts are evenly spread over the interval.
    Spread,
    /// One simulation, whose hosts sample at the same moment.
    Aligned,
    /// A tracker for each host, with a connection of its own.
    Trackers,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Pipeline {
    /// Analyzer, observer, and web server with history.
    Programs,
    /// The bare forwarder, and as many bare readers as the programs have.
    Bare,
}

/// CPU and memory of an installation, without its senders.
#[derive(Debug)]
pub(super) struct Cost {
    /// Analyses that reached the streams.
    pub(super) per_second: f64,
    pub(super) parts: BTreeMap<&'static str, PartCost>,
    /// `None` without a page.
    pub(super) page_age: Option<Duration>,
}

/// CPU and memory of all processes of one name.
#[derive(Debug, Default)]
pub(super) struct PartCost {
    pub(super) cores: f64,
    pub(super) resident_bytes: u64,
}

impl Cost {
    pub(super) fn cores(&self) -> f64 {
        self.parts.values().map(|part| part.cores).sum()
    }
}

pub(super) async fn run(
    context: &Context,
    nodes: &[RabbitMq],
    plan: &Plan,
    pipeline: Pipeline,
) -> anyhow::Result<Cost> {
    let mut partitions = Vec::new();
    for node in nodes.iter().cycle().take(plan.partitions) {
        partitions.push(Partition::start(&context.at(Broker::of(node)), plan, pipeline).await?);
    }
    let mut processes = Vec::new();
    for node in nodes {
        processes.push(("broker", Process::new(node.process_id())));
    }
    for (name, program) in partitions.iter().flat_map(|partition| &partition.services) {
        processes.push((*name, Process::new(program.id())));
    }
    sleep(Duration::from_secs(plan.warm_up_seconds)).await;
    let time = Duration::from_secs(context.seconds(30, 3));
    let cost = measure(&partitions, &mut processes, time).await?;
    for partition in partitions {
        partition.remove().await?;
    }
    Ok(cost)
}

async fn measure(
    partitions: &[Partition],
    processes: &mut [(&'static str, Process)],
    time: Duration,
) -> anyhow::Result<Cost> {
    let analysed = async || {
        let counts = try_join_all(partitions.iter().map(Partition::analysed)).await?;
        anyhow::Ok(counts.into_iter().sum::<usize>())
    };
    let (analysed_before, begun) = (analysed().await?, Instant::now());
    let cpu_before = processes.iter_mut().map(|(_, process)| process.cpu());
    let cpu_before = cpu_before.collect::<anyhow::Result<Vec<_>>>()?;
    let pages = partitions.iter().filter_map(|partition| partition.page);
    let ages = try_join_all(pages.map(|page| page_age::watch(page, time)));
    let (ages, ()) = tokio::join!(ages, sleep(time));
    let (count, time) = (analysed().await? - analysed_before, begun.elapsed());

    let mut parts = BTreeMap::<_, PartCost>::new();
    for ((name, process), before) in processes.iter_mut().zip(cpu_before) {
        let part = parts.entry(*name).or_default();
        part.cores += (process.cpu()? - before).div_duration_f64(time);
        part.resident_bytes += process.memory().context(*name)?.resident_bytes;
    }
    let per_second = number(count) / time.as_secs_f64();
    Ok(Cost { per_second, parts, page_age: ages?.into_iter().max() })
}

/// One exchange, with its services and senders.
struct Partition {
    url: String,
    exchange: String,
    bus: Bus,
    services: Vec<(&'static str, Program)>,
    senders: Vec<Program>,
    page: Option<SocketAddr>,
    _state: TempDir,
}

impl Partition {
    async fn start(context: &Context, plan: &Plan, pipeline: Pipeline) -> anyhow::Result<Self> {
        let (url, exchange, state) = (context.broker.url(), unique_exchange(), TempDir::new()?);
        let bus = context.bus(&exchange).await?;
        let (mut services, mut page) = (Vec::new(), None);
        match pipeline {
            Pipeline::Programs => {
                services.push(("analyzer", Worker::Analyzer.start(context, &exchange)?));
                let mut observer = context.program("resources-observer", &exchange);
                observer.arg("--state").arg(state.path().join("alerts.sqlite"));
                // It logs each alert as a warning.
                observer.args(["--log", "error"]);
                services.push(("observer", Program::start("resources-observer", observer)?));
                let history = state.path().join("history.sqlite").display().to_string();
                let arguments = ["--history", &history, "--max-hosts", &plan.hosts.to_string()];
                let web = Dashboard::start(context, &exchange, &arguments).await?;
                services.push(("web", web.program));
                page = Some(web.address);
            }
            Pipeline::Bare => {
                let forwarder = Worker::BareForwarder { added_bytes: bytes_an_analysis_adds()? };
                services.push(("forwarder", forwarder.start(context, &exchange)?));
                for _ in 0..READERS {
                    let reader = context.role(&["consumer", &url, &exchange])?;
                    services.push(("readers", Program::start("a bare consumer", reader)?));
                }
            }
        }
        amqp::consumed(&url, &amqp::names(&exchange)?.measures()).await?;
        let senders = start_senders(context, &exchange, plan).await?;
        Ok(Self { url, exchange, bus, services, senders, page, _state: state })
    }

    /// How many analyses its stream has got: the offset of the next one.
    async fn analysed(&self) -> anyhow::Result<usize> {
        let mut analyses = self.bus.subscribe(Source::Analyses(Start::Next), NonZeroU16::MIN);
        let next = timeout(PATIENCE, analyses.next()).await.context("no analysis arrives")?;
        Ok(next.and_then(|next| next.offset).context("the bus was closed")?.try_into()?)
    }

    async fn remove(mut self) -> anyhow::Result<()> {
        self.senders.iter_mut().try_for_each(Program::must_run)?;
        drop((self.senders, self.services));
        self.bus.close().await;
        amqp::remove(&self.url, &self.exchange).await
    }
}

async fn start_senders(
    context: &Context,
    exchange: &str,
    plan: &Plan,
) -> anyhow::Result<Vec<Program>> {
    let hosts = plan.hosts / plan.partitions;
    let interval = format!("--interval={}s", plan.interval_seconds);
    if let Senders::Trackers = plan.senders {
        let mut trackers = Vec::new();
        for host in 0..hosts {
            let mut command = context.program("resources-tracker", exchange);
            // Each would read the processes of all others.
            command.args([&format!("--host=host-{host}"), &interval, "--top-processes=0"]);
            trackers.push(Program::start("resources-tracker", command)?);
            // Logins all at once would outlast the warm-up.
            sleep(Duration::from_millis(25)).await;
        }
        return Ok(trackers);
    }
    let mut command = context.program("resources", exchange);
    command.args(["simulate", &format!("--hosts={hosts}"), &interval]).stderr(Stdio::null());
    command.args(matches!(plan.senders, Senders::Aligned).then_some("--aligned"));
    Ok(vec![Program::start("resources simulate", command)?])
}
