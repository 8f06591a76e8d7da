use std::cell::RefCell;
use std::num::NonZeroU16;

use futures_util::future::{join_all, lazy};

use super::*;
use crate::LevelRules;

const INTERVAL: Duration = Duration::from_millis(25);

fn settings() -> Settings {
    Settings::new(LevelRules::default())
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
