//! Declares RabbitMQ's exchanges, queues and streams. Every service does so, idempotently, so the
//! start order does not matter.
//!
//! Existing queues are used as they are. Limits are only set at creation, so operators may create
//! the queues first, or use policies.

use std::collections::BTreeMap;
use std::future::Future;
use std::time::Duration;

use lapin::options::{ExchangeDeclareOptions, QueueBindOptions, QueueDeclareOptions};
use lapin::protocol::AMQPErrorKind;
use lapin::types::{AMQPValue, FieldTable, ShortString};
use lapin::{Channel, Connection, ExchangeKind};

use super::connect::{is_conflict, protocol_error, reason};
use crate::bus::Pattern;
use crate::bus::session::SessionError;
use crate::bus::topology::{
    ALERTS_MAX_AGE, ALERTS_MAX_BYTES, ALERTS_SEGMENT_BYTES, ANALYSES_MAX_AGE, ANALYSES_MAX_BYTES,
    ANALYSES_SEGMENT_BYTES, ListenerName, MEASURES_DELIVERY_LIMIT, MEASURES_MAX_BYTES,
    NAMED_DELIVERY_LIMIT, NAMED_MAX_BYTES, Names, Queue, REJECTED_DELIVERY_LIMIT,
    REJECTED_MAX_BYTES,
};
use resources_model::contract::{Kind, Report};

/// The kind of message whose binding is declared after all others, together with the binding for
/// the observer's reports. A broker user whose permissions name individual routing keys may lack
/// these two keys. The first refusal ends all declaring, so the other bindings must exist by then.
const LAST_BOUND: Kind = Kind::Removal;

/// Declares everything. If the user lacks the permission to declare, as a tracker's user does, it
/// is enough that the exchange exists.
pub(super) async fn declare(connection: &Connection, names: &Names) -> Result<(), SessionError> {
    let mut declarer = Declarer { connection, channel: None };
    match declarer.declare_all(names).await {
        Err(SessionError::Refused(_)) if connection.status().connected() => {
            declarer.check_exchange(names.exchange()).await
        }
        declared => declared,
    }
}

/// Declares the queue that listeners with the same name share, and binds it to `patterns`. Unlike
/// in `declare`, a missing permission is an error here. The queue may exist without a binding for
/// one of the patterns, and the listener would then miss events without noticing.
pub(super) async fn declare_named(
    connection: &Connection,
    names: &Names,
    listener: &ListenerName,
    patterns: &[Pattern],
) -> Result<(), SessionError> {
    let mut declarer = Declarer { connection, channel: None };
    let name = names.on(listener);
    declarer.queue(&name, named_arguments(names)).await?;
    for pattern in patterns {
        declarer.bind(&name, names.exchange(), pattern.as_str()).await?;
    }
    Ok(())
}

struct Declarer<'a> {
    connection: &'a Connection,
    /// A refusal closes the channel, so the next declaration needs a new one.
    channel: Option<Channel>,
}

impl Declarer<'_> {
    async fn declare_all(&mut self, names: &Names) -> Result<(), SessionError> {
        let (exchange, rejected) = (names.exchange(), names.rejected());
        for name in [exchange, &rejected] {
            let options = ExchangeDeclareOptions { durable: true, ..Default::default() };
            self.step(name, async |channel| declare_exchange(&channel, name, options).await)
                .await?;
        }
        for (queue, name, arguments) in queues(names) {
            // A hub gives this queue another type, and RabbitMQ logs each conflict as an error.
            if queue != Queue::Measures || !self.try_bind_measures(names).await? {
                self.queue(&name, arguments).await?;
            }
            let is_bound_now = |kind: &Kind| Queue::of(*kind) == queue && *kind != LAST_BOUND;
            let kinds = Kind::ALL.into_iter().filter(is_bound_now);
            let (exchange, patterns) = match queue {
                Queue::Rejected => (&*rejected, vec!["#"]),
                _ => (exchange, kinds.map(Kind::pattern).collect()),
            };
            for pattern in patterns {
                self.bind(&name, exchange, pattern).await?;
            }
        }
        self.bind(&names.analyses(), exchange, LAST_BOUND.pattern()).await?;
        self.bind(&names.alerts(), exchange, Report::KEY).await
    }

    async fn queue(&mut self, name: &str, arguments: FieldTable) -> Result<(), SessionError> {
        self.step(name, async |channel| {
            let options = QueueDeclareOptions { durable: true, ..Default::default() };
            channel.queue_declare(name.into(), options, arguments).await.map(drop)
        })
        .await
    }

    /// Binds the queue of measures, and returns whether that worked, which shows that it exists. A
    /// passive declare would show that too, but hangs as long as a classic queue is stalled.
    async fn try_bind_measures(&mut self, names: &Names) -> Result<bool, SessionError> {
        let channel = self.channel().await?;
        let bound =
            bind(&channel, &names.measures(), names.exchange(), Kind::Measure.pattern()).await;
        let Err(error) = bound else { return Ok(true) };
        self.channel = None;
        match protocol_error(&error) {
            Some(AMQPErrorKind::Soft(_)) => Ok(false),
            _ => Err(error.into()),
        }
    }

    /// Adds a binding, even to a queue that already existed.
    async fn bind(
        &mut self,
        name: &str,
        exchange: &str,
        pattern: &str,
    ) -> Result<(), SessionError> {
        self.step(name, async |channel| bind(&channel, name, exchange, pattern).await).await
    }

    /// Runs one declaration. If it conflicts with an existing one, the operator's version is kept.
    async fn step<F>(
        &mut self,
        name: &str,
        declaration: impl FnOnce(Channel) -> F,
    ) -> Result<(), SessionError>
    where
        F: Future<Output = lapin::Result<()>>,
    {
        let channel = self.channel().await?;
        let Err(error) = declaration(channel).await else { return Ok(()) };
        self.channel = None;
        if is_conflict(&error) {
            let reason = reason(&error);
            tracing::debug!(
                name,
                reason,
                "`{name}` exists with other arguments and is used as it is"
            );
            return Ok(());
        }
        Err(error.into())
    }

    /// Checks that the exchange exists, without declaring it. Since RabbitMQ 4.2.6 this also needs
    /// the permission to declare, so a refusal is ignored. If the exchange is missing, publishing
    /// or reading will fail later.
    async fn check_exchange(&mut self, exchange: &str) -> Result<(), SessionError> {
        let channel = self.channel().await?;
        let options = ExchangeDeclareOptions { passive: true, ..Default::default() };
        match declare_exchange(&channel, exchange, options).await.map_err(SessionError::from) {
            Err(SessionError::Refused(_)) => {
                // lapin also reports the refusal as a connection event. That event would end the
                // session if it came after the session has begun to watch events. So make one more
                // request, by opening another channel: the event arrives before the response.
                self.channel = None;
                self.channel().await.map(drop)
            }
            looked => looked,
        }
    }

    async fn channel(&mut self) -> Result<Channel, SessionError> {
        if let Some(channel) = &self.channel {
            return Ok(channel.clone());
        }
        let channel = self.connection.create_channel().await?;
        Ok(self.channel.insert(channel).clone())
    }
}

