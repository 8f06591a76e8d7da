//! Runs a TCP or TLS check, which can also send a text and test the response.

use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use rustls::ProtocolVersion;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::client::TlsStream;

use super::budget::{make_room, slow_search};
use super::content::{Content, search};
use super::http1::no_response;
use super::route::Route;
use super::starttls::StartTls;
use super::tls::{Tls, Watched};
use super::tls_error::connection_status;
use super::trace::{Phase, Trace, cause, failed};
use crate::outcome::Status;

/// How long to wait for a server to reject a client certificate, in addition to the handshake's
/// duration.
const REJECTION_TIME: Duration = Duration::from_millis(200);

/// A connection, with or without TLS.
pub(super) trait Connection: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Connection for T {}

/// Wraps a TLS 1.2 connection to detect renegotiation, which TLS 1.3 does not have.
pub(super) fn watched(stream: TlsStream<TcpStream>, trace: &mut Trace) -> Box<dyn Connection> {
    if stream.get_ref().1.protocol_version() != Some(ProtocolVersion::TLSv1_2) {
        return Box::new(stream);
    }
    Box::new(Watched { stream, is_stalled: Arc::clone(trace.is_stalled.insert(Arc::default())) })
}

#[derive(PartialEq)]
pub(crate) struct Stream {
    pub(crate) tls: Option<Tls>,
    pub(crate) starttls: Option<StartTls>,
    pub(crate) send: Option<Box<[u8]>>,
    pub(crate) content: Arc<Content>,
}

impl Stream {
    pub(super) fn describe(&self) -> Vec<String> {
        let mut parts = vec!["expects a connection".to_owned()];
        parts.extend(self.starttls.map(|it| format!("STARTTLS of {}", it.name())));
        parts.extend(self.tls.as_ref().map(Tls::describe));
        parts.extend(self.content.describe());
        parts.extend(self.send.as_ref().map(|text| format!("sends {} bytes", text.len())));
        parts
    }

    pub(super) async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let mut connection = match &self.tls {
            Some(tls) => watched(tls.connect(route, self.starttls, None, trace).await?, trace),
            None => Box::new(route.connect(trace).await?),
        };
        trace.begin(Phase::Response);
        if let Some(text) = &self.send {
            connection.write_all(text).await.map_err(cause)?;
            connection.flush().await.map_err(cause)?;
        }
        if self.content.is_examined() {
            self.read(&mut connection, trace).await?;
        } else if self.tls.as_ref().is_some_and(|tls| tls.identity.is_some()) {
            // With TLS 1.3, the server evaluates the client certificate only after the client has
            // finished its handshake. So wait briefly for a rejection.
            let time = REJECTION_TIME + trace.outcome.phases.tls.unwrap_or_default();
            match timeout(time.min(trace.time_left() / 2), connection.read(&mut [0])).await {
                Ok(Err(error)) if error.kind() == ErrorKind::InvalidData => {
                    return Err(connection_status(&error));
                }
                _ => {}
            }
        }
        if let Some(starttls) = self.starttls {
            futures_util::FutureExt::now_or_never(connection.write_all(starttls.farewell()));
        }
        // Servers log an error if TLS ends without close_notify. Send it, but do not wait.
        futures_util::FutureExt::now_or_never(connection.shutdown());
        Ok(())
    }

    /// Reads only until the conditions are decided, because a server need not close the connection.
    async fn read(&self, from: &mut Box<dyn Connection>, trace: &mut Trace) -> Result<(), Status> {
        let (mut response, limit) = (Vec::new(), self.content.max_bytes);
        loop {
            let is_first = response.is_empty();
            make_room(&mut response, 512);
            let count = match from.read_buf(&mut response).await {
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => 0,
                read => read.map_err(|error| connection_status(&error))?,
            };
            if is_first {
                if count == 0 {
                    return Err(no_response());
                }
                trace.end();
                trace.begin(Phase::Transfer);
                trace.timeout_status = Some(slow_search());
            }
            trace.lease.add(count)?;
            let is_cut = response.len() > limit;
            response.truncate(limit);
            let (content, is_quick) = (Arc::clone(&self.content), self.content.is_quick(&response));
            let mismatch;
            (mismatch, response) = search(is_quick, &trace.lease, move |lease| {
                Ok((content.mismatch(&response, is_cut, lease)?, response))
            })
            .await?;
            match mismatch {
                Some(mismatch) if !mismatch.is_final && count > 0 => {
                    trace.timeout_status = Some(failed(mismatch.cause));
                }
                mismatch => {
                    trace.end();
                    trace.step(format!("received {} bytes", response.len()));
                    return mismatch.map_or(Ok(()), |mismatch| Err(mismatch.report(trace)));
                }
            }
        }
    }
}
