//! Lists the names and units of the metrics that the hosts currently have (`/api/v1/metrics`).

use std::cmp::Reverse;
use std::collections::HashMap;
use std::fmt::Write as _;

use axum::Json;
use resources_history::defaults::MAX_METRIC_NAMES_IN_RESPONSE;

use super::query::SearchTerms;
use super::request::Context;
use crate::defaults::DEFAULT_METRIC_NAMES_IN_RESPONSE;
use crate::error::ApiResult;
use crate::live::Live;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::{FleetMetric, FleetMetrics};

const PARAMETERS: &[&str] = &["text", "limit"];

/// The maximum number of distinct names that a search counts; further names are left out. A fleet
/// can have millions of generated names, such as those of containers' interfaces.
const MAX_COUNTED: usize = 50_000;

pub(super) async fn metric_names(cx: Context) -> ApiResult<Json<FleetMetrics>> {
    let query = cx.query(PARAMETERS)?;
    let limit = query.limit(DEFAULT_METRIC_NAMES_IN_RESPONSE, MAX_METRIC_NAMES_IN_RESPONSE)?;
    Ok(Json(search(&cx.state.live, &query.terms("text")?.with_exclusions(), limit).await))
}

async fn search(live: &Live, terms: &SearchTerms, limit: usize) -> FleetMetrics {
    let _permit = live.search_permit().await;
    // The key is a metric's name and unit. Hosts are numbered as they are visited, and the `usize`
    // is the number of the last host that was counted for this metric. So a host that has the same
    // metric twice counts only once.
    let mut found: HashMap<(String, String), (FleetMetric, usize)> = HashMap::new();
    let mut key = (String::new(), String::new());
    let (mut truncated, mut host) = (false, 0);
    live.each_host(|current| {
        host += 1;
        current.each_metric(|metric| {
            key.0.clear();
            metric.unit.clone_into(&mut key.1);
            if write!(key.0, "{}", metric.name).is_err() {
                return;
            }
            if let Some((known, last_host)) = found.get_mut(&key) {
                known.hosts += u32::from(std::mem::replace(last_host, host) != host);
            } else if terms.are_in([&*key.0]) {
                if found.len() == MAX_COUNTED {
                    truncated = true;
                    return;
                }
                let (name, unit) = (key.0.as_str().into(), metric.unit.into());
                let new = FleetMetric { name, unit, hosts: 1, has_history: metric.has_history() };
                found.insert(key.clone(), (new, host));
            }
        });
    })
    .await;
    let mut metrics: Vec<FleetMetric> = found.into_values().map(|(metric, _)| metric).collect();
    metrics.sort_unstable_by(|a, b| {
        (Reverse(a.hosts), &a.name, &a.unit).cmp(&(Reverse(b.hosts), &b.name, &b.unit))
    });
    truncated |= metrics.len() > limit;
    metrics.truncate(limit);
    FleetMetrics { metrics, truncated }
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    let parameters = [
        Parameter::words("text", "the name", "cpu").with_exclusions(),
        Parameter::limit(
            "The maximum number of metrics to return.",
            DEFAULT_METRIC_NAMES_IN_RESPONSE,
            MAX_METRIC_NAMES_IN_RESPONSE,
        ),
    ];
    Operation::new("The names and units of the metrics that the hosts have now.")
        .query(PARAMETERS, parameters)
        .json::<FleetMetrics>(200, "The metrics that match.")
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::json;

    use super::*;
    use crate::live::tests::{containers, live};

    #[tokio::test(start_paused = true)]
    async fn a_search_waits_while_others_run() {
        let live = live(Duration::ZERO);
        live.assert_waits_for_permit(search(&live, &SearchTerms::new(""), 1)).await;
    }

    #[tokio::test]
    async fn the_metrics_that_most_hosts_have_come_first_with_their_units() {
        let live = live(Duration::ZERO);
        live.receive_now("a", 1, json!({"lists": [containers(&[("db", "ok", 5)])]}));
        live.receive_now("b", 1, json!({"uptime_seconds": 9}));
        let lines = async |text: &str, limit| {
            let found = search(&live, &SearchTerms::new(text), limit).await;
            let line = |one: &FleetMetric| {
                format!("{} {} {} {}", one.name, one.unit, one.hosts, one.has_history)
            };
            (found.metrics.iter().map(line).collect::<Vec<_>>(), found.truncated)
        };
        let all = [
            "cpu % 2 true",
            "container:db:memory B 1 true",
            "container:db:state % 1 true",
            "uptime s 1 false",
        ];
        assert_eq!(lines("", 10).await, (all.map(String::from).into(), false));
        assert_eq!(lines("DB cont", 1).await, (vec![all[1].to_owned()], true));
    }
}
