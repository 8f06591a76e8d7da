//! Stores the spans of time in which one location reported the same result, or *vote*, for a check.
//!
//! A location periodically sends a *list* with one item for each of its checks. Each item has a
//! state, and in `since_ms` the time at which it entered that state. Lists that agree on both
//! belong to the same span of that check. Whether the location was cut off from the network is
//! stored once, under the name [`WHOLE_LOCATION`], and not for each of its checks.

use std::collections::HashMap;

use resources_model::checks::{Reach, Vote, with_uptime};
use resources_model::contract::{ItemState, List};
use rusqlite::{Connection, OptionalExtension as _, Row};

use crate::defaults::{LIST_DELAY_MS, MAX_CHECKS_WITH_SPANS, MAX_SPANS};

/// The name of the spans in which all checks of a location fail. Their vote says whether the
/// location is cut off. No item has this name.
pub const WHOLE_LOCATION: &str = "";

/// The cause stored in a [`WHOLE_LOCATION`] span with the vote `CutOff`. It also tells such a span
/// from one of an earlier version, which has no cause. The web server's `uptime` counts the vote of
/// a span with this cause always, and that of an older span only while another location has a vote
/// too.
const NO_RESPONSE: &str = "no target responds";

/// When the spans of a period are read, this many spans that begin before the period are read too.
/// One is not enough: after a clock was set back, the span that reaches into the period may not be
/// the last one to begin before it.
const EARLIER_SPANS: usize = 8;

/// The votes, indexed by their numbers in the table.
const VOTES: [Vote; 4] = [Vote::Unknown, Vote::Up, Vote::Down, Vote::CutOff];

/// The spans of the check `?2` at the location `?1`, the newest first.
const NEWEST: &str = "SELECT since_ms, vote, from_ms, first_ms, last_ms, stale_ms, cause \
     FROM check_span WHERE host_id = ?1 AND name = ?2 ORDER BY since_ms DESC, vote DESC";

/// The first check name that sorts after `?1`.
const NEXT_NAME: &str = "SELECT name FROM check_span WHERE name > ?1 ORDER BY name LIMIT 1";

/// The first check name at the location `?1` that sorts after `?2`.
const NEXT_AT_LOCATION: &str =
    "SELECT name FROM check_span WHERE host_id = ?1 AND name > ?2 ORDER BY name LIMIT 1";

/// The first location of the check `?1` whose host id is above `?2`.
const NEXT_LOCATION: &str = "SELECT id, host.name FROM check_span INDEXED BY check_span_by_name \
     CROSS JOIN host ON id = host_id WHERE check_span.name = ?1 AND host_id > ?2 \
     ORDER BY host_id LIMIT 1";

/// When the check `?2` first passed at the location `?1`.
const FIRST_PASS: &str = "SELECT since_ms FROM check_span WHERE host_id = ?1 AND name = ?2 \
     AND vote = 1 ORDER BY since_ms LIMIT 1";

/// The start time of the span of the check `?2` at the location `?1` that has exactly `?3` newer
/// spans.
const NTH: &str = "SELECT since_ms FROM check_span WHERE host_id = ?1 AND name = ?2 \
     ORDER BY since_ms DESC LIMIT 1 OFFSET ?3";

/// Deletes the spans of the check `?2` at the location `?1` that began before `?3` and ended before
/// `?4`.
const DELETE: &str =
    "DELETE FROM check_span WHERE host_id = ?1 AND name = ?2 AND since_ms < ?3 AND last_ms < ?4";

#[cfg(test)]
pub(super) const STATEMENTS: [&str; 7] =
    [NEWEST, NEXT_NAME, NEXT_AT_LOCATION, NEXT_LOCATION, FIRST_PASS, NTH, DELETE];

/// Consecutive lists from one location that report the same state of one check.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CheckSpan {
    /// When the check entered this state, as the location reports it. Together with `vote` it
    /// identifies the span.
    pub since_ms: u64,
    /// `CutOff` occurs only for [`WHOLE_LOCATION`].
    pub vote: Vote,
    /// The start of the time that the span covers: `since_ms`, but not before the location's host
    /// booted.
    pub from_ms: u64,
    /// The time of the first list.
    pub first_ms: u64,
    /// The time of the last list.
    pub last_ms: u64,
    /// When the last list becomes stale: too old to say anything about the check.
    pub stale_ms: u64,
    /// The cause of a failure in the first list.
    pub cause: Option<Box<str>>,
}

