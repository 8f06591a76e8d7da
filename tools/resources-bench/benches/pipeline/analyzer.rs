//! Measures how fast an analyzer empties a full queue and how much CPU it needs per measure, and
//! checks that no measure is lost.
//!
//! The baseline is a bare forwarder with the same confirms, prefetch and window, and with the
//! system's allocator. It leaves the bodies unchanged, so it publishes smaller messages. Time is
//! measured from the first to the last analysis: at a reader over RabbitMQ, and in the stream over
//! NATS. The table has the medians of several rounds.

use std::time::Duration;

use anyhow::ensure;
use resources_core::bus::Message;
use resources_core::test_support::unique_exchange;
use resources_model::contract::Kind;
use tokio::time::sleep;

use crate::broker::Broker;
use crate::context::Context;
use crate::load::{largest_bytes, messages, number_of, publish_at_once};
use crate::process::Program;
use crate::report::{Report, Row, say};
use crate::statistics::{median, median_ratio, number};

const HOSTS: usize = 1000;

/// Settings of the analyzer and of the bare forwarder.
const PREFETCH: &str = "512";
const WINDOW: &str = "256";

/// The number of rounds, in each of which all programs run in turn. A single round depends too much
/// on other load.
const PAIRS: usize = 3;

/// How long a program may take to empty a queue.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(120);

/// How long the broker needs to write the messages to disk.
const SETTLE: Duration = Duration::from_secs(2);

/// How long the last acknowledgements take.
const LAST_ACKNOWLEDGEMENTS: Duration = Duration::from_millis(200);

/// The program that receives the measures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Worker {
    Analyzer,
    /// An analyzer that publishes each analysis immediately.
    UnbatchedAnalyzer,
    /// The baseline, which adds `added_bytes` to each body.
    BareForwarder {
        added_bytes: usize,
    },
}

impl Worker {
    pub(crate) fn start(self, context: &Context, exchange: &str) -> anyhow::Result<Program> {
        match self {
            Self::Analyzer | Self::UnbatchedAnalyzer => {
                let mut command = context.program("resources-analyzer", exchange);
                command.args(["--prefetch", PREFETCH, "--window", WINDOW]);
                command.args((self == Self::UnbatchedAnalyzer).then_some("--batch-interval=0ms"));
                Program::start("resources-analyzer", command)
            }
            Self::BareForwarder { added_bytes } => {
                let url = context.broker.url();
                let arguments = ["forwarder", "--url", &url, "--exchange", exchange];
                let mut command = context.role(&arguments)?;
                command.args(["--prefetch", PREFETCH, "--window", WINDOW]);
                command.arg("--added-bytes").arg(added_bytes.to_string());
                Program::start("the bare forwarder", command)
            }
        }
    }
}

/// The cost of emptying one queue.
#[derive(Debug, Clone, Copy)]
struct Drain {
    per_second: f64,
    cpu_microseconds: f64,
}

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let messages = messages(Kind::Measure, HOSTS, context.count(60_000, 5_000))?;
    let mut rounds = Vec::new();
    for _ in 0..context.count(PAIRS, 1) {
        let ours = drain(context, Worker::Analyzer, &messages).await?;
        let bare = drain(context, Worker::BareForwarder { added_bytes: 0 }, &messages).await?;
        say(&format!("  {ours:.1?} beside {bare:.1?}"));
        rounds.push((ours, bare));
    }
    let medians = |value: fn(&Drain) -> f64| {
        let pairs: Vec<_> = rounds.iter().map(|(ours, bare)| (value(ours), value(bare))).collect();
        let (ours, bare): (Vec<_>, Vec<_>) = pairs.iter().copied().unzip();
        ([median(&ours), median(&bare)], median_ratio(&pairs))
    };
    let (rates, rate_ratio) = medians(|drain| drain.per_second);
    let (cpus, cpu_ratio) = medians(|drain| drain.cpu_microseconds);
    let rate = Row::compare("measures", rates, 0, "per second").with_ratio(rate_ratio);
    let cpu = Row::compare("CPU per measure", cpus, 1, "µs").with_ratio(cpu_ratio);
    let rows = match context.broker {
        Broker::RabbitMq(_) => [rate, cpu.with_target("ratio ≤ 1.5", cpu_ratio <= 1.5)],
        Broker::Nats(_) => [
            rate.with_target("≥ 25,000 per second", rates[0] >= 25_000.0),
            cpu.with_target("ratio ≤ 1.2", cpu_ratio <= 1.2),
        ],
    };
    rows.into_iter().for_each(|row| report.add(row));
    Ok(())
}

/// How much larger the body of an analysis is than that of its measure, at most.
pub(crate) fn bytes_an_analysis_adds() -> anyhow::Result<usize> {
    let (measures, analyses) = (messages(Kind::Measure, 1, 1)?, messages(Kind::Analysis, 1, 1)?);
    Ok(largest_bytes(&analyses).saturating_sub(largest_bytes(&measures)))
}

/// Fills a queue, then starts `worker` to empty it.
async fn drain(context: &Context, worker: Worker, messages: &[Message]) -> anyhow::Result<Drain> {
    let (broker, exchange, count) = (&context.broker, unique_exchange(), messages.len());
    broker.prepare(&exchange).await?;
    let bus = context.bus(&exchange).await?;
    publish_at_once(&bus.publisher(), messages).await?;
    bus.close().await;
    broker.wait_for_messages(&exchange, count).await?;
    sleep(SETTLE).await;

    let reader = broker.reader(&exchange).await?;
    let mut program = worker.start(context, &exchange)?;
    let arrivals = reader.take(count, DRAIN_TIMEOUT).await?;
    sleep(LAST_ACKNOWLEDGEMENTS).await;
    let cpu = program.cpu()?;
    match worker {
        Worker::Analyzer | Worker::UnbatchedAnalyzer => program.end().await?,
        Worker::BareForwarder { .. } => drop(program),
    }
    let bodies: Vec<_> = arrivals.iter().map(|arrival| arrival.body.as_slice()).collect();
    all_came(&bodies, count)?;
    broker.remove(&exchange).await?;

    let (first, last) = (arrivals[0].at, arrivals[count - 1].at);
    Ok(Drain {
        per_second: number(count - 1) / (last - first).as_secs_f64(),
        cpu_microseconds: cpu.as_secs_f64() * 1e6 / number(count),
    })
}

/// Checks that each message came exactly once.
fn all_came(bodies: &[&[u8]], count: usize) -> anyhow::Result<()> {
    let mut seen = vec![false; count];
    for body in bodies {
        let number = number_of(body, HOSTS)?;
        ensure!(number < count, "message {number} was never sent");
        ensure!(!std::mem::replace(&mut seen[number], true), "message {number} came twice");
    }
    let came = seen.iter().filter(|seen| **seen).count();
    ensure!(came == count, "{came} of {count} messages came");
    Ok(())
}
