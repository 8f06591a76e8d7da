//! Protects against DNS rebinding and cross-site requests, by checking the `Host` and `Origin`
//! headers of each request.
//!
//! A misconfigured reverse proxy fails the same checks, so the errors and log lines also say how to
//! fix the proxy.

mod headers;
mod network;

use std::sync::Arc;

use axum::extract::Request;
use axum::http::header::{HOST, ORIGIN, SEC_WEBSOCKET_KEY};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderName, HeaderValue};

use crate::error::{ApiError, ApiResult};
use crate::throttled_log::ThrottledLog;
pub(crate) use headers::add_headers;
pub use network::Network;

pub(crate) use resources_service::origin::is_loopback;
pub use resources_service::origin::{HostRule, OriginRule};

/// The first byte of a TLS connection. A plain HTTP request begins with a letter.
pub(crate) const TLS_HANDSHAKE: u8 = 0x16;

/// The host names and origins that the server accepts.
#[derive(Debug, Clone)]
pub(crate) struct RequestGuard {
    /// Whether the server listens on a loopback address. It then accepts only loopback names and
    /// `hosts`.
    loopback: bool,
    hosts: Vec<HostRule>,
    origins: Vec<OriginRule>,
    pub(crate) proxy_warnings: Arc<ProxyWarnings>,
}

impl RequestGuard {
    /// `hosts` and `origins` are allowed besides the server's own.
    pub(crate) fn new(loopback: bool, hosts: Vec<HostRule>, origins: Vec<OriginRule>) -> Self {
        Self { loopback, hosts, origins, proxy_warnings: Arc::default() }
    }

    /// Checks the name by which a request addresses the server. In DNS rebinding, an attacker
    /// points their own domain at this server, so that the browser treats the server as part of the
    /// attacker's origin. Only the `Host` header reveals that.
    pub(crate) fn allows_host(&self, host: &str) -> bool {
        let any_name = !self.loopback && self.hosts.is_empty();
        any_name || is_loopback(host) || self.hosts.iter().any(|rule| rule.allows(host))
    }

    /// Checks the web page that a request comes from. Browsers let any page connect anywhere, but
    /// name the page in the `Origin` header. Other programs send no such header, and are accepted.
    /// `is_https` says whether the request came over HTTPS.
    ///
    /// # Errors
    /// If the origin is invalid or foreign. The message about a foreign origin is also logged.
    pub(crate) fn check_origin(&self, headers: &HeaderMap, is_https: bool) -> Result<(), String> {
        if !headers.contains_key(ORIGIN) {
            return Ok(());
        }
        let text = |name| single_header(headers, name).and_then(|value| value.to_str().ok());
        let Some(origin) = text(&ORIGIN).and_then(|origin| OriginRule::parse(origin).ok()) else {
            return Err(
                "pages without a valid origin may not connect; allow the origin of a page \
                        with --allowed-origin"
                    .to_owned(),
            );
        };
        let host = text(&HOST).unwrap_or_default();
        if origin.is_of(host, is_https) || self.origins.contains(&origin) {
            return Ok(());
        }
        let cause = if origin.is_of(host, false) {
            "the reverse proxy says that the request came over HTTPS, but the dashboard came over HTTP: correct \
             its X-Forwarded-Proto"
        } else if origin.has_name_of(host) {
            "a reverse proxy that drops or changes the port must pass Host on as the browser sent it \
             (nginx: proxy_set_header Host $http_host)"
        } else {
            "a reverse proxy must pass Host on as the browser sent it (nginx: proxy_set_header Host \
             $http_host)"
        };
        let message = format!(
            "the dashboard has the origin {origin}, but its request arrives with the Host {host}; \
             {cause}, or allow this origin with --allowed-origin if the dashboard is yours"
        );
        self.proxy_warnings.foreign_origin(&message);
        Err(message)
    }
}

const NO_UPGRADE: &str = "a reverse proxy between browser and server does not pass WebSockets on; let it \
    forward the headers Upgrade and Connection over HTTP/1.1 (nginx: proxy_http_version 1.1; \
    proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade)";

/// Logs the likely reverse proxy problem when a dashboard cannot connect.
#[derive(Debug, Default)]
pub(crate) struct ProxyWarnings {
    origin: ThrottledLog,
    upgrade: ThrottledLog,
}

impl ProxyWarnings {
    fn foreign_origin(&self, message: &str) {
        log(&self.origin, message);
    }

    /// Diagnoses a request for `/ws` that asks for no upgrade. If it still has a WebSocket key, a
    /// proxy has dropped `Upgrade`.
    pub(crate) fn no_upgrade(&self, headers: &HeaderMap) -> Option<&'static str> {
        let is_dropped = headers.contains_key(SEC_WEBSOCKET_KEY);
        is_dropped.then(|| self.dropped_upgrade())
    }

    /// Logs that a proxy does not forward WebSockets, and returns that message.
    pub(crate) fn dropped_upgrade(&self) -> &'static str {
        log(&self.upgrade, NO_UPGRADE);
        NO_UPGRADE
    }
}

fn log(log: &ThrottledLog, message: &str) {
    log.warn("a page cannot connect", message);
}

/// The name and port by which a request addresses this server.
///
/// # Errors
/// 400 if the request has no valid `Host` header, or more than one.
pub(crate) fn authority(request: &Request) -> ApiResult<Authority> {
    if let Some(authority) = request.uri().authority() {
        return Ok(authority.clone());
    }
    let host = single_header(request.headers(), &HOST)
        .ok_or_else(|| ApiError::bad_request("exactly one Host header is needed"))?;
    Authority::try_from(host.as_bytes())
        .map_err(|_| ApiError::bad_request("the Host header does not parse"))
}

/// The value of a header that occurs exactly once.
pub(crate) fn single_header<'a>(
    headers: &'a HeaderMap,
    name: &HeaderName,
) -> Option<&'a HeaderValue> {
    let mut values = headers.get_all(name).iter();
    let first = values.next();
    first.filter(|_| values.next().is_none())
}

#[cfg(test)]
mod tests;
