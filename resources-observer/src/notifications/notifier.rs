//! Turns alerts into stored notifications. This file shows the whole pipeline. A *receiver* is a
//! notification channel, or one address of an email channel. Each has an *outbox* with the alerts
//! and notifications that wait to be sent.
//!
//! | Stage          | What happens                                           | Where            |
//! |----------------|--------------------------------------------------------|------------------|
//! | 1. deduplicate | A message that arrives twice is dropped                | [`Triage`]       |
//! | 2. silence     | Silenced and acknowledged alerts are held back         | [`Triage`]       |
//! | 3. route       | The routes choose the channels, and so the receivers   | [`Router`]       |
//! | 4. group       | Alerts that arrive together become one notification    | `outbox`         |
//! | 5. store       | Notifications are stored with the stream position      | [`Store`]        |
//! | 6. deliver     | The receiver's worker sends the notification           | `delivery`       |
//! | 7. retry       | The worker tries again, and in the end rejects it      | `delivery`       |
//! | 8. record      | The result is kept, and undelivered alerts return to 4 | [`receiver`]     |
//!
//! The [`Notifier`] takes the time as an argument, and does no I/O except through its [`Store`].
//! Stages 6 and 7 run elsewhere, between [`Notifier::take_notifications`] and
//! [`Notifier::record_settled`].

mod catch_up;
mod hub_alerts;
mod missed;
mod other_observers;
mod publish_queue;
mod receiver;
mod receivers;
mod routing;
mod status;
mod store;
mod summaries;

use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use resources_core::bus::{Delivery, Position, Start};
use resources_core::telemetry::{Span, metrics};
use resources_model::contract::{
    AcknowledgementMessage, AlertMessage, Heartbeat, Kind, Rejection, Removal, Report, RoutingKey,
    SilenceMessage, TraceParent,
};
use resources_model::decoded_report::{DecodedReport, ReportContent};
use resources_model::silences::MAX_SILENCES;
use resources_model::zone::Zone;
use resources_store::{
    COMMIT_INTERVAL, ClockStep, Disk, FallbackReason, Location, OpenError, is_new_stream,
};

use self::catch_up::CatchUp;
use self::other_observers::OtherObservers;
use self::receivers::Receivers;
use self::routing::Router;
pub(crate) use self::store::REPAIR;
use self::store::{HubState, Restored, Store};
use super::config::Config;
use super::delivery::{FailedAttempt, Undelivered};
use super::heartbeat_url::Calls;
use super::hub_certificates::CertificateProblem;
use super::metrics::SKIPPED_SILENCES;
use super::outbox::InFlight;
use super::triage::{NotifiedAlert, Triage};
use crate::broker::BrokerState;
use crate::engine_event::{SummaryInput, Traced};

/// The stream of alerts also has *reports*, which are messages for the dashboard, mostly
/// heartbeats. A report that changes nothing is not worth a synchronous write, so the position in
/// the stream is only stored after this many reports: ten minutes of heartbeats. A restart reads
/// the unstored ones again.
const MAX_UNSTORED_REPORTS: u32 = 40;

/// Decides which receivers are notified of an alert, and stores that before anything is sent.
#[derive(Debug)]
pub(super) struct Notifier {
    config: Arc<Config>,
    triage: Triage,
    receivers: Receivers,
    hub: HubState,
    catch_up: CatchUp,
    other_observers: OtherObservers,
    store: Store,
    started_ms: u64,
    /// The position of the last message that was received from the stream of alerts.
    position: Option<Position>,
    unstored_reports: u32,
    /// Whether the position or the triage must be stored. The other parts have their own flags.
    has_changes: bool,
    /// Since when *routine* changes have waited to be stored: new texts and values of alerts, and
    /// refreshes. No notification depends on them, so they do not get a write each.
    routine_since_ms: Option<u64>,
    /// The number of invalid messages since the last [`log_summary`](Self::log_summary).
    invalid_messages: u64,
    has_logged_silence_limit: bool,
    routing_time: metrics::Histogram,
    alert_lag: metrics::Histogram,
}

