//! Reads alerts, decides on a thread of its own who is notified, and has the notifications
//! delivered.

use std::sync::{Arc, LazyLock, Mutex};
use std::time::Duration;

use resources_core::bus::{Bus, Message, PublishError, Source};
use resources_core::contract::{AlertMessage, Kind, RoutingKey, TargetStatus};
use resources_core::service::{Failure, now_ms};
use resources_core::telemetry::begin_trace;
use resources_store::{Chunk, Location, Stopped, StreamReader};
use tokio::sync::{Notify, mpsc};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use super::delivery::{DeliveryWorker, Outcome, Settled};
use super::metrics::ReactionMetrics;
use super::notifier::Notifier;
use super::outbox::{Formed, MAX_PARALLEL};
use super::sender::FAILED;
use super::{Mode, Reactions};
use crate::broker::Broker;
use crate::direct::{self, DirectReceiver};
use crate::sign_of_life::Questions;
use crate::state_writer::StateWriter;

/// Longest sleep: the clock of the machine may be set meanwhile, and the health check has to see
/// that the worker runs.
const LONGEST_SLEEP: Duration = Duration::from_secs(5);

/// After an old message of the stream, more of a backlog is expected for this long.
const BACKLOG_PAUSE: Duration = Duration::from_secs(1);

/// How much longer than the engine the notifier waits before it raises an alert about the broker, so
/// that the engine's comes first. In milliseconds.
const AFTER_ENGINE_MS: u64 = 10_000;

/// Wait after the broker refused an alert of the notifier. Somebody has to change a right.
const AFTER_REFUSAL: Duration = Duration::from_secs(60);

/// What connects the notifier to the other parts of a whole observer.
#[derive(Debug)]
pub(crate) struct Wiring {
    pub(crate) broker: Broker,
    /// After how long the engine raises a `pipeline` alert; `None` when that rule is off.
    pub(crate) pipeline_after_ms: Option<u64>,
    pub(crate) direct: DirectReceiver,
    /// Of the sign of life.
    pub(crate) questions: Questions<Vec<TargetStatus>>,
    pub(crate) status_changed: Arc<Notify>,
}

impl Wiring {
    /// For a notifier that runs alone.
    fn unconnected(bus: &Bus) -> Self {
        Self {
            broker: Broker::new(bus.link(), None),
            pipeline_after_ms: None,
            direct: direct::channel().1,
            questions: mpsc::channel(1).1,
            status_changed: Arc::default(),
        }
    }
}

/// Reacts to the alerts of `bus` until `stop` or until the bus is closed. The state is stored
/// beside the file `state`.
///
/// # Errors
/// When the state cannot be used, or the bus is closed before `stop`.
pub async fn run(
    reactions: Reactions,
    mode: Mode,
    state: &Location,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    run_with(reactions, mode, Wiring::unconnected(&bus), state, bus, stop).await
}

/// Like [`run`].
pub(crate) async fn run_with(
    reactions: Reactions,
    mode: Mode,
    wiring: Wiring,
    state: &Location,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    LazyLock::force(&FAILED);
    let config = reactions.0;
    let location = beside(state);
    let notifier =
        Notifier::open(Arc::clone(&config), &location, now_ms()).map_err(Failure::settings)?;
    let start = notifier.start();
    let names: Vec<&str> = config.reactions.iter().map(|reaction| &*reaction.name).collect();
    tracing::info!(
        reactions = names.join(", "),
        routes = config.routes.len(),
        state = %location,
        "reacting to alerts with {} reactions, state in {location}",
        names.len(),
    );

    let (report, outcomes) = mpsc::channel(MAX_PARALLEL);
    let mut deliveries = JoinSet::new();
    let mut queues = Vec::new();
    for receiver in 0..config.receivers.len() {
        // Room for all that may be sent at a time, so the worker never waits.
        let (queue, notifications) = mpsc::channel(MAX_PARALLEL);
        queues.push(queue);
        let delivery = DeliveryWorker {
            config: Arc::clone(&config),
            receiver,
            mode,
            publisher: bus.isolated_publisher(),
            outcomes: report.clone(),
            metrics: ReactionMetrics::of(&config.reaction_of(receiver).name),
            not_before: Mutex::default(),
            stop: stop.clone(),
        };
        deliveries.spawn(delivery.run(notifications));
    }
    // `outcomes` ends with the last delivery worker.
    drop(report);

    let writer = StateWriter::new("reactions", stop.clone());
    let ((to_publish, own), (confirmed, confirms)) = (mpsc::channel(1), mpsc::channel(1));
    let publishing = (mode == Mode::Act).then(|| publish_own(bus.clone(), own, confirmed));
    let _publishing = publishing.map(tokio::spawn).map(AbortOnDropHandle::new);
    let worker = Worker {
        notifier,
        queues,
        outcomes,
        wiring,
        to_publish,
        confirms,
        is_publishing: false,
        backlog_until: Instant::now(),
        writer,
        stop: stop.clone(),
    };
    let alerts = StreamReader::new(&bus, Source::Alerts(start));
    let notifying = alerts.run_worker("reactions", |chunks| worker.run(chunks), stop.clone());
    tokio::pin!(notifying);
    let outcome = tokio::select! {
        outcome = &mut notifying => outcome,
        failure = delivery_failed(&mut deliveries, &stop) => {
            stop.cancel();
            notifying.await.and(Err(failure))
        }
    };
    // The worker waits for them, unless it failed.
    while deliveries.join_next().await.is_some() {}
    outcome
}

