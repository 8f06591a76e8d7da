//! Implements the background task of a NATS subscription, which is called its *link*. The link
//! receives messages for the *reader*, the code that holds the subscription. It also sends
//! acknowledgements, and returns to the server the messages that the reader did not finish.
//!
//! A separate task is needed because the server redelivers a message after 10 s without an
//! acknowledgement (its `ack_wait`), and a reader may be busy for longer. Meanwhile the link
//! regularly tells the server that the messages are in progress, which restarts that timeout. So
//! the timeout can stay short, and the messages of a dead analyzer are redelivered soon.

mod open;

use std::collections::VecDeque;
use std::convert::Infallible;
use std::future::poll_fn;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use async_nats::Subject;
use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt as _, StreamExt as _};
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval};

use self::open::{Opened, Opener};
use super::buffer::{Claim, Shared};
use super::connection::{Connection, RequestError};
use super::consumers::ACK_WAIT;
use super::listener::Listener;
use super::live::Published;
use super::pull::{HEARTBEAT, Pull, Pulled};
use super::store::{NotStored, Outgoing};
use super::subjects::{copy_subject, is_plain, stored_key};
use super::{Nats, api, headers, stream};
use crate::bus::session::{LinkStatus, SessionError, Worker};
use crate::bus::topology::{DELIVERED_TOO_OFTEN, MEASURES_DELIVERY_LIMIT};
use crate::bus::{Pattern, Source};
use resources_model::contract::Kind;

/// How often the link reports messages as in progress. It is well within their `ack_wait`.
const TICK: Duration = Duration::from_secs(3);

const _: () = assert!(3 * TICK.as_secs() <= ACK_WAIT.as_secs());

/// The maximum number of messages that the link has published and that await their confirm. The
/// link publishes rejected messages, and *copies*: messages that it stores for a named listener,
/// which would otherwise miss them (see the module `listener`). At this number, copying pauses.
const MAX_STORING: usize = 256;

/// The bodies of the three replies to a message. `DONE` acknowledges it, `IN_PROGRESS` extends its
/// deadline, and `GIVEN_BACK` returns it to the server for redelivery.
const DONE: Bytes = Bytes::new();
const IN_PROGRESS: Bytes = Bytes::from_static(b"+WPI");
const GIVEN_BACK: Bytes = Bytes::from_static(b"-NAK");

/// A future that stores a listener's copy or a rejected message. For a rejected message it yields
/// the `Claim` of the original delivery, with which that delivery is then acknowledged.
type Storing<'a> = BoxFuture<'a, Result<Option<Claim>, SessionError>>;

/// The worker of a subscription's link.
pub(super) struct ConsumeWorker {
    opener: Opener,
    shared: Arc<Shared>,
    ready: watch::Sender<bool>,
    pulls: Vec<Pull>,
    /// The replies to send, each as its subject and its body; at most twice the prefetch. This is a
    /// field rather than a local variable so that no reply is lost when a session ends, which can
    /// happen at any `await`.
    replies: VecDeque<(Subject, Bytes)>,
    /// Whether the warning that this reader is too slow has been logged.
    has_dropped: bool,
}

impl Worker<Nats> for ConsumeWorker {
    fn purpose(&self) -> &'static str {
        self.opener.source.purpose()
    }

    async fn run(&mut self, connection: &Connection, link: &LinkStatus) -> SessionError {
        let Err(error) = self.consume(connection, link).await;
        error
    }

    /// Returns the unfinished messages to the server. The open pull requests are ended first,
    /// because the server would otherwise redeliver the returned messages to them.
    async fn finish(&mut self, connection: &Connection) {
        if connection.has_ended() || self.pulls.iter().any(Pull::is_lost) {
            return;
        }
        self.give_back();
        for pull in &mut self.pulls {
            if self.opener.source.start().is_some() {
                return stream::close(connection, pull).await;
            }
            if pull.stop().await {
                while let Some(reply) = pull.next_left().await {
                    self.replies.push_back((reply, GIVEN_BACK));
                }
            }
            // Querying the consumer makes the server drop the ended pull requests now. Otherwise
            // the first returned message would go to one of them, and lose its position in the
            // queue.
            drop(api::consumer(connection, &pull.stream, &pull.consumer).await);
        }
        if !self.pulls.is_empty() && self.send_replies(connection).await.is_ok() {
            drop(api::round_trip(connection).await);
        }
    }

    /// Queues a `GIVEN_BACK` reply for each unfinished message. The next connection sends these
    /// replies, so that the server redelivers the messages without waiting for their `ack_wait`.
    ///
    /// Unsent acknowledgements are turned into `GIVEN_BACK` too. If the stream is recreated
    /// meanwhile, their subjects refer to other messages, which must not be acknowledged.
    fn ended(&mut self) {
        self.give_back();
        self.replies.retain(|(_, body)| *body != IN_PROGRESS);
        self.replies.iter_mut().for_each(|(_, body)| *body = GIVEN_BACK);
        self.pulls.clear();
    }
}

