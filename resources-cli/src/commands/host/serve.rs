//! Implements `resources hub serve`, which adds, renames and removes hosts on behalf of the
//! dashboard.
//!
//! The web server has neither root privileges nor admin permissions at the broker. It writes
//! requests into a shared directory, and this command executes them with the code of `resources
//! host`. Install commands exist only in this process's memory and in its responses.

mod board;
mod handler;
mod plan;
mod work;

use std::path::Path;
use std::sync::Arc;

use clap::Args;
use resources_core::bus::BusArgs;
use resources_core::service::Failure;
use resources_service::editing::SettingsDir;
use resources_service::editing::exchange::{Changes, RequestDirectory};
use resources_web::protocol::{HostRequest, HostRequestError};
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use self::board::Board;
use self::handler::RequestHandler;
use self::work::JobRunner;
use super::changes::ChangeLog;
use super::install_args::InstallArgs;
use crate::hub::files::{cannot_read, cannot_write, create_dir};
use crate::hub::record;

/// The limit for requests that await a response. Further ones are rejected.
const MAX_WAITING: usize = 32;

#[derive(Debug, Args)]
pub(crate) struct ServeArgs {
    #[command(flatten)]
    dir: SettingsDir,

    #[command(flatten)]
    install: InstallArgs,
}

pub(crate) async fn run(
    args: &ServeArgs,
    bus: &BusArgs,
    tls_dir: &Path,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let dir = args.dir.of(HostRequest::DIR).ok_or_else(|| {
        settings_failure!("--settings-dir is missing; name the directory that the web server has")
    })?;
    // Watch the change log, because terminal commands also write it.
    let log_dir = tls_dir.with_file_name(record::RECORD_DIR);
    create_dir(&log_dir)?;
    let logged = Changes::new(&log_dir).map_err(|error| cannot_read(&log_dir, &error))?;
    let request_dir =
        RequestDirectory::open(&dir).and_then(|opened| opened.start_accepting().map(|()| opened));
    let request_dir = request_dir.map_err(|error| cannot_write(&dir, &error))?;
    publish_moves(&request_dir, tls_dir);
    tracing::info!("handling the dashboard's requests in {}", dir.display());
    let handler = Arc::new(RequestHandler {
        jobs: JobRunner { bus: bus.clone(), tls_dir: tls_dir.to_owned() },
        args: args.install.clone(),
        board: Board::new(),
        removing: Mutex::new(()),
        stop: stop.clone(),
    });
    let mut waiting = JoinSet::new();
    loop {
        let (request, responder) = tokio::select! {
            biased;
            () = stop.cancelled() => break,
            () = logged.next() => {
                publish_moves(&request_dir, tls_dir);
                continue;
            }
            received = request_dir.next::<HostRequest>() => received,
        };
        while waiting.try_join_next().is_some() {}
        if waiting.len() >= MAX_WAITING {
            let busy =
                HostRequestError::Failed("too many requests are waiting; try again".to_owned());
            responder.send(&Err::<(), _>(busy));
            continue;
        }
        let handler = Arc::clone(&handler);
        waiting.spawn(async move { responder.send(&handler.handle(request).await) });
    }
    drop(request_dir);
    // Wait for an open install command to end, so that it can revert credentials that the broker
    // already accepts but the hub has not stored yet.
    handler.board.closed().await;
    // Wake the requests that wait for a change, so that they get their responses.
    handler.board.touch();
    while waiting.join_next().await.is_some() {}
    Ok(())
}

/// Tells the web server about the renames and removals for which it still has to update its
/// settings.
fn publish_moves(request_dir: &RequestDirectory, tls_dir: &Path) {
    let published = ChangeLog::read(tls_dir)
        .and_then(|log| request_dir.publish(&log.open_moves()).map_err(Failure::failed));
    if let Err(failure) = published {
        tracing::warn!(
            "the dashboard's settings cannot follow renamed and removed hosts: {failure}"
        );
    }
}
