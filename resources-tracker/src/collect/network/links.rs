//! Tracks which device has which interface name, and which interfaces only repeat the traffic of
//! others, as bridges and VLANs do.
//!
//! The kernel calls an interface a link. It sends all links over netlink once, and then each
//! change. So most samples need only one system call, which finds that nothing has changed.

use std::collections::{HashMap, HashSet};
use std::os::fd::OwnedFd;

use rustix::io::{Errno, Result};
use rustix::net::netlink::SocketAddrNetlink;
use rustix::net::{
    AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType, bind, recv, send, socket_with,
};

use crate::collect::text;
use crate::filter::NameFilter;

/// The size of the receive buffer. The kernel fills up to this much per read. It always assumes at
/// least 8 KiB, so the buffer must not be smaller.
const BUFFER_BYTES: usize = 16 * 1024;

// From `linux/netlink.h`, `rtnetlink.h`, `if_link.h` and `if_arp.h`.
const GROUP_LINK: u32 = 1;
const REQUEST_ALL: u16 = 0x301;
const NEW_LINK: u16 = 16;
const DELETED_LINK: u16 = 17;
const GET_LINK: u16 = 18;
const NAME: u16 = 3;
const LOWER: u16 = 5;
const MASTER: u16 = 10;
const WIRELESS: u16 = 11;
const INFO: u16 = 18;
const INFO_KIND: u16 = 1;
const LOWER_NAMESPACE: u16 = 37;
const LOOPBACK: u16 = 772;
const NO_HARDWARE: u16 = 0xfffe;

/// The kinds of interfaces that send and receive through other interfaces: tunnels, Open vSwitch
/// bridges, and `ifb`, which shapes another interface's traffic.
const TUNNELS: [&[u8]; 16] = [
    b"erspan",
    b"geneve",
    b"gre",
    b"gretap",
    b"ifb",
    b"ip6gre",
    b"ip6gretap",
    b"ip6tnl",
    b"ipip",
    b"openvswitch",
    b"sit",
    b"vti",
    b"vti6",
    b"vxlan",
    b"wireguard",
    b"xfrm",
];

/// What an interface connects this host to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The host itself.
    Loopback,
    /// A virtual machine or a container on this host.
    Guest,
    /// Another host, through other interfaces.
    Tunnel,
    /// Anything else.
    Network,
}

/// One interface.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Link {
    name: Box<str>,
    /// The index of the bridge or bond that this interface is a port of.
    master: Option<u32>,
    /// The index of the interface below a VLAN or similar device, or of the other end of a veth
    /// pair.
    lower: Option<u32>,
    role: Role,
}

/// The interfaces that the filter admits.
#[derive(Debug, Default)]
pub(super) struct Links {
    socket: Option<OwnedFd>,
    /// The receive buffer, which is reused.
    buffer: Vec<u8>,
    /// Whether netlink has failed. It is then not tried again.
    failed: bool,
    /// The links by interface index, which survives a rename.
    links: HashMap<u32, Link>,
    duplicates: HashSet<Box<str>>,
}

impl Links {
    /// Receives the pending changes, and returns the names that now belong to a different device.
    pub(super) fn update(&mut self, filter: &NameFilter) -> Vec<Box<str>> {
        if self.failed {
            return Vec::new();
        }
        self.receive(filter).unwrap_or_else(|error| {
            tracing::debug!(%error, "cannot ask the kernel for its network interfaces");
            *self = Self { failed: true, ..Self::default() };
            Vec::new()
        })
    }

    /// Whether other interfaces also count the traffic of this interface.
    pub(super) fn is_duplicate(&self, name: &str) -> bool {
        self.duplicates.contains(name)
    }

    fn receive(&mut self, filter: &NameFilter) -> Result<Vec<Box<str>>> {
        let socket = match self.socket.take() {
            Some(socket) => socket,
            None => {
                let socket = open()?;
                request_all(&socket)?;
                socket
            }
        };
        let mut buffer = std::mem::take(&mut self.buffer);
        buffer.resize(BUFFER_BYTES, 0);
        let (mut renamed, mut before) = (Vec::new(), HashMap::new());
        let (mut has_changed, mut is_incomplete) = (false, false);
        loop {
            match recv(&socket, &mut buffer[..], RecvFlags::empty()) {
                Ok((length, _)) => {
                    has_changed = true;
                    for (kind, body) in messages(&buffer[..length]) {
                        renamed.extend(self.apply(kind, body, filter, &mut before));
                    }
                }
                Err(Errno::INTR) => {}
                // The socket's buffer overflowed, so changes were lost. All links are requested
                // again below.
                Err(Errno::NOBUFS) => is_incomplete = true,
                Err(Errno::AGAIN) if is_incomplete => {
                    is_incomplete = false;
                    before = std::mem::take(&mut self.links);
                    request_all(&socket)?;
                }
                Err(Errno::AGAIN) => break,
                Err(error) => return Err(error),
            }
        }
        (self.socket, self.buffer) = (Some(socket), buffer);
        if has_changed {
            self.duplicates = duplicates(&self.links);
        }
        Ok(renamed)
    }

