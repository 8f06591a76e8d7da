//! Implements the in-process transport, with the same topics, queues and acknowledgements as
//! RabbitMQ. `resources up` and tests use it.
//!
//! Nothing survives a restart, and the queues are much smaller than a broker's. Some methods are
//! `async` only because those of the other transports are.

mod queue;
mod subscription;

use std::collections::BTreeMap;
use std::num::NonZeroU16;
use std::sync::{Arc, Mutex, MutexGuard};

use tokio::sync::{Notify, watch};

use self::queue::MemoryQueue;
pub(super) use self::subscription::Subscription;
use resources_service::lock;

use super::link::{Link, LinkState};
use super::topology::{ListenerName, Queue};
use super::{Delivery, Message, PublishError, Source};
use resources_model::contract::{Kind, Report};

/// A handle to the in-process broker, which is also its publisher.
#[derive(Debug, Clone)]
pub(super) struct Bus(Arc<Broker>);

pub(super) type Publisher = Bus;

type Queues = BTreeMap<QueueId, MemoryQueue>;

#[derive(Debug)]
struct Broker {
    queues: Mutex<Queues>,
    /// Notified when a message is published or requeued, and when the bus closes.
    changed: Notify,
    link: watch::Sender<Link>,
}

/// Identifies a queue.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum QueueId {
    /// One of the queues that every service declares.
    Common(Queue),
    /// The queue that listeners with this name share.
    Named(ListenerName),
    /// The queue of one subscription to patterns.
    Exclusive(u64),
}

impl Bus {
    pub(super) fn new() -> Self {
        let mut queues = Queues::new();
        for kind in Kind::ALL {
            queues.entry(QueueId::Common(Queue::of(kind))).or_default().bind([kind.into()]);
        }
        let alerts = queues.entry(QueueId::Common(Queue::Alerts)).or_default();
        alerts.bind(Report::KEY.parse());
        Self(Arc::new(Broker {
            queues: Mutex::new(queues),
            changed: Notify::new(),
            link: watch::Sender::new(Link::since_now(LinkState::Up)),
        }))
    }

    pub(super) fn link(&self) -> watch::Receiver<Link> {
        self.0.link.subscribe()
    }

    pub(super) fn publisher(&self) -> Publisher {
        self.clone()
    }

    pub(super) fn subscribe(&self, source: Source, prefetch: NonZeroU16) -> Subscription {
        Subscription::start(self.clone(), source, prefetch)
    }

    pub(super) async fn close(&self) {
        self.0.link.send_replace(Link::since_now(LinkState::Closed));
        self.0.changed.notify_waiters();
    }

    pub(super) async fn publish(&self, message: &Message) -> Result<(), PublishError> {
        let delivery = Delivery::from(message);
        let mut queues = self.open_queues()?;
        let mut is_routed = false;
        let mut rejected = Vec::new();
        for (id, queue) in queues.iter_mut().filter(|(_, queue)| queue.takes(&delivery.topic)) {
            is_routed = true;
            let dropped = queue.push(delivery.clone());
            if matches!(id, QueueId::Common(Queue::Measures) | QueueId::Named(_)) {
                rejected.extend(dropped);
            }
        }
        for delivery in rejected {
            reject(&mut queues, delivery, "its queue was full");
        }
        drop(queues);
        if !is_routed {
            return Err(PublishError::Unroutable(message.topic.clone()));
        }
        self.0.changed.notify_waiters();
        Ok(())
    }

    pub(super) async fn publish_rejected(
        &self,
        delivery: &Delivery,
        reason: &str,
    ) -> Result<(), PublishError> {
        reject(&mut *self.open_queues()?, delivery.clone(), reason);
        self.0.changed.notify_waiters();
        Ok(())
    }

    fn queues(&self) -> MutexGuard<'_, Queues> {
        lock(&self.0.queues)
    }

    /// The queues, unless the bus is closed.
    fn open_queues(&self) -> Result<MutexGuard<'_, Queues>, PublishError> {
        if self.is_closed() { Err(PublishError::Closed) } else { Ok(self.queues()) }
    }

    fn is_closed(&self) -> bool {
        self.0.link.borrow().state == LinkState::Closed
    }
}

fn reject(queues: &mut Queues, delivery: Delivery, reason: &str) {
    let rejection = Some(reason.into());
    let queue = queues.entry(QueueId::Common(Queue::Rejected)).or_default();
    queue.push(Delivery { redelivered: false, rejection, ..delivery });
}
