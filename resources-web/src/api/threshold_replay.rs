//! Calculates how often a threshold would have raised an alert in the last week
//! (`/api/v1/limit-replay`).

use axum::Json;
use resources_core::service::now_ms;
use resources_model::contract::{HostName, Labels};
use resources_model::metric::MetricName;
use resources_rules::replay::Draft;
use resources_rules::resolver::Values;
use resources_rules::scope::{Hosts, Scope};
use resources_service::editing::Part;

use super::host_name;
use super::query::Query;
use super::request::Context;
use super::settings::edit_error;
use super::thresholds::tables;
use crate::defaults::MAX_REPLAYED_HOSTS;
use crate::error::{ApiError, ApiResult, history_reader};
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::protocol::ThresholdReplay;
use crate::replay::{self, Subject};

/// The parameters from `raise` on are shorthands for the keys of `rule` with the same names.
const PARAMETERS: &[&str] = &[
    "resource",
    "host",
    "label",
    "except",
    "scope",
    "rule",
    "raise",
    "clear",
    "raise_below",
    "clear_above",
    "hold",
    "clear_hold",
];

/// The default of `hold` and `clear_hold`.
const HOLD: &str = "1m";

pub(super) async fn replay(cx: Context) -> ApiResult<Json<ThresholdReplay>> {
    let reader = history_reader(&cx.state.history)?;
    let query = cx.query(PARAMETERS)?;
    let (draft, known) = (draft(&query)?, cx.state.live.fleet(|fleet| fleet.labels()));
    let hosts = hosts(&known, &query)?;
    let (rules, levels) =
        (tables(&cx.state, Part::Rules).await?, tables(&cx.state, Part::Levels).await?);
    let read = super::run_blocking(move || Ok((rules.rules()?, levels.levels()?)));
    let (rules, levels) = read.await?.map_err(edit_error)?;
    let subjects: Vec<Subject> = cx.state.live.fleet(|fleet| {
        let subject = |host: HostName| Subject {
            current: fleet.current(host.as_str()),
            labels: known.get(&host).cloned().unwrap_or_default(),
            host,
        };
        replay::spread(&hosts, MAX_REPLAYED_HOSTS).into_iter().map(subject).collect()
    });
    let replayed = reader.read_values(move |view| {
        replay::replay(view, &subjects, &draft, (&rules, &levels), now_ms())
    });
    Ok(Json(ThresholdReplay { hosts: hosts.len() as u64, ..replayed.await? }))
}

/// Builds the rule to replay from `resource`, `rule` and the shorthand parameters.
fn draft(query: &Query) -> ApiResult<Draft> {
    let mut keys: Values = query.json("rule")?;
    for key in PARAMETERS.iter().skip_while(|key| **key != "raise") {
        if let Some(text) = query.value(key).or_else(|| key.ends_with("hold").then_some(HOLD)) {
            keys.entry(*key).or_insert(text.into());
        }
    }
    let draft = Draft::new(query.value("resource").unwrap_or("cpu"), keys)
        .map_err(ApiError::bad_request)?;
    match draft.name().filter(|name| !MetricName::of_resource(name).can_exist()) {
        Some(name) => Err(ApiError::bad_request(format!(
            "no metric is called {name:?}; write one such as cpu, disk:/var or container:*:memory"
        ))),
        None => Ok(draft),
    }
}

/// The hosts that the request selects, sorted by name.
fn hosts(known: &Hosts, query: &Query) -> ApiResult<Vec<HostName>> {
    let named = query.value("host").map(host_name).transpose()?;
    let labels = Labels::parse(query.value("label")).map_err(ApiError::bad_request)?;
    if query.value("label").is_some() && labels.is_empty() {
        return Err(ApiError::bad_request(
            "label is empty; write a label such as role=web, or a tag",
        ));
    }
    let except = query.names("except")?;
    let scope: Scope = query.json("scope")?;
    let named =
        named.or_else(|| if let Scope::Host { host } = &scope { Some(host.clone()) } else { None });
    let mut hosts = named.map_or_else(|| known.keys().cloned().collect(), |host| vec![host]);
    hosts.retain(|host| {
        scope.has(host, known)
            && labels
                .iter()
                .all(|(name, value)| known.get(host).and_then(|it| it.get(name)) == Some(value))
    });
    hosts.retain(|host| except.iter().all(|name| **name != *host.as_str()));
    Ok(hosts)
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    use crate::defaults::{MAX_REPLAYED_SERIES, REPLAYED_DAYS};

    let text = Parameter::text;
    Operation::new("How often a threshold would have raised an alert in the last week.")
        .details(format!(
            "Runs the last {REPLAYED_DAYS} days of history through the observer's logic, \
             including each host's flapping rule and quiet hours. If the result depends on \
             averages instead of single samples, `is_coarse` is true. A request reads at \
             most {MAX_REPLAYED_SERIES} series and {MAX_REPLAYED_HOSTS} hosts, which are \
             picked evenly from the sorted host names. Even without a threshold, the \
             response contains the lowest and the highest value."
        ))
        .query(
            PARAMETERS,
            [
                text("resource", "The name of a metric, or a pattern.", "cpu").default("cpu"),
                text("host", "Only this host. By default all hosts that are known now.", "web-1"),
                text("label", "Only hosts with this label.", "role=web"),
                Parameter::names("except", "hosts to leave out", "db-1"),
                super::thresholds::describe_scope(),
                text("rule", "Any keys of a rule, as a JSON object.", r#"{"hold":"5m"}"#),
                text(
                    "raise",
                    "Raises the alert at or above this number, which may have a unit.",
                    "90",
                ),
                text(
                    "clear",
                    "Clears the alert below this value; by default as in the rules.",
                    "80",
                ),
                text("raise_below", "Raises the alert below this value.", "1"),
                text(
                    "clear_above",
                    "Clears the alert at or above this value; by default `raise_below`.",
                    "2",
                ),
                text("hold", "How long the threshold must be exceeded.", "5m").default(HOLD),
                text("clear_hold", "How long the metric must be back to normal.", "1m")
                    .default(HOLD),
            ],
        )
        .json::<ThresholdReplay>(200, "The number of alerts, and how much history it is based on.")
        .reads_history()
}
