//! Router, outboxes and store together: decides which notifications follow from alerts, and stores
//! them, one step at a time.

mod outdated;
mod own_alerts;
mod resend;
mod routing;
mod status;
mod store;
mod summaries;

use std::collections::HashSet;
use std::sync::{Arc, LazyLock};
use std::time::Instant;

use resources_core::bus::{Delivery, Position, Start};
use resources_core::contract::{
    Acknowledgement, AlertDelivery, AlertMessage, AlertState, Kind, Rejection, Removal, Report,
    ReportMessage, RoutingKey, SilenceMessage, TraceParent,
};
use resources_core::telemetry::{Span, metrics};
use resources_store::{Displaced, Location, OpenError, is_new_stream};

use self::own_alerts::OwnAlerts;
use self::resend::Resend;
pub(super) use self::status::Status;
pub(crate) use self::store::REPAIR;
use resources_model::zone::Zone;

use self::store::{Restored, Store, StoredReceiver};
use super::Config;
use super::metrics::{ChannelMetrics, SKIPPED_SILENCES};
use super::outbox::{InFlight, Outbox};
use super::triage::{Beginning, MAX_SILENCES, NotifiedAlert, Triage};
use crate::engine_event::Traced;

/// Most reports that are read again after a restart: ten minutes of heartbeats. A report that changes
/// nothing is not worth a synchronous write.
const MAX_UNSTORED_REPORTS: u32 = 40;

/// Decides which reactions are notified of an alert, and stores that before anything is sent.
#[derive(Debug)]
pub(super) struct Notifier {
    config: Arc<Config>,
    triage: Triage,
    store: Store,
    /// One for each receiver, in the order of the configuration.
    receivers: Vec<ReceiverState>,
    own: OwnAlerts,
    started_ms: u64,
    /// The state knows of no attempt after this time.
    last_attempt_ms: u64,
    /// The ids of active alerts to publish again.
    to_republish: Vec<Box<str>>,
    /// Those of which the stream has no current copy yet.
    republished: HashSet<Box<str>>,
    /// Deliveries of an earlier process that the stream has recorded before their alerts.
    early_deliveries: Vec<AlertDelivery>,
    /// Since when the broker has a problem, and which.
    broker_problem: Option<(u64, Box<str>)>,
    /// Deliveries that no heartbeat has reported yet.
    deliveries: Vec<AlertDelivery>,
    /// When the next alert takes a waiting route.
    escalation_ms: Option<u64>,
    /// Whether a target began or stopped to fail or to work.
    has_status_change: bool,
    /// One for each reaction.
    metrics: Vec<ChannelMetrics>,
    /// The last message that was received.
    position: Option<Position>,
    unstored_reports: u32,
    /// Notifications that are not given to their receiver yet, with its index.
    notifications: Vec<(usize, InFlight)>,
    /// Messages since the last summary that are not alerts.
    invalid: u64,
    /// Whether it was logged that there is no room for silences.
    has_logged_full: bool,
    /// How long routing a message takes, and how late it is.
    route: metrics::Histogram,
    lag: metrics::Histogram,
    has_changes: bool,
}

#[derive(Debug, Default)]
struct ReceiverState {
    outbox: Outbox,
    status: Status,
    /// Whether one of these two is to be stored.
    has_changes: bool,
    resend: Resend,
}

impl Notifier {
    pub(super) fn open(
        config: Arc<Config>,
        location: &Location,
        now_ms: u64,
    ) -> Result<Self, OpenError> {
        // Registered before there is anything to count.
        LazyLock::force(&SKIPPED_SILENCES);
        let (store, Restored { triage, receivers, own, position }) = Store::open(location, now_ms)?;
        let mut notifier = Self {
            receivers: config.receivers.iter().map(|_| ReceiverState::default()).collect(),
            own,
            started_ms: now_ms,
            last_attempt_ms: 0,
            to_republish: Vec::new(),
            republished: HashSet::new(),
            early_deliveries: Vec::new(),
            broker_problem: None,
            deliveries: Vec::new(),
            escalation_ms: None,
            has_status_change: false,
            metrics: config.channels.iter().map(|one| ChannelMetrics::of(&one.name)).collect(),
            config,
            triage,
            store,
            position,
            unstored_reports: 0,
            notifications: Vec::new(),
            invalid: 0,
            has_logged_full: false,
            route: metrics::handler("route"),
            lag: metrics::alert_lag(),
            has_changes: true,
        };
        let mut upgraded = Vec::new();
        for (key, stored) in receivers {
            notifier.restore(&key, &stored, &mut upgraded);
        }
        let attempts = notifier.receivers.iter().filter_map(|state| state.status.last_attempt_ms());
        notifier.last_attempt_ms = attempts.fold(notifier.triage.since_ms, u64::max);
        notifier.triage.shift_waits(0, now_ms);
        notifier.apply_config(&upgraded, now_ms);
        // These are sent again: whether they were delivered is not known.
        for (index, state) in notifier.receivers.iter().enumerate() {
            let unsettled = state.outbox.in_flight().iter().cloned();
            notifier.notifications.extend(unsettled.map(|notification| (index, notification)));
        }
        // Stores since when alerts are sent, whatever ends the process from now on.
        notifier
            .store()
            .map_err(|source| OpenError::Sqlite { location: location.clone(), source })?;
        Ok(notifier)
    }

