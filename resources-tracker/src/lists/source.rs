//! What the frame reads: a collector, or anything else that yields lists.

use std::time::Duration;

use resources_core::contract::List;

/// Yields lists, whose kinds may be known only at run time.
pub(crate) trait Source: Send {
    /// A list without items. Its `every_ms` is the time between two readings. It is also sent, with an
    /// error, if a reading hangs while the source has no list.
    fn outline(&self) -> List;

    /// All lists that the source has now; a kind that is no longer among them has ended. Runs on
    /// another thread, so it may wait.
    ///
    /// The `every_ms` of a list may be longer than that of the outline. The list is then sent only
    /// that often, but at least once a minute, and when an item changes.
    fn read(&mut self) -> Vec<List>;

    /// Its lists get an error while a reading takes longer than this.
    fn timeout(&self) -> Duration {
        super::TIMEOUT
    }

    /// Whether the reading at this period can find anything new. If not, no thread is woken. The
    /// sampler calls this itself, so it must not wait.
    fn is_due(&mut self) -> bool {
        true
    }

    /// Whether an event has left a change in memory. The sampler then calls [`read`](Self::read) itself,
    /// for the sample that it is taking, so that reading must not wait.
    fn has_news(&self) -> bool {
        false
    }

    /// Called when the tracker stops, unless a reading is under way.
    fn stop(&mut self) {}
}
