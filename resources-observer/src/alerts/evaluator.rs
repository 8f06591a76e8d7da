//! Decides when the engine's state is stored, which alerts are published, and what the notifier is
//! sent.
//!
//! The [`Evaluator`] reads no clock and waits for nothing, so the service and the simulation drive
//! the same code.

use std::ops::RangeInclusive;
use std::time::Duration;

use resources_core::bus::{Delivery, Start};
use resources_model::contract::Heartbeat;
use resources_model::jobs::is_ping_key;
use resources_store::{COMMIT_INTERVAL, Chunk, FallbackReason, Location, OpenError, batch_time};
use tokio::time::Instant;

use super::checkpoint::StoredAlert;
use super::past_alerts::{PastAlerts, StartTime};
use super::persistent_engine::PersistentEngine;
use super::report;
use crate::broker::BrokerState;
use crate::defaults::MAX_PENDING;
use crate::engine_event::{EngineEvent, EngineStatus};
use crate::notifications::{ActiveConfig, Channels};
use crate::now::Now;

/// The most alerts that are being published at a time. Further alerts wait in the database.
pub(super) const MAX_PUBLISHING: usize = 256;

/// How often [`Evaluator::tick`] must be called.
pub(super) const TICK: Duration = Duration::from_secs(1);

/// How often the notifier is sent the engine's status. It is one tick less than the heartbeat's
/// period, so that the status is never late.
const STATUS_EVERY: Duration = Duration::from_millis(Heartbeat::EVERY_MS).saturating_sub(TICK);

/// How long a pressing change, such as the broker's confirmation of an alert, waits to be stored.
/// Alerts themselves are stored at once, and routine samples only every [`COMMIT_INTERVAL`]. The
/// wait is short so that each write stays small, as an alert must wait for a write in progress. It
/// grows on a slow disk.
const BATCH_TIME: RangeInclusive<Duration> = Duration::from_millis(100)..=Duration::from_secs(5);

/// A *routine update* changes only the text or the value of an open alert. After a burst of this
/// many writes for routine updates, one is allowed in each [`UPDATE_WRITE_PERIOD`], and the other
/// updates wait for the routine write. Otherwise the wear of the disk would grow with each open
/// alert whose value keeps changing.
const UPDATE_WRITE_BURST: u32 = 10;
const UPDATE_WRITE_PERIOD: Duration = Duration::from_secs(300);

/// Evaluates messages, stores what follows, and then hands out the alerts.
#[derive(Debug)]
pub(crate) struct Evaluator {
    persistent: PersistentEngine,
    /// Whether the engine has read the alerts that earlier observers published before `started`.
    has_caught_up: bool,
    started: StartTime,
    /// `None` if this process has no notifier.
    notifier: Option<ToNotifier>,
    published: Cursor,
    /// How many alerts are being published.
    unconfirmed: usize,
    is_publishing_removal: bool,
    /// Whether the broker connection for the stream of analyses is up.
    is_reading: bool,
    /// Whether a heartbeat was sent to test the broker since samples stopped arriving.
    has_probed: bool,
    started_at: Instant,
    stored_at: Instant,
    /// The time from which a whole [`UPDATE_WRITE_BURST`] is allowed again.
    rested_at: Instant,
    batch_time: Duration,
}

/// What the notifier has been sent.
#[derive(Debug)]
struct ToNotifier {
    alerts: Cursor,
    /// The last status and when it was sent; `None` if the next one is due at once.
    status: Option<(EngineStatus, Instant)>,
    /// How long the observer was down since the last status was sent.
    absence_ms: u64,
    /// How many pending alerts the last status had.
    pending: usize,
    has_summaries: bool,
}

/// How far one consumer, the publisher or the notifier, has read the stored alerts.
#[derive(Debug)]
struct Cursor {
    last_number: i64,
    /// Whether the database may hold alerts after `last_number`.
    may_have_more: bool,
}

impl Cursor {
    const START: Self = Self { last_number: 0, may_have_more: true };

