//! Decides which notification routes an alert takes. The observer sends by that, and the web server
//! shows whose alerts a filter matches, and who would be notified of a check.

use std::ops::RangeInclusive;

use resources_model::checks::group_labels;
use resources_model::contract::{Alert, AlertKind, AlertMessage, AlertState, Labels, Level};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::bounded::DurationWithin;
use crate::filter::Filter;

/// The keys of a `[[route]]` that decide whether an alert takes it.
#[derive(Debug, Clone, Copy)]
pub struct Gate<'a> {
    pub filter: &'a Filter,
    /// How long an alert must stay unacknowledged before it takes the route.
    pub after_ms: u64,
    /// Whether later routes are skipped.
    pub stop: bool,
}

/// The positions of the routes that the alert with this routing `key` and these `fields` takes,
/// among those whose `after` is within `waited_ms`.
pub fn taken<'a>(
    routes: impl Iterator<Item = Gate<'a>>,
    key: &str,
    fields: &Value,
    waited_ms: &RangeInclusive<u64>,
) -> Vec<usize> {
    let mut taken = Vec::new();
    for (at, route) in routes.enumerate().filter(|(_, it)| it.filter.matches(key, fields)) {
        taken.extend(waited_ms.contains(&route.after_ms).then_some(at));
        // A route whose `after` has not elapsed must not keep the alert from the later routes.
        if route.stop && route.after_ms <= *waited_ms.end() {
            break;
        }
    }
    taken
}

/// Whether `filter` can match an alert of `host`.
pub fn may_match_host(filter: &Filter, host: &str, labels: &Labels) -> bool {
    let is_known =
        |field: &str| matches!(field, "host" | "key" | "check") || field.starts_with("labels.");
    let fields = json!({"host": host, "labels": labels});
    !filter.takes_only_checks() && filter.may_match(&format!("{host}.alert"), &fields, is_known)
}

/// A check or a job, as routes see it.
#[derive(Debug, Clone, Copy)]
pub struct RoutedCheck<'a> {
    pub name: &'a str,
    pub group: Option<&'a str>,
    pub is_domain: bool,
}

impl RoutedCheck<'_> {
    /// The routing key and the fields of each of its alerts, beginning with the main one.
    fn alerts(self) -> impl Iterator<Item = (String, Value)> {
        let prefixes: &[&str] = match self.is_domain {
            true => &[AlertMessage::DOMAIN],
            false => &[AlertMessage::CHECK, AlertMessage::CERTIFICATE],
        };
        prefixes.iter().map(move |prefix| {
            let mut fields = json!({
                "host": Alert::CHECKS, "resource": format!("{prefix}{}", self.name),
                "state": AlertState::Raised, "kind": AlertKind::Failed,
                "labels": group_labels(self.group),
            });
            if *prefix != AlertMessage::CHECK {
                fields["level"] = json!(Level::Medium);
            }
            (format!("{}.alert", Alert::CHECKS), fields)
        })
    }

    /// Whether `filter` can match one of its alerts.
    pub fn may_match(self, filter: &Filter) -> bool {
        let is_known =
            |field: &str| !matches!(field, "id" | "state" | "repeat" | "since_ms" | "timestamp_ms");
        self.alerts().any(|(key, fields)| filter.may_match(&key, &fields, is_known))
    }

    /// Each channel that is notified when the check fails, and after how long, soonest first.
    pub fn channels(self, routes: &[Route]) -> Vec<(&str, u64)> {
        let Some((key, fields)) = self.alerts().next() else { return Vec::new() };
        let mut waits: Vec<u64> = routes.iter().map(|route| route.gate().after_ms).collect();
        waits.sort_unstable();
        waits.dedup();
        let mut channels = Vec::new();
        for wait_ms in waits {
            let taken = taken(routes.iter().map(Route::gate), &key, &fields, &(wait_ms..=wait_ms));
            for name in taken.into_iter().flat_map(|at| &routes[at].to) {
                if channels.iter().all(|(known, _)| known != name) {
                    channels.push((&**name, wait_ms));
                }
            }
        }
        channels
    }
}

/// A `[[route]]` of a rules file that the observer has accepted.
#[derive(Debug, Deserialize)]
pub struct Route {
    #[serde(default, rename = "where", deserialize_with = "filter_for_alerts")]
    filter: Filter,
    to: Vec<String>,
    after: Option<DurationWithin<0, { u64::MAX }>>,
    #[serde(default)]
    stop: bool,
}

impl Route {
    fn gate(&self) -> Gate<'_> {
        let after_ms = self.after.as_ref().map_or(0, |after| after.0);
        Gate { filter: &self.filter, after_ms, stop: self.stop }
    }
}

fn filter_for_alerts<'de, D: serde::Deserializer<'de>>(from: D) -> Result<Filter, D::Error> {
    Filter::for_alerts(&String::deserialize(from)?).map_err(serde::de::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resolver::Tables;

    const FILMS: RoutedCheck<'_> =
        RoutedCheck { name: "jellyfin", group: Some("Media"), is_domain: false };

    #[test]
    fn a_filter_matches_the_hosts_and_checks_that_can_have_such_an_alert() {
        let labels = Labels::parse(["role=db"]).unwrap();
        for (text, expected) in [
            ("kind=down state=cleared", (true, true)),
            ("role=db resource=disk:*", (true, false)),
            ("level=HIGH", (true, false)),
            ("resource=check:jellyfin:duration", (true, false)),
            ("group=Media", (false, true)),
            ("check=jellyfin", (false, true)),
            ("resource=certificate:*", (false, true)),
            ("resource=check:Films", (false, false)),
            ("resource=check:job:dump", (false, false)),
            ("group=media", (false, false)),
            ("host=nas group=Media", (false, false)),
        ] {
            let filter = Filter::for_alerts(text).unwrap();
            let matched = (may_match_host(&filter, "nas", &labels), FILMS.may_match(&filter));
            assert_eq!(matched, expected, "{text}");
        }
    }

    #[test]
    fn a_check_notifies_the_channels_of_both_files_up_to_a_stop() {
        let operator = json!({"route": [
            {"to": ["boss"], "after": "10m"},
            {"to": ["ops", "anna"], "where": "kind=down", "stop": true},
            {"to": ["skipped"]},
        ]});
        let dashboard = json!({"route": [
            {"to": ["anna"], "where": "group=Media"}, {"to": ["dba"], "where": "group=Data"},
        ]});
        let routes = Tables { operator, dashboard }.routes().unwrap();
        assert_eq!(FILMS.channels(&routes), [("anna", 0), ("ops", 0), ("boss", 600_000)]);
    }
}
