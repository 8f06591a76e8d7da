//! Measures the CPU time of storing a sample on one core: when it arrives, and when its hour is
//! packed.
//!
//! Receiving includes parsing the JSON. The baseline inserts the resulting rows into the same
//! table, in one transaction. Packing is measured here because it happens once an hour, and the
//! runs of the benchmark `fleet` are too short to include it.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use rusqlite::Connection;

use super::copies::Copies;
use super::model::{HOUR_S, Model, Writer};
use super::recording::Recording;
use crate::context::Context;
use crate::report::{Report, Row};
use crate::statistics::number;

/// Returns the microseconds that packing takes per sample.
pub(super) fn measure(
    context: &Context,
    dir: &Path,
    recording: &Recording,
    model: &Model,
    report: &mut Report,
) -> anyhow::Result<f64> {
    let (hosts, seconds) = (context.count(1_000, 20), context.seconds(120, 10));
    let samples = number(hosts) * seconds as f64;
    for (name, batch_seconds) in [("while catching up", seconds), ("with a batch each second", 1)] {
        let file = dir.join(format!("batches-of-{batch_seconds}.sqlite"));
        let mut writer = Writer::open(&file)?;
        let mut ours = Duration::ZERO;
        for second in 0..seconds {
            let analyses =
                (1..=hosts).map(|host| recording.play(host, second, model.hour_s + second));
            let analyses = analyses.collect::<anyhow::Result<Vec<_>>>()?;
            ours += cpu_of(|| {
                analyses.iter().try_for_each(|analysis| writer.receive(analysis))?;
                if (second + 1).is_multiple_of(batch_seconds) { writer.commit() } else { Ok(()) }
            })?;
        }
        writer.close()?;
        let bare = insert_bare(&file, &file.with_extension("bare"))?;
        let times = [ours, bare].map(|cpu| cpu.as_secs_f64() * 1e6 / samples);
        report.add(Row::compare(format!("CPU per sample: writing {name}"), times, 1, "µs"));
    }

    let hosts = context.count(100, 2);
    let packing = pack(&dir.join("packed.sqlite"), model, hosts)?;
    let packing_us = packing.as_secs_f64() * 1e6 / (number(hosts) * HOUR_S as f64);
    report.add(Row::of(
        "CPU per sample: packing into half-full blocks",
        format!("{packing_us:.1} µs"),
    ));
    Ok(packing_us)
}

fn insert_bare(source: &Path, file: &Path) -> anyhow::Result<Duration> {
    let source = Connection::open(source)?;
    let mut rows = source.prepare("SELECT host_id, hour_s, data FROM fresh")?;
    let rows: Vec<(i64, i64, Vec<u8>)> =
        rows.query_map([], |row| row.try_into())?.collect::<Result<_, _>>()?;
    ensure!(!rows.is_empty(), "history stored no samples");
    Writer::open(file)?.close()?;
    let mut connection = Connection::open(file)?;
    connection.pragma_update(None, "synchronous", "NORMAL")?;
    cpu_of(|| {
        let transaction = connection.transaction()?;
        for row in rows {
            transaction.prepare_cached("INSERT INTO fresh VALUES (?1, ?2, ?3)")?.execute(row)?;
        }
        Ok(transaction.commit()?)
    })
}

fn pack(file: &Path, model: &Model, hosts: usize) -> anyhow::Result<Duration> {
    let copies = Copies::create(file, model, hosts)?;
    copies.add_blocks(model.hour_s)?;
    copies.add_fresh_and_close()?;
    let mut writer = Writer::open(file)?;
    let took = cpu_of(|| writer.pack(model.hour_s))?;
    writer.close()?;
    let left: usize =
        Connection::open(file)?.query_row("SELECT count(*) FROM fresh", [], |row| row.get(0))?;
    ensure!(left == 0, "{left} rows of samples were not packed");
    Ok(took)
}

/// The CPU time that `work` takes on this thread.
fn cpu_of(work: impl FnOnce() -> anyhow::Result<()>) -> anyhow::Result<Duration> {
    let before = thread_cpu()?;
    work()?;
    Ok(thread_cpu()? - before)
}

fn thread_cpu() -> anyhow::Result<Duration> {
    // The kernel updates the time of a running thread only at ticks, and when it schedules.
    std::thread::yield_now();
    let text = std::fs::read_to_string("/proc/thread-self/schedstat")?;
    Ok(Duration::from_nanos(text.split(' ').next().context("schedstat is empty")?.parse()?))
}