impl CheckSpan {
    /// Merges `self` into the first of `spans` that is the same span. Returns `self` if there is
    /// none.
    pub fn merge_into<'a>(self, spans: impl IntoIterator<Item = &'a mut Self>) -> Option<Self> {
        let is_same = |it: &&mut Self| (it.since_ms, it.vote) == (self.since_ms, self.vote);
        let Some(known) = spans.into_iter().find(is_same) else { return Some(self) };
        if self.first_ms < known.first_ms {
            (known.first_ms, known.cause) = (self.first_ms, self.cause);
        }
        known.from_ms = known.from_ms.max(self.from_ms);
        known.last_ms = known.last_ms.max(self.last_ms);
        known.stale_ms = known.stale_ms.max(self.stale_ms);
        None
    }

    /// Like [`merge_into`](Self::merge_into), but into the table.
    fn write(&self, connection: &Connection, host_id: i64, name: &str) -> rusqlite::Result<()> {
        let Self { since_ms, vote, from_ms, first_ms, last_ms, stale_ms, cause } = self;
        let vote = VOTES.iter().position(|one| one == vote).unwrap_or(0);
        connection
            .prepare_cached(
                "INSERT INTO check_span VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)
                 ON CONFLICT DO UPDATE SET
                     cause = iif(excluded.first_ms < first_ms, excluded.cause, cause),
                     first_ms = min(first_ms, excluded.first_ms),
                     from_ms = max(from_ms, excluded.from_ms),
                     last_ms = max(last_ms, excluded.last_ms),
                     stale_ms = max(stale_ms, excluded.stale_ms)",
            )?
            .execute((host_id, name, since_ms, vote, from_ms, first_ms, last_ms, stale_ms, cause))
            .map(drop)
    }

    fn of_row(row: &Row<'_>) -> rusqlite::Result<Self> {
        let (since_ms, vote, from_ms, first_ms, last_ms, stale_ms, cause) = row.try_into()?;
        let vote = VOTES.get::<usize>(vote).copied().unwrap_or(Vote::Unknown);
        Ok(Self { since_ms, vote, from_ms, first_ms, last_ms, stale_ms, cause })
    }
}

/// Calls `each` with the name and span of every check in `list`, and of the whole location if all
/// its checks fail. The list's sample was taken at `at_ms`, by a host that booted at `booted_ms`.
pub fn each_span<'a>(
    list: &'a List,
    (at_ms, booted_ms): (u64, Option<u64>),
    interval_ms: Option<u64>,
    mut each: impl FnMut(&'a str, CheckSpan),
) {
    let patience_ms = list.stale_after_ms() + interval_ms.unwrap_or(0) + LIST_DELAY_MS;
    let span = |since_ms: u64, vote, cause| CheckSpan {
        since_ms,
        vote,
        // Never begin before the boot, because a host without a clock battery may start its checks
        // with a clock that is years behind.
        from_ms: since_ms.max(booted_ms.unwrap_or(0)),
        first_ms: at_ms,
        last_ms: at_ms,
        stale_ms: at_ms + patience_ms,
        cause,
    };
    let mut all_fail_ms = 0;
    for item in with_uptime(list) {
        let vote = Vote::of(item, Reach::Works);
        let Some(since_ms) = item.since_ms.or((vote != Vote::Unknown).then_some(at_ms)) else {
            continue;
        };
        let is_failed = item.state == Some(ItemState::Failed);
        all_fail_ms = all_fail_ms.max(if is_failed { since_ms } else { 0 });
        each(&item.name, span(since_ms, vote, is_failed.then(|| item.text.clone()).flatten()));
    }
    match Reach::of(list) {
        Reach::CutOff => {
            each(WHOLE_LOCATION, span(all_fail_ms, Vote::CutOff, Some(NO_RESPONSE.into())));
        }
        Reach::AllFail => each(WHOLE_LOCATION, span(all_fail_ms, Vote::Down, None)),
        _ => {}
    }
}

/// The spans of one location's checks that are not committed yet.
#[derive(Debug, Default)]
pub(super) struct PendingCheckSpans(HashMap<Box<str>, Vec<CheckSpan>>);

impl PendingCheckSpans {
    pub(super) fn add(&mut self, name: &str, span: CheckSpan) -> usize {
        let bytes = size_of::<CheckSpan>() + name.len() + span.cause.as_deref().map_or(0, str::len);
        let Some(spans) = self.0.get_mut(name) else {
            self.0.insert(name.into(), vec![span]);
            return bytes;
        };
        // Search only the last few spans. Any that this misses are merged when they are written.
        let new = span.merge_into(spans.iter_mut().rev().take(4));
        new.map_or(0, |span| {
            spans.push(span);
            bytes
        })
    }

    pub(super) fn write(&self, connection: &Connection, host_id: i64) -> rusqlite::Result<()> {
        let mut all =
            self.0.iter().flat_map(|(name, spans)| spans.iter().map(move |it| (name, it)));
        all.try_for_each(|(name, span)| span.write(connection, host_id, name))
    }
}

