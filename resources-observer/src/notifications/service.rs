//! Runs the notifier as a service: reads the stream of alerts, and drives the dispatcher on a
//! thread of its own. The decisions are all in `dispatcher` and `notifier`.

use std::sync::{Arc, LazyLock};

use resources_core::bus::{Bus, Message, PublishError, Source};
use resources_core::service::Failure;
use resources_core::telemetry::begin_trace;
use resources_model::contract::{
    AlertMessage, Heartbeat, Kind, Report, ReportMessage, RoutingKey, Topic,
};
use resources_rules::Rules;
use resources_service::hub_layout::{HubLayout, ISSUED_CERTIFICATES};
use resources_store::{Chunk, Disk, Location, Stopped, StreamReader};
use tokio::sync::{mpsc, watch};
use tokio::time::sleep_until;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use super::config::Config;
use super::delivery::{DeliveryEvent, DeliveryPool, Network};
use super::dispatcher::{Dispatcher, HubHealth, WorkerStatus};
use super::hub_certificates::HubCertificates;
use super::outbox::MAX_PARALLEL;
use super::sender::FAILED;
use super::{ActiveConfig, Calls, Channels, Mode};
use crate::broker::{Broker, publish_until_accepted};
use crate::engine_event::EngineEvent;
use crate::now::Now;
use crate::state_writer::StateWriter;

/// The notifier's connections to the other parts of the observer.
#[derive(Debug)]
pub(crate) struct Wiring {
    pub(crate) broker: Broker,
    /// The free disk space, in bytes, below which the broker stops accepting messages. See
    /// [`broker_limit`](resources_store::broker_limit).
    pub(crate) broker_limit: u64,
    pub(crate) from_engine: mpsc::Receiver<EngineEvent>,
    /// Leads to the task that publishes the heartbeat.
    pub(crate) heartbeats: mpsc::Sender<WorkerStatus>,
    /// [`Dispatcher::can_notify`], for the heartbeat URL. It is `false` until the channels are
    /// loaded.
    pub(crate) can_notify: watch::Sender<bool>,
    /// How the calls of the heartbeat URL go.
    pub(crate) calls: watch::Sender<Calls>,
}

impl Wiring {
    /// For a notifier that runs without an engine in the same process.
    fn standalone(bus: &Bus) -> Self {
        Self {
            broker: Broker::new(bus.link(), None),
            broker_limit: 0,
            from_engine: mpsc::channel(1).1,
            heartbeats: mpsc::channel(1).0,
            can_notify: watch::Sender::new(false),
            calls: watch::Sender::default(),
        }
    }
}

/// Sends notifications for the alerts on `bus`, until `stop` or until the bus is closed. The
/// notifier's state is stored beside the file `state`.
///
/// # Errors
/// When the state cannot be used, or the bus is closed before `stop`.
pub async fn run(
    channels: Channels,
    mode: Mode,
    state: &Location,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let (_, active_config) =
        watch::channel(ActiveConfig { rules: Rules::default(), channels: Some(channels) });
    run_with(active_config, mode, None, state, bus, stop).await
}

