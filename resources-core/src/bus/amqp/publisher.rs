//! Publishes to RabbitMQ with confirms, with many messages in flight and across reconnects.
//!
//! After a queue has lost its leader, RabbitMQ may nack (negatively confirm) every message on a
//! channel until the lost node returns, although it accepts them on a new channel. So a channel
//! that keeps nacking is replaced.
//!
//! When a user has no permission for a routing key, the broker closes the channel. That fails every
//! message in flight, and the broker does not say which one it refused. An isolated publisher
//! (`Bus::isolated_publisher`) must tell its caller, so it publishes the failed messages again, one
//! at a time.

use std::sync::Arc;
use std::time::Duration;

use lapin::types::{AMQPValue, FieldTable, ShortString};
use lapin::{BasicProperties, Connection};
use tokio::sync::{Mutex, Semaphore, watch};
use tokio::task::unconstrained;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::RabbitMq;
use super::confirms::{ConfirmChannel, Outcome, Outgoing};
use super::frames::REASON_HEADER;
use crate::bus::confirm::WINDOW;
use crate::bus::session::{LinkStatus, Links, SessionError, Worker};
use crate::bus::topology::MAX_REASON_CHARS;
use crate::bus::{Delivery, Link, Message, PublishError};
use resources_model::contract::{MAX_MESSAGE_BYTES, TRACE_HEADER, Topic, TraceParent, last_word};

/// The shortest delay between a channel's first nack and its replacement. It gives a quorum queue
/// whose node was lost the time to elect a new leader, which takes about 0.3 s. A channel that
/// began to publish before the election would get nacks until the lost node is back.
const MIN_REPLACE_DELAY: Duration = Duration::from_millis(300);

/// The longest delay before a nacking channel is replaced. It is reached when channel after channel
/// nacks, as they do while a queue is full. It is far below the 15 s after which a host counts as
/// offline.
const MAX_REPLACE_DELAY: Duration = Duration::from_secs(5);

/// How long the event that reports a closed connection may take to arrive.
const EVENT_TIMEOUT: Duration = Duration::from_secs(1);

/// The AMQP delivery mode that makes the broker write a message to disk.
pub(super) const DELIVERY_MODE_PERSISTENT: u8 = 2;

#[derive(Debug, Clone)]
pub(in crate::bus) struct Publisher {
    inner: Arc<Inner>,
    link: watch::Receiver<Link>,
}

#[derive(Debug)]
struct Inner {
    /// Whether a refusal is returned to the caller. Otherwise it breaks the link.
    reports_refusals: bool,
    channel: watch::Receiver<Option<Arc<ConfirmChannel>>>,
    /// A fair lock that each message passes, so that messages leave in order.
    gate: Mutex<()>,
    window: Arc<Semaphore>,
    closing: CancellationToken,
    exchange: ShortString,
    rejected: ShortString,
    application: ShortString,
}

impl Publisher {
    pub(super) fn start(links: &Links<RabbitMq>, reports_refusals: bool) -> Self {
        let (sender, channel) = watch::channel(None);
        let config = &links.connector.config;
        let window = Arc::new(Semaphore::new(WINDOW as usize));
        let inner = Inner {
            reports_refusals,
            channel,
            gate: Mutex::new(()),
            window: Arc::clone(&window),
            closing: links.closing.clone(),
            exchange: config.names.exchange().into(),
            rejected: config.names.rejected().as_str().into(),
            application: config.application.as_str().into(),
        };
        let worker = PublishWorker { sender, window, survives_refused_requests: reports_refusals };
        let link = links.start(links.closing.clone(), worker);
        Self { inner: Arc::new(inner), link }
    }

    pub(in crate::bus) fn link(&self) -> watch::Receiver<Link> {
        self.link.clone()
    }

