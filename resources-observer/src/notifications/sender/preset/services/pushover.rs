//! Sends notifications through Pushover.

use reqwest::StatusCode;
use serde::Deserialize;
use serde_json::json;

use super::{
    Later, MaxLength, Never, Request, RequestInput, Scale, Service, ServiceSpec, Token, join_path,
};
use crate::notifications::sender::Retry;
use crate::notifications::sender::endpoint::HttpResponse;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    default_url: Some("https://api.pushover.net"),
    stripped_paths: &["1/messages.json"],
    max_length: MaxLength::Characters(1_024),
    per_minute: 12,
    max_parallel: 2,
    priorities: Some(Scale {
        numbers: Some(-2..=2),
        words: &["lowest", "low", "normal", "high", "emergency"],
        allowed: "-2 to 2, or \"lowest\", \"low\", \"normal\", \"high\" or \"emergency\"",
    }),
    known_errors: &[
        (r#""token":"invalid""#, Never, "token is not an application's API token; copy it again"),
        (
            r#""user":"invalid""#,
            Never,
            "user is not the key of an active user or group; copy it again",
        ),
        ("no active devices", Later, "the user has no active device; sign in to the Pushover app"),
        ("429", Never, "the month's messages are used up; buy more, or wait for the next month"),
    ],
    ..ServiceSpec::of::<Pushover>()
};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Pushover {
    token: Token,
    user: Token,
}

impl Service for Pushover {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, priority, notification } = input;
        let priority = priority.number(notification, 1, 0);
        let mut body = json!({
            "token": self.token.reveal(), "user": self.user.reveal(), "title": notification.title(), "message": text,
            "priority": priority,
        });
        if priority == 2 {
            // Pushover refuses an emergency unless it says how often and how long to repeat, in
            // seconds.
            (body["retry"], body["expire"]) = (120.into(), 3_600.into());
        }
        if let Some(dashboard_url) = dashboard_url.filter(|url| url.len() <= 512) {
            body["url"] = dashboard_url.into();
        }
        Some(Request::json(join_path(url, &["1", "messages.json"]), &body))
    }

    fn tokens(&self) -> Vec<&Token> {
        vec![&self.token, &self.user]
    }

    /// Pushover responds with 200 even if it has no device to send the message to.
    fn status_in_body(&self, response: &HttpResponse) -> Option<StatusCode> {
        let has_failed = response.json()["status"] == 0 || response.reports("no active devices");
        has_failed.then_some(StatusCode::BAD_REQUEST)
    }

    /// No 4xx error is retried, as Pushover blocks an IP address that repeats such requests. That
    /// includes 429, which here means that the month's messages are used up.
    fn is_final(&self, status: u16) -> bool {
        matches!(status, 400..=499)
    }

    fn pause_s(&self, _: Retry, _: Option<u16>) -> Option<u64> {
        Some(5)
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "Pushover",
        [
            Field::new("user", "User key", "uAbCd123").hint("On your dashboard at pushover.net."),
            Field::new("token", "API token", "aAbCd123")
                .hint("On that dashboard: Create an Application/API Token."),
        ],
    )
}
