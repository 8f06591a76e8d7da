//! Runs the alert engine as a service: reads analyses, evaluates them on a thread of its own, and
//! publishes the alerts. The decisions are all in `evaluator`.

use std::time::Duration;

use resources_core::bus::{Bus, Publisher, Source};
use resources_core::service::Failure;
use resources_rules::Rules;
use resources_store::{Chunk, CommitRequests, Location, Stopped, StreamReader};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, MissedTickBehavior, interval, interval_at, timeout};
use tokio_util::sync::CancellationToken;

use super::checkpoint::StoredAlert;
use super::evaluator::{Evaluator, MAX_PUBLISHING, TICK};
use super::events::{self, EventChunk};
use super::past_alerts::{self, PastAlerts};
use super::publish::publish;
use super::report;
use crate::broker::Broker;
use crate::engine_event::EngineEvent;
use crate::notifications::ActiveConfig;
use crate::now::Now;
use crate::state_writer::StateWriter;

/// How often skipped messages are summed up in the log.
const SUMMARY_EVERY: Duration = Duration::from_secs(60);

/// How long the last confirms may take when the service stops.
const LAST_CONFIRMS_TIMEOUT: Duration = Duration::from_secs(3);

/// Evaluates the analyses from `bus` and publishes alerts to `alerts_bus`, until `stop` or until a
/// bus is closed. The state is stored in `state`. If that is empty, the active alerts are first
/// read from the stream of alerts, so that they can be cleared.
///
/// # Errors
/// When the state cannot be opened, or a bus is closed before `stop`.
pub async fn run(
    rules: Rules,
    state: Location,
    bus: Bus,
    alerts_bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let (_, active_config) = watch::channel(ActiveConfig { rules, channels: None });
    run_with(active_config, None, state, bus, alerts_bus, stop).await
}

/// The engine's connections to the other parts of the observer.
#[derive(Debug)]
pub(crate) struct Wiring {
    /// Publishes reports for the dashboard, such as the rules of each host. It has its own
    /// connection, as the broker may refuse reports, and that must not affect alerts.
    pub(crate) reports: Publisher,
    pub(crate) is_dry_run: bool,
    pub(crate) broker: Broker,
    pub(crate) to_notifier: mpsc::Sender<EngineEvent>,
}

impl Wiring {
    /// For an engine that runs without a notifier.
    fn standalone(alerts_bus: &Bus) -> Self {
        Self {
            reports: alerts_bus.isolated_publisher(),
            is_dry_run: false,
            broker: Broker::new(alerts_bus.link(), None),
            to_notifier: mpsc::channel(1).0,
        }
    }
}

