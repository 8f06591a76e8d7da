//! Measures what a whole hub costs: compared with Prometheus, as its fleet grows, and on a RabbitMQ
//! cluster.
//!
//! "Spread" and "aligned" fleets are `resources simulate` over one connection. Real trackers have a
//! connection each, use no TLS and report no processes. A hub keeps up when history has every
//! sample of the checked hosts, and history, observer and dashboard lag by at most 5 s more than
//! the time between two messages of a host. The dashboard's lag is the age of each host's newest
//! sample: the p99 over all hosts, at the worst moment.
//!
//! On the cluster, the baseline is the bare forwarder with two consumers that drop each message. It
//! does not batch, so the ratio can be below 1. A partition is an exchange with its own services,
//! on another node.

mod cost;
mod dashboard_age;
mod history_age;
mod installation;
mod plan;
mod prometheus;

use std::collections::btree_map::{BTreeMap, Entry};
use std::path::{Path, PathBuf};

use resources_core::test_support::{Nats, RabbitMq};
use tokio::task::spawn_blocking;

use self::cost::Cost;
use self::installation::Pipeline;
use self::plan::{Plan, RowSpec, Senders, Transport};
use self::prometheus::Scraping;
use crate::broker::Broker;
use crate::context::Context;
use crate::report::{Report, Row};

/// The default rows of the table.
const ROWS: [&str; 7] = [
    "rabbitmq-1000-1s",
    "rabbitmq-1000-5s",
    "nats-1000-1s",
    "nats-1000-5s",
    "rabbitmq-1000-1s-trackers",
    "rabbitmq-3000-1s",
    "rabbitmq-10000-10s",
];

/// Fleets up to this size are compared with Prometheus. For a fair comparison they have no open
/// dashboard.
const COMPARED_HOSTS: usize = 1_000;

/// Fleets from this size on are measured for longer, and their memory is shown.
const LARGE_HOSTS: usize = 10_000;

/// The options of the benchmark `fleet`.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Fleet")]
pub(crate) struct FleetArgs {
    /// Broker, hosts and the time between their messages; `-spread` or `-trackers` may follow.
    #[arg(long, value_delimiter = ',', default_values = ROWS, conflicts_with = "write")]
    rows: Vec<RowSpec>,

    /// A directory with the programs of an older build, to compare the web server's CPU with.
    #[arg(long, value_name = "DIR", conflicts_with = "write")]
    before: Option<PathBuf>,

    /// How long each fleet runs before it is measured [default: 5 to 60].
    #[arg(long, value_name = "SECONDS")]
    warm_up: Option<u64>,
}

/// Measures each row with a single broker and hosts that sample every second.
pub(crate) async fn measure(
    context: &Context,
    args: &FleetArgs,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut scrapings = BTreeMap::new();
    for spec in &args.rows {
        let plan = plan(context, spec, args.warm_up);
        let is_compared = plan.hosts <= COMPARED_HOSTS;
        if is_compared && let Entry::Vacant(entry) = scrapings.entry(plan.hosts) {
            entry.insert(prometheus::measure(plan.hosts, context.seconds(30, 5)).await?);
        }
        let nodes = [context.at(broker(context, spec).await?)];
        let cost = installation::run(&nodes, &plan, Pipeline::Programs).await?;
        report.add(row(spec, &cost, scrapings.get(&plan.hosts)));
        if plan.hosts >= LARGE_HOSTS {
            let seconds = plan.warm_up_seconds + plan.seconds;
            let label = format!("the same: resident memory after {seconds} s");
            report.add(Row { label, ours: cost.describe_memory(), ..Row::default() });
        }
        // Compare with an older build only here: older builds send every second, and over NATS
        // other processes disturb the measurement least.
        if let (Some(dir), Transport::Nats, 1) = (&args.before, spec.transport, plan.send_seconds) {
            drop(nodes);
            report
                .add(compare_web_cpu(context.at(broker(context, spec).await?), dir, &cost).await?);
        }
    }
    Ok(())
}

