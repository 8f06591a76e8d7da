//! Measures the dashboard with a thousand hosts: how soon it shows them, and how old a value is
//! when it is painted, after passing through broker, analyzer and web server.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use resources_core::bus::Publisher;
use resources_core::contract::HostName;
use resources_core::test_support::unique_exchange;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::browser::{Browser, Opening, Paint, Paints, Pixels};
use super::fleet::Fleet;
use super::probes::{self, Sampled};
use super::waits::{Sample, Waits};
use crate::amqp;
use crate::analyzer::Worker;
use crate::context::Context;
use crate::process::{Memory, Program};
use crate::report::{Report, Row};
use crate::statistics::{Times, mebibytes, median};
use crate::web_server::WebServer;

const HOSTS: &str = "1000";

/// The seconds of warm-up in a full and in a quick run. A full run waits until the server's memory
/// is stable: it stores recent points of all hosts, and its allocator needs some minutes. A quick
/// run waits only until all hosts have sent a sample.
const WARM_UP: (u64, u64) = (200, 10);

/// The targets are the delays that people still experience as immediate.
const FIRST_PAINT_TARGET_MS: f64 = 1000.0;
const AGE_TARGET_MS: f64 = 400.0;
const COALESCING_TARGET_MS: f64 = 100.0;

const SCRIPT_TARGET_BYTES: u64 = 90 * 1024;

pub(super) async fn measure(
    context: &Context,
    browser: &Browser,
    report: &mut Report,
) -> anyhow::Result<()> {
    first_paint(context, browser, report).await?;
    let (url, exchange) = (context.broker.url(), unique_exchange());
    let bus = context.bus(&exchange).await?;
    let analyzer = Worker::Analyzer.start(context, &exchange)?;
    amqp::wait_for_consumer(&url, &amqp::names(&exchange)?.measures()).await?;
    let mut web_server = WebServer::start(context, &exchange, &[]).await?;
    let mut command = context.program("resources", &exchange);
    command.args(["simulate", "--hosts", HOSTS, "--interval", "1s"]);
    // Hide the simulation's progress output.
    command.stderr(std::process::Stdio::null());
    let simulation = Program::start("resources simulate", command)?;
    sleep(Duration::from_secs(context.seconds(WARM_UP.0, WARM_UP.1))).await;

    let before = web_server.program.memory()?;
    opening(context, browser, web_server.address, report).await?;
    let dashboard = OpenDashboard {
        context,
        browser,
        exchange: &exchange,
        address: web_server.address,
        publisher: bus.publisher(),
    };
    dashboard.sample_to_pixel(report).await?;
    add_memory(report, before, web_server.program.memory()?);

    simulation.end().await?;
    web_server.program.end().await?;
    analyzer.end().await?;
    bus.close().await;
    amqp::remove(&url, &exchange).await
}

/// Measures the first paint while only the simulated hosts, the server and the browser run.
async fn first_paint(
    context: &Context,
    browser: &Browser,
    report: &mut Report,
) -> anyhow::Result<()> {
    let fleet = Fleet::start(context, HOSTS).await?;
    let seen = open(context, browser, &fleet.url("")).await?;
    fleet.program.end().await?;
    let worst = seen.rounds.iter().map(|opening| opening.full_paint_ms).fold(0.0, f64::max);
    report.add(Row {
        label: format!(
            "page of `resources up`, {HOSTS} hosts: from opening it to the first frame with hosts"
        ),
        ours: describe(&seen),
        target: Some(("worst full view < 1 s", worst < FIRST_PAINT_TARGET_MS)),
        ..Row::default()
    });
    report.add(Row {
        label: "page: the JavaScript of its first view, gzipped".to_owned(),
        ours: format!("{:.1} KiB", mebibytes(seen.script_bytes) * 1024.0),
        target: Some(("≤ 90 KiB", seen.script_bytes <= SCRIPT_TARGET_BYTES)),
        ..Row::default()
    });
    Ok(())
}

/// Measures the first paint while broker, analyzer and trackers share the hardware. The times have
/// no target, as the browser gets only the CPU that is left over.
async fn opening(
    context: &Context,
    browser: &Browser,
    address: SocketAddr,
    report: &mut Report,
) -> anyhow::Result<()> {
    let seen = open(context, browser, &format!("http://{address}/")).await?;
    report.add(Row {
        label:
            "first paint of `resources-web`, with broker, analyzer and trackers on the same machine"
                .to_owned(),
        ours: describe(&seen),
        ..Row::default()
    });
    let slowest =
        seen.rounds.iter().max_by(|a, b| a.tasks.longest_cpu_ms.total_cmp(&b.tasks.longest_cpu_ms));
    if let Some(slowest) = slowest {
        let long: u32 = seen.rounds.iter().map(|opening| opening.tasks.over_50_ms_of_cpu).sum();
        report.add(Row {
            label: "page, while it loads and for 5 s after: tasks over 50 ms of CPU".to_owned(),
            ours: format!(
                "{long} in all; in the load with the longest {}",
                slowest.tasks.describe()
            ),
            target: Some(("none", long == 0)),
            ..Row::default()
        });
    }
    Ok(())
}

/// Loads the dashboard several times.
async fn open(context: &Context, browser: &Browser, url: &str) -> anyhow::Result<Paints> {
    let rounds = context.count(7, 1).to_string();
    browser.measure("paint", url, 120, &["--rounds", &rounds]).await
}

