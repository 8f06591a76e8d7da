//! Holds notifications back after a start, until the older messages in the stream of alerts have
//! been read. Those may say that a notification was already delivered, or that its alert was
//! silenced.

use std::time::Duration;

use resources_core::bus::Delivery;
use tokio::time::Instant;

use crate::now::Now;

/// The longest wait for the connection to the broker. After that, notifications are sent anyway, as
/// people must learn that the broker is down.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The older messages have been read when none has arrived for this long.
const QUIET_TIME: Duration = Duration::from_secs(1);

/// The longest wait for the older messages after the connection to the broker came up.
const MAX_READING_TIME: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub(super) struct Startup {
    started: Now,
    /// When the connection to the broker first came up.
    connected_at: Option<Instant>,
    /// When the latest of the older messages was published (`ms`), and when it was read
    /// (`instant`).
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

    /// Returns when `delivery` was published, if it is one of the older messages that are being
    /// read.
    pub(super) fn time_of(&mut self, delivery: &Delivery, now: Now) -> Option<u64> {
        self.waits_until(now)?;
        let sent_ms = delivery.timestamp_ms.filter(|ms| *ms < self.started.ms)?;
        // The timestamp is in whole seconds, so the end of that second is used. A message that had
        // to wait for the broker may have an older timestamp than the one before it, so the maximum
        // keeps the time from going back.
        self.past = Now { ms: self.past.ms.max(sent_ms + 999), ..now };
        Some(self.past.ms)
    }

    /// Until when nothing may be sent; `None` once the wait is over.
    pub(super) fn waits_until(&self, now: Now) -> Option<Instant> {
        let until = match self.connected_at {
            None => self.started.instant + CONNECT_TIMEOUT,
            Some(connected_at) => {
                (self.past.instant + QUIET_TIME).min(connected_at + MAX_READING_TIME)
            }
        };
        (now.instant < until).then_some(until)
    }
}
