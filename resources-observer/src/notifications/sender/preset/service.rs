//! What a preset says about its service. Only [`Service::request`] has no default.

use std::time::Duration;

use reqwest::StatusCode;
use resources_core::service::settings_file::Mistake;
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
use crate::notifications::values::read;

type Read = fn(Spanned<DeValue<'_>>) -> Result<Box<dyn Service>, Mistake>;

/// The constants of a service.
pub(super) struct ServiceSpec {
    pub(super) read: Read,
    /// Without one, the key `url` is required.
    pub(super) default_url: Option<&'static str>,
    /// Paths that people copy along with the base URL, and that are cut off. `*` is any segment, and
    /// `bot*` a token of Telegram.
    pub(super) stripped_paths: &'static [&'static str],
    /// So many segments are never cut off.
    pub(super) kept_segments: usize,
    pub(super) max_length: MaxLength,
    /// The default rate: no more than the service takes for long.
    pub(super) per_minute: usize,
    pub(super) max_parallel: usize,
    /// Whether it has an incident for each alert, so that it needs a request for each.
    pub(super) opens_incidents: bool,
    /// Whether an incident stays open when its alert ends for a reason that does not resolve it.
    pub(super) keeps_incidents_open: bool,
    /// How often each raised alert must be sent again, if the service has alerts only in memory.
    pub(super) resend_every: Option<Duration>,
    pub(super) priorities: Option<Scale>,
}

impl ServiceSpec {
    /// The defaults. The fields of `S` are the keys that the preset takes beside the common ones.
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
        }
    }
}

/// A service with the values of its keys. No I/O.
pub(super) trait Service: Send + Sync {
    /// `None` when it is sent nothing.
    fn request(&self, input: RequestInput<'_>) -> Option<Request>;

    /// The text, by default unescaped and without the link. A service with markup or mentions must escape
    /// it. A single alert that is still too long is cut afterwards.
    fn text(&self, notification: &Notification) -> String {
        notification.lines(true).join("\n")
    }

    /// Its secrets beside the URL, to be masked in logs and errors.
    fn tokens(&self) -> Vec<&Token> {
        Vec::new()
    }

    /// The value of the header `Authorization`.
    fn authorization(&self) -> Option<String> {
        None
    }

    /// Why the URL cannot be right, and the remedy.
    fn url_error(&self, _url: &Url) -> Option<&'static str> {
        None
    }

    /// The real status, if the body of a successful answer names a failure.
    fn status_in_text(&self, _body: &str) -> Option<StatusCode> {
        None
    }

    /// Whether a request with this answer must not be retried, although a webhook would be.
    fn is_final(&self, _status: u16) -> bool {
        false
    }

    /// The least pause after this status, or after no answer.
    fn pause_s(&self, _retry: Retry, _status: Option<u16>) -> Option<u64> {
        None
    }

    /// The wait that it names in headers of its own.
    fn announced_pause(&self, _response: &HttpResponse) -> Option<Duration> {
        None
    }

    /// The notification to send once more, if the answer shows that its clock differs too much.
    fn correct_clock_skew(
        &self,
        _sent: &Notification,
        _response: &HttpResponse,
    ) -> Option<Notification> {
        None
    }
}
