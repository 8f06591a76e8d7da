//! Tests how the outbox joins several samples into one message.

use resources_model::contract::Earlier;
use serde_json::{Value, json};

use super::*;

const PERIOD: Duration = Duration::from_secs(10);
const MOMENT: Duration = Duration::from_millis(1);

pub(super) fn sample(key: &str, number: u64, can_wait: bool) -> Sample {
    let (topic, body) = (Topic::new(key).unwrap(), json!({ "number": number }));
    let message = Message::json(topic, &body, number, TraceParent::begin()).unwrap();
    Sample { message, dropped: 0, can_wait }
}

/// An outbox that knows that its link is up.
async fn connected(bus: &Bus, spool: Option<&Path>) -> Outbox {
    let spool = spool.map(|it| SpoolSettings { dir: it.to_owned(), limit_bytes: 1 << 20 });
    let settings = OutboxSettings { spool, ..OutboxSettings::new(128) }.sending_every(PERIOD);
    let mut outbox = Outbox::open(bus, settings).unwrap();
    drive_for(&mut outbox, MOMENT).await;
    outbox
}

/// The numbers in each message that has arrived.
pub(super) async fn messages(measures: &mut Subscription) -> Vec<Vec<u64>> {
    let mut messages = Vec::new();
    while let Some(delivery) = measures.try_next() {
        let body: Value = serde_json::from_slice(&delivery.body).unwrap();
        assert_eq!(body["number"], delivery.timestamp_ms.unwrap());
        let samples = body["earlier"].as_array().into_iter().flatten().chain([&body]);
        messages.push(samples.map(|sample| sample["number"].as_u64().unwrap()).collect());
        measures.acknowledge_through(delivery.receipt).await;
    }
    messages
}

#[tokio::test(start_paused = true)]
async fn a_sample_that_cannot_wait_is_sent_with_its_hosts_deferred_samples() {
    let bus = in_memory();
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut outbox = connected(&bus, None).await;
    for (number, (host, can_wait)) in
        (0..).zip([("a", true), ("b", true), ("a", true), ("a", false), ("a", false), ("b", true)])
    {
        outbox.push(sample(&format!("{host}.measure"), number, can_wait));
    }
    drive_for(&mut outbox, PERIOD / 2).await;
    assert_eq!(messages(&mut measures).await, [vec![0, 2, 3], vec![4]]);
    assert_eq!((outbox.counts().confirmed, outbox.deferred()), (4, 2));
    drive_for(&mut outbox, PERIOD / 2 + MOMENT).await;
    assert_eq!(messages(&mut measures).await, [[1, 5]], "no later sample came");
    outbox.push(sample("a.measure", 6, true));
    assert_eq!(outbox.finish().await, OutboxCounts { confirmed: 7, buffered: 0, dropped: 0 });
}

#[tokio::test(start_paused = true)]
async fn deferred_samples_are_on_disk_after_two_seconds_and_are_replayed_together() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut outbox = connected(&bus, Some(dir.path())).await;
    (0..26).for_each(|number| outbox.push(sample("me.measure", number, true)));
    drive_for(&mut outbox, Duration::from_millis(2_001)).await;
    // Dropping the outbox without `finish` simulates a crash.
    drop(outbox);

    let mut outbox = connected(&bus, Some(dir.path())).await;
    assert_eq!(messages(&mut measures).await, [vec![25], (0..10).collect()]);
    drive_for(&mut outbox, Duration::from_millis(1_500)).await;
    assert_eq!(messages(&mut measures).await, [Vec::from_iter(10..20)], "ten samples a second");
    assert_eq!(outbox.finish().await, OutboxCounts { confirmed: 26, buffered: 0, dropped: 0 });
}

#[tokio::test(start_paused = true)]
async fn deferred_samples_keep_their_order_when_the_link_comes_up() {
    let bus = in_memory();
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut outbox = connected(&bus, None).await;
    (0..3).for_each(|number| outbox.push(sample("me.measure", number, true)));
    outbox.buffer.newest_is_live();
    drive_for(&mut outbox, MOMENT).await;
    assert_eq!(messages(&mut measures).await, [[0, 1, 2]]);
}

#[tokio::test(start_paused = true)]
async fn a_refused_message_is_published_again_with_all_its_samples() {
    let bus = in_memory();
    let mut outbox = connected(&bus, None).await;
    (0..3).for_each(|number| outbox.push(sample("me.unroutable", number, number < 2)));
    drive_for(&mut outbox, PERIOD).await;
    let mut received = subscribe_to_all(&bus);
    outbox.drained().await.unwrap();
    assert_eq!(messages(&mut received).await, [[0, 1, 2]]);
}

#[tokio::test(start_paused = true)]
async fn waiting_neither_overfills_memory_nor_a_message() {
    let bus = in_memory();
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut outbox = connected(&bus, None).await;
    for number in 0..130 {
        outbox.push(sample("me.measure", number, true));
        drive_for(&mut outbox, MOMENT).await;
    }
    assert_eq!(messages(&mut measures).await, [Vec::from_iter(0..65), Vec::from_iter(65..130)]);
    for number in 0..3 {
        let mut large = sample("me.measure", number, number < 2);
        let text = "x".repeat(Earlier::MAX_BYTES / 3);
        large.message.body = json!({ "number": number, "text": text }).to_string().into();
        outbox.push(large);
    }
    outbox.drained().await.unwrap();
    assert_eq!(messages(&mut measures).await, [vec![0, 1], vec![2]]);
}
