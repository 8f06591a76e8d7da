//! Connects the engine to messages and to its database: decodes each message, has the engine
//! evaluate it, and stores the resulting alerts together with the engine's state.

use std::collections::HashMap;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use bytes::Bytes;
use resources_core::bus::{Delivery, Position, Start};
use resources_core::telemetry::{Span, metrics};
use resources_model::contract::{
    AlertMessage, AlertState, AnalysisMessage, Kind, Labels, Recurrence, Removal, ReportMessage,
    Skipped, TraceParent, parse_object,
};
use resources_model::jobs::{PingMessage, is_ping_key};
use resources_model::uptime::UptimeDigest;
use resources_rules::Rules;
use resources_store::{Location, OpenError, is_new_stream};

use super::checkpoint::Checkpoint;
use super::engine::Engine;
use super::events::{host_of, names_of};
use super::past_alerts::PastAlerts;
use crate::defaults::{MAX_CHECKS, MAX_LOCATIONS};
use crate::notifications::Channels;

/// How far back in the stream a first start reads. That is enough to learn the labels of all hosts,
/// which trackers send once a minute.
const FIRST_LOOK_BACK: Duration = Duration::from_secs(60);

/// A first start also reads this far back from the last heartbeat of a predecessor, to find the hosts
/// that had died, but were not yet reported as offline.
const PREDECESSOR_LOOK_BACK: Duration = Duration::from_mins(5);

/// The engine with its database. Alerts are stored here before they are published.
#[derive(Debug)]
pub(super) struct PersistentEngine {
    pub(super) engine: Engine,
    pub(super) checkpoint: Checkpoint,
    /// The uptime for summaries, on its way from the web server to the notifier. The oldest is
    /// dropped when there is too much, as the notifier repeats its requests.
    pub(super) uptime: Vec<UptimeDigest>,
    /// The names of the events that rules wait for, such as `backup.done`.
    event_names: Vec<Box<str>>,
    /// The offset and body of the last message that was evaluated and not yet stored. Only the
    /// body's fingerprint is needed, but it is computed when the state is stored: doing so for
    /// every message would take a tenth of the processing time.
    last: Option<(u64, Bytes)>,
    /// The reports about removed or renamed hosts that are not yet stored, each with its position
    /// among `alerts`.
    removals: Vec<(usize, ReportMessage)>,
    /// Alerts that are not yet stored.
    alerts: Vec<(AlertMessage, Option<TraceParent>)>,
    /// Whether any of `alerts` is more than a [routine update](AlertMessage::is_routine_update),
    /// or has new labels.
    has_urgent_alert: bool,
    /// The last published episode of each open alert that recurs, by its id.
    episodes: HashMap<Box<str>, Recurrence>,
    /// The last published labels of each open alert. Routes may select by them, so a change is
    /// urgent. An alert's first message after a start counts as a change.
    labels: HashMap<Box<str>, Option<Box<Labels>>>,
    /// Whether the stored alerts may include any that are not routine updates.
    has_stored_urgent: bool,
    /// The numbers of stored alerts that the broker has confirmed, and that can be deleted.
    confirmed: Vec<i64>,
    /// How many messages since the last log summary were malformed or incomplete.
    invalid: u64,
    /// The invalid samples within batches since the last log summary, and the routing key of the
    /// first.
    skipped: Option<(Skipped, Box<str>)>,
    /// Whether an unexpected event was logged since the last log summary.
    has_logged_event: bool,
    /// How many analyses were dropped since the last log summary, because there are too many hosts.
    dropped: u64,
    evaluation_time: metrics::Histogram,
    store_time: metrics::Histogram,
    /// How long after it was taken a sample is evaluated.
    lag: metrics::Histogram,
}

static HOSTS: LazyLock<metrics::Gauge> =
    LazyLock::new(|| metrics::gauge("resources_observer_hosts", "Hosts that are evaluated"));

static ALERTS: LazyLock<[metrics::Counter; 2]> = LazyLock::new(|| {
    metrics::counters(
        "resources_alerts_total",
        "Alerts stored to be published, reminders among them",
        "state",
        ["raised", "cleared"],
    )
});

static UNPUBLISHED: LazyLock<metrics::Gauge> = LazyLock::new(|| {
    metrics::gauge(
        "resources_observer_unpublished_alerts",
        "Alerts stored that the broker has not yet confirmed",
    )
});

