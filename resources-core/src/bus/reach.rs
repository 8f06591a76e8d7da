//! Opens a TCP connection to a broker, directly or through a relay.

use std::net::SocketAddr;

use tokio::net::TcpStream;

use super::files::Access;
use super::host::{Host, reach_hosts};
use super::relay::Tunnel;
use super::session::SessionError;

/// Connects to the broker: through its relay if it has one, or else as [`reach_hosts`] does.
pub(super) async fn reach<'a>(
    Access { url, tls }: &'a Access,
    node: &mut Option<SocketAddr>,
) -> Result<(TcpStream, &'a Host), SessionError> {
    if let (Some(via), Some(host)) = (&url.via, url.hosts.first()) {
        return Ok((Tunnel::open(via, tls).await?.connect().await?, host));
    }
    let reached = reach_hosts(&url.hosts, node).await;
    reached.map_err(|reasons| SessionError::unreachable(format_args!("cannot connect: {reasons}")))
}
