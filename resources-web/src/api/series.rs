//! `/api/v1/hosts/{host}/series`: the names and units of the series that history has of one host.

use axum::Json;
use resources_history::read;

use super::request::{Context, HostPath};
use super::{reader, unknown_host};
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::HostSeries;

pub(super) async fn series(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<HostSeries>> {
    let reader = reader(&cx.state.history)?;
    cx.require_no_query()?;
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