/// The names that have spans at a location, including [`WHOLE_LOCATION`]. Empty when the host runs
/// no checks.
fn names_at(connection: &Connection, host_id: i64) -> rusqlite::Result<Vec<Box<str>>> {
    let mut next = connection.prepare_cached(NEXT_AT_LOCATION)?;
    let mut names: Vec<Box<str>> = Vec::new();
    while let Some(name) = next
        .query_row((host_id, names.last().map_or(WHOLE_LOCATION, |it| it)), |row| row.get(0))
        .optional()?
    {
        names.push(name);
    }
    if !names.is_empty() {
        names.push(WHOLE_LOCATION.into());
    }
    Ok(names)
}

pub(super) fn merge_host(connection: &Connection, id: i64, other: i64) -> rusqlite::Result<()> {
    for name in names_at(connection, other)? {
        for span in check_spans(connection, other, &name, 0)? {
            span.write(connection, id, &name)?;
        }
    }
    connection.execute("DELETE FROM check_span WHERE host_id = ?1", [other]).map(drop)
}

pub(super) fn delete_old(
    connection: &Connection,
    host_id: i64,
    oldest_ms: u64,
) -> rusqlite::Result<usize> {
    let mut rows = 0;
    let mut names = names_at(connection, host_id)?;
    if names.len() > MAX_CHECKS_WITH_SPANS {
        let mut newest = connection.prepare_cached(NEWEST)?;
        let mut by_last_list = Vec::with_capacity(names.len());
        for name in names {
            by_last_list.push((
                newest
                    .query_row((host_id, &name), CheckSpan::of_row)
                    .optional()?
                    .map(|it| it.last_ms),
                name,
            ));
        }
        by_last_list.sort_unstable();
        for (_, name) in by_last_list.drain(..by_last_list.len() - MAX_CHECKS_WITH_SPANS) {
            rows +=
                connection.prepare_cached(DELETE)?.execute((host_id, name, i64::MAX, i64::MAX))?;
        }
        names = by_last_list.into_iter().map(|(_, name)| name).collect();
    }
    for name in names {
        let mut delete = connection.prepare_cached(DELETE)?;
        rows += 1 + delete.execute((host_id, &name, oldest_ms, oldest_ms))?;
        let mut nth = connection.prepare_cached(NTH)?;
        let last_kept: Option<u64> =
            nth.query_row((host_id, &name, MAX_SPANS - 1), |row| row.get(0)).optional()?;
        if let Some(since_ms) = last_kept {
            rows += delete.execute((host_id, &name, since_ms, i64::MAX))?;
        }
    }
    Ok(rows)
}

/// The spans of a check at a location that begin at or after `from_ms`, and a few earlier ones.
pub fn check_spans(
    connection: &Connection,
    host_id: i64,
    name: &str,
    from_ms: u64,
) -> rusqlite::Result<Vec<CheckSpan>> {
    let mut newest = connection.prepare_cached(NEWEST)?;
    let (mut spans, mut earlier) = (Vec::new(), 0);
    for span in newest.query_map((host_id, name), CheckSpan::of_row)?.take(MAX_SPANS) {
        let span = span?;
        earlier += usize::from(span.since_ms < from_ms);
        spans.push(span);
        if earlier == EARLIER_SPANS {
            break;
        }
    }
    Ok(spans)
}

/// The id and name of each location that has spans of a check. That of a removed host is no valid
/// name.
pub fn locations_of(
    connection: &Connection,
    check: &str,
) -> rusqlite::Result<Vec<(i64, Box<str>)>> {
    let mut next = connection.prepare_cached(NEXT_LOCATION)?;
    let mut locations: Vec<(i64, Box<str>)> = Vec::new();
    while let Some(location) = next
        .query_row((check, locations.last().map_or(i64::MIN, |it| it.0)), |row| row.try_into())
        .optional()?
    {
        locations.push(location);
    }
    Ok(locations)
}

/// Since when a check's failures are outages: from its first success at any location, or from the
/// start for a check in `established_check`. `None` if it has never passed.
pub fn established_ms(connection: &Connection, check: &str) -> rusqlite::Result<Option<u64>> {
    if connection
        .prepare_cached("SELECT 1 FROM established_check WHERE name = ?1")?
        .exists([check])?
    {
        return Ok(Some(0));
    }
    let (mut first, mut times) = (connection.prepare_cached(FIRST_PASS)?, Vec::new());
    for (id, _) in locations_of(connection, check)? {
        times.extend(first.query_row((id, check), |row| row.get::<_, u64>(0)).optional()?);
    }
    Ok(times.into_iter().min())
}

/// The checks that have spans, sorted.
pub fn check_names(connection: &Connection) -> rusqlite::Result<Vec<Box<str>>> {
    let mut next = connection.prepare_cached(NEXT_NAME)?;
    let mut names: Vec<Box<str>> = Vec::new();
    while let Some(name) = next
        .query_row([names.last().map_or(WHOLE_LOCATION, |it| it)], |row| row.get(0))
        .optional()?
    {
        names.push(name);
    }
    Ok(names)
}
