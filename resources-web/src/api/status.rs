//! `/api/v1/history`: the state of history.

use axum::Json;
use axum::response::IntoResponse;
use resources_core::service::now_ms;
use resources_history::HistoryState;
use resources_history::read::Overview;
use serde::Serialize;

use super::request::Context;
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{HistoryExtent, StorageProblem};

/// The state and the size of history.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "History"))]
struct Answer {
    #[serde(flatten)]
    state: HistoryState,
    #[serde(flatten)]
    overview: Overview,
    /// Absent when history is off.
    #[serde(flatten)]
    extent: Option<HistoryExtent>,
    /// Age of the newest sample that charts have while some wait to be written, else 0; `null`
    /// when nothing was written since the start.
    behind_ms: Option<u64>,
    /// The problems of the server's disk and files; absent without any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    storage: Vec<StorageProblem>,
}

pub(super) async fn status(cx: Context) -> ApiResult<impl IntoResponse> {
    cx.require_no_query()?;
    let mut storage = cx.state.live.alerts(|board| board.storage().to_vec());
    storage.iter_mut().filter(|_| cx.visitor.is_link).for_each(StorageProblem::hide_cause);
    let history = &cx.state.history;
    let overview = match history.reader() {
        Some(reader) => match reader.read(Overview::read).await {
            // This answer is where programs learn of the damage.
            Err(_) if reader.database().damage().is_some() => Overview::default(),
            overview => overview?,
        },
        None => Overview::default(),
    };
    let extent = history.extent().await;
    let state = history.state().borrow().clone();
    Ok(Json(Answer { state, overview, extent, behind_ms: history.behind_ms(now_ms()), storage }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("The state of history.")
        .query(&[], [])
        .json::<Answer>(200, "Also when history is off.")
        .status(503, "Too many requests wait for the database.")
}
