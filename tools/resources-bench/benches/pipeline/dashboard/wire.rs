//! Counts the bytes that the web server sends over a WebSocket for each update of a host.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use serde::Deserialize;
use serde::de::IgnoredAny;
use tokio::time::{Instant, timeout_at};

use crate::context::WAIT_TIMEOUT;
use crate::web_server::Client;

/// The size of the header of a WebSocket frame that has the changes of many hosts.
const FRAME_HEAD_BYTES: usize = 4;

/// The fields of a message that are counted.
#[derive(Debug, Deserialize)]
struct Update {
    #[serde(rename = "type")]
    kind: String,
    #[serde(default)]
    rows: Vec<IgnoredAny>,
}

/// The totals of the messages to a browser that requests no details.
#[derive(Debug, Default)]
pub(super) struct Wire {
    bytes: usize,
    rows: usize,
}

impl Wire {
    /// Receives messages for `time` after the snapshot.
    pub(super) async fn listen(address: SocketAddr, time: Duration) -> anyhow::Result<Self> {
        let mut client = Client::connect(address).await?;
        let mut wire = Self::default();
        let snapshot = timeout_at(Instant::now() + WAIT_TIMEOUT, client.next()).await;
        snapshot.context("no snapshot came")??;
        let end = Instant::now() + time;
        while let Ok(message) = timeout_at(end, client.next()).await {
            let (_, text) = message?;
            let update: Update = serde_json::from_str(&text).context("a message to a browser")?;
            ensure!(update.kind != "snapshot", "the bench reads too slowly");
            wire.rows += update.rows.len();
            wire.bytes += text.len() + FRAME_HEAD_BYTES;
        }
        ensure!(wire.rows > 0, "no host was updated");
        Ok(wire)
    }

    pub(super) const fn bytes_per_row(&self) -> f64 {
        crate::statistics::number(self.bytes) / crate::statistics::number(self.rows)
    }
}
