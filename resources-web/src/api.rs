//! The handler of every address, in the table of `routes`.

mod alerting;
mod alerts;
mod events;
mod export;
mod history;
mod hosts;
mod items;
mod metric_names;
mod metrics;
pub(crate) mod page;
mod processes;
mod query;
mod readiness;
#[cfg(test)]
mod reference;
mod relay;
mod routes;
mod rules;
mod runs;
mod series;
mod session;
mod silences;
mod socket;
mod socket_problem;
mod status;
mod usual;

use axum::extract::{FromRequestParts, Path};
use axum::http::request::Parts;
use resources_core::contract::HostName;

use crate::error::ApiError;
use crate::history::{History, HistoryState, Reader};

pub use metrics::{HostMetric, host_metrics};
pub(crate) use routes::{access_rules, health_router, router};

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
