//! Creates and closes alerts in Opsgenie.

use std::time::Duration;

use reqwest::StatusCode;
use resources_model::contract::EndReason;
use serde::Deserialize;
use serde_json::json;

use super::{
    Later, MaxLength, Request, RequestInput, Scale, Service, ServiceSpec, Token, is_critical,
    join_path,
};
use crate::notifications::sender::endpoint::HttpResponse;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    default_url: Some("https://api.opsgenie.com"),
    stripped_paths: &["v2/alerts", "v1/json/*"],
    max_length: MaxLength::Characters(15_000),
    opens_incidents: true,
    keeps_incidents_open: true,
    priorities: Some(Scale {
        numbers: Some(1..=5),
        words: &["P1", "P2", "P3", "P4", "P5"],
        allowed: "\"P1\" to \"P5\"",
    }),
    known_errors: &[
        ("401|Key format", Later, "check the key of the API integration, and the region in url"),
        ("402", Later, "the account's plan does not include this integration"),
        ("403", Later, "turn the integration on, and let it create and update alerts"),
    ],
    ..ServiceSpec::of::<Opsgenie>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Opsgenie {
    key: Token,
}

impl Service for Opsgenie {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, priority, notification } = input;
        let alert = &notification.alerts.first()?.alert;
        let alerts = join_path(url, &["v2", "alerts"]);
        if let Some(resolves) = alert.end_reason().map(EndReason::resolves_incident) {
            let mut url =
                join_path(&alerts, &[&alert.id, if resolves { "close" } else { "notes" }]);
            url.set_query(Some("identifierType=alias"));
            return Some(Request::json(url, &json!({"source": "Resources", "note": text})));
        }
        let priority = priority.or(if is_critical(alert.kind) { 2 } else { 3 });
        let mut body = json!({
            "alias": alert.id, "description": text, "entity": alert.host, "source": "Resources",
            "priority": format!("P{priority}"),
        });
        body["message"] = MaxLength::Characters(130).cut(text).into();
        if let Some(dashboard_url) = dashboard_url {
            body["details"] = json!({"page": dashboard_url});
        }
        Some(Request::json(alerts, &body))
    }

    fn tokens(&self) -> Vec<&Token> {
        vec![&self.key]
    }

    fn authorization(&self) -> Option<String> {
        Some(format!("GenieKey {}", self.key.reveal()))
    }

    fn announced_pause(&self, response: &HttpResponse) -> Option<Duration> {
        response
            .wait_in("x-ratelimit-period-in-sec")
            .filter(|_| response.status == StatusCode::TOO_MANY_REQUESTS)
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Opsgenie",
        [
            Field::new("key", "API key", "abcd-1234").hint("In Settings: Integrations, API."),
            Field::new("url", "API URL", "https://api.opsgenie.com")
                .hint("For the EU: https://api.eu.opsgenie.com")
                .rare(),
        ],
    )
}
