//! The interfaces on which each byte that leaves or reaches the machine is counted once.
//!
//! Those are the interfaces with a device behind them, real or of a hypervisor. Bridges, bonds, VLANs,
//! tunnels and the interfaces of guests have none. The sum of rates in a measure is less strict: it also has
//! a bridge whose ports are not reported, so a container's download would count twice.

use super::count::Counters;
use crate::filter::NameFilter;
use crate::lists::{Host, ReadError};

const NET: &str = "/sys/class/net";

/// The `named` interfaces, or else the network cards among those that are `reported`.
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
    // A container, as in LXC or OpenVZ, has no card.
    let uplink = default_route(host);
    names.retain(|name| Some(name) == uplink.as_ref());
    Ok(names)
}

/// `None` for an interface that has just gone.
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
    // On Azure a card's master is a card, too, and counts for both. A port of a built-in switch has the
    // index of the card that it is on as its `iflink`.
    has("device")
        && !has("master/device")
        && number(host, name, "iflink")
            .is_none_or(|link| link == 0 || Some(link) == number(host, name, "ifindex"))
}

/// The interface of the first default route.
fn default_route(host: &Host) -> Option<String> {
    // Each file with the columns of the name and of the mask, which is all zeros for that route.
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
