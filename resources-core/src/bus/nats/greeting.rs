//! Reads the greeting and the certificate of a NATS server, without logging in.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use async_nats::ServerInfo;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::bus::access::Access;
use crate::bus::findings::{Greeting, Product};
use crate::bus::session::SessionError;

/// The timeout for the greeting and the TLS handshake together.
const GREETING_TIMEOUT: Duration = Duration::from_secs(10);

/// The maximum size of a greeting. A typical one has about 400 bytes.
const MAX_GREETING_BYTES: u64 = 65_536;

pub(in crate::bus) async fn greet(access: &Access) -> Result<Greeting, SessionError> {
    let (tcp, host) = access.connect_tcp(&mut None).await?;
    let greeting = timeout(GREETING_TIMEOUT, read(tcp, &host.name, access)).await;
    let greeting = greeting
        .unwrap_or_else(|_| Err(io::Error::other(format!("{GREETING_TIMEOUT:?} are over"))));
    greeting.map_err(|error| SessionError::unreachable(format_args!("no greeting: {error}")))
}

async fn read(mut tcp: TcpStream, host: &str, access: &Access) -> io::Result<Greeting> {
    let mut line = String::new();
    BufReader::new((&mut tcp).take(MAX_GREETING_BYTES)).read_line(&mut line).await?;
    let info = line.strip_prefix("INFO ").and_then(|json| serde_json::from_str(json).ok());
    let info: ServerInfo = info.ok_or_else(|| io::Error::other("this is not a NATS server"))?;
    let product = Ok(Some(Product { name: "NATS".to_owned(), version: info.version }));
    if !access.url.tls && !info.tls_required {
        return Ok(Greeting { product, certificate: None });
    }
    if !info.tls_required && !info.tls_available {
        return Err(io::Error::other("the server does not offer TLS"));
    }
    let config = access.client_config().map_err(io::Error::other)?;
    let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
    let stream = TlsConnector::from(Arc::new(config)).connect(name, tcp).await?;
    let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
    Ok(Greeting { product, certificate: chain.first().map(|certificate| certificate.to_vec()) })
}
