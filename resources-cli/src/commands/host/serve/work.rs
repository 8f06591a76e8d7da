//! Runs the code of `host add` and `host remove` for the page.
//!
//! Each job has a thread of its own, as a command has a process: it waits for locks of files, and
//! compresses programs. On one thread a removal and an offer would wait for each other.

use std::path::PathBuf;

use resources_core::bus::BusArgs;
use resources_core::contract::HostName;
use resources_core::service::Failure;
use resources_web::protocol::MachineRequest;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::board::Board;
use super::plan::Plan;
use crate::broker;
use crate::commands::host::add::Hub;
use crate::commands::host::page_limits::check_hub_name;
use crate::commands::host::progress::Progress;
use crate::commands::host::removal::remove;
use crate::hub::logins::Logins;

/// Where the hub has its broker and its certificates.
#[derive(Debug, Clone)]
pub(super) struct Site {
    pub(super) bus: BusArgs,
    pub(super) certificates: PathBuf,
}

impl Site {
    /// Adds, renames or upgrades machines, and shows each step on the `board`.
    pub(super) async fn offer(
        self,
        mut plan: Plan,
        board: Board,
        cancel: CancellationToken,
    ) -> Result<(), Failure> {
        on_own_thread(move || async move {
            if let Some(name) = &plan.name_from_page {
                check_hub_name(&self.certificates, name)?;
            }
            // Without a URL, the dashboard asks for the hub's address.
            plan.args.default_to_relay();
            let (config, certificates) = (&broker::config(&self.bus)?, &*self.certificates);
            let logins = &Logins::beside(certificates, config);
            let report = |progress: Progress<'_>| -> Result<(), Failure> {
                board.note(progress);
                Ok(())
            };
            let hub = Hub { config, logins, certificates, args: &plan.args, report: &report };
            if plan.is_upgrade {
                return hub.upgrade(cancel.cancelled()).await;
            }
            hub.add(&plan.wanted, cancel.cancelled()).await
        })
        .await
    }

    /// Removes a machine. Returns whether it had a login.
    pub(super) async fn remove(
        self,
        host: HostName,
        stop: CancellationToken,
    ) -> Result<bool, Failure> {
        on_own_thread(move || async move {
            let config = broker::config(&self.bus)?;
            let logins = Logins::beside(&self.certificates, &config);
            let removing = remove(&config, &logins, &host, &stop);
            let late = |_| Failure::failed("the broker did not respond in time; remove it again");
            let removed = timeout(MachineRequest::REMOVAL_LIMIT, removing).await.map_err(late)?;
            removed.map(|removed| removed.had_login)
        })
        .await
    }
}

async fn on_own_thread<T, F>(job: impl FnOnce() -> F + Send + 'static) -> Result<T, Failure>
where
    T: Send + 'static,
    F: Future<Output = Result<T, Failure>>,
{
    let run = move || -> Result<T, Failure> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(Failure::failed)?;
        let outcome = runtime.block_on(job());
        // Closes the port of an offer, and does not wait for a slow look-up of a name.
        runtime.shutdown_background();
        outcome
    };
    tokio::task::spawn_blocking(run).await.map_err(Failure::failed)?
}
