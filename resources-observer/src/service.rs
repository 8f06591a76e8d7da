//! Alerts and reactions in one service.

use futures_util::future::BoxFuture;
use resources_core::bus::{Bus, BusConfig};
use resources_core::service::{Failure, mistakes};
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

/// Like [`run`], with rules that may change meanwhile. Holds, alerts and waiting notifications stay.
///
/// # Errors
/// As [`run`].
pub fn run_reloading(
    settings: ReloadingSettings,
    bus: Bus,
    stop: CancellationToken,
) -> BoxFuture<'static, Result<(), Failure>> {
    // Boxed, so that the service is compiled here once, and not again in each crate that awaits it.
    Box::pin(observe(settings, bus, stop))
}

async fn observe(
    settings: ReloadingSettings,
    bus: Bus,
    stop: CancellationToken,
) -> Result<(), Failure> {
    let ReloadingSettings { active_config, state, dry_run } = settings;
    // Alerts and signs of life of a dry run stay in this process.
    let (mode, alerts_bus) = if dry_run {
        (notifications::Mode::DryRun, Bus::open(BusConfig::in_memory("dry run")))
    } else {
        (notifications::Mode::Act, bus.clone())
    };
    // When one of the two ends, the other stops.
    let stop = stop.child_token();
    let publisher = alerts_bus.isolated_publisher();
    let broker = Broker::new(alerts_bus.link(), Some(publisher.link()));
    let (to_notifier, from_engine) = mpsc::channel(engine_event::MAX_WAITING);
    let (to_publish, heartbeats) = mpsc::channel(1);
    let engine_wiring = alerts::Wiring {
        is_dry_run: dry_run,
        reports: publisher.clone(),
        broker: broker.clone(),
        to_notifier,
    };
    let notifier_wiring = notifications::Wiring {
        broker: broker.clone(),
        broker_limit: broker_limit(&bus),
        from_engine,
        heartbeats: to_publish,
    };
    let heartbeats = HeartbeatPublisher {
        heartbeats,
        publisher,
        broker,
        config_errors: mistakes(),
        active_config: active_config.clone(),
    };
    let _heartbeats = AbortOnDropHandle::new(tokio::spawn(heartbeats.publish()));
    let per_config = tokio::spawn(on_each_config(active_config.clone(), bus.clone(), dry_run));
    let _per_config = AbortOnDropHandle::new(per_config);
    let alerts = async {
        let _stop_when_it_ends = stop.clone().drop_guard();
        alerts::run_with(
            active_config.clone(),
            Some(engine_wiring),
            state.clone(),
            bus,
            alerts_bus.clone(),
            stop.clone(),
        )
        .await
    };
    let channels = async {
        if stop.is_cancelled() {
            return Ok(());
        }
        let _stop_when_it_ends = stop.clone().drop_guard();
        notifications::run_with(
            active_config.clone(),
            mode,
            Some(notifier_wiring),
            &state,
            alerts_bus.clone(),
            stop.clone(),
        )
        .await
    };
    // Polled in this order, so that the state of the alerts is opened first: of two observers that
    // start with the same files, one gets both.
    let (alerts, channels) = tokio::join!(biased; alerts, channels);
    alerts.and(channels)
}

/// Logs the warnings about each version of the rules, and sends its heartbeat.
async fn on_each_config(
    mut active_config: watch::Receiver<ActiveConfig>,
    bus: Bus,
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
        tokio::select! {
            Ok(()) = active_config.changed() => {}
            () = async {
                if !is_dry_run {
                    channels.send_heartbeats(bus.link()).await;
                }
                std::future::pending::<()>().await;
            } => {}
        }
    }
}
