//! Stores the spans in which a host sent samples without a gap.
//!
//! The newest span of a host is *open*. Its end is not read from its own row, but from the host's
//! row in the table `latest`, which has the host's last sample. Each commit writes that row anyway,
//! so extending an open span needs no extra write. The span's own row is refreshed only once an
//! hour.

use rusqlite::{Connection, OptionalExtension as _, Row};

use crate::defaults::MAX_SPANS;
use crate::lateness::lateness_allowance_ms;

/// The end in an open span's own row is refreshed once it is this far behind. So at most this much
/// of the span is lost when `latest` is damaged.
const REWRITE_MS: u64 = 3_600_000;

/// A time that is later than every span: the largest integer that SQLite can store.
const LATEST_MS: u64 = i64::MAX.unsigned_abs();

/// The spans of the host `?1` that begin no later than `?2`, the newest first.
const NEWEST: &str = "SELECT from_ms, max(until_ms, CASE WHEN is_open THEN coalesce( \
     (SELECT timestamp_ms FROM latest WHERE host_id = ?1), 0) ELSE 0 END), hold_ms, booted_ms, is_open \
     FROM host_span WHERE host_id = ?1 AND from_ms <= ?2 ORDER BY from_ms DESC";

/// The hosts that have spans.
const NAMES: &str = "SELECT name FROM host WHERE name > '' AND name < '~' \
     AND EXISTS (SELECT 1 FROM host_span WHERE host_id = id) ORDER BY name";

/// Among the spans of the host `?1`, finds the one with exactly `?2` newer spans, and returns its
/// start time.
const NTH: &str =
    "SELECT from_ms FROM host_span WHERE host_id = ?1 ORDER BY from_ms DESC LIMIT 1 OFFSET ?2";

const DELETE: &str = "DELETE FROM host_span WHERE host_id = ?1 AND from_ms >= ?2 AND from_ms < ?3";

#[cfg(test)]
pub(super) const STATEMENTS: [&str; 4] = [NEWEST, NAMES, NTH, DELETE];

/// Consecutive samples of one host, with no pause between them that is long enough for the host to
/// count as late.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HostSpan {
    /// The time of the first sample.
    pub from_ms: u64,
    /// The time of the last sample.
    pub until_ms: u64,
    /// A sample up to this long after the last one continues the span.
    pub hold_ms: u64,
    /// When the host booted, according to the first sample.
    pub booted_ms: Option<u64>,
}

impl HostSpan {
    pub fn of_sample(at_ms: u64, interval_ms: Option<u64>, uptime_s: Option<u64>) -> Self {
        Self {
            from_ms: at_ms,
            until_ms: at_ms,
            hold_ms: lateness_allowance_ms(interval_ms),
            booted_ms: uptime_s.map(|seconds| at_ms.saturating_sub(seconds.saturating_mul(1_000))),
        }
    }

    /// When the host counts as late, unless a further sample comes.
    pub const fn late_ms(self) -> u64 {
        self.until_ms.saturating_add(self.hold_ms)
    }

    const fn touches(self, other: Self) -> bool {
        self.from_ms <= other.late_ms() && other.from_ms <= self.late_ms()
    }

    fn join(self, other: Self) -> Self {
        let (from_ms, booted_ms) =
            (self.from_ms, self.booted_ms).min((other.from_ms, other.booted_ms));
        let until_ms = self.until_ms.max(other.until_ms);
        let hold_ms = self.late_ms().max(other.late_ms()) - until_ms;
        Self { from_ms, until_ms, hold_ms, booted_ms }
    }

    fn of_row(row: &Row<'_>) -> rusqlite::Result<(Self, bool)> {
        let (from_ms, until_ms, hold_ms, booted_ms, is_open) = row.try_into()?;
        Ok((Self { from_ms, until_ms, hold_ms, booted_ms }, is_open))
    }
}

/// The open span of a host, and the end that is stored in its row.
type Open = (HostSpan, u64);

/// The spans of one host that are not committed yet.
#[derive(Debug, Default)]
pub(super) struct PendingHostSpans {
    spans: Vec<HostSpan>,
    /// The open span in the database; `None` if there is none, or if it is unknown.
    open: Option<Open>,
    /// The value of `open` once the transaction is committed.
    next_open: Option<Open>,
}

impl PendingHostSpans {
    pub(super) fn add(&mut self, sample: HostSpan) -> usize {
        if let Some(known) = self.spans.iter_mut().rev().take(2).find(|it| it.touches(sample)) {
            *known = known.join(sample);
            return 0;
        }
        if self.spans.is_empty() {
            self.spans.reserve_exact(1);
        }
        self.spans.push(sample);
        size_of::<HostSpan>()
    }

    pub(super) fn write(
        &mut self,
        connection: &Connection,
        host_id: i64,
        latest_ms: Option<u64>,
    ) -> rusqlite::Result<()> {
        self.next_open = self.continued(latest_ms);
        if self.next_open.is_some() || self.spans.is_empty() {
            return Ok(());
        }
        close(connection, host_id)?;
        self.spans.iter().try_for_each(|span| merge(connection, host_id, *span))?;
        let newest = newest(connection, host_id, LATEST_MS)?;
        if let Some((span, _)) = newest.filter(|(span, _)| Some(span.until_ms) == latest_ms) {
            // The span can stay open only if its last sample will be written to `latest`. That does
            // not happen if `latest` holds a sample from the future, taken with a clock that has
            // since been set back.
            if latest_is_until(connection, host_id, span.until_ms)? {
                put(connection, host_id, span, true)?;
                self.next_open = Some((span, span.until_ms));
            }
        }
        Ok(())
    }

