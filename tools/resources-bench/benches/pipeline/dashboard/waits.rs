//! Measures how long a change is delayed by coalescing on its way to the dashboard. A bare consumer
//! of the stream of analyses and a WebSocket client of the web server each record when it arrives.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use resources_core::contract::HostName;
use resources_core::service::now_ms;
use resources_web::client::View;
use resources_web::protocol::Message;
use serde::Deserialize;

use crate::amqp::{Queues, Reader};
use crate::web_server::Client;

/// A host, and when it took a sample.
pub(super) type Sample = (HostName, u64);

/// When a sample arrived.
#[derive(Debug, Clone, Copy)]
struct Arrival {
    at: Instant,
    /// The same moment as Unix time, to compare it with the browser's times.
    at_ms: u64,
}

/// When each sample arrived at the bus, and at the WebSocket.
#[derive(Debug, Default)]
pub(super) struct Waits {
    at_the_bus: HashMap<Sample, Arrival>,
    at_the_socket: HashMap<Sample, Arrival>,
}

/// The fields of an analysis that identify its sample.
#[derive(Debug, Deserialize)]
struct Sampled {
    host: HostName,
    timestamp_ms: u64,
}

impl Waits {
    /// Records arrivals until `stop` completes.
    pub(super) async fn watch(
        url: &str,
        exchange: &str,
        address: SocketAddr,
        stop: impl Future<Output = ()>,
    ) -> anyhow::Result<Self> {
        let mut stop = std::pin::pin!(stop);
        let mut reader = Reader::open(url, exchange, Queues::Durable).await?;
        let mut client = Client::connect(address).await?;
        let (mut view, mut waits) = (View::default(), Self::default());
        loop {
            tokio::select! {
                () = &mut stop => return Ok(waits),
                arrival = reader.next() => {
                    let arrival = arrival?;
                    let Sampled { host, timestamp_ms } =
                        serde_json::from_slice(&arrival.body).context("an analysis")?;
                    waits.at_the_bus.insert((host, timestamp_ms), Arrival::at(arrival.at));
                }
                text = client.next() => {
                    let (at, text) = text?;
                    let (update, arrival) = (view.read(&text)?, Arrival::at(at));
                    // A snapshot repeats older samples.
                    if matches!(update.message, Message::Changes(_)) {
                        let samples = update.samples.into_iter().map(|sample| (sample, arrival));
                        waits.at_the_socket.extend(samples);
                    }
                }
            }
        }
    }

    /// The delay from the bus to the WebSocket, for each sample that reached the WebSocket between
    /// the two times.
    pub(super) fn bus_to_socket(&self, from_ms: u64, to_ms: u64) -> Vec<Duration> {
        let arrivals = self.at_the_socket.iter();
        arrivals
            .filter(|(_, socket)| (from_ms..=to_ms).contains(&socket.at_ms))
            .filter_map(|(sample, socket)| {
                let bus = self.at_the_bus.get(sample)?;
                Some(socket.at.saturating_duration_since(bus.at))
            })
            .collect()
    }

    /// The delay from the bus to the dashboard; `None` if the sample arrived before recording
    /// began.
    pub(super) fn bus_to_dashboard(
        &self,
        sample: &Sample,
        handed_over_ms: u64,
    ) -> Option<Duration> {
        let bus = self.at_the_bus.get(sample)?;
        Some(Duration::from_millis(handed_over_ms.saturating_sub(bus.at_ms)))
    }

    /// The delay from the WebSocket to the dashboard.
    pub(super) fn socket_to_dashboard(
        &self,
        sample: &Sample,
        handed_over_ms: u64,
    ) -> Option<Duration> {
        let socket = self.at_the_socket.get(sample)?;
        Some(Duration::from_millis(handed_over_ms.saturating_sub(socket.at_ms)))
    }
}

impl Arrival {
    fn at(at: Instant) -> Self {
        let ago_ms = u64::try_from(at.elapsed().as_millis()).unwrap_or(u64::MAX);
        Self { at, at_ms: now_ms().saturating_sub(ago_ms) }
    }
}
