//! Determines the client of a request, and whether others on the network could read the request.

use std::net::{IpAddr, Ipv6Addr};

use axum::http::header::{ORIGIN, VIA};
use axum::http::{HeaderMap, HeaderValue};
use url::Url;

use super::AuthError;
use super::forwarded::{self, FORWARDED, FORWARDED_FOR, FORWARDED_PROTO, REAL_IP};
use crate::config::NAME_IN_COMPOSE;
use crate::security::{Network, is_loopback};

/// The other end of a connection.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Peer {
    pub(crate) address: IpAddr,
    /// Whether the connection is encrypted.
    pub(crate) is_tls: bool,
    /// Whether the other end is known to belong to the server's owner.
    pub(crate) is_owner: bool,
}

/// How well a request was protected on its way to this server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Transport {
    /// The request is for `localhost`, so it did not leave its sender's host.
    Local,
    /// The request was encrypted, up to this server or a trusted reverse proxy.
    Https,
    /// Others on the network could read the request.
    Plain,
}

/// Where a request comes from, and how it reached the server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ConnectionInfo {
    pub(crate) transport: Transport,
    /// The address of the other end of the connection, which may be a proxy.
    pub(crate) peer: IpAddr,
    /// The address of the client, also behind a proxy that names it.
    pub(crate) client: IpAddr,
    /// Whether the peer is a trusted proxy, whose headers about the client are accepted.
    pub(crate) is_trusted: bool,
    /// Whether the request has the headers of a reverse proxy, trusted or not.
    pub(crate) is_forwarded: bool,
    /// Whether the request was sent from this host to `localhost`, and has no header of a proxy.
    pub(crate) is_direct: bool,
    /// Whether the request is for `localhost` or the server's name in Compose, and has no header of
    /// a proxy. A container cannot tell more, as its host does not connect from a loopback address.
    pub(crate) is_direct_to_container: bool,
    /// Whether the request is direct, and its connection belongs to the server's owner.
    pub(crate) is_owner: bool,
}

impl ConnectionInfo {
    /// `host` is the name by which the request addresses the server. Only proxies on this host and
    /// in the `trusted` networks are trusted.
    pub(crate) fn new(peer: Peer, host: &str, headers: &HeaderMap, trusted: &[Network]) -> Self {
        let address = peer.address.to_canonical();
        let is_proxy = |address: IpAddr| {
            address.is_loopback() || trusted.iter().any(|network| network.contains(address))
        };
        let is_trusted = is_proxy(address);
        let client =
            if is_trusted { forwarded::client(address, headers, is_proxy) } else { address };
        // A request through a proxy is not local, even if it is for `localhost`. A proxy that sets
        // none of these headers is noticed only if it forwards the client's `Host`, or if the
        // browser sends `Origin`, as it does when it posts a password.
        let is_forwarded = [FORWARDED, FORWARDED_FOR, FORWARDED_PROTO, REAL_IP]
            .iter()
            .any(|name| headers.contains_key(name));
        let is_origin_local = headers.get(ORIGIN).is_none_or(is_local);
        let is_for_localhost = is_loopback(host) && is_origin_local && !is_forwarded;
        let names_proxy =
            headers.keys().any(|name| *name == VIA || name.as_str().starts_with("x-forwarded-"));
        let has_no_proxy = is_origin_local && !is_forwarded && !names_proxy;
        let is_direct = has_no_proxy && is_loopback(host) && address.is_loopback();
        let transport = if peer.is_tls || (is_trusted && forwarded::is_https(headers)) {
            Transport::Https
        } else if is_for_localhost {
            Transport::Local
        } else {
            Transport::Plain
        };
        Self {
            transport,
            peer: address,
            client,
            is_trusted,
            is_forwarded,
            is_direct,
            is_direct_to_container: has_no_proxy && (is_loopback(host) || host == NAME_IN_COMPOSE),
            is_owner: is_direct && peer.is_owner,
        }
    }

    /// Refuses passwords over plain HTTP from other computers: fails if others on the network could
    /// read the request or its response.
    pub(crate) fn require_private(self) -> Result<(), AuthError> {
        match self.transport {
            Transport::Plain => Err(AuthError::NeedsHttps(self.peer)),
            Transport::Local | Transport::Https => Ok(()),
        }
    }
}

/// Whether an `Origin` header names `localhost`.
fn is_local(origin: &HeaderValue) -> bool {
    let origin = origin.to_str().ok().and_then(|origin| Url::parse(origin).ok());
    origin.is_some_and(|origin| origin.host_str().is_some_and(is_loopback))
}

