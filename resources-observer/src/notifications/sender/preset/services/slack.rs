//! Posts notifications to a Slack webhook.

use serde::Deserialize;
use serde_json::json;

use super::{MaxLength, Never, Request, RequestInput, Service, ServiceSpec};
use crate::notifications::notification::Notification;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    max_length: MaxLength::Characters(4_000),
    known_errors: &[
        ("channel_is_archived", Never, "the Slack channel is archived; unarchive it"),
        (
            "channel_not_found|user_not_found",
            Never,
            "the webhook's channel is gone; add a new webhook",
        ),
        ("action_prohibited|posting_to_general", Never, "a Slack admin has restricted posts there"),
        ("no_team|team_disabled", Never, "the Slack workspace is disabled or gone"),
        (
            "no_service|no_active_hooks|invalid_token",
            Never,
            "the webhook is revoked; add a new one",
        ),
        ("not_authed", Never, "url is Slack's Web API; use the URL of an incoming webhook"),
    ],
    ..ServiceSpec::of::<Slack>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Slack {}

impl Service for Slack {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, .. } = input;
        Some(Request::json(url.clone(), &json!({"text": text, "mrkdwn": false})))
    }

    fn text(&self, notification: &Notification) -> String {
        notification.text().replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
    }

    fn is_final(&self, status: u16) -> bool {
        matches!(status, 403 | 404)
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Slack",
        [Field::new("url", "Webhook URL", "https://hooks.slack.com/services/T0/B0/KEY")
            .hint("In your Slack app: Incoming Webhooks, Add New Webhook.")],
    )
}
