//! Stores silences, and derives the maintenance windows from them.

use std::collections::BTreeSet;
use std::ops::Range;

use resources_model::contract::{HostName, Silence, SilenceMessage};
use resources_model::zone::Zone;
use resources_store::Json;
use rusqlite::{Connection, OptionalExtension as _, Row, Transaction, params};

use super::{LATEST_MS, from_text, to_text};
use crate::alerts::{MAX_AHEAD_MS, REMEMBERED_MS};
use crate::defaults::{MAX_PAST_MAINTENANCE, UPTIME_KEPT_MS};
use crate::host_moves::follow_host;

pub(super) const COLUMNS: &str = "id, host, resource, kind, from_ms, until_ms, asked_by, reason, \
                                  timestamp_ms, repeat, maintenance, notice, status_page, batch, copy_of";

/// [`SilenceMessage::end_ms`] in SQL. A repeating silence without an end, or with damaged JSON,
/// counts as ending in the far future.
const END_MS: &str = "CASE WHEN repeat IS NULL THEN until_ms ELSE coalesce(
    CASE WHEN json_valid(CAST(repeat AS TEXT))
        THEN json_extract(CAST(repeat AS TEXT), '$.until_ms') END,
    1 << 62) END";

/// The maximum number of occurrences of one repeating silence in a result. That is enough for more
/// than two years of a daily silence.
const MAX_OCCURRENCES: usize = 1_000;

/// One occurrence of a silence that is marked as maintenance.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Maintenance {
    /// The current name of the host; `resources.checks` for checks.
    pub host: HostName,
    /// `check:NAME`; absent for a whole host, or for all checks.
    pub resource: Option<Box<str>>,
    pub from_ms: u64,
    pub until_ms: u64,
    /// The public notice, which is the only text of the silence that may be shown in public.
    pub notice: Option<Box<str>>,
    /// The only status page that shows the notice.
    pub status_page: Option<Box<str>>,
    /// Whether it is an occurrence of a repeating silence.
    pub repeats: bool,
    /// When the silence was planned.
    pub planned_ms: u64,
    /// Whether its silence has ended for good, even if the clock was set back to before `until_ms`.
    pub is_over: bool,
}

/// The past and planned maintenance that overlaps `range`, sorted by start and not clipped to the
/// range. Occurrences may overlap if their host, resource, notice or `is_over` differs.
pub fn maintenance(
    connection: &Connection,
    range: Range<u64>,
    is_host_wanted: impl Fn(&str) -> bool,
) -> rusqlite::Result<Vec<Maintenance>> {
    let mut select = connection.prepare_cached(&format!(
        "SELECT {COLUMNS}, maintained_host, is_over FROM silence
         WHERE maintained_host IS NOT NULL AND from_ms < ?2 AND {END_MS} > ?1"
    ))?;
    let mut rows = select.query([range.start.min(LATEST_MS), range.end.min(LATEST_MS)])?;
    let mut found = Vec::new();
    while let Some(row) = rows.next()? {
        let host: HostName = from_text(row, 15)?;
        if !is_host_wanted(host.as_str()) {
            continue;
        }
        let (message, is_over) = (silence(row)?, row.get(16)?);
        let occurrences = message.occurrences::<Zone>(range.start).take(MAX_OCCURRENCES);
        found.extend(occurrences.take_while(|one| one.start < range.end).map(|one| Maintenance {
            host: host.clone(),
            resource: message.resource.clone(),
            from_ms: one.start,
            until_ms: one.end,
            notice: message.notice.clone(),
            status_page: message.status_page.clone(),
            repeats: message.repeat.is_some(),
            planned_ms: message.timestamp_ms,
            is_over,
        }));
    }
    // Merge overlapping occurrences. A rename copies a host's silences to its new name, so the
    // original and the copy both yield each occurrence of a repeating silence.
    found.sort_by(|a, b| (a.subject(), a.from_ms).cmp(&(b.subject(), b.from_ms)));
    found.dedup_by(|later, first| {
        let overlaps = later.subject() == first.subject() && later.from_ms < first.until_ms;
        if overlaps {
            first.until_ms = first.until_ms.max(later.until_ms);
        }
        overlaps
    });
    found.sort_by_key(|one| one.from_ms);
    Ok(found)
}

impl Maintenance {
    fn subject(&self) -> (&HostName, [Option<&str>; 3], bool) {
        let texts = [&self.resource, &self.notice, &self.status_page].map(Option::as_deref);
        (&self.host, texts, self.is_over)
    }
}

