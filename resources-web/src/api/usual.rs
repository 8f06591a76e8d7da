//! Serves the usual range of one metric of a host, hour by hour (`/api/v1/hosts/{host}/usual`).

use axum::Json;
use resources_history::read::{self, Band};
use resources_model::contract::HostName;
use resources_model::usual::HOUR_MS;
use serde::Serialize;

use super::request::{Context, HostPath};
use super::settings;
use crate::defaults::MAX_USUAL_DAYS;
use crate::error::{ApiError, ApiResult, history_reader};
#[cfg(test)]
use crate::operation::{Operation, Parameter};

const PARAMETERS: &[&str] = &["from", "to", "resource", "metric"];

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct HostUsual {
    /// The name of the host.
    host: HostName,
    /// The name of the metric.
    resource: Box<str>,
    /// The usual range in each hour, oldest first.
    hours: Vec<Band>,
}

pub(super) async fn usual(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<HostUsual>> {
    let reader = history_reader(&cx.state.history)?;
    let query = cx.query(PARAMETERS)?;
    let range = query.short_range(24 * HOUR_MS, MAX_USUAL_DAYS)?;
    let resource: Box<str> = match &*query.resources()? {
        [] => "cpu".into(),
        [only] => only.clone(),
        _ => return Err(ApiError::bad_request("resource is one name; ask for each by itself")),
    };
    let (name, series) = (host.clone(), resource.clone());
    let zone = settings::hub_zones(&cx.state).await?.last().cloned().unwrap_or_default();
    let hours =
        reader.read_values(move |view| read::usual(view, name.as_str(), &series, range, &zone));
    Ok(Json(HostUsual { host, resource, hours: hours.await? }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let from = format!(
        "The start of the range, at most {MAX_USUAL_DAYS} days before its end; by default a day before it."
    );
    let resource = Parameter::text("resource", "The name of one metric.", "cpu").default("cpu");
    Operation::new("The usual range of one metric of a host, hour by hour.")
        .host()
        .query(
            PARAMETERS,
            [Parameter::from(&from), Parameter::to_now(), resource, Parameter::metric()],
        )
        .json::<HostUsual>(
            200,
            "The usual range at each time of day. An hour is included only if history has \
             at least two days of the metric before it.",
        )
        .reads_history()
}
