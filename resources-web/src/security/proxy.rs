//! Names the cause when a proxy keeps the page from its WebSocket.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use axum::extract::{RawQuery, State};
use axum::http::{HeaderMap, HeaderValue, header};
use axum::{Extension, Json};
use serde::Serialize;

use crate::access::{Arrival, Way};
use crate::api::Query;
use crate::error::ApiError;
#[cfg(test)]
use crate::operation::{Operation, Parameter};
use crate::server::AppState;

const PARAMETERS: &[&str] = &["origin"];

const NO_UPGRADE: &str = "a proxy between browser and server does not pass WebSockets on; let it \
    forward the headers Upgrade and Connection over HTTP/1.1 (nginx: proxy_http_version 1.1; \
    proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade)";

/// Each open page and each tracker retries every few seconds, so a cause is logged at most this often.
const LOG_EVERY: Duration = Duration::from_secs(60);

/// Logs why pages cannot connect.
#[derive(Debug, Default)]
pub(crate) struct RefusalLog {
    origin: SeldomLog,
    upgrade: SeldomLog,
}

/// Logs one kind of warning at most once in [`LOG_EVERY`].
#[derive(Debug, Default)]
pub(crate) struct SeldomLog(Mutex<Option<Instant>>);

impl SeldomLog {
    pub(crate) fn warn(&self, problem: &str, sentence: &str) {
        let mut last = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if last.is_none_or(|last| last.elapsed() >= LOG_EVERY) {
            *last = Some(Instant::now());
            tracing::warn!("{problem}: {sentence}");
        }
    }
}

impl RefusalLog {
    pub(super) fn foreign_origin(&self, sentence: &str) {
        log(&self.origin, sentence);
    }

    /// For a request to `/ws` that asks for no WebSocket. A proxy drops `Upgrade`, but not the key.
    pub(crate) fn no_upgrade(&self, headers: &HeaderMap) -> Option<&'static str> {
        let is_dropped = headers.contains_key(header::SEC_WEBSOCKET_KEY);
        is_dropped.then_some(NO_UPGRADE).inspect(|sentence| log(&self.upgrade, sentence))
    }
}

fn log(log: &SeldomLog, sentence: &str) {
    log.warn("a page cannot connect", sentence);
}

#[derive(Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "SocketProblem"))]
pub(crate) struct Problem {
    /// The cause and its remedy.
    problem: String,
}

/// `/api/v1/socket-problem`: why a page at `origin` gets no WebSocket although it reaches the server.
/// Browsers do not tell a page why a handshake failed.
pub(crate) async fn socket_problem(
    State(state): State<Arc<AppState>>,
    Extension(arrival): Extension<Arrival>,
    mut headers: HeaderMap,
    RawQuery(sent): RawQuery,
) -> Result<Json<Problem>, ApiError> {
    let query = Query::parse(sent.as_deref(), PARAMETERS)?;
    if let Some(origin) = query.value("origin") {
        let invalid = |_| ApiError::bad_request("origin must be one such as https://example.com");
        headers.insert(header::ORIGIN, HeaderValue::from_str(origin).map_err(invalid)?);
    }
    let guard = &state.settings.guard;
    let problem = match guard.check_origin(&headers, arrival.way == Way::Https) {
        Err(sentence) => sentence,
        Ok(()) if state.socket_permits.available_permits() == 0 => {
            "all WebSockets are taken; close other pages, or raise --max-connections".to_owned()
        }
        Ok(()) => {
            log(&guard.refusals.upgrade, NO_UPGRADE);
            NO_UPGRADE.to_owned()
        }
    };
    Ok(Json(Problem { problem }))
}

#[cfg(test)]
pub(crate) fn describe() -> Operation {
    let origin =
        Parameter::text("origin", "The origin of the page.", "https://monitor.example.com");
    Operation::new("The likely cause when a page reaches the server but gets no WebSocket.")
        .query(PARAMETERS, [origin])
        .json::<Problem>(200, "The cause, which the server also logs.")
}
