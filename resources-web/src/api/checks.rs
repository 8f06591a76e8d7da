//! Lists the checks with the verdict that their locations currently agree on (`/api/v1/checks`).

use std::collections::HashMap;
use std::slice;

use resources_core::service::now_ms;
use resources_history::alerts::job_runs;
use resources_model::jobs::PREFIX;

use super::query::Query;
use super::request::{Context, NamePath};
use super::spreadsheet::{Format, Sheet, number, optional, text, utc, variant_name};
use super::{run_blocking, uptime};
use crate::checks::result_of_run;
use crate::defaults::MAX_CHECK_RESULTS;
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{Check, Checks, Period};
use crate::state::AppState;
use crate::uptime::{
    MaintenanceWindows, Subject, Timeline, TimelinePages, date_verdicts, never_passed,
};

const LIST_PARAMETERS: &[&str] = &["period", "results", "format", "only"];
/// The route for a single check takes the same parameters, except `only`.
const CHECK_PARAMETERS: &[&str] = LIST_PARAMETERS.split_at(3).0;

pub(super) async fn checks(cx: Context) -> ApiResult {
    let query = cx.query(LIST_PARAMETERS)?;
    let (period, format) = (uptime::period(&query)?, Format::from_query(&query)?);
    let (now_ms, locations) = (now_ms(), cx.state.live.locations(now_ms()));
    let mut checks = run_blocking(move || locations.checks()).await?;
    let only = query.names("only")?;
    checks.retain(|check| only.is_empty() || only.contains(&check.name));
    add_results(&cx.state, &mut checks, &query).await?;
    add_details(&cx.state, &mut checks, period, now_ms).await?;
    let list = Checks { checks };
    run_blocking(move || format.respond("checks", &list, |list| sheet(&list.checks))).await?
}

/// Adds the latest results of each check, or the latest runs of each job, if the parameter
/// `results` asks for them.
async fn add_results(state: &AppState, checks: &mut [Check], query: &Query) -> ApiResult<()> {
    let Some(count) = query.number("results", 1..=MAX_CHECK_RESULTS as u64)? else { return Ok(()) };
    let count = count.try_into().unwrap_or(usize::MAX);
    let jobs = checks.iter().filter_map(|check| check.name.strip_prefix(PREFIX));
    let jobs: Vec<String> = jobs.map(str::to_owned).collect();
    let mut runs = HashMap::new();
    if !jobs.is_empty() {
        let read = state.alerts.read(move |file| {
            jobs.into_iter()
                .map(|job| job_runs(file, &job, false).map(|runs| (job, runs)))
                .collect()
        });
        runs = read.await.unwrap_or_default();
    }
    let latest = state.live.results();
    for check in checks {
        let runs = check.name.strip_prefix(PREFIX).and_then(|job| runs.get(job));
        let mut results = runs.map_or_else(
            || latest.of(&check.name, count),
            |runs: &Vec<_>| runs.iter().filter_map(result_of_run).collect(),
        );
        check.results = Some(results.split_off(results.len().saturating_sub(count)));
    }
    Ok(())
}

/// Builds the CSV, with a row for each location of a check, and one for each job or paused check.
fn sheet(checks: &[Check]) -> Sheet {
    let mut sheet = Sheet::new(
        "check,verdict,since_utc,cause,uptime_percent,place,vote,target,text,duration_ms,\
         loss_percent,certificate_days,display_name,group",
    );
    for check in checks {
        for location in check.places.iter().map(Some).chain(check.places.is_empty().then_some(None))
        {
            sheet.add([
                text(&check.name),
                variant_name(check.verdict),
                check.since_ms.map(utc).unwrap_or_default(),
                optional(check.cause.as_deref()),
                number(check.uptime.as_ref().and_then(|uptime| uptime.total.percent)),
                optional(location.map(|location| location.host.as_str())),
                location.map(|location| variant_name(location.vote)).unwrap_or_default(),
                optional(location.and_then(|location| location.target.as_deref())),
                optional(location.and_then(|location| location.text.as_deref())),
                number(location.and_then(|location| location.duration_ms)),
                number(location.and_then(|location| location.loss)),
                number(location.and_then(|location| location.certificate_days)),
                optional(check.display_name.as_deref()),
                optional(check.group.as_deref()),
            ]);
        }
    }
    sheet
}

