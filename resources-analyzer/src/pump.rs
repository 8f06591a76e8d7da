//! The pump: receives measures, publishes their analyses, acknowledges the measures. In order, with
//! many in flight at a time.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt as _;
use futures_util::stream::FuturesOrdered;
use resources_core::bus::{
    Bus, Delivery, Message, PublishError, Publisher, Receipt, Source, Subscription,
};
use resources_core::contract::{Kind, Levels, ReceivedMeasure, Rejection, RoutingKey, Topic};
use resources_core::service::{self, Failure, RejectionLog, now_ms};
use resources_core::telemetry::{Span, metrics};
use resources_rules::levels::{HostThresholds, ThresholdRules};
use tokio::sync::watch;
use tokio::time::{Instant, MissedTickBehavior};
use tokio_util::sync::CancellationToken;

use crate::batch::Batch;
use crate::classify::classify_message;
use crate::config::Settings;
use crate::labelling::Labeller;
use crate::rises::Rises;

/// How often counts are checked.
const TICK: Duration = Duration::from_secs(10);

/// Ticks between two log lines with the counts.
const TICKS_PER_LINE: u64 = 6;

/// How long a stopping analyzer waits for the last confirms. With the time the bus takes to
/// close this stays within `service::GRACE`.
const FINISH_LIMIT: Duration = Duration::from_secs(4);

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
/// That saves a broker and the readers of its stream CPU.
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
    mut thresholds: watch::Receiver<ThresholdRules>,
    batch_interval: Duration,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let mut rules = settings.rules.clone();
    let mut hosts = settings.hosts.clone();
    let mut labeller = Labeller::new(
        hosts.as_mut().map(|hosts| hosts.borrow_and_update().clone()).unwrap_or_default(),
        hosts.is_some() || thresholds.has_changed().is_ok(),
    );
    let publisher = bus.publisher();
    let mut measures = bus.subscribe(Source::Measures, settings.prefetch);
    let window = usize::from(settings.window.get());
    let mut counts = Counts::default();
    let mut rejections = RejectionLog::default();
    let figures = Figures::new();
    // In the order of their receipts, so that one receipt can stand for all before it.
    let mut in_flight = FuturesOrdered::new();

    let mut batch = Batch::new(&settings, batch_interval);
    let mut rises = Rises::new();
    let mut stopped = pin!(stop.cancelled());
    let mut ticks = tokio::time::interval(TICK);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut ticked = 0;

    let ended = loop {
        // Confirmed analyses first: they make room, and their acknowledgements leave together.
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
                if thresholds.has_changed().unwrap_or(false) {
                    rules = thresholds.borrow_and_update().clone();
                    labeller.repeat_all();
                }
                if let Some(hosts) = hosts.as_mut().filter(|it| it.has_changed().unwrap_or(false)) {
                    labeller.set_hosts(hosts.borrow_and_update().clone());
                }
                let mut next = Some(delivery);
                let mut begun = Instant::now();
                while let Some(delivery) = next {
                    let receipt = delivery.receipt;
                    let outcome = process(
                        delivery, &rules, &mut labeller, &mut rises, &mut rejections, &figures,
                    );
                    let (topic, has_risen) = outcome.topic_and_rise();
                    // Boxed, since the set moves its futures and these are large.
                    let publishing = Box::pin(publish(&publisher, outcome, receipt));
                    batch.push(topic, publishing, has_risen);
                    begun = figures.observe_since(begun);
                    let has_room = !batch.is_full() && in_flight.len() + batch.len() < window;
                    next = if has_room { measures.try_next() } else { None };
                }
                // Over the bus inside one process nothing here waits: leave the thread to others.
                tokio::task::coop::consume_budget().await;
            }
        }
    };

    let outcome = match ended {
        Ok(()) => {
            in_flight.extend(batch.take());
            // Bounded, since the link may stay down. The broker delivers the rest again.
            let rest = async {
                // First, in case the wait for the last confirms reaches its limit.
                measures.flush().await;
                while let Some(published) = in_flight.next().await {
                    if acknowledge(published, &mut measures, &mut counts).await.is_err() {
                        break;
                    }
                }
                measures.flush().await;
            };
            service::within(FINISH_LIMIT, "waiting for the last confirms", rest).await;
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

/// What to publish for one measure.
enum Outcome {
    Analysis {
        message: Message,
        has_risen: bool,
    },
    /// Boxed: rare, and larger than the other.
    Rejected(Box<(Delivery, Rejection)>),
}

impl Outcome {
    /// The topic of an analysis, and whether a resource has become HIGH.
    fn topic_and_rise(&self) -> (Option<Topic>, bool) {
        match self {
            Self::Analysis { message, has_risen } => (Some(message.topic.clone()), *has_risen),
            Self::Rejected(_) => (None, false),
        }
    }
}

/// Analyses one measure, or finds out why it must be rejected.
fn process(
    mut delivery: Delivery,
    rules: &ThresholdRules,
    labeller: &mut Labeller,
    rises: &mut Rises,
    rejections: &mut RejectionLog,
    figures: &Figures,
) -> Outcome {
    let span = Span::after(delivery.trace);
    match analyse(&delivery, rules, labeller, rises, &span, figures) {
        Ok(analysis) => {
            span.end_process(&delivery, None);
            analysis
        }
        Err(rejection) => {
            span.end_process(&delivery, Some(rejection.kind().into()));
            delivery.trace = Some(span.trace());
            rejections.note(&mut delivery, &rejection, Instant::now());
            Outcome::Rejected(Box::new((delivery, rejection)))
        }
    }
}

/// A measure whose analysis, or the measure itself as rejected, was published.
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

/// Decodes, classifies and encodes one measure.
fn analyse(
    delivery: &Delivery,
    rules: &ThresholdRules,
    labeller: &mut Labeller,
    rises: &mut Rises,
    span: &Span,
    figures: &Figures,
) -> Result<Outcome, Rejection> {
    let now_ms = now_ms();
    let received = ReceivedMeasure::decode(&delivery.topic, &delivery.body, now_ms)?;
    let measure = received.measure();
    figures.lag.observe(metrics::seconds_between(measure.timestamp_ms, now_ms));
    let has_label = |name: &str, value: &str| labeller.label_of(measure, name) == Some(value);
    let thresholds = rules.for_labelled(&measure.host, has_label);
    // Labels never cost a sample, such as one that they take over the limit of size.
    let labelled = labeller.label(&received, &delivery.body).and_then(|body| {
        analysis(&ReceivedMeasure::decode(&delivery.topic, &body, now_ms).ok()?, &thresholds).ok()
    });
    let (levels, body) = labelled.map_or_else(|| analysis(&received, &thresholds), Ok)?;
    let has_risen = rises.note(&measure.host, &levels, &body);
    let message = Message {
        topic: Topic::from(RoutingKey::new(measure.host.clone(), Kind::Analysis)),
        body: Bytes::from(body),
        timestamp_ms: measure.timestamp_ms,
        trace: span.next(),
    };
    Ok(Outcome::Analysis { message, has_risen })
}

/// The levels of a measure, and the body of its analysis.
fn analysis(
    received: &ReceivedMeasure<'_>,
    thresholds: &HostThresholds<'_>,
) -> Result<(Levels, Vec<u8>), Rejection> {
    let levels = classify_message(received, thresholds);
    received.analysis(&levels).map(|body| (levels, body))
}

/// Metrics of an analyzer, besides those of the bus.
struct Figures {
    work: metrics::Histogram,
    lag: metrics::Histogram,
}

impl Figures {
    fn new() -> Self {
        Self { work: metrics::handler("analyse"), lag: metrics::lag() }
    }

    /// Records the time since `begun` as that of one measure. Returns when it ended.
    fn observe_since(&self, begun: Instant) -> Instant {
        let now = Instant::now();
        self.work.observe(now.duration_since(begun).as_secs_f64());
        now
    }
}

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
