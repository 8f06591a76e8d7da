//! Sends the notifications of one *receiver*, which is a notification channel or one address of an
//! email channel. These are the stages "deliver" and "retry" in `notifier`.
//!
//! A [`DeliveryWorker`] splits a notification that is too long, and retries each part until the
//! channel's `retry_for` is over. It *rejects* a part that cannot be delivered, which means that it
//! puts it into the broker's queue `resources.rejected`. Then it reports a [`DeliveryEvent`]. A
//! notification is *settled* once all of it is delivered or rejected.
//!
//! Whether an error is worth a retry is decided by the sender: for HTTP by `HttpResponse::retry` in
//! `sender/endpoint.rs`, and for email in `sender/email/smtp.rs`. `notifier/receiver.rs` decides
//! when rejected alerts that are still active go into a new notification.

mod event;
mod pool;
mod transport;

use std::sync::Mutex;
use std::time::Duration;

use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, TryFutureExt as _};
use resources_core::bus::{Backoff, PublishError, Publisher};
use resources_model::contract::Topic;
use resources_service::lock;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

pub(super) use self::event::{DeliveryEvent, FailedAttempt, ResendPolicy, Undelivered};
pub(super) use self::pool::DeliveryPool;
pub(super) use self::transport::{Network, Transport};
use super::Mode;
use super::config::{Channel, ReceiverConfig};
use super::message::{as_json, message};
use super::metrics::ChannelMetrics;
use super::notification::Notification;
use super::outbox::InFlight;
use super::sender::{FailureKind, Retry, SendError, Sender};

/// The wait between attempts doubles from `FIRST_WAIT` up to `MAX_WAIT`.
const FIRST_WAIT: Duration = Duration::from_secs(1);
const MAX_WAIT: Duration = Duration::from_secs(60);

/// How long an attempt may go on after the service was told to stop.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);

/// A receiver's failure counts as lasting, which raises an alert, once attempts have failed for
/// this long.
const LASTING_FAILURE: Duration = Duration::from_secs(20);

/// The failure also counts as lasting if the receiver asks for a pause this long, as nobody is
/// notified meanwhile.
const LASTING_PAUSE: Duration = Duration::from_secs(5 * 60);

/// How long rejecting a notification may hold up the next one. The broker may be down.
const REJECT_TIMEOUT: Duration = Duration::from_secs(10);

/// A notification was not settled, because its receiver was removed or the service stops. After a
/// stop it is sent again at the next start.
struct Stopped;

/// The last error of a notification that is no longer retried.
struct GaveUp {
    error: SendError,
    attempts: u32,
}

/// Sends the notifications of one receiver. Each receiver has its own worker, so that a receiver
/// that hangs delays no other.
///
/// A worker keeps running when the rules are reloaded. Restarting it would cut off an attempt that
/// may have succeeded, and the notification would be sent twice. The next attempt uses the new
/// settings. Only a new destination cuts an attempt off.
struct DeliveryWorker<T> {
    transport: T,
    /// Identifies the worker in its events. The index of its receiver may change with a reload.
    number: u64,
    /// The current settings. This `watch` channel closes when the receiver is removed.
    config: watch::Receiver<ReceiverConfig>,
    mode: Mode,
    /// Used by channels of the type `publish`, and to reject notifications. It has its own
    /// connection, so that alerts are not held up if the broker refuses one of those messages.
    publisher: Publisher,
    events: mpsc::Sender<(u64, DeliveryEvent)>,
    metrics: ChannelMetrics,
    /// The receiver has asked not to be called before this time.
    not_before: Mutex<Option<Instant>>,
    stop: CancellationToken,
}