impl ConsumeWorker {
    pub(super) fn new(
        source: Source,
        prefetch: usize,
        shared: Arc<Shared>,
        ready: watch::Sender<bool>,
    ) -> Self {
        let opener = Opener::new(source, prefetch);
        Self {
            opener,
            shared,
            ready,
            pulls: Vec::new(),
            replies: VecDeque::new(),
            has_dropped: false,
        }
    }

    async fn consume(
        &mut self,
        connection: &Connection,
        link: &LinkStatus,
    ) -> Result<Infallible, SessionError> {
        let position = self.shared.buffer().take_position();
        let Opened { pulls, mut live, listener } = self.opener.open(connection, position).await?;
        self.pulls = pulls;
        let patterns = listener.as_ref().map(Listener::patterns);
        self.send_due(connection).await?;
        // Wait for the server, so that a missing permission to read is reported before the link
        // counts as up.
        api::round_trip(connection).await?;
        link.up();
        self.ready.send_replace(true);

        let mut storing = FuturesUnordered::new();
        let period = if connection.is_in_cluster() { HEARTBEAT } else { TICK };
        let mut ticks = interval(period);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = self.shared.for_link.notified() => {}
                Some(stored) = storing.next() => self.release(stored?),
                _ = ticks.tick() => self.tick(period)?,
                first = poll_fn(|context| poll_any(&mut self.pulls, context)) => {
                    let mut next = Some(first);
                    while let Some(pulled) = next {
                        if let (pull, Some(pulled)) = pulled? {
                            storing.extend(self.receive(connection, pull, pulled, patterns.as_deref()));
                        }
                        next = poll_fn(|context| poll_any(&mut self.pulls, context)).now_or_never();
                    }
                }
                published = live.next(connection.names()), if storing.len() < MAX_STORING => {
                    match &listener {
                        Some(listener) => storing.extend(copy(connection, listener, published)),
                        None => self.receive_live(published),
                    }
                }
            }
            self.send_due(connection).await?;
        }
    }

    /// Passes a consumer's message to the reader, unless it must be skipped or rejected.
    fn receive<'a>(
        &mut self,
        connection: &'a Connection,
        pull: usize,
        Pulled { message, reply, deliveries, sequence }: Pulled,
        patterns: Option<&[Pattern]>,
    ) -> Option<Storing<'a>> {
        let source = &self.opener.source;
        let (is_stream, is_rejected) =
            (source.start().is_some(), matches!(source, Source::Rejected));
        let rejection =
            is_rejected.then(|| headers::get(&message, headers::REJECTION).map(Box::from));
        let mut delivery =
            headers::delivery(stored_key(connection.names(), &message.subject), message);
        delivery.rejection = rejection.flatten();
        delivery.redelivered = deliveries > 1;
        delivery.offset = is_stream.then(|| sequence.saturating_sub(1));
        let claim = Claim { pull, reply: (!is_stream).then_some(reply) };
        if patterns.is_some_and(|all| !all.iter().any(|pattern| pattern.matches(&delivery.topic))) {
            self.release(Some(claim));
        } else if !is_rejected && deliveries > MEASURES_DELIVERY_LIMIT.unsigned_abs() {
            let rejected = Outgoing::rejected(connection, &delivery, DELIVERED_TOO_OFTEN);
            return Some(store(connection, rejected, Some(claim)));
        } else {
            self.shared.buffer().push(delivery, Some(claim));
        }
        None
    }

    fn receive_live(&mut self, published: Published) {
        let has_dropped = self.shared.buffer().push_live(published.delivery);
        if has_dropped && !std::mem::replace(&mut self.has_dropped, true) {
            tracing::warn!("this listener is too slow: its oldest messages are dropped");
        }
    }

    /// Acknowledges a message, which frees its share of the prefetch.
    fn release(&mut self, claim: Option<Claim>) {
        let Some(Claim { pull, reply }) = claim else { return };
        if let Some(pull) = self.pulls.get_mut(pull) {
            pull.release();
        }
        self.replies.extend(reply.map(|reply| (reply, DONE)));
    }

    fn release_acknowledged(&mut self) {
        let shared = Arc::clone(&self.shared);
        shared.buffer().take_acknowledged().for_each(|claim| self.release(Some(claim)));
    }

    fn tick(&mut self, period: Duration) -> Result<(), SessionError> {
        let buffer = self.shared.buffer();
        self.replies.extend(buffer.unacknowledged().map(|reply| (reply.clone(), IN_PROGRESS)));
        self.pulls.iter_mut().try_for_each(|pull| pull.advance(period))
    }

    async fn send_due(&mut self, connection: &Connection) -> Result<(), SessionError> {
        self.release_acknowledged();
        self.shared.for_reader.notify_one();
        self.send_replies(connection).await?;
        for pull in &mut self.pulls {
            pull.request(connection).await?;
        }
        Ok(())
    }

    async fn send_replies(&mut self, connection: &Connection) -> Result<(), SessionError> {
        while let Some((subject, body)) = self.replies.front().cloned() {
            connection.publish(subject, None, body).await?;
            self.replies.pop_front();
        }
        Ok(())
    }

    /// Takes all messages back from the reader. The unacknowledged ones will be delivered again.
    fn give_back(&mut self) {
        self.release_acknowledged();
        let mut buffer = self.shared.buffer();
        self.replies.extend(buffer.unacknowledged().map(|reply| (reply.clone(), GIVEN_BACK)));
        buffer.end_session();
        self.shared.for_reader.notify_one();
    }
}

