//! Counts the events that an `Observer` of the event library has received, handled and rejected.

use std::sync::{Mutex, PoisonError};

/// The counters of one observer, since it was created.
#[derive(Debug, Default)]
pub struct Counts(Mutex<CountsSnapshot>);

/// The values of [`Counts`] at one moment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CountsSnapshot {
    /// Events that were received, including those that match no filter. An observer without a name
    /// receives an event once for each handler whose pattern it matches.
    pub received: u64,
    /// Received events that may have been delivered before.
    pub redelivered: u64,
    /// Calls of a handler that succeeded.
    pub handled: u64,
    /// Calls of a handler that failed, including panics.
    pub failed_attempts: u64,
    /// Calls of a handler that panicked.
    pub panics: u64,
    /// Events that were rejected, or dropped by an observer without a name.
    pub rejected: u64,
}

/// The former name of [`CountsSnapshot`].
pub type Figures = CountsSnapshot;

impl Counts {
    /// The current values.
    #[must_use]
    pub fn snapshot(&self) -> CountsSnapshot {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The former name of [`snapshot`](Self::snapshot).
    #[must_use]
    pub fn figures(&self) -> CountsSnapshot {
        self.snapshot()
    }

    pub(super) fn update(&self, count: impl FnOnce(&mut CountsSnapshot)) {
        count(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner));
    }
}