    /// Applies one message. Returns the link's name if the link is new or was renamed. `before`
    /// contains the links that were known before the socket's buffer overflowed.
    fn apply(
        &mut self,
        kind: u16,
        body: &[u8],
        filter: &NameFilter,
        before: &mut HashMap<u32, Link>,
    ) -> Option<Box<str>> {
        if !matches!(kind, NEW_LINK | DELETED_LINK) {
            return None;
        }
        let (index, link) = parse(body)?;
        if kind == DELETED_LINK || !filter.admits(&link.name) {
            self.links.remove(&index);
            return None;
        }
        let name = link.name.clone();
        let known = self.links.insert(index, link).or_else(|| before.remove(&index));
        known.is_none_or(|known| known.name != name).then_some(name)
    }
}

fn open() -> Result<OwnedFd> {
    let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
    let socket = socket_with(AddressFamily::NETLINK, SocketType::RAW, flags, None)?;
    bind(&socket, &SocketAddrNetlink::new(0, GROUP_LINK))?;
    Ok(socket)
}

/// Asks for a message about each link.
fn request_all(socket: &OwnedFd) -> Result<()> {
    // The header has length, type, flags, sequence number and sender. The body is all zeros.
    let mut request = [0; 32];
    request[..4].copy_from_slice(&32_u32.to_ne_bytes());
    request[4..6].copy_from_slice(&GET_LINK.to_ne_bytes());
    request[6..8].copy_from_slice(&REQUEST_ALL.to_ne_bytes());
    send(socket, &request, SendFlags::empty()).map(drop)
}

/// The names of the interfaces whose traffic is also counted by other interfaces.
fn duplicates(links: &HashMap<u32, Link>) -> HashSet<Box<str>> {
    let masters = |has_guests: bool| -> HashSet<u32> {
        let ports = links.values().filter(|link| has_guests || link.role != Role::Guest);
        ports.filter_map(|port| port.master).collect()
    };
    let (masters, masters_of_networks) = (masters(true), masters(false));
    let carries_tunnels = |link: &Link| matches!(link.role, Role::Network | Role::Guest);
    let has_carrier = links.values().any(carries_tunnels);
    let is_duplicate = |index: u32, link: &Link| {
        // An interface on top of another, such as a VLAN, repeats that interface's traffic. The two
        // ends of a veth pair do not count, although each names the other as its lower interface.
        let is_on_other = |lower: &Link| lower.lower != Some(index);
        masters.contains(&index)
            || link.lower.and_then(|lower| links.get(&lower)).is_some_and(is_on_other)
            // A guest's traffic is also counted by its bridge's other ports, if the bridge has a
            // port that is not a guest.
            || link.role == Role::Guest
                && link.master.is_some_and(|master| masters_of_networks.contains(&master))
            || link.role == Role::Tunnel && has_carrier
    };
    let duplicates = links.iter().filter(|(index, link)| is_duplicate(**index, link));
    duplicates.map(|(_, link)| link.name.clone()).collect()
}

/// Parses a link and its index. Returns `None` for a message about only one aspect of a link.
fn parse(body: &[u8]) -> Option<(u32, Link)> {
    let (family, hardware, index) = (*body.first()?, u16_at(body, 2)?, u32_at(body, 4)?);
    let attributes = body.get(16..)?;
    if family != 0 || attribute(attributes, WIRELESS).is_some() {
        return None;
    }
    let number = |kind| attribute(attributes, kind).and_then(|value| u32_at(value, 0));
    let is_lower_here = attribute(attributes, LOWER_NAMESPACE).is_none();
    let kind = attribute(attributes, INFO).and_then(|info| attribute(info, INFO_KIND));
    let role = match kind.map(until_zero) {
        _ if hardware == LOOPBACK => Role::Loopback,
        Some(b"tun") if hardware == NO_HARDWARE => Role::Tunnel,
        Some(kind) if TUNNELS.contains(&kind) => Role::Tunnel,
        Some(b"tun" | b"veth") => Role::Guest,
        _ => Role::Network,
    };
    let link = Link {
        name: text(until_zero(attribute(attributes, NAME)?)).into(),
        master: number(MASTER),
        lower: number(LOWER).filter(|_| is_lower_here),
        role,
    };
    Some((index, link))
}

/// Splits a buffer into netlink messages, and yields the type and the body of each.
fn messages(mut bytes: &[u8]) -> impl Iterator<Item = (u16, &[u8])> {
    std::iter::from_fn(move || {
        let length = usize::try_from(u32_at(bytes, 0)?).ok()?;
        let message = (u16_at(bytes, 4)?, bytes.get(16..length)?);
        bytes = bytes.get(length.next_multiple_of(4)..).unwrap_or_default();
        Some(message)
    })
}

/// Finds the value of the attribute with the type `wanted`.
fn attribute(mut bytes: &[u8], wanted: u16) -> Option<&[u8]> {
    loop {
        let length = usize::from(u16_at(bytes, 0)?);
        let value = bytes.get(4..length)?;
        // The highest two bits are flags.
        if u16_at(bytes, 2)? & 0x3fff == wanted {
            return Some(value);
        }
        bytes = bytes.get(length.next_multiple_of(4)..)?;
    }
}

fn until_zero(text: &[u8]) -> &[u8] {
    text.split(|byte| *byte == 0).next().unwrap_or_default()
}

fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    bytes.get(at..)?.first_chunk().map(|bytes| u16::from_ne_bytes(*bytes))
}

fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().map(|bytes| u32::from_ne_bytes(*bytes))
}

#[cfg(test)]
mod tests;
