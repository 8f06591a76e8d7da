use std::num::NonZeroU16;

use resources_core::bus::{BusConfig, Message, Source, Start};
use resources_core::test_support::{
    full_measure, in_time, open_bus, shared_broker, unique_exchange,
};
use resources_model::contract::{Topic, TraceParent};
use tokio::task::JoinHandle;

use super::*;

/// A running watch over a bus inside this process.
fn watched() -> (Arc<Arrivals>, watch::Receiver<Pipeline>, JoinHandle<()>) {
    let watch = PipelineWatch::new(Bus::open(BusConfig::in_memory("test")));
    let (arrivals, pipeline) = (watch.arrivals(), watch.pipeline());
    (arrivals, pipeline, tokio::spawn(watch.run(CancellationToken::new())))
}

async fn until(pipeline: &mut watch::Receiver<Pipeline>, state: PipelineState) -> Duration {
    let begun = Instant::now();
    let reached = pipeline.wait_for(|now| now.state == state);
    // A paused clock advances by itself, so without a timeout this could wait forever.
    timeout(Duration::from_secs(600), reached).await.unwrap().unwrap();
    begun.elapsed()
}

#[tokio::test(start_paused = true)]
async fn analyses_have_stopped_three_seconds_after_the_last() {
    let (arrivals, mut pipeline, task) = watched();
    assert_eq!(pipeline.borrow().state, PipelineState::Unknown);
    assert!(until(&mut pipeline, PipelineState::Idle).await >= QUIET, "none ever arrived");
    let started_ms = pipeline.borrow().since_ms;
    assert!(started_ms > 10);
    for received_ms in 0..10 {
        arrivals.record(received_ms, Some(1000));
        until(&mut pipeline, PipelineState::Flowing).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(pipeline.borrow().state, PipelineState::Flowing);
    }
    let stopped = until(&mut pipeline, PipelineState::Idle).await;
    assert!((QUIET - Duration::from_secs(1)..=QUIET).contains(&stopped), "{stopped:?}");
    assert_eq!(pipeline.borrow().since_ms, 9, "when the last one arrived");
    task.abort();
}

#[tokio::test(start_paused = true)]
async fn a_slow_host_keeps_the_pipeline_flowing_for_three_of_its_intervals() {
    let (arrivals, mut pipeline, task) = watched();
    arrivals.record(1, Some(20_000));
    until(&mut pipeline, PipelineState::Flowing).await;
    let stopped = until(&mut pipeline, PipelineState::Idle).await;
    assert!((60..=63).contains(&stopped.as_secs()), "{stopped:?}");
    task.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn the_queue_of_a_real_broker_shows_whether_analyzers_are_down() {
    let url = tokio::task::spawn_blocking(shared_broker).await.unwrap();
    let exchange = unique_exchange();
    let bus = open_bus(url, &exchange);
    // Subscribe as the web server does, because a bus without any link is not up.
    let _analyses = bus.subscribe(Source::Analyses(Start::Next), NonZeroU16::MIN);
    let tracker = open_bus(url, &exchange);
    let send = async |sequence| {
        let topic = Topic::new("web.measure").unwrap();
        let measure = full_measure("web", sequence);
        let message = Message::json(topic, &measure, 7, TraceParent::begin()).unwrap();
        tracker.publisher().publish_until_confirmed(&message).await.unwrap();
    };
    for sequence in 0..3 {
        send(sequence).await;
    }
    let watch = PipelineWatch::new(bus.clone());
    let (arrivals, mut pipeline) = (watch.arrivals(), watch.pipeline());
    let task = tokio::spawn(watch.run(CancellationToken::new()));
    let mut shows = async |what: &str, state: PipelineState, waiting: Option<u64>| {
        let is_so = |now: &Pipeline| (now.state, now.waiting_measures) == (state, waiting);
        in_time(what, pipeline.wait_for(is_so)).await.unwrap();
    };
    shows("no analyzer runs", PipelineState::NoAnalyzer, Some(3)).await;

    let analyzer = open_bus(url, &exchange);
    let mut measures = analyzer.subscribe(Source::Measures, NonZeroU16::MIN);
    let unacknowledged = in_time("a measure", measures.next()).await.unwrap();
    shows("the analyzer holds one and does nothing", PipelineState::Stalled, Some(2)).await;

    measures.acknowledge_through(unacknowledged.receipt).await;
    for _ in 0..2 {
        let measure = in_time("a measure", measures.next()).await.unwrap();
        measures.acknowledge_through(measure.receipt).await;
    }
    measures.flush().await;
    // The interval is long enough for a busy host to see the state `Flowing`.
    arrivals.record(1, Some(4000));
    shows("an analysis arrived", PipelineState::Flowing, None).await;
    shows("the queue is empty", PipelineState::Unknown, Some(0)).await;

    in_time("the analyzer ends", analyzer.close()).await;
    shows("an empty queue may also be one without a leader", PipelineState::Unknown, None).await;
    send(3).await;
    shows("the analyzer is gone", PipelineState::NoAnalyzer, Some(1)).await;
    task.abort();
    in_time("the buses close", async { tokio::join!(bus.close(), tracker.close()) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_broker_that_does_not_respond_is_unreachable() {
    let bus = open_bus("amqp://127.0.0.1:1/", "resources");
    let mut probe = QueueProbe::new(&bus);
    assert_eq!(probe.inspect().await, MeasureQueue::Unreachable);
}
