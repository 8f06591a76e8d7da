//! Sends the notifications of one receiver, retries, and rejects what cannot be sent.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use resources_core::bus::{Backoff, PublishError, Publisher};
use resources_core::contract::Topic;
use resources_core::service::now_ms;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

use super::message::{as_json, message};
use super::metrics::ChannelMetrics;
use super::notification::Notification;
use super::outbox::InFlight;
use super::sender::{FailureKind, Retry, SendError, Sender, Sent};
use super::{Channel, Config, Mode};

/// Waits between attempts double from the first to the longest.
const FIRST_WAIT: Duration = Duration::from_secs(1);
const MAX_WAIT: Duration = Duration::from_secs(60);

/// How long an attempt may go on when the service stops.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);

/// A receiver keeps failing when attempts have failed for this long.
const LASTING: Duration = Duration::from_secs(20);

/// It also does when it asks for a pause of this length, during which nobody is notified.
const LASTING_PAUSE: Duration = Duration::from_secs(5 * 60);

/// How long rejecting a notification may hold up the next one. The broker may be away.
const REJECT_TIMEOUT: Duration = Duration::from_secs(10);

/// How an attempt reaches its receiver, and the clock for its text. The simulation has its own.
pub(super) trait Transport: Clone + Send + Sync + 'static {
    fn now_ms(&self) -> u64;

    /// See [`Sender::send`].
    fn send(
        &self,
        sender: &Sender,
        notification: &Notification,
        address: usize,
        publisher: &Publisher,
    ) -> impl Future<Output = Result<Sent, SendError>> + Send;
}

/// The real servers, programs and clock.
#[derive(Clone)]
pub(super) struct Network;

impl Transport for Network {
    fn now_ms(&self) -> u64 {
        now_ms()
    }

    async fn send(
        &self,
        sender: &Sender,
        notification: &Notification,
        address: usize,
        publisher: &Publisher,
    ) -> Result<Sent, SendError> {
        sender.send(notification, address, publisher).await
    }
}

/// The report of a worker to the notifier.
pub(super) enum DeliveryEvent {
    /// The notification is retried.
    Failed {
        cause: String,
        is_lasting: bool,
    },
    Settled(Settled),
}

/// An attempt to send that failed.
pub(super) struct FailedAttempt {
    pub(super) receiver: usize,
    /// Without any secret.
    pub(super) cause: String,
    /// Whether the receiver keeps failing, rather than for a moment.
    pub(super) is_lasting: bool,
}

/// A notification that was sent or rejected. Its outbox deletes it, so that it is not sent twice.
pub(super) struct Settled {
    pub(super) id: Box<str>,
    /// `None` when all of it was delivered.
    pub(super) undelivered: Option<Undelivered>,
}

/// The alerts of a notification that were rejected.
#[derive(Debug, Default)]
pub(super) struct Undelivered {
    /// Their places in its list.
    pub(super) listed: BTreeSet<usize>,
    /// Whether those that it only counts are among them.
    pub(super) not_listed: bool,
    pub(super) resend_policy: ResendPolicy,
    /// Why the last of them was rejected.
    pub(super) cause: String,
}

/// When rejected alerts are sent again, if they are still raised.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum ResendPolicy {
    /// The receiver was away.
    Soon,
    /// It refused them.
    #[default]
    AfterPause,
    /// Its service or the rules file wants no retry.
    Seldom,
    /// A program that fails may have done its work, such as a restart: it is not run for as long as
    /// an alert lasts, and it is run for the end.
    Never,
}

/// The service stops before a notification is settled, which is then sent again at the next start. Or
/// its receiver was removed.
struct Stopped;

/// The settings of one receiver.
#[derive(Debug, Clone)]
pub(super) struct Assignment {
    pub(super) config: Arc<Config>,
    /// The index of the receiver.
    pub(super) receiver: usize,
}

impl Assignment {
    fn channel(&self) -> &Channel {
        self.config.channel_of(self.receiver)
    }
}

/// Sends the notifications of one receiver. Each has a worker of its own, so that one that hangs
/// delays no other.
///
/// It lives through reloads, so that no attempt is cut off and made twice: the next attempt has the
/// new settings.
pub(super) struct DeliveryWorker<T> {
    pub(super) transport: T,
    /// Names it in its outcomes. The index of its receiver may change.
    pub(super) number: u64,
    /// Closed when the receiver is removed.
    pub(super) assignment: watch::Receiver<Assignment>,
    pub(super) mode: Mode,
    /// For reactions that publish, and for rejecting. Isolated from the publisher of alerts, which
    /// must not wait when the broker refuses either.
    pub(super) publisher: Publisher,
    pub(super) delivery_events: mpsc::Sender<(u64, DeliveryEvent)>,
    pub(super) metrics: ChannelMetrics,
    /// The receiver asked not to be called before this.
    pub(super) not_before: Mutex<Option<Instant>>,
    pub(super) stop: CancellationToken,
}

