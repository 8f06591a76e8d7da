//! Counts hosts, checks and alerts by state (`/api/v1/counts`), for the widgets of start pages.

use axum::Json;
use resources_core::service::now_ms;
use resources_model::checks::Verdict;

use super::request::Context;
use super::run_blocking;
use crate::error::ApiResult;
#[cfg(test)]
use crate::operation::Operation;
use crate::protocol::{Check, ChecksByState, Counts, HostState, HostsByState};

pub(super) async fn counts(cx: Context) -> ApiResult<Json<Counts>> {
    cx.require_no_query()?;
    let (live, now_ms) = (&cx.state.live, now_ms());
    let locations = live.locations(now_ms);
    let checks = run_blocking(move || count_checks(&locations.checks())).await?;
    let (alerts, alerting) = live.alerts(|board| (board.counts(), board.alerting().state));
    Ok(Json(Counts { hosts: count_hosts(&live.host_states(now_ms)), checks, alerts, alerting }))
}

fn count_hosts(states: &[HostState]) -> HostsByState {
    let mut counts = HostsByState { total: states.len(), ..HostsByState::default() };
    for state in states {
        *match state {
            HostState::Ok => &mut counts.ok,
            HostState::Warning => &mut counts.warning,
            HostState::Critical => &mut counts.critical,
            HostState::Offline => &mut counts.offline,
            HostState::Unknown => &mut counts.unknown,
            HostState::Paused => &mut counts.paused,
            HostState::Off => &mut counts.off,
        } += 1;
    }
    counts
}

fn count_checks(checks: &[Check]) -> ChecksByState {
    let mut counts = ChecksByState { total: checks.len(), ..ChecksByState::default() };
    for check in checks {
        *match check.verdict {
            _ if check.is_paused => &mut counts.paused,
            Verdict::Up => &mut counts.up,
            Verdict::Down => &mut counts.down,
            _ => &mut counts.unknown,
        } += 1;
    }
    counts
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new("How many hosts, checks and alerts are in each state.")
        .details("[Show Resources on your start page](../start-page.md) has examples.")
        .query(&[], [])
        .json::<Counts>(200, "The counts.")
}
