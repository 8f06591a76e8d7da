//! Slack.

use serde::Deserialize;
use serde_json::json;

use super::{Kind, MaxLength, Message, Request, Service};
use crate::notifications::notification::Notification;

pub(super) const KIND: Kind =
    Kind { max_length: MaxLength::Characters(4_000), ..Kind::of::<Slack>() };

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Slack {}

impl Service for Slack {
    fn request(&self, message: Message<'_>) -> Option<Request> {
        let Message { url, text, .. } = message;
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