/// The network that counts as one client for rate limits: an IPv4 address, or the /48 of IPv6 that
/// one customer of an ISP may have.
pub(crate) fn client_network(address: IpAddr) -> IpAddr {
    match address {
        IpAddr::V4(_) => address,
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 80 << 80).into(),
    }
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderName;

    use super::*;

    const LOOPBACK: &str = "127.0.0.1";
    const REMOTE: &str = "192.0.2.7";

    fn connection_info(
        peer: &str,
        is_tls: bool,
        host: &str,
        headers: &[(HeaderName, &str)],
    ) -> ConnectionInfo {
        let headers = headers.iter().map(|(name, value)| (name.clone(), value.parse().unwrap()));
        let peer = Peer { address: peer.parse().unwrap(), is_tls, is_owner: true };
        let trusted = [Network::parse("172.16.0.0/12").unwrap()];
        ConnectionInfo::new(peer, host, &headers.collect(), &trusted)
    }

    #[test]
    fn only_https_and_localhost_are_private() {
        let https = [(FORWARDED_PROTO, "https")];
        let wss = [(FORWARDED_PROTO, "wss")];
        let http = [(FORWARDED_PROTO, "http")];
        let for_other = [(FORWARDED_FOR, REMOTE)];
        let own_origin = [(ORIGIN, "http://localhost:8888")];
        let other_origin = [(ORIGIN, "http://dashboard.example.com")];
        for (peer, is_tls, host, headers, transport) in [
            (LOOPBACK, false, "localhost", &[][..], Transport::Local),
            ("::1", false, "[::1]", &[], Transport::Local),
            ("::ffff:127.0.0.1", false, "127.0.0.1", &[], Transport::Local),
            (REMOTE, true, "dashboard.example.com", &[], Transport::Https),
            (REMOTE, false, "dashboard.example.com", &[], Transport::Plain),
            // Anybody can forge these headers.
            (REMOTE, false, "localhost", &https, Transport::Plain),
            // A proxy on this host.
            (LOOPBACK, false, "dashboard.example.com", &https, Transport::Https),
            (LOOPBACK, false, "dashboard.example.com", &wss, Transport::Https),
            (LOOPBACK, false, "dashboard.example.com", &http, Transport::Plain),
            (LOOPBACK, false, "dashboard.example.com", &[], Transport::Plain),
            (LOOPBACK, false, "localhost", &for_other, Transport::Plain),
            // A proxy that sets no headers about its clients.
            (LOOPBACK, false, "127.0.0.1", &own_origin, Transport::Local),
            (LOOPBACK, false, "127.0.0.1", &other_origin, Transport::Plain),
            // The host of a container, and a trusted proxy.
            (REMOTE, false, "localhost", &[], Transport::Local),
            ("172.18.0.1", false, "dashboard.example.com", &https, Transport::Https),
        ] {
            let found = connection_info(peer, is_tls, host, headers).transport;
            assert_eq!(found, transport, "{peer} {is_tls} {host} {headers:?}");
        }
    }

    #[test]
    fn a_direct_request_comes_from_this_host_without_a_proxy() {
        let is_direct = |peer, host, headers: &[(HeaderName, &str)]| {
            connection_info(peer, false, host, headers).is_direct
        };
        assert!(is_direct(LOOPBACK, "localhost", &[(ORIGIN, "http://localhost:8888")]));
        assert!(connection_info("::1", true, "[::1]", &[]).is_direct);
        assert!(!is_direct(REMOTE, "localhost", &[]));
        assert!(!is_direct(LOOPBACK, "dashboard.example.com", &[]));
        for header in [
            (ORIGIN, "http://dashboard.example.com"),
            (FORWARDED_FOR, LOOPBACK),
            (FORWARDED_PROTO, "https"),
            (FORWARDED, "for=127.0.0.1"),
            (REAL_IP, LOOPBACK),
            (VIA, "1.1 Caddy"),
            (HeaderName::from_static("x-forwarded-host"), "dashboard.example.com"),
        ] {
            let found =
                connection_info(LOOPBACK, false, "localhost", std::slice::from_ref(&header));
            assert!(
                !(found.is_direct || found.is_direct_to_container || found.is_owner),
                "{header:?}"
            );
        }
    }

    #[test]
    fn only_a_trusted_proxy_may_name_the_client() {
        for (list, named) in
            [("198.51.100.1, 192.0.2.9", "192.0.2.9"), ("::ffff:192.0.2.9", "192.0.2.9")]
        {
            let client = |peer| connection_info(peer, false, "a", &[(FORWARDED_FOR, list)]).client;
            assert_eq!(client(LOOPBACK).to_string(), named);
            assert_eq!(client(REMOTE).to_string(), REMOTE);
        }
    }

    #[test]
    fn a_network_of_ipv6_counts_as_one_client() {
        let network = |text: &str| client_network(text.parse().unwrap()).to_string();
        assert_eq!(network("2001:db8:1:2:3:4:5:6"), "2001:db8:1::");
        assert_eq!(network("192.0.2.7"), "192.0.2.7");
    }
}
