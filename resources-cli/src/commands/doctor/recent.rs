//! Reads the recent messages of the stream of alerts.

use std::collections::VecDeque;
use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::{Bus, Delivery, Source, Start};
use tokio::time::timeout;

/// At most this many messages are kept. Older ones are dropped.
const MAX_KEPT: NonZeroU16 = NonZeroU16::new(1_000).expect("above zero");

/// If nothing arrives for this long, the end of the stream has been reached.
const QUIET: Duration = Duration::from_secs(1);

/// The timeout for reading the stream.
const LIMIT: Duration = Duration::from_secs(5);

pub(super) struct Recent {
    /// Oldest first.
    pub(super) messages: Vec<Delivery>,
    /// Whether the stream was read to its end.
    pub(super) is_whole: bool,
}

/// Reads the wanted messages that the alerts stream has stored within `age`, at least up to the
/// offset `end`.
pub(super) async fn read(
    bus: &Bus,
    age: Duration,
    end: Option<u64>,
    is_wanted: impl Fn(&Delivery) -> bool,
) -> Recent {
    let mut stream = bus.subscribe(Source::Alerts(Start::Ago(age)), MAX_KEPT);
    let mut kept = VecDeque::new();
    let reading = async {
        if !stream.ready().await {
            return false;
        }
        loop {
            let Ok(delivery) = timeout(QUIET, stream.next()).await else { return true };
            let Some(delivery) = delivery else { return false };
            let (receipt, is_last) = (delivery.receipt, end.is_some() && delivery.offset >= end);
            if is_wanted(&delivery) {
                kept.push_back(delivery);
            }
            if kept.len() > usize::from(MAX_KEPT.get()) {
                kept.pop_front();
            }
            if is_last {
                return true;
            }
            stream.acknowledge_through(receipt).await;
        }
    };
    let is_whole = timeout(LIMIT, reading).await.unwrap_or(false);
    Recent { messages: kept.into(), is_whole }
}
