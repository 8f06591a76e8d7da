//! Runs a fleet with all services, and measures each process.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::num::NonZeroU16;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use futures_util::future::OptionFuture;
use resources_core::bus::{Bus, Source, Start};
use resources_core::test_support::unique_exchange;
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use super::cost::{Cost, PartCost};
use super::dashboard_age;
use super::plan::{Plan, RowSpec, Senders};
use crate::analyzer::Worker;
use crate::context::{Context, WAIT_TIMEOUT};
use crate::process::{Process, Program};
use crate::report::say;
use crate::statistics::number;
use crate::web_server::WebServer;
use crate::{history_age, http};

/// A measurement begins this long after an analysis arrives. By then the samples that aligned hosts
/// sent together are processed.
const UNTIL_QUIET: Duration = Duration::from_millis(900);

/// A running hub.
struct Hub<'a> {
    bus: &'a Bus,
    web: SocketAddr,
    observer: SocketAddr,
    processes: [(&'static str, Process); 4],
}

pub(super) async fn run(context: &Context, plan: &Plan) -> anyhow::Result<Cost> {
    let (exchange, state) = (unique_exchange(), TempDir::new()?);
    let bus = context.bus(&exchange).await?;
    let analyzer = Worker::Analyzer.start(context, &exchange)?;
    let mut command = context.program("resources-observer", &exchange);
    let metrics = http::free_address()?;
    command.arg("--state").arg(state.path().join("alerts.sqlite"));
    // The observer logs each alert as a warning.
    command.args(["--log=error", &format!("--metrics-listen={metrics}")]);
    let observer = Program::start("resources-observer", command)?;
    http::ready(metrics, "/metrics").await.context("resources-observer")?;
    let history = state.path().join("history.sqlite").display().to_string();
    let arguments = ["--history", &history, "--max-hosts", &plan.spec.hosts.to_string()];
    let web = WebServer::start(context, &exchange, &arguments).await?;
    context.broker.wait_for_consumer(&exchange).await?;
    let senders = start_senders(context, &exchange, &plan.spec)?;

    let ids = [
        ("broker", context.broker.process_id()),
        ("analyzer", analyzer.id()),
        ("observer", observer.id()),
        ("web", web.program.id()),
    ];
    let processes = ids.map(|(name, id)| (name, Process::new(id)));
    sleep(Duration::from_secs(plan.warm_up_seconds)).await;
    let cost =
        Hub { bus: &bus, web: web.address, observer: metrics, processes }.measure(plan).await;
    // Check the programs first: one that has ended early is the cause of any other error.
    for mut program in [senders, analyzer, observer, web.program] {
        program.must_run()?;
    }
    bus.close().await;
    context.broker.remove(&exchange).await?;
    cost.inspect(|Cost { parts, history_age, observer_delay, dashboard_age, .. }| {
        say(&format!("  {parts:.3?}"));
        say(&format!(
            "  lag: history {history_age:.1?}, observer {observer_delay:.1?}, dashboard \
             {dashboard_age:.1?}"
        ));
    })
}

impl Hub<'_> {
    async fn measure(&self, plan: &Plan) -> anyhow::Result<Cost> {
        let time = Duration::from_secs(plan.seconds);
        self.analysed().await?;
        sleep(UNTIL_QUIET).await;
        let (observed_before, begun) = (observed(self.observer).await?, Instant::now());
        let dashboard = plan.has_open_dashboard.then(|| dashboard_age::watch(self.web, time));
        let (parts, dashboard_age) = tokio::join!(self.usage(time), OptionFuture::from(dashboard));
        let per_second = number(observed(self.observer).await? - observed_before)
            / begun.elapsed().as_secs_f64();
        let unobserved =
            number(self.analysed().await?.saturating_sub(observed(self.observer).await?));
        Ok(Cost {
            plan: *plan,
            parts: parts?,
            dashboard_age: dashboard_age.transpose()?,
            history_age: history_age::measure(self.web, plan.spec.hosts, plan.spec.send_seconds)
                .await?,
            observer_delay: Duration::from_secs_f64(unobserved / per_second.max(1.0)),
        })
    }

    /// The CPU of each process during `time`, and its memory after it.
    async fn usage(&self, time: Duration) -> anyhow::Result<BTreeMap<&'static str, PartCost>> {
        let cpu = || {
            let each = self.processes.iter().map(|(name, it)| it.lifetime_cpu().context(*name));
            each.collect::<anyhow::Result<Vec<_>>>()
        };
        let (end, before) = (sleep(time), cpu()?);
        end.await;
        let mut parts = BTreeMap::new();
        for ((name, process), (before, after)) in
            self.processes.iter().zip(before.into_iter().zip(cpu()?))
        {
            let cores = (after - before).div_duration_f64(time);
            let resident_bytes = process.memory().context(*name)?.resident_bytes;
            parts.insert(*name, PartCost { cores, resident_bytes });
        }
        Ok(parts)
    }

    /// The number of analyses that the stream has received, which is the offset of the next one.
    async fn analysed(&self) -> anyhow::Result<usize> {
        let mut analyses = self.bus.subscribe(Source::Analyses(Start::Next), NonZeroU16::MIN);
        let next = timeout(WAIT_TIMEOUT, analyses.next()).await.context("no analysis arrives")?;
        Ok(next.and_then(|next| next.offset).context("the bus was closed")?.try_into()?)
    }
}

/// The number of analyses that the observer with this metrics address has received.
pub(crate) async fn observed(observer: SocketAddr) -> anyhow::Result<usize> {
    const COUNTER: &str = "resources_messages_received_total{kind=\"analysis\"} ";
    let metrics = http::get(observer, "/metrics").await?;
    let count = metrics.lines().find_map(|line| line.strip_prefix(COUNTER));
    Ok(count.context("the observer does not count analyses")?.parse()?)
}

fn start_senders(context: &Context, exchange: &str, spec: &RowSpec) -> anyhow::Result<Program> {
    let hosts = spec.hosts;
    let mut pace = vec!["--interval=1s".to_owned()];
    if spec.is_auto {
        pace.push("--send-every=auto".to_owned());
    } else if spec.send_seconds > 1 {
        pace.push(format!("--send-every={}s", spec.send_seconds));
    }
    let mut command = context.program("resources", exchange);
    command.args(["simulate", &format!("--hosts={hosts}")]).args(pace).stderr(Stdio::null());
    command.args((spec.senders == Senders::Aligned).then_some("--aligned"));
    Program::start("resources simulate", command)
}