/// Like [`run`], with rules that may change, and with `wiring` if there is a notifier.
pub(crate) async fn run_with(
    mut active_config: watch::Receiver<ActiveConfig>,
    wiring: Option<Wiring>,
    state: Location,
    bus: Bus,
    alerts_bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let config = active_config.borrow_and_update().clone();
    let mut evaluator = Evaluator::open(&config, &state, wiring.is_some(), Now::read())
        .map_err(|error| error.failure(&error))?;
    let has_notifier = wiring.is_some();
    let Wiring { reports, is_dry_run, broker, to_notifier } =
        wiring.unwrap_or_else(|| Wiring::standalone(&alerts_bus));

    // Subscribe to events before any connection is up. If the credentials lack the permission to
    // read events, the broker's refusal then ends the service at every start. A connection that is
    // added after the others are up would only be retried; see `Bus::refused`.
    let (to_worker, events) = mpsc::channel(1);
    let receiving =
        events::subscribe_and_forward(bus.clone(), active_config.clone(), is_dry_run, to_worker);
    // These tasks end when the set is dropped.
    let mut helpers = JoinSet::new();
    let empty_past = evaluator.empty_past(alerts_bus.inspectable().is_none());
    let reading = past_alerts::read(alerts_bus.clone(), empty_past, stop.clone());
    let (to_catch_up, past) = mpsc::channel(1);
    if evaluator.is_new() {
        let Some(past) = reading.await? else { return Ok(()) };
        evaluator.catch_up(&past, &config, Now::read());
    } else {
        // Catch up in the background, so that the worker can raise an alert if the broker is down.
        helpers.spawn(async move { to_catch_up.send(reading.await.ok()??).await.ok() });
    }
    let start = evaluator.start_of_analyses(Now::read());
    tracing::info!(hosts = evaluator.host_count(), state = %state, "evaluating hosts, state in {state}");

    // Both queues have space for all alerts that can be unconfirmed at a time, so neither side
    // waits.
    let (to_publish, alerts) = mpsc::channel(MAX_PUBLISHING);
    let (confirmed, confirms) = mpsc::channel(MAX_PUBLISHING);
    let publisher = alerts_bus.publisher();
    let mut publishing =
        tokio::spawn(publish(publisher, reports.clone(), broker.clone(), alerts, confirmed));
    helpers.spawn(receiving);
    let (to_report, hosts) = mpsc::channel(1);
    if has_notifier {
        helpers.spawn(report::publish(hosts, active_config.clone(), reports));
    }

    let worker = Worker {
        evaluator,
        commit_requests: CommitRequests::watch(state.file()),
        active_config,
        past,
        events,
        to_report,
        writer: StateWriter::new("alerts", stop.clone()),
        to_publish,
        confirms,
        to_notifier,
        broker,
    };
    let analyses = StreamReader::new(&bus, Source::Analyses(start));
    let evaluating = analyses.run_worker("alerts", |chunks| worker.run(chunks), stop.clone());
    tokio::pin!(evaluating);
    let outcome = tokio::select! {
        outcome = &mut evaluating => outcome,
        failure = publishing_failed(&mut publishing) => {
            stop.cancel();
            evaluating.await.and(Err(failure))
        }
    };
    publishing.abort();
    outcome
}

/// Resolves if the publishing task has panicked. The service then fails, as only a new process
/// would publish the alerts.
async fn publishing_failed(publishing: &mut JoinHandle<()>) -> Failure {
    match publishing.await {
        Err(error) => Failure::failed(format_args!("publishing alerts ended by itself: {error}")),
        // The bus was closed or the worker ended, which is noticed elsewhere.
        Ok(()) => std::future::pending().await,
    }
}

/// Connects the evaluator to the queues, the clock and the disk.
struct Worker {
    evaluator: Evaluator,
    commit_requests: CommitRequests,
    active_config: watch::Receiver<ActiveConfig>,
    past: mpsc::Receiver<PastAlerts>,
    events: mpsc::Receiver<EventChunk>,
    to_report: mpsc::Sender<report::UnreportedHosts>,
    writer: StateWriter,
    to_publish: mpsc::Sender<StoredAlert>,
    confirms: mpsc::Receiver<i64>,
    to_notifier: mpsc::Sender<EngineEvent>,
    broker: Broker,
}

impl Worker {
    async fn run(mut self, chunks: mpsc::Receiver<Chunk>) {
        // The writer has logged why it stopped.
        self.evaluate_all(chunks).await.ok();
        self.evaluator.log_summary();
    }

