//! Puts the filter of `frames` between a connection and lapin, and paces its reads.

mod pace;

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use async_compat::Compat;
use async_rs::traits::Reactor;
use async_rs::util::RuntimeParts;
use async_rs::{Runtime, Tokio};
use futures_io::{AsyncRead, AsyncWrite};
use futures_util::Stream;
use lapin::tcp::AsyncTcpStream;
use tokio::net::TcpStream;

use self::pace::{PAUSE, Pace};
use super::frames::FrameFilter;

/// A connection to the broker, with or without TLS.
pub(super) type BrokerStream = AsyncTcpStream<Compat<TcpStream>>;

/// A connection whose incoming frames are filtered.
pub(super) struct Socket {
    stream: BrokerStream,
    filter: FrameFilter,
    /// The beginning of a frame whose end has not arrived yet.
    incomplete: Vec<u8>,
    /// The frames from one read, of which lapin has taken the first `taken` bytes.
    filtered: Vec<u8>,
    taken: usize,
    pace: Pace,
}

impl Socket {
    pub(super) fn new(stream: BrokerStream) -> Self {
        let (filter, incomplete, filtered, pace) = Default::default();
        Self { stream, filter, incomplete, filtered, taken: 0, pace }
    }
}

/// The most bytes that are read at once. The buffers of a socket hold this much, and one frame.
const READ_BYTES: usize = 64 * 1024;

impl AsyncRead for Socket {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut [u8],
    ) -> Poll<io::Result<usize>> {
        let Self { stream, filter, incomplete, filtered, taken, pace } = self.get_mut();
        if pace.is_due(Instant::now()) {
            // This blocks no runtime, as lapin polls each connection on a thread of its own.
            std::thread::sleep(PAUSE);
        }
        while *taken == filtered.len() {
            let room = buffer.len().min(READ_BYTES);
            let polled = Pin::new(&mut *stream).poll_read(context, &mut buffer[..room]);
            pace.record_read(Instant::now(), polled.is_ready());
            let read = ready!(polled)?;
            if read == 0 {
                return Poll::Ready(Ok(0));
            }
            incomplete.extend_from_slice(&buffer[..read]);
            filtered.clear();
            *taken = 0;
            let done = filter.filter(incomplete, filtered);
            incomplete.drain(..done);
        }
        let count = io::Read::read(&mut &filtered[*taken..], buffer)?;
        *taken += count;
        Poll::Ready(Ok(count))
    }
}

impl AsyncWrite for Socket {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.pace.record_write();
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.pace.record_write();
        Pin::new(&mut self.stream).poll_write_vectored(context, slices)
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_close(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_close(context)
    }
}

/// The current Tokio runtime, in the form in which lapin accepts a [`Socket`].
pub(super) fn runtime() -> Runtime<RuntimeParts<Tokio, SocketReactor>> {
    Runtime::new(RuntimeParts::new(Tokio::current(), SocketReactor(Tokio::current())))
}

/// Tokio's timers, with another type of connection. lapin is handed its connection, so it never
/// opens one through this reactor.
#[derive(Debug, Clone)]
pub(super) struct SocketReactor(Tokio);

impl Reactor for SocketReactor {
    type TcpStream = Socket;
    type Sleep = tokio::time::Sleep;

    fn register<H>(
        &self,
        _: H,
    ) -> io::Result<impl AsyncRead + AsyncWrite + Send + Unpin + 'static> {
        Err::<Socket, _>(io::ErrorKind::Unsupported.into())
    }

    fn sleep(&self, duration: Duration) -> Self::Sleep {
        self.0.sleep(duration)
    }

    fn interval(&self, period: Duration) -> impl Stream<Item = Instant> + Send + 'static {
        self.0.interval(period)
    }

    fn tcp_connect_addr(
        &self,
        _: SocketAddr,
    ) -> impl Future<Output = io::Result<Socket>> + Send + 'static {
        std::future::ready(Err(io::ErrorKind::Unsupported.into()))
    }
}
