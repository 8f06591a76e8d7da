use std::num::NonZeroU16;

use std::ops::Range;
use std::sync::Arc;

use resources_core::bus::{BusConfig, Message, Subscription};
use resources_model::contract::{Topic, TraceParent};
use tokio::sync::mpsc::{self, Receiver};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::*;

/// Marks the messages that came through the live view.
const LIVE: &str = "live";

/// An intake between a live view and a writer, both played by the test.
struct Stage {
    bus: Bus,
    live: Subscription,
    handover: Arc<Handover>,
    chunks: Receiver<Vec<Received>>,
    stop: CancellationToken,
    running: JoinHandle<Result<(), Failure>>,
}

impl Stage {
    fn start(last: Option<Position>) -> Self {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let live = bus.subscribe(Source::Analyses(Start::First), NonZeroU16::MAX);
        let (handover, stop) = (Arc::<Handover>::default(), CancellationToken::new());
        let (sender, chunks) = mpsc::channel(1);
        let shared = (bus.clone(), Arc::clone(&handover), stop.clone());
        let running =
            tokio::spawn(async move { run(&shared.0, &shared.1, last, sender, &shared.2).await });
        Self { bus, live, handover, chunks, stop, running }
    }

    /// All bodies are the same, and have neither run nor sequence.
    async fn publish(&self, count: usize) {
        let topic = Topic::new("a.analysis").unwrap();
        let message = Message::json(topic, &"same", 1, TraceParent::begin()).unwrap();
        for _ in 0..count {
            self.bus.publisher().publish_until_confirmed(&message).await.unwrap();
        }
    }

    fn read_live(&mut self, now_ms: u64) {
        while let Some(delivery) = self.live.try_next() {
            self.handover.push(Received { topic: LIVE.into(), ..delivery.into() }, now_ms);
        }
    }

    /// The offsets that the writer gets until nothing more comes, and whether each came through the
    /// live view.
    async fn written(&mut self) -> Vec<(u64, bool)> {
        let mut written = Vec::new();
        while let Ok(Some(chunk)) = timeout(LINGER * 10, self.chunks.recv()).await {
            written.extend(chunk.iter().map(|one| (one.offset.unwrap(), &*one.topic == LIVE)));
        }
        written
    }

    /// Lets history read three messages before the live view does, and then join.
    async fn join(&mut self) {
        self.publish(3).await;
        assert_eq!(self.written().await, from(false, 0..3));
        self.read_live(0);
        assert_eq!(self.written().await, []);
    }
}

fn from(is_live: bool, offsets: Range<u64>) -> Vec<(u64, bool)> {
    offsets.map(|offset| (offset, is_live)).collect()
}

#[tokio::test(start_paused = true)]
async fn history_that_has_caught_up_reads_only_through_the_live_view() {
    let mut stage = Stage::start(None);
    stage.join().await;
    stage.publish(2).await;
    assert_eq!(stage.written().await, [], "it has no subscription");
    stage.read_live(0);
    assert_eq!(stage.written().await, from(true, 3..5));
}

#[tokio::test(start_paused = true)]
async fn a_slow_writer_falls_back_to_the_stream_and_joins_again() {
    let mut stage = Stage::start(None);
    stage.join().await;
    for second in 0..60 {
        stage.publish(100).await;
        stage.read_live(second * 1_000);
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    let mut written = stage.written().await;
    assert!(written.iter().map(|(offset, _)| *offset).eq(3..6_003));
    written.dedup_by_key(|(_, is_live)| *is_live);
    assert!(written.iter().map(|(_, is_live)| *is_live).eq([true, false, true]), "{written:?}");
}

#[tokio::test(start_paused = true)]
async fn history_reads_what_the_live_view_skipped() {
    let mut stage = Stage::start(None);
    stage.join().await;
    stage.publish(4).await;
    while stage.live.try_next().is_some() {}
    stage.handover.interrupt();
    stage.publish(2).await;
    stage.read_live(0);
    assert_eq!(stage.written().await, from(false, 3..9));
    stage.publish(1).await;
    stage.read_live(0);
    assert_eq!(stage.written().await, from(true, 9..10));
}

#[tokio::test(start_paused = true)]
async fn a_position_in_a_former_stream_skips_nothing_of_the_new_one() {
    let mut stage = Stage::start(Some(Position::of(1, b"of the former stream")));
    stage.publish(3).await;
    stage.read_live(0);
    assert_eq!(stage.written().await, from(false, 0..3));
}

#[tokio::test(start_paused = true)]
async fn a_stop_hands_over_all_that_the_live_view_has_read() {
    let mut stage = Stage::start(None);
    stage.join().await;
    stage.publish(5_000).await;
    stage.read_live(0);
    stage.stop.cancel();
    assert_eq!(stage.written().await, from(true, 3..5_003));
    stage.running.await.unwrap().unwrap();
}
