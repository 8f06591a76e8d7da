//! Serves the busiest processes of a host, from history or from its newest sample
//! (`/api/v1/hosts/{host}/processes`).

use resources_history::read::{self, Busiest};
use resources_model::contract::{Analysis, HostName};
use serde::Serialize;

use super::query::Query;
use super::request::{Context, HostPath};
use super::spreadsheet::{Format, Sheet, text, utc};
use super::unknown_host;
use crate::defaults::{DEFAULT_RANGE_MS, MAX_PROCESSES_DAYS};
use crate::error::{ApiError, ApiResult, history_reader};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::state::AppState;

const PARAMETERS: &[&str] = &["from", "to", "when", "format"];

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct HostProcesses {
    /// The name of the host.
    host: HostName,
    /// One sample for each five-minute period that overlaps the range, oldest first.
    samples: Vec<Busiest>,
}

pub(super) async fn processes(cx: Context, HostPath(host): HostPath) -> ApiResult {
    let query = cx.query(PARAMETERS)?;
    let format = Format::from_query(&query)?;
    let samples = match query.value("when") {
        None | Some("past") => past(&cx.state, &host, &query).await?,
        Some("now") if query.value("from").or(query.value("to")).is_none() => {
            now(&cx.state, &host)?
        }
        Some(other) => {
            return Err(ApiError::bad_request(format!(
                "when must be past, or now without from and to, not {other:?}"
            )));
        }
    };
    format.respond("processes", &HostProcesses { host, samples }, sheet)
}

fn sheet(HostProcesses { host, samples }: &HostProcesses) -> Sheet {
    let mut sheet = Sheet::new("timestamp_ms,time_utc,host,pid,name,cpu_percent,memory_bytes");
    for Busiest { timestamp_ms, processes, .. } in samples {
        for process in processes {
            sheet.add([
                timestamp_ms.to_string(),
                utc(*timestamp_ms),
                text(host.as_str()),
                process.pid.to_string(),
                text(&process.name),
                process.cpu_percentage.to_string(),
                process.memory_bytes.to_string(),
            ]);
        }
    }
    sheet
}

/// Returns the host's newest processes, with the time and the CPU usage of its newest sample.
fn now(state: &AppState, host: &HostName) -> ApiResult<Vec<Busiest>> {
    let current = state.live.fleet(|fleet| fleet.current(host.as_str()));
    let missing = || ApiError::not_found(format!("there is no host {} now", host.as_str()));
    let analysis = current.ok_or_else(missing)?.last_analysis();
    let samples = analysis.into_iter().filter(|analysis| !analysis.cpu_percentage.is_nan());
    let busiest = |Analysis { timestamp_ms, cpu_percentage, processes, .. }| Busiest {
        timestamp_ms,
        cpu_percentage,
        processes,
    };
    Ok(samples.map(busiest).collect())
}

/// Reads the busiest processes of a past time from history, for "What ran at" in the dashboard.
async fn past(state: &AppState, host: &HostName, query: &Query) -> ApiResult<Vec<Busiest>> {
    let reader = history_reader(&state.history)?;
    let range = query.short_range(DEFAULT_RANGE_MS, MAX_PROCESSES_DAYS)?;
    let name = host.clone();
    // Ask history to commit its pending samples, because processes are read only from the database.
    reader.refresh().await;
    let samples = reader.read(move |connection| read::busiest(connection, name.as_str(), range));
    // A new host appears in the dashboard seconds before history has stored it, and must not get a
    // 404.
    let empty_for_new_host = || state.live.fleet(|fleet| fleet.has(host.as_str())).then(Vec::new);
    let samples = samples.await?.or_else(empty_for_new_host);
    samples.ok_or_else(|| unknown_host(host.as_str()))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let from = format!(
        "The start of the range, at most {MAX_PROCESSES_DAYS} days before its end; by default an hour before it."
    );
    let when = "`now` returns the newest sample. It works without history, and does not allow \
                `from` or `to`.";
    let when = Parameter::word("when", when, &["past", "now"], "past").default("past");
    Operation::new("The busiest processes of one host, in the past or now.")
        .details(
            "For every five minutes, history keeps the processes of the sample with the \
             highest CPU usage. They have the same retention as the 1-minute tier.",
        )
        .host()
        .query(PARAMETERS, [Parameter::from(&from), Parameter::to_now(), when, Format::describe()])
        .json::<HostProcesses>(200, "The samples.")
        .content::<String>(200, "text/csv")
        .status(404, "The host has no history.")
        .reads_history()
}
