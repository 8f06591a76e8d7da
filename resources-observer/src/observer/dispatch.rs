//! Receives events from one queue, calls their handlers, and then acknowledges or rejects each
//! event.
//!
//! This is part of the event library. An *observer* here is any program that uses the library's
//! `Observer`, not the service `resources-observer`. It is *named* if it has called
//! `Observer::named`, and then has a durable queue, which it shares with other observers of that
//! name. An observer without a name has a temporary queue of its own.
//!
//! `handler` retries a handler that fails.

use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt as _};
use resources_core::bus::{
    Backoff, Delivery, ListenerName, PublishError, Publisher, Receipt, Subscription,
};
use resources_core::service::{RejectionLog, within};
use resources_core::telemetry::metrics::{Counter, counter};
use resources_model::contract::{MAX_BODY_BYTES, Rejection};
use tokio::time::{Instant, interval, sleep};
use tokio_util::sync::CancellationToken;

use super::ObserverError;
use super::counts::Counts;
use super::event::Event;
use super::handler::{Disposition, Registered};

/// How often the log summarises the rejected events.
const SUMMARY_EVERY: Duration = Duration::from_secs(10);

static DROPPED: LazyLock<Counter> = LazyLock::new(|| {
    counter(
        "resources_observer_dropped_events_total",
        "Events dropped because a handler of an observer without a name failed",
    )
});

/// One queue and the handlers that share it.
pub(super) struct Dispatcher {
    handlers: Vec<Registered>,
    publisher: Publisher,
    counts: Arc<Counts>,
    name: Option<ListenerName>,
    rejections: Mutex<RejectionLog>,
}

impl Dispatcher {
    pub(super) fn new(
        handlers: Vec<Registered>,
        publisher: Publisher,
        counts: Arc<Counts>,
        name: Option<ListenerName>,
    ) -> Self {
        LazyLock::force(&DROPPED);
        let log = if name.is_some() { RejectionLog::default() } else { RejectionLog::of_dropped() };
        Self { handlers, publisher, counts, name, rejections: Mutex::new(log) }
    }

    /// Processes up to `capacity` events at a time, until `stop`. Running handlers then get `grace`
    /// to finish.
    pub(super) async fn run(
        self,
        mut subscription: Subscription,
        capacity: usize,
        stop: &CancellationToken,
        grace: Duration,
    ) -> Result<(), ObserverError> {
        let mut summary = interval(SUMMARY_EVERY);
        let mut events = FuturesUnordered::new();
        // `link` identifies the connection of the last event. `redelivery` is cancelled once the
        // broker is going to deliver that connection's events again.
        let mut link: Option<Receipt> = None;
        let mut redelivery = stop.child_token();
        loop {
            tokio::select! {
                // Once stopped, no further event may start.
                biased;
                () = stop.cancelled() => break,
                Some(receipt) = events.next() => acknowledge(&mut subscription, receipt).await,
                delivery = subscription.next(), if events.len() < capacity => {
                    let delivery = delivery.ok_or(ObserverError::Closed)?;
                    if link.is_some_and(|link| !link.is_same_session(&delivery.receipt)) {
                        // This event came over a new connection. A durable queue now redelivers the
                        // unfinished events of the old one. A temporary queue was deleted with the
                        // old connection, so its events must be finished here.
                        if self.name.is_some() {
                            redelivery.cancel();
                        }
                        redelivery = stop.child_token();
                    }
                    link = Some(delivery.receipt);
                    events.push(self.process(delivery, redelivery.clone()).boxed());
                }
                _ = summary.tick() => self.rejections().log_counts(Instant::now()),
            }
        }
        within(grace, "ending the handlers", async {
            while let Some(receipt) = events.next().await {
                acknowledge(&mut subscription, receipt).await;
            }
        })
        .await;
        drop(events);
        self.rejections.into_inner().unwrap_or_else(PoisonError::into_inner).finish();
        Ok(())
    }

    /// Calls every handler that matches an event, and rejects the event if one fails. Returns the
    /// receipt to acknowledge, or `None` if the event will be redelivered.
    async fn process(
        &self,
        mut delivery: Delivery,
        redelivery: CancellationToken,
    ) -> Option<Receipt> {
        self.counts.update(|totals| {
            totals.received += 1;
            totals.redelivered += u64::from(delivery.redelivered);
        });
        let disposition = match self.decode(&delivery) {
            Ok(event) => self.call_handlers(&event, &redelivery).await,
            Err(cause) => Disposition::Rejected(cause),
        };
        let is_settled = match disposition {
            Disposition::Done => true,
            Disposition::Rejected(cause) => self.reject(&mut delivery, cause, &redelivery).await,
            Disposition::Redelivered => false,
        };
        is_settled.then_some(delivery.receipt)
    }

