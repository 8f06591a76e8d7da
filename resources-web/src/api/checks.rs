//! `/api/v1/checks`: the checks as their places agree on them now.

use std::collections::HashMap;
use std::sync::Arc;

use axum::Json;
use axum::extract::{RawQuery, State};
use axum::response::{IntoResponse as _, Response};
use resources_core::service::now_ms;

use super::query::Query;
use super::{CheckPath, off_the_live_path, uptime};
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{Check, Checks, Period};
use crate::state::AppState;
use crate::uptime::{Pages, Planned, Subject, Timeline};

const PARAMETERS: &[&str] = &["period"];

pub(super) async fn checks(
    State(state): State<Arc<AppState>>,
    RawQuery(sent): RawQuery,
) -> Result<Response, ApiError> {
    let period = uptime::period(&Query::parse(sent.as_deref(), PARAMETERS)?)?;
    let (now_ms, places) = (now_ms(), state.live.places(now_ms()));
    let mut checks = off_the_live_path(move || places.checks()).await?;
    complete(&state, &mut checks, period, now_ms).await?;
    off_the_live_path(move || Json(Checks { checks }).into_response()).await
}

pub(super) async fn check(
    State(state): State<Arc<AppState>>,
    CheckPath(name): CheckPath,
    RawQuery(sent): RawQuery,
) -> Result<Json<Check>, ApiError> {
    let period = uptime::period(&Query::parse(sent.as_deref(), PARAMETERS)?)?;
    let now_ms = now_ms();
    let check = state.live.places(now_ms).check(&name);
    let mut check = check.ok_or_else(|| Subject::Check(name).unknown())?;
    complete(&state, std::slice::from_mut(&mut check), period, now_ms).await?;
    Ok(Json(check))
}

/// Adds what the databases know: maintenance, and the uptime in `period`.
async fn complete(
    state: &AppState,
    checks: &mut [Check],
    period: Option<Period>,
    now_ms: u64,
) -> Result<(), ApiError> {
    let subjects: Vec<_> = checks.iter().map(|check| Subject::Check(check.name.clone())).collect();
    // The verdicts are shown also while the file is damaged or busy, as the hosts are.
    let wanted = subjects.clone();
    let planned =
        state.alerts.read(move |connection| Planned::read(connection, now_ms..now_ms + 1, &wanted));
    let planned = planned.await.unwrap_or_default();
    let mut uptimes = HashMap::new();
    if let Some(period) = period.filter(|_| state.history.reader().is_some()) {
        let mut pages = Pages::new(state, subjects.clone(), period, now_ms).await?;
        while let Some(page) = pages.next(move |it: &Timeline| it.uptime(period)).await? {
            uptimes.extend(page);
        }
    }
    for (check, subject) in checks.iter_mut().zip(&subjects) {
        check.in_maintenance = planned.of(subject).iter().any(|time| time.contains(&now_ms));
        check.uptime = uptimes.remove(subject);
    }
    Ok(())
}

#[cfg(test)]
fn described(summary: &'static str) -> Operation {
    let period = uptime::describe_period("Adds the uptime in this period, unless history is off.");
    Operation::new(summary)
        .query(PARAMETERS, [period])
        .status(503, "With `period`: history is damaged, or too many requests wait for it.")
}

#[cfg(test)]
pub(super) fn describe_all() -> Operation {
    described("Every check that a place lists, and what its places agree on.")
        .json::<Checks>(200, "The checks.")
}

#[cfg(test)]
pub(super) fn describe_one() -> Operation {
    described("One check, and what its places agree on.")
        .path("check", "The name of the check.", "shop")
        .json::<Check>(200, "The check.")
        .status(404, "No place lists the check.")
}
