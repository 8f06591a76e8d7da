//! Every address but the page's, as docs/api.md and docs/openapi.json describe them.

mod alerting;
mod alerts;
mod events;
mod export;
mod history;
mod hosts;
mod metrics;
mod processes;
mod query;
mod readiness;
mod rules;
mod runs;
mod session;
mod silences;
mod status;
mod usual;

use std::sync::Arc;

use axum::Router;
use axum::extract::{DefaultBodyLimit, FromRequestParts, Path};
use axum::http::request::Parts;
use axum::routing::{MethodRouter, delete, get, post};
use resources_core::bus::RELAY_PATH;
use resources_core::contract::HostName;

use crate::error::ApiError;
use crate::history::{History, HistoryState, Reader};
use crate::security::proxy;
use crate::server::AppState;
use crate::{live, relay};

#[cfg(test)]
pub(crate) use history::MAX_FIGURES;
#[cfg(test)]
pub(crate) use query::MAX_NAMES;
pub(crate) use query::Query;

/// Every address with its handler.
fn routes() -> [(&'static str, MethodRouter<Arc<AppState>>); 22] {
    [
        ("/ws", get(live::socket)),
        (RELAY_PATH, get(relay::relay)),
        ("/healthz", get(readiness::healthz)),
        ("/readyz", get(readiness::readyz)),
        ("/metrics", get(metrics::metrics)),
        ("/api/v1/hosts", get(hosts::hosts)),
        ("/api/v1/hosts/{host}", get(hosts::host)),
        ("/api/v1/hosts/{host}/history", get(history::history)),
        ("/api/v1/hosts/{host}/processes", get(processes::processes)),
        ("/api/v1/hosts/{host}/usual", get(usual::usual)),
        ("/api/v1/hosts/{host}/rules", get(rules::rules)),
        ("/api/v1/hosts/{host}/runs", get(runs::runs)),
        ("/api/v1/export", get(export::export)),
        ("/api/v1/history", get(status::status)),
        ("/api/v1/alerting", get(alerting::alerting)),
        ("/api/v1/alerts", get(alerts::alerts)),
        ("/api/v1/alerts/{id}/acknowledgement", small(post(alerts::acknowledge))),
        ("/api/v1/silences", small(get(silences::silences).post(silences::begin))),
        ("/api/v1/silences/{id}", small(delete(silences::end))),
        ("/api/v1/label-silences", small(post(silences::begin_for_label))),
        ("/api/v1/session", small(get(session::show).post(session::begin).delete(session::end))),
        ("/api/v1/socket-problem", get(proxy::socket_problem)),
    ]
}

/// Limits the body of requests.
fn small(handler: MethodRouter<Arc<AppState>>) -> MethodRouter<Arc<AppState>> {
    handler.layer(DefaultBodyLimit::max(events::MAX_BODY_BYTES))
}

/// The addresses for service managers and containers, which are served at the root too.
pub(crate) fn health_router() -> Router<Arc<AppState>> {
    Router::new()
        .route("/healthz", get(readiness::healthz))
        .route("/readyz", get(readiness::readyz))
}

/// Every address.
pub(crate) fn router() -> Router<Arc<AppState>> {
    routes().into_iter().fold(Router::new(), |router, (path, handler)| router.route(path, handler))
}

/// Reads the stored history.
///
/// # Errors
/// 503 when history is off, or cannot be opened.
fn reader(history: &History) -> Result<&Reader, ApiError> {
    let off = || match &*history.state().borrow() {
        HistoryState::Lagging { reason } => {
            ApiError::unavailable(format!("history cannot be opened: {reason}"))
        }
        _ => ApiError::unavailable("history is off; start the server with --history"),
    };
    history.reader().ok_or_else(off)
}

/// The host in the path of an address.
struct HostPath(HostName);

impl<S: Send + Sync> FromRequestParts<S> for HostPath {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let path = Path::<String>::from_request_parts(parts, state).await;
        host_name(&path.map_err(ApiError::bad_request)?).map(Self)
    }
}

fn host_name(name: &str) -> Result<HostName, ApiError> {
    HostName::new(name).map_err(ApiError::bad_request)
}

/// The answer for a host without history.
fn unknown_host(host: &str) -> ApiError {
    ApiError::missing(format!("history has no host {host}"))
}

#[cfg(test)]
mod tests;
