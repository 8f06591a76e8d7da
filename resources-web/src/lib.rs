//! The web server of Resources. It holds the current state of every host, and serves the API, the
//! WebSocket and the dashboard. `docs/reference/routes.md` describes every route, and [`protocol`]
//! the WebSocket.
//!
//! - `feed` applies the analyses (samples to which the analyzer has added levels) from the broker
//!   to the `fleet`, the current state of all hosts.
//! - `live` sends the fleet to every browser: a snapshot, then the changes, serialised once for
//!   all.
//! - `pipeline` watches whether analyses arrive, and diagnoses why when none does.
//! - `alerts_feed` applies the stream of alerts to the board in `alerts`, which holds the active
//!   alerts and silences. `live` sends the board to browsers too.
//! - `resources-history` stores past samples and alerts.
//! - `checks` joins the check results of all locations, and `uptime` computes the uptime of checks
//!   and hosts from history.
//! - `pings` passes the pings of jobs to the observer, and `replay` tests a threshold against
//!   history.
//! - `server` binds the ports, accepts connections, and starts and stops all tasks. `api` responds
//!   to requests from the `state`, and `assets` has the dashboard's files.
//! - `status_page_feed` keeps the status pages of `resources-status` current.
//! - `forecasts` estimates when disks will be full.
//! - `summary_digest` sends the uptime and those forecasts for the observer's summaries.
//! - `defaults` has the defaults and limits of the server.
//! - `relay` carries the connections of trackers to the broker.
//! - `access` checks who sends a request, against the users of `resources-accounts`. `security`
//!   checks the request's host name and origin.

mod access;
mod alerts;
mod alerts_feed;
mod api;
mod assets;
mod base_path;
mod checks;
#[cfg(any(test, feature = "test-support"))]
pub mod client;
mod command_line;
mod config;
mod defaults;
mod error;
mod feed;
mod fleet;
mod forecasts;
mod group_silences;
pub mod health;
mod live;
#[cfg(test)]
mod operation;
mod pings;
mod pipeline;
pub mod protocol;
mod redirect;
mod rejecter;
mod relay;
mod remedies;
mod replay;
mod security;
mod server;
mod service_metrics;
mod state;
mod status_page_feed;
mod summary_digest;
mod throttled_log;
mod uptime;

use resources_core::bus::Bus;
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;

pub use access::first_admin_code_in_log;
#[cfg(feature = "test-support")]
#[doc(hidden)]
pub use alerts_feed::test_support;
pub use api::{HostMetric, host_metrics};
pub use base_path::BasePath;
pub use command_line::CommandLine;
pub use config::{
    EditingArgs, HistoryArgs, HistoryStorage, INSTALLER_PORT, LoginArgs, LoginMode, OidcArgs,
    RelayArgs, Settings, StatusPageArgs, WebArgs, check_users_path, default_users,
};
pub use resources_status::{Pages as StatusPages, logo_files};
pub use security::{HostRule, Network, OriginRule};
pub use server::{Server, check_certificate};

/// For fuzzing only; may change at any time.
#[doc(hidden)]
pub mod fuzz {
    use std::net::IpAddr;

    use axum::http::{HeaderMap, HeaderName};

    use crate::access::forwarded;
    use crate::pings::output::BodyEnd;
    use crate::pings::request::{PingRequest, example_jobs};

    /// Parses a ping. The only job has the token `0123456789`. `query` is also the content type.
    pub fn ping(path: &str, query: &str, body: &[u8]) {
        if let Ok(request) = PingRequest::read(path, query, &example_jobs(&[("a", "0123456789")])) {
            let mut end = BodyEnd::default();
            end.push(body);
            drop(request.with_body(end, query.as_bytes()));
        }
    }

    /// Returns the client address of a request with these headers, and whether the client used
    /// HTTPS. Proxies in 10.0.0.0/8 are trusted. Returns `None` if one of the headers is not valid
    /// in HTTP.
    pub fn proxy_headers(lines: &[(&str, &[u8])]) -> Option<(IpAddr, bool)> {
        let mut headers = HeaderMap::new();
        for &(name, value) in lines {
            headers.append(name.parse::<HeaderName>().ok()?, value.try_into().ok()?);
        }
        let is_trusted = |address| matches!(address, IpAddr::V4(v4) if v4.octets()[0] == 10);
        let client = forwarded::client([10, 0, 0, 1].into(), &headers, is_trusted);
        Some((client, forwarded::is_https(&headers)))
    }
}

/// Binds and serves until `stop`; see [`Server`]. The bus stays open.
///
/// # Errors
/// When the address cannot be bound, or when a part of the service ends by itself.
pub async fn run(settings: Settings, bus: Bus, stop: CancellationToken) -> Result<(), Failure> {
    Server::bind(settings, bus).await?.run(stop).await
}
