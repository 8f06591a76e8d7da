//! Publishes the observer's heartbeat for as long as the engine and the notifier both work. Without
//! it, the dashboard says that alerting is off.

use std::time::Duration;

use resources_core::bus::{Message, PublishError, Publisher};
use resources_core::service::now_ms;
use resources_core::telemetry::begin_trace;
use resources_model::contract::{
    ConfigError, Heartbeat, MAX_BODY_BYTES, Report, ReportMessage, Topic,
};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep};

use crate::broker::{AFTER_REJECTION, Broker};
use crate::notifications::{ActiveConfig, WorkerStatus};

const EVERY: Duration = Duration::from_millis(Heartbeat::EVERY_MS);

/// The shortest time between two heartbeats, however often the status of a channel changes.
const MIN_PAUSE: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) struct HeartbeatPublisher {
    /// The notifier sends a status here regularly, while it and the engine work.
    pub(crate) statuses: mpsc::Receiver<WorkerStatus>,
    /// Has its own connection, as the broker credentials may lack the permission to publish
    /// heartbeats, and the broker's refusal must not affect alerts.
    pub(crate) publisher: Publisher,
    pub(crate) broker: Broker,
    pub(crate) config_errors: watch::Receiver<Vec<ConfigError>>,
    /// The heartbeat carries the rules of checks, which the web server needs to decide in the same
    /// way as the observer whether a check is down, and the time zone.
    pub(crate) active_config: watch::Receiver<ActiveConfig>,
}

impl HeartbeatPublisher {
    /// Publishes heartbeats until the notifier has ended or the bus is closed.
    pub(crate) async fn run(mut self) -> Option<()> {
        let mut is_logged = false;
        let mut status = self.statuses.recv().await?;
        let mut received_at = Instant::now();
        loop {
            status.heartbeat.check_rules = self.active_config.borrow().rules.quorums();
            status.heartbeat.time_zone = Some(self.active_config.borrow().rules.zone().name);
            status.heartbeat.mistakes.clone_from(&self.config_errors.borrow_and_update());
            let message = message(status.clone(), now_ms())?;
            let mut pause = MIN_PAUSE;
            match self.broker.publish(&self.publisher, &message).await {
                Ok(()) => is_logged = false,
                Err(PublishError::Closed) => return None,
                Err(error) => {
                    if matches!(error, PublishError::Refused(_)) {
                        pause = AFTER_REJECTION;
                    }
                    if !std::mem::replace(&mut is_logged, true) {
                        log_failure(&error);
                    }
                }
            }
            sleep(pause).await;
            let has_new_error = async {
                self.config_errors.changed().await.is_ok() && received_at.elapsed() < EVERY
            };
            tokio::select! {
                next = self.statuses.recv() => (status, received_at) = (next?, Instant::now()),
                // A new error in a settings file is published at once, by repeating the last
                // status. Its deliveries are left out, as they were already reported. An old status
                // is not repeated, as the heartbeat would then claim that the engine and the
                // notifier work, although they may have stopped.
                true = has_new_error => status.heartbeat.deliveries.clear(),
            }
        }
    }
}

fn log_failure(error: &PublishError) {
    tracing::warn!(
        %error,
        "the heartbeat cannot be published, so the dashboard says that alerting is off: {error}. \
         Allow this broker user to publish {}, and restart an analyzer, which binds that key",
        Report::KEY
    );
}

/// Builds the message that carries a heartbeat. If it would be too large, it lists fewer
/// notification channels, and keeps the failing ones.
pub(crate) fn message(status: WorkerStatus, timestamp_ms: u64) -> Option<Message> {
    let WorkerStatus { known_since_ms, mut heartbeat } = status;
    let topic = Topic::new(Report::KEY).ok()?;
    loop {
        let (hosts, rules, notifications) = Default::default();
        let report = Report { hosts, rules, notifications, known_since_ms, timestamp_ms };
        let body = ReportMessage::new(report, Some(heartbeat.clone()));
        let message = Message::json(topic.clone(), &body, timestamp_ms, begin_trace()).ok()?;
        if message.body.len() <= MAX_BODY_BYTES {
            return Some(message);
        }
        let targets = &mut heartbeat.targets;
        targets.sort_by_key(|target| target.failing_since_ms.is_none());
        targets.truncate(targets.len() / 2);
    }
}

#[cfg(test)]
mod tests {
    use resources_core::bus::{Bus, BusConfig, Source, Start};
    use resources_model::contract::{ChannelStatus, CheckRule};
    use resources_rules::Rules;
    use tokio::time::timeout;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_heartbeat_is_published_only_while_the_workers_send_them() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let mut stream = bus.subscribe(Source::Alerts(Start::First), 10.try_into().unwrap());
        let (workers, statuses) = mpsc::channel(1);
        let (publisher, broker) = (bus.publisher(), Broker::new(bus.link(), None));
        let (set_errors, config_errors) = watch::channel(Vec::new());
        let rules = Rules::parse("r", "time_zone = '+02:00'\ncheck.shop.places = 2").unwrap();
        let (_, active_config) = watch::channel(ActiveConfig { rules, channels: None });
        tokio::spawn(
            HeartbeatPublisher { statuses, publisher, broker, config_errors, active_config }.run(),
        );
        let mut next = async || {
            let delivery = timeout(EVERY * 9, stream.next()).await.ok()??;
            ReportMessage::decode(&delivery.body).ok()
        };
        assert_eq!(next().await, None);

        let targets = vec![ChannelStatus::new("phone", "ntfy")];
        let heartbeat = Heartbeat::new(1, targets.clone());
        workers.send(WorkerStatus { known_since_ms: 7, heartbeat }).await.unwrap();
        let ReportMessage { report, sign_of_life, .. } = next().await.unwrap();
        let heartbeat = sign_of_life.unwrap();
        assert_eq!((report.known_since_ms, heartbeat.targets), (7, targets));
        assert_eq!(heartbeat.check_rules, [CheckRule::new("shop", 2.try_into().ok())]);
        assert_eq!(heartbeat.time_zone.as_deref(), Some("+02:00"));

        let errors = vec![ConfigError::new("rules", "line 1", "the last valid rules apply")];
        set_errors.send_replace(errors.clone());
        assert_eq!(next().await.unwrap().sign_of_life.unwrap().mistakes, errors);
        assert_eq!(next().await, None, "the workers are stuck");
        set_errors.send_replace(Vec::new());
        assert_eq!(next().await, None, "they still are");
    }

    #[test]
    fn a_heartbeat_with_too_many_channels_keeps_those_that_fail() {
        let mut targets = vec![ChannelStatus::new("x".repeat(64), "log"); 5_000];
        targets[4_999].failing_since_ms = Some(1);
        let status = WorkerStatus { known_since_ms: 0, heartbeat: Heartbeat::new(1, targets) };
        let body = message(status, 0).unwrap().body;
        let heartbeat = ReportMessage::decode(&body).unwrap().sign_of_life.unwrap();
        assert_eq!(heartbeat.targets[0].failing_since_ms, Some(1));
    }
}
