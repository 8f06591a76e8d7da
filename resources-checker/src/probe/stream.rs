//! Checks of a TCP or TLS port, with an optional exchange of texts.

use std::io::ErrorKind;
use std::sync::Arc;

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};

use super::content::Content;
use super::route::Route;
use super::tls::{Tls, of_connection};
use super::trace::{Phase, Trace, cause, failed};
use crate::outcome::Status;

/// A connection, with or without TLS.
pub(super) trait Connection: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Connection for T {}

pub(super) async fn open(
    route: &Route,
    tls: Option<&Tls>,
    trace: &mut Trace,
) -> Result<Box<dyn Connection>, Status> {
    let stream = route.connect(trace).await?;
    Ok(match tls {
        // In a box, so that an attempt that hangs in another phase holds no room for a handshake.
        Some(tls) => Box::new(Box::pin(tls.handshake(stream, &route.host, trace)).await?),
        None => Box::new(stream),
    })
}

/// The protocol that precedes the handshake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum StartTls {
    Smtp,
    Imap,
    Pop3,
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
        parts.extend(self.tls.as_ref().map(Tls::describe));
        parts.extend(self.content.describe());
        parts.extend(self.send.as_ref().map(|text| format!("sends {} bytes", text.len())));
        parts
    }

    pub(super) async fn attempt(&self, route: &Route, trace: &mut Trace) -> Result<(), Status> {
        let mut connection = open(route, self.tls.as_ref(), trace).await?;
        trace.begin(Phase::Answer);
        if let Some(text) = &self.send {
            connection.write_all(text).await.map_err(cause)?;
            connection.flush().await.map_err(cause)?;
        }
        if self.content.is_examined() {
            self.read(&mut connection, trace).await?;
        }
        // Servers log an error when TLS ends without notice. The verdict does not wait for it.
        futures_util::FutureExt::now_or_never(connection.shutdown());
        Ok(())
    }

    /// Reads until the texts have come: a server need not close the connection.
    async fn read(&self, from: &mut Box<dyn Connection>, trace: &mut Trace) -> Result<(), Status> {
        let (mut answer, limit) = (Vec::new(), self.content.max_bytes);
        loop {
            let is_first = answer.is_empty();
            answer.reserve(512);
            let count = match from.read_buf(&mut answer).await {
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => 0,
                read => read.map_err(|error| of_connection(&error))?,
            };
            if is_first {
                if count == 0 {
                    return Err(failed("connection closed without a response"));
                }
                trace.end();
                trace.begin(Phase::Transfer);
            }
            let is_cut = answer.len() > limit;
            answer.truncate(limit);
            let miss;
            (answer, miss) = self.content.examine(answer, is_cut).await?;
            match miss {
                Some(miss) if !miss.is_final && count > 0 => {
                    trace.awaited = Some(failed(miss.cause));
                }
                miss => {
                    trace.end();
                    trace.step(format!("received {} bytes", answer.len()));
                    return miss.map_or(Ok(()), |miss| Err(miss.report(trace)));
                }
            }
        }
    }
}
