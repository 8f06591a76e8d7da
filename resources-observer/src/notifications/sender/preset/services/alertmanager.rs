//! Posts alerts to Prometheus Alertmanager.

use std::time::Duration;

use resources_model::zone::timestamp;
use serde::Deserialize;
use serde_json::json;

use super::{Later, Request, RequestInput, Scale, Service, ServiceSpec, is_critical, join_path};
use crate::notifications::notification::{ListedAlert, Notification};
use crate::notifications::sender::endpoint::HttpResponse;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    stripped_paths: &["api/v2/alerts", "api/v1/alerts"],
    per_minute: 1_000,
    opens_incidents: true,
    resend_every: Some(Duration::from_secs(60)),
    priorities: Some(Scale::SEVERITY),
    known_errors: &[
        ("no org id", Later, "name the tenant in headers, as X-Scope-OrgID"),
        ("401|403", Later, "check the credentials in url or headers"),
        ("404", Later, "check url, which must include Alertmanager's route prefix"),
    ],
    ..ServiceSpec::of::<Alertmanager>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Alertmanager {}

impl Service for Alertmanager {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, priority, notification } = input;
        let now_ms = notification.clock.now_ms;
        let ListedAlert { alert, first_host, .. } = notification.alerts.first()?;
        let mut annotations = json!({"summary": text});
        let ends_ms = match alert.end_reason() {
            None => now_ms + FAR_END_MS,
            Some(reason) => {
                annotations["reason"] = json!(reason);
                alert.timestamp_ms.min(now_ms.saturating_sub(CLOCK_MARGIN_MS))
            }
        };
        // The labels identify an alert, so the message that clears it must have the same labels,
        // even if the host was renamed in between.
        let mut labels = json!({
            "alertname": alert.kind, "instance": first_host.as_ref().unwrap_or(&alert.host), "id": alert.id,
            "severity": priority.severity(is_critical(alert.kind)),
        });
        if let Some(resource) = &alert.resource {
            labels["resource"] = json!(resource);
        }
        // The host's clock may be ahead, and Alertmanager refuses an end before the start.
        let starts_ms = alert.since_ms.min(alert.timestamp_ms).min(ends_ms);
        let mut body = json!({
            "labels": labels, "annotations": annotations,
            "startsAt": timestamp(starts_ms).to_string(), "endsAt": timestamp(ends_ms).to_string(),
        });
        if let Some(dashboard_url) = dashboard_url {
            body["generatorURL"] = dashboard_url.into();
        }
        Some(Request::json(join_path(url, &["api", "v2", "alerts"]), &json!([body])))
    }

    /// Leaves out the remark "Sent … late". Alertmanager is sent each raised alert again every
    /// minute, so every older alert would get that remark.
    fn text(&self, notification: &Notification) -> String {
        notification.lines(false).join("\n")
    }

    /// Sends the end of an alert again, dated by Alertmanager's clock, if the response shows that
    /// this clock is far behind ours. [`CLOCK_MARGIN_MS`] may then have been too small, so that the
    /// alert was not resolved.
    fn correction(&self, sent: &Notification, response: &HttpResponse) -> Option<Notification> {
        let server_ms = u64::try_from(response.date()?.as_millisecond()).ok()?;
        let is_end = sent.group.cleared > 0 && response.status.is_success();
        let is_behind = server_ms + CLOCK_MARGIN_MS / 2 < sent.clock.now_ms;
        (is_end && is_behind).then(|| {
            let mut corrected = sent.clone();
            corrected.clock.now_ms = server_ms;
            corrected
        })
    }
}

/// Alertmanager resolves an alert that is not sent again within minutes, unless it has `endsAt`. So
/// a raised alert gets an `endsAt` this far in the future.
const FAR_END_MS: u64 = 365 * 24 * 60 * 60 * 1_000;

/// Alertmanager does not resolve an alert whose `endsAt` lies in the future by its own clock. So
/// the end of an alert is dated at least this much earlier than our current time.
const CLOCK_MARGIN_MS: u64 = 5 * 60 * 1_000;

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Alertmanager",
        [Field::new("url", "Server URL", "http://alertmanager.example.com:9093")],
    )
}
