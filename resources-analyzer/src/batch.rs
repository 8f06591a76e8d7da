//! Analyses that are published together.
//!
//! A single message costs the broker a chunk of the stream, a confirm and a wake-up of each reader.
//! Messages that arrive together share all of these.
//!
//! So a batch leaves at most every 25 ms by default, or when 64 analyses wait; after a quiet time
//! it leaves at once. An analysis in which a resource becomes HIGH, or a check changes, leaves at once
//! and alone, and overtakes only those of other hosts.

use std::future::{Ready, ready};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::Either;
use resources_core::contract::Topic;
use tokio::time::{Instant, sleep_until};

use crate::config::Settings;

/// Collects futures that publish once they are polled, until it is full or the interval since the
/// batch before is over. So an item after a quiet time does not wait, and a backlog is not slowed down.
pub(crate) struct Batch<F: Future> {
    items: Vec<Item<F>>,
    capacity: usize,
    interval: Duration,
    due_at: Instant,
}

struct Item<F: Future> {
    /// `None` when the order does not matter.
    topic: Option<Topic>,
    publishing: Either<F, Ready<F::Output>>,
}

impl<F: Future + Unpin> Batch<F> {
    pub(crate) fn new(settings: &Settings, interval: Duration) -> Self {
        // Several batches fit into prefetch and window: one fills while others are in flight.
        let capacity = usize::from(settings.prefetch.min(settings.window).get()).div_ceil(4);
        Self { items: Vec::with_capacity(capacity), capacity, interval, due_at: Instant::now() }
    }

    pub(crate) const fn len(&self) -> usize {
        self.items.len()
    }

    pub(crate) const fn is_full(&self) -> bool {
        self.len() >= self.capacity
    }

    /// An urgent item is published now and alone, so that the broker and the readers do not work on
    /// the others first. It keeps its place for the acknowledgements. Where it would overtake a
    /// message of its own topic, the whole batch is due instead.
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

    /// Resolves when the items are to be published; never without any.
    pub(crate) async fn due(&self) {
        if self.items.is_empty() {
            std::future::pending::<()>().await;
        }
        // A timer would wait for the next millisecond, even for a time that has passed.
        if !self.is_full() && Instant::now() < self.due_at {
            sleep_until(self.due_at).await;
        }
    }

    /// The items in their order. Begins the next batch.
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

    /// How long `count` items wait.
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
