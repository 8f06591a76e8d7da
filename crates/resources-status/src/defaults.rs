//! The limits of the status page.

use std::time::Duration;

/// Most entries.
pub(crate) const MAX_STATUS_ENTRIES: usize = 200;

/// Most notes in the file.
pub(crate) const MAX_STATUS_NOTES: usize = 1_000;

/// Most past incidents that are shown; likewise past announcements, and maintenance.
pub(crate) const MAX_STATUS_EVENTS: usize = 50;

/// Most withdrawn incidents in the file, and most incidents whose ids are kept. The oldest are forgotten.
pub(crate) const MAX_REMEMBERED_INCIDENTS: usize = 1_000;

/// Incidents and announcements are shown for this long after their end.
pub(crate) const STATUS_PAST_MS: u64 = 90 * 24 * 3_600_000;

/// An announcement without `until` stands above the entries for this long.
pub(crate) const STATUS_NOTE_ON_TOP_MS: u64 = 7 * 24 * 3_600_000;

/// A rendering of this age shows no state any more.
pub(crate) const STATUS_OUTDATED_AFTER: Duration = Duration::from_secs(90);

/// Largest logo. It is inlined in the page, which reloads every minute.
pub const MAX_LOGO_BYTES: usize = 64 * 1024;
