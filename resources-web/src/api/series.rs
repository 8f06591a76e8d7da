//! `/api/v1/hosts/{host}/series`: the names and units of the series that history has of one host.

use std::sync::Arc;

use axum::Json;
use axum::extract::{RawQuery, State};
use resources_history::read;

use super::query::Query;
use super::{HostPath, reader, unknown_host};
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::HostSeries;
use crate::state::AppState;

pub(super) async fn series(
    State(state): State<Arc<AppState>>,
    HostPath(host): HostPath,
    RawQuery(sent): RawQuery,
) -> Result<Json<HostSeries>, ApiError> {
    let reader = reader(&state.history)?;
    Query::parse(sent.as_deref(), &[])?;
    let name = host.clone();
    let series = reader.read_values(move |view| read::series_of_host(view, name)).await?;
    series.map(Json).ok_or_else(|| unknown_host(host.as_str()))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("The names and units of the series that history has of one host.")
        .host()
        .query(&[], [])
        .json::<HostSeries>(200, "The series.")
        .status(404, "History does not have the host.")
        .reads_history()
}
