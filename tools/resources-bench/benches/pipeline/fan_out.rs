//! Measures the web server with many browsers at once: whether all updates arrive, how old they
//! are, and what they cost.
//!
//! CPU is that of the whole server, per text message and client. The age of an update runs from
//! publishing to receipt. The table shows the round with the median ratio of three.

mod client_pool;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use resources_core::bus::Message;
use resources_core::test_support::unique_exchange;
use resources_model::contract::Kind;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::time::{Instant, timeout};

use crate::amqp;
use crate::context::{Context, WAIT_TIMEOUT};
use crate::load::{Numbers, messages, publish_evenly};
use crate::process::Program;
use crate::report::{Report, Row, say};
use crate::statistics::{Times, number};
use crate::web_server::WebServer;
use client_pool::{ClientPool, Frames};

/// The number of hosts. Each sends one analysis per second.
const HOSTS: usize = 200;
const PER_SECOND: u32 = 200;

const CLIENTS: usize = 1000;

/// The number of rounds, in each of which our server and the baseline run in turn.
const PAIRS: usize = 3;

/// An upper bound on the files that a process has open besides its WebSockets.
const OTHER_FILES: usize = 100;

/// The updates that all clients received.
struct Round {
    updates: usize,
    expected: usize,
    resyncs: usize,
    ages: Times,
    sent: Sent,
}

/// The text messages that a server sent to all its clients, and their cost.
#[derive(Debug, Clone, Copy)]
struct Sent {
    clients: usize,
    texts: usize,
    mean_bytes: usize,
    cpu: Duration,
    time: Duration,
}

impl Sent {
    fn cpu_cores(&self) -> f64 {
        self.cpu.as_secs_f64() / self.time.as_secs_f64()
    }

    /// CPU per text and client, in microseconds.
    fn cpu_per_text(&self) -> f64 {
        self.cpu.as_secs_f64() * 1e6 / number(self.texts)
    }

    /// The time between two text messages to one client.
    fn period(&self) -> Duration {
        self.time.mul_f64(number(self.clients) / number(self.texts))
    }

    fn describe(&self) -> String {
        format!(
            "{:.1} µs per text of {} bytes, {:.1} per second ({:.2} cores)",
            self.cpu_per_text(),
            self.mean_bytes,
            self.period().as_secs_f64().recip(),
            self.cpu_cores(),
        )
    }
}

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let seconds = context.seconds(10, 2);
    let count = usize::try_from(seconds * u64::from(PER_SECOND))?;
    let messages = messages(Kind::Analysis, HOSTS, count)?;
    if let Some(limit) = open_files().filter(|limit| *limit < CLIENTS + OTHER_FILES) {
        say(&format!("  skipped: only {limit} files may be open; run `ulimit -n 4096`"));
        return Ok(());
    }
    let mut rounds = Vec::new();
    for _ in 0..context.count(PAIRS, 1) {
        let ours = through_web(context, CLIENTS, &messages).await?;
        let bare = broadcast(context, &ours.sent).await?;
        say(&format!("  {} compared with {}", ours.sent.describe(), bare.describe()));
        say(&format!("  {} new snapshots", ours.resyncs));
        rounds.push((ours, bare));
    }
    add_rows(rounds, report)
}

/// Reports the cost of the round with the median ratio, and the worst age of all rounds.
fn add_rows(mut rounds: Vec<(Round, Sent)>, report: &mut Report) -> anyhow::Result<()> {
    let costs = |(ours, bare): &(Round, Sent)| [ours.sent.cpu_per_text(), bare.cpu_per_text()];
    let ratio = |round: &(Round, Sent)| costs(round)[0] / costs(round)[1];
    rounds.sort_by(|a, b| ratio(a).total_cmp(&ratio(b)));
    let middle = rounds.get(rounds.len() / 2).context("no round")?;
    let row = Row::compare("CPU per message and client", costs(middle), 1, "µs");
    report.add(row.with_target("ratio ≤ 1.5", ratio(middle) <= 1.5));
    let worst_ms = rounds.iter().map(|(round, _)| round.ages.worst_ms()).fold(0.0, f64::max);
    let row = Row::of("age of an update, at worst", format!("{worst_ms:.0} ms"));
    report.add(row.with_target("≤ 1 s", worst_ms <= 1_000.0));
    let missing: usize =
        rounds.iter().map(|(round, _)| round.expected.abs_diff(round.updates)).sum();
    report.add(
        Row::of("updates that did not arrive", missing.to_string())
            .with_target("none", missing == 0),
    );
    Ok(())
}