fn plan(context: &Context, spec: &RowSpec, warm_up_seconds: Option<u64>) -> Plan {
    let RowSpec { hosts, senders, send_seconds, is_auto, .. } = *spec;
    let (usual_warm_up_seconds, seconds) = match (hosts, senders) {
        _ if context.quick => (2, 3),
        // Hosts take 20 s to adapt, and the hub then works off the backlog of that time.
        _ if is_auto => (60, 30),
        (LARGE_HOSTS.., _) => (20, 60),
        (..=COMPARED_HOSTS, Senders::Aligned) => (8, 30_u64),
        _ => (5, 20),
    };
    Plan {
        hosts,
        senders,
        interval_seconds: 1,
        send_seconds,
        is_auto,
        partitions: 1,
        has_open_dashboard: hosts > COMPARED_HOSTS,
        warm_up_seconds: warm_up_seconds.unwrap_or(usual_warm_up_seconds).max(send_seconds),
        // A whole number of periods, so that each host sends equally often, whenever it begins.
        seconds: seconds.next_multiple_of(send_seconds),
    }
}

async fn broker(context: &Context, spec: &RowSpec) -> anyhow::Result<Broker> {
    Ok(match (spec.transport, spec.hosts) {
        (Transport::Nats, _) => Broker::Nats(spawn_blocking(Nats::start).await?),
        // Start a new node, so that its memory does not include that of earlier rows.
        (_, LARGE_HOSTS..) => Broker::RabbitMq(spawn_blocking(RabbitMq::start).await?),
        _ => Broker::of(context.broker.node()?),
    })
}

fn row(spec: &RowSpec, cost: &Cost, scraping: Option<&Scraping>) -> Row {
    let ratio = scraping.map(|scraping| cost.cores() / scraping.cores);
    let is_valid = cost.keeps_up() && scraping.is_none_or(Scraping::is_complete);
    let at_most = |limit| is_valid && ratio.is_some_and(|ratio| ratio <= limit);
    let RowSpec { transport, hosts, send_seconds, senders, .. } = *spec;
    let target = match (transport, hosts, send_seconds, senders) {
        (Transport::RabbitMq, 1_000, 5, Senders::Aligned) => Some(("ratio ≤ 0.8", at_most(0.8))),
        (Transport::Nats, 1_000, 1, Senders::Aligned) => Some(("ratio ≤ 0.6", at_most(0.6))),
        (Transport::RabbitMq, 10_000, 10, Senders::Aligned) => Some(("keeps up", is_valid)),
        _ => None,
    };
    Row {
        label: format!("{}, {}", transport.name(), cost.plan),
        ours: cost.describe(),
        bare: scraping.map(Scraping::describe).unwrap_or_default(),
        ratio,
        target,
    }
}

/// Runs the same fleet with the programs in `dir`, and compares the CPU of their web server with
/// that in `cost`.
async fn compare_web_cpu(context: Context, dir: &Path, cost: &Cost) -> anyhow::Result<Row> {
    let nodes = [Context::new(context.broker, Some(dir), context.quick)?];
    let older = installation::run(&nodes, &cost.plan, Pipeline::Programs).await?;
    let warning = if older.keeps_up() { "" } else { ", which **falls behind**" };
    let ratio = cost.microseconds("web") / older.microseconds("web");
    Ok(Row {
        label: "the same: the web server's CPU a sample".to_owned(),
        ours: format!("{:.0} µs", cost.microseconds("web")),
        bare: format!("{:.0} µs in an older build{warning}", older.microseconds("web")),
        ratio: Some(ratio),
        target: Some(("ratio ≤ 0.5", cost.keeps_up() && older.keeps_up() && ratio <= 0.5)),
    })
}

/// Measures a cluster of three nodes with 1,000 hosts, and with 50,000 hosts in one partition and
/// in three.
pub(crate) async fn measure_cluster(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let cluster = spawn_blocking(|| RabbitMq::start_cluster(3)).await?;
    let nodes: Vec<_> = cluster.iter().map(|node| context.at(Broker::of(node))).collect();
    // Every plan has 1,000 measures per second, as the nodes share the same hardware.
    for (hosts, interval_seconds, partitions) in [(1_000, 1, 1), (50_000, 50, 1), (50_000, 50, 3)] {
        let plan = Plan {
            hosts,
            senders: Senders::Spread,
            interval_seconds,
            send_seconds: interval_seconds,
            is_auto: false,
            partitions,
            has_open_dashboard: true,
            // The first sample of a host costs more than the others.
            warm_up_seconds: context.seconds(15 + interval_seconds, 2),
            seconds: context.seconds(30, 3),
        };
        let ours = installation::run(&nodes, &plan, Pipeline::Programs).await?;
        let bare = installation::run(&nodes, &plan, Pipeline::Bare).await?;
        report.add(Row {
            label: plan.to_string(),
            ours: ours.describe(),
            bare: bare.describe(),
            ratio: Some(ours.cores() / bare.cores()),
            target: None,
        });
    }
    Ok(())
}