impl<T: Transport> DeliveryWorker<T> {
    /// Sends notifications until `stop`, as many at a time as the channel allows.
    async fn run(self, mut notifications: mpsc::Receiver<InFlight>) {
        let mut sending = FuturesUnordered::new();
        loop {
            let has_capacity = sending.len() < self.current_config().channel().limits.parallel;
            tokio::select! {
                biased;
                () = self.stop.cancelled() => break,
                Some(()) = sending.next() => {}
                next = notifications.recv(), if has_capacity => match next {
                    Some(next) if !self.is_removed() => {
                        sending.push(self.deliver(next.notification));
                    }
                    _ => break,
                },
            }
        }
        while sending.next().await.is_some() {}
    }

    /// Sends or rejects one notification, and reports that it is settled.
    async fn deliver(&self, notification: Notification) {
        let stopping = async {
            self.stop.cancelled().await;
            sleep(STOP_TIMEOUT).await;
        };
        let result = tokio::select! {
            result = self.send_to_destination(&notification) => result,
            () = stopping => Err(Stopped),
        };
        if let Ok(settled) = result {
            self.report(settled).await;
        }
    }

    /// Sends a notification, and starts again whenever an edit changes the channel's destination.
    /// The notifier relies on a notification in flight to introduce its alerts there.
    async fn send_to_destination(&self, whole: &Notification) -> Result<DeliveryEvent, Stopped> {
        let mut config = self.config.clone();
        loop {
            let destination = config.borrow().channel().destination;
            let moved = config.wait_for(|it| it.channel().destination != destination).map_ok(drop);
            let undelivered = tokio::select! {
                biased;
                Ok(()) = moved => continue,
                result = self.send_in_parts(whole) => result?,
            };
            return Ok(DeliveryEvent::Settled { id: whole.id.clone(), destination, undelivered });
        }
    }

    /// Sends a notification, in several parts if it is too long for the receiver. Rejects the parts
    /// that cannot be sent, and returns their alerts.
    async fn send_in_parts(&self, whole: &Notification) -> Result<Option<Undelivered>, Stopped> {
        if self.mode == Mode::DryRun {
            self.log_dry_run(whole);
            return Ok(None);
        }
        let total = whole.alerts.len();
        let (mut from, mut max_count, mut undelivered) = (0, total, Undelivered::default());
        loop {
            let config = self.current_config();
            let (channel, dashboard_url) = (config.channel(), config.whole.dashboard_url.as_ref());
            let part = |listed| self.for_attempt(&whole.part(listed, dashboard_url));
            let mut count = max_count.min(total - from);
            while count > 1 && !channel.sender.fits(&part(from..from + count)) {
                count -= count.div_ceil(8);
            }
            let mut listed = from..from + count;
            if let Err(gave_up) = self.send_with_retries(&part(listed.clone())).await? {
                let is_about_content = gave_up.error.retry == Retry::WithFewerAlerts;
                if is_about_content && count > 1 {
                    max_count = count.div_ceil(2);
                    continue;
                }
                // If a single alert is refused for its content, only that alert is rejected. After
                // any other error, or after two refusals in a row, all remaining alerts are
                // rejected too, as they would fail as well.
                let is_second_refusal = undelivered.listed.last().is_some_and(|at| at + 1 == from);
                if !is_about_content || is_second_refusal {
                    listed.end = total;
                }
                self.reject(&part(listed.clone()), &gave_up).await?;
                undelivered.listed.extend(listed.clone());
                undelivered.not_listed = listed.end == total;
                undelivered.resend_policy = resend_policy(channel, &gave_up.error);
                undelivered.cause = gave_up.error.cause;
            }
            from = listed.end;
            if from == total {
                let has_any = undelivered.not_listed || !undelivered.listed.is_empty();
                return Ok(has_any.then_some(undelivered));
            }
        }
    }

