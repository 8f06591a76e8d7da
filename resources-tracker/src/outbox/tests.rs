use std::num::NonZeroU16;
use std::path::Path;

use proptest::prelude::*;
use resources_core::bus::{BusConfig, Message, Pattern, Source, Subscription};
use resources_core::test_support::full_measure;
use resources_model::contract::{Topic, TraceParent};
use tempfile::TempDir;

use super::*;

mod resending;
mod together;

fn message(number: u64) -> Message {
    on("me.measure", number)
}

fn on(key: &str, number: u64) -> Message {
    let topic = Topic::new(key).unwrap();
    Message::json(topic, &number, number, TraceParent::begin()).unwrap()
}

/// A message that no queue accepts, so that it stays unconfirmed while the link is up.
fn unroutable(number: u64) -> Message {
    on("me.unroutable", number)
}

const PREFETCH: NonZeroU16 = NonZeroU16::new(1000).unwrap();

fn in_memory() -> Bus {
    Bus::open(BusConfig::in_memory("test"))
}

fn outbox(bus: &Bus) -> Outbox {
    Outbox::open(bus, OutboxSettings::new(128)).unwrap()
}

fn with_spool(bus: &Bus, dir: &Path, capacity: usize) -> Outbox {
    let spool = SpoolSettings { dir: dir.to_owned(), limit_bytes: 1 << 20 };
    let settings = OutboxSettings { spool: Some(spool), ..OutboxSettings::new(capacity) };
    Outbox::open(bus, settings).unwrap()
}

/// Drives `outbox` for `time`.
async fn drive_for(outbox: &mut Outbox, time: Duration) {
    assert!(tokio::time::timeout(time, outbox.drive()).await.is_err(), "the bus is open");
}

/// The numbers of everything that has arrived, in order.
async fn arrived(measures: &mut Subscription) -> Vec<u64> {
    let mut numbers = Vec::new();
    while let Some(delivery) = measures.try_next() {
        numbers.push(delivery.timestamp_ms.unwrap());
        measures.acknowledge_through(delivery.receipt).await;
    }
    numbers
}

fn subscribe_to_all(bus: &Bus) -> Subscription {
    bus.subscribe(Source::Patterns(vec![Pattern::new("#").unwrap()]), PREFETCH)
}

#[tokio::test(start_paused = true)]
async fn a_stop_publishes_everything_at_once_the_newest_first() {
    let bus = in_memory();
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut outbox = outbox(&bus);
    (0..100).for_each(|number| outbox.push(message(number)));
    let begun = Instant::now();
    let counts = outbox.finish().await;
    assert_eq!(counts, OutboxCounts { confirmed: 100, buffered: 0, dropped: 0 });
    assert!(begun.elapsed() < Duration::from_secs(2), "{:?}", begun.elapsed());
    assert!(arrived(&mut measures).await.into_iter().eq(std::iter::once(99).chain(0..99)));
}

#[tokio::test(start_paused = true)]
async fn the_backlog_is_limited_and_live_samples_are_not() {
    let bus = in_memory();
    let mut measures = bus.subscribe(Source::Measures, PREFETCH);
    let mut outbox = outbox(&bus);
    (0..100).for_each(|number| outbox.push(message(number)));
    drive_for(&mut outbox, Duration::from_millis(1)).await;
    assert_eq!(arrived(&mut measures).await, [99, 0], "the newest goes first");
    let (mut live, mut backlog) = (Vec::new(), Vec::new());
    for number in 1000..1005 {
        outbox.push(message(number));
        drive_for(&mut outbox, Duration::from_millis(1)).await;
        let at_once = arrived(&mut measures).await;
        assert_eq!(at_once.first(), Some(&number), "live samples do not wait");
        drive_for(&mut outbox, Duration::from_millis(999)).await;
        for number in at_once.into_iter().chain(arrived(&mut measures).await) {
            if number < 1000 { backlog.push(number) } else { live.push(number) }
        }
    }
    assert_eq!(live, (1000..1005).collect::<Vec<u64>>());
    assert!(backlog.iter().copied().eq(1..=backlog.len() as u64), "{backlog:?}");
    assert!((49..=51).contains(&backlog.len()), "ten a second: {}", backlog.len());
}

