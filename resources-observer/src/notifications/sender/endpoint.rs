//! Makes HTTP requests for webhooks, for services such as ntfy and for the heartbeat URL, and turns
//! the responses into results without secrets.
//!
//! This is where a response's status decides about a retry: see `HttpResponse::retry`, which also
//! reads `Retry-After`. A service such as Discord can add its own rules in `preset/response.rs`.
//! `delivery` then makes the retries, and sets the waits between them.

use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use reqwest::header::{DATE, HeaderMap, RETRY_AFTER};
use reqwest::{Client, Method, Proxy, RequestBuilder, Response, StatusCode};
use resources_core::service::settings_file::SpannedError;
use resources_model::text::utf8_or_latin1;
use resources_rules::bounded::DurationWithin;
use serde::Deserialize;
use serde_json::Value;
use toml::Spanned;
use url::Url;

use super::error::KnownErrors;
use super::{ConnectFailure, FailureKind, MIN_TIMEOUT_MS, Retry, SendError, Sent, one_line};
use crate::http;
use crate::notifications::secret::Secrets;
use crate::notifications::values::HttpUrl;

/// How long a call may take by default.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The longest wait that a server can ask for.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(60 * 60);

/// The most that is read of a response. A response that is read in full lets its connection be used
/// again.
const MAX_RESPONSE_BYTES: usize = 64 * 1024;

/// How much of a response is quoted.
const QUOTED_CHARACTERS: usize = 300;

pub(super) type Timeout = DurationWithin<MIN_TIMEOUT_MS, { 5 * 60 * 1000 }>;

/// How a server is reached, as it is written in a rules file.
#[derive(Deserialize)]
pub(crate) struct Access {
    pub(crate) timeout: Option<Timeout>,
    pub(crate) proxy: Option<Spanned<HttpUrl>>,
}

/// A web server's response. It may hold secrets.
pub(super) struct HttpResponse {
    pub(super) status: StatusCode,
    pub(super) headers: HeaderMap,
    pub(super) body: String,
}

impl HttpResponse {
    /// Whether and when to retry after this unsuccessful response, by the rules that hold for any
    /// web server. A status that may be about the body's content or size leads to smaller
    /// notifications. One that says that this kind of request is never accepted is final. Any other
    /// is retried, after the wait that the server asks for, if any.
    pub(super) fn retry(&self) -> Retry {
        match self.status.as_u16() {
            400 | 413 | 414 | 422 => Retry::WithFewerAlerts,
            405 | 410 | 411 | 415 => Retry::Never,
            _ => retry_after(&self.headers, &self.body, self.date().unwrap_or_else(Timestamp::now))
                .map_or(Retry::Later, Retry::After),
        }
    }

    /// The body as JSON; `null` if it is none.
    pub(super) fn json(&self) -> Value {
        serde_json::from_str(&self.body).unwrap_or_default()
    }

    /// Applies the row of `known` that this response reports to its `error`. A server's own failure
    /// stays temporary whatever it reports, as services use one code for errors of both sides.
    pub(super) fn explain(&self, error: SendError, known: KnownErrors) -> SendError {
        let explained = error.clone().explained(known, |code| self.reports(code));
        if self.status.is_server_error() && !explained.is_temporary() { error } else { explained }
    }

    /// Whether this unsuccessful response has the error `code`. A number is its status or its field
    /// `code`. Any other text is searched for in its body, in JSON without white space.
    pub(super) fn reports(&self, code: &str) -> bool {
        match (code.parse::<u64>(), self.json()) {
            (Ok(number), json) => self.status.as_str() == code || json["code"] == number,
            (_, Value::Null) => self.body.contains(code),
            (_, json) => json.to_string().contains(code),
        }
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        Some(self.headers.get(name)?.to_str().ok()?.trim())
    }

    /// Reads a header whose value is a wait in seconds.
    pub(super) fn wait_in(&self, header: &str) -> Option<Duration> {
        bounded_wait(self.header(header)?.parse().ok()?)
    }

    /// The time by the server's clock.
    pub(super) fn date(&self) -> Option<Timestamp> {
        DateTimeParser::new().parse_timestamp(self.header(DATE.as_str())?).ok()
    }
}

/// A URL with its HTTP client.
pub(crate) struct Endpoint {
    client: Client,
    pub(crate) url: Url,
    /// The secrets to mask in logs and errors, even when the server echoes them.
    pub(super) secrets: Secrets,
    pub(super) timeout: Duration,
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.server())
    }
}

impl Endpoint {
    /// `secrets` are the channel's other secrets. Those in the URL are added here.
    pub(crate) fn new(
        url: Url,
        access: Access,
        mut secrets: Secrets,
    ) -> Result<Self, SpannedError> {
        secrets.add_url(&url);
        let timeout = access.timeout.map_or(TIMEOUT, DurationWithin::duration);
        let mut client = http::client(timeout)
            .user_agent(concat!("resources-observer/", env!("CARGO_PKG_VERSION")));
        if let Some(proxy) = access.proxy {
            let HttpUrl(address) = proxy.get_ref();
            secrets.add_url(address);
            let refused = |_| SpannedError::of(&proxy, "the HTTP client cannot use this proxy");
            client = client.proxy(Proxy::all(address.clone()).map_err(refused)?);
        }
        let client = client.build().map_err(|error| SpannedError::at(0, error.without_url()))?;
        Ok(Self { client, url, secrets, timeout })
    }