    async fn evaluate_all(&mut self, mut chunks: mpsc::Receiver<Chunk>) -> Result<(), Stopped> {
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut summary = interval(SUMMARY_EVERY);
        let mut report_all =
            interval_at(Instant::now() + report::REPEAT_EVERY, report::REPEAT_EVERY);
        loop {
            let has_caught_up = self.evaluator.has_caught_up();
            tokio::select! {
                past = self.past.recv(), if !has_caught_up => match past {
                    Some(past) => {
                        let config = self.active_config.borrow_and_update().clone();
                        self.evaluator.catch_up(&past, &config, Now::read());
                    }
                    // The service is stopping.
                    None => break,
                },
                chunk = chunks.recv(), if has_caught_up => match chunk {
                    Some(chunk) => self.evaluator.receive_analyses(&chunk, Now::read()),
                    None => break,
                },
                Ok(()) = self.active_config.changed() => self.reload(),
                Some(number) = self.confirms.recv() => self.evaluator.confirm(number),
                Some(events) = self.events.recv(), if has_caught_up => self.receive_events(events).await?,
                () = self.commit_requests.next() => {
                    self.store().await?;
                    self.commit_requests.confirm();
                }
                _ = report_all.tick() => self.reload(),
                _ = ticks.tick() => {
                    self.evaluator.tick(&self.broker.state(), Now::read());
                    self.report();
                }
                _ = summary.tick() => self.evaluator.log_summary(),
            }
            // Timers advance only while this task yields. Otherwise a backlog would hold up the
            // ticks, which would look like downtime of the observer.
            tokio::task::yield_now().await;
            self.writer.alive(self.evaluator.displaced());
            if self.evaluator.is_store_due(Now::read()) {
                let begun = Instant::now();
                self.store().await?;
                self.evaluator.adapt_batch_time(begun.elapsed());
            }
            self.send_stored().await?;
        }
        self.shut_down().await
    }

    /// Stores and publishes what is left, and waits briefly for the confirms.
    async fn shut_down(&mut self) -> Result<(), Stopped> {
        self.store().await?;
        self.send_stored().await?;
        let last_confirms = async {
            while self.evaluator.has_unconfirmed()
                && let Some(number) = self.confirms.recv().await
            {
                self.evaluator.confirm(number);
            }
        };
        // Alerts without a confirm are published again at the next start.
        timeout(LAST_CONFIRMS_TIMEOUT, last_confirms).await.ok();
        self.store().await
    }

    fn reload(&mut self) {
        let config = self.active_config.borrow_and_update().clone();
        self.evaluator.reload(&config, Now::read());
    }

    async fn receive_events(&mut self, chunk: EventChunk) -> Result<(), Stopped> {
        // The subscription follows a change of the rules on its own, so these events may be for
        // rules that the evaluator does not have yet.
        if self.active_config.has_changed().unwrap_or(false) {
            self.reload();
        }
        if self.evaluator.receive_events(&chunk.deliveries, chunk.link_is_up, Now::read()) {
            self.store().await?;
        }
        // This fails only while the service stops. The events are then delivered again.
        chunk.stored.send(()).ok();
        Ok(())
    }

    /// Passes the next hosts on to be reported, once the previous reports are published.
    fn report(&mut self) {
        if let Ok(permit) = self.to_report.try_reserve() {
            let unreported = self.evaluator.take_unreported();
            if !unreported.hosts.is_empty() {
                permit.send(unreported);
            }
        }
    }

    async fn store(&mut self) -> Result<(), Stopped> {
        self.writer.write(|| self.evaluator.store(Now::read())).await
    }

    /// Sends stored alerts to the publisher and to the notifier. The results of `try_send` can be
    /// ignored: no more alerts are taken than the queues can hold, and the queues close only when
    /// the service stops.
    async fn send_stored(&mut self) -> Result<(), Stopped> {
        let Self { evaluator, writer, to_publish, to_notifier, .. } = self;
        for alert in writer.write(|| evaluator.take_unpublished()).await? {
            to_publish.try_send(alert).ok();
        }
        for event in
            writer.write(|| evaluator.take_events(to_notifier.capacity(), Now::read())).await?
        {
            to_notifier.try_send(event).ok();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use resources_core::test_support::in_time;

    use super::*;

    #[tokio::test]
    async fn publishing_that_panics_is_a_failure() {
        let mut publishing = tokio::spawn(async { panic!("as a library may") });
        let failure = in_time("it is noticed", publishing_failed(&mut publishing)).await;
        assert!(failure.to_string().contains("ended by itself"), "{failure}");
    }
}