#[tokio::test(start_paused = true)]
async fn a_high_replay_rate_is_reached() {
    let bus = in_memory();
    let settings = OutboxSettings {
        replay_rate: NonZeroU32::new(5000).unwrap(),
        ..OutboxSettings::new(10_000)
    };
    let mut outbox = Outbox::open(&bus, settings).unwrap();
    (0..10_000).for_each(|number| outbox.push(message(number)));
    drive_for(&mut outbox, Duration::from_secs(1)).await;
    let confirmed = outbox.counts().confirmed;
    assert!((4900..=5101).contains(&confirmed), "{confirmed}");
}

#[tokio::test(start_paused = true)]
async fn an_unroutable_sample_waits_until_a_queue_accepts_it() {
    let bus = in_memory();
    let mut outbox = outbox(&bus);
    outbox.push(unroutable(1));
    drive_for(&mut outbox, Duration::from_secs(60)).await;
    assert_eq!((outbox.counts().buffered, outbox.problem), (1, Some(PublishProblem::Unroutable)));

    let mut received = subscribe_to_all(&bus);
    while outbox.buffer.queue.len() > 0 {
        outbox.step().await.unwrap();
    }
    assert_eq!(&*received.next().await.unwrap().topic, "me.unroutable");
    assert_eq!(outbox.problem, None);
}

#[tokio::test(start_paused = true)]
async fn samples_that_waited_for_a_queue_are_backlog() {
    let bus = in_memory();
    let mut outbox = outbox(&bus);
    drive_for(&mut outbox, Duration::from_millis(1)).await;
    for number in 0..100 {
        outbox.push(unroutable(number));
        drive_for(&mut outbox, Duration::from_secs(1)).await;
    }
    let mut received = subscribe_to_all(&bus);
    while outbox.counts().confirmed == 0 {
        outbox.step().await.unwrap();
    }
    outbox.push(unroutable(100));
    drive_for(&mut outbox, Duration::from_millis(1)).await;
    let at_once = arrived(&mut received).await;
    assert!(at_once.contains(&99) && at_once.contains(&100), "{at_once:?}");
    assert!(at_once.len() < 100, "the rest is paced: {at_once:?}");
}

#[tokio::test(start_paused = true)]
async fn a_stop_waits_for_a_queue_no_longer_than_its_timeout() {
    let bus = in_memory();
    let mut outbox = outbox(&bus);
    outbox.push(unroutable(1));
    let begun = Instant::now();
    assert_eq!(outbox.finish().await.buffered, 1);
    assert!(begun.elapsed() <= FINISH_TIMEOUT + Duration::from_millis(10));
}

#[tokio::test]
async fn a_closed_bus_ends_the_outbox() {
    let bus = in_memory();
    let mut outbox = outbox(&bus);
    outbox.push(message(1));
    bus.close().await;
    assert_eq!(outbox.drive().await, BusClosed);
    assert_eq!(outbox.counts().buffered, 1, "it still counts as unconfirmed");
}

#[tokio::test]
async fn a_bus_closed_with_a_sample_in_flight_ends_the_outbox() {
    let bus = in_memory();
    let mut outbox = outbox(&bus);
    outbox.check_link().unwrap();
    outbox.push(message(1));
    // Publish while the bus still looks open.
    outbox.publish_due(Instant::now());
    bus.close().await;
    assert_eq!(outbox.drive().await, BusClosed);
    assert_eq!(outbox.counts().buffered, 1);
}

/// Pushes `count` samples as the tracker does, each reporting those dropped before it.
fn push_reporting(outbox: &mut Outbox, count: u64) {
    for number in 0..count {
        let dropped = outbox.unreported_drops();
        outbox.push(Sample {
            message: unroutable(dropped * 1_000_000 + number),
            dropped,
            can_wait: false,
        });
    }
}

