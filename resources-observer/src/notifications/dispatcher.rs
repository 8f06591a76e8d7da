//! Decides when the notifier gets which input, and connects it to the delivery workers.
//!
//! The notifier gets each alert both straight from the engine and from the broker's stream of
//! alerts, which also has the silences. The [`Dispatcher`] delays the engine's copy, so that it
//! cannot overtake a silence that covers the alert. The dispatcher also reports the hub's health to
//! the notifier, and says when a heartbeat is due. It reads no clock and waits for nothing, so the
//! service and the simulation drive the same code.

mod startup;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use resources_core::bus::Start;
use resources_model::contract::{AlertMessage, Heartbeat};
use resources_rules::Rules;
use resources_store::{Chunk, ClockSteps, Disk, FallbackReason, Location, OpenError};
use tokio::time::Instant;

use self::startup::Startup;
use super::config::Config;
use super::delivery::{DeliveryEvent, DeliveryPool, Transport};
use super::heartbeat_url::Calls;
use super::hub_certificates::CertificateProblem;
use super::notifier::Notifier;
use super::{ActiveConfig, Channels};
use crate::broker::BrokerState;
use crate::engine_event::{
    ALERT_DELAY, EngineEvent, EngineStatus, MAX_WAITING, SummaryInput, Traced,
};
use crate::now::Now;

/// The longest time between two ticks. Ticks are needed even without work, to notice that the wall
/// clock was set, and to show the health check that the notifier runs.
pub(super) const MAX_SLEEP: Duration = Duration::from_secs(5);

/// A message with an old timestamp shows that the stream has a backlog. The backlog counts as read
/// once no such message has arrived for this long.
const BACKLOG_PAUSE: Duration = Duration::from_secs(1);

/// The notifier waits this much longer than the engine before it raises an alert about the broker,
/// so that the engine's alert comes first.
const AFTER_ENGINE_MS: u64 = 10_000;

/// For this long after its last status, the engine counts as working.
const ENGINE_TIMEOUT: Duration = Duration::from_millis(Heartbeat::EVERY_MS);

/// The facts from which the alerts about the hub are raised.
#[derive(Debug)]
pub(super) struct HubHealth<'a> {
    pub(super) broker: BrokerState,
    /// The disk that holds the state.
    pub(super) disk: Option<Disk>,
    /// What is wrong with the hub's certificates.
    pub(super) certificates: Option<&'a CertificateProblem>,
    pub(super) heartbeat: Calls,
}

/// The part of a heartbeat that comes from the engine and the notifier.
#[derive(Debug, Clone)]
pub(crate) struct WorkerStatus {
    /// See [`EngineStatus::known_since_ms`].
    pub(crate) known_since_ms: u64,
    /// The status of each channel, and the latest deliveries.
    pub(crate) heartbeat: Heartbeat,
}

/// Drives the [`Notifier`], and hands its stored notifications to the [`DeliveryPool`].
pub(super) struct Dispatcher<T> {
    notifier: Notifier,
    pool: DeliveryPool<T>,
    rules: Rules,
    startup: Startup,
    /// The time of the last tick, or of the last message from the stream.
    last: Now,
    clock: ClockSteps,
    /// The engine's last status and when it came; `None` if this process has no engine.
    engine: Option<(EngineStatus, Instant)>,
    /// Alerts from the engine. Each waits until its copy in the stream has had time to arrive.
    delayed: VecDeque<(Instant, Box<Traced>)>,
    /// Until this time, the stream counts as having a backlog.
    backlog_until: Instant,
    is_heartbeat_due: bool,
    /// Whether an alert from [`take_unpublished`](Self::take_unpublished) is unconfirmed. They are
    /// published one at a time.
    is_publishing: bool,
}

impl<T: Transport> Dispatcher<T> {
    /// Opens the notifier's database, and starts the delivery workers.
    pub(super) fn open(
        (rules, config): (Rules, Arc<Config>),
        state: &Location,
        mut pool: DeliveryPool<T>,
        has_engine: bool,
        now: Now,
    ) -> Result<Self, OpenError> {
        let notifier = Notifier::open(Arc::clone(&config), state, now.ms)?;
        pool.configure(&config);
        let mut clock = ClockSteps::default();
        clock.read(now.ms, now.instant.into_std());
        Ok(Self {
            clock,
            notifier,
            pool,
            rules,
            startup: Startup::new(now),
            last: now,
            engine: has_engine.then(|| (EngineStatus::default(), now.instant)),
            delayed: VecDeque::new(),
            backlog_until: now.instant,
            is_heartbeat_due: false,
            is_publishing: false,
        })
    }

