//! Parses and matches IP networks, such as those of `--trusted-proxy`.

use std::net::IpAddr;

use if_addrs::{IfAddr, Interface};
use resources_model::text::clean;

/// A set of IP addresses: one subnet, or the subnets of this host's interfaces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Network(Vec<Subnet>);

#[derive(Debug, Clone, PartialEq, Eq)]
struct Subnet {
    address: IpAddr,
    bits: u32,
}

impl Network {
    /// The keyword for the subnets of this host's own interfaces. It is useful in a container,
    /// whose subnets change when Docker recreates its networks.
    pub const LOCAL_SUBNETS: &str = "local-subnets";

    /// Reads a network such as `172.16.0.0/12` or `fd00::/8`, one address, or
    /// [`LOCAL_SUBNETS`](Self::LOCAL_SUBNETS).
    ///
    /// # Errors
    /// If `text` is not a network. The error says how to write one.
    pub fn parse(text: &str) -> Result<Self, String> {
        let text = clean(text);
        if text.eq_ignore_ascii_case(Self::LOCAL_SUBNETS) {
            return Self::local_subnets().map_err(|error| format!("cannot list them: {error}"));
        }
        let (address, bits) = match text.split_once('/') {
            Some((address, bits)) => (address, Some(bits)),
            None => (text, None),
        };
        let network = address.parse().ok().and_then(|address: IpAddr| {
            let max = if address.is_ipv4() { 32 } else { 128 };
            let bits = bits.map_or(Some(max), |bits| bits.parse().ok())?;
            (bits <= max).then(|| Self(vec![Subnet { address, bits }]))
        });
        network.ok_or_else(|| "write an address or a network, such as 172.16.0.0/12".to_owned())
    }

    pub(crate) fn local_subnets() -> std::io::Result<Self> {
        let subnet = |interface: Interface| {
            let bits = match &interface.addr {
                IfAddr::V4(address) => address.prefixlen,
                IfAddr::V6(address) => address.prefixlen,
            };
            Subnet { address: interface.ip(), bits: bits.into() }
        };
        Ok(Self(if_addrs::get_if_addrs()?.into_iter().map(subnet).collect()))
    }

    pub(crate) fn contains(&self, address: IpAddr) -> bool {
        self.0.iter().any(|subnet| subnet.contains(address))
    }
}

impl Subnet {
    fn contains(&self, address: IpAddr) -> bool {
        match (self.address, address) {
            (IpAddr::V4(network), IpAddr::V4(other)) => {
                let differing = network.to_bits() ^ other.to_bits();
                differing.checked_shr(32 - self.bits).unwrap_or(0) == 0
            }
            (IpAddr::V6(network), IpAddr::V6(other)) => {
                let differing = network.to_bits() ^ other.to_bits();
                differing.checked_shr(128 - self.bits).unwrap_or(0) == 0
            }
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_network_has_an_address_and_maybe_a_length() {
        let contains = |network, address: &str| {
            Network::parse(network).unwrap().contains(address.parse().unwrap())
        };
        assert!(contains("10.0.0.0/8", "10.9.8.7") && !contains("10.0.0.0/8", "11.0.0.0"));
        assert!(contains("0.0.0.0/0", "192.0.2.7") && !contains("0.0.0.0/0", "::1"));
        assert!(contains("192.0.2.7", "192.0.2.7") && !contains("192.0.2.7", "192.0.2.8"));
        assert!(contains(" 10.0.0.0/8 ", "10.9.8.7"), "after a comma in a list");
        assert!(contains("fd00::/8", "fd12::1") && !contains("fd00::/8", "fe80::1"));
        assert!(contains("local-subnets", "127.9.8.7") && !contains("local-subnets", "224.0.0.1"));
        for text in ["", "a", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "::/129", "/8"] {
            assert!(Network::parse(text).is_err(), "{text:?}");
        }
    }
}
