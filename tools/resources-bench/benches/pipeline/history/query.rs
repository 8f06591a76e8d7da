//! Measures how long the web server takes to return charts of 1,200 points, from a file with 100
//! hosts and all tiers full.
//!
//! This is the worst case: the current hour is complete and not packed yet, and the metrics are
//! those with the largest blocks. Each chart is requested once for each host, compressed as for a
//! browser. The file is in the system's cache. The baseline reads the same rows from SQLite,
//! without decoding them and without HTTP.

use std::fs::File;
use std::net::SocketAddr;
use std::ops::Range;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use resources_core::service::now_ms;
use resources_core::test_support::unique_exchange;
use resources_history::Tier;
use rusqlite::{Connection, OptionalExtension as _};
use serde::Deserialize;
use tempfile::TempDir;
use tokio::task::block_in_place;

use super::copies::Copies;
use super::model::{DAY_S, HOUR_S, Model, Pace, SPARSE_STEP_S, start_s, width_s};
use super::recording::{Recording, host_name};
use crate::context::Context;
use crate::http;
use crate::report::{self, Report};
use crate::statistics::Times;
use crate::web_server::WebServer;

const STORED_S: u64 = 14 * DAY_S;

/// The length of the newest part of history, which has a sample every second.
const DENSE_S: u64 = 3 * DAY_S;

/// Each chart: its name, its length, and how long before the end of the present hour it ends.
const CHARTS: [(&str, u64, u64); 7] = [
    ("the last 5 minutes", 300, 0),
    ("the last hour", HOUR_S, 0),
    ("the last 6 hours", 6 * HOUR_S, 0),
    ("the last day", DAY_S, 0),
    ("the last 14 days", STORED_S, 0),
    ("the last year", 365 * DAY_S, 0),
    // From 20 hours on, a chart is read from the tier of minutes.
    ("19 hours of two days ago", 19 * HOUR_S, 2 * DAY_S - 6 * HOUR_S),
];

/// The number of metrics in the larger chart. The smaller chart has only the first of them.
const METRICS: usize = 8;

/// The unpacked hour must last at least this much longer, as the server packs it after its end.
const TIME_NEEDED_S: u64 = 900;

/// The id and the name of a metric.
type Metric = (i64, String);

#[derive(Deserialize)]
struct HistoryResponse {
    tier: String,
    series: Vec<Series>,
}

#[derive(Deserialize)]
struct Series {
    samples: Vec<u64>,
}

pub(super) async fn measure(
    context: &Context,
    recording: &Recording,
    report: &mut Report,
) -> anyhow::Result<()> {
    let (dir, hosts) = (TempDir::new()?, context.count(100, 3));
    let file = dir.path().join("history.sqlite");
    let hour_s = (now_ms() / 1_000 + TIME_NEEDED_S) / HOUR_S * HOUR_S;
    let metrics = block_in_place(|| {
        let pace = if context.quick { Pace::QUICK } else { Pace::EVERY_BUCKET };
        let model = Model::record(dir.path(), recording, hour_s, pace)?;
        fill(&file, &model, hosts)?;
        largest_metrics(&model)
    })?;

    let arguments = ["--history", file.to_str().context("a path that is not UTF-8")?];
    let web = WebServer::start(context, &unique_exchange(), &arguments).await?;
    let connection = Connection::open(&file)?;
    for (name, length_s, ago_s) in CHARTS {
        let end_s = hour_s + HOUR_S - ago_s;
        let chart = |metrics| Chart { range_s: end_s - length_s..end_s, metrics };
        let (small, large) = (chart(&metrics[..1]), chart(&metrics));
        let step_s = if length_s + ago_s <= DENSE_S { 1 } else { SPARSE_STEP_S as u64 };
        let min_samples = if context.quick { 1 } else { length_s / step_s * 9 / 10 };
        let tier = large.check(web.address, min_samples).await.context(name)?;
        let requested = || 1..=hosts;
        let one = small.request(web.address, requested()).await?;
        let all = large.request(web.address, requested()).await?;
        let bare = requested().map(|host| large.read_bare(&connection, tier, host));
        let bare = Times::of(bare.collect::<anyhow::Result<_>>()?);
        let is_fast = all.p99_ms().max(one.p99_ms()) <= 20.0;
        report.check(name, (length_s <= STORED_S).then_some(("p99 ≤ 20 ms", is_fast)));
        let columns = ["Chart", "One metric", "8 metrics", "Their p99", "Their baseline", "Ratio"];
        let [one_ms, all_ms, p99_ms, bare_ms] =
            [one.p50_ms(), all.p50_ms(), all.p99_ms(), bare.p50_ms()]
                .map(|ms| format!("{ms:.1} ms"));
        let label = format!("{name}, from `{}`", tier.name());
        let ratio = format!("{:.1}", all.p50_ms() / bare.p50_ms());
        report.add_cells("query", columns, [label, one_ms, all_ms, p99_ms, bare_ms, ratio]);
    }
    web.program.end().await
}

