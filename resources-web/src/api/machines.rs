//! `/api/v1/machines`: adds, renames and removes machines. `resources hub serve` has the rights for that;
//! this server decides who may ask, and how the request reached the hub.

mod carried;
#[cfg(test)]
pub(super) mod describe;
mod hub;
mod way;

use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::rejection::BytesRejection;
use axum::extract::{Path, RawQuery, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use resources_core::contract::{HostName, Kind, Removal};
use resources_core::service::now_ms;

pub(crate) use self::carried::follow_moves;
use self::hub::{ask, ask_if_served};
use self::way::PageAddress;
use super::events::{self, read_body};
use super::query::Query;
use super::settings::{author, may_edit};
use crate::access::{Arrival, Visitor, Way};
use crate::error::ApiError;
use crate::protocol::{
    MachineChanges, MachineRequest, Machines, NewOffer, NewRemoval, Offer, RemovedMachine,
};
use crate::state::AppState;

const PARAMETERS: &[&str] = &["after"];

pub(super) async fn machines(
    State(state): State<Arc<AppState>>,
    Extension(arrival): Extension<Arrival>,
    RawQuery(sent): RawQuery,
) -> Result<Json<Machines>, ApiError> {
    let after = Query::parse(sent.as_deref(), PARAMETERS)?.number("after", 0..=u64::MAX)?;
    let found: Option<Machines> = ask_if_served(&state, &MachineRequest::Look { after }).await?;
    let mut machines = found.unwrap_or_default();
    machines.has_relay = state.settings.args.relay.relay.is_some();
    machines.settings_problem.clone_from(&state.moves.problem.borrow());
    if let Some(offer) = machines.offer.as_mut().filter(|_| arrival.way == Way::Plain) {
        offer.lines = None;
    }
    Ok(Json(machines))
}

pub(super) async fn offer(
    State(state): State<Arc<AppState>>,
    Extension(visitor): Extension<Visitor>,
    page: PageAddress,
    body: Result<Bytes, BytesRejection>,
) -> Result<(StatusCode, Json<Offer>), ApiError> {
    begin(&state, &visitor, &page, read_body(body)?).await
}

async fn begin(
    state: &Arc<AppState>,
    visitor: &Visitor,
    page: &PageAddress,
    asked: NewOffer,
) -> Result<(StatusCode, Json<Offer>), ApiError> {
    may_edit(state)?;
    if page.way == Way::Plain {
        let sentence = "the command contains a secret, and others could read this connection; \
                        use HTTPS, or localhost on the hub";
        return Err(ApiError::new(StatusCode::FORBIDDEN, sentence));
    }
    let args = &state.settings.args;
    let via = page.via(&asked, args.relay.relay.is_some(), &args.base_path)?;
    let (by, page_host) = (author(state, visitor)?, page.host().map(str::to_owned));
    let offer: Offer = ask(state, &MachineRequest::Offer { by, asked, page_host, via }).await?;
    Ok((StatusCode::CREATED, Json(offer)))
}

pub(super) async fn cancel(
    State(state): State<Arc<AppState>>,
    Extension(visitor): Extension<Visitor>,
    Path(id): Path<String>,
) -> Result<Json<Offer>, ApiError> {
    let id = id.parse().map_err(|_| ApiError::missing(format!("there is no offer {id:?}")))?;
    let request = MachineRequest::Cancel { by: author(&state, &visitor)?, id };
    let offer: Offer = ask(&state, &request).await?;
    Ok(Json(Offer { lines: None, ..offer }))
}

pub(super) async fn remove(
    State(state): State<Arc<AppState>>,
    Extension(visitor): Extension<Visitor>,
    body: Result<Bytes, BytesRejection>,
) -> Result<Json<RemovedMachine>, ApiError> {
    may_edit(&state)?;
    let NewRemoval { host } = read_body(body)?;
    // In a task, so that a browser that leaves does not stop it halfway.
    let by = author(&state, &visitor)?;
    let removing = tokio::spawn(removal(state, by, host));
    removing.await.map_err(|_| ApiError::internal())?.map(Json)
}

async fn removal(
    state: Arc<AppState>,
    by: String,
    host: HostName,
) -> Result<RemovedMachine, ApiError> {
    let request = MachineRequest::Remove { by: by.clone(), host: host.clone() };
    let had_login: Option<bool> = ask_if_served(&state, &request).await?;
    let settings_problem = if had_login.is_some() {
        carried::catch_up(&state).await
    } else {
        let removal = Removal { host: host.clone(), successor: None, timestamp_ms: now_ms() };
        events::publish(&state, host.clone(), Kind::Removal, &removal, removal.timestamp_ms)
            .await?;
        tracing::info!("{by} removed the history and the alerts of {host}");
        carried::drop_settings(&state, &by, &host).await
    };
    Ok(RemovedMachine { has_lost_login: had_login == Some(true), settings_problem })
}

pub(super) async fn changes(
    State(state): State<Arc<AppState>>,
) -> Result<Json<MachineChanges>, ApiError> {
    let found: Option<MachineChanges> = ask_if_served(&state, &MachineRequest::Changes).await?;
    Ok(Json(found.unwrap_or_default()))
}

pub(super) async fn undo(
    State(state): State<Arc<AppState>>,
    Extension(visitor): Extension<Visitor>,
    page: PageAddress,
    Path(id): Path<String>,
) -> Result<(StatusCode, Json<Offer>), ApiError> {
    let log: MachineChanges = ask(&state, &MachineRequest::Changes).await?;
    let change = log.changes.into_iter().find(|change| change.id.to_string() == id);
    let change = change.ok_or_else(|| {
        ApiError::missing(format!("the change log of hosts has no change {id:?}"))
    })?;
    if !change.can_undo {
        let sentence = "only a rename can be undone, until one of its names is changed again; add, \
                        rename or remove the host instead";
        return Err(ApiError::new(StatusCode::CONFLICT, sentence));
    }
    let (host, former_host) = (change.former_host, Some(change.host));
    begin(&state, &visitor, &page, NewOffer { host, former_host, ..NewOffer::default() }).await
}
