//! Runs the analyzer's main loop, the pump. It receives measures, publishes their analyses, and
//! then acknowledges the measures. Many are in flight at a time, and they stay in order.

use std::pin::pin;
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::stream::FuturesOrdered;
use resources_core::bus::{Bus, PublishError, Publisher, Receipt, Source, Subscription};
use resources_core::service::{self, Failure, RejectionLog};
use resources_core::telemetry::metrics;
use resources_rules::levels::LevelRules;
use tokio::sync::watch;
use tokio::time::{Instant, MissedTickBehavior};
use tokio_util::sync::CancellationToken;

use crate::batch::Batch;
use crate::config::Settings;
use crate::processor::{Outcome, Processor};

/// How often the counts of repeated rejections are logged.
const TICK: Duration = Duration::from_secs(10);

/// The number of ticks between two log lines with the totals.
const TICKS_PER_LINE: u64 = 6;

/// How long a stopping analyzer waits for the last confirms. Together with the time for closing the
/// bus, this stays within `service::GRACE`.
const FINISH_TIMEOUT: Duration = Duration::from_secs(4);

/// Analyses measures until `stop` or until the bus is closed.
///
/// A measure is acknowledged only after the broker confirmed its analysis. When an analyzer ends,
/// the broker delivers its unacknowledged measures again, to any analyzer. After `stop` it receives
/// no more and finishes its work within [`GRACE`](resources_core::service::GRACE).
///
/// # Errors
/// When the stream of analyses was deleted while this process runs.
pub async fn run(settings: Settings, bus: Bus, stop: CancellationToken) -> Result<(), Failure> {
    run_batched(settings, Duration::ZERO, bus, stop).await
}

/// Like [`run`], but an analysis waits up to `batch_interval` to be published together with others.
/// That saves CPU in the broker and in the readers of its stream.
///
/// # Errors
/// As [`run`].
pub async fn run_batched(
    settings: Settings,
    batch_interval: Duration,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let (_, unchanged) = watch::channel(settings.rules.clone());
    run_reloading(settings, unchanged, batch_interval, bus, stop).await
}

/// Like [`run_batched`], but each new value of `thresholds` replaces those of `settings`.
///
/// # Errors
/// As [`run`].
pub async fn run_reloading(
    settings: Settings,
    thresholds: watch::Receiver<LevelRules>,
    batch_interval: Duration,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let mut processor = Processor::new(&settings, thresholds);
    let publisher = bus.publisher();
    let mut measures = bus.subscribe(Source::Measures, settings.prefetch);
    let window = usize::from(settings.window.get());
    let mut counts = Counts::default();
    let mut rejections = RejectionLog::default();
    let processing_time = metrics::handler("analyse");
    // The publishing futures finish in the order in which their measures arrived, so that one
    // acknowledgement can cover all earlier measures.
    let mut in_flight = FuturesOrdered::new();

    let mut batch = Batch::new(&settings, batch_interval);
    let mut stopped = pin!(stop.cancelled());
    let mut ticks = tokio::time::interval(TICK);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut ticked = 0;

    let ended = loop {
        // Handle confirms before new measures. Each confirm makes space in the `window` of
        // unconfirmed analyses, and confirms that are handled in a row can share one
        // acknowledgement.
        tokio::select! {
            biased;
            () = &mut stopped => break Ok(()),
            Some(published) = in_flight.next(), if !in_flight.is_empty() => {
                if let Err(error) = acknowledge(published, &mut measures, &mut counts).await {
                    break Err(error);
                }
            }
            _ = ticks.tick() => {
                rejections.log_counts(Instant::now());
                ticked += 1;
                if ticked % TICKS_PER_LINE == 0 {
                    counts.log(in_flight.len());
                }
            }
            () = batch.due() => in_flight.extend(batch.take()),
            delivery = measures.next(), if in_flight.len() + batch.len() < window => {
                let Some(delivery) = delivery else { break Ok(()) };
                processor.apply_reloads();
                let mut next = Some(delivery);
                let mut begun = Instant::now();
                while let Some(delivery) = next {
                    let receipt = delivery.receipt;
                    let outcome = processor.process(delivery, &mut rejections);
                    let (topic, is_urgent) = outcome.topic_and_urgency();
                    // Box the future, because it is large and `FuturesOrdered` moves its futures.
                    let publishing = Box::pin(publish(&publisher, outcome, receipt));
                    batch.push(topic, publishing, is_urgent);
                    begun = observe_since(&processing_time, begun);
                    let has_capacity = !batch.is_full() && in_flight.len() + batch.len() < window;
                    next = if has_capacity { measures.try_next() } else { None };
                }
                // With the in-process bus nothing here ever waits, so yield to other tasks.
                tokio::task::coop::consume_budget().await;
            }
        }
    };

    let outcome = match ended {
        Ok(()) => {
            in_flight.extend(batch.take());
            // This needs a timeout, as the broker may stay unreachable. The broker redelivers what
            // is left.
            let rest = finish(in_flight, &mut measures, &mut counts);
            service::within(FINISH_TIMEOUT, "waiting for the last confirms", rest).await;
            Ok(())
        }
        Err(PublishError::Closed) => Ok(()),
        Err(error) => {
            measures.flush().await;
            Err(Failure::failed(format_args!(
                "cannot publish an analysis: {error}; restart the analyzer to declare the stream"
            )))
        }
    };
    rejections.finish();
    let Counts { analysed, rejected } = counts;
    tracing::info!(analysed, rejected, "ended: {analysed} measures analysed, {rejected} rejected");
    outcome
}

