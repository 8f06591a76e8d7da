//! Talks to NATS directly, without the product's bus. The bare forwarder uses this client, and the
//! benchmarks prepare and inspect the server with it.

use std::num::NonZeroU16;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, ensure};
use async_nats::{Client, Message};
use futures_util::StreamExt as _;
use resources_core::bus::Source;
use resources_core::test_support::open_bus;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::broker::Arrival;
use crate::context::WAIT_TIMEOUT;

/// The consumer of measures that analyzers share.
const ANALYZERS: &str = "analyzers";

/// How many messages a reader requests at a time.
const READ_AHEAD: usize = 2000;

/// How often the state of a stream is polled, as the server sends no event for it.
const POLL_EVERY: Duration = Duration::from_millis(50);

/// The subject at which measures are requested.
pub(crate) fn next_measures(exchange: &str) -> String {
    format!("$JS.API.CONSUMER.MSG.NEXT.{exchange}_measures.{ANALYZERS}")
}

/// Lets a bus create the consumer of measures, so that the bare forwarder uses the same consumer as
/// an analyzer.
pub(crate) async fn declare_consumer(url: &str, exchange: &str) -> anyhow::Result<()> {
    let bus = open_bus(url, exchange);
    let _measures = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    wait_for_consumer(url, exchange).await?;
    bus.close().await;
    Ok(())
}

/// Waits until a program has requested measures.
pub(crate) async fn wait_for_consumer(url: &str, exchange: &str) -> anyhow::Result<()> {
    let client = async_nats::connect(url).await?;
    let request = format!("CONSUMER.INFO.{exchange}_measures.{ANALYZERS}");
    let waiting = wait_for(&client, &request, "/num_waiting", 1, WAIT_TIMEOUT).await?;
    ensure!(waiting > 0, "no consumer of measures after {WAIT_TIMEOUT:?}");
    Ok(())
}

/// Waits until the stream of measures has `count` messages.
pub(crate) async fn wait_for_messages(
    url: &str,
    exchange: &str,
    count: usize,
) -> anyhow::Result<()> {
    let client = async_nats::connect(url).await?;
    let stored_count =
        stored(&client, &format!("{exchange}_measures"), count, WAIT_TIMEOUT).await?;
    ensure!(stored_count == count, "the stream has {stored_count} of {count} measures");
    Ok(())
}

/// Deletes the streams of `exchange`, which reserve disk space.
pub(crate) async fn remove(url: &str, exchange: &str) -> anyhow::Result<()> {
    let client = async_nats::connect(url).await?;
    let list = call(&client, "STREAM.NAMES", &json!({})).await?;
    let streams = list["streams"].as_array().into_iter().flatten().filter_map(Value::as_str);
    for stream in streams.filter(|stream| stream.starts_with(&format!("{exchange}_"))) {
        call(&client, &format!("STREAM.DELETE.{stream}"), &json!({})).await?;
    }
    Ok(())
}

/// Reads a stream of analyses only once it is complete, so that reading takes no CPU from the
/// measurement. A message's time of arrival is when the server stored it.
pub(crate) struct Reader {
    client: Client,
    stream: String,
    /// The same moment on the monotonic clock and on the wall clock, to convert the server's times.
    opened: (Instant, SystemTime),
}

impl Reader {
    pub(crate) async fn open(url: &str, exchange: &str) -> anyhow::Result<Self> {
        let (client, stream) = (async_nats::connect(url).await?, format!("{exchange}_analyses"));
        Ok(Self { client, stream, opened: (Instant::now(), SystemTime::now()) })
    }

    /// Returns all messages, once there are `count` or `max_wait` has passed.
    pub(crate) async fn take(
        &self,
        count: usize,
        max_wait: Duration,
    ) -> anyhow::Result<Vec<Arrival>> {
        let Self { client, stream, .. } = self;
        let count = stored(client, stream, count, max_wait).await?;
        let config = json!({"stream_name": stream, "config": {"ack_policy": "none"}});
        let consumer = call(client, &format!("CONSUMER.CREATE.{stream}"), &config).await?;
        let consumer = consumer["name"].as_str().context("a consumer without a name")?;
        let next = format!("$JS.API.CONSUMER.MSG.NEXT.{stream}.{consumer}");
        let inbox = client.new_inbox();
        let mut messages = client.subscribe(inbox.clone()).await?;
        let mut arrivals = Vec::with_capacity(count);
        while arrivals.len() < count {
            if arrivals.len().is_multiple_of(READ_AHEAD) {
                let batch = READ_AHEAD.to_string().into();
                client.publish_with_reply(next.clone(), inbox.clone(), batch).await?;
            }
            let message =
                timeout(WAIT_TIMEOUT, messages.next()).await.context("no analysis comes")?;
            let message = message.context("the connection ended")?;
            let at = self.stored_at(&message).with_context(|| format!("no time in {message:?}"))?;
            arrivals.push(Arrival { at, body: message.payload.into() });
        }
        Ok(arrivals)
    }

    /// When the server stored `message`. The message's reply subject ends with that time and the
    /// number of pending messages.
    fn stored_at(&self, message: &Message) -> Option<Instant> {
        let nanoseconds = message.reply.as_ref()?.rsplit('.').nth(1)?.parse().ok()?;
        let stored = UNIX_EPOCH + Duration::from_nanos(nanoseconds);
        Some(self.opened.0 + stored.duration_since(self.opened.1).ok()?)
    }
}

/// Returns the number of messages in `stream`, once there are `count` or `max_wait` has passed.
async fn stored(
    client: &Client,
    stream: &str,
    count: usize,
    max_wait: Duration,
) -> anyhow::Result<usize> {
    wait_for(client, &format!("STREAM.INFO.{stream}"), "/state/messages", count, max_wait).await
}

/// Returns the number at `pointer` in the reply to `request`, once it reaches `wanted` or
/// `max_wait` has passed. The number is 0 while the stream or consumer does not exist.
async fn wait_for(
    client: &Client,
    request: &str,
    pointer: &str,
    wanted: usize,
    max_wait: Duration,
) -> anyhow::Result<usize> {
    let begun = Instant::now();
    loop {
        let reply = send_request(client, request, String::new()).await?;
        let number = reply.pointer(pointer).and_then(Value::as_u64).unwrap_or(0).try_into()?;
        if number >= wanted || begun.elapsed() > max_wait {
            return Ok(number);
        }
        sleep(POLL_EVERY).await;
    }
}

/// Sends a request to JetStream, and fails if the reply is an error.
async fn call(client: &Client, request: &str, body: &Value) -> anyhow::Result<Value> {
    let reply = send_request(client, request, body.to_string()).await?;
    ensure!(reply["error"].is_null(), "{request}: {}", reply["error"]);
    Ok(reply)
}

async fn send_request(client: &Client, request: &str, body: String) -> anyhow::Result<Value> {
    let reply = client.request(format!("$JS.API.{request}"), body.into()).await;
    Ok(serde_json::from_slice(&reply.with_context(|| request.to_owned())?.payload)?)
}
