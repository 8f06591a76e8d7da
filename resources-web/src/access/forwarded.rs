//! Reads the client's address and scheme from the headers of reverse proxies. It does no I/O.

use std::net::{IpAddr, SocketAddr};

use axum::http::{HeaderMap, HeaderName};

pub(super) const FORWARDED: HeaderName = HeaderName::from_static("forwarded");
pub(super) const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
pub(super) const FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");
pub(super) const REAL_IP: HeaderName = HeaderName::from_static("x-real-ip");

/// The client of a request that came from the trusted proxy `peer`.
///
/// Each proxy appends the address that it saw. So the list is read from its end, up to the first
/// address that is not a trusted proxy; the client may have forged everything before that.
pub(crate) fn client(
    peer: IpAddr,
    headers: &HeaderMap,
    is_trusted: impl Fn(IpAddr) -> bool,
) -> IpAddr {
    let lists = [
        elements(headers, &FORWARDED_FOR),
        parameters(headers, "for"),
        elements(headers, &REAL_IP),
    ];
    let hops = lists.into_iter().find(|list| !list.is_empty()).unwrap_or_default();
    let mut client = peer;
    // nginx writes `unix:` for a proxy that connects through a Unix socket.
    for hop in hops.iter().rev().filter(|hop| *hop != "unix:") {
        let Some(address) = address(hop) else { break };
        client = address;
        if !is_trusted(address) {
            break;
        }
    }
    client
}

/// Whether the browser used HTTPS. With several proxies, the entry of the first one decides.
pub(crate) fn is_https(headers: &HeaderMap) -> bool {
    let schemes =
        elements(headers, &FORWARDED_PROTO).into_iter().chain(parameters(headers, "proto"));
    // For a WebSocket, some proxies send `wss` instead of `https`.
    schemes
        .take(1)
        .any(|scheme| ["https", "wss"].iter().any(|tls| scheme.eq_ignore_ascii_case(tls)))
}

/// Returns the comma-separated elements of all lines of a header.
fn elements(headers: &HeaderMap, name: &HeaderName) -> Vec<String> {
    // Decode lossily, so that a client's invalid bytes cannot hide what the proxy appended to the
    // same line.
    let lines = headers.get_all(name).iter().map(|line| String::from_utf8_lossy(line.as_bytes()));
    let list = lines.collect::<Vec<_>>().join(",");
    list.split(',').map(str::trim).filter(|one| !one.is_empty()).map(str::to_owned).collect()
}

/// The values of one parameter in `Forwarded` (RFC 7239).
fn parameters(headers: &HeaderMap, name: &str) -> Vec<String> {
    let elements = elements(headers, &FORWARDED);
    let pairs =
        elements.iter().flat_map(|one| one.split(';')).filter_map(|one| one.split_once('='));
    let named = pairs.filter(|(given, _)| given.trim().eq_ignore_ascii_case(name));
    named.map(|(_, value)| value.trim().trim_matches('"').to_owned()).collect()
}

/// Parses an IP address, with or without brackets and a port.
fn address(text: &str) -> Option<IpAddr> {
    let bare = text.trim_matches(['[', ']']).parse::<IpAddr>();
    let address = bare.or_else(|_| text.parse::<SocketAddr>().map(|address| address.ip())).ok()?;
    // A dual-stack proxy maps IPv4 clients into IPv6, where they would all count as one network.
    Some(address.to_canonical())
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;
    use proptest::prelude::*;
    use proptest::test_runner::{Config, RngSeed};

    use super::*;

    fn headers(lines: &[(HeaderName, &str)]) -> HeaderMap {
        let value = |text: &str| HeaderValue::from_bytes(text.as_bytes()).unwrap();
        lines.iter().map(|(name, text)| (name.clone(), value(text))).collect()
    }

    /// Proxies are in 10.0.0.0/8.
    fn client_of(lines: &[(HeaderName, &str)]) -> String {
        let is_trusted = |address: IpAddr| address.to_string().starts_with("10.");
        client([10, 0, 0, 1].into(), &headers(lines), is_trusted).to_string()
    }

    #[test]
    fn the_client_is_the_last_address_that_is_no_trusted_proxy() {
        for (name, list, expected) in [
            (FORWARDED_FOR, "198.51.100.1, 192.0.2.7, 10.0.0.3,10.0.0.2", "192.0.2.7"),
            (FORWARDED_FOR, "192.0.2.7:51234, 10.0.0.2:80, unix:", "192.0.2.7"),
            (FORWARDED_FOR, "[2001:db8::7]:51234", "2001:db8::7"),
            (FORWARDED_FOR, "10.0.0.3, 10.0.0.2", "10.0.0.3"),
            (FORWARDED_FOR, "192.0.2.7, unknown, 10.0.0.2", "10.0.0.2"),
            (FORWARDED, "For=\"[2001:db8::7]\";proto=https, for=10.0.0.2", "2001:db8::7"),
            (REAL_IP, "192.0.2.7", "192.0.2.7"),
        ] {
            assert_eq!(client_of(&[(name, list)]), expected, "{list}");
        }
        let lines = [(FORWARDED_FOR, "192.0.2.7"), (FORWARDED_FOR, "10.0.0.2"), (REAL_IP, "::2")];
        assert_eq!(client_of(&lines), "192.0.2.7");
    }

    #[test]
    fn the_first_proxy_says_whether_the_browser_used_https() {
        assert!(is_https(&headers(&[(FORWARDED_PROTO, "https, http")])));
        assert!(is_https(&headers(&[(FORWARDED, "for=192.0.2.7;proto=https")])));
        assert!(!is_https(&headers(&[(FORWARDED_PROTO, "http,https")])));
        assert!(!is_https(&headers(&[(FORWARDED_PROTO, "http"), (FORWARDED, "proto=https")])));
    }

    /// Fragments of the headers' syntax, and bytes that are not UTF-8.
    const PIECES: &[&[u8]] = &[
        b"for=",
        b"proto=https",
        b"10.0.0.9",
        b"198.51.100.1",
        b"::1",
        b"unix:",
        b":80",
        b"[",
        b"]",
        b"\"",
        b"\\",
        b",",
        b";",
        b"=",
        b" ",
        b"\t",
        b"\xff",
        b"\xe2\x80",
    ];

    proptest! {
        #![proptest_config(Config { rng_seed: RngSeed::Fixed(1), ..Config::default() })]

        #[test]
        fn nothing_that_a_client_sends_changes_its_address(sent in "\\PC{0,40}") {
            let list = format!("{sent}, 192.0.2.7, 10.0.0.2");
            prop_assert_eq!(client_of(&[(FORWARDED_FOR, &list), (FORWARDED, &sent)]), "192.0.2.7");
        }

        #[test]
        fn no_bytes_hide_what_a_proxy_appends_to_any_header(
            pieces in prop::collection::vec(prop::sample::select(PIECES), 0..12),
        ) {
            let sent = pieces.concat();
            for (name, appended) in [
                (FORWARDED_FOR, ", 192.0.2.7"),
                (FORWARDED, ", for=192.0.2.7;proto=http"),
                (REAL_IP, ", 192.0.2.7"),
            ] {
                let line = [&sent, appended.as_bytes()].concat();
                let lines = [(name.as_str(), &*line), ("x-forwarded-proto", b"http")];
                let read = crate::fuzz::proxy_headers(&lines);
                prop_assert_eq!(read, Some(([192, 0, 2, 7].into(), false)));
            }
        }
    }
}
