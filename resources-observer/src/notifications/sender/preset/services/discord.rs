//! Posts notifications to a Discord webhook.

use std::time::Duration;

use serde::Deserialize;
use serde_json::json;
use url::Url;

use super::{
    MaxLength, Never, Request, RequestInput, Scale, Service, ServiceSpec, WithFewerAlerts,
    with_link,
};
use crate::notifications::notification::Notification;
use crate::notifications::sender::endpoint::HttpResponse;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    stripped_paths: &["slack", "github"],
    max_length: MaxLength::Characters(2_000),
    per_minute: 30,
    priorities: Some(Scale::CHAT),
    known_errors: &[
        ("10015|50027", Never, "the webhook was deleted or its URL is incomplete; copy a new one"),
        ("10003", Never, "the channel or thread does not exist; check thread_id in url"),
        ("220001", Never, "the channel is a forum; add ?thread_id= with the ID of a post to url"),
        ("50083|160005", Never, "the thread is archived or locked; reopen it"),
        ("200000|240000", WithFewerAlerts, "the server's AutoMod or link filter blocks the text"),
    ],
    ..ServiceSpec::of::<Discord>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Discord {}

impl Service for Discord {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, priority, .. } = input;
        let mut body = json!({"content": text, "allowed_mentions": {"parse": []}});
        if priority.is_quiet() {
            body["flags"] = SUPPRESS_NOTIFICATIONS.into();
        }
        Some(Request::json(with_wait_parameter(url), &body))
    }

    fn text(&self, notification: &Notification) -> String {
        let escaped = |c: char| "\\*_~`|<[".contains(c).then_some('\\').into_iter().chain([c]);
        with_link(notification, |lines| lines.chars().flat_map(escaped).collect())
    }

    fn url_error(&self, url: &Url) -> Option<&'static str> {
        url.path().starts_with("/channels/").then_some(
            "url is a link to a channel; copy a webhook URL from the channel's Integrations",
        )
    }

    /// These errors are not retried, as Discord blocks an IP address that keeps repeating such
    /// requests.
    fn is_final(&self, status: u16) -> bool {
        matches!(status, 401 | 403 | 404)
    }

    fn announced_pause(&self, response: &HttpResponse) -> Option<Duration> {
        let is_used_up = response.header("x-ratelimit-remaining") == Some("0");
        response.wait_in("x-ratelimit-reset-after").filter(|_| is_used_up)
    }
}

/// Discord's flag for a message without a sound.
const SUPPRESS_NOTIFICATIONS: u32 = 1 << 12;

/// Adds `wait=true` to `url`. Without it, Discord reports success even for a message that it does
/// not save.
fn with_wait_parameter(url: &Url) -> Url {
    let mut with_wait_parameter = url.clone();
    let others = url.query_pairs().filter(|(name, _)| name != "wait");
    with_wait_parameter.query_pairs_mut().clear().extend_pairs(others).append_pair("wait", "true");
    with_wait_parameter
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Discord",
        [Field::new("url", "Webhook URL", "https://discord.com/api/webhooks/1/KEY")
            .hint("In the settings of the channel: Integrations, Webhooks, Copy Webhook URL.")],
    )
}