impl<T: Transport> DeliveryWorker<T> {
    /// Sends notifications until `stop`, as many at a time as the reaction allows.
    pub(super) async fn run(self, mut notifications: mpsc::Receiver<InFlight>) {
        let mut sending = FuturesUnordered::new();
        loop {
            let has_capacity = sending.len() < self.assigned().channel().limits.parallel;
            tokio::select! {
                biased;
                () = self.stop.cancelled() => break,
                Some(()) = sending.next() => {}
                next = notifications.recv(), if has_capacity => match next {
                    Some(outgoing) if !self.is_removed() => sending.push(self.deliver(outgoing.notification)),
                    _ => break,
                },
            }
        }
        while sending.next().await.is_some() {}
    }

    fn assigned(&self) -> Assignment {
        self.assignment.borrow().clone()
    }

    fn for_attempt(&self, notification: &Notification) -> Notification {
        self.assigned().config.timed(notification, self.transport.now_ms())
    }

    fn is_removed(&self) -> bool {
        self.assignment.has_changed().is_err()
    }

    /// Sends one notification or rejects it. When the service stops before that, it is sent again
    /// at the next start.
    async fn deliver(&self, notification: Notification) {
        let settle = async {
            if self.mode == Mode::DryRun {
                self.log_only(&notification);
                return Ok(None);
            }
            self.send_or_reject(&notification).await
        };
        let stopped = async {
            self.stop.cancelled().await;
            sleep(STOP_TIMEOUT).await;
        };
        let outcome = tokio::select! {
            outcome = settle => outcome,
            () = stopped => Err(Stopped),
        };
        if let Ok(undelivered) = outcome {
            let settled = Settled { id: notification.id, undelivered };
            // The receiver outlives all workers.
            self.delivery_events.send((self.number, DeliveryEvent::Settled(settled))).await.ok();
        }
    }

    fn log_only(&self, notification: &Notification) {
        let assigned = self.assigned();
        let Channel { name, sender, .. } = assigned.channel();
        tracing::info!(
            reaction = &**name,
            notification = &*notification.id,
            count = notification.group.count,
            "dry run: notification channel {name} would notify {}: {}",
            sender.target(),
            self.for_attempt(notification).without_log_lines().text().replace('\n', "; "),
        );
    }

    /// Sends a notification, in several parts if it is too long for the receiver. Rejects what
    /// cannot be sent, and returns that.
    async fn send_or_reject(&self, whole: &Notification) -> Result<Option<Undelivered>, Stopped> {
        let total = whole.alerts.len();
        let (mut from, mut max, mut undelivered) = (0, total, Undelivered::default());
        loop {
            let assigned = self.assigned();
            let (config, Channel { sender, retry_for, .. }) =
                (&assigned.config, assigned.channel());
            let part =
                |listed| self.for_attempt(&whole.part(listed, config.dashboard_url.as_ref()));
            let mut count = max.min(total - from);
            while count > 1 && !sender.fits(&part(from..from + count)) {
                count -= count.div_ceil(8);
            }
            let mut listed = from..from + count;
            match self.send(&part(listed.clone())).await? {
                Ok(()) => {}
                Err((error, _)) if error.retry == Retry::WithFewerAlerts && count > 1 => {
                    max = count.div_ceil(2);
                    continue;
                }
                Err((error, attempts)) => {
                    // One alert may be refused for what it holds. With two in a row all would be.
                    let follows_refusal =
                        undelivered.listed.last().is_some_and(|at| at + 1 == from);
                    if error.retry != Retry::WithFewerAlerts || follows_refusal {
                        listed.end = total;
                    }
                    self.reject(&part(listed.clone()), &error.cause, attempts).await?;
                    undelivered.listed.extend(listed.clone());
                    undelivered.not_listed = listed.end == total;
                    undelivered.resend_policy = match error.retry {
                        _ if matches!(sender, Sender::Exec(_))
                            && error.kind != FailureKind::ProgramStart =>
                        {
                            ResendPolicy::Never
                        }
                        _ if retry_for.is_zero() => ResendPolicy::Seldom,
                        Retry::Later | Retry::After(_) => ResendPolicy::Soon,
                        Retry::WithFewerAlerts => ResendPolicy::AfterPause,
                        Retry::Never => ResendPolicy::Seldom,
                    };
                    undelivered.cause = error.cause;
                }
            }
            from = listed.end;
            if from == total {
                let has_any = undelivered.not_listed || !undelivered.listed.is_empty();
                return Ok(has_any.then_some(undelivered));
            }
        }
    }

