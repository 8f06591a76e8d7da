//! Restarts the hub's own broker if it does not recover from a full disk.
//!
//! NATS 2.15 keeps a stream's first write error, and RabbitMQ may stop a queue or a virtual host for
//! good. Their ports still respond then, so the watchdog looks at whether messages are stored.

use std::num::NonZeroU16;
use std::path::Path;
use std::time::Duration;

use resources_core::bus::inspect::{Flow, Inspector};
use resources_core::bus::{Bus, BusConfig, Protocol, Source, Start};
use resources_core::service::Failure;
use resources_store::{Disk, broker_limit};
use tokio::time::{sleep, timeout};

use super::HubLayout;
use super::credentials::rabbitmq::services::{RabbitMqInventory, is_in_cluster};
use super::paths::{NATS_DATA, RABBITMQ_DATA};

/// How often the free space is read. The kernel has no event for it.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// With less free space than this beyond its own limit, a broker may have failed to write.
const MARGIN_BYTES: u64 = 64 << 20;

/// How long a broker gets to recover by itself. RabbitMQ notices free space within 10 s, systemd
/// restarts it after 10 s, and the observer sends a heartbeat every 15 s.
const RECOVERY_TIME: Duration = Duration::from_secs(40);

/// The same after a restart, as RabbitMQ starts slowly on a small host.
const START_TIME: Duration = Duration::from_secs(180);

/// How long analyses must keep coming. A stuck queue of measures still delivers those that it has.
const DRAIN_TIME: Duration = Duration::from_secs(10);

/// What the watchdog needs to know about a broker.
pub(crate) trait Watched {
    /// Whether its disk has enough free space.
    fn has_space(&self) -> bool;

    /// Whether it stores new messages within `time`.
    async fn stores_within(&self, time: Duration) -> bool;

    /// Whether it serves only this hub; `None` if it does not say.
    async fn is_dedicated(&self) -> Option<bool>;

    /// What the operator can do.
    fn advice(&self) -> String;

    /// Waits until [`has_space`](Self::has_space) returns `wanted`.
    async fn wait_for_space(&self, wanted: bool) {
        while self.has_space() != wanted {
            sleep(POLL_INTERVAL).await;
        }
    }
}

/// Calls `restart` at most once for each time that the disk was full. It never returns.
pub(crate) async fn watch(broker: &impl Watched, restart: impl AsyncFn() -> Result<(), Failure>) {
    let mut is_dedicated = None;
    loop {
        // Ask in advance too, as a stuck broker may not respond.
        let asking = async {
            is_dedicated = broker.is_dedicated().await.or(is_dedicated);
            while is_dedicated.is_none() {
                sleep(RECOVERY_TIME).await;
                is_dedicated = broker.is_dedicated().await;
            }
            std::future::pending::<()>().await;
        };
        tokio::select! {
            () = broker.wait_for_space(false) => {}
            () = asking => {}
        }
        while !recovers(broker, RECOVERY_TIME).await {
            is_dedicated = broker.is_dedicated().await.or(is_dedicated);
            // A broker that has never responded serves nobody else either.
            if is_dedicated == Some(false) {
                let advice = broker.advice();
                tracing::error!("the broker stores nothing, but others use it too; {advice}");
                break;
            }
            tracing::warn!("restarting the broker: samples or heartbeats stopped at a full disk");
            if let Err(failure) = restart().await {
                tracing::error!("the broker was not restarted: {failure}");
            }
            match stores_unless_full(broker, START_TIME).await {
                Some(true) => tracing::warn!("the restarted broker stores samples again"),
                Some(false) => tracing::error!("the restart did not help; run `resources doctor`"),
                None => continue,
            }
            break;
        }
    }
}

/// Waits for free space, and returns whether the broker then stores messages within `time`.
async fn recovers(broker: &impl Watched, time: Duration) -> bool {
    loop {
        broker.wait_for_space(true).await;
        if let Some(stores) = stores_unless_full(broker, time).await {
            return stores;
        }
    }
}

/// Whether the broker stores messages within `time`; `None` if its disk fills meanwhile.
async fn stores_unless_full(broker: &impl Watched, time: Duration) -> Option<bool> {
    tokio::select! {
        stores = broker.stores_within(time) => Some(stores),
        () = broker.wait_for_space(false) => None,
    }
}

/// The broker that this hub has set up.
#[derive(Debug)]
pub(crate) struct OwnBroker {
    config: BusConfig,
    /// It connects only while it has a subscription.
    bus: Bus,
}

impl OwnBroker {
    pub(crate) fn new(config: BusConfig) -> Self {
        // An isolated bus retries a refused login, which is one sign of a stuck RabbitMQ.
        Self { bus: Bus::open(config.clone()).isolated(), config }
    }

    fn is_nats(&self) -> bool {
        self.config.url.protocol() == Some(Protocol::Nats)
    }
}

/// The disk with the data of the hub's NATS, or else of its RabbitMQ.
pub(super) fn disk_of_broker(is_nats: bool, limit: u64) -> Option<Disk> {
    Disk::of(Path::new(if is_nats { NATS_DATA } else { RABBITMQ_DATA }), limit)
}

impl Watched for OwnBroker {
    fn has_space(&self) -> bool {
        disk_of_broker(self.is_nats(), broker_limit(&self.bus)).is_none_or(|disk| {
            disk.free_bytes >= disk.broker_limit + MARGIN_BYTES.min(disk.total_bytes / 16)
        })
    }

    async fn stores_within(&self, time: Duration) -> bool {
        let subscribe = |source| self.bus.subscribe(source, NonZeroU16::MIN);
        // Each stream and queue can be stuck alone. The pings of jobs need RabbitMQ's quorum
        // queues, which must write to accept a consumer, or the stream that `flow` probes on NATS.
        let probing = async {
            let mut alerts = subscribe(Source::Alerts(Start::Next));
            subscribe(Source::Analyses(Start::Next)).next().await?;
            sleep(DRAIN_TIME).await;
            subscribe(Source::Analyses(Start::Next)).next().await?;
            alerts.next().await?;
            if !self.is_nats() {
                return Some(subscribe(Source::Rejected).ready().await);
            }
            Some(Inspector::connect(&self.config).await.ok()?.flow().await == Ok(Flow::Free))
        };
        timeout(time, probing).await == Ok(Some(true))
    }

    async fn is_dedicated(&self) -> Option<bool> {
        if self.is_nats() {
            let mut inspector = Inspector::connect(&self.config).await.ok()?;
            return Some(!inspector.has_foreign_streams().await.ok()?);
        }
        let inventory = RabbitMqInventory::read().await.ok()?;
        // Exclusive queues are not listed, so other programs may show only by their users.
        let is_shared = HubLayout::detect() == Some(HubLayout::Package) && inventory.is_shared();
        Some(
            !is_shared
                && inventory.has_only_queues_of(&self.config)
                && !is_in_cluster().await.ok()?,
        )
    }

    fn advice(&self) -> String {
        self.config.url.restart_advice(HubLayout::detect()).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;