#[tokio::test(start_paused = true)]
async fn the_samples_that_arrive_report_every_dropped_one() {
    let bus = in_memory();
    let mut outbox = outbox(&bus);
    push_reporting(&mut outbox, 1000);
    assert_eq!(outbox.counts(), OutboxCounts { confirmed: 0, buffered: 128, dropped: 872 });
    let mut received = subscribe_to_all(&bus);
    push_reporting(&mut outbox, 1);
    let unreported = outbox.unreported_drops();
    outbox.finish().await;
    let reported: u64 = arrived(&mut received).await.iter().map(|number| number / 1_000_000).sum();
    assert_eq!(reported + unreported, 873);
}

#[tokio::test(start_paused = true)]
async fn a_healthy_tracker_writes_nothing() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    for number in 0..30 {
        outbox.push(message(number));
        drive_for(&mut outbox, Duration::from_secs(1)).await;
    }
    assert_eq!(outbox.counts().confirmed, 30);
    let names: Vec<_> =
        std::fs::read_dir(&dir).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    assert_eq!(names, ["lock"]);
}

#[tokio::test(start_paused = true)]
async fn samples_unconfirmed_for_two_seconds_survive_a_crash() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    (0..50).for_each(|number| outbox.push(unroutable(number)));
    drive_for(&mut outbox, Duration::from_millis(2500)).await;
    (50..60).for_each(|number| outbox.push(unroutable(number)));
    // Dropping the outbox without `finish` simulates a crash.
    drop(outbox);

    let outbox = with_spool(&bus, dir.path(), 128);
    assert_eq!(outbox.counts().buffered, 50);
    let mut received = subscribe_to_all(&bus);
    assert_eq!(outbox.finish().await, OutboxCounts { confirmed: 50, buffered: 0, dropped: 0 });
    assert!(arrived(&mut received).await.into_iter().eq(std::iter::once(49).chain(0..49)));
    assert_eq!(
        with_spool(&bus, dir.path(), 128).counts().buffered,
        0,
        "confirmed samples are deleted"
    );
}

#[tokio::test(start_paused = true)]
async fn a_stop_stores_unconfirmed_samples_for_the_next_start() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    (0..5).for_each(|number| outbox.push(unroutable(number)));
    assert_eq!(outbox.finish().await.buffered, 5);
    assert_eq!(with_spool(&bus, dir.path(), 128).counts().buffered, 5);
}

#[tokio::test(start_paused = true)]
async fn stored_samples_of_a_renamed_host_get_its_new_name() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    for sequence in 0..3 {
        let topic = Topic::new("shop-01.measure").unwrap();
        let measure = full_measure("shop-01", sequence);
        outbox.push(Message::json(topic, &measure, 7, TraceParent::begin()).unwrap());
    }
    assert_eq!(outbox.buffer.write_all(), 3);
    drop(outbox);

    let mut received = bus.subscribe(Source::Measures, PREFETCH);
    let host = HostName::new("store-01").unwrap();
    let outbox = with_spool(&bus, dir.path(), 128).for_host(host);
    assert_eq!(outbox.finish().await.confirmed, 3);
    for sequence in [2, 0, 1] {
        let delivery = received.next().await.unwrap();
        assert_eq!(&*delivery.topic, "store-01.measure");
        assert_eq!(delivery.body, serde_json::to_vec(&full_measure("store-01", sequence)).unwrap());
    }
}

#[tokio::test(start_paused = true)]
async fn with_a_spool_more_samples_fit_than_in_memory() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    push_reporting(&mut outbox, 2000);
    assert_eq!(outbox.counts(), OutboxCounts { confirmed: 0, buffered: 2000, dropped: 0 });
    let mut received = subscribe_to_all(&bus);
    let counts = outbox.finish().await;
    assert_eq!(counts, OutboxCounts { confirmed: 2000, buffered: 0, dropped: 0 });
    let expected = std::iter::once(1999).chain(0..1999);
    let all = arrived_all(&mut received, 2000).await;
    assert!(all.into_iter().eq(expected), "from disk and from memory, in order");
}

