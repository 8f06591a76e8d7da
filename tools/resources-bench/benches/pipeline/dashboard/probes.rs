//! Publishes the samples of probes: extra hosts whose CPU usage encodes the sample's number, so
//! that the age of a painted value is known.

use std::time::Duration;

use anyhow::Context as _;
use futures_util::stream::{FuturesUnordered, StreamExt as _};
use resources_core::bus::{Message, Publisher};
use resources_core::service::now_ms;
use resources_core::test_support::full_measure;
use resources_model::contract::{HostName, Kind, RoutingKey, Topic, TraceParent};
use tokio::time::MissedTickBehavior;

/// The prefix of the probes' names. It sorts before all simulated hosts, so that their rows are
/// visible.
pub(super) const PREFIX: &str = "0-probe-";

/// The number of probes, which is the number of visible rows in a window 800 pixels high.
pub(super) const HOSTS: usize = 8;

/// The number of different CPU values: each tenth of a percent below 100.
const DISTINCT_VALUES: usize = 1000;

/// When each sample was taken: by host, then by sequence.
#[derive(Debug, Default)]
pub(super) struct Sampled([Vec<u64>; HOSTS]);

impl Sampled {
    /// When the painted `value` of `host` was sampled; `None` if the probe never had that value.
    pub(super) fn sampled_ms(&self, host: &str, value: &str, painted_ms: u64) -> Option<u64> {
        let number: usize = host.strip_prefix(PREFIX)?.parse().ok()?;
        let tenths: usize = value.trim_end_matches('%').trim().replace('.', "").parse().ok()?;
        let samples = self.0.get(number)?;
        // Values repeat: the sample is the newest with this value before the frame.
        let mut may_be = samples.iter().skip(tenths).step_by(DISTINCT_VALUES).copied();
        may_be.rfind(|sampled_ms| *sampled_ms <= painted_ms)
    }
}

/// Samples each probe once a second, evenly, until `stop`.
pub(super) async fn publish(
    publisher: &Publisher,
    stop: impl Future<Output = ()>,
) -> anyhow::Result<Sampled> {
    let mut stop = std::pin::pin!(stop);
    let mut ticks = tokio::time::interval(Duration::from_secs(1) / u32::try_from(HOSTS)?);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut sampled = Sampled::default();
    let mut in_flight = FuturesUnordered::new();
    let mut number = 0;
    loop {
        tokio::select! {
            biased;
            () = &mut stop => return Ok(sampled),
            Some(confirmed) = in_flight.next() => confirmed?,
            _ = ticks.tick() => {
                let samples = sampled.0.get_mut(number % HOSTS).context("a probe")?;
                let message = message(number % HOSTS, samples.len())?;
                samples.push(message.timestamp_ms);
                in_flight.push(async move { publisher.publish(&message).await });
                number += 1;
            }
        }
    }
}

fn message(host: usize, sequence: usize) -> anyhow::Result<Message> {
    let name = format!("{PREFIX}{host}");
    let mut measure = full_measure(&name, sequence.try_into()?);
    let tenths = u16::try_from(sequence % DISTINCT_VALUES)?;
    measure.cpu_percentage = f64::from(tenths) / 10.0;
    measure.timestamp_ms = now_ms();
    let topic = Topic::from(RoutingKey::new(HostName::new(&name)?, Kind::Measure));
    Ok(Message::json(topic, &measure, measure.timestamp_ms, TraceParent::begin())?)
}