    /// The URL's scheme, host and port. The rest of it may be a secret.
    pub(crate) fn server(&self) -> String {
        self.url.origin().ascii_serialization()
    }

    pub(crate) fn request(&self, method: Method, url: Url) -> RequestBuilder {
        self.client.request(method, url)
    }

    /// Sends `request`. Any 2xx response is a success.
    pub(crate) async fn call(&self, request: RequestBuilder) -> Result<Sent, SendError> {
        let response = self.fetch(request).await?;
        if response.status.is_success() {
            Ok(self.sent(&response))
        } else {
            Err(self.error_from(&response, response.retry()))
        }
    }

    /// Sends `request`, and fails only if there is no response.
    pub(super) async fn fetch(&self, request: RequestBuilder) -> Result<HttpResponse, SendError> {
        let mut raw_response = request.send().await.map_err(|error| self.no_response(error))?;
        let body = read_some(&mut raw_response).await;
        let headers = std::mem::take(raw_response.headers_mut());
        Ok(HttpResponse { status: raw_response.status(), headers, body })
    }

    pub(super) fn sent(&self, HttpResponse { status, body, .. }: &HttpResponse) -> Sent {
        let description = format!("{} answered {status}", self.server());
        let words = self.secrets.masked(body).split_whitespace().collect::<Vec<_>>().join(" ");
        Sent { response: one_line(&words, QUOTED_CHARACTERS), ..description.into() }
    }

    /// The error for an unsuccessful response, with the reason that the server gives.
    pub(super) fn error_from(&self, response: &HttpResponse, retry: Retry) -> SendError {
        let Sent { description, response: quoted, .. } = self.sent(response);
        if response.status.is_redirection() {
            let cause = format!(
                "{description}, a redirect, which is not followed; give the URL it leads to"
            );
            return SendError { kind: FailureKind::Redirect, cause, retry, advice: None };
        }
        let cause =
            if quoted.is_empty() { description } else { format!("{description}: {quoted}") };
        let kind = FailureKind::HttpStatus(response.status.as_u16());
        SendError { kind, cause, retry, advice: None }
    }

    fn no_response(&self, error: reqwest::Error) -> SendError {
        let server = self.server();
        if error.is_timeout() {
            let time_limit = humantime::format_duration(self.timeout);
            let cause = format!("{server} did not respond within {time_limit}");
            return SendError::temporary(FailureKind::Timeout, cause);
        }
        let kind = if error.is_dns() {
            FailureKind::Connect(ConnectFailure::Dns)
        } else if error.is_connect() {
            FailureKind::Connect(ConnectFailure::of(&error))
        } else {
            FailureKind::BrokenConnection
        };
        SendError::temporary(kind, format!("{server} cannot be reached: {}", http::cause(error)))
    }
}

/// Reads the body up to [`MAX_RESPONSE_BYTES`]. If there is more, the connection gets closed.
async fn read_some(raw_response: &mut Response) -> String {
    let mut read = Vec::new();
    while read.len() < MAX_RESPONSE_BYTES
        && let Ok(Some(chunk)) = raw_response.chunk().await
    {
        let capacity = MAX_RESPONSE_BYTES - read.len();
        read.extend_from_slice(&chunk[..chunk.len().min(capacity)]);
    }
    utf8_or_latin1(&read).into_owned()
}

/// How long a server asks to wait: in `Retry-After`, or in the body as Discord, Telegram and Matrix
/// do.
fn retry_after(headers: &HeaderMap, body: &str, now: Timestamp) -> Option<Duration> {
    let from_header = || {
        let text = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
        let date = || DateTimeParser::new().parse_timestamp(text).ok();
        text.parse().ok().or_else(|| Some(date()?.duration_since(now).as_secs_f64()))
    };
    let from_body = || {
        let body: Value = serde_json::from_str(body).ok()?;
        let fields =
            [("/retry_after", 1.0), ("/parameters/retry_after", 1.0), ("/retry_after_ms", 1e-3)];
        fields.into_iter().find_map(|(path, unit)| Some(body.pointer(path)?.as_f64()? * unit))
    };
    bounded_wait(from_header().or_else(from_body)?)
}

fn bounded_wait(seconds: f64) -> Option<Duration> {
    (seconds > 0.0).then(|| Duration::from_secs_f64(seconds.min(MAX_RETRY_AFTER.as_secs_f64())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wait_is_read_in_every_form_and_is_bounded() {
        let now = "2026-01-01T00:00:00Z".parse().unwrap();
        for (header, body, seconds) in [
            ("20", "", Some(20.0)),
            ("1.5", r#"{"retry_after": 9}"#, Some(1.5)),
            ("Thu, 01 Jan 2026 00:00:30 GMT", "", Some(30.0)),
            ("Wed, 31 Dec 2025 00:00:00 GMT", "", None),
            ("99999999999999999999", "", Some(3_600.0)),
            ("NaN", "", None),
            ("", r#"{"parameters": {"retry_after": 7}}"#, Some(7.0)),
            ("", r#"{"retry_after_ms": 2500}"#, Some(2.5)),
            ("soon", "later", None),
        ] {
            let headers = HeaderMap::from_iter([(RETRY_AFTER, header.parse().unwrap())]);
            let wait = retry_after(&headers, body, now).map(|wait| wait.as_secs_f64());
            assert_eq!(wait, seconds, "{header} {body}");
        }
    }
}
