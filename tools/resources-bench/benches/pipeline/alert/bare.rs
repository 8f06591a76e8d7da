//! Implements the baseline of the alert latency. It does only the necessary work between an
//! analysis and a notification: read the stream, sync a file, publish an alert, read that stream,
//! and sync another file. It has no rules, no database and no webhook.

use std::fs::File;
use std::io::Write as _;
use std::sync::Arc;
use std::time::Instant;

use anyhow::Context as _;
use futures_util::future::try_join_all;
use resources_core::bus::{Bus, Delivery, Message, Source, Start, Subscription};
use resources_model::contract::TraceParent;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::timeout;

use super::latency::{Arrivals, HOSTS, is_busy};
use super::{LAST_ALERT_TIMEOUT, PREFETCH};
use crate::load::number_of;

/// Starts the baseline. The returned task ends once `wanted` alerts have arrived.
pub(super) async fn start(
    bus: &Bus,
    wanted: usize,
) -> anyhow::Result<JoinHandle<anyhow::Result<Arrivals>>> {
    let mut analyses = Stage::open(bus, Source::Analyses(Start::Next)).await?;
    let mut alerts = Stage::open(bus, Source::Alerts(Start::Next)).await?;
    let publisher = bus.publisher();
    let raise = async move {
        let mut raised = 0;
        while raised < wanted {
            let stored = analyses.store_next().await?;
            let messages: Vec<_> =
                stored.iter().map(|(_, analysis)| alert(analysis)).collect::<Result<_, _>>()?;
            let confirms: Vec<_> = messages.iter().map(|alert| publisher.publish(alert)).collect();
            try_join_all(confirms).await?;
            raised += messages.len();
        }
        anyhow::Ok(())
    };
    let notify = async move {
        let mut arrivals = Vec::with_capacity(wanted);
        while arrivals.len() < wanted {
            let stored = alerts.store_next().await?;
            let at = Instant::now();
            arrivals.extend(stored.iter().map(|(number, _)| (at, *number)));
        }
        anyhow::Ok(arrivals)
    };
    Ok(tokio::spawn(async { Ok(tokio::try_join!(raise, notify)?.1) }))
}

fn alert(analysis: &Delivery) -> anyhow::Result<Message> {
    let topic = analysis.topic.replace(".analysis", ".alert").parse()?;
    Ok(Message { topic, body: analysis.body.clone(), timestamp_ms: 0, trace: TraceParent::begin() })
}

/// Reads a stream, and syncs a file for each chunk that has an alert.
struct Stage {
    stream: Subscription,
    file: Arc<File>,
}

impl Stage {
    async fn open(bus: &Bus, source: Source) -> anyhow::Result<Self> {
        let mut stream = bus.subscribe(source, PREFETCH);
        timeout(LAST_ALERT_TIMEOUT, stream.ready()).await.context("the stream cannot be read")?;
        Ok(Self { stream, file: Arc::new(tempfile::tempfile()?) })
    }

    /// Reads the next chunk. Returns its messages that are above their threshold, with their
    /// numbers, once the file is synced.
    async fn store_next(&mut self) -> anyhow::Result<Vec<(usize, Delivery)>> {
        let chunk = timeout(LAST_ALERT_TIMEOUT, self.stream.next_chunk()).await;
        let mut busy = Vec::new();
        for delivery in chunk.context("messages are missing")?.context("the bus was closed")? {
            self.stream.acknowledge_through(delivery.receipt).await;
            let number = number_of(&delivery.body, HOSTS)?;
            busy.extend(is_busy(number).then_some((number, delivery)));
        }
        if let Some((_, first)) = busy.first() {
            let (file, body) = (Arc::clone(&self.file), first.body.clone());
            spawn_blocking(move || (&*file).write_all(&body).and_then(|()| file.sync_data()))
                .await??;
        }
        Ok(busy)
    }
}
