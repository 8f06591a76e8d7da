//! The addresses from which the tracker reads: only those of its own machine.

use std::net::{Ipv4Addr, SocketAddr};

/// Reads `9100`, `localhost:9100` or `[::1]:9100`. No resolver is asked, as it could lead elsewhere.
pub(crate) fn address(text: &str) -> Option<SocketAddr> {
    let port = text.strip_prefix("localhost:").unwrap_or(text).parse::<u16>();
    let address = port.map(|port| (Ipv4Addr::LOCALHOST, port).into()).or_else(|_| text.parse());
    address.ok().filter(|it: &SocketAddr| it.ip().is_loopback() && it.port() != 0)
}