static DROPPED: LazyLock<metrics::Counter> = LazyLock::new(|| {
    metrics::counter(
        "resources_observer_left_out_analyses_total",
        "Analyses that were not evaluated because the host limit was reached",
    )
});

impl PersistentEngine {
    pub(super) fn open(rules: Rules, location: &Location) -> Result<Self, OpenError> {
        // Register the counters now, so that they are exported before they count anything.
        LazyLock::force(&ALERTS);
        LazyLock::force(&DROPPED);
        let event_names = names_of(&rules);
        let mut engine = Engine::new(rules);
        let checkpoint = Checkpoint::open(location, &mut engine)?;
        UNPUBLISHED.set(as_gauge(checkpoint.unconfirmed));
        Ok(Self {
            engine,
            event_names,
            last: None,
            removals: Vec::new(),
            uptime: Vec::new(),
            alerts: Vec::new(),
            has_urgent_alert: false,
            episodes: HashMap::new(),
            labels: HashMap::new(),
            has_stored_urgent: checkpoint.unconfirmed > 0,
            checkpoint,
            confirmed: Vec::new(),
            invalid: 0,
            skipped: None,
            has_logged_event: false,
            dropped: 0,
            evaluation_time: metrics::handler("judge"),
            store_time: metrics::handler("store"),
            lag: metrics::lag(),
        })
    }

    pub(super) fn set_rules(&mut self, rules: Rules) {
        self.event_names = names_of(&rules);
        self.engine.set_rules(rules);
    }

    /// *Adopts* the alerts and jobs that an earlier observer has published and that the state
    /// lacks: takes them over as its own.
    pub(super) fn catch_up(&mut self, past: &PastAlerts, now_ms: u64) {
        let (raised, mut alerts) = (past.active(), Vec::new());
        past.later.apply_to(&mut self.engine, &raised, now_ms, &mut alerts);
        self.add(alerts, None);
        let last_ms = past.later.last_ms.max(past.later.last_alert_ms).min(now_ms);
        if self.checkpoint.is_new && last_ms > 0 {
            let recent_ms = now_ms.saturating_sub(FIRST_LOOK_BACK.as_secs() * 1_000);
            self.engine.take_over(last_ms, past.later.last_alert_ms.clamp(recent_ms, now_ms));
        }
        if !raised.is_empty() {
            let count = raised.len();
            tracing::info!(count, "adopted {count} alerts that an earlier observer raised");
        }
    }

    /// Where to start reading the stream of analyses.
    pub(super) fn start(&self, now_ms: u64) -> Start {
        let since_predecessor =
            |last_ms: u64| Duration::from_millis(now_ms.saturating_sub(last_ms));
        match (self.checkpoint.position, self.engine.predecessor_ms()) {
            (Some(position), _) => Start::After(position),
            (None, Some(last_ms)) => Start::Ago(since_predecessor(last_ms) + PREDECESSOR_LOOK_BACK),
            (None, None) => Start::Ago(FIRST_LOOK_BACK),
        }
    }

    /// Evaluates one message from the stream of analyses: an analysis or a removal.
    pub(super) fn evaluate(&mut self, delivery: &Delivery, now_ms: u64) {
        let (begun, span) = (Instant::now(), Span::after(delivery.trace));
        let mut alerts = Vec::new();
        let (topic, body) = (&*delivery.topic, &*delivery.body);
        let before = self.last.as_ref().map(|(offset, _)| Position::of(*offset, &[]));
        if let Some(before) = before.or(self.checkpoint.position)
            && is_new_stream(Some(before), delivery.offset)
        {
            self.engine.record_lost_samples(before.offset, now_ms);
        }
        let decoded = match Kind::of_key(topic) {
            Some(Kind::Removal) => Removal::decode(topic, body).map(|removal| {
                if self.engine.evaluate_removal(&removal, now_ms, &mut alerts) {
                    self.removals
                        .push((self.alerts.len(), ReportMessage::of_removal(removal, now_ms)));
                }
            }),
            _ => AnalysisMessage::decode(topic, body).map(|mut message| {
                let sampled_ms = message.newest.analysis.timestamp_ms;
                self.lag.observe(metrics::seconds_between(sampled_ms, now_ms));
                if let Some(skipped) = message.skipped.take() {
                    self.count_skipped(skipped, topic);
                }
                if !self.engine.skips_as_reread(&message.newest.analysis, delivery.offset, now_ms) {
                    self.engine.evaluate_message(message, now_ms, &mut alerts);
                }
            }),
        };
        // An invalid message is only counted here. `resources-web` rejects it, or shows it if it is
        // merely incomplete.
        self.invalid += u64::from(decoded.is_err());
        span.end_process(delivery, decoded.err().map(|rejection| rejection.kind().into()));
        self.evaluation_time.observe(begun.elapsed().as_secs_f64());
        self.add(alerts, Some(span.trace()));
        if let Some(offset) = delivery.offset {
            self.last = Some((offset, delivery.body.clone()));
        }
    }