    /// Notifies by `config` from now on. A receiver that stays keeps its outbox and its status.
    /// The notifications of [`take_notifications`](Self::take_notifications) must have been taken.
    pub(super) fn reconfigure(&mut self, config: Arc<Config>, now_ms: u64) {
        let former = std::mem::replace(&mut self.config, config);
        let states = self.config.receivers.iter().map(|_| ReceiverState::default()).collect();
        let states = std::mem::replace(&mut self.receivers, states);
        self.metrics.iter().for_each(|metrics| metrics.waiting.set(0));
        self.metrics =
            self.config.channels.iter().map(|one| ChannelMetrics::of(&one.name)).collect();
        for (receiver, ReceiverState { outbox, status, .. }) in former.receivers.iter().zip(states)
        {
            let stored = StoredReceiver { outbox, status: Some(status) };
            self.restore(&receiver.key, &stored, &mut Vec::new());
        }
        self.apply_config(&[], now_ms);
        (self.has_changes, self.has_status_change) = (true, true);
    }

    /// Brings the router up to date with the receivers and routes.
    fn apply_config(&mut self, upgraded: &[usize], now_ms: u64) {
        self.triage.incidents.receivers.clear();
        for (index, receiver) in self.config.receivers.iter().enumerate() {
            // Its settings may have been mended.
            self.triage.retry_refused(&receiver.key, |_| true);
            if self.config.channel_of(index).sender.keeps_incidents_open() {
                self.triage.incidents.receivers.push(receiver.key.clone());
            }
        }
        // New receivers are not notified of the failure of a reaction that is gone or has no route.
        self.clear_channel_alerts(now_ms);
        self.offer(self.triage.all_raised(), upgraded);
    }

    /// Takes what is stored under `key`, and notes the receivers that are `upgraded` from an older
    /// format. Format 1 had one outbox for all receivers of a reaction.
    fn restore(&mut self, key: &str, stored: &StoredReceiver, upgraded: &mut Vec<usize>) {
        let StoredReceiver { outbox, status } = stored;
        let (mut is_used, mut is_kept) = (false, false);
        for (index, receiver) in self.config.receivers.iter().enumerate() {
            let state = &mut self.receivers[index];
            let is_own = *receiver.key == *key;
            let is_former =
                status.is_none() && *self.config.channels[receiver.channel].name == *key;
            if is_own || is_former {
                (state.outbox, state.has_changes) = (outbox.clone(), true);
                state.status = status.clone().unwrap_or_default();
                upgraded.extend(status.is_none().then_some(index));
                is_used = true;
                is_kept |= is_own;
            }
        }
        let count = outbox.alert_count();
        if !is_used && count > 0 {
            tracing::warn!(
                reaction = key,
                count,
                "notification channel {key} is no longer in the rules file: its {count} unsent \
                 alerts are dropped"
            );
        }
        if !is_kept {
            // A later receiver with this key lacks these alerts.
            for number in outbox.unsettled() {
                self.triage.not_delivered(key, number, |_| true, Beginning::Due);
            }
            self.store.delete_outbox(key);
        }
    }

    pub(super) const fn displaced(&self) -> Option<&Displaced> {
        self.store.state.displaced()
    }

    /// See [`State::return_to_file`](resources_store::State::return_to_file).
    pub(super) fn return_to_file(&mut self, now: Instant) {
        self.store.state.return_to_file(now);
    }

    /// From where to read the stream.
    pub(super) fn start(&self) -> Start {
        self.position.map_or(Start::First, Start::After)
    }

