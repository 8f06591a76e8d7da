//! Serves the data for diagnosing an alert. `/api/v1/alerts/{id}` returns the alert in full.
//! `/api/v1/hosts/{host}/changes` returns what else happened in a range of time, usually the
//! minutes around the alert's start: the metrics of that host that changed most, and the alerts of
//! all hosts that began in the range.
//!
//! `resources-history` ranks the metrics by how much they changed, and calls them *moved* metrics.

use axum::Json;
use axum::extract::Path;
use resources_accounts::Role;
use resources_core::service::now_ms;
use resources_history::alerts::{read_begun, read_deliveries, read_episodes};
use resources_history::read::{self, MovedMetrics};
use resources_model::contract::Alert;

use super::request::{Context, HostPath};
use super::{alerts, unknown_host};
use crate::error::{ApiResult, history_reader};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{AlertReport, HostChanges};

const PARAMETERS: &[&str] = &["from", "to", "limit"];
/// The maximum length of each list in a response.
const MAX_ENTRIES: usize = 100;
/// The number of metrics in a response without `limit`.
const DEFAULT_METRICS: usize = 8;
/// The length of the range in a request without `from`.
const DEFAULT_RANGE_MS: u64 = 15 * 60_000;
/// The maximum length of the range.
const MAX_DAYS: u64 = 31;

pub(super) async fn alert(cx: Context, Path(id): Path<String>) -> ApiResult<Json<AlertReport>> {
    let alert = alerts::find(&cx, id).await?;
    let log_lines = (cx.visitor.role >= Role::Operator).then(|| alert.log_lines.lines().to_vec());
    let report = cx.state.alerts.read(move |connection| {
        let episodes = read_episodes(connection, &alert, MAX_ENTRIES)?;
        let deliveries = read_deliveries(connection, &alert.id, MAX_ENTRIES)?;
        Ok(AlertReport { alert, log_lines, episodes, deliveries })
    });
    Ok(Json(report.await?))
}

pub(super) async fn changes(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<HostChanges>> {
    let reader = history_reader(&cx.state.history)?;
    let query = cx.query(PARAMETERS)?;
    let (range, limit) = (
        query.short_range(DEFAULT_RANGE_MS, MAX_DAYS)?,
        query.limit(DEFAULT_METRICS, MAX_ENTRIES)?,
    );
    let (name, retention) = (host.clone(), cx.state.history.retention().unwrap_or_default());
    let moved = reader
        .read_values(move |view| read::moved(view, &name, range, limit, &retention, now_ms()));
    // Two kinds of hosts have no history, but must not get a 404: a new host that is not stored
    // yet, and the reserved host names under which alerts about the hub and about checks are
    // raised.
    let is_known = Alert::is_reserved_host(host.as_str())
        || cx.state.live.fleet(|fleet| fleet.has(host.as_str()));
    let moved = moved
        .await?
        .or_else(|| is_known.then(MovedMetrics::default))
        .ok_or_else(|| unknown_host(host.as_str()))?;
    // Read the alerts of all hosts and checks, not only those of `host`, because a problem
    // elsewhere may be the cause.
    let mut alerts = cx
        .state
        .alerts
        .read(move |connection| read_begun(connection, range.from_ms, range.to_ms, MAX_ENTRIES))
        .await?;
    if !cx.visitor.sees_causes() {
        alerts.iter_mut().for_each(|entry| entry.hide_cause(cx.visitor.is_link));
    }
    Ok(Json(HostChanges { moved, alerts }))
}

#[cfg(test)]
pub(super) fn describe_alert() -> Operation {
    Operation::new("One alert, with its log lines, episodes and deliveries.")
        .path("id", "The id of the alert.", "c1d8a04e92b7")
        .json::<AlertReport>(200, "The alert.")
        .status(404, "The alert does not exist.")
        .status(503, "The database is damaged, or too many requests are waiting for it.")
}

#[cfg(test)]
pub(super) fn describe_changes() -> Operation {
    let from = format!(
        "The start of the range, at most {MAX_DAYS} days before its end; by default 15 minutes before it."
    );
    let limit = Parameter::count(
        "limit",
        "The maximum number of metrics to return.",
        MAX_ENTRIES as u64,
        8,
    )
    .default(DEFAULT_METRICS);
    let details = "The ranking compares one-minute averages, or hourly averages if the range is \
                   old or longer than a day. It shows which metrics changed, but not why.";
    Operation::new(
        "A host's metrics that changed most in a range, and the alerts that began in it.",
    )
    .details(details)
    .host()
    .query(PARAMETERS, [Parameter::from(&from), Parameter::to_now(), limit])
    .json::<HostChanges>(200, "The metrics and the alerts.")
    .status(404, "The host has no history.")
    .reads_history()
}
