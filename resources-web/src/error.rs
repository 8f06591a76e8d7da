//! Defines [`ApiError`], the JSON error response of every route.

use std::time::Duration;

use axum::Json;
use axum::http::StatusCode;
use axum::http::header::RETRY_AFTER;
use axum::response::{IntoResponse, Response};
use resources_history::{History, HistoryState, ReadError, Reader};
use serde::{Deserialize, Serialize};

/// The result of a handler, or of one of its steps.
pub(crate) type ApiResult<T = Response> = Result<T, ApiError>;

/// An HTTP status, and a one-sentence message that explains it.
#[derive(Debug)]
pub(crate) struct ApiError {
    status: StatusCode,
    message: String,
    code: Option<ApiErrorCode>,
    /// The value of the `Retry-After` header. Every 429 has one, by default a second.
    retry_after_s: Option<u64>,
    /// The path of the invalid value in the request; empty if the error concerns no single value.
    field: Vec<String>,
    /// If the message begins with the name of the invalid settings entry: the rest of the message.
    detail: Option<Box<str>>,
    /// A change as TOML, for the user to copy into a file.
    text: Option<Box<str>>,
}

/// Identifies an error that a client must tell apart from others with the same status. Later
/// versions may add codes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS, schemars::JsonSchema))]
pub enum ApiErrorCode {
    /// The server does not store history.
    HistoryOff,
    /// The users file is damaged or cannot be read, so nobody can sign in.
    UsersFileUnusable,
    /// The server has no user yet, and the request needs a role that this visitor gets only as one.
    NeedsFirstAdmin,
}

/// The message of an error, as an extension of its response.
#[derive(Debug, Clone)]
pub(crate) struct ErrorMessage(pub(crate) String);

/// The body of every error.
#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Error"))]
pub(crate) struct ErrorBody<'a> {
    /// What went wrong, in one sentence.
    error: &'a str,
    /// Identifies some errors for programs. Unlike the sentence, it never changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<ApiErrorCode>,
    /// The path of keys to the invalid value in the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    field: Option<&'a [String]>,
    /// If `error` begins with the name of the invalid settings entry, this is the rest of the
    /// sentence.
    #[serde(skip_serializing_if = "Option::is_none")]
    detail: Option<&'a str>,
    /// A change as TOML, to copy into the file of a service that runs elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<&'a str>,
}

impl ApiError {
    pub(crate) fn new(status: StatusCode, message: impl ToString) -> Self {
        let message = message.to_string();
        Self {
            status,
            message,
            code: None,
            retry_after_s: (status == StatusCode::TOO_MANY_REQUESTS).then_some(1),
            field: Vec::new(),
            detail: None,
            text: None,
        }
    }

    /// Adds the code by which a client recognises this error.
    pub(crate) fn with_code(self, code: ApiErrorCode) -> Self {
        Self { code: Some(code), ..self }
    }

    /// Tells the client how long to wait before it tries again.
    pub(crate) fn with_retry_after(self, seconds: u64) -> Self {
        Self { retry_after_s: Some(seconds), ..self }
    }

    /// Names the invalid value, so that a form can show the message beside it.
    pub(crate) fn at_field(self, path: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self { field: path.into_iter().map(Into::into).collect(), ..self }
    }

    /// Adds the shorter message that the form of the invalid entry shows.
    pub(crate) fn with_detail(self, detail: Option<String>) -> Self {
        Self { detail: detail.map(Into::into), ..self }
    }

    /// Adds the text to copy into a file.
    pub(crate) fn with_text(self, text: String) -> Self {
        Self { text: Some(text.into()), ..self }
    }

    pub(crate) const fn status(&self) -> StatusCode {
        self.status
    }

    pub(crate) fn message(&self) -> &str {
        &self.message
    }

    /// 400: the request is not valid.
    pub(crate) fn bad_request(message: impl ToString) -> Self {
        Self::new(StatusCode::BAD_REQUEST, message)
    }

    /// 404: the host, alert or other object does not exist.
    pub(crate) fn not_found(message: impl ToString) -> Self {
        Self::new(StatusCode::NOT_FOUND, message)
    }