/// The silences that the web server keeps in memory at `now_ms`: those that have not ended, or
/// ended only recently. A clock that is far ahead must not end them all, so `now_ms` counts as at
/// most `MAX_AHEAD_MS` after the newest silence was published.
pub(super) fn read_recent(
    connection: &Connection,
    now_ms: u64,
) -> rusqlite::Result<Vec<SilenceMessage>> {
    connection
        .prepare(&format!(
            "SELECT {COLUMNS} FROM silence
             WHERE {END_MS} >= min(?1, (SELECT max(timestamp_ms) FROM silence) + ?2) - ?3"
        ))?
        .query_map([now_ms.min(LATEST_MS), MAX_AHEAD_MS, REMEMBERED_MS], silence)?
        .collect()
}

pub(super) fn read_ended(connection: &Connection) -> rusqlite::Result<BTreeSet<Box<str>>> {
    let mut select = connection.prepare("SELECT id FROM silence WHERE is_over")?;
    select.query_map([], |row| row.get(0))?.collect()
}

pub(super) fn write_end(transaction: &Transaction<'_>, id: &str) -> rusqlite::Result<()> {
    let mut update = transaction.prepare_cached("UPDATE silence SET is_over = 1 WHERE id = ?1")?;
    update.execute([id]).map(drop)
}

pub(super) fn write(transaction: &Transaction<'_>, new: &SilenceMessage) -> rusqlite::Result<()> {
    let stored = transaction
        .prepare_cached(&format!("SELECT {COLUMNS} FROM silence WHERE id = ?1"))?
        .query_row([&new.id], |row| Ok(silence(row).ok()))
        .optional()?;
    let mut message = stored.flatten().unwrap_or_else(|| new.clone());
    if message.host != new.host {
        return Ok(());
    }
    // Only a silence that was moved along with the clock has another start.
    if message.from_ms != new.from_ms {
        message.clone_from(new);
    }
    message.merge(new);
    let moved = follow_host(transaction, message.host.as_str(), message.timestamp_ms)?;
    let host = moved.as_ref().map_or(message.host.as_str(), |it| &it.name);
    let maintained_host = message.maintenance.then_some(host);
    transaction
        .prepare_cached(&format!(
            "INSERT INTO silence ({COLUMNS}, maintained_host)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16)
             ON CONFLICT (id) DO UPDATE SET
                 from_ms = ?5, until_ms = ?6, timestamp_ms = ?9,
                 repeat = ?10, maintenance = ?11, notice = ?12, status_page = ?13,
                 batch = ?14, copy_of = ?15,
                 maintained_host = CASE WHEN maintenance THEN maintained_host ELSE ?16 END"
        ))?
        .execute(params![
            message.id,
            message.host.as_str(),
            message.resource,
            to_text(message.kind),
            message.from_ms,
            message.until_ms,
            message.by,
            message.reason,
            message.timestamp_ms,
            message.repeat.as_ref().map(Json),
            message.maintenance,
            message.notice,
            message.status_page,
            message.batch,
            message.copy_of,
            maintained_host,
        ])?;
    Ok(())
}

pub(super) fn delete_old(transaction: &Transaction<'_>, now_ms: u64) -> rusqlite::Result<()> {
    let over_ms = now_ms.saturating_sub(REMEMBERED_MS);
    transaction.execute(
        &format!(
            "DELETE FROM silence
             WHERE {END_MS} < CASE WHEN maintained_host IS NULL THEN ?1 ELSE ?2 END"
        ),
        [over_ms, now_ms.saturating_sub(UPTIME_KEPT_MS)],
    )?;
    transaction.execute(
        &format!(
            "DELETE FROM silence WHERE id IN (
                 SELECT id FROM silence WHERE {END_MS} < ?1
                 ORDER BY {END_MS} DESC LIMIT -1 OFFSET ?2)"
        ),
        [over_ms, MAX_PAST_MAINTENANCE],
    )?;
    Ok(())
}

pub(super) fn silence(row: &Row<'_>) -> rusqlite::Result<SilenceMessage> {
    let mut message = SilenceMessage::from(Silence {
        id: row.get(0)?,
        host: from_text(row, 1)?,
        resource: row.get(2)?,
        kind: from_text(row, 3)?,
        from_ms: row.get(4)?,
        until_ms: row.get(5)?,
        by: row.get(6)?,
        reason: row.get(7)?,
        timestamp_ms: row.get(8)?,
    });
    message.repeat = row.get::<_, Option<_>>(9)?.map(|Json(repeat)| repeat);
    message.maintenance = row.get(10)?;
    message.notice = row.get(11)?;
    message.status_page = row.get(12)?;
    (message.batch, message.copy_of) = (row.get(13)?, row.get(14)?);
    Ok(message)
}

#[cfg(test)]
mod tests;