    /// Tries until the notification is sent, fails permanently, or `retry_for` is over. `retry_for`
    /// starts anew with each process, and does not depend on the wall clock. The outer error means
    /// that the worker is ending, and the inner one that it has given up.
    async fn send_with_retries(
        &self,
        notification: &Notification,
    ) -> Result<Result<(), GaveUp>, Stopped> {
        let mut config_updates = self.config.clone();
        let begun = Instant::now();
        let mut backoff = Backoff::new(FIRST_WAIT, MAX_WAIT).unwrap_or_default();
        let (mut attempts, mut next_attempt) = (0, None);
        loop {
            if self.is_removed() {
                return Err(Stopped);
            }
            let config = config_updates.borrow_and_update().clone();
            let Channel { name, sender, retry_for, .. } = config.channel();
            let wait_until = next_attempt.max(*lock(&self.not_before));
            if let Some(until) = wait_until.filter(|until| *until > Instant::now()) {
                tokio::select! {
                    () = self.stop.cancelled() => return Err(Stopped),
                    () = sleep_until(until) => {}
                    // Retry at once after a reload, as the settings may have been corrected.
                    _ = config_updates.changed() => next_attempt = None,
                }
                // Check again, as the receiver may have asked for a further pause in response to
                // another request.
                continue;
            }

            // Check the length before each attempt: a delayed notification gains the remark "sent …
            // late", and may then no longer fit.
            let current = self.for_attempt(notification);
            if current.alerts.len() > 1 && !sender.fits(&current) {
                let error =
                    SendError::permanent(FailureKind::TooLong, "the notification is too long");
                let error = SendError { retry: Retry::WithFewerAlerts, ..error };
                return Ok(Err(GaveUp { error, attempts }));
            }
            attempts += 1;
            let Err(error) = self.attempt(&config, &current, attempts).await else {
                return Ok(Ok(()));
            };

            // If the settings have changed during the attempt, the failure says nothing about the
            // new ones, so retry at once.
            if config_updates.has_changed().unwrap_or(true) && !retry_for.is_zero() {
                continue;
            }
            let elapsed = begun.elapsed();
            if !error.is_temporary() || elapsed >= *retry_for {
                return Ok(Err(GaveUp { error, attempts }));
            }
            let (cause, is_lasting) = (error.cause.clone(), is_lasting(&error, elapsed));
            self.report(DeliveryEvent::Failed(FailedAttempt { cause, is_lasting })).await;
            if attempts == 1 {
                tracing::warn!(
                    reaction = &**name,
                    notification = &*notification.id,
                    trace_id = notification.trace_id(),
                    "notification channel {name} failed and is retried: {error}"
                );
            }
            // Shorten the last wait, so that the last attempt is made when `retry_for` is over.
            let remaining = retry_for.saturating_sub(elapsed).max(FIRST_WAIT);
            next_attempt = Some(Instant::now() + backoff.next_wait().min(remaining));
        }
    }

    /// Makes one attempt, and remembers any pause that the receiver asks for. `attempts` includes
    /// this attempt.
    async fn attempt(
        &self,
        config: &ReceiverConfig,
        notification: &Notification,
        attempts: u32,
    ) -> Result<(), SendError> {
        let Channel { name, sender, is_from_dashboard, .. } = config.channel();
        self.metrics.retries.inc_by(u64::from(attempts > 1));
        match self.transport.send(sender, notification, config.address(), &self.publisher).await {
            Ok(sent) => {
                self.metrics.sent.inc();
                if let Some(pause) = sent.pause {
                    self.pause_for(pause);
                }
                tracing::info!(
                    reaction = &**name,
                    notification = &*notification.id,
                    trace_id = notification.trace_id(),
                    count = notification.group.count,
                    attempts,
                    "notification channel {name} sent a notification of {} alerts: {}",
                    notification.group.count,
                    sent.description,
                );
                Ok(())
            }
            Err(mut error) => {
                if let Retry::After(pause) = error.retry {
                    self.pause_for(pause);
                }
                // Replace the cause with a text that does not quote the response, in two cases.
                // First, a channel from the dashboard must not reveal what a server responds, or it
                // could be used to read any server that the hub can reach. Second, a server may
                // quote the log lines that it refuses. The cause goes into the alert about this
                // failing channel, and so to channels that must not get log lines.
                if *is_from_dashboard || (notification.has_log_lines() && sender.has_server()) {
                    error.cause = error.short_reason();
                }
                Err(error)
            }
        }
    }

