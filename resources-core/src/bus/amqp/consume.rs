//! Implements the background task of a RabbitMQ subscription, which is called its *link*. For each
//! connection (a *session*), the link starts a consumer and hands it to the *reader*, the code that
//! holds the subscription. After a reconnect, it resumes a stream after the last message that was
//! read.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt as _;
use lapin::message::Delivery as AmqpDelivery;
use lapin::options::{
    BasicAckOptions, BasicConsumeOptions, BasicQosOptions, QueueBindOptions, QueueDeclareOptions,
};
use lapin::types::{AMQPValue, FieldTable, ShortString};
use lapin::{Channel, Connection, Consumer};
use resources_service::lock;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use super::RabbitMq;
use super::declare::{declare_named, table, text};
use super::delivery::offset;
use crate::bus::session::{LinkStatus, SessionError, Worker};
use crate::bus::source::{log_missed, log_recreated};
use crate::bus::topology::{PATTERNS_MAX_BYTES, PATTERNS_MAX_MESSAGES};
use crate::bus::{Names, Pattern, Position, Source, Start};

/// The timeout for receiving the last-read message again after a reconnect. If the stream delivers
/// nothing in this time, it was deleted and declared again.
const REREAD_TIMEOUT: Duration = Duration::from_secs(10);

/// How long the broker may take to respond to a request, or to deliver once it has responded.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// One session, as the link hands it to the reader.
#[derive(Debug)]
pub(super) struct Session {
    /// Counts the sessions of this subscription, from 1.
    pub(super) number: u64,
    pub(super) channel: Channel,
    pub(super) consumer: Consumer,
    /// A delivery that the link took from `consumer` while it checked where a stream resumes. The
    /// reader must get it before all others.
    pub(super) first: Option<AmqpDelivery>,
    /// Cancelled when the session ends. Its remaining messages will be delivered again.
    pub(super) over: CancellationToken,
    /// Reports to the link how the consumer ended; used once.
    pub(super) broken: Option<oneshot::Sender<SessionError>>,
    /// Deliveries up to this tag were acknowledged. Tags count from 1.
    pub(super) acknowledged: u64,
    /// Deliveries up to this tag are to be acknowledged.
    pub(super) due: u64,
    /// When the oldest unsent acknowledgement became due.
    pub(super) due_since: Instant,
}

/// The offset and body of the last stream message that the reader took. The body is kept instead of
/// its fingerprint, so that the fingerprint is only computed after a reconnect.
pub(super) type LastRead = Arc<Mutex<Option<(u64, Bytes)>>>;

/// The worker of a subscription's link.
pub(super) struct ConsumeWorker {
    pub(super) names: Names,
    /// Cancelled when the reader is gone or the bus closes.
    pub(super) closing: CancellationToken,
    pub(super) source: Source,
    pub(super) prefetch: u16,
    /// Hands each new session to the reader.
    pub(super) sessions: mpsc::Sender<Session>,
    pub(super) sessions_opened: u64,
    /// Cancelled when the most recent session ends.
    pub(super) over: CancellationToken,
    /// Becomes `true` once messages can arrive.
    pub(super) ready: watch::Sender<bool>,
    pub(super) last_read: LastRead,
}

impl Worker<RabbitMq> for ConsumeWorker {
    fn purpose(&self) -> &'static str {
        self.source.purpose()
    }

    async fn declare(&mut self, connection: &Connection) -> Result<(), SessionError> {
        match &self.source {
            Source::Named { name, patterns } => {
                declare_named(connection, &self.names, name, patterns).await
            }
            _ => Ok(()),
        }
    }

    async fn run(&mut self, connection: &Connection, link: &LinkStatus) -> SessionError {
        let (session, broken) = match self.open(connection).await {
            Ok(opened) => opened,
            Err(error) => return error,
        };
        link.up();
        self.ready.send_replace(true);
        // This waits until the reader has taken the previous session.
        if self.sessions.send(session).await.is_ok()
            && let Ok(error) = broken.await
        {
            return error;
        }
        // The subscription was dropped, which ends the link.
        self.closing.cancelled().await;
        SessionError::unreachable("closed")
    }

    fn ended(&mut self) {
        self.over.cancel();
    }
}

impl ConsumeWorker {
    /// Starts consuming. Returns the session, and a receiver on which the reader reports that the
    /// session broke.
    async fn open(
        &mut self,
        connection: &Connection,
    ) -> Result<(Session, oneshot::Receiver<SessionError>), SessionError> {
        // Read the position only once, so that `consume` and `resume` get the same one. It may
        // change meanwhile, because the reader can still take a message from the previous session.
        let last = self.last_position();
        let (channel, mut consumer) = self.consume(connection, last).await?;
        let first = match last {
            Some(last) => self.resume(connection, &mut consumer, last).await?,
            None => None,
        };
        if self.sessions_opened > 0 && matches!(self.source, Source::Patterns(_)) {
            tracing::warn!(
                "the queue of this listener was deleted with its connection: messages that waited \
                 in it or came since then are lost"
            );
        }
        self.over = CancellationToken::new();
        self.sessions_opened += 1;
        let (sender, broken) = oneshot::channel();
        let session = Session {
            number: self.sessions_opened,
            channel,
            consumer,
            first,
            over: self.over.clone(),
            broken: Some(sender),
            acknowledged: 0,
            due: 0,
            due_since: Instant::now(),
        };
        Ok((session, broken))
    }

