//! Gives connections with and without TLS one type.

use std::sync::Arc;

use rustls::ProtocolVersion;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;

use super::tls::Watched;
use super::trace::Trace;

/// A connection, with or without TLS.
pub(crate) trait Connection: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Connection for T {}

/// Wraps a TLS 1.2 connection to detect renegotiation, which TLS 1.3 does not have.
pub(crate) fn watched(stream: TlsStream<TcpStream>, trace: &mut Trace) -> Box<dyn Connection> {
    if stream.get_ref().1.protocol_version() != Some(ProtocolVersion::TLSv1_2) {
        return Box::new(stream);
    }
    Box::new(Watched { stream, is_stalled: Arc::clone(trace.is_stalled.insert(Arc::default())) })
}
