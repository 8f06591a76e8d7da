//! Measures the CPU time per sample and the memory of trackers at their default interval.
//!
//! CPU time is what the kernel's scheduler reports for all threads, divided by the number of
//! samples.

use std::num::NonZeroU16;
use std::time::Duration;

use anyhow::{Context as _, bail};
use resources_core::bus::{Source, Subscription};
use resources_model::contract::Measure;
use tokio::time::{sleep, timeout};

use crate::amqp;
use crate::context::{Context, WAIT_TIMEOUT};
use crate::process::Program;
use crate::report::{Report, Row};
use crate::statistics::mebibytes;

const EXCHANGE: &str = "bench-tracker";

/// The host names of the two trackers. `USUAL` has the default settings. `BUSY` reads all processes
/// every five seconds, as a tracker with default settings does while the CPU is busy.
const USUAL: &str = "usual";
const BUSY: &str = "busy";

/// The number of samples before the measurement, so that the tracker's start does not count.
const WARM_UP: u64 = 5;

/// Samples are taken at whole seconds, so this long after one the trackers are idle.
const BETWEEN_SAMPLES: Duration = Duration::from_millis(500);

pub(crate) async fn measure(context: &Context, report: &mut Report) -> anyhow::Result<()> {
    let samples = context.seconds(60, 5);
    let bus = context.bus(EXCHANGE).await?;
    let prefetch = NonZeroU16::new(16).context("not zero")?;
    let mut measures = bus.subscribe(Source::Measures, prefetch);

    let mut programs = [
        start(context, USUAL, &[])?,
        start(context, BUSY, &["--processes-above", "0"])?,
        Program::start("the bare reader", context.role(&["reader"])?)?,
    ];
    wait_for_sample(&mut measures, WARM_UP).await?;
    sleep(BETWEEN_SAMPLES).await;
    let before = cpu(&mut programs)?;
    for sequence in WARM_UP + 1..=WARM_UP + samples {
        wait_for_sample(&mut measures, sequence).await?;
        // Record the CPU time of threads that may end before the next call.
        cpu(&mut programs)?;
    }
    sleep(BETWEEN_SAMPLES).await;
    let after = cpu(&mut programs)?;
    let [usual, busy, bare] = std::array::from_fn(|program| {
        let spent = after[program] - before[program];
        spent.as_secs_f64() * 1e6 / Duration::from_secs(samples).as_secs_f64()
    });
    let [mut usual_program, busy_program, mut bare_program] = programs;
    let (memory, bare_memory) = (usual_program.memory()?, bare_program.memory()?);
    usual_program.end().await?;
    busy_program.end().await?;
    bus.close().await;
    amqp::remove(&context.broker.url(), EXCHANGE).await?;

    let cpu = |label, ours| Row::compare(label, [ours, bare], 0, "µs");
    report.add(cpu("CPU per sample", usual).with_target("≤ 500 µs", usual <= 500.0));
    report.add(cpu("CPU per sample on a busy host, where it reads all processes", busy));
    let peaks = [memory, bare_memory].map(|memory| mebibytes(memory.peak_bytes));
    let row = Row::compare("resident memory, at most", peaks, 1, "MiB");
    report.add(row.with_target("≤ 8 MiB", peaks[0] <= 8.0));
    Ok(())
}

fn start(context: &Context, host: &str, arguments: &[&str]) -> anyhow::Result<Program> {
    let mut command = context.program("resources-tracker", EXCHANGE);
    command.args(["--host", host]).args(arguments);
    Program::start("resources-tracker", command)
}

fn cpu(programs: &mut [Program; 3]) -> anyhow::Result<[Duration; 3]> {
    let [first, second, third] = programs;
    Ok([first.cpu()?, second.cpu()?, third.cpu()?])
}

/// Waits for the sample `sequence` of the `USUAL` tracker, or for a later message that includes it.
/// The other tracker started at the same time, and samples at the same whole seconds.
async fn wait_for_sample(measures: &mut Subscription, sequence: u64) -> anyhow::Result<Measure> {
    let arrive = async {
        while let Some(delivery) = measures.next().await {
            measures.acknowledge_through(delivery.receipt).await;
            let measure = Measure::decode(&delivery.topic, &delivery.body, 0)?;
            if measure.host.as_str() == USUAL && measure.sequence >= Some(sequence) {
                return Ok(measure);
            }
        }
        bail!("the bus was closed")
    };
    let arrived = timeout(WAIT_TIMEOUT, arrive).await;
    arrived.with_context(|| format!("sample {sequence} did not come within {WAIT_TIMEOUT:?}"))?
}
