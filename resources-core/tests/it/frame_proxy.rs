//! Provides a proxy that rewrites RabbitMQ's frames to imitate newer versions and clusters.

use std::collections::HashSet;
use std::io;
use std::net::Ipv4Addr;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::OwnedReadHalf;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;

/// Class and method of the frames that matter here.
const EXCHANGE_DECLARE: (u16, u16) = (40, 10);
const QUEUE_DECLARE: (u16, u16) = (50, 10);
const CHANNEL_CLOSE: (u16, u16) = (20, 40);
const CHANNEL_CLOSE_OK: (u16, u16) = (20, 41);
const CONFIRM_SELECT: (u16, u16) = (85, 10);
const PUBLISH: (u16, u16) = (60, 40);
const NACK: (u16, u16) = (60, 120);
const CONSUME_OK: (u16, u16) = (60, 21);
const CANCEL: (u16, u16) = (60, 30);

/// Bytes before the payload of a frame: its type, its channel and its size.
const HEAD_BYTES: usize = 7;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Side {
    Client,
    Broker,
}

/// What the proxy changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    /// Passive declares are refused, as RabbitMQ does since 4.2.6 for users with few permissions.
    RefusedLooks,
    /// The first publishing channel of a connection gets no message accepted, as in a cluster whose
    /// queue had no leader at the channel's first message.
    DeafFirstChannel,
    /// Each consumer is cancelled while its queue remains, as RabbitMQ does since 4.3 after a late
    /// acknowledgement.
    EndedConsumers,
}

/// Starts the proxy in front of the broker at `broker_port`, and returns its port.
pub(crate) async fn start(broker_port: u16, change: Change) -> u16 {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let port = listener.local_addr().unwrap().port();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(carry(client, broker_port, change));
        }
    });
    port
}

/// Carries one connection to its end, whichever side ends it.
async fn carry(mut client: TcpStream, broker_port: u16, change: Change) -> io::Result<()> {
    let mut broker = TcpStream::connect((Ipv4Addr::LOCALHOST, broker_port)).await?;
    let mut protocol = [0; 8];
    client.read_exact(&mut protocol).await?;
    broker.write_all(&protocol).await?;

    let (from_client, mut to_client) = client.into_split();
    let (from_broker, mut to_broker) = broker.into_split();
    let (sender, mut frames) = mpsc::channel(16);
    tokio::spawn(read_frames(from_client, Side::Client, sender.clone()));
    tokio::spawn(read_frames(from_broker, Side::Broker, sender));
    // Channels that the proxy has closed, until each side has confirmed that.
    let (mut closing_client, mut closing_broker) = (HashSet::new(), HashSet::new());
    let mut first_publisher = FirstPublisher::default();
    while let Some((side, frame)) = frames.recv().await {
        let frame = frame?;
        let channel = frame.channel();
        let (closing, to) = match side {
            Side::Client => (&mut closing_client, &mut to_broker),
            Side::Broker => (&mut closing_broker, &mut to_client),
        };
        if closing.contains(&channel) {
            if frame.method() == Some(CHANNEL_CLOSE_OK) {
                closing.remove(&channel);
            }
        } else if change == Change::RefusedLooks && frame.is_passive_declare() {
            to_client.write_all(&Frame::close(channel, 403, "ACCESS_REFUSED").0).await?;
            to_broker.write_all(&Frame::close(channel, 200, "OK").0).await?;
            closing_client.insert(channel);
            closing_broker.insert(channel);
        } else if change == Change::DeafFirstChannel
            && side == Side::Client
            && first_publisher.takes(&frame)
        {
            if frame.method() == Some(PUBLISH) {
                let number = first_publisher.published.to_be_bytes();
                let nack = Frame::new(channel, NACK, &[&number[..], &[0]].concat());
                to_client.write_all(&nack.0).await?;
            }
        } else {
            to.write_all(&frame.0).await?;
            if change == Change::EndedConsumers && frame.method() == Some(CONSUME_OK) {
                // The arguments are the consumer tag and the flag `no-wait`.
                let name = &frame.0[HEAD_BYTES + 4..frame.0.len() - 1];
                let cancel = Frame::new(channel, CANCEL, &[name, &[1]].concat());
                to_client.write_all(&cancel.0).await?;
            }
        }
    }
    Ok(())
}