/// The stages of the pipeline.
impl Notifier {
    /// Takes an alert through stages 1 to 4.
    fn process_alert(&mut self, alert: AlertMessage, trace: Option<TraceParent>, now_ms: u64) {
        let notified = self.triage_alert(alert, trace, now_ms);
        self.route_and_group(notified, now_ms);
    }

    /// Stages 1 and 2.
    fn triage_alert(
        &mut self,
        mut alert: AlertMessage,
        trace: Option<TraceParent>,
        now_ms: u64,
    ) -> Vec<NotifiedAlert> {
        self.hub.alerts.add_restart_advice(&mut alert);
        self.hub.missed.observe(&mut alert, &self.triage.episodes);
        self.triage.receive_alert(alert, trace, now_ms)
    }

    /// Stages 3 and 4: adds each alert to the outboxes of the receivers that its routes lead to.
    fn route_and_group(&mut self, notified: Vec<NotifiedAlert>, now_ms: u64) {
        self.hub.summaries.count_finished(&mut self.triage);
        self.has_changes |= self.triage.episodes.has_changes() || !notified.is_empty();
        for alert in notified {
            for (receiver, entry) in self.router().route(&alert, now_ms) {
                self.receivers[receiver].add(entry, &mut self.triage.episodes, now_ms);
            }
        }
        let relabelled = std::mem::take(&mut self.triage.relabelled);
        self.router().route_to_missing_receivers(relabelled, &[]);
    }

    /// Does the work that is due at `now_ms`. It ends with stage 4: groups become notifications.
    pub(super) fn tick(&mut self, now_ms: u64) {
        self.has_changes |= self.triage.rewind_to_clock(now_ms);
        self.end_silences(now_ms);
        self.escalate(now_ms);
        self.clear_channel_alerts(now_ms);
        self.raise_channel_alerts(now_ms);
        self.receivers.probe(self.hub.alerts.raised(), now_ms);
        self.receivers.flush(&mut self.triage, now_ms);
        if self.has_routine_changes() {
            let since_ms = *self.routine_since_ms.get_or_insert(now_ms);
            self.has_changes |= Duration::from_millis(now_ms.abs_diff(since_ms)) >= COMMIT_INTERVAL;
        }
    }

    pub(super) fn has_routine_changes(&self) -> bool {
        !self.triage.episodes.revised.is_empty()
            || self.receivers.iter().any(|receiver| receiver.has_routine_changes)
    }

    /// Makes the next [`store`](Self::store) write, even if there are only routine changes.
    pub(super) fn close(&mut self) {
        self.has_changes |= self.has_routine_changes();
    }

    /// Stage 5: stores all changes in one transaction, unless all can wait. Call it again if it
    /// fails.
    pub(super) fn store(&mut self) -> rusqlite::Result<()> {
        if self.has_changes || self.receivers.has_changes() || self.hub.has_changes() {
            self.store.write(&self.triage, &self.receivers, &self.hub, self.position)?;
            self.triage.mark_stored();
            self.receivers.mark_stored();
            self.hub.mark_stored();
            (self.has_changes, self.unstored_reports, self.routine_since_ms) = (false, 0, None);
        }
        Ok(())
    }

    /// Hands the new notifications over to stage 6, each with the index of its receiver. They must
    /// have been stored.
    pub(super) fn take_notifications(&mut self) -> Vec<(usize, InFlight)> {
        self.receivers.take_unsent()
    }

    /// Stage 8: records that an attempt failed, and that the notification is being retried.
    pub(super) fn record_failure(&mut self, receiver: usize, attempt: &FailedAttempt, now_ms: u64) {
        self.receivers[receiver].record_failure(attempt, now_ms);
    }

    /// See [`Receivers::resend_if_moved`].
    pub(super) fn resend_if_moved(&mut self, receiver: usize, id: &str, sent_to: u64) -> bool {
        self.receivers.resend_if_moved(receiver, id, sent_to)
    }

    /// Stage 8: records that the notification `id` was delivered, apart from `undelivered`.
    pub(super) fn record_settled(
        &mut self,
        receiver: usize,
        id: &str,
        undelivered: Option<&Undelivered>,
        now_ms: u64,
    ) {
        let episodes = &mut self.triage.episodes;
        let due = self.receivers.record_settled(receiver, id, undelivered, episodes, now_ms);
        self.router().withdraw_unrouted(&due);
    }