    /// Sets how notifications say that the broker is restarted.
    pub(super) fn set_restart_advice(&mut self, advice: Option<String>) {
        self.notifier.set_restart_advice(advice);
    }

    /// From where to read the stream of alerts.
    pub(super) fn start(&self) -> Start {
        self.notifier.start()
    }

    pub(super) fn reload(&mut self, ActiveConfig { rules, channels }: ActiveConfig, now: Now) {
        self.rules = rules;
        if let Some(Channels(config)) = channels {
            self.send_stored();
            self.pool.configure(&config);
            self.notifier.reconfigure(config, now.ms);
        }
    }

    /// Receives messages from the stream of alerts.
    pub(super) fn receive(&mut self, chunk: &Chunk, now: Now) {
        self.detect_clock_step(now);
        self.startup.set_link(chunk.link_is_up, now);
        // The stream has a backlog if its messages are older than the delay of the engine's alerts.
        // One more second is allowed, as timestamps are in whole seconds.
        let sent_ms = chunk.deliveries.last().and_then(|last| last.timestamp_ms);
        let age = Duration::from_millis(sent_ms.map_or(0, |ms| now.ms.saturating_sub(ms)));
        if age > ALERT_DELAY + Duration::from_secs(1) {
            self.backlog_until = now.instant + BACKLOG_PAUSE;
        }
        for delivery in &chunk.deliveries {
            match self.startup.time_of(delivery, now) {
                Some(then_ms) => self.notifier.replay(delivery, then_ms),
                None => self.notifier.receive(delivery, now.ms),
            }
        }
    }

    fn detect_clock_step(&mut self, now: Now) {
        self.last = now;
        if let Some(step) = self.clock.read(now.ms, now.instant.into_std()) {
            self.notifier.shift_clock(&step, now.ms);
        }
    }

    /// How many more events from the engine it accepts.
    pub(super) fn capacity(&self) -> usize {
        MAX_WAITING.saturating_sub(self.delayed.len())
    }

    pub(super) fn receive_event(&mut self, event: EngineEvent, now: Now) {
        match event {
            EngineEvent::Alert(alert) => self.delayed.push_back((now.instant + ALERT_DELAY, alert)),
            EngineEvent::Status { status, absence_ms, summary_input } => {
                (self.engine, self.is_heartbeat_due) = (Some((status, now.instant)), true);
                self.notifier.summarize(summary_input.as_deref(), absence_ms, now.ms);
            }
        }
    }

    /// Receives an event from the delivery worker with the number `worker`.
    pub(super) fn receive_delivery_event(
        &mut self,
        (worker, event): (u64, DeliveryEvent),
        now: Now,
    ) {
        let Some(receiver) = self.pool.receiver_of(worker) else { return };
        match event {
            DeliveryEvent::Failed(attempt) => {
                self.notifier.record_failure(receiver, &attempt, now.ms);
            }
            DeliveryEvent::Settled { id, destination, undelivered } => {
                if !self.notifier.resend_if_moved(receiver, &id, destination) {
                    self.notifier.record_settled(receiver, &id, undelivered.as_ref(), now.ms);
                }
            }
        }
    }

    /// When [`tick`](Self::tick) must be called next, unless something is received before.
    pub(super) fn next_tick(&self, now: Now) -> Instant {
        if let Some(until) = self.startup.waits_until(now) {
            return until;
        }
        let wait_ms = self.notifier.due_ms().map(|due_ms| due_ms.saturating_sub(now.ms));
        let due = now.instant + wait_ms.map_or(MAX_SLEEP, Duration::from_millis).min(MAX_SLEEP);
        match self.delayed.front() {
            _ if self.backlog_until > now.instant => due.min(self.backlog_until),
            Some((delayed_until, _)) => due.min(*delayed_until),
            None => due,
        }
    }

    /// Raises and clears the alerts about the hub, and creates the notifications that are due.
    pub(super) fn tick(&mut self, health: HubHealth<'_>, now: Now) {
        self.detect_clock_step(now);
        if self.startup.waits_until(now).is_some() {
            return;
        }
        self.evaluate_hub(health, now);
        // The engine's alerts wait while the stream has a backlog, as it may contain a silence for
        // one of them.
        if self.backlog_until <= now.instant {
            while let Some((_, alert)) = self.delayed.pop_front_if(|(due, _)| *due <= now.instant) {
                self.notifier.receive_direct(*alert, now.ms);
            }
            self.notifier.clear_orphans(now.ms);
        }
        self.notifier.tick(now.ms);
        if self.engine.is_none() {
            self.notifier.summarize(Some(&SummaryInput::default()), 0, now.ms);
        }
    }

