//! The HTTP API: one module of handlers for each group of routes.
//!
//! `routes` has the table of all routes, and `request` the extractors that handlers take. Beside
//! each handler, a `describe` function that only tests compile documents it for `reference`.

mod alerts;
mod ca_certificate;
pub(crate) mod check_import;
mod checks;
mod counts;
mod diagnosis;
mod events;
mod export;
mod forecasts;
mod history;
mod host_management;
mod hosts;
mod items;
mod jobs;
mod metric_names;
mod metrics;
mod processes;
mod query;
mod readiness;
#[cfg(test)]
mod reference;
mod relay;
mod request;
mod routes;
mod routing;
mod second_factor;
mod session;
mod settings;
mod silences;
mod socket;
mod spreadsheet;
mod sso;
mod status_page;
mod threshold_replay;
mod thresholds;
mod uptime;
mod users;
mod usual;

use resources_model::contract::HostName;

use crate::error::{ApiError, ApiResult};

pub(crate) use host_management::run_host_moves;
pub use metrics::{HostMetric, host_metrics};
pub(crate) use routes::{
    access_rules, body_limit, health_router, ping_router, router, status_router,
};

/// Runs CPU-heavy `work` on a blocking thread, so that it does not delay the WebSockets.
async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> ApiResult<T> {
    tokio::task::spawn_blocking(work).await.map_err(|error| {
        tracing::error!(%error, "cannot build a response");
        ApiError::internal()
    })
}

fn host_name(name: &str) -> ApiResult<HostName> {
    HostName::new(name).map_err(ApiError::bad_request)
}

/// The 404 for a host that history does not know.
fn unknown_host(host: &str) -> ApiError {
    ApiError::not_found(format!("history has no host {host}"))
}

#[cfg(test)]
mod tests;