async fn through_web(
    context: &Context,
    clients: usize,
    messages: &[Message],
) -> anyhow::Result<Round> {
    let (url, exchange) = (context.broker.url(), unique_exchange());
    let bus = context.bus(&exchange).await?;
    let max_connections = clients.to_string();
    let arguments = ["--max-connections", &max_connections];
    let mut web_server = WebServer::start(context, &exchange, &arguments).await?;
    let frames = Arc::new(Frames::of(Numbers::of(messages, HOSTS)?));
    let pool = ClientPool::connect(web_server.address, clients, messages.len(), &frames).await?;

    let meter = Meter::start(&mut web_server.program, &frames)?;
    let published = publish_evenly(&bus.publisher(), messages, PER_SECOND).await?;
    let seen = pool.seen(WAIT_TIMEOUT).await?;
    let sent = meter.stop(&mut web_server.program, &frames, clients)?;

    let mut ages = Vec::with_capacity(seen.updates);
    for (at, updates) in seen.frames {
        ages.extend(updates.iter().map(|update| at.saturating_duration_since(published[*update])));
    }
    web_server.program.end().await?;
    bus.close().await;
    amqp::remove(&url, &exchange).await?;
    Ok(Round {
        updates: seen.updates,
        expected: clients * messages.len(),
        resyncs: seen.resyncs,
        ages: Times::of(ages),
        sent,
    })
}

/// Runs the baseline: a bare server that sends as many text messages of the same size to as many
/// clients as in `like`.
async fn broadcast(context: &Context, like: &Sent) -> anyhow::Result<Sent> {
    let (bytes, every_us) = (like.mean_bytes.to_string(), like.period().as_micros().to_string());
    let arguments = ["broadcast", "--bytes", &bytes, "--every-us", &every_us];
    let mut server = Program::start("the bare server", context.role(&arguments)?)?;
    let mut line = String::new();
    let mut output = BufReader::new(server.output()?);
    timeout(WAIT_TIMEOUT, output.read_line(&mut line)).await.context("no bare server")??;
    let address: SocketAddr = line.trim().parse().context("the bare server's address")?;
    // The baseline's messages contain no updates, so its clients read until they are stopped.
    let frames = Arc::new(Frames::without_updates());
    let pool = ClientPool::connect(address, like.clients, usize::MAX, &frames).await?;
    let meter = Meter::start(&mut server, &frames)?;
    tokio::time::sleep(like.time).await;
    let sent = meter.stop(&mut server, &frames, like.clients)?;
    // This fails if a client was disconnected.
    pool.seen(Duration::ZERO).await?;
    Ok(sent)
}

/// Measures the CPU time of a server.
struct Meter {
    begun: Instant,
    cpu: Duration,
    texts: usize,
}

impl Meter {
    fn start(server: &mut Program, frames: &Frames) -> anyhow::Result<Self> {
        Ok(Self { begun: Instant::now(), cpu: server.cpu()?, texts: frames.count() })
    }

    fn stop(self, server: &mut Program, frames: &Frames, clients: usize) -> anyhow::Result<Sent> {
        Ok(Sent {
            clients,
            texts: frames.count() - self.texts,
            mean_bytes: frames.mean_bytes(),
            cpu: server.cpu()? - self.cpu,
            time: self.begun.elapsed(),
        })
    }
}

/// How many files this process may have open.
fn open_files() -> Option<usize> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    let line = limits.lines().find_map(|line| line.strip_prefix("Max open files"))?;
    line.split_whitespace().next()?.parse().ok()
}