    fn end_silences(&mut self, now_ms: u64) {
        if self.triage.silences.due_ms().is_some_and(|due_ms| due_ms <= now_ms) {
            self.receivers.expect_due_alerts();
        }
        let released = self.triage.end_silences(now_ms);
        self.route_and_group(released, now_ms);
    }

    fn escalate(&mut self, now_ms: u64) {
        let waits_ms = self.config.routes.iter().map(|route| route.after_ms);
        let waits_ms = waits_ms.filter(|after_ms| *after_ms > 0).collect();
        let escalated = self.triage.escalate(&waits_ms, self.started_ms, now_ms);
        self.route_and_group(escalated, now_ms);
    }

    fn router(&mut self) -> Router<'_> {
        Router::new(&self.config, &mut self.triage, &mut self.receivers)
    }

    /// When [`tick`](Self::tick) will have work to do, even if no message arrives.
    pub(super) fn due_ms(&self) -> Option<u64> {
        self.receivers.due_ms().into_iter().chain(self.triage.due_ms()).min()
    }
}

/// The inputs: the stream of alerts, and the engine.
impl Notifier {
    /// From where to read the stream of alerts.
    pub(super) fn start(&self) -> Start {
        self.position.map_or(Start::First, Start::After)
    }

    /// Receives one message from the stream of alerts.
    pub(super) fn receive(&mut self, delivery: &Delivery, now_ms: u64) {
        self.advance_position(delivery);
        let (topic, body) = (&*delivery.topic, &*delivery.body);
        let (begun, span) = (Instant::now(), Span::after(delivery.trace));
        let notified = match topic.parse::<RoutingKey>().map(|key| key.kind) {
            Ok(Kind::Alert) => AlertMessage::decode(topic, body)
                .map(|alert| self.receive_published(alert, span.trace(), now_ms)),
            Ok(Kind::Acknowledgement) => AcknowledgementMessage::decode(topic, body).map(|it| {
                match it.withdrawn {
                    true => self.triage.unacknowledge(&it.acknowledgement, now_ms),
                    false => self.triage.acknowledge(&it.acknowledgement),
                }
                self.receivers.expect_due_alerts();
                Vec::new()
            }),
            Ok(Kind::Silence) => SilenceMessage::decode::<Zone>(topic, body).map(|silence| {
                self.triage.silences.receive(silence, now_ms);
                Vec::new()
            }),
            _ if topic == Report::KEY => self.receive_report(body, now_ms),
            _ => {
                self.invalid_messages += 1;
                return;
            }
        };
        span.end_process(delivery, notified.as_ref().err().map(|error| error.kind().into()));
        // An invalid message is only counted here. The web server moves it to the rejected queue.
        self.invalid_messages += u64::from(notified.is_err());
        self.route_and_group(notified.unwrap_or_default(), now_ms);
        self.routing_time.observe(begun.elapsed().as_secs_f64());
    }

    /// Receives a message from before the start. It is handled as if it were `then_ms`, so that the
    /// silences of that time apply.
    pub(super) fn replay(&mut self, delivery: &Delivery, then_ms: u64) {
        // A message that was published a second time keeps its original timestamp, so `then_ms` may
        // lie before things that the state already knows. It is raised to the latest of those, so
        // that the state never goes back in time.
        let known_ms = self.catch_up.last_attempt_ms().max(self.triage.silences.last_change_ms());
        let then_ms = then_ms.max(known_ms).min(self.started_ms);
        self.end_silences(then_ms);
        self.receive(delivery, then_ms);
        let mut router = Router::new(&self.config, &mut self.triage, &mut self.receivers);
        self.catch_up.adopt_early_deliveries(&mut router, &self.hub.publish_queue);
    }

    /// Receives an alert straight from the engine. Its copy in the stream may never arrive.
    pub(super) fn receive_direct(&mut self, (mut alert, trace): Traced, now_ms: u64) {
        self.hub.alerts.add_broker_problem(&mut alert);
        self.process_alert(alert, trace, now_ms);
    }

