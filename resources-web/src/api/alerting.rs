//! `/api/v1/alerting`: whether the observer runs, and how its notifications fare.

use std::sync::Arc;

use axum::extract::{RawQuery, State};
use axum::{Extension, Json};

use super::query::Query;
use crate::access::Visitor;
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::Alerting;
use crate::state::AppState;

pub(super) async fn alerting(
    State(state): State<Arc<AppState>>,
    Extension(visitor): Extension<Visitor>,
    RawQuery(sent): RawQuery,
) -> Result<Json<Alerting>, ApiError> {
    Query::parse(sent.as_deref(), &[])?;
    Ok(Json(shown_to(&visitor, &state)))
}

/// The state of alerting, as far as `visitor` may see it.
pub(super) fn shown_to(visitor: &Visitor, state: &AppState) -> Alerting {
    let mut alerting = state.live.alerts(|board| board.alerting().clone());
    if !visitor.sees_causes() {
        alerting.hide_causes();
    }
    alerting
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("Whether the observer runs, and how its notifications fare.")
        .query(&[], [])
        .json::<Alerting>(200, "The state of alerting.")
}
