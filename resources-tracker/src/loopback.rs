//! Parses the addresses of exporters and NUT servers. The tracker reads only from its own host.

use std::net::{Ipv4Addr, SocketAddr};

/// Parses `9100`, `localhost:9100` or `[::1]:9100`. Names are never resolved, as they could lead to
/// another host.
pub(crate) fn address(text: &str) -> Option<SocketAddr> {
    let port = text.strip_prefix("localhost:").unwrap_or(text).parse::<u16>();
    let address = port.map(|port| (Ipv4Addr::LOCALHOST, port).into()).or_else(|_| text.parse());
    address.ok().filter(|it: &SocketAddr| it.ip().is_loopback() && it.port() != 0)
}
