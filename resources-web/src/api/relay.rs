//! Handles `/relay`: decides which requests are relayed, and whether they go to the broker or to
//! the installer.
//!
//! The relay lets hosts that can only use HTTPS reach the hub through the dashboard's port.

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::http::StatusCode;
use axum::http::header::ORIGIN;

use super::request::PublicContext;
use crate::config::RelayTarget;
use crate::error::{ApiError, ApiResult};
#[cfg(test)]
use crate::operation::Operation;
use crate::relay::installer;

pub(super) async fn relay(
    cx: PublicContext,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> ApiResult {
    let args = &cx.state.settings.args.relay;
    let Some(broker) = &args.relay else {
        return Err(ApiError::not_found(
            "the relay is off; on the hub, run `sudo resources setup --relay`",
        ));
    };
    // Only browsers send `Origin`. Without this check, any web page could use a visitor's browser
    // to reach a broker in a private network.
    if cx.headers.contains_key(ORIGIN) {
        return Err(ApiError::new(
            StatusCode::FORBIDDEN,
            "the relay is for trackers, not for pages",
        ));
    }
    let slot = match cx.state.relay.slots.take(cx.connection.client) {
        Ok(slot) => slot,
        Err(full) => return Ok(cx.state.relay.reject(full, cx.connection)),
    };
    // A tracker asks for a WebSocket. A plain request with a query is a host that downloads the
    // installer.
    match (upgrade, &cx.raw_query) {
        (Ok(upgrade), _) => {
            cx.state.relay.open(broker, upgrade, slot, cx.state.closing.clone()).await
        }
        (Err(_), Some(query)) => {
            let target = RelayTarget { port: args.relay_installer_port, ..broker.clone() };
            installer::fetch(&target, query, slot).await
        }
        (Err(_), None) => Err(ApiError::bad_request(
            "a WebSocket is expected; each reverse proxy must pass on the headers Upgrade and Connection",
        )),
    }
}

#[cfg(test)]
pub(super) fn describe() -> Operation {
    Operation::new(
        "With `--relay`: a WebSocket that tunnels a tracker's TLS connection to the broker.",
    )
    .details(
        "Binary frames carry the connection. A request without a WebSocket upgrade \
         downloads the installer: its query is forwarded to a running `resources host \
         add --via`.",
    )
    .status(101, "The connection is now a WebSocket.")
    .status(200, "The response of `resources host add`.")
    .content::<String>(200, "application/octet-stream")
    .status(400, "The request has neither an upgrade nor a query.")
    .status(403, "The request comes from a web page.")
    .status(404, "The relay is off, or no `resources host add --via` is running.")
    .status(429, "This address has too many connections; see `Retry-After`.")
    .status(502, "The broker cannot be reached.")
    .status(503, "The relay is full.")
}
