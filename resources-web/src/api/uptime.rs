//! Serves the uptime of one check or host, and the tables of uptime and outages that cover many
//! checks and hosts (`/api/v1/uptime` and `/api/v1/outages`).

mod table;

use std::ops::Range;

use axum::Json;
use resources_core::service::now_ms;
use resources_model::dated::Dated;
use resources_model::month::Month;
use resources_model::uptime::KEPT_MONTHS;
use resources_model::zone::Zone;

use super::query::Query;
use super::request::{Context, HostPath, NamePath};
use super::spreadsheet::Format;
use super::{host_name, run_blocking, settings};
use crate::defaults::MAX_UPTIME_ROWS;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{Period, Uptime};
use crate::uptime::{Subject, Timeline, TimelinePages, all_subjects, report, titles};
use table::{Named, OutageRow, Row, Table, UptimeRow};

const PARAMETERS: &[&str] = &["period", "month", "time_zone", "check", "host", "format"];

/// The period of a table when the request names none.
const DEFAULT_PERIOD: Period = Period::Month;

/// Parses the parameter `period`.
pub(super) fn period(query: &Query) -> ApiResult<Option<Period>> {
    let Some(value) = query.value("period") else { return Ok(None) };
    let period = Period::ALL.into_iter().find(|period| period.name() == value);
    period.map(Some).ok_or_else(|| {
        ApiError::bad_request(format!("period must be 24h, 7d, 30d or 365d, not {value:?}"))
    })
}

/// The parameter `time_zone`, or else the hub's zones.
async fn zones(cx: &Context, query: &Query) -> ApiResult<Dated<Zone>> {
    if let Some(name) = query.value("time_zone") {
        return Zone::try_from(name.to_owned()).map(Dated::always).map_err(ApiError::bad_request);
    }
    settings::hub_zones(&cx.state).await
}

/// The name and the time of the requested month or period.
async fn requested_time(
    cx: &Context,
    query: &Query,
    now_ms: u64,
) -> ApiResult<(String, Range<u64>)> {
    let (period, kept) = (period(query)?, Month::kept(now_ms, &zones(cx, query).await?));
    let month: Month = match (query.value("month"), period) {
        (Some(_), Some(_)) => return Err(ApiError::bad_request("give either month or period")),
        (Some("last"), None) => kept.get(1).ok_or_else(ApiError::internal)?.0,
        (Some(month), None) => month.parse().map_err(ApiError::bad_request)?,
        (None, period) => {
            let period = period.unwrap_or(DEFAULT_PERIOD);
            return Ok((period.name().to_owned(), period.until(now_ms)));
        }
    };
    let Some((_, time)) = kept.into_iter().find(|kept| kept.0 == month) else {
        return Err(ApiError::bad_request(format!(
            "there is no uptime for {month}; choose this month or one of the {KEPT_MONTHS} before it"
        )));
    };
    Ok((month.to_string(), time.start..time.end.min(now_ms)))
}

pub(super) async fn check_uptime(cx: Context, NamePath(name): NamePath) -> ApiResult<Json<Uptime>> {
    let zones = zones(&cx, &cx.query(&["time_zone"])?).await?;
    report(&cx.state, &Subject::Check(name), zones, now_ms()).await.map(Json)
}

