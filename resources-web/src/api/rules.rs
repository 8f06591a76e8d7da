//! `/api/v1/hosts/{host}/rules`: the rules that the observer applies to a host.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use resources_history::alerts::read_rules;

use super::HostPath;
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::HostRules;
use crate::state::AppState;

pub(super) async fn rules(
    State(state): State<Arc<AppState>>,
    HostPath(host): HostPath,
) -> Result<Json<HostRules>, ApiError> {
    let rules = state.alerts.read(move |connection| read_rules(connection, host.as_str())).await?;
    Ok(Json(rules.unwrap_or_default()))
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("The rules that the observer applies to one host, in words.")
.details("These are the lines of `resources observer check --host`. Both lists are empty for a host that \
             no observer has reported. A report is deleted after three days.")
.host().json::<HostRules>(200, "The rules as the observer reported them last.")
.status(503, "The database is damaged, or too many requests wait for it.")
}