    /// Reads up to `limit` further alerts.
    fn read(
        &mut self,
        persistent: &PersistentEngine,
        limit: usize,
    ) -> rusqlite::Result<Vec<StoredAlert>> {
        if !self.may_have_more || limit == 0 {
            return Ok(Vec::new());
        }
        let alerts = persistent.checkpoint.alerts(self.last_number, limit)?;
        self.may_have_more = alerts.len() == limit;
        self.last_number = alerts.last().map_or(self.last_number, |alert| alert.number);
        Ok(alerts)
    }
}

impl Evaluator {
    pub(crate) fn open(
        config: &ActiveConfig,
        state: &Location,
        has_notifier: bool,
        now: Now,
    ) -> Result<Self, OpenError> {
        let notifier = ToNotifier {
            alerts: Cursor::START,
            status: None,
            pending: 0,
            absence_ms: 0,
            has_summaries: false,
        };
        let mut persistent = PersistentEngine::open(config.rules.clone(), state)?;
        persistent.set_link(persistent.checkpoint.is_new, now.ms);
        Ok(Self {
            persistent,
            has_caught_up: false,
            started: StartTime::new(now.ms),
            is_publishing_removal: false,
            notifier: has_notifier.then_some(notifier),
            published: Cursor::START,
            unconfirmed: 0,
            is_reading: false,
            has_probed: false,
            started_at: now.instant,
            stored_at: now.instant,
            rested_at: now.instant,
            batch_time: *BATCH_TIME.start(),
        })
    }

    pub(super) const fn is_new(&self) -> bool {
        self.persistent.checkpoint.is_new
    }

    /// Creates the [`PastAlerts`] that the caller fills from the stream of alerts, and then gives to
    /// [`catch_up`](Self::catch_up). `is_standalone` says that this process has no broker.
    pub(crate) fn empty_past(&self, is_standalone: bool) -> PastAlerts {
        let engine = &self.persistent.engine;
        let mut past = if self.is_new() {
            PastAlerts::default()
        } else {
            PastAlerts::after(engine.stored_ms(), engine.unconnected(), self.started.clone())
        };
        past.is_standalone = is_standalone;
        past.has_moved = engine.is_standalone() && !is_standalone;
        past
    }

    /// Whether [`catch_up`](Self::catch_up) has been called. Until then, the evaluator must get
    /// only ticks, and no analyses or events.
    pub(super) const fn has_caught_up(&self) -> bool {
        self.has_caught_up
    }

    /// Takes over the alerts that earlier observers have published, and that the stored state
    /// lacks.
    pub(crate) fn catch_up(&mut self, past: &PastAlerts, config: &ActiveConfig, now: Now) {
        if self.is_new() {
            self.persistent
                .engine
                .set_known_since_ms(past.since_ms.unwrap_or(u64::MAX).min(now.ms));
        }
        self.persistent.engine.set_standalone(past.is_standalone);
        self.persistent.catch_up(past, now.ms);
        self.has_caught_up = true;
        self.reload(config, now);
    }

    pub(crate) fn start_of_analyses(&self, now: Now) -> Start {
        self.persistent.start(now.ms)
    }

    /// Applies `config`, and causes all hosts and jobs to be reported again.
    pub(crate) fn reload(&mut self, config: &ActiveConfig, now: Now) {
        self.persistent.set_rules(config.rules.clone());
        // Reloading jobs publishes their status for the dashboard, so it waits until the state has
        // caught up with the stream. An engine without a notifier does not load jobs.
        if let Some(notifier) = self.notifier.as_mut().filter(|_| self.has_caught_up) {
            self.persistent.reload_jobs(config.channels.as_ref(), now.ms);
            notifier.has_summaries = config.channels.as_ref().is_some_and(Channels::has_summaries);
            notifier.status = None;
        }
    }

