//! Tests a database that cannot be written for a while.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use resources_core::bus::{Bus, BusConfig, Source, Start};
use resources_core::test_support::{eventually, in_time};
use resources_store::run_worker;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;

use super::broker::publish;
use super::*;
use crate::handover::{Handover, Received};
use crate::writer::Writer;
use crate::{HistoryState, Progress, intake};

#[test]
fn a_batch_that_does_not_fit_can_be_written_later() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
    recorder.commit(now_ms()).unwrap();
    set_full(&recorder, true);
    fill_a_batch(&mut recorder);
    let refused = recorder.commit(now_ms()).unwrap_err();
    assert_eq!(refused.sqlite_error_code(), Some(rusqlite::ErrorCode::DiskFull), "{refused}");
    assert_eq!(recorder.position().map(|position| position.offset), Some(0));
    assert_eq!(number(&dir.connect(), "SELECT stream_offset FROM position"), 0);
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);

    set_full(&recorder, false);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [2_001; 4]);
    assert_eq!(ranges(&dir.connect(), "a"), [("run-1".into(), 0, 2_000)]);
}

/// Adds more samples than fit into the free pages of a small database.
fn fill_a_batch(recorder: &mut Recorder) {
    for sequence in 1..=2_000 {
        recorder.receive_sample(&Sample::of("a", sequence, now_ms() - sequence * 10_000), sequence);
    }
}

/// Stops a database from growing, or lets it grow.
fn set_full(recorder: &Recorder, full: bool) {
    let pages = number(recorder.connection(), "PRAGMA page_count");
    let limit = if full { pages } else { 1_000_000 };
    recorder.connection().pragma_update(None, "max_page_count", limit).unwrap();
}

#[tokio::test]
async fn history_on_a_full_disk_lags_with_a_reason_and_then_catches_up() {
    let dir = TestDirectory::new();
    let bus = Bus::open(BusConfig::in_memory("test"));
    let stop = CancellationToken::new();
    let full = Arc::new(AtomicBool::new(true));
    let (state, mut watched) = watch::channel(HistoryState::On);
    let progress = watch::Sender::default();
    let mut writer = Writer::new(dir.recorder(), state, progress, stop.clone());
    let is_full = Arc::clone(&full);
    writer.before_each_attempt =
        Some(Box::new(move |recorder| set_full(recorder, is_full.load(Ordering::Relaxed))));
    let work = move |chunks| async move { drop(writer.run(chunks).await) };
    let (its_bus, its_stop) = (bus.clone(), stop.clone());
    let writing = tokio::spawn(async move {
        let handover = Handover::default();
        let read = |chunks| intake::run(&its_bus, &handover, None, chunks, &its_stop);
        run_worker("history", work, read, &its_stop).await
    });
    for sequence in 0..3_000 {
        publish(&bus, &Sample::of("a", sequence, now_ms() - sequence * 10_000)).await;
    }

    let lags = |state: &HistoryState| matches!(state, HistoryState::Lagging { .. });
    let lagging = in_time("it lags", watched.wait_for(lags)).await.unwrap().clone();
    let HistoryState::Lagging { reason } = lagging else { panic!("{lagging:?}") };
    assert!(reason.contains("the disk is full"), "{reason}");
    // Other readers of the bus do not wait.
    let mut live = bus.subscribe(Source::Analyses(Start::Next), prefetch());
    publish(&bus, &Sample::of("b", 0, now_ms())).await;
    in_time("a live analysis", live.next()).await.unwrap();

    full.store(false, Ordering::Relaxed);
    in_time("it is on", watched.wait_for(|state| *state == HistoryState::On)).await.unwrap();
    let connection = dir.connect();
    eventually("it caught up", async || counted(&connection, "b") == [1; 4]).await;
    assert_eq!(counted(&connection, "a"), [3_000; 4]);
    stop.cancel();
    in_time("it stops", writing).await.unwrap().unwrap();
}

#[tokio::test]
async fn a_full_database_in_memory_shortens_the_retention() {
    let recorder = Recorder::open(&Location::Memory, LIMITS).unwrap();
    let (state, _watched) = watch::channel(HistoryState::On);
    let (progress, watched) = watch::channel(Progress::default());
    let mut writer = Writer::new(recorder, state, progress, CancellationToken::new());
    let mut attempts = 0;
    writer.before_each_attempt = Some(Box::new(move |recorder| {
        if !recorder.has_batch() {
            set_full(recorder, true);
            fill_a_batch(recorder);
        }
        attempts += 1;
        if attempts == 3 {
            set_full(recorder, false);
        }
    }));
    let (chunks, received) = mpsc::channel(1);
    drop(chunks);
    in_time("what is left is written", writer.run(received)).await;
    let retention = watched.borrow().retention;
    assert_eq!(retention, LIMITS.retention.shortened().shortened(), "it found no room twice");
}

#[tokio::test]
async fn history_is_behind_while_the_rest_of_a_chunk_waits() {
    const FULL_BATCH: u64 = 100_000;
    let bus = Bus::open(BusConfig::in_memory("test"));
    publish(&bus, &Sample::of("a", 0, now_ms())).await;
    let first = bus.subscribe(Source::Analyses(Start::First), prefetch()).next().await;
    let mut delivery = first.unwrap();
    delivery.body = Bytes::from_static(b"{");
    let offsets = (0..=FULL_BATCH).map(Some);
    let chunk = offsets.map(|offset| Received { offset, ..delivery.clone().into() }).collect();

    let dir = TestDirectory::new();
    let (state, _watched) = watch::channel(HistoryState::On);
    let (progress, watched) = watch::channel(Progress::default());
    let stop = CancellationToken::new();
    let mut writer = Writer::new(dir.recorder(), state, progress, stop);
    let seen = Arc::new(AtomicBool::new(false));
    let (shared, sees) = (watched.clone(), Arc::clone(&seen));
    writer.before_each_attempt = Some(Box::new(move |recorder| {
        // The full batch is written; the last message of the chunk still waits.
        if recorder.position().is_some() && !recorder.has_batch() {
            assert!(shared.borrow().is_waiting, "it is not up to date");
            sees.store(true, Ordering::Relaxed);
        }
    }));
    let (chunks, received) = mpsc::channel(1);
    chunks.send(chunk).await.unwrap();
    drop(chunks);
    in_time("all is written", writer.run(received)).await;
    assert!(seen.load(Ordering::Relaxed));
    assert!(!watched.borrow().is_waiting);
}

fn prefetch() -> std::num::NonZeroU16 {
    std::num::NonZeroU16::new(10).unwrap()
}
