//! Defines what each *preset*, the channel type for a service such as ntfy, must provide: a
//! [`ServiceSpec`] and an implementation of [`Service`]. Only [`Service::request`] has no default.

use std::time::Duration;

use reqwest::StatusCode;
use resources_core::service::settings_file::SpannedError;
use serde::de::DeserializeOwned;
use toml::Spanned;
use toml::de::DeValue;
use url::Url;

use super::copied::Token;
use super::priority::Scale;
use super::request::{MaxLength, Request, RequestInput};
use crate::notifications::notification::Notification;
use crate::notifications::sender::Retry;
use crate::notifications::sender::endpoint::HttpResponse;
use crate::notifications::sender::error::KnownErrors;
use crate::notifications::values::read;

type Read = fn(Spanned<DeValue<'_>>) -> Result<Box<dyn Service>, SpannedError>;

/// The fixed properties of a service.
pub(super) struct ServiceSpec {
    /// Parses the service's own keys from a channel's table in the rules file.
    pub(super) read: Read,
    /// The service's URL. If there is no default, the key `url` is required.
    pub(super) default_url: Option<&'static str>,
    /// Paths that people copy along with the base URL, and that are stripped from it. `*` matches
    /// any segment, and `bot*` a Telegram token.
    pub(super) stripped_paths: &'static [&'static str],
    /// This many leading segments of the path are never stripped.
    pub(super) kept_segments: usize,
    pub(super) max_length: MaxLength,
    /// The default rate limit, in notifications per minute. It must not exceed what the service
    /// accepts over a long time.
    pub(super) per_minute: usize,
    pub(super) max_parallel: usize,
    /// Whether the service has an incident for each alert, and so needs a request for each.
    pub(super) opens_incidents: bool,
    /// Whether an incident stays open if its alert ends without a recovery, for example because
    /// another alert replaces it.
    pub(super) keeps_incidents_open: bool,
    /// How often each raised alert must be sent again, if the service keeps alerts only in memory.
    pub(super) resend_every: Option<Duration>,
    pub(super) priorities: Option<Scale>,
    /// `HttpResponse::reports` says how their codes are found in a response.
    pub(super) known_errors: KnownErrors,
}

impl ServiceSpec {
    /// The defaults. The fields of `S` are the keys that the preset takes in addition to the common
    /// ones.
    pub(super) const fn of<S: Service + DeserializeOwned + 'static>() -> Self {
        Self {
            read: |table| Ok(Box::new(read::<S>(table)?)),
            default_url: None,
            stripped_paths: &[],
            kept_segments: 0,
            max_length: MaxLength::Bytes(16_000),
            per_minute: 60,
            max_parallel: usize::MAX,
            opens_incidents: false,
            keeps_incidents_open: false,
            resend_every: None,
            priorities: None,
            known_errors: &[],
        }
    }
}

/// Builds the requests for a service, and interprets its responses. It does no I/O.
pub(super) trait Service: Send + Sync {
    /// Builds the request; `None` if the service is to be sent nothing.
    fn request(&self, input: RequestInput<'_>) -> Option<Request>;

    /// The notification's text, by default unescaped and without the link to the dashboard. A
    /// service with markup or mentions must escape the text. If it exceeds `max_length`, the
    /// notification is split, and the text of a single alert is truncated.
    fn text(&self, notification: &Notification) -> String {
        notification.lines(true).join("\n")
    }

    /// The secrets other than the URL, which are masked in logs and errors.
    fn tokens(&self) -> Vec<&Token> {
        Vec::new()
    }

    /// The value of the header `Authorization`.
    fn authorization(&self) -> Option<String> {
        None
    }

    /// If `url` cannot be right, says why and how to correct it.
    fn url_error(&self, _url: &Url) -> Option<&'static str> {
        None
    }

    /// The real status, if the body of a successful response reports a failure. By default that is
    /// `"ok": false`, as Slack and Telegram write it.
    fn status_in_body(&self, response: &HttpResponse) -> Option<StatusCode> {
        let json = response.json();
        let status = json["error_code"].to_string().parse().unwrap_or(StatusCode::BAD_REQUEST);
        (json["ok"] == false).then_some(status)
    }

    /// Whether this status forbids a retry, although a plain webhook would be retried.
    fn is_final(&self, _status: u16) -> bool {
        false
    }

    /// The shortest pause in seconds after a failure with this status. The status is `None` if
    /// there was no response.
    fn pause_s(&self, _retry: Retry, _status: Option<u16>) -> Option<u64> {
        None
    }

    /// The wait that the service asks for in headers of its own.
    fn announced_pause(&self, _response: &HttpResponse) -> Option<Duration> {
        None
    }

    /// A corrected notification to send as well, if the response shows that `sent` has missed
    /// its purpose, and how to correct that.
    fn correction(&self, _sent: &Notification, _response: &HttpResponse) -> Option<Notification> {
        None
    }
}