fn describe(seen: &Paints) -> String {
    let times_of = |time: fn(&Opening) -> f64| {
        let times: Vec<_> = seen.rounds.iter().map(time).collect();
        let worst = times.iter().copied().fold(0.0, f64::max);
        format!("{:.0} ms (median of {}, worst {worst:.0} ms)", median(&times), times.len())
    };
    let (first, full) =
        (times_of(|opening| opening.first_paint_ms), times_of(|opening| opening.full_paint_ms));
    format!("{first}; full view {full}")
}

/// A web server whose dashboard is open while the probes are sampled.
struct OpenDashboard<'a> {
    context: &'a Context,
    browser: &'a Browser,
    exchange: &'a str,
    address: SocketAddr,
    publisher: Publisher,
}

impl OpenDashboard<'_> {
    async fn sample_to_pixel(&self, report: &mut Report) -> anyhow::Result<()> {
        let seconds = self.context.seconds(180, 10);
        let dashboard_url = format!("http://{}/#/?sort=name&order=ascending", self.address);
        let duration = seconds.to_string();
        let arguments = ["--seconds", &duration, "--prefix", probes::PREFIX];
        let looked = CancellationToken::new();
        let looking = async {
            let seen =
                self.browser.measure::<Pixels>("pixels", &dashboard_url, seconds, &arguments).await;
            looked.cancel();
            seen
        };
        let probing = probes::publish(&self.publisher, looked.cancelled());
        let url = self.context.broker.url();
        let watching = Waits::watch(&url, self.exchange, self.address, looked.cancelled());
        let (seen, sampled, waits) = tokio::try_join!(looking, probing, watching)?;
        let values = PaintedValues::of(seen.paints, &sampled)?;
        values.add_ages(&sampled, report);
        values.add_waits(&waits, report)
    }
}

/// The painted values, at least one, each with the time of its sample.
struct PaintedValues(Vec<(Paint, u64)>);

impl PaintedValues {
    fn of(paints: Vec<Paint>, sampled: &Sampled) -> anyhow::Result<Self> {
        let with_sample = |paint: Paint| {
            let sampled_ms = sampled.sampled_ms(&paint.host, &paint.value, paint.painted_ms);
            Ok((paint, sampled_ms.context("the page showed a figure no probe had")?))
        };
        let values: Vec<_> = paints.into_iter().map(with_sample).collect::<anyhow::Result<_>>()?;
        ensure!(!values.is_empty(), "the page showed no probe");
        Ok(Self(values))
    }

    /// The times of the first and the last frame.
    fn span_ms(&self) -> (u64, u64) {
        let painted = || self.0.iter().map(|(paint, _)| paint.painted_ms);
        (painted().min().unwrap_or_default(), painted().max().unwrap_or_default())
    }

    fn add_ages(&self, sampled: &Sampled, report: &mut Report) {
        let ages = self.0.iter().map(|(paint, sampled_ms)| paint.painted_ms - sampled_ms);
        let ages = Times::of(ages.map(Duration::from_millis).collect());
        let (first_ms, last_ms) = self.span_ms();
        report.add(Row {
            label: format!("page, {HOSTS} hosts at 1 Hz: from sample to pixel"),
            ours: format!(
                "{}; {} figures painted of {} sampled",
                ages.describe(),
                self.0.len(),
                sampled.count(first_ms, last_ms),
            ),
            target: Some(("p99 ≤ 400 ms", ages.p99_ms() <= AGE_TARGET_MS)),
            ..Row::default()
        });
    }

    fn add_waits(&self, waits: &Waits, report: &mut Report) -> anyhow::Result<()> {
        let times = |time: fn(&Waits, &Sample, u64) -> Option<Duration>, at: fn(&Paint) -> u64| {
            let time = |(paint, sampled_ms): &(Paint, u64)| {
                let sample = (HostName::new(&paint.host).ok()?, *sampled_ms);
                time(waits, &sample, at(paint))
            };
            let times: Vec<_> = self.0.iter().filter_map(time).collect();
            // A slow WebSocket client gets a new snapshot, and misses the changes before it.
            let seen = times.len() * 100 / self.0.len();
            ensure!(seen >= 99, "only {seen} % of the figures were seen on their way");
            Ok(Times::of(times))
        };
        let socket_to_dashboard = times(Waits::socket_to_dashboard, |paint| paint.handed_over_ms)?;
        let (first_ms, last_ms) = self.span_ms();
        let bus_to_socket = Times::of(waits.bus_to_socket(first_ms, last_ms));
        let both = times(Waits::bus_to_dashboard, |paint| paint.handed_over_ms)?;
        report.add(Row {
            label: "of that, coalescing: from the bus to the page".to_owned(),
            ours: format!(
                "{}; from the bus to a WebSocket {}, from there through the worker of the page {}",
                both.describe(),
                bus_to_socket.describe(),
                socket_to_dashboard.describe(),
            ),
            target: Some(("p99 ≤ 100 ms", both.p99_ms() <= COALESCING_TARGET_MS)),
            ..Row::default()
        });
        let frames = self.0.iter().map(|(paint, _)| paint.painted_ms - paint.handed_over_ms);
        let frames = Times::of(frames.map(Duration::from_millis).collect());
        report.add(Row {
            label: "of that, waiting for a frame and drawing".to_owned(),
            ours: frames.describe(),
            ..Row::default()
        });
        Ok(())
    }
}

fn add_memory(report: &mut Report, before: Memory, after: Memory) {
    report.add(Row {
        label: format!("web server, {HOSTS} hosts: resident memory, before the page and after"),
        ours: format!(
            "{:.1} to {:.1} MiB",
            mebibytes(before.resident_bytes),
            mebibytes(after.resident_bytes),
        ),
        ..Row::default()
    });
}