    /// Puts a notification into the rejected queue and logs that, unless the bus is closed first.
    async fn reject(&self, notification: &Notification, gave_up: &GaveUp) -> Result<(), Stopped> {
        let (cause, attempts) = (&gave_up.error.cause, gave_up.attempts);
        let name = &self.current_config().channel().name.clone();
        let tries = if attempts == 1 { "1 try" } else { &format!("{attempts} tries") };
        let reason = format!("notification channel {name} failed after {tries}: {cause}");
        let Ok(rejected) = self.publish_rejected(name, notification, &reason).await else {
            tracing::warn!(
                reaction = &**name,
                notification = &*notification.id,
                trace_id = notification.trace_id(),
                "{reason}; the notification is sent again at the next start, as the bus was \
                 closed before it could be rejected"
            );
            return Err(Stopped);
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

    /// Publishes a notification to the rejected queue. The inner error says why it is not there.
    async fn publish_rejected(
        &self,
        channel: &str,
        notification: &Notification,
        reason: &str,
    ) -> Result<Result<(), String>, Stopped> {
        let message = Topic::new(&format!("{channel}.notification"))
            .map_err(|error| error.to_string())
            .and_then(|topic| message(topic, &notification.clone().without_log_lines(), as_json));
        let message = match message {
            Ok(message) => message,
            Err(error) => return Ok(Err(error)),
        };
        match timeout(REJECT_TIMEOUT, self.publisher.reject_message(&message, reason)).await {
            Ok(Err(PublishError::Closed)) => Err(Stopped),
            Ok(result) => Ok(result.map_err(|error| error.to_string())),
            Err(_) => Ok(Err("the broker does not confirm it".to_owned())),
        }
    }

    fn log_dry_run(&self, notification: &Notification) {
        let config = self.current_config();
        let Channel { name, sender, .. } = config.channel();
        tracing::info!(
            reaction = &**name,
            notification = &*notification.id,
            count = notification.group.count,
            "dry run: notification channel {name} would notify {}: {}",
            sender.target(),
            self.for_attempt(notification).without_log_lines().text().replace('\n', "; "),
        );
    }

    async fn report(&self, event: DeliveryEvent) {
        // This cannot fail: the notifier reads events until all workers have ended.
        self.events.send((self.number, event)).await.ok();
    }

    fn pause_for(&self, pause: Duration) {
        *lock(&self.not_before) = Some(Instant::now() + pause);
    }

    fn current_config(&self) -> ReceiverConfig {
        self.config.borrow().clone()
    }

    fn for_attempt(&self, notification: &Notification) -> Notification {
        self.current_config().whole.for_attempt(notification, self.transport.now_ms())
    }

    fn is_removed(&self) -> bool {
        self.config.has_changed().is_err()
    }
}

/// Whether a receiver's failure counts as lasting, given its latest `error` after failing for
/// `elapsed`.
fn is_lasting(error: &SendError, elapsed: Duration) -> bool {
    error.kind.is_misconfiguration()
        || elapsed >= LASTING_FAILURE
        || matches!(error.retry, Retry::After(pause) if pause >= LASTING_PAUSE)
}

/// Decides when `channel` is sent alerts again after their delivery was given up with `error`.
fn resend_policy(channel: &Channel, error: &SendError) -> ResendPolicy {
    if matches!(channel.sender, Sender::Exec(_)) && error.kind != FailureKind::ProgramStart {
        return ResendPolicy::Never;
    }
    match error.retry {
        _ if channel.retry_for.is_zero() => ResendPolicy::Seldom,
        Retry::Later | Retry::After(_) => ResendPolicy::Soon,
        Retry::WithFewerAlerts => ResendPolicy::AfterPause,
        Retry::Never => ResendPolicy::Seldom,
    }
}

#[cfg(test)]
mod tests;
