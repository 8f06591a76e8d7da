//! The dashboard of Resources: the current state of every host over HTTP and WebSocket, and the page
//! that shows it. `docs/reference/routes.md` describes every route, [`protocol`] the WebSocket.
//!
//! - `feed` applies analyses from the broker to the `fleet`, the current state of all hosts.
//! - `live` sends it to every browser: a snapshot, then the changes, serialised once for all.
//! - `pipeline` watches whether analyses arrive.
//! - `alerts_feed` applies the stream of alerts to the board of `alerts`, which `live` sends too.
//! - `resources-history` stores what the fleet forgets, and alerts.
//! - `checks` joins the checks of all places; `uptime` computes that of checks and hosts from history.
//! - `server` binds, accepts, checks and stops. `api` answers requests from the `state`, and `assets`
//!   has the page.
//! - `resources-status` is the public page, which `status_page_feed` renders ahead.
//! - `defaults` has the defaults and limits of the server.
//! - `resources-accounts` has users and single sign-on.
//! - `relay` carries the connections of trackers to the broker.
//! - `access` checks who sends a request, by the file of users. `security` checks which server and
//!   which page it is for.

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
pub mod health;
mod live;
#[cfg(test)]
mod operation;
mod pings;
mod pipeline;
pub mod protocol;
mod rejecter;
mod relay;
mod remedies;
mod replay;
mod security;
mod seldom_log;
mod server;
mod state;
mod status_page_feed;
mod uptime;

use resources_core::bus::Bus;
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;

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
pub use resources_status::logo_file;
pub use security::{HostRule, Network, OriginRule};
pub use server::{Server, check_certificate};

/// For fuzzing only; may change at any time.
#[doc(hidden)]
pub mod fuzz {
    use std::net::IpAddr;

    use axum::http::{HeaderMap, HeaderName};

    use crate::access::forwarded;
    use crate::pings::request::{BodyEnd, PingRequest, example_jobs};

    /// Reads a ping. The only job has the token `0123456789`.
    pub fn ping(path: &str, query: &str, body: &[u8]) {
        if let Ok(request) = PingRequest::read(path, query, &example_jobs(&[("a", "0123456789")])) {
            let mut end = BodyEnd::default();
            end.push(body);
            drop(request.with_body(end));
        }
    }

    /// The client of a request with these headers, and whether it used HTTPS. Proxies are in
    /// 10.0.0.0/8. `None` when HTTP does not allow one of the headers.
    #[must_use]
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
