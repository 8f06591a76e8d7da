//! Selects the interfaces that together count each byte to or from the host exactly once.
//!
//! These are the interfaces that are backed by a physical or virtual device. Bridges, bonds, VLANs,
//! tunnels and guest interfaces have no device.
//!
//! A sample also has a total network rate, but adding that up would overstate the monthly traffic.
//! That total leaves out a bridge only if the bridge's ports are reported too, and the ports of
//! containers usually are not. A container's download would then be counted twice: on the network
//! card, and again on the bridge.

use super::count::Counters;
use crate::filter::NameFilter;
use crate::lists::{Host, ReadError};

const NET: &str = "/sys/class/net";

/// Selects the interfaces that `named` (`--traffic-interfaces`) admits. Without `named`, selects
/// the network cards among the interfaces that samples report, which `reported` admits.
pub(super) fn select(
    host: &Host,
    named: Option<&NameFilter>,
    reported: &NameFilter,
) -> Result<Vec<String>, ReadError> {
    let mut names = host.names(NET)?;
    names.retain(|name| named.unwrap_or(reported).admits(name));
    if named.is_some() {
        return Ok(names);
    }
    let cards: Vec<String> = names.extract_if(.., |name| is_card(host, name)).collect();
    if !cards.is_empty() {
        return Ok(cards);
    }
    // A container, as in LXC or OpenVZ, has no network card, so use its default route.
    let uplink = default_route(host);
    names.retain(|name| Some(name) == uplink.as_ref());
    Ok(names)
}

/// Returns `None` if the interface has just disappeared.
pub(super) fn counters(host: &Host, name: &str) -> Option<Counters> {
    let number = |file| number(host, name, file);
    let bytes = [number("statistics/rx_bytes")?, number("statistics/tx_bytes")?];
    Some(Counters { index: number("ifindex")?, bytes })
}

fn number(host: &Host, name: &str, file: &str) -> Option<u64> {
    host.text(&format!("{NET}/{name}/{file}")).ok()?.parse().ok()
}

fn is_card(host: &Host, name: &str) -> bool {
    let has = |file| host.path(&format!("{NET}/{name}/{file}")).exists();
    // Exclude two kinds of devices whose traffic another card also counts. The first is a card
    // whose master is also a card, as on Azure, where the master counts the traffic of both. The
    // second is a port of a built-in switch, whose `iflink` is the index of the card that carries
    // its traffic.
    has("device")
        && !has("master/device")
        && number(host, name, "iflink")
            .is_none_or(|link| link == 0 || Some(link) == number(host, name, "ifindex"))
}

/// The interface of the first default route.
fn default_route(host: &Host) -> Option<String> {
    // Each tuple has a file, its column with the interface name, and its column with the mask. The
    // mask of a default route is all zeros.
    [("/proc/net/route", 0, 7), ("/proc/net/ipv6_route", 9, 1)].into_iter().find_map(
        |(file, name, mask)| {
            host.text(file).ok()?.lines().find_map(|line| {
                let word = |at| line.split_ascii_whitespace().nth(at);
                let is_default = word(mask)?.bytes().all(|digit| digit == b'0');
                word(name).filter(|name| is_default && !["lo", "*"].contains(name)).map(Into::into)
            })
        },
    )
}
