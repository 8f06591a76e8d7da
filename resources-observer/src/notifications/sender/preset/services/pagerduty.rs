//! Triggers and resolves incidents in PagerDuty.

use resources_model::zone::timestamp;
use serde::Deserialize;
use serde_json::json;

use super::{
    Later, MaxLength, Request, RequestInput, Scale, Service, ServiceSpec, Token, is_critical,
    join_path,
};
use crate::notifications::sender::Retry;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    default_url: Some("https://events.pagerduty.com"),
    stripped_paths: &["v2/enqueue", "integration/*/enqueue", "generic/*/create_event.json"],
    max_length: MaxLength::Characters(1_024),
    per_minute: 120,
    opens_incidents: true,
    keeps_incidents_open: true,
    priorities: Some(Scale::SEVERITY),
    known_errors: &[(
        "routing key|routing_key",
        Later,
        "use the key of an Events API v2 integration, and its region in url",
    )],
    ..ServiceSpec::of::<PagerDuty>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PagerDuty {
    key: Token,
}

impl Service for PagerDuty {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, priority, notification } = input;
        let alert = &notification.alerts.first()?.alert;
        let mut body = json!({"routing_key": self.key.reveal(), "dedup_key": alert.id});
        match alert.end_reason() {
            Some(reason) if reason.resolves_incident() => body["event_action"] = "resolve".into(),
            // Nothing is sent if the alert ends for another reason, such as being replaced, so the
            // incident stays open. PagerDuty has no event for a note, and a trigger would reopen an
            // incident that a person has closed.
            Some(_) => return None,
            None => {
                body["event_action"] = "trigger".into();
                body["payload"] = json!({
                    "summary": text, "source": alert.host,
                    "severity": priority.severity(is_critical(alert.kind)),
                    "timestamp": timestamp(alert.since_ms).to_string(), "class": alert.kind,
                    "custom_details": alert,
                });
                body["links"] = dashboard_url.map(|url| json!({"href": url})).into_iter().collect();
            }
        }
        Some(Request::json(join_path(url, &["v2", "enqueue"]), &body))
    }

    fn tokens(&self) -> Vec<&Token> {
        vec![&self.key]
    }

    fn pause_s(&self, _: Retry, status: Option<u16>) -> Option<u64> {
        matches!(status, Some(429 | 500..)).then_some(30)
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "PagerDuty",
        [
            Field::new("key", "Integration key", "abcd1234")
                .hint("In the service: Integrations, Events API v2."),
            Field::new("url", "API URL", "https://events.pagerduty.com")
                .hint("For the EU: https://events.eu.pagerduty.com")
                .rare(),
        ],
    )
}
