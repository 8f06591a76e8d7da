//! Collects analyses into batches that are published together.
//!
//! Each message that arrives alone costs the broker a chunk of the stream, a confirm and a wake-up
//! of each reader. Messages that arrive together share these costs.
//!
//! By default a batch is published at most every 25 ms, or as soon as 64 analyses are waiting.
//! After a quiet period it is published immediately. An analysis that may lead to an alert is
//! urgent (see `urgency`), and is published immediately and alone. It may overtake the waiting
//! analyses of other hosts, but never those of its own host.

use std::future::{Ready, ready};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::Either;
use resources_model::contract::Topic;
use tokio::time::{Instant, sleep_until};

use crate::config::Settings;

/// A batch of futures, each of which publishes a message when it is first polled. The batch is due
/// when it is full, or when the interval since the previous batch has passed. So a backlog is not
/// slowed down, and an item that arrives after a quiet period does not wait.
pub(crate) struct Batch<F: Future> {
    items: Vec<Item<F>>,
    capacity: usize,
    interval: Duration,
    due_at: Instant,
}

struct Item<F: Future> {
    /// The topic within which the order must be kept; `None` if the order does not matter.
    topic: Option<Topic>,
    publishing: Either<F, Ready<F::Output>>,
}

impl<F: Future + Unpin> Batch<F> {
    pub(crate) fn new(settings: &Settings, interval: Duration) -> Self {
        // `prefetch` limits the unacknowledged measures, and `window` the unconfirmed analyses. A
        // batch takes at most a quarter of the smaller limit, so that one batch can fill while
        // others are in flight.
        let capacity = usize::from(settings.prefetch.min(settings.window).get()).div_ceil(4);
        Self { items: Vec::with_capacity(capacity), capacity, interval, due_at: Instant::now() }
    }

    pub(crate) const fn len(&self) -> usize {
        self.items.len()
    }

    pub(crate) const fn is_full(&self) -> bool {
        self.len() >= self.capacity
    }

    /// Adds an item. An urgent item is published now and alone, so that the broker and the readers
    /// do not process the others first. It is still added to the batch, because measures must be
    /// acknowledged in order. If an item with the same topic (the same host) is already waiting,
    /// the urgent item must not overtake it, so the whole batch becomes due instead.
    pub(crate) fn push(&mut self, topic: Option<Topic>, mut publishing: F, is_urgent: bool) {
        let mut done = None;
        if is_urgent && self.items.iter().any(|item| item.topic == topic) {
            self.due_at = Instant::now();
        } else if is_urgent {
            done = (&mut publishing).now_or_never();
        }
        let publishing = done.map_or(Either::Left(publishing), |done| Either::Right(ready(done)));
        self.items.push(Item { topic, publishing });
    }

    /// Resolves when the batch should be published. An empty batch is never due.
    pub(crate) async fn due(&self) {
        if self.items.is_empty() {
            std::future::pending::<()>().await;
        }
        // Avoid the timer if the time has passed, because it would wait for the next millisecond.
        if !self.is_full() && Instant::now() < self.due_at {
            sleep_until(self.due_at).await;
        }
    }

    /// Takes the items, in order, and begins the next batch.
    pub(crate) fn take(&mut self) -> impl Iterator<Item = Either<F, Ready<F::Output>>> {
        self.due_at = Instant::now() + self.interval;
        self.items.drain(..).map(|item| item.publishing)
    }
}

#[cfg(test)]
mod tests;
