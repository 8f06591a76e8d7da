//! Says whose alerts a route's filter matches (`/api/v1/matches`), and who is notified of a check.
//! `resources-rules` decides both, as it does for the observer.

use std::collections::BTreeSet;

use axum::Json;
use resources_core::service::now_ms;
use resources_model::alert_subject::hub_host;
use resources_model::contract::Labels;
use resources_rules::filter::Filter;
use resources_rules::routes::{RoutedCheck, may_match_host};
use resources_service::editing::Part;

use super::request::{Context, NamePath};
use super::run_blocking;
use super::settings::{edit_error, published};
use super::thresholds::tables;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{Check, CheckChannel, CheckChannels, Matches};
use crate::uptime::Subject;

const PARAMETERS: &[&str] = &["where"];
const MAX_FILTERS: usize = 64;
/// How many hosts, and how many checks, a response names.
const MAX_NAMED: usize = 10;

fn routed(check: &Check) -> RoutedCheck<'_> {
    let (group, is_domain) = (check.group.as_deref(), check.domain.is_some());
    RoutedCheck { name: &check.name, group, is_domain }
}

pub(super) async fn matches(cx: Context) -> ApiResult<Json<Matches>> {
    let texts: Vec<String> = cx.query(PARAMETERS)?.json("where")?;
    if texts.len() > MAX_FILTERS {
        return Err(ApiError::bad_request(format!("where: give at most {MAX_FILTERS} filters")));
    }
    let filters = texts.iter().map(|text| match &**text {
        "" => Ok(Filter::default()),
        text => Filter::for_alerts(text),
    });
    let filters: Vec<_> = filters.collect::<Result<_, _>>().map_err(ApiError::bad_request)?;
    let _permit = cx.state.live.search_permit().await;
    let (all, locations) =
        (cx.state.live.fleet(|it| it.labels()), cx.state.live.locations(now_ms()));
    let find = move || {
        let mut unmatched: BTreeSet<usize> = (0..filters.len()).collect();
        let mut any = |matches: &dyn Fn(&Filter) -> bool| {
            unmatched.retain(|at| !matches(&filters[*at]));
            filters.iter().any(matches)
        };
        let hosts = all.into_iter().chain([(hub_host(), Labels::default())]);
        let hosts =
            hosts.filter(|(host, labels)| any(&|it| may_match_host(it, host.as_str(), labels)));
        let hosts: Vec<_> = hosts.map(|(host, _)| host).collect();
        let mut checks = locations.checks();
        checks.retain(|check| any(&|it| routed(check).may_match(it)));
        Matches {
            unmatched: unmatched.into_iter().collect(),
            total: hosts.len() + checks.len(),
            hosts: hosts.into_iter().take(MAX_NAMED).collect(),
            checks: checks.into_iter().take(MAX_NAMED).map(|check| check.name).collect(),
        }
    };
    run_blocking(find).await.map(Json)
}

pub(super) async fn channels(
    cx: Context,
    NamePath(name): NamePath,
) -> ApiResult<Json<CheckChannels>> {
    cx.require_no_query()?;
    let check = cx.state.live.locations(now_ms()).check(&name);
    let check = check.ok_or_else(|| Subject::Check(name).unknown())?;
    if published(&cx.state, Part::Rules).await?.operator.is_null() {
        return Ok(Json(CheckChannels { channels: None }));
    }
    let routes = tables(&cx.state, Part::Rules).await?.routes().map_err(edit_error)?;
    let channels = routed(&check).channels(&routes).into_iter();
    let channels = channels.map(|(name, after_ms)| CheckChannel { name: name.into(), after_ms });
    Ok(Json(CheckChannels { channels: Some(channels.collect()) }))
}

#[cfg(test)]
pub(super) fn describe_matches() -> Operation {
    let filters = format!(
        "A JSON list of up to {MAX_FILTERS} route filters, of which one must match. An empty one matches all."
    );
    Operation::new("The hosts, checks and jobs whose alerts can match a filter now.")
        .query(PARAMETERS, [Parameter::text("where", &filters, r#"["group=Media"]"#)])
        .json::<Matches>(200, "The matches.")
}

#[cfg(test)]
pub(super) fn describe_channels() -> Operation {
    Operation::new("The channels that are notified when a check fails, unless it is silenced.")
        .path("check", "The name of the check.", "shop")
        .json::<CheckChannels>(200, "The channels.")
        .status(404, "No location reports this check.")
}