#[tokio::test(start_paused = true)]
async fn a_large_sample_waits_on_disk_only() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    let mut large = Sample::from(unroutable(0));
    large.message.body = vec![b' '; 40_000].into();
    outbox.push(large);
    outbox.push(unroutable(1));
    drive_for(&mut outbox, Duration::from_secs(3)).await;
    let in_memory = |id| outbox.buffer.queue.get(id).unwrap().sample.is_some();
    assert_eq!([in_memory(0), in_memory(1)], [false, true]);
    let mut received = subscribe_to_all(&bus);
    assert_eq!(outbox.finish().await, OutboxCounts { confirmed: 2, buffered: 0, dropped: 0 });
    let mut numbers = arrived_all(&mut received, 2).await;
    numbers.sort_unstable();
    assert_eq!(numbers, [0, 1]);
}

/// The numbers of `count` messages, in order.
async fn arrived_all(received: &mut Subscription, count: usize) -> Vec<u64> {
    let mut numbers = Vec::new();
    while numbers.len() < count {
        numbers.extend(arrived(received).await);
    }
    numbers
}

#[tokio::test(start_paused = true)]
async fn a_full_spool_drops_the_oldest_samples_and_later_ones_report_them() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    push_reporting(&mut outbox, 20_000);
    let counts = outbox.counts();
    assert_eq!(counts.buffered + counts.dropped, 20_000);
    assert!(counts.dropped > 1000, "1 MiB does not hold them: {counts:?}");
    let unreported = outbox.unreported_drops();
    let mut received = subscribe_to_all(&bus);
    let sent = outbox.finish().await;
    assert_eq!((sent.confirmed, sent.buffered, sent.dropped), (counts.buffered, 0, counts.dropped));
    let all = arrived_all(&mut received, usize::try_from(sent.confirmed).unwrap()).await;
    let reported: u64 = all.iter().map(|number| number / 1_000_000).sum();
    assert_eq!(reported + unreported, counts.dropped);
}

#[tokio::test(start_paused = true)]
async fn without_a_writable_disk_samples_stay_in_memory_until_it_is_back() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let spool = dir.path().join("spool");
    std::fs::create_dir(&spool).unwrap();
    let mut outbox = with_spool(&bus, &spool, 128);
    std::fs::rename(&spool, dir.path().join("away")).unwrap();
    (0..200).for_each(|number| outbox.push(unroutable(number)));
    drive_for(&mut outbox, Duration::from_secs(10)).await;
    assert_eq!(outbox.counts(), OutboxCounts { confirmed: 0, buffered: 128, dropped: 72 });
    assert_eq!(outbox.buffer.pending_writes(), 128);

    std::fs::rename(dir.path().join("away"), &spool).unwrap();
    drive_for(&mut outbox, Duration::from_secs(10)).await;
    assert_eq!(outbox.buffer.pending_writes(), 0, "all are on disk, although none was added");
    (0..200).for_each(|number| outbox.push(unroutable(number)));
    assert_eq!(outbox.counts(), OutboxCounts { confirmed: 0, buffered: 328, dropped: 72 });
}

/// This test uses real time, because a paused clock would give both attempts the same instant.
#[tokio::test]
async fn a_stop_retries_a_disk_that_failed_a_moment_ago() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let spool = dir.path().join("spool");
    std::fs::create_dir(&spool).unwrap();
    let mut outbox = with_spool(&bus, &spool, 128);
    (0..5).for_each(|number| outbox.push(unroutable(number)));
    std::fs::rename(&spool, dir.path().join("away")).unwrap();
    outbox.buffer.write_due(Instant::now(), false);
    assert_eq!(outbox.buffer.pending_writes(), 5, "the disk accepts nothing");
    std::fs::rename(dir.path().join("away"), &spool).unwrap();
    assert_eq!(outbox.buffer.write_all(), 5);
    drop(outbox);
    assert_eq!(with_spool(&bus, &spool, 128).counts().buffered, 5);
}

