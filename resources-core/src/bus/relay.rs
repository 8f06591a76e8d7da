//! Reaches the broker through the relay of a hub's web server: a WebSocket over HTTPS, with the
//! broker's own TLS inside.
//!
//! The broker's client libraries, lapin and async-nats, cannot use a WebSocket. So a *tunnel*
//! listens on a loopback port, accepts one TCP connection from the library, and forwards it into
//! the WebSocket. Another local program could connect to that port first. It would gain no
//! credentials and read nothing, because the library and the broker use TLS from end to end.

mod frames;
mod http;
mod proxy;

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use rustls::pki_types::ServerName;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_util::task::AbortOnDropHandle;

use self::proxy::Proxy;
use super::host::reach_hosts;
use super::session::SessionError;
use super::tls::TlsFiles;
use super::via::Via;

/// The timeout for each step: the proxy's response, the TLS handshake and the relay's response.
const STEP_TIMEOUT: Duration = Duration::from_secs(10);

/// An open WebSocket to the relay, and the port on loopback that leads into it.
pub(super) struct Tunnel {
    socket: Box<TlsStream<TcpStream>>,
    entrance: TcpListener,
    pub(super) address: SocketAddr,
}

impl Tunnel {
    /// Opens the WebSocket. The future is boxed, so that a direct connection does not pay for its
    /// size.
    pub(super) fn open<'a>(
        via: &'a Via,
        tls: &'a TlsFiles,
    ) -> BoxFuture<'a, Result<Self, SessionError>> {
        async move {
            let proxy = Proxy::from_environment(&via.host).map_err(SessionError::Unreachable)?;
            let socket = open_socket(via, proxy.as_ref(), tls).await;
            let socket = Box::new(socket.map_err(SessionError::Unreachable)?);
            let entrance = TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, 0))).await;
            let entrance = entrance.map_err(no_loopback)?;
            Ok(Self { socket, address: entrance.local_addr().map_err(no_loopback)?, entrance })
        }
        .boxed()
    }

    /// Connects to the broker through the tunnel, which ends with that connection.
    pub(super) async fn connect(self) -> Result<TcpStream, SessionError> {
        let tcp = TcpStream::connect(self.address).await.map_err(no_loopback)?;
        self.start(Some(tcp.local_addr().map_err(no_loopback)?)).detach();
        Ok(tcp)
    }

    /// Accepts one connection at [`address`](Self::address), and forwards it to the relay. If
    /// `client` is given, the connection must come from that address. If it is not given, another
    /// program may connect first, so the caller must drop the returned handle if its own connection
    /// fails.
    pub(super) fn start(self, client: Option<SocketAddr>) -> AbortOnDropHandle<()> {
        let Self { socket, entrance, .. } = self;
        let carry = async move {
            let (mut tcp, peer) = entrance.accept().await?;
            drop(entrance);
            if client.is_some_and(|client| client != peer) {
                return Err(io::Error::other("another program connected first"));
            }
            tcp.set_nodelay(true)?;
            let (mut from_client, mut to_client) = tcp.split();
            let (mut from_relay, mut to_relay) = tokio::io::split(socket);
            frames::carry((&mut from_client, &mut to_client), (&mut from_relay, &mut to_relay))
                .await
        };
        AbortOnDropHandle::new(tokio::spawn(carry.map(|ended| {
            if let Err(error) = ended {
                tracing::debug!(%error, "the connection to the relay ended");
            }
        })))
    }
}

/// Validates at startup the settings that every connection will need.
pub(super) fn check(via: &Via, tls: &TlsFiles) -> Result<(), String> {
    tls.pinned_config()?;
    Proxy::from_environment(&via.host)?;
    via.headers().map(drop)
}

fn no_loopback(error: io::Error) -> SessionError {
    SessionError::unreachable(format_args!("the relay needs a port on 127.0.0.1: {error}"))
}

async fn open_socket(
    via: &Via,
    proxy: Option<&Proxy>,
    tls: &TlsFiles,
) -> Result<TlsStream<TcpStream>, String> {
    let for_thread = via.clone();
    // Read on another thread, because a disk may be slow.
    let headers = spawn_blocking(move || for_thread.headers()).await;
    let headers = headers.map_err(|error| error.to_string())??;
    // Don't show the client certificate to the web server. It is only for the broker.
    let config = TlsFiles { identity: None, ..tls.clone() }.client_config()?;
    let name = ServerName::try_from(via.host.name.clone()).map_err(|error| error.to_string())?;

    let tcp = reach(via, proxy).await;
    let tcp = tcp.map_err(|cause| via.unreachable_reason(&cause))?;
    let handshake = TlsConnector::from(Arc::new(config)).connect(name, tcp);
    let mut socket = in_time(handshake).await.map_err(|reason| {
        let remedy = if reason.contains("UnknownIssuer") {
            "; add the CA certificate of that server, or of the reverse proxy that terminates \
             TLS, to the system's trust store"
        } else {
            ""
        };
        format!("no TLS to the relay at {via}: {reason}{remedy}")
    })?;
    let response =
        in_time(http::send_request(&mut socket, &http::upgrade_request(via, &headers))).await;
    let response = response.map_err(|reason| format!("the relay at {via}: {reason}"))?;
    match response.relay_problem() {
        None => Ok(socket),
        Some(problem) => {
            Err(format!("the relay at {via} responds with {}: {problem}", response.status))
        }
    }
}

/// Connects to the web server, directly or through `proxy`.
async fn reach(via: &Via, proxy: Option<&Proxy>) -> Result<TcpStream, String> {
    let first = proxy.map_or(&via.host, |proxy| &proxy.host);
    let tcp = reach_hosts(std::slice::from_ref(first), &mut None).await.and_then(|(tcp, _)| {
        tcp.set_nodelay(true).map(|()| tcp).map_err(|error| error.to_string())
    });
    let Some(proxy) = proxy else { return tcp };
    let failed = |reason: String| format!("the proxy {first} of HTTPS_PROXY: {reason}");
    let mut tcp = tcp.map_err(failed)?;
    let response =
        in_time(http::send_request(&mut tcp, &proxy.request(&via.host))).await.map_err(failed)?;
    match response.proxy_problem() {
        None => Ok(tcp),
        Some(problem) => Err(failed(format!("it responds with {}: {problem}", response.status))),
    }
}

async fn in_time<T>(step: impl Future<Output = io::Result<T>>) -> Result<T, String> {
    match timeout(STEP_TIMEOUT, step).await {
        Ok(outcome) => outcome.map_err(|error| error.to_string()),
        Err(_) => Err(format!("no response in {STEP_TIMEOUT:?}")),
    }
}

/// Runs every parser of this module on `bytes`. For fuzzing.
#[cfg(any(test, fuzzing))]
pub(crate) fn read_any(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    if let Some(response) = http::ResponseHead::parse(&text) {
        drop((response.relay_problem(), response.proxy_problem()));
    }
    drop((Via::parse(&text), super::via::header_lines(&text), Proxy::parse(&text)));
    for name in ["hub.example.com", "192.0.2.1", "2001:db8::1"] {
        proxy::is_exempt(&super::host::Host { name: name.to_owned(), port: 443 }, &text);
    }
    let (mut rest, mut sink) = (bytes, tokio::io::sink());
    while let Some(Ok(_)) = frames::receive(&mut rest, &mut sink).now_or_never() {}
}

#[cfg(test)]
mod tests;
