//! Tests history as it is written from a stream.

use std::sync::Arc;

use resources_core::bus::{Bus, BusConfig, Message};
use resources_core::test_support::{eventually, in_time};
use resources_model::contract::{Topic, TraceParent};
use tokio_util::sync::CancellationToken;

use super::*;
use crate::read::Overview;
use crate::{HistoryState, Recording};

pub(super) async fn publish(bus: &Bus, sample: &Sample) {
    let message = Message {
        topic: Topic::new(&sample.topic()).unwrap(),
        body: sample.body(),
        timestamp_ms: sample.timestamp_ms,
        trace: TraceParent::begin(),
    };
    bus.publisher().publish_until_confirmed(&message).await.unwrap();
}

#[tokio::test]
async fn a_published_sample_is_soon_in_history_and_a_stop_closes_the_files() {
    let dir = TestDirectory::new();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let (recording, history) = Recording::open(&dir.location(), LIMITS).unwrap();
    let stop = CancellationToken::new();
    let running = tokio::spawn(recording.run(bus.clone(), Arc::default(), stop.clone()));
    publish(&bus, &Sample::of("a", 0, now_ms())).await;
    let reader = history.reader().unwrap();
    eventually("it is written", async || {
        reader.read(|connection| Ok(counted(connection, "a"))).await.unwrap() == [1; 4]
    })
    .await;
    eventually("it is up to date", async || history.behind_ms(now_ms()) == Some(0)).await;
    assert_eq!(reader.read(Overview::read).await.unwrap().position, Some(0));
    assert_eq!(*history.state().borrow(), HistoryState::On);
    stop.cancel();
    in_time("it stops", running).await.unwrap().unwrap();
    drop(history);
    let files = dir.files().into_iter().filter(|name| !name.ends_with(".reserve"));
    assert_eq!(files.collect::<Vec<_>>(), ["history.sqlite", "history.sqlite.lock"]);
}

#[test]
fn history_is_not_behind_by_the_time_that_its_batch_stays_open() {
    let (recording, history) = Recording::open(&Location::Memory, LIMITS).unwrap();
    recording.progress.send_modify(|progress| {
        (progress.is_waiting, progress.newest_ms) = (true, Some(1_000));
    });
    assert_eq!(history.behind_ms(12_000), Some(11_000));
    recording.progress.send_modify(|progress| progress.newest_in_batch_ms = Some(11_000));
    assert_eq!(history.behind_ms(12_000), Some(1_000));
}

#[tokio::test]
async fn a_closed_bus_is_a_failure() {
    let bus = Bus::open(BusConfig::in_memory("test"));
    let (recording, _history) = Recording::open(&Location::Memory, LIMITS).unwrap();
    bus.close().await;
    let ended =
        in_time("it ends", recording.run(bus, Arc::default(), CancellationToken::new())).await;
    assert!(ended.unwrap_err().to_string().contains("bus was closed"));
}

#[tokio::test]
async fn old_rows_are_deleted_while_samples_keep_arriving() {
    let dir = TestDirectory::new();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let (recording, _history) = Recording::open(&dir.location(), LIMITS).unwrap();
    let connection = dir.connect();
    connection.execute("INSERT INTO block VALUES (10, 0, 900, 900, x'')", []).unwrap();
    let stop = CancellationToken::new();
    let running = tokio::spawn(recording.run(bus.clone(), Arc::default(), stop.clone()));
    let left = "SELECT count(*) FROM block WHERE host_id = 900";
    in_time("the old row is gone", async {
        let mut sequence = 0;
        while number(&connection, left) > 0 {
            publish(&bus, &Sample::of("a", sequence, now_ms())).await;
            sequence += 1;
            tokio::task::yield_now().await;
        }
    })
    .await;
    stop.cancel();
    in_time("it stops", running).await.unwrap().unwrap();
}
