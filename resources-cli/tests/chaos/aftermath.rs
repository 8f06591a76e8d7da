//! Waits until the hub has recovered from its faults, so that a calm period can begin.

use std::num::NonZeroU16;
use std::time::Duration;

use resources_core::bus::{Bus, Pattern, Source, Subscription};
use resources_core::service::now_ms;
use resources_core::test_support::{in_time, open_bus};

use super::faults::Span;
use super::ledger::Reading;

/// An older analysis, or a longer gap between two, indicates a backlog. `--send-every` is added to
/// this.
const FRESH_MS: u64 = 2_000;

/// Analyses must stay fresh for this long, which is enough for all links to reconnect.
const STEADY_MS: u64 = 5_000;

/// Waits until all backlogs are sent and analysed. Returns that span of time, during which the
/// simulation's connection may be too slow for all its hosts.
pub(crate) async fn backlog(url: &str, send_every: Duration) -> Span {
    let fresh_ms = FRESH_MS + send_every.as_millis() as u64;
    let mut span = Span { starves: true, ..Span::since(now_ms()) };
    let bus = open_bus(url, "resources");
    let mut analyses = subscribe(&bus, "*.analysis").await;
    let steady = async {
        let mut received_ms = 0;
        loop {
            let delivery = analyses.next().await.expect("the bus is open");
            analyses.acknowledge_through(delivery.receipt).await;
            let reading: Reading = serde_json::from_slice(&delivery.body).expect("an analysis");
            let before_ms = std::mem::replace(&mut received_ms, now_ms());
            if before_ms.min(reading.timestamp_ms) + fresh_ms < received_ms {
                span.until_ms = received_ms;
            } else if received_ms >= span.until_ms + STEADY_MS {
                return;
            }
        }
    };
    in_time("the backlog is over; stop other work, or lower CHAOS_HOSTS", steady).await;
    bus.close().await;
    span
}

async fn subscribe(bus: &Bus, key: &str) -> Subscription {
    let pattern = Pattern::new(key).expect("a pattern");
    let mut subscription = bus.subscribe(Source::Patterns(vec![pattern]), NonZeroU16::MAX);
    assert!(in_time("the subscription", subscription.ready()).await);
    subscription
}
