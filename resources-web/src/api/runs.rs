//! `/api/v1/hosts/{host}/runs`: which samples are in history.

use axum::Json;
use resources_history::read::Runs;

use super::request::{Context, HostPath};
use super::{reader, unknown_host};
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::Operation;

pub(super) async fn runs(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<Runs>> {
    let reader = reader(&cx.state.history)?;
    cx.require_no_query()?;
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
