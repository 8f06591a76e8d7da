//! Maintains the package's broker from `resources-hub.service`, the only service that runs as root.

use resources_core::service::Failure;
use tokio::task::spawn_blocking;
use tokio_util::sync::CancellationToken;

use super::paths::{BROKER_URL_FILE, NATS_SERVICE, RABBITMQ_UNIT, read_bus_config};
use super::prepare::{PackageBroker, flash, lock_preparation, measures_queue};
use super::system::systemctl;
use super::watchdog::{OwnBroker, Watched as _, watch};

/// Runs `serve`, and meanwhile maintains the broker, unless that is the operator's own.
pub(crate) async fn maintain_during(
    serve: impl AsyncFn() -> Result<(), Failure>,
    stop: &CancellationToken,
) -> Result<(), Failure> {
    let unit = match PackageBroker::read()? {
        PackageBroker::RabbitMq(_) => RABBITMQ_UNIT,
        PackageBroker::Nats => NATS_SERVICE,
        PackageBroker::External => return serve().await,
    };
    let config = read_bus_config(BROKER_URL_FILE)?;
    let broker = OwnBroker::new(config.clone());
    // `try-restart` leaves a broker alone that the operator has stopped.
    let watching = watch(&broker, async || systemctl("try-restart", &[unit]).await);
    let preparing_queue = measures_queue::retry(async || {
        if unit != RABBITMQ_UNIT {
            return Ok(());
        }
        let _lock = spawn_blocking(lock_preparation).await.map_err(Failure::failed)??;
        measures_queue::prepare(&config, flash::is_on()).await
    });
    let serving = async {
        loop {
            let outcome = serve().await;
            if outcome.is_ok() || broker.has_space() {
                return outcome;
            }
            // Do not exit on a full disk, as the next process might not learn that it was full.
            tokio::select! {
                () = broker.wait_for_space(true) => {}
                () = stop.cancelled() => return outcome,
            }
        }
    };
    tokio::select! {
        outcome = serving => outcome,
        _ = async { tokio::join!(watching, preparing_queue) } => Ok(()),
    }
}
