//! Collects analyses into batches that are published together.
//!
//! Each message that arrives alone costs the broker a chunk of the stream, a confirm and a wake-up
//! of each reader. Messages that arrive together share these costs.
//!
//! By default a batch is published at most every 25 ms, or as soon as 64 analyses are waiting.
//! After a quiet period it is published immediately. An urgent analysis (see `urgency`) is published
//! immediately and alone, but overtakes only the analyses of other hosts.

use std::future::{Ready, ready};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::Either;
use resources_core::contract::Topic;
use tokio::time::{Instant, sleep_until};

use crate::config::Settings;

/// A batch of futures, each of which publishes a message when it is first polled. The batch is due
/// when it is full, or when the interval since the previous batch has passed. So an item after a
/// quiet period does not wait, and a backlog is not slowed down.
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
        // Several batches must fit into prefetch and window, so one can fill while others are in
        // flight.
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
    /// do not process the others first. It keeps its position in the order of acknowledgements. If
    /// it would overtake a message of its own topic, the whole batch becomes due instead.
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
mod tests {
    use std::cell::RefCell;
    use std::num::NonZeroU16;

    use futures_util::future::{join_all, lazy};

    use super::*;
    use crate::ThresholdRules;

    const INTERVAL: Duration = Duration::from_millis(25);

    fn settings() -> Settings {
        Settings::new(ThresholdRules::default())
    }

    /// Measures how long a batch of `count` items waits.
    async fn wait_of(batch: &mut Batch<Ready<usize>>, count: usize) -> Duration {
        let begun = Instant::now();
        (0..count).for_each(|item| batch.push(None, ready(item), false));
        batch.due().await;
        assert!(join_all(batch.take()).await.into_iter().eq(0..count));
        begun.elapsed()
    }

    #[tokio::test(start_paused = true)]
    async fn items_wait_only_soon_after_another_batch() {
        let mut batch = Batch::new(&settings(), INTERVAL);
        assert!(batch.due().now_or_never().is_none(), "it is empty");
        assert_eq!(wait_of(&mut batch, 1).await, Duration::ZERO);
        assert_eq!(wait_of(&mut batch, 3).await, INTERVAL);
        tokio::time::advance(INTERVAL).await;
        assert_eq!(wait_of(&mut batch, 1).await, Duration::ZERO);
    }

    #[tokio::test(start_paused = true)]
    async fn an_urgent_item_overtakes_only_those_of_other_topics() {
        let published = &RefCell::new(Vec::new());
        let mut batch = Batch::new(&settings(), INTERVAL);
        assert_eq!(batch.take().count(), 0);
        let items = [("a", false), ("b", true), ("a", true)];
        for (number, (topic, is_urgent)) in items.into_iter().enumerate() {
            assert!(batch.due().now_or_never().is_none(), "before item {number}");
            let publishing = lazy(move |_| {
                published.borrow_mut().push(number);
                number
            });
            batch.push(Some(Topic::new(topic).unwrap()), publishing, is_urgent);
        }
        assert_eq!(*published.borrow(), [1]);
        assert!(batch.due().now_or_never().is_some());
        assert_eq!(join_all(batch.take()).await, [0, 1, 2], "the order of the acknowledgements");
        assert_eq!(*published.borrow(), [1, 0, 2]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_full_batch_does_not_wait() {
        for (settings, count) in [
            (settings(), 64),
            (Settings { prefetch: NonZeroU16::MIN, ..settings() }, 1),
            (Settings { window: NonZeroU16::MIN, ..settings() }, 1),
        ] {
            let mut batch = Batch::new(&settings, INTERVAL);
            for _ in 0..3 {
                assert_eq!(wait_of(&mut batch, count).await, Duration::ZERO);
            }
        }
    }
}
