//! Opens a TCP connection to a broker, directly or through a relay.

use std::net::SocketAddr;

use tokio::net::TcpStream;

use super::broker_url::ServerUrl;
use super::host::{Host, reach_hosts};
use super::relay::Tunnel;
use super::session::SessionError;
use super::tls::TlsFiles;

/// Everything needed to make one connection: the address, credentials, certificates and key.
#[derive(Debug, Clone)]
pub(super) struct Access {
    pub(super) url: ServerUrl,
    pub(super) tls: TlsFiles,
}

impl Access {
    /// The TLS configuration for the broker. Through a relay, only the broker's own CA is trusted.
    pub(super) fn client_config(&self) -> Result<rustls::ClientConfig, String> {
        if self.url.via.is_some() { self.tls.pinned_config() } else { self.tls.client_config() }
    }

    /// Connects to the broker, through the WebSocket relay of a hub's web server if the URL names
    /// one (`via`), and otherwise directly. For a direct connection, `node` holds the address of
    /// the previous connection and is set to the new one; see [`reach_hosts`].
    pub(super) async fn connect_tcp(
        &self,
        node: &mut Option<SocketAddr>,
    ) -> Result<(TcpStream, &Host), SessionError> {
        let Self { url, tls } = self;
        if let (Some(via), Some(host)) = (&url.via, url.hosts.first()) {
            return Ok((Tunnel::open(via, tls).await?.connect().await?, host));
        }
        let reached = reach_hosts(&url.hosts, node).await;
        reached
            .map_err(|reasons| SessionError::unreachable(format_args!("cannot connect: {reasons}")))
    }
}
