//! The limits of the status page.

use std::time::Duration;

/// The name of the main page, whose keys are at the top level of the settings.
pub const MAIN_PAGE: &str = "default";

/// The maximum number of pages beside the main page.
pub(crate) const MAX_PAGES: usize = 100;

/// The maximum number of removed pages whose past is kept for an undo.
pub(crate) const MAX_REMOVED_PAGES: usize = 200;

/// The maximum number of domains of a page.
pub(crate) const MAX_DOMAINS: usize = 1_000;

/// The maximum number of remembered domains that no page has any more.
pub(crate) const MAX_FORMER_DOMAINS: usize = 10_000;

/// The maximum number of checks in one entry.
pub(crate) const MAX_ENTRY_CHECKS: usize = 50;

/// The maximum number of entries on a page.
pub(crate) const MAX_STATUS_ENTRIES: usize = 200;

/// The maximum number of notes in the settings.
pub(crate) const MAX_STATUS_NOTES: usize = 1_000;

/// The maximum number of past incidents that are shown. The same limit applies to past
/// announcements, and to maintenance.
pub(crate) const MAX_STATUS_EVENTS: usize = 50;

/// The maximum number of incidents that only the monthly reports list. The longest are kept.
pub(crate) const MAX_OLDER_INCIDENTS: usize = 500;

/// The maximum number of incidents that the settings can withdraw (hide from the page). It is also
/// the number of incidents whose ids are remembered, beyond which the oldest ids are forgotten.
pub(crate) const MAX_REMEMBERED_INCIDENTS: usize = 1_000;

/// Incidents and announcements are shown for this long after their end.
pub(crate) const STATUS_PAST_MS: u64 = 90 * 24 * 3_600_000;

/// An announcement is an operator's note that belongs to no incident. Without `until`, it is shown
/// above the entries for this long.
pub(crate) const STATUS_NOTE_ON_TOP_MS: u64 = 7 * 24 * 3_600_000;

/// If the page has not been rendered again for this long, it is served with every state unknown.
pub(crate) const STATUS_OUTDATED_AFTER: Duration = Duration::from_secs(90);

/// The maximum size of the logo. It is inlined in the page, which reloads every minute.
pub const MAX_LOGO_BYTES: usize = 64 * 1024;
