//! Reads the stored history of a host: its metrics over time (`/api/v1/hosts/{host}/history`), the
//! names of its stored series, and which samples history has from each run (start to stop) of its
//! tracker. `/api/v1/history` reports the state of history as a whole.

use axum::Json;
use axum::response::IntoResponse;
use resources_core::service::now_ms;
use resources_history::defaults::{ITEMS_IN_STACK, MAX_METRIC_NAMES_IN_RESPONSE};
use resources_history::read::{
    self, Decimal, Grid, Overview, Plan, Range, Rollup, Runs, Samples, Series, SeriesFilter,
};
use resources_history::{HistoryState, Tier};
use resources_model::contract::{CustomMetric, HostName};
use serde::Serialize;

use super::query::Query;
use super::request::{Context, HostPath};
use super::unknown_host;
use crate::defaults::{DEFAULT_POINTS, DEFAULT_RANGE_MS, MAX_HISTORY_VALUES, MAX_POINTS};
use crate::error::{ApiError, ApiResult, history_reader};
use crate::fleet::{self, RecentSamples};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{HistoryExtent, HostSeries, StorageProblem};

const PARAMETERS: &[&str] = &["from", "to", "points", "resource", "metric", "stack"];

const SERIES_PARAMETERS: &[&str] = &["prefix", "limit"];

const DEFAULT_RESOURCES: [&str; 3] = ["cpu", "memory", "swap"];

/// The parameters of a request for history.
struct HistoryQuery {
    range: Range,
    points: usize,
    resources: Vec<Box<str>>,
    /// For a stacked chart: a kind of item and one of its metrics, such as `container` and
    /// `memory`.
    stack: Option<(String, String)>,
}

impl HistoryQuery {
    fn read(query: &Query, now_ms: u64) -> ApiResult<Self> {
        let range = query.range(now_ms, |to_ms| to_ms.saturating_sub(DEFAULT_RANGE_MS))?;
        let points = query.number("points", 1..=MAX_POINTS)?.unwrap_or(DEFAULT_POINTS);
        let points = usize::try_from(points).unwrap_or(usize::MAX);
        let mut resources = query.resources()?;
        let stack = query.value("stack").map(kind_and_column).transpose()?;
        if resources.is_empty() && stack.is_none() {
            resources = DEFAULT_RESOURCES.map(Into::into).into();
        }
        // A stack has one series for each of its top items, and one for the sum of all others.
        let stacked = if stack.is_some() { ITEMS_IN_STACK + 1 } else { 0 };
        if points.saturating_mul(resources.len() + stacked) > MAX_HISTORY_VALUES {
            return Err(ApiError::bad_request(format!(
                "points times resources may be at most {MAX_HISTORY_VALUES}; ask for fewer points or in \
                 several requests"
            )));
        }
        Ok(Self { range, points, resources, stack })
    }
}

/// Parses the parameter `stack`, such as `container:*:memory`, into the kind and the metric.
fn kind_and_column(pattern: &str) -> ApiResult<(String, String)> {
    match pattern.split_once(":*:") {
        Some((kind, column)) if CustomMetric::is_name(kind) && CustomMetric::is_name(column) => {
            Ok((kind.into(), column.into()))
        }
        _ => Err(ApiError::bad_request(format!(
            "stack must be KIND:*:COLUMN, such as container:*:memory, not {pattern:?}"
        ))),
    }
}

/// The history of one host. The range is divided into time steps of equal width, called columns. A
/// column without samples is a gap in the chart.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct HostHistory {
    /// The name of the host.
    host: HostName,
    /// As requested.
    from_ms: u64,
    /// As requested.
    to_ms: u64,
    /// The width of a column. It is a multiple of the tier's resolution; for the tier `raw`, a
    /// multiple of the tracker's interval.
    #[cfg_attr(test, schemars(range(min = 1)))]
    step_ms: u64,
    /// The tier (resolution of history) from which the values were read.
    #[cfg_attr(test, schemars(extend("enum" = ["raw", "10s", "1m", "1h"])))]
    tier: &'static str,
    /// The start of each column: a multiple of `step_ms`, unless there is only one. The first and
    /// the last column may reach beyond the range.
    #[cfg_attr(test, schemars(length(min = 1, max = MAX_POINTS)))]
    timestamps_ms: Vec<u64>,
    /// One series for each metric, in the requested order, followed by the series for `stack`.
    #[cfg_attr(test, schemars(length(max = crate::defaults::MAX_NAMES + ITEMS_IN_STACK + 1)))]
    series: Vec<Series>,
}