    fn advance_position(&mut self, delivery: &Delivery) {
        if is_new_stream(self.position, delivery.offset) {
            self.hub.publish_queue.republish(&self.triage.episodes);
            self.other_observers.reset();
        }
        self.position = delivery.position().or(self.position);
        let is_report = &*delivery.topic == Report::KEY;
        self.unstored_reports += u32::from(is_report);
        self.has_changes |= !is_report || self.unstored_reports >= MAX_UNSTORED_REPORTS;
    }

    fn receive_published(
        &mut self,
        alert: AlertMessage,
        trace: TraceParent,
        now_ms: u64,
    ) -> Vec<NotifiedAlert> {
        self.alert_lag.observe(metrics::seconds_between(alert.timestamp_ms, now_ms));
        self.hub.alerts.adopt(&alert, &self.triage, self.started_ms);
        self.hub.publish_queue.observe(&alert, &self.triage.episodes);
        self.triage_alert(alert, Some(trace), now_ms)
    }

    fn receive_report(
        &mut self,
        body: &[u8],
        now_ms: u64,
    ) -> Result<Vec<NotifiedAlert>, Rejection> {
        let DecodedReport { report, content } = DecodedReport::decode(body)?;
        Ok(match content {
            ReportContent::AlertUpdate(unannounced) if !unannounced.is_update => {
                self.receive_published(*unannounced, TraceParent::begin(), now_ms)
            }
            ReportContent::AlertUpdate(update) => self.triage.receive_alert(*update, None, now_ms),
            ReportContent::Removal(removal) => {
                self.apply_removal(&removal);
                Vec::new()
            }
            ReportContent::Heartbeat(heartbeat) => {
                self.adopt_heartbeat(&heartbeat);
                self.evaluate_observers(&heartbeat, now_ms);
                self.triage.receive_report(&report, now_ms)
            }
            _ => self.triage.receive_report(&report, now_ms),
        })
    }

    fn adopt_heartbeat(&mut self, heartbeat: &Heartbeat) {
        // After a step of the clock, the times of our own deliveries may look like a predecessor's.
        if heartbeat.instance.as_deref() == Some(&self.other_observers.own) {
            // Store the position, as the next process could repeat the end of such an escalation.
            self.has_changes |=
                heartbeat.deliveries.iter().any(|it| it.unacknowledged_ms.is_some());
            return;
        }
        let mut router = Router::new(&self.config, &mut self.triage, &mut self.receivers);
        let queue = &self.hub.publish_queue;
        self.catch_up.adopt_heartbeat(heartbeat, self.started_ms, &mut router, queue);
    }

    /// Applies the removal or the rename of a host.
    fn apply_removal(&mut self, removal: &Removal) {
        if let Some(successor) = &removal.successor {
            if self.config.needs_first_host() {
                self.triage.episodes.keep_first_host(&removal.host);
            }
            self.triage.rename_host(&removal.host, successor);
            self.receivers.rename_host(&removal.host, successor);
        }
        self.hub.summaries.apply_removal(removal);
        self.hub.missed.apply_removal(removal);
    }

    /// Sends the summaries that are due. The observer was down for `absence_ms` since the last
    /// call.
    pub(super) fn summarize(&mut self, input: Option<&SummaryInput>, absence_ms: u64, now_ms: u64) {
        let summaries = &mut self.hub.summaries;
        summaries.update_ledgers(&self.config, absence_ms, now_ms);
        let Some(input) = input else { return };
        summaries.close_due(&self.config, input, &self.triage, self.started_ms, now_ms);
        let due = summaries.take_ready(&self.config, input, self.started_ms, now_ms);
        for (channel, notification) in due {
            self.receivers.add_summary(channel, &notification);
        }
    }

    /// Adjusts running waits and silences after our clock was set to `now_ms`.
    pub(super) fn shift_clock(&mut self, step: &ClockStep, now_ms: u64) {
        self.triage.episodes.shift_waits(step.by_ms, now_ms);
        self.triage.silences.shift(step, now_ms);
        self.started_ms = self.started_ms.saturating_add_signed(step.by_ms);
        self.has_changes = true;
    }
}

/// The alerts about the hub, which the notifier raises itself. See [`hub_alerts`].
impl Notifier {
    pub(super) fn evaluate_broker(
        &mut self,
        state: BrokerState,
        hold_ms: Option<u64>,
        now_ms: u64,
    ) {
        let alert = self.hub.alerts.evaluate_broker(state, hold_ms, &self.triage.episodes, now_ms);
        self.announce(alert, now_ms);
    }