/// Waits for the remaining confirms, and acknowledges their measures.
async fn finish(
    mut in_flight: FuturesOrdered<impl Future<Output = Published>>,
    measures: &mut Subscription,
    counts: &mut Counts,
) {
    // Send the acknowledgements that are already due first, because the caller drops this future if
    // the confirms take too long.
    measures.flush().await;
    while let Some(published) = in_flight.next().await {
        if acknowledge(published, measures, counts).await.is_err() {
            break;
        }
    }
    measures.flush().await;
}

/// The result of publishing a measure's analysis or its rejection.
struct Published {
    receipt: Receipt,
    is_rejected: bool,
    confirm: Result<(), PublishError>,
}

/// Publishes the outcome of one measure and waits for the broker's confirm.
async fn publish(publisher: &Publisher, outcome: Outcome, receipt: Receipt) -> Published {
    let (is_rejected, confirm) = match outcome {
        Outcome::Analysis { message, .. } => {
            (false, publisher.publish_until_confirmed(&message).await)
        }
        Outcome::Rejected(bad) => (true, publisher.reject(&bad.0, &bad.1).await),
    };
    Published { receipt, is_rejected, confirm }
}

/// Acknowledges a measure once the broker confirmed what was published for it.
async fn acknowledge(
    published: Published,
    measures: &mut Subscription,
    counts: &mut Counts,
) -> Result<(), PublishError> {
    published.confirm?;
    measures.acknowledge_through(published.receipt).await;
    if published.is_rejected {
        counts.rejected += 1;
    } else {
        counts.analysed += 1;
    }
    Ok(())
}

/// Records the time since `begun` in `histogram`, and returns the current time.
fn observe_since(histogram: &metrics::Histogram, begun: Instant) -> Instant {
    let now = Instant::now();
    histogram.observe(now.duration_since(begun).as_secs_f64());
    now
}

/// The totals since the start, for the log.
#[derive(Debug, Default)]
struct Counts {
    analysed: u64,
    rejected: u64,
}

impl Counts {
    fn log(&self, in_flight: usize) {
        let Self { analysed, rejected } = *self;
        tracing::debug!(
            analysed,
            rejected,
            in_flight,
            "{analysed} measures analysed, {rejected} rejected since the start"
        );
    }
}
