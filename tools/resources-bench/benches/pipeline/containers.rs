//! Compares the cost of monitoring 50 Docker containers with our tracker and inspector, with
//! `docker stats`, and with netdata.
//!
//! The three take turns on the same containers. Each is also charged with the CPU that it causes in
//! Docker's own processes, beyond their idle use.

mod peers;

use std::num::NonZeroU16;
use std::time::{Duration, Instant};

use anyhow::{Context as _, bail, ensure};
use resources_core::bus::Source;
use resources_model::contract::{Item, ItemState, List};
use tokio::time::{sleep, timeout};

use self::peers::{Containers, Cost, Engine};
use crate::context::{Context, WAIT_TIMEOUT};
use crate::process::Program;
use crate::report::{Report, Row, say};
use crate::statistics::mebibytes;

const EXCHANGE: &str = "bench-containers";

const COUNT: usize = 50;

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    if !peers::are_installed().await {
        say("  skipped: this needs root, a running Docker, netdata-core and netdata-plugins-bash");
        return Ok(());
    }
    // Measure for a whole period of the inspector's polling.
    let time = Duration::from_secs(context.seconds(60, 5));
    let _containers = Containers::start(COUNT).await?;
    let engine = &mut Engine::find(time / 4).await?;
    let ours = ours(context, engine, time).await?;
    let stats = ("`docker stats`", peers::docker_stats(engine, COUNT, time / 3).await?);
    let netdata = ("netdata", peers::netdata(engine, COUNT, time / 2).await?);

    let mut add = |what: &str, value: fn(&Cost) -> f64, unit: &str| {
        let row = |label, peer| Row::compare(label, [value(&ours), value(peer)], 1, unit);
        for (name, peer) in [&stats, &netdata] {
            let is_met = value(&ours) <= 0.25 * value(peer);
            report.add(
                row(format!("{what}, beside {name}"), peer).with_target("ratio ≤ 0.25", is_met),
            );
        }
        let (name, lighter) = if value(&stats.1) < value(&netdata.1) { &stats } else { &netdata };
        report.add_headline(name, row(format!("{COUNT} containers: {what}"), lighter));
    };
    add("CPU", |cost| cost.cores * 1000.0, "ms a second");
    add("memory", |cost| mebibytes(cost.memory_bytes), "MiB");
    Ok(())
}

async fn ours(context: &Context, engine: &mut Engine, time: Duration) -> anyhow::Result<Cost> {
    let dir = tempfile::tempdir()?;
    let path = dir.path().to_str().context("a temporary folder")?;
    let mut command = context.program("resources-inspector", EXCHANGE);
    command.args(["--textfile-dir", path]);
    let mut inspector = Program::start("resources-inspector", command)?;

    let bus = context.bus(EXCHANGE).await?;
    let mut measures = bus.subscribe(Source::Measures, NonZeroU16::MAX);
    let mut command = context.program("resources-tracker", EXCHANGE);
    command.args(["--host", "docker", "--textfile-dir", path]);
    let mut tracker = Program::start("resources-tracker", command)?;
    let has_all = |list: &List| {
        let is_whole =
            |it: &&Item| it.state == Some(ItemState::Ok) && matches!(it.values[..], [Some(_), ..]);
        &*list.kind == "container" && list.items.iter().filter(is_whole).count() >= COUNT
    };
    let all_are_listed = async {
        while let Some(delivery) = measures.next().await {
            measures.acknowledge_through(delivery.receipt).await;
            if List::all_of_body(&delivery.body).iter().any(has_all) {
                return Ok(());
            }
        }
        bail!("the bus was closed")
    };
    timeout(2 * WAIT_TIMEOUT, all_are_listed).await.context("no list has all containers")??;

    let (begun, before) = (Instant::now(), tracker.cpu()? + inspector.cpu()?);
    engine.begin()?;
    sleep(time).await;
    let spent = tracker.cpu()? + inspector.cpu()? - before;
    let (own, engine) =
        (spent.as_secs_f64() / begun.elapsed().as_secs_f64(), engine.extra_cores()?);
    let memory = [tracker.memory()?, inspector.memory()?].map(|it| it.resident_bytes);
    say(&format!(
        "  ours: {own:.5} cores, the engine {engine:.5}; {:.1?} MiB",
        memory.map(mebibytes)
    ));
    ensure!(own > 0.0, "no CPU time was counted");
    bus.close().await;
    Ok(Cost { cores: own + engine, memory_bytes: memory.iter().sum() })
}