    pub(super) fn evaluate_storage(
        &mut self,
        disk: Option<Disk>,
        displaced: &[FallbackReason],
        now_ms: u64,
    ) {
        let alert = self.hub.alerts.evaluate_disk(disk, now_ms);
        self.announce(alert, now_ms);
        let alert = self.hub.alerts.evaluate_databases(displaced, now_ms);
        self.announce(alert, now_ms);
    }

    pub(super) fn evaluate_certificates(
        &mut self,
        problem: Option<&CertificateProblem>,
        now_ms: u64,
    ) {
        let alert = self.hub.alerts.evaluate_certificates(problem, now_ms);
        self.announce(alert, now_ms);
    }

    pub(super) fn evaluate_heartbeat(&mut self, calls: &Calls, now_ms: u64) {
        let calls = self.config.heartbeat.as_ref().map(|_| calls);
        let alert = self.hub.alerts.evaluate_heartbeat(calls, now_ms);
        self.announce(alert, now_ms);
    }

    pub(super) fn set_restart_advice(&mut self, advice: Option<String>) {
        self.hub.alerts.restart_advice = advice;
    }

    fn evaluate_observers(&mut self, heartbeat: &Heartbeat, now_ms: u64) {
        if let Some(count) = self.other_observers.receive(heartbeat.instance.as_deref(), now_ms) {
            let alerts = self.hub.alerts.evaluate_observers(&count, &self.triage.episodes, now_ms);
            self.announce(alerts, now_ms);
        }
    }

    pub(super) fn clear_orphans(&mut self, now_ms: u64) {
        let ends = self.hub.alerts.clear_orphans(&self.triage, now_ms);
        self.announce(ends, now_ms);
    }

    fn clear_channel_alerts(&mut self, now_ms: u64) {
        let ends = self.hub.alerts.clear_channel_alerts(&self.config, &self.receivers, now_ms);
        self.announce(ends, now_ms);
    }

    /// Raises an alert for each channel that keeps failing. Call this only after the stream has
    /// been read, as an earlier process may already have raised such an alert.
    fn raise_channel_alerts(&mut self, now_ms: u64) {
        for channel in 0..self.config.channels.len() {
            let alert = self.hub.alerts.raise_channel_alert(channel, &self.receivers, now_ms);
            if alert.is_some() {
                self.announce(alert, now_ms);
                // Route the hub's other alerts again, as they may have gone only to the channel
                // that has now failed.
                let raised = self.hub.alerts.raised().to_vec();
                self.router().route_to_missing_receivers(raised, &[]);
            }
        }
    }

    /// Notifies of `alerts` at once, and queues them for the stream.
    fn announce(&mut self, alerts: impl IntoIterator<Item = AlertMessage>, now_ms: u64) {
        for alert in alerts {
            self.hub.publish_queue.push(alert.clone());
            self.process_alert(alert, None, now_ms);
        }
    }

    /// The next alert that the notifier must publish.
    pub(super) fn unpublished(&self) -> Option<&AlertMessage> {
        self.hub.publish_queue.next(&self.triage.episodes)
    }

    /// Records that the broker has confirmed `alert`.
    pub(super) fn confirm(&mut self, alert: &AlertMessage) {
        self.hub.publish_queue.confirm(alert);
    }
}

/// Start, reload and status.
impl Notifier {
    pub(super) fn open(
        config: Arc<Config>,
        location: &Location,
        now_ms: u64,
    ) -> Result<Self, OpenError> {
        // The metric must be exported before there is anything to count.
        LazyLock::force(&SKIPPED_SILENCES);
        let (store, Restored { mut triage, receivers: stored, hub, position }) =
            Store::open(location, now_ms)?;
        let mut receivers = Receivers::new(&config);
        let upgraded = receivers.restore(stored, &mut triage.episodes);
        triage.episodes.shift_waits(0, now_ms);
        let mut notifier = Self {
            catch_up: CatchUp::new(receivers.last_attempt_ms().max(triage.since_ms)),
            other_observers: OtherObservers::new(now_ms),
            config,
            triage,
            receivers,
            hub,
            store,
            started_ms: now_ms,
            position,
            unstored_reports: 0,
            has_changes: true,
            routine_since_ms: None,
            invalid_messages: 0,
            has_logged_silence_limit: false,
            routing_time: metrics::handler("route"),
            alert_lag: metrics::alert_lag(),
        };
        notifier.apply_config(&upgraded, now_ms);
        notifier.receivers.resend_in_flight();
        // Store at once, in case the process is killed right away. Only alerts from after the first
        // start are notified, so losing that time would make the next start skip some.
        notifier
            .store()
            .map_err(|source| OpenError::Sqlite { location: location.clone(), source })?;
        Ok(notifier)
    }

