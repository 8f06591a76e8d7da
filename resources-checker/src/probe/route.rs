//! Resolves the host of a check, and connects to the first of its addresses that works, either
//! directly or through a proxy.

mod tunnel;

use std::fmt;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::sleep;
use url::Host;

pub(crate) use self::tunnel::Tunnel;
use super::lookup;
use super::trace::{Phase, Trace, cause, failed, unknown};
use crate::outcome::{CauseKind, Status};

/// How long an address is tried alone before the next is tried in parallel, as in RFC 8305.
const HEAD_START: Duration = Duration::from_millis(250);

/// The maximum number of addresses of one name that are tried.
const MAX_ADDRESSES: usize = 6;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Family {
    V4,
    V6,
}

impl Family {
    pub(crate) const fn of(address: IpAddr) -> Self {
        if address.is_ipv4() { Self::V4 } else { Self::V6 }
    }
}

impl fmt::Display for Family {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Self::V4 { "IPv4" } else { "IPv6" })
    }
}

/// The proxy through which a check connects.
#[derive(PartialEq)]
pub(crate) struct Proxy {
    pub(crate) protocol: Protocol,
    pub(crate) host: Host,
    pub(crate) port: u16,
    pub(crate) credentials: Option<Credentials>,
}

/// A user and a password.
pub(crate) type Credentials = (Box<[u8]>, Box<[u8]>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    Http,
    /// SOCKS5, where this host looks up the target's name.
    Socks5,
    /// SOCKS5, where the proxy looks up the target's name.
    Socks5h,
}

/// Where a check connects to, and how.
#[derive(Clone, PartialEq)]
pub(crate) struct Route {
    pub(crate) host: Host,
    pub(crate) port: u16,
    /// The address to use instead of looking up `host`.
    pub(crate) address: Option<IpAddr>,
    pub(crate) family: Option<Family>,
    /// The local address to connect from.
    pub(crate) source: Option<IpAddr>,
    pub(crate) proxy: Option<Arc<Proxy>>,
}

impl Route {
    /// The address, if it needs no lookup.
    pub(crate) fn fixed_address(&self) -> Option<IpAddr> {
        self.address.or(match self.host {
            Host::Ipv4(address) => Some(address.into()),
            Host::Ipv6(address) => Some(address.into()),
            Host::Domain(_) => None,
        })
    }

    /// The addresses to try. There is at least one.
    pub(crate) async fn addresses(&self, trace: &mut Trace) -> Result<Vec<SocketAddr>, Status> {
        let mut found = match self.fixed_address() {
            Some(address) => vec![address],
            None => {
                trace.begin(Phase::Lookup);
                let found = lookup::addresses(&self.host.to_string()).await?;
                trace.end();
                found
            }
        };
        found.retain(|address| self.family.is_none_or(|family| family == Family::of(*address)));
        if found.is_empty() {
            return Err(match self.family {
                Some(family) => failed(format!("name has no {family} address")),
                None => failed("name not found"),
            });
        }
        if let Some(source) = self.source {
            std::net::UdpSocket::bind((source, 0)).map_err(|error| match error.kind() {
                ErrorKind::AddrNotAvailable | ErrorKind::InvalidInput => unknown(format!(
                    "this host does not have the address {source}; correct `source`"
                )),
                _ => cause(error),
            })?;
            let family = Family::of(source);
            found.retain(|address| Family::of(*address) == family);
            // From a loopback source the kernel reaches only this host's own addresses, which are
            // those that a socket can be bound to.
            found.retain(|address| {
                !source.is_loopback() || std::net::UdpSocket::bind((*address, 0)).is_ok()
            });
            if found.is_empty() {
                return Err(unknown(format!(
                    "no address of the target can be reached from {source}; correct `source`"
                )));
            }
        }
        Ok(alternating(found).map(|address| (address, self.port).into()).collect())
    }

