//! Detects whether this host has lost its own network connection.
//!
//! Only the kernel's links and routes count as evidence. Several unresponsive targets do not, as
//! they may share a server, a router or a name server.

use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};
use std::sync::atomic::{AtomicBool, Ordering};

use if_addrs::Interface;

use super::trace::unknown;
use crate::outcome::{Cause, CauseKind, Outcome};

/// Addresses that are reserved for documentation, so only a default route leads to them.
const ANYWHERE: [IpAddr; 2] = [
    IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)),
    IpAddr::V6(Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1)),
];

/// Whether a default route was ever seen. A host in an isolated network never has one, so there its
/// absence does not mean that the host is disconnected.
static HAD_DEFAULT_ROUTE: AtomicBool = AtomicBool::new(false);

/// Turns a failure into `Unknown` if this host has lost its uplink and has no route to the target.
/// `called` has the IP addresses that the attempt tried to reach, and is empty if the name lookup
/// failed.
pub(super) fn blame_lost_uplink(mut outcome: Outcome, called: &[IpAddr]) -> Outcome {
    if !HAD_DEFAULT_ROUTE.load(Ordering::Relaxed)
        && ANYWHERE.iter().any(|it| source_for(*it).is_ok())
    {
        HAD_DEFAULT_ROUTE.store(true, Ordering::Relaxed);
    }
    if outcome.reaches() == Some(false) && is_disconnected(called) {
        let cause = Cause::new(CauseKind::Disconnected, "this host has no network connection");
        (outcome.status, outcome.loss) = (unknown(cause), None);
    }
    outcome
}

fn is_disconnected(called: &[IpAddr]) -> bool {
    let Ok(mut links) = if_addrs::get_if_addrs() else { return false };
    links.retain(|link| !link.is_loopback());
    let has_no_route = |target: &IpAddr| match source_for(*target) {
        // A route exists, but a manually configured route remains when its link loses the carrier.
        // So also test whether that link is up.
        Ok(source) => {
            source != *target && links.iter().any(|link| link.ip() == source && !link.is_oper_up())
        }
        Err(kind) => target.is_ipv6() || kind == ErrorKind::NetworkUnreachable,
    };
    let has_lost_uplink = if HAD_DEFAULT_ROUTE.load(Ordering::Relaxed) {
        ANYWHERE.iter().all(has_no_route)
    } else if links.is_empty() {
        // This host has only loopback. If `called` is empty, the name lookup failed. The name
        // server must be local here, so a lost uplink is not the cause.
        !called.is_empty()
    } else {
        !links.iter().any(Interface::is_oper_up)
    };
    has_lost_uplink && called.iter().all(has_no_route)
}

/// The local address from which the kernel would connect to `target`. Connecting a datagram socket
/// sends nothing.
fn source_for(target: IpAddr) -> Result<IpAddr, ErrorKind> {
    let any: IpAddr =
        if target.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let source = UdpSocket::bind((any, 0)).and_then(|socket| {
        socket.connect((target, 9))?;
        socket.local_addr()
    });
    source.map(|source| source.ip()).map_err(|error| error.kind())
}
