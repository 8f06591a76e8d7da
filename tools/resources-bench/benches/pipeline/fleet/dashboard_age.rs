//! Measures how old the samples in an open dashboard are.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::Duration;

use resources_core::service::now_ms;
use resources_web::client::View;
use tokio::time::{Instant, MissedTickBehavior, interval_at, sleep};

use crate::statistics::Times;
use crate::web_server::Client;

/// The time between two readings. It does not divide a second, so that the readings fall on all
/// moments between two samples.
const LOOK_EVERY: Duration = Duration::from_millis(370);

/// Stays connected like a dashboard for `time`. Returns the p99 of the ages of all hosts' newest
/// samples, at the worst moment.
pub(super) async fn watch(address: SocketAddr, time: Duration) -> anyhow::Result<Duration> {
    let mut client = Client::connect(address).await?;
    let mut view = View::default();
    let snapshot = view.read(&client.next().await?.1)?;
    let mut sampled_ms: HashMap<_, _> = snapshot.samples.into_iter().collect();
    anyhow::ensure!(!sampled_ms.is_empty(), "the page has no hosts");
    let mut looks = interval_at(Instant::now() + LOOK_EVERY, LOOK_EVERY);
    looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut end = std::pin::pin!(sleep(time));
    let mut worst_ms = 0.0_f64;
    loop {
        tokio::select! {
            () = &mut end => return Ok(Duration::from_secs_f64(worst_ms / 1e3)),
            text = client.next() => sampled_ms.extend(view.read(&text?.1)?.samples),
            _ = looks.tick() => {
                let now_ms = now_ms();
                let age = |ms: &u64| Duration::from_millis(now_ms.saturating_sub(*ms));
                worst_ms = worst_ms.max(Times::of(sampled_ms.values().map(age).collect()).p99_ms());
            }
        }
    }
}