    /// Receives one message of the stream of alerts.
    pub(super) fn receive(&mut self, delivery: &Delivery, now_ms: u64) {
        if is_new_stream(self.position, delivery.offset) {
            self.republish();
        }
        self.position = delivery.position().or(self.position);
        let (topic, body) = (&*delivery.topic, &*delivery.body);
        self.unstored_reports += u32::from(topic == Report::KEY);
        self.has_changes |= topic != Report::KEY || self.unstored_reports >= MAX_UNSTORED_REPORTS;
        let kind = topic.parse::<RoutingKey>().map(|key| key.kind);
        let (begun, span) = (Instant::now(), Span::after(delivery.trace));
        let mut routed = Vec::new();
        let received = match kind {
            Ok(Kind::Alert) => AlertMessage::decode(topic, body).map(|alert| {
                self.lag.observe(metrics::seconds_between(alert.timestamp_ms, now_ms));
                if alert.state == AlertState::Cleared {
                    self.remember_end(&alert);
                }
                self.adopt_own(&alert);
                self.check_republished(&alert);
                self.triage.alert(alert, Some(span.trace()), now_ms, &mut routed);
            }),
            Ok(Kind::Acknowledgement) => {
                Acknowledgement::decode(topic, body).map(|known| self.triage.acknowledge(&known))
            }
            Ok(Kind::Silence) => SilenceMessage::decode::<Zone>(topic, body)
                .map(|silence| self.triage.silence(silence, now_ms)),
            _ if topic == Report::KEY => self.receive_report(body, now_ms, &mut routed),
            _ => {
                self.invalid += 1;
                return;
            }
        };
        let error = received.as_ref().err().map(|rejection| rejection.kind().into());
        span.end_process(delivery, error);
        // `resources-web` rejects it.
        self.invalid += u64::from(received.is_err());
        self.add_routed(routed, now_ms);
        self.route.observe(begun.elapsed().as_secs_f64());
    }

    fn receive_report(
        &mut self,
        body: &[u8],
        now_ms: u64,
        routed: &mut Vec<NotifiedAlert>,
    ) -> Result<(), Rejection> {
        match ReportMessage::decode(body) {
            Ok(ReportMessage { alert_update: Some(update), .. }) => {
                self.triage.alert(*update, None, now_ms, routed);
            }
            Ok(ReportMessage { removal: Some(removal), .. }) => self.apply_removal(&removal),
            Ok(ReportMessage { report, sign_of_life, .. }) => {
                sign_of_life.iter().for_each(|heartbeat| self.adopt_deliveries(heartbeat));
                self.triage.report(&report, now_ms, routed);
            }
            Err(_) => self.triage.report(&Report::decode(body)?, now_ms, routed),
        }
        Ok(())
    }

    pub(super) fn apply_removal(&mut self, removal: &Removal) {
        if let Some(successor) = &removal.successor {
            if self.config.channels.iter().any(|it| it.sender.resend_every().is_some()) {
                self.triage.keep_first_host(&removal.host);
            }
            self.triage.rename(&removal.host, successor);
        }
        self.own.ledgers.values_mut().for_each(|ledger| ledger.apply_removal(removal));
        (self.own.has_changes, self.has_changes) = (true, true);
    }

    /// Our clock was moved by `by_ms` to `now_ms`.
    pub(super) fn shift_clock(&mut self, by_ms: i64, now_ms: u64) {
        self.triage.shift_waits(by_ms, now_ms);
        self.started_ms = self.started_ms.saturating_add_signed(by_ms);
    }

    /// Receives an alert from the judge, which may not have come through the stream.
    pub(super) fn receive_direct(&mut self, (mut alert, trace): Traced, now_ms: u64) {
        self.add_broker_problem(&mut alert);
        self.receive_alert(alert, trace, now_ms);
    }

    fn receive_alert(&mut self, alert: AlertMessage, trace: Option<TraceParent>, now_ms: u64) {
        let mut routed = Vec::new();
        self.triage.alert(alert, trace, now_ms, &mut routed);
        self.add_routed(routed, now_ms);
    }

    /// Releases what the silences held back that have ended by `now_ms`.
    fn end_silences(&mut self, now_ms: u64) {
        if self.triage.silences.due_ms().is_some_and(|due_ms| due_ms <= now_ms) {
            self.receivers.iter_mut().for_each(|state| state.resend.has_all_due = false);
        }
        let mut routed = Vec::new();
        self.triage.tick(now_ms, &mut routed);
        self.add_routed(routed, now_ms);
    }

