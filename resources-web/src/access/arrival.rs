//! Where a request comes from, and whether others could read it on its way.

use std::net::{IpAddr, Ipv6Addr};

use axum::http::header::{ORIGIN, VIA};
use axum::http::{HeaderMap, HeaderValue};
use url::Url;

use super::NoVisitor;
use super::forwarded::{self, FORWARDED, FORWARDED_FOR, FORWARDED_PROTO, REAL_IP};
use crate::security::{Network, is_loopback};

/// The other end of a connection.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Peer {
    pub(crate) address: IpAddr,
    /// Whether the connection is encrypted.
    pub(crate) is_tls: bool,
}

/// The way of a request to this server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Way {
    /// It is for `localhost`, so it did not leave the machine of its sender.
    Local,
    /// It was encrypted.
    Https,
    /// Others on the way could read it.
    Plain,
}

/// How a request arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Arrival {
    pub(crate) way: Way,
    /// The address of the other end of the connection, which may be a proxy.
    pub(crate) peer: IpAddr,
    /// The address of the client, also behind a proxy that names it.
    pub(crate) client: IpAddr,
    /// Whether the other end is believed when it speaks for others, as a proxy does.
    pub(crate) is_trusted: bool,
    /// Whether it has the headers of a proxy, trusted or not.
    pub(crate) is_forwarded: bool,
    /// Whether it was sent on this machine, to `localhost`, with no sign of a proxy.
    pub(crate) is_direct: bool,
}

impl Arrival {
    /// `host` is the name by which the request addresses the server. Only proxies on this machine
    /// and in the `trusted` networks are believed.
    pub(crate) fn new(peer: Peer, host: &str, headers: &HeaderMap, trusted: &[Network]) -> Self {
        let address = peer.address.to_canonical();
        let is_proxy = |address: IpAddr| {
            address.is_loopback() || trusted.iter().any(|network| network.contains(address))
        };
        let is_trusted = is_proxy(address);
        let client =
            if is_trusted { forwarded::client(address, headers, is_proxy) } else { address };
        // A proxy speaks for others. One that sets none of these headers is only noticed when it
        // passes on their `Host`, or when a browser names its page, as it does with a password.
        let is_forwarded = [FORWARDED, FORWARDED_FOR, FORWARDED_PROTO, REAL_IP]
            .iter()
            .any(|name| headers.contains_key(name));
        let is_origin_local = headers.get(ORIGIN).is_none_or(is_local);
        let is_for_localhost = is_loopback(host) && is_origin_local && !is_forwarded;
        let names_proxy =
            headers.keys().any(|name| *name == VIA || name.as_str().starts_with("x-forwarded-"));
        let is_direct = is_for_localhost && address.is_loopback() && !names_proxy;
        let way = if peer.is_tls || (is_trusted && forwarded::is_https(headers)) {
            Way::Https
        } else if is_for_localhost {
            Way::Local
        } else {
            Way::Plain
        };
        Self { way, peer: address, client, is_trusted, is_forwarded, is_direct }
    }

    /// Fails if others on the network could read the request or its response.
    pub(crate) fn require_private(self) -> Result<(), NoVisitor> {
        match self.way {
            Way::Plain => Err(NoVisitor::NeedsHttps(self.peer)),
            Way::Local | Way::Https => Ok(()),
        }
    }
}

/// Whether a page was loaded from `localhost`.
fn is_local(origin: &HeaderValue) -> bool {
    let origin = origin.to_str().ok().and_then(|origin| Url::parse(origin).ok());
    origin.is_some_and(|origin| origin.host_str().is_some_and(is_loopback))
}

/// What one customer of a provider has: an IPv4 address, or up to a /48 of IPv6.
pub(crate) fn connection_of(address: IpAddr) -> IpAddr {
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

    fn arrival(peer: &str, is_tls: bool, host: &str, headers: &[(HeaderName, &str)]) -> Arrival {
        let headers = headers.iter().map(|(name, value)| (name.clone(), value.parse().unwrap()));
        let peer = Peer { address: peer.parse().unwrap(), is_tls };
        let trusted = [Network::parse("172.16.0.0/12").unwrap()];
        Arrival::new(peer, host, &headers.collect(), &trusted)
    }

    #[test]
    fn only_https_and_localhost_are_private() {
        let https = [(FORWARDED_PROTO, "https")];
        let wss = [(FORWARDED_PROTO, "wss")];
        let http = [(FORWARDED_PROTO, "http")];
        let for_other = [(FORWARDED_FOR, REMOTE)];
        let own_origin = [(ORIGIN, "http://localhost:8888")];
        let other_origin = [(ORIGIN, "http://dashboard.example.com")];
        for (peer, is_tls, host, headers, way) in [
            (LOOPBACK, false, "localhost", &[][..], Way::Local),
            ("::1", false, "[::1]", &[], Way::Local),
            ("::ffff:127.0.0.1", false, "127.0.0.1", &[], Way::Local),
            (REMOTE, true, "dashboard.example.com", &[], Way::Https),
            (REMOTE, false, "dashboard.example.com", &[], Way::Plain),
            // Anybody can write these.
            (REMOTE, false, "localhost", &https, Way::Plain),
            // A proxy on this machine.
            (LOOPBACK, false, "dashboard.example.com", &https, Way::Https),
            (LOOPBACK, false, "dashboard.example.com", &wss, Way::Https),
            (LOOPBACK, false, "dashboard.example.com", &http, Way::Plain),
            (LOOPBACK, false, "dashboard.example.com", &[], Way::Plain),
            (LOOPBACK, false, "localhost", &for_other, Way::Plain),
            // One that says nothing of its clients.
            (LOOPBACK, false, "127.0.0.1", &own_origin, Way::Local),
            (LOOPBACK, false, "127.0.0.1", &other_origin, Way::Plain),
            // The machine around a container, and a proxy that is trusted.
            (REMOTE, false, "localhost", &[], Way::Local),
            ("172.18.0.1", false, "dashboard.example.com", &https, Way::Https),
        ] {
            let found = arrival(peer, is_tls, host, headers).way;
            assert_eq!(found, way, "{peer} {is_tls} {host} {headers:?}");
        }
    }

    #[test]
    fn a_direct_request_comes_from_this_machine_without_a_proxy() {
        let is_direct = |peer, host, headers: &[(HeaderName, &str)]| {
            arrival(peer, false, host, headers).is_direct
        };
        assert!(is_direct(LOOPBACK, "localhost", &[(ORIGIN, "http://localhost:8888")]));
        assert!(arrival("::1", true, "[::1]", &[]).is_direct);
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
            assert!(!is_direct(LOOPBACK, "localhost", std::slice::from_ref(&header)), "{header:?}");
        }
    }

    #[test]
    fn only_a_trusted_proxy_may_name_the_client() {
        for (list, named) in
            [("198.51.100.1, 192.0.2.9", "192.0.2.9"), ("::ffff:192.0.2.9", "192.0.2.9")]
        {
            let client = |peer| arrival(peer, false, "a", &[(FORWARDED_FOR, list)]).client;
            assert_eq!(client(LOOPBACK).to_string(), named);
            assert_eq!(client(REMOTE).to_string(), REMOTE);
        }
    }

    #[test]
    fn a_network_of_ipv6_counts_as_one_client() {
        let connection = |text: &str| connection_of(text.parse().unwrap()).to_string();
        assert_eq!(connection("2001:db8:1:2:3:4:5:6"), "2001:db8:1::");
        assert_eq!(connection("192.0.2.7"), "192.0.2.7");
    }
}