/// Serves the data of a host's charts, in a resolution whose retention covers the time range.
pub(super) async fn history(cx: Context, HostPath(host): HostPath) -> ApiResult<impl IntoResponse> {
    let reader = history_reader(&cx.state.history)?;
    let now_ms = now_ms();
    let HistoryQuery { range, points, resources, stack } =
        HistoryQuery::read(&cx.query(PARAMETERS)?, now_ms)?;
    // The empty range selects no samples. This call only finds out whether the host is in the live
    // state, and what its interval is.
    let recent = cx.state.live.fleet(|fleet| fleet.recent(host.as_str(), 0, 0));
    let interval_ms = recent.as_ref().and_then(|recent| recent.interval_ms);
    let retention = cx.state.history.retention().unwrap_or_default();
    let (name, names) = (host.clone(), resources.clone());
    let reading = reader.read_values(move |view| {
        // `Plan` chooses a tier by the retention of each. But raw samples around the start of an
        // alert are kept beyond their retention, so tell it whether the raw tier still covers this
        // range for that reason.
        let is_kept_for_alert = stack.is_none()
            && read::is_kept_for_alert(view.connection, name.as_str(), &names, &range.ms())?;
        let plan = Plan::new(
            range,
            points,
            &retention,
            Samples { interval_ms, is_kept_for_alert },
            now_ms,
        );
        let mut series = read::series(view, plan.tier, name.as_str(), &names, plan.grid)?;
        if let Some((series, (kind, column))) = series.as_mut().zip(stack) {
            series.extend(read::stack(
                view,
                plan.tier,
                name.as_str(),
                (&kind, &column),
                plan.grid,
            )?);
        }
        Ok((plan, series))
    });
    let (Plan { tier, grid }, stored) = reading.await?;
    if stored.is_none() && recent.is_none() {
        return Err(unknown_host(host.as_str()));
    }
    let mut series = stored.unwrap_or_else(|| {
        resources.iter().map(|resource| Series::empty(resource, grid.columns)).collect()
    });
    // History may lag behind, so add the last minutes of CPU, memory and swap from the live state.
    let (start_ms, end_ms) = (grid.start_ms, grid.end_ms());
    if let Some(recent) = cx.state.live.fleet(|fleet| fleet.recent(host.as_str(), start_ms, end_ms))
    {
        add_recent_samples(&mut series, &recent, grid);
    }
    let Range { from_ms, to_ms } = range;
    Ok(Json(HostHistory {
        host,
        from_ms,
        to_ms,
        step_ms: grid.step_ms,
        tier: tier.name(),
        timestamps_ms: grid.starts_ms().collect(),
        series,
    }))
}

/// Completes the stored series with the samples that are still in memory.
fn add_recent_samples(series: &mut [Series], recent: &RecentSamples, grid: Grid) {
    let mut cells = vec![Rollup::default(); grid.columns];
    for one in series.iter_mut().filter(|one| fleet::is_kept(&one.resource)) {
        cells.fill(Rollup::default());
        for sample in &recent.samples {
            if let Some(value) = sample.hundredths(&one.resource)
                && let Some(column) = grid.column(Tier::Raw.bucket_ms(sample.timestamp_ms()))
            {
                cells[column].merge(&Rollup::of(Decimal::hundredths(value.into())));
            }
        }
        one.complete_with(&cells);
    }
}

