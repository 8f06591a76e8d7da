//! Runs the alert engine and the notifier together as one service, and connects them.

use futures_util::future::BoxFuture;
use resources_core::bus::{Bus, BusConfig};
use resources_core::service::{Failure, config_errors};
use resources_store::broker_limit;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use crate::broker::Broker;
use crate::heartbeat::HeartbeatPublisher;
use crate::notifications::ActiveConfig;
use crate::{ReloadingSettings, Settings, alerts, engine_event, notifications};

/// Raises alerts from the analyses of `bus`, publishes them and sends notifications, until `stop`
/// or until the bus is closed.
///
/// # Errors
/// When the state cannot be used, or the bus is closed before `stop`.
pub async fn run(settings: Settings, bus: Bus, stop: CancellationToken) -> Result<(), Failure> {
    run_reloading(settings.into(), bus, stop).await
}

/// Like [`run`], with rules that may change meanwhile. Running hold times, active alerts and
/// waiting notifications survive a change of the rules.
///
/// # Errors
/// As [`run`].
pub fn run_reloading(
    settings: ReloadingSettings,
    bus: Bus,
    stop: CancellationToken,
) -> BoxFuture<'static, Result<(), Failure>> {
    // The future is boxed, so that the service is compiled once here, and not again in each crate
    // that awaits it.
    Box::pin(observe(settings, bus, stop))
}

/// Connects the engine and the notifier, and runs both until one of them ends.
async fn observe(
    settings: ReloadingSettings,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let ReloadingSettings { active_config, state, dry_run } = settings;
    // In a dry run, alerts and heartbeats stay within this process.
    let (mode, alerts_bus) = if dry_run {
        (notifications::Mode::DryRun, Bus::open(BusConfig::in_memory("dry run")))
    } else {
        (notifications::Mode::Act, bus.clone())
    };
    let (engine_wiring, notifier_wiring, heartbeats) =
        connect(&active_config, &bus, &alerts_bus, dry_run);
    let _heartbeats = AbortOnDropHandle::new(tokio::spawn(heartbeats.run()));
    let can_notify = notifier_wiring.can_notify.subscribe();
    let calls = notifier_wiring.calls.clone();
    let per_config = on_each_config(active_config.clone(), bus.clone(), can_notify, calls, dry_run);
    let _per_config = AbortOnDropHandle::new(tokio::spawn(per_config));

    let stop = stop.child_token();
    let engine = async {
        let _stop_when_it_ends = stop.clone().drop_guard();
        let (config, wiring) = (active_config.clone(), Some(engine_wiring));
        alerts::run_with(config, wiring, state.clone(), bus, alerts_bus.clone(), stop.clone()).await
    };
    let notifier = async {
        if stop.is_cancelled() {
            return Ok(());
        }
        let _stop_when_it_ends = stop.clone().drop_guard();
        let (config, wiring) = (active_config.clone(), Some(notifier_wiring));
        notifications::run_with(config, mode, wiring, &state, alerts_bus.clone(), stop.clone())
            .await
    };
    // The engine is polled first, so its database is opened first. If two observers start with the
    // same files, one of them then gets both databases, instead of each locking one.
    let (engine, notifier) = tokio::join!(biased; engine, notifier);
    engine.and(notifier)
}

/// Creates the queues that lead from the engine to the notifier, and from there to the heartbeat.
fn connect(
    active_config: &watch::Receiver<ActiveConfig>,
    bus: &Bus,
    alerts_bus: &Bus,
    is_dry_run: bool,
) -> (alerts::Wiring, notifications::Wiring, HeartbeatPublisher) {
    let reports = alerts_bus.isolated_publisher();
    let broker = Broker::new(alerts_bus.link(), Some(reports.link()));
    let (to_notifier, from_engine) = mpsc::channel(engine_event::MAX_WAITING);
    let (to_heartbeat, from_notifier) = mpsc::channel(1);
    let engine = alerts::Wiring {
        is_dry_run,
        reports: reports.clone(),
        broker: broker.clone(),
        to_notifier,
    };
    let notifier = notifications::Wiring {
        broker: broker.clone(),
        broker_limit: broker_limit(bus),
        from_engine,
        heartbeats: to_heartbeat,
        can_notify: watch::Sender::new(false),
        calls: watch::Sender::default(),
    };
    let heartbeat = HeartbeatPublisher {
        statuses: from_notifier,
        publisher: reports,
        broker,
        config_errors: config_errors(),
        active_config: active_config.clone(),
    };
    (engine, notifier, heartbeat)
}

/// For each version of the rules, logs its warnings and keeps calling its heartbeat URL.
async fn on_each_config(
    mut active_config: watch::Receiver<ActiveConfig>,
    bus: Bus,
    can_notify: watch::Receiver<bool>,
    calls: watch::Sender<notifications::Calls>,
    is_dry_run: bool,
) {
    loop {
        let ActiveConfig { rules, channels } = active_config.borrow_and_update().clone();
        let channels = channels.unwrap_or_default();
        let bus_warnings =
            bus.inspectable().map_or_else(|| rules.warnings_without_broker(), |_| Vec::new());
        for warning in [rules.warnings(), bus_warnings, channels.warnings()].concat() {
            tracing::warn!("rules: {warning}");
        }
        let calling = async {
            if !is_dry_run {
                channels.call_heartbeat_url(bus.link(), can_notify.clone(), &calls).await;
            }
            std::future::pending::<()>().await;
        };
        tokio::select! {
            Ok(()) = active_config.changed() => {}
            () = calling => {}
        }
    }
}
