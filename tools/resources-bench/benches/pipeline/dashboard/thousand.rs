//! Measures the dashboard with a thousand hosts: how soon it shows them, and how old a value is
//! when it is painted, after passing through broker, analyzer and web server.

use std::time::Duration;

use anyhow::{Context as _, ensure};
use resources_core::test_support::unique_exchange;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::browser::{Browser, Paint, Paints, Pixels};
use super::fleet::{Fleet, WARM_UP};
use super::probes;
use crate::amqp;
use crate::analyzer::Worker;
use crate::context::Context;
use crate::process::Program;
use crate::report::{Report, Row};
use crate::statistics::{Times, median};
use crate::web_server::WebServer;

const HOSTS: &str = "1000";

pub(super) async fn measure(
    context: &Context,
    browser: &Browser,
    report: &mut Report,
) -> anyhow::Result<()> {
    first_paint(context, browser, report).await?;
    let ages = sample_to_pixel(context, browser).await?;
    let row =
        |name, ms: f64| Row::of(format!("from sample to pixel, {name}"), format!("{ms:.0} ms"));
    report.add(row("p50", ages.p50_ms()));
    report.add(row("p99", ages.p99_ms()).with_target("≤ 400 ms", ages.p99_ms() <= 400.0));
    Ok(())
}

/// Measures the first paint while only the simulated hosts, the server and the browser run.
async fn first_paint(
    context: &Context,
    browser: &Browser,
    report: &mut Report,
) -> anyhow::Result<()> {
    let fleet = Fleet::start(context, HOSTS).await?;
    let arguments = ["--rounds", &context.count(3, 1).to_string()];
    let Paints { rounds, script_bytes } =
        browser.measure("paint", &fleet.url(""), 120, &arguments).await?;
    fleet.program.end().await?;
    let times: Vec<_> = rounds.iter().map(|opening| opening.full_paint_ms).collect();
    let row =
        Row::of("from opening it to a window full of hosts", format!("{:.0} ms", median(&times)));
    report.add(row.with_target("each < 1 s", times.iter().all(|ms| *ms < 1_000.0)));
    let longest = rounds.iter().map(|opening| opening.longest_cpu_ms).fold(0.0, f64::max);
    let row = Row::of("longest task while it loads", format!("{longest:.0} ms"));
    report.add(row.with_target("≤ 50 ms", longest <= 50.0));
    let row = Row::of(
        "JavaScript of the first view, gzipped",
        format!("{} KiB", script_bytes.div_ceil(1024)),
    );
    report.add(row.with_target("≤ 92 KiB", script_bytes <= 92 * 1024));
    Ok(())
}

/// Returns the age of each value of the probes when it was painted.
async fn sample_to_pixel(context: &Context, browser: &Browser) -> anyhow::Result<Times> {
    let (url, exchange) = (context.broker.url(), unique_exchange());
    let bus = context.bus(&exchange).await?;
    let analyzer = Worker::Analyzer.start(context, &exchange)?;
    amqp::wait_for_consumer(&url, &amqp::names(&exchange)?.measures()).await?;
    let web_server = WebServer::start(context, &exchange, &[]).await?;
    let mut command = context.program("resources", &exchange);
    command.args(["simulate", "--hosts", HOSTS, "--interval", "1s"]);
    // Hide the simulation's progress output.
    command.stderr(std::process::Stdio::null());
    let simulation = Program::start("resources simulate", command)?;
    sleep(WARM_UP).await;

    let seconds = context.seconds(60, 10);
    let dashboard = format!("http://{}/#/?sort=name&order=ascending", web_server.address);
    let arguments = ["--seconds", &seconds.to_string(), "--prefix", probes::PREFIX];
    let (publisher, looked) = (bus.publisher(), CancellationToken::new());
    let looking = async {
        let seen = browser.measure::<Pixels>("pixels", &dashboard, seconds, &arguments).await;
        looked.cancel();
        seen
    };
    let (seen, sampled) =
        tokio::try_join!(looking, probes::publish(&publisher, looked.cancelled()))?;

    simulation.end().await?;
    web_server.program.end().await?;
    analyzer.end().await?;
    bus.close().await;
    amqp::remove(&url, &exchange).await?;

    // A dashboard that skipped the values that it is late for would look fast.
    let (painted, due) = (seen.paints.len(), usize::try_from(seconds)? * probes::HOSTS);
    ensure!(painted * 10 >= due * 9, "the dashboard showed only {painted} of {due} values");
    let age = |Paint { host, value, painted_ms }: Paint| {
        let sampled_ms = sampled.sampled_ms(&host, &value, painted_ms);
        Ok(Duration::from_millis(painted_ms - sampled_ms.context("a value that no probe had")?))
    };
    Ok(Times::of(seen.paints.into_iter().map(age).collect::<anyhow::Result<_>>()?))
}
