//! Alerts and reactions in one service.

use std::sync::Arc;

use resources_core::bus::{Bus, BusConfig};
use resources_core::service::Failure;
use tokio::sync::{Notify, mpsc};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

use crate::broker::Broker;
use crate::sign_of_life::Signs;
use crate::{Settings, alerts, direct, reactions};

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
    // Alerts and signs of life of a dry run stay in this process.
    let (mode, alerts_bus) = if dry_run {
        (reactions::Mode::DryRun, Bus::open(BusConfig::in_memory("dry run")))
    } else {
        (reactions::Mode::Act, bus.clone())
    };
    // When one of the two ends, the other stops.
    let stop = stop.child_token();
    let publisher = alerts_bus.isolated_publisher();
    let broker = Broker::new(alerts_bus.link(), Some(publisher.link()));
    let (to_notifier, from_judge) = direct::channel();
    let (judge, judge_questions) = mpsc::channel(1);
    let (notifier, notifier_questions) = mpsc::channel(1);
    let status_changed = Arc::new(Notify::new());
    let pipeline = rules.pipeline();
    let of_alerts = alerts::Wiring {
        reactions: reactions.clone(),
        is_dry_run: dry_run,
        reports: publisher.clone(),
        broker: broker.clone(),
        probe: Arc::clone(&status_changed),
        direct: to_notifier,
        questions: judge_questions,
    };
    let of_reactions = reactions::Wiring {
        broker: broker.clone(),
        pipeline_after_ms: pipeline.enabled.then_some(pipeline.after_ms),
        direct: from_judge,
        questions: notifier_questions,
        status_changed: Arc::clone(&status_changed),
    };
    let signs = Signs { judge, notifier, status_changed, publisher, broker };
    let _signs = AbortOnDropHandle::new(tokio::spawn(signs.publish()));
    let heartbeat = (!dry_run).then(|| tokio::spawn(reactions.clone().send_heartbeats(bus.link())));
    let _heartbeat = heartbeat.map(AbortOnDropHandle::new);
    let alerts = async {
        let _stop_when_it_ends = stop.clone().drop_guard();
        alerts::run_with(
            rules,
            Some(of_alerts),
            state.clone(),
            bus,
            alerts_bus.clone(),
            stop.clone(),
        )
        .await
    };
    let reactions = async {
        if stop.is_cancelled() {
            return Ok(());
        }
        let _stop_when_it_ends = stop.clone().drop_guard();
        reactions::run_with(reactions, mode, of_reactions, &state, alerts_bus.clone(), stop.clone())
            .await
    };
    // Polled in this order, so that the state of the alerts is opened first: of two observers that
    // start with the same files, one gets both.
    let (alerts, reactions) = tokio::join!(biased; alerts, reactions);
    alerts.and(reactions)
}
