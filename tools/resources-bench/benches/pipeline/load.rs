//! Creates the messages of a measurement in advance, and publishes them.
//!
//! Each message has a number, its index, which a receiver can compute from the message's host and
//! its sequence or time. That is how arrivals are matched with what was sent.

use std::time::{Duration, Instant};

use anyhow::Context as _;
use futures_util::stream::{self, FuturesUnordered, StreamExt as _, TryStreamExt as _};
use resources_analyzer::{LevelRules, classify};
use resources_core::bus::{Message, Publisher};
use resources_core::service::now_ms;
use resources_core::test_support::full_measure;
use resources_model::contract::{
    HostName, Kind, Labels, Measure, ReceivedMeasure, RoutingKey, Topic, TraceParent,
};
use serde::Deserialize;
use tokio::time::MissedTickBehavior;

/// The maximum number of concurrent calls in [`publish_at_once`]. The publisher's window is
/// smaller, and so sets the pace.
const AT_ONCE: usize = 1024;

/// As with a real tracker, only one sample in this many has the system description and labels.
const SYSTEM_EVERY: usize = 60;

/// The names of the hosts are this prefix and a number.
pub(crate) const HOST_PREFIX: &str = "bench-";

/// Time between two samples of one host, by its clock.
const INTERVAL_MS: u64 = 1_000;

/// Creates `count` messages of `kind`, from `hosts` hosts in rotation.
pub(crate) fn messages(kind: Kind, hosts: usize, count: usize) -> anyhow::Result<Vec<Message>> {
    messages_of(kind, hosts, count, |_, _| {})
}

/// Like [`messages`], but calls `change` with the number and the measure of each message.
pub(crate) fn messages_of(
    kind: Kind,
    hosts: usize,
    count: usize,
    change: impl Fn(usize, &mut Measure),
) -> anyhow::Result<Vec<Message>> {
    let rules = LevelRules::default();
    let (begun_ms, trace) = (now_ms(), TraceParent::begin());
    let message = |number: usize| {
        let (host, sequence) = (format!("{HOST_PREFIX}{}", number % hosts), number / hosts);
        let topic = Topic::from(RoutingKey::new(HostName::new(&host)?, kind));
        let mut measure = full_measure(&host, sequence.try_into()?);
        if !sequence.is_multiple_of(SYSTEM_EVERY) {
            (measure.system, measure.labels) = (None, Labels::default());
        }
        measure.timestamp_ms = begun_ms + u64::try_from(sequence)? * INTERVAL_MS;
        change(number, &mut measure);
        let timestamp_ms = measure.timestamp_ms;
        let mut message = Message::json(topic, &measure, timestamp_ms, trace)?;
        if kind == Kind::Analysis {
            let key = RoutingKey::new(measure.host, Kind::Measure).to_string();
            let received = ReceivedMeasure::decode(&key, &message.body, timestamp_ms)?;
            let analysis = received.analysis(&classify(received.measure(), &rules))?;
            message.body = analysis.into();
        }
        Ok(message)
    };
    (0..count).map(message).collect()
}

/// The fields of a message that give its number.
#[derive(Debug, Deserialize)]
struct Numbered<'a> {
    host: &'a str,
    sequence: usize,
}

/// The number of the message with this body.
pub(crate) fn number_of(body: &[u8], hosts: usize) -> anyhow::Result<usize> {
    let Numbered { host, sequence } = serde_json::from_slice(body)?;
    Ok(sequence * hosts + host_number(host)?)
}

fn host_number(host: &str) -> anyhow::Result<usize> {
    Ok(host.strip_prefix(HOST_PREFIX).context("not a host of this bench")?.parse()?)
}

/// Finds the number of a message from its host and its sample's time, which is what a dashboard
/// receives.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Numbers {
    begun_ms: u64,
    hosts: usize,
}

impl Numbers {
    /// For `messages`, which come from `hosts` hosts in rotation.
    pub(crate) fn of(messages: &[Message], hosts: usize) -> anyhow::Result<Self> {
        let begun_ms = messages.first().context("no messages")?.timestamp_ms;
        Ok(Self { begun_ms, hosts })
    }

    /// The number of the message with this sample.
    pub(crate) fn number(&self, (host, sampled_ms): &(HostName, u64)) -> anyhow::Result<usize> {
        let since_ms = sampled_ms.checked_sub(self.begun_ms).context("sampled before the bench")?;
        let sequence = usize::try_from(since_ms / INTERVAL_MS)?;
        Ok(sequence * self.hosts + host_number(host.as_str())?)
    }
}

/// Publishes all `messages` as fast as the broker confirms them.
pub(crate) async fn publish_at_once(
    publisher: &Publisher,
    messages: &[Message],
) -> anyhow::Result<()> {
    let publish = |message| publisher.publish_until_confirmed(message);
    let confirmed = stream::iter(messages).map(publish).buffer_unordered(AT_ONCE);
    confirmed.try_for_each(|()| std::future::ready(Ok(()))).await.map_err(Into::into)
}

/// Publishes `per_second` messages per second, evenly. Returns when each was published.
pub(crate) async fn publish_evenly(
    publisher: &Publisher,
    messages: &[Message],
    per_second: u32,
) -> anyhow::Result<Vec<Instant>> {
    let mut ticks = tokio::time::interval(Duration::from_secs(1) / per_second);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Burst);
    let mut in_flight = FuturesUnordered::new();
    let mut published_at = Vec::with_capacity(messages.len());
    let mut rest = messages.iter();
    loop {
        tokio::select! {
            biased;
            Some(confirmed) = in_flight.next() => confirmed?,
            _ = ticks.tick() => {
                let Some(message) = rest.next() else { break };
                published_at.push(Instant::now());
                in_flight.push(publisher.publish(message));
            }
        }
    }
    while let Some(confirmed) = in_flight.next().await {
        confirmed?;
    }
    Ok(published_at)
}

/// Bytes of the largest body.
pub(crate) fn largest_bytes(messages: &[Message]) -> usize {
    messages.iter().map(|message| message.body.len()).max().unwrap_or_default()
}