/// Like [`run`], with settings that may change, and with `wiring` if there is an engine.
pub(crate) async fn run_with(
    mut active_config: watch::Receiver<ActiveConfig>,
    mode: Mode,
    wiring: Option<Wiring>,
    state: &Location,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    LazyLock::force(&FAILED);
    let has_engine = wiring.is_some();
    let mut wiring = wiring.unwrap_or_else(|| Wiring::standalone(&bus));
    let first = first_config(&mut active_config, &mut wiring);
    let Some((rules, config)) = stop.run_until_cancelled(first).await else { return Ok(()) };

    let (to_notifier, delivery_events) = mpsc::channel(MAX_PARALLEL);
    let (failures, mut failed) = mpsc::channel(1);
    let pool = DeliveryPool::new(Network, mode, bus.clone(), to_notifier, failures, stop.clone());
    let location = state_location(state);
    let mut dispatcher =
        Dispatcher::open((rules, Arc::clone(&config)), &location, pool, has_engine, Now::read())
            .map_err(|error| error.failure(&error))?;
    let advice = bus.inspectable().and_then(|bus| bus.url.restart_advice(HubLayout::detect()));
    dispatcher.set_restart_advice(advice);
    let start = dispatcher.start();
    log_start(&config, &location);

    let writer = StateWriter::new("reactions", stop.clone());
    let ((to_publish, unpublished), (confirmed, confirms)) = (mpsc::channel(1), mpsc::channel(1));
    let publishing =
        (mode == Mode::Act).then(|| publish_hub_alerts(bus.clone(), unpublished, confirmed));
    let _publishing = publishing.map(tokio::spawn).map(AbortOnDropHandle::new);
    let worker = Worker {
        dispatcher,
        active_config,
        delivery_events,
        wiring,
        to_publish,
        confirms,
        location,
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
    // Wait for the delivery workers to end. `Worker::shut_down` has already waited for them, unless
    // the notifier failed. Each worker holds a sender of `failed`, so that queue closes with the
    // last one.
    while failed.recv().await.is_some() {}
    outcome
}

fn log_start(config: &Config, location: &Location) {
    let names: Vec<&str> = config.channels.iter().map(|channel| &*channel.name).collect();
    tracing::info!(
        reactions = names.join(", "),
        routes = config.routes.len(),
        state = %location,
        "sending alerts to {} notification channels, state in {location}",
        names.len(),
    );
}

/// Waits until the channels can be loaded. The database stays closed until then: opening it drops
/// the unsent notifications of every channel that is not configured, which would be all of them.
/// Heartbeats go on, so that the dashboard can show why nobody is notified.
async fn first_config(
    active_config: &mut watch::Receiver<ActiveConfig>,
    wiring: &mut Wiring,
) -> (Rules, Arc<Config>) {
    loop {
        if let ActiveConfig { rules, channels: Some(Channels(config)) } =
            active_config.borrow_and_update().clone()
        {
            return (rules, config);
        }
        tokio::select! {
                    Ok(()) = active_config.changed() => {}
                    // The engine's alerts are dropped here, and later read from the stream.
                    Some(event) = wiring.from_engine.recv() => {
                        if let EngineEvent::Status { status, .. } = event
                            && status.is_reading
                        {
                            let heartbeat = Heartbeat::new(Heartbeat::EVERY_MS, Vec::new());
                            let known_since_ms = status.known_since_ms;
        wiring.heartbeats.try_send(WorkerStatus { known_since_ms, heartbeat }).ok();
                        }
                    }
                    else => std::future::pending().await,
                }
    }
}

/// Publishes the alerts that the notifier itself raises or republishes. Sends each to `confirmed`
/// once the broker has confirmed it.
async fn publish_hub_alerts(
    bus: Bus,
    mut alerts: mpsc::Receiver<AlertMessage>,
    confirmed: mpsc::Sender<AlertMessage>,
) -> Option<()> {
    // The connection is opened on first use, as most observers never need it.
    let publisher = LazyLock::new(|| bus.isolated_publisher());
    loop {
        let alert = alerts.recv().await?;
        let warn = |error: &PublishError| {
            tracing::warn!(%error, "the dashboard cannot show an alert of {}: {error}", alert.host);
        };
        publish_until_accepted(&publisher, &message_of(&alert)?, warn).await?;
        confirmed.send(alert).await.ok()?;
    }
}

pub(super) fn message_of(alert: &AlertMessage) -> Option<Message> {
    if !alert.notifies() {
        let (topic, report) =
            (Topic::new(Report::KEY).ok()?, ReportMessage::of_update(alert.clone()));
        return Message::json(topic, &report, alert.timestamp_ms, begin_trace()).ok();
    }
    let topic = RoutingKey::new(alert.host.clone(), Kind::Alert).into();
    Message::json(topic, alert, alert.timestamp_ms, begin_trace()).ok()
}

/// The location of the notifier's database, beside the engine's database `state`.
pub(super) fn state_location(state: &Location) -> Location {
    match state {
        Location::Memory => Location::Memory,
        Location::File(path) => {
            let mut name = path.as_os_str().to_owned();
            name.push(".reactions");
            Location::File(name.into())
        }
    }
}

/// Connects the dispatcher to the queues, the clock and the disk.
struct Worker {
    dispatcher: Dispatcher<Network>,
    active_config: watch::Receiver<ActiveConfig>,
    delivery_events: mpsc::Receiver<(u64, DeliveryEvent)>,
    wiring: Wiring,
    to_publish: mpsc::Sender<AlertMessage>,
    confirms: mpsc::Receiver<AlertMessage>,
    location: Location,
    certificates: HubCertificates,
    writer: StateWriter,
    stop: CancellationToken,
}

impl Worker {
    async fn run(mut self, chunks: mpsc::Receiver<Chunk>) {
        // The writer has logged why it stopped.
        self.notify(chunks).await.ok();
        self.dispatcher.log_summary();
    }

    async fn notify(&mut self, mut chunks: mpsc::Receiver<Chunk>) -> Result<(), Stopped> {
        let (mut delivery_events, mut events) = (Vec::new(), Vec::new());
        loop {
            let Self { dispatcher, wiring, .. } = self;
            let can_notify = dispatcher.can_notify();
            if wiring.can_notify.send_replace(can_notify) && !can_notify {
                tracing::warn!("no notification channel works, so no heartbeat URL is called");
            }
            let (now, capacity) = (Now::read(), dispatcher.capacity());
            tokio::select! {
                chunk = chunks.recv() => match chunk {
                    Some(chunk) => dispatcher.receive(&chunk, Now::read()),
                    None => break,
                },
                1.. = self.delivery_events.recv_many(&mut delivery_events, MAX_PARALLEL) => {
                    delivery_events.drain(..).for_each(|it| dispatcher.receive_delivery_event(it, Now::read()));
                }
                1.. = wiring.from_engine.recv_many(&mut events, capacity) => {
                    events.drain(..).for_each(|it| dispatcher.receive_event(it, Now::read()));
                }
                Ok(()) = self.active_config.changed() => {
                    let config = self.active_config.borrow_and_update().clone();
                    dispatcher.reload(config, Now::read());
                }
                Ok(permit) = wiring.heartbeats.reserve(), if dispatcher.has_heartbeat(now) => {
                    permit.send(dispatcher.take_heartbeat());
                }
                Some(alert) = self.confirms.recv() => dispatcher.confirm(&alert),
                () = sleep_until(dispatcher.next_tick(now)), if !self.stop.is_cancelled() => {}
            }
            self.writer.alive(self.dispatcher.displaced());
            // No new notifications are created while the service stops.
            if !self.stop.is_cancelled() {
                self.tick();
            }
            self.store().await?;
            if let Some(alert) = self.dispatcher.take_unpublished() {
                // The queue is never full, as only one alert is outstanding. In a dry run it is
                // closed.
                self.to_publish.try_send(alert).ok();
            }
            self.dispatcher.log_summary();
        }
        self.shut_down().await
    }

    /// Waits until the delivery workers have ended their attempts, which takes a few seconds at
    /// most, and stores the results.
    async fn shut_down(&mut self) -> Result<(), Stopped> {
        self.dispatcher.close();
        while let Some(outcome) = self.delivery_events.recv().await {
            self.dispatcher.receive_delivery_event(outcome, Now::read());
        }
        self.store().await
    }

    fn tick(&mut self) {
        let now = Now::read();
        let health = HubHealth {
            broker: self.wiring.broker.state(),
            disk: self.location.file().and_then(|file| Disk::of(file, self.wiring.broker_limit)),
            certificates: self.certificates.problem(now.ms),
            heartbeat: self.wiring.calls.borrow().clone(),
        };
        self.dispatcher.tick(health, now);
    }

    async fn store(&mut self) -> Result<(), Stopped> {
        self.writer.write(|| self.dispatcher.store(Now::read())).await
    }
}