    /// Keeps `alerts` until they are stored. They get their display names, and the labels by which
    /// routes select them.
    fn add(&mut self, alerts: Vec<AlertMessage>, trace: Option<TraceParent>) {
        for mut alert in alerts {
            self.engine.annotate(&mut alert);
            let episode = alert.progress().recurrence;
            let episode_before = match episode.filter(|_| alert.state == AlertState::Raised) {
                Some(episode) => self.episodes.insert(alert.id.clone(), episode),
                None => self.episodes.remove(&alert.id),
            };
            let labels_before = if alert.state == AlertState::Raised {
                self.labels.insert(alert.id.clone(), alert.labels.clone())
            } else {
                self.labels.remove(&alert.id)
            };
            self.has_urgent_alert |= !alert.is_routine_update(episode_before)
                || labels_before.as_ref() != Some(&alert.labels);
            self.alerts.push((alert, trace));
        }
    }

    fn count_skipped(&mut self, skipped: Skipped, topic: &str) {
        match &mut self.skipped {
            Some((all, _)) => all.count += skipped.count,
            None => self.skipped = Some((skipped, topic.into())),
        }
    }

    /// Reloads the jobs from the rules, and reports them. Their tokens are among the secrets of
    /// `channels`.
    pub(super) fn reload_jobs(&mut self, channels: Option<&Channels>, now_ms: u64) {
        let mut alerts = Vec::new();
        self.engine.reload_jobs(|job| channels?.job_token(job), now_ms, &mut alerts);
        self.add(alerts, None);
    }

    fn evaluate_ping(&mut self, delivery: &Delivery, now_ms: u64) {
        let mut alerts = Vec::new();
        match parse_object(&delivery.body).ok().filter(PingMessage::is_valid) {
            Some(mut ping) => {
                self.uptime.splice(..0, ping.uptime.take());
                self.uptime.truncate(UptimeDigest::MAX_REQUESTS);
                self.engine.receive_ping(ping, delivery.redelivered, now_ms, &mut alerts);
            }
            None => self.invalid += 1,
        }
        self.add(alerts, delivery.trace);
    }

    /// Evaluates an event that a rule may expect, or a ping.
    pub(super) fn evaluate_event(&mut self, delivery: &Delivery, now_ms: u64) {
        if is_ping_key(&delivery.topic) {
            return self.evaluate_ping(delivery, now_ms);
        }
        // The event's own time counts, as it may have waited in its queue. That time is in whole
        // seconds, so the end of the second is used.
        let sent_ms =
            delivery.timestamp_ms.map_or(now_ms, |sent_ms| now_ms.min(sent_ms.saturating_add(999)));
        let (mut alerts, mut is_expected) = (Vec::new(), false);
        for name in &self.event_names {
            if let Some(host) = host_of(delivery, name) {
                is_expected |= self.engine.receive_event(&host, name, sent_ms, now_ms, &mut alerts);
            }
        }
        if !is_expected && !std::mem::replace(&mut self.has_logged_event, true) {
            tracing::warn!(
                routing_key = ?delivery.topic,
                "the event {:?} is of no host that must send it; its key is <host>.<event>, as in \
                 db-1.backup.done",
                delivery.topic
            );
        }
        self.add(alerts, delivery.trace);
    }

    pub(super) fn set_link(&mut self, is_up: bool, now_ms: u64) {
        self.engine.link(is_up, now_ms);
    }