/// Resolves when a delivery worker ends before `stop`: its notifications would wait until a new
/// process sends them.
async fn delivery_failed(deliveries: &mut JoinSet<()>, stop: &CancellationToken) -> Failure {
    let ended = deliveries.join_next().await;
    match ended.filter(|_| !stop.is_cancelled()) {
        Some(Err(error)) => {
            Failure::failed(format_args!("delivering notifications ended by itself: {error}"))
        }
        Some(Ok(())) => Failure::failed("delivering notifications ended by itself"),
        // There are no reactions, or they all stop.
        None => std::future::pending().await,
    }
}

/// Publishes the notifier's own alerts, and returns each one when the broker has confirmed it.
async fn publish_own(
    bus: Bus,
    mut alerts: mpsc::Receiver<AlertMessage>,
    confirmed: mpsc::Sender<AlertMessage>,
) -> Option<()> {
    // Most observers never need this link.
    let publisher = LazyLock::new(|| bus.isolated_publisher());
    let mut is_logged = false;
    loop {
        let alert = alerts.recv().await?;
        let topic = RoutingKey::new(alert.host.clone(), Kind::Alert).into();
        let message = Message::json(topic, &alert, alert.timestamp_ms, begin_trace()).ok()?;
        while let Err(error) = publisher.publish_until_confirmed(&message).await {
            if matches!(error, PublishError::Closed) {
                return None;
            }
            if !std::mem::replace(&mut is_logged, true) {
                tracing::warn!(%error, "the page cannot show an alert of {}: {error}", alert.host);
            }
            sleep(AFTER_REFUSAL).await;
        }
        confirmed.send(alert).await.ok()?;
    }
}

/// The database of the reactions, beside that of the alerts.
fn beside(state: &Location) -> Location {
    match state {
        Location::Memory => Location::Memory,
        Location::File(path) => {
            let mut name = path.as_os_str().to_owned();
            name.push(".reactions");
            Location::File(name.into())
        }
    }
}

/// Decides who is notified, stores that, then has the notifications delivered.
struct Worker {
    notifier: Notifier,
    /// Lead to the delivery worker of each receiver.
    queues: Vec<mpsc::Sender<Formed>>,
    outcomes: mpsc::Receiver<Outcome>,
    wiring: Wiring,
    /// The notifier's own alerts are published one at a time.
    to_publish: mpsc::Sender<AlertMessage>,
    confirms: mpsc::Receiver<AlertMessage>,
    is_publishing: bool,
    /// Until then the stream counts as having a backlog.
    backlog_until: Instant,
    writer: StateWriter,
    stop: CancellationToken,
}

impl Worker {
    async fn run(mut self, chunks: mpsc::Receiver<Chunk>) {
        // The writer has logged why it stopped.
        self.notify(chunks).await.ok();
        self.notifier.log_summary();
    }

