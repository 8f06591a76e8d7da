//! Detects when a reader has caught up with the old messages of a stream.

use std::time::Duration;

use resources_model::clock::now_ms;
use tokio::time::{Instant, sleep_until};

use super::Delivery;

/// If no message arrives for this long, the stream has no more old messages.
const QUIET: Duration = Duration::from_secs(1);

/// The maximum time for catching up.
const MAX_DURATION: Duration = Duration::from_secs(30);

/// A message counts as new if it was published at most this many milliseconds before catching up
/// began.
const NEW_MS: u64 = 2_000;

/// Detects when a reader that started at the beginning of a stream has read its old messages.
///
/// The broker does not say where a stream ends. So catching up ends with the first new message: one
/// that was published after [`start`](Self::start), or up to 2 s before it. It also ends when
/// nothing arrives for 1 s. In any case it ends after 30 s, because new messages look old if their
/// publishers' clocks are behind.
#[derive(Debug)]
pub struct CatchUp {
    /// When catching up began, in milliseconds since the Unix epoch.
    started_ms: u64,
    /// How long a pause between two messages must be to end catching up.
    quiet_time: Duration,
    /// When catching up ends if no further message arrives.
    quiet_at: Instant,
    /// When catching up ends even if messages keep arriving.
    times_out_at: Instant,
}

impl CatchUp {
    /// Starts catching up. Call it once messages can arrive: see
    /// [`Subscription::ready`](super::Subscription::ready).
    #[must_use]
    pub fn start() -> Self {
        let now = Instant::now();
        Self {
            started_ms: now_ms(),
            quiet_time: QUIET,
            quiet_at: now + QUIET,
            times_out_at: now + MAX_DURATION,
        }
    }

    /// Ends catching up after `quiet_time` without a message, instead of 1 s. The wait for the
    /// first message stays 1 s.
    #[must_use]
    pub const fn with_quiet_time(self, quiet_time: Duration) -> Self {
        Self { quiet_time, ..self }
    }

    /// Records that a message arrived. Returns `false` once the time limit has passed.
    pub fn received(&mut self) -> bool {
        let now = Instant::now();
        self.quiet_at = (now + self.quiet_time).min(self.times_out_at);
        now < self.times_out_at
    }

    /// Records that `chunk` arrived. Returns whether the reader has now caught up.
    pub fn ends_with(&mut self, chunk: &[Delivery]) -> bool {
        let is_new = |delivery: &Delivery| {
            delivery.timestamp_ms.is_some_and(|at_ms| at_ms + NEW_MS >= self.started_ms)
        };
        let has_new = chunk.iter().any(is_new);
        !self.received() || has_new
    }

    /// Resolves when no message has arrived for the quiet time, which also ends catching up.
    pub async fn until_quiet(&self) {
        sleep_until(self.quiet_at).await;
    }

    /// Whether the time limit has passed. Old messages may then still arrive.
    #[must_use]
    pub fn timed_out(&self) -> bool {
        Instant::now() >= self.times_out_at
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bus::{Bus, BusConfig, Message, Source, Start};
    use resources_model::contract::{Topic, TraceParent};

    #[tokio::test(start_paused = true)]
    async fn catching_up_ends_with_a_new_message_or_silence_or_the_time_limit() {
        let bus = Bus::open(BusConfig::in_memory("test"));
        let mut alerts = bus.subscribe(Source::Alerts(Start::First), 10.try_into().unwrap());
        let mut of = async |timestamp_ms| {
            let topic = Topic::new("web.alert").unwrap();
            let message = Message::json(topic, &1, timestamp_ms, TraceParent::begin()).unwrap();
            bus.publisher().publish_until_confirmed(&message).await.unwrap();
            [alerts.next().await.unwrap()]
        };
        let (old, new) = (of(1).await, of(now_ms()).await);
        let mut catch_up = CatchUp::start();
        assert!(!catch_up.ends_with(&old));
        assert!(catch_up.ends_with(&new));

        let started = Instant::now();
        let mut catch_up = CatchUp::start();
        for _ in 0..3 {
            tokio::time::advance(QUIET / 2).await;
            assert!(!catch_up.ends_with(&old));
        }
        catch_up.until_quiet().await;
        assert_eq!(started.elapsed(), QUIET * 5 / 2);
        assert!(!catch_up.timed_out());

        let started = Instant::now();
        let catch_up = CatchUp::start().with_quiet_time(QUIET * 3);
        catch_up.until_quiet().await;
        assert_eq!(started.elapsed(), QUIET);
        let mut catch_up = CatchUp::start().with_quiet_time(QUIET * 3);
        assert!(catch_up.received());
        catch_up.until_quiet().await;
        assert_eq!(started.elapsed(), QUIET * 4);

        let mut catch_up = CatchUp::start();
        tokio::time::advance(MAX_DURATION).await;
        assert!(catch_up.ends_with(&old));
        assert!(catch_up.timed_out());
        bus.close().await;
    }
}