    pub(crate) fn tick(&mut self, broker: &BrokerState, now: Now) {
        self.started.follow_clock(now.ms);
        self.persistent
            .engine
            .set_broker_failing(matches!(broker, BrokerState::Problem(_)), now.ms);
        let absence_ms = self.persistent.engine.absence_ms(now.ms);
        self.persistent.tick(now.ms);
        let Some(notifier) = &mut self.notifier else { return };
        notifier.absence_ms += absence_ms.unwrap_or(0);
        // A pending alert that begins or ends brings the next status forward, for the dashboard.
        let is_rested = |(_, at): &(_, Instant)| now.instant - *at >= STATUS_EVERY / 3;
        if notifier.pending < MAX_PENDING
            && notifier.status.as_ref().is_some_and(is_rested)
            && self.persistent.engine.pending().len() != notifier.pending
        {
            notifier.status = None;
        }
        // If samples stop arriving, test the broker at once. Only publishing reveals that the
        // broker blocks, and the next regular heartbeat may come too late. Clearing `status` sends
        // the notifier a new status, which makes it publish a heartbeat.
        let is_suspected = self.persistent.engine.suspects_broker(now.ms);
        if !std::mem::replace(&mut self.has_probed, is_suspected) && is_suspected {
            notifier.status = None;
        }
    }

    pub(crate) fn receive_analyses(&mut self, chunk: &Chunk, now: Now) {
        self.is_reading = chunk.link_is_up;
        self.persistent.set_link(chunk.link_is_up, now.ms);
        chunk.deliveries.iter().for_each(|delivery| self.persistent.evaluate(delivery, now.ms));
    }

    /// Receives the events that rules wait for, such as the end of a backup, and the pings of jobs.
    /// Returns whether the state must be stored before these messages are acknowledged to the
    /// broker.
    pub(crate) fn receive_events(
        &mut self,
        events: &[Delivery],
        link_is_up: bool,
        now: Now,
    ) -> bool {
        self.persistent.engine.set_events_link(link_is_up, now.ms);
        events.iter().for_each(|event| self.persistent.evaluate_event(event, now.ms));
        // The web server's heartbeats are not stored at once, as that would wear out the disk.
        self.persistent.has_urgent_alerts() || events.iter().any(|event| !is_ping_key(&event.topic))
    }

    /// Whether only routine updates wait to be stored, and are allowed a write of their own.
    fn may_write_updates(&self, now: Now) -> bool {
        self.persistent.has_alerts()
            && !self.persistent.has_urgent_alerts()
            && self.rested_at <= now.instant + UPDATE_WRITE_PERIOD * (UPDATE_WRITE_BURST - 1)
    }

    /// Whether alerts wait to be stored, or to be taken.
    #[cfg(feature = "test-support")]
    pub(crate) const fn has_output(&self) -> bool {
        self.persistent.has_alerts() || self.published.may_have_more
    }

    pub(crate) fn is_store_due(&self, now: Now) -> bool {
        // `routine` is the interval between routine writes. After a start it begins small and
        // doubles with each write, so that an observer that keeps crashing still stores some
        // progress. The state is stored even without messages, so that the next start knows how
        // long no observer ran.
        let routine = (self.stored_at - self.started_at).clamp(self.batch_time, COMMIT_INTERVAL);
        let due = if self.persistent.has_pressing_changes() { self.batch_time } else { routine };
        self.persistent.has_urgent_alerts()
            || self.may_write_updates(now)
            || now.instant - self.stored_at >= due
    }

    /// Stores all changes. Call it again if it fails.
    pub(crate) fn store(&mut self, now: Now) -> rusqlite::Result<()> {
        let to_notifier = self.notifier.as_mut().map(|notifier| &mut notifier.alerts);
        for cursor in to_notifier.into_iter().chain([&mut self.published]) {
            cursor.may_have_more |= self.persistent.has_alerts();
        }
        if self.has_caught_up {
            self.persistent.engine.set_stored_ms(now.ms);
        } else if self.persistent.has_alerts() {
            self.persistent.engine.add_unconnected(self.started.ms(), now.ms);
        }
        self.persistent.checkpoint.return_to_file(now.instant.into_std());
        let is_for_updates = self.may_write_updates(now);
        self.persistent.store()?;
        if is_for_updates {
            self.rested_at = self.rested_at.max(now.instant) + UPDATE_WRITE_PERIOD;
        }
        self.stored_at = now.instant;
        Ok(())
    }

    /// Makes batches longer on a slow disk, given that the last write `took` this long.
    pub(super) fn adapt_batch_time(&mut self, took: Duration) {
        self.batch_time = batch_time(took, &BATCH_TIME);
    }

