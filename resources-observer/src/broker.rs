//! Tracks whether the broker accepts messages and, if it does not, why. Also publishes messages
//! with retries.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use resources_core::bus::{Backoff, Link, LinkState, Message, PublishError, Publisher};
use resources_service::lock;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

/// A broker that has not confirmed a message for this long has a problem. An alert that does not
/// arrive through the broker is notified after [`ALERT_DELAY`](crate::engine_event::ALERT_DELAY).
/// This timeout is shorter, so that the notification can already name the broker as the cause.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// The wait after the broker has rejected a message. It is long, as somebody must first change a
/// permission or a binding.
pub(crate) const AFTER_REJECTION: Duration = Duration::from_secs(60);

/// Publishes `message`, and retries for as long as the broker rejects it. Calls `warn` at the first
/// rejection. Returns `None` if the bus is closed.
pub(crate) async fn publish_until_accepted(
    publisher: &Publisher,
    message: &Message,
    warn: impl FnOnce(&PublishError),
) -> Option<()> {
    let mut warn = Some(warn);
    loop {
        match publisher.publish_until_confirmed(message).await {
            Ok(()) => return Some(()),
            Err(PublishError::Closed) => return None,
            Err(error) => warn.take().into_iter().for_each(|warn| warn(&error)),
        }
        sleep(AFTER_REJECTION).await;
    }
}

/// Whether the broker accepts messages.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum BrokerState {
    /// The broker has not responded to any message yet.
    Unknown,
    Works,
    /// The broker accepts no messages. The text describes the cause for people.
    Problem(String),
}

/// Learns the broker's state from the observer's connections (*links*), and from the messages that
/// are published through [`publish`](Self::publish). All clones share what they learn.
#[derive(Debug, Clone)]
pub(crate) struct Broker {
    bus: watch::Receiver<Link>,
    /// The link on which the heartbeat is published. RabbitMQ reports a disk or memory alarm only
    /// to links that publish, which this one does regularly.
    reports: Option<watch::Receiver<Link>>,
    history: Arc<Mutex<PublishHistory>>,
}

/// How the broker has responded to the latest messages.
#[derive(Debug, Default)]
struct PublishHistory {
    has_responded: bool,
    /// Whether the broker's last response was that it cannot store the message.
    is_full: bool,
    /// Since when a message has been waiting for the broker's confirmation.
    waiting_since: Option<Instant>,
}

impl Broker {
    pub(crate) fn new(bus: watch::Receiver<Link>, reports: Option<watch::Receiver<Link>>) -> Self {
        Self { bus, reports, history: Arc::default() }
    }

    /// Like [`Publisher::publish_until_confirmed`], but also records how the broker responds.
    pub(crate) async fn publish(
        &self,
        publisher: &Publisher,
        message: &Message,
    ) -> Result<(), PublishError> {
        let mut backoff = Backoff::default();
        loop {
            self.history().waiting_since.get_or_insert_with(Instant::now);
            match publisher.publish(message).await {
                // No pause is needed, as the next attempt itself waits until the link is up.
                Err(PublishError::LinkDown) => {}
                Err(PublishError::NotAccepted) => {
                    self.history().is_full = true;
                    sleep(backoff.next_wait()).await;
                }
                result => {
                    *self.history() =
                        PublishHistory { has_responded: true, ..PublishHistory::default() };
                    return result;
                }
            }
        }
    }

    pub(crate) fn state(&self) -> BrokerState {
        let bus = self.bus.borrow().state.clone();
        let reports = self.reports.as_ref().map(|link| link.borrow().state.clone());
        let history = self.history();
        BrokerState::Problem(match (bus, reports) {
            (LinkState::Blocked { reason }, _) | (_, Some(LinkState::Blocked { reason })) => {
                format!("the broker accepts no messages: {reason}")
            }
            (LinkState::Down { reason } | LinkState::Refused { reason }, _) => {
                format!("the broker is unreachable: {reason}")
            }
            (LinkState::Connecting, _) => {
                "the broker is unreachable: it does not respond".to_owned()
            }
            _ if history.is_full => {
                "the broker accepts no messages: its store is full, or its stream has no leader"
                    .to_owned()
            }
            _ if history.waiting_since.is_some_and(|since| since.elapsed() >= CONFIRM_TIMEOUT) => {
                "the broker confirms no messages: it hangs, or its disk is full".to_owned()
            }
            _ if history.has_responded => return BrokerState::Works,
            _ => return BrokerState::Unknown,
        })
    }

    fn history(&self) -> MutexGuard<'_, PublishHistory> {
        lock(&self.history)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_cause_distinguishes_an_absent_broker_from_one_that_blocks() {
        let link = || watch::channel(Link::since_now(LinkState::Up));
        let ((bus, bus_link), (reports, reports_link)) = (link(), link());
        let broker = Broker::new(bus_link, Some(reports_link));
        let says = |expected: &str| {
            let state = broker.state();
            assert!(
                matches!(&state, BrokerState::Problem(it) if it.contains(expected)),
                "{state:?}"
            );
        };
        assert_eq!(broker.state(), BrokerState::Unknown, "a link that is up may yet be blocked");
        broker.history().waiting_since = Some(Instant::now());
        sleep(crate::engine_event::ALERT_DELAY).await;
        says("confirms no messages");
        broker.history().is_full = true;
        says("its store is full");
        bus.send_replace(Link::since_now(LinkState::Down { reason: "refused".into() }));
        says("is unreachable: refused");
        bus.send_replace(Link::since_now(LinkState::Up));
        reports.send_replace(Link::since_now(LinkState::Blocked { reason: "low on disk".into() }));
        says("accepts no messages: low on disk");
    }
}
