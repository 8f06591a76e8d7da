//! Runs `host add`, `host upgrade` and `host remove` for the dashboard.
//!
//! Each job gets its own thread, just as a terminal command has its own process. Jobs block on file
//! locks and compress programs, so on one thread a removal and an install command would stall each
//! other.

use std::path::PathBuf;

use resources_core::bus::BusArgs;
use resources_core::service::Failure;
use resources_model::contract::HostName;
use resources_web::protocol::HostRequest;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::board::Board;
use super::plan::Plan;
use crate::broker;
use crate::commands::host::dashboard_limits::check_hub_name;
use crate::commands::host::progress::Progress;
use crate::commands::host::provisioner::Provisioner;
use crate::commands::host::removal::remove;
use crate::commands::host::{add, upgrade};
use crate::hub::credentials::CredentialStore;

/// The settings with which a job finds the hub's broker and certificates.
#[derive(Debug, Clone)]
pub(super) struct JobRunner {
    pub(super) bus: BusArgs,
    pub(super) tls_dir: PathBuf,
}

impl JobRunner {
    /// Adds, renames or upgrades hosts, and shows each step on the `board`.
    pub(super) async fn provision(
        self,
        mut plan: Plan,
        board: Board,
        cancel: CancellationToken,
    ) -> Result<(), Failure> {
        on_new_thread(move || async move {
            if let Some(name) = &plan.name_from_dashboard {
                check_hub_name(&self.tls_dir, name)?;
            }
            // Ignore the result, which says whether the dashboard's URL is known. If it is not, the
            // dashboard asks the user for the hub's address.
            plan.args.default_to_relay();
            let (config, tls_dir) = (&broker::config(&self.bus)?, &*self.tls_dir);
            let credentials = &CredentialStore::beside(tls_dir, config);
            let report = |progress: Progress<'_>| -> Result<(), Failure> {
                board.apply(progress);
                Ok(())
            };
            let hub =
                Provisioner { config, credentials, tls_dir, args: &plan.args, report: &report };
            if plan.is_upgrade {
                return upgrade::run(&hub, cancel.cancelled()).await;
            }
            add::run(&hub, &plan.request, cancel.cancelled()).await
        })
        .await
    }

    /// Removes a host. Returns whether it had credentials.
    pub(super) async fn remove(
        self,
        host: HostName,
        stop: CancellationToken,
    ) -> Result<bool, Failure> {
        on_new_thread(move || async move {
            let config = broker::config(&self.bus)?;
            let credentials = CredentialStore::beside(&self.tls_dir, &config);
            let removing = remove(&config, &credentials, &host, &stop);
            let late = |_| failure!("the broker did not respond in time; remove it again");
            let removed = timeout(HostRequest::REMOVAL_TIMEOUT, removing).await.map_err(late)?;
            removed.map(|removed| removed.had_credentials)
        })
        .await
    }
}

async fn on_new_thread<T, F>(job: impl FnOnce() -> F + Send + 'static) -> Result<T, Failure>
where
    T: Send + 'static,
    F: Future<Output = Result<T, Failure>>,
{
    let run = move || -> Result<T, Failure> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(Failure::failed)?;
        let outcome = runtime.block_on(job());
        // Shutting the runtime down closes the installer's port. Do it in the background, as it
        // would otherwise wait for a slow DNS lookup.
        runtime.shutdown_background();
        outcome
    };
    tokio::task::spawn_blocking(run).await.map_err(Failure::failed)?
}
