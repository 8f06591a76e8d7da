//! What the frame reads: a collector, or anything else that yields lists.

use std::time::Duration;

use resources_core::contract::List;

/// Anything that yields lists: a collector, an exporter, or the directory of script files. The
/// kinds of its lists may be known only at run time.
pub(crate) trait Source: Send {
    /// A list without items, whose `every_ms` is the time between two readings. It is also sent,
    /// with an error, if a reading hangs before the source has any list.
    fn outline(&self) -> List;

    /// Reads all current lists of the source. A kind that is no longer among them has ended. This
    /// runs on another thread, so it may block.
    ///
    /// A list's `every_ms` may be longer than the outline's. The list is then sent only that often,
    /// but at least once a minute, and whenever an item changes.
    fn read(&mut self) -> Vec<List>;

    /// The source's lists are sent with an error while a reading takes longer than this.
    fn timeout(&self) -> Duration {
        super::TIMEOUT
    }

    /// Whether this period's reading could find anything new. If not, no thread is woken. The
    /// sampler calls this directly, so it must not block.
    fn is_due(&mut self) -> bool {
        true
    }

    /// Whether an event has changed the source's lists. If so, the sampler calls
    /// [`read`](Self::read) directly for the current sample, so that reading must not block.
    fn has_news(&self) -> bool {
        false
    }

    /// Called when the tracker stops, unless a reading is in progress.
    fn stop(&mut self) {}
}