    /// 503: the request cannot be served now.
    pub(crate) fn unavailable(message: impl ToString) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, message)
    }

    /// 429: there were too many sign-in attempts.
    pub(crate) fn too_many_attempts(wait: Duration) -> Self {
        let seconds = wait.as_millis().div_ceil(1_000);
        let seconds = u64::try_from(seconds).unwrap_or(u64::MAX);
        let message = format!("too many attempts to sign in; try again in {seconds} s");
        Self::new(StatusCode::TOO_MANY_REQUESTS, message).with_retry_after(seconds)
    }

    /// 413: the body has more than `limit` bytes.
    pub(crate) fn too_large(limit: usize) -> Self {
        let (size, unit) =
            if limit < 1 << 20 { (limit >> 10, "KiB") } else { (limit >> 20, "MiB") };
        let message = format!("the request is over the limit of {size} {unit} ({limit} bytes)");
        Self::new(StatusCode::PAYLOAD_TOO_LARGE, message)
    }

    /// 404: there is no route or file at `path`.
    pub(crate) fn no_such_path(path: &str) -> Self {
        Self::new(StatusCode::NOT_FOUND, format!("there is nothing at {path}"))
    }

    /// 500: the server failed. The caller logs the cause, which the response does not reveal.
    pub(crate) fn internal() -> Self {
        Self::new(StatusCode::INTERNAL_SERVER_ERROR, "the server could not build the response")
    }
}

/// Returns the reader of stored history.
///
/// # Errors
/// 503 when history is off, or cannot be opened.
pub(crate) fn history_reader(history: &History) -> ApiResult<&Reader> {
    let off = || match &*history.state().borrow() {
        HistoryState::Lagging { reason } => {
            ApiError::unavailable(format!("history cannot be opened: {reason}"))
        }
        _ => ApiError::unavailable("history is off; start the server with --history")
            .with_code(ApiErrorCode::HistoryOff),
    };
    history.reader().ok_or_else(off)
}

/// A busy or damaged database gives 503, and any other failure 500.
impl From<ReadError> for ApiError {
    fn from(error: ReadError) -> Self {
        if let ReadError::Busy = error {
            return Self::unavailable(error);
        }
        if matches!(&error, ReadError::Database(error) if resources_store::is_damage(error)) {
            return Self::unavailable("the history file is damaged; run `resources repair`");
        }
        tracing::error!(%error, "cannot read the database");
        Self::internal()
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let field = Some(&*self.field).filter(|field| !field.is_empty());
        let (detail, text) = (self.detail.as_deref(), self.text.as_deref());
        let body = ErrorBody { error: &self.message, code: self.code, field, detail, text };
        let mut response = (self.status, Json(body)).into_response();
        if let Some(seconds) = self.retry_after_s {
            response.headers_mut().insert(RETRY_AFTER, seconds.into());
        }
        response.extensions_mut().insert(ErrorMessage(self.message));
        response
    }
}

/// Marks an error response that is an HTML page for people, and so must not be converted to JSON.
#[derive(Debug, Clone, Copy)]
pub(crate) struct HtmlError;

/// Converts the error responses of axum and tower to the JSON of an [`ApiError`].
pub(crate) fn unify_error(response: Response) -> Response {
    let status = response.status();
    let is_json = response
        .headers()
        .get(axum::http::header::CONTENT_TYPE)
        .is_some_and(|kind| kind.as_bytes().starts_with(b"application/json"));
    let is_readable = response.extensions().get::<HtmlError>().is_some();
    if !(status.is_client_error() || status.is_server_error()) || is_json || is_readable {
        return response;
    }
    let message = match status {
        StatusCode::METHOD_NOT_ALLOWED => "this address does not serve that method",
        _ => status.canonical_reason().unwrap_or("the request was not accepted"),
    };
    let mut unified = ApiError::new(status, message).into_response();
    // Keep `Allow`, the only header of such responses that matters.
    if let Some(allow) = response.headers().get(axum::http::header::ALLOW) {
        unified.headers_mut().insert(axum::http::header::ALLOW, allow.clone());
    }
    unified
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_429_says_when_to_try_again() {
        let wait = |error: ApiError| error.into_response().headers()[RETRY_AFTER].clone();
        assert_eq!(wait(ApiError::new(StatusCode::TOO_MANY_REQUESTS, "too many pings")), "1");
        assert_eq!(wait(ApiError::too_many_attempts(Duration::from_millis(2_100))), "3");
    }
}
