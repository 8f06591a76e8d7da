//! Reads alerts, decides on a thread of its own who is notified, and has the notifications
//! delivered.

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use resources_core::bus::{Bus, Message, PublishError, Source};
use resources_core::contract::{AlertMessage, Kind, RoutingKey, SignOfLife};
use resources_core::service::{Failure, now_ms};
use resources_core::telemetry::begin_trace;
use resources_rules::Rules;
use resources_service::hub_kind::ISSUED_CERTIFICATES;
use resources_store::{Chunk, Location, Stopped, StreamReader};
use tokio::sync::{Notify, mpsc, watch};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use super::deliveries::Deliveries;
use super::delivery::{FailedAttempt, Outcome, Settled};
use super::notifier::Notifier;
use super::outbox::MAX_PARALLEL;
use super::sender::FAILED;
use super::{InForce, Mode, Reactions};
use crate::broker::Broker;
use crate::direct::{self, DirectReceiver};
use crate::hub_certificates::HubCertificates;
use crate::outlook::{Outlook, SharedOutlook};
use crate::questions::Questions;
use crate::state_writer::StateWriter;
use crate::storage::Storage;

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
    pub(crate) storage: Storage,
    /// `None` without a judge.
    pub(crate) outlook: Option<SharedOutlook>,
    pub(crate) broker: Broker,
    /// Whether it raises the `pipeline` alert when the engine has no host to miss.
    pub(crate) watches_broker: bool,
    pub(crate) direct: DirectReceiver,
    /// Of the sign of life.
    pub(crate) questions: Questions<SignOfLife>,
    pub(crate) status_changed: Arc<Notify>,
}