    pub(crate) fn tunnel(&self) -> Option<Tunnel<'_>> {
        self.proxy.as_deref().map(|proxy| Tunnel { route: self, proxy })
    }

    pub(crate) async fn connect(&self, trace: &mut Trace) -> Result<TcpStream, Status> {
        match self.tunnel() {
            // Box the tunnel's large future, so that checks without a proxy do not need memory for
            // it.
            Some(tunnel) => Box::pin(tunnel.open(trace)).await,
            None => self.connect_directly(trace).await,
        }
    }

    async fn connect_directly(&self, trace: &mut Trace) -> Result<TcpStream, Status> {
        let addresses = self.addresses(trace).await?;
        trace.begin(Phase::Connect);
        let connect = |address| connect(address, self.source);
        let (address, stream) = first_working(&addresses, trace, connect).await?;
        trace.end();
        trace.step(format!("connected to {address}"));
        // Disable Nagle's algorithm, so that the request does not wait for the handshake's last
        // ACK.
        stream.set_nodelay(true).ok();
        Ok(stream)
    }
}

pub(crate) async fn connect(
    address: SocketAddr,
    source: Option<IpAddr>,
) -> Result<TcpStream, Status> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() };
    let socket = socket.map_err(cause)?;
    if let Some(source) = source {
        socket.bind((source, 0).into()).map_err(cause)?;
    }
    socket.connect(address).await.map_err(cause)
}

/// Orders the addresses so that IPv4 and IPv6 alternate. If one family does not work, that delays
/// the connection by only one `HEAD_START`.
fn alternating(mut addresses: Vec<IpAddr>) -> impl Iterator<Item = IpAddr> {
    let mut wanted = addresses.first().copied().map(Family::of);
    let next = move || {
        let same_family = addresses.iter().position(|it| Some(Family::of(*it)) == wanted);
        let address = *addresses.get(same_family.unwrap_or(0))?;
        addresses.retain(|other| *other != address);
        wanted = Some(if address.is_ipv4() { Family::V6 } else { Family::V4 });
        Some(address)
    };
    std::iter::from_fn(next).take(MAX_ADDRESSES)
}

/// Tries `call` on each address, starting the next when the previous one has failed or has had its
/// head start. Returns the first success.
pub(crate) async fn first_working<T, F: Future<Output = Result<T, Status>>>(
    addresses: &[SocketAddr],
    trace: &mut Trace,
    call: impl Fn(SocketAddr) -> F,
) -> Result<(SocketAddr, T), Status> {
    trace.called = addresses.iter().map(SocketAddr::ip).collect();
    let head_start = HEAD_START.min(trace.time_left() / (addresses.len() as u32 + 1));
    let (mut waiting, mut running) = (addresses.iter().copied(), FuturesUnordered::new());
    let mut worst = None;
    loop {
        if let Some(address) = waiting.next() {
            let result = call(address);
            running.push(async move { (address, result.await) });
        }
        let ended = tokio::select! {
            biased;
            ended = running.next() => ended,
            () = sleep(head_start), if waiting.len() > 0 => continue,
        };
        match ended {
            Some((address, Ok(value))) => return Ok((address, value)),
            Some((address, Err(status))) => {
                let status = blame_missing_ipv6(address, status);
                if let Status::Failed(cause) | Status::Unknown(cause) = &status {
                    let shown = address.to_string();
                    trace.step(format!("{}: {cause}", shown.trim_end_matches(":0")));
                }
                // Of several errors, report a failure of the target (`Failed`) rather than a
                // limitation of this host (`Unknown`), as it is more informative.
                if !matches!(worst, Some(Status::Failed(_))) {
                    worst = Some(status);
                }
            }
            None => return Err(worst.unwrap_or_else(|| failed("name not found"))),
        }
    }
}

/// Turns a failure into `Unknown` if this host has no IPv6 route, which is common and says nothing
/// about the target. A missing IPv4 route is handled by the module `uplink`.
fn blame_missing_ipv6(address: SocketAddr, status: Status) -> Status {
    let has_route = || {
        // Connecting a datagram socket sends nothing.
        let socket = std::net::UdpSocket::bind("[::]:0");
        socket.and_then(|socket| socket.connect((address.ip(), address.port().max(1)))).is_ok()
    };
    let is_local =
        matches!(status.kind(), Some(CauseKind::LocalSocket | CauseKind::NetworkUnreachable));
    if address.is_ipv6() && is_local && !has_route() {
        return unknown("this host has no IPv6 route to the target");
    }
    status
}