    /// Returns the next stored alerts to publish. Each must later be [confirmed](Self::confirm).
    pub(crate) fn take_unpublished(&mut self) -> rusqlite::Result<Vec<StoredAlert>> {
        if self.is_publishing_removal && self.unconfirmed > 0 {
            return Ok(Vec::new());
        }
        let mut alerts =
            self.published.read(&self.persistent, MAX_PUBLISHING - self.unconfirmed)?;
        // The alerts of different hosts are published concurrently. The message about a removal or
        // rename may concern two hosts, so nothing else is published at the same time.
        let removal = alerts.iter().position(|alert| &*alert.host == StoredAlert::REMOVAL);
        self.is_publishing_removal = removal == Some(0) && self.unconfirmed == 0;
        let count = removal.map_or(alerts.len(), |at| at + usize::from(self.is_publishing_removal));
        if let Some(next) = alerts.get(count) {
            self.published = Cursor { last_number: next.number - 1, may_have_more: true };
            alerts.truncate(count);
        }
        self.unconfirmed += alerts.len();
        Ok(alerts)
    }

    /// Records that the broker has confirmed an alert, which the next write then deletes. If the
    /// process is killed before that, the alert is published again, and readers drop the duplicate.
    pub(crate) fn confirm(&mut self, number: i64) {
        self.persistent.confirm(number);
        self.unconfirmed -= 1;
    }

    pub(super) const fn has_unconfirmed(&self) -> bool {
        self.unconfirmed > 0
    }

    /// Returns up to `limit` events for the notifier. An alert may be confirmed and deleted before
    /// it is read here. The notifier then gets it from the stream.
    pub(crate) fn take_events(
        &mut self,
        limit: usize,
        now: Now,
    ) -> rusqlite::Result<Vec<EngineEvent>> {
        let Some(notifier) = self.notifier.as_mut().filter(|_| limit > 0) else {
            return Ok(Vec::new());
        };
        let engine = &self.persistent.engine;
        let mut events = Vec::new();
        // Read one alert fewer than `limit`, to leave room for the status.
        for stored in notifier.alerts.read(&self.persistent, limit - 1)? {
            let alert = serde_json::from_slice(&stored.body).ok();
            events.extend(alert.map(|alert| EngineEvent::Alert(Box::new((alert, stored.trace)))));
        }
        let status = EngineStatus {
            known_since_ms: engine.known_since_ms(),
            is_reading: self.is_reading,
            has_pipeline_alert: engine.has_pipeline_alert(),
            displaced: self.persistent.checkpoint.displaced().cloned(),
            // These change too often to be compared.
            pending: Vec::new(),
            evaluated_ms: None,
        };
        let is_known =
            |(sent, at): &(_, Instant)| *sent == status && now.instant - *at < STATUS_EVERY;
        let uptime = std::mem::take(&mut self.persistent.uptime);
        if !uptime.is_empty() || !notifier.status.as_ref().is_some_and(is_known) {
            notifier.status = Some((status.clone(), now.instant));
            let summary_input = notifier.has_summaries.then(|| engine.summary_input(uptime).into());
            let absence_ms = std::mem::take(&mut notifier.absence_ms);
            let is_published = self.unconfirmed == 0
                && !self.published.may_have_more
                && !self.persistent.has_urgent_alerts();
            let evaluated_ms = is_published.then(|| engine.known_until_ms());
            let status = EngineStatus { pending: engine.pending(), evaluated_ms, ..status };
            notifier.pending = status.pending.len();
            events.push(EngineEvent::Status { status, absence_ms, summary_input });
        }
        Ok(events)
    }

    /// Returns hosts whose rules have not been reported to the dashboard yet.
    pub(super) fn take_unreported(&mut self) -> report::UnreportedHosts {
        let hosts = self.persistent.engine.take_unreported(report::MAX_HOSTS);
        report::UnreportedHosts { hosts, known_since_ms: self.persistent.engine.known_since_ms() }
    }

    pub(super) fn host_count(&self) -> usize {
        self.persistent.engine.host_count()
    }

    /// Why the state is in memory instead of its file, if it is.
    pub(super) const fn displaced(&self) -> Option<&FallbackReason> {
        self.persistent.checkpoint.displaced()
    }

    pub(super) fn log_summary(&mut self) {
        self.persistent.log_summary();
    }
}

#[cfg(test)]
mod tests;
