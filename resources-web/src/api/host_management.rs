//! Adds, renames and removes hosts (`/api/v1/machines`).
//!
//! These changes need root, so `resources hub serve` makes them; "the hub" in these modules means
//! that process. The web server checks the visitor's role, works out the address at which a host
//! can reach the hub, and passes the request on. The API calls an install command an "offer".

mod address;
#[cfg(test)]
pub(super) mod describe;
mod hub;
mod moves;

use std::sync::Arc;

use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use resources_core::service::now_ms;
use resources_model::contract::{HostName, Kind, Removal};

use self::address::DashboardAddress;
use self::hub::{call_hub, try_call_hub};
pub(crate) use self::moves::run_host_moves;
use super::events;
use super::request::{Body, Context};
use crate::access::Transport;
use crate::error::{ApiError, ApiResult};
use crate::protocol::{
    EnrolledHosts, EnrollmentChanges, HostRequest, InstallCommand, NewInstallCommand, NewRemoval,
    RemovedHost,
};
use crate::state::AppState;

const PARAMETERS: &[&str] = &["after"];

/// Lists the hosts that have credentials, and the newest install command.
pub(super) async fn list(cx: Context) -> ApiResult<Json<EnrolledHosts>> {
    let after = cx.query(PARAMETERS)?.number("after", 0..=u64::MAX)?;
    let found: Option<EnrolledHosts> =
        try_call_hub(&cx.state, &HostRequest::Look { after }).await?;
    let mut hosts = found.unwrap_or_default();
    hosts.has_relay = cx.state.settings.args.relay.relay.is_some();
    hosts.settings_problem.clone_from(&cx.state.moves.problem.borrow());
    // The command contains a secret, so it is not sent over plain HTTP.
    if let Some(command) =
        hosts.offer.as_mut().filter(|_| cx.connection.transport == Transport::Plain)
    {
        command.lines = None;
    }
    Ok(Json(hosts))
}

pub(super) async fn create_command(
    cx: Context,
    address: DashboardAddress,
    body: Body<NewInstallCommand>,
) -> ApiResult<(StatusCode, Json<InstallCommand>)> {
    request_command(&cx, &address, body.parse()?).await
}

/// Asks the hub for an install command.
async fn request_command(
    cx: &Context,
    address: &DashboardAddress,
    asked: NewInstallCommand,
) -> ApiResult<(StatusCode, Json<InstallCommand>)> {
    cx.require_editing()?;
    if address.transport == Transport::Plain {
        let message = "the command contains a secret, and others could read this connection; \
                       use HTTPS, or localhost on the hub";
        return Err(ApiError::new(StatusCode::FORBIDDEN, message));
    }
    let args = &cx.state.settings.args;
    let via = address.via(&asked, args.relay.relay.is_some(), &args.base_path)?;
    let (by, page_host) = (cx.author()?, address.host().map(str::to_owned));
    let command: InstallCommand =
        call_hub(&cx.state, &HostRequest::Offer { by, asked, page_host, via }).await?;
    Ok((StatusCode::CREATED, Json(command)))
}

pub(super) async fn cancel(cx: Context, Path(id): Path<String>) -> ApiResult<Json<InstallCommand>> {
    let id = id.parse().map_err(|_| ApiError::not_found(format!("there is no offer {id:?}")))?;
    let request = HostRequest::Cancel { by: cx.author()?, id };
    let command: InstallCommand = call_hub(&cx.state, &request).await?;
    Ok(Json(InstallCommand { lines: None, ..command }))
}

pub(super) async fn remove(cx: Context, body: Body<NewRemoval>) -> ApiResult<Json<RemovedHost>> {
    cx.require_editing()?;
    let NewRemoval { host } = body.parse()?;
    // Run the removal in a separate task, so that it is not cancelled halfway when the browser
    // disconnects.
    let by = cx.author()?;
    let removing = tokio::spawn(removal(cx.state, by, host));
    removing.await.map_err(|_| ApiError::internal())?.map(Json)
}

/// Removes `host` through the hub. If `resources hub serve` is not running, the web server
/// publishes the removal itself, and the host keeps its credentials.
async fn removal(state: Arc<AppState>, by: String, host: HostName) -> ApiResult<RemovedHost> {
    let request = HostRequest::Remove { by: by.clone(), host: host.clone() };
    // Whether the host had credentials at the broker; `None` if `resources hub serve` did not take
    // the request.
    let had_login: Option<bool> = try_call_hub(&state, &request).await?;
    let settings_problem = if had_login.is_some() {
        moves::catch_up(&state).await
    } else {
        let removal = Removal { host: host.clone(), successor: None, timestamp_ms: now_ms() };
        events::publish(&state, host.clone(), Kind::Removal, &removal, removal.timestamp_ms)
            .await?;
        tracing::info!("{by} removed the history and the alerts of {host}");
        moves::drop_settings(&state, &by, &host).await
    };
    Ok(RemovedHost { has_lost_login: had_login == Some(true), settings_problem })
}

pub(super) async fn changes(cx: Context) -> ApiResult<Json<EnrollmentChanges>> {
    let found: Option<EnrollmentChanges> = try_call_hub(&cx.state, &HostRequest::Changes).await?;
    Ok(Json(found.unwrap_or_default()))
}

/// Undoes a rename, by creating the install command that restores the former name.
pub(super) async fn undo(
    cx: Context,
    address: DashboardAddress,
    Path(id): Path<String>,
) -> ApiResult<(StatusCode, Json<InstallCommand>)> {
    let log: EnrollmentChanges = call_hub(&cx.state, &HostRequest::Changes).await?;
    let change = log.changes.into_iter().find(|change| change.id.to_string() == id);
    let change = change.ok_or_else(|| {
        ApiError::not_found(format!("the change log of hosts has no change {id:?}"))
    })?;
    if !change.can_undo {
        let message = "only a rename can be undone, until one of its names is changed again; add, \
                       rename or remove the host instead";
        return Err(ApiError::new(StatusCode::CONFLICT, message));
    }
    let (host, former_host) = (change.former_host, Some(change.host));
    request_command(
        &cx,
        &address,
        NewInstallCommand { host, former_host, ..NewInstallCommand::default() },
    )
    .await
}