    async fn consume(
        &self,
        connection: &Connection,
        last: Option<Position>,
    ) -> lapin::Result<(Channel, Consumer)> {
        let channel = connection.create_channel().await?;
        channel.basic_qos(self.prefetch, BasicQosOptions::default()).await?;
        let names = &self.names;
        let queue = match &self.source {
            Source::Measures => names.measures(),
            Source::Analyses(_) => names.analyses(),
            Source::Alerts(_) => names.alerts(),
            Source::Rejected => names.rejected(),
            Source::Named { name, .. } => names.on(name),
            Source::Patterns(patterns) => {
                declare_exclusive_queue(&channel, names.exchange(), patterns).await?
            }
        };
        let start = last.map(Start::After).or(self.source.start());
        let arguments = start.map(start_argument).unwrap_or_default();
        let options = BasicConsumeOptions::default();
        let queue = queue.as_str().into();
        let consumer =
            channel.basic_consume(queue, ShortString::default(), options, arguments).await?;
        Ok((channel, consumer))
    }

    /// The position of the last message that was read from a stream, by this subscription or an
    /// earlier reader.
    fn last_position(&self) -> Option<Position> {
        match (&*lock(&self.last_read), self.source.start()) {
            // Use the offset only if the source is a stream. The offset is a message header, and in
            // an ordinary queue it could only have been set by the sender.
            (Some((offset, body)), Some(_)) => Some(Position::of(*offset, body)),
            (None, Some(Start::After(position))) => Some(position),
            _ => None,
        }
    }

    /// Receives the message at `last` again, which proves that the stream was not deleted and
    /// declared again, and returns `None`. If that message has expired, logs how many messages were
    /// missed and returns the oldest remaining one.
    async fn resume(
        &mut self,
        connection: &Connection,
        consumer: &mut Consumer,
        last: Position,
    ) -> Result<Option<AmqpDelivery>, SessionError> {
        let mut delivered = timeout(REREAD_TIMEOUT, consumer.next()).await;
        if delivered.is_err() {
            // Nothing arrived. Either the stream has no such message or the connection is dead, so
            // check that the broker responds.
            check_responsive(connection).await?;
            delivered = timeout(RESPONSE_TIMEOUT, consumer.next()).await;
        }
        let first = match delivered {
            Ok(Some(delivery)) => delivery?,
            Ok(None) => return Err(consumer_ended()),
            Err(_) => return Err(self.restart(last)),
        };
        let found = offset(&first).map(|offset| Position::of(offset, &first.data));
        if let Some(found) = found
            && found.offset > last.offset
        {
            log_missed(self.purpose(), found.offset - last.offset - 1);
            return Ok(Some(first));
        }
        if found != Some(last) {
            return Err(self.restart(last));
        }
        // The reader has already seen this message. Acknowledge it, or it would use up the
        // prefetch.
        first.acker.ack(BasicAckOptions::default()).await?;
        Ok(None)
    }

    /// Makes the next session begin with the oldest message, because this is not the stream that
    /// contained `last`.
    fn restart(&mut self, last: Position) -> SessionError {
        log_recreated(self.purpose(), last);
        *lock(&self.last_read) = None;
        self.source.set_start(Start::First);
        SessionError::unreachable("the stream was deleted and declared again")
    }
}

/// The error when the broker has cancelled a consumer. The broker has several reasons to do so, and
/// does not say which one applies. Since RabbitMQ 4.3, a late acknowledgement is one of them; older
/// versions closed the channel instead.
pub(super) fn consumer_ended() -> SessionError {
    SessionError::unreachable(
        "the broker ended the consumer: its queue was deleted or lost its node, or a message was not \
         acknowledged in time",
    )
}

/// Checks that the broker responds, with a request that needs no permission.
async fn check_responsive(connection: &Connection) -> Result<(), SessionError> {
    match timeout(RESPONSE_TIMEOUT, connection.create_channel()).await {
        Ok(response) => response.map(drop).map_err(SessionError::from),
        Err(_) => Err(SessionError::unreachable("the broker does not respond")),
    }
}

/// Declares an exclusive queue that is bound to `patterns`. It is deleted with the connection.
async fn declare_exclusive_queue(
    channel: &Channel,
    exchange: &str,
    patterns: &[Pattern],
) -> lapin::Result<String> {
    let arguments = table([
        ("x-max-length", AMQPValue::LongLongInt(PATTERNS_MAX_MESSAGES)),
        ("x-max-length-bytes", AMQPValue::LongLongInt(PATTERNS_MAX_BYTES)),
        ("x-overflow", text("drop-head")),
    ]);
    let options = QueueDeclareOptions { exclusive: true, auto_delete: true, ..Default::default() };
    let queue = channel.queue_declare(ShortString::default(), options, arguments).await?;
    let name = queue.name().to_string();
    for pattern in patterns {
        let (queue, exchange, key) =
            (name.as_str().into(), exchange.into(), pattern.as_str().into());
        let options = QueueBindOptions::default();
        channel.queue_bind(queue, exchange, key, options, FieldTable::default()).await?;
    }
    Ok(name)
}

/// The consumer argument that says where in a stream to begin.
fn start_argument(start: Start) -> FieldTable {
    let value = match start {
        Start::Next => text("next"),
        Start::First => text("first"),
        // Start at the last message itself: receiving it again proves that the stream is the same.
        Start::After(last) => {
            AMQPValue::LongLongInt(i64::try_from(last.offset).unwrap_or(i64::MAX))
        }
        Start::Ago(ago) => text(&format!("{}s", ago.as_secs().max(1))),
    };
    table([("x-stream-offset", value)])
}