impl Wiring {
    /// For a notifier that runs alone.
    fn unconnected(bus: &Bus) -> Self {
        Self {
            storage: Storage::default(),
            outlook: None,
            broker: Broker::new(bus.link(), None),
            watches_broker: false,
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
    let (_, in_force) =
        watch::channel(InForce { rules: Rules::default(), reactions: Some(reactions) });
    run_with(in_force, mode, Wiring::unconnected(&bus), state, bus, stop).await
}

/// Like [`run`].
pub(crate) async fn run_with(
    mut in_force: watch::Receiver<InForce>,
    mode: Mode,
    mut wiring: Wiring,
    state: &Location,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    LazyLock::force(&FAILED);
    let first = first_reactions(&mut in_force, &mut wiring.questions);
    let Some(Reactions(config)) = stop.run_until_cancelled(first).await else { return Ok(()) };
    let location = beside(state);
    let notifier = Notifier::open(Arc::clone(&config), &location, now_ms())
        .map_err(|error| error.failure(&error))?;
    let start = notifier.start();
    let names: Vec<&str> = config.reactions.iter().map(|reaction| &*reaction.name).collect();
    tracing::info!(
        reactions = names.join(", "),
        routes = config.routes.len(),
        state = %location,
        "sending alerts to {} notification channels, state in {location}",
        names.len(),
    );

    let (report, outcomes) = mpsc::channel(MAX_PARALLEL);
    let (failures, mut failed) = mpsc::channel(1);
    let mut deliveries = Deliveries::new(mode, bus.clone(), report, failures, stop.clone());
    deliveries.configure(&config);

    let writer = StateWriter::new("reactions", stop.clone());
    let ((to_publish, own), (confirmed, confirms)) = (mpsc::channel(1), mpsc::channel(1));
    let publishing = (mode == Mode::Act).then(|| publish_own(bus.clone(), own, confirmed));
    let _publishing = publishing.map(tokio::spawn).map(AbortOnDropHandle::new);
    let worker = Worker {
        notifier,
        in_force,
        deliveries,
        outcomes,
        wiring,
        to_publish,
        confirms,
        is_publishing: false,
        backlog_until: Instant::now(),
        certificates: HubCertificates::new(ISSUED_CERTIFICATES),
        writer,
        stop: stop.clone(),
    };
    let alerts = StreamReader::new(&bus, Source::Alerts(start));
    let notifying = alerts.run_worker("reactions", |chunks| worker.run(chunks), stop.clone());
    tokio::pin!(notifying);
    let outcome = tokio::select! {
        outcome = &mut notifying => outcome,
        Some(failure) = failed.recv() => {
            stop.cancel();
            notifying.await.and(Err(failure))
        }
    };
    // The worker waits for them, unless it failed.
    while failed.recv().await.is_some() {}
    outcome
}

/// Waits until there are reactions. The state stays closed until then, as it would lose the outboxes
/// of all receivers. Signs of life go on, so that the page shows why nobody is notified.
async fn first_reactions(
    in_force: &mut watch::Receiver<InForce>,
    questions: &mut Questions<SignOfLife>,
) -> Reactions {
    loop {
        if let Some(reactions) = in_force.borrow_and_update().reactions.clone() {
            return reactions;
        }
        tokio::select! {
            Ok(()) = in_force.changed() => {}
            Some(question) = questions.recv() => drop(question.send(SignOfLife::new(SignOfLife::EVERY_MS, Vec::new()))),
            else => std::future::pending().await,
        }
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
                tracing::warn!(%error, "the dashboard cannot show an alert of {}: {error}", alert.host);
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
    in_force: watch::Receiver<InForce>,
    deliveries: Deliveries,
    outcomes: mpsc::Receiver<(u64, Outcome)>,
    wiring: Wiring,
    /// The notifier's own alerts are published one at a time.
    to_publish: mpsc::Sender<AlertMessage>,
    confirms: mpsc::Receiver<AlertMessage>,
    is_publishing: bool,
    /// Until then the stream counts as having a backlog.
    backlog_until: Instant,
    certificates: HubCertificates,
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
                Ok(()) = self.in_force.changed() => self.reload(),
                Some(alerts) = self.wiring.direct.receive(), if backlog.is_none() => direct = alerts,
                Some(question) = self.wiring.questions.recv() => {
                    question.send(self.notifier.take_sign()).ok();
                }
                Some(alert) = self.confirms.recv() => {
                    self.notifier.published(&alert);
                    self.is_publishing = false;
                }
                () = sleep(wait.min(backlog.unwrap_or(wait))) => {}
            }
            self.writer.alive(self.notifier.displaced());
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
        self.deliveries.close();
        while let Some(outcome) = self.outcomes.recv().await {
            self.note(outcome);
        }
        self.store().await
    }

    fn reload(&mut self) {
        let reactions = self.in_force.borrow_and_update().reactions.clone();
        if let Some(Reactions(config)) = reactions {
            self.deliveries.configure(&config);
            self.notifier.reconfigure(config, now_ms());
        }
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
        let rule = self.in_force.borrow().rules.pipeline();
        let is_judged =
            self.wiring.watches_broker && rule.enabled && !self.wiring.broker.has_alert();
        let limit_ms = is_judged.then(|| rule.after_ms.saturating_add(AFTER_ENGINE_MS));
        self.notifier.judge_broker(self.wiring.broker.state(), limit_ms, now_ms);
        let storage = &self.wiring.storage;
        storage.note(self.notifier.displaced());
        self.notifier.judge_storage(storage.disk(), storage.damage(), now_ms);
        self.notifier.evaluate_certificates(self.certificates.problem(now_ms), now_ms);
        direct.into_iter().for_each(|alert| self.notifier.receive_direct(alert, now_ms));
        if self.backlog_until <= Instant::now() {
            self.notifier.clear_orphans(now_ms);
        }
        self.notifier.tick(now_ms);
        for removal in self.wiring.outlook.iter().flat_map(SharedOutlook::take_removals) {
            self.notifier.follow_removal(&removal);
        }
        let (outlook, absence_ms) = match &self.wiring.outlook {
            Some(shared) => shared.take(self.notifier.needs_outlook(now_ms)),
            None => (Some(Outlook::default()), 0),
        };
        self.notifier.summarize(outlook.as_ref(), absence_ms, now_ms);
    }

    fn note(&mut self, (worker, outcome): (u64, Outcome)) {
        let Some(receiver) = self.deliveries.receiver_of(worker) else { return };
        match outcome {
            Outcome::Failed { cause, is_lasting } => {
                self.notifier.failed(&FailedAttempt { receiver, cause, is_lasting }, now_ms());
            }
            Outcome::Settled(Settled { id, undelivered }) => {
                self.notifier.settle(receiver, &id, undelivered.as_ref(), now_ms());
            }
        }
    }

    async fn store(&mut self) -> Result<(), Stopped> {
        self.writer.write(|| self.notifier.store()).await
    }

    fn send_stored(&mut self) {
        for (receiver, notification) in self.notifier.take_notifications() {
            self.deliveries.send(receiver, notification);
        }
        if let Some(alert) = self.notifier.unpublished().filter(|_| !self.is_publishing) {
            self.is_publishing = self.to_publish.try_send(alert.clone()).is_ok();
        }
    }
}
