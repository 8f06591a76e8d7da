use futures_util::FutureExt as _;
use resources_core::bus::{BusConfig, Message};
use resources_core::test_support::in_time;
use resources_model::contract::{Topic, TraceParent};

use super::*;

/// A bus with this many analyses in its stream.
async fn bus_with(count: u64) -> Bus {
    let bus = Bus::open(BusConfig::in_memory("test"));
    for number in 0..count {
        let topic = Topic::new("a.analysis").unwrap();
        let message = Message::json(topic, &number, 1, TraceParent::begin()).unwrap();
        bus.publisher().publish_until_confirmed(&message).await.unwrap();
    }
    bus
}

#[tokio::test]
async fn the_replay_ends_where_the_live_view_begins() {
    let bus = bus_with(3).await;
    let mut replay = Replay::of_recent_minutes(&bus);
    replay.begin();
    for (body, live_offset, continues) in
        [("0", None, true), ("1", Some(2), true), ("2", Some(2), false)]
    {
        let delivery = in_time("an analysis", replay.next()).await;
        assert_eq!(delivery.body, body);
        assert_eq!(replay.continues(&delivery, live_offset).await, continues, "{body}");
    }
    assert!(replay.next().now_or_never().is_none(), "nothing more");
    bus.close().await;
}

#[tokio::test(start_paused = true)]
async fn the_replay_waits_two_seconds_for_the_live_view() {
    let bus = bus_with(1).await;
    let mut replay = Replay::of_recent_minutes(&bus);
    assert!(replay.next().now_or_never().is_none(), "it waits");
    let begun = Instant::now();
    assert_eq!(replay.next().await.body, "0");
    assert_eq!(begun.elapsed().as_secs(), LIVE_FIRST.as_secs());
    bus.close().await;
}

#[tokio::test(start_paused = true)]
async fn a_clock_that_is_ahead_does_not_start_the_replay_early() {
    let bus = bus_with(1).await;
    let mut replay = Replay::of_recent_minutes(&bus);
    for number in 0..1_000 {
        // One host in ten is ahead.
        replay.record_live_age(if number % 10 == 0 { 0 } else { 1_500 });
    }
    assert!(replay.next().now_or_never().is_none(), "it still waits");
    (0..CAUGHT_UP).for_each(|_| replay.record_live_age(200));
    assert!(replay.next().now_or_never().is_some(), "it has begun");
    bus.close().await;
}

#[tokio::test(start_paused = true)]
async fn a_slow_replay_reads_everything() {
    let bus = bus_with(3).await;
    let mut replay = Replay::of_recent_minutes(&bus);
    for body in ["0", "1"] {
        let delivery = replay.next().await;
        assert_eq!(delivery.body, body);
        tokio::time::sleep(Duration::from_secs(600)).await;
        assert!(replay.continues(&delivery, Some(2)).await);
    }
    let last = replay.next().await;
    assert!(!replay.continues(&last, Some(2)).await);
    bus.close().await;
}

#[tokio::test(start_paused = true)]
async fn after_an_outage_the_replay_reads_both_missed_and_unread_analyses() {
    let bus = bus_with(10).await;
    let mut replay = Replay::of_recent_minutes(&bus);
    let read = async |replay: &mut Replay, live_offset| {
        let mut found = Vec::new();
        loop {
            let delivery = replay.next().await;
            if !replay.continues(&delivery, Some(live_offset)).await {
                return found;
            }
            found.push((delivery.offset.unwrap(), replay.was_missed(&delivery)));
        }
    };
    let first = replay.next().await;
    assert!(replay.continues(&first, Some(2)).await);
    // The live view has read 2 and 3, and restarts at 6.
    replay.add_outage(Some(Position::of(3, b"3")), 7);
    // The replay continues with the messages from before startup.
    let expected = [(1, false), (2, false), (3, false), (4, true), (5, true)];
    assert_eq!(read(&mut replay, 6).await, expected);
    // The live view has read 6, and restarts at 9.
    replay.add_outage(Some(Position::of(6, b"6")), 8);
    assert_eq!(replay.since_ms(), 8);
    assert_eq!(read(&mut replay, 9).await, [(7, true), (8, true)]);
    bus.close().await;
}