    /// Switches to `config`. A receiver that stays keeps its outbox and its status. Call
    /// [`take_notifications`](Self::take_notifications) first, as the indexes of receivers change.
    pub(super) fn reconfigure(&mut self, config: Arc<Config>, now_ms: u64) {
        self.receivers.reconfigure(&config, &mut self.triage.episodes);
        self.config = config;
        self.apply_config(&[], now_ms);
        self.has_changes = true;
    }

    /// Brings the active alerts in line with the current receivers and routes. `upgraded` has the
    /// indexes of the receivers whose state was stored in an older format.
    fn apply_config(&mut self, upgraded: &[usize], now_ms: u64) {
        self.triage.incidents.receivers.clear();
        for receiver in &self.config.receivers {
            // Retry the alerts that the receiver has refused, as its settings may have been
            // corrected.
            self.triage.episodes.retry_refused(&receiver.key, |_| true);
            if self.config.channels[receiver.channel].sender.keeps_incidents_open() {
                self.triage.incidents.receivers.push(receiver.key.clone());
            }
        }
        // Clear the alerts about failing channels that are now gone or unused, before the active
        // alerts are routed below. Otherwise new receivers would be notified of them.
        self.clear_channel_alerts(now_ms);
        let active = self.triage.episodes.all_current();
        self.router().withdraw_unrouted(&active);
        self.router().route_to_missing_receivers(active, upgraded);
    }

    /// See [`Receivers::take_status_change`].
    pub(super) fn take_status_change(&mut self) -> bool {
        self.receivers.take_status_change()
    }

    /// See [`Receivers::can_notify`].
    pub(super) fn can_notify(&self) -> bool {
        self.receivers.can_notify()
    }

    /// See [`Receivers::take_heartbeat`].
    pub(super) fn take_heartbeat(&mut self) -> Heartbeat {
        let mut heartbeat = self.receivers.take_heartbeat();
        heartbeat.uptime_requests = self.hub.summaries.uptime_requests();
        heartbeat.instance = Some(self.other_observers.own.clone().into());
        heartbeat
    }

    /// Why the state is in memory instead of its file, if it is.
    pub(super) const fn displaced(&self) -> Option<&FallbackReason> {
        self.store.state.fallback_reason()
    }

    /// See [`State::return_to_file`](resources_store::State::return_to_file).
    pub(super) fn return_to_file(&mut self, now: Instant) {
        self.store.state.return_to_file(now);
    }

    #[cfg(feature = "test-support")]
    pub(super) fn awaits_uptime(&self) -> bool {
        !self.hub.summaries.uptime_requests().is_empty()
    }

    #[cfg(feature = "test-support")]
    pub(super) fn has_in_flight(&self) -> bool {
        self.receivers.iter().any(|receiver| !receiver.outbox.in_flight().is_empty())
    }

    /// Logs how many messages and silences were skipped since the last call.
    pub(super) fn log_summary(&mut self) {
        let invalid = std::mem::take(&mut self.invalid_messages);
        if invalid > 0 {
            tracing::warn!(invalid, "skipped {invalid} messages that are not alerts");
        }
        let skipped = self.triage.silences.take_dropped();
        SKIPPED_SILENCES.inc_by(skipped);
        if skipped > 0 && !std::mem::replace(&mut self.has_logged_silence_limit, true) {
            tracing::warn!(
                "the limit of {MAX_SILENCES} silences is reached, so a new one has no effect and \
                 its alerts are sent; end some of the others"
            );
        }
    }
}

#[cfg(test)]
mod tests;
