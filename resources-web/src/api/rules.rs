//! `/api/v1/hosts/{host}/rules`: the rules that the observer applies to a host.

use axum::Json;
use resources_history::alerts::read_rules;

use super::request::{Context, HostPath};
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::HostRules;

pub(super) async fn rules(cx: Context, HostPath(host): HostPath) -> ApiResult<Json<HostRules>> {
    let rules =
        cx.state.alerts.read(move |connection| read_rules(connection, host.as_str())).await?;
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
