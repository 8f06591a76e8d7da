//! Publishes notifications to an ntfy topic.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use reqwest::Method;
use serde::Deserialize;
use url::Url;

use super::{
    Later, MaxLength, Request, RequestInput, Scale, Service, ServiceSpec, Token, WithFewerAlerts,
};
use crate::notifications::notification::Outcome;
use crate::notifications::sender::Retry;

pub(super) const SPEC: ServiceSpec = ServiceSpec {
    stripped_paths: &["json", "sse", "ws", "raw", "publish", "send", "trigger"],
    // The first segment is the topic, which may have any name.
    kept_segments: 1,
    max_length: MaxLength::Bytes(4_095),
    per_minute: 12,
    priorities: Some(Scale {
        numbers: Some(1..=5),
        words: &["min", "low", "default", "high", "max"],
        allowed: "1 to 5, or \"min\", \"low\", \"default\", \"high\" or \"max\"",
    }),
    known_errors: &[
        (
            "40009|40010|40401",
            Later,
            "the topic is reserved or invalid; use letters, digits, - and _",
        ),
        ("40101", Later, "the token is wrong or has expired"),
        ("40301", Later, "the topic is protected; set a token that may write to it"),
        ("40014|41301", WithFewerAlerts, "the text is over the server's message-size-limit"),
        ("42908", LONG_PAUSE, "the day's messages are used up; lower rate"),
        ("42909", LONG_PAUSE, "too many sign-ins have failed; check the token"),
    ],
    ..ServiceSpec::of::<Ntfy>()
};

/// The wait after a limit that takes long to refill. ntfy.sh bans addresses that keep exceeding it.
const LONG_PAUSE: Retry = Retry::After(Duration::from_secs(10 * 60));

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Ntfy {
    token: Option<Token>,
}

impl Service for Ntfy {
    fn request(&self, input: RequestInput<'_>) -> Option<Request> {
        let RequestInput { url, text, dashboard_url, priority, notification } = input;
        let tag = match notification.outcome() {
            _ if notification.summary.is_some() => "clipboard",
            Outcome::Raised => "warning",
            Outcome::Ended => "grey_question",
            Outcome::Recovered => "white_check_mark",
        };
        Some(
            Request { method: Method::POST, url: url.clone(), headers: Vec::new(), body: text }
                .with("content-type", "text/plain; charset=utf-8".to_owned())
                .with("title", header_text(notification.title()))
                .with("priority", priority.number(notification, 4, 3).to_string())
                .with("tags", tag.to_owned())
                .with("click", dashboard_url.map(str::to_owned)),
        )
    }

    fn tokens(&self) -> Vec<&Token> {
        self.token.iter().collect()
    }

    fn authorization(&self) -> Option<String> {
        Some(format!("Bearer {}", self.token.as_ref()?.reveal()))
    }

    fn url_error(&self, url: &Url) -> Option<&'static str> {
        url.path()
            .trim_matches('/')
            .is_empty()
            .then_some("url must end with the topic, as in \"https://ntfy.sh/TOPIC\"")
    }

    /// Waits 10 seconds after a 429. ntfy does not say how long to wait, but allows one more
    /// request every 5 to 10 seconds.
    fn pause_s(&self, retry: Retry, status: Option<u16>) -> Option<u64> {
        (status == Some(429) && retry == Later).then_some(10)
    }
}

/// Encodes a header's text by RFC 2047 if it is not ASCII. Text that merely looks like that
/// encoding is encoded too, as ntfy would otherwise decode it.
fn header_text(text: String) -> String {
    if text.is_ascii() && !text.contains("=?") {
        text
    } else {
        format!("=?UTF-8?B?{}?=", BASE64_STANDARD.encode(text))
    }
}

#[cfg(test)]
pub(super) fn form() -> super::Form {
    use super::{Field, Form};
    Form::new(
        "ntfy",
        [
            Field::new("url", "Topic URL", "https://ntfy.sh/a-topic-nobody-guesses")
                .hint("Install the ntfy app on your phone and subscribe to a topic that is hard to guess."),
            Field::new("token", "Access token", "tk_abc123")
                .hint("Only if the topic is protected.")
                .rare(),
        ],
    )
}