    /// Does what is due at `now_ms`: ends silences, makes notifications of groups.
    pub(super) fn tick(&mut self, now_ms: u64) {
        self.has_changes |= self.triage.rewind_to_clock(now_ms);
        self.end_silences(now_ms);
        let mut routed = Vec::new();
        let waits_ms =
            self.config.routes.iter().map(|route| route.after_ms).filter(|ms| *ms > 0).collect();
        self.escalation_ms = self.triage.escalate(&waits_ms, self.started_ms, now_ms, &mut routed);
        self.add_routed(routed, now_ms);
        self.clear_channel_alerts(now_ms);
        self.raise_channel_alerts(now_ms);
        for index in 0..self.receivers.len() {
            self.add_due(index, now_ms);
            self.add_regular(index, now_ms);
            self.flush(index, now_ms);
        }
    }

    /// Forms the notifications that are due for the receiver with this index.
    fn flush(&mut self, index: usize, now_ms: u64) {
        let Self { config, triage, .. } = self;
        let (receiver, channel) = (&config.receivers[index], config.channel_of(index));
        let ReceiverState { outbox, has_changes, .. } = &mut self.receivers[index];
        outbox.hold(triage.reboot_wait_ms(&receiver.key, now_ms), |it| {
            triage.may_wait_for_reboot(it)
        });
        while let Some(outgoing) =
            outbox.flush(&channel.name, now_ms, &channel.limits, config.dashboard_url.as_ref())
        {
            let truncated = outgoing.notification.truncated.unwrap_or_default();
            self.metrics[receiver.channel].truncated.inc_by(truncated);
            self.notifications.push((index, outgoing.clone()));
            (*has_changes, self.has_changes) = (true, true);
        }
        for listed in outbox.in_flight().iter().flat_map(|outgoing| &outgoing.notification.alerts) {
            listed.is_over.set(triage.is_over(&listed.alert.id));
        }
    }

    /// When [`tick`](Self::tick) will have something to do, without another message.
    pub(super) fn due_ms(&self) -> Option<u64> {
        let outboxes = self.receivers.iter().enumerate();
        let due = outboxes.filter_map(|(index, state)| {
            state.outbox.due_ms(&self.config.channel_of(index).limits)
        });
        due.chain(self.triage.silences.due_ms()).chain(self.escalation_ms).min()
    }

    /// Stores all changes; to be called again when it fails.
    pub(super) fn store(&mut self) -> rusqlite::Result<()> {
        if !self.has_changes {
            return Ok(());
        }
        let outboxes = || self.config.receivers.iter().zip(&self.receivers);
        let changed = outboxes()
            .filter(|(_, state)| state.has_changes)
            .map(|(receiver, state)| (&*receiver.key, &state.outbox, &state.status));
        self.store.write(&mut self.triage, changed, &mut self.own, self.position)?;
        for (channel, metrics) in self.metrics.iter().enumerate() {
            let own = outboxes().filter(|(receiver, _)| receiver.channel == channel);
            let waiting = own.map(|(_, state)| state.outbox.alert_count()).max().unwrap_or(0);
            metrics.waiting.set(i64::try_from(waiting).unwrap_or(i64::MAX));
        }
        self.receivers.iter_mut().for_each(|state| state.has_changes = false);
        (self.has_changes, self.unstored_reports) = (false, 0);
        Ok(())
    }

    #[cfg(feature = "test-support")]
    pub(super) fn has_in_flight(&self) -> bool {
        self.receivers.iter().any(|state| !state.outbox.in_flight().is_empty())
    }

    /// Takes the notifications that are stored and not given to their receiver yet.
    pub(super) fn take_notifications(&mut self) -> Vec<(usize, InFlight)> {
        std::mem::take(&mut self.notifications)
    }

    /// Logs how many messages were skipped since the last call.
    pub(super) fn log_summary(&mut self) {
        let invalid = std::mem::take(&mut self.invalid);
        if invalid > 0 {
            tracing::warn!(invalid, "skipped {invalid} messages that are not alerts");
        }
        let skipped = self.triage.silences.take_dropped();
        SKIPPED_SILENCES.inc_by(skipped);
        if skipped > 0 && !std::mem::replace(&mut self.has_logged_full, true) {
            tracing::warn!(
                "the limit of {MAX_SILENCES} silences is reached, so a new one has no effect and \
                 its alerts are sent; end some of the others"
            );
        }
    }
}

#[cfg(test)]
mod tests;
