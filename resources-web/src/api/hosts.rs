//! `/api/v1/hosts`: the current state of every host, and all that is known of one.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use resources_core::service::now_ms;

use super::HostPath;
use crate::error::ApiError;
use crate::protocol::{Message, RawAnalysis};
use crate::server::AppState;

pub(super) async fn hosts(
    State(state): State<Arc<AppState>>,
) -> Result<impl IntoResponse, ApiError> {
    let body = state.live.hosts_json().map_err(|error| {
        tracing::error!(%error, "cannot serialise the list of hosts");
        ApiError::internal()
    })?;
    Ok(([(CONTENT_TYPE, "application/json")], body))
}

/// The same message as a page gets that shows the host.
pub(super) async fn host(
    State(state): State<Arc<AppState>>,
    HostPath(host): HostPath,
) -> Result<Json<Message<RawAnalysis>>, ApiError> {
    let known = state.live.detail(host.as_str(), None, now_ms());
    let missing = || ApiError::missing(format!("there is no host {} now", host.as_str()));
    let (_, detail) = known.ok_or_else(missing)?;
    Ok(Json(Message::Detail(detail)))
}