    /// Tries until the notification is sent, fails permanently, or `retry_for` is over. That time
    /// starts again with the service, and does not depend on the clock of the machine. An error
    /// comes with the number of attempts.
    async fn send(
        &self,
        notification: &Notification,
    ) -> Result<Result<(), (SendError, u32)>, Stopped> {
        let mut assignment = self.assignment.clone();
        let not_before = || self.not_before.lock().unwrap_or_else(PoisonError::into_inner);
        let begun = Instant::now();
        let mut backoff = Backoff::new(FIRST_WAIT, MAX_WAIT).unwrap_or_default();
        let (mut attempts, mut next) = (0, None);
        loop {
            if self.is_removed() {
                return Err(Stopped);
            }
            let assigned = assignment.borrow_and_update().clone();
            let Channel { name, sender, retry_for, is_from_dashboard, .. } = assigned.channel();
            let address = assigned.config.receivers[assigned.receiver].address;
            let wait_until = next.max(*not_before()).filter(|until| *until > Instant::now());
            if let Some(until) = wait_until {
                tokio::select! {
                    () = self.stop.cancelled() => return Err(Stopped),
                    () = sleep_until(until) => {}
                    // The settings may have been corrected.
                    _ = assignment.changed() => next = None,
                }
                // Another notification may have been put off meanwhile.
                continue;
            }
            // Its text grows once it is late.
            let timed = self.for_attempt(notification);
            if timed.alerts.len() > 1 && !sender.fits(&timed) {
                let error =
                    SendError::permanent(FailureKind::TooLong, "the notification is too long");
                return Ok(Err((SendError { retry: Retry::WithFewerAlerts, ..error }, attempts)));
            }
            attempts += 1;
            self.metrics.retries.inc_by(u64::from(attempts > 1));
            let error = match self.transport.send(sender, &timed, address, &self.publisher).await {
                Ok(sent) => {
                    self.metrics.sent.inc();
                    if let Some(pause) = sent.pause {
                        *not_before() = Some(Instant::now() + pause);
                    }
                    tracing::info!(
                        reaction = &**name,
                        notification = &*notification.id,
                        trace_id = notification.trace_id(),
                        count = notification.group.count,
                        attempts,
                        "notification channel {name} sent a notification of {} alerts: {}",
                        notification.group.count,
                        sent.how,
                    );
                    return Ok(Ok(()));
                }
                // A server may quote the log lines that it refuses, and other channels get the cause.
                Err(error)
                    if *is_from_dashboard || (timed.has_log_lines() && sender.has_server()) =>
                {
                    SendError { cause: error.kind.short_reason(), ..error }
                }
                Err(error) => error,
            };
            if let Retry::After(wait) = error.retry {
                *not_before() = Some(Instant::now() + wait);
            }
            // This failure says nothing about settings that changed during the attempt.
            if assignment.has_changed().unwrap_or(true) && !retry_for.is_zero() {
                continue;
            }
            let elapsed = begun.elapsed();
            if !error.is_temporary() || elapsed >= *retry_for {
                return Ok(Err((error, attempts)));
            }
            let (cause, is_lasting) = (error.cause.clone(), is_lasting(&error, elapsed));
            self.delivery_events
                .send((self.number, DeliveryEvent::Failed { cause, is_lasting }))
                .await
                .ok();
            if attempts == 1 {
                tracing::warn!(
                    reaction = &**name,
                    notification = &*notification.id,
                    trace_id = notification.trace_id(),
                    "notification channel {name} failed and is retried: {error}"
                );
            }
            // The last attempt comes when `retry_for` is over, and not long before.
            let left = retry_for.saturating_sub(elapsed).max(FIRST_WAIT);
            next = Some(Instant::now() + backoff.next_wait().min(left));
        }
    }

    /// Puts a notification into the rejected queue, unless the bus is closed first.
    async fn reject(
        &self,
        notification: &Notification,
        cause: &str,
        attempts: u32,
    ) -> Result<(), Stopped> {
        let name = &self.assigned().channel().name.clone();
        let tries = if attempts == 1 { "1 try" } else { &format!("{attempts} tries") };
        let reason = format!("notification channel {name} failed after {tries}: {cause}");
        let message = Topic::new(&format!("{name}.notification"))
            .map_err(|error| error.to_string())
            .and_then(|topic| message(topic, &notification.clone().without_log_lines(), as_json));
        let rejected = match message {
            Ok(message) => {
                match timeout(REJECT_TIMEOUT, self.publisher.reject_message(&message, &reason))
                    .await
                {
                    Ok(Err(PublishError::Closed)) => {
                        tracing::warn!(
                            reaction = &**name,
                            notification = &*notification.id,
                            trace_id = notification.trace_id(),
                            "{reason}; the notification is sent again at the next start, as the bus was \
                         closed before it could be rejected"
                        );
                        return Err(Stopped);
                    }
                    Ok(outcome) => outcome.map_err(|error| error.to_string()),
                    Err(_) => Err("the broker does not confirm it".to_owned()),
                }
            }
            Err(error) => Err(error),
        };
        self.metrics.rejected.inc();
        let fate = match rejected {
            Ok(()) => "is in the rejected queue".to_owned(),
            Err(error) => format!("is lost, as it cannot be rejected: {error}"),
        };
        tracing::error!(
            reaction = &**name,
            notification = &*notification.id,
            trace_id = notification.trace_id(),
            attempts,
            "{reason}; the notification {fate}"
        );
        Ok(())
    }
}

/// Whether a receiver keeps failing that has answered with `error` after failing for `elapsed`. A
/// refused login or address does not mend itself.
fn is_lasting(error: &SendError, elapsed: Duration) -> bool {
    error.kind.is_misconfiguration()
        || elapsed >= LASTING
        || matches!(error.retry, Retry::After(pause) if pause >= LASTING_PAUSE)
}

#[cfg(test)]
mod tests;
