//! Chooses the type of the queue of measures on the hub's own RabbitMQ, and has it changed.
//!
//! A single node gets a classic queue, which writes far less. With the flash storage setting it
//! gets a quorum queue, because RabbitMQ can keep only those in a directory of their own.

use std::time::Duration;

use resources_core::bus::{BusConfig, MeasuresQueue, QueueType};
use resources_core::service::Failure;
use tokio::time::{Instant, sleep, timeout};

use crate::hub::credentials::rabbitmq::services::{
    RabbitMqInventory, count_measures, is_in_cluster,
};

/// How long the analyzers get to empty the queue. No host is live meanwhile, so this is well below
/// the 15 s after which that raises an alert.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);

/// The limit for each step of an attempt, as a broker with an alarm blocks it.
const STEP_TIMEOUT: Duration = Duration::from_secs(60);

/// The first and the longest wait before another attempt.
const FIRST_RETRY: Duration = Duration::from_secs(2);
const MAX_RETRY: Duration = Duration::from_secs(300);

/// Repeats `attempt`, which calls [`prepare`], until it succeeds.
pub(crate) async fn retry(attempt: impl AsyncFn() -> Result<(), Failure>) {
    let mut wait = FIRST_RETRY;
    while let Err(failure) = attempt().await {
        // At first, RabbitMQ or the analyzer is probably still starting.
        if wait == MAX_RETRY {
            tracing::warn!("the queue of measures keeps its type for now: {failure}");
        }
        sleep(wait).await;
        wait = MAX_RETRY.min(wait * 2);
    }
}

/// Creates the queue on a new RabbitMQ, and returns whether it is prepared. Unlike [`prepare`],
/// it runs no slow checks with `rabbitmqctl`, during which a service would create a quorum queue.
pub(crate) async fn prepare_new(config: &BusConfig, is_flash: bool) -> bool {
    let Ok(queue) = MeasuresQueue::connect(config).await else { return false };
    let (wanted, _) = types(is_flash);
    let creating = async {
        queue.create(wanted).await?;
        queue.declare_missing().await?;
        queue.is(wanted).await
    };
    let has_type = matches!(timeout(STEP_TIMEOUT, creating).await, Ok(Ok(true)));
    queue.close().await;
    // Changing the type is left for later, as the hosts wait for their credentials.
    has_type
}

/// Gives the queue its type, and finishes a change that was interrupted. Only one process may do
/// this at a time.
pub(crate) async fn prepare(config: &BusConfig, is_flash: bool) -> Result<(), Failure> {
    let queue = MeasuresQueue::connect(config).await.map_err(Failure::failed)?;
    let changed = timeout(STEP_TIMEOUT, change(&queue, config, is_flash)).await;
    let released = timeout(STEP_TIMEOUT, queue.release()).await;
    queue.close().await;
    let timed_out = |_| failure!("RabbitMQ does not respond, or blocks publishers");
    released.map_err(timed_out)?.map_err(Failure::failed)?;
    changed.map_err(timed_out)?
}

/// The type that the queue should have, and the other one.
fn types(is_flash: bool) -> (QueueType, QueueType) {
    match is_flash {
        true => (QueueType::Quorum, QueueType::Classic),
        false => (QueueType::Classic, QueueType::Quorum),
    }
}

async fn change(queue: &MeasuresQueue, config: &BusConfig, is_flash: bool) -> Result<(), Failure> {
    let (wanted, other) = types(is_flash);
    let is = async |kind| queue.is(kind).await.map_err(Failure::failed);
    if is(wanted).await? {
        return Ok(());
    }
    let inventory = RabbitMqInventory::read().await?;
    if !inventory.has_only_queues_of(config)
        || inventory.has_custom_binding(&config.names)
        || is_in_cluster().await?
    {
        return Ok(());
    }
    queue.create(wanted).await.map_err(Failure::failed)?;
    if !is(other).await? {
        return Ok(());
    }
    // Hold nothing back if this version of RabbitMQ cannot be asked.
    count_measures(config).await?;
    queue.hold().await.map_err(Failure::failed)?;
    let held = Instant::now();
    // No pause is needed, as each call takes about a second.
    while count_measures(config).await? > 0 {
        if held.elapsed() >= DRAIN_TIMEOUT {
            return Err(failure!("measures are waiting in it; check that the analyzer runs"));
        }
    }
    queue.replace(wanted).await.map_err(Failure::failed)?;
    if !is(wanted).await? {
        return Err(failure!("a service created it first"));
    }
    tracing::info!("changed the type of the queue of measures to {wanted:?}");
    Ok(())
}
