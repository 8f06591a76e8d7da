//! Alerts and reactions in one service.

use resources_core::bus::{Bus, BusConfig};
use resources_core::service::Failure;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use crate::{Settings, alerts, reactions};

/// Raises alerts from the analyses of `bus`, publishes them and sends notifications, until `stop`
/// or until the bus is closed.
///
/// # Errors
/// When the state cannot be used, or the bus is closed before `stop`.
pub async fn run(settings: Settings, bus: Bus, stop: CancellationToken) -> Result<(), Failure> {
    let Settings { rules, reactions, state, dry_run } = settings;
    let of_bus = bus.inspectable().map_or_else(|| rules.warnings_without_broker(), |_| Vec::new());
    for warning in [rules.warnings(), of_bus, reactions.warnings()].concat() {
        tracing::warn!("rules: {warning}");
    }
    // Alerts of a dry run stay in this process.
    let (mode, alerts_bus) = if dry_run {
        (reactions::Mode::DryRun, Bus::open(BusConfig::in_memory("dry run")))
    } else {
        (reactions::Mode::Act, bus.clone())
    };
    // When one of the two ends, the other stops.
    let stop = stop.child_token();
    let options = alerts::Options { reactions: Some(reactions.clone()), is_dry_run: dry_run };
    let heartbeat = (!dry_run).then(|| tokio::spawn(reactions.clone().send_heartbeats(bus.link())));
    let _heartbeat = heartbeat.map(AbortOnDropHandle::new);
    let alerts = async {
        let _stop_when_it_ends = stop.clone().drop_guard();
        alerts::run_with(rules, options, state.clone(), bus, alerts_bus.clone(), stop.clone()).await
    };
    let reactions = async {
        if stop.is_cancelled() {
            return Ok(());
        }
        let _stop_when_it_ends = stop.clone().drop_guard();
        reactions::run(reactions, mode, &state, alerts_bus.clone(), stop.clone()).await
    };
    // Polled in this order, so that the state of the alerts is opened first: of two observers that
    // start with the same files, one gets both.
    let (alerts, reactions) = tokio::join!(biased; alerts, reactions);
    alerts.and(reactions)
}
