//! Runs a hub and its trackers on a machine, and measures the hub once every host is live.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::time::sleep;

use super::Fleet;
use super::programs::{Hub, OBSERVER, START_TIMEOUT, WEB, until};
use super::usage::{self, Usage};
use crate::checks::Targets;
use crate::fleet::{Transport, observed};
use crate::process::Program;
use crate::statistics::number;
use crate::{history_age, http};

/// A tracker that has found the broker slow at its start sends batches for up to three minutes.
const LIVE_TIMEOUT: Duration = Duration::from_secs(240);

/// The time over which messages are counted before the measurement.
const PROBE: Duration = Duration::from_secs(5);

/// The numbers of a measure that Prometheus would not store as a series.
const BOOKKEEPING: [&str; 3] = ["sequence", "timestamp_ms", "interval_ms"];

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct HubCost {
    pub(super) transport: Transport,
    /// The broker with its supervisor, the analyzer, the observer, the web server, and the hub's
    /// own tracker and checker.
    pub(super) parts: [Usage; 5],
    written_bytes_per_second: f64,
    /// The average count of numbers in a measure.
    pub(super) series: usize,
}

impl HubCost {
    pub(super) fn total(&self) -> Usage {
        Usage {
            cores: self.parts.iter().map(|part| part.cores).sum(),
            resident_bytes: self.parts.iter().map(|part| part.resident_bytes).sum(),
            written_bytes_per_second: self.written_bytes_per_second,
        }
    }
}

pub(super) async fn run(
    fleet: Fleet,
    transport: Transport,
    programs: &Path,
) -> anyhow::Result<HubCost> {
    let hub = Hub { transport, programs };
    let hosts: Vec<_> = (0..fleet.hosts).map(|number| format!("host{number:04}")).collect();
    let url = hub.add_hosts(&hosts).await?;
    let targets = Targets::start().await?;
    let mut running = vec![hub.start_broker().await?];
    running.extend(hub.start_services(&targets, fleet.checks)?);
    let ids: Vec<_> = running.iter().map(Program::id).collect();
    let start = |host: &str| hub.start_tracker(host, &url.replace(&hosts[0], host));
    // RabbitMQ gets the copied credentials after its start, and a tracker that is refused exits.
    let (last, others) = hosts.split_last().context("the fleet is empty")?;
    let reporting = async || {
        let tracker = start(last)?;
        sleep(PROBE).await;
        http::get(WEB, &format!("/api/v1/hosts/{last}")).await.map(|_| tracker)
    };
    running.push(until("a host reports", START_TIMEOUT, reporting).await?);
    for host in others {
        running.push(start(host)?);
        // Hosts are added one after another. All at once, they would find the broker slow.
        sleep(Duration::from_millis(25)).await;
    }
    sleep(Duration::from_secs(fleet.warm_up_seconds)).await;
    until("every host is live", LIVE_TIMEOUT, async || while_live(fleet, sleep(PROBE)).await)
        .await?;

    let parts = [&ids[..1], &ids[1..2], &ids[2..3], &ids[3..4], &ids[4..]];
    let measured = while_live(fleet, usage::measure(parts, fleet.seconds)).await;
    // Check the programs first: one that has ended early is the cause of any other error.
    running.iter_mut().try_for_each(Program::must_run)?;
    let (parts, written_bytes_per_second) = measured??;
    let history_age = history_age::measure(WEB, fleet.hosts + 1, 1).await?;
    ensure!(history_age.is_some(), "history lacks samples");
    ensure!(targets.requests("ours")?.len() == fleet.checks, "not every check has run");
    let series = count_series(&hub, PROBE.as_secs() * 2 * (fleet.hosts as u64 + 1)).await?;
    Ok(HubCost { transport, parts, written_bytes_per_second, series })
}

/// Awaits `work`, and fails unless the observer got a message a second from each host meanwhile.
async fn while_live<T>(fleet: Fleet, work: impl Future<Output = T>) -> anyhow::Result<T> {
    let (before, begun) = (observed(OBSERVER).await?, Instant::now());
    let output = work.await;
    // The start and the end may cut off one message of each host.
    let due = number(fleet.hosts + 1) * (begun.elapsed().as_secs_f64() - 1.0);
    let received = observed(OBSERVER).await? - before;
    ensure!(number(received) >= due, "only {received} of {due:.0} messages have arrived");
    Ok(output)
}

/// The average count of numbers in the next `count` measures.
async fn count_series(hub: &Hub<'_>, count: u64) -> anyhow::Result<usize> {
    fn numbers(value: &Value) -> usize {
        match value {
            Value::Array(items) => items.iter().map(numbers).sum(),
            Value::Object(fields) => {
                let kept = fields.iter().filter(|(name, _)| !BOOKKEEPING.contains(&name.as_str()));
                kept.map(|(_, value)| numbers(value)).sum()
            }
            other => other.is_number().into(),
        }
    }
    let lines = hub.output(&["listen", "#.measure", &format!("--count={count}")]).await?;
    let measures = lines.lines().map(serde_json::from_str).collect::<Result<Vec<Value>, _>>()?;
    Ok(measures.iter().map(numbers).sum::<usize>().div_ceil(measures.len()))
}
