//! Closes the hub to its hosts before it moves to another server.
//!
//! The broker refuses all hosts meanwhile, and each host buffers its samples on disk. So the final
//! backup and those buffers together contain every sample.

use std::path::{Path, PathBuf};
use std::time::Duration;

use resources_core::bus::BusConfig;
use resources_core::bus::inspect::{Flow, Glimpse, InspectError, Inspector};
use resources_core::service::Failure;
use tokio::time::{sleep, timeout};

use super::credentials::CredentialStore;
use super::files::{delete, write};
use super::record;

/// How long the services may take to process the broker's backlog.
const TIMEOUT: Duration = Duration::from_secs(600);

/// How often the broker's queue and the history database are checked. They must be polled, because
/// neither notifies other processes of a change.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Analyzers finish the samples that they have already received within this time.
const IN_FLIGHT: Duration = Duration::from_secs(3);

/// Makes the broker refuse all hosts until its next start.
pub(crate) async fn begin(tls_dir: &Path, config: &BusConfig) -> Result<(), Failure> {
    let credentials = CredentialStore::beside(tls_dir, config);
    credentials.check_broker().await?;
    credentials.refuse_all().await?;
    write(&mark(tls_dir), "", 0o600)
}

pub(super) fn end(tls_dir: &Path) -> Result<(), Failure> {
    delete(&mark(tls_dir))
}

pub(crate) fn is_closed(tls_dir: &Path) -> bool {
    mark(tls_dir).exists()
}

/// The marker file that exists while the hub is closed. This state is kept in a file because, with
/// Compose, the hub is closed in the broker's container, and the backup reads the state in another
/// one.
fn mark(tls_dir: &Path) -> PathBuf {
    tls_dir.with_file_name(record::RECORD_DIR).join("closed")
}

/// Waits until the database at `history` has every sample that the broker holds now.
pub(crate) async fn drain(config: &BusConfig, history: &Path) -> Result<(), Failure> {
    let drained = async {
        let last = last_analysis(config).await?;
        while resources_history::stored_offset(history).map_err(Failure::failed)? < last {
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    };
    timeout(TIMEOUT, drained).await.unwrap_or_else(|_| {
        Err(failure!(
            "samples still wait at the broker after ten minutes; `resources doctor` says why",
        ))
    })
}

/// Waits until the analyzers have emptied their queue, and returns the stream offset of the newest
/// sample that they published.
async fn last_analysis(config: &BusConfig) -> Result<Option<u64>, Failure> {
    let unusable =
        |error: InspectError| failure!("cannot use the broker at {}: {error}", config.url);
    let mut inspector = Inspector::connect(config).await.map_err(unusable)?;
    while inspector.backlog().await.map_err(unusable)?.is_some_and(|queue| queue.measures > 0)
        || matches!(inspector.flow().await.map_err(unusable)?, Flow::HeldBack(_))
    {
        sleep(POLL_INTERVAL).await;
    }
    sleep(IN_FLIGHT).await;
    let glimpse = inspector.glimpse(IN_FLIGHT, usize::from(u16::MAX)).await.map_err(unusable)?;
    inspector.close().await;
    match glimpse {
        Glimpse::Seen(last) => Ok(last.iter().filter_map(|(_, delivery)| delivery.offset).max()),
        Glimpse::Denied(reason) => Err(failure!("cannot read the stream of analyses: {reason}")),
    }
}