#[tokio::test(start_paused = true)]
async fn samples_lost_from_the_disk_count_as_dropped() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    (0..5).for_each(|number| outbox.push(unroutable(number)));
    outbox.finish().await;
    let outbox = with_spool(&bus, dir.path(), 128);
    for entry in std::fs::read_dir(&dir).unwrap() {
        std::fs::remove_file(entry.unwrap().path()).unwrap();
    }
    let _received = subscribe_to_all(&bus);
    assert_eq!(outbox.finish().await, OutboxCounts { confirmed: 0, buffered: 0, dropped: 5 });
}

#[tokio::test(start_paused = true)]
async fn a_disk_that_cannot_be_read_for_a_while_loses_no_sample() {
    let (bus, dir) = (in_memory(), TempDir::new().unwrap());
    let mut outbox = with_spool(&bus, dir.path(), 128);
    (0..5).for_each(|number| outbox.push(unroutable(number)));
    outbox.finish().await;
    let mut outbox = with_spool(&bus, dir.path(), 128);
    let mut received = subscribe_to_all(&bus);
    let segment = dir.path().join("00000000000000000000.segment");
    let away = dir.path().join("away");
    std::fs::rename(&segment, &away).unwrap();
    // A directory can be opened, but not read.
    std::fs::create_dir(&segment).unwrap();
    outbox.push(message(5));
    drive_for(&mut outbox, Duration::from_secs(20)).await;
    assert_eq!(arrived(&mut received).await, [5], "samples in memory do not wait for the disk");
    std::fs::remove_dir(&segment).unwrap();
    std::fs::rename(&away, &segment).unwrap();
    drive_for(&mut outbox, Duration::from_secs(10)).await;
    assert_eq!(outbox.counts(), OutboxCounts { confirmed: 6, buffered: 0, dropped: 0 });
    assert_eq!(arrived(&mut received).await, [0, 1, 2, 3, 4]);
}

#[derive(Debug, Clone, Copy)]
enum Event {
    Push(u8),
    Wait(u16),
    /// The process ends after everything was written, and starts again.
    Restart,
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        4 => any::<u8>().prop_map(Event::Push),
        2 => (0u16..4000).prop_map(Event::Wait),
        1 => Just(Event::Restart),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]
    #[test]
    fn every_sample_is_held_through_waits_and_restarts(
        events in prop::collection::vec(event(), 1..30),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time().start_paused(true).build().unwrap();
        runtime.block_on(async {
            let (bus, dir) = (in_memory(), TempDir::new().unwrap());
            let mut outbox = with_spool(&bus, dir.path(), 128);
            let mut pushed = 0;
            for event in events {
                match event {
                    Event::Push(count) => {
                        (0..count).for_each(|number| outbox.push(unroutable(number.into())));
                        pushed += u64::from(count);
                    }
                    Event::Wait(ms) => {
                        drive_for(&mut outbox, Duration::from_millis(ms.into())).await;
                    }
                    Event::Restart => {
                        outbox.buffer.write_all();
                        drop(outbox);
                        outbox = with_spool(&bus, dir.path(), 128);
                    }
                }
                assert_eq!(outbox.counts().buffered, pushed);
            }
            let mut received = subscribe_to_all(&bus);
            let counts = outbox.finish().await;
            assert_eq!((counts.confirmed, counts.buffered, counts.dropped), (pushed, 0, 0));
            arrived_all(&mut received, usize::try_from(pushed).unwrap()).await;
        });
    }
}

#[test]
fn a_refused_key_is_described_with_what_to_do() {
    let problem = describe_refused_key("db.eu.measure", "tracker-web");
    for words in
        ["db.eu.measure", "credentials of tracker-web", "credentials for db.eu,", "--host to web,"]
    {
        assert!(problem.contains(words), "{problem}");
    }
    let problem = describe_refused_key("db.measure", "trackers");
    assert!(problem.contains("--host to the name"), "{problem}");
}