async fn bind(channel: &Channel, queue: &str, exchange: &str, pattern: &str) -> lapin::Result<()> {
    let (options, arguments) = (QueueBindOptions::default(), FieldTable::default());
    channel.queue_bind(queue.into(), exchange.into(), pattern.into(), options, arguments).await
}

/// Declares a topic exchange. With the option `passive`, only checks that it exists.
pub(super) async fn declare_exchange(
    channel: &Channel,
    name: &str,
    options: ExchangeDeclareOptions,
) -> lapin::Result<()> {
    let (name, kind) = (name.into(), ExchangeKind::Topic);
    channel.exchange_declare(name, kind, options, FieldTable::default()).await
}

/// The queues that every service declares, with their names and arguments.
pub(super) fn queues(names: &Names) -> [(Queue, String, FieldTable); 4] {
    let measures = quorum_measures_arguments(names);
    let analyses = stream_arguments(ANALYSES_MAX_AGE, ANALYSES_MAX_BYTES, ANALYSES_SEGMENT_BYTES);
    let alerts = stream_arguments(ALERTS_MAX_AGE, ALERTS_MAX_BYTES, ALERTS_SEGMENT_BYTES);
    let rejected = quorum_arguments(REJECTED_MAX_BYTES, REJECTED_DELIVERY_LIMIT);
    [
        // The rejected queue is first, so that it exists when the others reject a message.
        (Queue::Rejected, names.rejected(), rejected),
        (Queue::Measures, names.measures(), measures),
        (Queue::Analyses, names.analyses(), analyses),
        (Queue::Alerts, names.alerts(), alerts),
    ]
}

/// The arguments of the queue of measures on a hub's own single node; see `measures_queue`.
pub(super) fn classic_measures_arguments(names: &Names) -> FieldTable {
    table([
        ("x-queue-type", text("classic")),
        // Before RabbitMQ 4, the default is version 1, which holds a backlog in memory.
        ("x-queue-version", AMQPValue::LongLongInt(2)),
        ("x-max-length-bytes", AMQPValue::LongLongInt(MEASURES_MAX_BYTES)),
        ("x-overflow", text("drop-head")),
        ("x-dead-letter-exchange", text(&names.rejected())),
    ])
}

/// The arguments with which services declare the queue of measures.
pub(super) fn quorum_measures_arguments(names: &Names) -> FieldTable {
    work_queue_arguments(MEASURES_MAX_BYTES, MEASURES_DELIVERY_LIMIT, &names.rejected())
}

/// The arguments of a named listener's queue.
pub(super) fn named_arguments(names: &Names) -> FieldTable {
    work_queue_arguments(NAMED_MAX_BYTES, NAMED_DELIVERY_LIMIT, &names.rejected())
}

/// The arguments of a queue that consumers share. A message moves to the rejected queue if the
/// queue overflows, or if it crashes every consumer that receives it.
fn work_queue_arguments(max_bytes: i64, delivery_limit: i64, rejected: &str) -> FieldTable {
    let mut arguments = quorum_arguments(max_bytes, delivery_limit);
    arguments.insert("x-dead-letter-exchange".into(), text(rejected));
    arguments
}

fn quorum_arguments(max_bytes: i64, delivery_limit: i64) -> FieldTable {
    table([
        ("x-queue-type", text("quorum")),
        ("x-max-length-bytes", AMQPValue::LongLongInt(max_bytes)),
        ("x-overflow", text("drop-head")),
        ("x-delivery-limit", AMQPValue::LongLongInt(delivery_limit)),
    ])
}

fn stream_arguments(max_age: Duration, max_bytes: i64, segment_bytes: i64) -> FieldTable {
    table([
        ("x-queue-type", text("stream")),
        ("x-max-age", text(&format!("{}D", max_age.as_secs() / 86_400))),
        ("x-max-length-bytes", AMQPValue::LongLongInt(max_bytes)),
        ("x-stream-max-segment-size-bytes", AMQPValue::LongLongInt(segment_bytes)),
    ])
}

pub(super) fn table<const N: usize>(arguments: [(&str, AMQPValue); N]) -> FieldTable {
    BTreeMap::from(arguments.map(|(name, value)| (ShortString::from(name), value))).into()
}

pub(super) fn text(value: &str) -> AMQPValue {
    AMQPValue::LongString(value.into())
}
