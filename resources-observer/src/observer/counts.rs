//! The counts of an observer.

use std::sync::{Mutex, PoisonError};

/// Counts of one observer since it was made.
#[derive(Debug, Default)]
pub struct Counts(Mutex<CountsSnapshot>);

/// [`Counts`] at one moment.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CountsSnapshot {
    /// Events that were received, also those that match no filter. Without a name an event is
    /// received once for each handler whose pattern it matches.
    pub received: u64,
    /// Of those, events that may have been delivered before.
    pub redelivered: u64,
    /// Times a handler succeeded.
    pub handled: u64,
    /// Times a handler was called and failed, panics included.
    pub failed_attempts: u64,
    /// Times a handler panicked.
    pub panics: u64,
    /// Events that were rejected; without a name, dropped.
    pub rejected: u64,
}

/// The former name of [`CountsSnapshot`].
pub type Figures = CountsSnapshot;

impl Counts {
    /// The counts now.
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
