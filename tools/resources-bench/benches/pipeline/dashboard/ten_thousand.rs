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
    let time = Duration::from_secs(context.seconds(30, 5));
    let wire = Wire::listen(fleet.address, time).await?;
    report.add(Row {
        label: format!("wire, {HOSTS} hosts at 1 Hz: bytes per host and update"),
        ours: format!(
            "{:.1} ({} updates; a snapshot of all takes {} KiB)",
            wire.bytes_per_row(),
            wire.rows,
            wire.snapshot_bytes / 1024,
        ),
        target: Some(("≤ 60", wire.bytes_per_row() <= WIRE_TARGET)),
        ..Row::default()
    });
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
        let (page, worker) = (Heap::of(&seen.page_heap_mb), Heap::of(&seen.worker_heap_mb));
        let is_flat = page.is_flat() && worker.is_flat();
        report.add(Row {
            label: format!("{view}, {HOSTS} hosts at 1 Hz for {seconds} s: JavaScript heap"),
            ours: format!(
                "page {}; worker {}; {} updates per second",
                page.describe(),
                worker.describe(),
                seen.updates_per_second,
            ),
            target: Some((
                "flat (within 10 %), of all updates",
                is_flat && seen.updates_per_second >= MIN_UPDATES_PER_SECOND,
            )),
            ..Row::default()
        });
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
    let seconds = context.seconds(60, 5);
    let duration = seconds.to_string();
    let arguments = ["--seconds", &duration, "--traced", &duration];
    let seen: Watched = browser.measure("watch", url, 2 * seconds, &arguments).await?;
    report.add(Row {
        label: format!("{view}, {HOSTS} hosts at 1 Hz: main thread busy"),
        ours: format!(
            "{:.0} % of one core over {seconds} s, {} updates per second",
            seen.busy_share * 100.0,
            seen.updates_per_second,
        ),
        target: Some((
            "≤ 10 %, of all updates",
            seen.busy_share <= BUSY_TARGET && seen.updates_per_second >= MIN_UPDATES_PER_SECOND,
        )),
        ..Row::default()
    });
    report.add(Row {
        label: format!("{view}, {HOSTS} hosts at 1 Hz for {seconds} s: tasks over 50 ms of CPU"),
        ours: seen.tasks.describe(),
        target: Some(("none", seen.tasks.over_50_ms_of_cpu == 0)),
        ..Row::default()
    });
    Ok(())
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

    fn is_flat(&self) -> bool {
        self.last <= self.first * FLAT
    }

    fn describe(&self) -> String {
        format!("{:.1} to {:.1} MB", self.first, self.last)
    }
}
