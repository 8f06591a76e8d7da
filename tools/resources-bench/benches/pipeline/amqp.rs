//! Talks to RabbitMQ directly, without the product's bus. The baselines use this client, and the
//! benchmarks prepare and inspect the broker with it.

use std::time::{Duration, Instant};

use anyhow::{Context as _, bail};
use futures_util::StreamExt as _;
use lapin::options::{
    BasicAckOptions, BasicConsumeOptions, BasicQosOptions, ExchangeDeleteOptions,
    QueueDeclareOptions, QueueDeleteOptions,
};
use lapin::types::{AMQPValue, FieldTable, ShortString};
use lapin::{Channel, Connection, ConnectionProperties, Consumer};
use resources_core::bus::Names;
use tokio::time::timeout_at;

use crate::broker::Arrival;
use crate::context::WAIT_TIMEOUT;

/// The prefetch of a reader, which acknowledges a tenth of it at a time.
const READ_AHEAD: u16 = 2000;

/// How often the state of a queue is polled, as the broker sends no event for it.
const POLL_EVERY: Duration = Duration::from_millis(50);

/// Connects with the settings the programs use.
pub(crate) async fn connect(url: &str) -> anyhow::Result<Connection> {
    let url = format!("{url}?heartbeat=10&frame_max=8192");
    Ok(Connection::connect(&url, ConnectionProperties::default()).await?)
}

pub(crate) fn names(exchange: &str) -> anyhow::Result<Names> {
    Names::new(exchange).context("not the name of an exchange")
}

/// Deletes an exchange with its queues and the exchange of rejected messages.
pub(crate) async fn remove(url: &str, exchange: &str) -> anyhow::Result<()> {
    let connection = connect(url).await?;
    let channel = connection.create_channel().await?;
    let names = names(exchange)?;
    for queue in [names.measures(), names.analyses(), names.alerts(), names.rejected()] {
        channel.queue_delete(queue.as_str().into(), QueueDeleteOptions::default()).await?;
    }
    for exchange in [exchange, names.rejected().as_str()] {
        channel.exchange_delete(exchange.into(), ExchangeDeleteOptions::default()).await?;
    }
    connection.close(200, "OK".into()).await?;
    Ok(())
}

/// Waits until `queue` has a consumer.
pub(crate) async fn wait_for_consumer(url: &str, queue: &str) -> anyhow::Result<()> {
    wait_for(url, queue, "no consumer", |_, consumers| consumers > 0).await
}

/// Waits until `queue` has `count` messages. The broker counts a message a moment after it has
/// confirmed it.
pub(crate) async fn wait_for_messages(url: &str, queue: &str, count: usize) -> anyhow::Result<()> {
    wait_for(url, queue, "messages are missing", |messages, _| messages == count).await
}

async fn wait_for(
    url: &str,
    queue: &str,
    otherwise: &str,
    done: impl Fn(usize, u32) -> bool,
) -> anyhow::Result<()> {
    let connection = connect(url).await?;
    let channel = connection.create_channel().await?;
    let begun = Instant::now();
    loop {
        let passive = QueueDeclareOptions { passive: true, ..Default::default() };
        let state = channel.queue_declare(queue.into(), passive, FieldTable::default()).await?;
        if done(usize::try_from(state.message_count())?, state.consumer_count()) {
            break;
        }
        if begun.elapsed() > WAIT_TIMEOUT {
            bail!("{otherwise}: `{queue}` after {WAIT_TIMEOUT:?}");
        }
        tokio::time::sleep(POLL_EVERY).await;
    }
    connection.close(200, "OK".into()).await?;
    Ok(())
}

/// Reads the analyses that are published from now on.
pub(crate) struct Reader {
    /// Never read, but the channel ends when it is dropped.
    _connection: Connection,
    channel: Channel,
    consumer: Consumer,
    /// The tag of the message read last.
    newest: u64,
    unacknowledged: u16,
}

impl Reader {
    pub(crate) async fn open(url: &str, exchange: &str) -> anyhow::Result<Self> {
        let connection = connect(url).await?;
        let channel = connection.create_channel().await?;
        channel.basic_qos(READ_AHEAD, BasicQosOptions::default()).await?;
        let mut arguments = FieldTable::default();
        arguments.insert("x-stream-offset".into(), AMQPValue::LongString("next".into()));
        let options = BasicConsumeOptions::default();
        let queue = names(exchange)?.analyses();
        let consume = channel.basic_consume(
            queue.as_str().into(),
            ShortString::default(),
            options,
            arguments,
        );
        let consumer = consume.await?;
        Ok(Self { _connection: connection, channel, consumer, newest: 0, unacknowledged: 0 })
    }

    /// Returns the next `count` messages, or fewer if `max_wait` passes first.
    pub(crate) async fn take(
        &mut self,
        count: usize,
        max_wait: Duration,
    ) -> anyhow::Result<Vec<Arrival>> {
        let end = tokio::time::Instant::now() + max_wait;
        let mut arrivals = Vec::with_capacity(count);
        while arrivals.len() < count {
            let Ok(arrival) = timeout_at(end, self.next()).await else { break };
            arrivals.push(arrival?);
        }
        Ok(arrivals)
    }

    /// Returns the next message. This is cancel safe: dropping the future loses no message.
    pub(crate) async fn next(&mut self) -> anyhow::Result<Arrival> {
        if self.unacknowledged >= READ_AHEAD / 10 {
            let multiple = BasicAckOptions { multiple: true };
            // Reset the count first, as this future may be dropped during the call. The next
            // acknowledgement then covers these messages too.
            self.unacknowledged = 0;
            self.channel.basic_ack(self.newest, multiple).await?;
        }
        let delivery = self.consumer.next().await.context("the stream of analyses ended")??;
        self.newest = delivery.delivery_tag;
        self.unacknowledged += 1;
        Ok(Arrival { at: Instant::now(), body: delivery.data })
    }
}
