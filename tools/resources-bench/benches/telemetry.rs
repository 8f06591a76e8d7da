//! Measures what telemetry costs per message: two clock readings, a span, two histograms and two
//! counters.
//!
//! There are three cases: no exporter, an exporter with a trace that is not sampled, and an
//! exporter with a sampled trace, most of whose spans are dropped because the export queue is full.
//! Results are nanoseconds per message, in the best of several rounds.

#![expect(clippy::print_stdout, reason = "a bench prints its results")]

use std::hint::black_box;
use std::num::NonZeroU16;
use std::time::Instant;

use resources_core::bus::{Bus, BusConfig, Delivery, Message, Source};
use resources_core::telemetry::{Span, TelemetryArgs, begin_trace, metrics};
use resources_model::contract::{Topic, TraceParent};

const ROUNDS: u32 = 15;
const MESSAGES: u32 = 10_000;

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let config = BusConfig::in_memory("bench");
    let bus = Bus::open(config.clone());
    let mut delivery = delivery(&bus).await;
    let count = metrics::counters("bench_messages_total", "Messages", "of", ["received", "sent"]);
    let (work, lag) = (metrics::handler("bench"), metrics::lag());
    let message = |delivery: &Delivery| {
        let (started, span) = (Instant::now(), Span::after(delivery.trace));
        count[0].inc();
        lag.observe(metrics::seconds_between(1, 2));
        span.end_process(delivery, None);
        work.observe(started.elapsed().as_secs_f64());
        count[1].inc();
        span.next()
    };
    println!("nanoseconds per message:");
    let show = |what: &str, ns: f64| println!("{what:<44} {ns:>8.0}");
    show("without any", best(|| black_box(&delivery).trace));
    show("no exporter", best(|| message(black_box(&delivery))));
    let clock = || (Instant::now(), Instant::now().elapsed());
    show("of that, reading the clock", best(clock));

    let telemetry = TelemetryArgs {
        // No collector listens there.
        otlp_endpoint: Some("http://127.0.0.1:9".parse().expect("a URL")),
        otlp_sampling_ratio: Some(0.0),
        ..TelemetryArgs::default()
    };
    let telemetry = telemetry.start("bench", &config).expect("the settings are valid");
    delivery.trace = Some(begin_trace());
    show("an exporter, ratio 0", best(|| message(black_box(&delivery))));
    delivery.trace = Some(TraceParent::begin_sampled());
    show("an exporter, a sampled trace, most dropped", best(|| message(black_box(&delivery))));
    telemetry.finish().await;
    bus.close().await;
}

/// Publishes a measure, and returns it as a subscriber receives it.
async fn delivery(bus: &Bus) -> Delivery {
    let mut subscription = bus.subscribe(Source::Measures, NonZeroU16::MIN);
    let message = Message {
        topic: Topic::new("web-1.measure").expect("a key"),
        body: include_bytes!("../../../resources-core/tests/golden/measure_full.json")[..].into(),
        timestamp_ms: 1,
        trace: TraceParent::begin(),
    };
    bus.publisher().publish(&message).await.expect("a broker inside this process");
    subscription.next().await.expect("the bus is open")
}

/// Returns the nanoseconds per call in the fastest round, as other load can only add time.
fn best<T>(mut call: impl FnMut() -> T) -> f64 {
    let round = |_| {
        let start = Instant::now();
        for _ in 0..MESSAGES {
            black_box(call());
        }
        start.elapsed().as_secs_f64() * 1e9 / f64::from(MESSAGES)
    };
    (0..ROUNDS).map(round).fold(f64::INFINITY, f64::min)
}