    /// If the uncommitted samples only extend the open span, returns the extended span. No span
    /// then needs writing, because the new row in `latest` records the new end. Returns `None` if
    /// spans must be written.
    fn continued(&self, latest_ms: Option<u64>) -> Option<Open> {
        let (open, written_ms) = self.open?;
        let [span] = self.spans[..] else { return self.open.filter(|_| self.spans.is_empty()) };
        let joined = open.join(span);
        let is_continued = open.touches(span)
            && joined == HostSpan { until_ms: latest_ms?, ..open }
            && joined.until_ms - written_ms < REWRITE_MS;
        is_continued.then_some((joined, written_ms))
    }

    pub(super) fn committed(&mut self) {
        self.spans.clear();
        self.spans.shrink_to(1);
        self.open = self.next_open;
    }
}

/// Whether the table `latest` has no sample of this host that is newer than `until_ms`.
fn latest_is_until(connection: &Connection, host_id: i64, until_ms: u64) -> rusqlite::Result<bool> {
    connection
        .prepare_cached(
            "SELECT NOT EXISTS (SELECT 1 FROM latest WHERE host_id = ?1 AND timestamp_ms > ?2)",
        )?
        .query_row((host_id, until_ms), |row| row.get(0))
}

fn newest(
    connection: &Connection,
    host_id: i64,
    until_ms: u64,
) -> rusqlite::Result<Option<(HostSpan, bool)>> {
    connection.prepare_cached(NEWEST)?.query_row((host_id, until_ms), HostSpan::of_row).optional()
}

fn put(connection: &Connection, id: i64, span: HostSpan, is_open: bool) -> rusqlite::Result<()> {
    connection
        .prepare_cached("REPLACE INTO host_span VALUES (?1, ?2, ?3, ?4, ?5, ?6)")?
        .execute((id, span.from_ms, span.until_ms, span.hold_ms, span.booted_ms, is_open))
        .map(drop)
}

fn delete(connection: &Connection, id: i64, from: std::ops::Range<u64>) -> rusqlite::Result<usize> {
    connection.prepare_cached(DELETE)?.execute((id, from.start, from.end))
}

/// Writes the end of the open span into its row. Only the newest span may be open.
pub(super) fn close(connection: &Connection, host_id: i64) -> rusqlite::Result<()> {
    match newest(connection, host_id, LATEST_MS)? {
        Some((span, true)) => put(connection, host_id, span, false),
        _ => Ok(()),
    }
}

/// Joins `span` with the stored spans that it touches, none of which may be open.
fn merge(connection: &Connection, host_id: i64, mut span: HostSpan) -> rusqlite::Result<()> {
    while let Some((stored, _)) = newest(connection, host_id, span.late_ms())?
        && stored.touches(span)
    {
        delete(connection, host_id, stored.from_ms..stored.from_ms + 1)?;
        span = span.join(stored);
    }
    put(connection, host_id, span, false)
}

pub(super) fn merge_host(connection: &Connection, id: i64, other: i64) -> rusqlite::Result<()> {
    let spans = host_spans(connection, other, 0)?;
    delete(connection, other, 0..LATEST_MS)?;
    spans.into_iter().try_for_each(|span| merge(connection, id, span))
}

pub(super) fn delete_old(
    connection: &Connection,
    host_id: i64,
    oldest_ms: u64,
) -> rusqlite::Result<usize> {
    let mut nth = connection.prepare_cached(NTH)?;
    let last_kept = nth.query_row((host_id, MAX_SPANS - 1), |row| row.get(0)).optional()?;
    let mut kept_ms = last_kept.unwrap_or(0);
    if let Some((old, _)) = newest(connection, host_id, oldest_ms)? {
        // Keep the last span that began before the cutoff, because uptime needs it to evaluate the
        // gap between it and the next span. Delete it only if it has expired and there is no next
        // span.
        let is_last = newest(connection, host_id, LATEST_MS)?.is_some_and(|(last, _)| last == old);
        kept_ms = kept_ms.max(old.from_ms + u64::from(is_last && old.until_ms < oldest_ms));
    }
    if kept_ms == 0 { Ok(0) } else { delete(connection, host_id, 0..kept_ms) }
}

/// The spans of a host, oldest first, beginning with the last one that started no later than
/// `from_ms`.
pub fn host_spans(
    connection: &Connection,
    host_id: i64,
    from_ms: u64,
) -> rusqlite::Result<Vec<HostSpan>> {
    let (mut newest, mut spans) = (connection.prepare_cached(NEWEST)?, Vec::new());
    for row in newest.query_map((host_id, LATEST_MS), HostSpan::of_row)?.take(MAX_SPANS) {
        let (span, _) = row?;
        spans.push(span);
        if span.from_ms <= from_ms {
            break;
        }
    }
    spans.reverse();
    Ok(spans)
}

/// The hosts that have spans, sorted.
pub fn host_names(connection: &Connection) -> rusqlite::Result<Vec<Box<str>>> {
    connection.prepare_cached(NAMES)?.query_map([], |row| row.get(0))?.collect()
}
