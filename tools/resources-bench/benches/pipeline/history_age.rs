//! Checks that history has every sample of a fleet, and measures how far it lags.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use resources_core::service::now_ms;
use serde::Deserialize;
use tokio::time::sleep;

use crate::http;

/// The number of hosts whose samples are counted. They are spread evenly over the fleet.
const CHECKED_HOSTS: usize = 50;

/// How long to wait for a sample. This is longer than history takes to collect a batch.
const MAX_WAIT: Duration = Duration::from_secs(35);

/// How often history is polled for a sample, as it sends no event.
const POLL_EVERY: Duration = Duration::from_millis(200);

#[derive(Deserialize)]
struct Hosts {
    hosts: Vec<Host>,
}

/// The newest sample of a host in the live view.
#[derive(Deserialize)]
struct Host {
    host: String,
    sequence: u64,
    timestamp_ms: u64,
}

#[derive(Deserialize)]
struct Runs {
    counted: u64,
    runs: Vec<Run>,
}

#[derive(Deserialize)]
struct Run {
    sequences: Vec<(u64, u64)>,
}

/// Waits until history has all samples that were due to be sent by now, while the fleet keeps
/// sending. Returns the age of the first sample that history then lacks, or `None` if it does not
/// catch up.
///
/// The wait ends when a batch is written, so the age does not include the time for collecting a
/// batch.
pub(crate) async fn measure(
    address: SocketAddr,
    count: usize,
    send_seconds: u64,
) -> anyhow::Result<Option<Duration>> {
    let (due_ms, begun) = (now_ms() - send_seconds * 1_000, Instant::now());
    let Hosts { hosts } = http::json(address, "/api/v1/hosts").await?;
    if hosts.len() < count {
        return Ok(None);
    }
    let mut worst_ms = 0;
    for host in hosts.iter().step_by(hosts.len().div_ceil(CHECKED_HOSTS)) {
        let missing_ms = loop {
            match host.first_missing_ms(address).await {
                Ok(missing_ms) if missing_ms > due_ms => break missing_ms,
                outcome if begun.elapsed() > MAX_WAIT => return outcome.map(|_| None),
                // History refuses requests for a host that it does not have yet.
                _ => sleep(POLL_EVERY).await,
            }
        };
        worst_ms = worst_ms.max(now_ms().saturating_sub(missing_ms));
    }
    Ok(Some(Duration::from_millis(worst_ms)))
}

impl Host {
    /// The time of the host's first sample whose sequence number or value history lacks.
    async fn first_missing_ms(&self, address: SocketAddr) -> anyhow::Result<u64> {
        let path = format!("/api/v1/hosts/{}/runs", self.host);
        let Runs { counted, runs } = http::json(address, &path).await?;
        let stored = match runs.first().and_then(|run| run.sequences.first()) {
            Some((0, last)) => counted.min(last + 1),
            _ => 0,
        };
        Ok(self.timestamp_ms + stored * 1_000 - self.sequence * 1_000)
    }
}
