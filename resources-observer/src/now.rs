//! Defines the current time as a value that is passed in, so that the simulation can supply its
//! own.

use resources_core::service::now_ms;
use tokio::time::Instant;

/// One moment by both clocks. Messages carry the wall clock, which may jump. Waits use the
/// monotonic clock.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Now {
    /// Milliseconds since the Unix epoch.
    pub(crate) ms: u64,
    pub(crate) instant: Instant,
}

impl Now {
    pub(crate) fn read() -> Self {
        Self { ms: now_ms(), instant: Instant::now() }
    }
}