    fn decode(&self, delivery: &Delivery) -> Result<Event, String> {
        let bytes = delivery.body.len();
        if bytes > MAX_BODY_BYTES {
            return Err(Rejection::TooLarge { bytes }.to_string());
        }
        let body = serde_json::from_slice(&delivery.body)
            .map_err(|error| format!("the body is not JSON: {error}"))?;
        Ok(Event::new(delivery, body, self.publisher.clone()))
    }

    async fn call_handlers(&self, event: &Event, redelivery: &CancellationToken) -> Disposition {
        let (mut is_known, mut calls) = (false, Vec::new());
        for handler in &self.handlers {
            if handler.pattern.matches(event.key()) {
                is_known = true;
                if handler.filter.matches(event.key(), event.body()) {
                    calls.push(self.call_in_turn(handler, event, redelivery));
                }
            }
        }
        if let (false, Some(name)) = (is_known, &self.name) {
            // An event can arrive although no handler's pattern matches it, for two reasons. First,
            // patterns are never removed from a durable queue, so it still gets the events that an
            // earlier version of the program subscribed to. Second, with RabbitMQ's `CC` and `BCC`
            // headers, a sender can route a message with any key into the queue.
            return Disposition::Rejected(format!("no handler of `{name}` is for this key"));
        }
        let dispositions = join_all(calls).await;
        if dispositions.iter().any(|disposition| matches!(disposition, Disposition::Redelivered)) {
            return Disposition::Redelivered;
        }
        let mut dispositions = dispositions.into_iter();
        dispositions
            .find(|disposition| matches!(disposition, Disposition::Rejected(_)))
            .unwrap_or(Disposition::Done)
    }

    /// Calls a handler once it has finished the earlier events. A named observer does not start an
    /// event that will be redelivered anyway, after a stop or a new connection.
    async fn call_in_turn(
        &self,
        handler: &Registered,
        event: &Event,
        redelivery: &CancellationToken,
    ) -> Disposition {
        tokio::select! {
            biased;
            () = redelivery.cancelled(), if self.name.is_some() => Disposition::Redelivered,
            _turn = handler.turns.acquire() => handler.call(event, redelivery, &self.counts).await,
        }
    }

    /// Rejects an event, and returns whether it can be acknowledged. An observer without a name
    /// drops the event instead. It has only a private copy, and other listeners may have handled
    /// theirs.
    async fn reject(
        &self,
        delivery: &mut Delivery,
        cause: String,
        redelivery: &CancellationToken,
    ) -> bool {
        let reason = Rejection::Unhandled(cause);
        self.rejections().record(delivery, &reason, Instant::now());
        let is_settled = if self.name.is_none() {
            DROPPED.inc();
            true
        } else {
            let rejecting = reject_until_confirmed(&self.publisher, delivery, &reason);
            redelivery.run_until_cancelled(rejecting).await.unwrap_or(false)
        };
        self.counts.update(|totals| totals.rejected += u64::from(is_settled));
        is_settled
    }

    fn rejections(&self) -> MutexGuard<'_, RejectionLog> {
        self.rejections.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

async fn acknowledge(subscription: &mut Subscription, receipt: Option<Receipt>) {
    if let Some(receipt) = receipt {
        subscription.acknowledge_one(receipt).await;
    }
}

/// Moves an event to the rejected queue, and returns whether that succeeded. It retries while the
/// broker refuses. It also retries while that queue is missing, as the next program that connects
/// to the exchange declares the queue again.
async fn reject_until_confirmed(
    publisher: &Publisher,
    delivery: &Delivery,
    reason: &Rejection,
) -> bool {
    let mut backoff = Backoff::default();
    let mut is_first = true;
    loop {
        let error = match publisher.reject(delivery, reason).await {
            Ok(()) => return true,
            Err(PublishError::Unroutable(_)) => "the rejected queue does not exist".to_owned(),
            Err(PublishError::Refused(message)) => format!("the broker refuses it ({message})"),
            Err(error) => {
                tracing::warn!(
                    topic = ?delivery.topic,
                    %error,
                    "an event cannot be rejected: {error}; it comes again with the next link"
                );
                return false;
            }
        };
        if std::mem::take(&mut is_first) {
            tracing::error!(
                topic = ?delivery.topic,
                trace_id = delivery.trace.map(|trace| tracing::field::display(trace.trace_id_text())),
                "an event cannot be rejected: {error}; retrying until it can"
            );
        }
        sleep(backoff.next_wait()).await;
    }
}