    pub(super) fn tick(&mut self, now_ms: u64) {
        let mut alerts = Vec::new();
        if let Some(away_s) = self.engine.absence_ms(now_ms).map(|downtime_ms| downtime_ms / 1_000)
        {
            tracing::warn!(
                away_s,
                "no alerts were raised for up to {away_s} s while the observer was down; \
                 evaluating the samples of that time"
            );
        }
        self.engine.record_system_time(now_ms);
        self.engine.evaluate_time(now_ms, &mut alerts);
        for warning in self.engine.take_warnings(now_ms) {
            tracing::warn!("rules: {warning}");
        }
        HOSTS.set(as_gauge(self.engine.host_count()));
        self.add(alerts, None);
    }

    /// Whether alerts or reports wait to be stored. They must not be published before that.
    pub(super) const fn has_alerts(&self) -> bool {
        !self.alerts.is_empty() || self.has_urgent_alerts()
    }

    /// Like [`has_alerts`](Self::has_alerts), without routine updates.
    pub(super) const fn has_urgent_alerts(&self) -> bool {
        self.has_urgent_alert || !self.removals.is_empty() || !self.engine.jobs.reports.is_empty()
    }

    /// Whether the state should be stored soon, and not only at the routine interval. Each of three
    /// things needs a write: deleting the alerts that the broker has confirmed, loading the usual
    /// range for a metric of the rule `unusual` that has entered a new hour, and moving a state
    /// that is only in memory back to its file. Confirmed routine updates can wait, as publishing
    /// one again after a crash changes nothing.
    pub(super) fn has_pressing_changes(&self) -> bool {
        (self.has_stored_urgent && !self.confirmed.is_empty())
            || !self.engine.hours.is_empty()
            || self.checkpoint.displaced().is_some()
    }

    /// Stores all changes. If it fails, it can be called again.
    pub(super) fn store(&mut self) -> rusqlite::Result<()> {
        let (begun, is_urgent) = (Instant::now(), self.has_urgent_alerts());
        let position = self.last.as_ref().map(|(offset, body)| Position::of(*offset, body));
        self.engine.select_due_hours(is_urgent);
        self.checkpoint.store(
            &mut self.engine,
            position,
            (&self.alerts, &self.removals),
            &self.confirmed,
        )?;
        self.store_time.observe(begun.elapsed().as_secs_f64());
        UNPUBLISHED.set(as_gauge(self.checkpoint.unconfirmed));
        let [raised, cleared] = &*ALERTS;
        for (alert, _) in self.alerts.drain(..).filter(|(alert, _)| !alert.is_update) {
            match alert.state {
                AlertState::Raised => raised.inc(),
                AlertState::Cleared => cleared.inc(),
            }
        }
        self.has_stored_urgent =
            is_urgent || (self.has_stored_urgent && self.checkpoint.unconfirmed > 0);
        self.has_urgent_alert = false;
        self.last = None;
        self.removals.clear();
        self.confirmed.clear();
        let dropped = self.engine.take_dropped();
        DROPPED.inc_by(dropped);
        self.dropped += dropped;
        Ok(())
    }

    /// Records that the broker has confirmed an alert. The next [`store`](Self::store) deletes it.
    pub(super) fn confirm(&mut self, number: i64) {
        self.confirmed.push(number);
        UNPUBLISHED.set(as_gauge(self.checkpoint.unconfirmed.saturating_sub(self.confirmed.len())));
    }

    /// Logs how many messages were skipped or dropped since the last call.
    pub(super) fn log_summary(&mut self) {
        self.has_logged_event = false;
        let invalid = std::mem::take(&mut self.invalid);
        if invalid > 0 {
            tracing::warn!(invalid, "skipped {invalid} messages that are malformed or incomplete");
        }
        if let Some((Skipped { count, reason, .. }, topic)) = self.skipped.take() {
            let reason = reason.to_string();
            tracing::warn!(
                count,
                "skipped {count} wrong earlier samples, first in {topic}: {reason:?}"
            );
        }
        if self.engine.take_capacity_warning() {
            tracing::warn!(
                "only {MAX_LOCATIONS} locations and {MAX_CHECKS} checks are evaluated, and further \
                 ones raise no alert; remove those that are not needed"
            );
        }
        let dropped = std::mem::take(&mut self.dropped);
        if dropped > 0 {
            tracing::warn!(dropped, "dropped {dropped} analyses: there are too many hosts");
        }
    }
}

fn as_gauge(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests;
