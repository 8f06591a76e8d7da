//! Measures what ten thousand hosts with one sample per second cost the browser and the network.

use std::time::Duration;

use super::browser::{Browser, Memory, Watched};
use super::fleet::Fleet;
use super::wire::Wire;
use crate::context::Context;
use crate::report::{Report, Row};

const HOSTS: &str = "10000";

/// The target for the bytes per host and update.
const WIRE_TARGET: f64 = 60.0;
/// The target for the main thread's load, in cores.
const BUSY_TARGET: f64 = 0.1;

/// A run with fewer updates misses the target: the dashboard would be idle only because the programs,
/// which share the hardware, are too slow.
const MIN_UPDATES_PER_SECOND: u32 = 9_500;

/// Memory counts as flat if it grows by at most this factor.
const FLAT: f64 = 1.1;

/// Both views and their routes.
const VIEWS: [(&str, &str); 2] = [("table", "#/"), ("map", "#/map")];

/// Measures the bytes on the wire, and the load of the main thread.
pub(super) async fn measure(
    context: &Context,
    browser: &Browser,
    report: &mut Report,
) -> anyhow::Result<()> {
    let fleet = Fleet::start(context, HOSTS).await?;
    let bytes = Wire::listen(fleet.address, Duration::from_secs(5)).await?.bytes_per_row();
    let row = Row::of("WebSocket traffic per host and update", format!("{bytes:.0} bytes"));
    report.add(row.with_target("≤ 60 bytes", bytes <= WIRE_TARGET));
    for (view, route) in VIEWS {
        add_view(context, browser, view, &fleet.url(route), report).await?;
    }
    fleet.program.end().await
}

/// Measures whether the dashboard's memory stays flat, with both views open at the same time.
pub(super) async fn memory(
    context: &Context,
    browser: &Browser,
    report: &mut Report,
) -> anyhow::Result<()> {
    let seconds = context.seconds(600, 10);
    let fleet = Fleet::start(context, HOSTS).await?;
    let duration = seconds.to_string();
    let arguments = ["--seconds", &duration];
    let [table, map] = VIEWS.map(|(_, route)| fleet.url(route));
    let (table, map) = tokio::try_join!(
        browser.measure::<Memory>("memory", &table, seconds, &arguments),
        browser.measure::<Memory>("memory", &map, seconds, &arguments),
    )?;
    for ((view, _), seen) in VIEWS.into_iter().zip([table, map]) {
        for (name, heap) in [("page", &seen.page_heap_mb), ("worker", &seen.worker_heap_mb)] {
            let Heap { first, last } = Heap::of(heap);
            let label = format!("{view}: heap of the {name} at the end, beside the start");
            let row = Row::compare(label, [last, first], 1, "MB");
            report.add(row.with_target("ratio ≤ 1.1", last <= first * FLAT));
        }
        report.add(updates(view, seen.updates_per_second));
    }
    fleet.program.end().await
}

async fn add_view(
    context: &Context,
    browser: &Browser,
    view: &str,
    url: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let seconds = context.seconds(15, 5);
    let duration = seconds.to_string();
    let arguments = ["--seconds", &duration, "--traced", &duration];
    let seen: Watched = browser.measure("watch", url, 2 * seconds, &arguments).await?;
    let row =
        Row::of(format!("{view}: main thread busy"), format!("{:.0} %", seen.busy_share * 100.0));
    report.add(row.with_target("≤ 10 %", seen.busy_share <= BUSY_TARGET));
    let row = Row::of(format!("{view}: longest task"), format!("{:.0} ms", seen.longest_cpu_ms));
    report.add(row.with_target("≤ 50 ms", seen.longest_cpu_ms <= 50.0));
    report.add(updates(view, seen.updates_per_second));
    Ok(())
}

fn updates(view: &str, per_second: u32) -> Row {
    Row::of(format!("{view}: updates that arrive"), format!("{per_second} per second"))
        .with_target("nearly all", per_second >= MIN_UPDATES_PER_SECOND)
}

/// Mean heap in megabytes in the first and in the last fifth of the time.
struct Heap {
    first: f64,
    last: f64,
}

impl Heap {
    fn of(megabytes: &[f64]) -> Self {
        let fifth = megabytes.len().div_ceil(5);
        let mean = |part: &[f64]| part.iter().sum::<f64>() / crate::statistics::number(part.len());
        Self { first: mean(&megabytes[..fifth]), last: mean(&megabytes[megabytes.len() - fifth..]) }
    }
}
