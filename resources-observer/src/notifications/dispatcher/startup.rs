//! After a start, the notifier reads what the stream of alerts has of the past before it sends anything.
//! Those messages may say that a notification was delivered, or that its alert was silenced.

use std::time::Duration;

use resources_core::bus::Delivery;
use tokio::time::Instant;

use crate::now::Now;

/// Longest wait for the broker. People must hear that it is down.
const CONNECTING: Duration = Duration::from_secs(5);

/// The past has been read when no message of it has come for this long…
const QUIET: Duration = Duration::from_secs(1);

/// … or this long after the link came up.
const MAX_READING_TIME: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub(super) struct Startup {
    started: Now,
    /// When the link first came up.
    connected_at: Option<Instant>,
    /// The time of the latest message of the past, and when that was read.
    past: Now,
}

impl Startup {
    pub(super) const fn new(now: Now) -> Self {
        Self { started: now, connected_at: None, past: Now { ms: 0, ..now } }
    }

    pub(super) fn set_link(&mut self, is_up: bool, now: Now) {
        if is_up && self.connected_at.is_none() {
            (self.connected_at, self.past.instant) = (Some(now.instant), now.instant);
        }
    }

    /// When `delivery` was published, if it is of the past that is being read.
    pub(super) fn time_of(&mut self, delivery: &Delivery, now: Now) -> Option<u64> {
        self.waits_until(now)?;
        let sent_ms = delivery.timestamp_ms.filter(|ms| *ms < self.started.ms)?;
        // That time is in whole seconds, and a message may have waited for the broker.
        self.past = Now { ms: self.past.ms.max(sent_ms + 999), ..now };
        Some(self.past.ms)
    }

    /// Until when nothing is sent; `None` if that is over.
    pub(super) fn waits_until(&self, now: Now) -> Option<Instant> {
        let until = match self.connected_at {
            None => self.started.instant + CONNECTING,
            Some(connected_at) => (self.past.instant + QUIET).min(connected_at + MAX_READING_TIME),
        };
        (now.instant < until).then_some(until)
    }
}
