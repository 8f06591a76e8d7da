//! Copies bytes between one WebSocket and the broker. Each direction holds one message, and reads
//! the next only when the other side has taken it.

use std::time::Duration;

use axum::extract::ws::Message;
use bytes::Bytes;
use futures_util::{Sink, SinkExt as _, Stream, StreamExt as _};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::time::{Instant, MissedTickBehavior, interval_at, timeout, timeout_at};

use super::METRICS;
use crate::security::TLS_HANDSHAKE;

/// How long a client may take to begin TLS. After that, the broker's own timeouts cover the
/// handshake and authentication.
const FIRST_BYTE_TIMEOUT: Duration = Duration::from_secs(10);

/// Pings keep proxies from closing an idle connection, and make a live client respond.
const PING_INTERVAL: Duration = Duration::from_secs(20);

/// A client that sends nothing, or reads nothing, for this long is disconnected.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

/// The number of bytes that are read from the broker at once.
const CHUNK_BYTES: usize = 4096;

/// Why a relayed connection ended.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum End {
    ClientLeft,
    ClientSilent,
    BrokerLeft,
    NoTls,
}

/// Copies in both directions until one of them ends. The directions are independent, because a
/// broker that is short of memory or disk stops reading, but its heartbeats must still reach the
/// client.
pub(super) async fn run<E>(
    socket: impl Stream<Item = Result<Message, E>> + Sink<Message>,
    broker: impl AsyncRead + AsyncWrite,
) -> End {
    let (to_client, from_client) = socket.split();
    let (from_broker, to_broker) = tokio::io::split(broker);
    let end = tokio::select! {
        end = inward(from_client, to_broker) => end,
        end = outward(from_broker, to_client) => end,
    };
    if end == End::NoTls {
        METRICS.no_tls.inc();
    }
    end
}

/// Copies from the client to the broker.
async fn inward<E>(
    mut client: impl Stream<Item = Result<Message, E>> + Unpin,
    mut broker: impl AsyncWrite + Unpin,
) -> End {
    let mut tls_due = Some(Instant::now() + FIRST_BYTE_TIMEOUT);
    loop {
        let due = tls_due.unwrap_or_else(|| Instant::now() + IDLE_TIMEOUT);
        let bytes = match timeout_at(due, client.next()).await {
            Ok(Some(Ok(Message::Binary(bytes)))) if !bytes.is_empty() => bytes,
            Ok(Some(Ok(Message::Binary(_) | Message::Ping(_) | Message::Pong(_)))) => continue,
            Ok(Some(Ok(Message::Text(_)))) => return End::NoTls,
            Ok(Some(Ok(Message::Close(_)) | Err(_)) | None) => return End::ClientLeft,
            Err(_) => return End::ClientSilent,
        };
        // Pass only TLS, because NATS also accepts plain text on the same port. Checking the first
        // byte is enough, because both RabbitMQ and NATS recognise TLS by that byte.
        if tls_due.take().is_some() && bytes[0] != TLS_HANDSHAKE {
            return End::NoTls;
        }
        if broker.write_all(&bytes).await.is_err() {
            // Do not end the connection here. `outward` first delivers what the broker sent last,
            // and then ends it.
            return std::future::pending().await;
        }
        METRICS.bytes_to_broker.inc_by(bytes.len() as u64);
    }
}

/// Copies from the broker to the client, and pings the client.
async fn outward(
    mut broker: impl AsyncRead + Unpin,
    mut client: impl Sink<Message> + Unpin,
) -> End {
    let mut pings = interval_at(Instant::now() + PING_INTERVAL, PING_INTERVAL);
    pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut chunk = vec![0; CHUNK_BYTES];
    loop {
        let message = tokio::select! {
            read = broker.read(&mut chunk) => match read {
                Ok(count @ 1..) => {
                    METRICS.bytes_from_broker.inc_by(count as u64);
                    Message::Binary(Bytes::copy_from_slice(&chunk[..count]))
                }
                _ => Message::Close(None),
            },
            _ = pings.tick() => Message::Ping(Bytes::new()),
        };
        let is_last = matches!(message, Message::Close(_));
        match timeout(IDLE_TIMEOUT, client.send(message)).await {
            _ if is_last => return End::BrokerLeft,
            Ok(Ok(())) => {}
            Ok(Err(_)) => return End::ClientLeft,
            Err(_) => return End::ClientSilent,
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::{sink, stream};

    use super::*;

    /// For a client that sends `messages` and then nothing, returns why and when it is
    /// disconnected, and the bytes that were passed on.
    async fn end_after(messages: Vec<Message>) -> (End, Duration, Vec<u8>) {
        let client = stream::iter(messages).map(Ok::<_, ()>).chain(stream::pending());
        let (begun, mut passed) = (Instant::now(), Vec::new());
        (inward(client, &mut passed).await, begun.elapsed(), passed)
    }

    fn binary(bytes: &'static [u8]) -> Message {
        Message::Binary(Bytes::from_static(bytes))
    }

    #[tokio::test(start_paused = true)]
    async fn only_tls_reaches_the_broker() {
        for first in [binary(b"AMQP"), binary(b"CONNECT {}"), Message::text("\x16")] {
            let (end, _, passed) = end_after(vec![binary(b""), first]).await;
            assert_eq!((end, passed), (End::NoTls, vec![]));
        }
        assert_eq!(end_after(vec![binary(b"\x16a"), binary(b"b")]).await.2, b"\x16ab");
    }

    #[tokio::test(start_paused = true)]
    async fn an_idle_client_is_disconnected() {
        let pong = Message::Pong(Bytes::new());
        for (first, expected) in [(pong, FIRST_BYTE_TIMEOUT), (binary(b"\x16"), IDLE_TIMEOUT)] {
            let (end, after, _) = end_after(vec![first]).await;
            assert_eq!((end, after), (End::ClientSilent, expected));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_is_pinged_and_disconnected_when_it_does_not_read() {
        let (_open, broker) = tokio::io::duplex(1);
        let client = sink::unfold((), async |(), message| {
            assert!(matches!(message, Message::Ping(_)));
            std::future::pending::<Result<(), ()>>().await
        });
        let begun = Instant::now();
        assert_eq!(outward(broker, Box::pin(client)).await, End::ClientSilent);
        assert_eq!(begun.elapsed(), PING_INTERVAL + IDLE_TIMEOUT);
    }
}
