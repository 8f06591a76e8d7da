//! Serves the current state of all hosts and of one host (`/api/v1/hosts`), a host's current name
//! after renames, and the alert rules that apply to a host.

mod sheet;

use axum::Json;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse as _;
use resources_core::service::now_ms;
use resources_history::alerts::read_rules;
use resources_model::contract::HostName;

use super::request::{Context, HostPath};
use super::run_blocking;
use super::spreadsheet::Format;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{HostRules, Message, RawAnalysis};

const PARAMETERS: &[&str] = &["format", "metric"];
const HOST_PARAMETERS: &[&str] = &["format"];

pub(super) async fn hosts(cx: Context) -> ApiResult {
    let query = cx.lenient_query(PARAMETERS)?;
    let metrics = query.resources()?;
    if Format::from_query(&query)? == Format::Csv {
        let sheet = sheet::sheet(&cx.state.live, metrics).await;
        return run_blocking(move || sheet.into_response("hosts")).await?;
    }
    if !metrics.is_empty() {
        return Err(ApiError::bad_request("metric adds a column to a CSV file; add format=csv"));
    }
    let body = cx.state.live.hosts_json().map_err(|error| {
        tracing::error!(%error, "cannot serialise the list of hosts");
        ApiError::internal()
    })?;
    Ok(([(CONTENT_TYPE, "application/json")], body).into_response())
}

/// Responds with the message that the WebSocket sends to a dashboard that shows the host.
pub(super) async fn host(cx: Context, HostPath(host): HostPath) -> ApiResult {
    let format = Format::from_query(&cx.lenient_query(HOST_PARAMETERS)?)?;
    let known = cx.state.live.detail(host.as_str(), None, now_ms());
    let missing = || ApiError::not_found(format!("there is no host {} now", host.as_str()));
    let (_, detail) = known.ok_or_else(missing)?;
    match format {
        Format::Json => Ok(Json(Message::<RawAnalysis>::Detail(detail)).into_response()),
        Format::Csv => sheet::metrics_sheet(&detail).into_response("metrics"),
    }
}

/// The name that a host has now.
#[derive(serde::Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct CurrentName {
    /// The host's new name if it was renamed, and no other host has taken the requested name since.
    /// Otherwise the requested name.
    host: HostName,
}

/// Follows the renames of `host`, unless some host currently has that name.
pub(super) async fn name(cx: Context, HostPath(host): HostPath) -> Json<CurrentName> {
    let is_used = cx.state.live.fleet(|fleet| fleet.has(host.as_str()));
    let successor = cx.state.live.alerts(|board| board.successor_of(&host).cloned());
    Json(CurrentName { host: successor.filter(|_| !is_used).unwrap_or(host) })
}

/// Returns the rules that the observer last reported for the host.
pub(super) async fn rules(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<HostRules>> {
    let rules =
        cx.state.alerts.read(move |connection| read_rules(connection, host.as_str())).await?;
    Ok(Json(rules.unwrap_or_default()))
}

#[cfg(test)]
pub(super) fn describe_name() -> Operation {
    Operation::new("The current name of a host that may have been renamed.")
        .host()
        .json::<CurrentName>(200, "The current name.")
}

#[cfg(test)]
pub(super) fn describe_all() -> Operation {
    let metric = "Only for CSV: adds a column for this metric or pattern. May be repeated.";
    Operation::new("Every known host, with its latest analysis. Unknown parameters are ignored.")
        .query(PARAMETERS, [Format::describe(), Parameter::text("metric", metric, "load_5m")])
        .json::<crate::fleet::Hosts<'_>>(200, "The hosts.")
        .content::<String>(200, "text/csv")
}

#[cfg(test)]
pub(super) fn describe_one() -> Operation {
    Operation::new("The complete current state of one host. Unknown parameters are ignored.")
        .host()
        .query(HOST_PARAMETERS, [Format::describe()])
        .json::<DetailMessage>(
            200,
            "The WebSocket's `detail` message. The CSV contains only the host's metrics.",
        )
        .content::<String>(200, "text/csv")
        .status(404, "The server has no such host now.")
}

#[cfg(test)]
pub(super) fn describe_rules() -> Operation {
    Operation::new("The rules that the observer applies to one host, as human-readable text.")
        .details(
            "These are the lines that `resources observer check --host` prints. Both lists \
             are empty if no observer has reported rules for the host. The observer's \
             report is deleted after three days.",
        )
        .host()
        .json::<HostRules>(200, "The rules that the observer last reported.")
        .status(503, "The database is damaged, or too many requests are waiting for it.")
}

/// The WebSocket's `detail` message, which contains everything about one host.
// This type exists only for the reference. The handler `host` responds with `Message::Detail`, but
// the schema of `Message` would list all its other variants too.
#[cfg(test)]
#[derive(schemars::JsonSchema)]
#[schemars(tag = "type", rename_all = "lowercase", inline)]
#[expect(dead_code, reason = "only its schema is used")]
enum DetailMessage {
    Detail(crate::protocol::Detail),
}
