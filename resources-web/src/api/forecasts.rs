//! Serves the forecasts of when disks will be full (`/api/v1/forecasts`).

use axum::Json;

use super::request::Context;
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::Forecasts;

const PARAMETERS: &[&str] = &["host"];

pub(super) async fn forecasts(cx: Context) -> ApiResult<Json<Forecasts>> {
    let query = cx.query(PARAMETERS)?;
    Ok(Json(Forecasts { disks: crate::forecasts::read(&cx.state, query.value("host")).await? }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("When disks and pools will be full at their recent rate of growth.")
        .query(PARAMETERS, [Parameter::text("host", "Only the disks of this host.", "web-1")])
        .json::<Forecasts>(
            200,
            "The forecasts. Unless it is full, a disk is left out if history has less than a week \
             of it, or if its usage is flat, falling or erratic.",
        )
        .reads_history()
}
