//! `/api/v1/hosts/{host}/processes`: the busiest processes of a host in the past.

use std::sync::Arc;

use axum::Json;
use axum::extract::{RawQuery, State};
use resources_core::contract::HostName;
use serde::Serialize;

use super::query::Query;
use super::{HostPath, reader, unknown_host};
use crate::defaults::{DEFAULT_RANGE_MS, MAX_PROCESSES_DAYS};
use crate::error::ApiError;
use crate::history::read::{self, Busiest};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::state::AppState;

const PARAMETERS: &[&str] = &["from", "to"];

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "HostProcesses"))]
pub(super) struct Answer {
    /// Its name.
    host: HostName,
    /// One for every five minutes that the range touches, oldest first.
    samples: Vec<Busiest>,
}

pub(super) async fn processes(
    State(state): State<Arc<AppState>>,
    HostPath(host): HostPath,
    RawQuery(sent): RawQuery,
) -> Result<Json<Answer>, ApiError> {
    let reader = reader(&state.history)?;
    let query = Query::parse(sent.as_deref(), PARAMETERS)?;
    let range = query.short_range(DEFAULT_RANGE_MS, MAX_PROCESSES_DAYS)?;
    let name = host.clone();
    let samples = reader.read(move |connection| read::busiest(connection, name.as_str(), range));
    // A new host is on the page seconds before history has written it.
    let of_new_host = || state.live.fleet(|fleet| fleet.has(host.as_str())).then(Vec::new);
    let samples = samples.await?.or_else(of_new_host);
    let samples = samples.ok_or_else(|| unknown_host(host.as_str()))?;
    Ok(Json(Answer { host, samples }))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let from = format!(
        "The start of the range, at most {MAX_PROCESSES_DAYS} days before its end; by default an hour before it."
    );
    Operation::new("The busiest processes of one host in the past.")
.details("Of every five minutes, history keeps the processes of the sample with most CPU in use, for as \
             long as buckets of a minute.")
.host().query(PARAMETERS, [Parameter::from(&from), Parameter::to_now()])
.json::<Answer>(200, "The samples.").status(404, "History does not have the host.").reads_history()
}