impl Drop for ConsumeWorker {
    fn drop(&mut self) {
        let mut buffer = self.shared.buffer();
        buffer.end_session();
        buffer.is_closed = true;
        self.shared.for_reader.notify_one();
    }
}

/// Polls `pulls`, and returns the first result with its index. No pull starves the others, because
/// each has its own prefetch.
fn poll_any(
    pulls: &mut [Pull],
    context: &mut Context<'_>,
) -> Poll<Result<(usize, Option<Pulled>), SessionError>> {
    for (index, pull) in pulls.iter_mut().enumerate() {
        if let Poll::Ready(pulled) = pull.poll_next(context) {
            return Poll::Ready(pulled.map(|pulled| (index, pulled)));
        }
    }
    Poll::Pending
}

/// Stores a copy of a message for `listener`, if the message would not reach it otherwise. That is
/// true of every measure, and of an event that neither the stream of events nor its sender has
/// stored for this listener.
fn copy<'a>(
    connection: &'a Connection,
    listener: &Listener,
    published: Published,
) -> Option<Storing<'a>> {
    let Published { delivery, is_copied } = published;
    let key = &*delivery.topic;
    let is_missed = if is_plain(key) {
        !is_copied && !listener.stores(key)
    } else {
        Kind::of_key(key) == Some(Kind::Measure)
    };
    let subject = is_missed.then(|| copy_subject(connection.names(), &listener.name, key))?;
    Some(store(connection, Outgoing::again(key.to_owned(), &delivery).copy(subject), None))
}

fn store(connection: &Connection, outgoing: Outgoing, claim: Option<Claim>) -> Storing<'_> {
    let subject = outgoing.subject.clone();
    let stored = outgoing.store(connection).map(move |stored| match stored {
        Ok(()) => Ok(claim),
        Err(NotStored::NoReply(RequestError::Broken)) => Err(connection.reason()),
        Err(NotStored::NoReply(RequestError::Denied)) => {
            Err(SessionError::Refused(connection.denial(&subject)))
        }
        Err(NotStored::NoReply(_)) => {
            Err(SessionError::unreachable(format_args!("no stream takes a message on `{subject}`")))
        }
        // A listener's copy did not fit into the stream. Drop the copy and stay connected, because
        // ending the session would keep the reader from draining the full stream.
        Err(NotStored::NotAccepted(description)) if claim.is_none() => {
            static LOSSES: AtomicU64 = AtomicU64::new(0);
            let count = LOSSES.fetch_add(1, Ordering::Relaxed) + 1;
            // Log only the 1st, 2nd, 4th, 8th… loss, because this may happen for every measure.
            if count.is_power_of_two() {
                tracing::warn!(
                    count,
                    "{count} events are lost, the last on `{subject}` ({description}); start the named \
                     listeners that are down, or raise max_bytes of the stream of events"
                );
            }
            Ok(None)
        }
        Err(NotStored::NotAccepted(description)) => Err(SessionError::unreachable(format_args!(
            "the stream of rejected messages does not accept one ({description}); check the free disk \
             space"
        ))),
    });
    stored.boxed()
}