pub(super) async fn host_uptime(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<Uptime>> {
    let zones = zones(&cx, &cx.query(&["time_zone"])?).await?;
    report(&cx.state, &Subject::Host(host), zones, now_ms()).await.map(Json)
}

pub(super) async fn uptime(cx: Context) -> ApiResult {
    respond_with_table::<UptimeRow>(&cx).await
}

pub(super) async fn outages(cx: Context) -> ApiResult {
    respond_with_table::<OutageRow>(&cx).await
}

async fn respond_with_table<R: Row>(cx: &Context) -> ApiResult {
    let query = cx.query(PARAMETERS)?;
    let (format, now_ms) = (Format::from_query(&query)?, now_ms());
    let (period, Range { start: from_ms, end: until_ms }) =
        requested_time(cx, &query, now_ms).await?;
    let titles = titles(&cx.state.live, now_ms);
    // The checks and hosts that the request names. Each is removed from this list when its data is
    // found, so any that remain after the loop are unknown.
    let mut named: Vec<_> = query.names("check")?.into_iter().map(Subject::Check).collect();
    for host in query.names("host")? {
        named.push(Subject::Host(host_name(&host)?));
    }
    let subjects =
        if named.is_empty() { all_subjects(&cx.state, now_ms).await? } else { named.clone() };
    let mut pages = TimelinePages::new(&cx.state, subjects, from_ms, now_ms).await?;
    let mut rows = Vec::new();
    while let Some(page) = pages.next(move |it: &Timeline| R::read(it, from_ms..until_ms)).await? {
        for (subject, found) in page {
            named.retain(|one| *one != subject);
            rows.extend(found.into_iter().map(|one| R::new(Named::of(&subject, &titles), one)));
        }
        if rows.len() > MAX_UPTIME_ROWS {
            return Err(ApiError::bad_request(format!(
                "the response has more than {MAX_UPTIME_ROWS} rows; choose a shorter period, or name \
                 checks and hosts"
            )));
        }
    }
    if let Some(unknown) = named.first() {
        return Err(unknown.unknown());
    }
    let table = Table { period, from_ms, until_ms, rows };
    run_blocking(move || table.respond(format)).await?
}

#[cfg(test)]
pub(super) fn describe_period(meaning: &str) -> Parameter {
    Parameter::word("period", meaning, &Period::ALL.map(Period::name), "24h")
}

#[cfg(test)]
fn describe_zone() -> Parameter {
    let meaning = "The zone in which months are cut. The default is the `time_zone` that the rules had at the time.";
    Parameter::text("time_zone", meaning, "Europe/Berlin")
}

#[cfg(test)]
fn describe_report(operation: Operation, unknown: &str) -> Operation {
    operation
        .query(&["time_zone"], [describe_zone()])
        .json::<Uptime>(
            200,
            "The uptime in the last 24 hours, 7, 30 and 365 days, each also divided into \
             bars for a chart, the uptime by month, and the newest outages of the last 365 days.",
        )
        .status(404, unknown)
        .reads_history()
}

#[cfg(test)]
pub(super) fn describe_check_uptime() -> Operation {
    let operation = Operation::new("The uptime and outages of one check.");
    let operation = operation.path("check", "The name of the check.", "shop");
    describe_report(operation, "No location reports this check, and it has no history.")
}

#[cfg(test)]
pub(super) fn describe_host_uptime() -> Operation {
    let operation = Operation::new("The uptime and outages of one host.").host();
    describe_report(operation, "The host has no history.")
}

#[cfg(test)]
fn describe_table<R: schemars::JsonSchema>(summary: &'static str) -> Operation {
    let parameters = [
        describe_period("The length of the period, which ends at the time of the request.")
            .default(DEFAULT_PERIOD.name()),
        Parameter::text(
            "month",
            "A calendar month instead of `period`: `2026-03`, or `last`.",
            "last",
        ),
        describe_zone(),
        Parameter::names("check", "checks", "shop"),
        Parameter::names("host", "hosts", "web-1"),
        Format::describe(),
    ];
    Operation::new(summary)
        .details(format!(
            "Without the parameters `check` and `host`, the table covers all checks and \
             hosts. A request whose result would exceed {MAX_UPTIME_ROWS} rows fails. \
             [Uptime](../internals/uptime.md) lists the columns of the CSV."
        ))
        .query(PARAMETERS, parameters)
        .json::<Table<R>>(200, "The rows. Checks come before hosts.")
        .content::<String>(200, "text/csv")
        .status(404, "One of the checks or hosts has no history.")
        .reads_history()
}

#[cfg(test)]
pub(super) fn describe_uptime() -> Operation {
    describe_table::<UptimeRow>("The uptime in one period, with one row for each check and host.")
}

#[cfg(test)]
pub(super) fn describe_outages() -> Operation {
    describe_table::<OutageRow>(
        "The outages in one period, grouped by check or host, newest first in each group.",
    )
}
