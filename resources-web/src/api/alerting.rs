//! `/api/v1/alerting`: whether the observer runs, and how its notifications fare.

use axum::Json;

use super::request::Context;
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::Alerting;

pub(super) async fn alerting(cx: Context) -> ApiResult<Json<Alerting>> {
    cx.require_no_query()?;
    Ok(Json(shown_to(&cx)))
}

/// The state of alerting, as far as `visitor` may see it.
pub(super) fn shown_to(cx: &Context) -> Alerting {
    let mut alerting = cx.state.live.alerts(|board| board.alerting().clone());
    if !cx.visitor.sees_causes() {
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
