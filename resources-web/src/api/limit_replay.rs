//! `/api/v1/limit-replay`: how often a limit would have raised an alert in the last week.

use std::sync::Arc;

use axum::Json;
use axum::extract::{RawQuery, State};
use resources_core::contract::{HostName, Labels};
use resources_core::limit::read_amount;
use resources_core::service::now_ms;
use resources_core::text::parse_duration;

use super::query::Query;
use super::{host_name, reader};
use crate::defaults::MAX_REPLAYED_HOSTS;
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::LimitReplay;
use crate::replay::{self, Amount, Selection, Subject, WrittenLimit};
use crate::state::AppState;

const PARAMETERS: &[&str] = &[
    "resource",
    "host",
    "label",
    "except",
    "raise",
    "clear",
    "raise_below",
    "clear_above",
    "hold",
    "clear_hold",
];

/// Both holds, unless the request names them.
const HOLD: &str = "1m";

pub(super) async fn replay(
    State(state): State<Arc<AppState>>,
    RawQuery(sent): RawQuery,
) -> Result<Json<LimitReplay>, ApiError> {
    let reader = reader(&state.history)?;
    let query = Query::parse(sent.as_deref(), PARAMETERS)?;
    let (selection, limit) = (selection(&query)?, limit(&query)?);
    let hosts = hosts(&state, &query)?;
    let subjects: Vec<Subject> = state.live.fleet(|fleet| {
        let subject = |host: HostName| Subject { current: fleet.current(host.as_str()), host };
        replay::spread(&hosts, MAX_REPLAYED_HOSTS).into_iter().map(subject).collect()
    });
    let replayed = reader
        .read_values(move |view| replay::replay(view, &subjects, &selection, &limit, now_ms()));
    Ok(Json(LimitReplay { hosts: hosts.len() as u64, ..replayed.await? }))
}

fn selection(query: &Query) -> Result<Selection, ApiError> {
    let text = query.value("resource").unwrap_or("cpu");
    let selection = Selection::new(text).map_err(ApiError::bad_request)?;
    if !selection.can_match() {
        return Err(ApiError::bad_request(format!(
            "no metric is called {text:?}; write one such as cpu, disk:/var or container:*:memory"
        )));
    }
    Ok(selection)
}

fn limit(query: &Query) -> Result<WrittenLimit, ApiError> {
    let limit = WrittenLimit {
        raise: amount(query, "raise")?,
        clear: amount(query, "clear")?,
        raise_below: amount(query, "raise_below")?,
        clear_above: amount(query, "clear_above")?,
        hold_ms: hold_ms(query, "hold")?,
        clear_hold_ms: hold_ms(query, "clear_hold")?,
    };
    for (clear, raise) in [("clear", "raise"), ("clear_above", "raise_below")] {
        if query.value(clear).is_some() && query.value(raise).is_none() {
            return Err(ApiError::bad_request(format!("{clear} goes with {raise}; give both")));
        }
    }
    if limit.clears_beyond_raise() {
        let problem = "clear is at most raise, and clear_above at least raise_below";
        return Err(ApiError::bad_request(problem));
    }
    Ok(limit)
}

fn amount(query: &Query, name: &str) -> Result<Option<Amount>, ApiError> {
    let Some(text) = query.value(name) else { return Ok(None) };
    read_amount(text).map(Some).ok_or_else(|| {
        ApiError::bad_request(format!(
            "{name} must be a number, or one with its unit such as 2GiB or 1.5s, not {text:?}"
        ))
    })
}

fn hold_ms(query: &Query, name: &str) -> Result<u64, ApiError> {
    let time = parse_duration(query.value(name).unwrap_or(HOLD))
        .map_err(|error| ApiError::bad_request(format!("{name}: {error}")))?;
    Ok(u64::try_from(time.as_millis()).unwrap_or(u64::MAX))
}

/// The hosts that the request selects, sorted by name.
fn hosts(state: &AppState, query: &Query) -> Result<Vec<HostName>, ApiError> {
    let named = query.value("host").map(host_name).transpose()?;
    let labels = Labels::parse(query.value("label")).map_err(ApiError::bad_request)?;
    if query.value("label").is_some() && labels.is_empty() {
        return Err(ApiError::bad_request("label is written name=value, such as role=web"));
    }
    let except = query.names("except")?;
    let mut hosts: Vec<HostName> = state.live.fleet(|fleet| {
        let mut hosts = named.map_or_else(|| fleet.names().cloned().collect(), |host| vec![host]);
        for (name, value) in labels.iter() {
            let labelled = fleet.labelled(name, value);
            hosts.retain(|host| labelled.binary_search(host).is_ok());
        }
        hosts
    });
    hosts.retain(|host| except.iter().all(|name| **name != *host.as_str()));
    Ok(hosts)
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    use crate::defaults::{MAX_REPLAYED_SERIES, REPLAYED_DAYS};

    let text = Parameter::text;
    Operation::new("How often a limit would have raised an alert in the last week.")
        .details(format!(
            "Replays the limit over the minute values of the last {REPLAYED_DAYS} days. A minute with \
             values on both sides of the limit counts by its average. Flapping, quiet hours and \
             `memory_above` are not replayed. A request reads at most {MAX_REPLAYED_HOSTS} hosts, \
             spread evenly over their names, and {MAX_REPLAYED_SERIES} series. Without a limit the \
             answer still has the lowest and the highest value."
        ))
        .query(
            PARAMETERS,
            [
                text("resource", "The name of a metric, or a pattern.", "cpu").default("cpu"),
                text("host", "Only this host. By default all hosts that are known now.", "web-1"),
                text("label", "Only hosts with this label.", "role=web"),
                Parameter::names("except", "hosts to leave out", "db-1"),
                text("raise", "Raised from this value on: a number, or one with a unit.", "90"),
                text("clear", "Cleared below this value; by default as in the rules.", "80"),
                text("raise_below", "Raised below this value.", "1"),
                text("clear_above", "Cleared from this value on; by default `raise_below`.", "2"),
                text("hold", "How long the limit must be exceeded.", "5m").default(HOLD),
                text("clear_hold", "How long that must be over.", "1m").default(HOLD),
            ],
        )
        .json::<LimitReplay>(200, "The count, and how much history it rests on.")
        .reads_history()
}
