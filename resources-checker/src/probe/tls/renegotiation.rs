//! Detects when a TLS 1.2 server requests a renegotiation. rustls declines it, and most servers
//! then give up.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;

/// A TLS stream that records requests for a renegotiation.
pub(crate) struct Watched {
    pub(crate) stream: TlsStream<TcpStream>,
    /// Whether the server has requested a renegotiation, and has sent no data since.
    pub(crate) is_stalled: Arc<AtomicBool>,
}

impl AsyncRead for Watched {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let (had_output, filled) = (self.stream.get_ref().1.wants_write(), buffer.filled().len());
        let read = Pin::new(&mut self.stream).poll_read(context, buffer);
        // If the read has left rustls with something to send, the server has requested a
        // renegotiation: the refusal is the only message that a read can queue.
        if !had_output && self.stream.get_ref().1.wants_write() {
            self.is_stalled.store(true, Ordering::Relaxed);
            drop(Pin::new(&mut self.stream).poll_flush(context));
        }
        if buffer.filled().len() > filled {
            self.is_stalled.store(false, Ordering::Relaxed);
        }
        read
    }
}

impl AsyncWrite for Watched {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
