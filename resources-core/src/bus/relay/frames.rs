//! Carries a byte stream in WebSocket frames (RFC 6455), as the client. Messages are never
//! assembled, so the buffers have a fixed size.

use std::io;
use std::sync::Mutex;
use std::time::Duration;

use resources_service::lock;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::sync::Notify;
use tokio::time::timeout;

const CONTINUATION: u8 = 0x0;
const BINARY: u8 = 0x2;
const CLOSE: u8 = 0x8;
const PING: u8 = 0x9;
const PONG: u8 = 0xa;

/// The bit in a frame's first byte that marks the last frame of a message.
const FINAL: u8 = 0x80;

/// The bit in the second byte that marks a masked payload.
const MASKED: u8 = 0x80;

/// The longest payload whose length fits into the second byte. It is also the limit for a ping.
const MAX_SHORT_BYTES: u8 = 125;

/// The values of the length field which mean that the length follows in two or in eight bytes.
const LENGTH_IN_2: u8 = 126;
const LENGTH_IN_8: u8 = 127;

/// Bytes that are read at once in each direction.
const CHUNK_BYTES: usize = 4096;

/// The relay pings every 20 s. After this time without a frame, the relay counts as gone.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

type Reader<'a> = &'a mut (dyn AsyncRead + Unpin + Send);
type Writer<'a> = &'a mut (dyn AsyncWrite + Unpin + Send);

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Received {
    /// Data that was passed on, or a pong.
    Other,
    Ping(Vec<u8>),
    Close,
}

/// Carries bytes both ways until one side ends. Neither direction waits for the other: a broker
/// that has stopped reading still sends heartbeats.
pub(super) async fn carry(
    (from_client, to_client): (Reader<'_>, Writer<'_>),
    (from_relay, to_relay): (Reader<'_>, Writer<'_>),
) -> io::Result<()> {
    // Only the last ping needs a pong.
    let (last_ping, pinged) = (Mutex::new(Vec::new()), Notify::new());
    let outward = async {
        let mut chunk = vec![0; CHUNK_BYTES];
        loop {
            let (kind, frame) = tokio::select! {
                count = from_client.read(&mut chunk) => match count? {
                    0 => (CLOSE, frame(CLOSE, &[])),
                    count => (BINARY, frame(BINARY, &chunk[..count])),
                },
                () = pinged.notified() => (PONG, frame(PONG, &lock(&last_ping))),
            };
            to_relay.write_all(&frame).await?;
            to_relay.flush().await?;
            if kind == CLOSE {
                return Ok(());
            }
        }
    };
    let inward = async {
        loop {
            match timeout(IDLE_TIMEOUT, receive(from_relay, to_client)).await?? {
                Received::Other => {}
                Received::Ping(payload) => {
                    *lock(&last_ping) = payload;
                    pinged.notify_one();
                }
                Received::Close => return Ok(()),
            }
        }
    };
    tokio::select! {
        ended = outward => ended,
        ended = inward => ended,
    }
}

/// Builds a masked frame. `payload` has at most [`CHUNK_BYTES`].
fn frame(kind: u8, payload: &[u8]) -> Vec<u8> {
    let mut frame = Vec::with_capacity(payload.len() + 8);
    let [.., high, low] = payload.len().to_be_bytes();
    if payload.len() <= MAX_SHORT_BYTES.into() {
        frame.extend([FINAL | kind, MASKED | low]);
    } else {
        frame.extend([FINAL | kind, MASKED | LENGTH_IN_2, high, low]);
    }
    let mask = fastrand::u32(..).to_be_bytes();
    frame.extend(mask);
    frame.extend(payload.iter().zip(mask.iter().cycle()).map(|(byte, mask)| byte ^ mask));
    frame
}

/// Reads one frame, and writes its data to `client`.
pub(super) async fn receive(relay: Reader<'_>, client: Writer<'_>) -> io::Result<Received> {
    let mut head = [0; 2];
    relay.read_exact(&mut head).await?;
    let invalid = || io::Error::other("the relay sent a frame that is not valid");
    let mut length = [0; 8];
    match head[1] {
        MASKED.. => return Err(invalid()),
        LENGTH_IN_8 => drop(relay.read_exact(&mut length).await?),
        LENGTH_IN_2 => drop(relay.read_exact(&mut length[6..]).await?),
        short => length[7] = short,
    }
    let mut left = usize::try_from(u64::from_be_bytes(length)).map_err(|_| invalid())?;
    let mut chunk = vec![0; left.min(CHUNK_BYTES)];
    match head[0] & !FINAL {
        BINARY | CONTINUATION => {
            while left > 0 {
                let part = &mut chunk[..left.min(CHUNK_BYTES)];
                relay.read_exact(part).await?;
                client.write_all(part).await?;
                left -= part.len();
            }
            Ok(Received::Other)
        }
        CLOSE => Ok(Received::Close),
        kind @ (PING | PONG) if left <= MAX_SHORT_BYTES.into() => {
            relay.read_exact(&mut chunk).await?;
            Ok(if kind == PING { Received::Ping(chunk) } else { Received::Other })
        }
        _ => Err(invalid()),
    }
}