/// The first channel of a connection that publishes with confirms.
#[derive(Debug, Default)]
struct FirstPublisher {
    channel: Option<u16>,
    is_closed: bool,
    published: u64,
}

impl FirstPublisher {
    /// Whether the client's `frame` is part of a message on that channel.
    fn takes(&mut self, frame: &Frame) -> bool {
        if frame.method() == Some(CONFIRM_SELECT) {
            self.channel.get_or_insert(frame.channel());
        }
        if self.is_closed || self.channel != Some(frame.channel()) {
            return false;
        }
        match frame.method() {
            // Another channel may reuse its number.
            Some(CHANNEL_CLOSE) => self.is_closed = true,
            Some(PUBLISH) => self.published += 1,
            _ => {}
        }
        // The method frame is followed by a header frame and body frames.
        frame.method().is_none_or(|method| method == PUBLISH)
    }
}

async fn read_frames(
    mut from: OwnedReadHalf,
    side: Side,
    frames: mpsc::Sender<(Side, io::Result<Frame>)>,
) {
    loop {
        let frame = Frame::read(&mut from).await;
        let is_last = frame.is_err();
        if frames.send((side, frame)).await.is_err() || is_last {
            return;
        }
    }
}

/// A whole frame of AMQP 0-9-1.
#[derive(Debug)]
struct Frame(Vec<u8>);

impl Frame {
    async fn read(from: &mut OwnedReadHalf) -> io::Result<Self> {
        let mut bytes = vec![0; HEAD_BYTES];
        from.read_exact(&mut bytes).await?;
        let payload_bytes = u32::from_be_bytes([bytes[3], bytes[4], bytes[5], bytes[6]]);
        // One more byte marks the end of the frame.
        bytes.resize(HEAD_BYTES + usize::try_from(payload_bytes).unwrap() + 1, 0);
        from.read_exact(&mut bytes[HEAD_BYTES..]).await?;
        Ok(Self(bytes))
    }

    fn new(channel: u16, (class, method): (u16, u16), arguments: &[u8]) -> Self {
        let payload = [&class.to_be_bytes()[..], &method.to_be_bytes(), arguments].concat();
        let size = u32::try_from(payload.len()).unwrap();
        let head = [&[1][..], &channel.to_be_bytes(), &size.to_be_bytes()].concat();
        Self([head, payload, vec![0xCE]].concat())
    }

    fn close(channel: u16, code: u16, text: &str) -> Self {
        let length = u8::try_from(text.len()).unwrap();
        // The last four bytes are the class and method of the refused request.
        let arguments = [&code.to_be_bytes()[..], &[length], text.as_bytes(), &[0; 4]].concat();
        Self::new(channel, CHANNEL_CLOSE, &arguments)
    }

    fn number(&self, at: usize) -> u16 {
        u16::from_be_bytes([self.0[at], self.0[at + 1]])
    }

    fn channel(&self) -> u16 {
        self.number(1)
    }

    fn method(&self) -> Option<(u16, u16)> {
        (self.0[0] == 1).then(|| (self.number(HEAD_BYTES), self.number(HEAD_BYTES + 2)))
    }

    fn is_passive_declare(&self) -> bool {
        let names = match self.method() {
            Some(EXCHANGE_DECLARE) => 2,
            Some(QUEUE_DECLARE) => 1,
            _ => return false,
        };
        // The flags follow the class, the method, a reserved number and the names.
        let flags = (0..names).fold(HEAD_BYTES + 6, |at, _| at + 1 + usize::from(self.0[at]));
        self.0[flags] & 1 == 1
    }
}
