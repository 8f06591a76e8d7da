//! Runs the benchmark `checks`. It compares the cost of 1,000 HTTPS checks with blackbox_exporter,
//! tests whether hanging targets delay other checks, and measures the time from an outage to its
//! notification.

mod outage;
mod targets;

use std::fmt::Write as _;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use resources_model::checks::FILE;
use resources_model::contract::{ItemState, List};
use tokio::process::Command;
use tokio::task::JoinSet;
use tokio::time::{interval, sleep};

pub(crate) use self::targets::{Targets, certificate};
use crate::context::Context;
use crate::http;
use crate::process::Program;
use crate::report::{Report, Row, say};
use crate::statistics::{Times, mebibytes};

const EXCHANGE: &str = "bench-checks";
const COUNT: u32 = 1_000;
const EVERY: Duration = Duration::from_secs(10);
const BLACKBOX: &str = "prometheus-blackbox-exporter";

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    if !["/usr/sbin/nginx", &format!("/usr/bin/{BLACKBOX}")].iter().all(|it| Path::new(it).exists())
    {
        say(&format!("  skipped: this needs Debian's nginx and {BLACKBOX}"));
        return Ok(());
    }
    cost(context, report, u32::try_from(context.count(6, 1))?).await?;
    report.add(punctuality(context).await?);
    report.add(outage::measure(context).await?);
    Ok(())
}

/// Measures CPU and memory while our checker and blackbox_exporter call the same server at the same
/// time.
async fn cost(context: &Context, report: &mut Report, periods: u32) -> anyhow::Result<()> {
    let targets = Targets::start().await?;
    let mut checker = checker(context, &targets, |_| false)?;
    let bus = context.bus(EXCHANGE).await?;
    let tracker = |host: &str, dir: &Path| {
        let mut command = context.program("resources-tracker", EXCHANGE);
        command.args(["--host", host, "--checker-dir"]).arg(dir);
        Program::start("resources-tracker", command)
    };
    let (mut with, mut without) =
        (tracker("with", targets.dir())?, tracker("without", "off".as_ref())?);

    let address = http::free_address()?;
    let config = targets.dir().join("blackbox.yml");
    let http =
        format!("{{preferred_ip_protocol: ip4, tls_config: {{ca_file: {:?}}}}}", targets.ca_file());
    std::fs::write(
        &config,
        format!("modules: {{https: {{prober: http, timeout: 10s, http: {http}}}}}"),
    )?;
    let mut command = Command::new(BLACKBOX);
    command.arg("--config.file").arg(config).arg(format!("--web.listen-address={address}"));
    command.stderr(Stdio::null());
    let mut blackbox = Program::start(BLACKBOX, command)?;
    http::ready(address, "/-/healthy").await?;

    let mut programs = [&mut checker, &mut blackbox, &mut with, &mut without];
    let mut cpu = || programs.iter_mut().map(|it| it.cpu()).collect::<anyhow::Result<Vec<_>>>();
    let (mut ticks, mut probes, mut before) = (interval(EVERY / COUNT), JoinSet::new(), Vec::new());
    // Skip the first period, in which the checker's attempts are not yet spread evenly.
    for number in 0..COUNT * (1 + periods) {
        ticks.tick().await;
        if number == COUNT {
            before = cpu()?;
        }
        let path = format!("/probe?module=https&target={}", targets.url("peer", number % COUNT));
        probes.spawn(async move { http::get(address, &path).await });
        while let Some(response) = probes.try_join_next() {
            ensure!(response??.contains("\nprobe_success 1"), "a probe of {BLACKBOX} failed");
        }
    }
    let seconds = (EVERY * periods).as_secs_f64();
    let spent =
        cpu()?.into_iter().zip(before).map(|(after, before)| (after - before).as_secs_f64());
    let cpu_ms: Vec<f64> = spent.map(|spent| spent * 1_000.0 / seconds).collect();
    let memory = programs.iter_mut().map(|it| Ok(mebibytes(it.memory()?.resident_bytes)));
    let memory: Vec<f64> = memory.collect::<anyhow::Result<_>>()?;
    ensure!(count(&targets, ItemState::Ok)? == COUNT as usize, "not all of our checks pass");
    let attempts: usize = targets.requests("ours")?.values().map(Vec::len).sum();
    ensure!(attempts >= (COUNT * (1 + periods)) as usize, "we made only {attempts} attempts");
    bus.close().await;

    for (what, values, unit) in [("CPU", cpu_ms, "ms a second"), ("memory", memory, "MiB")] {
        let (ours, peer) = (values[0] + values[2] - values[3], values[1]);
        say(&format!("  {what} of the checker alone: {:.1} {unit}", values[0]));
        let row = || {
            Row::compare(format!("1,000 HTTPS checks every 10 s: {what}"), [ours, peer], 1, unit)
        };
        report.add(row().with_target("ratio ≤ 0.5", ours <= 0.5 * peer));
        report.add_headline("blackbox_exporter", row());
    }
    Ok(())
}

/// Measures how late the attempts of healthy checks are while half of the targets hang. The times
/// come from the server's log.
async fn punctuality(context: &Context) -> anyhow::Result<Row> {
    let targets = Targets::start().await?;
    let _checker = checker(context, &targets, |number| number % 2 == 0)?;
    sleep(EVERY * 4).await;
    let half = COUNT as usize / 2;
    ensure!(count(&targets, ItemState::Failed)? == half, "not all hanging targets count as failed");
    let requests = targets.requests("ours")?;
    ensure!(requests.len() == half, "{} healthy targets were called", requests.len());
    // Skip each check's first attempt, which runs ahead of its schedule.
    let gaps = requests.values().flat_map(|times| times[1..].windows(2));
    let late = Times::of(gaps.map(|pair| (pair[1] - pair[0]).saturating_sub(EVERY)).collect());
    let label = "while 500 targets hang: worst lateness of the other 500";
    let row = Row::of(label, format!("{:.0} ms", late.worst_ms()));
    Ok(row.with_target("≤ 100 ms", late.worst_ms() <= 100.0))
}

fn checker(
    context: &Context,
    targets: &Targets,
    hangs: fn(u32) -> bool,
) -> anyhow::Result<Program> {
    let mut text = format!("[default]\nevery = '{EVERY:?}'\nauthority = {:?}\n", targets.ca_file());
    for number in 0..COUNT {
        let url = if hangs(number) { targets.hanging_url()? } else { targets.url("ours", number) };
        writeln!(text, "[check.site-{number}]\nurl = {url:?}")?;
    }
    let file = targets.dir().join("checks.toml");
    std::fs::write(&file, text)?;
    let mut command = context.program("resources-checker", EXCHANGE);
    command.arg("--checks").arg(file).arg("--output-dir").arg(targets.dir());
    Program::start("resources-checker", command)
}

fn count(targets: &Targets, state: ItemState) -> anyhow::Result<usize> {
    let json = std::fs::read(targets.dir().join(FILE)).context("the checker wrote no list")?;
    let list: List = serde_json::from_slice(&json)?;
    Ok(list.items.iter().filter(|item| item.state == Some(state)).count())
}
