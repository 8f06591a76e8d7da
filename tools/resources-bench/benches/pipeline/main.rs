//! Benchmarks the whole pipeline. Each result is compared with a baseline in the same run, which is
//! mostly a bare program that does only the necessary work on the same broker.
//!
//! `make bench` builds the programs and runs this; `-- --help` lists the options. The crate's
//! README is a guide.

mod alert;
mod amqp;
mod analyzer;
mod broker;
mod checks;
mod containers;
mod context;
mod dashboard;
mod fan_out;
mod fleet;
mod hardware;
mod history;
mod history_age;
mod http;
mod hub;
mod latency;
mod load;
mod nats;
mod process;
mod report;
mod role;
mod statistics;
mod tracker;
mod web_server;

use std::cell::LazyCell;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context as _, bail};
use clap::{Parser, ValueEnum};
use resources_core::service;
use resources_core::test_support::{Nats, RabbitMq};

use crate::broker::Broker;
use crate::context::Context;
use crate::fleet::FleetArgs;
use crate::history::HistoryArgs;
use crate::hub::HubArgs;
use crate::report::Report;
use crate::role::Role;

/// Measures the release build of this workspace's programs over brokers that it starts itself, and
/// prints Markdown tables of the results.
///
/// Missed targets are listed at the end; the exit code is 1 only when a measurement failed.
#[derive(Debug, Parser)]
#[command(name = "pipeline", args_conflicts_with_subcommands = true)]
struct Args {
    /// Measure only these [default: all but latency, offline and memory].
    #[arg(long, value_name = "FIGURE", value_delimiter = ',')]
    only: Vec<Benchmark>,

    /// Write the tables to docs/internals/benchmarks.md, too. Results of another commit or
    /// machine are removed from it.
    #[arg(long)]
    write: bool,

    /// Measure for a few seconds only, to test the bench itself.
    #[arg(long, conflicts_with = "write")]
    quick: bool,

    /// Measure the programs in this directory [default: those of this build].
    #[arg(long, value_name = "DIR")]
    programs: Option<PathBuf>,

    /// Passed by `cargo bench`.
    #[arg(long, hide = true)]
    bench: bool,

    #[command(flatten)]
    hub: HubArgs,

    #[command(flatten)]
    fleet: FleetArgs,

    #[command(flatten)]
    history: HistoryArgs,

    #[command(subcommand)]
    role: Option<Role>,
}

/// The benchmarks, in the order in which they run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Benchmark {
    /// The size of a host in history, and the CPU of writing and packing it.
    History,
    /// The default hub with 5 and 1,000 real trackers on both brokers, beside Prometheus.
    Hub,
    /// Simulated fleets, up to the limit of the machine.
    Fleet,
    /// Tracker and inspector with 50 containers, beside `docker stats` and netdata.
    Containers,
    /// 1,000 checks beside blackbox_exporter, and the time to a notification.
    Checks,
    /// CPU and memory of a tracker.
    Tracker,
    /// Measures per second through an analyzer.
    Analyzer,
    /// The same over NATS.
    Nats,
    /// From a measure above its threshold to the webhook.
    Alert,
    /// Many browsers at a time.
    FanOut,
    /// A thousand hosts in the dashboard.
    #[value(name = "page")]
    Dashboard,
    /// Ten thousand hosts in the dashboard.
    #[value(name = "large-page")]
    LargeDashboard,
    /// Charts from the history of a hundred hosts, in a temporary file of about 1 GB.
    Query,
    /// From a sample to a WebSocket, with batching off.
    Latency,
    /// The observer's memory while a large fleet goes offline and returns.
    Offline,
    /// The dashboard's memory over ten minutes.
    Memory,
}

impl Benchmark {
    /// The name in `--only` and in the document.
    fn name(&self) -> String {
        self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
    }

    /// Whether the document has its results. The others take minutes, and look for regressions.
    const fn is_published(self) -> bool {
        !matches!(self, Self::Latency | Self::Offline | Self::Memory)
    }
}

fn main() -> ExitCode {
    let args = Args::parse();
    let outcome = match args.role {
        Some(role) => role.play(),
        None => measure(&args),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            report::say(&format!("failed: {error:#}"));
            ExitCode::FAILURE
        }
    }
}

fn measure(args: &Args) -> anyhow::Result<()> {
    // RabbitMQ is started for the first benchmark that needs it.
    let node: LazyCell<RabbitMq> = LazyCell::new(RabbitMq::start);
    // Two threads, so that publishing does not wait for receiving.
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    let report = runtime.block_on(async {
        let stop = service::stop_on_signal()?;
        tokio::select! {
            report = run_benchmarks(args, &node) => report,
            () = stop.cancelled() => bail!("asked to stop"),
        }
    })?;
    report.print().context("cannot print the tables")
}

async fn run_benchmarks(args: &Args, node: &LazyCell<RabbitMq>) -> anyhow::Result<Report> {
    let is_wanted = |benchmark: &&Benchmark| {
        args.only.contains(benchmark) || args.only.is_empty() && benchmark.is_published()
    };
    let (mut report, mut machine, mut packing_us) = (Report::default(), None, None);
    for benchmark in Benchmark::value_variants().iter().filter(is_wanted) {
        report::say(&format!("measuring: {}", benchmark.name()));
        report.begin(&benchmark.name());
        let broker = match benchmark {
            Benchmark::Hub
            | Benchmark::Fleet
            | Benchmark::Containers
            | Benchmark::Checks
            | Benchmark::Nats
            | Benchmark::History
            | Benchmark::Query => Broker::Nats(Nats::start()),
            _ => Broker::of(node),
        };
        let context = &Context::new(broker, args.programs.as_deref(), args.quick)?;
        let outcome = match benchmark {
            Benchmark::Tracker => tracker::measure(context, &mut report).await,
            Benchmark::Containers => containers::measure(context, &mut report).await,
            Benchmark::Checks => checks::measure(context, &mut report).await,
            Benchmark::Analyzer | Benchmark::Nats => analyzer::measure(context, &mut report).await,
            Benchmark::Latency => latency::measure(context, &mut report).await,
            Benchmark::Alert => alert::measure(context, &mut report).await,
            Benchmark::Hub => hub::measure(context, &args.hub, packing_us, &mut report).await,
            Benchmark::Fleet => fleet::measure(context, &args.fleet, &mut report).await,
            Benchmark::Offline => alert::offline::measure(context, &mut report).await,
            Benchmark::FanOut => fan_out::measure(context, &mut report).await,
            Benchmark::Dashboard => dashboard::measure(context, &mut report).await,
            Benchmark::LargeDashboard => dashboard::measure_large(context, &mut report).await,
            Benchmark::Memory => dashboard::measure_memory(context, &mut report).await,
            Benchmark::History => history::measure(context, &args.history, &mut report)
                .map(|measured| packing_us = measured),
            Benchmark::Query => history::measure_queries(context, &args.history, &mut report).await,
        };
        outcome.with_context(|| benchmark.name())?;
        // After each benchmark, so that a later failure does not lose its results.
        if args.write {
            report.write(
                machine.get_or_insert_with(|| hardware::describe(node, &context.programs)),
            )?;
        }
    }
    Ok(report)
}
