//! Finds and validates the address by which other hosts reach this hub.

use std::ffi::OsStr;
use std::fs;
use std::net::{IpAddr, Ipv6Addr};
use std::path::Path;

use sysinfo::Networks;

/// The placeholder in an install command when the hub's address is unknown.
pub(crate) const UNKNOWN: &str = "HUB";

/// The destination of the default route in `/proc/net/ipv6_route`, with the length of its prefix.
const IPV6_DEFAULT: &str = "00000000000000000000000000000000 00 ";

/// The IP address of the interface that leads to other networks. Returns `None` if it is unclear
/// which interface that is. Also returns `None` inside a container, because other hosts cannot
/// reach a container's address.
pub(crate) fn local_ip() -> Option<IpAddr> {
    if Path::new("/.dockerenv").exists() || Path::new("/run/.containerenv").exists() {
        return None;
    }
    let [routes, ipv6_routes] = ["/proc/net/route", "/proc/net/ipv6_route"]
        .map(|path| fs::read_to_string(path).unwrap_or_default());
    let networks = Networks::new_with_refreshed_list().ok()?;
    let addresses: Vec<_> = networks
        .iter()
        .flat_map(|(name, data)| {
            data.ip_networks().iter().map(move |one| (name.as_os_str(), one.addr))
        })
        .filter(|(_, address)| is_reachable(*address))
        .collect();
    choose(&addresses, default_interface(&routes, &ipv6_routes).map(OsStr::new))
}

/// Picks an address on the interface of the default route. Without a default route there must be
/// exactly one interface, because one of several might only lead to local containers.
fn choose(addresses: &[(&OsStr, IpAddr)], default: Option<&OsStr>) -> Option<IpAddr> {
    let (first, _) = *addresses.first()?;
    let is_only = addresses.iter().all(|(name, _)| *name == first);
    let interface = default.or_else(|| is_only.then_some(first))?;
    // `min` prefers IPv4, which sorts before IPv6.
    addresses.iter().filter(|(name, _)| *name == interface).map(|(_, address)| *address).min()
}

/// The interface of the default route in `/proc/net/route`, or else in `/proc/net/ipv6_route`.
fn default_interface<'a>(routes: &'a str, ipv6_routes: &'a str) -> Option<&'a str> {
    let ipv4 = routes.lines().skip(1).find_map(|line| {
        let mut fields = line.split_whitespace();
        let (interface, destination) = (fields.next()?, fields.next()?);
        (destination == "00000000").then_some(interface)
    });
    // An IPv6 default route over `lo` means that there is no real one.
    let ipv6 = || {
        let mut defaults = ipv6_routes.lines().filter(|line| line.starts_with(IPV6_DEFAULT));
        defaults.find_map(|line| line.split_whitespace().next_back().filter(|name| *name != "lo"))
    };
    ipv4.or_else(ipv6)
}

fn is_reachable(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => !address.is_loopback() && !address.is_link_local(),
        IpAddr::V6(address) => !address.is_loopback() && !address.is_unicast_link_local(),
    }
}

/// Formats `address` for a URL, with brackets around an IPv6 address.
pub(crate) fn for_url(address: &str) -> String {
    match address.parse::<Ipv6Addr>() {
        Ok(address) => format!("[{address}]"),
        Err(_) => address.to_owned(),
    }
}

/// Parses a hostname or an IP address without a port, and converts it to lowercase.
pub(crate) fn parse(text: &str) -> Result<String, &'static str> {
    let text = text.trim_start_matches('[').trim_end_matches(']');
    let is_name = !text.strip_suffix('.').unwrap_or(text).split('.').any(str::is_empty)
        && text.len() <= 253
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte));
    if is_name || text.parse::<IpAddr>().is_ok() {
        Ok(text.to_ascii_lowercase())
    } else {
        Err("write a name or an address, such as hub.example.com or 192.0.2.1")
    }
}

/// A stricter [`parse`] for untrusted input that goes into an install command and a certificate. It
/// accepts only a usable IP address or a valid DNS name.
pub(crate) fn strict(text: &str) -> Option<String> {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len()) && !label.starts_with('-') && !label.ends_with('-')
    };
    // Clients would interpret a name such as `10.1` as an IP address.
    let is_name = |name: &str| {
        let last = name.rsplit('.').next().unwrap_or_default();
        name.split('.').all(is_label) && !last.bytes().all(|byte| byte.is_ascii_digit())
    };
    let is_usable = |address: &String| match address.parse::<IpAddr>() {
        Ok(address) => !address.is_unspecified() && !address.is_multicast(),
        Err(_) => is_name(address),
    };
    parse(text.trim()).ok().filter(is_usable)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_route_names_the_interface() {
        let head = "Iface\tDestination\tGateway\n";
        let ipv4 = format!("{head}br0\t000011AC\t00000000\neth1\t00000000\t010011AC\n");
        let zeros = "0".repeat(32);
        let none =
            format!("{zeros} 00 {zeros} 00 {zeros} ffffffff 00000001 00000000 00200200 lo\n");
        let docker = format!("fd{} 40 {zeros} 00 {zeros} docker0\n", "0".repeat(30));
        let ipv6 = format!("{docker}{none}{zeros} 00 {zeros} 00 {zeros}     eth0\n");
        assert_eq!(default_interface(&ipv4, &ipv6), Some("eth1"));
        assert_eq!(default_interface(head, &ipv6), Some("eth0"));
        assert_eq!(default_interface(head, &none), None);
    }

    #[test]
    fn without_a_default_route_only_a_single_interface_is_used() {
        let address = |interface: &'static str, text: &str| {
            (OsStr::new(interface), text.parse::<IpAddr>().unwrap())
        };
        let docker = address("docker0", "172.17.0.1");
        let [ipv6, ipv4] = ["2001:db8::1", "192.0.2.1"].map(|text| address("eth0", text));
        let eth0 = Some(OsStr::new("eth0"));
        assert_eq!(choose(&[docker, ipv6, ipv4], eth0), Some(ipv4.1));
        assert_eq!(choose(&[docker, ipv6], eth0), Some(ipv6.1));
        assert_eq!(choose(&[docker, ipv4], None), None);
        assert_eq!(choose(&[ipv6, ipv4], None), Some(ipv4.1));
        assert_eq!(choose(&[], eth0), None);
    }

    #[test]
    fn an_address_has_no_port_and_no_shell_characters() {
        assert_eq!(parse("Hub.example.com").unwrap(), "hub.example.com");
        assert_eq!(parse("hub.lan.").unwrap(), "hub.lan.");
        assert_eq!(parse("[2001:db8::1]").unwrap(), "2001:db8::1");
        assert_eq!(for_url("2001:db8::1"), "[2001:db8::1]");
        assert_eq!(for_url("192.0.2.1"), "192.0.2.1");
        for text in
            ["", "hub:5671", "https://hub", "a b", "$(id)", "ä", ".dev", "a..b", ".", "dev.."]
        {
            assert!(parse(text).is_err(), "{text:?}");
        }
    }
}
