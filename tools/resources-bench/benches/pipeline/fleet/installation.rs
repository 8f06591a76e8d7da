//! Runs a fleet with all services, or with a bare pipeline, and measures each process.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::num::NonZeroU16;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use futures_util::future::try_join_all;
use resources_core::bus::{Bus, Source, Start};
use resources_core::test_support::unique_exchange;
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use super::cost::{Cost, PartCost, Readers};
use super::plan::{Plan, Senders};
use super::{dashboard_age, history_age};
use crate::analyzer::{Worker, bytes_an_analysis_adds};
use crate::context::{Context, WAIT_TIMEOUT};
use crate::http;
use crate::process::{Process, Program};
use crate::statistics::number;
use crate::web_server::WebServer;

/// The number of readers of the stream of analyses: the web server and the observer.
const READERS: usize = 2;

/// The name under which the processes that publish measures are counted.
const SENDERS: &str = "senders";

/// A measurement begins this long after an analysis arrives. By then the samples that aligned hosts
/// sent together are processed.
const UNTIL_QUIET: Duration = Duration::from_millis(900);

#[derive(Debug, Clone, Copy)]
pub(super) enum Pipeline {
    /// Analyzer, observer, and web server with history.
    Programs,
    /// The bare forwarder, and as many bare readers as the programs have.
    Bare,
}

/// Runs `plan`. `nodes` has one context for each node of the broker.
pub(super) async fn run(
    nodes: &[Context],
    plan: &Plan,
    pipeline: Pipeline,
) -> anyhow::Result<Cost> {
    let mut partitions = Vec::new();
    for context in nodes.iter().cycle().take(plan.partitions) {
        partitions.push(Partition::start(context, plan, pipeline).await?);
    }
    let brokers = nodes.iter().map(|context| ("broker", context.broker.process_id()));
    let programs = partitions.iter().flat_map(|partition| &partition.programs);
    let processes = brokers.chain(programs.map(|(name, program)| (*name, program.id())));
    let processes: Vec<_> = processes.map(|(name, id)| (name, Process::new(id))).collect();
    sleep(Duration::from_secs(plan.warm_up_seconds)).await;
    let cost = measure(&partitions, &processes, plan).await;
    // Report errors of the cleanup first: a program that has ended early is the cause of any other
    // error.
    for partition in partitions {
        partition.remove().await?;
    }
    cost
}