/// Lists the names and units of the series that history has for the host.
pub(super) async fn series(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<HostSeries>> {
    let reader = history_reader(&cx.state.history)?;
    let (query, name) = (cx.query(SERIES_PARAMETERS)?, host.clone());
    let limit = query.limit(MAX_METRIC_NAMES_IN_RESPONSE, MAX_METRIC_NAMES_IN_RESPONSE)?;
    let series = reader.read_values(move |view| {
        let prefix = query.value("prefix").unwrap_or_default();
        read::series_of_host(view, name, SeriesFilter { prefix, limit })
    });
    series.await?.map(Json).ok_or_else(|| unknown_host(host.as_str()))
}

/// Reports which samples history has received from each run of the host's tracker.
pub(super) async fn runs(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<Runs>> {
    let reader = history_reader(&cx.state.history)?;
    cx.require_no_query()?;
    let name = host.clone();
    // Ask history to commit its pending samples, because runs are read only from the database.
    reader.refresh().await;
    let runs = reader.read_values(move |view| Runs::of(view, name.as_str())).await?;
    runs.map(Json).ok_or_else(|| unknown_host(host.as_str()))
}

/// The state and the size of history.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "History"))]
struct HistoryStatus {
    #[serde(flatten)]
    state: HistoryState,
    #[serde(flatten)]
    overview: Overview,
    /// Absent when history is off.
    #[serde(flatten)]
    extent: Option<HistoryExtent>,
    /// How far history is behind. While samples are waiting to be written, this is the age of the
    /// newest sample that charts can show; otherwise it is 0. It is `null` if nothing has been
    /// written since the server started.
    behind_ms: Option<u64>,
    /// The problems of the server's disk and files; absent if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    storage: Vec<StorageProblem>,
}

/// Reports the state and the size of history.
pub(super) async fn status(cx: Context) -> ApiResult<impl IntoResponse> {
    cx.require_no_query()?;
    let mut storage = cx.state.live.alerts(|board| board.storage().to_vec());
    storage.iter_mut().filter(|_| cx.visitor.is_link).for_each(StorageProblem::hide_cause);
    let history = &cx.state.history;
    let overview = match history.reader() {
        Some(reader) => match reader.read(Overview::read).await {
            // Do not fail: this response is how programs learn that the file is damaged.
            Err(_) if reader.database().damage().is_some() => Overview::default(),
            overview => overview?,
        },
        None => Overview::default(),
    };
    let extent = history.extent().await;
    let state = history.state().borrow().clone();
    Ok(Json(HistoryStatus {
        state,
        overview,
        extent,
        behind_ms: history.behind_ms(now_ms()),
        storage,
    }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let points = format!(
        "The maximum number of columns (time steps). `points` multiplied by the number \
         of metrics must not exceed {MAX_HISTORY_VALUES}."
    );
    let stack = format!(
        "Returns one metric of all items of a kind for a stacked chart, instead of the \
         default metrics. Write it as `KIND:*:COLUMN`. The response has a series for \
         each of the {ITEMS_IN_STACK} items with the highest peaks in the range, and \
         then a series with the sum of all other items, which is named like the \
         pattern. An item counts as 0 while it is absent. In these series the minimum \
         equals the average. The maximum of the sum is the highest maximum of its \
         items, or the sum's average if that is higher."
    );
    let parameters = [
        Parameter::from("The start of the range; by default an hour before its end."),
        Parameter::to_now(),
        Parameter::count("points", &points, MAX_POINTS, 60).default(DEFAULT_POINTS),
        Parameter::names("resource", "metrics", "cpu,memory,swap")
            .default(DEFAULT_RESOURCES.join(",")),
        Parameter::metric(),
        Parameter::text("stack", &stack, "container:*:memory"),
    ];
    Operation::new("The metrics of one host over time.")
        .details(
            "The range is divided into at most `points` time steps, called columns. The \
             values come from one tier, or resolution, of history. The server considers the \
             tiers whose retention reaches back to the start of the range. It uses the \
             coarsest tier whose buckets are no wider than the range divided by `points`, \
             or the finest tier if none is that fine.\n\n\
             The tier `raw` contains every sample. It is also available for a range within \
             10 minutes of the start of an alert, for as long as the alert is kept.\n\n\
             The newest columns include samples that are not in the database yet. A metric \
             without samples has only gaps.",
        )
        .host()
        .query(PARAMETERS, parameters)
        .json::<HostHistory>(200, "The series of the requested metrics.")
        .status(
            404,
            "The host is not in the database, and has sent nothing since this server started.",
        )
        .reads_history()
}

#[cfg(test)]
pub(super) fn describe_series() -> Operation {
    let parameters = [
        Parameter::text("prefix", "Only the series whose names begin with this text.", "cpu"),
        Parameter::limit(
            "The maximum number of series. Those with the newest values are listed.",
            MAX_METRIC_NAMES_IN_RESPONSE,
            MAX_METRIC_NAMES_IN_RESPONSE,
        ),
    ];
    Operation::new("The names and units of a host's stored series.")
        .host()
        .query(SERIES_PARAMETERS, parameters)
        .json::<HostSeries>(200, "The series.")
        .status(404, "The host has no history.")
        .reads_history()
}

#[cfg(test)]
pub(super) fn describe_runs() -> Operation {
    Operation::new("Which samples history has received from each run of a host's tracker.")
        .host()
        .query(&[], [])
        .json::<Runs>(200, "The runs of the tracker.")
        .status(404, "The host has no history.")
        .reads_history()
}

#[cfg(test)]
pub(super) fn describe_status() -> Operation {
    Operation::new("The state of history.")
        .query(&[], [])
        .json::<HistoryStatus>(200, "The state. The request also succeeds when history is off.")
        .status(503, "Too many requests are waiting for the database.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stack_is_one_column_of_all_items_and_replaces_the_default_metrics() {
        let read = |stack: &str| {
            let query = Query::parse(Some(&format!("stack={stack}")), PARAMETERS).unwrap();
            HistoryQuery::read(&query, 9_000_000)
        };
        let query = read("container:*:cpu").unwrap();
        assert_eq!(
            (query.stack, query.resources),
            (Some(("container".into(), "cpu".into())), vec![])
        );
        for wrong in ["container:db:cpu", "*:*:cpu", "container:*:[a", ""] {
            assert!(format!("{:?}", read(wrong).err()).contains("KIND:*:COLUMN"), "{wrong}");
        }
    }
}