fn fill(file: &Path, model: &Model, hosts: usize) -> anyhow::Result<()> {
    let begun = Instant::now();
    let copies = Copies::create(file, model, hosts)?;
    copies.add_blocks(0)?;
    copies.add_fresh_and_close()?;
    // Otherwise the kernel would write the file to disk during the requests.
    File::open(file)?.sync_all()?;
    report::say(&format!("  copied it to {hosts} hosts in {:.0?}", begun.elapsed()));
    Ok(())
}

fn largest_metrics(model: &Model) -> anyhow::Result<Vec<Metric>> {
    let connection = Connection::open(&model.file)?;
    let mut largest = connection.prepare(
        "SELECT id, name FROM resource JOIN block ON resource_id = id
         GROUP BY id ORDER BY sum(length(data)) DESC LIMIT ?1",
    )?;
    let metrics: Vec<_> =
        largest.query_map([METRICS], |row| row.try_into())?.collect::<Result<_, _>>()?;
    ensure!(metrics.len() == METRICS, "the recording has fewer than {METRICS} metrics");
    Ok(metrics)
}

struct Chart<'a> {
    range_s: Range<u64>,
    metrics: &'a [Metric],
}

impl Chart<'_> {
    fn path(&self, host: usize) -> String {
        let (host, Range { start, end }) = (host_name(host), &self.range_s);
        let mut path =
            format!("/api/v1/hosts/{host}/history?from={start}000&to={end}000&points=1200");
        for (_, name) in self.metrics {
            path.push_str("&metric=");
            path.extend(name.bytes().map(|byte| format!("%{byte:02X}")));
        }
        path
    }

    /// Requests the chart once, and returns the tier that it is read from. Fails if a metric has
    /// fewer than `min_samples`, as the query would then be unrealistically cheap.
    async fn check(&self, address: SocketAddr, min_samples: u64) -> anyhow::Result<Tier> {
        let HistoryResponse { tier, series } = http::json(address, &self.path(1)).await?;
        for (Series { samples }, (_, name)) in series.iter().zip(self.metrics) {
            let count: u64 = samples.iter().sum();
            ensure!(count >= min_samples, "`{name}` has only {count} samples in `{tier}`");
        }
        Tier::ALL.into_iter().find(|known| known.name() == tier).context("an unknown tier")
    }

    async fn request(
        &self,
        address: SocketAddr,
        hosts: impl Iterator<Item = usize>,
    ) -> anyhow::Result<Times> {
        let mut times = Vec::new();
        for path in hosts.map(|host| self.path(host)) {
            let begun = Instant::now();
            http::get_compressed(address, &path).await?;
            times.push(begun.elapsed());
        }
        Ok(Times::of(times))
    }

    fn read_bare(
        &self,
        connection: &Connection,
        tier: Tier,
        host: usize,
    ) -> anyhow::Result<Duration> {
        let (begun, Range { start, end }) = (Instant::now(), self.range_s.clone());
        let transaction = connection.unchecked_transaction()?;
        let length = |row: &rusqlite::Row<'_>| Ok(row.get_ref(0)?.as_blob()?.len());
        let mut block = transaction.prepare_cached(
            "SELECT data FROM block
             WHERE width_s = ?1 AND start_s = ?2 AND host_id = ?3 AND resource_id = ?4",
        )?;
        for (metric, _) in self.metrics {
            for start_s in (start_s(tier, start)..end).step_by(tier.span_s().try_into()?) {
                block.query_row((width_s(tier), start_s, host, metric), length).optional()?;
            }
        }
        let mut fresh = transaction.prepare_cached(
            "SELECT data FROM fresh WHERE host_id = ?1 AND hour_s BETWEEN ?2 AND ?3",
        )?;
        fresh
            .query_map((host, start_s(Tier::Raw, start), end - 1), length)?
            .try_for_each(|row| row.map(drop))?;
        Ok(begun.elapsed())
    }
}