async fn measure(
    partitions: &[Partition<'_>],
    processes: &[(&'static str, Process)],
    plan: &Plan,
) -> anyhow::Result<Cost> {
    let time = Duration::from_secs(plan.seconds);
    let analysed = || sum(partitions.iter().map(Partition::analysed));
    let counted = || sum(partitions.iter().map(Partition::counted));
    let services = || partitions.iter().filter_map(|partition| partition.services);
    analysed().await?;
    sleep(UNTIL_QUIET).await;
    let (counted_before, begun) = (counted().await?, Instant::now());
    let dashboards = services().filter(|_| plan.has_open_dashboard);
    let dashboards =
        try_join_all(dashboards.map(|services| dashboard_age::watch(services.web, time)));
    let (mut parts, dashboard_ages) =
        tokio::try_join!(resource_usage(processes, time), dashboards)?;
    let messages_per_second =
        number(counted().await? - counted_before) / begun.elapsed().as_secs_f64();

    let unobserved = number(analysed().await?.saturating_sub(counted().await?));
    let observer_delay = Duration::from_secs_f64(unobserved / messages_per_second.max(1.0));
    let ages = try_join_all(services().map(|services| history_age::measure(services.web, plan)));
    let worst = ages.await?.into_iter().reduce(|one, other| Some(one?.max(other?)));
    Ok(Cost {
        plan: *plan,
        messages_per_second,
        senders_cores: parts.remove(SENDERS).unwrap_or_default().cores,
        parts,
        dashboard_age: dashboard_ages.into_iter().max(),
        readers: worst.map(|history_age| Readers { history_age, observer_delay }),
    })
}

async fn sum(
    counts: impl Iterator<Item = impl Future<Output = anyhow::Result<usize>>>,
) -> anyhow::Result<usize> {
    Ok(try_join_all(counts).await?.into_iter().sum())
}

/// The CPU of `processes` during `time` and their memory after it, by name.
async fn resource_usage(
    processes: &[(&'static str, Process)],
    time: Duration,
) -> anyhow::Result<BTreeMap<&'static str, PartCost>> {
    let cpu = || {
        let each = processes.iter().map(|(name, process)| process.lifetime_cpu().context(*name));
        each.collect::<anyhow::Result<Vec<_>>>()
    };
    let (end, before) = (sleep(time), cpu()?);
    end.await;
    let mut parts = BTreeMap::<_, PartCost>::new();
    for ((name, process), (before, after)) in processes.iter().zip(before.into_iter().zip(cpu()?)) {
        let part = parts.entry(*name).or_default();
        part.cores += (after - before).div_duration_f64(time);
        part.resident_bytes += process.memory().context(*name)?.resident_bytes;
    }
    Ok(parts)
}

/// The addresses at which the services of one partition listen.
#[derive(Debug, Clone, Copy)]
struct Services {
    web: SocketAddr,
    observer: SocketAddr,
}

/// One exchange, with its services and senders.
struct Partition<'a> {
    context: &'a Context,
    exchange: String,
    bus: Bus,
    programs: Vec<(&'static str, Program)>,
    /// `None` in a bare pipeline.
    services: Option<Services>,
    _state: TempDir,
}

impl<'a> Partition<'a> {
    async fn start(context: &'a Context, plan: &Plan, pipeline: Pipeline) -> anyhow::Result<Self> {
        let (exchange, state) = (unique_exchange(), TempDir::new()?);
        let bus = context.bus(&exchange).await?;
        let (mut programs, mut services) = (Vec::new(), None);
        match pipeline {
            Pipeline::Programs => {
                programs.push(("analyzer", Worker::Analyzer.start(context, &exchange)?));
                let mut command = context.program("resources-observer", &exchange);
                let observer = http::free_address()?;
                command.arg("--state").arg(state.path().join("alerts.sqlite"));
                // The observer logs each alert as a warning.
                command.args(["--log=error", &format!("--metrics-listen={observer}")]);
                programs.push(("observer", Program::start("resources-observer", command)?));
                http::ready(observer, "/metrics").await.context("resources-observer")?;
                let history = state.path().join("history.sqlite").display().to_string();
                let arguments = ["--history", &history, "--max-hosts", &plan.hosts.to_string()];
                let web = WebServer::start(context, &exchange, &arguments).await?;
                programs.push(("web", web.program));
                services = Some(Services { web: web.address, observer });
            }
            Pipeline::Bare => {
                let forwarder = Worker::BareForwarder { added_bytes: bytes_an_analysis_adds()? };
                programs.push(("forwarder", forwarder.start(context, &exchange)?));
                for _ in 0..READERS {
                    let reader = context.role(&["consumer", &context.broker.url(), &exchange])?;
                    programs.push(("readers", Program::start("a bare consumer", reader)?));
                }
            }
        }
        context.broker.wait_for_consumer(&exchange).await?;
        let senders = start_senders(context, &exchange, plan).await?;
        programs.extend(senders.into_iter().map(|sender| (SENDERS, sender)));
        Ok(Self { context, exchange, bus, programs, services, _state: state })
    }

    /// The number of analyses that the observer has received. In a bare pipeline, the number in the
    /// stream.
    async fn counted(&self) -> anyhow::Result<usize> {
        const COUNTER: &str = "resources_messages_received_total{kind=\"analysis\"} ";
        let Some(Services { observer, .. }) = self.services else { return self.analysed().await };
        let metrics = http::get(observer, "/metrics").await?;
        let count = metrics.lines().find_map(|line| line.strip_prefix(COUNTER));
        Ok(count.context("the observer does not count analyses")?.parse()?)
    }

    /// The number of analyses that the stream has received, which is the offset of the next one.
    async fn analysed(&self) -> anyhow::Result<usize> {
        let mut analyses = self.bus.subscribe(Source::Analyses(Start::Next), NonZeroU16::MIN);
        let next = timeout(WAIT_TIMEOUT, analyses.next()).await.context("no analysis arrives")?;
        Ok(next.and_then(|next| next.offset).context("the bus was closed")?.try_into()?)
    }

    async fn remove(mut self) -> anyhow::Result<()> {
        self.programs.iter_mut().try_for_each(|(_, program)| program.must_run())?;
        drop(self.programs);
        self.bus.close().await;
        self.context.broker.remove(&self.exchange).await
    }
}

async fn start_senders(
    context: &Context,
    exchange: &str,
    plan: &Plan,
) -> anyhow::Result<Vec<Program>> {
    let hosts = plan.hosts / plan.partitions;
    let mut pace = vec![format!("--interval={}s", plan.interval_seconds)];
    if plan.is_auto {
        pace.push("--send-every=auto".to_owned());
    } else if plan.send_seconds > plan.interval_seconds {
        pace.push(format!("--send-every={}s", plan.send_seconds));
    }
    if plan.senders == Senders::Trackers {
        let mut trackers = Vec::new();
        for host in 0..hosts {
            let mut command = context.program("resources-tracker", exchange);
            // Otherwise each tracker would read the processes of all the others.
            command.args([&format!("--host=host-{host}"), "--top-processes=0"]).args(&pace);
            trackers.push(Program::start("resources-tracker", command)?);
            // If all trackers connected at once, their logins would outlast the warm-up.
            sleep(Duration::from_millis(25)).await;
        }
        return Ok(trackers);
    }
    let mut command = context.program("resources", exchange);
    command.args(["simulate", &format!("--hosts={hosts}")]).args(pace).stderr(Stdio::null());
    command.args((plan.senders == Senders::Aligned).then_some("--aligned"));
    Ok(vec![Program::start("resources simulate", command)?])
}