    fn evaluate_hub(&mut self, health: HubHealth<'_>, now: Now) {
        let engine = self.engine.as_ref().map(|(status, _)| status);
        let rule = self.rules.pipeline();
        let is_watched = rule.enabled && engine.is_some_and(|engine| !engine.has_pipeline_alert);
        let hold_ms = is_watched.then(|| rule.after_ms.saturating_add(AFTER_ENGINE_MS));
        self.notifier.evaluate_broker(health.broker, hold_ms, now.ms);

        let engine_displaced = engine.and_then(|engine| engine.displaced.as_ref());
        let displaced: Vec<FallbackReason> =
            engine_displaced.into_iter().chain(self.notifier.displaced()).cloned().collect();
        self.notifier.evaluate_storage(health.disk, &displaced, now.ms);
        self.notifier.evaluate_certificates(health.certificates, now.ms);
        self.notifier.evaluate_heartbeat(&health.heartbeat, now.ms);
    }

    /// Stores all changes, and then sends the new notifications. Call it again if it fails.
    pub(super) fn store(&mut self, now: Now) -> rusqlite::Result<()> {
        self.notifier.return_to_file(now.instant.into_std());
        self.notifier.store()?;
        if self.startup.waits_until(self.last).is_none() {
            self.send_stored();
        }
        self.is_heartbeat_due |= self.notifier.take_status_change();
        Ok(())
    }

    fn send_stored(&mut self) {
        for (receiver, notification) in self.notifier.take_notifications() {
            self.pool.send(receiver, notification);
        }
    }

    /// Returns the next alert that the notifier itself publishes. It must later be
    /// [confirmed](Self::confirm).
    pub(super) fn take_unpublished(&mut self) -> Option<AlertMessage> {
        let alert = self.notifier.unpublished().filter(|_| !self.is_publishing)?;
        self.is_publishing = true;
        Some(alert.clone())
    }

    pub(super) fn confirm(&mut self, alert: &AlertMessage) {
        self.notifier.confirm(alert);
        self.is_publishing = false;
    }

    /// Whether a heartbeat is due. A heartbeat tells the dashboard that both the engine and the
    /// notifier run, so it needs a recent status from an engine that is reading analyses.
    pub(super) fn has_heartbeat(&self, now: Now) -> bool {
        let works = |(status, at): &(EngineStatus, Instant)| {
            status.is_reading && now.instant - *at <= ENGINE_TIMEOUT
        };
        self.is_heartbeat_due && self.engine.as_ref().is_some_and(works)
    }

    pub(super) fn take_heartbeat(&mut self) -> WorkerStatus {
        let known_since_ms = self.engine.as_ref().map_or(0, |(status, _)| status.known_since_ms);
        let mut heartbeat = self.notifier.take_heartbeat();
        if let Some((status, _)) = &self.engine {
            heartbeat.pending.clone_from(&status.pending);
            heartbeat.evaluated_ms = status.evaluated_ms;
        }
        self.is_heartbeat_due = self.notifier.take_status_change();
        WorkerStatus { known_since_ms, heartbeat }
    }

    /// Whether the hub could notify somebody now, or has no channel for that. The heartbeat URL is
    /// called only while this holds.
    pub(super) fn can_notify(&self) -> bool {
        self.notifier.can_notify()
    }

    /// Why the notifier's state is in memory instead of its file, if it is.
    pub(super) const fn displaced(&self) -> Option<&FallbackReason> {
        self.notifier.displaced()
    }

    #[cfg(feature = "test-support")]
    pub(super) const fn is_heartbeat_due(&self) -> bool {
        self.is_heartbeat_due
    }

    #[cfg(feature = "test-support")]
    pub(super) fn awaits_uptime(&self) -> bool {
        self.notifier.awaits_uptime()
    }

    #[cfg(feature = "test-support")]
    pub(super) fn has_routine_changes(&self) -> bool {
        self.notifier.has_routine_changes()
    }

    #[cfg(feature = "test-support")]
    pub(super) fn has_in_flight(&self) -> bool {
        self.notifier.has_in_flight()
    }

    /// See [`DeliveryPool::close`] and [`Notifier::close`].
    pub(super) fn close(&mut self) {
        self.notifier.close();
        self.pool.close();
    }

    pub(super) fn log_summary(&mut self) {
        self.notifier.log_summary();
    }
}

#[cfg(test)]
mod tests;
