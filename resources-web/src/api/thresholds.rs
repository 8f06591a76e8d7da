//! Shows and changes the effective thresholds (`/api/v1/settings/{part}/thresholds`).
//! `resources-rules` resolves them from the operator's file and the dashboard's settings.

use axum::Json;
use axum::extract::Path;
use resources_model::metric::MetricName;
use resources_rules::resolver::{
    EffectiveThreshold, OfflineAlerts, Resolver, Tables, ThresholdDetail, ThresholdTarget, Values,
};
use resources_service::editing::{Change, EditError, Part};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::request::{Body, Context};
use super::settings::{apply, edit_error, published};
use super::{host_name, run_blocking};
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::NewChange;
use crate::state::AppState;

const PARAMETERS: &[&str] = &["metric", "scope"];
const HOST_PARAMETERS: &[&str] = &["host"];

/// The thresholds in one part of the settings, `rules` or `levels`.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct ThresholdList {
    /// One threshold for each target (a metric and a set of hosts) that has a setting or a default.
    thresholds: Vec<EffectiveThreshold>,
}

/// A change of one threshold.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct ThresholdChange {
    /// The `revision` of the settings that the caller has read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seen: Option<u64>,
    /// The metric and the hosts whose threshold is changed.
    target: ThresholdTarget,
    /// The keys to change; `null` removes a key. If `values` itself is `null`, the dashboard's
    /// whole entry for this threshold is removed.
    #[serde(deserialize_with = "Option::deserialize")]
    values: Option<Values>,
}

/// The result of changing a threshold.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct ThresholdChanged {
    /// The entry in the change log; absent when there was nothing to change.
    #[serde(skip_serializing_if = "Option::is_none")]
    change: Option<Change>,
}

pub(super) async fn list(cx: Context, Path(part): Path<String>) -> ApiResult<Json<ThresholdList>> {
    resolve(&cx.state, parse_part(&part)?, |it| Ok(Json(ThresholdList { thresholds: it.all() })))
        .await
}

pub(super) async fn show(
    cx: Context,
    Path(part): Path<String>,
) -> ApiResult<Json<ThresholdDetail>> {
    let query = cx.query(PARAMETERS)?;
    let metric = MetricName::of_resource(query.value("metric").unwrap_or("cpu")).to_string();
    let target = ThresholdTarget { metric, scope: query.json("scope")? };
    resolve(&cx.state, parse_part(&part)?, move |it| it.detail(&target).map(Json)).await
}

pub(super) async fn change(
    cx: Context,
    Path(part): Path<String>,
    body: Body<ThresholdChange>,
) -> ApiResult<Json<ThresholdChanged>> {
    let part = parse_part(&part)?;
    let ThresholdChange { seen, mut target, values } = body.parse()?;
    cx.require_editing()?;
    target.metric = MetricName::of_resource(&target.metric).to_string();
    let Some(edit) = resolve(&cx.state, part, move |it| it.edit(&target, values)).await? else {
        return Ok(Json(ThresholdChanged { change: None }));
    };
    let change = apply(cx, part, NewChange { seen, edits: vec![edit], belongs_to: None }).await?;
    Ok(Json(ThresholdChanged { change: Some(change) }))
}

pub(super) async fn offline(cx: Context) -> ApiResult<Json<OfflineAlerts>> {
    let host = cx.query(HOST_PARAMETERS)?.value("host").map(host_name).transpose()?;
    let tables = tables(&cx.state, Part::Rules).await?;
    let hosts = cx.state.live.fleet(|fleet| fleet.labels());
    let resolved = run_blocking(move || tables.offline_alerts(&hosts, host.as_ref())).await?;
    resolved.map(Json).map_err(edit_error)
}

fn parse_part(name: &str) -> ApiResult<Part> {
    let found = [Part::Rules, Part::Levels].into_iter().find(|part| part.name() == name);
    found.ok_or_else(|| ApiError::not_found("only rules and levels have thresholds"))
}

/// Returns the active settings of `part`; they are empty if its service has published none.
pub(super) async fn tables(state: &AppState, part: Part) -> ApiResult<Tables> {
    let found = published(state, part).await?;
    let or_empty = |table: Value| if table.is_null() { Values::new().into() } else { table };
    Ok(Tables {
        operator: or_empty(found.operator),
        // While the dashboard's file has an error, the service applies `fallback` instead.
        dashboard: or_empty(found.fallback.unwrap_or(found.dashboard)),
    })
}

/// Runs `work` with a resolver for the active settings of `part`, on a blocking thread.
async fn resolve<T: Send + 'static>(
    state: &AppState,
    part: Part,
    work: impl FnOnce(&Resolver<'_>) -> Result<T, EditError> + Send + 'static,
) -> ApiResult<T> {
    let (tables, hosts) = (tables(state, part).await?, state.live.fleet(|fleet| fleet.labels()));
    let resolved = tokio::task::spawn_blocking(move || work(&Resolver::new(part, tables, &hosts)?));
    resolved.await.map_err(|_| ApiError::internal())?.map_err(edit_error)
}

#[cfg(test)]
fn for_part(summary: &'static str) -> Operation {
    Operation::new(summary)
        .path("part", "`rules` or `levels`.", "rules")
        .status(404, "There is no such part.")
}

#[cfg(test)]
pub(super) fn describe_list() -> Operation {
    for_part("The effective thresholds")
        .json::<ThresholdList>(200, "The thresholds, each with where it is set.")
}

#[cfg(test)]
pub(super) fn describe_show() -> Operation {
    let metric =
        Parameter::text("metric", "The name of a metric, or a pattern.", "cpu").default("cpu");
    for_part("The threshold of a metric on some hosts")
        .query(PARAMETERS, [metric, describe_scope()])
        .json::<ThresholdDetail>(200, "The effective threshold, and the settings that override it.")
}

#[cfg(test)]
pub(super) fn describe_scope() -> Parameter {
    Parameter::text(
        "scope",
        "The hosts, as the JSON of a `Scope`. By default all.",
        r#"{"kind":"all"}"#,
    )
}

#[cfg(test)]
pub(super) fn describe_change() -> Operation {
    super::settings::describe::calls_service("Change a threshold")
        .details(
            "Only for the parts `rules` and `levels`. Keys that are not in `values` keep \
             their effective values.",
        )
        .body::<ThresholdChange>()
        .json::<ThresholdChanged>(200, "The change is stored and active.")
        .status(409, "Somebody changed the same threshold after the revision `seen`.")
}

#[cfg(test)]
pub(super) fn describe_offline() -> Operation {
    Operation::new("The effective settings of the offline alert")
        .query(HOST_PARAMETERS, [Parameter::text("host", "Also list this host.", "web-1")])
        .json::<OfflineAlerts>(200, "The settings of all hosts, and of those that differ.")
}
