//! `/api/v1/hosts/{host}/history`: one host over time, in columns.

use std::sync::Arc;

use axum::Json;
use axum::extract::{RawQuery, State};
use axum::response::IntoResponse;
use resources_core::contract::HostName;
use resources_core::service::now_ms;
use serde::Serialize;

use super::query::Query;
use super::{HostPath, reader, unknown_host};
use crate::defaults::{DEFAULT_POINTS, DEFAULT_RANGE_MS, MAX_FIGURES, MAX_POINTS};
use crate::error::ApiError;
use crate::fleet::{self, RECENT_MS, RecentSamples};
use crate::history::read::{self, Cell, Grid, Plan, Range, Recent, Series, Source};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::state::AppState;

const PARAMETERS: &[&str] = &["from", "to", "points", "resource", "metric"];

const DEFAULT_RESOURCES: [&str; 3] = ["cpu", "memory", "swap"];

/// The parameters of a request for history.
struct HistoryQuery {
    range: Range,
    points: usize,
    resources: Vec<Box<str>>,
}

impl HistoryQuery {
    fn read(sent: Option<&str>, now_ms: u64) -> Result<Self, ApiError> {
        let query = Query::parse(sent, PARAMETERS)?;
        let range = query.range(now_ms, |to_ms| to_ms.saturating_sub(DEFAULT_RANGE_MS))?;
        let points = query.number("points", 1..=MAX_POINTS)?.unwrap_or(DEFAULT_POINTS);
        let points = usize::try_from(points).unwrap_or(usize::MAX);
        let mut resources = query.resources()?;
        if resources.is_empty() {
            resources = DEFAULT_RESOURCES.map(Into::into).into();
        }
        if points.saturating_mul(resources.len()) > MAX_FIGURES {
            return Err(ApiError::bad_request(format!(
                "points times resources may be at most {MAX_FIGURES}; ask for fewer points or in \
                 several requests"
            )));
        }
        Ok(Self { range, points, resources })
    }
}

/// The history of one host. A column without samples is a gap.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "HostHistory"))]
struct Answer {
    /// Its name.
    host: HostName,
    /// As requested.
    from_ms: u64,
    /// As requested.
    to_ms: u64,
    /// The width of a column: a multiple of that of the tier, for `raw` of the tracker's interval.
    #[cfg_attr(test, schemars(range(min = 1)))]
    step_ms: u64,
    /// Where the values come from.
    #[cfg_attr(test, schemars(extend("enum" = ["raw", "10s", "1m", "1h"])))]
    tier: &'static str,
    /// The start of each column: a multiple of `step_ms`, unless there is only one. The first and
    /// the last column may reach beyond the range.
    #[cfg_attr(test, schemars(length(min = 1, max = MAX_POINTS)))]
    timestamps_ms: Vec<u64>,
    /// One for each metric, in the order requested.
    #[cfg_attr(test, schemars(length(min = 1, max = crate::defaults::MAX_NAMES)))]
    series: Vec<Series>,
}

pub(super) async fn history(
    State(state): State<Arc<AppState>>,
    HostPath(host): HostPath,
    RawQuery(sent): RawQuery,
) -> Result<impl IntoResponse, ApiError> {
    let reader = reader(&state.history)?;
    let now_ms = now_ms();
    let HistoryQuery { range, points, resources } = HistoryQuery::read(sent.as_deref(), now_ms)?;
    let recent = state.live.fleet(|fleet| fleet.recent(host.as_str(), 0, 0));
    let complete_since_ms = state.live.recent_complete_since_ms();
    let at_full_resolution = recent
        .as_ref()
        .and_then(|recent| at_full_resolution(recent, &resources, complete_since_ms, now_ms));
    let retention = state.history.retention().unwrap_or_default();
    let plan = Plan::new(range, points, &retention, at_full_resolution, now_ms);
    let grid = plan.grid;
    let stored = match plan.source {
        Source::Raw => None,
        Source::Tier(tier) => {
            let (host_name, resources) = (host.clone(), resources.clone());
            let stored = reader.read(move |connection| {
                read::series(connection, tier, host_name.as_str(), &resources, grid)
            });
            let stored = stored.await?;
            if stored.is_none() && recent.is_none() {
                return Err(unknown_host(host.as_str()));
            }
            stored
        }
    };
    let mut series = stored.unwrap_or_else(|| {
        resources.iter().map(|resource| Series::empty(resource, grid.columns)).collect()
    });
    // Samples that are not in the database yet are in memory, so the newest columns have no gap.
    let (start_ms, end_ms) = (grid.start_ms, grid.end_ms());
    if let Some(recent) = state.live.fleet(|fleet| fleet.recent(host.as_str(), start_ms, end_ms)) {
        complete(&mut series, &recent, grid);
    }
    let Range { from_ms, to_ms } = range;
    Ok(Json(Answer {
        host,
        from_ms,
        to_ms,
        step_ms: grid.step_ms,
        tier: plan.source.name(),
        timestamps_ms: grid.starts_ms().collect(),
        series,
    }))
}

/// The time for which memory has samples of all `resources`; `None` if it lacks one of them, or the
/// interval is not known.
fn at_full_resolution(
    recent: &RecentSamples,
    resources: &[Box<str>],
    complete_since_ms: u64,
    now_ms: u64,
) -> Option<Recent> {
    let has_all = resources.iter().all(|resource| fleet::is_kept(resource));
    let interval_ms = recent.interval_ms.filter(|_| has_all)?;
    let since_ms = recent.since_ms.max(complete_since_ms).max(now_ms.saturating_sub(RECENT_MS));
    Some(Recent { since_ms, interval_ms })
}

/// Completes the columns from the database with samples in memory.
fn complete(series: &mut [Series], recent: &RecentSamples, grid: Grid) {
    let mut cells = vec![Cell::default(); grid.columns];
    for one in series.iter_mut().filter(|one| fleet::is_kept(&one.resource)) {
        cells.fill(Cell::default());
        for sample in &recent.samples {
            if let Some(value) = sample.hundredths(&one.resource)
                && let Some(column) = grid.column(sample.timestamp_ms())
            {
                cells[column].merge(Cell::one(value));
            }
        }
        one.complete_with(&cells);
    }
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let points = format!("Most columns. Points times metrics may be at most {MAX_FIGURES}.");
    let parameters = [
        Parameter::from("The start of the range; by default an hour before its end."),
        Parameter::to_now(),
        Parameter::count("points", &points, MAX_POINTS, 60).default(DEFAULT_POINTS),
        Parameter::names("resource", "metrics", "cpu,memory,swap")
            .default(DEFAULT_RESOURCES.join(",")),
        Parameter::metric(),
    ];
    Operation::new("The history of one host, in columns.")
.details("Of the tiers that still have the beginning of the range, the coarsest answers whose buckets are \
             no wider than the range divided by `points`. If none is that narrow, `raw` answers with every \
             sample from memory. That needs a range within the last 5 minutes, only `cpu`, `memory` and \
             `swap`, and a tracker that promises its interval; otherwise the finest tier answers.\n\n\
             The newest columns include samples that are not in the database yet. A metric without \
             samples has only gaps.")
.host().query(PARAMETERS, parameters).json::<Answer>(200, "The columns.")
.status(404, "The host is not in the database, and has not sent since this server started.").reads_history()
}
