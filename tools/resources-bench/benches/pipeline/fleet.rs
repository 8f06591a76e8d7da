//! Measures what a whole hub costs compared with Prometheus, and whether it keeps up with a large
//! fleet.
//!
//! "Spread" and "aligned" fleets are `resources simulate` over one connection. Real trackers have a
//! connection each, use no TLS and report no processes. A hub keeps up when history has every
//! sample of the checked hosts, and history, observer and dashboard lag by at most 5 s more than
//! the time between two messages of a host. The dashboard's lag is the age of each host's newest
//! sample: the p99 over all hosts, at the worst moment.

mod cost;
mod dashboard_age;
mod history_age;
mod installation;
mod plan;
mod prometheus;

use std::collections::btree_map::{BTreeMap, Entry};
use std::path::PathBuf;

use resources_core::test_support::{Nats, RabbitMq};
use tokio::task::spawn_blocking;

use self::cost::Cost;
use self::plan::{Plan, RowSpec, Senders, Transport};
use self::prometheus::Scraping;
use crate::broker::Broker;
use crate::context::Context;
use crate::report::{Report, Row};
use crate::statistics::{mebibytes, number};

/// The default rows of the table.
const ROWS: [&str; 5] = [
    "nats-1000-1s",
    "rabbitmq-1000-5s",
    "rabbitmq-1000-1s",
    "rabbitmq-1000-1s-trackers",
    "rabbitmq-8000-10s",
];

/// Fleets up to this size are compared with Prometheus. For a fair comparison they have no open
/// dashboard. Larger ones show the limit of the hardware.
const COMPARED_HOSTS: usize = 1_000;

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

/// Measures each row. `packing_us` is the CPU that packing adds to each sample, if the benchmark
/// `history` has measured it.
pub(crate) async fn measure(
    context: &Context,
    args: &FleetArgs,
    packing_us: Option<f64>,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut scrapings = BTreeMap::new();
    for spec in &args.rows {
        let plan = plan(context, *spec, args.warm_up);
        if spec.hosts <= COMPARED_HOSTS
            && let Entry::Vacant(entry) = scrapings.entry(spec.hosts)
        {
            entry.insert(prometheus::measure(spec.hosts, context.seconds(30, 5)).await?);
        }
        let cost = installation::run(&context.at(broker(context, spec).await?), &plan).await?;
        match scrapings.get(&spec.hosts) {
            Some(scraping) if cost.keeps_up() => {
                add_comparison(&cost, scraping, packing_us, report);
            }
            _ => add_limit(&cost, report),
        }
        // Compare with an older build only here: older builds send every second, and over NATS
        // other processes disturb the measurement least.
        if let (Some(dir), Transport::Nats, 1) = (&args.before, spec.transport, spec.send_seconds) {
            let older = Context::new(broker(context, spec).await?, Some(dir), context.quick)?;
            report.add(compare_web_cpu(&older, &cost).await?);
        }
    }
    Ok(())
}

fn plan(context: &Context, spec: RowSpec, warm_up_seconds: Option<u64>) -> Plan {
    let is_large = spec.hosts > COMPARED_HOSTS;
    let (usual_warm_up_seconds, seconds) = match spec.senders {
        _ if context.quick => (2, 3),
        // The first samples of a host cost more, and with `auto` hosts take 20 s to adapt. The hub
        // then works off the backlog of that time.
        _ if is_large || spec.is_auto => (60, 30),
        Senders::Aligned => (8, 30_u64),
        _ => (5, 20),
    };
    Plan {
        spec,
        has_open_dashboard: is_large,
        warm_up_seconds: warm_up_seconds.unwrap_or(usual_warm_up_seconds).max(spec.send_seconds),
        // A whole number of periods, so that each host sends equally often, whenever it begins.
        seconds: seconds.next_multiple_of(spec.send_seconds),
    }
}

async fn broker(context: &Context, spec: &RowSpec) -> anyhow::Result<Broker> {
    Ok(match spec.transport {
        Transport::Nats => Broker::Nats(spawn_blocking(Nats::start).await?),
        Transport::RabbitMq if spec.hosts <= COMPARED_HOSTS => Broker::of(context.broker.node()?),
        // Start a new node, so that its memory does not include that of earlier rows.
        Transport::RabbitMq => Broker::RabbitMq(spawn_blocking(RabbitMq::start).await?),
    })
}

/// Reports the CPU of a hub that keeps up: beside Prometheus, and for each of its parts.
fn add_comparison(cost: &Cost, peer: &Scraping, packing_us: Option<f64>, report: &mut Report) {
    let (spec, cores) = (cost.plan.spec, cost.cores());
    let at_most = |limit: f64| cores <= limit * peer.cores;
    let target = match (spec.transport, spec.hosts, spec.send_seconds, spec.senders) {
        (Transport::RabbitMq, 1_000, 1, Senders::Aligned) => Some(("ratio ≤ 1.5", at_most(1.5))),
        (Transport::RabbitMq, 1_000, 5, Senders::Aligned)
        | (Transport::Nats, 1_000, 1, Senders::Aligned) => Some(("ratio ≤ 0.5", at_most(0.5))),
        _ => None,
    };
    let row = |label, cores| Row::compare(label, [cores, peer.cores], 3, "cores");
    report.check(&spec.to_string(), target);
    report.add(row(spec.to_string(), cores));
    let headline = match packing_us {
        Some(us) => row(format!("{spec}: CPU with packing"), cores + us * number(spec.hosts) / 1e6),
        None => row(format!("{spec}: CPU without packing"), cores),
    };
    report.add_headline(&format!("Prometheus {}", peer.version), headline);

    let columns = ["CPU per sample", "Broker", "Analyzer", "Observer", "Web server"];
    let [broker, analyzer, observer, web] = ["broker", "analyzer", "observer", "web"]
        .map(|part| format!("{:.0} µs", cost.microseconds(part)));
    report.add_cells("fleet-parts", columns, [spec.to_string(), broker, analyzer, observer, web]);
}

/// Reports whether a hub keeps up. If not, its CPU and memory only describe the hardware.
fn add_limit(cost: &Cost, report: &mut Report) {
    let label = cost.plan.spec.to_string();
    report.check(&label, Some(("keeps up", cost.keeps_up())));
    let memory = mebibytes(cost.parts.values().map(|part| part.resident_bytes).sum());
    let cells = if cost.keeps_up() {
        [
            label,
            "keeps up".to_owned(),
            format!("{:.2} cores", cost.cores()),
            format!("{memory:.0} MiB"),
        ]
    } else {
        [label, "**falls behind**".to_owned(), String::new(), String::new()]
    };
    report.add_cells("fleet-limit", ["Fleet", "The hub", "CPU", "Resident memory"], cells);
}

/// Runs the same fleet with the programs of `older`, and compares the CPU of their web server with
/// that in `cost`.
async fn compare_web_cpu(older: &Context, cost: &Cost) -> anyhow::Result<Row> {
    let older = installation::run(older, &cost.plan).await?;
    let label = "the web server's CPU per sample, beside an older build";
    let row = Row::compare(label, [cost, &older].map(|cost| cost.microseconds("web")), 0, "µs");
    Ok(row.with_target("both keep up", cost.keeps_up() && older.keeps_up()))
}
