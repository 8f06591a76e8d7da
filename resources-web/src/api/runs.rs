//! `/api/v1/hosts/{host}/runs`: which samples are in history.

use std::sync::Arc;

use axum::Json;
use axum::extract::{RawQuery, State};
use resources_history::read::Runs;

use super::query::Query;
use super::{HostPath, reader, unknown_host};
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::Operation;
use crate::state::AppState;

pub(super) async fn runs(
    State(state): State<Arc<AppState>>,
    HostPath(host): HostPath,
    RawQuery(sent): RawQuery,
) -> Result<Json<Runs>, ApiError> {
    let reader = reader(&state.history)?;
    Query::parse(sent.as_deref(), &[])?;
    let name = host.clone();
    reader.refresh().await;
    let runs = reader.read_values(move |view| Runs::of(view, name.as_str())).await?;
    runs.map(Json).ok_or_else(|| unknown_host(host.as_str()))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Which samples of a host history has counted.")
        .host()
        .query(&[], [])
        .json::<Runs>(200, "Each run of its tracker.")
        .status(404, "History does not have the host.")
        .reads_history()
}
