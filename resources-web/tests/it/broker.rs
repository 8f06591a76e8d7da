//! Tests the live view over a real RabbitMQ.

use std::num::NonZeroU16;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use resources_core::bus::Source;
use resources_core::service::now_ms;
use resources_core::test_support::{
    ExclusiveNode, Mode, Proxy, eventually, in_time, open_bus, shared_broker, unique_exchange,
};
use resources_model::contract::Analysis;

use crate::dashboard::{Dashboard, analysis, publish, publish_raw, sampled_ms};

#[tokio::test(flavor = "multi_thread")]
async fn after_a_restart_the_hosts_of_the_last_minutes_are_back() {
    let exchange = unique_exchange();
    let url = blocking(shared_broker).await;
    let tracker = open_bus(url, &exchange);
    publish(&tracker, &analysis("a", 1, 1.0)).await;
    publish(&tracker, &analysis("a", 2, 2.0)).await;
    let dashboard = Dashboard::start_over(open_bus(url, &exchange), &[]).await;
    let mut browser = dashboard.connect().await;
    browser.until("a", sampled_ms(2)).await;
    publish(&tracker, &analysis("a", 3, 3.0)).await;
    browser.until("a", sampled_ms(3)).await;
    let bus = dashboard.stop().await;
    in_time("the bus closes", bus.close()).await;

    let dashboard = Dashboard::start_over(open_bus(url, &exchange), &[]).await;
    dashboard.connect().await.until("a", sampled_ms(3)).await;
    let bus = dashboard.stop().await;
    in_time("the bus closes", bus.close()).await;
    in_time("the tracker's bus closes", tracker.close()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn browsers_see_the_broker_leave_and_return_and_stay_connected() {
    let mut broker = blocking(ExclusiveNode::acquire).await;
    let exchange = unique_exchange();
    let tracker = open_bus(&broker.url(), &exchange);
    let dashboard = Dashboard::start_over(open_bus(&broker.url(), &exchange), &[]).await;
    publish(&tracker, &analysis("a", 1, 1.0)).await;
    let mut browser = dashboard.connect().await;
    browser.until("a", sampled_ms(1)).await;
    eventually("it is ready", async || dashboard.get("/readyz").await.status == 200).await;

    // The browser reads meanwhile: the server disconnects one that does not.
    let stopped = blocking(move || {
        broker.ctl(&["stop_app"]);
        broker
    });
    (broker, ()) = tokio::join!(stopped, browser.until_link("down"));
    assert_eq!(dashboard.get("/readyz").await.status, 503);

    let started = blocking(move || {
        broker.ctl(&["start_app"]);
        broker
    });
    (broker, ()) = tokio::join!(started, browser.until_link("up"));
    in_time("an analysis", publish(&tracker, &analysis("a", 2, 2.0))).await;
    browser.until("a", sampled_ms(2)).await;
    let bus = dashboard.stop().await;
    in_time("the buses close", async { tokio::join!(bus.close(), tracker.close()) }).await;
    drop(broker);
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_break_the_newest_analyses_come_first_and_the_missed_ones_follow() {
    const MISSED: u64 = 3_000;
    /// How long missed analyses wait for new ones.
    const LIVE_FIRST: Duration = Duration::from_secs(2);
    let exchange = unique_exchange();
    let proxy = Proxy::of_shared_broker().await;
    let tracker = open_bus(blocking(shared_broker).await, &exchange);
    let dashboard = Dashboard::start_over(open_bus(&proxy.url(""), &exchange), &[]).await;
    let at_now =
        |host, sequence| Analysis { timestamp_ms: now_ms(), ..analysis(host, sequence, 1.0) };
    let shown = async |host: &str| {
        let hosts = dashboard.get("/api/v1/hosts").await.json()["hosts"].take();
        let mut hosts = hosts.as_array().unwrap().iter();
        hosts.find(|one| one["host"] == host).cloned().unwrap_or_default()
    };
    // An analysis from before the live view began would be shown by the replay.
    eventually("it is ready", async || dashboard.get("/readyz").await.status == 200).await;
    publish(&tracker, &at_now("a", 0)).await;
    eventually("it is shown", async || shown("a").await["sequence"] == 0).await;

    proxy.set(Mode::Cut);
    eventually("it is away", async || dashboard.get("/readyz").await.status == 503).await;
    let dies = at_now("dies", 0);
    publish(&tracker, &dies).await;
    publish_raw(&tracker, "bad.analysis", "{").await;
    for first in (0..MISSED).step_by(100) {
        let hundred = (first + 1..=first + 100).map(|sequence| at_now("a", sequence));
        join_all(hundred.map(|one| {
            let tracker = &tracker;
            async move { publish(tracker, &one).await }
        }))
        .await;
    }
    // Links connect meanwhile, so that none is backing off when the break ends.
    proxy.set(Mode::Stall);
    // Then the missed messages are older than the start of the live view.
    tokio::time::sleep(Duration::from_secs(4)).await;
    let restored = Instant::now();
    proxy.set(Mode::Pass);

    // Published until the link is back, as only new analyses are current then.
    let mut newest = MISSED;
    let first = in_time("it is back", async {
        loop {
            newest += 1;
            publish(&tracker, &at_now("a", newest)).await;
            match shown("a").await["sequence"].as_u64().unwrap() {
                0 => tokio::time::sleep(Duration::from_millis(50)).await,
                sequence => return sequence,
            }
        }
    })
    .await;
    // On a stalled host no new analysis arrives in time, and the missed ones rightly come first.
    let has_waited = restored.elapsed() >= LIVE_FIRST;
    assert!(first > MISSED || has_waited, "{first}: the newest one waits for the missed ones");
    eventually("the missed ones follow", async || shown("dies").await.is_object()).await;
    let received_ms = shown("dies").await["received_ms"].clone();
    assert_eq!(received_ms, dies.timestamp_ms, "it does not look alive");
    let mut rejected = tracker.subscribe(Source::Rejected, NonZeroU16::MIN);
    let bad = in_time("the malformed one is rejected", rejected.next()).await.unwrap();
    assert_eq!(bad.body, "{");
    assert!(shown("a").await["late_samples"].is_null(), "it was the dashboard that was away");
    let bus = dashboard.stop().await;
    in_time("the buses close", async { tokio::join!(bus.close(), tracker.close()) }).await;
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    tokio::task::spawn_blocking(work).await.unwrap()
}