pub(super) async fn check(cx: Context, NamePath(name): NamePath) -> ApiResult {
    let query = cx.query(CHECK_PARAMETERS)?;
    let (period, format) = (uptime::period(&query)?, Format::from_query(&query)?);
    let now_ms = now_ms();
    let check = cx.state.live.locations(now_ms).check(&name);
    let mut check = check.ok_or_else(|| Subject::Check(name).unknown())?;
    add_results(&cx.state, slice::from_mut(&mut check), &query).await?;
    add_details(&cx.state, slice::from_mut(&mut check), period, now_ms).await?;
    format.respond("check", &check, |check| sheet(slice::from_ref(check)))
}

/// Adds the data that comes from the database: whether each check is in maintenance or has never
/// passed, since when it has its verdict, and its uptime in `period`.
async fn add_details(
    state: &AppState,
    checks: &mut [Check],
    period: Option<Period>,
    now_ms: u64,
) -> ApiResult<()> {
    let subjects: Vec<_> = checks.iter().map(|check| Subject::Check(check.name.clone())).collect();
    // Ignore errors while reading maintenance, because verdicts must be shown even while the
    // database is damaged or busy.
    let wanted = subjects.clone();
    let planned = state
        .alerts
        .read(move |connection| MaintenanceWindows::read(connection, now_ms..now_ms + 1, &wanted));
    let planned = planned.await.unwrap_or_default();
    let mut uptimes = HashMap::new();
    if let Some(period) = period.filter(|_| state.history.reader().is_some()) {
        let mut pages =
            TimelinePages::new(state, subjects.clone(), period.start_ms(now_ms), now_ms).await?;
        while let Some(page) = pages.next(move |it: &Timeline| it.uptime(period)).await? {
            uptimes.extend(page);
        }
    }
    date_verdicts(state, checks, now_ms).await;
    let new = never_passed(state, checks).await;
    for (check, subject) in checks.iter_mut().zip(&subjects) {
        check.has_never_passed = new.contains(&check.name);
        check.in_maintenance =
            planned.open(subject).any(|it| (it.from_ms..it.until_ms).contains(&now_ms));
        check.uptime = uptimes.remove(subject);
    }
    Ok(())
}

#[cfg(test)]
fn shared_parameters() -> [Parameter; 3] {
    let period = uptime::describe_period("Adds the uptime in this period, unless history is off.");
    let results = "Adds up to this many of the latest results to each check. Only for JSON.";
    [period, Parameter::count("results", results, MAX_CHECK_RESULTS as u64, 20), Format::describe()]
}

#[cfg(test)]
fn described(summary: &'static str) -> Operation {
    Operation::new(summary).status(
        503,
        "Only with `period`: history is damaged, or too many requests are waiting for it.",
    )
}

#[cfg(test)]
pub(super) fn describe_all() -> Operation {
    let [period, results, format] = shared_parameters();
    described("All checks and jobs, each with its current verdict.")
        .query(
            LIST_PARAMETERS,
            [period, results, format, Parameter::names("only", "checks", "shop")],
        )
        .json::<Checks>(200, "The checks.")
        .content::<String>(200, "text/csv")
}

#[cfg(test)]
pub(super) fn describe_one() -> Operation {
    described("One check, with its current verdict.")
        .query(CHECK_PARAMETERS, shared_parameters())
        .path("check", "The name of the check.", "shop")
        .json::<Check>(200, "The check.")
        .content::<String>(200, "text/csv")
        .status(404, "No location reports this check.")
}