    pub(in crate::bus) async fn publish(&self, message: &Message) -> Result<(), PublishError> {
        let topic = message.topic.as_str();
        // RabbitMQ would refuse it by closing the channel, at every further attempt too.
        if message.body.len() > MAX_MESSAGE_BYTES {
            let reason = format!("a message on `{topic}` has more than {MAX_MESSAGE_BYTES} bytes");
            return Err(PublishError::Refused(reason));
        }
        let properties =
            self.properties(topic, Some(message.timestamp_ms), trace_headers(Some(message.trace)));
        let exchange = self.inner.exchange.clone();
        self.send(Outgoing { exchange, topic, body: &message.body, properties }).await
    }

    pub(in crate::bus) async fn publish_rejected(
        &self,
        delivery: &Delivery,
        reason: &str,
    ) -> Result<(), PublishError> {
        let mut headers = trace_headers(delivery.trace);
        let reason: String = reason.chars().take(MAX_REASON_CHARS).collect();
        headers.insert(REASON_HEADER.into(), AMQPValue::LongString(reason.into()));
        let topic = &*delivery.topic;
        let properties = self.properties(topic, delivery.timestamp_ms, headers);
        let exchange = self.inner.rejected.clone();
        let body = &delivery.body[..delivery.body.len().min(MAX_MESSAGE_BYTES)];
        self.send(Outgoing { exchange, topic, body, properties }).await
    }

    fn properties(
        &self,
        topic: &str,
        timestamp_ms: Option<u64>,
        headers: FieldTable,
    ) -> BasicProperties {
        let properties = BasicProperties::default()
            .with_content_type("application/json".into())
            .with_delivery_mode(DELIVERY_MODE_PERSISTENT)
            .with_type(last_word(topic).into())
            .with_app_id(self.inner.application.clone())
            .with_headers(headers);
        match timestamp_ms {
            Some(timestamp_ms) => properties.with_timestamp(timestamp_ms / 1000),
            None => properties,
        }
    }

    /// Sends a message. A refusal closes the channel and fails all messages in flight, so this
    /// message may not be the refused one. If refusals are reported, the message is therefore sent
    /// again while no other is in flight.
    async fn send(&self, outgoing: Outgoing<'_>) -> Result<(), PublishError> {
        if !self.inner.reports_refusals {
            return match self.attempt(1, outgoing).await {
                Err(PublishError::Refused(_)) => Err(PublishError::LinkDown),
                outcome => outcome,
            };
        }
        match self.attempt(1, outgoing.clone()).await {
            Err(PublishError::Refused(_)) => self.attempt(WINDOW, outgoing).await,
            outcome => outcome,
        }
    }

    /// Sends a message, which occupies `permits` slots of the window of unconfirmed messages. A
    /// message that occupies the whole window is the only one in flight.
    async fn attempt(&self, permits: u32, outgoing: Outgoing<'_>) -> Result<(), PublishError> {
        // Messages must leave in the order of the calls. Without `unconstrained`, Tokio could make
        // this call yield before it has joined the lock's queue, and a later call could overtake
        // it.
        let gate = unconstrained(self.inner.gate.lock()).await;
        let _permits =
            self.inner.window.acquire_many(permits).await.map_err(|_| PublishError::Closed)?;
        let channel = self.channel().await?;
        let topic = outgoing.topic;
        match channel.publish(gate, outgoing).await.map_err(SessionError::from) {
            Ok(Outcome::Confirmed) => Ok(()),
            Ok(Outcome::NotAccepted) => Err(PublishError::NotAccepted),
            Ok(Outcome::Returned) => match Topic::new(topic) {
                Ok(topic) => Err(PublishError::Unroutable(topic)),
                // Only a message for the rejected queue can have an invalid key, which does not fit
                // into `Unroutable`. The broker returns such a message only if that queue is
                // missing.
                Err(_) => Err(PublishError::NotAccepted),
            },
            Err(SessionError::Refused(reason)) => Err(PublishError::Refused(reason)),
            Err(SessionError::Unreachable(_)) => Err(PublishError::LinkDown),
        }
    }

    /// The current working channel. Waits for one while the link is down.
    async fn channel(&self) -> Result<Arc<ConfirmChannel>, PublishError> {
        let works = |channel: &Option<Arc<ConfirmChannel>>| {
            channel.as_ref().is_some_and(|channel| !channel.broken.is_cancelled())
        };
        let mut channels = self.inner.channel.clone();
        let found = self.inner.closing.run_until_cancelled(channels.wait_for(works)).await;
        let channel = found.and_then(Result::ok).and_then(|channel| channel.clone());
        channel.ok_or(PublishError::Closed)
    }
}

