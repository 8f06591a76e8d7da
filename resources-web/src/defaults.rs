//! The defaults and limits of the server.

// Lists

/// How long a list may be on its way, in milliseconds. It is stale this long after three of its periods
/// and one interval of its host.
pub(crate) const LIST_DELAY_MS: u64 = 5_000;

/// A stale list is forgotten after a week, as the observer forgets its alerts.
pub(crate) const UNKNOWN_LIST_KEPT_MS: u64 = 7 * 24 * 3_600_000;

/// Memory for the lists of all hosts. A list that does not fit is shortened, and says so.
pub(crate) const LIST_BYTES_OF_FLEET: usize = 256 << 20;

/// Memory for the lists of one host.
pub(crate) const LIST_BYTES_OF_HOST: usize = 4 << 20;

/// Memory that a list gets even without room, for its worst items.
pub(crate) const LIST_BYTES_WITHOUT_ROOM: usize = 2 << 10;

// History

/// Most series of a host at a time, apart from its lists. Interfaces get the room that is left.
pub(crate) const MAX_SERIES: usize = 256;

/// One of them may be replaced by another after this long without a value, in milliseconds.
pub(crate) const SERIES_UNUSED_MS: u64 = 24 * 3_600_000;

/// Most series of the lists and failed services of a host at a time.
pub(crate) const MAX_LIST_SERIES: usize = 1_024;

/// Most of them for one kind, so that one long list leaves room for others.
pub(crate) const MAX_SERIES_OF_KIND: usize = 512;

/// A series of a list gives up its room after three periods without a value, and at least this long.
pub(crate) const LIST_SERIES_UNUSED_MS: u64 = 600_000;

/// Longest name of a series, in bytes.
pub(crate) const MAX_SERIES_NAME_BYTES: usize = 1_024;

/// Largest value that history stores. Larger ones are left out and reported.
pub(crate) const MAX_STORED_VALUE: f64 = 1e13;

// Answers of the API

/// Items in an answer without `limit`.
pub(crate) const ITEMS_IN_ANSWER: usize = 500;

/// Most items in an answer.
pub(crate) const MAX_ITEMS_IN_ANSWER: usize = 10_000;

/// Names of metrics in an answer without `limit`.
pub(crate) const METRIC_NAMES_IN_ANSWER: usize = 1_000;

/// Most names of metrics or of series in an answer.
pub(crate) const MAX_METRIC_NAMES_IN_ANSWER: usize = 10_000;

/// Most words in a search.
pub(crate) const MAX_SEARCH_WORDS: usize = 8;
