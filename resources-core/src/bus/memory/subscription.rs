//! Implements a subscription to a queue or stream of the in-process broker.

use std::collections::VecDeque;
use std::mem::take;
use std::num::NonZeroU16;
use std::pin::pin;

use tokio::sync::watch;

use super::{Bus, QueueId};
use crate::bus::topology::Queue;
use crate::bus::{Delivery, Link, Receipt, Source};

#[derive(Debug)]
pub(in crate::bus) struct Subscription {
    bus: Bus,
    queue: QueueId,
    /// The next offset to read in a stream; `None` for a queue, from which reading removes
    /// messages.
    next_offset: Option<u64>,
    prefetch: usize,
    unacknowledged: VecDeque<Delivery>,
    next_tag: u64,
}

impl Subscription {
    pub(super) fn start(bus: Bus, source: Source, prefetch: NonZeroU16) -> Self {
        let mut queues = bus.queues();
        let start = source.start();
        let (id, patterns) = match source {
            Source::Measures => (QueueId::Common(Queue::Measures), Vec::new()),
            Source::Analyses(_) => (QueueId::Common(Queue::Analyses), Vec::new()),
            Source::Alerts(_) => (QueueId::Common(Queue::Alerts), Vec::new()),
            Source::Rejected => (QueueId::Common(Queue::Rejected), Vec::new()),
            Source::Named { name, patterns } => (QueueId::Named(name), patterns),
            Source::Patterns(patterns) => {
                let number = match queues.last_key_value() {
                    Some((QueueId::Exclusive(last), _)) => last + 1,
                    _ => 0,
                };
                (QueueId::Exclusive(number), patterns)
            }
        };
        let queue = queues.entry(id.clone()).or_default();
        queue.bind(patterns);
        let next_offset = start.map(|start| queue.offset_of(start));
        drop(queues);
        Self {
            bus,
            queue: id,
            next_offset,
            prefetch: prefetch.get().into(),
            unacknowledged: VecDeque::new(),
            next_tag: 1,
        }
    }

    pub(in crate::bus) fn link(&self) -> watch::Receiver<Link> {
        self.bus.link()
    }

    pub(in crate::bus) async fn next(&mut self) -> Option<Delivery> {
        let bus = self.bus.clone();
        loop {
            let mut changed = pin!(bus.0.changed.notified());
            // Register before checking, so that a message published in between is noticed.
            changed.as_mut().enable();
            if let Some(delivery) = self.try_next() {
                return Some(delivery);
            }
            if bus.is_closed() {
                return None;
            }
            changed.await;
        }
    }

    pub(in crate::bus) fn try_next(&mut self) -> Option<Delivery> {
        if self.unacknowledged.len() >= self.prefetch {
            return None;
        }
        let mut queues = self.bus.queues();
        let queue = queues.get_mut(&self.queue)?;
        let mut delivery = match &mut self.next_offset {
            Some(next) => {
                let delivery = queue.at(*next)?.clone();
                *next = delivery.offset? + 1;
                delivery
            }
            // As over RabbitMQ, only messages of a stream have an offset.
            None => Delivery { offset: None, ..queue.pop()? },
        };
        drop(queues);
        delivery.receipt = Receipt { session: 0, tag: self.next_tag };
        self.next_tag += 1;
        self.unacknowledged.push_back(delivery.clone());
        Some(delivery)
    }

    pub(in crate::bus) async fn acknowledge_one(&mut self, receipt: Receipt) -> bool {
        let count = self.unacknowledged.len();
        self.unacknowledged.retain(|delivery| delivery.receipt != receipt);
        self.unacknowledged.len() < count
    }

    pub(in crate::bus) async fn acknowledge_through(&mut self, receipt: Receipt) {
        while self.unacknowledged.front().is_some_and(|first| first.receipt.tag <= receipt.tag) {
            self.unacknowledged.pop_front();
        }
    }

    /// Does nothing: acknowledgements are not delayed here.
    pub(in crate::bus) async fn flush(&mut self) {}

    pub(in crate::bus) async fn ready(&mut self) -> bool {
        true
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let mut queues = self.bus.queues();
        if matches!(self.queue, QueueId::Exclusive(_)) {
            queues.remove(&self.queue);
        } else if self.next_offset.is_none()
            && let Some(queue) = queues.get_mut(&self.queue)
        {
            queue.give_back(take(&mut self.unacknowledged));
        }
        drop(queues);
        self.bus.0.changed.notify_waiters();
    }
}