fn trace_headers(trace: Option<TraceParent>) -> FieldTable {
    let mut headers = FieldTable::default();
    if let Some(trace) = trace {
        headers.insert(TRACE_HEADER.into(), AMQPValue::LongString(trace.to_string().into()));
    }
    headers
}

/// How long after its first nack a channel is replaced. `age` is the channel's age at that nack,
/// and `before` is the delay of the previous channel. The delay doubles while new channels get
/// nacks soon, and is reset after a channel that worked for a while.
fn replace_delay(before: Duration, age: Duration) -> Duration {
    if age >= MAX_REPLACE_DELAY {
        MIN_REPLACE_DELAY
    } else {
        (before * 2).clamp(MIN_REPLACE_DELAY, MAX_REPLACE_DELAY)
    }
}

/// Gives the publisher a new channel each time the link comes up, and when a channel keeps nacking.
struct PublishWorker {
    sender: watch::Sender<Option<Arc<ConfirmChannel>>>,
    /// The publisher's window of unconfirmed messages.
    window: Arc<Semaphore>,
    /// Whether a refused message ends only the channel, not the session.
    survives_refused_requests: bool,
}

impl Worker<RabbitMq> for PublishWorker {
    fn purpose(&self) -> &'static str {
        "publishing"
    }

    async fn run(&mut self, connection: &Connection, link: &LinkStatus) -> SessionError {
        let mut is_up = false;
        let mut delay = Duration::ZERO;
        // Holding the whole window blocks new messages while a nacking channel is replaced.
        let mut whole_window = None;
        loop {
            let channel = match ConfirmChannel::open(connection).await {
                Ok(channel) => Arc::new(channel),
                Err(error) => return error.into(),
            };
            self.sender.send_replace(Some(Arc::clone(&channel)));
            drop(whole_window.take());
            let opened = Instant::now();
            if !std::mem::replace(&mut is_up, true) {
                link.up();
            }
            let nacked = async {
                channel.nacked.cancelled().await;
                delay = replace_delay(delay, opened.elapsed());
                sleep(delay).await;
                // Wait until nothing is in flight, so that messages stay in order.
                Arc::clone(&self.window).acquire_many_owned(WINDOW).await
            };
            let error = tokio::select! {
                error = channel.failed(connection) => error,
                window = nacked => {
                    tracing::debug!("the broker refuses messages on this channel; opening another");
                    whole_window = window.ok();
                    continue;
                }
            };
            // An unknown reason counts as a refusal. If the cause was worse, a connection event
            // ends the session anyway.
            let is_refusal = matches!(error, None | Some(SessionError::Refused(_)));
            if !(is_refusal && self.survives_refused_requests) {
                return error.unwrap_or_else(|| SessionError::unreachable("the channel broke"));
            }
            if !connection.status().connected() {
                // Wait for the connection event, which has the reason and ends the session.
                sleep(EVENT_TIMEOUT).await;
                return SessionError::unreachable("the connection ended");
            }
        }
    }

    fn survives_refused_requests(&self) -> bool {
        self.survives_refused_requests
    }

    fn ended(&mut self) {
        if let Some(channel) = self.sender.send_replace(None) {
            channel.broken.cancel();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn channels_are_replaced_rarely_for_a_full_queue_and_quickly_for_a_lost_leader() {
        let hour = Duration::from_secs(3600);
        let (mut delay, mut passed, mut channels) = (Duration::ZERO, Duration::ZERO, 0);
        while passed < hour {
            delay = replace_delay(delay, Duration::ZERO);
            passed += delay;
            channels += 1;
        }
        assert!(channels < 800, "{channels} in an hour");
        for before in [Duration::ZERO, delay] {
            assert_eq!(replace_delay(before, hour), MIN_REPLACE_DELAY);
        }
    }
}