    async fn notify(&mut self, mut chunks: mpsc::Receiver<Chunk>) -> Result<(), Stopped> {
        // What was being sent when the last process ended goes first.
        self.send_stored();
        let mut outcomes = Vec::new();
        loop {
            let due_ms = self.notifier.due_ms().filter(|_| !self.stop.is_cancelled());
            let wait_ms = due_ms.map(|due_ms| due_ms.saturating_sub(now_ms()));
            let wait = wait_ms.map_or(LONGEST_SLEEP, Duration::from_millis).min(LONGEST_SLEEP);
            // A backlog may hold a silence for an alert of the judge, which therefore waits.
            let backlog = self.backlog_until.checked_duration_since(Instant::now());
            let mut direct = Vec::new();
            tokio::select! {
                chunk = chunks.recv() => match chunk {
                    Some(chunk) => self.receive(&chunk),
                    None => break,
                },
                1.. = self.outcomes.recv_many(&mut outcomes, MAX_PARALLEL) => {
                    outcomes.drain(..).for_each(|outcome| self.note(outcome));
                }
                Some(alerts) = self.wiring.direct.receive(), if backlog.is_none() => direct = alerts,
                Some(question) = self.wiring.questions.recv() => {
                    question.send(self.notifier.statuses()).ok();
                }
                Some(alert) = self.confirms.recv() => {
                    self.notifier.published(&alert);
                    self.is_publishing = false;
                }
                () = sleep(wait.min(backlog.unwrap_or(wait))) => {}
            }
            self.writer.alive();
            // No new notifications while the service stops.
            if !self.stop.is_cancelled() {
                self.tick(direct);
            }
            self.store().await?;
            self.send_stored();
            if self.notifier.take_news() {
                self.wiring.status_changed.notify_one();
            }
            self.notifier.log_summary();
        }
        // The delivery workers end their attempts, within a few seconds.
        while let Some(outcome) = self.outcomes.recv().await {
            self.note(outcome);
        }
        self.store().await
    }

    fn receive(&mut self, chunk: &Chunk) {
        let now_ms = now_ms();
        // The times of messages are in whole seconds.
        let age_ms = chunk.deliveries.last().and_then(|last| last.timestamp_ms);
        let age = Duration::from_millis(age_ms.map_or(0, |ms| now_ms.saturating_sub(ms)));
        if age > direct::DELAY + Duration::from_secs(1) {
            self.backlog_until = Instant::now() + BACKLOG_PAUSE;
        }
        chunk.deliveries.iter().for_each(|delivery| self.notifier.receive(delivery, now_ms));
    }

    fn tick(&mut self, direct: Vec<direct::Traced>) {
        let now_ms = now_ms();
        let after_ms = self.wiring.pipeline_after_ms.filter(|_| !self.wiring.broker.has_alert());
        let limit_ms = after_ms.map(|ms| ms.saturating_add(AFTER_ENGINE_MS));
        self.notifier.judge_broker(self.wiring.broker.state(), limit_ms, now_ms);
        direct.into_iter().for_each(|alert| self.notifier.receive_direct(alert, now_ms));
        if self.backlog_until <= Instant::now() {
            self.notifier.clear_orphans(now_ms);
        }
        self.notifier.tick(now_ms);
    }

    fn note(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Failed(attempt) => self.notifier.failed(&attempt, now_ms()),
            Outcome::Settled(Settled { receiver, id, undelivered }) => {
                self.notifier.settle(receiver, &id, undelivered.as_ref(), now_ms());
            }
        }
    }

    async fn store(&mut self) -> Result<(), Stopped> {
        self.writer.write(|| self.notifier.store()).await
    }

    fn send_stored(&mut self) {
        for (receiver, notification) in self.notifier.take_notifications() {
            // There is room. It fails only when the delivery worker ended, which stops the service;
            // the next start sends the notification.
            self.queues[receiver].try_send(notification).ok();
        }
        if let Some(alert) = self.notifier.unpublished().filter(|_| !self.is_publishing) {
            self.is_publishing = self.to_publish.try_send(alert.clone()).is_ok();
        }
    }
}

#[cfg(test)]
mod tests {
    use resources_core::test_support::in_time;

    use super::*;

    #[tokio::test]
    async fn a_delivery_worker_that_ends_before_the_stop_is_a_failure() {
        let mut deliveries = JoinSet::new();
        let (runs, stops) = (CancellationToken::new(), CancellationToken::new());
        stops.cancel();
        let no_failure = async |deliveries: &mut JoinSet<()>, stop| {
            let all_were_polled = async {
                for _ in 0..16 {
                    tokio::task::yield_now().await;
                }
            };
            tokio::select! {
                _ = delivery_failed(deliveries, stop) => panic!("none has failed"),
                () = all_were_polled => {}
            }
        };
        no_failure(&mut deliveries, &runs).await;
        deliveries.spawn(std::future::ready(()));
        no_failure(&mut deliveries, &stops).await;
        deliveries.spawn(std::future::pending());
        deliveries.spawn(async { panic!("as a library may") });
        let failure = in_time("it is noticed", delivery_failed(&mut deliveries, &runs)).await;
        assert!(failure.to_string().contains("ended by itself"), "{failure}");
        deliveries.shutdown().await;
    }
}
